/**
 * Runs five nodes on separate hosts with clients on all of them, and applies random faults:
 *
 *   npm run chaos -- [--minutes 10] [--seed 1]
 *
 * Clients change settings, share, delete and rate fixes, store memories and post durable requests. At the end the
 * history must be linearizable, nothing lost, no deletion undone, all copies equal, each request answered once, and
 * each term must have had one leader. Needs root for network namespaces. The seed selects faults and questions, while
 * their timing depends on the machine: reproducing a failure may take several runs.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { seededRandom } from '../src/common/index.ts'
import { until } from '../test/support/cli.ts'
import { Trial } from '../test/support/fault-world.ts'
import { whyNoNetwork } from '../test/support/netns.ts'
import { FAULTS } from '../test/support/swarm-faults.ts'
import { wholeNumber } from './options.ts'

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '10' }, seed: { type: 'string', default: '1' } },
})
const minutes = Number(values.minutes)
if (!(minutes > 0)) throw new Error('--minutes takes a number above 0')
const seed = wholeNumber('seed', values.seed, 0)

const log = (text: string): void => console.log(`${new Date().toISOString().slice(11, 19)} ${text}`)

const why = whyNoNetwork()
if (why !== undefined) throw new Error(why)
await using stack = new AsyncDisposableStack()
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => void stack.disposeAsync().finally(() => process.exit(130)))

const random = seededRandom(seed)
const trial = await Trial.open({ after: (close) => stack.defer(async () => void (await close())) }, seed)
const faults = FAULTS.filter(({ unable }) => unable === undefined)
for (const { name, unable } of FAULTS) if (unable !== undefined) log(`without "${name}": ${unable}`)
log(`five voters; ${minutes} minutes, seed ${seed}`)
// Outcomes are reported before the faults begin: one dated by a clock that is ahead would count only later.
await until('all outcomes are reported', () => trial.knowledge.hasReported)
const end = performance.now() + minutes * 60_000
while (performance.now() < end) {
  const fault = faults[random.below(faults.length)]
  if (!fault) break
  // Faults start 5 to 15 s apart.
  const ms = 500 + random.below(4_500)
  const silenceMs = await trial.suffer(fault, ms)
  log(`${fault.name}, ${ms} ms: writes failed for ${silenceMs.toFixed(0)} ms`)
  await sleep(4_500 + random.below(10_000 - ms))
}
await trial.verdict()
const { acknowledged, unknown } = trial.load.counts
const { deleted, items, memories, reported, requests } = trial.knowledge.acknowledged
log(
  `nothing lost: ${items.size} items, ${deleted.size} deletions, ${reported.size} reports, ${memories.size} memories, ${requests.size} requests`,
)
log(
  `linearizable: ${acknowledged} answered, ${unknown} not; ${trial.watch.terms} terms, one leader in each; one Raft history`,
)
