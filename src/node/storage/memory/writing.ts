import { type RawBuilder, sql } from 'kysely'
import { MEMORY_LIMITS, reach, type Visibility } from '../../../common/index.ts'
import type { Memory, MemoryDraft, MemoryStore, StoreResult } from '../../memory/index.ts'
import { IS_CURRENT, isBehindOwnAnswer, type MemoryDb, type Dialect, rowsOf, visibleTo } from './dialect.ts'
import { signsOf } from './near-index.ts'
import {
  memoryOf,
  type NewVersion,
  realmOf,
  realmsOfWriter,
  rowOfDraft,
  rowOfVersion,
  type VersionRow,
} from './tables.ts'

/** Determines the newest versions of these questions, one per realm. Only the newest have vectors. */
async function updateNewest(db: MemoryDb, questions: readonly string[]): Promise<void> {
  const those = sql`v.question_id IN (${sql.join(questions)})`
  const later = sql`EXISTS (SELECT 1 FROM memory_versions o WHERE o.question_id = v.question_id
    AND o.realm = v.realm AND o.rev > v.rev)`
  const superseded = await idsOf(
    db,
    sql`SELECT v.id FROM memory_versions v WHERE ${those} AND v.newest = 1 AND ${later}`,
  )
  if (superseded.length > 0) {
    await sql`UPDATE memory_versions SET newest = 0 WHERE id IN (${sql.join(superseded)})`.execute(db)
    await sql`DELETE FROM memory_vectors WHERE version IN (${sql.join(superseded)})`.execute(db)
  }
  await sql`UPDATE memory_versions AS v SET newest = 1 WHERE ${those} AND v.newest = 0 AND NOT ${later}`.execute(db)
}

const idsOf = async (db: MemoryDb, query: RawBuilder<unknown>): Promise<readonly number[]> =>
  (await rowsOf(db, query as RawBuilder<{ id: number }>)).map(({ id }) => id)

/** Ids in one statement; SQLite accepts 32,766 parameters. */
const IDS_MAX = 10_000

/** Deletes versions with their words. A foreign key deletes their vectors. */
async function deleteVersions(db: MemoryDb, dialect: Dialect, all: readonly number[]): Promise<void> {
  for (let at = 0; at < all.length; at += IDS_MAX) {
    const ids = all.slice(at, at + IDS_MAX)
    await dialect.dropWords(db, ids)
    await sql`DELETE FROM memory_versions WHERE id IN (${sql.join(ids)})`.execute(db)
  }
}

/** Replaces each newest version by a tombstone; its texts, vectors and earlier versions are deleted. */
async function forgetHeads(db: MemoryDb, dialect: Dialect, heads: readonly number[], at: number): Promise<void> {
  if (heads.length === 0) return
  const older = await idsOf(
    db,
    sql`SELECT v.id FROM memory_versions v JOIN memory_versions h ON h.question_id = v.question_id AND h.realm = v.realm
      WHERE h.id IN (${sql.join(heads)}) AND v.newest = 0`,
  )
  await deleteVersions(db, dialect, older)
  await dialect.dropWords(db, heads)
  await sql`DELETE FROM memory_vectors WHERE version IN (${sql.join(heads)})`.execute(db)
  await sql`UPDATE memory_versions SET forgotten = 1, pinned = 0, question = '', response = '', context = NULL, tags = '[]',
    model = NULL, tokens = NULL, agent = NULL, content = '', updated = ${at} WHERE id IN (${sql.join(heads)})`.execute(
    db,
  )
}

/** The port's limit of memories deleted by one call. */
const PRUNED_MAX = 1000

/** Longest delay of a draft that was neither queued nor imported. A version that is further ahead has a wrong date. */
const DELAY_MS_MAX = 60_000

type Version = Omit<VersionRow, 'question' | 'response'>

const isAnswer = ({ forgotten, source }: Version): boolean => forgotten === 0 && source !== 'request'

