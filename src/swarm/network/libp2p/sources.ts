import { createSocket } from 'node:dgram'
import { codeOf, type NodeId } from '../../../common/index.ts'
import { discovery, type DiscoveryReport, peersText } from '../transport.ts'
import { MDNS_MS } from './mdns.ts'

/** Peers counted per source. */
const FOUND_MAX = 10_000

/** Records which source named which peer. */
export class Sources {
  readonly #found = new Map<string, Set<NodeId>>()

  /** Returns true when the source names the peer for the first time. */
  found(source: string, peer: NodeId): boolean {
    const peers = this.#found.getOrInsertComputed(source, () => new Set())
    if (peers.has(peer) || peers.size >= FOUND_MAX) return false
    peers.add(peer)
    return true
  }

  count(source: string): number {
    return this.#found.get(source)?.size ?? 0
  }
}

const MDNS_GROUP = '224.0.0.251'
const MDNS_PORT = 5353

/** Returns the state of mDNS. libp2p does not report that it cannot listen or send. */
export async function mdnsReport(found: number): Promise<DiscoveryReport> {
  const fault = await mdnsFault()
  const detail = fault ?? `asking every ${MDNS_MS / 1000} s; ${peersText(found)} answered`
  return discovery('mdns', found, detail, fault === undefined)
}

/** Returns why a socket like that of libp2p cannot work. Connecting a UDP socket only looks up the route. */
function mdnsFault(): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket({ type: 'udp4', reuseAddr: true })
    const done = (what: string) => (error?: Error | null) => {
      socket.close()
      resolve(error ? `${what} (${codeOf(error) || error.message}), nothing is sent` : undefined)
    }
    socket.once('error', done(`UDP port ${MDNS_PORT} is not available`))
    // Node.js passes an error to the callback of `connect`, whatever its type says.
    socket.bind(MDNS_PORT, () => socket.connect(MDNS_PORT, MDNS_GROUP, done('no route for multicast')))
  })
}
