import { anyOf } from '../../common/index.ts'
import { isNoSecret } from './assignments.ts'
import { isHarmless } from './secret.ts'
import { type Shape, shapeOf } from './shapes.ts'

/*
 * Finds values that are likely secrets, by their shape and the words before them. Programs and people write secrets in
 * more forms than rules can list.
 */

/**
 * In `output`, a wrong guess costs little: most such values differ from one machine to the next, so they do not help to
 * recognise an error. A `fix` may need a public key or a checksum, so there each secret must have a name in its line.
 */
export type TextKind = 'output' | 'fix'

/** A word for a secret, or a call that takes one. Parsers speak of tokens too. */
const NAME = anyOf(
  [
    /passw|passphrase|pwd|secret|credential|bearer|authorization|header value|(?<!expected |invalid |before )token(?!i)/,
    /(?:api|access|admin|private|licen[sc]e|signing|subscription|master|encryption|fernet)[ _.-]?key|\(key\)|-api:|hooks\/|[?&]appid/,
    /(?<![a-z])(?:pw|pass|psk|auth|log ?in|creds|jwt)(?![a-z])/,
    /(?:connect|connection|createciph\w{1,6}|basicauth|createhmac|sequelize|fernet|wifi\.begin)\(/,
  ],
  { flags: 'i' },
)
/** A label which shows that the value after it is an id or a checksum. */
const OF_ID =
  /(?:(?<!app|val|secret_)id|hash|digest|sum|etag|fingerprint|nonce|trace|sha\d*|md5|commit|integrity|revision|publickeytoken|\bapp|tenant|container)[^\w,]{0,6}$/i
/** The text before a value that is data: in a list, a call or a table, in a line of its own, or called a value. */
const AS_DATA =
  /(?:[,([{|│┃└]|\n[ E+-]{0,20}|(?:passw\w{1,4}|(?:\b|_)(?:pw|pass)|psk|\bwas|\bis|\bnear|value|input)[^\w\n]{0,4}) {0,20}b?["'`<]{0,3}$/i

/** Characters and lines before a value in which its name is looked for. */
const NEAR = { chars: 240, lines: 3 }
/** Characters before a value that may be its label. */
const LABEL_CHARS = 48

function isSecretAfter(before: string, shape: Shape, kind: TextKind): boolean {
  const label = before.slice(-LABEL_CHARS)
  if (OF_ID.test(label)) return false
  if (shape === 'secret' && kind === 'output') return true
  const isData = AS_DATA.test(label)
  // In a sentence about a login, words with digits are names of users, plugins or models.
  if (shape === 'chosen' && !isData) return false
  const linesAbove = kind === 'output' && (isData || /["']$/.test(label)) ? NEAR.lines : 0
  const lines = before.split('\n').slice(-1 - linesAbove)
  return NAME.test(lines.join('\n'))
}

/** A name with an operator, up to the quote of its value: `pw == '`, `[secret]="`, `"password";s:8:"`. */
const ASSIGNMENT = new RegExp(
  [
    /(?:passw(?:or)?d\d?|passphrase|pwd|(?<![a-z])(?:pw|pass|psk)|secret(?:_?key)?|(?<!expected )token|api_?key)/,
    /(?:<secret>|private|["'\]):;]){0,8} {0,20}(?:==?|=>|:|is|with value|s:\d+:|(?<=with password )|(?<=(?:set|with|\.)password)\()/,
    /(?:\s{0,40}(?:<secret>|\[|Some\(|string\(\d+\))){0,2}\s{0,40}b?["']$/,
  ]
    .map(({ source }) => source)
    .join(''),
  'i',
)

/** Returns whether a quoted value is assigned to such a name. `next` is the character after it. */
function isAssigned(before: string, value: string, next: string): boolean {
  const assignment = /^["'\n]?$/.test(next) ? ASSIGNMENT.exec(before)?.[0] : undefined
  if (assignment === undefined || isHarmless(value) || isNoSecret(before.slice(-LABEL_CHARS), value)) return false
  if (/^[$<{/~]|<secret>/.test(value)) return false
  // A list of words has the rules of a field: `'password' => ['confirmed']`.
  return /[^A-Za-z_.]/.test(value) || /^pass[^[]*$/i.test(assignment)
}

/** Secrets that their place shows. */
const BY_PLACE = anyOf(
  [
    // The password of an address that lacks its scheme: `user:password@localhost:6379`
    /(?<=:)(?<=(?:^|[\s"'=/])[\w.-]{0,60}:)(?![A-Z_]{1,40}@)[^\s:/@'"<>$][^\s:/@'"<>]{5,200}(?=@(?:localhost|\d{1,3}(?:\.\d{1,3}){3}|[a-z][\w.-]{1,200}:\d{4,5}\b))/,
    // The rest of a password that has a separator in it
    /(?<=<secret>[&)}\]])(?=[A-Za-z]{0,40}\d)[^\s"'=;,<]{5,200}(?![^\s"';,])/,
  ],
  { flags: 'g' },
)

/** A run of characters between spaces, quotes and escaped line breaks. */
const RUN = /(?:(?!\\{1,2}[nrt"'])[^\s"'`│┃‘’“”]){6,400}/g
/** Every shape has one of these characters. */
const MARK = /[\dA-Z]/
/** A name before a value in one run, the sign of a diff or of a shortened text, and punctuation after the value. */
const AROUND_VALUE = /^(?:-{0,2}(?:[A-Za-z][a-z_.-]{2,60}|[A-Z_]{1,60})[=:]|\.{3}|[+\-([](?=\w))|[,;.:)\]]{1,3}$/g
/** A value inside a run. */
const PART = anyOf(
  [
    // In the path of an address, and in its query
    /(?<=\/)(?<=:\/\/.{1,200})[\w+-]{24,400}(?=[/?]|$)/,
    /(?<==)(?<=[?&]\w{1,40}=)[^&)]{8,400}/,
    // In a list, a call or a tag, and before a host
    /(?<![^,:=|([{>])[^,;:=|/()[\]{}<>]{8,400}?(?=[,;|)\]}<]|@[\w/]|$)/,
  ],
  { flags: 'g' },
)

/** Returns a text without the values that are likely secrets, and those values. */
export function withoutLikelySecrets(
  given: string,
  kind: TextKind,
): { readonly text: string; readonly values: readonly string[] } {
  const values: string[] = []
  const removed = (value: string): string => {
    values.push(value)
    return '<secret>'
  }
  const text = /@|<secret>/.test(given) ? given.replaceAll(BY_PLACE, removed) : given
  const before = (at: number): string => text.slice(Math.max(0, at - NEAR.chars), at)
  const isSecretAt = (at: number, value: string): boolean => {
    const shape = MARK.test(value) ? shapeOf(value) : undefined
    return shape !== undefined && isSecretAfter(before(at), shape, kind)
  }
  const rest = text.replaceAll(RUN, (run, at: number) => {
    const isQuoted = /["']/.test(text.charAt(at - 1))
    if (isQuoted && (isSecretAt(at, run) || isAssigned(before(at), run, text.charAt(at + run.length))))
      return removed(run)
    if (!MARK.test(run)) return run
    const value = run.replaceAll(AROUND_VALUE, '')
    if (isSecretAt(at + run.indexOf(value), value)) return run.replace(value, removed)
    return run.replaceAll(PART, (part, offset: number) => (isSecretAt(at + offset, part) ? removed(part) : part))
  })
  return { text: rest, values }
}
