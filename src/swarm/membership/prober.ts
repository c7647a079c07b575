import type { NodeId } from '../../common/index.ts'
import { isGone, type MembershipContext, type Peer } from './context.ts'
import type { Ack, MembershipMessage, Probe } from './messages.ts'
import type { GossipQueue, HealthVerdicts } from './verdicts.ts'
import type { z } from 'zod'

/*
 * SWIM's failure detector: pings one peer every 1.2 s, in an order shuffled each round. A peer that does not answer
 * in time is pinged again, directly and through up to three others, and then becomes suspect. Ticks are 100 ms;
 * timeouts are multiplied by the local health score.
 */

/** Protocol period. A ping costs four packets with TCP acknowledgements, so one per second would be too many. */
const PERIOD_TICKS = 12
/** Added to the period of an idle node, which spends most of its processor time on pings. */
const IDLE_EXTRA_TICKS = 12
/** Time-out of a ping; the same again for the second ping and the indirect ones. */
const TIMEOUT_TICKS = 5
/** Time-out of a ping made for another node, so that a negative result arrives within that node's time-out. */
const RELAY_TICKS = 4
const HELPERS_MAX = 3
/** Concurrent pings for other nodes; further requests are refused, which says nothing about the target. */
const RELAYS_MAX = 64
/** Interval at which a suspect is pinged, so that lost frames do not remove a member; longer in a large swarm. */
const RECHECK_TICKS = 3
/** The same for a suspect without a connection, through other nodes. */
const RECHECK_INDIRECT_TICKS = 10
/** A longer round trip means that a clock was set meanwhile. Milliseconds. */
const RTT_MS_MAX = 60_000

interface PendingProbe {
  readonly seq: number
  readonly peer: NodeId
  /** `turn`: regular ping; `check`: on demand; `again`: to a suspect; `relay`: on behalf of another node. */
  readonly why: 'turn' | 'check' | 'again' | 'relay'
  readonly tick: number
  /** Local time of the ping; undefined after a retry, when an ack cannot give the round-trip time. */
  wall: number | undefined
  /** Nodes asked to ping the peer; undefined before that. */
  helpers: readonly NodeId[] | undefined
  /** Number of them that reported that they cannot reach it either. */
  nacks: number
  readonly relayFor?: { readonly peer: NodeId; readonly seq: number }
}

/** The state that this node piggybacks on probes and acks. */
export interface OwnState {
  readonly digest: string
  readonly items: number
}

export class Prober {
  readonly #context: MembershipContext
  readonly #gossip: GossipQueue
  readonly #verdicts: HealthVerdicts
  readonly #pending = new Map<number, PendingProbe>()
  #state: OwnState = { digest: '', items: 0 }
  /** Peers still to be pinged in this round. */
  #round: NodeId[] = []
  #seq = 0
  #nextTick: number

  constructor(context: MembershipContext, gossip: GossipQueue, verdicts: HealthVerdicts) {
    this.#context = context
    this.#gossip = gossip
    this.#verdicts = verdicts
    this.#nextTick = 1 + context.random.below(PERIOD_TICKS)
  }

