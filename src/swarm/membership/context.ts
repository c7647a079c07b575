import { type Clock, type NodeId, type Random, sample } from '../../common/index.ts'
import type { Health, MembershipMessage, Role } from './messages.ts'

/*
 * Lifeguard's local health multiplier: 1 when healthy, up to SCORE_MAX when this node's probes fail where others'
 * succeed, when it was wrongly accused, or when its event loop is delayed. It multiplies the node's own time-outs, so
 * that a slow node does not declare others dead.
 */

export const SCORE_MAX = 8
/** A tick this late costs one point, and one more for each further delay of this length. Milliseconds. */
const LATE_MS = 100
/** Maximum points for one late tick, however long the delay. */
const LATE_POINTS_MAX = 4
/** Number of on-time ticks that remove one point. */
const PUNCTUAL_TICKS = 10

const bounded = (points: number): number => Math.min(SCORE_MAX - 1, Math.max(0, points))

export class OwnHealth {
  #missed = 0
  #late = 0
  #punctual = 0

  /** 1 to SCORE_MAX. */
  get score(): number {
    return 1 + bounded(this.#missed + this.#late)
  }

  tick(lateMs: number): void {
    if (lateMs >= LATE_MS) {
      this.#punctual = 0
      this.#late = bounded(this.#late + Math.min(LATE_POINTS_MAX, Math.floor(lateMs / LATE_MS)))
      return
    }
    this.#punctual += 1
    if (this.#punctual % PUNCTUAL_TICKS === 0) this.#late = bounded(this.#late - 1)
  }

  /** Called when a probe failed and this node may be at fault, or when others wrongly suspected this node. */
  missed(): void {
    this.#missed = bounded(this.#missed + 1)
  }

  answered(): void {
    this.#missed = bounded(this.#missed - 1)
  }
}

export interface Member {
  readonly id: NodeId
  readonly name: string
  readonly role: Role
  readonly version: string
  readonly since: number
  readonly health: Health
  /** Local time of the last change of `health`. */
  readonly healthSince: number
  /** Round trip, milliseconds; null until a probe was answered. */
  readonly rttMs: number | null
  /** The peer's clock minus this node's, milliseconds. */
  readonly offsetMs: number | null
  readonly items: number
  /** Local time of the last message received directly from the peer. */
  readonly heard: number
}

export type MembersEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: MembershipMessage }
  | { readonly do: 'joined'; readonly member: Member }
  | { readonly do: 'left'; readonly member: Member; readonly why: string }
  | { readonly do: 'digest'; readonly peer: NodeId; readonly digest: string }
  /** The connection may be half-open: close it unless something arrives on it. */
  | { readonly do: 'check'; readonly peer: NodeId }
  | { readonly do: 'note'; readonly level: 'debug' | 'info' | 'warn'; readonly text: string }

type Mutable = { -readonly [Key in keyof Member]: Member[Key] }

/** A member, or a connection that may become one. */
export interface Peer extends Mutable {
  incarnation: number
  connected: boolean
  /** True once the peer's hello has arrived on the current connection. */
  greeted: boolean
  /** True once any hello has arrived; the peer then stays listed after it disconnects. */
  known: boolean
  upTick: number
  /** Tick of its last message on this connection. */
  heardTick: number
  /** Start of the suspicion, this node's health score at that time, and the reason. */
  suspicion: { readonly tick: number; readonly score: number; readonly why: string } | undefined
  /** Nodes that suspect the peer in its current incarnation. */
  readonly accusers: Set<NodeId>
  /** A report that it died or left, made while this node's connection to it was still open. */
  claim: { readonly health: 'dead' | 'left'; readonly by: NodeId; readonly tick: number } | undefined
}

export function createPeer(id: NodeId, now: number): Peer {
  return {
    id,
    name: '',
    role: 'auto',
    version: '',
    since: now,
    health: 'healthy',
    healthSince: now,
    rttMs: null,
    offsetMs: null,
    items: 0,
    heard: now,
    incarnation: 0,
    connected: false,
    greeted: false,
    known: false,
    upTick: 0,
    heardTick: 0,
    suspicion: undefined,
    accusers: new Set(),
    claim: undefined,
  }
}

export const isGone = ({ health }: { readonly health: Health }): boolean => health === 'dead' || health === 'left'

export function view(peer: Peer): Member {
  const { health, healthSince, heard, id, items, name, offsetMs, role, rttMs, since, version } = peer
  return { id, name, role, version, since, health, healthSince, rttMs, offsetMs, items, heard }
}

/** Disconnected peers that stay in the list of nodes. */
const GONE_MAX = 100

/** State that the parts of this module share: peers, time, and the effects being collected. */
export class MembershipContext {
  readonly id: NodeId
  readonly clock: Clock
  readonly random: Random
  readonly peers = new Map<NodeId, Peer>()
  readonly own = new OwnHealth()
  /** Incremented when this node refutes a report that it is suspect or dead. */
  incarnation: number
  tick = 0
  readonly #effects: MembersEffect[] = []

  constructor(id: NodeId, incarnation: number, clock: Clock, random: Random) {
    this.id = id
    this.incarnation = incarnation
    this.clock = clock
    this.random = random
  }

  /** Number of members that are not known to be gone, this node included. */
  get size(): number {
    let size = 1
    for (const peer of this.peers.values()) if (peer.known && !isGone(peer)) size += 1
    return size
  }

  nameOf(id: NodeId): string {
    return this.peers.get(id)?.name || id
  }

  /** Returns up to `count` random peers that satisfy `passes`. */
  some(count: number, passes: (peer: Peer) => boolean): Peer[] {
    return sample(this.random, [...this.peers.values()].filter(passes), count)
  }

  send(to: NodeId, message: MembershipMessage): void {
    this.push({ do: 'send', to, message })
  }

  note(level: 'debug' | 'info' | 'warn', text: string): void {
    this.push({ do: 'note', level, text })
  }

  push(effect: MembersEffect): void {
    this.#effects.push(effect)
  }

  takeEffects(): readonly MembersEffect[] {
    return this.#effects.splice(0)
  }

  /** Keeps the list of disconnected peers within its limit; forgets the oldest. */
  moveToGone(peer: Peer): void {
    this.peers.delete(peer.id)
    this.peers.set(peer.id, peer)
    const gone = [...this.peers.values()].filter((one) => isGone(one) && !one.connected)
    if (gone.length > GONE_MAX && gone[0]) this.peers.delete(gone[0].id)
  }
}
