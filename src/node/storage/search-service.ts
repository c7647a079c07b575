import { basename } from 'node:path'
import type { Database } from 'better-sqlite3'
import { connected, faultIn, type Layout, readHeader } from './connection.ts'
import { openOrReplace, readSize, Unusable } from './database-file.ts'
import { databaseService, mergeWords } from './database-service.ts'
import { searchBrowser } from './search-browse.ts'
import { searchFinder } from './search-find.ts'
import { numberOf, searchVectors } from './search-vectors.ts'
import { searchWriter } from './search-write.ts'
import type { WorkerCall, WorkerService } from './worker.ts'

/** Files of older versions are rebuilt, not migrated. */
const NO_OP = 'SELECT 1'

/**
 * `doc.id`: position of an item in the order of arrival; it stays when the item changes. `doc.terms`: distinct terms
 * of a document, so that `df` can be decremented when it is replaced; `sum`: hash of its texts. `vec`: the document's
 * vector from a model, one byte per dimension (empty: no text to embed); `lacking`: documents that need a vector of
 * the wanted space; `scoped`: documents that are only for one project, with its facet. The full-text table stores no
 * texts; it needs full detail for BM25.
 */
const V6 = `
  CREATE TABLE doc (
    id INTEGER PRIMARY KEY,
    item TEXT NOT NULL UNIQUE,
    row INTEGER NOT NULL,
    sum TEXT NOT NULL,
    fingerprints TEXT NOT NULL,
    meta TEXT NOT NULL,
    terms TEXT NOT NULL,
    facets TEXT NOT NULL
  ) STRICT;
  CREATE TABLE fp (hash TEXT NOT NULL, doc INTEGER NOT NULL, PRIMARY KEY (hash, doc)) STRICT, WITHOUT ROWID;
  CREATE TABLE scoped (doc INTEGER PRIMARY KEY, project TEXT NOT NULL) STRICT;
  CREATE TABLE df (term TEXT PRIMARY KEY, n INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  CREATE TABLE vec (doc INTEGER PRIMARY KEY, space TEXT NOT NULL, bytes BLOB NOT NULL) STRICT;
  CREATE TABLE lacking (doc INTEGER PRIMARY KEY) STRICT;
  CREATE TABLE state (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  INSERT INTO state VALUES ('row', 0);
  CREATE VIRTUAL TABLE fts USING fts5(
    problem, context, solution, facets,
    content = '', contentless_delete = 1, detail = full, tokenize = "ascii tokenchars '_'"
  );
`

export const searchLayout: Layout = {
  name: 'the search index of this node',
  /** "msws" */
  applicationId: 0x6d737773,
  migrations: [NO_OP, NO_OP, NO_OP, NO_OP, NO_OP, V6],
  /** Derived data: commits lost in a power failure are indexed again, from `row` on. */
  synchronous: 'NORMAL',
  /** A query touches a few hundred pages of postings; this caches those of common terms. */
  cacheKiB: 8192,
}

export interface SearchOptions {
  readonly file: string
  /** The source of the index. */
  readonly of: string
}

/** Larger files are checked only after damage was found in use, because a check reads the whole file. */
const CHECKED_BYTES_MAX = 64 * 1024 * 1024

/** Opens the index, and returns the last indexed row; rebuilds it when it is damaged or of another version. */
export function openSearchFile({ file, of }: SearchOptions): {
  readonly service: WorkerService<WorkerCall<SearchMethods>>
  readonly state: { readonly row: number; readonly rebuilt?: string }
} {
  const open = (): { readonly db: Database; readonly row: number } => {
    const header = readHeader(file)
    if (header?.applicationId === searchLayout.applicationId && header.version !== searchLayout.migrations.length)
      throw new Unusable('it was made by another version of mcp-swarm')
    const size = readSize(file) ?? 0
    return connected(file, searchLayout, (db) => {
      const fault = size > CHECKED_BYTES_MAX ? undefined : faultIn(db)
      if (fault !== undefined) throw new Unusable(fault)
      // Overwrites the titles and words of deleted items.
      db.pragma('secure_delete = ON')
      const state = db.prepare<[string], number>('SELECT value FROM state WHERE name = ?').pluck()
      const row = state.get('row') ?? 0
      const source = numberOf(of)
      if (row > 0 && state.get('of') !== source)
        throw new Unusable('it was built from other knowledge, or in another way')
      db.prepare("INSERT INTO state VALUES ('of', ?) ON CONFLICT DO UPDATE SET value = excluded.value").run(source)
      return { db, row }
    })
  }
  const { opened, why } = openOrReplace(file, open, () => {})
  const rebuilt = why === undefined ? {} : { rebuilt: `${basename(file)} is being built again: ${why}.` }
  return {
    service: databaseService(opened.db, file, {
      ...searchHandler(opened.db),
      words: { table: 'fts', areDeletedBy: ({ args, method }) => method === 'index' && args[1].length > 0 },
    }),
    state: { row: opened.row, ...rebuilt },
  }
}

/** The search index's methods over an open database. */
export function searchHandler(db: Database, isFixed = false) {
  const vectors = searchVectors(db)
  const writer = searchWriter(db, vectors)
  return {
    methods: {
      index: writer.index,
      find: searchFinder(db, writer, vectors, isFixed),
      browse: searchBrowser(db, writer),
      lacking: vectors.lacking,
      keep: vectors.keep,
      standing: writer.row,
      scrub: () => mergeWords(db, 'fts'),
    },
    // `lacking` writes when the wanted vector space changes.
    writes: ['index', 'keep', 'lacking', 'scrub'] as const,
    abandon: (): void => {
      vectors.abandon()
      writer.abandon()
    },
  }
}
export type SearchMethods = ReturnType<typeof searchHandler>['methods']
