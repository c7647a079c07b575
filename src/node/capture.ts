import { type CaptureMode, findAffectedFolders } from '../capture/index.ts'
import { asSwarmError, CAPTURE_MODES } from '../common/index.ts'
import { findRoot, projectFileError, readSettingsFiles } from '../repository/index.ts'
import { findCopiedSubfolders, findSubfolders } from '../repository/snapshots/index.ts'
import { loadConfig, readSources } from './config/index.ts'

/** Returns the capture mode for a folder. Unreadable settings disable capture, and `warn` is called. */
export async function readCaptureMode(folder: string, warn?: () => void): Promise<CaptureMode> {
  try {
    const all = await readModes(folder)
    return CAPTURE_MODES.find((wanted) => all.some(({ mode }) => mode === wanted)) ?? 'off'
  } catch {
    warn?.()
    return 'off'
  }
}

/**
 * Returns whether the result of a command may be recorded: not if a folder with `capture: off` applies to it. This runs
 * after every command, so ignored folders are not searched.
 */
export async function isRecorded(ran: Parameters<typeof findAffectedFolders>[0]): Promise<boolean> {
  const root = findRoot(ran.cwd)
  const subfolders = await findCopiedSubfolders(root).catch(() => undefined)
  if (!subfolders) return false
  const modes = await Promise.all(
    findAffectedFolders(ran, { root, subfolders }).map((folder) => readCaptureMode(folder)),
  )
  return !modes.includes('off')
}

/** Returns the folders whose settings apply to a command; undefined unless capture is on in all of them. */
export async function findFoldersIfCaptured(
  ran: Parameters<typeof findAffectedFolders>[0],
): Promise<readonly string[] | undefined> {
  const root = findRoot(ran.cwd)
  const folders = findAffectedFolders(ran, { root, subfolders: await findSubfolders(root) })
  const modes = await Promise.all(folders.map((folder) => readCaptureMode(folder)))
  return modes.every((mode) => mode === 'on') ? folders : undefined
}

/** Returns why the fixes of commands in a folder are not captured; undefined if they are. */
export async function explainCaptureOff(
  folder: string,
): Promise<{ readonly why: string; readonly fault?: 'project' | 'settings' } | undefined> {
  try {
    const root = findRoot(folder)
    const subfolders = await findSubfolders(root)
    for (const one of findAffectedFolders({ command: '', cwd: folder, output: '' }, { root, subfolders })) {
      const by = (await readModes(one)).find(({ mode }) => mode === 'off')?.by
      if (by !== undefined)
        return {
          why: `capture is turned off by ${by}${one === folder ? '' : ', also for commands above its folder'}`,
        }
    }
    return undefined
  } catch (error) {
    const isOfUser = await readModes('/').then(
      () => false,
      () => true,
    )
    return { why: `capture is off: ${asSwarmError(error).message}`, fault: isOfUser ? 'settings' : 'project' }
  }
}

/**
 * Returns the user's mode, and that of each project file in a folder or above it. The strictest counts, because others
 * write these files. Throws SWARM_BAD_CONFIG.
 */
async function readModes(folder: string): Promise<readonly { mode: unknown; by: string | undefined }[]> {
  const sources = await readSources({}, process.env, folder)
  const { config, origins } = loadConfig(sources.filter(({ origin }) => origin !== 'project'))
  const ofProjects = readSettingsFiles([folder]).map(({ entries, fault, path }) => {
    if (fault) throw projectFileError(fault)
    return { mode: entries.get('capture')?.value, by: path }
  })
  return [{ mode: config.capture, by: origins.get('capture') }, ...ofProjects]
}
