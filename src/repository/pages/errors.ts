import { CHECKOUT_PROJECT, type PageFix } from '../../answer/items/index.ts'
import type { Answer } from '../../answer/schemas/index.ts'
import { firstChars, ITEM_LIMITS, type ItemId, itemId, lazily, RecentMap, shortHash } from '../../common/index.ts'
import { Item, Origin } from '../../knowledge/index.ts'
import { draftItem } from '../../knowledge/items/index.ts'
import { openPreparedSearch, type PreparedSearch, prepareSearch } from '../../node/storage/index.ts'
import { type Problem, type SearchDocument, toDocument } from '../../resolve/index.ts'
import {
  type ExportedPage,
  isPageOf,
  type ItemContent,
  itemsOfPage,
  passagesOfPage,
  readItemPage,
} from '../markdown/index.ts'
import { FOLDER_CHECK } from '../origin/index.ts'
import { isLoadedByAgents } from './files.ts'
import { findQuoting, lettersOf, type QuotingPage } from './quoted.ts'
import { CHECKOUTS_MAX, type Page, PageReader } from './read.ts'

/** Fixes of one checkout; they are indexed at once. */
const FIXES_MAX = 500

type IndexedFix = PageFix & { readonly document: SearchDocument; readonly page: ExportedPage | undefined }

function* indexed(file: string, found: object, page?: ExportedPage): Iterable<IndexedFix> {
  const place = page && Origin.safeParse({ ...page.origin, project: CHECKOUT_PROJECT }).data
  const input = { ...found, origin: place, source: 'import', imported: { restore: false } } as const
  const { data: item } = Item.safeParse(draftItem(input, { node: 'checkout', at: 0 }).item)
  const id = itemId(`k_${shortHash(JSON.stringify([file, found, place]), 16)}`)
  if (item) yield { id, item, file, of: page?.id, page, document: toDocument(item, id, 1) }
}

function* fixesOf({ file, folder, name, text }: Page): Iterable<IndexedFix | QuotingPage> {
  const page = readItemPage(text)
  for (const found of itemsOfPage(name, text, folder)) if ('error' in found) yield* indexed(file, found, page)
  if (!page) yield { file, letters: lettersOf(text), passages: lazily(() => passagesOfPage(name, text, folder)) }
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

/** Returns the fixes on the pages of the checkout around a folder, and their search. `isForAgent`: without its own pages. */
export async function readPageFixes(folder: string | undefined, isForAgent: boolean) {
  const parts = (await reader.read(folder)).filter(({ file }) => !isForAgent || !isLoadedByAgents(file))
  const searchOf = (all: readonly IndexedFix[]) => {
    const fixes = new Map(all.map((one) => [one.id, one]))
    const find: PreparedSearch['find'] = (query) => indexOf(fixes).find(query)
    return { fixes, find, check: FOLDER_CHECK }
  }
  /** Returns the passage that quotes the error of an output, as a fix for that very output. */
  const quoting = (problem: Problem) => {
    const {
      file = '',
      heading = '',
      text = '',
    } = findQuoting(
      problem,
      parts.filter((one) => 'passages' in one),
    ) ?? {}
    const fix = {
      kind: 'fix',
      title: firstChars(heading, ITEM_LIMITS.titleMax),
      error: problem.detail.excerpt,
      action: text,
    }
    return text === '' ? undefined : searchOf([...indexed(file, fix)])
  }
  return { ...searchOf(parts.filter((one) => 'item' in one).slice(0, FIXES_MAX)), quoting }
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
