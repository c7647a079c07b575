import { setTimeout as pause } from 'node:timers/promises'
import { sql } from 'kysely'
import { SwarmError } from '../../../common/index.ts'
import type { MemoryFacts, MemoryStore } from '../../memory/index.ts'
import { callMethod } from '../database-service.ts'
import { type MemoryMethods, storeOf } from './calls.ts'
import type { MemoryDb, Dialect } from './dialect.ts'
import { migrate, MIGRATIONS, newer, versionOf } from './migrations.ts'
import { LOCKS, pgDialect } from './pg-dialect.ts'
import { pruningForAbsent } from './pg-expiry.ts'
import {
  explainPg,
  hasChanged,
  IS_READ_ONLY,
  isLost,
  type OpenedPool,
  openPool,
  placeOfUrl,
  USE_UTF8,
} from './pg-pool.ts'
import { revokeWebAccess } from './pg-rights.ts'
import { openPgvector } from './pgvector.ts'
import { countsOf, memoryReads } from './reading.ts'
import { memoryWrites } from './writing.ts'

/** PostgreSQL 13, the first with the type `xid8`. */
const SERVER_MIN = 130_000
/** Longest statement of a migration, or wait for that of another node. Milliseconds. */
const MIGRATION_MS_MAX = 10 * 60_000
/** Longest wait of a call for the migration, which continues without it. Milliseconds. */
const MIGRATION_WAIT_MS = 4_000

/** Facts about a server whose tables are ready. */
interface Prepared extends Pick<MemoryFacts, 'version' | 'readOnly' | 'vectors'> {
  readonly dialect: Dialect
}

interface Server {
  readonly version: string
  readonly number: number
  readonly encoding: string
  readonly readOnly: boolean
}

/** Determines the server's version, and creates or upgrades the tables. Throws `pg`'s errors, and SwarmErrors. */
async function prepareServer(db: MemoryDb, upgrade: () => Promise<void>): Promise<Prepared> {
  const { rows } = await sql<Server>`
    SELECT current_setting('server_version') AS version, current_setting('server_version_num')::int AS number,
      current_setting('server_encoding') AS encoding,
      ${sql.raw(IS_READ_ONLY)} AS "readOnly"`.execute(db)
  const { encoding, number, readOnly, version } = rows[0] as Server
  if (number < SERVER_MIN)
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `the memory's server is PostgreSQL ${version}`,
      'Use version 13 or newer.',
    )
  // SQL_ASCII stores any bytes. Existing tables stay readable, so that they can be moved.
  if (encoding !== 'UTF8' && encoding !== 'SQL_ASCII' && (await tablesVersion(db)) === 0)
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `the encoding ${encoding} of the memory's database cannot store every text; it must be UTF8`,
      USE_UTF8,
    )
  if (readOnly) await checkTables(db)
  else if ((await tablesVersion(db)) !== MIGRATIONS.length) await upgrade()
  const pgvector = await openPgvector(db, readOnly)
  return {
    dialect: pgDialect(db, pgvector),
    version: `PostgreSQL ${version.split(' ')[0]}`,
    readOnly,
    vectors: pgvector ? 'pgvector' : 'in-process',
  }
}

/**
 * Uses its own connection, because the others wait only seconds for a reply. The lock belongs to the transaction, so a
 * crashed node leaves none behind.
 */
async function makeTables(url: string): Promise<void> {
  const pool = openPool(url, () => {}, MIGRATION_MS_MAX + MIGRATION_WAIT_MS)
  try {
    await pool.db.transaction().execute(async (within) => {
      await sql`SELECT set_config('statement_timeout', ${String(MIGRATION_MS_MAX)}, true),
        set_config('lock_timeout', ${String(MIGRATION_MS_MAX)}, true)`.execute(within)
      await sql`SELECT pg_advisory_xact_lock(${LOCKS}, 0)`.execute(within)
      await migrate(within, 'postgresql', Date.now())
    })
  } finally {
    await pool.end()
  }
}

async function checkTables(db: MemoryDb): Promise<void> {
  const found = await tablesVersion(db)
  if (found > MIGRATIONS.length) throw newer(found, MIGRATIONS.length)
  if (found < MIGRATIONS.length)
    throw new SwarmError(
      'SWARM_MEMORY_DOWN',
      "the memory's server is read-only, and has no tables that this version can read",
      'Use the address of the primary server once, so that the tables are created.',
    )
}

async function tablesVersion(db: MemoryDb): Promise<number> {
  const { rows } = await sql<{
    there: boolean
  }>`SELECT to_regclass('memory_migrations') IS NOT NULL AS there`.execute(db)
  return rows[0]?.there ? versionOf(db) : 0
}

/** After a failed connection calls fail at once for this long, doubling each time. Milliseconds. */
const BACK_OFF_MS_MIN = 100
const BACK_OFF_MS_MAX = 5000

interface PgStoreOptions {
  readonly url: string
  readonly onNote: (text: string) => void
}

