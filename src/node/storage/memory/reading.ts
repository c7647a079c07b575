import { type RawBuilder, sql } from 'kysely'
import { LETTERS, SwarmError } from '../../../common/index.ts'
import type { Memory, MemoryAudience, MemoryFacts, MemoryHit, MemoryStore, MemoryVector } from '../../memory/index.ts'
import {
  askedTerms,
  IS_CURRENT,
  isOwnAnswer,
  type MemoryDb,
  type Dialect,
  RANKED_MAX,
  REPLACES,
  rowsOf,
  seen,
  type ValueRow,
  type Visible,
  visibleTo,
  type WordHit,
  type WordQuery,
} from './dialect.ts'
import { versionOf } from './migrations.ts'
import { memoryOf, type VersionRow } from './tables.ts'
import { vectorSample } from './vector-sample.ts'

/** The port's limit; pages of `walk` may be larger. */
const LIMIT_MAX = 100
const WALKED_MAX = 1000
/** Characters of a response that go into its vector. */
const EMBEDDED_CHARS = 8000
/** Up to this many visible vectors are all compared, without their signs: about 20 ms. */
const FEW_MAX = 2000

type Reads = Pick<MemoryStore, 'get' | 'history' | 'search' | 'list' | 'without' | 'walk'>

/** The read operations of the memory store. `onSkipped` gets the reason when a search ignored vectors. */
export function memoryReads(db: MemoryDb, dialect: Dialect, onSkipped: (why: unknown) => void = () => {}): Reads {
  const sampleOf = vectorSample(db)
  /** With `hasWords`, a failed vector search (a time-out, a damaged index) is ignored. */
  const near = async (vector: MemoryVector, limit: number, visible: Visible, hasWords: boolean) => {
    try {
      const found = await dialect.near(vector, limit, visible)
      if (vector.space === LETTERS || found.length === 0) return found.map((one) => ({ ...one, byModel: {} }))
      const sample = await sampleOf(vector)
      return found.map((one) => ({ ...one, byModel: { cosine: one.cosine, sample } }))
    } catch (thrown) {
      if (!hasWords) throw thrown
      onSkipped(thrown)
      return []
    }
  }

  return {
    async get(questionId, audience, rev) {
      const [row] = await rowsOf(
        db,
        sql<VersionRow>`${versionsOf(questionId, audience)} AND rev = coalesce(${rev ?? null}, rev)
          ORDER BY ${seen(dialect.backend, audience)} DESC, rev DESC LIMIT 1`,
      )
      return row && memoryOf(row)
    },

    async history(questionId, audience, limit) {
      const rows = await rowsOf(
        db,
        sql<VersionRow>`${versionsOf(questionId, audience)} ORDER BY rev DESC LIMIT ${bounded(limit, LIMIT_MAX)}`,
      )
      return rows.map(memoryOf)
    },

    async search(query) {
      const limit = bounded(query.limit, LIMIT_MAX)
      const those = seen(dialect.backend, query)
      const visible = visibleIn(db, those)
      const hits = new Map<number, Omit<MemoryHit, 'memory'> & { row: VersionRow }>()
      const asked = askedTerms(query.words ?? [])
      if (asked.length > 0) {
        const found = await byWords(db, dialect, { asked, required: [], seen: those, limit })
        const rows = await visible.among(found.map(({ id }) => id))
        for (const { id, text } of found) {
          const row = rows.get(id)
          if (row) hits.set(id, { row, text, cosine: null })
        }
      }
      for (const vector of query.vectors ?? []) {
        // A zero vector is similar to nothing.
        if (!vector.values.some(Boolean) || !vector.values.every(Number.isFinite)) continue
        for (const { byModel, row, version } of await near(vector, limit, visible, asked.length > 0))
          hits.set(version, { row, text: 0, cosine: null, ...hits.get(version), ...byModel })
      }
      return [...hits.values()].map(({ row, ...scores }) => ({ memory: memoryOf(row), ...scores }))
    },

    async list(filter) {
      const limit = bounded(filter.limit, LIMIT_MAX)
      const { after, forExport } = filter
      const those = forExport ? exported(filter) : seen(dialect.backend, filter)
      const [beyond, order] = forExport ? [sql`>`, sql`ASC`] : [sql`<`, sql`DESC`]
      const rest = after === undefined ? sql`` : sql`AND (v.updated, v.id) ${beyond} (${sql.join(placeOf(after, 2))})`
      const found = await rowsOf(
        db,
        sql<VersionRow>`SELECT * FROM memory_versions v WHERE ${those} ${rest}
          ORDER BY v.updated ${order}, v.id ${order} LIMIT ${limit + 1}`,
      )
      const last = found.length > limit ? found[limit - 1] : undefined
      return { memories: found.slice(0, limit).map(memoryOf), next: last ? `${last.updated}.${last.id}` : null }
    },

    async without(space, limit, withPrivate = true) {
      // With this encoding `substr` would cut inside a character, and the server would refuse to send the rest.
      const isBytes = dialect.backend === 'sqlite' ? sql`false` : sql`getdatabaseencoding() = 'SQL_ASCII'`
      const rows = await rowsOf(
        db,
        sql<VersionRow>`SELECT question_id, rev, visibility, question,
          CASE WHEN ${isBytes} THEN response ELSE substr(response, 1, ${EMBEDDED_CHARS}) END AS response
          FROM memory_versions v WHERE ${IS_CURRENT} ${withPrivate ? sql`` : sql`AND visibility <> 'private'`}
          AND NOT EXISTS (SELECT 1 FROM memory_vectors x WHERE x.version = v.id AND x.space = ${space})
          ORDER BY id LIMIT ${bounded(limit, WALKED_MAX)}`,
      )
      return rows.map(({ question, question_id, response, rev, visibility }) => ({
        questionId: question_id,
        rev,
        visibility: visibility as Memory['visibility'],
        question,
        response,
      }))
    },

    async walk(after, limit) {
      const count = bounded(limit, WALKED_MAX)
      const from = after === null ? 0 : placeOf(after, 1)[0]
      const rows = await rowsOf(
        db,
        sql<VersionRow>`SELECT * FROM memory_versions WHERE id > ${from} ORDER BY id LIMIT ${count + 1}`,
      )
      const page = rows.slice(0, count)
      const last = rows.length > count ? page.at(-1) : undefined
      return {
        versions: page.map((row) => ({ ...memoryOf(row), content: row.content })),
        next: last ? String(last.id) : null,
      }
    },
  }
}

