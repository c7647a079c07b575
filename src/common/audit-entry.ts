/** Actions in the audit log. An action keeps its meaning; a new event gets a new name. */
export const auditActions = {
  'node-started': 'the node started',
  'member-asked': 'a machine asked to join',
  'member-approved': 'a user approved a machine',
  'member-admitted': 'a machine joined the swarm',
  'member-refused': 'a machine that asked to join was rejected',
  'member-trusted': 'a member was made a guest, a guest a full member, or the items of a revoked node were kept',
  'member-revoked': 'a member was revoked',
  'member-removed': 'a member was removed',
  'member-drained': 'a member was taken out of service, or returned',
  'member-left': 'this node left the swarm for good',
  'token-made': 'a token for joining was created',
  'swarm-key-changed': 'the key of the swarm was replaced',
  'leader-stepped-down': 'the leader was asked to hand over',
  'swarm-recovered': 'the swarm continued without lost voters',
  'setting-changed': 'a setting of the swarm was changed',
  'personality-changed': 'a personality was changed, deleted or chosen',
  'key-made': 'an API key was created',
  'key-rotated': 'an API key got a new secret',
  'key-revoked': 'an API key was revoked',
  'key-used': 'an API key was used for the first time that day',
  'session-begun': 'a browser session was started',
  'item-changed': 'an item was edited, restored or merged, or a version of it dismissed',
  'item-published': 'an item was made visible to more users',
  'item-deleted': 'an item was deleted',
  'memory-forgotten': 'a remembered question was deleted for good',
  'memories-imported': 'memories were imported',
  'knowledge-imported': 'items were imported',
  'item-purged': 'an author was withdrawn, or the withdrawal undone',
  'item-reviewed': 'an item that waited for review was accepted or rejected',
  'author-blocked': 'an author was blocked',
  'author-unblocked': 'an author was unblocked',
  'project-shared': 'a project was made a team project',
  'project-kept': 'a project was kept on this machine',
  'folder-shared': "a folder was shared with the owner's other machines",
  'folder-skill-confirmed': 'a skill with hooks from another machine was confirmed',
  'folder-deletion-confirmed': 'the deletion of many files of a shared folder was confirmed',
  'folder-unshared': 'sharing of a folder was stopped',
  'backup-made': 'the knowledge was backed up',
  'backup-restored': 'a backup was restored',
  'audit-lost': 'entries could not be written to the audit log',
} as const satisfies Record<string, string>

export type AuditAction = keyof typeof auditActions

/** Actions that a filter accepts. No node writes `token-revoked`, but scripts may ask for it. */
export const AUDIT_FILTERS: readonly string[] = [...Object.keys(auditActions), 'token-revoked']

/** An audit event. Must never contain a secret, because audit logs are kept for long and widely read. */
export interface AuditEvent {
  readonly action: AuditAction
  /** `owner` (the socket), `key <id>`, `session of <actor>`, `node <id>`, `swarm`. */
  readonly actor: string
  readonly subject: string
  readonly detail?: string | undefined
}

export interface AuditEntry extends AuditEvent {
  /** ISO 8601, UTC, by the clock of the writing node. */
  readonly at: string
}

export interface AuditFilter {
  readonly limit: number
  readonly action?: string | undefined
  /** ISO 8601; entries from then on. */
  readonly since?: string | undefined
}

/** The newest matching entries, oldest first, and the result of verifying the log's hash chain. */
export interface AuditPage {
  readonly entries: readonly AuditEntry[]
  readonly chain: AuditVerdict
}

export type AuditVerdict =
  | { readonly ok: true; readonly entries: number; readonly head: string | null }
  | { readonly ok: false; readonly why: string }