/** Returns the version that a draft follows. `known` are those that its writer sees, newest first. */
function headFor(draft: MemoryDraft, row: NewVersion, known: readonly Version[]): Version | undefined {
  // The writer's own answer, or that of its project, is not replaced by versions of outsiders (`isOwnAnswer`).
  const own = known.find(({ node }) => node === row.node)
  if (draft.visibility === 'private' && own?.realm === row.realm && isAnswer(own)) return own
  const inside = known.find(({ project, realm }) => realm !== '' || project === null || project === row.project)
  return inside?.visibility === 'project' && isAnswer(inside) ? inside : known[0]
}

/** Returns the version that makes a draft needless: an equal head, or for a late draft any equal one or the deletion. */
function repeatedBy(
  draft: MemoryDraft,
  row: NewVersion,
  head: Version,
  known: readonly Version[],
): Version | undefined {
  const delayMsMax = draft.waited || draft.answered !== undefined ? Infinity : DELAY_MS_MAX
  const isLate = draft.at <= head.updated && head.updated - draft.at < delayMsMax
  if (head.forgotten === 1) return isLate ? head : undefined
  return known.find(({ content, rev }) => content === row.content && (rev === head.rev || isLate))
}

type Writes = Pick<MemoryStore, 'put' | 'pin' | 'forget' | 'erase' | 'prune' | 'keepVectors' | 'dropSpace' | 'take'>

