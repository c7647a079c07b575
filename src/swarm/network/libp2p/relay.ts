import {
  circuitRelayServer,
  circuitRelayTransport,
  type CircuitRelayTransportComponents,
} from '@libp2p/circuit-relay-v2'
import type { PeerId, Transport } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { type NodeId, RecentMap } from '../../../common/index.ts'

/*
 * Connects members that cannot reach each other, such as two laptops behind NAT, through a third one that both are
 * connected to. Encryption and certificates are those of the two ends; the member between them sees only ciphertext.
 *
 * A relay accepts connections only for nodes that hold a reservation there. A node makes one when it fails to reach a
 * peer, because that peer probably cannot reach it either.
 */

/** Maximum reservations per node; the second is a fallback in case the first relay stops. */
const RELAYS_MAX = 2
/** Nodes that one relay serves: all of a large swarm. */
const SERVED_MAX = 1_000
const PEERS_MAX = 4_096

/** Returns the relay service that every member runs, without the default limits of two minutes and 128 KiB. */
export const relayService = (): ReturnType<typeof circuitRelayServer> =>
  circuitRelayServer({
    maxInboundHopStreams: SERVED_MAX,
    maxOutboundStopStreams: SERVED_MAX,
    reservations: { maxReservations: SERVED_MAX, applyDefaultLimit: false },
  })

/** The reservations of libp2p's relay transport, which its type declarations omit. */
interface Reservations {
  /** Makes a reservation and refreshes it until that fails. Does nothing if there is one. */
  addRelay(relay: PeerId, type: 'configured'): Promise<unknown>
}

export class Relays {
  /** For each peer, the connected member that last reported it, and so can relay to it. */
  readonly #namedBy = new RecentMap<NodeId, NodeId>(PEERS_MAX)
  /** Members with which this node holds a reservation. */
  readonly #relays = new Set<NodeId>()
  #reservations: Reservations | undefined

  readonly transport = (components: CircuitRelayTransportComponents): Transport => {
    const transport = circuitRelayTransport()(components) as Transport & { readonly reservationStore: Reservations }
    this.#reservations = transport.reservationStore
    return transport
  }

  named(by: NodeId, peer: NodeId): void {
    this.#namedBy.set(peer, by)
  }

  /** Returns a circuit address of the peer. `addressOf` must return a member's direct address, or undefined. */
  addressFor(peer: NodeId, addressOf: (member: NodeId) => string | undefined): string | undefined {
    const relay = this.#namedBy.get(peer)
    const address = relay === undefined ? undefined : addressOf(relay)
    return address && `${withoutPeer(address)}/p2p/${relay}/p2p-circuit/p2p/${peer}`
  }

  /** Makes a reservation with the member that reported this peer, so that the peer can connect through it. */
  async reserveFor(peer: NodeId, addressOf: (member: NodeId) => string | undefined): Promise<void> {
    const relay = this.#namedBy.get(peer)
    if (relay === undefined || addressOf(relay) === undefined) return
    if (this.#relays.size >= RELAYS_MAX)
      for (const one of this.#relays) if (addressOf(one) === undefined) this.#relays.delete(one)
    // A reservation with a known relay may have ended, if its refresh failed.
    if (this.#relays.has(relay) || this.#relays.size < RELAYS_MAX) await this.#reserve(relay)
  }

  /** A member connected: reserves again if it was a relay, since a reservation ends with its connection. */
  async connected(member: NodeId, address: string): Promise<void> {
    if (this.#relays.has(member) && relayIn(address) === undefined) await this.#reserve(member)
  }

  async #reserve(relay: NodeId): Promise<void> {
    this.#relays.add(relay)
    // The member may refuse, or be gone by now.
    await this.#reservations?.addRelay(peerIdFromString(relay), 'configured').catch(() => this.#relays.delete(relay))
  }
}

export const withoutPeer = (address: string): string => address.replace(/\/p2p\/.*$/, '')

/** Returns the relay in the address of a connection; undefined for a direct one. */
export const relayIn = (address: string): string | undefined => /\/p2p\/([^/]+)\/p2p-circuit/.exec(address)?.[1]

/** Filters out circuit addresses, which `Relays` builds itself. */
export const directAddresses = (addresses: readonly { toString(): string }[]): string[] =>
  addresses.map(String).filter((address) => relayIn(address) === undefined)
