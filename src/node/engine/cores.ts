import type { Done, NodeId } from '../../common/index.ts'
import type { CommitReport, Replica, StoredRevision } from '../../knowledge/index.ts'
import type { TrustService } from '../../knowledge/items/index.ts'
import type { Reconciler } from '../../knowledge/reconcile/index.ts'
import type { Backlog, Collisions, EmbeddingIndexer, Eraser, Indexer } from '../../knowledge/requests/index.ts'
import type { Coordinator } from '../../swarm/leadership/index.ts'
import type { Member, Members } from '../../swarm/membership/index.ts'
import type { LearnedReporter, PeerRateLimiter, Stage, SwarmJobs } from '../../swarm/requests/index.ts'
import type { Router } from '../../swarm/router/index.ts'
import type { TaskService } from '../../swarm/router/tasks/index.ts'
import type { RequestContext } from './context/index.ts'
import type { DiskHealth } from './disk-health.ts'
import type { Loop } from './loop.ts'
import type { EngineParts } from './parts.ts'

/** The engine's counters and flags about the content of the store. */
export interface Contents {
  /** Increases when an item is stored or indexed. */
  version: number
  /** The last row in the store. */
  row: number
  /** Last time a connected peer had the same digest, milliseconds since 1970. */
  equalAt: number | null
  /** True if a deletion was stored since the last search for folds to repair. */
  hasNewDeletion: boolean
  readonly excludedConflicts: { count: number; isOutdated: boolean }
}

/** Callers that wait for the store. */
export interface Callers {
  /** The last request number that was given to the replica. */
  lastWrite: number
  /** Callers that wait for a version to reach the disk, by request number. */
  readonly writes: Map<number, Done<StoredRevision>>
  /** Callers that wait for a commit, by its token. */
  readonly commits: Map<number, Done<CommitReport>>
}

/** The cores and services of one engine; `createCores` connects them. */
export interface Cores {
  readonly parts: EngineParts
  readonly loop: Loop
  readonly contents: Contents
  readonly callers: Callers
  readonly stage: Stage
  readonly disk: DiskHealth
  readonly limiter: PeerRateLimiter
  readonly backlog: Backlog
  readonly members: Members
  readonly reconciler: Reconciler
  readonly replica: Replica
  readonly trust: TrustService
  readonly collisions: Collisions
  readonly indexer: Indexer
  readonly embeddings: EmbeddingIndexer
  readonly coordinator: Coordinator
  readonly learned: LearnedReporter
  readonly router: Router
  readonly tasks: TaskService
  /** Context of the functions that answer requests. */
  readonly context: RequestContext
  readonly eraser: Eraser
  readonly jobs: SwarmJobs
}

/** The cores that know about other nodes. */
type Membership = Pick<Cores, 'coordinator' | 'members' | 'parts'>

/** Returns the members according to the Raft log. */
export const rosterOf = ({ coordinator }: Membership) => Object.values(coordinator.state?.roster ?? {})

/** Returns true for a node that was revoked, or removed from the swarm while it was gone and has not joined again. */
export function isRemoved(cores: Membership, node: NodeId): boolean {
  const { coordinator, members, parts } = cores
  if (parts.admission?.isRevoked(node)) return true
  // The log entry that removed the node may have been compacted, so the Raft state decides for nodes not met since
  // the start.
  const isDropped = members.healthOf(node) === undefined && coordinator.state?.dropped?.includes(node)
  return (isDropped || members.isRemoved(node)) && !rosterOf(cores).some((one) => one.node === node)
}

/** Returns the nodes that this one has met, without removed ones. */
export const knownMembers = (cores: Membership): readonly Member[] =>
  cores.members.list().filter(({ id }) => !isRemoved(cores, id))

export function nameOf(cores: Membership, peer: NodeId): string {
  const met = cores.members.list().find(({ id }) => id === peer)
  return (met ?? rosterOf(cores).find(({ node }) => node === peer))?.name ?? peer
}
