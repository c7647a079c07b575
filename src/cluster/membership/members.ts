import {
  createPeer,
  introduce,
  isGone,
  type Member,
  type MembersEffect,
  MembershipContext,
  type Peer,
  view,
} from './context.ts'
import { type Clock, type NodeId, type Random, unreachable } from '../../common/index.ts'
import type { Health, MembershipMessage, Role } from './messages.ts'
import { type OwnState, Prober } from './prober.ts'
import { GossipQueue, HealthVerdicts } from './verdicts.ts'

/** Synchronised clocks differ by milliseconds; above this difference a person should look. Milliseconds. */
const CLOCK_OFFSET_MS_MAX = 2_000

/** Compares the members' clocks, and reports once which one is wrong and once when all agree again. */
class ClockWatch {
  readonly #here: MembershipContext
  #reported = ''
  #correctionMs = 0

  constructor(here: MembershipContext) {
    this.#here = here
  }

  /** Difference to the clocks of the majority, or to the median of the peers, milliseconds. Null without peers. */
  get offsetMs(): number | null {
    const offsets = this.#offsets
    return offsets.length === 0 ? null : (this.#most ?? offsets[offsets.length >> 1] ?? null)
  }

  /** How far this clock is behind the majority; 0 when it is close, or when there is no majority. */
  get behindMs(): number {
    const most = this.#most ?? 0
    return Math.abs(most) > CLOCK_OFFSET_MS_MAX ? most : 0
  }

  /**
   * What to add to this clock for the median of all members' clocks, its own included, so that every member gets the
   * same time. 0 when it is close; the last known value without peers.
   */
  get correctionMs(): number {
    const peers = this.#offsets
    if (peers.length > 0) {
      const all = [...peers, 0].sort((a, b) => a - b)
      const middle = (all.length - 1) / 2
      const median = Math.round(((all[Math.floor(middle)] ?? 0) + (all[Math.ceil(middle)] ?? 0)) / 2)
      this.#correctionMs = Math.abs(median) > CLOCK_OFFSET_MS_MAX ? median : 0
    }
    return this.#correctionMs
  }

  /** Difference to a group of close clocks, more than half of all, this one included; null when there is none. */
  get #most(): number | null {
    const all = [...this.#offsets, 0].sort((a, b) => a - b)
    const middle = all[all.length >> 1] ?? 0
    const near = all.filter((offset) => Math.abs(offset - middle) <= CLOCK_OFFSET_MS_MAX)
    return near.length * 2 > all.length ? middle : null
  }

  get #offsets(): readonly number[] {
    return this.#measured.map(({ offsetMs }) => offsetMs).sort((a, b) => a - b)
  }

