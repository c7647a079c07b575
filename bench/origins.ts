/**
 * Measures a simulated swarm that many nodes have written to, such as short-lived workers: `node bench/origins.ts
 * [--nodes 20] [--writers 2000]`. Each stays in the version vectors. Anchor: the same revisions from one writer.
 */
import { itemId, nodeId, originId, shortHash } from '../src/common/index.ts'
import type { Revision } from '../src/knowledge/index.ts'
import { signAll } from '../src/knowledge/signatures.ts'
import { simulate } from '../src/simulation/index.ts'
import { EPOCH_MS, simIdentity } from '../src/simulation/sim-node.ts'
import { bench, digits, option, printSection, progress } from './support.ts'

const nodes = option('nodes', 20)
const writers = option('writers', 2_000)
/** Ticks after each event, in which every node probes all others. */
const TICKS = 30 * nodes

/** Returns deletions, which cost the index nothing. Names are as long as real ids. */
const revisionsOf = (authors: number): readonly Revision[] =>
  Array.from({ length: writers }, (_, at) => {
    const author = nodeId(`w${at % authors}`.padEnd(52, 'x'))
    const [item, origin] = [itemId(`k_${shortHash(String(at), 16)}`), originId(author, '00000001')]
    const [seq, hlc] = [1 + Math.floor(at / authors), (EPOCH_MS - writers + at) * 1024]
    return signAll([{ v: 1, item, origin, seq, hlc, priority: 50, deleted: true, body: '' }], simIdentity(author))
  }).flat()

function cpuMs(work: () => unknown): number {
  const before = process.threadCpuUsage()
  work()
  const { system, user } = process.threadCpuUsage(before)
  return (system + user) / 1000
}

function measure(authors: number): Readonly<Record<string, number>> {
  progress(`${authors} writers`)
  const revisions = revisionsOf(authors)
  const world = simulate({ seed: 1, nodes, disk: () => revisions })
  const eachNode = (event: () => unknown): number => cpuMs(() => (event(), world.run(TICKS))) / nodes
  const fix = { error: 'Error: a part is missing', action: 'add it' }
  return {
    'all start': eachNode(() => {}),
    'at rest': eachNode(() => {}),
    'a node restarts': eachNode(() => world.crash('b').restart('b')),
    'a fix is shared': eachNode(() => world.share('a', fix)),
    '`status` after a write': (world.share('a', { ...fix, action: 'oil it' }), cpuMs(() => world.status('a'))),
  }
}

await bench(async () => {
  const [anchor, many] = [measure(1), measure(writers)]
  printSection({
    title: `${nodes} nodes after ${writers} writers`,
    about: `Processor time of each node in the ${TICKS / 10} s after an event. Anchor: the same revisions from one writer.`,
    header: ['event', 'ms', 'anchor', 'ratio'],
    rows: Object.entries(many).map(([event, ms]) => {
      const one = anchor[event] ?? 0
      return [event, digits(ms), digits(one), digits(ms / one)]
    }),
  })
})
