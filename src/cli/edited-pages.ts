import { statSync } from 'node:fs'
import type { Fields } from '../common/index.ts'
import { readCommitTime } from '../repository/index.ts'
import {
  bodyOfItem,
  frontOfItem,
  isPageOf,
  itemsOfPage,
  pageText,
  readItemPage,
} from '../repository/markdown/index.ts'
import { readPage } from '../repository/pages/index.ts'
import type { Common, Reply } from './client.ts'
import { isEditedPage } from './exported-pages.ts'
import { change, patchBetween } from './items.ts'
import { plain, say } from './print.ts'

/* Takes the edits of an exported page back into its item. */

/** Returns what a page says, in the fields of an edit. */
function fieldsOf(text: string): Fields {
  const { kind, title, tags, applies, error, text: notes, ...solution } = readItemPage(text)?.item ?? {}
  const [steps] = kind === 'guide' ? itemsOfPage('', text).filter((one) => one.kind === 'guide') : []
  if (steps) return { title, tags, applies, guide: { steps: steps.guide.steps } }
  return { title, tags, applies, error, solution, ...(kind === 'qa' ? { qa: { response: notes } } : { text: notes }) }
}

/** Changes the parts of an item that someone has edited on its page. Returns false if there are none. */
export async function importEdits(file: string, item: Reply<'GET /v1/items/:id'>, flags: Common): Promise<boolean> {
  const text = readPage(file)
  const page = readItemPage(text)
  if (!page || item.newer || !isEditedPage(text) || isPageOf(page, item)) return false
  if (((await readCommitTime(file)) ?? statSync(file).mtimeMs) + 1_000 < item.provenance.at) {
    say(`  ${plain(file)} is older than its item, which stays; to change it: mcp-swarm knowledge edit ${item.id}`)
    return true
  }
  const body = patchBetween(fieldsOf(pageText(frontOfItem(item.id, item), bodyOfItem(item))), fieldsOf(text))
  await change(flags, 'PATCH /v1/items/:id', item.id, { body, expected: item.version })
  say(`  updated ${item.id} from ${plain(file)}`)
  return true
}
