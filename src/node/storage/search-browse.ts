import type { Database } from 'better-sqlite3'
import { facetName, formsOf, isPrefix, type ItemId, RecentMap } from '../../common/index.ts'
import type { BrowseHit, BrowsePage, BrowseQuery } from '../../resolve/index.ts'
import { allOf, facetToken, type SearchWriter, tokensOf } from './search-write.ts'

/** Limits of the port. */
const LIMIT_MAX = 1000
const WORDS_MAX = 64
const WINDOW_MAX = 20_000
const KNOWN_MAX = 200

/** Ranked windows that are cached. */
const WINDOWS_MAX = 32

/** Up to WINDOW_MAX matches, ranked together. */
interface RankedWindow {
  /** `w<last indexed row>-<number>`. After a restart, another search may get the same key. */
  readonly key: string
  readonly words: string
  /** Document ids in display order. They are row numbers, which exceed 32 bits after a repair. */
  readonly ids: Float64Array
  /** The next window has ids below this one; null at the end. */
  readonly below: number | null
}

interface Ranked {
  readonly id: number
  readonly score: number
}

/** Returns a function that lists items by facets and words. No database cursor outlives its call. */
export function searchBrowser(db: Database, writer: SearchWriter): (query: BrowseQuery) => BrowsePage {
  const newest = db
    .prepare<[number, number], number>('SELECT id FROM doc WHERE id < ? ORDER BY id DESC LIMIT ?')
    .pluck()
  // FTS5 starts at a bound only if it is an integer, and numbers are bound as floats. Each page would read all before it.
  const matching = db
    .prepare<[string, number, number], number>(
      'SELECT rowid FROM fts WHERE fts MATCH ? AND rowid < CAST(? AS INTEGER) ORDER BY rowid DESC LIMIT ?',
    )
    .pluck()
  const ranked = db.prepare<[string, number, number], Ranked>(
    `SELECT rowid AS id, -bm25(fts, 6, 2, 1, 0) AS score FROM fts
     WHERE fts MATCH ? AND rowid < CAST(? AS INTEGER) ORDER BY rowid DESC LIMIT ?`,
  )
  const itemOf = db.prepare<[number], ItemId>('SELECT item FROM doc WHERE id = ?').pluck()
  const documentOf = db.prepare<[ItemId], number>('SELECT id FROM doc WHERE item = ?').pluck()
  const counted = db
    .prepare<[string, string, number], string>('SELECT term FROM df WHERE term >= ? AND term < ? LIMIT ?')
    .pluck()
  const windows = new RecentMap<string, RankedWindow>(WINDOWS_MAX)
  let windowCount = 0

  function list(query: BrowseQuery, limit: number): BrowsePage {
    const before = query.after === undefined ? Number.MAX_SAFE_INTEGER : Number(query.after)
    const match = matchOf(query)
    const ids = match === '' ? newest.all(before, limit) : matching.all(match, before, limit)
    return { hits: hitsOf(ids, String), next: ids.length < limit ? null : String(ids.at(-1)) }
  }

  /** Pages through a ranking while the index changes: its order is cached, and a cursor is `<key>.<offset>`. */
  function walk(query: BrowseQuery, limit: number): BrowsePage {
    if (query.after === undefined) return pageOf(rankBelow(query, Number.MAX_SAFE_INTEGER), 0, limit)
    const [key = '', offset = ''] = query.after.split('.')
    const window = windows.get(key)
    if (window?.words !== query.words.join(' ') || !/^\d{1,9}$/.test(offset))
      return { hits: [], next: null, lost: true }
    const from = Number(offset)
    if (from < window.ids.length || window.below === null) return pageOf(window, from, limit)
    return pageOf(rankBelow(query, window.below), 0, limit)
  }

  function pageOf({ below, ids, key }: RankedWindow, from: number, limit: number): BrowsePage {
    const cut = [...ids.subarray(from, from + limit)]
    const end = from + cut.length
    const next = end < ids.length || below !== null ? `${key}.${end}` : null
    return { hits: hitsOf(cut, (_, at) => `${key}.${from + at + 1}`), next }
  }

  /** Ranks only the newest matches, so that the cost of a query is limited for any word. */
  function rankBelow(query: BrowseQuery, below: number): RankedWindow {
    const found = ranked.all(matchOf(query), below, WINDOW_MAX)
    const rest = found.length === WINDOW_MAX ? (found.at(-1)?.id ?? null) : null
    const first = firstOf(query)
    const others = found
      .sort((a, b) => b.score - a.score || b.id - a.id)
      .flatMap(({ id }) => (id === first ? [] : id))
    const ids = Float64Array.from(first !== undefined && query.after === undefined ? [first, ...others] : others)
    const key = `w${writer.row()}-${++windowCount}`
    const window = { key, words: query.words.join(' '), ids, below: rest }
    windows.set(key, window)
    return window
  }

  /** Returns the document of the item that a query wants first, if it has the facets. */
  function firstOf({ facets, first }: BrowseQuery): number | undefined {
    const id = first && documentOf.get(first)
    if (id === undefined || facets.length === 0) return id
    return matching.get(matchOf({ facets, words: [] }), id + 1, 1) === id ? id : undefined
  }

  const hitsOf = (ids: readonly number[], placeOf: (id: number, at: number) => string): readonly BrowseHit[] =>
    ids.flatMap((id, at) => itemOf.all(id).map((item) => ({ item, place: placeOf(id, at) })))

  const unknownIn = (groups: BrowseQuery['facets']): NonNullable<BrowsePage['unknown']> =>
    groups
      .filter((group) => group.every((one) => writer.countOf(one) <= 0))
      .map((facets) => ({ facets, known: [...new Set(facets.map(facetName))].flatMap(knownOf) }))

  function knownOf(name: string): readonly string[] {
    // `;` follows `:`, so the range contains everything that starts with the name and a colon.
    return counted.all(`${name}:`, `${name};`, KNOWN_MAX).sort()
  }

  return (query) => {
    const limit = Math.min(query.limit, LIMIT_MAX)
    const page = query.words.length === 0 ? list(query, limit) : walk(query, limit)
    const unknown = query.after === undefined ? unknownIn(query.facets) : []
    return unknown.length > 0 ? { ...page, unknown } : page
  }
}

function matchOf({ facets, isLoose, words }: Pick<BrowseQuery, 'facets' | 'isLoose' | 'words'>): string {
  const terms = words.slice(0, WORDS_MAX)
  const groups = isLoose ? terms.map(looseTokens) : terms.flatMap(tokensOf).map((token) => [token])
  return allOf([...facets.map((group) => group.map(facetToken)), ...groups])
}

/** Returns the tokens that match a word. The word itself matches two of them, which ranks it above longer words. */
const looseTokens = (word: string): readonly string[] => [
  ...formsOf(word).flatMap(tokensOf),
  ...(isPrefix(word) ? tokensOf(word).map((token) => `${token}*`) : []),
]
