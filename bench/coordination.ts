/**
 * Measures how a swarm forms, survives and merges, and the time to write a setting: `node bench/coordination.ts
 * [--runs 10] [--writes 1000] [--only formation,join,succession,bridge,write]`. Needs root for network namespaces;
 * `etcd` is the anchor of the writes (Debian: etcd-server).
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '../test/support/cli.ts'
import { agreement, type HostNode, hostSwarm, type LeaderReply, votersOf } from '../test/support/host-swarm.ts'
import { whyNoNetwork } from '../test/support/netns.ts'
import type { Scope } from '../test/support/scope.ts'
import { etcdGroup, etcdVersion } from './failover/etcd.ts'
import type { Member } from './failover/trials.ts'
import { ensureBuilt } from './nodes.ts'
import { bench, type Figure, option, printFigures, progress, selected, timed } from './support.ts'

const runs = option('runs', 10)
const writes = option('writes', 1_000)
const parts = selected(['formation', 'join', 'succession', 'bridge', 'write'])
const wanted = (part: string): boolean => parts.includes(part)

const TIMEOUT_MS = 60_000
const WARM_UP = 50

type Condition = (replies: readonly LeaderReply[]) => boolean

/** Returns the milliseconds until all nodes agree and their replies satisfy a condition. */
const agreed = (nodes: readonly HostNode[], condition: Condition = () => true): Promise<number> =>
  timed(() =>
    until(
      'the nodes agree',
      async () => {
        const replies = await agreement(nodes)
        return replies !== undefined && condition(replies)
      },
      TIMEOUT_MS,
    ),
  )

/** Runs one trial in its own scope, which is closed before the next trial. */
async function alone<T>(whole: Scope, run: (scope: Scope) => Promise<T>): Promise<T> {
  await using stack = new AsyncDisposableStack()
  whole.after(() => stack.disposeAsync())
  return await run({ after: (close) => stack.defer(async () => void (await close())) })
}

async function answers(nodes: readonly HostNode[]): Promise<number> {
  return timed(() =>
    until('all answer', async () => (await Promise.all(nodes.map((node) => node.leader()))).every(Boolean)),
  )
}

interface Formation {
  readonly up: number[]
  readonly three: number[]
  readonly five: number[]
}

async function formation(whole: Scope): Promise<Formation> {
  const all: Formation = { up: [], three: [], five: [] }
  for (let run = 0; run < runs; run++) {
    progress(`five nodes at once, ${run + 1} of ${runs}`)
    await alone(whole, async (scope) => {
      const { nodes } = hostSwarm(scope, 5)
      const since = performance.now()
      const sinceThen = async (event: Promise<unknown>): Promise<number> => {
        await event
        return performance.now() - since
      }
      for (const node of nodes) node.launch()
      const up = sinceThen(answers(nodes))
      const three = sinceThen(agreed(nodes, (replies) => votersOf(replies) >= 3))
      all.up.push(await up)
      all.three.push(await three)
      // Five voters need ten seconds of health, so that is measured only once.
      if (run === 0) all.five.push(await sinceThen(agreed(nodes, (replies) => votersOf(replies) === 5)))
    })
  }
  return all
}

/** Adds a fifth node to four, repeatedly. */
async function joins(whole: Scope): Promise<number[]> {
  const all: number[] = []
  await alone(whole, async (scope) => {
    const { nodes } = hostSwarm(scope, 5)
    const [joining, ...others] = nodes
    if (!joining) return
    await Promise.all(others.map((node) => node.start()))
    await agreed(others, (replies) => votersOf(replies) >= 3)
    for (let run = 0; run < runs; run++) {
      progress(`a fifth node joins, ${run + 1} of ${runs}`)
      joining.launch()
      await until('the new node answers', async () => (await joining.leader()) !== undefined)
      const since = performance.now()
      const lists = async (node: HostNode): Promise<boolean> => {
        const { nodes: seen } = await node.api.ask<Seen>({ method: 'GET', path: '/v1/nodes' })
        return seen.some(({ health, name }) => name === joining.name && health === 'healthy')
      }
      await until('all nodes list the new node', async () => (await Promise.all(others.map(lists))).every(Boolean))
      all.push(performance.now() - since)
      await joining.end('SIGTERM')
      await sleep(1_000)
    }
  })
  return all
}

