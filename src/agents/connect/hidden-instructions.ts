import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { agentHomes, readText, upFrom } from '../../common/files/index.ts'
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
    const fallback = fallbacksOf(reader.id, file, place).find(hasUserText)
    if (fallback !== undefined && isInstalled(reader, place)) return { file: fallback, reader }
  }
  return undefined
}

/** Returns the files that an agent reads while `file` does not exist, the nearest first. */
function fallbacksOf(agent: string, file: string, { env, home }: Place): readonly string[] {
  const homes = agentHomes(home, env)
  const [folder, name] = [dirname(file), basename(file)]
  if (agent === 'opencode' && folder === homes.opencode) return [join(home, '.claude', 'CLAUDE.md')]
  if (agent === 'codex' && name === 'AGENTS.override.md') return [join(folder, 'AGENTS.md')]
  if (Object.values(homes).includes(folder)) return []
  // One file of its own in any of the folders keeps an agent from reading the other name.
  const isOwn = (one: string): boolean => one !== file && dirname(one) !== homes.claude && existsSync(one)
  const unless = (own: readonly string[], other: string, folders: readonly string[]): readonly string[] =>
    folders.some((one) => own.some((path) => isOwn(join(one, path)))) ? [] : folders.map((one) => join(one, other))
  if (agent === 'claude' && name === 'CLAUDE.md') return unless(CLAUDE_FILES, 'AGENTS.md', upFrom(folder))
  if (name !== 'AGENTS.md') return []
  if (agent === 'opencode') return unless([name], 'CLAUDE.md', upFrom(folder, '.git'))
  // Codex chooses in each folder.
  const readsClaude = agent === 'codex' && CODEX_FALLBACK.test(readText(join(homes.codex, 'config.toml')))
  return readsClaude ? [join(folder, 'CLAUDE.md')] : []
}

const CLAUDE_FILES = ['CLAUDE.md', join('.claude', 'CLAUDE.md'), 'CLAUDE.local.md']
const CODEX_FALLBACK = /^\s*project_doc_fallback_filenames\s*=\s*\[[^\]]*CLAUDE\.md/m

/** Returns true if a file has more than the lines of mcp-swarm. */
export const hasUserText = (file: string): boolean => withoutBlock(readText(file)).trim() !== ''
