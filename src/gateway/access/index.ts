export {
  type Bytes,
  covers,
  idOf,
  keyAuditEvent,
  Keyring,
  type KeyView,
  type Minted,
  mintId,
  mintKey,
  readKeyId,
  sameOf,
  type Scope,
  SCOPES,
} from './keyring.ts'
export { type KeptSessions, type Principal, Sessions, type TicketUse } from './sessions.ts'
