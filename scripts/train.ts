/**
 * Fits all weights of the ranking, and writes `src/resolve/match/weights.ts`:
 *   npm run train -- FOLDER
 * FOLDER has the development halves of the evaluation sets. Prints the results of weights that were fitted without the
 * asked problem.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { compared } from '../src/resolve/match/compare.ts'
import { isShown, judge, KNOWN_MIN } from '../src/resolve/match/rank.ts'
import { hashOf } from '../src/resolve/match/words.ts'
import { fit } from './fit.ts'
import { examplesOf } from './training-sets.ts'

/**
 * How much an example counts, by the start of its set's name; others count once. Errors of real threads count most.
 * Built-in fixes were written for d4 and d7, so those sets flatter them.
 */
const SHARES = Object.entries({
  'd7 titled': 3,
  d7: 1.5,
  d10: 1.5,
  d8: 0.7,
  pages: 0.5,
  cases: 0.3,
  programs: 0.15,
  'built-in d10': 2,
  'built-in typed': 0.7,
  'built-in renamed': 0.5,
  'built-in own': 0.1,
  'built-in': 0.25,
})
const FOLDS = 4

const [folder = ''] = process.argv.slice(2)
if (!existsSync(join(folder, 'd7_threads.dev.jsonl'))) {
  process.stderr.write('Give the folder of the evaluation sets: npm run train -- FOLDER\n')
  process.exit(2)
}
const all = examplesOf(folder).map((one) => ({
  ...one,
  comparisons: compared(one.problem.detail, one.candidates, true),
  share: SHARES.find(([start]) => one.set.startsWith(start))?.[1] ?? 1,
  fold: Math.abs(hashOf(one.group)) % FOLDS,
}))

const answers = [...Map.groupBy(all, ({ fold }) => fold)].flatMap(([fold, asked]) => {
  const weights = fit(all.filter((one) => one.fold !== fold))
  return asked.map(({ comparisons, problem, right, set }) => {
    const shown = judge(comparisons, weights).filter((one) => isShown(one, problem))
    const place = shown.findIndex(({ candidate }) => right.includes(candidate.item))
    return { set, place, hasFix: right.length > 0, isKnown: (shown[0]?.confidence ?? 0) >= KNOWN_MIN }
  })
})
console.table(
  Object.fromEntries(
    [...Map.groupBy(answers, ({ set }) => set)].map(([set, rows]) => {
      const count = (test: (row: (typeof rows)[number]) => boolean): number => rows.filter(test).length
      const figures = {
        asked: rows.length,
        'fix found': count(({ hasFix }) => hasFix),
        'shown first': count(({ place }) => place === 0),
        'right and known': count(({ isKnown, place }) => isKnown && place === 0),
        'wrong but known': count(({ isKnown, place }) => isKnown && place !== 0),
      }
      return [set, figures]
    }),
  ),
)

writeFileSync(
  join(import.meta.dirname, '../src/resolve/match/weights.ts'),
  `import type { Weights } from './model.ts'\n\n/** Written by \`npm run train\`. */\nexport const WEIGHTS: Weights = ${JSON.stringify(fit(all), null, 2)}\n`,
)
