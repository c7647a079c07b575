/**
 * Asks for goals in other words than those of the built-in guides: `npm run bench -- guide-goals`.
 * `guide-goals.jsonl` has goals with their matching guide, and goals of the same field that have none; a model
 * wrote and labelled them. Words and weights were chosen on the misses of one half (`tune`); of the other (`held`), only
 * the totals were used, to decide which rules stay. `--wrong` lists misses.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BUILT_IN_MIN } from '../src/answer/items/guide.ts'
import { packOf, readGuides, starterOf } from '../src/answer/starter/index.ts'
import { match, readGoal } from '../src/resolve/guide/index.ts'

interface Goal {
  readonly goal: string
  readonly stack: readonly string[]
  readonly guide: string | null
  /** Guides that help, though they do not reach the goal. */
  readonly near?: readonly string[]
  readonly half: 'tune' | 'held'
}

const folder = join(import.meta.dirname, '../knowledge')
const entries = readGuides(folder)
const ids = new Map(entries.map(({ id, title }) => [title, id]))
const starter = starterOf(packOf([], entries).file)
const goals = readFileSync(join(import.meta.dirname, 'guide-goals.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Goal)
const rows = goals.map((asked) => {
  const [{ band, confidence, item } = {}] = match(readGoal(asked), starter.guides, BUILT_IN_MIN)
  const found = item && ids.get(starter.items.get(item)?.item.title ?? '')
  const isRight = found === asked.guide
  const isUnrelated = found !== undefined && !isRight && !asked.near?.includes(found)
  return { ...asked, found, confidence, isKnown: band === 'known', isRight, isUnrelated }
})

for (const half of ['tune', 'held'] as const) {
  const own = rows.filter((row) => row.half === half)
  const right = own.filter(({ isRight }) => isRight)
  const figures = [
    `right guide first ${right.length} of ${own.filter(({ guide }) => guide !== null).length}`,
    `as known ${right.filter(({ isKnown }) => isKnown).length}`,
    `wrong but known ${own.filter(({ isKnown, isRight }) => isKnown && !isRight).length}`,
    `unrelated guide ${own.filter(({ isUnrelated }) => isUnrelated).length} of ${own.length}`,
  ]
  console.log(`${half}: ${figures.join(', ')}`)
}
// Misses of the held-out half are never shown, so that they cannot influence tuning.
if (process.argv.includes('--wrong'))
  for (const { confidence, found, goal, guide, half, isKnown, isRight, isUnrelated } of rows)
    if (half === 'tune' && !isRight && (guide !== null || isKnown || isUnrelated))
      console.log(`${guide ?? 'nothing'} | ${goal} | ${found ?? 'nothing'} ${confidence ?? ''}`)
