import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { readJson } from '../common/index.ts'
import { listNames, type NodePaths, readText, userId } from '../common/files/index.ts'

/* Finds the services that run nodes: units of systemd, and launch agents on macOS. */

/** A `user` service starts at login. A `system` service starts at boot, under a dynamic user. */
export type ServiceScope = 'user' | 'system'

export interface Unit {
  /** Without `.service`. */
  readonly name: string
  readonly scope: ServiceScope
}

export interface UnitFile extends Unit {
  readonly file: string
}

/** First words of a unit that `service install` wrote and may replace. */
export const WRITTEN = '# Written by `mcp-swarm service install`.'

export const isMac = (): boolean => process.platform === 'darwin'

/** Returns columns of `ps` for a process, since macOS has no /proc. */
export function describeOnMac(pid: number, columns: string): string {
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  return spawnSync('/bin/ps', ['-o', columns, '-p', `${pid}`], { encoding: 'utf8' }).stdout?.trim() ?? ''
}

const agentsFolder = (): string => join(homedir(), 'Library/LaunchAgents')

export const plistFile = (name: string): string => join(agentsFolder(), `${name}.plist`)

/** Returns the launchd domain of the logged-in user. */
export const userDomain = (): string => `gui/${userId()}`

/** Returns launchd's description of a service; undefined if it is not loaded. */
export function loadedAgent(name: string): string | undefined {
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  const { status, stdout } = spawnSync('launchctl', ['print', `${userDomain()}/${name}`], { encoding: 'utf8' })
  return status === 0 ? stdout : undefined
}

export const agentPid = (name: string): number | null =>
  Number(/^\s*pid = (\d+)$/m.exec(loadedAgent(name) ?? '')?.[1]) || null

/** Returns the output file of a launch agent, which is in its state directory; empty if there is no such agent. */
export function agentLog(unit: Unit): string {
  const [, path = ''] = /<key>StandardErrorPath<\/key>\s*<string>([^<]*)/.exec(readInstalledText(unit)) ?? []
  return xmlText(path)
}

const xmlText = (xml: string): string => xml.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&')

function fileOf({ name, scope }: Unit): string {
  const folder =
    scope === 'system'
      ? '/etc/systemd/system'
      : join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'systemd/user')
  return join(folder, `${name}.service`)
}

/** Returns the text of a unit that `service install` wrote; an empty one for any other unit. */
export function readInstalledText(unit: Unit): string {
  try {
    if (isMac()) return readText(plistFile(unit.name))
    const text = readText(fileOf(unit))
    return text.startsWith(WRITTEN) ? text : ''
  } catch {
    // This user has no home folder.
    return ''
  }
}

/** Returns the words of the command in a unit of `service install`. */
const commandOf = (unit: Unit): readonly string[] =>
  Array.from(/^ExecStart=(.*)/m.exec(readInstalledText(unit))?.[1]?.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [], (word) =>
    (word.startsWith('"') ? String(readJson(word)) : word).replaceAll('%%', '%'),
  )

/** Returns the program that a unit of `service install` starts. */
export function programOf(unit: Unit): string | undefined {
  if (!isMac()) return commandOf(unit)[0]
  const [, program] = /<key>ProgramArguments<\/key>\s*<array>\s*<string>([^<]*)/.exec(readInstalledText(unit)) ?? []
  return program && xmlText(program)
}

/** Returns the unit that `service install` writes, with `--name` if `node` is given. */
export function unitAt(scope: ServiceScope, node?: string): UnitFile {
  const name = node === undefined ? 'mcp-swarm' : `mcp-swarm-${node}`
  return { name, scope, file: fileOf({ name, scope }) }
}

/** Returns the state directory of a system service. */
export const systemFolder = ({ name }: Unit): string => `/var/lib/${name}`

/** Returns the state directory of a service; undefined if it is not installed. */
export function findServiceFolder(unit: Unit): string | undefined {
  if (unit.scope === 'system') return existsSync(fileOf(unit)) ? systemFolder(unit) : undefined
  if (isMac()) return agentLog(unit) === '' ? undefined : dirname(agentLog(unit))
  return commandOf(unit)
    .find((_, at, words) => words[at - 1] === '--state-dir')
    ?.replaceAll('$$', '$')
}

/** Returns the units that `service install` may have written with these values of `--name`. */
export const unitsNamed = (names: readonly (string | undefined)[]): readonly Unit[] =>
  names.flatMap((node) => [unitAt('system', node), { name: unitAt('system', node).name, scope: 'user' } as const])

/** Returns the installed unit that starts this node. `names`: the values of `--name` that lead to the node. */
export const unitFor = ({ dir }: NodePaths, names: readonly (string | undefined)[]): Unit | undefined =>
  unitsNamed(names).find((unit) => findServiceFolder(unit) === dirname(dirname(dir)))

/** Returns the flags that select a unit in the commands of `service`. */
export const serviceFlags = ({ name, scope }: Unit): readonly string[] => [
  `--${scope}`,
  ...(name === 'mcp-swarm' ? [] : ['--name', name.slice('mcp-swarm-'.length)]),
]

/** Returns the unit that runs this process, and whether this user may control it. */
export function findUnit(pid: number): (Unit & { readonly isOwn: boolean }) | undefined {
  if (isMac()) {
    const agents = listNames(agentsFolder()).flatMap((file) => /^(mcp-swarm.*)\.plist$/.exec(file)?.[1] ?? [])
    const name = agents.find((one) => agentPid(one) === pid)
    return name === undefined ? undefined : { name, scope: 'user', isOwn: true }
  }
  const group = readText(`/proc/${pid}/cgroup`)
  const [, name] = /\/([^/\n]*mcp-swarm[^/\n]*)\.service$/m.exec(group) ?? []
  if (name === undefined) return undefined
  const [, user] = /\/user@(\d+)/.exec(group) ?? []
  return { name, scope: user === undefined ? 'system' : 'user', isOwn: Number(user ?? 0) === userId() }
}

/** Returns the arguments of `systemctl` or `journalctl` for the manager of a unit. */
export const inScope = ({ scope }: Unit, ...args: readonly string[]): readonly string[] =>
  scope === 'user' ? ['--user', ...args] : args

/** Returns a command such as `systemctl --user start mcp-swarm`, for a message. */
export const unitCommand = (unit: Unit, program: string, argument: string): string =>
  isMac() && argument === 'start'
    ? `launchctl kickstart ${userDomain()}/${unit.name}`
    : [program, ...inScope(unit, argument, unit.name)].join(' ')

/** Returns the advice to write a unit again, for this installation. */
export const installAgain = (unit: Unit): string =>
  `mcp-swarm service install ${serviceFlags(unit).join(' ')}, with the flags in: ${isMac() ? plistFile(unit.name) : unitCommand(unit, 'systemctl', 'cat')}`

/** Quotes a word for a unit file. systemd understands JSON's escapes, and expands specifiers such as %h. */
export function unitWord(text: string): string {
  const escaped = text.replaceAll('%', '%%')
  return /^[\w@%+=:,./$-]+$/.test(text) ? escaped : JSON.stringify(escaped)
}
