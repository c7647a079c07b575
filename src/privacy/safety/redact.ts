import { prefilter, readJson } from '../../common/index.ts'
import type { Secret } from './secret.ts'
import { SECRETS } from './secrets.ts'
import { serviceTokens } from './services.ts'

export interface Redacted {
  readonly text: string
  /** The removed secrets, by kind, in the order of the table. */
  readonly found: readonly { readonly kind: string; readonly count: number }[]
}

/** Removes secrets, personal addresses, home directories and colours, and keeps what a fix needs. Idempotent. */
export function redact(text: string): Redacted {
  return WORD.test(text) ? { text, found: [] } : applyRules(text, SECRETS)
}
/** A short word, such as a field name, cannot be a secret on its own. */
const WORD = /^[A-Za-z_]{0,15}$/

/** Removes only credentials. Addresses, home directories and host names stay, because a log needs them. */
export const withoutKeys = (text: string): string => applyRules(text, CREDENTIALS).text

/** Removes what `redact` does, and returns the credentials among it too. */
export function redactWithValues(text: string): Redacted & { readonly values: readonly string[] } {
  const values: string[] = []
  return { ...applyRules(text, SECRETS, values), values }
}

/** Called for each replacement, with the text that it has removed. */
type Note = (kind: string, value: string) => void