interface Seen {
  readonly nodes: readonly { readonly name: string; readonly health: string }[]
}

interface Succession {
  readonly dead: number[]
  readonly coordinates: number[]
}

async function succession(whole: Scope): Promise<Succession> {
  const all: Succession = { dead: [], coordinates: [] }
  for (let run = 0; run < runs; run++) {
    progress(`the sole voter of two is killed, ${run + 1} of ${runs}`)
    await alone(whole, async (scope) => {
      const { nodes } = hostSwarm(scope, 2)
      await Promise.all(nodes.map((node) => node.start()))
      await agreed(nodes, (replies) =>
        ['voter', 'standby'].every((seat) => replies.some((reply) => reply.seat === seat)),
      )
      await sleep(1_000)
      const replies = await Promise.all(nodes.map((node) => node.leader()))
      const sole = nodes.find((_, at) => replies[at]?.seat === 'voter')
      const other = nodes.find((node) => node !== sole)
      if (!sole || !other) throw new Error('there is no sole voter')
      const since = performance.now()
      sole.signal('SIGKILL')
      const health = async (): Promise<boolean> => {
        const { nodes: seen } = await other.api.ask<Seen>({ method: 'GET', path: '/v1/nodes' })
        return seen.some((node) => node.name === sole.name && node.health === 'dead')
      }
      await until('the killed voter is reported dead', health)
      all.dead.push(performance.now() - since)
      await until(
        'the surviving node is the leader',
        async () => (await other.leader())?.state === 'leader',
        TIMEOUT_MS,
      )
      all.coordinates.push(performance.now() - since)
    })
  }
  return all
}

interface Bridge {
  readonly seen: number[]
  readonly one: number[]
}

async function bridge(whole: Scope, count: number): Promise<Bridge> {
  const all: Bridge = { seen: [], one: [] }
  for (let run = 0; run < count; run++) {
    progress(`two swarms of five are bridged, ${run + 1} of ${count}`)
    await alone(whole, async (scope) => {
      const { network, nodes } = hostSwarm(scope, 10, () => ({}), 5)
      for (const node of nodes) node.launch()
      await answers(nodes)
      const three: Condition = (replies) => votersOf(replies) >= 3
      await Promise.all([agreed(nodes.slice(0, 5), three), agreed(nodes.slice(5), three)])
      await sleep(1_000)
      const since = performance.now()
      network.bridge()
      const sees = async (node: HostNode): Promise<boolean> => {
        const { swarm } = await node.api.ask<{ swarm: { nodes: number } }>({ method: 'GET', path: '/v1/status' })
        return swarm.nodes === nodes.length
      }
      const seen = until(
        'all nodes see each other',
        async () => (await Promise.all(nodes.map(sees))).every(Boolean),
        TIMEOUT_MS,
      ).then(() => all.seen.push(performance.now() - since))
      await agreed(nodes)
      all.one.push(performance.now() - since)
      await seen
    })
  }
  return all
}

async function sequential(put: (value: string) => Promise<unknown>): Promise<number[]> {
  const times: number[] = []
  for (let n = 0; n < WARM_UP + writes; n++) {
    const ms = await timed(() => put(String(n)))
    if (n >= WARM_UP) times.push(ms)
  }
  return times
}

interface Writes {
  readonly leader: number[]
  readonly follower: number[]
  readonly etcd: number[] | undefined
}

