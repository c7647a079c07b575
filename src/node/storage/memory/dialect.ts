import { type Kysely, type RawBuilder, sql } from 'kysely'
import { terms, withBigrams } from '../../../common/index.ts'
import type { MemoryAudience, MemoryFilter, MemoryVector } from '../../memory/index.ts'
import { type Backend, COLUMNS, type NewVersion, realmsOf, type VersionRow } from './tables.ts'

export type MemoryDb = Kysely<unknown>

/** Indexed words per memory; further words are not searchable. */
const TERMS_MAX = 4000
/** Words of one question. */
const ASKED_TERMS_MAX = 64

/** Matches that one search by words ranks, the newest: about 10 ms. */
export const RANKED_MAX = 4000

/** A version with its similarity. */
export interface NearVersion {
  readonly version: number
  readonly cosine: number
}

/** A version that may be shown to the caller. */
export interface NearHit extends NearVersion {
  readonly row: VersionRow
}

/** A version with its rank by words; greater is better. */
export interface WordHit {
  readonly id: number
  readonly text: number
  /** Number of matches that were ranked. */
  readonly ranked: number
}

/** A search by words. */
export interface WordQuery {
  readonly asked: readonly string[]
  /** A match must have a word of each of these groups. */
  readonly required: readonly (readonly string[])[]
  readonly seen: RawBuilder<boolean>
  readonly limit: number
}

export interface ValueRow {
  readonly id: number
  readonly version: number
  readonly vals: Uint8Array
}

/** The versions that may be shown to the caller. */
export interface Visible {
  /** Returns those among these. */
  among(ids: readonly number[]): Promise<ReadonlyMap<number, VersionRow>>
  /** Returns the vectors of all of them; undefined if they are too many. */
  vectors(space: string): Promise<readonly ValueRow[] | undefined>
}

export interface KeptVector {
  readonly id: number
  readonly values: Float32Array
}

export interface Inserted {
  readonly id: number
  /** Another question with the same content that the writer may see. */
  readonly twin: string | null
}

/** The operations that differ between SQLite and PostgreSQL. */
export interface Dialect {
  readonly backend: Backend
  /** Runs `run` in a transaction that holds locks on these questions. */
  withLocks<T>(questions: readonly string[], run: (db: MemoryDb) => Promise<T>): Promise<T>
  /** Inserts a version and indexes its words. Returns undefined if it exists or, with `ifNew`, if the question does. */
  insert(db: MemoryDb, row: NewVersion, realms: readonly string[], ifNew: boolean): Promise<Inserted | undefined>
  /** Inserts versions in their order, in one round trip to a server. Returns how many did not exist. */
  insertAll(db: MemoryDb, rows: readonly NewVersion[]): Promise<number>
  /** Removes the words of deleted versions. */
  dropWords(db: MemoryDb, ids: readonly number[]): Promise<void>
  /** Returns the best of the newest RANKED_MAX matches, best first. */
  words(db: MemoryDb, query: WordQuery): Promise<readonly WordHit[]>
  /** Selects one row for each version that has a word. */
  having(term: string): RawBuilder<unknown>
  /** Searches by vector; best first, and only visible versions. */
  near(vector: MemoryVector, limit: number, visible: Visible): Promise<readonly NearHit[]>
  /** Called after writing vectors, in the same transaction. */
  keptVectors(db: MemoryDb, space: string, kept: readonly KeptVector[]): Promise<void>
  droppedSpace(db: MemoryDb, space: string): Promise<void>
}

/** The newest versions that are not deleted. */
export const IS_CURRENT = sql`newest = 1 AND forgotten = 0`

/** Runs a query, and returns its rows. */
export const rowsOf = async <Row>(db: MemoryDb, query: RawBuilder<Row>): Promise<readonly Row[]> =>
  (await query.execute(db)).rows

/** Returns the terms of a text, and its pairs of Chinese or Japanese characters. */
function termsIn(text: string): readonly string[] {
  const paired = withBigrams(text, true)
  return [...terms(text, TERMS_MAX), ...(paired === text ? [] : terms(paired, TERMS_MAX))]
}

/** Returns the words that a memory is found by. */
export const termsOf = ({ question, response, tags }: NewVersion): readonly string[] =>
  [...new Set([question, ...(JSON.parse(tags) as readonly string[]), response].flatMap(termsIn))].slice(0, TERMS_MAX)

export const askedTerms = (words: readonly string[]): readonly string[] =>
  [...new Set(words.flatMap((word) => terms(word, ASKED_TERMS_MAX)))].slice(0, ASKED_TERMS_MAX)

/** The versions that an audience may see. `table`: name or alias of the table. */
export function visibleTo(audience: MemoryAudience, table = 'memory_versions'): RawBuilder<boolean> {
  const of = sql.raw(table)
  const own = audience.onlyOwn ? sql`AND (${of}.realm = '' OR ${of}.node = ${audience.node})` : sql``
  return sql`${of}.realm IN (${sql.join(realmsOf(audience))}) ${own}`
}

/**
 * Selects a version that a caller stored, and that later ones of outsiders do not replace: a private one whatever other
 * nodes store, and a project's whatever other projects store for the swarm. `table`: name or alias of the table.
 */