  get #measured(): readonly { readonly name: string; readonly offsetMs: number }[] {
    return [...this.#here.peers.values()].flatMap(({ connected, id, offsetMs }) =>
      connected && offsetMs !== null ? [{ name: this.#here.nameOf(id), offsetMs }] : [],
    )
  }

  check(): void {
    const offset = this.offsetMs ?? 0
    const isOwn = Math.abs(offset) > CLOCK_OFFSET_MS_MAX
    const others = this.#measured.filter(({ offsetMs }) => Math.abs(offsetMs - offset) > CLOCK_OFFSET_MS_MAX)
    const wrong = [...(isOwn ? ["this machine's"] : []), ...others.map(({ name }) => name)].join(', ')
    if (wrong === this.#reported) return
    this.#reported = wrong
    if (wrong === '') return this.#here.note('info', 'the clocks agree again')
    const far = (ms: number): string => `${Math.round(Math.abs(ms) / 1000)} s`
    if (isOwn)
      this.#here.note(
        'warn',
        `this machine's clock is ${far(offset)} ${offset > 0 ? 'behind' : 'ahead of'} its peers': check the time (timedatectl)`,
      )
    for (const { name, offsetMs } of others) {
      const where = offsetMs > offset ? 'ahead' : 'behind'
      this.#here.note('warn', `the clock of ${name} is ${far(offsetMs - offset)} ${where}: check the time there`)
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

interface MembersParts {
  readonly clock: Clock
  readonly random: Random
  readonly self: {
    readonly id: NodeId
    readonly name: string
    readonly role: Role
    readonly version: string
    readonly since: number
  }
}

export class Members {
  readonly #self: MembersParts['self']
  readonly #here: MembershipContext
  readonly #clocks: ClockWatch
  readonly #prober: Prober
  readonly #verdicts: HealthVerdicts
  /** Nodes that were removed from the swarm while they were gone; after a start, those that its log names. */
  readonly #removed = new Set<NodeId>()

  constructor({ clock, random, self }: MembersParts) {
    this.#self = self
    // The start time grows with each start; if the clock was set back, the node refutes until its incarnation is high
    // enough.
    this.#here = new MembershipContext(self.id, Math.max(0, self.since), clock, random)
    this.#clocks = new ClockWatch(this.#here)
    const rumours = new GossipQueue()
    this.#verdicts = new HealthVerdicts(this.#here, rumours, (peer) => this.#prober.check(peer))
    this.#prober = new Prober(this.#here, rumours, this.#verdicts)
  }

  /** Peers that sent a hello, by name; disconnected ones last. */
  list(): readonly Member[] {
    const known = [...this.#here.peers.values()].filter((peer) => peer.known)
    const byName = (a: Member, b: Member): number =>
      a.name === b.name ? (a.id < b.id ? -1 : 1) : a.name < b.name ? -1 : 1
    const here = known.filter((peer) => !isGone(peer)).sort(byName)
    return [...here, ...known.filter(isGone).sort(byName)].map(view)
  }

  /** True when no peer is known, or all are gone. */
  get isAlone(): boolean {
    return this.#here.peers.values().every((peer) => !peer.known || isGone(peer))
  }

  /** Local health score: 1 (healthy) to 8; slows down this node's own time-outs. */
  get score(): number {
    return this.#here.own.score
  }

  /** Undefined for a node that was never met. */
  healthOf(peer: NodeId): Health | undefined {
    const known = this.#here.peers.get(peer)
    return known?.known ? known.health : undefined
  }

  /** True when the peer runs a later version and may send messages that this one does not know. */
  isNewer(peer: NodeId): boolean {
    return isLater(this.#here.peers.get(peer)?.version ?? '', this.#self.version)
  }

  /** What to add to this machine's clock for the time that the members agree on, milliseconds. */
  get clockCorrectionMs(): number {
    return this.#clocks.correctionMs
  }

  /** How far this machine's clock is behind the majority, milliseconds; 0 when it is close. */
  get clockBehindMs(): number {
    return this.#clocks.behindMs
  }

  /** Difference between the members' clocks and this one, milliseconds; null without peers. */
  get clockOffsetMs(): number | null {
    return this.#clocks.offsetMs
  }

  up(id: NodeId): readonly MembersEffect[] {
    const now = this.#here.clock.now()
    const peer = this.#here.peers.get(id) ?? createPeer(id, now)
    this.#here.peers.set(id, peer)
    Object.assign(peer, { connected: true, greeted: false, upTick: this.#here.tick })
    this.#removed.delete(id)
    this.#hello(peer, false)
    return this.#here.takeEffects()
  }

  down(id: NodeId, why: string): readonly MembersEffect[] {
    const peer = this.#here.peers.get(id)
    if (!peer?.connected) return []
    Object.assign(peer, { connected: false, greeted: false })
    if (peer.known) this.#verdicts.closed(peer, why)
    else this.#here.peers.delete(id)
    return this.#here.takeEffects()
  }

  /** The peer's host refuses connections at every address: its process is gone. */
  refused(id: NodeId): readonly MembersEffect[] {
    const peer = this.#here.peers.get(id)
    if (peer) this.#verdicts.refused(peer)
    return this.#here.takeEffects()
  }

  /** The node was removed from the swarm: it is listed again only when it returns. */
  forget(id: NodeId): void {
    const peer = this.#here.peers.get(id)
    if (!peer || (isGone(peer) && !peer.connected)) this.#removed.add(id)
  }

  isRemoved(id: NodeId): boolean {
    return this.#removed.has(id)
  }

  /** `state` is sent with probes; `lateMs` is the delay of this tick in the event loop. */
  tick(state: OwnState, lateMs = 0): readonly MembersEffect[] {
    const here = this.#here
    here.tick += 1
    here.own.tick(lateMs)
    for (const peer of here.peers.values()) {
      const ticks = here.tick - peer.upTick
      if (peer.connected && !peer.greeted && ticks > 0 && ticks % HELLO_TICKS === 0) this.#hello(peer, true)
    }
    this.#prober.tick(state)
    this.#verdicts.tick()
    return here.takeEffects()
  }

  /** Pings members at once, so that their health, items and digests are those of this moment. */
  look(nodes: Iterable<NodeId> = this.#here.peers.keys()): readonly MembersEffect[] {
    for (const node of nodes) {
      const peer = this.#here.peers.get(node)
      if (peer) this.#prober.check(peer)
    }
    return this.#here.takeEffects()
  }

  receive(from: NodeId, message: MembershipMessage): readonly MembersEffect[] {
    const peer = this.#here.peers.get(from)
    if (!peer?.connected) return []
    peer.heard = this.#here.clock.now()
    if (message.kind !== 'hello' && message.kind !== 'goodbye') this.#verdicts.contact(peer)
    this.#take(peer, message)
    return this.#here.takeEffects()
  }

  /** Says goodbye to all peers when this node stops on purpose. */
  goodbye(): readonly MembersEffect[] {
    for (const { connected, id } of this.#here.peers.values()) if (connected) this.#here.send(id, { kind: 'goodbye' })
    return this.#here.takeEffects()
  }

  #take(peer: Peer, message: MembershipMessage): void {
    const { id } = peer
    switch (message.kind) {
      case 'hello': {
        if (message.reply) this.#hello(peer, false)
        if (peer.greeted) return
        const isNew = !peer.known
        introduce(peer, message)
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
        if (message.digest !== '') this.#here.push({ do: 'digest', peer: id, digest: message.digest })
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
    const { incarnation } = this.#here
    this.#here.send(peer.id, { kind: 'hello', name, role, version, since, incarnation, reply })
  }
}
