import type { Database } from 'better-sqlite3'
import { sql } from 'kysely'
import { allOf, tokensOf } from '../search-write.ts'
import {
  insertion,
  type MemoryDb,
  type Dialect,
  RANKED_MAX,
  rowsOf,
  termsOf,
  type ValueRow,
  type WordHit,
} from './dialect.ts'
import { NearIndex, type SignRow, type VectorSource } from './near-index.ts'

const SIGNS_PAGE = 5000

const tokens = (terms: readonly string[]): string[] => tokensOf(terms.join(' '))

/** The parts that differ for SQLite. The caller holds the transaction, and calls `abandon` when it failed. */
export function sqliteDialect(lite: Database, db: MemoryDb): Dialect & { abandon(): void } {
  const near = new NearIndex(liteVectors(lite))
  return {
    backend: 'sqlite',
    abandon: () => near.forget(),
    withLocks: (_questions, run) => run(db),
    async insert(within, row, realms, ifNew) {
      const [inserted] = await rowsOf(within, insertion('sqlite', row, realms, ifNew))
      if (inserted && row.forgotten === 0) {
        const terms = tokens(termsOf(row)).join(' ')
        await sql`INSERT INTO memory_words (rowid, terms) VALUES (${inserted.id}, ${terms})`.execute(within)
      }
      return inserted
    },
    async insertAll(within, rows) {
      let count = 0
      for (const row of rows) if (await this.insert(within, row, [], false)) count += 1
      return count
    },
    async dropWords(within, ids) {
      await sql`DELETE FROM memory_words WHERE rowid IN (${sql.join(ids)})`.execute(within)
    },
    async words(within, { asked, limit, required, seen }) {
      const match = allOf([...required, asked].map(tokens))
      const { rows } = await sql<WordHit>`
        SELECT id, text, count(*) OVER () AS ranked FROM (
          SELECT v.id, -bm25(memory_words) AS text FROM memory_words JOIN memory_versions v ON v.id = memory_words.rowid
          WHERE memory_words MATCH ${match} AND ${seen} ORDER BY memory_words.rowid DESC LIMIT ${RANKED_MAX})
        ORDER BY text DESC, id DESC LIMIT ${limit}`.execute(within)
      return rows
    },
    having: (term) => sql`SELECT 1 FROM memory_words WHERE memory_words MATCH ${allOf([tokensOf(term)])}`,
    near: (vector, limit, visible) => near.near(vector, limit, visible),
    keptVectors: () => Promise.resolve(),
    droppedSpace: async () => near.forget(),
  }
}

/** Reads vectors by id with prepared statements, a few hundred per search. The mark is the last id read. */
function liteVectors(db: Database): VectorSource<number> {
  const after = db.prepare<[string, number, number], SignRow>(
    'SELECT id, length(vals) / 4 AS dimensions, signs FROM memory_vectors WHERE space = ? AND id > ? ORDER BY id LIMIT ?',
  )
  const valuesOf = db.prepare<[number], ValueRow>('SELECT id, version, vals FROM memory_vectors WHERE id = ?')
  return {
    async since(space, mark = 0) {
      const rows = after.all(space, mark, SIGNS_PAGE)
      return { rows, mark: rows.at(-1)?.id ?? mark, more: rows.length === SIGNS_PAGE }
    },
    values: async (ids) => ids.flatMap((id) => valuesOf.all(id)),
  }
}
