/** Terminal sequences that move the cursor, set colours or the title, or hide text. */
const ESCAPES =
  // oxlint-disable-next-line no-control-regex -- control characters are what this is about
  /\u001b(?:\[[0-?]{0,200}[ -/]{0,20}[@-~]?|[\]PX^_][^\u0007\u001b\n]{0,4000}(?:\u0007|\u001b\\)?|[()*+#%][0-9A-Za-z]|[ -/]{0,4}[0-~])?|\u009b[0-?]{0,200}[ -/]{0,20}[@-~]?/g
/** Control characters other than line feed and tab. */
// oxlint-disable-next-line no-control-regex -- as above
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g
/** Persian, Hindi and other scripts use joiners inside words, and emoji are composed with them. Latin does not. */
export const JOINERS = String.raw`(?<=(?!\p{Script=Latin})[\p{L}\p{M}])[\u200c\u200d](?=(?!\p{Script=Latin})[\p{L}\p{M}])|(?<=\p{Extended_Pictographic}|\p{Emoji_Modifier}|\ufe0f)\u200d(?=\p{Extended_Pictographic})|(?<=\p{Extended_Pictographic})\ufe0f`
/**
 * Invisible characters: direction marks, stray joiners, zero-width spaces, fillers, tags, variation selectors. Group
 * 1 matches the joiners to keep.
 */
const INVISIBLE = String.raw`(${JOINERS})|\p{Default_Ignorable_Code_Point}|[\ufff9-\ufffb]`
/** Compiled at first use, which takes 3 ms. */
let invisible: RegExp | undefined

/** Makes untrusted text safe to show: strips escape sequences, control and invisible characters. Idempotent. */
export const plain = (text: string): string =>
  PRINTABLE.test(text)
    ? text
    : text
        .toWellFormed()
        .replaceAll('\r\n', '\n')
        .replaceAll(/[\u2028\u2029\u0085]/g, '\n')
        .replaceAll(ESCAPES, '')
        .replaceAll(CONTROLS, '')
        .replaceAll((invisible ??= new RegExp(INVISIBLE, 'gu')), (_found, joiner: string | undefined) => joiner ?? '')
/** Fast path: most text is printable ASCII. */
const PRINTABLE = /^[\n\t\x20-\x7e]*$/

/** Returns untrusted text as one line that is safe to show. */
export const oneLine = (text: string): string => plain(text).replaceAll(/\s+/g, ' ').trim()

/** Applies `plain` to every string of a JSON-like value, field names included. */
export function plainDeep<T>(value: T, depth = 0): T {
  if (typeof value === 'string') return plain(value) as T
  if (typeof value !== 'object' || value === null) return value
  if (depth > DEPTH_MAX) return null as T
  if (Array.isArray(value)) return value.map((inner) => plainDeep<unknown>(inner, depth + 1)) as T
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [plain(key), plainDeep<unknown>(inner, depth + 1)]),
  ) as T
}
const DEPTH_MAX = 32

/** Returns all matches of a global pattern. `matchAll` copies the pattern for each text, which takes microseconds. */
export function matchesIn(text: string, pattern: RegExp): readonly RegExpExecArray[] {
  const matches: RegExpExecArray[] = []
  pattern.lastIndex = 0
  for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
    matches.push(match)
    if (match[0] === '') pattern.lastIndex += 1
  }
  return matches
}

/** Returns the order of two names for people: dev2 before dev10. `Intl.Collator` would take 3 MB of memory. */
export function naturalOrder(a: string, b: string): number {
  const [x = '', y = ''] = [a, b].map((name) => name.replaceAll(/\d+/g, (digits) => digits.padStart(20, '0')))
  return Number(x > y) - Number(x < y)
}

/** Returns the length of a text in UTF-8 bytes. */
export const utf8Length = (text: string): number => Buffer.byteLength(text)

/** Returns the most similar word, if at most a third of its letters differ: for "did you mean". */
export function nearest(word: string, words: readonly string[]): string | undefined {
  const scored = words.map((candidate) => ({
    candidate,
    edits: distance(word.toLowerCase(), candidate.toLowerCase()),
  }))
  const best = scored.sort((a, b) => a.edits - b.edits)[0]
  return best && best.edits <= Math.ceil(best.candidate.length / 3) ? best.candidate : undefined
}

/** Levenshtein distance, one row at a time. */
function distance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const swap = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      next.push(Math.min(swap, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1))
    }
    row = next
  }
  return row[b.length] ?? 0
}

/** A text, or nothing if its condition is false. */
export type Part = string | false | null | undefined

/** Joins the non-empty parts. */
export const joinLines = (...parts: readonly Part[]): string => parts.filter(Boolean).join('\n')
export const joinParagraphs = (...parts: readonly Part[]): string => parts.filter(Boolean).join('\n\n')

/** Returns a number with its noun: `1 item`, `2 items`. */
export const counted = (count: number, noun: string, plural = `${noun}s`): string =>
  `${count} ${count === 1 ? noun : plural}`

/** Quotes a text as one POSIX shell word, if it needs quoting. */
export const shellWord = (text: string): string =>
  /^[\w./@:=,+%-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`

/** Joins patterns into one that matches any of them, directly after `before`. Their own flags are dropped. */
export const anyOf = (patterns: readonly RegExp[], { before = /(?:)/, after = /(?:)/, flags = '' } = {}): RegExp =>
  new RegExp(`${before.source}(?:${patterns.map(({ source }) => source).join('|')})${after.source}`, flags)

/** The marks that redaction puts in the place of a value. */
export const REDACTION_MARKS = /<(?:secret|token|jwt|credentials|private-key|email|user|host)>/g

/**
 * Makes `postgres://user@/database?host=/socket` a URL. It is valid for libpq, but a URL with a user or port needs a
 * host, which the parameter overrides.
 */
export const withUrlHost = (address: string): string =>
  /[?&]host=/.test(address) ? address.replace(/^\w+:\/\/(?:[^/]*@)?(?=(?::\d+)?\/)/, '$&localhost') : address
