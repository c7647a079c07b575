import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { decodeConsole, orUndefined, type Visibility } from '../common/index.ts'
import { readText, upFrom, userId } from '../common/files/index.ts'

export const PROJECT_FILE = '.mcp-swarm.yaml'
/** Mode bit of folders that all users share, such as /tmp. */
const STICKY = 0o1000

/** Returns whether a folder has a project file. One that another user left in a shared folder does not count. */
export function hasProjectFile(folder: string): boolean {
  const file = join(folder, PROJECT_FILE)
  return existsSync(file) && (!(statSync(folder).mode & STICKY) || lstatSync(file).uid === userId())
}

/** Returns the root of the repository around a folder, or else the folder. */
export const repositoryOf = (cwd: string): string => upFrom(cwd).find((one) => existsSync(join(one, '.git'))) ?? cwd

/** Returns the main working tree of a worktree, or its bare clone; any other root is returned as it is. */
export function mainFolderOf(root: string): string {
  const main = /^gitdir: (.+?)(?:\/\.git)?\/worktrees\/[^/]+$/m.exec(readText(join(root, '.git')))?.[1]
  return main === undefined ? root : resolve(root, main)
}

/** Returns the folders whose project file applies to a folder, the nearest first. */
export function projectFoldersOf(folder: string): readonly string[] {
  const real = existsSync(folder) ? realpathSync(folder) : folder
  const root = repositoryOf(real)
  // A worktree lacks a project file that is not committed.
  const inMain = join(mainFolderOf(root), relative(root, real))
  return [...new Set([folder, real, inMain].flatMap((one) => upFrom(one)))].filter(hasProjectFile)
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
export function projectSettingsOf(folders: readonly string[]): ProjectSettings {
  const files = [...new Set(folders.flatMap(projectFoldersOf))].map((folder) => {
    const file = join(folder, PROJECT_FILE)
    return { file, text: orUndefined(() => (statSync(file).isFile() ? decodeConsole(readFileSync(file)) : '')) ?? '' }
  })
  const valuesOf = (key: string): readonly string[] => files.flatMap(({ text }) => valueIn(text, key) ?? [])
  return {
    name: valuesOf('name')[0],
    keptBy: files.find(({ text }) => valueIn(text, 'questions') === 'local')?.file,
    visibility: (['private', 'project'] as const).find((one) => valuesOf('visibility').includes(one)) ?? 'swarm',
  }
}
