import { randomBytes } from 'node:crypto'
import {
  accessSync,
  close,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { codeOf, type NodeId, type OriginId, originId, orUndefined, SwarmError } from '../common/index.ts'
import {
  makeDirectory,
  newSocket,
  type NodePaths,
  readText,
  stateError,
  type StatePaths,
  tryRemove,
} from '../common/files/index.ts'
import { systemTimers } from '../swarm/network/index.ts'

/**
 * Creates the folders, for this user only. Throws SWARM_STATE_DIR or SWARM_DISK_FULL with the folder's name and the
 * reason.
 */
export function prepareFolders(state: StatePaths, paths: NodePaths): void {
  for (const dir of [state.root, state.nodes, state.registry, paths.dir]) prepareFolder(dir)
}

function prepareFolder(dir: string): void {
  try {
    makeDirectory(dir)
    accessSync(dir, constants.W_OK | constants.X_OK)
  } catch (error) {
    throw stateError(dir, error)
  }
}

/** Chooses the node's socket, and records it if it is outside the node's folder. Call it with the lock. */
export function chooseSocket({ address, dir }: NodePaths): void {
  const socket = newSocket(dir)
  if (dirname(socket) === dir) return
  const isPipe = process.platform === 'win32'
  if (!isPipe) {
    prepareFolder(dirname(socket))
    refuseShared(dirname(socket))
  }
  try {
    writeFileSync(address, JSON.stringify({ folder: dir, pid: process.pid, socket }), { mode: 0o600 })
  } catch (error) {
    // On a full disk, commands with the same TMPDIR still find the socket.
    if (isPipe) throw stateError(address, error)
  }
}

/** A socket outside the state directory is in /tmp, where another user could have created the folder first. */
function refuseShared(dir: string): void {
  const { mode, uid } = statSync(dir)
  if (uid === process.getuid?.() && (mode & 0o022) === 0) return
  throw new SwarmError(
    'SWARM_STATE_DIR',
    `${dir} belongs to another user, or others can write to it`,
    'Remove it, or choose a shorter --state-dir, which then contains the socket.',
  )
}

/**
 * Returns the origin under which this node writes. The epoch belongs to the data directory: an empty, repaired or
 * replaced store gets a new one, since it may lack numbers that were used before. An unnecessary epoch costs a few
 * bytes; a missing one would give two revisions the same number.
 */
export function loadOrigin(file: string, node: NodeId, store: string, keep: boolean): OriginId {
  if (keep) {
    try {
      const { epoch, store: known } = JSON.parse(readFileSync(file, 'utf8')) as { epoch?: unknown; store?: unknown }
      if (typeof epoch === 'string' && /^[0-9a-f]{8}$/.test(epoch) && known === readFileIdentity(store))
        return originId(node, epoch)
    } catch {}
  }
  return renewOrigin(file, node, store)
}

/** Changes when the file is replaced by another. */
function readFileIdentity(file: string): string {
  const { birthtimeMs, dev, ino } = statSync(file)
  return `${dev}:${ino}:${Math.floor(birthtimeMs)}`
}

/** Returns the file's identity; undefined if it does not exist. */
export const readIdentityIfThere = (file: string): string | undefined =>
  statSync(file, { throwIfNoEntry: false }) && readFileIdentity(file)

/**
 * Returns a new origin. On a full disk the file is removed instead, so that the next start takes another one. On a
 * read-only disk it stays: the next start has the former origin, and gives it up again for the same reason. Throws
 * SWARM_STATE_DIR if it can be neither written nor removed for another reason.
 */
export function renewOrigin(file: string, node: NodeId, store: string): OriginId {
  const epoch = randomBytes(4).toString('hex')
  try {
    writeFileSync(`${file}.new`, JSON.stringify({ epoch, store: readFileIdentity(store) }), {
      mode: 0o600,
      flush: true,
    })
    renameSync(`${file}.new`, file)
  } catch (error) {
    if (!tryRemove(file) && codeOf(error) !== 'EROFS') throw stateError(file, error)
  }
  return originId(node, epoch)
}

/** Returns when the machine last woke up from a long sleep, milliseconds since 1970. */
export const loadSleepTime = (file: string): number | undefined => Date.parse(readText(file)) || undefined

/** Throws SWARM_STATE_DIR, SWARM_DISK_FULL. */
export function saveSleepTime(file: string, at: number): void {
  try {
    writeFileSync(file, new Date(at).toISOString(), { mode: 0o600 })
  } catch (error) {
    throw stateError(file, error)
  }
}

/** Interval for checking that the node's folder still exists. Milliseconds. */
const DELETED_CHECK_MS = 3_000

/** Returns the number of names of an open file; undefined if it cannot be examined, as on a lost network mount. */
const linksOf = (file: number): number | undefined => orUndefined(() => fstatSync(file).nlink)

/** `remounted`: a lost mount is back, but the open files belong to the old one. */
export type FolderLoss = 'deleted' | 'remounted'

/**
 * Calls `lost` when the key and the lock of a running node have been deleted, or their folder was mounted again; moved
 * files do not count. Returns the function that stops watching.
 */
export function watchFolder({ identity, lock }: NodePaths, lost: (how: FolderLoss) => void): () => void {
  const files = [identity, lock].map((file) => openSync(file, 'r'))
  // A file system that counts no links may report 0 for every file.
  const countsLinks = files.every((file) => linksOf(file) !== 0)
  const check = (): void => {
    if (countsLinks && files.every((file) => linksOf(file) === 0)) lost('deleted')
    else if (existsSync(identity) && files.every((file) => linksOf(file) === undefined)) lost('remounted')
  }
  const stop = systemTimers.every(DELETED_CHECK_MS, check)
  return () => {
    stop()
    for (const file of files) close(file, () => {})
  }
}

/**
 * Returns a function that throws SWARM_STATE_DIR once the node's folder has moved. Open databases move with it, but a
 * file that is written to the old path would be missing at the next start, or replace that of a new node.
 */
export function createPlaceCheck({ dir, identity, lock }: NodePaths): () => void {
  const texts = new Map([identity, lock].map((file) => [file, readText(file)]))
  return () => {
    if ([...texts].some(([file, text]) => readText(file) === text)) return
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `${dir} was moved, or cannot be read`,
      'Correct that, or run `mcp-swarm restart` with the new --state-dir. Then run the command again.',
    )
  }
}
