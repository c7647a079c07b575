/**
 * Fits SHOWN of `src/resolve/match/weights.ts` to errors that several people met, or with --untitled UNTITLED:
 *   npm run train -- [--untitled] [--write] FILE...
 * Each file has JSON lines: `id`, `family_id` (the problem), `family` (its title), `query` (the output), `fix`,
 * `accept` (other problems with an equally right fix), and `looks_like` (the id of another problem that reads alike).
 * Each report is stored in turn, and the others are asked. The fit orders the candidates; its bias is then set so that as
 * many right fixes are known as before, since that share is a choice and not a property of the data.
 * Prints the results of the current weights and of weights fitted to the other problems, then the new weights.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Done, itemId } from '../src/common/index.ts'
import { draftItem } from '../src/engine/index.ts'
import { Item } from '../src/knowledge/index.ts'
import type { Feature } from '../src/resolve/match/compare.ts'
import { type Candidate, judged, KNOWN_MIN, toDocument, understand } from '../src/resolve/index.ts'
import { LOOK_ALIKE_FACTOR, RARE, SHOWN, UNTITLED, type Weights } from '../src/resolve/match/weights.ts'
import { openSearchIndex } from '../src/storage/index.ts'

interface Report {
  readonly id: string
  readonly family_id: string
  readonly family: string
  readonly query: string
  readonly fix: string
  readonly accept?: readonly string[]
  readonly looks_like?: string
}
/** A candidate for a question: whether it is right, and its features in the order of the weights. */
interface Choice {
  readonly values: readonly number[]
  readonly isRight: boolean
  /** A possible match at most, whatever the weights say. */
  readonly isLookAlike: boolean
}
interface Question {
  /** Questions about one problem are either all used for fitting or all for testing. */
  readonly problem: string
  readonly choices: readonly Choice[]
}
type Vector = readonly number[]

const args = process.argv.slice(2)
const isUntitled = args.includes('--untitled')
const TABLE = isUntitled ? 'UNTITLED' : 'SHOWN'
const current: Weights = { SHOWN, UNTITLED }[TABLE]
const names = Object.keys(current) as Feature[]
const currentWeights = names.map((name) => current[name] ?? 0)
/** Features that few reports show keep the values set by hand. */
const isFitted = (name: Feature): boolean => !(name in RARE)
const FOLDS = 5
/** Reports of each problem that are stored in turn. Few problems have more. */
const TURNS = 3
/** Candidates of a question that are used for fitting. */
const CHOICES_MAX = 5
const ROUNDS = 800
/** Strength of the L2 penalty that pulls towards the current weights, relative to the mean loss. */
const REGULARISATION = 0.0005

const files = args.filter((arg) => !arg.startsWith('--'))
if (files.length === 0) {
  process.stderr.write('Name the files with the errors: npm run train -- [--untitled] [--write] FILE...\n')
  process.exit(2)
}
const reports = files.flatMap((file) =>
  readFileSync(file, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Report),
)
const groups = Map.groupBy(
  reports.filter((one) => !one.looks_like),
  (one) => one.family_id,
)

const promised = <T>(call: (done: Done<T>) => void): Promise<T> =>
  new Promise((resolve, reject) => call((answer) => (answer.ok ? resolve(answer.value) : reject(answer.error))))

/** Indexes one report of each problem that `isKnown` selects as a fix, and returns the candidates for all other reports. */
async function questions(turn: number, isKnown: (at: number) => boolean): Promise<readonly Question[]> {
  const problems = [...groups.values()].flatMap((all) => all[turn % all.length] ?? [])
  const storedOf = new Map(problems.map(({ family_id, id }) => [family_id, id]))
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-train-'))
  const index = openSearchIndex({ file: join(folder, 'search.db') })
  await index.open()
  const known = problems.filter((_, at) => isKnown(at))
  const documents = known.map(({ family, fix, id, query }, at) => {
    const title = isUntitled ? undefined : family.slice(0, 200)
    const { item } = draftItem(
      { title, error: query, action: fix.slice(0, 4000), source: 'cli' },
      { node: 'train', at: 0 },
    )
    return toDocument(Item.parse(item), itemId(id), at + 1)
  })
  await promised<void>((done) => index.index(documents, [], documents.length, done))
  const out: Question[] = []
  for (const { accept = [], family_id: problem, id, looks_like: like, query } of reports) {
    if (known.some((one) => one.id === id)) continue
    const own = like === undefined ? storedOf.get(problem) : undefined
    const right = new Set([own, ...accept.map((one) => storedOf.get(one) ?? one)])
    const asked = understand({ text: query })
    const found = await promised<readonly Candidate[]>((done) => index.find(asked.query, done))
    const choices = judged(asked, found)
      .slice(0, CHOICES_MAX)
      .map(({ best: { isLookAlike, features }, candidate }) => ({
        values: names.map((name) => features[name]),
        isRight: right.has(candidate.item),
        isLookAlike,
      }))
    out.push({ problem, choices })
  }
  await index.close()
  rmSync(folder, { recursive: true, force: true })
  return out
}

