export { hookWithoutNode } from './alone.ts'
export {
  AFTER,
  answerWith,
  commandOf,
  HookBody,
  type HookCall,
  type HookEvent,
  HookQuery,
  type HookRequest,
  sessionOf,
} from './call.ts'
export { createEventHandler, errorLogger } from './events.ts'
export { warmUp } from './failure.ts'
export { HookSession, type HookText } from './session.ts'
