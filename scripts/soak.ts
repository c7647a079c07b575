/**
 * Runs three nodes under a steady load on a fixed set of data: `npm run soak -- [--minutes 60]`. Memory,
 * open files and the size of the state directory must stop growing. Prints a line a minute; exits with 1 if the
 * peak of one of them grew by more than a tenth in the second half. Needs root for network namespaces.
 */
import { globSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { until } from '../test/support/cli.ts'
import { agreement, type HostNode, hostSwarm } from '../test/support/host-swarm.ts'
import type { Ask } from '../test/support/http-api.ts'
import { whyNoNetwork } from '../test/support/netns.ts'
import { wholeNumber } from './options.ts'

const NODES = 3
/** Different texts of each kind. Every item is changed, and soon has as many old versions as are kept. */
const TEXTS = 40
/** Reports on each item. */
const REPORTED = 5
const PAUSE_MS = 500
/** The setting `deletes.keep`: short, so that deleted items are removed for good during the run. */
const KEEP_S = 60
const GROWTH_MAX = 1.1
const MIB = 1024 * 1024

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '60' } } })
const minutes = wholeNumber('minutes', values.minutes, 4)
const why = whyNoNetwork()
if (why !== undefined) throw new Error(why)

interface Sample {
  readonly memory: number
  readonly handles: number
  readonly disk: number
}

function sample(node: HostNode): Sample {
  const status = readFileSync(`/proc/${node.pid}/status`, 'utf8')
  const files = globSync('**/*', { cwd: node.home.dir })
  return {
    memory: Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024,
    handles: readdirSync(`/proc/${node.pid}/fd`).length,
    disk:
      files.reduce(
        (sum, name) => sum + (statSync(join(node.home.dir, name), { throwIfNoEntry: false })?.size ?? 0),
        0,
      ) / MIB,
  }
}

let answered = 0
/** Number of refusals by reason. */
const refused = new Map<string, number>()

async function call(node: HostNode, ask: Ask): Promise<string | undefined> {
  const { status, text } = await node.api.call({ ...ask, signal: AbortSignal.timeout(30_000) })
  if (status < 400) {
    answered += 1
    return text
  }
  const reason = `${ask.method} ${ask.path.replace(/k_\w+$/, ':id')} ${status} ${/SWARM_\w+/.exec(text)?.[0] ?? ''}`
  refused.set(reason, (refused.get(reason) ?? 0) + 1)
  return undefined
}

/** Sends one round of the requests that agents and people repeat. */
async function work(node: HostNode, round: number): Promise<void> {
  const number = round % TEXTS
  const post = (path: string, body: object): Promise<string | undefined> => call(node, { method: 'POST', path, body })
  const error = `Error: part ${number} of machine ${node.name} is missing`
  await post('/v1/resolve', { error })
  await post('/v1/resolve', { error: `Error: nobody knows round ${round} of ${node.name}` })
  const shared = await post('/v1/items', { error, action: `add part ${number}` })
  const { id = '' } = JSON.parse(shared ?? '{}') as { readonly id?: string }
  await call(node, {
    method: 'PATCH',
    path: `/v1/items/${id}`,
    body: { solution: { action: `add part ${number}, size ${round}` } },
  })
  // Reports are stored forever.
  if (round < REPORTED * TEXTS)
    await post('/v1/outcomes', { item: id, result: round % 3 === 0 ? 'failed' : 'worked' })
  const question = { question_id: `part-${number}`, question: `What is part ${number}?`, response: `Round ${round}.` }
  await post('/v1/memories', question)
  // Requests are kept for a day, so the same ones are sent again and again.
  const key = { 'idempotency-key': `part-${number}-of-${node.name}` }
  await call(node, {
    method: 'POST',
    path: '/v1/requests',
    headers: key,
    body: { kind: 'resolve', input: { error } },
  })
  const headers = { accept: 'application/json, text/event-stream' }
  await call(node, {
    method: 'POST',
    path: '/mcp',
    headers,
    body: { jsonrpc: '2.0', id: round, method: 'tools/list' },
  })
  if (number === 0) await call(node, { method: 'PUT', path: '/v1/settings/x.round', body: { value: round } })
  if (number % 10 === 9) await call(node, { method: 'DELETE', path: `/v1/items/${id}` })
}

await using stack = new AsyncDisposableStack()
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => void stack.disposeAsync().finally(() => process.exit(130)))
const scope = { after: (close: () => unknown): void => stack.defer(async () => void (await close())) }
const { nodes } = hostSwarm(scope, NODES, () => ({ flags: ['--with', 'memory'] }))
await Promise.all(nodes.map((node) => node.start()))
await until('all nodes agree on a leader', async () => (await agreement(nodes)) !== undefined, 60_000)
await nodes[0]?.api.ask({ method: 'PUT', path: '/v1/settings/deletes.keep', body: { value: KEEP_S } })

const over = new AbortController()
const workers = nodes.map(async (node) => {
  for (let round = 0; !over.signal.aborted; round++) {
    await work(node, round)
    await sleep(PAUSE_MS)
  }
})
const samples: Sample[][] = nodes.map(() => [])
for (let minute = 1; minute <= minutes; minute++) {
  await Promise.race([sleep(60_000), ...workers])
  const line = nodes.map((node, at) => {
    const now = sample(node)
    samples[at]?.push(now)
    return `${node.name} ${now.memory.toFixed(0)} MiB, ${now.handles} files, ${now.disk.toFixed(1)} MiB on disk`
  })
  console.log(`${minute} min: ${line.join('; ')}; ${answered} answered`)
}
over.abort()
await Promise.all(workers)

for (const [reason, count] of refused) console.log(`refused ${count} times: ${reason}`)

// Memory and disk rise for some minutes and fall at the next collection or checkpoint: only the peaks can be compared.
const grown = nodes.flatMap((node, at) =>
  (['memory', 'handles', 'disk'] as const).flatMap((what) => {
    const all = (samples[at] ?? []).map((one) => one[what])
    const quarter = Math.ceil(all.length / 4)
    const [third, last] = [Math.max(...all.slice(-2 * quarter, -quarter)), Math.max(...all.slice(-quarter))]
    return last > third * GROWTH_MAX ? [`${what} of ${node.name}: ${third.toFixed(1)} → ${last.toFixed(1)}`] : []
  }),
)
console.log(
  grown.length === 0 ? 'memory, open files and disk have stopped growing' : `still growing: ${grown.join('; ')}`,
)
if (grown.length > 0) process.exitCode = 1
