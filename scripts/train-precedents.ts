/*
 * Fits the weights of `src/repository/precedents/rank.ts` to the commits of some repositories:
 *
 *   npm run train:precedents -- GIT_DIR GIT_DIR... [TASKS.jsonl]
 *
 * The subject of a feature or a fix is the goal, and only its parent's files and ancestors are visible. The newest 150 of
 * each repository are left for measuring. A line of TASKS has `repo`, `commit`, and the `text` of the issue that it closed.
 * The second round starts from the present first one, so run it twice after a change.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runGit } from '../src/repository/git.ts'
import { type IndexedCommit, readCommits } from '../src/repository/precedents/commits.ts'
import { type CandidateFile, measure, type Measures, withCompanions } from '../src/repository/precedents/features.ts'
import { readView, type StoredIndex, type View } from '../src/repository/precedents/history.ts'
import { chanceOf, measuresOf, ranked, seedsOf } from '../src/repository/precedents/rank.ts'

const [LEFT_OUT, TAKEN] = [150, 110]
/** An issue counts as this many subjects, because it is worded as users ask. */
const ISSUE_WEIGHT = 5
/** One in so many goals is also asked in another repository, where no answer is strong. */
const FOREIGN_EVERY = 3
const FEATURE = /^(?:(?:feat(?:ure)?|fix)(?:\([^)]*\))?!?:|(?:add|implement|support|introduce) )/i
const RELATED = new Set(['together', 'along', 'sameFolder', 'sameName'])
const ROUNDS = 150
const ADAM = { step: 0.08, first: 0.9, second: 0.99 }
/** Strength of the L2 penalty, relative to one goal. */
const PENALTY = 0.3

/** Rows that compete, each with its share of the right answer. */
type Group = readonly { readonly measures: Measures; readonly share: number }[]

function fit(groups: readonly Group[], names: readonly string[]): Measures {
  const tables = groups.map((rows) =>
    rows.map(({ measures, share }) => ({ share, values: names.map((name) => measures[name] ?? 0) })),
  )
  const weights = names.map(() => ({ value: 0, first: 0, second: 0, slope: 0 }))
  for (let round = 1; round <= ROUNDS; round++) {
    for (const one of weights) one.slope = PENALTY * one.value
    for (const rows of tables) {
      const odds = rows.map(({ values }) =>
        Math.exp(values.reduce((sum, one, at) => sum + one * (weights[at]?.value ?? 0), 0)),
      )
      const [total, right] = [odds.reduce((a, b) => a + b), rows.reduce((sum, { share }) => sum + share, 0)]
      for (const [row, { share, values }] of rows.entries()) {
        const error = (right * (odds[row] ?? 0)) / total - share
        for (let at = 0; at < values.length; at++)
          (weights[at] as { slope: number }).slope += error * (values[at] ?? 0)
      }
    }
    for (const one of weights) {
      one.first += (1 - ADAM.first) * (one.slope - one.first)
      one.second += (1 - ADAM.second) * (one.slope ** 2 - one.second)
      const scale = Math.sqrt(one.second / (1 - ADAM.second ** round)) + Number.EPSILON
      one.value -= (ADAM.step * one.first) / (1 - ADAM.first ** round) / scale
    }
  }
  return Object.fromEntries(names.map((name, at) => [name, Number(weights[at]?.value.toFixed(2))]))
}

const wantedBy = ({ changes, isMass }: IndexedCommit): readonly string[] =>
  isMass ? [] : changes.flatMap(({ from, path, status }) => (status === 'added' ? [] : (from ?? path)))

