import {
  BoundedMap,
  CLOCK_SKEW_MS_MAX,
  type Clock,
  type NodeId,
  type Random,
  unreachable,
} from '../../common/index.ts'
import { createPeer, isGone, type Member, type MembersEffect, MembershipContext, type Peer, view } from './context.ts'
import type { Health, MembershipMessage } from './messages.ts'
import { type OwnState, Prober } from './prober.ts'
import { GossipQueue, HealthVerdicts } from './verdicts.ts'

/** Compares the members' clocks, and reports once which one is wrong and once when all agree again. */
class ClockWatch {
  readonly #context: MembershipContext
  #reported = ''
  #correctionMs = 0

  constructor(context: MembershipContext) {
    this.#context = context
  }

  /**
   * Offset to the majority's clocks or, without a majority, to the peers' median, milliseconds. Null without peers.
   */
  get offsetMs(): number | null {
    const offsets = this.#offsets
    return offsets.length === 0 ? null : (this.#majorityOffset ?? offsets[offsets.length >> 1] ?? null)
  }

  /** Lag of this clock behind the majority; 0 when it is close, or when there is no majority. */
  get behindMs(): number {
    if (this.#areWithin(CLOCK_SKEW_MS_MAX)) return 0
    const most = this.#majorityOffset ?? 0
    return Math.abs(most) > CLOCK_SKEW_MS_MAX ? most : 0
  }

  /**
   * The offset from this clock to the median of all members' clocks (including this one), so that every member
   * derives the same time. 0 if it is small; the last known value if there are no peers.
   */
  get correctionMs(): number {
    const peers = this.#offsets
    if (peers.length > 0) {
      const all = [...peers, 0].sort((a, b) => a - b)
      const middle = (all.length - 1) / 2
      const median = Math.round(((all[Math.floor(middle)] ?? 0) + (all[Math.ceil(middle)] ?? 0)) / 2)
      this.#correctionMs = Math.abs(median) > CLOCK_SKEW_MS_MAX ? median : 0
    }
    return this.#correctionMs
  }

  /** Offset to the median clock if a majority of all clocks (including this one) is close to it; otherwise null. */
  get #majorityOffset(): number | null {
    const all = [...this.#offsets, 0].sort((a, b) => a - b)
    const middle = all[all.length >> 1] ?? 0
    const near = all.filter((offset) => Math.abs(offset - middle) <= CLOCK_SKEW_MS_MAX)
    return near.length * 2 > all.length ? middle : null
  }

  /** Returns whether no peer's clock is further from this one. That is the usual case, which needs no sorting. */
  #areWithin(ms: number): boolean {
    for (const { offsetMs } of this.#context.peers.values()) if (Math.abs(offsetMs ?? 0) > ms) return false
    return true
  }

  get #offsets(): readonly number[] {
    return this.#measured.map(({ offsetMs }) => offsetMs).sort((a, b) => a - b)
  }

  get #measured(): readonly { readonly name: string; readonly offsetMs: number }[] {
    return [...this.#context.peers.values()].flatMap(({ connected, id, offsetMs }) =>
      connected && offsetMs !== null ? [{ name: this.#context.nameOf(id), offsetMs }] : [],
    )
  }

  check(): void {
    if (this.#reported === '' && this.#areWithin(CLOCK_SKEW_MS_MAX / 2)) return
    const offset = this.offsetMs ?? 0
    const isOwn = Math.abs(offset) > CLOCK_SKEW_MS_MAX
    const others = this.#measured.filter(({ offsetMs }) => Math.abs(offsetMs - offset) > CLOCK_SKEW_MS_MAX)
    const wrong = [...(isOwn ? ["this machine's"] : []), ...others.map(({ name }) => name)].join(', ')
    if (wrong === this.#reported) return
    this.#reported = wrong
    if (wrong === '') return this.#context.note('info', 'the clocks agree again')
    const far = (ms: number): string => `${Math.round(Math.abs(ms) / 1000)} s`
    if (isOwn)
      this.#context.note(
        'warn',
        `this machine's clock is ${far(offset)} ${offset > 0 ? 'behind' : 'ahead of'} its peers': check the time (mcp-swarm doctor)`,
      )
    for (const { name, offsetMs } of others) {
      const where = offsetMs > offset ? 'ahead' : 'behind'
      this.#context.note('warn', `the clock of ${name} is ${far(offsetMs - offset)} ${where}: check the time there`)
    }
  }
}

const NUMBERS = /^(\d{1,6})\.(\d{1,6})\.(\d{1,6})/

/** Compares two versions (semver.org) by their three numbers. An invalid version is never later. */
export function isLater(version: string, than: string): boolean {
  const [one, other] = [version, than].map((text) => NUMBERS.exec(text)?.slice(1).map(Number))
  if (!one || !other) return false
  const at = one.findIndex((part, index) => part !== other[index])
  return at >= 0 && (one[at] ?? 0) > (other[at] ?? 0)
}

/*
 * The membership core (SWIM): which nodes are connected, their health, and their latency. Inputs are transport events
 * (`up`, `down`, `refused`), messages (`receive`) and time (`tick`); `verdicts.ts` decides about health.
 */

/** Interval for asking again for a missing hello. Ticks of 100 ms. */
const HELLO_TICKS = 10
/** Number of removed nodes remembered; short-lived workers add one each. */
const REMOVED_MAX = 2_000

interface MembersParts {
  readonly clock: Clock
  readonly random: Random
  readonly self: Pick<Member, 'id' | 'name' | 'role' | 'version' | 'since'>
}

export class Members {
  readonly #self: MembersParts['self']
  readonly #context: MembershipContext
  readonly #clocks: ClockWatch
  readonly #prober: Prober
  readonly #verdicts: HealthVerdicts
  /** Nodes removed from the swarm while offline. After a restart it is refilled from the Raft log. */
  readonly #removed = new BoundedMap<NodeId, true>(REMOVED_MAX)

  constructor({ clock, random, self }: MembersParts) {
    this.#self = self
    // The start time is the initial incarnation, because it increases across restarts. If the clock was set back,
    // refutations raise the incarnation far enough.
    this.#context = new MembershipContext(self.id, Math.max(0, self.since), clock, random)
    this.#clocks = new ClockWatch(this.#context)
    const gossip = new GossipQueue()
    this.#verdicts = new HealthVerdicts(this.#context, gossip, (peer) => this.#prober.check(peer))
    this.#prober = new Prober(this.#context, gossip, this.#verdicts)
  }

  /** Peers that sent a hello, by name; disconnected ones last. */
  list(): readonly Member[] {
    const known = [...this.#context.peers.values()].filter((peer) => peer.known)
    const byName = (a: Member, b: Member): number =>
      a.name === b.name ? (a.id < b.id ? -1 : 1) : a.name < b.name ? -1 : 1
    const live = known.filter((peer) => !isGone(peer)).sort(byName)
    return [...live, ...known.filter(isGone).sort(byName)].map(view)
  }

  /** True when no peer is known, or all are gone. */
  get isAlone(): boolean {
    return this.#context.peers.values().every((peer) => !peer.known || isGone(peer))
  }

  /** Local health score: 1 (healthy) to 8; slows down this node's own time-outs. */
  get score(): number {
    return this.#context.own.score
  }

  /** The number of coming ticks in which an idle node has nothing to do. */
  get idleTicks(): number {
    for (const { suspicion } of this.#context.peers.values()) if (suspicion) return 0
    return this.#prober.idleTicks
  }

  /** Undefined for a node that was never met. */
  healthOf(peer: NodeId): Health | undefined {
    const known = this.#context.peers.get(peer)
    return known?.known ? known.health : undefined
  }

  /** Returns the last round-trip time to a peer in milliseconds; null if none was measured. */
  rttMsOf(peer: NodeId): number | null {
    return this.#context.peers.get(peer)?.rttMs ?? null
  }

  /** True when the peer runs a later version and may send messages that this one does not know. */
  isNewer(peer: NodeId): boolean {
    return isLater(this.#context.peers.get(peer)?.version ?? '', this.#self.version)
  }

  /** The offset from this machine's clock to the time that the members agree on, milliseconds. */
  get clockCorrectionMs(): number {
    return this.#clocks.correctionMs
  }

  /** Lag of this machine's clock behind the majority, milliseconds; 0 when it is close. */
  get clockBehindMs(): number {
    return this.#clocks.behindMs
  }

  /** Difference between the members' clocks and this one, milliseconds; null without peers. */
  get clockOffsetMs(): number | null {
    return this.#clocks.offsetMs
  }

  up(id: NodeId): readonly MembersEffect[] {
    const now = this.#context.clock.now()
    const peer = this.#context.peers.get(id) ?? createPeer(id, now)
    this.#context.peers.set(id, peer)
    Object.assign(peer, { connected: true, greeted: false, upTick: this.#context.tick })
    this.#removed.delete(id)
    this.#hello(peer, false)
    return this.#context.takeEffects()
  }

  down(id: NodeId, why: string): readonly MembersEffect[] {
    const peer = this.#context.peers.get(id)
    if (!peer?.connected) return []
    Object.assign(peer, { connected: false, greeted: false })
    if (peer.known) this.#verdicts.closed(peer, why)
    else this.#context.peers.delete(id)
    return this.#context.takeEffects()
  }

  /** The peer's host refuses connections at every address: its process is gone. */
  refused(id: NodeId): readonly MembersEffect[] {
    const peer = this.#context.peers.get(id)
    if (peer) this.#verdicts.refused(peer)
    return this.#context.takeEffects()
  }

  /** Marks an offline node as removed from the swarm, until it reconnects. */
  forget(id: NodeId): void {
    const peer = this.#context.peers.get(id)
    if (!peer || (isGone(peer) && !peer.connected)) this.#removed.set(id, true)
  }

  isRemoved(id: NodeId): boolean {
    return this.#removed.has(id)
  }

  /** `state` is sent with probes; `lateMs` is the delay of this tick in the event loop. */
  tick(state: OwnState, lateMs = 0, isIdle = false): readonly MembersEffect[] {
    const context = this.#context
    context.tick += 1
    context.own.tick(lateMs)
    for (const peer of context.peers.values()) {
      const ticks = context.tick - peer.upTick
      if (peer.connected && !peer.greeted && ticks > 0 && ticks % HELLO_TICKS === 0) this.#hello(peer, true)
    }
    this.#prober.tick(state, isIdle)
    this.#verdicts.tick()
    return context.takeEffects()
  }

  /** Probes members immediately, to refresh their health, item counts and digests. */
  look(nodes: Iterable<NodeId> = this.#context.peers.keys()): readonly MembersEffect[] {
    for (const node of nodes) {
      const peer = this.#context.peers.get(node)
      if (peer) this.#prober.check(peer)
    }
    return this.#context.takeEffects()
  }

  receive(from: NodeId, message: MembershipMessage): readonly MembersEffect[] {
    const peer = this.#context.peers.get(from)
    if (!peer?.connected) return []
    peer.heard = this.#context.clock.now()
    if (message.kind !== 'hello' && message.kind !== 'goodbye') this.#verdicts.contact(peer)
    this.#dispatch(peer, message)
    return this.#context.takeEffects()
  }

  /** Sends `goodbye` to all peers on a graceful shutdown. */
  goodbye(): readonly MembersEffect[] {
    for (const { connected, id } of this.#context.peers.values())
      if (connected) this.#context.send(id, { kind: 'goodbye' })
    return this.#context.takeEffects()
  }

  #dispatch(peer: Peer, message: MembershipMessage): void {
    const { id } = peer
    switch (message.kind) {
      case 'hello': {
        if (message.reply) this.#hello(peer, false)
        if (peer.greeted) return
        const isNew = !peer.known
        const { incarnation, name, role, since, version } = message
        Object.assign(peer, { incarnation, name, role, since, version, greeted: true, known: true })
        this.#verdicts.greeted(peer, isNew)
        return this.#prober.greeted(peer)
      }
      case 'probe':
      case 'ack':
        peer.items = message.items
        // Gossip first: the reply may already refute it.
        this.#verdicts.hear(id, message.news)
        if (message.kind === 'probe') this.#prober.probed(peer, message)
        else this.#prober.acked(peer, message)
        this.#clocks.check()
        // A node that has just started does not know its digest yet.
        if (message.digest !== '') this.#context.push({ do: 'digest', peer: id, digest: message.digest })
        return
      case 'reach':
        return this.#prober.reach(id, message.seq, message.target)
      case 'reached':
        return this.#prober.reached(id, message.seq, message.answered)
      case 'rumour':
        return this.#verdicts.hear(id, message.news)
      case 'goodbye':
        return this.#verdicts.left(peer)
      default:
        return unreachable(message)
    }
  }

  #hello(peer: Peer, reply: boolean): void {
    const { name, role, since, version } = this.#self
    const { incarnation } = this.#context
    this.#context.send(peer.id, { kind: 'hello', name, role, version, since, incarnation, reply })
  }
}
