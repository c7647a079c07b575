import { BoundedMap, type NodeId } from '../../common/index.ts'
import { isGone, type MembershipContext, type Peer, view } from './context.ts'
import { type Health, type News, NEWS_MAX } from './messages.ts'

/*
 * The suspicion timeout, as in Lifeguard: longest with a single accuser, shorter with each independent confirmation,
 * and longer in a larger swarm, where gossip needs more rounds.
 */

/** Ticks of 100 ms, in a swarm of ten or fewer. */
const MIN_TICKS = 15
/** With a single accuser the wait is this many times as long. */
const ALONE_FACTOR = 4
/** Further accusers do not shorten the wait. */
const CONFIRMATIONS_MAX = 2

interface Accusation {
  /** Members that are not known to be gone, this node and the suspect included. */
  readonly members: number
  /** Nodes that noticed it independently. At least one. */
  readonly accusers: number
  /** The local health score, see `OwnHealth`. */
  readonly score: number
}

/** Returns the ticks from suspicion to death. */
export function suspicionTicks({ accusers, members, score }: Accusation): number {
  const min = MIN_TICKS * Math.max(1, Math.log10(members))
  const max = min * ALONE_FACTOR
  // In a swarm of two no third node can confirm, so the wait stays long.
  const wanted = Math.min(CONFIRMATIONS_MAX, members - 2)
  const share = wanted <= 0 ? 0 : Math.min(1, Math.log(accusers) / Math.log(wanted + 1))
  return Math.round((max - share * (max - min)) * score)
}

/** Peers with pending gossip; above this the oldest update is dropped, since others report it too. */
const SUBJECTS_MAX = 256
/** Each update is sent this often, times log10 of the members (memberlist's retransmit multiplier). */
const RETRANSMIT_MULTIPLIER = 4

/** Updates to piggyback on probes and acks, each a limited number of times. Keeps only the newest per peer. */
export class GossipQueue {
  readonly #news = new BoundedMap<NodeId, { readonly news: News; sent: number }>(SUBJECTS_MAX)

  add(news: News): void {
    this.#news.set(news.about, { news, sent: 0 })
  }

  forget(about: NodeId): void {
    this.#news.delete(about)
  }

  /** Returns the updates to send now, the least sent first. */
  take(members: number): News[] {
    const sendsMax = RETRANSMIT_MULTIPLIER * Math.ceil(Math.log10(members + 1))
    const chosen = [...this.#news.values()].sort((a, b) => a.sent - b.sent).slice(0, NEWS_MAX - 1)
    for (const entry of chosen) {
      entry.sent += 1
      if (entry.sent >= sendsMax) this.#news.delete(entry.news.about)
    }
    return chosen.map(({ news }) => news)
  }
}

/*
 * Decides the health of each peer and spreads changes.
 *
 * 1. A message from the peer on an open connection outweighs any report about it.
 * 2. A peer that said goodbye has left; one whose host refuses connections is dead. Both take effect at once.
 * 3. A silent peer is suspect first, and has time to refute that: see `suspicionTicks`.
 * 4. Reports from others are verified over this node's own connection, if there is one.
 * 5. This node sends its own findings to some peers immediately, and piggybacks them on probes for the rest.
 */

/** Peers that get an update at once: all in a small swarm; in a large one they pass it on. */
const NEWS_AT_ONCE_MAX = 8
/** The same in a large swarm for a goodbye or a closed connection, which the others usually notice themselves. */
const OBVIOUS_NEWS_AT_ONCE_MAX = 2
/** Lifetime of an unconfirmed report, in case the connection then closes. Ticks. */
const CLAIM_TICKS = 30
/** Accusers remembered per suspect; more make no difference. */
const ACCUSERS_MAX = 16
/** Shortest interval between two refutations of the same old report. Ticks. */
const REFUTE_TICKS = 3
/** Incarnations start at the process's start time in milliseconds; higher values are invalid. */
const INCARNATION_MAX = 2 ** 50

export class HealthVerdicts {
  readonly #context: MembershipContext
  readonly #gossip: GossipQueue
  /** Pings the peer itself. */
  readonly #check: (peer: Peer) => void
  #refutedTick = Number.NEGATIVE_INFINITY

  constructor(context: MembershipContext, gossip: GossipQueue, check: (peer: Peer) => void) {
    this.#context = context
    this.#gossip = gossip
    this.#check = check
  }

