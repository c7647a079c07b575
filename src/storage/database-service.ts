import { type Call, type Methods, type Service, wireError, type WireResult } from './worker.ts'
import type { Database } from 'better-sqlite3'
import { disconnect, execAtOnce } from './connection.ts'
import { explain, isDamage, isLocked, markSuspect, sizeOf } from './database-file.ts'

interface DatabaseHandler<Of extends Methods> {
  readonly methods: Of
  /** Methods that write. A batch with one of them runs in a write transaction. */
  readonly writes: readonly (keyof Of)[]
  /** Called first and last inside each transaction. */
  readonly begin?: () => void
  readonly end?: () => void
  /** Called after a failed transaction: discards what is in memory. */
  readonly abandon?: () => void
}

/** Calls a method by its name. */
export const callMethod = <Of extends object>(
  methods: Of,
  { args, method }: { readonly method: keyof Of; readonly args: readonly unknown[] },
): unknown => (methods[method] as (...args: readonly unknown[]) => unknown)(...args)

/** Serves the methods of one open database to another thread. Each batch of calls is one transaction. */
export function databaseService<Of extends Methods>(
  db: Database,
  file: string,
  { abandon, begin, end, methods, writes }: DatabaseHandler<Of>,
): Service<Call<Of>> {
  const checkpoint = db.memory ? undefined : new IdleCheckpoint(db, file)
  const beginReading = db.prepare('BEGIN')
  const commit = db.prepare('COMMIT')
  const isWrite = ({ method }: Call<Of>): boolean => writes.includes(method)
  /** True from a time-out for the write lock until it is free. Writes do not wait then, since reads queue behind them. */
  let isLockedOut = false

  /**
   * Answers all calls in one transaction (group commit): one sync for many writes, and reads see earlier writes.
   * Answers are sent after the commit. If it fails, nothing is kept and each call is tried alone, so that one bad
   * call does not affect others.
   */
  function answer(calls: readonly Call<Of>[]): readonly WireResult[] {
    const run = (): readonly WireResult[] => calls.map((call) => ({ ok: true, value: callMethod(methods, call) }))
    try {
      return calls.some(isWrite) ? writing(run) : reading(run)
    } catch (thrown) {
      // SQLite itself ends the transaction when the disk is full.
      if (db.inTransaction) db.exec('ROLLBACK')
      abandon?.()
      isLockedOut ||= isLocked(thrown)
      const failure = { ok: false, error: wireError(explain(thrown, file)) } as const
      // Each write would wait for the lock again, and the reads behind it too.
      if (calls.length > 1)
        return calls.flatMap((call) => (isLocked(thrown) && isWrite(call) ? failure : answer([call])))
      if (isDamage(thrown)) markSuspect(file)
      return [failure]
    }
  }

  /** Reads share a transaction too; otherwise each statement would take its own lock. */
  function reading<Value>(run: () => Value): Value {
    beginReading.run()
    const value = run()
    commit.run()
    return value
  }

  function writing<Value>(run: () => Value): Value {
    // IMMEDIATE takes the write lock here; taken later, it could be refused without waiting.
    if (isLockedOut) execAtOnce(db, 'BEGIN IMMEDIATE')
    else db.exec('BEGIN IMMEDIATE')
    isLockedOut = false
    begin?.()
    const value = run()
    end?.()
    commit.run()
    checkpoint?.wrote()
    return value
  }

  const close = (): void => {
    checkpoint?.stop()
    disconnect(db)
  }
  return { answer, close }
}

/** Time without a write after which the WAL is checkpointed. Milliseconds. */
const IDLE_MS = 5_000

/**
 * Truncates the WAL of an idle database, however small, because it contains the texts of deleted rows. SQLite's
 * automatic checkpoints only reuse the WAL, and only during a commit while no other program reads it.
 */
export class IdleCheckpoint {
  readonly #db: Database
  readonly #log: string
  #timer: NodeJS.Timeout | undefined

  constructor(db: Database, file: string) {
    this.#db = db
    this.#log = `${file}-wal`
  }

  wrote(): void {
    if (this.#timer) this.#timer.refresh()
    else this.#timer = setTimeout(() => this.#empty(), IDLE_MS).unref()
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  #empty(): void {
    try {
      if (!this.#db.inTransaction) execAtOnce(this.#db, 'PRAGMA wal_checkpoint(TRUNCATE)')
      if (!sizeOf(this.#log)) return
    } catch {
      // The next write reports the error.
    }
    // Retries after an error, or if another reader blocked the checkpoint.
    this.#timer?.refresh()
  }
}
