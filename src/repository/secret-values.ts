import { unescape } from 'node:querystring'
import { anyOf } from '../common/index.ts'

/* Decides which variables hold a secret. A wrong guess removes a word that an error or a fix needs. */

export type Variable = readonly [name: string, value: string]

const SECRET_NAME =
  /(?:passw(?:or)?d|passphrase|(?<![a-z])(?:pass|pw|pat|auth)|_pwd|secret(?:_?key(?:_base)?)?|token|(?:api|access|private)_?key|credentials?)$/i
/** Names that may have other words after them, or stand for something else: `STRIPE_KEY`, `SORT_KEY`. */
const POSSIBLE_NAME = /(?<![a-z])(?:password|secret|token|keys?|salt)(?![a-z])/i
/** Names of values that look generated, but are public or identify something. */
const PUBLIC_NAME =
  /pub(?:lic|lishable)?_|(?:(?<!secret)_id|uuid|cache_key|session|sha\d*|hash|digest|commit|revision|version|_ref|_tag|url|uri|file|path|dir|name|arn)$/i
/** Another variable may have the same commit, under any name. */
const COMMIT_NAME = /(?:commit|sha|version)$/i
/** A password that equals one of these is a default for development, and an error needs the name. */
const ACCOUNT_NAME = /(?:user|name|db|database|host)$/i
/** Skips a port and a path, as in `http://localhost:4873/npm/@acme`. The password may have an `@` too. */
const URL_PASSWORD = /:\/\/[^\s:/@]*:(?!\d+\/)(\S+?)@(?![^\s/]*@)/
/** A secret in a connection string of ADO.NET, JDBC or libpq. */
const CONNECTION_PASSWORD = /(?<=(?:^|[;?& ])(?:password|pwd|accountkey|sharedaccesskey)=)[^;&\s]+/i
/** A name and its value in YAML, JSON, TOML, INI or Java's properties. */
const SETTING =
  /(?<![\w.-]|\$\{)([\w.-]+)["']?[ \t]*[:=][ \t]*(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"'{[]\S*?)["']?(?!\S))/g
/** The same in XML: `<add key="name" value="…"/>`, `<property name="name">…`, `<name>…` and `name="…"`. */
const XML_SETTING =
  /\b(?:key|name)="([^"<]+)"(?:\s+value="([^"<]*)"|(?: serializeAs="\w+")?>(?:\s*<value>)?([^<]*))|<([\w.-]+)>([^<]+)|\s(?!key=|name=)([\w.-]+)="([^"<]*)"/g
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', apos: "'", gt: '>', lt: '<', quot: '"' }
const fromXml = (text: string): string => text.trim().replaceAll(/&(\w+);/g, (all, name) => ENTITIES[name] ?? all)
/** Settings often name the place of a secret: `existingSecret: shop-db-login`, `token: env:CI_TOKEN`. */
const REFERENCE = /^[a-z\d]{1,15}(?:[-_./][a-z\d]{1,15})+$|^\$[a-z]|^[a-z]+:/

