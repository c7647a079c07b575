/**
 * Searches a team's fixes with questions that are typed from memory: `npm run bench -- typed-questions`.
 * `typed-questions.jsonl` has four sets of fixes, each with questions and the fixes that answer them, or none. A model
 * wrote and labelled them without seeing the ranking. The `tune` sets were used to choose it, the `held` ones only for
 * its result. The first set of each pair has one difficulty in each question, such as a typo; the second has a natural
 * mix. `--wrong` lists the misses of the `tune` sets.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { distinctTerms, itemId, unwrap } from '../src/common/index.ts'
import { draftItem } from '../src/engine/index.ts'
import { Item } from '../src/knowledge/index.ts'
import { type Candidate, rank, type SearchQuery, toDocument, understand } from '../src/resolve/index.ts'
import { openMemorySearch } from '../src/storage/index.ts'

type Fix = Readonly<{ set: string; id: number; error: string; title?: string; action: string; run?: string }>
type Question = Readonly<{ set: string; question: string; fixes: readonly number[] }>

const SHOWN = 3

const rows = readFileSync(join(import.meta.dirname, 'typed-questions.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Fix | Question)

function documentOf({ action, error, id, run, title }: Fix): ReturnType<typeof toDocument> {
  const shared = { action, error, title, commands: run ? [{ run }] : undefined, source: 'cli' as const }
  return toDocument(Item.parse(draftItem(shared, { node: 'bench', at: 0 }).item), itemId(`k_${id}`), id)
}

for (const [set, all] of Map.groupBy(rows, (row) => row.set)) {
  const index = openMemorySearch({ defer: (run) => run() })
  const documents = all.flatMap((row) => ('id' in row ? documentOf(row) : []))
  index.index(documents, [], documents.length, unwrap)
  const find = (query: SearchQuery): readonly Candidate[] => {
    let found: readonly Candidate[] = []
    index.find(query, (result) => (found = unwrap(result)))
    return found
  }
  const searches = {
    ours: (text: string) => rank(understand({ text }), find(understand({ text }).query), SHOWN),
    BM25: (text: string) => find({ fingerprints: [], terms: distinctTerms(text), limit: SHOWN }),
  }
  for (const [name, search] of Object.entries(searches)) {
    const answers = all.flatMap((row) =>
      'question' in row ? { ...row, isRight: search(row.question).map((one) => row.fixes.includes(one.row)) } : [],
    )
    const { some = [], none = [] } = Object.groupBy(answers, ({ fixes }) => (fixes.length > 0 ? 'some' : 'none'))
    const missed = some.filter(({ isRight }) => !isRight[0])
    const shown = some.filter(({ isRight }) => isRight.includes(true))
    const needless = none.filter(({ isRight }) => isRight.length > 0)
    console.log(
      `${set}, ${name}: right fix first ${some.length - missed.length} of ${some.length}, among three ${shown.length}; ` +
        `an answer for ${needless.length} of ${none.length} questions without a fix`,
    )
    if (name === 'ours' && set.startsWith('tune') && process.argv.includes('--wrong'))
      for (const { fixes, question } of [...missed, ...needless])
        console.log(`  ${question} | ${fixes[0] ?? 'nothing'}`)
  }
  await index.close()
}
