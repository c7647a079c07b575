import { anyOf } from '../../common/index.ts'

/* Judges by its characters alone whether a value is a password or a key. The thresholds are tuned to real output. */

const RANDOM_CHARS_MIN = 12
/** Characters of a value that are judged, so that a block of Base64 costs little. */
const JUDGED_CHARS_MAX = 64

/** Changes between small letters, capitals and digits that do not begin a word, and rare symbols. */
const ODD_STEP =
  /[a-z](?=[A-Z](?![a-z]{2}))|[A-Z](?=[A-Z][a-z](?![a-z]))|\d(?=[A-Za-z])|[A-Za-z](?=\d)|[!@#$%^&*~?+|]/g
const WORD = /[A-Za-z][a-z]{3,}|[A-Z]{6,}|\d{5,}/g
/** Two symbols and two digits. Django generates its keys from these and small letters. */
const SYMBOLS_AND_DIGITS = /^(?=(?:[^!@#$%^&*]*[!@#$%^&*]){2})(?:\D*\d){2}/

/** Text that looks random, but has a meaning. */
const TECHNICAL = anyOf([
  // A path, an address or a file
  /^(?:-\w)?[.~]{0,2}[\\/].*[\\/]|:\/\/|^[A-Z]:\\|\.[a-z]{1,5}(?:(?::\d+)*$|\?\w+=)|\.(?:com|org|io)\b/,
  // A time, a version or a size
  /\d\d:\d\d|\d\.\d+(?:[.-]|[kMG]i?B)/,
  // A pattern, a format, or text with escapes
  /a-z|0-9|\(\?[:=!<P]|\\[dswx]|\*[*/.|]|%\w\W?%\w|\\u[\da-f]{4}|%[\dA-F]{2}.*%[\dA-F]{2}|\[\d[\d;]*m/,
  // A mangled name
  /^_+Z|\$s\d+[A-Z][a-z]{2}|^\?\w|^N\d+[a-z]{3}/,
  // An id with its prefix, a hexadecimal number or a checksum
  /^[a-z]{2,12}_[A-Za-z\d]+$|^\(?GHSA-|[\da-f]{12}|[\dA-F]{12}|0x[\da-fA-F]{2}|^(?:sha\d|h1:|SHA\d|MD5)/,
  // Source code
  /\.[A-Z]?[a-z]{3}\w*\(|[a-z]{3}\d?\((?:\w{3,}[,.)]|$)|[a-z]_\w+_[A-Za-z]{2}|__|##|&&\(|\)\*|===/,
  // A placeholder, or another script
  /<[a-z-]{3,12}>|[^ -~]/,
])

/** Returns the share of a value's characters that a pattern matches. */
const shareOf = (pattern: RegExp, value: string): number => 1 - value.replaceAll(pattern, '').length / value.length

/** Returns whether a value looks like the output of a generator of passwords or keys. */
function isRandom(value: string): boolean {
  const start = value.slice(0, JUDGED_CHARS_MAX)
  return (
    start.length >= RANDOM_CHARS_MIN &&
    /[a-z]/.test(start) &&
    (shareOf(/[A-Z]/g, start) >= 0.15 || SYMBOLS_AND_DIGITS.test(start)) &&
    shareOf(ODD_STEP, start) >= Math.max(0.2, 4 / start.length) &&
    shareOf(WORD, start) <= 0.5 &&
    shareOf(/[^A-Za-z\d]/g, start) <= 0.45 &&
    !TECHNICAL.test(value)
  )
}

const TYPICAL_PASSWORD = anyOf(
  [
    // `Summer2026!`, `Summer&Rain26`, `Summer@2026`
    /[A-Z][A-Za-z]{3,30}(?:\d{2,4}[!#$%@]{1,2}|[!&][A-Za-z]{0,20}\d{2,4}|@(?:123\d?|(?:19|20)\d\d))/,
    // Digits in place of letters: `Summ3r@26`
    /[A-Z][a-z]{0,10}(?:[013457][a-z]{1,10}){1,4}[!#&@]\d{2,4}/,
    // Three groups of six with a capital and a digit, as Apple generates them
    /(?=.*[a-z-][A-Z])(?=\D*(?:\d\D*){1,3}$)[A-Za-z\d]{6}-[A-Za-z\d]{6}-[A-Za-z\d]{6}/,
  ],
  { before: /^/, after: /$/ },
)

/** Most such values are ids or checksums. */
const HEXADECIMAL = /^(?=.*[a-f])(?=.*\d)(?:[\da-f]{24,128}|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})$/i

/** Words with digits, as people choose them. */
const CHOSEN = /^(?=.*[A-Za-z]{3})(?=.*[a-z])(?=.*(?:\d.|[!#+].*\d))[A-Za-z\d][\w!@#$%^&*+?~-]{7,63}$/
/** Technical terms, names of settings and versions, which have that form too. */
const TERM = anyOf(
  [
    /sha-?\d|md5|utf-?\d|base\d\d|25519|x509|pkcs|aes|rsa|[hre]s\d{3}|int\d|float\d|(?:amd|arm|x86_|zip)64|log4j|^(?:lib|s3|ec2|k8s)/,
    /passw|secret|token/,
    /[a-z][23](?:\b|_|client|id|version)|(?:^|[_-])[a-z]{1,2}\d+[a-z]?(?:[_-]|$)|[-_]\d(?!\d\d)|@\d\b|^\d+-/,
  ],
  { flags: 'i' },
)

/** `secret` needs no further sign. Ids have the shape `hexadecimal` too, and names the shape `chosen`. */
export type Shape = 'secret' | 'hexadecimal' | 'chosen'

/** Returns the shape of a value; undefined for a word, a number, a path or source code. */
export function shapeOf(value: string): Shape | undefined {
  if (isRandom(value) || TYPICAL_PASSWORD.test(value)) return 'secret'
  if (HEXADECIMAL.test(value)) return 'hexadecimal'
  return CHOSEN.test(value) && !TERM.test(value) ? 'chosen' : undefined
}
