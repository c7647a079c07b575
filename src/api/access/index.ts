export {
  covers,
  idOf,
  keyAuditEvent,
  Keyring,
  type KeyView,
  mintId,
  mintKey,
  readKeyId,
  sameOf,
  type Scope,
  SCOPES,
} from './keyring.ts'
export { type KeptSessions, type Principal, Sessions, type TicketUse } from './sessions.ts'
