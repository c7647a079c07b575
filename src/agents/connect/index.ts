export {
  type Client,
  CLIENTS,
  type HookCommand,
  isInstalled,
  type Place,
  placeHere,
  type Scope,
  type Server,
} from './clients.ts'
export { carryOut, type Change, clientsNamed, connecting, Connections, hasOtherOwner, isChanged } from './files.ts'
export { hasHooks, inspect, isConnected } from './inspect.ts'
export { type SelfTestResult, tryServer } from './self-test.ts'
