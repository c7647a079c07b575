import { createReadStream, existsSync, rmSync, statSync } from 'node:fs'
import { open, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { asSwarmError, SwarmError } from '../common/index.ts'
import { draftPath, outputError, stateError, userId } from '../common/files/index.ts'
import type { LocalNode } from './client.ts'
import { refuseExisting, writeAtomically } from './line-files.ts'
import { findUnit } from './units.ts'

/*
 * Passes files between root and a system service. The service can open few of root's files, and has a /tmp of its own,
 * so a copy passes through the node's folder.
 */

/** Any other node opens the file itself, so that a backup belongs to its user. */
const needsCopy = ({ holder, paths }: LocalNode): boolean =>
  userId() === 0 && holder !== undefined && findUnit(holder.pid)?.scope === 'system' && statSync(paths.dir).uid !== 0

const copyOf = ({ paths }: LocalNode, file: string): string => join(paths.dir, basename(draftPath(file)))

/** Creates a file in the node's folder for the node's user. It follows no link that this user may have put there. */
async function createFor(
  { paths }: LocalNode,
  file: string,
  content: Parameters<typeof writeFile>[1],
): Promise<void> {
  try {
    const { gid, uid } = statSync(paths.dir)
    await using handle = await open(file, 'wx', 0o600)
    await handle.chown(uid, gid)
    await writeFile(handle, content)
  } catch (error) {
    throw stateError(file, error)
  }
}

/** Lets the node write `file`. `write` gets the path that the node can use. */
export async function collectWritten<Made extends { readonly file: string }>(
  node: LocalNode,
  file: string,
  flags: { readonly force?: boolean },
  write: (path: string) => Promise<Made>,
): Promise<Made> {
  if (!needsCopy(node)) return write(file)
  refuseExisting(file, flags)
  const copy = copyOf(node, file)
  try {
    // The node is more careful when it replaces a file.
    if (existsSync(file)) await createFor(node, copy, '')
    const made = await write(copy)
    await writeAtomically(file, createReadStream(copy)).catch((error: unknown) => {
      throw outputError(file, error)
    })
    return { ...made, file }
  } finally {
    rmSync(copy, { force: true })
  }
}

/** Lets the node read `file`. `read` gets the path that the node can use. */
export async function readBy<Read extends { readonly file: string }>(
  node: LocalNode,
  file: string,
  read: (path: string) => Promise<Read>,
): Promise<Read> {
  if (!needsCopy(node)) return read(file)
  if (!existsSync(file) || !statSync(file).isFile())
    throw new SwarmError('SWARM_NOT_FOUND', `the file ${file} does not exist`, 'Check the path.')
  const copy = copyOf(node, file)
  try {
    await createFor(node, copy, createReadStream(file))
    const result = await read(copy).catch((error: unknown) => {
      const { code, next, why } = asSwarmError(error)
      throw why.includes(copy) ? new SwarmError(code, why.split(copy).join(file), next) : error
    })
    return { ...result, file }
  } finally {
    rmSync(copy, { force: true })
  }
}