const versionsOf = (questionId: string, audience: MemoryAudience): RawBuilder<unknown> =>
  sql`SELECT * FROM memory_versions v WHERE question_id = ${questionId} AND ${visibleTo(audience, 'v')}`

const visibleIn = (db: MemoryDb, those: RawBuilder<boolean>): Visible => ({
  async among(ids) {
    if (ids.length === 0) return new Map()
    const query = sql<VersionRow>`SELECT * FROM memory_versions v WHERE v.id IN (${sql.join(ids)}) AND ${those}`
    return new Map((await rowsOf(db, query)).map((row) => [row.id, row]))
  },
  async vectors(space) {
    const found = await rowsOf(
      db,
      sql<{ id: number }>`SELECT v.id FROM memory_versions v WHERE ${those} LIMIT ${FEW_MAX + 1}`,
    )
    if (found.length > FEW_MAX) return undefined
    if (found.length === 0) return []
    // `|| ''` keeps SQLite from reading all vectors of the space through its index.
    return rowsOf(
      db,
      sql<ValueRow>`SELECT id, version, vals FROM memory_vectors
        WHERE version IN (${sql.join(found.map(({ id }) => id))}) AND space || '' = ${space}`,
    )
  },
})

/**
 * Searches by words, best first. If there are too many matches to rank, it also ranks the older ones that have one of
 * the rarest words, or all words if none is rare.
 */
async function byWords(db: MemoryDb, dialect: Dialect, query: WordQuery): Promise<readonly WordHit[]> {
  const newest = await dialect.words(db, query)
  if ((newest[0]?.ranked ?? 0) < RANKED_MAX) return newest
  const counts = query.asked.map(
    (term) =>
      sql`SELECT CAST(${term} AS text) AS term, count(*) AS n FROM (${dialect.having(term)} LIMIT ${RANKED_MAX + 1}) found`,
  )
  const counted = await rowsOf(
    db,
    sql<{ term: string; n: number }>`${sql.join(counts, sql` UNION ALL `)} ORDER BY n, term`,
  )
  const known = counted.filter(({ n }) => n > 0)
  let room = RANKED_MAX
  const rare = known.filter(({ n }) => (room -= n) >= 0).map(({ term }) => term)
  const older = await dialect.words(db, {
    ...query,
    required: rare.length > 0 ? [rare] : known.map(({ term }) => [term]),
  })
  const all = new Map([...newest, ...older].map((hit) => [hit.id, hit]))
  return [...all.values()].sort((a, b) => b.text - a.text || b.id - a.id).slice(0, query.limit)
}

/** Returns the counts that are read in the same way from both databases. */
export async function countsOf(db: MemoryDb): Promise<Pick<MemoryFacts, 'memories' | 'spaces' | 'migration'>> {
  const [{ memories } = { memories: 0 }] = await rowsOf(
    db,
    sql<{ memories: number }>`SELECT count(*) AS memories FROM memory_versions WHERE ${IS_CURRENT}`,
  )
  const spaces = await rowsOf(
    db,
    sql<{ space: string; vectors: number }>`
      SELECT space, count(*) AS vectors FROM memory_vectors GROUP BY space ORDER BY space`,
  )
  return { memories, spaces: [...spaces], migration: await versionOf(db) }
}

/** Selects the versions to export. One that a newer swarm-wide version hides from everyone is left out. */
const exported = (audience: MemoryAudience): RawBuilder<boolean> =>
  sql`${IS_CURRENT} AND (${visibleTo(audience, 'v')} OR v.node = ${audience.node})
    AND (NOT EXISTS (SELECT 1 FROM memory_versions o WHERE o.question_id = v.question_id AND ${REPLACES}
      AND o.realm = '' LIMIT 1 OFFSET 0) OR ${isOwnAnswer({ ...audience, projects: [] }, 'v')})`

const bounded = (limit: number, max: number): number => Math.max(1, Math.min(max, Math.floor(limit)))

function placeOf(after: string, parts: number): readonly number[] {
  const numbers = after.split('.').map(Number)
  if (numbers.length !== parts || !numbers.every((one) => Number.isSafeInteger(one)))
    throw new SwarmError('SWARM_BAD_INPUT', 'the cursor is invalid', 'Start with the first page.')
  return numbers
}
