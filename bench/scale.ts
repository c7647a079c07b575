/**
 * Counts what the nodes of a large swarm send: `node bench/scale.ts [--nodes 100]`. Production engines, all connected to
 * each other, run with a simulated network, disks and clocks, so the counts do not depend on this computer. The cost of
 * the transport (encryption, keep-alives, discovery) is not included; `node bench/many.ts` has it. A thousand nodes
 * need `node --max-old-space-size=10000`, and most of an hour.
 */
import assert from 'node:assert/strict'
import { simulate, type World } from '../src/swarm/simulation/index.ts'
import { bench, digits, option, printSection, progress } from './support.ts'

const largest = option('nodes', 100)
const SIZES = [10, 30, 100].filter((size) => size < largest)
const SEED = 1
/** Virtual seconds. */
const SETTLE_S = 60
/** A multiple of the intervals of idle nodes, so that their messages cancel out. */
const WORK_S = 24
const ITEMS = 100
/** Time until the leader's heartbeats are rare again after a request. Ticks of 100 ms. */
const CALM_TICKS = 50
/** The largest swarm in which every node shares a fix. The memory of that run grows with the cube of the nodes. */
const WRITERS_MAX = 100

interface Traffic {
  readonly frames: number
  readonly bytes: number
}

/** Counts what each node sends. A published message counts once: gossip passes it on. */
class Counter {
  readonly #sent = new Map<string, { frames: number; bytes: number }>()

  readonly tap = (from: string, frame: Uint8Array): void => {
    const sent = this.#sent.get(from) ?? { frames: 0, bytes: 0 }
    sent.frames += 1
    sent.bytes += frame.length
    this.#sent.set(from, sent)
  }

  /** Returns what all nodes sent during some work and the seconds after it, less what they send at rest. */
  during(world: World, work: () => void, rest: Traffic = { frames: 0, bytes: 0 }): { all: Traffic; most: Traffic } {
    this.#sent.clear()
    const begun = world.timeline.now
    work()
    world.run(WORK_S * 10)
    const seconds = (world.timeline.now - begun) / 1000
    const each = [...this.#sent.values()]
    const sum = (of: keyof Traffic): number => each.reduce((total, sent) => total + sent[of], 0) - rest[of] * seconds
    const most = (of: keyof Traffic): number => Math.max(...each.map((sent) => sent[of]))
    return {
      all: { frames: sum('frames'), bytes: sum('bytes') },
      most: { frames: most('frames'), bytes: most('bytes') },
    }
  }
}

const fix = (at: number): { error: string; action: string } => ({
  error: `Error: part ${at} of the engine is missing`,
  action: `add part ${at}`,
})

function measure(nodes: number): readonly (readonly string[])[] {
  const counter = new Counter()
  const world = simulate({ seed: SEED, nodes, tap: counter.tap })
  world.run(SETTLE_S * 10)
  const before = process.cpuUsage()
  const atRest = counter.during(world, () => {})
  const cpuMs = process.cpuUsage(before).user / 1000 / WORK_S / nodes
  const rest = { frames: atRest.all.frames / WORK_S, bytes: atRest.all.bytes / WORK_S }
  const write = counter.during(world, () => void world.share('a', fix(0)), rest)
  const crashed = world.names[1] ?? ''
  world.crash(crashed)
  for (let at = 1; at <= ITEMS; at++) world.share('a', fix(at))
  world.run(WORK_S * 10)
  const repair = counter.during(world, () => void world.restart(crashed), rest)
  assert(world.replicasEqual(), 'the node that returned lacks items')
  const leads = (name: string): boolean => world.node(name).engine?.groupMember?.isLeading === true
  const leader = world.names.find(leads) ?? ''
  const election = counter.during(world, () => void world.crash(leader), rest)
  assert(world.names.some(leads), 'no new leader')
  // A swarm of a thousand has no room for one more.
  world.retire(leader).wait(world.names.find(leads) ?? '', 'remove-node', { node: leader })
  world.run(CALM_TICKS)
  const join = counter.during(world, () => void world.grow('auto'), rest)
  assert(world.replicasEqual(), 'the new node lacks items')
  assert(world.status(world.names.at(-1) ?? '').coordination.leader, 'the new node is no member')
  const row = (what: string, { bytes, frames }: Traffic): readonly string[] => [
    String(nodes),
    what,
    digits(frames),
    `${digits(bytes / 1024)} KiB`,
  ]
  const share = ({ bytes, frames }: Traffic, by: number): Traffic => ({ frames: frames / by, bytes: bytes / by })
  const rows = [
    [String(nodes), 'at rest, processor of each node, per second', '', `${digits(cpuMs)} ms`],
    row('at rest, each node, per second', share(rest, nodes)),
    row('at rest, busiest node, per second', share(atRest.most, WORK_S)),
    row('a fix is shared, all nodes together', write.all),
    row(`a node returns and lacks ${ITEMS} items, all together`, repair.all),
    row('the leader is killed, all together', election.all),
    row('a node joins, all together', join.all),
  ]
  if (nodes > WRITERS_MAX) return rows
  // Each node that writes adds an entry to the version vectors, which all exchange with a new node.
  for (const [at, name] of world.names.entries()) world.share(name, fix(ITEMS + 1 + at))
  world.run(WORK_S * 10)
  const later = counter.during(world, () => void world.grow('auto'), rest)
  return [...rows, row('a node joins after all have shared, all together', later.all)]
}

await bench(async () => {
  const rows: (readonly string[])[] = []
  for (const nodes of [...SIZES, largest]) {
    progress(`${nodes} nodes`)
    rows.push(...measure(nodes))
  }
  printSection({
    title: 'Traffic of large swarms',
    about: 'Messages of the engine that nodes send in a simulation; a published message counts once.',
    header: ['nodes', 'what', 'messages', 'size'],
    rows,
  })
})
