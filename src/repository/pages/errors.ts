import { CHECKOUT_PROJECT, type PageFix } from '../../answer/items/index.ts'
import type { Answer } from '../../answer/schemas/index.ts'
import { type ItemId, itemId, RecentMap, shortHash } from '../../common/index.ts'
import { Item, Origin } from '../../knowledge/index.ts'
import { draftItem } from '../../knowledge/items/index.ts'
import { openPreparedSearch, type PreparedSearch, prepareSearch } from '../../node/storage/index.ts'
import { type SearchDocument, toDocument } from '../../resolve/index.ts'
import { type ExportedPage, isPageOf, type ItemContent, itemsOfPage, readItemPage } from '../markdown/index.ts'
import { FOLDER_CHECK } from '../origin/index.ts'
import { CHECKOUTS_MAX, type Page, PageReader } from './read.ts'

/** Fixes of one checkout; they are indexed at once. */
const FIXES_MAX = 500

type IndexedFix = PageFix & { readonly document: SearchDocument; readonly page: ExportedPage | undefined }

function* fixesOf({ file, folder, name, text }: Page): Iterable<IndexedFix> {
  const page = readItemPage(text)
  const place = page && Origin.safeParse({ ...page.origin, project: CHECKOUT_PROJECT }).data
  for (const found of itemsOfPage(name, text, folder)) {
    if (!('error' in found)) continue
    const input = { ...found, origin: place, source: 'import', imported: { restore: false } } as const
    const { data: item } = Item.safeParse(draftItem(input, { node: 'checkout', at: 0 }).item)
    const id = itemId(`k_${shortHash(JSON.stringify([file, found, place]), 16)}`)
    if (item) yield { id, item, file, of: page?.id, page, document: toDocument(item, id, 1) }
  }
}

const reader = new PageReader(fixesOf)
/** Indexes by the ids of their fixes, which are hashes of the content. */
const indexes = new RecentMap<string, PreparedSearch>(CHECKOUTS_MAX)

function indexOf(fixes: ReadonlyMap<string, IndexedFix>): PreparedSearch {
  const key = [...fixes.keys()].join()
  const documents = (): SearchDocument[] => [...fixes.values()].map((one, at) => ({ ...one.document, row: at + 1 }))
  const index = indexes.get(key) ?? openPreparedSearch(prepareSearch(documents(), ''))
  indexes.set(key, index)
  return index
}

/** Returns an item of the node; undefined if it has none. */
export type ItemOf = (id: ItemId) => Promise<ItemContent | undefined>

/** Returns the fixes on the pages of the checkout around a folder, and their search. */
export async function readPageFixes(folder: string | undefined) {
  const fixes = new Map((await reader.read(folder)).slice(0, FIXES_MAX).map((one) => [one.id, one]))
  const find: PreparedSearch['find'] = (query) => indexOf(fixes).find(query)
  return { fixes, find, check: FOLDER_CHECK }
}

/** Returns the items of an answer that have a page, and whether it says the same. */
export async function compareWithPages(
  answer: Answer,
  { fixes }: Awaited<ReturnType<typeof readPageFixes>>,
  itemOf: ItemOf | undefined,
): Promise<ReadonlyMap<ItemId | undefined, boolean>> {
  const shown = [answer, ...(answer.also ?? [])].flatMap((one) => one.fixes)
  const named = new Set([...shown.map(({ id }) => id), ...(answer.avoid ?? []).map(({ item }) => item)])
  const isSame = new Map<ItemId, boolean>()
  for (const { page } of fixes.values()) {
    const item = page && named.has(page.id) && (await itemOf?.(page.id))
    if (item) isSame.set(page.id, isPageOf(page, item))
  }
  return isSame
}
