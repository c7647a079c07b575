export type {
  Client,
  ClientPlace,
  ClientScope,
  EntryTarget,
  HookCommand,
  HookTarget,
  OutputForms,
  ServerEntry,
} from './client.ts'
export { readEndInSession } from './codex.ts'
export { isOfCursor } from './cursor.ts'
export { defined, folderOf, parsed, textIn } from './events.ts'
export { AGENT_FOLDERS, anyPattern, CLIENTS, senderOf } from './list.ts'
export { saysUserActed, type SessionEvent, timeOf, UNSEEN } from './session.ts'
export { HOOK, REMOTE_VARIABLES } from './settings.ts'
