export { noteWork } from './caller-project.ts'
export { suggestedItems } from './changes.ts'
export { type AnswerHeader, type Call, type Contract, type Operation, type RequestHeader, TAGS } from './operation.ts'
export type {
  BackupPort,
  BackupView,
  MemoryPort,
  NodeParts,
  Parts,
  RestoreOptions,
  RestoreView,
  SettingsFilePort,
  SwarmKeys,
} from './parts.ts'
export { SpeakAs } from './personality.ts'
export { Report } from './questions.ts'
export { LiveMessage } from './served.ts'
export {
  checkBody,
  costOf,
  operations,
  type ReplyOf,
  type RouteName,
  routeOf,
  takesIdempotencyKey,
  takesLines,
  tools,
} from './table.ts'
export { retryOnOverload } from './transfer.ts'
export type { ToolCall } from './tool.ts'
export { WITHOUT_NODE } from './alone.ts'
