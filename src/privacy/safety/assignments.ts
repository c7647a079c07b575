import { FETCHED, isHarmless, type Secret } from './secret.ts'

/*
 * Values of names such as `password`. Source code uses the same names for calls and variables, and a fix needs that
 * code whole, so the forms below are kept. A password seldom has one of them.
 */

/**
 * Makes the letters of a pattern match in any case; it must have none in classes or escapes. The modifier `(?i:…)`
 * misses some matches in Node.js 26.1.
 */
export const anyCase = (source: string): string =>
  source.replaceAll(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`)

/** Names whose value is a secret, in assignments, JSON, headers, flags and query strings. */
export const SECRET_NAME = String.raw`[\w.-]{0,60}?${anyCase(
  '(?:passw(?:or)?d|passwd|passphrase|pwd|(?:db|smtp|mail|redis|mysql|admin|user|root|store)[_.-]?(?:pass|pw)|(?:become|ssh)_pass|secret(?:[_-]?key(?:[_-]?base)?)?|token|api[_-]?key|apikey|access[_-]?key|private[_-]?key|auth[_-]?key|encryption[_-]?key|signing[_-]?key|client[_-]?(?:secret|key[_-]?data)|account[_-]?key|shared[_-]?(?:access[_-]?)?key|pre[_-]?shared[_-]?key|psk|master[_-]?key|webhook[_-]?key|signature|credential|session[_-]?id|sessionid|_auth)s?',
)}`

/** The operator. A type may stand before it: `token: str = "…"`. */
const OPERATOR = String.raw`(?:: ?[&A-Za-z][A-Za-z.[\]<>]{1,30}(?: \| [A-Za-z]{3,9})? = (?=["'])|=>|:=|=(?!>)|:(?![=:]))`
/** The start of a value. A setting without a value does not take the next line as its value. */
const START = String.raw`(?:[ \t]{0,40}(?!\s)|\s{1,3}(?![+-]?(?:export )?[A-Z]{1,30}_[A-Z_\d]{1,60}=))(?:(?:[bru@]|Some\(|SecretStr\()(?=["']))?`
/** A value that ends a line of a settings file. It may contain separators, as generated passwords do. */
const SETTING = String.raw`(?<=^[ \t+>-]{0,20}(?:export )?[\w.-]{1,80} {0,40}[=:] {0,40})(?![$({[])[^\s"']{3,200}(?<![,;])$`
/** An escaped quote in a value. Before the next assignment it ends a value whose last character is a backslash. */
const INNER_QUOTE = String.raw`(?<=[^\\]\\)"(?![ ,;]{1,2}[\w.-]{1,80} ?[=:] ?")`

/** Any other value without quotes. It leaves the backtick that closes a quotation around it. */
const BARE = String.raw`\x60[^\s"',;&)}\]]{1,4000}|[^\s"',;&)}\]]{1,4000}(?<!\x60)`
/** The start of a message about a field: `password: Field required`. Any other word may be the password. */
const SENTENCE =
  '(?<=: )(?:Field|Extra|Input|String|Value|Path|This|Too|No|Permission|Access|Unable|Failed|Expected|Unexpected) [a-z`]'

const WORD = '(?:[A-Z]{1,5}[a-z]{2,20}|Or|To|By)'
/** An identifier that is made of words: `token`, `getJWTToken`, `read_key`, `API_KEY`. */
const NAME = String.raw`(?:_{0,2}(?:[a-z]{2,20}|${WORD})(?:${WORD}|_[a-z]{1,20}){0,8}(?:ID|UUID|URL|JSON|JWT)?|[A-Z]{2,20}(?:_[A-Z]{1,20}){1,8})`
const MEMBER = String.raw`(?:\??\.|::|->)(?:${NAME}|[a-z]{1,10}\d{1,3}[a-z]{0,10})`
const FIELD = String.raw`(?:${NAME}|[a-z]|[a-z]{1,10}\d{2,5}|JSON)(?:${MEMBER}){1,6}`
/** A call or an index. The search goes on inside its brackets, where a secret may be an argument. */
const CALL = [
  String.raw`[&*!]?${FIELD}[([]`,
  String.raw`${NAME}[([]["'\x60]`,
  String.raw`[a-z]{2,20}(?:${WORD}|_[a-z]{2,20}){1,8}\(`,
  String.raw`(?<= )${NAME}(?:[([][A-Za-z_.&*]{0,60}(?:[)\]](?![\w!)])|, |=|\()|(?<=s)\[\d\])`,
  String.raw`(?<= )\(?(?:Read-Host|Get-(?:Content|Credential|Secret)|gh auth)[ )]`,
  String.raw`\$\((?!echo|printf)[A-Za-z][A-Za-z_./-]{1,30}[ )]`,
].join('|')

/** Other values that are source code: keywords, types, fields and variables. */
const CODE = new RegExp(
  `^(?:${[
    String.raw`await|new|async|function|\{[a-z][A-Za-z.]+|[A-Z][a-z]+<[A-Za-z<>]+|[ui](?:32|64)|String`,
    // A field that is named like a secret: `tokens.refreshToken`.
    String.raw`(?:[a-z][A-Za-z_]*\??\.)+[A-Za-z_]*(?:[Tt]okens?|[Kk]ey|[Ss]ecret|[Pp]assword|KEY|TOKEN|SECRET|PASSWORD|I[Dd]|_id)(?:\.[a-z_]+)*`,
    // A variable: `refreshToken`, `api_key`. People do choose `mySuperSecret` as a password, so it is not one of these.
    String.raw`[a-z]{2,20}(?:Tokens?|_tokens?)|(?:api|secret)(?:_key|Key)|session_id|sessionI[Dd]|client_secret|clientSecret`,
  ].join('|')})$`,
)
const EXPRESSION = new RegExp(String.raw`^[&*!([]{0,3}(?:${FIELD}|${NAME})[:!]?$`)

/** True where the language would require quotes around a secret. In a Makefile, `TOKEN := …` does not. */
const isDeclared = (before: string, name: string, between: string): boolean =>
  /\b(?:const|let|var|val|mut) $/.test(before) || /^(?:self|this)\./.test(name) || /[a-z].* :=/.test(name + between)

/** Returns true for `password: hunter` as a line of YAML. In an object of source code, the line before ends with `,` or `{`. */
const isYamlPassword = (before: string, name: string, value: string): boolean =>
  /passw(?:or)?d$/i.test(name) && !/[,{(;]\s+[\s+-]*$/.test(before) && !TYPE.test(value)
const TYPE = /^(?:bool|boolean|bytes|int|text|any|unknown|[|>]-?)$|[|?]/

const ANY = /./
/** Pairs of a name and a value that are kept, because the value is not a secret. */
const NO_SECRETS: readonly (readonly [name: RegExp, value: RegExp])[] = [
  // Options of `fetch`, which are the fix for many CORS errors.
  [/credentials/, /^(?:include|same-origin|omit)$/],
  // The version of a package: `tiktoken==0.12.0`, `"jsonwebtoken": "^9.0.2"`.
  [ANY, /^[=~^<>]{0,2}\d{1,4}(?:\.[\dx*]{1,4}){1,2}$/],
  // A count.
  [/tokens/i, /^[\d_]{1,9}$/],
  // A placeholder: `your_key_here`.
  [ANY, /^(?:your[_-][a-z_-]+|dummy)$/i],
  // References to a stored secret: in Terraform, in the Serverless Framework, in Helm and in Google Cloud.
  [ANY, /^(?:var|local|data|module|random_password)(?:\.[a-z][\w-]*){1,4}$|^\$\{ssm:/],
  [/existingSecret$/, /^[a-z-]+$/],
  [/(?:set|update)-secrets$/, /^[\w/.-]+=[\w/-]+:(?:latest|\d+)$/],
  // The identity of a .NET assembly.
  [/publickeytoken/i, ANY],
  // The working directory; in a connection string, PWD is a password.
  [/^(?:OLD)?PWD$/, /^(?:~|\/[a-z]+)(?:\/|$)/],
  // A variable in a URL: `gitlab-ci-token:$CI_JOB_TOKEN@gitlab.com/…`.
  [ANY, /^\$[A-Z_]+@[\w./:-]+$/],
  // A required variable: `${DB_PASSWORD:?not set}`.
  [ANY, /^\$\{\w+:?\?/],
]
export const isNoSecret = (name: string, value: string): boolean =>
  NO_SECRETS.some(([named, form]) => named.test(name) && form.test(value))

/** A variable with a default, `${DB_PASSWORD:-default}`: only the default is secret. */
const WITH_DEFAULT = /^(\$\{[\w.]+:-?)([^}]*)(\}?)$/

export const IN_ASSIGNMENTS: Secret = {
  kind: 'secret',
  hints: ['=', ':'],
  pattern: new RegExp(
    String.raw`(?<![\w-])(?<name>["']?${SECRET_NAME}["']?)(?<between>(?:\s{0,3}| {4,40}(?==))${OPERATOR}${START})(?:"(?!${FETCHED}")(?<double>(?:[^"\n]|${INNER_QUOTE}){1,4000})"|'(?<single>[^'\n]{1,4000})'|(?!<secret>|${CALL}|${SENTENCE})(?<bare>(?<setting>${SETTING})|${BARE}))`,
    'gm',
  ),
  replace: (hit, { name = '', between = '', double, single, bare, setting }, before) => {
    const value = double ?? single ?? bare ?? ''
    if (bare !== undefined) {
      const isSetting = setting !== undefined && (name === name.toUpperCase() || isYamlPassword(before, name, bare))
      // "SyntaxError: Unexpected token: }" and "token: invalid" mention a token, they do not contain one.
      if (between.trim() === ':' && !isSetting && !/\d|[A-Z].*[a-z]|.{16}/.test(bare)) return hit
      if (CODE.test(bare) || (isDeclared(before, name, between) && EXPRESSION.test(bare))) return hit
    }
    if (isNoSecret(name, value)) return hit
    const mark = double === undefined ? (single === undefined ? '' : "'") : '"'
    const [, open = '', fallback = value, close = ''] = WITH_DEFAULT.exec(value) ?? []
    return isHarmless(fallback) ? hit : `${name}${between}${mark}${open}<secret>${close}${mark}`
  },
}

const TRANSLATED_NAME = anyCase(
  'passwort|kennwort|mot[ _]de[ _]passe|contrase[ñÑ]a|contrasena|senha|[пП]ароль|密[码碼]|パスワード|비밀번호|(?:passw(?:or)?d|secret|token|api[_-]?key)(?=：|: ?[«»„“「])',
)
/** French typography uses spaces that do not break. */
const SPACE = String.raw`[ \u00a0\u202f]`
const PASSWORD_CHAR = String.raw`[\w!#$%*+./=?@^~-]`

/**
 * Passwords after a name or the punctuation of another language. No list has the ordinary words of these languages, so a
 * value counts only if it has a digit, and is not a call, a path or a date.
 */
export const IN_TRANSLATIONS: Secret = {
  kind: 'secret',
  hints: ['=', ':', '：'],
  pattern: new RegExp(
    String.raw`(?<start>(?:${TRANSLATED_NAME})["']?${SPACE}?[=:：]${SPACE}{0,3}(?:["'»„“「]|«${SPACE}?)?)(?![./=~]|\d{4}-\d\d-)(?<value>${PASSWORD_CHAR}{6,200})(?!${PASSWORD_CHAR}|[([]|: )`,
    'g',
  ),
  replace: (hit, { start = '', value = '' }) => (/\d/.test(value) && !isHarmless(value) ? `${start}<secret>` : hit),
}
