/**
 * Checks that the simulations notice deliberate faults in Raft, coordination, admission and replication
 * (test/mutants): random runs, or the scenario written for a fault, must fail. Exits with 1 when a fault passes, or
 * when the unchanged code fails.
 *
 *   node scripts/mutants.ts [--workers 2] [--ticks 3000] [--runs N] [name or a part of it]...
 *
 * `--runs N` (or `--lives N`) tries N random runs on each named mutant, also where a scenario should catch it.
 */
import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { type Mutant, mutants } from '../test/mutants/index.ts'
import { mutate } from '../test/mutants/mutant.ts'
import { wholeNumber } from './options.ts'

/** Time limit of one run: Raft alone takes about 40 ms and a swarm 300, but a fault that multiplies messages never ends. */
const SEED_MS_MAX = { 'swarm/raft': 10_000, 'swarm/leadership': 60_000, 'swarm/admission': 10_000, knowledge: 60_000 }
const HEAP_MB_MAX = 512

interface Task {
  readonly module: keyof typeof SEED_MS_MAX
  /** Undefined: the unchanged code. */
  readonly mutant: Mutant | undefined
  readonly scenario: string | undefined
  readonly seedFirst: number
  readonly seedLast: number
  readonly ticks: number
}

type Report = { readonly begun: number } | { readonly caught: string; readonly seed: number }

/** The failure and its seed; `caught` is undefined when all runs passed. */
interface Outcome {
  readonly caught: string | undefined
  readonly seed: number
}

const firstLine = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).split('\n')[0] ?? ''

async function work({ mutant, module, scenario, seedFirst, seedLast, ticks }: Task): Promise<void> {
  const { withFault, withoutTests } = await import('../test/mutants/hooks.ts')
  withoutTests()
  if (mutant) withFault(mutant)
  const { randomRun, scenarios } = await trials(module, ticks)
  const send = (report: Report): void => parentPort?.postMessage(report)
  for (let seed = seedFirst; seed <= seedLast; seed++) {
    send({ begun: seed })
    try {
      if (scenario === undefined) randomRun(seed)
      else scenarios[scenario]?.()
    } catch (error) {
      return send({ caught: firstLine(error), seed })
    }
  }
}

interface Trials {
  readonly randomRun: (seed: number) => unknown
  readonly scenarios: Readonly<Record<string, () => unknown>>
}

function trials(module: Task['module'], ticks: number): Promise<Trials> {
  if (module === 'swarm/raft') return raft(ticks)
  if (module === 'knowledge') return knowledge()
  return module === 'swarm/leadership' ? coordination() : admission()
}

async function knowledge(): Promise<Trials> {
  const { simulateKnowledge } = await import('../test/sim/knowledge.ts')
  const { scenarios } = await import('../test/sim/horizon.ts')
  return { randomRun: (seed) => simulateKnowledge({ seed, nodes: 2 + (seed % 4) }), scenarios }
}

async function admission(): Promise<Trials> {
  const { simulateAdmission } = await import('../test/sim/admission.ts')
  return { randomRun: simulateAdmission, scenarios: {} }
}

async function raft(ticks: number): Promise<Trials> {
  const { runSeed } = await import('../test/sim/raft.test.ts')
  const { scenarios } = await import('../test/mutants/directed.ts')
  return { randomRun: (seed) => runSeed(seed, ticks), scenarios }
}

async function coordination(): Promise<Trials> {
  const { runSeed } = await import('../test/sim/coordination.test.ts')
  const { stories } = await import('../test/support/swarm-stories.ts')
  return { randomRun: runSeed, scenarios: stories }
}

function run(task: Task): Promise<Outcome> {
  return new Promise((resolve) => {
    const worker = new Worker(new URL(import.meta.url), {
      workerData: task,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    })
    let seed = task.seedFirst
    const end = (caught: string | undefined): void => {
      clearTimeout(timer)
      resolve({ caught, seed })
      void worker.terminate()
    }
    const ms = SEED_MS_MAX[task.module]
    const timer = setTimeout(() => end(`does not end within ${ms / 1000} s`), ms)
    worker.on('message', (report: Report) => {
      timer.refresh()
      seed = 'begun' in report ? report.begun : report.seed
      if ('caught' in report) end(report.caught)
    })
    worker.on('error', (error) => end(firstLine(error)))
    worker.on('exit', () => end(undefined))
  })
}

/** The name of a scenario, or undefined for random runs. */
type Trial = string | undefined

/** Returns a mutant's scenario, random runs, or both; each of them must catch it. */
const trialsOf = ({ directed, seedsMax }: Mutant, runs: number | undefined): readonly Trial[] =>
  runs !== undefined || directed === undefined ? [undefined] : seedsMax > 0 ? [directed, undefined] : [directed]

/** Returns the seed at which the fault was caught, or why it was not. */
async function judge(mutant: Mutant, scenario: Trial, seedLast: number, ticks: number): Promise<string> {
  const begun = performance.now()
  const module = mutant.module ?? 'swarm/raft'
  const { caught, seed } = await run({ mutant, module, scenario, seedFirst: 1, seedLast, ticks })
  const ms = Math.round(performance.now() - begun)
  const row = (how: string, by: string): string =>
    `${how.padEnd(9)} ${mutant.name.padEnd(52)} ${String(ms).padStart(7)}  ${by}`
  if (caught === undefined) return row('SURVIVES', scenario ?? `${seedLast} seeds`)
  // A failure that also happens without the fault proves nothing.
  const unchanged = await run({ mutant: undefined, module, scenario, seedFirst: seed, seedLast: seed, ticks })
  if (unchanged.caught !== undefined)
    return row('UNCHANGED', `the unchanged code fails at seed ${seed}: ${unchanged.caught}`)
  return scenario === undefined ? row(`seed ${seed}`, caught) : row('directed', scenario)
}

async function main(): Promise<void> {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: {
      workers: { type: 'string', default: '2' },
      ticks: { type: 'string', default: '3000' },
      runs: { type: 'string' },
      lives: { type: 'string' },
    },
  })
  const chosen = mutants.filter(
    ({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
  )
  // A mutant that cannot be applied would fail its run, and so count as caught.
  for (const mutant of chosen)
    mutate(
      readFileSync(new URL(`../src/${mutant.module ?? 'swarm/raft'}/${mutant.file}`, import.meta.url), 'utf8'),
      mutant,
    )
  const given = values.runs ?? values.lives
  const runs = given === undefined ? undefined : wholeNumber('runs', given)
  const ticks = wholeNumber('ticks', values.ticks)
  const workers = wholeNumber('workers', values.workers)
  const waiting = chosen.flatMap((mutant) => trialsOf(mutant, runs).map((trial) => ({ mutant, trial })))
  const survivors = new Set<Mutant>()
  const lane = async (): Promise<void> => {
    for (let next = waiting.shift(); next; next = waiting.shift()) {
      const { mutant, trial } = next
      const seedLast = trial === undefined ? (runs ?? mutant.seedsMax) : 1
      const row = await judge(mutant, trial, seedLast, ticks)
      if (/^(?:SURVIVES|UNCHANGED)/.test(row)) survivors.add(mutant)
      console.log(row)
    }
  }
  console.log(`${'seed'.padEnd(9)} ${'mutant'.padEnd(52)} ${'ms'.padStart(7)}  caught by`)
  await Promise.all(Array.from({ length: workers }, lane))
  console.log(`${chosen.length - survivors.size} of ${chosen.length} mutants caught`)
  process.exitCode = survivors.size === 0 && chosen.length > 0 ? 0 : 1
}

if (isMainThread) await main()
else await work(workerData as Task)
