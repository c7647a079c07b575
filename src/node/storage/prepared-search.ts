import Database from 'better-sqlite3'
import type { Candidate, SearchDocument, SearchQuery } from '../../resolve/index.ts'
import { connectMemory } from './connection.ts'
import { searchHandler, searchLayout } from './search-service.ts'

/* A search index of documents that never change. The build writes it, and a node reads it in its own thread. */

/** Returns the file of an index with these documents, and with one text of any content. */
export function prepareSearch(documents: readonly SearchDocument[], attachment: string): Buffer {
  const db = connectMemory(searchLayout)
  db.transaction(() => searchHandler(db).methods.index(documents, [], documents.length))()
  // `terms` is needed only to replace a document.
  db.exec("UPDATE doc SET terms = ''; INSERT INTO fts (fts) VALUES ('optimize'); CREATE TABLE attachment (text TEXT)")
  db.prepare('INSERT INTO attachment VALUES (?)').run(attachment)
  db.exec('VACUUM')
  const file = db.serialize()
  db.close()
  return file
}

export interface PreparedSearch {
  readonly find: (query: SearchQuery) => readonly Candidate[]
  readonly attachment: string
}

/** Opens such a file by its path or its content. Throws if it is missing or damaged. */
export function openPreparedSearch(file: string | Buffer): PreparedSearch {
  const db = new Database(file, { readonly: true })
  const attachment = db.prepare<[], string>('SELECT text FROM attachment').pluck().get() ?? ''
  return { find: searchHandler(db, true).methods.find, attachment }
}
