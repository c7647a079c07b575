import type Database from 'better-sqlite3'
import { type Clock, DAY_MS, SwarmError } from '../../common/index.ts'
import { connect, connectMemory, disconnect, execAtOnce, type Layout } from './connection.ts'
import { explain, isDamage } from './database-file.ts'

/*
 * `local.db` has what a node knows only of its own machine. It is never replicated. The main thread uses it, because its
 * writes are small, and wait for the disk only in a durable table.
 */

interface TableRules {
  /** Older and further rows are deleted. */
  readonly daysMax?: number
  readonly rowsMax?: number
  /** A change is on disk when it returns, and throws if it cannot be saved. Other tables may lose their last rows. */
  readonly isDurable?: true
  /** Its rows may quote an error or a command, so an erasure reads them. */
  readonly hasText?: true
}

const TABLES = {
  commands: { daysMax: 90, rowsMax: 50_000 },
  environments: { daysMax: 90, rowsMax: 400 },
  captures: { daysMax: 90, rowsMax: 2_000, hasText: true },
  ways: { daysMax: 365, rowsMax: 2_000, hasText: true },
  texts: { daysMax: 90, rowsMax: 5_000, hasText: true },
  checks: { daysMax: 30, rowsMax: 10_000, hasText: true },
  team_checks: { daysMax: 30, rowsMax: 500, hasText: true },
  upgrades: { daysMax: 365, rowsMax: 1_000 },
  errors: { daysMax: 15, rowsMax: 20_000, hasText: true },
  traffic: { daysMax: 1, rowsMax: 20_000 },
  receipts: { daysMax: 365, rowsMax: 10_000, hasText: true },
  state: { isDurable: true },
  memory_waits: { isDurable: true },
  memory_projects: { isDurable: true },
} as const satisfies Readonly<Record<string, TableRules>>
const RULES: readonly (readonly [string, TableRules])[] = Object.entries(TABLES)

/** `commands` has columns of its own: see `command-log.ts`. */
export type TableName = Exclude<keyof typeof TABLES, 'commands'>

const createTables = (names: string): string =>
  names.replaceAll(
    /\w+/g,
    `CREATE TABLE $& (seq INTEGER PRIMARY KEY, at INTEGER NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL);
     CREATE INDEX $&_by_key ON $& (key);`,
  )

const LAYOUT: Layout = {
  name: 'the local records of this node',
  applicationId: 0x6d73776c,
  synchronous: 'NORMAL',
  cacheKiB: 1_024,
  migrations: [
    `CREATE TABLE commands (
       seq INTEGER PRIMARY KEY AUTOINCREMENT, at INTEGER NOT NULL, result TEXT NOT NULL, startedAt INTEGER, session TEXT,
       project TEXT, clone TEXT, checkout TEXT, folder TEXT, command TEXT, head TEXT, edits TEXT, errors TEXT,
       key TEXT, environment TEXT, run TEXT
     );
     CREATE INDEX commands_by_key ON commands (key, result) WHERE key IS NOT NULL;
     CREATE INDEX commands_by_clone ON commands (clone) WHERE clone IS NOT NULL;
     ${createTables('environments captures ways texts checks team_checks upgrades errors traffic receipts state memory_waits memory_projects')}`,
  ],
}

/** Writes between two checks of the limits. */
const TRIM_EVERY = 500
/** The main thread waits for a checkpoint, so it must be small. */
const WAL_PAGES = 1_000

type SqlValue = number | string | null

/** JSON values under keys, in the order in which they were added. */
export interface Table<Value> {
  /** `at`: the time from which its age counts; by default now. */
  add(key: string, value: Value, at?: number): void
  /** Replaces the value of a key in its place, or adds it. */
  put(key: string, value: Value): void
  /** Returns the newest values of a key, or of all keys, the oldest first. */
  of(key: string, countMax?: number): readonly Value[]
  all(): readonly Value[]
  remove(key: string): void
}

export interface LocalOptions {
  readonly clock: Clock
  /** Called when records cannot be read or saved, and again only after a write has worked. */
  readonly onTrouble?: (error: SwarmError) => void
}

export class LocalDb {
  readonly #db: Database.Database
  readonly #options: LocalOptions
  readonly #statements = new Map<string, Database.Statement<SqlValue[]>>()
  /** Counts the erasures, after which no copy of a row may be used. */
  erasures = 0
  #writes = 0
  #hasTrouble = false

  /** Without a file it is in memory. Throws a SwarmError if the file cannot be opened. */
  constructor(file: string | undefined, options: LocalOptions) {
    this.#options = options
    try {
      this.#db = file === undefined ? connectMemory(LAYOUT) : connect(file, LAYOUT)
      this.#db.exec(`PRAGMA secure_delete = ON; PRAGMA wal_autocheckpoint = ${WAL_PAGES}`)
    } catch (thrown) {
      throw explainLocal(thrown, file ?? '')
    }
    this.#trim()
  }

