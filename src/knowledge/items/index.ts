export { checkedItem, draftItem, titleFrom, withCheck, withStepIds } from './draft-item.ts'
export {
  byItem,
  conditionsShown,
  isForOtherLanguage,
  type ItemView,
  judgedView,
  newerView,
  readBody,
  readItem,
  type SeenItem,
  shownField,
  viewOf,
  withRisks,
} from './item-view.ts'
export {
  type Asker,
  type AskerPlace,
  type FolderCheck,
  inProject,
  isHomeOf,
  needsClone,
  placed,
  projectChecksum,
  withOverwritten,
} from './origin.ts'
export { type AnswerRecord, questionChecksum, shownIn } from './receipts.ts'
export {
  type Audience,
  hasSameScope,
  isOffered,
  isWider,
  Scopes,
  type SharingSettings,
  SWARM_WIDE,
  visibilityOf,
  visibilityShown,
} from './scopes.ts'
export {
  addedFields,
  droppedParts,
  saysOther,
  withCommandsReplaced,
  withEditedQuotes,
  withFields,
  withSolutionId,
} from './solution-change.ts'
export {
  type BuiltInItem,
  builtInVerdict,
  evidenceOf,
  EXCLUDED,
  roundedBelief,
  trustOf,
  trustParts,
  type TrustParts,
  TrustService,
  type WeightedMatch,
} from './trust-service.ts'
export { removedFrom, valuesFor, withValues } from './addition.ts'
