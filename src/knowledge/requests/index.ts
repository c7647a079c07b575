export {
  advised,
  asBuiltIn,
  asUntried,
  builtInHead,
  builtInOf,
  deleteAnyItem,
  editAnyItem,
  getAnyItem,
  listAnyItems,
} from './built-in.ts'
export { findCandidates, offeredOf, scoredApart, trustGroups } from './candidates.ts'
export { Backlog, catchUp, withDoubts, withLag, withLagHint } from './catch-up.ts'
export { Collisions } from './collisions.ts'
export { dismissVersion, mergeVersions, restoreVersion } from './edit.ts'
export { EmbeddingIndexer } from './embedding-indexer.ts'
export { eraseItem, listWithdrawalsPending } from './erase.ts'
export { type ErasedStores, Eraser, type StoredAnswers } from './eraser.ts'
export { repairFolds } from './folds.ts'
export { Indexer, withoutGaps } from './indexer.ts'
export { type ItemPage, type ListInput, listItems, SORTED_MAX, SORTS } from './list.ts'
export {
  adopt,
  checkGoverning,
  decideGuest,
  decideReview,
  keepWork,
  listRead,
  listReview,
  markRead,
  type OutcomeInput,
  ownOutcome,
  reportOutcome,
  undoOutcome,
  writeCard,
} from './outcomes.ts'
export {
  blockAuthor,
  getPurge,
  listBlocked,
  listPurges,
  purge,
  purgedNote,
  type PurgeView,
  reportPurges,
  undoPurge,
} from './purges.ts'
export { mayReplicate, rewrite, writeAgain } from './rewrites.ts'
export { publish, share } from './share.ts'
export {
  conflictsAmong,
  countCopies,
  countExcludedConflicts,
  foldedInto,
  itemHistory,
  itemVersion,
  listConflicts,
  missingItem,
} from './versions.ts'
export { filledHeads, listOwnItems, type OwnItem, readValues } from './additions.ts'
export { adoptItem, reshapeItem } from './adopt.ts'
