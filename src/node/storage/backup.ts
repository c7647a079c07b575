import { accessSync, closeSync, constants, existsSync, linkSync, openSync, renameSync, statSync } from 'node:fs'
import { access, open, stat } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { codeOf, type Done, SwarmError, toPromise } from '../../common/index.ts'
import { checkFileToWrite, draftPath, readReason, syncDirectory, unfinished } from '../../common/files/index.ts'
import type { Revision } from '../../knowledge/index.ts'
import { explain, removeDatabase } from './database-file.ts'
import type { CopyState } from './knowledge-service.ts'
import { methodCaller, type WorkerCall, WorkerClient, workerEntry } from './worker.ts'

/** Metadata stored in a backup. */
export interface BackupManifest {
  readonly v: 1
  /** Milliseconds since 1970. */
  readonly at: number
  readonly version: string
  readonly node: { readonly id: string; readonly name: string }
  /** The swarm's fingerprint. */
  readonly swarm: string
  /**
   * For each author but guests: the last number of each origin that counted, or null if it was revoked. Releases up to
   * 0.2.0 wrote none.
   */
  readonly authors?: Readonly<Record<string, Readonly<Record<string, number>> | null>>
  readonly revisions: number
  readonly items: number
  /** For each origin: the first and last number, and how many there are. */
  readonly heads: readonly (readonly [origin: string, first: number, last: number, held: number])[]
  /** SHA-256 over the row number, item, origin, sequence number and CRC of every row, in order. */
  readonly digest: string
}

export type About = Pick<BackupManifest, 'at' | 'version' | 'node' | 'swarm' | 'authors'>

/** With `seal` a copy becomes a backup; without it a backup is verified and opened for reading. */
export interface BackupOptions {
  readonly file: string
  readonly seal?: About
}

/** The methods of a backup's thread. */
export type BackupMethods = { readonly page: (after: number, limit: number) => BackupPage }

export interface BackupPage {
  /** The last row read; `after` for the next page. */
  readonly row: number
  readonly revisions: readonly Revision[]
  /** Rows with a wrong checksum, which are left out. */
  readonly damaged: number
  readonly end: boolean
}

/** A store that can be copied while it is in use. */
export interface CopySource {
  /** Rejects with SWARM_DISK_FULL, SWARM_STATE_DIR, or SWARM_CONFLICT (another copy is being made). */
  copyTo(file: string): Promise<void>
}

/** Interval for polling the progress of a copy. Milliseconds. */
const COPY_POLL_MS = 20

type ReadState = (done: Done<CopyState>) => void

/**
 * Copies the open database to `file` in the store's thread; `start` begins the copy, `state` reports whether it has
 * ended.
 */
export async function copied(file: string, start: ReadState, state: ReadState): Promise<void> {
  await using target = await open(file, 'r+')
  let copy = await toPromise(start)
  while (!copy.ended) {
    await setTimeout(COPY_POLL_MS)
    // SQLite syncs the finished copy in the store's thread, blocking it. Syncing as it grows keeps that pause short.
    await target.datasync()
    copy = await toPromise(state)
  }
  if (copy.error) throw new SwarmError(copy.error.code, copy.error.why, copy.error.next)
}

export interface MadeBackup {
  readonly file: string
  readonly bytes: number
  readonly manifest: BackupManifest
}

/** Returns whether a file is an unfinished backup. */
export const isDraft = (name: string): boolean => name.endsWith('.part')

const workerFor = (): WorkerClient<BackupOptions, WorkerCall<BackupMethods>> =>
  new WorkerClient({ entry: workerEntry('backup-worker'), name: 'the backup' })

/**
 * Makes a backup of the store: copies it while it is in use, verifies and syncs the copy, and then renames it. An
 * existing file is kept unless `force`. Throws SWARM_BAD_INPUT, SWARM_CONFLICT, SWARM_OUTPUT_FILE, SWARM_DISK_FULL,
 * SWARM_STORE_CORRUPT.
 */
export async function makeBackup(
  source: CopySource,
  path: string,
  about: About,
  force: boolean,
): Promise<MadeBackup> {
  const file = checkFileToWrite(path)
  checkTarget(file, force)
  const draft = draftPath(file)
  try {
    // Created here, so that only this user can ever read it.
    closeSync(openSync(draft, 'wx', 0o600))
    await source.copyTo(draft)
    const manifest = await sealed(draft, about)
    publish(draft, file, force)
    return { file, bytes: statSync(file).size, manifest }
  } catch (thrown) {
    throw unfinished(explain(thrown, file), file, 'no backup was made')
  } finally {
    removeDatabase(draft)
  }
}

interface OpenBackup {
  readonly manifest: BackupManifest
  page(after: number, limit: number): Promise<BackupPage>
  close(): Promise<void>
}

/** Opens a backup, after verifying all of it. Throws SWARM_NOT_FOUND, SWARM_BAD_INPUT, SWARM_STORE_CORRUPT. */
export async function readBackup(file: string): Promise<OpenBackup> {
  const fault = await access(file, constants.R_OK)
    .then(() => stat(file))
    .then(
      (found) => !found.isFile() && 'is not a regular file',
      (thrown: unknown) => (codeOf(thrown) === 'ENOENT' ? 'does not exist' : `cannot be read: ${readReason(thrown)}`),
    )
  if (fault) throw new SwarmError('SWARM_NOT_FOUND', `the file ${file} ${fault}`, 'Use the path of a backup.')
  const worker = workerFor()
  const manifest = (await worker.open({ file })) as BackupManifest
  const call = methodCaller<BackupOptions, BackupMethods>(worker)
  return {
    manifest,
    page: (after, limit) => toPromise((done) => call('page', [after, limit], done)),
    close: () => worker.close(),
  }
}

async function sealed(file: string, seal: About): Promise<BackupManifest> {
  const worker = workerFor()
  try {
    return (await worker.open({ file, seal })) as BackupManifest
  } finally {
    await worker.close()
  }
}

function checkTarget(file: string, force: boolean): void {
  if (!force && existsSync(file)) throw alreadyExists(file)
  const directory = dirname(file)
  try {
    accessSync(directory, constants.W_OK | constants.X_OK)
  } catch (thrown) {
    const missing = codeOf(thrown) === 'ENOENT'
    throw new SwarmError(
      'SWARM_OUTPUT_FILE',
      missing ? `the directory ${directory} does not exist` : `the directory ${directory} is not writable`,
      missing
        ? `Create it first: mkdir -p ${directory}`
        : "Choose another place, or give the node's user write access.",
    )
  }
}

const alreadyExists = (file: string): SwarmError =>
  new SwarmError('SWARM_CONFLICT', `${basename(file)} exists already`, 'Use another name, or --force to replace it.')

/** Gives the draft its final name. A hard link fails if the name exists, so only one of two processes wins. */
function publish(draft: string, file: string, force: boolean): void {
  if (force) renameSync(draft, file)
  else
    try {
      linkSync(draft, file)
    } catch (thrown) {
      if (codeOf(thrown) === 'EEXIST') throw alreadyExists(file)
      // Not every file system has hard links.
      renameSync(draft, file)
    }
  syncDirectory(dirname(file))
}
