import { BoundedMap, interleaved, type NodeId } from '../../common/index.ts'
import { ADDRESSES_PER_PEER_MAX } from './hello.ts'

/** Number of peers whose addresses are kept; the least recently reported is evicted first. */
const PEERS_MAX = 4096
/** Sources, most reliable first: addresses that worked, this user's files, authenticated reports, the rest. */
const ORDER = ['worked', 'registry', 'beacon', 'identify', 'join', 'peers', 'peer store', 'mdns', 'dht']

/** Addresses of peers by the source that reported them: a source replaces only its own reports. */
export class AddressBook {
  readonly #book = new BoundedMap<NodeId, Map<string, readonly string[]>>(PEERS_MAX)

  /** Returns true when the source reported something new. */
  note(source: string, peer: NodeId, addresses: readonly string[]): boolean {
    if (addresses.length === 0) return false
    const bySource = this.#book.get(peer) ?? new Map<string, readonly string[]>()
    const before = bySource.get(source)
    const now = addresses.slice(0, ADDRESSES_PER_PEER_MAX)
    bySource.set(source, now)
    this.#book.set(peer, bySource)
    return before === undefined || now.some((address) => !before.includes(address))
  }

  /** Returns the best addresses first, interleaving sources so that one stale source cannot crowd out the others. */
  of(peer: NodeId): string[] {
    const bySource = this.#book.get(peer)
    return [...new Set(interleaved(ORDER.map((source) => bySource?.get(source) ?? [])))]
  }

  forget(peer: NodeId): void {
    this.#book.delete(peer)
  }

  peers(): NodeId[] {
    return [...this.#book.keys()]
  }
}
