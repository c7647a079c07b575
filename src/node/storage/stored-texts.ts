import Database from 'better-sqlite3'
import { isItemId, isPrivateOrigin, nodeOf } from '../../common/index.ts'
import { millisOf, type Revision } from '../../knowledge/index.ts'
import { checkHeader, type Layout } from './connection.ts'
import { knowledgeLayout } from './knowledge-schema.ts'

export interface StoredText {
  readonly row: number
  readonly item: string
  readonly body: string
}

type AuthoredText = StoredText & Pick<Revision, 'hlc' | 'origin'>

/** Rows in one read, which must be short: it keeps a running node from truncating its write-ahead log. */
const PAGE_ROWS = 500

/** Yields the text of every version of the items that are not deleted, oldest first. The node may be running. */
export const storedTexts = (file: string): Generator<AuthoredText> =>
  pagedTexts(
    file,
    knowledgeLayout,
    `SELECT revisions.row, item, origin, hlc, body FROM revisions CROSS JOIN heads USING (item)
     WHERE revisions.row > ? AND live = 1 AND deleted = 0 ORDER BY revisions.row`,
  )

/** Counts the shared items that a node wrote, edited or deleted after a time, in milliseconds since 1970. */
export function countSharedSince(file: string, node: string, since: number): number {
  const items = new Set<string>()
  const query = 'SELECT row, item, origin, hlc, body FROM revisions WHERE row > ? ORDER BY row'
  for (const { hlc, item, origin } of pagedTexts<AuthoredText>(file, knowledgeLayout, query))
    if (isItemId(item) && millisOf(hlc) > since && nodeOf(origin) === node && !isPrivateOrigin(origin))
      items.add(item)
  return items.size
}

/** Yields the rows of a query, whose parameter is the last row that was read. */
export function* pagedTexts<Row extends StoredText>(file: string, layout: Layout, query: string): Generator<Row> {
  checkHeader(file, layout)
  const db = new Database(file, { readonly: true, fileMustExist: true })
  try {
    const after = db.prepare<[number], Row>(`${query} LIMIT ${PAGE_ROWS}`)
    for (let page = after.all(0); page.length > 0; page = after.all(page.at(-1)?.row ?? Infinity)) yield* page
  } finally {
    db.close()
  }
}
