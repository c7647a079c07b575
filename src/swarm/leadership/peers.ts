import { BoundedMap, type NodeId, type Random } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import type { GroupConfig, MemberId, RaftRole } from '../raft/index.ts'
import { compareRanks, type HistoryId, nodeOfMember, rankOf } from './cluster-history.ts'
import type { GroupMember } from './group-member.ts'
import type { GroupPosition, Presence } from './messages.ts'
import { ROSTER_MAX } from './state.ts'

interface Sighting {
  readonly node: NodeId
  readonly role: Presence['role']
  readonly place: GroupPosition
}

/** Dead peers that are remembered; short-lived workers never return. */
const REFUSED_MAX = 1_024

/** Presence messages of the connected peers. */
export class Peers {
  /** Null until a peer's first message. */
  readonly #peers = new Map<NodeId, Presence | null>()
  /** Disconnected peers whose host refused a connection, which means that their process is dead. */
  readonly #refused = new BoundedMap<NodeId, true>(REFUSED_MAX)
  /** Cached, because they are read many times a second and change only with presence messages. */
  #places: readonly Sighting[] | null = null
  #withLeader: readonly Sighting[] | null = null

  up(node: NodeId): void {
    this.#set(node, null)
    this.#refused.delete(node)
  }

  down(node: NodeId): void {
    this.#set(node, null)
    this.#peers.delete(node)
  }

