import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { listEntries } from '../files.ts'
import { runGit, splitNames } from '../git.ts'
import { findMainFolder, isProject } from '../location.ts'
import { oncePerMoment } from '../moment.ts'
import { PROJECT_FILE } from '../project-settings.ts'
import { readIndex } from '../working-tree.ts'
import { isSkipped, SKIPPED_FOLDERS } from './skipped.ts'

/* Finds the subfolders with a project file, whose setting `capture` may be stricter than that of their project. */

/** Time limit of the search. Projects that need more are not captured. Milliseconds. */
const SEARCH_MS_MAX = 5_000
/** Folders that are read before other work gets its turn. Asynchronous reads take several times as long. */
const FOLDERS_AT_ONCE = 100

/**
 * Returns the folders below `root` that have a project file. Git cannot list them: the file may be in an ignored folder
 * or a submodule. Throws if the search takes too long.
 */
export async function findSubfolders(root: string): Promise<readonly string[]> {
  if (!isProject(root)) return []
  const deadline = performance.now() + SEARCH_MS_MAX
  const found = new Set<string>()
  let read = 0
  // A worktree lacks a project file that is not committed.
  for (const top of new Set([root, findMainFolder(root)])) {
    const folders = [top]
    for (const folder of folders) {
      if (++read % FOLDERS_AT_ONCE === 0) await setImmediate()
      if (performance.now() > deadline) throw new Error(`${root} has too many folders to search for ${PROJECT_FILE}`)
      for (const entry of listEntries(folder))
        if (entry.name === PROJECT_FILE && folder !== top) found.add(join(root, relative(top, folder)))
        else if (entry.isDirectory() && !SKIPPED_FOLDERS.has(entry.name)) folders.push(join(folder, entry.name))
    }
  }
  return [...found]
}

/**
 * Returns those of `findSubfolders` that a snapshot could copy. It runs after every command, and so cannot wait for a
 * search of ignored folders.
 */
export const findCopiedSubfolders = (root: string): Promise<readonly string[]> =>
  oncePerMoment(root, 'subfolders', () => listCopied(root))

async function listCopied(root: string): Promise<readonly string[]> {
  if (!existsSync(join(root, '.git'))) return findSubfolders(root)
  // The file itself may be ignored.
  const rules = [...SKIPPED_FOLDERS, `!${PROJECT_FILE}`].map((pattern) => `--exclude=${pattern}`)
  const args = ['ls-files', '-zco', '--exclude-standard', ...rules, `*/${PROJECT_FILE}`]
  const tops = [...new Set([root, findMainFolder(root)])]
  try {
    const lists = await Promise.all(tops.map((top) => runGit(top, args, { hasPatterns: true })))
    const own = splitNames(lists.join('')).flatMap((file) => (isSkipped(file) ? [] : join(root, dirname(file))))
    const submodules = (await readIndex(root)).submodules.map((path) => join(root, path))
    for (const folder of submodules.filter((one) => existsSync(join(one, '.git'))))
      own.push(...(existsSync(join(folder, PROJECT_FILE)) ? [folder] : []), ...(await listCopied(folder)))
    return own
  } catch {
    // Git refuses the repository of another user.
    return findSubfolders(root)
  }
}
