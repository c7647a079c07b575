export {
  type Client,
  type ClientPlace,
  CLIENTS,
  type ClientScope,
  type HookCommand,
  type ServerEntry,
} from '../clients/index.ts'
export { isInstalled, placeHere } from './clients.ts'
export {
  carryOut,
  clientsNamed,
  Connections,
  hasOtherOwner,
  isChanged,
  planConnect,
  type SettingsChange,
} from './files.ts'
export { hasHooks, inspect, isConnected } from './inspect.ts'
export { pluginFiles } from './plugin.ts'
export { hookOnWindows, NO_TOOLS, PORTABLE } from './portable.ts'
export { findProjectFileWith } from './project-files.ts'
export { type SelfTestResult, tryServer } from './self-test.ts'
