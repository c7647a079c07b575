import { execFile } from 'node:child_process'
import { readdir, readFile, stat } from 'node:fs/promises'
import { homedir, release } from 'node:os'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { anyPattern, CLIENTS } from '../../agents/clients/index.ts'
import { RecentMap, rememberingWeakly, shortHash } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { projectHere, repositoryOf } from '../../repository/index.ts'
import { installedIn, type Versions } from '../../repository/packages/index.ts'
import { bareCommand, commitOf, isTrivial } from '../index.ts'

/* Reads the environment in which a command ran: versions, hashes of configuration files, and names of variables. */

/** Facts by kind and name, such as `runtime node`: `24.3.0`, or `variable CI`: `set`. */
export type Facts = Readonly<Record<string, string>>

/** A command and the environment that it ran in. */
export interface CommandPlace {
  readonly command: string
  readonly cwd: string
  /** PATH of the command, which decides the versions of runtimes. It stays on this machine. */
  readonly path: string
  /** Names of its environment variables. */
  readonly variables: readonly string[]
  /** The project whose standing decides whether peers learn of it. */
  readonly origin?: string | undefined
}

/** Time limit of `--version`; some version managers download the runtime first. Milliseconds. */
const VERSION_MS_MAX = 3_000
/** Lifetime of cached versions, which a failed command needs twice in a row. Milliseconds. */
const VERSION_CACHE_MS = 10_000
const PACKAGES_MAX = 1_500
const VARIABLES_MAX = 200
const FILES_MAX = 40
/** Larger files are unlikely to be configuration. */
const FILE_BYTES_MAX = 256 * 1024

/** Runtimes and tools, each with the project files that imply it and the argument that prints its version. */
const RUNTIMES: readonly (readonly [program: string, files: RegExp | undefined, argument?: string])[] = [
  ['node', /^package\.json$/],
  ['python3', /^(?:pyproject\.toml|requirements.*\.txt|setup\.py|Pipfile)$/],
  ['ruby', /^Gemfile$/],
  ['php', /^composer\.json$/],
  ['go', /^go\.mod$/, 'version'],
  ['rustc', /^Cargo\.toml$/],
  ['java', /^(?:pom\.xml|build\.gradle(?:\.kts)?)$/, '-version'],
  ['dotnet', /\.(?:csproj|fsproj|sln)$/],
  ...'npm pnpm yarn bun deno python uv cargo mvn gradle gcc clang cmake make docker'
    .split(' ')
    .map((program): readonly [string, undefined] => [program, undefined]),
]
/** Files that decide how a command behaves. Those that often hold secrets are left out. */
const CONFIGURATION =
  /^(?:tsconfig.*\.json|jsconfig\.json|.*\.config\.(?:[cm]?[jt]s|json)|\.(?:babel|eslint|mocha|swc|prettier)rc(?:\..+)?|\.(?:nvmrc|node-version|python-version|ruby-version|tool-versions)|rust-toolchain(?:\.toml)?|pyproject\.toml|pytest\.ini|setup\.cfg|tox\.ini|conftest\.py|Makefile|Dockerfile|(?:docker-)?compose\.ya?ml|go\.work|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?|phpunit\.xml(?:\.dist)?)$/
/** Files whose variables many programs load. Only the names are recorded. */
const ENV_FILE = /^\.env(?:\.[\w-]+)?$/
/** Variables of terminals, sessions and editors, which differ everywhere and change nothing. */
const SESSION =
  /^(?:_|PWD|OLDPWD|SHLVL|TERM|COLUMNS|LINES|LS_COLORS|HOME|USER|USERNAME|LOGNAME|SHELL|HOSTNAME|HOSTTYPE|MAIL|NAME|DISPLAY|WINDOWID|WAYLAND_DISPLAY|XAUTHORITY|PATH|MANPATH|INFOPATH|TMPDIR|EDITOR|VISUAL|PAGER|COLORTERM|COLORFGBG|SUDO_.*|SSH_.*|XDG_.*|DBUS_.*|GNOME_.*|KDE_.*|GTK_.*|QT_.*|GPG_.*|TERM_.*|LESS.*|P?S[1-4]|PROMPT.*|WT_.*|WSL.*|TMUX.*|STY|VTE_.*|ITERM_.*|KITTY_.*|ALACRITTY_.*|NO_COLOR|FORCE_COLOR|CLICOLOR.*|GIT_(?:EDITOR|PAGER|TERMINAL_PROMPT)|npm_.*|INIT_CWD|INVOCATION_ID|JOURNAL_STREAM|MEMORY_PRESSURE_.*|(?:MCP_)?SWARM_.*|__.*)$/