function applyRules(text: string, secrets: readonly Secret[], values?: string[]): Redacted {
  const counts = new Map<string, number>()
  const note: Note = (kind, value) => {
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
    if (!PRIVATE_ONLY.has(kind)) values?.push(value)
  }
  const apply = (part: string, depth = 0): string => {
    const out = redactServiceTokens(applyLikely(part, secrets, note), note)
    if (depth === ESCAPE_DEPTH_MAX || !out.includes('\\"')) return out
    return out.replaceAll(STRING_CONTENT, (content) => applyInString(content, depth + 1))
  }
  /** Rules expect plain quotes, so a JSON string with escaped ones is decoded, redacted and encoded again. */
  const applyInString = (content: string, depth: number): string => {
    const decoded = content.length >= STRING_CHARS_MIN && content.includes('\\"') && readJson(`"${content}"`)
    if (typeof decoded !== 'string') return content
    const redacted = decoded
      .split(NO_SECRET)
      .map((part, at) => (at % 2 === 0 ? apply(part, depth) : part))
      .join('')
    return redacted === decoded ? content : JSON.stringify(redacted).slice(1, -1)
  }
  /** A line keeps its escapes unless they hide a secret. */
  const applyUnescaped = (line: string): string => {
    const decoded = line.replaceAll(ESCAPE, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    const redacted = decoded === line ? line : apply(decoded)
    return redacted === decoded ? line : redacted
  }
  let out = apply(text.includes('\u001b[') ? text.replaceAll(COLOUR, '') : text)
  if (out.includes('\\u00')) out = out.replaceAll(/.+/g, applyUnescaped)
  return { text: out, found: [...counts].map(([kind, count]) => ({ kind, count })) }
}

/** Text that may stand between the quotes of a JSON string. */
const STRING_CONTENT = /(?:[^"\\\n\r\t]+|\\["\\/bfnrtu]){1,10000}/g
/** Quoted text that only stands where a secret could: a command that fetches one, or a token of a parser. */
const NO_SECRET = /("\$\((?!echo|printf)[\w ~./-]{1,200}\)"|(?<=nexpected token: )"[A-Za-z]{1,15}")/
/** Levels of JSON strings that are decoded. Each may cost another pass over the text. */
const ESCAPE_DEPTH_MAX = 3
/** A shorter string has no room for a name and a quoted secret. */
const STRING_CHARS_MIN = 10

/** The characters `&'+<=>` as Gson, Go or .NET escape them in JSON, which may be nested in a string. */
const ESCAPE = /\\{1,4}u00(2[67b]|3[cde])/gi

/** Returns the rules whose hints a text may have. */
const likelySecrets = prefilter(
  SECRETS,
  ({ hints }) => new RegExp(hints.map((hint) => hint.replaceAll(/\W/g, String.raw`\$&`)).join('|')),
)

/** Applies rules in their order. A replacement may add the hint of a later rule. */
function applyLikely(text: string, secrets: readonly Secret[], note: Note): string {
  let [out, likely] = [text, likelySecrets(text)]
  for (const secret of secrets) {
    const next = likely.includes(secret) ? applyRule(out, secret, note) : out
    if (next !== out) [out, likely] = [next, likelySecrets(next)]
  }
  return out
}

/** A colour code beside a token would hide its start. */
// oxlint-disable-next-line no-control-regex -- control characters are what is looked for
const COLOUR = /\u001b\[[\d;:]{0,40}m/g
/** Kinds that are private but are not credentials. */
const PRIVATE_ONLY: ReadonlySet<string> = new Set(['email', 'home', 'host'])
const CREDENTIALS = SECRETS.filter(({ kind }) => !PRIVATE_ONLY.has(kind))

/** Characters before a match that a rule sees. */
const BEFORE = 40
const NONE: Readonly<Record<string, string | undefined>> = {}

function redactServiceTokens(text: string, note: Note): string {
  const spans = serviceTokens(text)
  let out = ''
  let at = 0
  for (const [from, to] of spans) {
    note('token', text.slice(from, to))
    out += `${text.slice(at, from)}<token>`
    at = to
  }
  return out + text.slice(at)
}

function applyRule(text: string, { kind, hints, pattern, replace }: Secret, note: Note): string {
  if (!hints.some((hint) => text.includes(hint))) return text
  return text.replaceAll(pattern, (...args: unknown[]) => {
    const hit = String(args[0])
    const groups = args.at(-1)
    const named =
      typeof groups === 'object' && groups !== null ? (groups as Readonly<Record<string, string | undefined>>) : NONE
    const at = Number(args.at(named === NONE ? -2 : -3))
    const replacement = replace(hit, named, text.slice(Math.max(0, at - BEFORE), at))
    if (replacement !== hit) note(kind, removedPart(hit, replacement))
    return replacement
  })
}

/** Returns the part of a match that its replacement lacks. */
function removedPart(hit: string, replacement: string): string {
  const start = replacement.lastIndexOf('<')
  return hit.slice(start, hit.length - (replacement.length - replacement.indexOf('>', start) - 1))
}

/** No item is nested this deeply; deeper values are dropped. */
const DEPTH_MAX = 32
/** Fields whose value is always a secret; inside `packages` they are package names. */
const SECRET_FIELD =
  /^(?:pass(?:word|wd|phrase)?|secret|token|api_?key|access_?key|private_?key|client_?secret|auth(?:orization)?|credentials?|cookie)$/i

/** Redacts all strings of a JSON-like value, keys included, in a copy. `redactText` is used for those that are no keys. */
export function redactDeep<T>(
  value: T,
  redactText = redact,
): { readonly value: T; readonly found: Redacted['found'] } {
  const all: Redacted['found'][] = []
  const walk = (part: unknown, depth: number, named = true): unknown => {
    if (typeof part === 'string') {
      const { text, found } = redactText(part)
      all.push(found)
      return text
    }
    if (typeof part !== 'object' || part === null || depth > DEPTH_MAX) return depth > DEPTH_MAX ? null : part
    if (Array.isArray(part)) return part.map((inner) => walk(inner, depth + 1, named))
    return Object.fromEntries(
      Object.entries(part).map(([key, inner]) => {
        const name = redact(key).text
        if (!named || typeof inner !== 'string' || !SECRET_FIELD.test(key) || inner === '' || inner.startsWith('<'))
          return [name, walk(inner, depth + 1, key !== 'packages')]
        all.push([{ kind: 'field', count: 1 }])
        return [name, '<secret>']
      }),
    )
  }
  return { value: walk(value, 0) as T, found: summed(all.flat()) }
}

/** Adds up the counts of each kind. */
export function summed(all: Redacted['found']): Redacted['found'] {
  const counts = new Map<string, number>()
  for (const { count, kind } of all) counts.set(kind, (counts.get(kind) ?? 0) + count)
  return [...counts].map(([kind, count]) => ({ kind, count }))
}

/** True when a credential was removed. */
export const holdsSecret = (found: Redacted['found']): boolean => found.some(({ kind }) => !PRIVATE_ONLY.has(kind))
