/**
 * Runs `evaluate.mjs` on the evaluation sets in FOLDER, and prints our scores beside those of the baseline:
 *   npm run eval -- FOLDER [dev|heldout]
 */
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { KNOWN_MIN, understand } from '../src/resolve/index.ts'

const project = join(import.meta.dirname, '..')
const [folder = join(project, '../shared/data/errors'), split = 'dev'] = process.argv.slice(2)
if (!existsSync(join(folder, 'evaluate.mjs'))) {
  process.stderr.write(
    `There is no evaluate.mjs in ${folder}.\nGive the folder of the evaluation sets: npm run eval -- FOLDER\n`,
  )
  process.exit(2)
}
/** Name of the set, then its options. */
const RUNS: readonly (readonly string[])[] = [
  ['d1'],
  ['d1', '--field', 'raw_noid'],
  ['d1b'],
  ['d1b', '--field', 'raw_noid'],
  ['d2'],
  ['d2', '--field', 'raw_noid'],
  ['d4'],
  ['d4', '--distractors'],
  ['d4', '--captured'],
  ['d4', '--shapes'],
  ['d4log'],
  ['d6'],
  ['d7'],
  ['d7', '--crowd'],
  ['d7', '--untitled'],
  ['d7', '--captured'],
  ['d7', '--shapes'],
  ['d7new'],
  ['d8'],
  ['d8', '--captured'],
  ['d8', '--shapes'],
  // A new installation with the built-in fixes alone.
  ['d4starter'],
  ['d7starter'],
]
const adapter = (name: string): string => `"${process.execPath}" "${join(import.meta.dirname, name)}"`
/** Fixes in the store of a team that has just begun. */
const SMALL_STORE = 10
/** Reports of each problem that are stored in turn. Few problems have more. */
const TURNS = 3
type Scores = Readonly<Record<string, number>>

function evaluate(run: readonly string[], command: string): Scores | undefined {
  const words = [join(folder, 'evaluate.mjs'), '--set', ...run, '--split', split, '--cmd', command]
  const done = spawnSync(process.execPath, words, { encoding: 'utf8', maxBuffer: 2 ** 28 })
  const [line = ''] = done.stdout.split('\n')
  if (line.startsWith('{')) return JSON.parse(line) as Scores
  process.stderr.write(`${run.join(' ')}: ${done.stderr.split('\n').slice(0, 3).join(' ')}\n`)
  process.exitCode = 1
  return undefined
}

const COLUMNS = [
  ['first', 'recall1'],
  ['among three', 'shown3'],
  ['right and known', 'knownRight'],
  ['wrong as known', 'wrongAsKnown'],
  ['calibration error', 'calibrationError'],
  ['p50 ms', 'p50ms'],
  ['p99 ms', 'p99ms'],
] as const
const row = (cells: readonly (string | number)[]): void => void process.stdout.write(`| ${cells.join(' | ')} |\n`)

const baseline = `"${process.execPath}" "${join(folder, 'baseline.mjs')}"`
row(['set', 'by', ...COLUMNS.map(([name]) => name)])
row(['---', '---', ...COLUMNS.map(() => '---')])
for (const run of RUNS)
  for (const [by, command] of [
    ['baseline', baseline],
    ['ours', adapter('eval-adapter.ts')],
  ] as const) {
    const isStarter = run[0]?.endsWith('starter') === true
    const own = isStarter ? '--starter' : run.find((word) => ['--untitled', '--captured', '--shapes'].includes(word))
    const words = run.filter((word) => word !== own)
    const scores = own === undefined ? evaluate(run, command) : by === 'ours' && evaluate(words, `${command} ${own}`)
    if (scores)
      row([run.filter((word) => word !== '--field').join(' '), by, ...COLUMNS.map(([, key]) => scores[key] ?? '')])
  }
for (const by of ['baseline', 'ours'] as const) {
  const scores = evaluate(['d9'], by === 'ours' ? adapter('eval-adapter.ts') : baseline)
  if (scores)
    process.stdout.write(`d9, lines named, ${by}: first ${scores['named1']}, one of three ${scores['named3']}\n`)
}
for (const [items, queries] of [
  ['d1_rustc_items', 'd1_rustc_queries'],
  ['d1b_clippy_items', 'd1b_clippy_queries'],
] as const)
  await learnt(items, queries)
