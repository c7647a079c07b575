import { caller } from '../common/files/index.ts'
import { findProgram } from './launcher.ts'

/* How programs are started on Windows. */

/** With this variable, Windows does not look for programs in the current folder. */
const NOT_HERE = 'NoDefaultCurrentDirectoryInExePath'
const OUR_VALUE = 'mcp-swarm'

/** Keeps a `git.exe` in a cloned project from being run instead of Git. */
export function ignoreProgramsHere(): void {
  process.env[NOT_HERE] ??= OUR_VALUE
}

/** Returns the environment for a command that the user typed: without our note of `nohup`, and that of `ignoreProgramsHere`. */
export function usersEnvironment(): NodeJS.ProcessEnv {
  const { _MCP_SWARM_NOHUP: _note, ...env } = caller().env
  if (env[NOT_HERE] === OUR_VALUE) delete env[NOT_HERE]
  return env
}

/** Returns the arguments of `cmd.exe` for a batch file such as `npm.cmd`, which no other program can run. */
export function batchArgs([command = '', ...rest]: readonly string[]): readonly string[] | undefined {
  const file = process.platform === 'win32' ? findProgram(command) : undefined
  if (file === undefined || !/\.(?:bat|cmd)$/i.test(file)) return undefined
  return ['/d', '/s', '/c', `"${[file, ...rest].map(batchWord).join(' ')}"`]
}

/** Quotes a word. Programs interpret backslashes before a quote; `cmd.exe` still expands `%NAME%`, as for every caller. */
export const batchWord = (word: string): string =>
  /^[\w@+:./\\-]+$/.test(word) ? word : `"${word.replaceAll(/(\\*)("|$)/g, '$1$1$2$2')}"`
