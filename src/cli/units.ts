import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { type NodePaths, readText } from '../common/files/index.ts'

/* Finds the systemd units that run nodes. */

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

/** Returns the unit that `service install` writes, with `--name` if `node` is given. */
export function unitAt(scope: ServiceScope, node?: string): UnitFile {
  const name = node === undefined ? 'mcp-swarm' : `mcp-swarm-${node}`
  const folder =
    scope === 'system'
      ? '/etc/systemd/system'
      : join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'systemd/user')
  return { name, scope, file: join(folder, `${name}.service`) }
}

/** Returns the state directory of a system service. */
export const systemFolder = ({ name }: Unit): string => `/var/lib/${name}`

/** Returns the installed unit that starts this node. `names`: the values of `--name` that lead to the node. */
export function unitFor({ dir }: NodePaths, names: readonly (string | undefined)[]): Unit | undefined {
  const root = dirname(dirname(dir))
  const flag = new RegExp(` --state-dir ${RegExp.escape(unitWord(root))}\\s`)
  for (const name of names) {
    const system = unitAt('system', name)
    if (systemFolder(system) === root) return existsSync(system.file) ? system : undefined
    const user = unitAt('user', name)
    if (flag.test(readText(user.file))) return user
  }
  return undefined
}

/** Returns the unit that runs this process. */
export function unitOf(pid: number): Unit | undefined {
  const group = readText(`/proc/${pid}/cgroup`)
  const [, name] = /\/([^/\n]*mcp-swarm[^/\n]*)\.service$/m.exec(group) ?? []
  return name === undefined ? undefined : { name, scope: group.includes('/user@') ? 'user' : 'system' }
}

/** Returns the arguments of `systemctl` or `journalctl` for the manager of a unit. */
export const inScope = ({ scope }: Unit, ...args: readonly string[]): readonly string[] =>
  scope === 'user' ? ['--user', ...args] : args

/** Returns a command such as `systemctl --user start mcp-swarm`, for a message. */
export const unitCommand = (unit: Unit, program: string, argument: string): string =>
  [program, ...inScope(unit, argument, unit.name)].join(' ')

/** Quotes a word for a unit file. systemd understands JSON's escapes, and expands specifiers such as %h. */
export function unitWord(text: string): string {
  const escaped = text.replaceAll('%', '%%')
  return /^[\w@%+=:,./$-]+$/.test(text) ? escaped : JSON.stringify(escaped)
}
