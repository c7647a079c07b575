import { type Done, failed, type NodeId, ok, type Random, type Result, SwarmError } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import type { MemberId, RaftFound, RaftState } from '../raft/index.ts'
import { PRIORITY } from './autopilot.ts'
import { type HistoryId, newHistory, newMember, nodeOfMember, type Rank, serialOf } from './cluster-history.ts'
import { isDocumentKey } from './commands.ts'
import { decisionsOf } from './decisions.ts'
import type { GroupMember, Next } from './group-member.ts'
import type { LeaderRequests } from './leader-requests.ts'
import type { CoordinationMessage, GroupPosition, Presence } from './messages.ts'
import { type Peers, placeOf, type Self } from './peers.ts'
import { genesis, legacyOf, settingOf, type SwarmState } from './state.ts'

/**
 * Returns the initial state of a new history with this node as its only voter. With `from`, the history is a fork
 * that inherits its parent's data. A fork's indexes start above the parent's, so that setting versions are not
 * reused. Drained members stay drained.
 */
export function foundingState(
  { name, role, self, topics }: Self,
  from: { readonly state: SwarmState; readonly index: number } | null,
  random: Random,
): RaftState {
  const lineage = newHistory(self, from?.state.lineage ?? null, random)
  const member = newMember(self, random)
  const state = genesis(lineage, (from?.state.gen ?? 0) + 1, from && legacyOf(from.state, from.index))
  const drained = Object.values(from?.state.roster ?? {}).filter(({ draining }) => draining)
  // An enrolment replaces the node's entry, and keeps its drain.
  for (const entry of drained) {
    const placeholder = newMember(entry.node, random)
    if (entry.node !== self) state.roster[placeholder] = { ...entry, member: placeholder }
  }
  const draining = drained.some(({ node }) => node === self)
  state.roster[member] = { member, node: self, name, role, topics: [...topics], draining }
  if (from?.state.dropped) state.dropped = from.state.dropped
  if (from?.state.decided) state.decided = from.state.decided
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

/** Returns whether this node should found the history: the highest priority wins, then the tie-breaker. */
function isFounder(own: Pick<Presence, 'role' | 'lot'>, others: readonly Presence[]): boolean {
  const key = ({ lot, role }: Pick<Presence, 'role' | 'lot'>): string =>
    `${String(100 - PRIORITY[role]).padStart(3, '0')} ${lot}`
  return !others.some((other) => PRIORITY[other.role] > 0 && key(other) < key(own))
}

/** In ticks of 10 ms. */
const ORPHANS_WAIT = 3_000

/**
 * Returns how long a node without a history waits for a leaderless one to recover. It waits indefinitely while any
 * member has the log, because that member may lead again. Observers cannot lead, so they will join the new history
 * and bring their state. It does not wait at all if it was their only voter and lost its disk.
 */
function orphansWait(self: NodeId, { places }: Pick<Peers, 'places'>): number {
  if (places.length === 0) return 0
  if (places.some(({ place }) => place.seat !== 'observer')) return Number.POSITIVE_INFINITY
  const own = places.every(({ place }) => place.voters.every((member) => nodeOfMember(member) === self))
  return own ? 0 : ORPHANS_WAIT
}

/** Treats a log written under another node key as damaged, because the votes in it belong to another member. */
export const ownLog = <T extends { readonly kind: string }>(found: T | RaftFound, self: NodeId): T | RaftFound =>
  found.kind === 'state' && nodeOfMember((found as Extract<RaftFound, { kind: 'state' }>).state.self) !== self
    ? { kind: 'damaged', why: 'the log belongs to an earlier identity of this node' }
    : found

/** In ticks of 10 ms. */
const JOIN_EVERY = 30
const JOIN_TIMEOUT = 500

/** Joins another history: as a new member, with the data that must not be lost. */
export class JoinProcess {
  readonly #self: Self
  readonly #member: MemberId
  readonly #lineage: HistoryId
  /** True when this node's old history has no leader that could hand over: the node brings the data itself. */
  readonly #dormant: boolean
  #ticks = 0
  /** Last index of the data sent with the join request. */
  #sentIndex = 0

  constructor(self: Self, place: GroupPosition, dormant: boolean, random: Random) {
    this.#self = self
    this.#member = newMember(self.self, random)
    this.#lineage = place.lineage.id
    this.#dormant = dormant
  }

  get isOver(): boolean {
    return this.#ticks > JOIN_TIMEOUT
  }

  /** Returns the request to send now, and to whom; null for none. */
  tick(peers: Peers, local: GroupMember | null): Next | null {
    if (this.#ticks++ % JOIN_EVERY !== 0) return null
    const lineage = this.#lineage
    const there = peers.withLeader.filter(({ place }) => place.lineage.id === lineage)
    const to = there.find(({ place }) => place.leader === place.member) ?? there[0]
    if (!to) return null
    const { name, role, self, topics } = this.#self
    const enrol = { member: this.#member, node: self, name, role, topics: [...topics] }
    const whole = this.#dormant && local ? local.whole : null
    const legacy = whole && legacyOf(whole.state, whole.index)
    const decisions = whole ? decisionsOf(whole.state) : []
    this.#sentIndex = whole?.index ?? 0
    return { to: to.node, message: { kind: 'join', lineage, enrol, floor: local?.state.gen ?? 0, legacy, decisions } }
  }

  /** Returns the initial log if this is the awaited reply and its generation is higher than this node's. */
  accept(message: Extract<CoordinationMessage, { kind: 'joined' }>, local: GroupMember | null): RaftState | null {
    const { config, index, member, state, term } = message
    if (member !== this.#member) return null
    if (local && (JSON.parse(state) as SwarmState).gen <= local.state.gen) return null
    // The old history elected a leader after all and its log grew. The next request includes the new entries.
    if (local && this.#dormant && local.raft.log.last > this.#sentIndex) return null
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
/** Shorter wait when the only voter's host refuses connections: its process is dead, and a restart takes less. */
const FORK_AFTER_REFUSED = 250

/**
 * Returns the only voter if it has been gone long enough for this member to fork; otherwise null. A standby forks
 * from its log. An observer forks from its applied state, and only if no standby has as much. The previous voter
 * forks like a standby: after a restart it cannot know that its handover was committed, and it can win no vote alone.
 * During a change of the voters, the only voter of either set counts, because both sets must agree. A voter that runs
 * without its log is gone too: it waits for a leader, and would wait forever.
 */
function lostSoleVoter(local: GroupMember, peers: Peers, leaderlessTicks: number): MemberId | null {
  const { outgoing, voters } = local.config
  const sole = [voters, outgoing]
    .flatMap((set) => (set.length === 1 && set[0] !== local.member ? set : []))
    .find((member) => !peers.hasMember(member))
  if (sole === undefined) return null
  const isSuccessor = local.kind === 'standby' || voters.includes(local.member)
  const wait = isSuccessor && peers.wasRefused(nodeOfMember(sole)) ? FORK_AFTER_REFUSED : FORK_AFTER
  if (leaderlessTicks < wait || moreComplete(local, peers) !== null) return null
  // After a restart the applied state is stale; the latest setting may be only in the log.
  return settingOf(local.whole.state, 'recovery.fork') === 'never' ? null : sole
}

/**
 * Returns true if a peer has applied an entry after `last` that only this member could have committed. That happens
 * when the only voter is restored from a backup. It must fork, or it would reuse the indexes of the lost entries.
 */
export function isOldCopy(local: GroupMember, peer: GroupPosition, last = local.raft.log.last): boolean {
  // Not `local.config`: for a member that handed over and was left out, that is the one from before.
  const { outgoing, voters } = local.raft.log.config
  return peer.applied > last && [[...voters, ...outgoing], peer.voters].some((all) => all.join() === local.member)
}

/** Returns a reachable member whose log is more up to date, and which should therefore fork instead. */
const moreComplete = (local: GroupMember, peers: Peers): GroupPosition | null =>
  mostComplete(local, peers, placeOf(local))

/** Returns the most up-to-date reachable member that may lead; null if there is none or `own` is better. */
function mostComplete(local: GroupMember, peers: Peers, own: GroupPosition | null): GroupPosition | null {
  let best = own
  for (const { place, role } of peers.places)
    if (place.lineage.id === local.lineage && PRIORITY[role] > 0 && (best === null || isMoreUpToDate(place, best)))
      best = place
  return best === own ? null : best
}

/** Compares two members' data. An observer beats only a log that lacks entries which it has applied. */
function isMoreUpToDate(a: GroupPosition, b: GroupPosition): boolean {
  const isIn = (place: GroupPosition): boolean => place.seat !== 'observer'
  if (isIn(a) !== isIn(b)) return isIn(a) ? a.last[1] >= b.applied : a.applied > b.last[1]
  const order = isIn(a) ? a.last[0] - b.last[0] || a.last[1] - b.last[1] : a.applied - b.applied
  return order === 0 ? a.member < b.member : order > 0
}

/** The state from which a recovery continues, as shown to the user. */
export interface RecoveryPoint {
  /** Last entry of the log on this node's disk. */
  readonly applied: number
  readonly gone: readonly string[]
  readonly settings: number
}

/** Checks that an operator may fork the history on this node. Refuses while a leader exists or can be elected. */
export function recovery(
  role: Role,
  local: GroupMember | null,
  peers: Peers,
  nameOf: (member: MemberId) => string,
  leader: MemberId | null,
): Result<RecoveryPoint> {
  const refuse = (why: string, next: string): Result<RecoveryPoint> =>
    failed(new SwarmError('SWARM_CONFLICT', why, next))
  if (!local)
    return refuse(
      'this node has no data to recover from',
      'Run it on a node that `mcp-swarm leader` shows as voter or standby.',
    )
  if (PRIORITY[role] === 0) return refuse('a worker cannot lead', 'Run it on a node with another role.')
  if (leader !== null)
    return refuse(`${nameOf(leader)} leads, so there is nothing to recover`, 'See `mcp-swarm leader`.')
  if (peers.bestLive(local.lineage))
    return refuse('another part of the swarm has a leader, and this node is about to join it', 'Wait a moment.')
  const gone = local.missingForQuorum((member) => peers.hasMember(member))
  if (gone.length === 0) return refuse('enough voters are connected, and an election is running', 'Wait a moment.')
  const better = moreComplete(local, peers)
  if (better) return refuse(`${nameOf(better.member)} has newer data than this node`, 'Run it there.')
  const { index, state } = local.whole
  const settings = Object.entries(state.settings).filter(([key, { value }]) => value !== null && !isDocumentKey(key))
  return ok({ applied: index, gone: gone.map(nameOf), settings: settings.length })
}

/** Returns the member on which an operator should run `recover`; null unless the quorum is lost. */
export function recoverer(
  role: Role,
  local: GroupMember | null,
  peers: Peers,
  leader: MemberId | null,
  answers: (member: MemberId) => boolean,
): MemberId | null {
  if (!local || leader !== null || peers.bestLive(local.lineage)) return null
  if (local.missingForQuorum(answers).length === 0) return null
  if (PRIORITY[role] === 0) return mostComplete(local, peers, null)?.member ?? null
  return moreComplete(local, peers)?.member ?? local.member
}

/** Longest time that a user waits for the node to leave. Ticks of 10 ms. */
const LEAVE_MAX = 300
/** Retry interval: another change of the voters may be in progress. */
const HAND_OVER_EVERY = 20

export interface LeaveResult {
  /** The reason why leaving failed; null on success. */
  readonly why: string | null
}

interface LeavingParts {
  readonly asks: Pick<LeaderRequests, 'start'>
  readonly random: Random
  readonly done: Done<LeaveResult>
  /** Makes another node lead, if one can. */
  readonly handOver: () => unknown
  /** Why there is no leader. */
  readonly reason: () => string | null
  /** Why the log cannot be used. */
  readonly blocked: () => string | null
}

/** Removes this node permanently: hands over leadership, leaves the roster, and waits until it is not a voter. */
export class LeaveProcess {
  readonly #parts: LeavingParts
  #ticks = 0
  #asked = false
  #dropped = false
  #over = false

  constructor(parts: LeavingParts) {
    this.#parts = parts
  }

  tick(local: GroupMember | null, leader: MemberId | null): void {
    if (this.#over) return
    const { asks, blocked, handOver, random, reason } = this.#parts
    const waited = this.#ticks++
    // A node without a group has nothing to leave, unless its log cannot be used.
    if (!local) return this.#end(blocked())
    if (this.#dropped && local.kind !== 'voter') return this.#end(null)
    const isAlone =
      Object.keys(local.state.roster).every((member) => member === local.member) && leader === local.member
    if (isAlone) return this.#end(null)
    if (waited >= LEAVE_MAX) return this.#end(this.#dropped ? null : (reason() ?? 'no other node took over in time'))
    if (leader === local.member && waited % HAND_OVER_EVERY === 0) handOver()
    if (this.#asked || leader === null || leader === local.member) return
    this.#asked = true
    const key = `leave ${random.below(0x1_0000_0000).toString(16)} ${serialOf(local.member)}`
    asks.start(key, { do: 'command', command: { do: 'drop', member: local.member } }, (result) => {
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

/**
 * Wait before founding when no peer is visible, since discovery takes a moment. Like the following, in ticks of 10
 * ms.
 */
const FOUND_ALONE_AFTER = 200
/** The same for a node that another machine admitted: its swarm has a history, which a new one might absorb. */
const FOUND_ADMITTED_AFTER = 1_500
/** Wait for the peer that should found the history. */
const FOUNDER_WAIT = 300
/** After this time without a leader, join a history that has one. */
const ORPHAN_AFTER = 300

/**
 * Returns how long a frozen history waits for the one that should absorb it. If members of that one are connected and
 * have no leader, they wait for a history to join themselves.
 */
export function absorberWait({ id }: Rank, { places }: Pick<Peers, 'places'>): number {
  const members = places.filter(({ place }) => place.lineage.id === id)
  return members.length > 0 && members.every(({ place }) => place.leader === null) ? ORPHAN_AFTER : FORK_AFTER
}

/** A decision to found, join or fork a history. */
export type VoterMove =
  | { readonly kind: 'found' }
  /** `dormant`: the node's old history has no leader that could hand over. */
  | { readonly kind: 'join'; readonly place: GroupPosition; readonly dormant: boolean }
  /** Continue alone, as a fork of its history, without `gone`. */
  | { readonly kind: 'fork'; readonly gone: MemberId }

/** Decides the move of a node without a history, `age` ticks after its start. It listens until tick `listenUntil`. */
export function founderMove(
  self: Self & { readonly wasAdmitted?: boolean | undefined },
  tieBreaker: string,
  peers: Peers,
  age: number,
  listenUntil: number,
): VoterMove | null {
  const live = peers.bestLive(null)
  if (live) return { kind: 'join', place: live.place, dormant: false }
  if (PRIORITY[self.role] === 0 || age < orphansWait(self.self, peers)) return null
  if (age < listenUntil || (peers.count === 0 && age < FOUND_ALONE_AFTER)) return null
  const others = peers.presences.map(([, presence]) => presence)
  if (self.wasAdmitted && others.length === 0 && age < FOUND_ADMITTED_AFTER) return null
  const first = isFounder({ role: self.role, lot: tieBreaker }, others)
  return first || age >= listenUntil + FOUNDER_WAIT ? { kind: 'found' } : null
}

/** Decides the move of a member whose history has had no leader for `leaderless` ticks (0 if it has one). */
export function memberMove(self: Self, local: GroupMember, peers: Peers, leaderless: number): VoterMove | null {
  const live = peers.bestLive(local.lineage)
  if (live) {
    const { place } = live
    // Join if the other history absorbed this one, or if only the other has a leader.
    if (place.absorbed.includes(local.lineage)) return { kind: 'join', place, dormant: false }
    const isChild = place.lineage.parent === local.lineage
    if (leaderless >= ORPHAN_AFTER || (leaderless > 0 && isChild)) return { kind: 'join', place, dormant: true }
  }
  // The group dropped this member after a long absence or a removal: it returns as a new member.
  const own = peers.withLeader.find(({ place }) => place.lineage.id === local.lineage)
  if (!(local.member in local.state.roster) && own && local.kind === 'observer')
    return { kind: 'join', place: own.place, dormant: false }
  if (live || leaderless === 0 || PRIORITY[self.role] === 0) return null
  const gone = lostSoleVoter(local, peers, leaderless)
  return gone && { kind: 'fork', gone }
}