/** A shorter value may be in a text by chance. */
const CHARS_MIN = 8
const CHARS_MAX = 4_000
const HARMLESS = anyOf([
  // A word such as `postgres`
  /^[A-Za-z][a-z]{1,12}$/,
  // The name of a variable, a header or a login method
  /^[A-Z]+(?:_[A-Z]+)+$|^(?:[a-z]+\d?[-_])+(?:key|password|secret|token)$|^(?:scram|SCRAM)-/,
  // An address such as `op://vault/item/field`
  /^[a-z]+:\/\/[\w.:-]+(?:\/[a-z/_-]*)?$/,
  // A file
  /^(?:~|\.{0,2}|[A-Z]:)[/\\][\w./\\ -]*[./\\][a-z][a-z_\d-]*$|\.(?:crt|jks|json|key|p8|p12|pem|pfx|txt)$/,
  /^(?:~|\.\.?|[A-Z]:|\/[A-Za-z][a-z]+)[/\\][\w./\\ -]*$|\bid_(?:ed25519|rsa)$/,
  // A reference to another variable
  /\$[{(]|^\$[A-Z_]+(?:\/|$)/,
])
/** A value that was not filled in may be the very fault. */
const PLACEHOLDER = /^<.*>$|your[-_ ]|change[-_]?(?:me|this|it)|replace[-_]|placeholder|xxxx|^12345678\d*$/i
/** People choose such passwords. Under another name it is no secret: `TLS_SECRET=ingress-tls`. */
const TWO_WORDS = /^[a-z]{1,12}[-_][a-z]{1,12}$/
/** Digits or capitals within a word. */
const GENERATED = /\d[A-Za-z]{1,20}\d|[a-z][A-Z]{2}/
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/
/** Words and numbers in a random text have about two characters, those in `parseHTMLAttributes` more than this. */
const RANDOM_WORD_CHARS_MAX = 2.8

/** Returns whether a value looks like a key, whatever its variable is called. */
function isRandom(value: string): boolean {
  const runs = /^\w[\w+/=.~-]*$/.test(value) ? (value.match(/[A-Za-z\d]{16,}/g) ?? []) : []
  const wordsIn = (run: string): number => [...run.matchAll(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g)].length
  const isMixed = (run: string): boolean => run.split(/\d[A-Za-z]/).length > 3
  return UUID.test(value) || runs.some((run) => isMixed(run) || run.length <= wordsIn(run) * RANDOM_WORD_CHARS_MAX)
}

const passwordIn = (value: string): string | undefined =>
  URL_PASSWORD.exec(value)?.[1] ?? CONNECTION_PASSWORD.exec(value)?.[0]

/** Returns the values in a variable that may be secrets. */
function candidatesOf([name, value]: Variable): readonly string[] {
  if (value.length < CHARS_MIN || value.length > CHARS_MAX) return []
  const password = passwordIn(value)
  // A password that is twice in its URL is also the name of the user or database.
  if (password !== undefined) return value.split(password).length > 2 ? [] : [password, unescape(password)]
  if (TWO_WORDS.test(value) && !/pass|pw/i.test(name)) return []
  const isKey = GENERATED.test(value) && (POSSIBLE_NAME.test(name) || (isRandom(value) && !/id$/i.test(name)))
  return (isKey || SECRET_NAME.test(name)) && !PUBLIC_NAME.test(name) ? [value.trim()] : []
}

/** Returns the variables in a file of settings. Such files have many public ids, so a random value is not enough. */
export function settingsIn(text: string): readonly Variable[] {
  const isXml = text.trimStart().startsWith('<')
  return [...text.matchAll(isXml ? XML_SETTING : SETTING)].flatMap((groups) => {
    const [, key = '', written = ''] = groups.filter(Boolean)
    const value = isXml ? fromXml(written) : written
    if (value.length < CHARS_MIN || value.length > CHARS_MAX) return []
    const name = key.replaceAll(/[.:-]|(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()
    // A value with spaces or other letters is the label of a form, or a template.
    const isNamed = (SECRET_NAME.test(name) || POSSIBLE_NAME.test(name)) && /^[!-~]+$/.test(value)
    const isSecret = isNamed && (/PASS|PW/.test(name) || !REFERENCE.test(value))
    return isSecret || ACCOUNT_NAME.test(name) || passwordIn(value) ? [[name, value] as const] : []
  })
}

export interface SecretValues {
  /** Longest first, because one may contain another. */
  readonly secrets: readonly { readonly name: string; readonly value: string }[]
  /** True for a word that is no secret, although one may contain it. */
  readonly isPublic: (word: string) => boolean
}

/** Returns the secrets among variables. The values of `templates`, and names in the path of `folder`, are public. */
export function secretValues(
  variables: readonly Variable[],
  templates: readonly Variable[],
  folder = '',
): SecretValues {
  const known = new Set(templates.flatMap(candidatesOf))
  for (const [name, value] of variables) if (ACCOUNT_NAME.test(name) || COMMIT_NAME.test(name)) known.add(value)
  const isPublic = (word: string): boolean => known.has(word) || folder.includes(word)
  const secrets = variables
    .flatMap((one) => candidatesOf(one).map((value) => ({ name: one[0], value })))
    .filter(({ value }) => value.length >= CHARS_MIN && !isPublic(value))
    .filter(({ value }) => !HARMLESS.test(value) && !PLACEHOLDER.test(value))
  return { isPublic, secrets: secrets.sort((a, b) => b.value.length - a.value.length) }
}
