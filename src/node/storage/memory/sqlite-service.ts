import Database from 'better-sqlite3'
import { Kysely, SqliteDialect } from 'kysely'
import { SwarmError } from '../../../common/index.ts'
import type { MemoryFacts } from '../../memory/index.ts'
import { connect, disconnect, execAtOnce, type Layout } from '../connection.ts'
import { explain, isDamage, isLocked, makeParentDirectory, readSize, replacementCheck } from '../database-file.ts'
import { callMethod, IdleCheckpoint, mergeWords, wordEraser } from '../database-service.ts'
import { wireError, type WireResult, type WorkerService } from '../worker.ts'
import { isWrite, type MemoryCall, type MemoryMethods } from './calls.ts'
import type { MemoryDb } from './dialect.ts'
import { migrate, MIGRATIONS } from './migrations.ts'
import { countsOf, memoryReads } from './reading.ts'
import { sqliteDialect } from './sqlite-dialect.ts'
import { memoryWrites } from './writing.ts'

/** Empty migrations: `openLite` runs the real ones. Their count in the header makes older releases refuse the file. */
export const layout: Layout = {
  name: 'the memory of this node',
  /** "mswy" */
  applicationId: 0x6d737779,
  migrations: MIGRATIONS.map(() => ''),
  synchronous: 'FULL',
  cacheKiB: 8192,
}

interface OpenedLite {
  readonly lite: Database.Database
  readonly db: MemoryDb
}

/** Opens or creates the file, with the newest tables. Throws the errors of `connect`. */
export async function openLite(file: string, now: number): Promise<OpenedLite> {
  makeParentDirectory(file)
  let lite: Database.Database | undefined
  try {
    lite = connect(file, layout)
    lite.pragma('foreign_keys = ON')
    // Overwrites deleted texts in the file.
    lite.pragma('secure_delete = ON')
    const db = new Kysely<unknown>({ dialect: new SqliteDialect({ database: lite }) })
    await inTransaction(lite, () => migrate(db, 'sqlite', now))
    return { lite, db }
  } catch (thrown) {
    lite?.close()
    if (!isDamage(thrown)) throw thrown
    throw new SwarmError(
      'SWARM_STORE_CORRUPT',
      `${file} cannot be read in full (${(thrown as Error).message})`,
      'Rename it, and import the last export: `mcp-swarm memory import <file>`.',
    )
  }
}

/** Runs a transaction that takes the write lock at once; an error rolls it back. */
async function inTransaction<T>(lite: Database.Database, run: () => Promise<T>, mayWait = true): Promise<T> {
  if (mayWait) lite.exec('BEGIN IMMEDIATE')
  else execAtOnce(lite, 'BEGIN IMMEDIATE')
  try {
    const value = await run()
    lite.exec('COMMIT')
    return value
  } catch (thrown) {
    // SQLite itself ends the transaction when the disk is full.
    if (lite.inTransaction) lite.exec('ROLLBACK')
    throw thrown
  }
}

/** The memory inside its thread. Each batch of calls is one transaction, so waiting calls share a sync. */
export function liteService(
  { db, lite }: OpenedLite,
  file: string,
): WorkerService<MemoryCall, Promise<readonly WireResult[]>> {
  const checkpoint = new IdleCheckpoint(lite, file)
  const eraser = wordEraser(lite, 'memory_words', checkpoint)
  const checkFile = replacementCheck(file, 'memory export FILE', 'memory import FILE')
  const dialect = sqliteDialect(lite, db)
  const facts = async (): Promise<MemoryFacts> => ({
    backend: 'sqlite',
    version: `SQLite ${lite.prepare<[], string>('SELECT sqlite_version()').pluck().get() ?? ''}`,
    place: file,
    vectors: 'in-process',
    ...(await countsOf(db)),
    readOnly: false,
    bytes: (readSize(file) ?? 0) + (readSize(`${file}-wal`) ?? 0),
  })
  const methods: MemoryMethods = { ...memoryReads(db, dialect), ...memoryWrites(db, dialect), facts }
  /** True from a time-out for the write lock until it is free. Writes do not wait then, since reads queue behind them. */
  let isLockedOut = false

  /** Answers each call, in order. If the batch fails, each is tried alone: a bad call does not affect others. */
  async function answer(calls: readonly MemoryCall[]): Promise<readonly WireResult[]> {
    const isErasing = calls.some(({ method }) => method === 'erase')
    const all = async (): Promise<readonly WireResult[]> => {
      const results: WireResult[] = []
      for (const call of calls) results.push({ ok: true, value: await callMethod(methods, call) })
      if (isErasing) mergeWords(lite, 'memory_words')
      return results
    }
    try {
      if (!calls.some(isWrite)) return await all()
      checkFile()
      const results = await inTransaction(lite, all, !isLockedOut)
      isLockedOut = false
      checkpoint.wrote()
      if (isErasing) checkpoint.empty()
      if (calls.some(({ method }) => method === 'forget')) eraser.schedule()
      return results
    } catch (thrown) {
      dialect.abandon()
      isLockedOut ||= isLocked(thrown)
      if (calls.length === 1) return [{ ok: false, error: wireError(explain(thrown, file)) }]
      const results: WireResult[] = []
      for (const call of calls) results.push(...(await answer([call])))
      return results
    }
  }

  const close = (): void => {
    eraser.finish()
    checkpoint.stop()
    disconnect(lite)
  }
  return { answer, close }
}