async function settings(whole: Scope): Promise<Writes> {
  const ours = await alone(whole, async (scope) => {
    const { nodes } = hostSwarm(scope, 3)
    await Promise.all(nodes.map((node) => node.start()))
    await agreed(nodes, (replies) => votersOf(replies) === 3)
    const replies = await Promise.all(nodes.map((node) => node.leader()))
    const times: number[][] = []
    for (const leads of [true, false]) {
      const node = nodes.find((_, at) => (replies[at]?.state === 'leader') === leads)
      if (!node) throw new Error('no leader')
      progress(`${writes} writes through ${leads ? 'the leader' : 'another'}`)
      times.push(
        await sequential((value) => node.api.ask({ method: 'PUT', path: '/v1/settings/x.bench', body: { value } })),
      )
    }
    return times
  })
  const [leader = [], follower = []] = ours
  if (!etcdVersion().ok) return { leader, follower, etcd: undefined }
  progress(`${writes} writes to etcd`)
  const etcd = await alone(whole, async (scope) => {
    const { members } = await etcdGroup(scope, 'etcd', { heartbeatMs: 100, electionMs: 1000 })
    const never = new AbortController().signal
    const found = await leaderOf(members)
    return await sequential((value) => found.put(value, never))
  })
  return { leader, follower, etcd }
}

async function leaderOf(members: readonly Member[]): Promise<Member> {
  let found: Member | undefined
  await until('etcd has a leader', async () => {
    try {
      const names = await Promise.all(members.map((member) => member.leader(AbortSignal.timeout(1_000))))
      found = members.find(({ name }) => names.every((other) => other === name))
    } catch {}
    return found !== undefined
  })
  if (!found) throw new Error('etcd has no leader')
  return found
}

await bench(async (scope) => {
  const why = whyNoNetwork()
  if (why !== undefined) throw new Error(why)
  ensureBuilt()
  const figures: Figure[] = []
  if (wanted('formation')) {
    const { five, three, up } = await formation(scope)
    figures.push(
      { what: 'five nodes launched at once until all answer', unit: 'ms', samples: up, anchor: up },
      { what: 'until they are one swarm with three voters', unit: 'ms', samples: three, anchor: up, aim: 6_000 },
      { what: 'until it has five voters', unit: 'ms', samples: five, anchor: up },
    )
  }
  if (wanted('join'))
    figures.push({
      what: 'a fifth node answers, until the four list it as healthy',
      unit: 'ms',
      samples: await joins(scope),
      aim: 300,
    })
  if (wanted('succession')) {
    const { coordinates, dead } = await succession(scope)
    figures.push(
      { what: 'the sole voter of two killed until the other calls it dead', unit: 'ms', samples: dead, anchor: dead },
      { what: 'until the other leads', unit: 'ms', samples: coordinates, anchor: dead, aim: 5_000 },
    )
  }
  if (wanted('bridge')) {
    const { one, seen } = await bridge(scope, Math.min(runs, 5))
    figures.push(
      { what: 'two swarms of five bridged until all ten see all', unit: 'ms', samples: seen, anchor: seen },
      { what: 'until all ten share one Raft history', unit: 'ms', samples: one, anchor: seen, aim: 5_000 },
    )
  }
  if (wanted('write')) {
    const { etcd, follower, leader } = await settings(scope)
    const anchor = etcd ? { anchor: etcd } : {}
    figures.push(
      { what: 'a setting written through the leader of three', unit: 'ms', samples: leader, ...anchor, aim: 5 },
      { what: 'through another voter', unit: 'ms', samples: follower, ...anchor, aim: 5 },
      ...(etcd
        ? [{ what: `${etcdVersion().text}, through its leader`, unit: 'ms', samples: etcd, anchor: etcd } as const]
        : []),
    )
  }
  printFigures(
    'Forming a swarm, failover and merging',
    'Each node has its own network namespace and is started with only `--open`. Anchors: for formation, the time until all processes answer; for succession, the time until the failure is detected; for a bridge, the time until all ten discover each other; for sequential writes, etcd.',
    figures,
  )
})
