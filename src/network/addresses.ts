import { BoundedMap, interleaved, type NodeId } from '../common/index.ts'
import { ADDRESSES_PER_PEER_MAX } from './hello.ts'

/** Peers whose addresses are kept. Above this the least recently named one is removed. */
const PEERS_MAX = 4096
/** Sources by reliability: addresses that worked, files of this user, signed reports, others. */
const ORDER = ['worked', 'registry', 'beacon', 'identify', 'join', 'peers', 'peer store', 'mdns', 'dht']

/** Addresses of peers by the source that reported them: a source replaces only its own reports. */
export class AddressBook {
  readonly #book = new BoundedMap<NodeId, Map<string, readonly string[]>>(PEERS_MAX)

  /** Returns true when the source reported something new. */
  note(source: string, peer: NodeId, addresses: readonly string[]): boolean {
    if (addresses.length === 0) return false
    const said = this.#book.get(peer) ?? new Map<string, readonly string[]>()
    const before = said.get(source)
    const now = addresses.slice(0, ADDRESSES_PER_PEER_MAX)
    said.set(source, now)
    this.#book.set(peer, said)
    return before === undefined || now.some((address) => !before.includes(address))
  }

  /** The best addresses first, alternating between sources: outdated reports of one source do not hide others. */
  of(peer: NodeId): string[] {
    const said = this.#book.get(peer)
    return [...new Set(interleaved(ORDER.map((source) => said?.get(source) ?? [])))]
  }

  forget(peer: NodeId): void {
    this.#book.delete(peer)
  }

  peers(): NodeId[] {
    return [...this.#book.keys()]
  }
}
