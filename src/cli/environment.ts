import { spawnSync } from 'node:child_process'
import { closeSync, existsSync, openSync, readSync } from 'node:fs'
import { orUndefined } from '../common/index.ts'
import { findProgram } from './launcher.ts'

/*
 * Brings the caller's environment to the command of `run` and `ci`. No shell may pass it on: each one sets variables of its
 * own and obeys others, and dash drops names such as `spring.profiles.active`.
 */

/** Variables in which `bin/mcp-swarm` has saved the environment, in base64, and NODE_OPTIONS for systems without /proc. */
const SAVED_PART = '_MCP_SWARM_ENV_'
const SAVED_OPTIONS = '_MCP_SWARM_NODE_OPTIONS'
/** Variables that stay as they are: our note of `nohup`, and those of a channel to the parent, which no command inherits. */
const NOT_RESTORED = /^(?:_MCP_SWARM_NOHUP$|NODE_CHANNEL_)/

/** Gives this process the variables that `bin/mcp-swarm` was called with. */
export function restoreEnvironment(): void {
  const { env } = process
  if (SAVED_OPTIONS in env) env['NODE_OPTIONS'] = env[SAVED_OPTIONS]
  delete env[SAVED_OPTIONS]
  let saved = ''
  for (let part = 1; SAVED_PART + part in env; part++) saved += env[SAVED_PART + part]
  if (saved === '') return
  for (const name of Object.keys(env)) if (!NOT_RESTORED.test(name)) delete env[name]
  const variables = String(Buffer.from(saved, 'base64')).matchAll(/(?<=^|\0)([^=\0]+)=([^\0]*)/g)
  for (const [, name = '', value] of variables) if (!NOT_RESTORED.test(name)) env[name] = value
}

export const quote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`

/**
 * Returns a shell line that becomes a command with exactly these variables, and the environment for that shell. It has each
 * variable under a name that means nothing to a shell. The command must pass `canStart`.
 */
export function throughShell(
  words: readonly string[],
  variables: NodeJS.ProcessEnv,
): { readonly line: string; readonly env: NodeJS.ProcessEnv } {
  const env = Object.fromEntries(Object.entries(variables).map(([name, value], at) => [`_${at}`, `${name}=${value}`]))
  const program = findProgram('env') ?? '/usr/bin/env'
  const names = Object.keys(env).map((name) => `"\${${name}}"`)
  const options = ['-i', '--', ...names].join(' ')
  // With -S, `env` reads the values itself, so `ps` never shows them as arguments. BusyBox lacks that option.
  const canSplit = spawnSync(program, ['-S', '-i'], { stdio: 'ignore' }).status === 0
  // `env` would take a path with `=` for one more variable.
  const command = words[0]?.includes('=') ? [findProgram('nice') ?? 'nice', '-n', '0', ...words] : words
  return {
    line: `exec ${quote(program)} ${canSplit ? `-S ${quote(options)}` : options} ${command.map(quote).join(' ')}`,
    env,
  }
}

/** Length of a script's first line that Linux reads. Bytes. */
const FIRST_LINE_BYTES = 256

/** Returns whether a program is executable, and its interpreter exists if it is a script. */
export function canStart(program: string): boolean {
  const file = findProgram(program)
  if (file === undefined) return false
  const [, interpreter] = /^#![ \t]*([^ \t\n\0]+)/.exec(orUndefined(() => startOf(file)) ?? '') ?? []
  return interpreter === undefined || existsSync(interpreter)
}

function startOf(file: string): string {
  const [handle, start] = [openSync(file, 'r'), Buffer.alloc(FIRST_LINE_BYTES)]
  try {
    return start.toString('utf8', 0, readSync(handle, start))
  } finally {
    closeSync(handle)
  }
}
