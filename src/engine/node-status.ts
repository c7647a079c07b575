import type { LeaderView, Named } from './answers/index.ts'
import type { JobEvent } from './swarm-jobs.ts'
import { type AuditEvent, isItemId, type ItemId, type NodeId, nodeOf } from '../common/index.ts'
import type { Member } from '../cluster/membership/index.ts'
import { millisOf, type Replica, type StoredRevision } from '../knowledge/index.ts'
import { type Coordinator, nodeOfMember } from '../cluster/leadership/index.ts'
import type { MemberId } from '../raft/index.ts'
import { BEAT_MS } from './beats.ts'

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
  /** Number of items with versions that were written at the same time. */
  | { readonly type: 'conflicts'; readonly items: number }
  | { readonly type: 'learned'; readonly items: number; readonly from: readonly string[] }
  /** A fix arrived for an error that this node could not answer. */
  | { readonly type: 'fixed'; readonly item: ItemId; readonly from: string; readonly error: string }
  /** A durable task changed: `node` works on it or answered; `answer` comes with `partial` and `done`. */
  | {
      readonly type: 'request'
      readonly id: string
      /** Id of the key that asked; `owner` without one. */
      readonly by: string
      readonly state: 'accepted' | 'working' | 'partial' | 'done' | 'cancelled' | 'failed'
      readonly node?: string
      readonly answer?: unknown
      /** Milliseconds since 1970. */
      readonly at: number
    }
  | JobEvent
  /** For the audit log. */
  | ({ readonly type: 'audit' } & AuditEvent)
  | { readonly type: 'note'; readonly level: 'debug' | 'info' | 'warn'; readonly text: string }

/** Entries in each list of the status; counts are complete. */
const SHOWN_MAX = 20

/** Returns the state of this node's copy of the knowledge. */
export function syncStatus(
  replica: Replica,
  comparingWith: NodeId | null,
  equalAt: number | null,
  heldUp: string | null,
) {
  const { collectedUpTo, conflicts, contradictions, deferred, isCaughtUp, lag } = replica
  return {
    /** This node has all that every connected peer has. */
    caughtUp: isCaughtUp,
    /** Last time a connected peer had the same digest, milliseconds since 1970; null before the first. */
    equalAt,
    /** The peer with which differences are being looked for; mostly null. */
    comparingWith,
    /** Revisions by which this node and each connected peer differ. */
    lag,
    /** Items with versions that were written at the same time and are not merged or dismissed. */
    conflicts,
    /** Revisions with a stamp in the future, and the next ones due. They do not count yet. */
    parked: {
      count: deferred.length,
      next: deferred.slice(0, SHOWN_MAX).map(({ hlc, item, origin }) => ({
        item: isItemId(item) ? item : null,
        by: nodeOf(origin),
        due: millisOf(hlc),
      })),
    },
    /** Pairs of different revisions that one node signed with one number. */
    contradictions: contradictions.slice(0, SHOWN_MAX).map(({ kept, origin, other, seq }) => ({
      by: nodeOf(origin),
      seq,
      items: [...new Set([kept.item, other.item])],
    })),
    /** Deletions before this time were forgotten; milliseconds since 1970, null before the first time. */
    forgottenUpTo: collectedUpTo === 0 ? null : millisOf(collectedUpTo),
    /** Why the swarm cannot agree on forgetting more deletions; null when it can, or another node asks. */
    forgettingHeldUp: heldUp,
  }
}

export function leaderView(coordinator: Coordinator, self: NodeId): LeaderView {
  const { peers, reason, recoverer, seat, witness } = coordinator
  const leader = witness?.leader ?? coordinator.leader
  const roster = Object.values(seat?.state.roster ?? {})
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
  const status = seat?.raft.status
  const voters = seat ? [...new Set([...seat.config.voters, ...seat.config.outgoing])] : (witness?.voters ?? [])
  const [own, horizon] = [nameOf(self), seat?.state.jobs['horizon']]
  const listens = seat !== null && seat.kind !== 'observer' && status?.leader !== null
  return {
    leader: leader === null ? null : of(leader),
    reason,
    recover_on: recoverer && of(recoverer),
    seat: seat?.kind ?? 'none',
    state: seat === null || seat.kind === 'observer' ? 'none' : (status?.role ?? 'none'),
    // A node outside the group has the term of its leader.
    term: Math.max(status?.term ?? 0, witness?.term ?? 0),
    voted_for: status?.vote ? of(status.vote) : null,
    last_heartbeat_ms: listens ? (status?.sinceLeader ?? 0) * BEAT_MS : null,
    elections: coordinator.elections,
    voters: group(voters),
    standbys: group(seat?.config.learners ?? witness?.standbys ?? []),
    members: roster.length,
    lineage: seat?.lineage ?? null,
    generation: seat?.state.gen ?? 0,
    frozen: seat !== null && seat.state.frozen !== null,
    commit: Math.max(status?.commit ?? 0, seat?.applied.index ?? 0),
    applied: seat?.applied.index ?? 0,
    topics: Object.fromEntries(
      Object.entries(seat?.state.topics ?? {}).map(([topic, nodes]) => [topic, nodes.map(nameOf)]),
    ),
    jobs: { audit: own, ...(horizon && { horizon: nameOf(horizon.node) }), fold: own, digest: own },
    conflicts: (seat?.state.conflicts ?? []).map(({ key, kept, lost }) => ({ key, kept, lost })),
    draining: roster.filter(({ draining }) => draining).map(({ node }) => nameOf(node)),
  }
}

