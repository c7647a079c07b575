import type { PeerDiscovery } from '@libp2p/interface'
import { mdns, type MulticastDNSComponents } from '@libp2p/mdns'
import type { Random } from '../../../common/index.ts'
import type { Timers } from '../transport.ts'

/** Maximum time between two queries in a small swarm; after startup they only make up for lost packets. Milliseconds. */
export const MDNS_MS = 20_000
/** A node waits one more interval for each this many peers, because they all answer. */
const PEERS_PER_INTERVAL = 4
/** The longest possible timer delay; disables the library's own periodic query. Milliseconds. */
const NEVER_MS = 2 ** 31 - 1

type OnQuery = (packet: { readonly questions: readonly { readonly name: string }[] }) => void

/** The socket of `@libp2p/mdns`, which its type declarations omit. */
export interface MdnsSocket {
  on(event: 'query', heard: OnQuery): unknown
  query(name: string, type: 'PTR'): void
}

interface MdnsParts {
  readonly random: Random
  readonly timers: Timers
  readonly peerCount: () => number
}

/** Returns the mDNS service of a swarm. */
export function mdnsService(tag: string, parts: MdnsParts): (components: MulticastDNSComponents) => PeerDiscovery {
  // RFC 6335 allows a service name of 15 characters, and strict resolvers drop longer ones.
  const serviceTag = `_mcps-${tag.slice(0, 10)}._udp.local`
  return (components) => {
    const service = mdns({ serviceTag, interval: NEVER_MS })(components) as PeerDiscovery & {
      readonly mdns?: MdnsSocket
      _onMdnsQuery: OnQuery
    }
    // The library lists this machine's addresses for every query on the network, also those of other programs.
    const answer = service._onMdnsQuery
    service._onMdnsQuery = (packet) => packet.questions[0]?.name === serviceTag && answer(packet)
    let stop: (() => void) | undefined
    return Object.assign(service, {
      afterStart: () => void (stop = service.mdns && queryInTurns(service.mdns, serviceTag, MDNS_MS, parts)),
      beforeStop: () => stop?.(),
    })
  }
}

/**
 * Queries only when no node has done so recently (duplicate question suppression, RFC 6762 §7.3). Every node answers
 * each query and hears each answer, so without this a node's work would grow quadratically. Returns a stop function.
 */
export function queryInTurns(
  socket: MdnsSocket,
  name: string,
  everyMs: number,
  { peerCount, random, timers }: MdnsParts,
): () => void {
  let cancel = (): void => {}
  let isStopped = false
  const wait = (intervals = 1): void => {
    cancel()
    if (isStopped) return
    // Jitter makes one node query first, which resets the others' timers.
    cancel = timers.after(everyMs * (1 - random.next() / 4), () => {
      if (peerCount() > intervals * PEERS_PER_INTERVAL) return wait(intervals + 1)
      wait()
      socket.query(name, 'PTR')
    })
  }
  socket.on('query', ({ questions }) => questions[0]?.name === name && wait())
  wait()
  return () => {
    isStopped = true
    cancel()
  }
}
