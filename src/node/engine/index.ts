export { type SimilarGroup, similarGroups } from './swarm-jobs.ts'
export { draftItem } from './draft-item.ts'
export type { BuiltIn, Caller, Checkout } from './built-in-ports.ts'
export { type AskerPlace, type FolderCheck, needsClone } from './origin.ts'
export { withCommandsReplaced } from './solution-change.ts'
export { instructionText, isKnownFix, verdictOf } from './fixes.ts'
export { answerFromPages, CHECKOUT_PROJECT, type PageFix } from './page-fixes.ts'
export { resolveAlone, shortenedQuestion } from './resolve.ts'
export { heldReading, holdReading, type Reading, readText, type TextToRead } from './readings.ts'
export { problemOf } from './answer-cache.ts'
export { ANSWER_TOKENS, GUIDE_TOKENS, guideWithinBudget, withinBudget } from './budget.ts'
export type { ExportMetadata, GuideInput, NewItem, ResolveInput, TaskCaller, WidenInput } from './inputs.ts'
export { ShareBody } from './new-item.ts'
export { Ticker } from './ticker.ts'
export { Engine, type NodeStatus } from './engine.ts'
export type { Input } from './loop.ts'
export type { EngineParts } from './parts.ts'
export { type Ask, isChange, isDecision, type RequestMap, type Request } from './requests.ts'
export { Item, ITEM_KINDS, proseOf, unknownFields } from '../../knowledge/index.ts'
export { conditionsShown, isForOtherLanguage, type ItemView } from './item-view.ts'
export type { ItemPage, ListInput } from './list.ts'
export type {
  Answer,
  Changed,
  DraftedGuide,
  Evidence,
  Explanation,
  Fix,
  FoundGuide,
  GuideAnswer,
  ItemTrust,
  LeaderView,
  Reported,
  SettingView,
  Shared,
  VersionHead,
} from '../../answer/schemas/index.ts'
export { isComplaint } from '../../resolve/guide/index.ts'
export { BUILT_IN, type ErrorReport, hasManyCauses } from '../../resolve/index.ts'
export { isGone, type Member, ROLES } from '../../swarm/membership/index.ts'
export type { TransportReport } from '../../swarm/network/index.ts'
export { isDocumentKey, SWARM_SETTINGS, swarmSettingFields } from '../../swarm/leadership/index.ts'
export { MEMORY_FILE } from '../../swarm/router/index.ts'
export { TASK_KINDS } from '../../swarm/router/tasks/index.ts'
export type { NodeEvent, NodeStage } from './node-status.ts'
export { decode, encode, type Message, streamClassOf } from './wire.ts'
export { type BuiltInItem, type TrustParts, type WeightedMatch } from './trust-service.ts'
export type { OutcomeInput } from './outcomes.ts'
export { type AuthorFact, type AuthorFacts, ITEM_STATES } from '../../knowledge/trust/index.ts'
export type { TaskRequestView } from './task-requests.ts'
export type { JobsReport, Restored } from './request-context.ts'
export { isOffered, Scopes } from './scopes.ts'
export type { PurgeView } from './purges.ts'
export { type AnswerRecord, SHOWN_MAX, shownIn } from './receipts.ts'
export { reportModule } from './peer-reports.ts'
export { guideAlone } from './guide.ts'
export { SORTED_MAX, SORTS } from './list.ts'
