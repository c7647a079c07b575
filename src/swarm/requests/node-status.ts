import type { LeaderView, Named } from '../../answer/schemas/index.ts'
import {
  type AuditEvent,
  counted,
  isItemId,
  type ItemId,
  type NodeId,
  nodeOf,
  type Steps,
} from '../../common/index.ts'
import { millisOf, type Replica, type Revision, type StoredRevision } from '../../knowledge/index.ts'
import { conflictsAmong } from '../../knowledge/requests/index.ts'
import { BEAT_MS, type CoordinatorView, type RequestContext } from '../../node/engine/context/index.ts'
import { type GroupMember, nodeOfMember } from '../leadership/index.ts'
import type { Member } from '../membership/index.ts'
import type { MemberId } from '../raft/index.ts'
import type { TaskView } from '../router/tasks/index.ts'
import type { JobEvent } from './swarm-jobs.ts'

export type NodeStage =
  | 'initializing'
  | 'discovering'
  | 'electing-role'
  | 'synchronizing'
  | 'serving'
  | 'degraded'
  | 'draining'
  | 'stopped'

/** Events for the log, the screen and the audit log. */
export type NodeEvent =
  | { readonly type: 'joined'; readonly member: Member }
  | { readonly type: 'left'; readonly member: Member; readonly why: string }
  | { readonly type: 'stage'; readonly stage: NodeStage }
  | LeaderEvent
  /** `items`: all that the store has in conflict. `added`: new ones for a user to resolve; 0 if one was resolved. */
  | { readonly type: 'conflicts'; readonly items: number; readonly added?: number }
  | { readonly type: 'learned'; readonly items: number; readonly from: readonly string[] }
  /** A fix arrived for an error that this node could not answer. */
  | { readonly type: 'fixed'; readonly item: ItemId; readonly from: string; readonly error: string }
  /** A durable task changed state. `node` is working on it or has answered; `answer` is set for `done`. */
  | {
      readonly type: 'request'
      readonly id: string
      /** Id of the key that asked; `owner` without one. */
      readonly by: string
      readonly state: TaskView['state']
      readonly node?: string
      readonly answer?: unknown
      /** Milliseconds since 1970. */
      readonly at: number
    }
  | JobEvent
  /** For the audit log. */
  | ({ readonly type: 'audit' } & AuditEvent)
  | { readonly type: 'note'; readonly level: 'debug' | 'info' | 'warn'; readonly text: string }

/** Maximum length of each list in the status; counts are not limited. */
const SHOWN_MAX = 20

/** Returns the state of this node's copy of the knowledge. */
export function syncStatus(
  replica: Replica,
  comparingWith: NodeId | null,
  equalAt: number | null,
  heldUp: string | null,
) {
  const { collectedUpTo, contradictions, deferred, isCaughtUp, lag } = replica
  return {
    /** True if this node has everything that its connected peers have. */
    caughtUp: isCaughtUp,
    /** Last time a connected peer had the same digest, milliseconds since 1970; null before the first. */
    equalAt,
    /** The peer that this node is reconciling with; usually null. */
    comparingWith,
    /** Revisions by which this node and each connected peer differ. */
    lag,
    /** Revisions with a future timestamp, which are deferred until then, and the next ones due. */
    parked: {
      count: deferred.length,
      next: deferred.slice(0, SHOWN_MAX).map(({ hlc, item, origin }) => ({
        item: isItemId(item) ? item : null,
        by: nodeOf(origin),
        due: millisOf(hlc),
      })),
    },
    /** Pairs of different revisions that one node signed with the same sequence number. */
    contradictions: contradictions.slice(0, SHOWN_MAX).map(({ kept, origin, other, seq }) => ({
      by: nodeOf(origin),
      seq,
      items: [...new Set([kept.item, other.item])],
    })),
    /**
     * Tombstones before this time were garbage-collected. Milliseconds since 1970; null before the first collection.
     */
    forgottenUpTo: collectedUpTo === 0 ? null : millisOf(collectedUpTo),
    /** Why the garbage-collection watermark cannot advance; null if it can, or if another node runs that job. */
    forgettingHeldUp: heldUp,
  }
}

