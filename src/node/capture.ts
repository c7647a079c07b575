import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { type CaptureMode, mainFolderOf, repositoryOf } from '../agents/capture/index.ts'
import { userId } from '../common/files/index.ts'
import { asSwarmError } from '../common/index.ts'
import { loadConfig, readSources } from './config/index.ts'

/** Ordered from the least to the most that is kept. */
const MODES: readonly CaptureMode[] = ['off', 'ask', 'on']
/** Mode bit of folders that all users share, such as /tmp. */
const STICKY = 0o1000

/**
 * Returns the capture mode for a folder. A project file in it or above it can lower the user's setting but never raise
 * it, because others write that file. Unreadable settings disable capture, and `warn` gets the reason.
 */
export async function modeOf(folder: string, warn?: (text: string) => void): Promise<CaptureMode> {
  try {
    const modes: CaptureMode[] = []
    const real = existsSync(folder) ? realpathSync(folder) : folder
    const root = repositoryOf(real)
    // A worktree lacks a project file that is not committed.
    const inMain = join(mainFolderOf(root), relative(root, real))
    for (const one of new Set([folder, ...[folder, real, inMain].flatMap(upFrom).filter(hasProjectFile)])) {
      const sources = await readSources({}, process.env, one)
      const own = sources.filter(({ origin }) => origin !== 'project')
      const project = sources.filter(({ origin }) => origin === 'project')
      modes.push(loadConfig(own).config.capture, loadConfig([...project, ...own]).config.capture)
    }
    return MODES.find((mode) => modes.includes(mode)) ?? 'off'
  } catch (error) {
    warn?.(`capture is off in ${folder}: ${asSwarmError(error).message}`)
    return 'off'
  }
}

/** Returns whether a folder has a project file. One that another user left in a shared folder does not count. */
function hasProjectFile(folder: string): boolean {
  const file = join(folder, '.mcp-swarm.yaml')
  return existsSync(file) && (!(statSync(folder).mode & STICKY) || lstatSync(file).uid === userId())
}

const upFrom = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...upFrom(dirname(folder))]
