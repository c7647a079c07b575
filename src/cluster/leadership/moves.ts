import { type Done, failed, type NodeId, ok, type Random, type Result, SwarmError } from '../../common/index.ts'
import { type Peers, placeOf, type Self } from './peers.ts'
import type { MemberId, RaftFound, RaftState } from '../../raft/index.ts'
import { PRIORITY } from './autopilot.ts'
import { isDocumentKey } from './commands.ts'
import { type HistoryId, newHistory, newMember, nodeOfMember, serialOf } from './cluster-history.ts'
import type { CoordinationMessage, GroupPosition, Presence } from './messages.ts'
import { genesis, legacyOf, settingOf, type SwarmState } from './state.ts'
import type { GroupMember, Next } from './group-member.ts'
import type { Role } from '../membership/index.ts'
import type { LeaderRequests } from './leader-requests.ts'

/**
 * Returns the first state of a new history whose only voter is this node, or of a fork that continues what is
 * known of its parent. A fork numbers its entries above the parent's, so that a version which a client read
 * there means nothing else here.
 */
export function foundingState(
  { name, role, self, topics }: Self,
  from: { readonly state: SwarmState; readonly index: number } | null,
  random: Random,
): RaftState {
  const lineage = newHistory(self, from?.state.lineage ?? null, random)
  const member = newMember(self, random)
  const state = genesis(lineage, (from?.state.gen ?? 0) + 1, from && legacyOf(from.state, from.index))
  state.roster[member] = { member, node: self, name, role, topics: [...topics], draining: false }
  if (from?.state.dropped) state.dropped = from.state.dropped
  const config = { voters: [member], outgoing: [], learners: [], learnersNext: [] }
  return {
    group: lineage.id,
    self: member,
    hard: { term: 1, vote: null },
    snapshot: { index: (from?.index ?? 0) + 1, term: 1, config, data: JSON.stringify(state) },
    entries: [],
  }
}

/** True right after founding, when no other member can have continued without this node. */
export const isNew = ({ entries, hard }: RaftState): boolean => entries.length === 0 && hard.vote === null

/** Among nodes without a history the one with the highest priority founds; random numbers decide between equals. */
function isFirst(own: Pick<Presence, 'role' | 'lot'>, others: readonly Presence[]): boolean {
  const key = ({ lot, role }: Pick<Presence, 'role' | 'lot'>): string =>
    `${String(100 - PRIORITY[role]).padStart(3, '0')} ${lot}`
  return !others.some((other) => PRIORITY[other.role] > 0 && key(other) < key(own))
}

/** In ticks of 10 ms. */
const ORPHANS_WAIT = 3_000

/**
 * Returns how long a node without a history waits for members of a leaderless one. While one of them has the log it
 * may lead again. Observers alone cannot lead: they join the new history and bring what they followed. If this
 * node was their only voter and lost its disk, no leader will return.
 */
function orphansWait(self: NodeId, { places }: Pick<Peers, 'places'>): number {
  if (places.length === 0) return 0
  if (places.some(({ place }) => place.seat !== 'observer')) return Number.POSITIVE_INFINITY
  const own = places.every(({ place }) => place.voters.every((member) => nodeOfMember(member) === self))
  return own ? 0 : ORPHANS_WAIT
}

/** Ignores a log of another key: a node with a new key is another member, and the votes in that log are not its own. */
export const ownLog = <T extends { readonly kind: string }>(found: T | RaftFound, self: NodeId): T | RaftFound =>
  found.kind === 'state' && nodeOfMember((found as Extract<RaftFound, { kind: 'state' }>).state.self) !== self
    ? { kind: 'damaged', why: 'the log belongs to an earlier identity of this node' }
    : found

/** In ticks of 10 ms. */
const EVERY = 30
const GIVE_UP = 500

