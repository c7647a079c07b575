import type { Database } from 'better-sqlite3'
import { facet, fused, placesOfLargest, spellingsOf, termsIn } from '../../common/index.ts'
import type { Candidate, SearchQuery } from '../../resolve/index.ts'
import { ChecksumError } from './database-file.ts'
import type { SearchVectors } from './search-vectors.ts'
import { allOf, facetToken, FOR_ONE_PROJECT, type SearchWriter, tokensOf } from './search-write.ts'

/** Limits of the port for a query. */
const TERMS_MAX = 64
const FINGERPRINTS_MAX = 64
const LIMIT_MAX = 100
/** Postings that one query may score, those of the rarest terms first. It limits the latency for any input. */
const POSTINGS_MAX = 12_000
/** Documents that are scored if a query has many more postings. BM25 takes five times as long as reading a posting. */
const SHORTLIST = 600
const SHORTLIST_POSTINGS_MIN = 5_000
/** Documents assumed for the weights of the shortlist. Counting them would take longer than the search. */
const ASSUMED_DOCUMENTS = 100_000
/** This many of the rarest terms are always used, or a query of common words would find nothing. */
const TERMS_MIN = 3
/** Documents that are scored for common terms alone, the newest. Fewer if fingerprints have filled the results. */
const RECENT_MAX = 2_000
/** Limits when a fingerprint identifies the problem, and words only order additional results. */
const WITH_FINGERPRINT = { postings: 500, terms: 1, limit: 12 }
const WORDS_ONLY = { postings: POSTINGS_MAX, terms: TERMS_MIN, limit: LIMIT_MAX }
/** Documents read per fingerprint, the newest: one shared by thousands distinguishes nothing. */
const SHARED_MAX = 256
/** The same limit when another fingerprint identifies the problem. */
const SHARED_IDENTIFIED_MAX = 32
/** A fingerprint identifies the problem when at most this many documents have it. */
const IDENTIFYING_MAX = 8

const BM25 = '-bm25(fts, 6, 2, 2, 0)'

/** Estimated postings of a word that are read for each document that has the facets. */
const POSTINGS_PER_MATCH = 16

/** `fingerprints` and `facets` are JSON lists. */
type Doc = readonly [id: number, row: number, fingerprints: string, facets: string]

type Groups = readonly (readonly string[])[]

/** Parameters of `isWanted`, as JSON lists; null excludes nothing. */
interface Filter {
  readonly except: string | null
  /** Facets of the asker's project. */
  readonly projects: string | null
}

/** Returns the SQL condition that a query does not exclude the document with this id. */
const isWanted = (id: string): string => `
  (@except IS NULL OR ${id} NOT IN (SELECT doc.id FROM json_each(@except) JOIN doc ON doc.item = value)) AND
  (@projects IS NULL OR NOT EXISTS (
    SELECT 1 FROM scoped WHERE scoped.doc = ${id} AND project NOT IN (SELECT value FROM json_each(@projects))
  ))`

interface Match extends Omit<Candidate, 'item' | 'meta'> {
  readonly id: number
  /** Greater for fingerprints that fewer documents have. */
  readonly rarity: number
}