  table<Value>(name: TableName): Table<Value> {
    const { clock } = this.#options
    const { isDurable }: TableRules = TABLES[name]
    const write = (sql: string, ...values: SqlValue[]): number =>
      (isDurable ? this.durably(() => this.#run(sql, values)) : this.write(sql, ...values))?.changes ?? 0
    const read = (sql: string, ...values: SqlValue[]): readonly Value[] =>
      (isDurable ? (this.#all(sql, values) as Row[]) : this.read<Row>(sql, ...values)).map(({ body }) =>
        JSON.parse(body),
      )
    const add = (key: string, value: Value, at = clock.now()): void =>
      void write(`INSERT INTO ${name} (at, key, body) VALUES (?, ?, ?)`, at, key, JSON.stringify(value))
    return {
      add,
      put(key, value) {
        const sql = `UPDATE ${name} SET at = ?, body = ? WHERE key = ?`
        if (write(sql, clock.now(), JSON.stringify(value), key) === 0) add(key, value)
      },
      of: (key, countMax = -1) =>
        read(`SELECT body FROM ${name} WHERE key = ? ORDER BY seq DESC LIMIT ?`, key, countMax).toReversed(),
      all: () => read(`SELECT body FROM ${name} ORDER BY seq`),
      remove: (key) => void write(`DELETE FROM ${name} WHERE key = ?`, key),
    }
  }

  /** Returns no rows if they cannot be read. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the statement decides the type of its rows
  read<Of>(sql: string, ...values: SqlValue[]): readonly Of[] {
    return this.#trying(() => this.#all(sql, values) as Of[]) ?? []
  }

  /** Returns undefined if the change cannot be saved. */
  write(sql: string, ...values: SqlValue[]): Database.RunResult | undefined {
    if (++this.#writes % TRIM_EVERY === 0) this.#trim()
    const result = this.#trying(() => this.#run(sql, values))
    if (result?.changes) this.#hasTrouble = false
    return result
  }

  /** Makes all changes or none, and waits for the disk. Throws a SwarmError. */
  durably<Of>(change: () => Of): Of {
    if (this.#db.inTransaction) return change()
    this.#db.pragma('synchronous = FULL')
    try {
      return this.#db.transaction(change)()
    } catch (thrown) {
      throw explainLocal(thrown, this.#db.name)
    } finally {
      this.#db.pragma(`synchronous = ${LAYOUT.synchronous}`)
    }
  }

  /** Overwrites the texts that pass a test. A command keeps its time and its result. Throws a SwarmError. */
  erase(isErased: (text: string) => boolean): void {
    const hasErased = (value: unknown): boolean =>
      typeof value === 'string' ? isErased(value) : value instanceof Object && Object.values(value).some(hasErased)
    this.#db.function('has_erased', (json) => Number(hasErased(JSON.parse(json as string))))
    this.durably(() => {
      for (const [name, { hasText }] of RULES)
        if (hasText) this.#db.exec(`DELETE FROM ${name} WHERE has_erased(body)`)
      this.#db.exec(`UPDATE commands SET command = NULL, errors = NULL, run = json_remove(run, '$.clues')
        WHERE has_erased(json_array(command, json(errors), run -> '$.clues'))`)
    })
    this.erasures += 1
    this.emptyLog()
  }

  /** Empties the write-ahead log, which has the rows that were deleted. */
  emptyLog(): void {
    execAtOnce(this.#db, 'PRAGMA wal_checkpoint(TRUNCATE)')
  }

  close(): void {
    this.#trying(() => disconnect(this.#db))
  }

  #trim(): void {
    for (const [name, { daysMax, rowsMax }] of RULES) {
      if (daysMax === undefined || rowsMax === undefined) continue
      const beyond = `(SELECT seq FROM ${name} ORDER BY seq DESC LIMIT 1 OFFSET ${rowsMax})`
      const oldest = this.#options.clock.now() - daysMax * DAY_MS
      this.#trying(() => this.#run(`DELETE FROM ${name} WHERE at < ? OR seq <= ${beyond}`, [oldest]))
    }
  }

  #run(sql: string, values: SqlValue[]): Database.RunResult {
    return this.#prepared(sql).run(...values)
  }

  #all(sql: string, values: SqlValue[]): readonly unknown[] {
    try {
      return this.#prepared(sql).all(...values)
    } catch (thrown) {
      throw explainLocal(thrown, this.#db.name)
    }
  }

  #prepared(sql: string): Database.Statement<SqlValue[]> {
    return this.#statements.getOrInsertComputed(sql, () => this.#db.prepare(sql))
  }

  #trying<Of>(work: () => Of): Of | undefined {
    try {
      return work()
    } catch (thrown) {
      // Inside `durably`, one failure undoes all changes.
      if (this.#db.inTransaction) throw thrown
      if (!this.#hasTrouble && this.#db.open) this.#options.onTrouble?.(explainLocal(thrown, this.#db.name))
      this.#hasTrouble = true
      return undefined
    }
  }
}

interface Row {
  readonly body: string
}

/** A damaged file is not replaced unasked: without it, a project that the user keeps could be shared. */
const explainLocal = (thrown: unknown, file: string): SwarmError =>
  isDamage(thrown)
    ? new SwarmError(
        'SWARM_STATE_DIR',
        `${file} is damaged`,
        'Move it away while the node is stopped, and then repeat `mcp-swarm project keep` and `project share`.',
      )
    : explain(thrown, file)
