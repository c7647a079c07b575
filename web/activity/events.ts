import type { AuditAction } from '../../src/common/audit-entry.ts'

/** Data of one entry of the live topics; `type` decides which fields are set. */
export interface EventData {
  readonly type?: string
  readonly node?: { readonly name: string } | string | null
  readonly why?: string
  readonly stage?: string
  readonly leader?: string | null
  readonly own?: boolean
  readonly reason?: string | null
  readonly items?: number
  readonly added?: number
  readonly from?: readonly string[] | string
  readonly error?: string
  readonly count?: number
  readonly actor?: string
  readonly action?: string
  readonly subject?: string
  readonly job?: string
  readonly state?: string
  readonly text?: string | null
  readonly level?: string
  readonly id?: string
}

/** Names of nodes by their id. */
export type Names = Readonly<Record<string, string>>

/** Replaces the ids of nodes in a text by their names, or else by their last six characters. */
export const withNames = (text: string, names: Names = {}): string =>
  text.replaceAll(/12D3KooW\w{44}/g, (id) => names[id] ?? `…${id.slice(-6)}`)

const JOBS: Readonly<Record<string, string>> = {
  horizon: 'cleanup of deleted items',
  fold: 'search for duplicates',
  digest: 'daily digest',
}

const STAGES: Readonly<Record<string, string>> = {
  initializing: 'is starting',
  discovering: 'is looking for other nodes',
  'electing-role': 'is waiting for the election of a leader',
  synchronizing: 'is catching up',
  serving: 'is ready',
  degraded: 'has a problem',
  draining: 'is finishing its requests',
  stopped: 'has stopped',
}

/** The predicate of each audit action; `%` stands for the subject. */
const AUDIT_TEXTS: Readonly<Record<string, string>> = {
  'node-started': 'started node %',
  'member-asked': 'asked to join as %',
  'member-approved': 'approved %',
  'member-admitted': 'admitted %',
  'member-refused': 'rejected %',
  'member-trusted': 'changed the standing of %',
  'member-revoked': 'revoked %',
  'member-removed': 'removed %',
  'member-drained': 'changed whether % is in service',
  'member-left': 'took this node out of the swarm',
  'token-made': 'created the join token %',
  'swarm-key-changed': 'replaced the key of the swarm with %',
  'leader-stepped-down': 'asked the leader to hand over to %',
  'swarm-recovered': 'recovered the swarm',
  'setting-changed': 'changed a setting: %',
  'personality-changed': 'changed a personality: %',
  'key-made': 'created API %',
  'key-rotated': 'rotated API %',
  'key-revoked': 'revoked API %',
  'key-used': 'was used for the first time that day',
  'session-begun': 'signed in to the dashboard',
  'item-changed': 'changed item %',
  'item-published': 'published item %',
  'item-deleted': 'deleted item %',
  'memory-forgotten': 'deleted the question %',
  'memories-imported': 'imported memories',
  'knowledge-imported': 'imported items',
  'item-purged': 'made or undid a purge: %',
  'item-reviewed': 'reviewed item %',
  'author-blocked': 'blocked %',
  'author-unblocked': 'unblocked %',
  'project-shared': 'shared the project %',
  'project-kept': 'kept the project % on this machine',
  'folder-shared': 'shared the folder %',
  'folder-skill-confirmed': 'confirmed the skill with hooks %',
  'folder-deletion-confirmed': 'confirmed the deletion of many files in the folder %',
  'folder-unshared': 'stopped sharing the folder %',
  'backup-made': 'made a backup: %',
  'backup-restored': 'restored the backup %',
  'audit-lost': 'could not write % to the audit log',
} satisfies Record<AuditAction, string>

/** Returns an audit event as a sentence. Actions of a newer version are shown by name. */
export function auditSentence(actor: string, action: string, subject: string): string {
  // A machine that is no member yet has only an id.
  const who = (action === 'member-asked' ? 'a machine' : actor)
    .replace(/^session of (.*)/, action === 'session-begun' ? '$1' : '$1 (dashboard)')
    .replace(/^user (\d+)/, (_, uid: string) =>
      uid === '0' ? 'the local user root' : `the local user with id ${uid}`,
    )
  return `${who} ${(AUDIT_TEXTS[action] ?? `${action}: %`).replace('%', () => subject)}`
}

/** Returns an event of the node as a sentence. */
export function sentence(event: EventData): string {
  const { added = 1, from, items, job, leader, node, own, reason, stage, state, text, type } = event
  const name = (typeof node === 'object' ? node?.name : node) ?? 'a node'
  const task = JOBS[job ?? ''] ?? `job ${job}`
  const because = reason ? `: ${reason}` : ''
  switch (type) {
    case 'joined':
      return `${name} is connected`
    case 'left':
      return `${name} left: ${event.why}`
    case 'stage':
      return `this node ${STAGES[stage ?? ''] ?? `is ${stage}`}${because}`
    case 'leader':
      return leader === null ? `no leader${because}` : `${own ? 'this node' : leader} leads`
    case 'learned':
      return `learned ${items === 1 ? '1 item' : `${items} items`} from ${[from].flat().join(', ')}`
    case 'fixed':
      return `fix by ${[from].flat().join()} for: ${event.error}`
    case 'conflicts':
      if (added === 0) return 'a conflict was resolved'
      return `${added === 1 ? 'an item was' : `${added} items were`} changed on two nodes at once`
    case 'audit':
      return auditSentence(event.actor ?? '', event.action ?? '', event.subject ?? '')
    case 'job':
      if (state === 'begun') return `this node runs the ${task}`
      return state === 'given-up' ? `this node stopped the ${task}` : `${task}: ${text ?? 'done'}`
    default:
      return text ?? type ?? ''
  }
}
