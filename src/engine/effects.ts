import type { GcWatermarkEffect, ReplicaEffect, Revision } from '../knowledge/index.ts'
import type { TaskMessage } from '../router/tasks/index.ts'
import type { NodeId } from '../common/index.ts'
import type { MembersEffect } from '../cluster/membership/index.ts'
import type { RouterMessage } from '../router/index.ts'
import type { AdmissionEffect } from '../cluster/admission/index.ts'
import type { CoordinationEffect } from '../cluster/leadership/index.ts'
import type { ReconcileEffect } from '../knowledge/reconcile/index.ts'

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
