import { closeSync, existsSync, openSync, readSync } from 'node:fs'
import { basename } from 'node:path'
import Database from 'better-sqlite3'
import { SwarmError } from '../../common/index.ts'

/** Describes one kind of database file. */
export interface Layout {
  /** Name in error messages: "the knowledge of this node". */
  readonly name: string
  /** Stored in the file's header; distinguishes our files from others. */
  readonly applicationId: number
  /** `migrations[n]` upgrades version n to n + 1. Forward only; released migrations are never edited. */
  readonly migrations: readonly string[]
  /** FULL: a returned commit is on disk. NORMAL: a crash of the machine may lose the newest commits, nothing else. */
  readonly synchronous: 'FULL' | 'NORMAL'
  /** Page cache of SQLite, KiB; the system caches the file too. */
  readonly cacheKiB: number
  /** SQL functions for migrations. */
  readonly functions?: Readonly<Record<string, (...args: never[]) => unknown>>
}

/** Fixed, so that a repair can read a file without its header. Bytes. */
export const PAGE_BYTES = 4096
/** Time-out for a lock that a backup or a second process holds. Milliseconds. */
const BUSY_MS = 5000
/** A checkpoint costs two syncs; at 4000 pages (16 MiB) of WAL they are rare enough not to affect latencies. */
const WAL_PAGES = 4000
/** Size to which the WAL is truncated after a checkpoint. Bytes. */
const WAL_BYTES_KEPT = 32 * 1024 * 1024

const MAGIC = 'SQLite format 3\0'

/**
 * Opens or creates a database, migrates it, and returns the result of `use`; closes the database if that throws.
 * Throws SQLite's errors, and SWARM_STATE_DIR for a file of another program or a newer version, which is left
 * unchanged.
 */
export function connected<Of>(file: string, layout: Layout, use: (db: Database.Database) => Of): Of {
  checkHeader(file, layout)
  const db = new Database(file, { timeout: BUSY_MS })
  try {
    // The compiled default in WAL mode is NORMAL, which acknowledges before the data is on disk.
    db.pragma(`synchronous = ${layout.synchronous}`)
    // On macOS a plain fsync leaves the data in the drive's cache. Other systems ignore this.
    db.pragma('fullfsync = ON')
    db.pragma(`cache_size = -${layout.cacheKiB}`)
    db.pragma('cell_size_check = ON')
    db.pragma('trusted_schema = OFF')
    db.pragma(`page_size = ${PAGE_BYTES}`)
    addFunctions(db, layout)
    migrate(db, layout, file)
    // After creating the tables, so that the header with our id is in the file itself, not only in its WAL.
    if (db.pragma('journal_mode = WAL', { simple: true }) !== 'wal')
      throw new SwarmError('SWARM_STATE_DIR', `the file system of ${file} does not support write-ahead logging`)
    db.pragma(`wal_autocheckpoint = ${WAL_PAGES}`)
    db.pragma(`journal_size_limit = ${WAL_BYTES_KEPT}`)
    return use(db)
  } catch (thrown) {
    db.close()
    throw thrown
  }
}

export const connect = (file: string, layout: Layout): Database.Database => connected(file, layout, (db) => db)

/** Returns what is wrong with the structure of a database, in one line; undefined when nothing is. */
export function faultIn(db: Database.Database): string | undefined {
  const found = String(db.pragma('quick_check(1)', { simple: true }))
  return found === 'ok' ? undefined : found.replaceAll(/\s+/g, ' ')
}

/** An empty, migrated database of each layout. Simulations open thousands, and copying is faster than migrating. */
const templates = new WeakMap<Layout, Buffer>()

/** Opens a database in memory. */
export function connectMemory(layout: Layout): Database.Database {
  const db = new Database(templates.get(layout) ?? ':memory:')
  addFunctions(db, layout)
  if (templates.has(layout)) return db
  migrate(db, layout, ':memory:')
  templates.set(layout, db.serialize())
  return db
}

function addFunctions(db: Database.Database, { functions = {} }: Layout): void {
  for (const [name, compute] of Object.entries(functions))
    db.function(name, { deterministic: true, varargs: true }, compute as (...args: unknown[]) => unknown)
}

/** Runs SQL without waiting for the locks of other programs: waiting would delay all calls. */
export function execAtOnce(db: Database.Database, sql: string): void {
  db.pragma('busy_timeout = 0')
  try {
    db.exec(sql)
  } finally {
    db.pragma(`busy_timeout = ${BUSY_MS}`)
  }
}

/** Checkpoints and closes. If the checkpoint fails, the next open recovers the WAL. */
export function disconnect(db: Database.Database): void {
  try {
    db.pragma('wal_checkpoint(TRUNCATE)')
  } finally {
    db.close()
  }
}

function migrate(db: Database.Database, layout: Layout, file: string): void {
  const { applicationId, migrations } = layout
  const read = (pragma: string): number => db.pragma(pragma, { simple: true }) as number
  const isNew = read('application_id') === 0 && db.prepare('SELECT 1 FROM sqlite_schema LIMIT 1').get() === undefined
  if (!isNew) refuseForeign(read('application_id'), read('user_version'), layout, file)
  if (read('user_version') === migrations.length) return
  const upgrade = db.transaction(() => {
    // Reads the version again under the lock: another process may have migrated.
    for (let version = read('user_version'); version < migrations.length; version++) {
      db.exec(migrations[version] as string)
      db.pragma(`user_version = ${version + 1}`)
    }
    db.pragma(`application_id = ${applicationId}`)
  })
  upgrade.immediate()
}

/** Throws SWARM_STATE_DIR for a file that is not ours or newer, before SQLite opens it. */
export function checkHeader(file: string, layout: Layout): void {
  const header = readHeader(file)
  if (header) refuseForeign(header.applicationId, header.version, layout, file)
}

export interface Header {
  readonly applicationId: number
  /** Number of migrations applied to the file. */
  readonly version: number
}

/**
 * Reads a database's header. Returns undefined for a file that is missing, unreadable, half created or not a
 * database; SQLite reports those cases.
 */
export function readHeader(file: string): Header | undefined {
  // An interrupted creation: SQLite rolls it back, and the header is not valid yet.
  if (existsSync(`${file}-journal`)) return undefined
  let fd: number | undefined
  try {
    fd = openSync(file, 'r')
    const header = Buffer.alloc(100)
    const isOne = readSync(fd, header, 0, 100, 0) === 100 && header.toString('latin1', 0, 16) === MAGIC
    return isOne ? { applicationId: header.readUInt32BE(68), version: header.readUInt32BE(60) } : undefined
  } catch {
    return undefined
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}

function refuseForeign(applicationId: number, version: number, known: Layout, file: string): void {
  if (applicationId !== known.applicationId)
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `${file} is a database of another program, not ${known.name}; it was not changed`,
      `Move ${basename(file)} elsewhere, or use another state directory.`,
    )
  if (version > known.migrations.length)
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `${file} was written by a newer mcp-swarm (format ${version}, this version knows ${known.migrations.length})`,
      'Use the newer version again, or another state directory.',
    )
}
