import { sql } from 'kysely'
import {
  insertInto,
  insertion,
  type MemoryDb,
  type Dialect,
  RANKED_MAX,
  rowsOf,
  valuesOf,
  type ValueRow,
  type WordHit,
} from './dialect.ts'
import { admitted, NearIndex, type SignRow, type VectorSource } from './near-index.ts'
import { isClash } from './pg-pool.ts'
import { type Pgvector, PGVECTOR_FOUND_MAX } from './pgvector.ts'

const SIGNS_PAGE = 10_000

/** A reader's position: the next page starts after this transaction id and row id. */
interface PgMark {
  readonly writer: string
  readonly id: number
  /** The snapshot's xmin when this scan began; the next scan starts there. */
  readonly until: string
}

/**
 * Vectors in PostgreSQL, including those of other nodes. Row ids are not in commit order, so each scan starts at the
 * oldest transaction that was open during the previous scan, and reads a few rows again.
 */
const pgVectors = (db: MemoryDb): VectorSource<PgMark> => ({
  async since(space, mark = { writer: '0', id: 0, until: '' }) {
    const { rows: found } = await sql<SignRow & { writer: string | null; until: string; id: number | null }>`
      SELECT x.id, x.dimensions, x.signs, x.writer::text AS writer, s.until
      FROM (SELECT pg_snapshot_xmin(pg_current_snapshot())::text AS until) s
      LEFT JOIN (SELECT id, octet_length(vals) / 4 AS dimensions, signs, writer FROM memory_vectors
        WHERE space = ${space} AND (writer, id) > (${mark.writer}::xid8, ${mark.id})
        ORDER BY writer, id LIMIT ${SIGNS_PAGE}) x ON true`.execute(db)
    const rows = found.filter(({ id }) => id !== null)
    const until = mark.until === '' ? (found[0]?.until ?? mark.writer) : mark.until
    const last = rows.at(-1)
    if (rows.length === SIGNS_PAGE && last?.writer)
      return { rows, mark: { writer: last.writer, id: last.id, until }, more: true }
    return { rows, mark: { writer: until, id: 0, until: '' }, more: false }
  },
  async values(ids) {
    const { rows } = await sql<ValueRow>`
      SELECT id, version, vals FROM memory_vectors WHERE id = ANY(${[...ids]}::bigint[])`.execute(db)
    return rows
  },
})

/** Distinguishes our advisory locks from those of other programs in the database: "mswy". */
export const LOCKS = 0x6d737779
const TRIES_MAX = 4

/** Terms contain only letters and digits, so quotes are enough escaping. */
const anyOf = (terms: readonly string[]): string => `(${terms.map((term) => `'${term}'`).join(' | ')})`

/** The parts that differ for PostgreSQL. */
export function pgDialect(db: MemoryDb, pgvector: Pgvector | undefined): Dialect {
  const nearIndex = new NearIndex(pgVectors(db))
  return {
    backend: 'postgresql',
    async withLocks(questions, run) {
      for (let attempt = 1; ; attempt++) {
        try {
          return await db.transaction().execute(async (within) => {
            // Always in the same order, so that two transactions never deadlock.
            await sql`SELECT pg_advisory_xact_lock(${LOCKS}, hash) FROM
              (SELECT DISTINCT hashtext(one) AS hash FROM unnest(${[...questions]}::text[]) one ORDER BY 1) those`.execute(
              within,
            )
            return run(within)
          })
        } catch (thrown) {
          if (attempt >= TRIES_MAX || !isClash(thrown)) throw thrown
        }
      }
    },
    async insert(within, row, realms, ifNew) {
      const [inserted] = await rowsOf(within, insertion('postgresql', row, realms, ifNew))
      return inserted
    },
    async insertAll(within, rows) {
      if (rows.length === 0) return 0
      const values = sql.join(rows.map((row) => sql`(${valuesOf('postgresql', row)})`))
      const inserted = sql`${insertInto('postgresql')} VALUES ${values} ON CONFLICT DO NOTHING RETURNING id`
      return (await rowsOf(within, inserted)).length
    },
    async dropWords(within, ids) {
      await sql`UPDATE memory_versions SET terms = '' WHERE id = ANY(${[...ids]}::bigint[])`.execute(within)
    },
    async words(within, { asked, limit, required, seen }) {
      const match = (required.length > 0 ? required : [asked]).map(anyOf).join(' & ')
      const { rows } = await sql<WordHit>`
        SELECT found.id, ts_rank(found.terms, ${anyOf(asked)}::tsquery)::float8 AS text, count(*) OVER () AS ranked
        FROM (SELECT v.id, v.terms FROM memory_versions v
          WHERE v.terms @@ ${match}::tsquery AND ${seen} ORDER BY v.id DESC LIMIT ${RANKED_MAX}) found
        ORDER BY text DESC, found.id DESC LIMIT ${limit}`.execute(within)
      return rows
    },
    having: (term) => sql`SELECT 1 FROM memory_versions WHERE newest = 1 AND terms @@ ${anyOf([term])}::tsquery`,
    async near(vector, limit, visible) {
      const found = await pgvector?.near(vector)
      const hits = found && (await admitted(found, limit, visible))
      // Falls back to the in-process search when the caller may see too few of pgvector's results.
      if (hits && (hits.length >= limit || found.length < PGVECTOR_FOUND_MAX)) return hits
      return nearIndex.near(vector, limit, visible)
    },
    async keptVectors(within, space, kept) {
      await pgvector?.kept(within, space, kept)
    },
    async droppedSpace(within, space) {
      nearIndex.forget()
      await pgvector?.dropped(within, space)
    },
  }
}
