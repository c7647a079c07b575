import type { Database } from 'better-sqlite3'
import { disconnect, execAtOnce } from './connection.ts'
import { explain, isDamage, isLocked, markSuspect, readSize } from './database-file.ts'
import { type Methods, wireError, type WireResult, type WorkerCall, type WorkerService } from './worker.ts'

interface DatabaseHandler<Of extends Methods> {
  readonly methods: Of
  /** Methods that write. A batch with one of them runs in a write transaction. */
  readonly writes: readonly (keyof Of)[]
  /** Called first and last inside each transaction. */
  readonly begin?: () => void
  readonly end?: () => void
  /** Called after a failed transaction: discards what is in memory. */
  readonly abandon?: () => void
  /** A full-text table, and the calls after which its deleted words are erased. */
  readonly words?: { readonly table: string; readonly areDeletedBy: (call: WorkerCall<Of>) => boolean }
}

/** Calls a method by its name. */
export const callMethod = <Of extends object>(
  methods: Of,
  { args, method }: { readonly method: keyof Of; readonly args: readonly unknown[] },
): unknown => (methods[method] as (...args: readonly unknown[]) => unknown)(...args)

/** The method `scrub` of a database without a full-text table. `databaseService` does the work, after the transaction. */
export const scrub = (): void => {}

/** Serves the methods of one open database to another thread. Each batch of calls is one transaction. */
export function databaseService<Of extends Methods>(
  db: Database,
  file: string,
  { abandon, begin, end, methods, words, writes }: DatabaseHandler<Of>,
): WorkerService<WorkerCall<Of>> {
  const checkpoint = db.memory ? undefined : new IdleCheckpoint(db, file)
  const eraser = checkpoint && words && wordEraser(db, words.table, checkpoint)
  const beginReading = db.prepare('BEGIN')
  const commit = db.prepare('COMMIT')
  const isWrite = ({ method }: WorkerCall<Of>): boolean => writes.includes(method)
  /** True from a time-out for the write lock until it is free. Writes do not wait then, since reads queue behind them. */
  let isLockedOut = false

  /**
   * Answers all calls in one transaction (group commit): one sync for many writes, and reads see earlier writes.
   * Answers are sent after the commit. If it fails, nothing is kept and each call is tried alone, so that one bad
   * call does not affect others.
   */
  function answer(calls: readonly WorkerCall<Of>[]): readonly WireResult[] {
    if (words && calls.some(words.areDeletedBy)) eraser?.schedule()
    const run = (): readonly WireResult[] => calls.map((call) => ({ ok: true, value: callMethod(methods, call) }))
    try {
      const results = calls.some(isWrite) ? writing(run) : reading(run)
      if (calls.some(({ method }) => method === 'scrub')) checkpoint?.empty()
      return results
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
    eraser?.finish()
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
    else this.#timer = setTimeout(() => this.empty(), IDLE_MS).unref()
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  /** Truncates the WAL at once. */
  empty(): void {
    try {
      if (!this.#db.inTransaction) execAtOnce(this.#db, 'PRAGMA wal_checkpoint(TRUNCATE)')
      if (!readSize(this.#log)) return
    } catch {
      // The next write reports the error.
    }
    // Retries after an error, or if another reader blocked the checkpoint.
    this.#timer?.refresh()
  }
}

/** Pages of a full-text table that are rewritten between two calls, about 20 ms. */
const MERGED_PAGES = 200
/** Wait for further deletions before a full-text table is rewritten, and after a failure. Milliseconds. */
const ERASE_MS = 1_000
/** Rewriting a large table takes seconds, so the next time waits this many times as long. */
const REST_FACTOR = 100
/** Longest time for which closing waits for a rewrite. Milliseconds. */
const FINISH_MS_MAX = 3_000

/** Removes the words of deleted rows in one step, for an erasure. Other calls wait meanwhile. */
export const mergeWords = (db: Database, table: string): void =>
  void db.exec(`INSERT INTO ${table} (${table}) VALUES ('optimize')`)

/**
 * Removes the words of deleted rows from the file. FTS5 only marks a row as deleted, and keeps its words until it merges
 * their segment, so all segments are merged, in steps. Its option `secure-delete` has no effect on a contentless table.
 */
export function wordEraser(db: Database, table: string, checkpoint: IdleCheckpoint) {
  const changes = db.prepare<[], number>('SELECT total_changes()').pluck()
  let timer: NodeJS.Timeout | undefined
  /** True from a deletion until a new merge begins. One that is under way may have copied the words already. */
  let isDue = false
  /** True while the merge of all segments is under way. */
  let isRewriting = false
  /** Time that the current rewrite has taken, and the earliest start of the next one. Milliseconds. */
  let [workMs, restUntil] = [0, 0]
  /** A negative number begins the merge of all segments, a positive one continues it. Returns whether work is left. */
  const merge = (pages: number): boolean => {
    const before = changes.get() ?? 0
    execAtOnce(db, `INSERT INTO ${table} (${table}, rank) VALUES ('merge', ${pages})`)
    checkpoint.wrote()
    return (changes.get() ?? 0) - before > 1
  }
  /** Continues a merge that is under way, or else begins or ends a rewrite. Returns whether it has work left. */
  const step = (): boolean => {
    if (merge(MERGED_PAGES)) return true
    const mustBegin = !isRewriting
    isRewriting = mustBegin && merge(-MERGED_PAGES)
    if (mustBegin) isDue = false
    return isRewriting
  }
  /** Further deletions do not postpone a rewrite that waits already. */
  const stepAfterRest = (): void => {
    if (isDue && !timer) stepAfter(Math.max(ERASE_MS, restUntil - performance.now()))
  }
  const stepAfter = (ms: number): void => {
    timer = setTimeout(() => {
      timer = undefined
      try {
        const start = performance.now()
        const hasMore = step()
        workMs += performance.now() - start
        if (hasMore) stepAfter(0)
        else [workMs, restUntil] = [0, performance.now() + REST_FACTOR * workMs]
        stepAfterRest()
      } catch {
        // The disk is full, or another program holds the lock.
        stepAfter(ERASE_MS)
      }
    }, ms).unref()
  }
  return {
    schedule(): void {
      isDue = true
      stepAfterRest()
    },
    finish(): void {
      clearTimeout(timer)
      try {
        const until = performance.now() + FINISH_MS_MAX
        const hasMore = (): boolean => step() || isDue
        if (timer) while (hasMore() && performance.now() < until);
      } catch {
        // The next deletion removes these words too.
      }
    },
  }
}