const OF_AGENT = new RegExp(`^${anyPattern(CLIENTS.map(({ variables }) => variables))}$`)

/** Returns a command as a person would type it; undefined for one whose result says nothing about an environment. */
export function plainCommand(place: CommandPlace): CommandPlace | undefined {
  const { command, cwd } = bareCommand(place)
  return isTrivial(command) ? undefined : { ...place, command: command.replaceAll(/\s+/g, ' '), cwd }
}

/** Hashes that are equal in all clones of a project. */
export interface RunKey {
  readonly project: string
  /** Hash of the command and its folder. */
  readonly command: string
  /** Hash of the commit that is checked out, if it is known. */
  readonly commit: string | undefined
}
export const KEY_CHARS = 20

export async function runKeyOf({ command, cwd }: Pick<CommandPlace, 'command' | 'cwd'>): Promise<RunKey> {
  const root = repositoryOf(cwd)
  const commit = commitOf(root)
  const project = (await projectHere(cwd)) ?? basename(root)
  const place = [project, relativePath(root, cwd), command].join('\n')
  return {
    project: shortHash(project, KEY_CHARS),
    command: shortHash(place, KEY_CHARS),
    commit: commit && shortHash(commit, KEY_CHARS),
  }
}

/** Returns the facts of an environment by kind and name. `versionsMsMax` is the maximum age of cached runtime versions. */
export const factsOf = (place: CommandPlace, versionsMsMax?: number): Promise<Facts> =>
  readFacts(place, versionsMsMax).facts

/**
 * Like `factsOf`. `files` resolves as soon as the project's files have been read, after which the next command may
 * change them.
 */
export function readFacts(
  place: CommandPlace,
  versionsMsMax = VERSION_CACHE_MS,
): { readonly files: Promise<unknown>; readonly facts: Promise<Facts> } {
  const root = repositoryOf(place.cwd)
  const folders = [...new Set([root, place.cwd])]
  const listing = Promise.all(folders.map(async (folder) => (await listed(folder)).map((name) => join(folder, name))))
  const names = listing.then((all) => all.flat())
  const files = Promise.all([
    installedIn(place.cwd),
    names.then((all) => hashesOf(root, all)),
    names.then((all) => variablesIn(all)),
  ])
  const versions = names.then((all) => versionsOf(place, new Set(all.map((file) => basename(file))), versionsMsMax))
  const facts = Promise.all([systemFacts(), versions, files]).then(
    ([system, runtimes, [packages, hashes, variables]]) => ({
      ...system,
      ...named('runtime', runtimes),
      ...packageFacts(packages),
      ...named('file', hashes),
      ...named('variable', setIn([...place.variables, ...variables])),
    }),
  )
  return { files, facts }
}

const byName = ([a]: readonly [string, string], [b]: readonly [string, string]): number => (a < b ? -1 : 1)

const setIn = (names: readonly string[]): readonly (readonly [string, string])[] =>
  [...new Set(names)]
    .filter((name) => /^[A-Za-z]\w{0,79}$/.test(name) && !SESSION.test(name) && !OF_AGENT.test(name))
    .toSorted()
    .slice(0, VARIABLES_MAX)
    .map((name) => [name, 'set'])

/** Returns what a user can change in a shell without a command: the names of its variables, and the value of PATH. */
export const shellOf = ({ path, variables }: CommandPlace): ReadonlySet<string> =>
  new Set([`PATH=${path}`, ...setIn(variables).map(([name]) => name)])

const named = (kind: string, facts: readonly (readonly [name: string, value: string])[]): Facts =>
  Object.fromEntries(facts.map(([name, value]) => [`${kind} ${name}`, value]))

const packageFacts = rememberingWeakly((versions: Versions) =>
  named('package', Object.entries(versions).slice(0, PACKAGES_MAX)),
)

const listed = (folder: string): Promise<readonly string[]> => readdir(folder).catch(() => [])
const textOf = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '')

async function systemFacts(): Promise<Facts> {
  const about = await textOf('/etc/os-release')
  const field = (name: string): string => new RegExp(`^${name}="?([\\w.-]+)`, 'm').exec(about)?.[1] ?? ''
  const version = about === '' ? (release().split('.')[0] ?? '') : `${field('ID')} ${field('VERSION_ID')}`.trim()
  return { 'system platform': process.platform, 'system architecture': process.arch, 'system release': version }
}

