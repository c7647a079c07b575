import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { type CaptureMode, mainFolderOf, repositoryOf } from '../agents/capture/index.ts'
import { loadConfig, readSources } from './config/index.ts'

/** Ordered from the least to the most that is kept. */
const MODES: readonly CaptureMode[] = ['off', 'ask', 'on']

/**
 * Returns the capture mode for a folder. A project file in it or above it can lower the user's setting but never raise
 * it, because others write that file. Unreadable settings disable capture.
 */
export async function modeOf(folder: string): Promise<CaptureMode> {
  try {
    const modes: CaptureMode[] = []
    const real = existsSync(folder) ? realpathSync(folder) : folder
    const root = repositoryOf(real)
    // A worktree lacks a project file that is not committed.
    const inMain = join(mainFolderOf(root), relative(root, real))
    const withFile = [folder, real, inMain].flatMap(upFrom).filter((one) => existsSync(join(one, '.mcp-swarm.yaml')))
    for (const one of new Set([folder, ...withFile])) {
      const sources = await readSources({}, process.env, one)
      const own = sources.filter(({ origin }) => origin !== 'project')
      modes.push(loadConfig(own).config.capture, loadConfig(sources).config.capture)
    }
    return MODES.find((mode) => modes.includes(mode)) ?? 'off'
  } catch {
    return 'off'
  }
}

const upFrom = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...upFrom(dirname(folder))]
