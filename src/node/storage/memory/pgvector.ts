import { setTimeout as pause } from 'node:timers/promises'
import { sql } from 'kysely'
import { sha256 } from '../../../common/index.ts'
import type { MemoryVector } from '../../memory/index.ts'
import type { KeptVector, MemoryDb, NearVersion } from './dialect.ts'
import { floatsOf } from './near-index.ts'
import { revokeWebAccess } from './pg-rights.ts'

/** Dimensions that pgvector can index in single precision. */
const INDEXED_MAX = 2000
/** The same in half precision; longer vectors are compared without an index. */
const HALF_INDEXED_MAX = 4000
/** Greatest number of dimensions of its type. */
const DIMENSIONS_MAX = 16_000
const FILLED_PAGE = 200
/** Interval for adding rows written by nodes that did not know the extension. Milliseconds. */
const FILL_EVERY_MS = 60_000
/** Longest wait of a search for the table to be filled. Milliseconds. */
const FILL_WAIT_MS = 1_000
/** Same as `hnsw.ef_search`. */
export const PGVECTOR_FOUND_MAX = 200

interface VectorTable {
  readonly table: string
  readonly dimensions: number
  /** Schema of the extension, quoted. */
  readonly schema: string
  readonly type: 'vector' | 'halfvec'
  isFull: boolean
  filled: number
  filling: Promise<void> | undefined
}

interface Extension {
  /** The quoted name of its schema, which need not be on the search path. */
  readonly schema: string
  /** True when half precision is available (pgvector 0.7 and later). */
  readonly hasHalf: boolean
}

/** Finds pgvector, and installs it if possible. Returns undefined when this user cannot use it. */
export async function openPgvector(db: MemoryDb, readOnly: boolean): Promise<Pgvector | undefined> {
  const { rows: missing } = await sql`
    SELECT 1 FROM pg_available_extensions WHERE name = 'vector' AND installed_version IS NULL`.execute(db)
  if (missing.length > 0 && !readOnly)
    await sql`CREATE EXTENSION IF NOT EXISTS vector`.execute(db).catch(() => {
      // This user lacks the right to install it: the in-process search is used instead.
    })
  const { rows } = await sql<Extension>`
    SELECT extnamespace::regnamespace::text AS schema,
      EXISTS (SELECT 1 FROM pg_type WHERE typnamespace = extnamespace AND typname = 'halfvec') AS "hasHalf"
    FROM pg_extension WHERE extname = 'vector' AND has_schema_privilege(extnamespace, 'USAGE')`.execute(db)
  return rows[0] && new Pgvector(db, readOnly, rows[0])
}

/** One pgvector table per space and length, filled from the stored vectors. Until it is filled, `NearIndex` is used. */
export class Pgvector {
  readonly #db: MemoryDb
  readonly #readOnly: boolean
  readonly #extension: Extension
  readonly #tables = new Map<string, VectorTable>()

  constructor(db: MemoryDb, readOnly: boolean, extension: Extension) {
    this.#db = db
    this.#readOnly = readOnly
    this.#extension = extension
  }

