import { anyCase, isNoSecret, SECRET_NAME } from './assignments.ts'
import { isHarmless, type Secret } from './secret.ts'

/* Secrets that follow their name in another form than an assignment, or follow an ambiguous name such as `KEY`. */

const QUOTE = String.raw`\\{0,3}["']`
/** Patterns for the text before a secret. */
const BEFORE = [
  // <password>…</password>, as in Maven's settings.
  String.raw`<${SECRET_NAME}>(?=[^<\s]{1,400}</)`,
  // A name and a value as two fields, as in Kubernetes and NuGet.
  String.raw`\b(?:name|key)"?[:=] ?["']${SECRET_NAME}["'],?\s{0,40}"?value"?[:=] ?["']`,
  String.raw`\bname: "?${SECRET_NAME}"?\r?\n[ +-]{0,40}value: ["']?`,
  // A variable of Terraform with its default, in a file or in an error.
  String.raw`\bvariable "(?<name>${SECRET_NAME})"(?: \{|:)[^{}]{0,300}?\bdefault {1,20}= "`,
  // Spring Boot's report of a setting that it could not bind.
  String.raw`\bProperty: (?<name>${SECRET_NAME})\r?\n {0,20}Value: "?`,
  String.raw`\b(?:ENV|setx|set -g?x) ${SECRET_NAME} ["']?`,
  // An assignment or JSON inside a string.
  String.raw`=\\"(?<=(?<![\w-])(?<name>${SECRET_NAME})=\\")`,
  String.raw`\\"${SECRET_NAME}\\{1,3}": ?\\{1,3}"`,
  String.raw`\[${QUOTE}${SECRET_NAME}${QUOTE}\] ?= ?${QUOTE}`,
  String.raw`\b(?:store|key)Password ["']`,
  // Calls that a traceback or a patch quotes: a name with its value, and a user with a password.
  String.raw`\b(?:[gs]etProperty|getenv|environ\.get)\(["'](?<name>${SECRET_NAME})["'], ?["'](?=[^\s"']{1,400}["'])`,
  String.raw`(?<![Ee]rrors)\.(?:put|setdefault)\(["'][\w.-]{0,60}?${anyCase('password')}["'], ?["'](?=[^\s"']{1,400}["'])`,
  String.raw`(?:\.login\(|\bauth=\(|(?:Basic|Digest)Auth\(|\bgetConnection\([^,\n]{1,300}, ?)["']?[^\s"',()]{1,100}["']?, ?["']`,
]
const CALLS = [
  'etProperty(',
  '.put(',
  '.setdefault(',
  'getenv(',
  'environ.get(',
  '.login(',
  'auth=(',
  'Auth(',
  'getConnection(',
]

export const AFTER_NAMES: Secret = {
  kind: 'secret',
  hints: [
    '</',
    'alue:',
    'value=',
    'value":',
    'ENV ',
    'variable "',
    'setx ',
    'set -',
    '\\":',
    '=\\"',
    '] =',
    ']=',
    'Password ',
    ...CALLS,
  ],
  pattern: new RegExp(String.raw`(?<before>${BEFORE.join('|')})(?<value>[^\s"'<\\]{1,4000})`, 'g'),
  replace: (hit, { before = '', name, value = '' }) =>
    isHarmless(value) || /^[${]/.test(value) || (name !== undefined && isNoSecret(name, value))
      ? hit
      : `${before}<secret>`,
}

/** A word of a name that may be that of a secret: `STRIPE_KEY`, `DB_PASSWORD_PROD`, `smtpPass`. */
const WORD = `(?:${anyCase('pass(?:word|wort|wd|code)?|_pw|secret|token|salt|bearer|auth(?:orization|key)?|(?:api|access) key|dockerconfigjson')}|_PAT|(?:(?:[_-]|tls\\.)${anyCase('key')}|(?<=[a-z])Key)|(?<=[?&])(?:key|sig)(?==))(?![a-z])`
/** Parts of these words, in lower and upper case. The first letter of a word may be either. */
const HINTS = 'ass _pw ecret oken ey uth alt earer _pat sig= configjson'
  .split(' ')
  .flatMap((part) => [part, part.toUpperCase()])
/** Keys that are public, or identify something. */
const NOT_SECRET =
  /(?:pub|public|publishable|site|gpg|host|cache|restore|primary|foreign|unique|sort|partition|row|routing|idempotency|object|s3|recv|project|page|next|cancellation)[_-]?(?:key)?$/i
/** Words of a message between a name and its value, and quotes or blanks that were escaped. */
const FILLER = String.raw`(?:is|was|provided|value|ApiKey|base64|str|string\(\d+\)|&quot;|%20|%3D)`
/** The separator between a name and its value: an operator, the comma of a call, or filler words. */
const BETWEEN = String.raw`(?:["']?\]?\)? {0,40}(?:=>|:=|[=:]|\|\||\?\?|or(?= ["'])|[,(](?= ?["']))|(?=[ \t%]))(?:[\s"'\\:|>!-]{0,20}${FILLER}){0,2}[\s"'\\:|>-]{0,20}`

/** Endings of names whose value only describes a secret: `TOKEN_ID`, `KEY_FINGERPRINT`. */
const ABOUT_SECRET = /(?:id|hash|sha\d*|fingerprint|url|path|file|name)\W*$/i

const LONG_WORD = /[A-Za-z\d]{10,}/g
/** The parts of an identifier: words and numbers. */
const PARTS = /\d+|[A-Z]{2,}|[A-Z]?[a-z]+|[A-Z]/g
/** Greatest mean length of the parts of random text. Those of `Base64UrlEncoder` are longer. */
const PART_CHARS_MAX = 3
/** Minimum length at which a word needs only one of the two signs of randomness. */
const KEY_CHARS = 16

function isRandom(word: string): boolean {
  const hasShortParts = word.length <= PART_CHARS_MAX * (word.match(PARTS)?.length ?? 0)
  const hasMixedDigits = /\d[A-Za-z]+\d/.test(word)
  return word.length >= KEY_CHARS ? hasShortParts || hasMixedDigits : hasShortParts && hasMixedDigits
}

/** Values that look generated, after a name that may be that of a secret. */
export const GENERATED_VALUES: Secret = {
  kind: 'secret',
  hints: HINTS,
  pattern: new RegExp(String.raw`(?<name>${WORD}[\w-]{0,30}${BETWEEN})(?<value>[\w+/~!@#$%^*.=-]{10,4000})`, 'g'),
  replace: (hit, { name = '', value = '' }, before) =>
    value.match(LONG_WORD)?.some(isRandom) && !NOT_SECRET.test(before) && !ABOUT_SECRET.test(name)
      ? `${name}<secret>`
      : hit,
}
