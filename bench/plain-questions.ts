/**
 * Asks for fixes as people describe their problem, without the message: `npm run bench -- plain-questions`.
 * `plain-questions.jsonl` has questions with the built-in fixes that answer them, or none; a model wrote them without
 * seeing the fixes, and labelled them. One half (`tune`) was used to choose the ranking, the other (`held`) only for its
 * result. `--keywords` asks `keywords.jsonl` instead: a word or three, as for a search engine, also labelled by a model.
 * `--wrong` lists misses.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Done } from '../src/common/index.ts'
import { type Candidate, rank, toDocument, understand } from '../src/resolve/index.ts'
import { packOf, readEntries, readGuides, Starter } from '../src/starter/index.ts'
import { itemsOf } from '../src/starter/pack.ts'
import { openMemorySearch } from '../src/storage/index.ts'

interface Question {
  readonly question: string
  readonly fixes: readonly string[]
  readonly half: 'tune' | 'held'
}

const SHOWN = 3

const folder = join(import.meta.dirname, '../knowledge')
const entries = readEntries(folder)
const pack = packOf(entries, readGuides(folder))
const names = new Map(pack.items.map(([id], at) => [id, entries[at]?.id ?? '']))
const starter = new Starter(pack)
const file = process.argv.includes('--keywords') ? 'keywords.jsonl' : 'plain-questions.jsonl'
const questions = readFileSync(join(import.meta.dirname, file), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Question)

const promised = <Value>(call: (done: Done<Value>) => void): Promise<Value> =>
  new Promise((resolve, reject) => {
    call((result) => (result.ok ? resolve(result.value) : reject(result.error)))
  })

const index = openMemorySearch({ defer: queueMicrotask })
await index.open()
const fixes = [...itemsOf(pack)].filter(([id]) => names.has(id))
const documents = fixes.map(([id, item], at) => toDocument(item, id, at + 1))
await promised<void>((done) => index.index(documents, [], documents.length, done))

/** The same fixes in both places in which a node looks. */
const STORES = {
  'built in': async (text: string) => starter.answer(understand({ text }), SHOWN).fixes.map(({ id }) => id),
  shared: async (text: string) => {
    const problem = understand({ text })
    const candidates = await promised<readonly Candidate[]>((done) =>
      index.find({ ...problem.query, limit: 30 }, done),
    )
    return rank(problem, candidates).map(({ item }) => item)
  },
}

for (const [store, ask] of Object.entries(STORES))
  for (const half of ['tune', 'held'] as const) {
    const rows = await Promise.all(
      questions
        .filter((one) => one.half === half)
        .map(async ({ fixes, question }) => {
          const found = (await ask(question)).slice(0, SHOWN).map((id) => names.get(id) ?? '')
          return { question, fixes, found, place: found.findIndex((name) => fixes.includes(name)) }
        }),
    )
    const [some, none] = [
      rows.filter(({ fixes }) => fixes.length > 0),
      rows.filter(({ fixes }) => fixes.length === 0),
    ]
    const share = (all: typeof rows, fits: (row: (typeof rows)[number]) => boolean): string =>
      `${all.filter(fits).length} of ${all.length}`
    console.log(
      `${store}, ${half}: right fix first ${share(some, ({ place }) => place === 0)}, among three ${share(some, ({ place }) => place >= 0)}, rightly no answer ${share(none, ({ found }) => found.length === 0)}`,
    )
    // Misses of the held-out half are never shown, so that they cannot influence tuning.
    if (half === 'tune' && process.argv.includes('--wrong'))
      for (const { fixes, found, place, question } of rows)
        if (fixes.length > 0 ? place !== 0 : found.length > 0)
          console.log(`  ${question} | ${fixes[0] ?? 'nothing'} | ${found.join(' ')}`)
  }
await index.close()
