import { sql } from 'kysely'
import { DAY_MS } from '../../../common/index.ts'
import type { MemoryStore } from '../../memory/index.ts'
import { type MemoryDb, rowsOf } from './dialect.ts'

/** Absence after which other nodes expire an author's memories; until then they spare the server that work. */
const ABSENT_MS = DAY_MS

/**
 * Returns a `prune` that records each author's age limit on the server, and expires the memories of absent authors by
 * the longer of their limit and the caller's: an author may only be on holiday, and its recorded limit may be outdated.
 * The table is no migration, since that would lock older nodes out; without the right to use it, `prune` is returned
 * as it is.
 */
export async function pruningForAbsent(db: MemoryDb, prune: MemoryStore['prune']): Promise<MemoryStore['prune']> {
  await sql`DO $$ BEGIN
    CREATE TABLE IF NOT EXISTS memory_expiry (node text PRIMARY KEY, age_ms bigint, seen bigint NOT NULL);
    EXCEPTION WHEN insufficient_privilege OR unique_violation OR duplicate_table OR duplicate_object THEN NULL; END $$`.execute(
    db,
  )
  const [rights] = await rowsOf(
    db,
    sql<{ has: boolean | null }>`SELECT bool_and(has_table_privilege(to_regclass('memory_expiry'), one)) AS has
      FROM unnest(ARRAY['SELECT', 'INSERT', 'UPDATE']) one`,
  )
  if (!rights?.has) return prune
  return async (retention, now) => {
    await sql`INSERT INTO memory_expiry SELECT DISTINCT unnest(${retention.authors ?? []}::text[]),
      ${retention.ageMsMax}::bigint, ${now}::bigint ORDER BY 1
      ON CONFLICT (node) DO UPDATE SET age_ms = excluded.age_ms, seen = excluded.seen`.execute(db)
    let deleted = await prune(retention, now)
    if (retention.ageMsMax === null) return deleted
    // A node whose clock is ahead must not expire the memories of others early.
    const absent = await rowsOf(
      db,
      sql<{ ageMsMax: number; authors: string[]; at: number }>`
        SELECT greatest(age_ms, ${retention.ageMsMax}::bigint) AS "ageMsMax", array_agg(node) AS authors, at
        FROM memory_expiry, least(${now}::bigint, (extract(epoch FROM now()) * 1000)::bigint) at
        WHERE age_ms IS NOT NULL AND seen < at - ${ABSENT_MS} GROUP BY age_ms, at`,
    )
    for (const { at, ...limit } of absent) deleted += await prune({ ...limit, countMax: Infinity }, at)
    return deleted
  }
}
