import { existsSync, lstatSync, realpathSync, renameSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { codeOf, firstChars, orUndefined, SwarmError } from '../index.ts'
import { tryRemove } from './basics.ts'
import { listAncestors, makeTemporaryFolder, nodePaths, statePaths } from './paths.ts'
import { fileReason } from './state-error.ts'

/**
 * Returns the absolute path of an output file, with symlinks resolved. Throws SWARM_BAD_INPUT for a pipe, a device or
 * a dangling link, and SWARM_CONFLICT for an open database or a file of a node, because the final rename would replace it.
 */
export function checkFileToWrite(file: string): string {
  // `resolve` drops the final slash, so the folder's name would become that of the file.
  if (/\/\.?$/.test(file) && !existsSync(file))
    throw new SwarmError('SWARM_OUTPUT_FILE', `there is no folder ${file}`, 'Create it, and name a file in it.')
  if (!isTaken(file)) return unlessOfNode(resolve(file))
  const found = existsSync(file) ? statSync(file) : undefined
  if (found?.isFile()) return unlessOfNode(refuseOpenDatabase(realpathSync(file)), resolve(file))
  if (found?.isDirectory()) throw new SwarmError('SWARM_OUTPUT_FILE', `${file} is a directory`, 'Name a file in it.')
  throw new SwarmError('SWARM_BAD_INPUT', `${file} is not a regular file`, 'Name a file, or leave it out.')
}

/** Characters of a name that its draft keeps: with three bytes each, the suffixes still fit into 255 bytes. */
const DRAFT_CHARS_MAX = 72

/** Returns a new name beside `file`, under which it is written until it is complete. */
export const draftPath = (file: string): string =>
  join(
    dirname(file),
    `${firstChars(basename(file), DRAFT_CHARS_MAX).toWellFormed()}.${crypto.randomUUID().slice(0, 8)}.part`,
  )

/**
 * Writes a small file through a draft in the temporary folder, so that a killed process leaves nothing among the user's
 * files. On another file system the draft is beside the file, where the next write replaces it.
 */
export function replaceFile(file: string, write: (draft: string) => void): void {
  const beside = `${file}.mcp-swarm`
  const apart = orUndefined(() => draftPath(join(makeTemporaryFolder(), basename(file))))
  for (const draft of apart ? [apart, beside] : [beside])
    try {
      write(draft)
      return renameSync(draft, file)
    } catch (error) {
      tryRemove(draft)
      if (draft === beside) throw error
    }
}

/** SQLite keeps a write-ahead log beside each database that a node has open. A backup has none. */
function refuseOpenDatabase(file: string): string {
  const database = file.replace(/-(?:wal|shm)$/, '')
  if (!existsSync(database) || !existsSync(`${database}-wal`)) return file
  throw new SwarmError('SWARM_CONFLICT', `${file} belongs to a database that is in use`, 'Choose another name.')
}

/** Endings of the files that belong to one in `nodePaths` or `statePaths`: its content, logs and earlier versions. */
const COMPANION = /^(?:[/\\].*|-wal|-shm|\.(?:\d|db|old|next|[\da-f]{12}|(?:before|damaged)-.*))?$/

/** Returns the paths that mcp-swarm uses in a folder. Backups, and files of the user, may lie beside them. */
function listOwnPaths(folder: string): readonly string[] {
  const state = statePaths({}, folder)
  const { backups: _backups, dir: _dir, ...node } = nodePaths({ ...state, nodes: folder }, '')
  if (existsSync(node.identity)) return Object.values(node)
  return existsSync(state.nodes) ? [state.swarm, state.swarmKey, state.connections] : []
}

/** Refuses the files of any node, running or not. `named` is a link to `file`: a node's file may itself be one. */
function unlessOfNode(file: string, named = file): string {
  const isOwn = (path: string): boolean =>
    listAncestors(dirname(path))
      .flatMap(listOwnPaths)
      .some((own) => path.startsWith(own) && COMPANION.test(path.slice(own.length)))
  if (!isOwn(file) && !isOwn(named)) return file
  throw new SwarmError('SWARM_CONFLICT', `${file} is one of a node's own files`, 'Choose another name.')
}

/** Explains why a file that the user named could not be written. */
export const outputError = (file: string, thrown: unknown): SwarmError =>
  new SwarmError(
    'SWARM_OUTPUT_FILE',
    `${file}: ${codeOf(thrown) === 'ENOENT' ? `the folder ${dirname(file)} does not exist` : fileReason(thrown)}`,
    codeOf(thrown) === 'ENOSPC'
      ? 'Free some space, or name a file on another disk.'
      : 'Name a file in a folder that exists and that you can write to.',
    { cause: thrown },
  )

/** True when anything exists at the path, even a dangling symlink. Throws for a name that is too long. */
function isTaken(file: string): boolean {
  try {
    return Boolean(lstatSync(file))
  } catch (thrown) {
    if (codeOf(thrown) === 'ENAMETOOLONG') throw outputError(file, thrown)
    return false
  }
}