await inTurn()
await confirmed()
await smallStores()
await withMoreItems()

interface Row {
  readonly id: string
  readonly code: string
  readonly title: string
  readonly text: string
  readonly raw_noid: string
}

function read<Line>(name: string): Line[] {
  return readFileSync(join(folder, `${name}.jsonl`), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Line)
}

interface Results {
  readonly results?: readonly { readonly id: string; readonly confidence: number }[]
  readonly abstain?: boolean
}

/** Starts the adapter, for questions that evaluate.mjs does not ask. */
function startAdapter(): { call(message: object): Promise<Results>; end(): void } {
  const child = spawn('sh', ['-c', adapter('eval-adapter.ts')], { stdio: ['pipe', 'pipe', 'inherit'] })
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    async call(message) {
      child.stdin.write(`${JSON.stringify(message)}\n`)
      return JSON.parse(String((await answers.next()).value)) as Results
    },
    end: () => void child.stdin.end(),
  }
}

/** Adds every second error to the explanation of its code as a confirmed sample, and asks the rest without the code. */
async function learnt(items: string, queries: string): Promise<void> {
  const { call, end } = startAdapter()
  const rows = read<Row>(`${queries}.dev`)
  const isTaught = (at: number): boolean => at % 2 === 0
  const learned = Map.groupBy(
    rows.filter((_, at) => isTaught(at)),
    ({ code }) => code,
  )
  await call({
    op: 'import',
    items: read<Row>(items).map(({ id, text, title }) => ({
      id,
      title,
      text,
      codes: [id],
      tool: 'rustc',
      errors: (learned.get(id) ?? []).map(({ raw_noid }) => raw_noid),
    })),
  })
  const ranks: number[] = []
  const known: number[] = []
  for (const { code, id, raw_noid: text } of rows.filter((_, at) => !isTaught(at))) {
    const { results = [] } = await call({ op: 'query', id, text, k: 5 })
    const rank = results.findIndex((result) => result.id === code)
    ranks.push(rank)
    if (learned.has(code)) known.push(rank)
  }
  end()
  const share = (of: readonly number[], test: (rank: number) => boolean): string =>
    ((100 * of.filter(test).length) / (of.length || 1)).toFixed(1)
  process.stdout.write(
    `| ${queries.split('_')[0]} raw_noid, half of it learnt | | ${share(ranks, (rank) => rank === 0)} (${share(known, (rank) => rank === 0)} of the ${known.length} whose code was learnt) | ${share(ranks, (rank) => rank >= 0)} | | | | | |\n`,
  )
}

interface Thread {
  readonly id: string
  readonly family_id: string
  readonly family: string
  readonly fix: string
  readonly query: string
  readonly looks_like?: string
  readonly accept?: readonly string[]
}

/** Returns a fix for each problem, with its first two reports as errors. */
function fixesOf(rows: readonly Thread[]) {
  const problems = Map.groupBy(
    rows.filter((one) => !one.looks_like),
    (one) => one.family_id,
  )
  return [...problems].map(([id, reports]) => ({
    id,
    title: reports[0]?.family,
    text: reports[0]?.fix,
    errors: reports.slice(0, 2).map(({ query }) => query),
  }))
}

/** Stores each report of a d7 problem in turn, and asks the others. evaluate.mjs only stores the first. */
async function inTurn(): Promise<void> {
  const rows = read<Thread>(`d7_threads.${split}`).filter((one) => !one.looks_like)
  const problems = [...Map.groupBy(rows, (one) => one.family_id).values()]
  const ranks: number[] = []
  for (let turn = 0; turn < TURNS; turn++) {
    const { call, end } = startAdapter()
    const stored = problems.flatMap((all) => all[turn % all.length] ?? [])
    await call({ op: 'import', items: fixesOf(stored) })
    for (const { accept = [], family_id: problem, id, query } of rows.filter((one) => !stored.includes(one))) {
      const { abstain, results = [] } = await call({ op: 'query', id, text: query, k: 3 })
      ranks.push(abstain ? -1 : results.findIndex((one) => [problem, ...accept].includes(one.id)))
    }
    end()
  }
  const [first, shown] = [ranks.filter((rank) => rank === 0), ranks.filter((rank) => rank >= 0)]
  process.stdout.write(
    `d7, each report stored in turn: shown first for ${first.length} of ${ranks.length}, among three for ${shown.length}\n`,
  )
}

