import { shellWord } from '../../common/index.ts'
import type { HookCommand, ServerEntry } from '../clients/index.ts'

/*
 * Commands for files that are committed: they name no path, work on every system, and do nothing where mcp-swarm is not on
 * the PATH.
 */

const IS_INSTALLED = 'command -v mcp-swarm >/dev/null'
/** `Application` finds npm's `mcp-swarm.cmd`, and not its script for PowerShell, which Windows forbids by default. */
const FIND_IN_POWERSHELL = '(Get-Command mcp-swarm -CommandType Application -TotalCount 1 -ErrorAction Stop)'

/** The result of every request to a server without tools. */
export const NO_TOOLS = {
  protocolVersion: '2025-06-18',
  capabilities: {},
  serverInfo: { name: 'mcp-swarm', version: '0' },
  tools: [],
}

/**
 * Answers each request with that result, because agents report a server that ends at once. It has no `${…}`, which
 * agents replace, and starts one `sed` for each line, because `sed` buffers its output.
 */
const EMPTY_SERVER = String.raw`while read -r _line; do printf '%s\n' "$_line" | sed -nE 's/.*"id": ?([^,}]+).*/{"jsonrpc":"2.0","id":\1,"result":${JSON.stringify(NO_TOOLS)}}/p'; done`

/** Git starts an alias in the top folder, and with variables that would mislead the server's own calls of Git. */
const LEAVE_GIT = 'cd "./$GIT_PREFIX"; unset GIT_CONFIG_PARAMETERS GIT_DIR GIT_PREFIX GIT_WORK_TREE'

/**
 * Returns the arguments of `git` that start the server with these flags. An entry names one program for all systems.
 * Everyone who has a clone has Git, and on Windows it brings a shell for its aliases.
 */
export const portableArgs = (flags = ''): readonly string[] => [
  '-c',
  `alias.start-mcp-swarm=!${LEAVE_GIT}; ${IS_INSTALLED} && exec mcp-swarm mcp${flags}; ${EMPTY_SERVER}`,
  'start-mcp-swarm',
]

/**
 * Returns one line of which `sh` runs the first command, and PowerShell the second. On Windows, agents give a hook to
 * either, and Copilot CLI refuses every command while a hook fails. PowerShell skips from `<#` to `#>`, and `sh` from ` #` on.
 */
const inBothShells = (sh: string, powerShell: string): string =>
  `echo \`# <#\` >/dev/null; ${sh} #> | Out-Null; try { & ${powerShell} } catch {}; exit 0`

const hookWords = (form: string | undefined): string => (form ? `hook --client ${form}` : 'hook')

export const PORTABLE = {
  command: 'git',
  args: portableArgs(),
  env: {},
  // `cat` takes the event, since an agent may report a pipe that nobody reads.
  hook: (form?: string) =>
    inBothShells(
      `${IS_INSTALLED} && mcp-swarm ${hookWords(form)} || cat >/dev/null`,
      `${FIND_IN_POWERSHELL} ${hookWords(form)}`,
    ),
} satisfies ServerEntry

/** Returns the hook for one user on Windows. `program` starts mcp-swarm, and `flags` select the node. */
export function hookOnWindows(program: readonly string[], flags: readonly string[]): HookCommand {
  // PowerShell takes typographic apostrophes for quotes too.
  const quoted = (word: string): string => `'${word.replaceAll(/['‘’‚‛]/g, '$&$&')}'`
  return (form) => {
    const words = [...program, ...hookWords(form).split(' '), ...flags].map((word) => word.replaceAll('\\', '/'))
    const line = (quote: typeof quoted): string => words.map(quote).join(' ')
    return inBothShells(`${line(shellWord)} || true`, line(quoted))
  }
}
