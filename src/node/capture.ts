import { type CaptureMode, repositoryOf } from '../agents/capture/index.ts'
import { loadConfig, readSources } from './config/index.ts'

/** Ordered from the least to the most that is kept. */
const MODES: readonly CaptureMode[] = ['off', 'ask', 'on']

/**
 * Returns the capture mode for a folder. A project file can lower the user's setting but never raise it, because others
 * write that file. Unreadable settings disable capture.
 */
export async function modeOf(folder: string): Promise<CaptureMode> {
  try {
    const modes: CaptureMode[] = []
    for (const one of new Set([folder, repositoryOf(folder)])) {
      const sources = await readSources({}, process.env, one)
      const own = sources.filter(({ origin }) => origin !== 'project')
      modes.push(loadConfig(own).config.capture, loadConfig(sources).config.capture)
    }
    return MODES.find((mode) => modes.includes(mode)) ?? 'off'
  } catch {
    return 'off'
  }
}