export function isOwnAnswer(audience: MemoryAudience, table = 'memory_versions'): RawBuilder<boolean> {
  const of = sql.raw(table)
  const own = sql.join([audience.node, ...(audience.formerNodes ?? [])])
  const projects = sql.join([sql`${of}.project`, ...audience.projects])
  const isInsider = sql`CASE ${of}.visibility WHEN 'private' THEN l.node IN (${own})
    ELSE l.realm <> '' OR l.project IS NULL OR l.project IN (${projects}) END`
  return sql`(${of}.visibility <> 'swarm' AND ${of}.newest = 1 AND ${of}.forgotten = 0 AND ${of}.source <> 'request'
    AND NOT EXISTS (SELECT 1 FROM memory_versions l WHERE l.question_id = ${of}.question_id AND l.rev > ${of}.rev
      AND ${isInsider} AND ${visibleTo(audience, 'l')} LIMIT 1 OFFSET 0))`
}

/** Selects versions `o` that replace version `v`. A deletion replaces only versions of its own memory, which share `created`. */
export const REPLACES = sql`o.rev > v.rev AND (o.forgotten = 0 OR o.created = v.created)`

/**
 * Selects versions `v` whose question has a newest visible version `o` that meets a condition. With OFFSET, PostgreSQL
 * looks up each question; without statistics, as after an import, its join reads all for each.
 */
const hasOther = (audience: MemoryAudience, condition: RawBuilder<unknown>): RawBuilder<boolean> =>
  sql`EXISTS (SELECT 1 FROM memory_versions o WHERE o.question_id = v.question_id
    AND o.newest = 1 AND ${visibleTo(audience, 'o')} AND ${condition} LIMIT 1 OFFSET 0)`

/** Selects versions `v` that an earlier own answer hides. Most questions have one version, and need no look-up. */
export const isBehindOwnAnswer = (audience: MemoryAudience): RawBuilder<boolean> =>
  sql`(v.rev > 1 AND ${hasOther(audience, sql`o.rev < v.rev AND ${isOwnAnswer(audience, 'o')}`)})`

/** Selects the current version of each question for an audience, unless it is deleted. The table's alias is `v`. */
export function seen(backend: Backend, filter: Omit<MemoryFilter, 'limit'>): RawBuilder<boolean> {
  const parts = [
    sql`v.newest = 1 AND v.forgotten = 0 AND ${visibleTo(filter, 'v')}`,
    sql`(NOT ${hasOther(filter, REPLACES)} OR ${isOwnAnswer(filter, 'v')})`,
    sql`NOT ${isBehindOwnAnswer(filter)}`,
  ]
  if (filter.only) parts.push(sql`v.project IN (${sql.join(filter.only)})`)
  if (filter.tag !== undefined) {
    // With a comma for its `[`, every tag in the JSON list starts with `,"`; the text between two tags does not.
    const find = sql.raw(backend === 'sqlite' ? 'instr' : 'strpos')
    // Case does not matter. SQL's lower() knows only ASCII in SQLite, and depends on the locale in PostgreSQL.
    const capitals = new Set(`${filter.tag}${filter.tag.toUpperCase()}`.match(/\p{Lu}/gu))
    const lower = (text: RawBuilder<unknown>): RawBuilder<unknown> =>
      [...capitals].reduce((inner, one) => sql`replace(${inner}, ${one}, ${one.toLowerCase()})`, text)
    const wanted = sql`${`,${JSON.stringify(filter.tag)}`}`
    parts.push(sql`${find}(${lower(sql`',' || substr(v.tags, 2)`)}, ${lower(wanted)}) > 0`)
  }
  return sql<boolean>`(${sql.join(parts, sql` AND `)})`
}

const NAMES = Object.keys(COLUMNS) as readonly (keyof NewVersion)[]

/** The start of a statement that inserts versions. */
export const insertInto = (backend: Backend): RawBuilder<unknown> =>
  sql.raw(`INSERT INTO memory_versions (${NAMES.join(', ')}${backend === 'sqlite' ? '' : ', terms'})`)

/** The values of a version for `insertInto`; for PostgreSQL with the words of its index. */
export function valuesOf(backend: Backend, row: NewVersion): RawBuilder<unknown> {
  if (backend === 'sqlite') return sql.join(NAMES.map((column) => row[column]))
  const values = NAMES.map((column) => sql`${row[column]}::${sql.raw(COLUMNS[column].replace('?', ''))}`)
  return sql`${sql.join(values)}, array_to_tsvector(${row.forgotten === 1 ? [] : termsOf(row)}::text[])`
}

/**
 * Inserts a version, and names another question with the same content that the writer may see. Most stored memories are
 * new and need only this statement.
 */
export function insertion(
  backend: Backend,
  row: NewVersion,
  realms: readonly string[],
  ifNew: boolean,
): RawBuilder<Inserted> {
  return sql`${insertInto(backend)} SELECT ${valuesOf(backend, row)}
    WHERE ${
      ifNew ? sql`NOT EXISTS (SELECT 1 FROM memory_versions WHERE question_id = ${row.question_id})` : sql`true`
    }
    ON CONFLICT DO NOTHING RETURNING id, (SELECT t.question_id FROM memory_versions t
      WHERE t.newest = 1 AND t.forgotten = 0 AND t.question_id <> ${row.question_id} AND t.content = ${row.content}
      AND t.realm IN (${sql.join(realms.length > 0 ? realms : [''])}) ORDER BY t.id LIMIT 1) AS twin`
}