/** Returns a function that finds the candidates for a question. `isFixed`: the documents never change. */
export function searchFinder(
  db: Database,
  writer: SearchWriter,
  vectors: SearchVectors,
  isFixed: boolean,
): (query: SearchQuery) => readonly Candidate[] {
  // With a bare parameter as its key or limit, SQLite would plan this statement again at each call.
  const sharing = db
    .prepare<[string, number, Filter], number>(
      `SELECT doc FROM fp WHERE hash = +? AND ${isWanted('fp.doc')} ORDER BY doc DESC LIMIT ? + 0`,
    )
    .pluck()
  const having = db
    .prepare<[string, Filter], string>(
      `SELECT json_group_array(rowid) FROM fts WHERE fts MATCH ? AND ${isWanted('fts.rowid')}`,
    )
    .pluck()
  // One pass over the postings scores the given documents (a JSON list) and the best others. `only` is a shortlist;
  // without its `+`, SQLite would run the search again for each document in it.
  const bestOf = db
    .prepare<[string, number, string, number, Filter & { only: string | null }], [id: number, score: number]>(
      `SELECT rowid, ${BM25} AS score FROM fts WHERE fts MATCH ? AND rowid > CAST(? AS INTEGER)
       AND (@only IS NULL OR +rowid IN (SELECT value FROM json_each(@only))) AND ${isWanted('fts.rowid')}
       ORDER BY rowid IN (SELECT value FROM json_each(?)) DESC, score DESC, rowid DESC LIMIT ? + 0`,
    )
    .raw()
  const nthNewest = db
    .prepare<[string, number], number>(
      'SELECT rowid FROM fts WHERE fts MATCH ? ORDER BY rowid DESC LIMIT 1 OFFSET ? + 0',
    )
    .pluck()
  const docsOf = db
    .prepare<[string], Doc>('SELECT doc.id, row, fingerprints, facets FROM json_each(?) JOIN doc ON doc.id = value')
    .raw()
  const wantedOf = db
    .prepare<[string, Filter], number>(`SELECT ids.value FROM json_each(?) AS ids WHERE ${isWanted('ids.value')}`)
    .pluck()
  const documents = db.prepare<[], number>('SELECT count(*) FROM doc').pluck()
  const anyScoped = db.prepare('SELECT 1 FROM scoped LIMIT 1')
  const shownOf = db.prepare<[number], Pick<Candidate, 'item' | 'meta'>>('SELECT item, meta FROM doc WHERE id = ?')

  // Unlike the table of rows, that of instances finds a word without counting its documents.
  db.exec('CREATE VIRTUAL TABLE IF NOT EXISTS temp.words USING fts5vocab(main, fts, instance)')
  const nextWord = db.prepare<[string], string>('SELECT term FROM temp.words WHERE term >= ? LIMIT 1').pluck()

  const summed = isFixed ? summingScorer(db) : undefined

  const countOfAny = (facets: readonly string[]): number => facets.reduce((sum, one) => sum + writer.countOf(one), 0)

  const filterOf = ({ except, projects }: SearchQuery): Filter => ({
    except: except ? JSON.stringify(except) : null,
    projects: projects && anyScoped.get() ? JSON.stringify(projects.map((key) => facet('project', key))) : null,
  })

  function scoresOf(
    terms: readonly string[],
    named: readonly number[],
    limit: number,
    facets: Groups,
    bounds: typeof WORDS_ONLY,
    filter: Filter,
  ): ReadonlyMap<number, number> {
    const { common, postings, rare } = rarestOf(terms, facets, bounds)
    const scores = new Map<number, number>()
    const matchOf = (groups: Groups): string => allOf([...groups, ...facets.map((group) => group.map(facetToken))])
    const score = (groups: Groups, from = 0, only: string | null = null): void => {
      const best = bestOf.all(matchOf(groups), from, JSON.stringify(named), named.length + limit, { ...filter, only })
      for (const [id, value] of best) scores.set(id, Math.max(value, scores.get(id) ?? 0))
    }
    if (summed && facets.length === 0 && !filter.except && !filter.projects)
      for (const [id, value] of summed(rare, named, limit)) scores.set(id, value)
    // If many documents are for one project, the filter leaves few to score, and a shortlist would only apply it twice.
    else if (
      rare.length > TERMS_MIN &&
      postings >= Math.max(SHORTLIST_POSTINGS_MIN, writer.countOf(FOR_ONE_PROJECT))
    ) {
      const lists = rare.map((term) => JSON.parse(having.get(matchOf([[term]]), filter) ?? '[]') as number[])
      score([rare], 0, JSON.stringify([...named, ...shortlistOf(lists)]))
    } else if (rare.length > 0) score([rare])
    // Common terms raise the documents that have a rare one too. On their own, they find only recent documents.
    if (rare.length > 0 && common.length > 0) score([rare, common])
    const recent = named.length < limit ? RECENT_MAX : SHARED_MAX
    if (common.length > 0 && scores.size < limit) score([common], nthNewest.get(matchOf([common]), recent))
    // Each of these terms was counted in some document. SQLite reads some damaged postings as empty.
    const [counted] = [...rare, ...common]
    if (counted !== undefined && scores.size === 0 && nthNewest.get(allOf([[counted]]), 0) === undefined)
      throw new ChecksumError(`no document has ${counted}, which was counted`)
    return scores
  }

  /** Returns the terms to search for: the `rare` ones fit the limit of postings; the `common` ones do not, but are needed. */
  function rarestOf(
    terms: readonly string[],
    facets: Groups,
    bounds: typeof WORDS_ONLY,
  ): { readonly rare: readonly string[]; readonly common: readonly string[]; readonly postings: number } {
    // If few documents have the facets, few postings of any word are read.
    const sizes = facets.map(countOfAny)
    const read = POSTINGS_PER_MATCH * Math.min(Infinity, ...sizes)
    if (read === 0) return { rare: [], common: [], postings: 0 }
    const tokens = [...new Set(terms.slice(0, TERMS_MAX).flatMap(tokensOf))]
    const counted = tokens
      .map((term) => ({ term, n: writer.frequencyOf(term) }))
      .filter(({ n }) => n > 0)
      .sort((a, b) => a.n - b.n)
    const rare: string[] = []
    let postings = 0
    for (const { term, n } of counted) {
      const more = Math.min(n, read)
      if (postings + more > (rare.length < bounds.terms ? POSTINGS_MAX : bounds.postings)) break
      postings += more
      rare.push(term)
    }
    // BM25 gives no weight to a term of half of all documents, but reads all its postings.
    const needed = counted
      .slice(0, bounds.terms)
      .filter(({ n }, at) => at >= rare.length && (at === 0 || 2 * n < (documents.get() ?? 0)))
    return { rare, common: needed.map(({ term }) => term), postings }
  }

  return (query) => {
    const asked = [...new Set(query.fingerprints)].slice(0, FINGERPRINTS_MAX)
    const rarities = new Map<string, number>()
    const shared = new Set<number>()
    const filter = filterOf(query)
    const newestWith = (hash: string, max: number): readonly number[] => sharing.all(hash, max, filter)
    const byFingerprint = asked.map((hash) => ({ hash, docs: newestWith(hash, SHARED_IDENTIFIED_MAX) }))
    const isIdentified = byFingerprint.some(({ docs }) => docs.length > 0 && docs.length <= IDENTIFYING_MAX)
    for (const { docs: newest, hash } of byFingerprint) {
      const isMore = !isIdentified && newest.length === SHARED_IDENTIFIED_MAX
      const docs = isMore ? newestWith(hash, SHARED_MAX) : newest
      if (docs.length > 0) rarities.set(hash, 1 / docs.length)
      for (const id of docs) shared.add(id)
    }
    const { facets = [] } = query
    const bounds = isIdentified ? WITH_FINGERPRINT : WORDS_ONLY
    const limit = Math.min(query.limit, bounds.limit)
    const spellings = spellingsOf(query.typed ?? [], (from) => nextWord.get(from))
    const scores = scoresOf([...termsIn(spellings), ...query.terms], [...shared], limit, facets, bounds, filter)
    const near = query.vector && vectors.near(query.vector)
    const ids = new Set([
      ...shared,
      ...scores.keys(),
      ...(near ? wantedOf.all(JSON.stringify(near.ids), filter) : []),
    ])
    const matches = docsOf
      .all(JSON.stringify([...ids]))
      .filter((doc) => facets.length === 0 || hasFacets(doc, facets))
      .map(([id, row, own]): Match => {
        const fingerprints = (JSON.parse(own) as string[]).filter((hash) => rarities.has(hash))
        const rarity = fingerprints.reduce((sum, hash) => sum + (rarities.get(hash) ?? 0), 0)
        const match = { id, row, fingerprints, score: scores.get(id) ?? 0, rarity }
        const meaning = near?.meaningOf(id)
        return meaning === undefined ? match : { ...match, meaning }
      })
      .sort(byFingerprintsThenScore)
    return firstOf(near ? fused(matches) : matches, limit).flatMap(({ id, rarity: _rarity, ...match }) =>
      shownOf.all(id).map((shown) => Object.assign(match, shown, spellings.size > 0 && { spellings })),
    )
  }
}