  /** Pings a new member at once, since its round trip and clock are unknown, and adds it to this round. */
  greeted(peer: Peer): void {
    if (!this.#round.includes(peer.id))
      this.#round.splice(this.#context.random.below(this.#round.length + 1), 0, peer.id)
    this.check(peer)
  }

  /** Pings out of turn, unless the peer was just pinged. */
  check(peer: Peer): void {
    const { tick } = this.#context
    const asked = [...this.#pending.values()].some((open) => open.peer === peer.id && open.tick === tick)
    if (peer.greeted && !asked) this.#startProbe(peer, 'check')
  }

  /** Ticks before an idle node's next ping; 0 while one is unanswered. */
  get idleTicks(): number {
    return this.#pending.size > 0
      ? 0
      : Math.min(PERIOD_TICKS, this.#nextTick - this.#context.tick - 1) + IDLE_EXTRA_TICKS
  }

  tick(state: OwnState, isIdle: boolean): void {
    this.#state = state
    for (const open of this.#pending.values()) this.#expire(open)
    this.#probeSuspects()
    if (this.#context.tick < this.#nextTick + (isIdle ? IDLE_EXTRA_TICKS : 0)) return
    this.#nextTick = this.#context.tick + PERIOD_TICKS * this.#context.own.score
    const peer = this.#next()
    if (peer) this.#startProbe(peer, 'turn')
  }

  probed(peer: Peer, { seq }: z.infer<typeof Probe>): void {
    this.#context.send(peer.id, { kind: 'ack', ...this.#digestFields(seq, peer), wall: this.#context.clock.now() })
  }

  acked(peer: Peer, { seq, wall }: z.infer<typeof Ack>): void {
    const open = this.#pending.get(seq)
    if (open?.peer !== peer.id) return
    this.#pending.delete(seq)
    if (open.wall !== undefined) measure(peer, wall, peer.heard - open.wall)
    if (open.relayFor) this.#answer(open.relayFor, true)
    else if (open.why === 'turn') this.#context.own.answered()
  }

  reach(from: NodeId, seq: number, target: NodeId): void {
    const peer = this.#context.peers.get(target)
    const relays = [...this.#pending.values()].filter(({ why }) => why === 'relay').length
    if (!peer?.greeted || isGone(peer) || relays >= RELAYS_MAX) return this.#answer({ peer: from, seq }, false)
    this.#startProbe(peer, 'relay', { peer: from, seq })
  }

  reached(from: NodeId, seq: number, answered: boolean): void {
    const open = this.#pending.get(seq)
    if (!open?.helpers?.includes(from)) return
    open.nacks += 1
    if (!answered) return
    this.#pending.delete(seq)
    if (open.why === 'turn') this.#context.own.answered()
    const peer = this.#context.peers.get(open.peer)
    if (peer) this.#verdicts.reachable(peer)
  }

  #next(): Peer | undefined {
    const { peers } = this.#context
    const isProbed = (peer: Peer): boolean => (peer.greeted ? peer.health !== 'left' : peer.known && !isGone(peer))
    for (let attempt = 0; attempt < 2; attempt++) {
      for (let id = this.#round.pop(); id !== undefined; id = this.#round.pop()) {
        const peer = peers.get(id)
        if (peer && isProbed(peer)) return peer
      }
      this.#round = this.#context.some(peers.size, isProbed).map(({ id }) => id)
    }
    return undefined
  }

  #probeSuspects(): void {
    const { peers, size, tick } = this.#context
    const every = Math.max(RECHECK_TICKS, Math.ceil(size / 4))
    for (const peer of peers.values()) {
      const ticks = peer.suspicion && tick - peer.suspicion.tick
      if (!ticks || ticks % (peer.greeted ? every : RECHECK_INDIRECT_TICKS) !== 0) continue
      this.#startProbe(peer, 'again')
    }
  }

  #startProbe(peer: Peer, why: PendingProbe['why'], relayFor?: PendingProbe['relayFor']): void {
    this.#seq += 1
    const open: PendingProbe = {
      seq: this.#seq,
      peer: peer.id,
      why,
      tick: this.#context.tick,
      wall: this.#context.clock.now(),
      helpers: undefined,
      nacks: 0,
      ...(relayFor ? { relayFor } : {}),
    }
    this.#pending.set(open.seq, open)
    if (peer.greeted) this.#probe(peer, open.seq)
    else this.#probeIndirectly(open)
  }

  #probe(peer: Peer, seq: number): void {
    this.#context.send(peer.id, { kind: 'probe', ...this.#digestFields(seq, peer) })
  }

  #probeIndirectly(open: PendingProbe): void {
    const { peer: target, seq } = open
    const helpers = this.#context.some(HELPERS_MAX, (peer) => canRelay(peer, target))
    open.helpers = helpers.map(({ id }) => id)
    for (const { id } of helpers) this.#context.send(id, { kind: 'reach', seq, target })
  }

  #expire(open: PendingProbe): void {
    const peer = this.#context.peers.get(open.peer)
    const ticks = this.#context.tick - open.tick
    const limit = TIMEOUT_TICKS * this.#context.own.score
    if (!peer) this.#pending.delete(open.seq)
    else if (open.relayFor) {
      if (ticks < RELAY_TICKS) return
      this.#pending.delete(open.seq)
      this.#answer(open.relayFor, false)
    } else if (ticks >= limit * 2 || (ticks >= limit && open.why === 'again')) this.#fail(open, peer)
    else if (ticks >= limit && !open.helpers) {
      open.wall = undefined
      this.#probeIndirectly(open)
      if (peer.greeted) this.#probe(peer, open.seq)
    }
  }

  #fail(open: PendingProbe, peer: Peer): void {
    this.#pending.delete(open.seq)
    // The peer sent something meanwhile: the ping or its answer was lost.
    if (peer.greeted && peer.heardTick > open.tick) return
    const seconds = ((this.#context.tick - open.tick) / 10).toFixed(1)
    this.#verdicts.missed(peer, peer.greeted ? `it did not answer in ${seconds} s` : 'no node can reach it')
    if (open.why !== 'turn' || isGone(peer)) return
    // A nack from every helper shows that this node is not at fault (Lifeguard). Otherwise it may be.
    const asked = open.helpers?.length ?? 0
    if (asked === 0 || open.nacks < asked) this.#context.own.missed()
  }

  #answer({ peer, seq }: { readonly peer: NodeId; readonly seq: number }, answered: boolean): void {
    this.#context.send(peer, { kind: 'reached', seq, answered })
  }

  #digestFields(seq: number, peer: Peer): Omit<Extract<MembershipMessage, { kind: 'probe' }>, 'kind'> {
    const about = this.#verdicts.accusationOf(peer)
    const others = this.#gossip
      .take(this.#context.size)
      .filter((news) => about.length === 0 || news.about !== peer.id)
    return { seq, ...this.#state, news: [...about, ...others] }
  }
}

const canRelay = (peer: Peer, target: NodeId): boolean =>
  peer.greeted && peer.health === 'healthy' && peer.id !== target

/** Estimates the clock difference as NTP does (RFC 5905 §8): half the round trip for each direction. */
function measure(peer: Peer, wall: number, rtt: number): void {
  // A negative round trip, or one of a minute, means that a clock was set in between.
  if (rtt < 0 || rtt > RTT_MS_MAX) return
  peer.rttMs = rtt
  peer.offsetMs = Math.round(wall + rtt / 2 - peer.heard)
}
