/**
 * Runs each simulation once per seed, on all cores: Raft, the swarm, its knowledge, coordination, admission, months of
 * a team's work, and messages on the wire.
 *
 *   npm run sim -- --seeds 1000 [--seed 1] [--workers N] [--only raft|swarm|knowledge|coordination|admission|team|wire]
 *
 * Prints the number of seeds per minute. Stops at the first failure, and prints what is needed to repeat it: seed,
 * kind, commit, and the end of the transcript.
 */
import { spawnSync } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { oneOf, wholeNumber } from './options.ts'

/** Seeds that a worker gets at a time. */
const BATCH = 5
const TRANSCRIPT_LINES = 40
const RAFT_TICKS = 3000
const KINDS = ['raft', 'swarm', 'knowledge', 'coordination', 'admission', 'team', 'wire'] as const

interface Failure {
  readonly kind: (typeof KINDS)[number]
  readonly seed: number
  readonly text: string
  readonly transcript: readonly string[]
}

/** Null when every seed of the batch passed. */
type Report = Failure | null

interface Transcribed {
  readonly transcript: readonly string[]
  say(text: string): void
}

/** Returns a reader of the most recently written transcript. A simulation that throws does not return its own. */
function watchTranscript(prototype: Transcribed): () => readonly string[] {
  let last: readonly string[] = []
  const say = prototype.say
  prototype.say = function (this: Transcribed, text) {
    last = this.transcript
    say.call(this, text)
  }
  return () => last.slice(-TRANSCRIPT_LINES)
}

async function work(): Promise<void> {
  const { only, seedLast } = workerData as { readonly only: string | undefined; readonly seedLast: number }
  const { withoutTests } = await import('../test/mutants/hooks.ts')
  withoutTests()
  const { runSeed } = await import('../test/sim/raft.test.ts')
  const coordination = await import('../test/sim/coordination.test.ts')
  const { RaftWorld } = await import('../test/support/raft-world.ts')
  const { simulateAdmission } = await import('../test/sim/admission.ts')
  const { simulateKnowledge } = await import('../test/sim/knowledge.ts')
  const { simulateTeam } = await import('../test/sim/team.ts')
  const { simulateWire } = await import('../test/sim/wire.ts')
  const { story, World } = await import('../src/swarm/simulation/index.ts')
  const kinds = [
    { kind: 'raft', one: (seed: number) => runSeed(seed, RAFT_TICKS), end: watchTranscript(RaftWorld.prototype) },
    {
      kind: 'swarm',
      one: (seed: number) => story({ seed, nodes: 3 + (seed % 4) }),
      end: watchTranscript(World.prototype),
    },
    {
      kind: 'knowledge',
      one: (seed: number) => simulateKnowledge({ seed, nodes: 2 + (seed % 4) }),
      end: watchTranscript(World.prototype),
    },
    { kind: 'coordination', one: coordination.runSeed, end: watchTranscript(World.prototype) },
    { kind: 'admission', one: simulateAdmission, end: () => [] },
    { kind: 'team', one: simulateTeam, end: watchTranscript(World.prototype) },
    {
      kind: 'wire',
      one: (seed: number) => simulateWire({ seed, nodes: 2 + (seed % 4) }),
      end: watchTranscript(World.prototype),
    },
  ] as const
  const chosen = kinds.filter(({ kind }) => only === undefined || kind === only)
  const batch = (seedFirst: number): Report => {
    for (let seed = seedFirst; seed < seedFirst + BATCH && seed <= seedLast; seed++)
      for (const { end, kind, one } of chosen)
        try {
          one(seed)
        } catch (error) {
          return { kind, seed, text: String(error instanceof Error ? error.stack : error), transcript: end() }
        }
    return null
  }
  parentPort?.on('message', (seedFirst: number) => parentPort?.postMessage(batch(seedFirst)))
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '200' },
      seed: { type: 'string', default: '1' },
      workers: { type: 'string', default: String(availableParallelism()) },
      only: { type: 'string' },
    },
  })
  const kinds = values.only === undefined ? KINDS : oneOf('simulation', [values.only], KINDS)
  const seeds = wholeNumber('seeds', values.seeds)
  const workers = wholeNumber('workers', values.workers)
  let next = wholeNumber('seed', values.seed, 0)
  const seedLast = next + seeds - 1
  const git = spawnSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' })
  const commit = git.status === 0 ? git.stdout.trim() : '(unknown)'
  const failures: Failure[] = []
  const begun = performance.now()
  const lane = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL(import.meta.url), { workerData: { only: values.only, seedLast } })
      const go = (): void => {
        if (next > seedLast || failures.length > 0) return void worker.terminate()
        worker.postMessage(next)
        next += BATCH
      }
      worker.on('message', (report: Report) => {
        if (report) failures.push(report)
        go()
      })
      worker.on('error', reject)
      worker.on('exit', () => resolve())
      go()
    })
  await Promise.all(Array.from({ length: workers }, lane))
  for (const { kind, seed, text, transcript } of failures) {
    console.log(`${kind} seed ${seed} at commit ${commit} fails: ${text}\n${transcript.join('\n')}\n`)
    console.log(`repeat it with: npm run sim -- --seeds 1 --seed ${seed} --only ${kind}\n`)
  }
  const minutes = (performance.now() - begun) / 60_000
  if (failures.length === 0)
    console.log(`${seeds} seeds (${kinds.join(', ')}) passed at ${commit}, ${Math.round(seeds / minutes)} seeds/min`)
  process.exitCode = failures.length === 0 ? 0 : 1
}

if (isMainThread) await main()
else await work()
