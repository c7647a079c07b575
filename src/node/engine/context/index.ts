export { AnswerCache, type MadeAnswer, problemOf } from './answer-cache.ts'
export type { BuiltIn, Caller, Checkout } from './built-in-ports.ts'
export {
  changing,
  type CoordinatorView,
  type Effect,
  ItemQueue,
  type JobsReport,
  type RequestContext,
  type Restored,
  type RestoreInput,
  type WriteResult,
} from './request-context.ts'
export { RequestRunner, runSteps } from './request-runner.ts'
export { type Beat, BEAT_MS, Ticker } from './ticker.ts'
