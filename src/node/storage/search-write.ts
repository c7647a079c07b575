import { crc32 } from 'node:zlib'
import type { Database } from 'better-sqlite3'
import { BoundedMap, facet, facetName, sha256 } from '../../common/index.ts'
import type { SearchDocument } from '../../resolve/index.ts'
import type { SearchVectors } from './search-vectors.ts'

/*
 * Encodes search terms for SQLite's tokenizer. The port splits terms at spaces only, but the tokenizer would fold
 * case and split at punctuation, so every character other than a-z and 0-9 is written as `_<hex>_`. The result is
 * also valid in a query, so no input is a syntax error.
 */

const PLAIN = /^[a-z0-9]*$/
const SPECIAL = /[^a-z0-9]/gu

/** Longer terms are data, not words. Characters, encoded. */
const TERM_CHARS_MAX = 128

const encode = (term: string): string =>
  PLAIN.test(term) ? term : term.replaceAll(SPECIAL, (char) => `_${(char.codePointAt(0) ?? 0).toString(16)}_`)

/** Returns the terms of a text as tokens, in order, with repetitions. */
export const tokensOf = (text: string): string[] =>
  text
    .split(/\s+/)
    .filter((term) => term !== '')
    .map((term) => encode(term).slice(0, TERM_CHARS_MAX))

/** Returns a facet as one token; no term starts like it, so a search for words never matches one. */
export const facetToken = (facet: string): string => `__${encode(facet)}`

/** Returns the full-text query for documents that have a token of each group. A final `*` makes a token a prefix. */
export const allOf = (groups: readonly (readonly string[])[]): string =>
  groups.map((group) => `(${group.map(quoted).join(' OR ')})`).join(' AND ')

const quoted = (token: string): string => (token.endsWith('*') ? `"${token.slice(0, -1)}"*` : `"${token}"`)

interface IndexedItem {
  readonly id: number
  readonly sum: string
  readonly fingerprints: string
  readonly terms: string
  /** A JSON list. */
  readonly facets: string
}

/**
 * Terms are counted in one of this many documents, always the same ones: the counts only separate common from rare
 * words, and counting all was half the work of indexing. Facets are counted in every document.
 */
const COUNTED_ONE_IN = 8
export const isCounted = (item: string): boolean => crc32(item) % COUNTED_ONE_IN === 0

/** A term counted in at most this many documents is looked up for its exact frequency, up to FEW_MAX. */
const RARE_COUNTED_MAX = 2
const FEW_MAX = 64
/** Frequencies cached until the next write: most words of an error occur in other errors too. */
const ESTIMATES_MAX = 4_096

export const FOR_ONE_PROJECT = facet('visibility', 'project')

