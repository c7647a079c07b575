import { firstChars } from '../common/index.ts'
import { MESSAGE_CHARS_MAX, PARAMS_MAX } from './limits.ts'
import type { Param } from './occurrence.ts'
import { wordingOf } from './parse/all.ts'
import { rewriter } from './rewrite.ts'
import { OTHER_BROWSERS } from './tables/browsers.ts'
import { EXTENSIONS, NO_PACKAGE, RULES } from './tables/mask-rules.ts'
import { OTHER_VERSIONS } from './tables/versions.ts'
import { QUOTES, WORDINGS } from './tables/wordings.ts'
import { PathAliases } from './text/path-aliases.ts'

export interface Masked {
  /** The message with a placeholder for everything that varies between occurrences. */
  readonly template: string
  readonly params: readonly Param[]
}

type AddParam = (kind: Param['kind'], value: string) => void

const ALL = new RegExp(RULES.map(([, source]) => `(${source})`).join('|'), 'gu')

/** Quoted words that identify the problem and stay in the template. */
const SIGNIFICANT = /^(?:None|NoneType|null|NULL|undefined|nil|self|exports|Err|Ok|require)$/

/** Replaces names, paths and numbers of a message by placeholders. Linear in its length. */
export function mask(message: string, tool = ''): Masked {
  const params: Param[] = []
  const aliases = new PathAliases()
  const add: AddParam = (kind, value) => {
    // A message may name its host again, in quotes.
    const isHost = kind === 'name' && params.some((one) => one.kind === 'host' && one.value.startsWith(`${value}:`))
    if (params.length < PARAMS_MAX && value !== '')
      params.push({ kind: isHost ? 'host' : kind, value: firstChars(aliases.undo(value), 200) })
  }
  const text = reworded(aliases.apply(firstChars(message, MESSAGE_CHARS_MAX)).replaceAll(/\s+/g, ' ').trim(), tool)
  const template = text.replaceAll(ALL, (hit: string, ...rest: unknown[]) => {
    const rule = ruleOf(rest)
    const before = text.slice(Math.max(0, Number(rest[RULES.length]) - 24), Number(rest[RULES.length]))
    return replaced(rule, hit, before, add)
  })
  return {
    template: aliases
      .undo(template)
      .replaceAll(/(?:<q>, ){2,}/g, '<q>, ')
      .replace(/(?<![\s.:;,])[\s.:;,]+$/, ''),
    params,
  }
}

const ruleOf = (groups: readonly unknown[]): string =>
  RULES[groups.findIndex((group, at) => at < RULES.length && group !== undefined)]?.[0] ?? 'keep'

/** A part of a text that varies between occurrences, with the name of its rule in `tables/mask-rules.ts`. */
export interface VariablePart {
  readonly rule: string
  readonly text: string
  readonly at: number
}

export const variablePartsOf = (text: string): readonly VariablePart[] =>
  Array.from(text.matchAll(ALL), (hit) => ({ rule: ruleOf(hit.slice(1)), text: hit[0], at: hit.index }))

/** A number of this length without a unit usually identifies something, such as an account or an order. */
const LONG_NUMBER = /^\d{7,20},?$/

function replaced(rule: string, hit: string, before: string, add: AddParam): string {
  switch (rule) {
    case 'keep':
      return hit
    case 'quoted':
      return quoted(hit.slice(1, -1).trim(), before, add)
    case 'host': {
      const port = /(?<=[^:]|::):?(\d{2,5})$/.exec(hit)?.[1]
      add('host', hit.replaceAll('\u0001', ''))
      if (port !== undefined && hit.includes(':')) add('port', port)
      return '<host>'
    }
    case 'number':
      add(/\bport[ :=]{0,2}$/i.test(before) ? 'port' : LONG_NUMBER.test(hit) ? 'id' : 'number', hit)
      return '<n>'
    case 'dotted':
    case 'generated':
    case 'flag':
      add('name', hit)
      return '<q>'
    case 'json':
      return '<q>'
    case 'uuid':
    case 'time':
    case 'email':
      add('id', hit)
      return `<${rule}>`
    case 'function':
      add('function', hit)
      return '<q>()'
    default:
      add(rule as Param['kind'], hit)
      return `<${rule}>`
  }
}

function quoted(inside: string, before: string, add: AddParam): string {
  if (SIGNIFICANT.test(inside)) return `'${inside}'`
  // A missing `main` needs a different fix than any other missing symbol.
  if (inside === 'main' && before.endsWith('reference to ')) return "'main'"
  // This wording has one specific cause: the first virtual member has no definition.
  if (inside.startsWith('vtable for ')) {
    add('name', inside)
    return "'vtable for <q>'"
  }
  const bare = inside.replaceAll(/^["'`]|["'`]$/g, '') || inside
  const kind = /(?:host(?: ?name| header)?|server at)[=: (]{1,2}$/i.test(before) ? 'host' : kindOf(bare)
  add(kind, bare)
  return kind === 'path' ? '<path>' : kind === 'url' ? '<url>' : '<q>'
}

const PATH_LIKE = new RegExp(
  String.raw`^(?:~|\.{1,2})?[\\/]|^[A-Za-z]:[\\/]|^(?:~|\.{1,2})$|^${NO_PACKAGE}[^\s]{1,300}\.(?:${EXTENSIONS}|so(?:\.\d{1,6}){1,4})$`,
)

export function kindOf(value: string): Param['kind'] {
  if (value === '<url>' || /^[a-z][a-z0-9+.-]*:\/\//.test(value)) return 'url'
  if (value === '<path>' || PATH_LIKE.test(value)) return 'path'
  return 'name'
}

const withPlainQuotes = rewriter(QUOTES)
const inUsualWords = rewriter([...OTHER_BROWSERS, ...OTHER_VERSIONS, ...WORDINGS])

/** Returns a message with its names in quotes, and in one wording where tools have several for one error. */
function reworded(message: string, tool: string): string {
  let text = withPlainQuotes(message)
  for (const wording of wordingOf(tool)) text = text.replace(...wording)
  return inUsualWords(text)
}