/** Time without a leader that is reported, ticks of 100 ms. Elections take less. */
const NO_LEADER_TICKS = 20
/** Time without a leader after which the voters are asked whether they are there, ticks. */
const MISSED_TICKS = 3
/** Longest wait for the name of a new leader, ticks. Then its id is reported. */
const UNNAMED_LEADER_TICKS = 30

/** A change of leader, or none for a while. */
export interface LeaderEvent {
  readonly type: 'leader'
  readonly leader: string | null
  /** This node leads. */
  readonly own: boolean
  readonly term: number
  readonly reason: string | null
}

/** Reports a change of leader once, and that there has been none for a while. */
export class Leadership {
  #reported: MemberId | null | undefined
  #without = 0
  #nameless = 0

  /** True once, when an election takes longer than usual: some voters may sleep. */
  get isMissed(): boolean {
    return this.#without === MISSED_TICKS
  }

  /** Called with each tick. */
  look(coordinator: Coordinator, self: NodeId, tell: (event: LeaderEvent) => void): void {
    const led = coordinator.witness?.leader ?? coordinator.leader
    if (!this.tick(led, led !== null && coordinator.nameOf(led) !== null)) return
    const { leader, reason, term } = leaderView(coordinator, self)
    tell({ type: 'leader', leader: leader && (leader.name ?? leader.id), own: leader?.id === self, term, reason })
  }

  /** Whether a change is to be reported. `named`: the name of the leader is known. */
  tick(leader: MemberId | null, named: boolean): boolean {
    this.#without = leader === null ? this.#without + 1 : 0
    this.#nameless = leader === null || named || leader === this.#reported ? 0 : this.#nameless + 1
    // The name is on its way, and an id says little to people.
    if (this.#nameless > 0 && this.#nameless < UNNAMED_LEADER_TICKS) return false
    // At the start there is no leader until the swarm was found.
    if (leader === null && (this.#reported === undefined || this.#without < NO_LEADER_TICKS)) return false
    if (leader === this.#reported) return false
    this.#reported = leader
    return true
  }
}

/** Time after which a node that found no peer is alone, ticks. */
const DISCOVERY_TICKS = 30
/** Time after which a node goes on without a place in the group or a leader, ticks. */
const ELECTING_TICKS = 100

interface Circumstances {
  /** Why the node is degraded; null when all is well. */
  readonly trouble: string | null
  readonly isAlone: boolean
  readonly hasSeat: boolean
  readonly hasLeader: boolean
  /** Ticks since the start. */
  readonly ticks: number
  /** Peers have items that this node lacks, or the index is behind. */
  readonly isBehind: boolean
}

/** The stage of the node. Each change is reported once. */
export class Stage {
  readonly #tell: (event: NodeEvent) => void
  #now: NodeStage = 'initializing'
  #hasServed = false

  constructor(tell: (event: NodeEvent) => void) {
    this.#tell = tell
  }

  get now(): NodeStage {
    return this.#now
  }

  /** Sets the stage of a running node. */
  judge({ hasLeader, hasSeat, isAlone, isBehind, ticks, trouble }: Circumstances): void {
    if (trouble !== null) this.set('degraded')
    else if (isAlone && !hasSeat && ticks < DISCOVERY_TICKS) this.set('discovering')
    else if ((!hasSeat || !hasLeader) && !this.#hasServed && ticks < ELECTING_TICKS) this.set('electing-role')
    else {
      this.#hasServed = true
      this.set(isBehind ? 'synchronizing' : 'serving')
    }
  }

  set(stage: NodeStage): void {
    if (stage === this.#now) return
    this.#now = stage
    this.#tell({ type: 'stage', stage })
  }
}

/** Time between two reports while items keep coming, ticks of 100 ms. */
const EVERY_TICKS = 10

/** Reports what this node learned from others: at once after a pause, else once a second. */
export class Learned {
  readonly #self: NodeId
  readonly #nameOf: (node: NodeId) => string
  readonly #items = new Set<string>()
  readonly #from = new Set<NodeId>()
  #tick = 0
  #toldAt = -EVERY_TICKS

  constructor(self: NodeId, nameOf: (node: NodeId) => string) {
    this.#self = self
    this.#nameOf = nameOf
  }

  add(stored: readonly StoredRevision[], tell: (news: NodeEvent) => void): void {
    for (const { revision } of stored) {
      const node = nodeOf(revision.origin)
      if (node === this.#self || !isItemId(revision.item)) continue
      this.#items.add(revision.item)
      this.#from.add(node)
    }
    this.#tell(tell)
  }

  tick(tell: (news: NodeEvent) => void): void {
    this.#tick += 1
    this.#tell(tell)
  }

  #tell(tell: (news: NodeEvent) => void): void {
    if (this.#items.size === 0 || this.#tick - this.#toldAt < EVERY_TICKS) return
    const from = [...this.#from].map((node) => this.#nameOf(node))
    tell({ type: 'learned', items: this.#items.size, from })
    this.#items.clear()
    this.#from.clear()
    this.#toldAt = this.#tick
  }
}

/** Reports a change in the number of items with versions that were written at the same time. */
export function reportConflicts(before: number, now: number, tell: (news: NodeEvent) => void): void {
  if (now === before) return
  tell({ type: 'conflicts', items: now })
  const text = `items changed on two nodes at once: ${now}; see \`mcp-swarm knowledge conflicts\``
  if (now > before) tell({ type: 'note', level: 'warn', text })
}