  refused(node: NodeId): void {
    if (!this.#peers.has(node)) this.#refused.set(node, true)
  }

  /** Returns true when the presence is new. */
  heard(node: NodeId, presence: Presence): boolean {
    if (!this.#peers.has(node)) return false
    const known = JSON.stringify(this.#peers.get(node))
    this.#set(node, presence)
    return known !== JSON.stringify(presence)
  }

  #set(node: NodeId, presence: Presence | null): void {
    if (this.placeOf(node)?.leader || presence?.place?.leader) this.#withLeader = null
    this.#places = null
    this.#peers.set(node, presence)
  }

  isUp(node: NodeId): boolean {
    return this.#peers.has(node)
  }
  wasRefused(node: NodeId): boolean {
    return this.#refused.has(node)
  }
  get count(): number {
    return this.#peers.size
  }
  get nodes(): readonly NodeId[] {
    return [...this.#peers.keys()]
  }
  get presences(): readonly (readonly [NodeId, Presence])[] {
    return [...this.#peers].flatMap(([node, presence]) => (presence ? [[node, presence] as const] : []))
  }
  get places(): readonly Sighting[] {
    this.#places ??= this.presences.flatMap(([node, { place, role }]) => (place ? [{ node, role, place }] : []))
    return this.#places
  }
  /** The peers that name a leader. Observers never do, so these are few in a swarm of any size. */
  get withLeader(): readonly Sighting[] {
    return (this.#withLeader ??= this.places.filter(({ place }) => place.leader !== null))
  }
  /** Returns the name in the node's presence message. */
  nameOf(node: NodeId): string | null {
    return this.#peers.get(node)?.name ?? null
  }
  /** True when the node's machine recently slept for an hour or more. */
  sleeps(node: NodeId): boolean {
    return this.#peers.get(node)?.sleeps === true
  }
  placeOf(node: NodeId): GroupPosition | null {
    return this.#peers.get(node)?.place ?? null
  }

  /** True when the member's node is connected and still uses this member id. */
  hasMember(member: MemberId): boolean {
    return this.placeOf(nodeOfMember(member))?.member === member
  }

  /** Returns the peer report with the highest term that names a leader of this history. */
  newestOf(lineage: HistoryId): GroupPosition | null {
    let best: GroupPosition | null = null
    for (const { place } of this.withLeader)
      if (place.lineage.id === lineage && place.term >= (best?.term ?? 0)) best = place
    return best
  }

  /**
   * Returns a peer in the highest-ranked history, other than `own`, that has a leader and is not frozen. Prefers the
   * leader itself.
   */
  bestLive(own: HistoryId | null): Sighting | null {
    let best: Sighting | null = null
    for (const sighting of this.withLeader) {
      const { place } = sighting
      if (place.lineage.id === own || place.frozen) continue
      const better = best === null ? 1 : compareRanks(rankOf(place), rankOf(best.place))
      if (better > 0 || (better === 0 && place.leader === place.member)) best = sighting
    }
    return best
  }
}

/** Returns what group members report, for an observer or a node without a group. */
export function remoteLeaderView(local: GroupMember | null, peers: Peers): GroupPosition | null {
  if (!local) return peers.bestLive(null)?.place ?? null
  return local.kind === 'observer' ? peers.newestOf(local.lineage) : null
}

/** Returns the leader of this member's history, as far as it is known here. */
export function leaderOf(local: GroupMember | null, peers: Peers): MemberId | null {
  if (!local) return null
  return local.kind === 'observer' ? (remoteLeaderView(local, peers)?.leader ?? null) : local.raft.leader
}

/** A node's description of itself. */
export interface Self {
  readonly self: NodeId
  readonly name: string
  readonly role: Role
  /** Topics that its operator assigned to it. */
  readonly topics: readonly string[]
}

export function placeOf(local: GroupMember): GroupPosition {
  const { absorbed, frozen, gen, lineage, mature } = local.state
  const { last, lastTerm } = local.raft.log
  const { learners, outgoing, voters } = local.config
  return {
    member: local.member,
    seat: local.kind,
    lineage,
    gen,
    mature,
    frozen: frozen !== null,
    absorbed: [...absorbed],
    term: local.raft.term,
    // An observer knows the leader only second-hand, so it does not report one.
    leader: local.kind === 'observer' ? null : local.raft.leader,
    applied: local.committed.index,
    last: [lastTerm, last],
    voters: [...new Set([...voters, ...outgoing])],
    standbys: [...learners],
  }
}

/** Returns this node's presence message. */
export const presenceOf = (
  { name, role, topics }: Self,
  tieBreaker: string,
  local: GroupMember | null,
  sleeps: boolean,
): Presence => ({
  kind: 'presence',
  role,
  name,
  lot: tieBreaker,
  topics: [...topics],
  talents: [],
  ...(sleeps ? { sleeps } : {}),
  ...(local?.isLeading && Object.keys(local.state.roster).length >= ROSTER_MAX ? { full: true } : {}),
  place: local && placeOf(local),
})

/**
 * Returns the part of a presence whose change is broadcast. Omits fields that change with every log entry and, for
 * observers, with every election.
 */
function newsOf({ full, place, returned, sleeps }: Presence): string {
  if (place === null) return 'no place'
  const { absorbed, frozen, lineage, member, seat } = place
  if (seat === 'observer') return JSON.stringify([lineage.id, member, frozen, absorbed, sleeps])
  return JSON.stringify({ ...place, last: null, applied: null, full, returned, sleeps })
}

export const isInConfig = ({ learners, outgoing, voters }: GroupConfig, member: MemberId): boolean =>
  voters.includes(member) || outgoing.includes(member) || learners.includes(member)

/** In ticks of 10 ms. Group members repeat their position to a random peer, even without changes. */
const EVERY = 200
/** The same for observers, and while the group is quiescent. */
const IDLE_EVERY = 600
const GAP = 2
/** Delay of a member's news after it has lost its leader, if it has at least this many peers. */
const ELECTION_HOLD = { ticks: 150, peersMin: 8 }

/** Minimum interval for announcing new entries to observers; each announcement triggers one fetch. */
const ANNOUNCE_GAP = 10

/** Decides when a node sends its presence: to all peers after a change, and periodically to one. */
export class PresenceSender {
  #lastNews = ''
  #at = 0
  #dirty = true
  #hadLeader = false
  #heldUntil = 0
  #announced = 0
  #announcedAt = 0

  /** Called when something changed that other nodes may need to know. */
  mark(): void {
    this.#dirty = true
  }

  /**
   * Called when the role, term or leader changed. In a large swarm only the winner of an election reports at once:
   * each step of each member would be a message to every node, and these delay the votes.
   */
  roleChanged(tick: number, role: RaftRole, hasLeader: boolean, peers: Peers): void {
    if (role === 'leader') this.#heldUntil = 0
    else if (this.#hadLeader && !hasLeader && peers.count >= ELECTION_HOLD.peersMin)
      this.#heldUntil ||= tick + ELECTION_HOLD.ticks
    this.#hadLeader = hasLeader
    this.mark()
  }

  /** True while a change is held back, because another one was just sent. */
  get isWaiting(): boolean {
    return this.#dirty && this.#heldUntil === 0
  }

  /** Returns the presence to send to all peers now, or null. */
  takeBroadcast(tick: number, presence: () => Presence): Presence | null {
    if (tick >= this.#heldUntil) this.#heldUntil = 0
    if (!this.isWaiting || (this.#lastNews !== '' && tick - this.#at < GAP)) return null
    this.#dirty = false
    const now = presence()
    const news = newsOf(now)
    if (news === this.#lastNews) return null
    this.#lastNews = news
    this.#at = tick
    return now
  }

  /** Returns the peers to repeat the position to. */
  now(tick: number, local: GroupMember | null, peers: Peers, random: Random): readonly NodeId[] {
    return [...this.#repeatTargets(tick, local, peers, random), ...this.#observersToNotify(tick, local, peers)]
  }

  /** Returns the observers to notify of new entries, if this node leads. */
  #observersToNotify(tick: number, local: GroupMember | null, { places }: Peers): readonly NodeId[] {
    if (!local?.isLeading || local.applied.index === this.#announced || tick - this.#announcedAt < ANNOUNCE_GAP)
      return []
    this.#announced = local.applied.index
    this.#announcedAt = tick
    return places
      .filter(({ place }) => place.lineage.id === local.lineage && place.seat === 'observer')
      .map(({ node }) => node)
  }

  /**
   * Returns one peer to repeat the presence to, in case it was lost: a random one or, for an observer, the leader.
   */
  #repeatTargets(tick: number, local: GroupMember | null, peers: Peers, random: Random): readonly NodeId[] {
    if (tick % EVERY !== 0) return []
    const { nodes } = peers
    const randomPeer = nodes.slice(random.below(Math.max(1, nodes.length))).slice(0, 1)
    const isObserver = local?.kind === 'observer'
    if ((isObserver || local?.raft.isQuiescent) && tick % IDLE_EVERY !== 0) return []
    const leader = isObserver ? leaderOf(local, peers) : null
    return leader === null ? randomPeer : [nodeOfMember(leader)]
  }
}
