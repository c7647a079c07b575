import type { NodeId, Random } from '../../common/index.ts'
import type { GroupConfig, MemberId } from '../../raft/index.ts'
import { compareRanks, type HistoryId, nodeOfMember, rankOf } from './cluster-history.ts'
import type { GroupPosition, Presence } from './messages.ts'
import type { GroupMember } from './group-member.ts'
import type { Role } from '../membership/index.ts'

interface Sighting {
  readonly node: NodeId
  readonly role: Presence['role']
  readonly place: GroupPosition
}

/** Presence messages of the connected peers. */
export class Peers {
  /** Null until a peer's first message. */
  readonly #peers = new Map<NodeId, Presence | null>()
  /** Peers whose hosts refused a connection since the last one was lost: their process is dead (D1). */
  readonly #refused = new Set<NodeId>()
  /** Cached, because it is read many times a second and changes only with presence messages. */
  #places: readonly Sighting[] | null = null

  up(node: NodeId): void {
    this.#peers.set(node, null)
    this.#places = null
    this.#refused.delete(node)
  }

  down(node: NodeId): void {
    this.#peers.delete(node)
    this.#places = null
  }

  refused(node: NodeId): void {
    if (!this.#peers.has(node)) this.#refused.add(node)
  }

  /** Returns true when the presence is new. */
  heard(node: NodeId, presence: Presence): boolean {
    if (!this.#peers.has(node)) return false
    const known = JSON.stringify(this.#peers.get(node))
    this.#peers.set(node, presence)
    this.#places = null
    return known !== JSON.stringify(presence)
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
  /** The name that the node gives itself. */
  nameOf(node: NodeId): string | null {
    return this.#peers.get(node)?.name ?? null
  }
  /** True when its machine slept for hours lately. */
  sleeps(node: NodeId): boolean {
    return this.#peers.get(node)?.sleeps === true
  }
  placeOf(node: NodeId): GroupPosition | null {
    return this.#peers.get(node)?.place ?? null
  }

  /** True when this very member is connected. */
  hasMember(member: MemberId): boolean {
    return this.placeOf(nodeOfMember(member))?.member === member
  }

  /** The newest report on who leads this history. */
  newestOf(lineage: HistoryId): GroupPosition | null {
    let best: GroupPosition | null = null
    for (const { place } of this.places)
      if (place.lineage.id === lineage && place.leader !== null && place.term >= (best?.term ?? 0)) best = place
    return best
  }

  /** Position in the best history, except `own`, with a leader and not frozen; the leader's own when connected. */
  bestLive(own: HistoryId | null): Sighting | null {
    let best: Sighting | null = null
    for (const sighting of this.places) {
      const { place } = sighting
      if (place.lineage.id === own || place.frozen || place.leader === null) continue
      const better = best === null ? 1 : compareRanks(rankOf(place), rankOf(best.place))
      if (better > 0 || (better === 0 && place.leader === place.member)) best = sighting
    }
    return best
  }
}

/** Returns what group members report, for an observer or a node without a group. */
export function remoteLeaderView(seat: GroupMember | null, peers: Peers): GroupPosition | null {
  if (!seat) return peers.bestLive(null)?.place ?? null
  return seat.kind === 'observer' ? peers.newestOf(seat.lineage) : null
}

/** Returns the leader of this member's history, as far as it is known here. */
export function leaderOf(seat: GroupMember | null, peers: Peers): MemberId | null {
  if (!seat) return null
  return seat.kind === 'observer' ? (remoteLeaderView(seat, peers)?.leader ?? null) : seat.raft.leader
}

/** The description that a node gives of itself. */
export interface Self {
  readonly self: NodeId
  readonly name: string
  readonly role: Role
  /** Topics that its operator assigned to it. */
  readonly topics: readonly string[]
}

export function placeOf(seat: GroupMember): GroupPosition {
  const { absorbed, frozen, gen, lineage, mature } = seat.state
  const { last, lastTerm } = seat.raft.log
  const { learners, outgoing, voters } = seat.config
  return {
    member: seat.member,
    seat: seat.kind,
    lineage,
    gen,
    mature,
    frozen: frozen !== null,
    absorbed: [...absorbed],
    term: seat.raft.term,
    // An observer only heard of the leader, so it does not name one.
    leader: seat.kind === 'observer' ? null : seat.raft.leader,
    applied: seat.applied.index,
    last: [lastTerm, last],
    voters: [...new Set([...voters, ...outgoing])],
    standbys: [...learners],
  }
}

/** Returns this node's presence message. */
export const presenceOf = (
  { name, role, topics }: Self,
  lot: string,
  seat: GroupMember | null,
  sleeps: boolean,
): Presence => ({
  kind: 'presence',
  role,
  name,
  lot,
  topics: [...topics],
  talents: [],
  ...(sleeps ? { sleeps } : {}),
  place: seat && placeOf(seat),
})

/**
 * The part of the state that is sent to all peers when it changes. Leaves out what changes with every log entry, and
 * for observers with every election.
 */
function newsOf({ place, sleeps }: Presence): string {
  if (place === null) return 'no place'
  const { absorbed, frozen, lineage, member, seat } = place
  if (seat === 'observer') return JSON.stringify([lineage.id, member, frozen, absorbed, sleeps])
  return JSON.stringify({ ...place, last: null, applied: null, sleeps })
}

export const counts = ({ learners, outgoing, voters }: GroupConfig, member: MemberId): boolean =>
  voters.includes(member) || outgoing.includes(member) || learners.includes(member)

/** In ticks of 10 ms. Group members repeat their position to a random peer, even without changes. */
const EVERY = 200
const LEADER_EVERY = 600
const GAP = 2

/** Observers hear of new entries at this interval: each message makes them fetch once. */
const HEAD_GAP = 10

/** Decides when a node sends its position: to all peers after a change, and now and then to one. */
export class PresenceSender {
  #lastNews = ''
  #at = 0
  #dirty = true
  #head = 0
  #headAt = 0

  /** Called when something changed that other nodes may need to know. */
  mark(): void {
    this.#dirty = true
  }

  /** Returns the presence to send to all peers now, or null. */
  isNews(tick: number, presence: () => Presence): Presence | null {
    if (!this.#dirty || (this.#lastNews !== '' && tick - this.#at < GAP)) return null
    this.#dirty = false
    const now = presence()
    const news = newsOf(now)
    if (news === this.#lastNews) return null
    this.#lastNews = news
    this.#at = tick
    return now
  }

  /** Returns the peers to repeat the position to. */
  now(tick: number, seat: GroupMember | null, peers: Peers, random: Random): readonly NodeId[] {
    return [...this.#again(tick, seat, peers, random), ...this.#heads(tick, seat, peers)]
  }

  /** The leader announces new entries to nodes that do not get the log. */
  #heads(tick: number, seat: GroupMember | null, { places }: Peers): readonly NodeId[] {
    if (!seat?.isLeading || seat.applied.index === this.#head || tick - this.#headAt < HEAD_GAP) return []
    this.#head = seat.applied.index
    this.#headAt = tick
    return places
      .filter(({ place }) => place.lineage.id === seat.lineage && place.seat === 'observer')
      .map(({ node }) => node)
  }

  /** Repeats to a random peer what may have been lost; observers repeat it to the leader. */
  #again(tick: number, seat: GroupMember | null, peers: Peers, random: Random): readonly NodeId[] {
    if (tick % EVERY !== 0) return []
    const { nodes } = peers
    const randomPeer = nodes.slice(random.below(Math.max(1, nodes.length))).slice(0, 1)
    if (seat?.kind !== 'observer') return randomPeer
    if (tick % LEADER_EVERY !== 0) return []
    const leader = leaderOf(seat, peers)
    return leader === null ? randomPeer : [nodeOfMember(leader)]
  }
}
