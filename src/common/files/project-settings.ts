import { existsSync, lstatSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { decodeConsole, orUndefined, reach, SwarmError, type Visibility } from '../index.ts'
import { upFrom, userId } from './paths.ts'

export const PROJECT_FILE = '.mcp-swarm.yaml'
/** Mode bit of folders that all users share, such as /tmp. */
const STICKY = 0o1000
const NARROWING = /^[^#\n]*\bvisibility["']?: *["']?(private|project)\b/m

/** Returns whether a folder has a project file. One that another user left in a shared folder does not count. */
export function hasProjectFile(folder: string): boolean {
  const file = join(folder, PROJECT_FILE)
  return existsSync(file) && (!(statSync(folder).mode & STICKY) || lstatSync(file).uid === userId())
}

/**
 * Throws SWARM_BAD_CONFIG if a project file names a narrower visibility than `used`. Such a file cannot set one, but its
 * author expects that nothing is published.
 */
export function refuseWiderThanProject(folder: string, used: Visibility): void {
  for (const file of upFrom(folder)
    .filter(hasProjectFile)
    .map((one) => join(one, PROJECT_FILE))) {
    const wanted = visibilityIn(file)
    if (wanted && reach(wanted) < reach(used))
      throw new SwarmError(
        'SWARM_BAD_CONFIG',
        `nothing was saved: ${file} names the visibility ${wanted}, which a project's file cannot set`,
        `Give the visibility with the item (--visibility ${wanted}), or set MCP_SWARM_SHARE_VISIBILITY=${wanted} in this project.`,
      )
  }
}

const visibilityIn = (file: string): string | undefined =>
  orUndefined(() => (statSync(file).isFile() ? NARROWING.exec(decodeConsole(readFileSync(file)))?.[1] : undefined))
