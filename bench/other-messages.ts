/**
 * Counts how often a fix is known for another message while it is the only one in a store: `node
 * bench/other-messages.ts [--tuned]`. Each wording of a built-in fix is shared in turn, and asked for with all wordings
 * that have most of its words. Those of another built-in fix count as wrong, although some are special cases of it.
 */
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { itemId, unwrap } from '../src/common/index.ts'
import { draftItem } from '../src/engine/index.ts'
import { Item } from '../src/knowledge/index.ts'
import { type Problem, rank, toDocument, understand } from '../src/resolve/index.ts'
import { areSameTemplate, templateWords } from '../src/resolve/match/words.ts'
import { readEntries } from '../src/starter/index.ts'
import { openMemorySearch } from '../src/storage/index.ts'
import { printSection } from './support.ts'

/** Share of a message's words that a text must have to be asked. */
const WORDS_SHARE = 0.75

const wordings = readEntries(join(import.meta.dirname, '../knowledge')).flatMap(({ errors, id, title }) =>
  errors.flatMap((text) => {
    const problem = understand({ text })
    return problem.primary ? { id, title, text, problem, template: problem.primary.template } : []
  }),
)
type Wording = (typeof wordings)[number]
const half = process.argv.includes('--tuned') ? 0 : 1
const stored = wordings.filter(({ id }) => crc32(id) % 2 === half)

function questionsFor({ id, template }: Wording): readonly Wording[] {
  const words = templateWords(template)
  const hasWords = ({ detail }: Problem): boolean =>
    words.filter((word) => detail.vocabulary.has(word)).length >= Math.max(1, WORDS_SHARE * words.length)
  return wordings.filter(
    (one) => (one.id === id || hasWords(one.problem)) && !areSameTemplate(one.template, template),
  )
}

const index = openMemorySearch({ defer: (run) => run() })
let row = 0

/** Replaces the only fix of the index. */
function share({ text, title }: Wording, hasTitle: boolean): void {
  const input = { source: 'cli', error: text, action: 'Fix it', ...(hasTitle && { title }) } as const
  const item = Item.parse(draftItem(input, { node: 'a', at: 0 }).item)
  row += 1
  index.index([toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), row)], [], row, unwrap)
}

function isKnown({ problem }: Wording): boolean {
  let band: string | undefined
  index.find(problem.query, (found) => (band = rank(problem, unwrap(found))[0]?.band))
  return band === 'known'
}

const rows = [false, true].map((hasTitle) => {
  const counts = { asked: 0, right: 0, wrong: 0 }
  for (const fix of stored) {
    share(fix, hasTitle)
    const questions = questionsFor(fix)
    counts.asked += questions.length
    for (const { id } of questions.filter(isKnown)) counts[id === fix.id ? 'right' : 'wrong'] += 1
  }
  return [hasTitle ? 'with a title' : 'without a title', ...Object.values(counts).map(String)]
})
await index.close()
printSection({
  title: 'Known for another message',
  about: `${stored.length} stores with one fix each.`,
  header: ['fix', 'questions', 'known, same built-in fix', 'known, another one'],
  rows,
})
