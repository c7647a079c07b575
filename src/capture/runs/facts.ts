import { hostname } from 'node:os'
import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import { anyPattern, CLIENTS } from '../../agents/clients/index.ts'
import { shortHash, VALUED_VARIABLES } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import { findMainFolder, findProject, findRoot, readConfiguration, readHead } from '../../repository/index.ts'
import {
  findActiveSitePackages,
  programOfTool,
  readRuntimes,
  readSystem,
  readWorkspace,
  type Versions,
} from '../../repository/packages/index.ts'
import { bareCommand, isTrivial } from '../index.ts'

/* Reads the environment in which a command ran: versions, hashes of configuration files, and names of variables. */

/**
 * Facts by kind and name, such as `runtime node`: `24.3.0`, or `variable CI`: `set`. A member of a workspace with another
 * version of a package has a fact of its own: `package react>apps/web`.
 */
export type Facts = Readonly<Record<string, string>>

/** A command and the environment that it ran in. */
export interface CommandPlace {
  readonly command: string
  readonly cwd: string
  /** PATH of the command, which decides the versions of runtimes. It stays on this machine. */
  readonly path: string
  /** Names of its environment variables. */
  readonly variables: readonly string[]
  /** Their values, of which only those of `VALUED_VARIABLES` are read. */
  readonly values?: Readonly<Record<string, unknown>> | undefined
  /** The project whose standing decides whether peers learn of it. */
  readonly origin?: string | undefined
}

/** Lifetime of cached versions of runtimes, which a failed command needs twice in a row. Milliseconds. */
const VERSION_CACHE_MS = 10_000
/** Packages of a command's folder, and those in which all members below it differ from it. */
const PACKAGES_MAX = 1_500
const VARIABLES_MAX = 200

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

export const hashOfProject = (name: string): string => shortHash(name, KEY_CHARS)

export async function readRunKey({ command, cwd }: Pick<CommandPlace, 'command' | 'cwd'>): Promise<RunKey> {
  const root = findRoot(cwd)
  // Only its machine and folder tell a repository without a remote from others.
  const [commit, project = `${hostname()}:${findMainFolder(root)}`] = await Promise.all([
    readHead(root),
    findProject(cwd),
  ])
  const place = [project, relativePath(root, cwd), command].join('\n')
  return {
    project: hashOfProject(project),
    command: shortHash(place, KEY_CHARS),
    commit: commit && shortHash(commit, KEY_CHARS),
  }
}

/**
 * Reads the facts of an environment. `files` resolves as soon as the project's files have been read, after which the next
 * command may change them. `versionsMsMax`: the age up to which the versions of runtimes are used again. Those that
 * take longer than `waitMs` are left out.
 */
export function readFacts(
  place: CommandPlace,
  {
    versionsMsMax = VERSION_CACHE_MS,
    waitMs,
  }: { readonly versionsMsMax?: number | undefined; readonly waitMs?: number } = {},
): { readonly files: Promise<unknown>; readonly facts: Promise<Facts> } {
  const { command, cwd, path } = place
  const late = waitMs === undefined ? [] : [sleep<Versions>(waitMs, {}, { ref: false })]
  const runtimes = Promise.race([readRuntimes(place, versionsMsMax), ...late])
  // An answer that is ready goes first.
  const files = setImmediate().then(async () => ({
    ...readConfiguration(cwd),
    workspace: await readWorkspace(cwd, findActiveSitePackages(command, path)),
  }))
  const facts = Promise.all([runtimes, files]).then(([versions, read]) => {
    const { differing, packages } = read.workspace(versions['python'] ?? versions['python3'])
    // A tool that was asked for its version may not have the one that a file asks for.
    const own = packages
      .entries()
      .filter(([name, { language }]) => language !== 'tool' || !Object.hasOwn(versions, programOfTool(name)))
      .map(([name, { version }]) => [name, version] as const)
    const ofMembers = differing.map(({ member, name, version }) => [`${name}>${member}`, version] as const)
    return {
      ...named('system', Object.entries(readSystem())),
      ...named('runtime', Object.entries(versions)),
      ...named('package', [...own.take(PACKAGES_MAX), ...ofMembers.slice(0, PACKAGES_MAX)]),
      ...named('file', Object.entries(read.hashes)),
      ...named('variable', [...setIn([...place.variables, ...read.variables]), ...valuesIn(place)]),
    }
  })
  return { files, facts }
}

const byName = ([a]: readonly [string, string], [b]: readonly [string, string]): number => (a < b ? -1 : 1)

const setIn = (names: readonly string[]): readonly (readonly [string, string])[] =>
  [...new Set(names)]
    .filter((name) => /^[A-Za-z]\w{0,79}$/.test(name) && !SESSION.test(name) && !OF_AGENT.test(name))
    .toSorted()
    .slice(0, VARIABLES_MAX)
    .map((name) => [name, 'set'])

const valuesIn = ({ values = {} }: CommandPlace): readonly (readonly [string, string])[] =>
  Object.entries(values).flatMap(([name, value]) =>
    VALUED_VARIABLES.includes(name) && typeof value === 'string' && /^[\w.+/-]{1,40}$/.test(value)
      ? [[name, value]]
      : [],
  )

/** Returns what a user can change in a shell without a command: the names of its variables, and the value of PATH. */
export const shellOf = ({ path, variables }: CommandPlace): ReadonlySet<string> =>
  new Set([`PATH=${path}`, ...setIn(variables).map(([name]) => name)])

const named = (kind: string, facts: readonly (readonly [name: string, value: string])[]): Facts =>
  Object.fromEntries(facts.map(([name, value]) => [`${kind} ${name}`, value]))

/** Returns facts as one member of a workspace has them; without one, as the command's folder has them. */
export function factsOfMember(facts: Facts, member: string | undefined): Facts {
  const { own = [], usual = [] } = Object.groupBy(Object.entries(facts), ([fact]) =>
    !isOfMember(fact) ? 'usual' : fact.endsWith(`>${member}`) ? 'own' : 'other',
  )
  return Object.fromEntries([...usual, ...own.map(([fact, version]) => [fact.slice(0, fact.indexOf('>')), version])])
}

/**
 * Returns the facts of a success and a failure with one version of each package: that of the member that failed. If that
 * is unknown, a change in any member counts.
 */
export function comparableFacts(passed: Facts, failed: Facts, member: string | undefined): readonly [Facts, Facts] {
  const [before, after] = [{ ...factsOfMember(passed, member) }, { ...factsOfMember(failed, member) }]
  for (const fact of member === undefined ? Object.keys({ ...passed, ...failed }).filter(isOfMember) : []) {
    const usual = fact.slice(0, fact.indexOf('>'))
    const [from, to] = [passed[fact] ?? passed[usual], failed[fact] ?? failed[usual]]
    if (from && to && from !== to && before[usual] === after[usual]) [before[usual], after[usual]] = [from, to]
  }
  return [before, after]
}

const isOfMember = (fact: string): boolean => fact.startsWith('package ') && fact.includes('>')
const isPackage = ([name]: readonly [string, string]): boolean => name.startsWith('package ')
export const factsOfPackages = (versions: Versions): Facts => named('package', Object.entries(versions))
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
