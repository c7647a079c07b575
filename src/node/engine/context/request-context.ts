import {
  type AuditEvent,
  type Clock,
  type ItemId,
  type NodeId,
  type Random,
  type Steps,
  SwarmError,
} from '../../../common/index.ts'
import type { Draft, GcWatermarkEffect, ReplicaEffect, Revision, StoredRevision } from '../../../knowledge/index.ts'
import type { FolderCheck, Scopes, TrustService } from '../../../knowledge/items/index.ts'
import type { ReconcileEffect } from '../../../knowledge/reconcile/index.ts'
import type { BrowsePage, BrowseQuery, Candidate, SearchQuery } from '../../../resolve/index.ts'
import type { Admission, AdmissionEffect } from '../../../swarm/admission/index.ts'
import type { CoordinationEffect, Coordinator } from '../../../swarm/leadership/index.ts'
import type { Member, MembersEffect } from '../../../swarm/membership/index.ts'
import type { FoundItem, LookedUp, LookUp, ModuleQuestion, RouterMessage } from '../../../swarm/router/index.ts'
import type { TaskMessage, TaskService } from '../../../swarm/router/tasks/index.ts'
import type { AnswerCache } from './answer-cache.ts'
import type { BuiltIn, Checkout } from './built-in-ports.ts'

/**
 * Serialises the changes to each item. A change reads the current versions before it writes, so two concurrent changes
 * would both replace the same version.
 */
export class ItemQueue {
  readonly #queues = new Map<ItemId, { start: () => void }[]>();

  /** Runs `change` after all earlier changes to this item have finished. */
  *inTurn<Reply>(item: ItemId, change: () => Steps<Reply>): Steps<Reply> {
    const queue = this.#queues.getOrInsert(item, [])
    const turn = { start: () => {} }
    queue.push(turn)
    try {
      if (queue[0] !== turn)
        yield (resume) => {
          turn.start = resume
        }
      return yield* change()
    } finally {
      const wasFirst = queue[0] === turn
      queue.splice(queue.indexOf(turn), 1)
      if (queue.length === 0) this.#queues.delete(item)
      else if (wasFirst) queue[0]?.start()
    }
  }
}

/** The reply of a change, with the row of what it wrote. */
export interface WriteResult<Reply> {
  readonly reply: Reply
  readonly row?: number
}

/** Runs a change to an item in its turn, and returns when the result is searchable. */
export function* changing<Reply>(
  node: RequestContext,
  item: ItemId,
  change: () => Steps<WriteResult<Reply>>,
): Steps<Reply> {
  const { reply, row } = yield* node.changes.inTurn(item, change)
  if (row !== undefined) yield* node.findable(row)
  return reply
}

/** A batch of a backup; it is stored like revisions from a peer. */
export interface RestoreInput {
  readonly revisions: readonly Revision[]
  /** True for the first batch, after which this node writes under a new origin. */
  readonly first: boolean
  /** True if all private items in the backup belong to this node, under any identity. */
  readonly isOwn: boolean
}
/** Revision counts of a restore. */
export interface Restored {
  /** New revisions, written to disk. */
  readonly added: number
  readonly known: number
  /** Revisions with a wrong signature, and private ones of other nodes. */
  readonly refused: number
}

/** An action that a core asks the engine to perform. */
export type Effect =
  | ReplicaEffect
  | MembersEffect
  | CoordinationEffect
  | AdmissionEffect
  | GcWatermarkEffect
  | { readonly do: 'send'; readonly to: NodeId; readonly message: RouterMessage | TaskMessage }
  | ReconcileEffect

/** The background jobs as this node sees them. */
export interface JobsReport {
  readonly audit: string
  /** The node that runs `horizon`; null if none is assigned yet. */
  readonly holder: { readonly id: NodeId; readonly name: string } | null
  /** Items read so far for `fold` and `digest`; null between two runs. */
  readonly done: number | null
  readonly fold?: { readonly text: string; readonly groups: readonly { tool: string; items: readonly object[] }[] }
  readonly digest?: { readonly text: string; readonly digest: { readonly day: string; readonly isPart: boolean } }
}

