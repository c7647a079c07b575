import type { NodeEvent } from './node-status.ts'
import type { Admission, AdmissionEffect } from '../cluster/admission/index.ts'
import { type Clock, type Done, type Identity, type OriginId, type Random, SwarmError } from '../common/index.ts'
import type { CoordinatorParts } from '../cluster/leadership/index.ts'
import type { StoredTask, TaskKind, TaskStore } from '../router/tasks/index.ts'
import type { KnowledgeStore } from '../knowledge/index.ts'
import type { Role } from '../cluster/membership/index.ts'
import type { RaftFound, RaftStore, Timing } from '../raft/index.ts'
import type { Embedder, SearchIndex } from '../resolve/index.ts'
import type { Transport } from '../network/index.ts'
import type { ModuleCall } from '../router/index.ts'
import type { Sharing } from './item-view.ts'
import type { TrustParts } from './trust-service.ts'

/** Ports, opened files and settings of an engine. */
export interface EngineParts {
  readonly identity: Identity
  /** Absent in simulations where every peer is a member. */
  readonly admission?: Admission
  /** Writes the state of admission to the disk. */
  readonly keepAdmission?: (kept: Extract<AdmissionEffect, { do: 'keep' }>['kept']) => void
  readonly name: string
  readonly role: Role
  readonly version: string
  readonly clock: Clock
  readonly random: Random
  readonly transport: Transport
  readonly store: KnowledgeStore
  readonly search: SearchIndex
  /** Makes vectors of texts. Without it, letter groups are compared. */
  readonly embedder?: Embedder
  /** The store of durable tasks, and what it contained. */
  readonly tasks: { readonly store: TaskStore; readonly found: readonly StoredTask[] }
  /** Returns the final answer to a durable question that this node has looked up. */
  readonly finishTask?: (kind: TaskKind, input: unknown, reply: unknown) => unknown
  readonly raft: RaftStore
  /** The Raft log as it was opened. */
  readonly found: CoordinatorParts['found']
  /** Opens the log again after a failed write. */
  readonly reopen: (done: Done<RaftFound>) => unknown
  readonly timing: Timing
  /** Topics that this node is good at. */
  readonly topics: readonly string[]
  /** The index as it was opened. */
  readonly indexedRow: number
  readonly origin: OriginId
  /** Makes and saves a new epoch, when the files turn out to be an old copy. */
  readonly renewOrigin: () => OriginId
  /** When this machine last woke up from a long sleep, milliseconds since 1970. */
  readonly sleptAt?: number | undefined
  /** Milliseconds since the machine started, with the time asleep. */
  readonly uptime: () => number
  readonly keepSlept?: (at: number) => void
  readonly trust?: TrustParts
  /** Secrets for reconciliation: one of the members, and a source of unpredictable bytes. */
  readonly reconcile: { readonly shared: string; readonly secret: (bytes: number) => Uint8Array }
  /** Default visibility of new items, and the secret for keys of projects. */
  readonly sharing?: Sharing
  /** Why this node writes nothing of its own for now; undefined when all is well. It stores what peers send. */
  readonly overloaded?: () => SwarmError | undefined
  /** Whether other nodes are asked what this one does not know, with redacted text. Default: redacted. */
  readonly questions?: 'redacted' | 'local'
  /** Modules of this node; peers hear of them. */
  readonly modules?: readonly string[]
  /** Answers a question of another node to a module; `done` is called once, at any time. */
  readonly serve?: (call: ModuleCall) => void
  /** Called after each input: the next beat may be due earlier. See `beatMs`. */
  readonly hurry?: () => void
  readonly onEvent: (event: NodeEvent) => void
  /** A core failed between two states, and the node must end. Called before the error is thrown on. */
  readonly fault?: (error: unknown) => void
}
