import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { decodeConsole, type Visibility } from '../common/index.ts'
import { listAncestors, readRegularFile, userId } from '../common/files/index.ts'
import { findMainFolder, findRoot } from './location.ts'

export const PROJECT_FILE = '.mcp-swarm.yaml'
const FILE_BYTES_MAX = 256 * 1024
/** Mode bit of folders that all users share, such as /tmp. */
const STICKY = 0o1000

/** Returns whether a folder has a project file. One that another user left in a shared folder does not count. */
export function hasProjectFile(folder: string): boolean {
  const file = join(folder, PROJECT_FILE)
  return existsSync(file) && (!(statSync(folder).mode & STICKY) || lstatSync(file).uid === userId())
}

/** Returns the folders whose project file applies to a folder, the nearest first. */
export function findProjectFolders(folder: string): readonly string[] {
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
  /** The file that says `questions: local`. */
  readonly keptBy: string | undefined
  readonly visibility: Visibility
}

/** Returns the value of a key at any depth. Every command and hook reads these files, and loading YAML takes longer than they do. */
const valueIn = (text: string, key: string): string | undefined =>
  new RegExp(String.raw`^(?:[^#\n]*[\s{,.])?["']?${key}["']?\s*:\s*["']?([^\s"',}#]+)`, 'm').exec(text)?.[1]

/** Returns the nearest name, and the narrowest of the other settings. */
export function readProjectSettings(folders: readonly string[]): ProjectSettings {
  const files = [...new Set(folders.flatMap(findProjectFolders))].map((folder) => {
    const file = join(folder, PROJECT_FILE)
    // A link is followed out of the project, because the file can only narrow what leaves.
    return { file, text: decodeConsole(readRegularFile(file, FILE_BYTES_MAX) ?? Buffer.alloc(0)) }
  })
  const valuesOf = (key: string): readonly string[] => files.flatMap(({ text }) => valueIn(text, key) ?? [])
  return {
    name: valuesOf('name')[0],
    keptBy: files.find(({ text }) => valueIn(text, 'questions') === 'local')?.file,
    visibility: (['private', 'project'] as const).find((one) => valuesOf('visibility').includes(one)) ?? 'swarm',
  }
}
