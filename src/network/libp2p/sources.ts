import { createSocket } from 'node:dgram'
import { codeOf, type NodeId } from '../../common/index.ts'
import { discovery, type DiscoveryReport, peersText } from '../transport.ts'
import { MDNS_MS } from './mdns.ts'

/** Peers counted per source. */
const FOUND_MAX = 10_000

/** Records which source named which peer. */
export class Sources {
  readonly #found = new Map<string, Set<NodeId>>()

  /** Returns true when the source names the peer for the first time. */
  found(source: string, peer: NodeId): boolean {
    const peers = this.#found.get(source) ?? new Set<NodeId>()
    this.#found.set(source, peers)
    if (peers.has(peer) || peers.size >= FOUND_MAX) return false
    peers.add(peer)
    return true
  }

  count(source: string): number {
    return this.#found.get(source)?.size ?? 0
  }
}

/** libp2p's mDNS does not report that it cannot send; asking the system for a route costs no packet. */
export async function mdnsReport(found: number): Promise<DiscoveryReport> {
  const error = await noRoute('224.0.0.251', 5353)
  return error === undefined
    ? discovery('mdns', found, `asking every ${MDNS_MS / 1000} s; ${peersText(found)} answered`)
    : discovery('mdns', found, `no route for multicast (${error}), nothing is sent`, false)
}

/** Returns why packets to an address cannot leave this host; connecting a UDP socket only looks up the route. */
function noRoute(address: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4')
    const done = (error?: Error | null): void => {
      socket.close()
      resolve(error ? codeOf(error) || error.message : undefined)
    }
    // Node.js passes an error to this callback, whatever its type says.
    socket.connect(port, address, done)
  })
}
