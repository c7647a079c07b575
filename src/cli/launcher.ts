import { accessSync, constants, existsSync, realpathSync, statSync } from 'node:fs'
import { delimiter, dirname, join, resolve, sep } from 'node:path'
import { expandHome, readText } from '../common/files/index.ts'

/** True in the executable that `npm run build:binary` makes. */
const isSingleFile = (): boolean => process.getBuiltinModule('node:sea').isSea()

/** Returns true if this process was started with `nohup`, which `bin/mcp-swarm` finds out. */
export const ignoresHangup = (): boolean => process.env['_MCP_SWARM_NOHUP'] === '1'

/** Returns the command of this program without arguments, to start it again. */
export const ownCommand = (...nodeFlags: readonly string[]): readonly [program: string, ...args: string[]] =>
  isSingleFile()
    ? [process.execPath]
    : [
        process.execPath,
        ...nodeFlags.filter((flag) => !process.execArgv.includes(flag)),
        ...process.execArgv,
        process.argv[1] ?? '',
      ]

/**
 * Returns the absolute path of `bin/mcp-swarm` of this installation, or of the single file; undefined on Windows and in
 * a partial copy.
 */
export function findLauncher(): string | undefined {
  if (process.platform === 'win32') return undefined
  if (isSingleFile()) return process.execPath
  const folder = dirname(resolve(process.argv[1] ?? ''))
  const file = [join(folder, '../bin/mcp-swarm'), join(folder, '../../bin/mcp-swarm')].find((one) => existsSync(one))
  return file && findLastingPath(file)
}

/** Returns a path of the launcher that stays valid after a logout and after an update. */
export function findLastingPath(launcher: string): string {
  // fnm gives each terminal a temporary link. Other links, such as /opt/current, last longer than their targets.
  if (launcher.includes('/fnm_multishells/')) return realpathSync(launcher)
  // pnpm installs each version in a folder of its own, and rewrites a script that starts it.
  const [, home, inside = ''] = /^(.*)(\/global\/v?\d+\/.*)$/.exec(launcher) ?? []
  const scripts = home === undefined ? [] : [`${home}/bin/mcp-swarm`, `${home}/mcp-swarm`]
  return scripts.find((script) => readText(script).includes(inside)) ?? launcher
}

/** Returns a warning if the launcher, whose path is about to be saved, is in the cache of npx or `pnpm dlx`. */
export const cacheWarning = (launcher: string): string | undefined =>
  /\/(?:_npx|dlx)\//.test(launcher)
    ? `${launcher} is in a cache that may be emptied; install mcp-swarm as docs/install.md shows, and run this command again`
    : undefined

/** Returns the variable that leads to the user's settings file, for agents and services, which lack the shell's. */
export function settingsVariable(): Readonly<Record<string, string>> {
  const { MCP_SWARM_CONFIG: file, XDG_CONFIG_HOME: folder } = process.env
  return file ? { MCP_SWARM_CONFIG: resolve(expandHome(file)) } : folder ? { XDG_CONFIG_HOME: resolve(folder) } : {}
}

/** Returns the file of a program on the PATH, or at a path. On Windows `npm` is `npm.cmd`, and a path is completed too. */
export function findProgram(program: string, mode: number = constants.X_OK): string | undefined {
  const isWindows = process.platform === 'win32'
  const isPath = program.includes('/') || program.includes(sep)
  const folders = isPath ? [''] : (process.env['PATH'] ?? '').split(delimiter)
  const endings = isWindows && !/\.(?:bat|cmd|exe)$/i.test(program) ? ['.exe', '.bat', '.cmd'] : ['']
  for (const file of folders.flatMap((dir) => endings.map((ending) => join(dir, program + ending)))) {
    try {
      accessSync(file, mode)
      if (!statSync(file).isDirectory()) return file
    } catch {}
  }
  return undefined
}
