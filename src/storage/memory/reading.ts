import { type RawBuilder, sql } from 'kysely'
import { SwarmError } from '../../common/index.ts'
import type { Audience, Memory, MemoryFacts, MemoryStore, MemoryVector } from '../../memory/index.ts'
import { versionOf } from './migrations.ts'
import {
  type Admit,
  askedTerms,
  IS_CURRENT,
  type MemoryDb,
  type Dialect,
  rowsOf,
  seen,
  visibleTo,
} from './dialect.ts'
import { memoryOf, type VersionRow } from './tables.ts'

/** The port's limit; pages of `walk` may be larger. */
const LIMIT_MAX = 100
const WALKED_MAX = 1000
/** Characters of a response that go into its vector. */
const EMBEDDED_CHARS = 8000

type Reads = Pick<MemoryStore, 'get' | 'history' | 'search' | 'list' | 'without' | 'walk'>

/** The read operations of the memory store. `onSkipped` gets the reason when a search ignored vectors. */
export function memoryReads(db: MemoryDb, dialect: Dialect, onSkipped: (why: unknown) => void = () => {}): Reads {
  const versionsOf = (
    questionId: string,
    audience: Audience,
    limit: number,
    rev?: number,
  ): Promise<readonly VersionRow[]> =>
    rowsOf(
      db,
      sql<VersionRow>`SELECT * FROM memory_versions WHERE question_id = ${questionId}
        AND ${visibleTo(audience)} AND rev = coalesce(${rev ?? null}, rev) ORDER BY rev DESC LIMIT ${limit}`,
    )

  /** With `hasWords`, a failed vector search (a time-out, a damaged index) is ignored. */
  const near = (
    vector: MemoryVector,
    limit: number,
    admit: Admit,
    hasWords: boolean,
  ): ReturnType<typeof dialect.near> =>
    dialect.near(vector, limit, admit).catch((thrown: unknown) => {
      if (!hasWords) throw thrown
      onSkipped(thrown)
      return []
    })

  return {
    async get(questionId, audience, rev) {
      const [row] = await versionsOf(questionId, audience, 1, rev)
      return row && memoryOf(row)
    },

    async history(questionId, audience, limit) {
      const rows = await versionsOf(questionId, audience, bounded(limit, LIMIT_MAX))
      return rows.map(memoryOf)
    },

    async search(query) {
      const limit = bounded(query.limit, LIMIT_MAX)
      const those = seen(dialect.backend, query)
      const admit: Admit = async (ids) => {
        if (ids.length === 0) return new Map()
        const query = sql<VersionRow>`SELECT * FROM memory_versions v WHERE v.id IN (${sql.join(ids)}) AND ${those}`
        return new Map((await rowsOf(db, query)).map((row) => [row.id, row]))
      }
      const hits = new Map<number, { row: VersionRow; text: number; cosine: number | null }>()
      const asked = askedTerms(query.words ?? [])
      if (asked.length > 0) {
        const found = await dialect.words(db, asked, those, limit)
        const rows = await admit(found.map(({ id }) => id))
        for (const { id, text } of found) {
          const row = rows.get(id)
          if (row) hits.set(id, { row, text, cosine: null })
        }
      }
      for (const vector of query.vectors ?? []) {
        // A zero vector is similar to nothing.
        if (!vector.values.some(Boolean) || !vector.values.every(Number.isFinite)) continue
        for (const { cosine, row, version } of await near(vector, limit, admit, asked.length > 0)) {
          const hit = hits.get(version) ?? { row, text: 0, cosine: null }
          hit.cosine = Math.max(hit.cosine ?? -1, cosine)
          hits.set(version, hit)
        }
      }
      return [...hits.values()].map(({ cosine, row, text }) => ({ memory: memoryOf(row), text, cosine }))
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
      const rows = await rowsOf(
        db,
        sql<VersionRow>`SELECT question_id, rev, visibility, question, substr(response, 1, ${EMBEDDED_CHARS}) AS response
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
const exported = (audience: Audience): RawBuilder<boolean> =>
  sql`${IS_CURRENT} AND (${visibleTo(audience, 'v')} OR v.node = ${audience.node})
    AND NOT EXISTS (SELECT 1 FROM memory_versions o WHERE o.question_id = v.question_id AND o.rev > v.rev AND o.realm = '')`

const bounded = (limit: number, max: number): number => Math.max(1, Math.min(max, Math.floor(limit)))

function placeOf(after: string, parts: number): readonly number[] {
  const numbers = after.split('.').map(Number)
  if (numbers.length !== parts || !numbers.every((one) => Number.isSafeInteger(one)))
    throw new SwarmError('SWARM_BAD_INPUT', 'the cursor is invalid', 'Start with the first page.')
  return numbers
}