type ProgramVersions = readonly (readonly [program: string, version: string])[]
const recent = new RecentMap<string, { readonly at: number; readonly versions: Promise<ProgramVersions> }>(50)

/** Returns the versions of the programs that the command names or the project's files need. */
function versionsOf(
  { command, cwd, path }: CommandPlace,
  files: ReadonlySet<string>,
  msMax: number,
): Promise<ProgramVersions> {
  const words = new Set(command.match(/[\w.+-]+/g))
  const programs = RUNTIMES.filter(
    ([program, needs]) => words.has(program) || (needs && [...files].some((file) => needs.test(file))),
  )
  const key = [cwd, path, ...programs.map(([program]) => program)].join('\n')
  const known = recent.get(key)
  if (known && performance.now() - known.at < msMax) return known.versions
  const versions = Promise.all(
    programs.map(async ([program, , argument = '--version']): Promise<ProgramVersions> => {
      const version = await versionFrom(program, argument, { cwd, path })
      return version === undefined ? [] : [[program, version]]
    }),
  ).then((all) => all.flat())
  recent.set(key, { at: performance.now(), versions })
  return versions
}

async function versionFrom(
  program: string,
  argument: string,
  { cwd, path }: Pick<CommandPlace, 'cwd' | 'path'>,
): Promise<string | undefined> {
  try {
    const { stderr, stdout } = await promisify(execFile)(program, [argument], {
      cwd,
      timeout: VERSION_MS_MAX,
      encoding: 'utf8',
      windowsHide: true,
      // Version managers look for the project's version in the folder, and for their own files in the home directory.
      env: { PATH: path, HOME: homedir() },
    })
    return /\d+(?:\.\d+)+(?:-[\w.]{1,20})?/.exec(`${stdout}\n${stderr}`)?.[0]
  } catch {
    return undefined
  }
}

/** Returns undefined for a large file, and for anything but a regular file: reading a named pipe would block. */
async function configurationIn(file: string): Promise<string | undefined> {
  const found = await stat(file).catch(() => undefined)
  return found?.isFile() && found.size <= FILE_BYTES_MAX ? textOf(file) : undefined
}

async function hashesOf(root: string, files: readonly string[]): Promise<readonly (readonly [string, string])[]> {
  const matching = files.filter((file) => CONFIGURATION.test(basename(file))).slice(0, FILES_MAX)
  const hashes = await Promise.all(
    matching.map(async (file): Promise<readonly (readonly [string, string])[]> => {
      const text = await configurationIn(file)
      return text === undefined ? [] : [[relativePath(root, file), shortHash(text, 8)]]
    }),
  )
  return hashes.flat()
}

/** Returns the names of the variables in `.env` files. */
async function variablesIn(files: readonly string[]): Promise<readonly string[]> {
  const texts = await Promise.all(
    files
      .filter((file) => ENV_FILE.test(basename(file)) && !/\.(?:example|sample|template)$/.test(file))
      .map(configurationIn),
  )
  return texts.flatMap((text = '') =>
    [...text.matchAll(ASSIGNMENT)].flatMap(([line, name = '']) => (BASE64_END.test(line) ? [] : [name])),
  )
}
/** An assignment with its value, which may have several lines in quotes. */
const ASSIGNMENT = /^[ \t]*(?:export[ \t]+)?([A-Za-z]\w*)[ \t]*=[ \t]*(?:"(?:[^"\\]|\\[^])*"?|'[^']*'?|`[^`]*`?|.*)/gm
/** The last line of a key that is not in quotes. Its padding looks like an assignment. */
const BASE64_END = /^\s*(?=\w*[a-z])\w+={1,2}\s*$/

const isPackage = ([name]: readonly [string, string]): boolean => name.startsWith('package ')
export const packagesIn = (facts: Facts): Facts => Object.fromEntries(Object.entries(facts).filter(isPackage))
export const withoutPackages = (facts: Facts): Facts =>
  Object.fromEntries(Object.entries(facts).filter((fact) => !isPackage(fact)))
/** Returns the versions of the packages by name. */
export const versionsIn = (facts: Facts): Versions =>
  Object.fromEntries(
    Object.entries(packagesIn(facts)).map(([fact, version]) => [fact.slice('package '.length), version]),
  )
/** Returns a hash of the package versions, so that machines with equal ones need not send them. */
export const packagesHash = (facts: Facts): string =>
  shortHash(JSON.stringify(Object.fromEntries(Object.entries(packagesIn(facts)).toSorted(byName))), KEY_CHARS)