const chance = (weights: Vector, values: Vector): number =>
  1 / (1 + Math.exp(-values.reduce((sum, value, at) => sum + value * (weights[at] ?? 0), 0)))

/** Logistic regression by Adagrad, in which rare features move as far as frequent ones. */
function fitted(from: readonly Question[]): Vector {
  const weights = [...currentWeights]
  const seen = names.map(() => 1e-8)
  const rows = from.flatMap(({ choices }) => choices)
  for (let round = 0; round < ROUNDS; round++) {
    const slope = weights.map((weight, at) => REGULARISATION * (weight - (currentWeights[at] ?? 0)))
    for (const { isRight, values } of rows) {
      const error = (chance(weights, values) - Number(isRight)) / rows.length
      for (const [at, value] of values.entries()) slope[at] = (slope[at] ?? 0) + error * value
    }
    for (const [at, name] of names.entries()) {
      if (!isFitted(name)) continue
      seen[at] = (seen[at] ?? 0) + (slope[at] ?? 0) ** 2
      weights[at] = (weights[at] ?? 0) - (0.3 * (slope[at] ?? 0)) / Math.sqrt(seen[at] ?? 1)
    }
  }
  return weights
}

/** Returns the best candidate of each question. */
const answers = (asked: readonly Question[], weightsFor: (problem: string) => Vector) =>
  asked.flatMap(({ choices, problem }) => {
    const rated = choices.map(({ isLookAlike, isRight, values }) => ({
      isRight,
      chance: chance(weightsFor(problem), values) * (isLookAlike ? LOOK_ALIKE_FACTOR : 1),
    }))
    return rated.toSorted((a, b) => b.chance - a.chance)[0] ?? []
  })

/** Steps in which the bias is changed, and its range, in logits. */
const BIAS = { step: 0.02, least: -10, most: 10 }

/** Returns the weights with the lowest bias at which as many right fixes are known as with the current ones. */
function withBias(weights: Vector, asked: readonly Question[]): Vector {
  const known = (of: Vector): number =>
    answers(asked, () => of).filter((one) => one.isRight && one.chance >= KNOWN_MIN).length
  const [wanted, at] = [known(currentWeights), names.indexOf('bias')]
  let bias = BIAS.least
  while (bias < BIAS.most && known(weights.with(at, bias)) < wanted) bias += BIAS.step
  return weights.with(at, bias)
}

/** Counts right fixes that come first, right ones called known, and wrong ones called known. */
function scores(asked: readonly Question[], weightsFor: (problem: string) => Vector): string {
  const best = answers(asked, weightsFor)
  const answerable = asked.filter(({ choices }) => choices.some(({ isRight }) => isRight)).length
  const right = best.filter(({ isRight }) => isRight)
  const share = (count: number): string => `${((100 * count) / answerable).toFixed(1)} %`
  const known = right.filter((one) => one.chance >= KNOWN_MIN).length
  const wrong = best.filter((one) => !one.isRight && one.chance >= KNOWN_MIN).length
  return `right fix first ${share(right.length)}, and called known ${share(known)}; wrong ones called known: ${wrong}`
}

const asked: Question[] = []
const unknown: Question[] = []
for (let turn = 0; turn < TURNS; turn++) {
  asked.push(...(await questions(turn, () => true)))
  for (const half of [0, 1]) unknown.push(...(await questions(turn, (at) => at % 2 === half)))
}
const all = [...asked, ...unknown]
const fittedTo = (isUsed: (one: Question) => boolean): Vector =>
  withBias(fitted(all.filter(isUsed)), asked.filter(isUsed))
const foldOf = new Map([...new Set(all.map(({ problem }) => problem))].map((problem, at) => [problem, at % FOLDS]))
const fits = Array.from({ length: FOLDS }, (_, fold) => fittedTo(({ problem }) => foldOf.get(problem) !== fold))
process.stderr.write(`current weights: ${scores(asked, () => currentWeights)}\n`)
process.stderr.write(
  `fitted to the other problems: ${scores(asked, (problem) => fits[foldOf.get(problem) ?? 0] ?? currentWeights)}\n`,
)
const weights = fittedTo(() => true)
const table = names
  .flatMap((name, at) => (isFitted(name) ? [`  ${name}: ${Number((weights[at] ?? 0).toFixed(2))},\n`] : []))
  .join('')
const file = join(import.meta.dirname, '../src/resolve/match/weights.ts')
if (args.includes('--write')) {
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replace(new RegExp(`(const ${TABLE} = \\{\\n)[^}]*(  \\.\\.\\.RARE)`), `$1${table}$2`))
} else process.stdout.write(table)
