/**
 * Asks for fixes as people describe their problem, without the message: `npm run bench -- plain-questions`.
 * `plain-questions.jsonl` has questions with the built-in fixes that answer them, or none; a model wrote them without
 * seeing the fixes, and labelled them. One half (`tune`) was used to choose the ranking, the other (`held`) only for its
 * result. `--keywords` asks `keywords.jsonl` instead: a word or three, as for a search engine, also labelled by a model.
 * `--wrong` lists misses.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { resolveAlone } from '../src/engine/index.ts'
import { idOf, packOf, readEntries, starterOf } from '../src/starter/index.ts'

interface Question {
  readonly question: string
  readonly fixes: readonly string[]
  readonly half: 'tune' | 'held'
}

const SHOWN = 3

const folder = join(import.meta.dirname, '../knowledge')
const entries = readEntries(folder)
const names = new Map(entries.map(({ id }) => [idOf(id), id]))
const starter = starterOf(packOf(entries).file)
const file = process.argv.includes('--keywords') ? 'keywords.jsonl' : 'plain-questions.jsonl'
const questions = readFileSync(join(import.meta.dirname, file), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Question)

for (const [half, asked] of Map.groupBy(questions, (one) => one.half)) {
  const rows = asked.map(({ fixes, question }) => {
    const answer = resolveAlone({ builtIn: () => starter }, { text: question, limit: SHOWN })
    const found = answer.fixes.map(({ id }) => names.get(id) ?? '')
    return { question, fixes, found, place: found.findIndex((name) => fixes.includes(name)) }
  })
  const { some = [], none = [] } = Object.groupBy(rows, ({ fixes }) => (fixes.length > 0 ? 'some' : 'none'))
  const share = (all: typeof rows, fits: (row: (typeof rows)[number]) => boolean): string =>
    `${all.filter(fits).length} of ${all.length}`
  console.log(
    `${half}: right fix first ${share(some, ({ place }) => place === 0)}, among three ${share(some, ({ place }) => place >= 0)}, rightly no answer ${share(none, ({ found }) => found.length === 0)}`,
  )
  // Misses of the held-out half are never shown, so that they cannot influence tuning.
  if (half === 'tune' && process.argv.includes('--wrong'))
    for (const { fixes, found, place, question } of rows)
      if (fixes.length > 0 ? place !== 0 : found.length > 0)
        console.log(`  ${question} | ${fixes[0] ?? 'nothing'} | ${found.join(' ')}`)
}