/** The write operations of the memory store; for SQLite the caller holds the transaction. */
export function memoryWrites(db: MemoryDb, dialect: Dialect): Writes {
  /** Stores an answer to an existing question. An import replaces nothing newer. */
  async function putAgain(
    within: MemoryDb,
    draft: MemoryDraft,
    row: NewVersion,
    realms: readonly string[],
  ): Promise<StoreResult> {
    const all = await rowsOf(
      within,
      sql<Version>`
        SELECT id, rev, realm, visibility, project, newest, content, forgotten, pinned, created, updated, source, node
        FROM memory_versions WHERE question_id = ${row.question_id} ORDER BY rev DESC`,
    )
    // An automatically remembered answer must not hide one that a user stored, even in a realm its writer cannot see.
    const stored = all.find((one) => one.newest === 1 && isAnswer(one))
    if (stored && draft.source === 'request')
      return realms.includes(stored.realm)
        ? unchanged(within, stored.id)
        : { memory: memoryOf(row), is: 'kept', duplicateOf: null }
    const known = all.filter(({ realm }) => realms.includes(realm))
    const head = headFor(draft, row, known)
    const isLive = head?.forgotten === 0
    const isOther = head !== undefined && (!isLive || head.content !== row.content)
    const isOlder = isOther && draft.answered !== undefined && (draft.answered ?? 0) <= head.updated
    if (isOlder) return unchanged(within, head.id)
    const same = head && repeatedBy(draft, row, head, known)
    if (same) return { memory: await widen(within, same.id, draft), is: 'same', duplicateOf: null }
    const version: NewVersion = {
      ...row,
      rev: (all[0]?.rev ?? 0) + 1,
      newest: 0,
      pinned: isLive && head.pinned === 1 ? 1 : row.pinned,
      created: isLive ? head.created : draft.at,
    }
    const inserted = await dialect.insert(within, version, realms, false)
    // The highest `rev` is the newest version, so answers given while this one was queued are stored again after it.
    const later = all.filter(
      (one) => draft.waited && one.newest === 1 && one.forgotten === 0 && one.updated > draft.at,
    )
    for (const [at, { id }] of later.toReversed().entries())
      await dialect.insert(
        within,
        { ...(await rowWith(within, id)), rev: version.rev + 1 + at, newest: 0 },
        [],
        false,
      )
    await updateNewest(within, [row.question_id])
    return { memory: memoryOf(version), is: isLive ? 'revised' : 'created', duplicateOf: inserted?.twin ?? null }
  }

  return {
    async put(draft) {
      const row = rowOfDraft(draft)
      const realms = realmsOfWriter(draft)
      const inserted = await dialect.insert(db, row, realms, true)
      if (inserted) return { memory: memoryOf(row), is: 'created', duplicateOf: inserted.twin }
      return dialect.withLocks([row.question_id], (within) => putAgain(within, draft, row, realms))
    },

    async pin(questionId, audience, pinned) {
      const { numAffectedRows = 0n } = await sql`UPDATE memory_versions SET pinned = ${Number(pinned)}
        WHERE question_id = ${questionId} AND ${visibleTo(audience)} AND ${IS_CURRENT}`.execute(db)
      return numAffectedRows > 0n
    },

    forget: (questionId, audience, at) =>
      dialect.withLocks([questionId], async (within) => {
        const heads = await idsOf(
          within,
          sql`SELECT id FROM memory_versions v WHERE ${IS_CURRENT} AND question_id = ${questionId}
            AND ${visibleTo(audience, 'v')} AND NOT ${isBehindOwnAnswer(audience)}`,
        )
        await forgetHeads(within, dialect, heads, at)
        return heads.length > 0
      }),

    async erase(items, at) {
      // A remembered answer has the id of its item in parentheses.
      const names = items.map((item) => sql`response LIKE ${`%(${item})%`}`)
      const those = sql`FROM memory_versions WHERE source = 'request' AND (${sql.join(names, sql` OR `)})`
      const found = await rowsOf(db, sql<VersionRow>`SELECT DISTINCT question_id ${those}`)
      if (found.length === 0) return
      const questions = found.map((one) => one.question_id)
      await dialect.withLocks(questions, async (within) => {
        await deleteVersions(within, dialect, await idsOf(within, sql`SELECT id ${those} AND newest = 0`))
        await forgetHeads(within, dialect, await idsOf(within, sql`SELECT id ${those}`), at)
      })
    },

    async prune({ ageMsMax, authors, countMax }, now) {
      const those = authors ? sql`${IS_CURRENT} AND node IN (${sql.join(authors)})` : IS_CURRENT
      const [{ count } = { count: 0 }] = await rowsOf(
        db,
        sql<{ count: number }>`SELECT count(*) AS count FROM memory_versions WHERE ${those}`,
      )
      const beyond = Math.min(Math.max(0, count - countMax), PRUNED_MAX)
      const oldest = await rowsOf(
        db,
        sql<VersionRow>`SELECT id, question_id, updated FROM memory_versions WHERE ${those} AND pinned = 0
          ORDER BY updated, id LIMIT ${PRUNED_MAX}`,
      )
      const old = oldest.filter(({ updated }, at) => at < beyond || (ageMsMax !== null && updated < now - ageMsMax))
      if (old.length === 0) return 0
      const ids = old.map(({ id }) => id)
      return dialect.withLocks([...new Set(old.map((one) => one.question_id))], async (within) => {
        // A memory may have been stored or pinned meanwhile.
        const still = await idsOf(
          within,
          sql`SELECT id FROM memory_versions WHERE ${IS_CURRENT} AND id IN (${sql.join(ids)}) AND pinned = 0`,
        )
        await forgetHeads(within, dialect, still, now)
        return still.length
      })
    },

    async keepVectors(space, vectors) {
      const questions = [...new Set(vectors.map(({ questionId }) => questionId))]
      if (questions.length === 0) return
      await dialect.withLocks(questions, async (within) => {
        const newest = await rowsOf(
          within,
          sql<VersionRow>`SELECT id, question_id, rev FROM memory_versions
            WHERE ${IS_CURRENT} AND question_id IN (${sql.join(questions)})`,
        )
        const idOf = new Map(newest.map(({ id, question_id, rev }) => [JSON.stringify([question_id, rev]), id]))
        const rows = new Map(
          vectors.flatMap(({ questionId, rev, values }) => {
            const version = idOf.get(JSON.stringify([questionId, rev]))
            return version === undefined || values.length === 0 ? [] : [[version, finite(values)] as const]
          }),
        )
        if (rows.size === 0) return
        // Inserts a new row instead of changing the old one, because readers follow the row numbers.
        const versions = [...rows.keys()]
        await sql`DELETE FROM memory_vectors WHERE version IN (${sql.join(versions)}) AND space = ${space}`.execute(
          within,
        )
        const given = [...rows].map(([version, values]) => {
          const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength)
          return sql`(${version}, ${space}, ${bytes}, ${signsOf(values)})`
        })
        const kept = await rowsOf(
          within,
          sql<{ id: number; version: number }>`
            INSERT INTO memory_vectors (version, space, vals, signs) VALUES ${sql.join(given)} RETURNING id, version`,
        )
        await dialect.keptVectors(
          within,
          space,
          kept.map(({ id, version }) => ({ id, values: rows.get(version) as Float32Array })),
        )
      })
    },

    async dropSpace(space) {
      await sql`DELETE FROM memory_vectors WHERE space = ${space}`.execute(db)
      await dialect.droppedSpace(db, space)
    },

    async take(versions) {
      const questions = [...new Set(versions.map(({ questionId }) => questionId))]
      if (questions.length === 0) return 0
      return dialect.withLocks(questions, async (within) => {
        const gone = await rowsOf(
          within,
          sql<VersionRow>`SELECT question_id, realm, rev FROM memory_versions
            WHERE question_id IN (${sql.join(questions)}) AND forgotten = 1`,
        )
        const until = new Map(gone.map(({ question_id, realm, rev }) => [JSON.stringify([question_id, realm]), rev]))
        // A memory that was deleted here stays deleted.
        const rows = versions
          .map(rowOfVersion)
          .filter((row) => row.rev > (until.get(JSON.stringify([row.question_id, row.realm])) ?? 0))
        const taken = await dialect.insertAll(within, rows)
        await updateNewest(within, questions)
        await dropForgotten(within, dialect, questions)
        return taken
      })
    },
  }
}

