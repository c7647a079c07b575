import { existsSync } from 'node:fs'
import Database from 'better-sqlite3'
import { checkHeader, connected, faultIn } from './connection.ts'
import { explain, isDamage, makeParentDirectory, readSize, replacementCheck, suspectMark } from './database-file.ts'
import { knowledgeReads, openedState } from './knowledge-read.ts'
import { knowledgeLayout, type OpenedState } from './knowledge-schema.ts'
import { finishRepair, hasBrokenLog, repair } from './repair.ts'

import { SwarmError } from '../../common/index.ts'
import { databaseService, scrub } from './database-service.ts'
import { knowledgeWrites } from './knowledge-write.ts'
import { type FileOptions, type WireError, wireError, type WorkerCall, type WorkerService } from './worker.ts'

/**
 * Files up to this size are checked completely at every opening (about 2 ms per MiB from a cold disk). A larger one
 * would delay every start by seconds; its damage is found when a page or row is read, and repaired at the next
 * opening.
 */
const CHECKED_BYTES_MAX = 256 * 1024 * 1024

/** Opens, creates, migrates or repairs the file. Throws errors that `explain` can describe. */
export function openKnowledgeFile({ file, now }: FileOptions): {
  readonly service: WorkerService<WorkerCall<KnowledgeMethods>>
  readonly state: OpenedState
} {
  makeParentDirectory(file)
  const repaired = repairIfNeeded(file, now)
  return connected(file, knowledgeLayout, (db) => {
    const state = openedState(db)
    return { service: knowledgeService(db, file), state: repaired === undefined ? state : { ...state, repaired } }
  })
}

function repairIfNeeded(file: string, now: number): string | undefined {
  const finished = finishRepair(file, now)
  if (finished !== undefined) return finished
  const size = readSize(file)
  const logSize = readSize(`${file}-wal`) ?? 0
  if (size === undefined && logSize === 0) return undefined
  if ((size ?? 0) === 0) {
    // Opening an empty database would delete its WAL.
    if (logSize > 0) return repair(file, 'it was empty or missing, but its write-ahead log was not', now)
    return `${file} was an empty file: nothing could be saved from it, and a new one was created.`
  }
  checkHeader(file, knowledgeLayout)
  const why = findDamage(file, size ?? 0)
  return why === undefined ? undefined : repair(file, why, now)
}

function findDamage(file: string, size: number): string | undefined {
  if (existsSync(suspectMark(file))) return 'damage was found while it was in use'
  if (hasBrokenLog(file)) return 'the header of its write-ahead log is invalid'
  // Left by an interrupted creation; SQLite rolls it back, which needs a writing connection.
  if (existsSync(`${file}-journal`)) return undefined
  try {
    return check(file, size)
  } catch (thrown) {
    if (isDamage(thrown)) return (thrown as Error).message
    throw thrown
  }
}

/** Read-only: closing the last writing connection would change the file and remove its WAL. */
function check(file: string, size: number): string | undefined {
  const db = new Database(file, { readonly: true, fileMustExist: true })
  try {
    db.pragma('cell_size_check = ON')
    db.prepare('SELECT count(*) FROM sqlite_schema').get()
    return size > CHECKED_BYTES_MAX ? undefined : faultIn(db)
  } finally {
    db.close()
  }
}

/** The knowledge store's methods over an open database. */
function knowledgeHandler(db: Database.Database) {
  const { abandon, begin, end, methods } = knowledgeWrites(db)
  return {
    methods: { ...knowledgeReads(db), ...methods, ...copying(db), scrub },
    writes: Object.keys(methods) as (keyof typeof methods)[],
    begin,
    end,
    abandon,
  }
}
export type KnowledgeMethods = ReturnType<typeof knowledgeHandler>['methods']

/** The knowledge store inside its thread, over an open database. */
export function knowledgeService(db: Database.Database, file: string): WorkerService<WorkerCall<KnowledgeMethods>> {
  // Overwrites removed revisions, which would otherwise stay in free pages of the file and of every backup.
  db.pragma('secure_delete = ON')
  const handler = knowledgeHandler(db)
  const checkFile = replacementCheck(file, 'backup FILE', 'restore FILE')
  const begin = (): void => {
    checkFile()
    handler.begin()
  }
  return databaseService(db, file, db.memory ? handler : { ...handler, begin })
}

/** Pages per step: half a millisecond, after which waiting commits run. */
const STEP_PAGES = 64

export interface CopyState {
  readonly ended: boolean
  readonly error?: WireError
}

/** Runs SQLite's online backup between batches. It uses the store's own connection, so later commits are copied too. */
function copying(db: Database.Database) {
  let state: CopyState = { ended: true }
  let target: string | undefined
  return {
    startCopy(file: string): CopyState {
      // A call is repeated when another one of its batch fails, as writes do on a full disk.
      if (!state.ended && file === target) return state
      if (!state.ended)
        throw new SwarmError('SWARM_CONFLICT', 'another backup is running', 'Wait until it has ended.')
      state = { ended: false }
      target = file
      void db.backup(file, { progress: () => STEP_PAGES }).then(
        () => (state = { ended: true }),
        (thrown: unknown) => (state = { ended: true, error: wireError(explain(thrown, file)) }),
      )
      return state
    },
    copyState: (): CopyState => state,
  }
}
