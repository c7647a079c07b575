export { Engine, type NodeStatus } from './engine.ts'
export type { Input } from './loop.ts'
export type { EngineParts } from './parts.ts'
export { type Ask, isChange, isDecision, type Request, type RequestMap } from './requests.ts'
