import { homedir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { parseEnv } from 'node:util'
import { anyOf, decodeConsole, orUndefined, type Variables } from '../common/index.ts'
import { caller, listAncestors, listNames, readRegularFile } from '../common/files/index.ts'
import { currentFolder, findDotGit } from './location.ts'
import { type SecretValues, secretValues, settingsIn, type Variable } from './secret-values.ts'

/*
 * Removes secrets by their value. Patterns miss a password that a program prints without a name, but it often came
 * from a variable, a `.env` file or the project's settings, which this machine can read.
 */

const ENV_FILE = /^\.env(?:rc|[.-][\w.-]+)?$|\.env$|^\.dev\.vars$|^\.npmrc$/
/** Other files of these formats may be translations or test data. */
const SETTINGS_FILE = anyOf([
  /^(?:app(?:lication|settings)?|bootstrap|(?:docker-)?compose|config|credentials|database|local|secrets?|settings|values)\b.*\.(?:cfg|conf|json|toml|ya?ml)$/,
  /^(?:all|default|dev|development|prod|production|staging|test|vars|vault)\.(?:json|toml|ya?ml)$/,
  /^(?!messages).*\.(?:ini|properties|tfvars)$/,
  /^(?:(?:[Aa]pp|[Nn]u[Gg]et|[Ww]eb)\b.*\.[Cc]onfig|(?:.*settings|context|hibernate\.cfg|persistence|phpunit|server)\.xml)$/,
  /^(?:auth|cypress\.env|launchSettings|\.mcp)\.json$|^\.yarnrc\.yml$/,
])
/** Such files are committed, so their values are no secrets. */
const TEMPLATE = /example|sample|template|\.dist$/
const FILE_BYTES_MAX = 256 * 1024
const SUBFOLDERS_MAX = 40
/** Folders that hold the packages of a monorepo, charts, or the settings of each environment. */
const PACKAGES = /^(?:apps|packages|services|src|ansible|charts|deploy|environments|envs|helm|infra|terraform)$/
/** Files, hidden folders and dependencies. The folder of a .NET project may have a dot: `Shop.Api`. */
const SKIPPED = /^\.|\.[a-z]\w*$|^node_modules$/
/** Folders in which a tool keeps settings: Maven, Streamlit, .NET and Java's archives. */
const TOOL_FOLDER = /^(?:\.mvn|\.streamlit|Properties|META-INF)$/

/** Fields by which a node finds a project, a file, a session or a call. */
const IDENTIFIER = /^(?:cwd|id|project)$|_id$|_path$|Path$/

/** A longer secret is searched for without escapes, because its pattern would overflow the stack. */
const ESCAPED_CHARS_MAX = 1_000
/** A word with letters and digits, which may be a part of a secret. All JSON web tokens begin alike. */
const PART = /\b(?=\w{8,4000}\b)(?!eyJ)(?=[A-Za-z_]*\d)(?=[\d_]*[A-Za-z])(\w+)/g
/** A value that was shortened, as in a stack trace of PHP or an assertion of pytest. The group is its beginning. */
const SHORTENED = /(?<=['"])([^\s'"]{8,200}?)(?:\.\.\.|…)[^\s'"]{0,200}(?=['"])/g
/** The rest of a longer password that has a secret in it. Patterns would stop at the mark, and keep that rest. */
const MARK_AND_REST = /<secret>[\w!#*+:^~-]{0,200}\w/g

/** Returns the folders directly below one, and the packages of a monorepo. */
const listFoldersBelow = (folder: string, hasPackages = true): readonly string[] =>
  listNames(folder)
    .filter((name) => !SKIPPED.test(name))
    .slice(0, SUBFOLDERS_MAX)
    .flatMap((name) => {
      const inner = join(folder, name)
      return hasPackages && PACKAGES.test(name) ? [inner, ...listFoldersBelow(inner, false)] : inner
    })

/** Returns the folders up to the root of the repository, and those below; only `folder` outside a repository. */
function listFoldersAround(folder: string): readonly string[] {
  const above = findDotGit(folder) ? listAncestors(folder, '.git') : []
  if (above.length === 0 || above.at(-1) === homedir()) return [folder]
  return [...above, ...listFoldersBelow(folder)]
}

/** Follows a link out of the project, as worktrees have one to `.env`: its values are only removed from texts. */
function readVariables(file: string): readonly Variable[] {
  const text = decodeConsole(readRegularFile(file, FILE_BYTES_MAX) ?? Buffer.alloc(0))
  if (!ENV_FILE.test(basename(file))) return orUndefined(() => settingsIn(text)) ?? []
  // In a shell script, backticks enclose a command.
  return Object.entries(parseEnv(file.endsWith('.envrc') ? text.replaceAll('=`', '=$(') : text)) as Variable[]
}

/** Returns the files of a folder that may hold secrets, and those of its tools and of a Java project. */
const listSettingsFiles = (folder: string): readonly string[] =>
  listNames(folder).flatMap((name) => {
    if (/^(?:pom\.xml|build\.gradle(?:\.kts)?)$/.test(name))
      return ['src/main/resources', 'src/main/webapp'].flatMap((inner) => listSettingsFiles(join(folder, inner)))
    if (TOOL_FOLDER.test(name)) return listSettingsFiles(join(folder, name))
    return ENV_FILE.test(name) || SETTINGS_FILE.test(name) ? join(folder, name) : []
  })

/** Returns the secrets of this process, of other variables, and of the files around a folder. */
function readOwnSecrets(folder: string | undefined, variables: Variables): SecretValues {
  const files = (folder === undefined ? [] : listFoldersAround(folder)).flatMap(listSettingsFiles)
  // Maven keeps the logins of all projects here.
  files.push(join(homedir(), '.m2', 'settings.xml'))
  const read = (isTemplate: boolean): readonly Variable[] =>
    files.flatMap((file) => (TEMPLATE.test(basename(file)) === isTemplate ? readVariables(file) : []))
  return secretValues(
    [...([caller().env, variables].flatMap(Object.entries) as Variable[]), ...read(false)],
    read(true),
    folder,
  )
}

/** Returns a pattern for a secret, whose symbols may be escaped as in a URL, a string or a shell, and for its Base64. */
function patternOf(secret: string): RegExp {
  if (secret.length > ESCAPED_CHARS_MAX) return new RegExp(RegExp.escape(secret), 'g')
  const symbol = (one: string): string => {
    const encoded = Buffer.from(one).toString('hex').replaceAll(/../g, '%$&')
    return String.raw`(?:\\{0,3}${RegExp.escape(one)}|${encoded}|${encoded.toUpperCase()}${one === ' ' ? '|\\+' : ''})`
  }
  const base64 = RegExp.escape(Buffer.from(secret).toString('base64'))
  return new RegExp(`${secret.replaceAll(/[^A-Za-z\d]/gu, symbol)}|${base64}`, 'g')
}

/** Returns a pattern for a home folder that has the user's name, and is in a place that redaction does not know. */
function unusualHome(): RegExp | undefined {
  const { HOME: home = '', LOGNAME: login = '', USER: user = login } = caller().env
  const [name = ''] = user.split('@')
  if (name === '' || !basename(home).startsWith(name) || /^\/(?:home|Users|)$/.test(dirname(home))) return undefined
  return new RegExp(String.raw`(?<![\w.~-])${RegExp.escape(home.replace(/\/$/, ''))}(?![\w@-]|\.\w)`, 'g')
}

/**
 * Returns a JSON value without the secrets of this process, a folder and a caller's variables, and the names of those
 * that it had. An unusual home folder becomes `~`.
 */
export function removeOwnSecrets<T>(
  given: T,
  folder = currentFolder(),
  ofCaller: Variables = {},
): { readonly value: T; readonly variables: readonly string[] } {
  const { isPublic, secrets } = readOwnSecrets(folder, ofCaller)
  const home = unusualHome()
  if (secrets.length === 0 && !home) return { value: given, variables: [] }
  const found = new Set<string>()
  const removed = (name: string, mark = '<secret>'): string => {
    found.add(name)
    return mark
  }
  const withoutHome = (text: string): string => (home ? text.replaceAll(home, () => removed('HOME', '~')) : text)
  const patterns = secrets.map(({ name, value }) => ({ name, pattern: patternOf(value) }))
  const withoutWhole = (text: string): string =>
    patterns.reduce((rest, { name, pattern }) => rest.replaceAll(pattern, () => removed(name)), text)
  // Programs shorten a secret, or split it at a symbol.
  const withoutPart = (text: string, part: string): string => {
    const whole = secrets.find(({ value }) => value.includes(part))
    return whole && !isPublic(part) ? removed(whole.name) : text
  }
  const json = JSON.stringify(given, (key, field: unknown) =>
    typeof field === 'string' && !IDENTIFIER.test(key)
      ? withoutHome(withoutWhole(field))
          .replaceAll(SHORTENED, withoutPart)
          .replaceAll(PART, withoutPart)
          .replaceAll(MARK_AND_REST, '<secret>')
      : field,
  )
  return { value: found.size > 0 ? (JSON.parse(json) as T) : given, variables: [...found] }
}
