import type { Clock, NodeId, Random } from '../../../common/index.ts'
import type { NodeKey } from '../node-key.ts'
import type { GroupKey } from '../secrets.ts'
import type { Gate, Timers } from '../transport.ts'

export interface Libp2pTransportOptions {
  /** This node's key pair (`loadOrCreateIdentity`). */
  readonly key: NodeKey
  /** The swarm's public id. */
  readonly swarm: NodeId
  /** The secret that members share; authenticates beacons. */
  readonly group: GroupKey
  /** Decides who is a member. */
  readonly gate: Gate
  /** Returns what beacons advertise: the swarm's founding time, and whether it has one user on one machine. */
  readonly looks: () => { readonly founded: number; readonly alone: boolean }
  /** The node's name in the registry. */
  readonly name: string
  /** IP addresses to listen on. Default: every IPv4 and IPv6 address. Those that the host lacks are skipped. */
  readonly hosts?: readonly string[]
  /** TCP port. Default DEFAULT_PORT; 0 takes any free one. */
  readonly port?: number
  /** True when the user asked for exactly this port: a busy one is then an error. Default false: any free one. */
  readonly portFixed?: boolean
  /** WebSocket port; none by default (twice the cost of TCP, for networks that allow nothing else). */
  readonly websocketPort?: number
  /** Directory of the peer store. Without it known peers are forgotten at the stop. */
  readonly peerStoreDir?: string
  /** Addresses to join: see `parseJoin`. */
  readonly join?: readonly string[]
  /** Addresses where this node was admitted; dialled like `join`. */
  readonly remembered?: readonly string[]
  /** Directory in which the nodes of this user on this machine find each other; none disables that. */
  readonly registryDir?: string
  /** Default true. */
  readonly beacon?: boolean
  /** UDP. Default BEACON_PORT. */
  readonly beaconPort?: number
  /** Default true. */
  readonly mdns?: boolean
  /** Default false: below some hundred nodes every node is connected to every other. */
  readonly dht?: boolean
  readonly clock: Clock
  readonly random: Random
  /** Default: the system's. */
  readonly timers?: Timers
}