const rowWith = async (db: MemoryDb, id: number): Promise<VersionRow> =>
  (await rowsOf(db, sql<VersionRow>`SELECT * FROM memory_versions WHERE id = ${id}`))[0] as VersionRow

const unchanged = async (db: MemoryDb, id: number): Promise<StoreResult> => ({
  memory: memoryOf(await rowWith(db, id)),
  is: 'kept',
  duplicateOf: null,
})

/** Adopts a wider visibility and additional tags; never narrows. */
async function widen(db: MemoryDb, id: number, draft: MemoryDraft): Promise<Memory> {
  const row = await rowWith(db, id)
  const wider = row.forgotten === 1 ? undefined : widened(row, draft)
  if (wider === undefined) return memoryOf(row)
  const { project, realm, tags, visibility } = wider
  // Clears `newest` first, so that two rows never have it at once.
  await sql`UPDATE memory_versions SET visibility = ${visibility}, project = ${project}, realm = ${realm}, tags = ${tags},
    newest = 0 WHERE id = ${id}`.execute(db)
  await updateNewest(db, [row.question_id])
  return memoryOf({ ...row, ...wider })
}

/** Deletes versions older than an imported deletion. */
async function dropForgotten(db: MemoryDb, dialect: Dialect, questions: readonly string[]): Promise<void> {
  const ids = await idsOf(
    db,
    sql`SELECT v.id FROM memory_versions v WHERE v.question_id IN (${sql.join(questions)}) AND v.newest = 0
      AND EXISTS (SELECT 1 FROM memory_versions h WHERE h.question_id = v.question_id
        AND h.realm = v.realm AND h.newest = 1 AND h.forgotten = 1)`,
  )
  await deleteVersions(db, dialect, ids)
}

/** Replaces non-finite values by 0, so that a faulty model is not asked again forever. */
const finite = (values: Float32Array): Float32Array => values.map((value) => (Number.isFinite(value) ? value : 0))

function widened(
  row: VersionRow,
  draft: MemoryDraft,
): Pick<VersionRow, 'visibility' | 'project' | 'realm' | 'tags'> | undefined {
  const old = JSON.parse(row.tags) as readonly string[]
  const tags = [...new Set([...old, ...(draft.tags ?? [])])].slice(0, MEMORY_LIMITS.tags)
  const isWider = reach(draft.visibility) > reach(row.visibility)
  if (!isWider && tags.length === old.length) return undefined
  const visibility = isWider ? draft.visibility : (row.visibility as Visibility)
  const project = isWider && visibility === 'project' ? draft.project : row.project
  const realm = isWider ? realmOf({ node: row.node, project, visibility }) : row.realm
  return { visibility, project, realm, tags: JSON.stringify(tags) }
}
