export { retryOnOverload } from './bulk.ts'
export { Comparison } from './comparison.ts'
export type { ProblemDocument, ReplyOf } from './contract/all.ts'
export { BY_KEY, countingErrors, ERROR_LINES_MAX, ErrorCounts } from './error-counts.ts'
export { warmUp } from './hooks.ts'
export { Live, tablesOf } from './live.ts'
export type {
  BackupPort,
  BackupView,
  GatewayParts,
  SwarmKeys,
  MemoryPort,
  RestoreOptions,
  RestoreView,
  SettingsFilePort,
} from './parts.ts'
export { answerFault } from './problem.ts'
export { isOutdated, remembering, type QuestionRecorder } from './question-recorder.ts'
export { type ReportPeers, Reports } from './reports.ts'
export { checkBody, type RouteName } from './routes.ts'
export { type Gateway, type GatewayOptions, type LanOptions, openGateway } from './server.ts'
export { Traffic } from './traffic.ts'
export type { BackupFacts, StatusFacts } from './views.ts'
export { Load } from './load.ts'
export { AwaitedFixes } from './awaited-fixes.ts'