  /** Handles the peer's hello, which invalidates reports about its previous process. */
  greeted(peer: Peer, isNew: boolean): void {
    const was = peer.health
    this.#heal(peer)
    if (isNew || was === 'dead' || was === 'left') this.#context.push({ do: 'joined', member: view(peer) })
    else if (was === 'suspect') this.#context.note('info', `${peer.name} is healthy again: it is connected`)
  }

  /**
   * Handles any other message from the peer. Messages after a goodbye were merely queued, so they do not revive it.
   */
  contact(peer: Peer): void {
    peer.heardTick = this.#context.tick
    peer.accusers.clear()
    peer.claim = undefined
    if (!peer.known || peer.health === 'left') return
    this.#alive(peer, 'it answers')
  }

  /** Handles a successful indirect probe. */
  reachable(peer: Peer): void {
    if (peer.health === 'suspect') this.#aliveElsewhere(peer, 'others reach it')
  }

  /** Suspects a peer whose connection closed or that failed a probe. */
  missed(peer: Peer, why: string): void {
    const context = this.#context
    if (!peer.known || isGone(peer) || peer.accusers.has(context.id)) return
    this.#suspect(peer, why)
    peer.accusers.add(context.id)
    this.#broadcast(newsOf(peer, context.id))
  }

  left(peer: Peer): void {
    if (peer.known && !isGone(peer)) this.#markGone(peer, 'left', 'it stopped', this.#context.id)
  }

  refused(peer: Peer): void {
    if (!peer.known || peer.connected || isGone(peer)) return
    this.#markGone(peer, 'dead', 'its process is gone (connection refused)', this.#context.id)
  }

  closed(peer: Peer, why: string): void {
    const context = this.#context
    const { claim } = peer
    if (isGone(peer)) context.moveToGone(peer)
    else if (claim && context.tick - claim.tick <= CLAIM_TICKS) this.#acceptReport(peer, claim.health, claim.by)
    else this.missed(peer, why)
  }

  /** Declares suspects dead whose time to refute is over. */
  tick(): void {
    const context = this.#context
    for (const peer of context.peers.values()) {
      const { suspicion } = peer
      if (!suspicion) continue
      const ticks = context.tick - suspicion.tick
      const accusers = Math.max(1, peer.accusers.size)
      if (ticks < suspicionTicks({ members: context.size, accusers, score: suspicion.score })) continue
      this.#markGone(peer, 'dead', `${suspicion.why}, and silent for ${(ticks / 10).toFixed(1)} s`, context.id)
    }
  }

  /** Returns this node's report about the peer, sent to the peer so that it can refute it. */
  accusationOf(peer: Peer): News[] {
    const [by] = peer.accusers
    if (peer.health === 'suspect' || peer.health === 'dead') return [newsOf(peer, this.#context.id)]
    return by === undefined ? [] : [{ ...newsOf(peer, by), health: 'suspect' }]
  }

  hear(from: NodeId, news: readonly News[]): void {
    for (const piece of news) {
      const peer = this.#context.peers.get(piece.about)
      if (piece.about === this.#context.id) this.#refute(from, piece)
      else if (peer?.known) this.#judge(peer, piece)
    }
  }

  #judge(peer: Peer, news: News): void {
    if (news.incarnation < peer.incarnation) {
      // Counters an outdated report by gossiping the newer state.
      if (news.health !== 'healthy' && !isGone(peer))
        this.#gossip.add({ ...newsOf(peer, peer.id), health: 'healthy' })
      return
    }
    if (news.health === 'healthy') return this.#hearAlive(peer, news)
    if (isGone(peer)) return
    if (news.incarnation > peer.incarnation) {
      peer.incarnation = news.incarnation
      peer.accusers.clear()
    }
    if (news.health === 'suspect') this.#hearSuspect(peer, news)
    else this.#hearGone(peer, news.health, news.by)
  }

  #hearAlive(peer: Peer, news: News): void {
    if (news.incarnation === peer.incarnation) return
    peer.incarnation = news.incarnation
    // A dead peer without a connection rejoins only by connecting and sending a hello.
    if (isGone(peer) && !peer.greeted) return
    peer.accusers.clear()
    peer.claim = undefined
    this.#gossip.add(news)
    if (peer.health !== 'left') this.#aliveElsewhere(peer, 'it objected')
  }

  #hearSuspect(peer: Peer, news: News): void {
    if (peer.accusers.has(news.by) || peer.accusers.size >= ACCUSERS_MAX) return
    peer.accusers.add(news.by)
    if (peer.health === 'suspect') return
    this.#gossip.add(news)
    if (peer.connected) this.#check(peer)
    else this.#suspect(peer, `${this.#context.nameOf(news.by)} cannot reach it`)
  }

