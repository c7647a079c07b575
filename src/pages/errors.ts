import { itemId, RecentMap, shortHash } from '../common/index.ts'
import { type Answer, answerFromPages, draftItem, type PageFix, type ResolveInput } from '../engine/index.ts'
import { Item } from '../knowledge/index.ts'
import { itemsOfPage } from '../markdown/index.ts'
import { type SearchDocument, toDocument } from '../resolve/index.ts'
import { openPreparedSearch, type PreparedSearch, prepareSearch } from '../storage/index.ts'
import { CHECKOUTS_MAX, type Page, PageReader } from './read.ts'

/** Fixes of one checkout; they are indexed at once. */
const FIXES_MAX = 500

type IndexedFix = PageFix & { readonly document: SearchDocument }

function* fixesOf({ file, folder, name, text }: Page): Iterable<IndexedFix> {
  for (const found of itemsOfPage(name, text, folder)) {
    if (found.kind !== 'fix') continue
    const input = { ...found, source: 'import', imported: { restore: false } } as const
    const { data: item } = Item.safeParse(draftItem(input, { node: 'checkout', at: 0 }).item)
    const id = itemId(`k_${shortHash(JSON.stringify([file, found]), 16)}`)
    if (item) yield { id, item, file, document: toDocument(item, id, 1) }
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

/** Completes an answer with the fixes on the pages of the asker's checkout. */
export async function withPageFixes(answering: Answer | Promise<Answer>, input: ResolveInput): Promise<Answer> {
  const [answer, all] = await Promise.all([answering, reader.read(input)])
  if (all.length === 0) return answer
  const fixes = new Map(all.slice(0, FIXES_MAX).map((one) => [one.id, one]))
  return answerFromPages(answer, input, { fixes, find: (query) => indexOf(fixes).find(query) })
}
