export {
  type Claim,
  claimOf,
  derivedIn,
  solutionIn,
  type Draft,
  following,
  isNewer,
  nameIn,
  type Revision,
  revisionId,
  comparableContent,
  type UnsignedRevision,
  versionsOf,
} from './revision.ts'
export { HybridClock, millisOf, STAMP_AHEAD_MS_MAX } from './clock.ts'
export {
  Announce,
  Cut,
  CutSum,
  WantReply,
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
  kindJsonSchemas,
  newItemId,
  proseOf,
  slugOf,
  SOLUTION_ID_CHARS,
  unknownFields,
} from './item.ts'
export {
  type Decision,
  MET_MAX,
  MetRecord,
  newRecordId,
  type Outcome,
  type OutcomeResult,
  readRecord,
  type SwarmRecord,
} from './records.ts'
export { type GcWatermarkEffect, GcWatermarkJob } from './garbage-collection.ts'
export { Replica } from './replica.ts'
export {
  type Collected,
  type CommitReport,
  type ElementsPage,
  type GivenPage,
  type KnowledgeStore,
  type Numbers,
  type Scrubbable,
  type SeqRanges,
  type SideTableEntry,
  type StoredRevision,
  type StoreState,
} from './store.ts'