export function leaderView(coordinator: CoordinatorView, self: NodeId): LeaderView {
  const { peers, reason, recoverer, groupMember, leaderPosition } = coordinator
  const leader = leaderPosition?.leader ?? coordinator.leader
  const roster = Object.values(groupMember?.lastKnown.roster ?? {})
  const nameOf = (node: NodeId): Named => ({
    id: node,
    name: roster.find((entry) => entry.node === node)?.name ?? peers.nameOf(node),
  })
  const of = (member: MemberId): Named => ({
    id: nodeOfMember(member),
    name: coordinator.nameOf(member),
  })
  const group = (members: readonly MemberId[]): (Named & { connected: boolean })[] =>
    members.map((member) => ({
      ...of(member),
      connected: nodeOfMember(member) === self || peers.hasMember(member),
    }))
  const voters = groupMember ? votersOf(groupMember) : (leaderPosition?.voters ?? [])
  const standbys = groupMember?.config.learners ?? leaderPosition?.standbys ?? []
  const { conflicts, jobs, topics } = groupMember?.lastKnown ?? NO_STATE
  const [own, horizon] = [nameOf(self), jobs['horizon']]
  // A node outside the group has the term of its leader.
  const term = leaderPosition?.term ?? 0
  return {
    leader: leader === null ? null : of(leader),
    reason,
    recover_on: recoverer && of(recoverer),
    ...(groupMember ? raftView(groupMember, term, of) : { ...OUTSIDE_GROUP, term }),
    elections: coordinator.elections,
    voters: group(voters),
    standbys: group(standbys),
    // After a crash, the roster may be incomplete until a leader says what is committed.
    members: Math.max(roster.length, new Set([...voters, ...standbys].map(nodeOfMember)).size),
    topics: Object.fromEntries(Object.entries(topics).map(([topic, nodes]) => [topic, nodes.map(nameOf)])),
    jobs: { audit: own, ...(horizon && { horizon: nameOf(horizon.node) }), fold: own, digest: own },
    conflicts: conflicts.map(({ key, kept, lost }) => ({ key, kept, lost })),
    draining: roster.filter(({ draining }) => draining).map(({ node }) => nameOf(node)),
  }
}

const NO_STATE: Pick<GroupMember['state'], 'conflicts' | 'jobs' | 'topics'> = { conflicts: [], jobs: {}, topics: {} }
const OUTSIDE_GROUP = {
  seat: 'none',
  state: 'none',
  voted_for: null,
  last_heartbeat_ms: null,
  lineage: null,
  generation: 0,
  frozen: false,
  commit: 0,
  applied: 0,
} as const

const votersOf = ({ config }: GroupMember): readonly MemberId[] => [
  ...new Set([...config.voters, ...config.outgoing]),
]

/** Returns the fields that describe this node's own part in the Raft group. */
function raftView(own: GroupMember, leaderTerm: number, named: (member: MemberId) => Named) {
  const { applied, kind, lineage, member, state } = own
  const { commit, leader, role, sinceLeader, term, vote } = own.raft.status
  // A voter that handed over may campaign until it learns that the change is committed, but its vote does not count.
  const isReplaced = kind === 'voter' && role !== 'leader' && !votersOf(own).includes(member)
  return {
    seat: isReplaced ? 'standby' : kind,
    state: kind === 'observer' ? 'none' : role,
    term: Math.max(term, leaderTerm),
    voted_for: vote && term >= leaderTerm ? named(vote) : null,
    last_heartbeat_ms: kind === 'observer' || leader === null ? null : sinceLeader * BEAT_MS,
    lineage,
    generation: state.gen,
    frozen: state.frozen !== null,
    commit: Math.max(commit, applied.index),
    applied: applied.index,
  } as const
}

/** Time without a leader that is reported, ticks of 100 ms. Elections take less. */
const NO_LEADER_TICKS = 20
/** Time without a leader after which the voters are probed, ticks. */
const OVERDUE_TICKS = 3
/** Longest wait for the name of a new leader, ticks. Then its id is reported. */
const UNNAMED_LEADER_TICKS = 30

/** The leader changed, or there has been none for a while. */
export interface LeaderEvent {
  readonly type: 'leader'
  readonly leader: string | null
  /** This node leads. */
  readonly own: boolean
  readonly term: number
  readonly reason: string | null
}

/** Reports each change of leader once, and a prolonged lack of one. */
export class LeaderReporter {
  #reported: MemberId | null | undefined
  #ticksWithoutLeader = 0
  #ticksWithoutName = 0

  /** True for one tick when an election takes longer than usual, which suggests that voters are asleep. */
  get isLeaderOverdue(): boolean {
    return this.#ticksWithoutLeader === OVERDUE_TICKS
  }

  /** Called with each tick. */
  check(coordinator: CoordinatorView, self: NodeId, emit: (event: LeaderEvent) => void): void {
    const led = coordinator.leaderPosition?.leader ?? coordinator.leader
    if (!this.tick(led, led !== null && coordinator.nameOf(led) !== null)) return
    const { leader, reason, term } = leaderView(coordinator, self)
    emit({ type: 'leader', leader: leader && (leader.name ?? leader.id), own: leader?.id === self, term, reason })
  }

