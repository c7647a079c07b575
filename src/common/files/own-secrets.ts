import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { unescape } from 'node:querystring'
import { parseEnv } from 'node:util'
import { anyOf, decodeConsole } from '../index.ts'
import { upFrom } from './paths.ts'
import { currentFolder, gitFolderOf } from './project.ts'
import { namesIn } from './read.ts'

/*
 * Removes secrets by their value. Patterns miss a password that a program prints without a name, but it often came
 * from a variable or a `.env` file, which this machine can read.
 */

type Variable = readonly [name: string, value: string]

const ENV_FILE = /^\.env(?:rc|[.-][\w.-]+)?$|\.env$|^\.dev\.vars$/
/** Such files are committed, so their values are no secrets. */
const TEMPLATE = /example|sample|template|\.dist$/
const FILE_BYTES_MAX = 256 * 1024
const SUBFOLDERS_MAX = 40

const SECRET_NAME =
  /(?:passw(?:or)?d|passphrase|(?<![a-z])(?:pass|pw|pat|auth)|_pwd|secret(?:_?key(?:_base)?)?|token|(?:api|access|private)_?key|credentials?)$/i
/** Names that may have other words after them, or stand for something else: `STRIPE_KEY`, `SORT_KEY`. */
const POSSIBLE_NAME = /(?<![a-z])(?:password|secret|token|keys?|salt)(?![a-z])/i
/** Names of values that look generated, but are public or identify something. */
const PUBLIC_NAME =
  /pub(?:lic|lishable)?_|(?:_id|uuid|session|sha\d*|hash|digest|commit|revision|version|_ref|_tag|url|uri|file|path|dir|name|arn)$/i
/** A password that equals one of these is a default for development, and an error needs the name. */
const ACCOUNT_NAME = /(?:user|name|db|database|host)$/i
const URL_PASSWORD = /:\/\/[^\s:/@]*:(\S+)@/

/** A shorter value may be in a text by chance. */
const CHARS_MIN = 8
const CHARS_MAX = 4_000
const HARMLESS = anyOf([
  // A word such as `postgres`
  /^[A-Za-z][a-z]{1,12}$/,
  // A file
  /^(?:~|\.{0,2}|[A-Z]:)[/\\][\w./\\ -]*[./\\][a-z][a-z_\d-]*$|\.(?:crt|jks|json|key|p8|p12|pem|pfx|txt)$/,
  // A reference to another variable
  /\$[{(]|^\$[A-Z_]+$/,
])
/** A value that was not filled in may be the very fault. */
const PLACEHOLDER = /^<.*>$|your[-_ ]|change[-_]?(?:me|this|it)|replace[-_]|placeholder|xxxx/i
/** Digits or capitals within a word. */
const GENERATED = /\d[A-Za-z]{1,20}\d|[a-z][A-Z]{2}/
/** A single word that is long enough for a key, whatever its variable is called. */
const KEY = /^(?=.*[A-Za-z\d]{16})\w[\w+/=.~-]*$|^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/
/** A word with letters and digits, which may be a part of a secret. All JSON web tokens begin alike. */
const PART = /\b(?!eyJ)(?=[A-Za-z_]*\d)(?=[\d_]*[A-Za-z])\w{8,}/g

/** Returns the folders up to the root of the repository, and those directly below; only `folder` outside a repository. */
function foldersAround(folder: string): readonly string[] {
  const above = gitFolderOf(folder) ? upFrom(folder, '.git') : []
  if (above.length === 0 || above.at(-1) === homedir()) return [folder]
  const below = namesIn(folder).filter((name) => !/\.|^node_modules$/.test(name))
  return [...above, ...below.slice(0, SUBFOLDERS_MAX).map((name) => join(folder, name))]
}

/** Reads a regular file only: some password managers make `.env` a pipe that waits for the user's approval. */
function variablesIn(file: string): readonly Variable[] {
  try {
    const stats = statSync(file)
    if (!stats.isFile() || stats.size > FILE_BYTES_MAX) return []
    return Object.entries(parseEnv(decodeConsole(readFileSync(file)))) as Variable[]
  } catch {
    return []
  }
}

/** Returns the values in a variable that may be secrets. */
function candidatesOf([name, value]: Variable): readonly string[] {
  if (value.length < CHARS_MIN || value.length > CHARS_MAX) return []
  const password = URL_PASSWORD.exec(value)?.[1]
  if (password !== undefined) return [password, unescape(password)]
  const isKey = GENERATED.test(value) && (POSSIBLE_NAME.test(name) || KEY.test(value))
  return (isKey || SECRET_NAME.test(name)) && !PUBLIC_NAME.test(name) ? [value.trim()] : []
}

/** Returns the secrets of this process and of the `.env` files around a folder, longest first, and a test for public words. */
function ownSecrets(folder: string | undefined) {
  const variables = Object.entries(process.env) as Variable[]
  const known = new Set<string>()
  for (const one of folder === undefined ? [] : foldersAround(folder))
    for (const name of namesIn(one).filter((file) => ENV_FILE.test(file))) {
      const found = variablesIn(join(one, name))
      if (TEMPLATE.test(name)) for (const value of found.flatMap(candidatesOf)) known.add(value)
      else variables.push(...found)
    }
  for (const [name, value] of variables) if (ACCOUNT_NAME.test(name)) known.add(value)
  const isPublic = (value: string): boolean => known.has(value) || folder?.includes(value) === true
  const secrets = variables
    .flatMap((one) => candidatesOf(one).map((value) => ({ name: one[0], value })))
    .filter(({ value }) => value.length >= CHARS_MIN && !isPublic(value))
    .filter(({ value }) => !HARMLESS.test(value) && !PLACEHOLDER.test(value))
  return { isPublic, secrets: secrets.sort((a, b) => b.value.length - a.value.length) }
}

/** Returns a pattern for a secret, whose symbols may be escaped as in a URL, a string or a shell. */
function patternOf(secret: string): RegExp {
  const symbol = (one: string): string => {
    const encoded = Buffer.from(one).toString('hex').replaceAll(/../g, '%$&')
    return String.raw`(?:\\{0,3}${RegExp.escape(one)}|${encoded}|${encoded.toUpperCase()}${one === ' ' ? '|\\+' : ''})`
  }
  return new RegExp(secret.replaceAll(/[^A-Za-z\d]/gu, symbol), 'g')
}

/** Returns a JSON value without the secrets of this process and a folder, and the names of those that it had. */
export function withoutOwnSecrets<T>(
  given: T,
  folder = currentFolder(),
): { readonly value: T; readonly variables: readonly string[] } {
  const { isPublic, secrets } = ownSecrets(folder)
  if (secrets.length === 0) return { value: given, variables: [] }
  const found = new Set<string>()
  const removed = (name: string): string => {
    found.add(name)
    return '<secret>'
  }
  const patterns = secrets.map(({ name, value }) => ({ name, pattern: patternOf(value) }))
  const withoutWhole = (text: string): string =>
    patterns.reduce((rest, { name, pattern }) => rest.replaceAll(pattern, () => removed(name)), text)
  // Programs shorten a secret, or split it at a symbol.
  const withoutPart = (part: string): string => {
    const whole = secrets.find(({ value }) => value.includes(part))
    return whole && !isPublic(part) ? removed(whole.name) : part
  }
  const json = JSON.stringify(given, (_, field: unknown) =>
    typeof field === 'string' ? withoutWhole(field).replaceAll(PART, withoutPart) : field,
  )
  return { value: found.size > 0 ? (JSON.parse(json) as T) : given, variables: [...found] }
}
