import type { Done, ItemId, Spellings } from '../../common/index.ts'
import type { Embedding } from './embedder.ts'

/** An item as the search index stores it. Terms have letters and digits only; the index splits them at spaces. */
export interface SearchDocument {
  readonly item: ItemId
  /** The row of the revision this was made from (`StoredRevision.row`). */
  readonly row: number
  /** At several levels, each `<version>:<level>:<hash>`, e.g. `f2:template:9f2c11ab03d77e01`. At most 96. */
  readonly fingerprints: readonly string[]
  readonly terms: {
    /** Terms of the error itself: message, code, type. Weigh most. */
    readonly problem: string
    /** Terms of the lines around it, the title and the tags. */
    readonly context: string
    /** Terms of the solution. Weigh least. */
    readonly solution: string
  }
  /** For the ranking only: opaque JSON text that comes back with each candidate. At most 16 KiB. */
  readonly meta: string
  /** Values to filter by, each `<name>:<value>`, see `facets.ts`. Default: none. */
  readonly facets?: readonly string[]
  /** The row at which the item first arrived, which sets a new item's position in listings. Default: `row`. */
  readonly since?: number
}

export interface SearchQuery {
  readonly fingerprints: readonly string[]
  /** Distinct terms, the most important first; the index searches for the rarest of them. At most 64. */
  readonly terms: readonly string[]
  /** Words that a person typed. For those that the index lacks, it searches for other spellings. */
  readonly typed?: readonly string[] | undefined
  /** Candidates wanted: 1 to 100. */
  readonly limit: number
  /** Items that are no candidates. */
  readonly except?: readonly ItemId[]
  /** Keys of the asker's project. If given, items that are only for other projects are no candidates. */
  readonly projects?: readonly string[]
  /** A candidate must have at least one facet of each group. Default: no filter. */
  readonly facets?: readonly (readonly string[])[]
  /** Items with a vector of the same space that lie near it are candidates too. */
  readonly vector?: Embedding
}

export interface Candidate {
  readonly item: ItemId
  readonly row: number
  /** Which of the query's fingerprints the item has. */
  readonly fingerprints: readonly string[]
  /** BM25 of the terms, greater is better; 0 when only a fingerprint matched. */
  readonly score: number
  readonly meta: string
  /**
   * How far its vector's similarity stands out, 0 to 1; absent unless item and query have vectors of the same space.
   */
  readonly meaning?: number
  /** The spellings that were searched for, the same for all candidates; absent if there are none. */
  readonly spellings?: Spellings
}

/** A document without a vector of the current model. */
export interface UnembeddedDocument {
  readonly item: ItemId
  readonly row: number
}

/** Documents that still need a vector, and the progress of embedding. */
export interface UnembeddedPage {
  /** The newest first. */
  readonly documents: readonly UnembeddedDocument[]
  /** Number of documents without a vector of the space, not counting those without text. */
  readonly left: number
  /** Number of documents that can be found by their vector. */
  readonly has: number
}

/** A listing of items by facets and words. */
export interface BrowseQuery {
  /** An item must have at least one facet of each group. */
  readonly facets: readonly (readonly string[])[]
  /** Terms that an item must all have; may be empty. At most 64. */
  readonly words: readonly string[]
  /** True if other forms of a word count too, and words that start with it; the word itself ranks higher. */
  readonly isLoose?: boolean
  /** An item that comes before those with the words, if it has the facets. */
  readonly first?: ItemId | undefined
  /** The `place` of the last hit of the previous page. */
  readonly after?: string
  /** 1 to 1,000. */
  readonly limit: number
}

export interface BrowseHit {
  readonly item: ItemId
  /** Cursor: pass it as `after` to continue behind this hit. Letters, digits, hyphens and dots. */
  readonly place: string
}

export interface BrowsePage {
  /** Fewer than the limit if items were removed meanwhile. */
  readonly hits: readonly BrowseHit[]
  /** Cursor of the next page; null on the last one. */
  readonly next: string | null
  /**
   * Facet groups of the query that no item has, each with up to 200 values that exist instead. On the first page
   * only.
   */
  readonly unknown?: readonly { readonly facets: readonly string[]; readonly known: readonly string[] }[]
  /** The cursor has expired: its ranking is no longer cached. */
  readonly lost?: true
}

/**
 * The search index. It is derived from the store, and may be deleted at any time. Each call answers through `done`
 * exactly once, after it has returned, in the order of the calls.
 */
export interface SearchIndex {
  /** Returns the last indexed row; 0 when the index is new, was missing or damaged. */
  open(): Promise<{ readonly row: number; readonly rebuilt?: string }>
  /**
   * Replaces documents, removes the `gone`, and stores `row` as indexed, in one transaction.
   */
  index(documents: readonly SearchDocument[], gone: readonly ItemId[], row: number, done: Done<void>): void
  /**
   * Finds items with the fingerprints first, more and rarer ones before others, then the best by BM25, for which a
   * tenth of the places is reserved. A vector adds the nearest items, fused with the latter by rank.
   */
  find(query: SearchQuery, done: Done<readonly Candidate[]>): void
  /**
   * Lists matching items page by page: the newest first by arrival, or with words the best first (BM25), in batches
   * of the newest 20,000. Paging returns each item that exists throughout exactly once. The rankings of the last 32
   * listings are cached.
   */
  browse(query: BrowseQuery, done: Done<BrowsePage>): void
  /**
   * Returns the row up to which the index is complete: lower than before when its disk failed, 0 when its file
   * was removed.
   */
  standing(done: Done<number>): void
  /**
   * Returns at most `limit` (1 to 1,000) documents without a vector of this space. Documents whose texts change
   * lose their vectors.
   */
  lacking(space: string, limit: number, done: Done<UnembeddedPage>): void
  /**
   * Stores vectors in place of older ones; an empty vector means that the document has no text. Ignored for
   * documents with another `row`.
   */
  keep(
    space: string,
    vectors: readonly (UnembeddedDocument & { readonly values: Int8Array })[],
    done: Done<void>,
  ): void
  /** True when the file may disappear: callers check `standing` now and then. */
  readonly mayVanish?: true
  close(): Promise<void>
}