/** Shares a fix for the first report of each d7 problem and confirms it for the second; asks the second and look-alikes. */
async function confirmed(): Promise<void> {
  const { call, end } = startAdapter()
  const rows = read<Thread>(`d7_threads.${split}`)
  const items = fixesOf(rows)
  await call({ op: 'import', items })
  const knownFor = async (text: string): Promise<string | undefined> => {
    const { results: [best] = [] } = await call({ op: 'query', id: 'q', text, k: 1 })
    return best && best.confidence >= KNOWN_MIN ? best.id : undefined
  }
  const seconds = items.flatMap(({ errors: [, text], id }) => (text === undefined ? [] : [{ id, text }]))
  const alike = rows.filter((one) => one.looks_like && !one.accept?.length)
  let [right, wrong] = [0, 0]
  for (const { id, text } of seconds) right += Number((await knownFor(text)) === id)
  for (const { query } of alike) wrong += Number((await knownFor(query)) !== undefined)
  end()
  process.stdout.write(
    `d7, after an outcome: known for ${right} of ${seconds.length} confirmed errors, and for ${wrong} of ${alike.length} look-alikes\n`,
  )
}

/** Divides the d7 problems into small stores, and asks each store for the second report of every problem. */
async function smallStores(): Promise<void> {
  const fixes = fixesOf(read<Thread>(`d7_threads.${split}`))
  const stored: boolean[] = []
  const absent: boolean[] = []
  for (let at = 0; at + SMALL_STORE <= fixes.length; at += SMALL_STORE) {
    const { call, end } = startAdapter()
    const store = fixes.slice(at, at + SMALL_STORE)
    await call({ op: 'import', items: store.map((fix) => ({ ...fix, errors: fix.errors.slice(0, 1) })) })
    for (const fix of fixes) {
      const [, text] = fix.errors
      if (text === undefined) continue
      const { abstain, results = [] } = await call({ op: 'query', id: 'q', text, k: 3 })
      if (store.includes(fix)) stored.push(!abstain && results.some(({ id }) => id === fix.id))
      else absent.push(!abstain)
    }
    end()
  }
  const count = (of: readonly boolean[]): string => `${of.filter(Boolean).length} of ${of.length}`
  process.stdout.write(
    `d7, in stores of ${SMALL_STORE}: the right fix is shown for ${count(stored)} errors, and another fix for ${count(absent)} errors without one\n`,
  )
}

/** Asks for the second report of each d7 problem, with its fix alone and beside another item about the same error. */
async function withMoreItems(): Promise<void> {
  const fixes = fixesOf(read<Thread>(`d7_threads.${split}`))
  const first = fixes.map((fix) => ({ ...fix, errors: fix.errors.slice(0, 1) }))
  const quoted = (text = ''): string => `We saw "${understand({ text }).primary?.message}" again.`
  const stores = {
    alone: [],
    'beside a second fix': first.map((fix) => ({ ...fix, id: `${fix.id}.2`, text: 'Ask the team.' })),
    'beside a note': first.map(({ errors, id, title }) => ({ id: `note.${id}`, title, text: quoted(errors[0]) })),
  }
  const asked = fixes.flatMap(({ errors: [, text], id }) => (text === undefined ? [] : [{ id, text }]))
  const counts: string[] = []
  for (const [name, more] of Object.entries(stores)) {
    const { call, end } = startAdapter()
    await call({ op: 'import', items: [...first, ...more] })
    let known = 0
    for (const { id, text } of asked) {
      const { results: [best] = [] } = await call({ op: 'query', id: 'q', text, k: 1 })
      known += Number(best?.id.replace(/\.2$/, '') === id && best.confidence >= KNOWN_MIN)
    }
    end()
    counts.push(`${known} ${name}`)
  }
  process.stdout.write(`d7, right and known of ${asked.length}: ${counts.join(', ')}\n`)
}