/** Joins another history: as a new member, with the data that must not be lost. */
export class Joining {
  readonly #self: Self
  readonly #member: MemberId
  readonly #lineage: HistoryId
  /** True when this node's old history has no leader that could hand over: the node brings the data itself. */
  readonly #dormant: boolean
  #ticks = 0
  /** End of the log whose data it brings. */
  #brought = 0

  constructor(self: Self, place: GroupPosition, dormant: boolean, random: Random) {
    this.#self = self
    this.#member = newMember(self.self, random)
    this.#lineage = place.lineage.id
    this.#dormant = dormant
  }

  get isOver(): boolean {
    return this.#ticks > GIVE_UP
  }

  /** Returns the request to send now, and to whom; null for none. */
  tick(peers: Peers, seat: GroupMember | null): Next | null {
    if (this.#ticks++ % EVERY !== 0) return null
    const lineage = this.#lineage
    const there = peers.places.filter(({ place }) => place.lineage.id === lineage && place.leader !== null)
    const to = there.find(({ place }) => place.leader === place.member) ?? there[0]
    if (!to) return null
    const { name, role, self, topics } = this.#self
    const enrol = { member: this.#member, node: self, name, role, topics: [...topics] }
    const whole = this.#dormant && seat ? seat.whole : null
    const legacy = whole && legacyOf(whole.state, whole.index)
    this.#brought = whole?.index ?? 0
    return { to: to.node, message: { kind: 'join', lineage, enrol, floor: seat?.state.gen ?? 0, legacy } }
  }

  /** Returns the log to start with, if this is the awaited reply, and above all that `seat` obeyed since it asked. */
  accept(message: Extract<CoordinationMessage, { kind: 'joined' }>, seat: GroupMember | null): RaftState | null {
    const { config, index, member, state, term } = message
    if (member !== this.#member) return null
    if (seat && (JSON.parse(state) as SwarmState).gen <= seat.state.gen) return null
    // The old history got a leader after all and decided something: the node asks again, with that included.
    if (seat && this.#dormant && seat.raft.log.last > this.#brought) return null
    return {
      group: this.#lineage,
      self: member,
      hard: { term, vote: null },
      snapshot: { index, term, config, data: state },
      entries: [],
    }
  }
}

/** In ticks of 10 ms. */
export const FORK_AFTER = 3_000
/** Shorter wait when the only voter's host refuses connections: its process is dead, and a restart would be faster. */
const FORK_AFTER_REFUSED = 250

/**
 * Returns the only voter when it has been gone so long that this member continues without it; null when it must not.
 * A standby continues with its log; an observer, from what it followed, if no standby is left.
 */
function successionOf(seat: GroupMember, peers: Peers, leaderlessTicks: number): MemberId | null {
  const [sole, ...more] = seat.config.voters
  if (sole === undefined || more.length > 0 || seat.config.outgoing.length > 0 || seat.kind === 'voter') return null
  const gone = nodeOfMember(sole)
  if (peers.isUp(gone)) return null
  const wait = peers.wasRefused(gone) && seat.kind === 'standby' ? FORK_AFTER_REFUSED : FORK_AFTER
  if (leaderlessTicks < wait || moreComplete(seat, peers) !== null) return null
  // After a restart the committed state is old: later decisions are in the log.
  return settingOf(seat.whole.state, 'recovery.fork') === 'never' ? null : sole
}

/** Returns a reachable member of the history that knows more of the log: that one should continue instead. */
const moreComplete = (seat: GroupMember, peers: Peers): GroupPosition | null =>
  mostComplete(seat, peers, placeOf(seat))

/** Returns the most complete position of `own` and all reachable members that may lead; null for `own`, or none. */
function mostComplete(seat: GroupMember, peers: Peers, own: GroupPosition | null): GroupPosition | null {
  let best = own
  for (const { place, role } of peers.places)
    if (place.lineage.id === seat.lineage && PRIORITY[role] > 0 && (best === null || knowsMore(place, best)))
      best = place
  return best === own ? null : best
}

function knowsMore(a: GroupPosition, b: GroupPosition): boolean {
  const isIn = (place: GroupPosition): boolean => place.seat !== 'observer'
  if (isIn(a) !== isIn(b)) return isIn(a)
  const order = isIn(a) ? a.last[0] - b.last[0] || a.last[1] - b.last[1] : a.applied - b.applied
  return order === 0 ? a.member < b.member : order > 0
}

/** The state from which a recovery continues, as shown to the user. */
export interface Recovered {
  /** Last entry of the log on this node's disk. */
  readonly applied: number
  readonly gone: readonly string[]
  readonly settings: number
}

/** Returns whether an operator may let this node continue alone: never while there is a leader or could be. */
export function recovery(
  role: Role,
  seat: GroupMember | null,
  peers: Peers,
  nameOf: (member: MemberId) => string,
  leader: MemberId | null,
): Result<Recovered> {
  const refuse = (why: string, next: string): Result<Recovered> => failed(new SwarmError('SWARM_CONFLICT', why, next))
  if (!seat)
    return refuse(
      'this node has no data to recover from',
      'Run it on a node that `mcp-swarm leader` shows as voter or standby.',
    )
  if (PRIORITY[role] === 0) return refuse('a worker cannot lead', 'Run it on a node with another role.')
  if (leader !== null)
    return refuse(`${nameOf(leader)} leads, so there is nothing to recover`, 'See `mcp-swarm leader`.')
  if (peers.bestLive(seat.lineage))
    return refuse('another part of the swarm has a leader, and this node is about to join it', 'Wait a moment.')
  const gone = goneOf(seat, (member) => peers.hasMember(member))
  if (gone.length < seat.config.voters.length / 2)
    return refuse('enough voters are connected, and an election is running', 'Wait a moment.')
  const better = moreComplete(seat, peers)
  if (better) return refuse(`${nameOf(better.member)} has newer data than this node`, 'Run it there.')
  const { index, state } = seat.whole
  const settings = Object.entries(state.settings).filter(([key, { value }]) => value !== null && !isDocumentKey(key))
  return ok({ applied: index, gone: gone.map(nameOf), settings: settings.length })
}

const goneOf = (seat: GroupMember, isHere: (member: MemberId) => boolean): readonly MemberId[] =>
  seat.config.voters.filter((member) => member !== seat.member && !isHere(member))

/** The member on which an operator should run the recovery; null unless too many voters are gone or silent. */
export function recoverer(
  role: Role,
  seat: GroupMember | null,
  peers: Peers,
  leader: MemberId | null,
  answers: (member: MemberId) => boolean,
): MemberId | null {
  if (!seat || leader !== null || peers.bestLive(seat.lineage)) return null
  if (goneOf(seat, answers).length < seat.config.voters.length / 2) return null
  if (PRIORITY[role] === 0) return mostComplete(seat, peers, null)?.member ?? null
  return moreComplete(seat, peers)?.member ?? seat.member
}

/** In ticks of 10 ms: longest wait of a person for the node to leave. */
const LEAVE_MAX = 300
/** Retry interval: another change of the voters may be in progress. */
const AGAIN = 20

export interface Left {
  /** Null: the node is no longer a member. */
  readonly why: string | null
}

interface LeavingParts {
  readonly asks: LeaderRequests
  readonly random: Random
  readonly done: Done<Left>
  /** Makes another node lead, if one can. */
  readonly handOver: () => unknown
  /** Why there is no leader. */
  readonly reason: () => string | null
  /** Why the log cannot be used. */
  readonly blocked: () => string | null
}

/** Removes this node from the swarm for good: hands over, leaves the roster, and waits until its vote is gone. */
export class Leaving {
  readonly #parts: LeavingParts
  #ticks = 0
  #asked = false
  #dropped = false
  #over = false

  constructor(parts: LeavingParts) {
    this.#parts = parts
  }

  tick(seat: GroupMember | null, leader: MemberId | null): void {
    if (this.#over) return
    const { asks, blocked, handOver, random, reason } = this.#parts
    const waited = this.#ticks++
    // A node without a group has nothing to leave, unless its log cannot be used.
    if (!seat) return this.#end(blocked())
    if (this.#dropped && seat.kind !== 'voter') return this.#end(null)
    const isAlone = Object.keys(seat.state.roster).length === 1 && leader === seat.member
    if (isAlone) return this.#end(null)
    if (waited >= LEAVE_MAX) return this.#end(this.#dropped ? null : (reason() ?? 'no other node took over in time'))
    if (leader === seat.member && waited % AGAIN === 0) handOver()
    if (this.#asked || leader === null || leader === seat.member) return
    this.#asked = true
    const key = `leave ${random.below(0x1_0000_0000).toString(16)} ${serialOf(seat.member)}`
    asks.start(key, { do: 'command', command: { do: 'drop', member: seat.member } }, (result) => {
      if (!result.ok) this.#end(result.error.why)
      else if (result.value.outcome.ok || result.value.outcome.why === 'unknown') this.#dropped = true
      else this.#end('the leader refused it')
    })
  }

  #end(why: string | null): void {
    if (this.#over) return
    this.#over = true
    this.#parts.done(ok({ why }))
  }
}

/** In ticks of 10 ms. Without any peer in sight: discovery may take a moment. */
const BIRTH_ALONE = 200
/** Wait for the peer that should found the history. */
const BIRTH_YIELD = 300
/** After this time without a leader, join a history that has one. */
const ORPHAN_AFTER = 300

/** The next step of a node between histories. */
export type Move =
  | { readonly kind: 'found' }
  /** `dormant`: the node's old history has no leader that could hand over. */
  | { readonly kind: 'join'; readonly place: GroupPosition; readonly dormant: boolean }
  /** Continue alone, as a fork of its history, without `gone`. */
  | { readonly kind: 'fork'; readonly gone: MemberId }

/** For a node without a history, `age` ticks after its start; it listens until `birth`. */
export function founderMove(self: Self, lot: string, peers: Peers, age: number, birth: number): Move | null {
  const live = peers.bestLive(null)
  if (live) return { kind: 'join', place: live.place, dormant: false }
  if (PRIORITY[self.role] === 0 || age < orphansWait(self.self, peers)) return null
  if (age < birth || (peers.count === 0 && age < BIRTH_ALONE)) return null
  const others = peers.presences.map(([, presence]) => presence)
  const first = isFirst({ role: self.role, lot }, others)
  return first || age >= birth + BIRTH_YIELD ? { kind: 'found' } : null
}

/** For a member whose history had no leader for `leaderless` ticks; 0 while there is one. */
export function memberMove(self: Self, seat: GroupMember, peers: Peers, leaderless: number): Move | null {
  const live = peers.bestLive(seat.lineage)
  if (live) {
    const { place } = live
    // Another history absorbed this one for good; or this one has no leader and another has.
    if (place.absorbed.includes(seat.lineage)) return { kind: 'join', place, dormant: false }
    const isChild = place.lineage.parent === seat.lineage
    if (leaderless >= ORPHAN_AFTER || (leaderless > 0 && isChild)) return { kind: 'join', place, dormant: true }
  }
  // The group dropped this member after a long absence or a removal: it returns as a new member.
  const own = peers.places.find(({ place }) => place.lineage.id === seat.lineage && place.leader !== null)
  if (!(seat.member in seat.state.roster) && own && seat.kind === 'observer')
    return { kind: 'join', place: own.place, dormant: false }
  if (live || leaderless === 0 || PRIORITY[self.role] === 0) return null
  const gone = successionOf(seat, peers, leaderless)
  return gone && { kind: 'fork', gone }
}