  /** Returns true if a change should be reported. `named`: the leader's name is known. */
  tick(leader: MemberId | null, named: boolean): boolean {
    this.#ticksWithoutLeader = leader === null ? this.#ticksWithoutLeader + 1 : 0
    this.#ticksWithoutName = leader === null || named || leader === this.#reported ? 0 : this.#ticksWithoutName + 1
    // Waits for the name, because an id means little to users.
    if (this.#ticksWithoutName > 0 && this.#ticksWithoutName < UNNAMED_LEADER_TICKS) return false
    // At the start there is no leader until the swarm was found.
    if (leader === null && (this.#reported === undefined || this.#ticksWithoutLeader < NO_LEADER_TICKS)) return false
    if (leader === this.#reported) return false
    this.#reported = leader
    return true
  }
}

/** Time after which a node without peers stops discovering, ticks. */
const DISCOVERY_TICKS = 30
/** Time after which a node starts serving without a Raft group or a leader, ticks. */
const ELECTING_TICKS = 100
/** Shortest lag of a serving node that is reported, ticks. Every write causes a shorter one. */
const LAG_TICKS_MIN = 20

interface StageInputs {
  /** Why the node is degraded; null when all is well. */
  readonly trouble: string | null
  readonly isAlone: boolean
  readonly isInGroup: boolean
  readonly hasLeader: boolean
  /** Ticks since the start. */
  readonly ticks: number
  /** Peers have items that this node lacks, or the index is behind. */
  readonly isBehind: boolean
}

/** The stage of the node. Each change is reported once, except for a brief lag. */
export class Stage {
  readonly #emit: (event: NodeEvent) => void
  #now: NodeStage = 'initializing'
  #reported: NodeStage = 'initializing'
  #hasServed = false
  /** The tick at which the present lag began. */
  #behindSince: number | undefined

  constructor(emit: (event: NodeEvent) => void) {
    this.#emit = emit
  }

  get now(): NodeStage {
    return this.#now
  }

  /** Sets the stage of a running node. */
  update({ hasLeader, isInGroup, isAlone, isBehind, ticks, trouble }: StageInputs): void {
    this.#behindSince = isBehind ? (this.#behindSince ?? ticks) : undefined
    const isBriefLag = this.#behindSince !== undefined && ticks - this.#behindSince < LAG_TICKS_MIN
    if (trouble !== null) this.set('degraded')
    else if (isAlone && !isInGroup && ticks < DISCOVERY_TICKS) this.set('discovering')
    else if ((!isInGroup || !hasLeader) && !this.#hasServed && ticks < ELECTING_TICKS) this.set('electing-role')
    else if (isBriefLag && this.#reported === 'serving') this.#now = 'synchronizing'
    else {
      this.#hasServed = true
      this.set(isBehind ? 'synchronizing' : 'serving')
    }
  }

  set(stage: NodeStage): void {
    this.#now = stage
    if (stage === this.#reported) return
    this.#reported = stage
    this.#emit({ type: 'stage', stage })
  }
}

/** Time between two reports while items keep coming, ticks of 100 ms. */
const LEARNED_TICKS = 10

/** Reports items that arrived from peers: immediately after a quiet period, otherwise once a second. */
export class LearnedReporter {
  readonly #self: NodeId
  readonly #nameOf: (node: NodeId) => string
  readonly #items = new Set<string>()
  readonly #from = new Set<NodeId>()
  #tick = 0
  #reportedAt = -LEARNED_TICKS

  constructor(self: NodeId, nameOf: (node: NodeId) => string) {
    this.#self = self
    this.#nameOf = nameOf
  }

  add(stored: readonly StoredRevision[], emit: (event: NodeEvent) => void): void {
    for (const { revision } of stored) {
      const node = nodeOf(revision.origin)
      if (node === this.#self || !isItemId(revision.item)) continue
      this.#items.add(revision.item)
      this.#from.add(node)
    }
    this.#emit(emit)
  }

  tick(emit: (event: NodeEvent) => void): void {
    this.#tick += 1
    this.#emit(emit)
  }

  #emit(emit: (event: NodeEvent) => void): void {
    if (this.#items.size === 0 || this.#tick - this.#reportedAt < LEARNED_TICKS) return
    const from = [...this.#from].map((node) => this.#nameOf(node))
    emit({ type: 'learned', items: this.#items.size, from })
    this.#items.clear()
    this.#from.clear()
    this.#reportedAt = this.#tick
  }
}

/**
 * Reports that a commit changed the store's number of items in conflict. That number includes the versions of blocked,
 * withdrawn and revoked authors, so the stored items are judged before a warning.
 */
export function* reportConflicts(
  node: RequestContext,
  stored: readonly Revision[],
  { before, now }: { readonly before: number; readonly now: number },
  emit: (event: NodeEvent) => void,
): Steps<void> {
  if (now < before) emit({ type: 'conflicts', items: now, added: 0 })
  if (now <= before) return
  const items = new Set(
    stored
      .map(({ item }) => item)
      .filter(isItemId)
      .filter((item) => node.trust.isContested(item)),
  )
  const added = (yield* conflictsAmong(node, items)).length
  if (added === 0) return
  emit({ type: 'conflicts', items: now, added })
  const text = `${counted(added, 'item')} changed on two nodes at once; see \`mcp-swarm knowledge conflicts\``
  emit({ type: 'note', level: 'warn', text })
}
