import { readdirSync, realpathSync } from 'node:fs'
import { join, sep } from 'node:path'
import { orUndefined } from '../../common/index.ts'
import { AGENT_FOLDERS, anyPattern, CLIENTS } from '../clients/index.ts'

/*
 * Recognises the settings, hooks and credentials of coding agents, which belong to one machine. Agents add such files
 * with every release, so everything in an agent's folder counts as one, except for what is known to be a note.
 * Patterns are for paths in lower case with `/`.
 */

/** Finds the rest of a path after the last folder of an agent, which may be in the home folder, a project or dotfiles. */
const IN_AGENT_FOLDER = new RegExp(
  `^.*/(?:${[
    // Includes a second account such as `.claude-work`, and `.vscode-server`.
    `(?:${AGENT_FOLDERS.map(RegExp.escape).join('|')})(?:[-_.][^/]*)?`,
    anyPattern(CLIENTS.map(({ settingsFolders }) => settingsFolders)),
  ].join('|')})(/.*)`,
  's',
)
/** Settings and hooks outside these folders, with their backups. */
const ELSEWHERE = new RegExp(anyPattern(CLIENTS.map(({ settingsFiles }) => settingsFiles)))
/** Subfolders of an agent's folder with programs that it runs unasked. */
const PROGRAMS = /^\/(?:extensions|hooks|plugins?)\//
/** Files of an agent's folder that are memories or instructions. */
const NOTES = /\.mdc?$|\/(?:commands|memor(?:y|ies)|skills)\//

/** Files of variables, in any folder: a skill keeps its credentials there, and may lie anywhere. Examples have none. */
const VARIABLES = /(?:\.env|\/\.envrc|\/\.env\.[^/]+)(?<!\.(?:example|sample|template))$/

const comparable = (path: string): string => path.replaceAll(sep, '/').toLowerCase()

/** Returns true for a file that must stay on its machine. A folder's path ends with `/`; it counts if all its files do. */
export type IsAgentSetting = (path: string) => boolean

function isSetting(path: string): boolean {
  if (ELSEWHERE.test(path) || VARIABLES.test(path)) return true
  const inside = IN_AGENT_FOLDER.exec(path)?.[1]
  if (inside === undefined) return false
  return PROGRAMS.test(inside) || !(inside.endsWith('/') || NOTES.test(inside))
}

/** Returns the test for a user's machine, where variables and links may have moved the agents' files. */
export function readAgentSettings(home: string, env: Readonly<NodeJS.ProcessEnv>): IsAgentSetting {
  /** Real paths, each with a usual path for the same file or folder. */
  const moved: (readonly [real: string, usual: string])[] = []
  const add = (path: string | undefined, usual: string): void => {
    if (path) moved.push([comparable(orUndefined(() => realpathSync(path)) ?? path), comparable(usual)])
  }
  for (const client of CLIENTS) {
    for (const [path, usual] of client.moved?.({ env, home }) ?? []) add(path, usual)
    if (!client.home) continue
    const [folder, usual] = [client.home.of({ env, home }), `/${client.home.name}`]
    add(folder, usual)
    for (const entry of orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? [])
      if (entry.isSymbolicLink()) add(join(folder, entry.name), `${usual}/${entry.name}`)
  }
  return (given) => {
    const path = comparable(given)
    return (
      isSetting(path) ||
      moved.some(([real, usual]) => `${path}/`.startsWith(`${real}/`) && isSetting(usual + path.slice(real.length)))
    )
  }
}
