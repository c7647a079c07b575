import { answerFromPages, CHECKOUT_PROJECT, type PageFix } from '../../answer/items/index.ts'
import type { Answer, ResolveInput } from '../../answer/schemas/index.ts'
import { type ItemId, itemId, RecentMap, shortHash } from '../../common/index.ts'
import { Item, Origin, type Solution } from '../../knowledge/index.ts'
import { draftItem } from '../../knowledge/items/index.ts'
import type { Ask } from '../../node/engine/index.ts'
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

export const itemsOf =
  (ask: Ask): ItemOf =>
  async (id) => {
    const item = await ask('get', id).catch(() => undefined)
    return item?.newer ? undefined : item
  }

/** Completes an answer with the fixes on the pages of the asker's checkout. */
export async function addPageFixes(
  answering: Answer | Promise<Answer>,
  input: ResolveInput,
  itemOf?: ItemOf,
): Promise<Answer> {
  const answer = await answering
  // A hook that has no fix to tell waits for all pages. If that takes too long, its answer comes with the next event.
  const all = await reader.read(answer.verdict === 'known' ? input : { folder: input.folder })
  if (all.length === 0) return answer
  const fixes = new Map(all.slice(0, FIXES_MAX).map((one) => [one.id, one]))
  const shown = [answer, ...(answer.also ?? [])].flatMap((one) => one.fixes)
  const isSame = new Map<ItemId, boolean>()
  for (const { item, page } of fixes.values()) {
    const fix = shown.find(({ id }) => id === page?.id)
    if (!page || !(fix ?? answer.avoid?.some((one) => one.item === page.id))) continue
    // The node of another machine gives only its answer, in which a fix may be adapted.
    const content = (await itemOf?.(page.id)) ?? { ...item, ...(fix && { solution: fix.solution as Solution }) }
    isSame.set(page.id, isPageOf(page, content))
  }
  const find: PreparedSearch['find'] = (query) => indexOf(fixes).find(query)
  return answerFromPages(answer, input, { fixes, find, isSame, check: FOLDER_CHECK })
}