/** Updates documents, fingerprints, postings and document frequencies. Runs inside a transaction. */
export function searchWriter(db: Database, vectors: SearchVectors) {
  const ofItem = db.prepare<[string], IndexedItem>(
    'SELECT id, sum, fingerprints, terms, facets FROM doc WHERE item = ?',
  )
  // Two items never arrive as the same row, but row numbers restart after a loss of knowledge.db.
  const freeId = db
    .prepare<[number, number], number>(
      'SELECT CASE WHEN EXISTS (SELECT 1 FROM doc WHERE id = ?) THEN (SELECT max(id) + 1 FROM doc) ELSE ? END',
    )
    .pluck()
  const insert = db.prepare(
    'INSERT INTO doc (row, sum, fingerprints, meta, terms, facets, item, id) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
  )
  const update = db.prepare('UPDATE doc SET row = ?, fingerprints = ?, meta = ? WHERE id = ?')
  const replace = db.prepare(
    'UPDATE doc SET row = ?, sum = ?, fingerprints = ?, meta = ?, terms = ?, facets = ? WHERE id = ?',
  )
  const remove = db.prepare('DELETE FROM doc WHERE id = ?')
  const addFingerprint = db.prepare('INSERT INTO fp VALUES (?, ?)')
  const removeFingerprint = db.prepare('DELETE FROM fp WHERE hash = ? AND doc = ?')
  const addScope = db.prepare('INSERT INTO scoped VALUES (?, ?)')
  const removeScope = db.prepare('DELETE FROM scoped WHERE doc = ?')
  const addText = db.prepare('INSERT INTO fts (rowid, problem, context, solution, facets) VALUES (?, ?, ?, ?, ?)')
  const removeText = db.prepare('DELETE FROM fts WHERE rowid = ?')
  const addFrequency = db.prepare('INSERT INTO df VALUES (?, ?) ON CONFLICT (term) DO UPDATE SET n = n + excluded.n')
  const dropTerm = db.prepare('DELETE FROM df WHERE term = ? AND n <= 0')
  const counted = db.prepare<[string], number>('SELECT n FROM df WHERE term = ?').pluck()
  const few = db
    .prepare<[string], number>(`SELECT count(*) FROM (SELECT 1 FROM fts WHERE fts MATCH ? LIMIT ${FEW_MAX})`)
    .pluck()
  const getRow = db.prepare<[], number>("SELECT value FROM state WHERE name = 'row'").pluck()
  const setRow = db.prepare("UPDATE state SET value = ? WHERE name = 'row'")
  /** Changes of document frequencies by the current call of `index`, written at its end, in the order of the table. */
  const frequencies = new Map<string, number>()
  const estimates = new BoundedMap<string, number>(ESTIMATES_MAX)

  function estimate(term: string): number {
    const count = counted.get(term) ?? 0
    const found = count > RARE_COUNTED_MAX ? count * COUNTED_ONE_IN : (few.get(`"${term}"`) ?? 0)
    estimates.set(term, found)
    return found
  }

  function countTerms(terms: readonly string[], change: number): void {
    for (const term of terms) frequencies.set(term, (frequencies.get(term) ?? 0) + change)
  }

  function uncount({ facets, terms }: IndexedItem): void {
    countTerms(terms === '' ? [] : terms.split(' '), -1)
    countTerms(JSON.parse(facets) as string[], -1)
  }

  function setFingerprints(id: number, known: IndexedItem | undefined, after: readonly string[]): void {
    const before = known ? (JSON.parse(known.fingerprints) as string[]) : []
    for (const hash of before) if (!after.includes(hash)) removeFingerprint.run(hash, id)
    for (const hash of after) if (!before.includes(hash)) addFingerprint.run(hash, id)
  }

  function put({ facets = [], fingerprints, item, meta, row, since = row, terms }: SearchDocument): void {
    const { problem, context, solution } = terms
    const sum = sha256(JSON.stringify([problem, context, solution, facets])).slice(0, 32)
    const hashes = [...new Set(fingerprints)]
    const known = ofItem.get(item)
    // An outcome changes only the metadata, and often: the postings stay.
    if (known?.sum === sum) {
      setFingerprints(known.id, known, hashes)
      update.run(row, JSON.stringify(hashes), meta, known.id)
      return
    }
    const texts = [problem, context, solution].map(tokensOf)
    const distinct = isCounted(item) ? [...new Set(texts.flat())] : []
    const fields = [row, sum, JSON.stringify(hashes), meta, distinct.join(' '), JSON.stringify(facets)] as const
    const id = known?.id ?? freeId.get(since, since) ?? since
    if (known) {
      replace.run(...fields, id)
      removeText.run(id)
      removeScope.run(id)
      uncount(known)
    } else insert.run(...fields, item, id)
    if (facets.includes(FOR_ONE_PROJECT)) addScope.run(id, facets.find((one) => facetName(one) === 'project') ?? '')
    vectors.changed(id)
    addText.run(id, ...texts.map((tokens) => tokens.join(' ')), facets.map(facetToken).join(' '))
    setFingerprints(id, known, hashes)
    countTerms(distinct, 1)
    countTerms(facets, 1)
  }

  function drop(known: IndexedItem): void {
    setFingerprints(known.id, known, [])
    removeText.run(known.id)
    removeScope.run(known.id)
    remove.run(known.id)
    vectors.dropped(known.id)
    uncount(known)
  }

  return {
    /** Returns the number of the last row up to which everything is indexed. */
    row: (): number => getRow.get() ?? 0,

    /** Number of documents with a facet, or of the counted ones with a term. */
    countOf: (term: string): number => counted.get(term) ?? 0,

    /** Estimated number of documents with the term; exact for a rare one. */
    frequencyOf: (term: string): number => estimates.get(term) ?? estimate(term),

    /** Forgets what was read in a transaction that failed. */
    abandon: (): void => estimates.clear(),

    index(documents: readonly SearchDocument[], gone: readonly string[], row: number): void {
      frequencies.clear()
      estimates.clear()
      for (const document of documents) put(document)
      for (const item of gone) for (const known of ofItem.all(item)) drop(known)
      for (const [term, change] of [...frequencies].sort(byTerm)) {
        if (change !== 0) addFrequency.run(term, change)
        if (change < 0) dropTerm.run(term)
      }
      setRow.run(row)
    },
  }
}
export type SearchWriter = ReturnType<typeof searchWriter>

/** Sorts updates by key, so that consecutive ones touch the same B-tree page. */
const byTerm = ([a]: readonly [string, number], [b]: readonly [string, number]): number => (a < b ? -1 : 1)
