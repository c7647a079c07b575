/**
 * Runs `evaluate.mjs` on the evaluation sets in FOLDER, and prints the table of `docs/accuracy.md`:
 *   npm run eval -- FOLDER [dev|heldout]
 */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const [folder = join(import.meta.dirname, '../../shared/data/errors'), split = 'dev'] = process.argv.slice(2)
if (!existsSync(join(folder, 'evaluate.mjs'))) {
  process.stderr.write(
    `There is no evaluate.mjs in ${folder}.\nGive the folder of the evaluation sets: npm run eval -- FOLDER\n`,
  )
  process.exit(2)
}

/** The name of each row, the options of `evaluate.mjs`, and the option of our adapter. */
const RUNS: readonly (readonly [name: string, options: string, own?: string])[] = [
  ['d7: an error that someone else posted before', 'd7'],
  ['d7 among 3,700 other items', 'd7 --crowd'],
  ['d7, fixes without a title', 'd7', '--untitled'],
  ['d7, fixes as shapes', 'd7', '--shapes'],
  ['d7: problems without a fix', 'd7new'],
  ['d4: the same fault with other names', 'd4'],
  ['d4, fixes as shapes', 'd4', '--shapes'],
  ['d6: outputs of everyday commands', 'd6'],
  ['d8: Maven builds broken by the same library', 'd8'],
  ['d8, fixes as shapes', 'd8', '--shapes'],
  ['d1: the page of an error of rustc, without its code', 'd1 --field raw_noid'],
  ['d2: the same for tsc', 'd2 --field raw_noid'],
  ['d9: the cause in a whole log', 'd9'],
]
type Scores = Readonly<Record<string, number>>

function evaluate(options: string, script: string, own = ''): Scores {
  const command = `"${process.execPath}" "${script}" ${own}`
  const words = [join(folder, 'evaluate.mjs'), '--set', ...options.split(' '), '--split', split, '--cmd', command]
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Scores
}

function cells({ asked, knownRight, named1, named3, recall1, shown3, wrongAsKnown }: Scores = {}): readonly string[] {
  const shares = [recall1 ?? named1, shown3 ?? named3, knownRight]
  return [...shares.map((share) => (asked && share !== undefined ? `${share} %` : '')), String(wrongAsKnown ?? '')]
}
const row = (all: readonly string[]): void => console.log(`| ${all.join(' | ')} |`)

row(['set', 'right first', 'among three shown', 'right and known', 'wrong but known'])
row(['---', '---:', '---:', '---:', '---:'])
for (const [name, options, own] of RUNS) {
  const ours = cells(evaluate(options, join(import.meta.dirname, 'eval-adapter.ts'), own))
  const baseline = own ? [] : cells(evaluate(options, join(folder, 'baseline.mjs')))
  row([name, ...ours.map((cell, at) => (baseline[at] ? `${cell} (${baseline[at]?.replace(' %', '')})` : cell))])
}
