/**
 * Measures twenty machines in one swarm: their cost at rest, and how soon they agree: `node bench/many.ts [--machines
 * 20] [--settle 180]`. Needs root for network namespaces, and 200 MB of memory for each machine.
 */
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '../test/support/cli.ts'
import { agreement, hostSwarm, leaderAmong } from '../test/support/host-swarm.ts'
import { whyNoNetwork } from '../test/support/netns.ts'
import { cloneOf } from '../test/support/projects.ts'
import { ensureBuilt, type Held } from './nodes.ts'
import { bench, digits, option, printSection, progress } from './support.ts'

const machines = option('machines', 20)
const AT_REST_S = 60
/** Nodes that start at once; twenty would overload the machine and look like failures. */
const STARTS = 4
/** Time until V8 has compiled the code of the start and collected its garbage, which doubles the cost at first. */
const SETTLE_MS = 1000 * option('settle', 180)
const ITEMS = 5_000
/** Fixes that are shared one after the other. The first is slower, because each node compiles its code for it. */
const FIXES = 6
/** Unknown errors that one node is asked about; for each it asks all others whether they work on it. */
const UNKNOWN = 200
/** `getconf CLK_TCK` on every Linux that Node.js supports. */
const TICK_MS = 10

await bench(async (scope) => {
  const why = whyNoNetwork()
  if (why !== undefined) throw new Error(why)
  ensureBuilt()
  const { nodes } = hostSwarm(scope, machines)
  for (let at = 0; at < machines; at += STARTS)
    await Promise.all(nodes.slice(at, at + STARTS).map((one) => one.start()))
  await until('all nodes agree on a leader', async () => (await agreement(nodes)) !== undefined, 180_000)
  const cpuMs = (): number =>
    nodes.reduce((sum, node) => {
      if (!node.isRunning) return sum
      const stat = readFileSync(`/proc/${node.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
      return sum + (Number(stat[11]) + Number(stat[12])) * TICK_MS
    }, 0)
  /** Asks one node at a time: to ask all again and again would be much of their work. */
  const allHold = async (items: number): Promise<void> => {
    for (const { api, name } of nodes) {
      const held = (): Promise<Held> => api.ask<Held>({ method: 'GET', path: '/v1/status' })
      await until(`${name} holds ${items} items`, async () => (await held()).knowledge.items >= items, 300_000)
    }
  }
  const allIndexed = async (): Promise<void> => {
    for (const { api, name } of nodes)
      await until(
        `${name} finds all items`,
        async () => !(await api.ask<Held>({ method: 'GET', path: '/v1/status' })).knowledge.indexing,
        300_000,
      )
  }

  await sleep(SETTLE_MS)
  progress('at rest')
  const rest = cpuMs()
  await sleep(AT_REST_S * 1000)
  const atRest = (cpuMs() - rest) / (AT_REST_S * 10) / availableParallelism()

  const [first, second] = nodes as [(typeof nodes)[0], (typeof nodes)[0]]
  progress('errors that no node knows')
  // Other nodes are asked only about the errors of a team project.
  const headers = { 'mcp-swarm-folder': encodeURIComponent(cloneOf('shop', first.home)) }
  await first.api.ask({ method: 'PUT', path: '/v1/project', headers, body: { decision: 'share' } })
  const unknownCpu = cpuMs()
  for (let at = 0; at < UNKNOWN; at++)
    await first.api.ask({
      method: 'POST',
      path: '/v1/resolve',
      headers,
      body: { error: `Error: gear ${at} is stuck` },
    })
  const perUnknown = (cpuMs() - unknownCpu) / UNKNOWN

  progress('single fixes')
  const error = 'Error: the first part is missing'
  const sharedMs: number[] = []
  for (let count = 1; count <= FIXES; count++) {
    const shared = performance.now()
    const body = { error, action: `add part ${count}` }
    const { id } = await first.api.ask<{ id: string }>({ method: 'POST', path: '/v1/items', body })
    // Each node is asked for the item: a round of `status` takes longer than the fix needs to spread.
    await Promise.all(
      nodes.map(({ api, name }) =>
        until(
          `${name} has the fix`,
          async () => (await api.call({ method: 'GET', path: `/v1/items/${id}` })).status === 200,
        ),
      ),
    )
    sharedMs.push(performance.now() - shared)
    await allIndexed()
  }
  const [firstMs = 0, ...laterMs] = sharedMs
  const laterMedian = laterMs.toSorted((a, b) => a - b)[laterMs.length >> 1] ?? 0

  progress(`${ITEMS} items`)
  const lines = Array.from({ length: ITEMS }, (_, at) =>
    JSON.stringify({ kind: 'fix', error: `Error: part ${at} of the engine is missing`, action: `add part ${at}` }),
  )
  const importing = { cpu: cpuMs(), at: performance.now(), term: (await first.leader())?.term ?? 0 }
  const { code, stderr } = await first.home.cli(['import', '--name', first.name], { input: lines.join('\n') })
  if (code !== 0) throw new Error(`the import failed: ${stderr}`)
  await allHold(ITEMS + FIXES)
  const importMs = performance.now() - importing.at
  await allIndexed()
  const perItem = (cpuMs() - importing.cpu) / ITEMS / machines
  const importTerms = ((await first.leader())?.term ?? Number.NaN) - importing.term

  progress('the leader is killed while all are asked')
  const leader = await leaderAmong(nodes)
  if (!leader) throw new Error('no leader')
  const survivors = nodes.filter((node) => node !== leader)
  const asker = survivors.includes(first) ? first : second
  // The first question of a process compiles its code, which busy nodes have done long before.
  for (const { api } of survivors) await api.ask({ method: 'POST', path: '/v1/resolve', body: { error } })
  const over = new AbortController()
  const busy = survivors.map(async ({ api }) => {
    while (!over.signal.aborted)
      await api.ask({ method: 'POST', path: '/v1/resolve', body: { error } }).catch(() => sleep(10))
  })
  const before = (await asker.leader())?.term ?? 0
  await leader.end('SIGKILL')
  const killed = performance.now()
  await until('a setting is accepted', async () => {
    const body = { value: 7 }
    const reply = await asker.api.call({ method: 'PUT', path: '/v1/settings/x.after', body }).catch(() => undefined)
    return reply?.status === 200
  })
  const failoverMs = performance.now() - killed
  const terms = ((await asker.leader())?.term ?? 0) - before
  over.abort()
  await Promise.all(busy)

  const title = `${machines} machines`
  printSection({
    title,
    about: `One node on each, in network namespaces of one computer with ${availableParallelism()} cores.`,
    header: ['figure', 'measured', 'aim'],
    rows: [
      ['at rest, of the whole computer', `${digits(atRest)} %`, '≤ 10 %'],
      ['processor of all nodes for each of many unknown errors', `${digits(perUnknown)} ms`, ''],
      ['the first fix is shared → all have it', `${digits(firstMs)} ms`, ''],
      ['a later one, median', `${digits(laterMedian)} ms`, '≤ 300 ms'],
      [`${ITEMS} items imported → all have them`, `${digits(importMs)} ms`, ''],
      ['processor per item and node, with the index', `${digits(perItem)} ms`, '≤ 0.5 ms'],
      ['elections meanwhile', String(importTerms), '0'],
      ['leader killed, all nodes busy → next setting', `${digits(failoverMs)} ms`, '≤ 1000 ms'],
      ['terms of that election', String(terms), '≤ 2'],
    ],
  })
})