  #hearGone(peer: Peer, health: 'dead' | 'left', by: NodeId): void {
    const context = this.#context
    if (!peer.connected || peer.health === 'suspect') return this.#acceptReport(peer, health, by)
    peer.accusers.add(by)
    if (!peer.claim)
      context.note('debug', `${context.nameOf(by)} reports that ${peer.name} is ${health}, but it is connected here`)
    peer.claim = { health, by, tick: context.tick }
    this.#check(peer)
  }

  #acceptReport(peer: Peer, health: 'dead' | 'left', by: NodeId): void {
    const who = this.#context.nameOf(by)
    this.#markGone(
      peer,
      health,
      health === 'left' ? `it stopped, reports ${who}` : `${who} reports that it is gone`,
      by,
    )
  }

  /** Another node reports this one as suspect or gone: refutes it with a higher incarnation. */
  #refute(from: NodeId, news: News): void {
    const context = this.#context
    if (news.health === 'healthy' || news.incarnation >= INCARNATION_MAX) return
    const self: News = { about: context.id, health: 'healthy', incarnation: context.incarnation, by: context.id }
    if (news.incarnation < context.incarnation) {
      if (context.tick - this.#refutedTick < REFUTE_TICKS) return
      this.#refutedTick = context.tick
      return context.send(from, { kind: 'rumour', news: [self] })
    }
    context.incarnation = news.incarnation + 1
    context.own.missed()
    this.#refutedTick = context.tick
    this.#broadcast({ ...self, incarnation: context.incarnation }, context.peers.get(from))
  }

  /**
   * Revives a peer that others can reach. Its connection to this node may be half-open, as after a router restart.
   */
  #aliveElsewhere(peer: Peer, why: string): void {
    if (peer.connected && peer.health === 'suspect') this.#context.push({ do: 'check', peer: peer.id })
    this.#alive(peer, why)
  }

  #alive(peer: Peer, why: string): void {
    const was = peer.health
    if (was === 'healthy') return
    this.#heal(peer)
    if (was === 'dead') this.#context.push({ do: 'joined', member: view(peer) })
    else this.#context.note('info', `${peer.name} is healthy again: ${why}`)
  }

  #heal(peer: Peer): void {
    peer.suspicion = undefined
    peer.accusers.clear()
    peer.claim = undefined
    this.#gossip.forget(peer.id)
    this.#set(peer, 'healthy')
  }

  #suspect(peer: Peer, why: string): void {
    const context = this.#context
    if (peer.health === 'suspect') return
    peer.suspicion = { tick: context.tick, score: context.own.score, why }
    this.#set(peer, 'suspect')
    context.note('info', `${peer.name} is suspect: ${why}`)
  }

  #markGone(peer: Peer, health: 'dead' | 'left', why: string, by: NodeId): void {
    const context = this.#context
    peer.suspicion = undefined
    peer.accusers.clear()
    peer.claim = undefined
    this.#set(peer, health)
    if (!peer.connected) context.moveToGone(peer)
    // The connection may be half-open. If it is closed and the peer is alive, a new one is dialled.
    else if (health === 'dead') context.push({ do: 'check', peer: peer.id })
    context.push({ do: 'left', member: view(peer), why })
    this.#broadcast(newsOf(peer, by))
  }

  #set(peer: Peer, health: Health): void {
    if (peer.health !== health) peer.healthSince = this.#context.clock.now()
    peer.health = health
  }

  /** Sends an update to some peers at once, and to its subject, which may refute it; the others get it with probes. */
  #broadcast(news: News, first?: Peer): void {
    const context = this.#context
    this.#gossip.add(news)
    const about = context.peers.get(news.about)
    const isObvious = context.size > NEWS_AT_ONCE_MAX && (news.health === 'left' || about?.connected === false)
    const to = new Set(
      context.some(
        isObvious ? OBVIOUS_NEWS_AT_ONCE_MAX : NEWS_AT_ONCE_MAX,
        (peer) => peer.greeted && peer.health !== 'left' && peer !== about && peer !== first,
      ),
    )
    for (const peer of [about, first]) if (peer?.greeted && peer.health !== 'left') to.add(peer)
    for (const peer of to) context.send(peer.id, { kind: 'rumour', news: [news] })
  }
}

const newsOf = (peer: Peer, by: NodeId): News => ({
  about: peer.id,
  health: peer.health,
  incarnation: peer.incarnation,
  by,
})
