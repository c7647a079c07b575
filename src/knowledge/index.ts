export {
  type Claim,
  claimOf,
  derivedIn,
  type Draft,
  following,
  isNewer,
  nameIn,
  type Revision,
  revisionId,
  saying,
  type UnsignedRevision,
  type Versions,
  versionsOf,
} from './revision.ts'
export { HybridClock, millisOf, STAMP_AHEAD_MS_MAX } from './clock.ts'
export {
  Announce,
  Cut,
  CutSum,
  Given,
  Heads,
  type KnowledgeMessage,
  Page,
  Pull,
  type ReplicaEffect,
} from './messages.ts'
export {
  folded,
  Item,
  ITEM_KINDS,
  itemJsonSchema,
  type ItemKind,
  kindJsonSchemas,
  newItemId,
  proseOf,
  slugOf,
} from './item.ts'
export {
  type Decision,
  MetRecord,
  newRecordId,
  type Outcome,
  type OutcomeResult,
  readRecord,
  type SwarmRecord,
} from './records.ts'
export type { Contradiction } from './side-table.ts'
export { type GcWatermarkEffect, GcWatermarkJob, type GcWatermarkView } from './garbage-collection.ts'
export { type Lag, Replica } from './replica.ts'
export {
  type Collected,
  type CommitReport,
  type ElementsPage,
  type GivenPage,
  HISTORY_KEPT,
  type KnowledgeStore,
  type Numbers,
  type SeqRanges,
  type SideTableEntry,
  type StoredRevision,
  type StoreState,
} from './store.ts'
