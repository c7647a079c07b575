import { existsSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { orUndefined } from '../common/index.ts'
import { caller, isWithin, listAncestors, readRegularFile } from '../common/files/index.ts'

/*
 * Finds the repository around a folder, without Git. Only `.git` marks one: a committed folder may look like a bare
 * repository, but Git never checks out a `.git`.
 */

/** Limit of a file that holds one path or the name of a branch. */
const LINK_BYTES_MAX = 8 * 1024

/** Returns the nearest `.git`, which is a file in worktrees and submodules. */
export const findDotGit = (folder: string): string | undefined =>
  listAncestors(folder)
    .values()
    .map((one) => join(one, '.git'))
    .find((one) => existsSync(one))

/** Returns the root of the repository around a folder, or else the folder. */
export const findRoot = (cwd: string): string =>
  listAncestors(cwd).find((one) => existsSync(join(one, '.git'))) ?? cwd

const readLink = (file: string): string => readRegularFile(file, LINK_BYTES_MAX)?.toString().trim() ?? ''

/** Returns the folders in which Git keeps the state of one working tree, and what all working trees share. */
export function findGitFolders(root: string): { readonly own: string; readonly common: string } {
  const own = resolve(root, /^gitdir: (.+)$/.exec(readLink(join(root, '.git')))?.[1] ?? '.git')
  return { own, common: resolve(own, readLink(join(own, 'commondir'))) }
}

/** Returns the files of which at least one changes whenever another commit is checked out. */
export function listHeadFiles(root: string): readonly string[] {
  const { common, own } = findGitFolders(root)
  const branch = /^ref: (.+)/.exec(readLink(join(own, 'HEAD')))?.[1] ?? 'HEAD'
  return [
    ...['HEAD', 'logs/HEAD', 'reftable/tables.list'].map((name) => join(own, name)),
    ...[branch, 'packed-refs', 'reftable/tables.list'].map((name) => join(common, name)),
  ]
}

/** Returns the main working tree of a worktree, or its bare clone; any other root is returned as it is. */
export function findMainFolder(root: string): string {
  const main = /^gitdir: (.+?)(?:\/\.git)?\/worktrees\/[^/]+$/.exec(readLink(join(root, '.git')))?.[1]
  return main === undefined ? root : resolve(root, main)
}

/** Returns false for a missing folder, and for the home directory or above. */
export const isProject = (root: string): boolean => existsSync(root) && !isWithin(root, homedir())

/** Returns undefined if the current folder was deleted. */
export const currentFolder = (): string | undefined => orUndefined(() => caller().cwd())

/**
 * Resolves the symbolic links that lead to the project of a folder. Links inside the project stay, so that the project's
 * setting `capture` applies to them and a step keeps the folder name that other clones have.
 */
export function resolveProjectLinks(folder: string): string {
  const root = findRoot(folder)
  return existsSync(root) ? join(realpathSync(root), relative(root, folder)) : folder
}
