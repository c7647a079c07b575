import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { agentHomes, readText } from '../../common/files/index.ts'
import { type Client, CLIENTS, isInstalled, type Place } from './clients.ts'
import { withoutBlock } from './instructions.ts'

/*
 * Some agents read another agent's instructions only while they have no file of their own. Creating that file would
 * silently turn off the user's instructions.
 */

export interface HiddenInstructions {
  readonly file: string
  /** The agent that does not read them. */
  readonly reader: Client
}

/** Returns the user's instructions that an installed agent reads only if `file` does not exist. */
export function hiddenBy(file: string, place: Place): HiddenInstructions | undefined {
  for (const reader of CLIENTS) {
    const fallback = fallbackOf(reader.id, file, place)
    if (fallback !== undefined && hasUserText(fallback) && isInstalled(reader, place))
      return { file: fallback, reader }
  }
  return undefined
}

function fallbackOf(agent: string, file: string, { env, home }: Place): string | undefined {
  const homes = agentHomes(home, env)
  const folder = dirname(file)
  if (agent === 'opencode' && folder === homes.opencode) return join(home, '.claude', 'CLAUDE.md')
  if (Object.values(homes).includes(folder)) return undefined
  if (agent === 'claude' && basename(file) === 'CLAUDE.md')
    return OTHER_CLAUDE_FILES.some((name) => existsSync(join(folder, name))) ? undefined : join(folder, 'AGENTS.md')
  const readsClaude =
    agent === 'opencode' || (agent === 'codex' && CODEX_FALLBACK.test(readText(join(homes.codex, 'config.toml'))))
  return basename(file) === 'AGENTS.md' && readsClaude ? join(folder, 'CLAUDE.md') : undefined
}

/** Files that also keep Claude Code from reading AGENTS.md. */
const OTHER_CLAUDE_FILES = [join('.claude', 'CLAUDE.md'), 'CLAUDE.local.md']
const CODEX_FALLBACK = /^\s*project_doc_fallback_filenames\s*=\s*\[[^\]]*CLAUDE\.md/m

/** Returns true if a file has more than the lines of mcp-swarm. */
export const hasUserText = (file: string): boolean => withoutBlock(readText(file)).trim() !== ''
