export { AwaitedFixes } from './awaited-fixes.ts'
export {
  BY_KEY,
  dayOf,
  ErrorCounts,
  type ErrorEvent,
  keyOfEvent,
  formOf,
  isFailure,
  sharedMessage,
} from './error-counts.ts'
export { isOutdated, type QuestionRecorder, withMemory } from './question-recorder.ts'
export { CHANGES_MAX, type NodeReport, type ReportInput, type ReportPeers, Reports } from './reports.ts'
export {
  add,
  BOUNDS_MS,
  KINDS,
  QUESTION_KINDS,
  type RecentRequest,
  recentShape,
  tallies,
  tally,
  Traffic,
  type TrafficStep,
  TrafficTally,
  withinMs,
} from './traffic.ts'
export { createRecheck } from './recheck.ts'
