import { type Item, type Solution, withSolutionTexts } from '../knowledge/index.ts'
import { mask } from './mask.ts'
import type { Occurrence, Param } from './occurrence.ts'
import { understand } from './understand.ts'

/*
 * A solution may have slots: `npm install {module}`. They are filled with values of the asked error. A fix with an
 * unfilled slot is not shown.
 */

/**
 * Each line: slot names | the kinds of values that fill them. The slot names are also the labels that mark such a
 * value in a message: "module 'x'".
 */
const SOURCES = `
module package dependency crate import | package name
command found program executable | name
port | port
host address | host
url | url
version | version
path file directory folder | path
function method call | function name
id | id
number | number
name | name package function
value | name number
${'property type class field variable identifier symbol attribute argument option flag key table relation column database role user branch remote repository service container image context namespace library header target rule plugin preset script fixture gem'
  .split(' ')
  .map((word) => `${word} | name`)
  .join('\n')}`
  .trim()
  .split('\n')
  .map((line) => line.split(' | ').map((words) => words.split(' ')) as [labels: string[], kinds: Param['kind'][]])
const LABELS = new Set(SOURCES.flatMap(([labels]) => labels))

/** Slots for something that a package manager installs. */
const PACKAGES: ReadonlySet<string> = new Set(['package', 'dependency', 'crate'])
/** Words in braces that are always slots; others only when the item's own error has such a value. */
const ALWAYS: ReadonlySet<string> = new Set(['module', 'package', 'dependency', 'port', 'host', 'command'])
/** A slot. `${port}`, `{{port}}`, `@{u}` and `%{name}` belong to other languages; `\{port}` is a literal `{port}`. */
const SLOT = /(?<![\\$@%#{])(\\?)\{([a-z][a-z_-]{1,24})(\d)?\}(?!\})/g
/** Other names of slots. A suffix as in `{module_name}` is ignored too. */
const ALIASES: Readonly<Record<string, string>> = {
  pkg: 'package',
  lib: 'library',
  dir: 'directory',
  func: 'function',
  cmd: 'command',
  addr: 'address',
  db: 'database',
  repo: 'repository',
  hostname: 'host',
  filename: 'file',
  username: 'user',
}
const slotOf = (written: string): string => {
  const word = written.replace(/[_-]name$/, '')
  return Object.hasOwn(ALIASES, word) ? (ALIASES[word] ?? word) : word
}

/** Returns an error's values by slot: `module`, or `name2` for the second of its kind. */
function valuesOf(error: Pick<Occurrence, 'message' | 'params'> & Partial<Occurrence>): ReadonlyMap<string, string> {
  const found = labelled(error.message, error.params)
  const unnamed = found.filter(({ kind, label }) => kind === 'name' && label === undefined)
  // An unlabelled name is used only if it is the only one: otherwise it is ambiguous.
  const bare = unnamed.length === 1 ? unnamed : []
  const values = new Map<string, string>()
  for (const [labels, kinds] of SOURCES)
    for (const slot of labels) {
      const byLabel = [slot, ...labels].flatMap((label) =>
        found.filter((one) => one.label === label && fitsLabel(slot, one)),
      )
      const byKind = kinds.flatMap((kind) =>
        kind === 'name' && slot !== 'name' && slot !== 'value' ? bare : found.filter((one) => one.kind === kind),
      )
      const all = [...new Set([...byLabel, ...byKind].map((one) => valueFor(slot, one)))].filter(isUsable)
      for (const [at, value] of all.slice(0, 9).entries()) {
        if (at === 0) values.set(slot, value)
        values.set(`${slot}${at + 1}`, value)
      }
    }
  for (const slot of ['code', 'tool', 'file', 'line'] as const) {
    const value = String(error[slot] ?? '')
    if (!values.has(slot) && isUsable(value)) values.set(slot, value)
  }
  return values
}

/** Adds each parameter's label: the slot name that precedes it in the message. */
function labelled(
  message: string,
  params: readonly Param[],
): readonly (Param & { readonly label: string | undefined })[] {
  const flat = message.replaceAll(/\s+/g, ' ')
  let from = 0
  return params.map((param) => {
    const at = flat.indexOf(param.value, from)
    if (at < 0) return { ...param, label: undefined }
    from = at + param.value.length
    const [, word = ''] =
      /([A-Za-z]{2,20})(?: (?:named|called|name))?[ :=(]{0,2}["'`\u2018\u201c]{0,2}$/.exec(
        flat.slice(Math.max(0, at - 36), at),
      ) ?? []
    return { ...param, label: LABELS.has(word.toLowerCase()) ? word.toLowerCase() : undefined }
  })
}

/** A number after "module" is not a module, and a path is not a package. */
const fitsLabel = (slot: string, { kind }: Param): boolean =>
  kind !== 'number' && kind !== 'id' && (kind !== 'path' || !PACKAGES.has(slot))

/** Returns the value for a slot: a package without version and subpath, a host without its port. */
function valueFor(slot: string, { kind, value }: Param): string {
  if (kind === 'package' && slot !== 'version') return withoutVersion(value)
  if (PACKAGES.has(slot)) return packageOf(value)
  // An internal host is redacted, so the reader fills it in.
  return kind === 'host' ? value.replace(/(?<=[^:]|::):\d{1,5}$/, '').replace('<host>', 'HOST') : value
}

/** Returns `foo` for `foo@1.2` and `foo>=1.2`. */
export const withoutVersion = (name: string): string => name.replace(/(?<=.)(?:@|[=<>~!]=).*$/, '')
/** Returns the package of an import path: `lodash` for `lodash/fp`. */
export const packageOf = (path: string): string => /^(@[\w.-]+\/[\w.-]+|[\w-]+)\//.exec(path)?.[1] ?? path

const VALUE_CHARS_MAX = 200
/** Control characters and redaction placeholders: a value with either fills no slot. */
// oxlint-disable-next-line no-control-regex -- control characters are what it looks for
const UNUSABLE = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]|<[a-z-]+>/
const isUsable = (value: string): boolean => value !== '' && value.length <= VALUE_CHARS_MAX && !UNUSABLE.test(value)

/** Returns a solution with `shell` applied to its commands and `prose` to its other texts. */
export function rewritten(
  solution: Solution,
  prose: (text: string) => string,
  shell: (text: string) => string,
): Solution {
  const next = withSolutionTexts(solution, { prose, shell })
  // The risk was that of the old command; the reader rates the new one.
  return next.commands ? { ...next, commands: next.commands.map(({ risk: _risk, ...command }) => command) } : next
}

/**
 * Returns the item with its slots filled from the asked error, or unchanged if it has none. Returns undefined if a
 * slot has no value, or only one that a shell would not read as a single word.
 */
export function filledIn(item: Item, asked: Occurrence | null): Item | undefined {
  const { solution } = item
  if (!solution) return item
  let values: { readonly own: ReadonlySet<string>; readonly here: ReadonlyMap<string, string> } | undefined
  let isComplete = true
  const fill = (text: string, isShell: boolean): string =>
    text.replaceAll(SLOT, (slot: string, escape: string, written: string, nth: string | undefined, at: number) => {
      const word = slotOf(written)
      const { here, own } = (values ??= { own: ownValues(item), here: asked ? valuesOf(asked) : new Map() })
      if (!ALWAYS.has(word) && !own.has(word)) return slot
      if (escape !== '') return slot.slice(1)
      const [before, after] = [text.slice(0, at), text.slice(at + slot.length)]
      const found = here.get(`${word}${nth ?? ''}`)
      // The types of `@babel/core` are in `@types/babel__core`.
      const value = before.endsWith('@types/') ? found?.replace(/^@([^/]+)\//, '$1__') : found
      const isInBackticks = before.split('`').length % 2 === 0
      const isCode = isShell || isInBackticks || before.endsWith('`') || after.startsWith('`')
      const filled = value !== undefined && isCode ? asWord(value, before, after) : value
      if (filled === undefined) isComplete = false
      return filled ?? slot
    })
  const filled = rewritten(
    solution,
    (text) => fill(text, false),
    (text) => fill(text, true),
  )
  if (!values) return item
  return isComplete ? { ...item, solution: filled } : undefined
}

/** Values that need no quoting anywhere in a command. */
const PLAIN_WORD = /^(?!-)[\w@%+=:,./^~-]+$/

/** An escaped character, or a complete string in quotes. */
const QUOTED = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs

/**
 * Returns a value as one shell word, since the text of an error is untrusted. A value that needs quotes fits only a
 * slot that is a whole argument outside any quotes; otherwise the result is undefined.
 */
function asWord(value: string, before: string, after: string): string | undefined {
  if (PLAIN_WORD.test(value)) return value
  const isAlone = /^[\s=]?$/.test(before.slice(-1)) && /^\s?$/.test(after.charAt(0))
  const isInQuotes = /['"`]/.test(before.replaceAll(QUOTED, ''))
  return isAlone && !isInQuotes && !value.startsWith('-') ? `'${value.replaceAll("'", `'\\''`)}'` : undefined
}

/** Returns the slots that the item's own error has values for, or names itself: `Cannot find module '{module}'`. */
function ownValues({ error }: Item): ReadonlySet<string> {
  const { message, sample = '' } = error ?? {}
  const text = sample === '' ? (message ?? '') : sample
  const primary = sample === '' ? undefined : understand({ text: sample }).detail.primary
  const values = valuesOf(primary ?? { message: text, params: mask(text).params })
  return new Set([...values.keys(), ...[...text.matchAll(SLOT)].map(([, , word = '']) => slotOf(word))])
}
