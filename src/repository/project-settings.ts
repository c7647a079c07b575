import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { narrowest, orUndefined, type Visibility } from '../common/index.ts'
import { listAncestors, userId } from '../common/files/index.ts'
import { findMainFolder, findRoot } from './location.ts'
import { type ProjectFile, readSettingsFile } from './project-file.ts'

export const PROJECT_FILE = '.mcp-swarm.yaml'
/** Mode bit of folders that all users share, such as /tmp. */
const STICKY = 0o1000

/** Returns whether a folder has a project file. One that another user left in a shared folder does not count. */
export function hasProjectFile(folder: string): boolean {
  // A link to a missing file counts, because that file may have been an opt-out.
  const found = orUndefined(() => lstatSync(join(folder, PROJECT_FILE), { throwIfNoEntry: false }))
  return found !== undefined && (!(statSync(folder).mode & STICKY) || found.uid === userId())
}

/** Returns the folders whose project file applies to a folder, the nearest first. */
function findProjectFolders(folder: string): readonly string[] {
  const real = existsSync(folder) ? realpathSync(folder) : folder
  const root = findRoot(real)
  // A worktree lacks a project file that is not committed.
  const inMain = join(findMainFolder(root), relative(root, real))
  return [...new Set([folder, real, inMain].flatMap((one) => listAncestors(one)))].filter(hasProjectFile)
}

/** What the project files of a folder say about where its knowledge goes. */
export interface ProjectSettings {
  /** The node for this folder. */
  readonly name: string | undefined
  /** The file that says `questions: local`, or has a fault. */
  readonly keptBy: string | undefined
  readonly visibility: Visibility
}

/** Returns the project file of this very folder, if it has one. */
export const readSettingsIn = (folder: string): ProjectFile | undefined =>
  hasProjectFile(folder) ? readSettingsFile(join(folder, PROJECT_FILE)) : undefined

/** Returns the project files that apply to these folders, the nearest first. */
export const readSettingsFiles = (folders: readonly string[]): readonly ProjectFile[] =>
  [...new Set(folders.flatMap(findProjectFolders))].map((folder) => readSettingsFile(join(folder, PROJECT_FILE)))

/** Returns the nearest name, and the narrowest of the other settings. A file with a fault counts as the narrowest. */
export function readProjectSettings(folders: readonly string[]): ProjectSettings {
  const files = readSettingsFiles(folders)
  const faulty = files.find(({ fault }) => fault !== undefined)
  const valuesOf = (key: string): readonly string[] =>
    files.flatMap(({ entries }) => entries.get(key)?.value?.toString() ?? [])
  return {
    // The name holds despite a fault, or the folder's commands would reach the node of another swarm.
    name: valuesOf('name')[0],
    keptBy: (faulty ?? files.find(({ entries }) => entries.get('questions')?.value === 'local'))?.path,
    visibility: faulty ? 'private' : narrowest(['swarm', ...(valuesOf('share.visibility') as Visibility[])]),
  }
}
