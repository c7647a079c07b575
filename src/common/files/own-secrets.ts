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
  /pub(?:lic|lishable)?_|(?:_id|uuid|cache_key|session|sha\d*|hash|digest|commit|revision|version|_ref|_tag|url|uri|file|path|dir|name|arn)$/i
/** Another variable may have the same commit, under any name. */
const COMMIT_NAME = /(?:commit|sha|version)$/i
/** A password that equals one of these is a default for development, and an error needs the name. */
const ACCOUNT_NAME = /(?:user|name|db|database|host)$/i
/** Skips a port and a path, as in `http://localhost:4873/npm/@acme`. The password may have an `@` too. */
const URL_PASSWORD = /:\/\/[^\s:/@]*:(?!\d+\/)(\S+?)@(?![^\s/]*@)/
/** Fields by which a node finds a project, a file, a session or a call. */
const IDENTIFIER = /^(?:cwd|id|project)$|_id$|_path$|Path$/

/** A shorter value may be in a text by chance. */
const CHARS_MIN = 8
const CHARS_MAX = 4_000
/** A longer secret is searched for without escapes, because its pattern would overflow the stack. */
const ESCAPED_CHARS_MAX = 1_000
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
/** A word with letters and digits, which may be a part of a secret. All JSON web tokens begin alike. */
const PART = /\b(?=\w{8,4000}\b)(?!eyJ)(?=[A-Za-z_]*\d)(?=[\d_]*[A-Za-z])\w+/g
/** The rest of a longer password that has a secret in it. Patterns would stop at the mark, and keep that rest. */
const MARK_AND_REST = /<secret>[\w!#*+:^~-]{0,200}\w/g

/** Returns whether a value looks like a key, whatever its variable is called. */
function isRandom(value: string): boolean {
  const runs = /^\w[\w+/=.~-]*$/.test(value) ? (value.match(/[A-Za-z\d]{16,}/g) ?? []) : []
  const wordsIn = (run: string): number => [...run.matchAll(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g)].length
  const isMixed = (run: string): boolean => run.split(/\d[A-Za-z]/).length > 3
  return UUID.test(value) || runs.some((run) => isMixed(run) || run.length <= wordsIn(run) * RANDOM_WORD_CHARS_MAX)
}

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
    const text = decodeConsole(readFileSync(file))
    // In a shell script, backticks enclose a command.
    return Object.entries(parseEnv(file.endsWith('.envrc') ? text.replaceAll('=`', '=$(') : text)) as Variable[]
  } catch {
    return []
  }
}

/** Returns the values in a variable that may be secrets. */
function candidatesOf([name, value]: Variable): readonly string[] {
  if (value.length < CHARS_MIN || value.length > CHARS_MAX) return []
  const password = URL_PASSWORD.exec(value)?.[1]
  // A password that is twice in its URL is also the name of the user or database.
  if (password !== undefined) return value.split(password).length > 2 ? [] : [password, unescape(password)]
  if (TWO_WORDS.test(value) && !/pass|pw/i.test(name)) return []
  const isKey = GENERATED.test(value) && (POSSIBLE_NAME.test(name) || (isRandom(value) && !/id$/i.test(name)))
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
  for (const [name, value] of variables) if (ACCOUNT_NAME.test(name) || COMMIT_NAME.test(name)) known.add(value)
  const isPublic = (value: string): boolean => known.has(value) || folder?.includes(value) === true
  const secrets = variables
    .flatMap((one) => candidatesOf(one).map((value) => ({ name: one[0], value })))
    .filter(({ value }) => value.length >= CHARS_MIN && !isPublic(value))
    .filter(({ value }) => !HARMLESS.test(value) && !PLACEHOLDER.test(value))
  return { isPublic, secrets: secrets.sort((a, b) => b.value.length - a.value.length) }
}

/** Returns a pattern for a secret, whose symbols may be escaped as in a URL, a string or a shell. */
function patternOf(secret: string): RegExp {
  if (secret.length > ESCAPED_CHARS_MAX) return new RegExp(RegExp.escape(secret), 'g')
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
  const json = JSON.stringify(given, (key, field: unknown) =>
    typeof field === 'string' && !IDENTIFIER.test(key)
      ? withoutWhole(field).replaceAll(PART, withoutPart).replaceAll(MARK_AND_REST, '<secret>')
      : field,
  )
  return { value: found.size > 0 ? (JSON.parse(json) as T) : given, variables: [...found] }
}