/**
 * The memory in a PostgreSQL server. An unreachable server is no error here: calls reject with SWARM_MEMORY_DOWN
 * until it is back. Rejects when a retry cannot help: an invalid address, or tables of a newer version.
 */
export async function openPgStore(options: PgStoreOptions): Promise<MemoryStore> {
  const server = new PgServer(options)
  const store = storeOf(
    (call) => server.use(async (methods) => callMethod(methods, call)),
    () => server.close(),
  )
  try {
    await server.use(() => Promise.resolve())
  } catch (thrown) {
    if (thrown instanceof SwarmError && thrown.code === 'SWARM_MEMORY_DOWN') return store
    await store.close()
    throw thrown
  }
  return store
}

/** The connection to the server, with back-off while it is unreachable. */
class PgServer {
  readonly #url: string
  readonly #place: string
  readonly #note: (text: string) => void
  readonly #pool: OpenedPool
  #ready: Promise<MemoryMethods> | undefined
  #migration: Promise<void> | undefined
  /** The last error, the end of the back-off, and its length. */
  #down: { readonly why: SwarmError; readonly until: number; readonly ms: number } | undefined

  constructor({ onNote, url }: PgStoreOptions) {
    this.#url = url
    this.#place = placeOfUrl(url)
    this.#note = onNote
    // An idle connection broke: usually the server stopped, and it may be another one afterwards.
    this.#pool = openPool(url, () => (this.#ready = undefined))
  }

  async #facts({ readOnly: wasReadOnly, vectors, version }: Prepared): Promise<MemoryFacts> {
    const { db } = this.#pool
    const { rows } = await sql<{
      bytes: number | null
      readOnly: boolean
      mayWrite: boolean
      pgvector: string | null
    }>`
      SELECT sum(pg_total_relation_size(oid))::bigint AS bytes, ${sql.raw(IS_READ_ONLY)} AS "readOnly",
        has_any_column_privilege('memory_versions', 'INSERT') AS "mayWrite",
        (SELECT extversion FROM pg_extension WHERE extname = 'vector') AS pgvector FROM pg_class
      WHERE relkind = 'r' AND relname LIKE 'memory\\_%' AND pg_table_is_visible(oid)`.execute(db)
    const { bytes = null, mayWrite = true, pgvector, readOnly = wasReadOnly } = rows[0] ?? {}
    // A standby keeps its connections when it is promoted.
    if (readOnly !== wasReadOnly) this.#ready = undefined
    const facts = {
      version,
      place: this.#place,
      vectors,
      ...(pgvector && { pgvector }),
      ...(await countsOf(db)),
      bytes,
    }
    return { backend: 'postgresql', ...facts, readOnly: readOnly || !mayWrite }
  }

  close(): Promise<void> {
    return this.#pool.end()
  }

  /** Connects when needed, and runs a call. */
  async use<T>(run: (methods: MemoryMethods) => Promise<T>): Promise<T> {
    const before = this.#down
    if (before && performance.now() < before.until) throw before.why
    try {
      const value = await run(await (this.#ready ??= this.#prepare()))
      // An older failure is cleared; one that a concurrent call reported since then stays.
      if (this.#down === before) this.#down = undefined
      return value
    } catch (thrown) {
      const error = explainPg(thrown, this.#place)
      // The server was replaced, demoted or reset: checks the server again.
      if (isLost(thrown) || hasChanged(thrown)) this.#ready = undefined
      if (isLost(thrown)) this.#lost(error)
      throw error
    }
  }

  async #prepare(): Promise<MemoryMethods> {
    try {
      const prepared = await prepareServer(this.#pool.db, () => this.#upgrade())
      const { db } = this.#pool
      // Reported once per connection, so that a slow server does not fill the log.
      let isReported = false
      const reads = memoryReads(db, prepared.dialect, (why) => {
        if (!isReported) this.#note(`memory: searching by words only: ${explainPg(why, this.#place).why}`)
        isReported = true
      })
      const writes = memoryWrites(db, prepared.dialect)
      const prune = prepared.readOnly ? writes.prune : await pruningForAbsent(db, writes.prune)
      if (!prepared.readOnly) await revokeWebAccess(db)
      return { ...reads, ...writes, prune, facts: () => this.#facts(prepared) }
    } catch (thrown) {
      this.#ready = undefined
      throw thrown
    }
  }

  async #upgrade(): Promise<void> {
    this.#migration ??= makeTables(this.#url).finally(() => (this.#migration = undefined))
    const isLate = await Promise.race([this.#migration, pause(MIGRATION_WAIT_MS, true, { ref: false })])
    if (isLate)
      throw new SwarmError('SWARM_MEMORY_DOWN', `${this.#place}: the tables are being upgraded`, 'Try again later.')
  }

  #lost(why: SwarmError): void {
    // Concurrent calls fail together, which counts once.
    if (this.#down && performance.now() < this.#down.until) return
    const ms = Math.min(BACK_OFF_MS_MAX, this.#down ? this.#down.ms * 2 : BACK_OFF_MS_MIN)
    this.#down = { why, until: performance.now() + ms, ms }
  }
}