async function featuresOf(root: string) {
  const log = await runGit(root, ['log', '--no-merges', '--topo-order', '--format=%H %s'])
  const ids = [...log.matchAll(/^(\w+) (.*)/gm)].flatMap(([, id = '', subject = '']) =>
    FEATURE.test(subject) ? id : [],
  )
  const features = (await readCommits(root, ids.slice(0, 2 * (LEFT_OUT + TAKEN))))
    .map((commit) => ({
      id: commit.id,
      goal: commit.subject.replace(/^\w+(?:\([^)]*\))?!?:\s*/, '').replaceAll(/\(?#\d+\)?/g, ''),
      wanted: wantedBy(commit),
      weight: 1,
    }))
    .filter(({ wanted }) => wanted.length > 0)
  const own = await Array.fromAsync(
    tasks.filter(({ repo }) => repo === root),
    async ({ commit, text }) => {
      const wanted = (await readCommits(root, [commit])).flatMap(wantedBy)
      return { id: commit, goal: text, wanted, weight: ISSUE_WEIGHT }
    },
  )
  return [...features.slice(LEFT_OUT, LEFT_OUT + TAKEN), ...own]
}

function observed(view: View, goal: string, wanted: readonly string[]) {
  const { candidateAt, candidates: alone, ...measured } = measure(view, goal)
  const shareOf = ({ at }: CandidateFile): number =>
    Number(wanted.includes(view.files[at]?.path ?? '')) / (wanted.length || 1)
  const candidates = withCompanions(view, { candidateAt, candidates: alone }, seedsOf(alone)).map((one) => ({
    ...one,
    share: shareOf(one),
  }))
  return { candidates, measured, isForeign: wanted.length === 0 }
}

const { lists = [], roots = [] } = Object.groupBy(process.argv.slice(2), (one) =>
  one.endsWith('.jsonl') ? 'lists' : 'roots',
)
const tasks = lists
  .flatMap((file) => readFileSync(file, 'utf8').match(/.+/g) ?? [])
  .map((line) => JSON.parse(line) as Readonly<Record<'commit' | 'repo' | 'text', string>>)
if (roots.length < 2) throw new Error('usage: npm run train:precedents -- GIT_DIR GIT_DIR...')
const features = await Promise.all(roots.map(featuresOf))
const all: ReturnType<typeof observed>[] = []
for (const [at, root] of roots.entries()) {
  const stored: StoredIndex = { commits: new Map(), contents: new Map() }
  const foreign = features.filter((_, other) => other !== at).flat()
  let view: View | undefined
  for (const [n, { goal, id, wanted, weight }] of (features[at] ?? []).entries()) {
    view = await readView(root, `${id}^`, stored, view)
    all.push(...Array.from<(typeof all)[number]>({ length: weight }).fill(observed(view, goal, wanted)))
    if (n % FOREIGN_EVERY === 0) all.push(observed(view, foreign[(2 * n) % foreign.length]?.goal ?? '', []))
  }
}

const own = all.filter(({ candidates, isForeign }) => !isForeign && candidates.length > 0)
const groups = own.map(({ candidates }) => candidates)
const names = Object.keys(groups[0]?.[0]?.measures ?? {})
const [alone, together] = [
  fit(
    groups,
    names.filter((name) => !RELATED.has(name)),
  ),
  fit(groups, names),
]
const judged = all.map(({ candidates, isForeign, measured }) => {
  const files = ranked(candidates, together)
  const recall = (count: number): number => files.slice(0, count).reduce((sum, { share }) => sum + share, 0)
  return { measures: measuresOf(files, measured), isForeign, isRight: recall(5) > 0.499, recall: recall(10) }
})
const strong = fit(
  judged.map(({ isRight, measures }) => [
    { measures, share: Number(isRight) },
    { measures: {}, share: Number(!isRight) },
  ]),
  Object.keys(judged[0]?.measures ?? {}),
)
const source = `/** Written by \`npm run train:precedents\`. */\nexport const WEIGHTS = ${JSON.stringify({ alone, together, strong }, null, 2)}\n`
writeFileSync(join(import.meta.dirname, '../src/repository/precedents/weights.ts'), source)

const percent = (values: readonly (number | boolean)[]): string =>
  `${((100 * values.reduce((sum: number, one) => sum + Number(one), 0)) / values.length).toFixed(1)} %`
const [asked, others] = [judged.filter((one) => !one.isForeign), judged.filter((one) => one.isForeign)]
console.log(`${asked.length} goals, fitted: recall@10 ${percent(asked.map(({ recall }) => recall))}`)
for (const least of [0.6, 0.65, 0.7, 0.75, 0.8]) {
  const isStrong = ({ measures }: (typeof judged)[number]): boolean => chanceOf(measures, strong) >= least
  const right = percent(asked.filter(isStrong).map(({ isRight }) => isRight))
  console.log(
    `from ${least}: strong ${percent(asked.map(isStrong))}, of those right ${right}, foreign ${percent(others.map(isStrong))}`,
  )
}