/**
 * Returns a function that scores the named documents and the best others. BM25 is a sum over the terms, so it keeps
 * each term's share in each document: most words of an error occur in other errors too.
 */
function summingScorer(db: Database) {
  const postingsOf = db.prepare<[string], number[]>(`SELECT rowid, ${BM25} FROM fts WHERE fts MATCH ?`).raw()
  const lastId = db.prepare<[], number>('SELECT max(id) FROM doc').pluck().get() ?? 0
  /** Ids and shares by turns. Only terms of the index get here, which bounds the size. */
  const shares = new Map<string, Float64Array>()
  const read = (term: string): Float64Array => Float64Array.from(postingsOf.all(allOf([[term]])).flat())
  return (
    terms: readonly string[],
    named: readonly number[],
    limit: number,
  ): readonly (readonly [number, number])[] => {
    const sums = new Float64Array(lastId + 1)
    for (const term of terms) {
      const own = shares.getOrInsertComputed(term, read)
      for (let at = 0; at < own.length; at += 2) sums[own[at] ?? 0] = (sums[own[at] ?? 0] ?? 0) + (own[at + 1] ?? 0)
    }
    const ofNamed = named.flatMap((id) => (sums[id] ? [[id, sums[id]] as const] : []))
    for (const id of named) sums[id] = 0
    const others = placesOfLargest(sums, named.length + limit - ofNamed.length)
    return [...ofNamed, ...others.map((id) => [id, sums[id] ?? 0] as const)]
  }
}

