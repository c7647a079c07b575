export { AwaitedFixes } from './awaited-fixes.ts'
export { comparedShape } from './compared.ts'
export { Comparison, HOOK_MS_MAX } from './comparison.ts'
export { BY_KEY, dayOf, ERROR_LINES_MAX, ErrorCounts, isFailure, sharedMessage } from './error-counts.ts'
export { isOutdated, type QuestionRecorder, withMemory } from './question-recorder.ts'
export { CHANGES_MAX, type NodeReport, type ReportPeers, Reports } from './reports.ts'
export {
  add,
  BOUNDS_MS,
  KINDS,
  QUESTION_KINDS,
  type RecentRequest,
  recentShape,
  type Step,
  tallies,
  tally,
  Tally,
  TRAFFIC_LINES_MAX,
  Traffic,
  withinMs,
} from './traffic.ts'