  /** Returns undefined while the table is not full. At most PGVECTOR_FOUND_MAX. */
  async near({ space, values }: MemoryVector): Promise<readonly NearVersion[] | undefined> {
    const near = this.#tableOf(space, values.length)
    if (near === undefined) return undefined
    if (near.filling === undefined && performance.now() - near.filled > FILL_EVERY_MS) {
      near.filling = this.#fill(space, near)
        .catch(() => {
          // Usually a lost connection: the next question tries again.
        })
        .finally(() => (near.filling = undefined))
      // Usually nothing is missing, so the wait is short.
      if (!near.isFull) await Promise.race([near.filling, pause(FILL_WAIT_MS, undefined, { ref: false })])
    }
    if (!near.isFull) return undefined
    const distance = sql`vals OPERATOR(${sql.raw(near.schema)}.<=>) ${textOf(values, near)}::${typeOf(near)}`
    const { rows } = await sql<NearVersion>`
      SELECT x.version, n.cosine FROM (SELECT id, 1 - (${distance}) AS cosine
        FROM ${sql.table(near.table)} ORDER BY ${distance} LIMIT ${PGVECTOR_FOUND_MAX}) n
      JOIN memory_vectors x ON x.id = n.id ORDER BY n.cosine DESC, x.version DESC`.execute(this.#db)
    // Zero vectors have no cosine.
    return rows.filter(({ cosine }) => Number.isFinite(cosine))
  }

  /** Called in the transaction that stores the vectors. */
  async kept(db: MemoryDb, space: string, kept: readonly KeptVector[]): Promise<void> {
    for (const [dimensions, group] of Map.groupBy(kept, ({ values }) => values.length)) {
      const near = this.#tableOf(space, dimensions)
      // Otherwise `#fill` adds them later.
      if (near?.isFull) await add(db, near, group)
    }
  }

  async dropped(db: MemoryDb, space: string): Promise<void> {
    const prefix = tablePrefix(space)
    const { rows } = await sql<{ name: string }>`
      SELECT relname AS name FROM pg_class WHERE relkind = 'r' AND relname LIKE ${`${prefix.replaceAll('_', String.raw`\_`)}%`}
      AND pg_table_is_visible(oid)`.execute(db)
    for (const { name } of rows) {
      await sql`DROP TABLE IF EXISTS ${sql.table(name)}`.execute(db)
      this.#tables.delete(name)
    }
  }

  #tableOf(space: string, dimensions: number): VectorTable | undefined {
    if (this.#readOnly || dimensions < 1 || dimensions > DIMENSIONS_MAX) return undefined
    const { hasHalf, schema } = this.#extension
    const isHalf = hasHalf && dimensions > INDEXED_MAX && dimensions <= HALF_INDEXED_MAX
    const table = `${tablePrefix(space)}${dimensions}${isHalf ? '_half' : ''}`
    const near = this.#tables.get(table) ?? {
      table,
      dimensions,
      schema,
      type: isHalf ? 'halfvec' : 'vector',
      isFull: false,
      filled: -Infinity,
      filling: undefined,
    }
    this.#tables.set(table, near)
    return near
  }

  async #fill(space: string, near: VectorTable): Promise<void> {
    await this.#make(near)
    for (;;) {
      const { rows } = await sql<{ id: number; vals: Uint8Array }>`
        SELECT x.id, x.vals FROM memory_vectors x
        WHERE x.space = ${space} AND octet_length(x.vals) = ${near.dimensions * 4}
        AND NOT EXISTS (SELECT 1 FROM ${sql.table(near.table)} n WHERE n.id = x.id)
        ORDER BY x.id LIMIT ${FILLED_PAGE}`.execute(this.#db)
      const vectors = rows.map(({ id, vals }) => ({ id, values: floatsOf(vals) }))
      if (vectors.length > 0) await add(this.#db, near, vectors)
      if (rows.length < FILLED_PAGE) break
    }
    near.filled = performance.now()
    near.isFull = true
  }

  async #make(near: VectorTable): Promise<void> {
    const { dimensions, schema, table, type } = near
    await this.#db.transaction().execute(async (db) => {
      // Creating the same table twice at once fails, even with IF NOT EXISTS.
      await sql`SELECT pg_advisory_xact_lock(hashtext(${table}))`.execute(db)
      await sql`CREATE TABLE IF NOT EXISTS ${sql.table(table)} (
        id bigint PRIMARY KEY REFERENCES memory_vectors (id) ON DELETE CASCADE,
        vals ${typeOf(near)}(${sql.lit(dimensions)}) NOT NULL)`.execute(db)
      if (dimensions <= INDEXED_MAX || type === 'halfvec')
        await sql`CREATE INDEX IF NOT EXISTS ${sql.ref(`${table}_hnsw`)} ON ${sql.table(table)}
          USING hnsw (vals ${sql.raw(`${schema}.${type}_cosine_ops`)})`.execute(db)
      await revokeWebAccess(db)
    })
  }
}

async function add(db: MemoryDb, near: VectorTable, rows: readonly KeptVector[]): Promise<void> {
  // Only for memories that still exist: one may have been deleted since its vector was read.
  await sql`INSERT INTO ${sql.table(near.table)} (id, vals)
    SELECT x.id, given.vals FROM unnest(${rows.map(({ id }) => id)}::bigint[], ${rows.map(({ values }) => textOf(values, near))}::${typeOf(near)}[])
      AS given (id, vals) JOIN memory_vectors x ON x.id = given.id
    ON CONFLICT (id) DO NOTHING`.execute(db)
}

const typeOf = ({ schema, type }: VectorTable) => sql.raw(`${schema}.${type}`)

const tablePrefix = (space: string): string => `memory_near_${sha256(space).slice(0, 12)}_`

/** Normalised for half precision, whose greatest number is 65,504; the cosine stays the same. */
function textOf(values: Float32Array, { type }: VectorTable): string {
  const length = type === 'halfvec' ? Math.hypot(...values) || 1 : 1
  return `[${length === 1 ? values.join(',') : values.map((value) => value / length).join(',')}]`
}