/** Returns the documents with the most and rarest terms, given those of each term. Equal ones are all kept. */
function shortlistOf(lists: readonly (readonly number[])[]): readonly number[] {
  const sums = new Map<number, number>()
  for (const ids of lists) {
    const weight = Math.log(1 + ASSUMED_DOCUMENTS / ids.length)
    for (const id of ids) sums.set(id, (sums.get(id) ?? 0) + weight)
  }
  const least = Float64Array.from(sums.values()).sort().at(-SHORTLIST) ?? 0
  return [...sums.keys()].filter((id) => (sums.get(id) ?? 0) >= least)
}

/** Share of the candidates that is reserved for the best scores. */
const BY_SCORE_SHARE = 0.1

/**
 * Returns the first matches, and always those with the best scores. Many documents may share a fingerprint, as for "No
 * module named …", while the only one about this module has another message.
 */
function firstOf(matches: readonly Match[], limit: number): readonly Match[] {
  const best = matches.toSorted((a, b) => b.score - a.score).slice(0, Math.floor(limit * BY_SCORE_SHARE))
  const kept = new Set([...new Set([...best, ...matches])].slice(0, limit))
  return matches.filter((match) => kept.has(match))
}

function hasFacets([, , , facets]: Doc, wanted: Groups): boolean {
  const own = JSON.parse(facets) as string[]
  return wanted.every((group) => group.some((one) => own.includes(one)))
}

/** Orders by number of fingerprints, their rarity, the text score, and age, so that the result is deterministic. */
function byFingerprintsThenScore(a: Match, b: Match): number {
  return b.fingerprints.length - a.fingerprints.length || b.rarity - a.rarity || b.score - a.score || b.row - a.row
}