/** The part of the coordinator that changes nothing. */
export type CoordinatorView = Pick<
  Coordinator,
  'elections' | 'groupMember' | 'leader' | 'leaderPosition' | 'nameOf' | 'peers' | 'reason' | 'recoverer' | 'state'
>

/** The context of request handlers: this node's ports, cores and trust data. */
export interface RequestContext {
  readonly self: NodeId
  /** The name of this node. */
  readonly name: string
  readonly clock: Clock
  readonly trust: TrustService
  readonly scopes: Scopes
  readonly answers: AnswerCache
  /** Returns the built-in items, which the first call loads; undefined if they are disabled. */
  readonly builtIn: () => BuiltIn | undefined
  readonly checkout: Checkout | undefined
  readonly folderCheck?: FolderCheck | undefined
  readonly changes: ItemQueue
  readonly random: Random
  readonly coordinator: CoordinatorView
  /** Runs a step of the coordinator and performs its effects. An exception in either ends the node. */
  readonly coordinate: (step: (coordinator: Coordinator) => readonly Effect[]) => void
  /** Absent in simulations where every peer is a member. */
  readonly admission: Admission | undefined
  /** Why the state of admission is not on the disk; undefined if it is. */
  readonly admissionFailure: () => SwarmError | undefined
  readonly tasks: TaskService
  /** Revisions that this node lacks, of connected nodes and of a backup being restored. */
  readonly behind: () => number
  /** False while revisions are missing, or other nodes have yet to say what they hold. */
  readonly isCaughtUp: () => boolean
  /** The last row in the store, the last one in the search index, and whether indexing and storing have failed. */
  readonly rows: () => {
    readonly stored: number
    readonly indexed: number
    readonly isStuck?: boolean
    readonly isUnwritable?: boolean
  }
  readonly nameOf: (node: NodeId) => string
  /** The other nodes, as users see them. */
  readonly members: () => readonly Member[]

  /** The present versions of items. */
  readonly heads: (items: readonly ItemId[]) => Steps<readonly StoredRevision[]>
  /** All versions of an item. */
  readonly versions: (item: ItemId) => Steps<readonly Revision[]>
  /** Items with conflicting versions, ordered by id. */
  readonly conflicts: (after: string, limit: number) => Steps<readonly ItemId[]>
  /** Deletions before this stamp and row, newest first. */
  readonly tombstones: (hlc: number, row: number, limit: number) => Steps<readonly StoredRevision[]>
  /** Searches this node's index. With an embedder, `text` is also used for vector search. */
  readonly find: (query: SearchQuery, text?: string) => Steps<readonly Candidate[]>
  readonly browse: (query: BrowseQuery) => Steps<BrowsePage>
  /** Answers a question here or on the best-suited node; `search` is the local search. */
  readonly lookUp: (question: LookUp, search: () => Steps<readonly FoundItem[]>) => Steps<LookedUp>
  /** Writes a version; returns when it is on the disk. */
  readonly record: (draft: Draft) => Steps<StoredRevision>
  /** Returns when the version of this row can be found, or the index has failed. */
  readonly findable: (row: number) => Steps<void>
  /** Asks a node that has the module. */
  readonly askModule: (question: ModuleQuestion) => Steps<object>
  /** Stores a batch of a backup. */
  readonly restore: (input: RestoreInput) => Steps<Restored>
  readonly jobs: () => Steps<JobsReport>
  /** Performs the effects of another core. An exception ends the node. */
  readonly perform: (effects: readonly Effect[]) => void
  readonly pause: (ticks: number) => Steps<void>
  readonly note: (level: 'info' | 'warn', text: string) => void
  readonly audit: (event: AuditEvent) => void
}
