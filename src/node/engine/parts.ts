import {
  type Clock,
  type Done,
  type Identity,
  type OriginId,
  type Random,
  type Result,
  SwarmError,
} from '../../common/index.ts'
import type { Scrubbable } from '../../knowledge/index.ts'
import type { FolderCheck, SharingSettings, TrustParts } from '../../knowledge/items/index.ts'
import type { ErasedStores, StoredAnswers } from '../../knowledge/requests/index.ts'
import type { Embedder, SearchIndex } from '../../resolve/index.ts'
import type { Admission, AdmissionEffect } from '../../swarm/admission/index.ts'
import type { CoordinatorParts } from '../../swarm/leadership/index.ts'
import type { Role } from '../../swarm/membership/index.ts'
import type { Transport } from '../../swarm/network/index.ts'
import type { RaftFound, RaftStore, Timing } from '../../swarm/raft/index.ts'
import type { NodeEvent, Reporter } from '../../swarm/requests/index.ts'
import type { ModuleCall } from '../../swarm/router/index.ts'
import type { StoredTask, TaskKind, TaskStore } from '../../swarm/router/tasks/index.ts'
import type { BuiltIn, Checkout } from './context/index.ts'

/** Ports, opened files and settings of an engine. */
export interface EngineParts extends ErasedStores {
  readonly identity: Identity
  /** Absent in simulations where every peer is a member. */
  readonly admission?: Admission
  /** Writes the state of admission to the disk. Throws a SwarmError if that fails. */
  readonly keepAdmission?: (kept: Extract<AdmissionEffect, { do: 'keep' }>['kept']) => void
  readonly name: string
  readonly role: Role
  readonly version: string
  readonly clock: Clock
  readonly random: Random
  readonly transport: Transport
  readonly search: SearchIndex & Scrubbable
  /** Computes embeddings. Without it, texts are compared by character n-grams. */
  readonly embedder?: Embedder
  /** Returns the items that come with the program. */
  readonly builtIn?: () => BuiltIn | undefined
  readonly checkout?: Checkout
  readonly folderCheck?: FolderCheck
  /** The store of durable tasks, and what it contained. */
  readonly tasks: { readonly store: TaskStore & StoredAnswers; readonly found: readonly StoredTask[] }
  /** Called when this node has worked on a durable task for `ms` milliseconds. */
  readonly countTask?: (kind: TaskKind, ms: number, result: Result<unknown>) => void
  readonly raft: RaftStore
  /** The Raft log as it was opened. */
  readonly found: CoordinatorParts['found']
  /** Opens the log again after a failed write. */
  readonly reopen: (done: Done<RaftFound>) => unknown
  readonly timing: Timing
  /** Topics that this node is good at. */
  readonly topics: readonly string[]
  /** The row up to which the index was complete when it was opened. */
  readonly indexedRow: number
  readonly origin: OriginId
  /** Returns a new origin, also on a full disk. Called when the files turn out to be an old copy. */
  readonly renewOrigin: () => OriginId
  /** When this machine last woke up from a long sleep, milliseconds since 1970. */
  readonly sleptAt?: number | undefined
  /** True when another machine admitted this one. */
  readonly wasAdmitted?: boolean | undefined
  /** True when this start restores a backup, as after the loss of all machines. */
  readonly isRestored?: boolean | undefined
  /** Milliseconds since boot, including time asleep. */
  readonly uptime: () => number
  readonly keepSlept?: (at: number) => void
  readonly trust?: TrustParts
  /** Secrets for reconciliation: one shared by all members, and a source of random bytes. */
  readonly reconcile: { readonly shared: string; readonly secret: (bytes: number) => Uint8Array }
  /** Default visibility of new items, and the secret for keys of projects. */
  readonly sharing?: SharingSettings
  /** Returns why this node refuses its own writes; undefined if it does not. Revisions from peers are still stored. */
  readonly overloaded?: () => SwarmError | undefined
  /** Returns why the node's folder cannot be read; undefined if it can. */
  readonly unreadable?: () => string | undefined
  /**
   * `redacted` (default): questions that this node cannot answer go to other nodes without secrets. `local`: they do
   * not.
   */
  readonly questions?: 'redacted' | 'local'
  /** Modules of this node, which it advertises to peers. */
  readonly modules?: readonly string[]
  /** Answers a peer's call to a module. `done` must be called once, and may be called asynchronously. */
  readonly serve?: (call: ModuleCall) => void
  /** Answers the questions of other nodes about what only this one knows. */
  readonly reporter?: Reporter | undefined
  /** Calls `resume` in the next turn of the event loop. Absent in simulations, where work takes no time. */
  readonly pause?: (resume: () => void) => void
  /** Has other threads read the errors of items that are about to be indexed. */
  readonly readAhead?: (errors: readonly string[], resume: () => void) => void
  /** Called before an input that needs the elapsed time delivered first: see `Ticker`. */
  readonly catchUp?: () => void
  /** Called after each input, which may change `beatMs` and `idleTicks`. */
  readonly reschedule?: () => void
  readonly onEvent: (event: NodeEvent) => void
  /** Called when an exception has ended the engine, so the node must stop. The error is then rethrown. */
  readonly fault?: (error: unknown) => void
}
