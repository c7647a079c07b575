import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { count, line, list } from '../../answer/schemas/index.ts'
import { AUDIT_FILTERS, iso, momentOf, SwarmError } from '../../common/index.ts'
import { nextOf, openCursor, subscriberOf } from '../http/index.ts'
import { type Feed, LIVE_PROTOCOL, maySee } from '../live/index.ts'
import {
  backupShape,
  cursor,
  moment,
  restoredShape,
  SettingsFileBody,
  settingsShape,
  SettingsText,
  Status,
  statusView,
  text,
  time,
  whole,
} from '../schemas/index.ts'
import { ticketFor } from './keys.ts'
import { operation } from './operation.ts'

const filePath = line(4096)

const EVENTS = '/v1/events'

export const nodeOperations = [
  operation('GET /v1/config', {
    summary: 'Settings that this node was started with.',
    scope: 'admin',
    answer: settingsShape,
    handle: (_call, { settings }) => ({ settings }),
  }),
  operation('GET /v1/config/file', {
    summary: "Show the user's settings file, and the settings of the next start.",
    scope: 'admin',
    answer: SettingsText,
    handle: async ({ request }, { settingsFile }) => {
      const file = await settingsFile.read()
      // The text may hold passwords.
      return { ...file, text: isOwner(request) ? file.text : null }
    },
  }),
  operation('PUT /v1/config/file', {
    summary: 'Change the settings file after a check, and keep the earlier version.',
    scope: 'admin',
    body: SettingsFileBody,
    answer: SettingsText,
    errors: ['SWARM_BAD_INPUT', 'SWARM_BAD_CONFIG', 'SWARM_USAGE', 'SWARM_NOT_FOUND'],
    handle: async ({ audited, body: change, request }, { settingsFile }) => {
      if (!isOwner(request))
        throw new SwarmError('SWARM_FORBIDDEN', 'a key does not change the settings file', 'Use `mcp-swarm config`.')
      const subject = 'key' in change ? change.key : 'restore' in change ? 'an earlier version' : 'the whole file'
      const auditEvent = { action: 'setting-changed', subject, detail: 'in the settings file of this node' } as const
      await audited(auditEvent, () => settingsFile.write(change))
      return settingsFile.read()
    },
  }),
  operation('GET /v1/status', {
    summary: 'Show this node.',
    scope: 'read',
    always: true,
    answer: Status,
    handle: async (_call, parts) => {
      parts.checkLeader?.()
      return statusView(await parts.facts())
    },
  }),
  operation('GET /v1/audit', {
    summary: 'Show the audit log of this node.',
    scope: 'admin',
    query: z.strictObject({
      limit: whole(1, 1000).default(50),
      action: z.enum(AUDIT_FILTERS).optional(),
      since: moment,
    }),
    answer: {
      entries: list({ at: time, action: text, actor: text, subject: text, detail: text.optional() }),
      names: z.record(text, text).describe('Names of the nodes by id, for actors of the form `node ID`.'),
      chain: z.object({
        ok: z.boolean(),
        why: text.optional().describe('If the log was changed: where its hash chain breaks.'),
        entries: count.optional().describe('If it is intact: the number of entries that were checked.'),
        head: text.nullable().optional().describe('If it is intact: the hash of the last entry.'),
      }),
    },
    handle: async ({ query: { since, ...filter } }, { audit, clock, facts }) => {
      const from = momentOf(since, clock.now())
      const page = await audit.read({ ...filter, since: from === undefined ? undefined : iso(from) })
      const { members, node, roster } = await facts()
      return { ...page, names: Object.fromEntries([...roster, ...members, node].map(({ id, name }) => [id, name])) }
    },
  }),
  operation('GET /v1/events', {
    summary: 'List recent events.',
    // For clients that poll; `/v1/live` sends events as they happen.
    scope: 'read',
    query: z.strictObject({
      cursor: cursor.optional(),
      limit: whole(1, 1000).default(100),
    }),
    answer: {
      epoch: text,
      events: list({ seq: count, at: time, data: z.object({ type: text }) }),
      next: text,
    },
    gives: ['Link'],
    errors: ['SWARM_CURSOR_GONE'],
    handle: (call, parts) => {
      const { cursor, limit } = call.query
      const { feed } = parts.live
      const who = subscriberOf(call.request.caller)
      const place = openCursor(EVENTS, cursor)
      const after = place === undefined ? undefined : eventAt(place, feed)
      const visible = feed.after('events', after ?? 0).filter((entry) => maySee(who, entry))
      const found = after === undefined ? visible.slice(-limit) : visible.slice(0, limit)
      const isMore = after !== undefined && found.length === limit
      const last = isMore ? (found.at(-1)?.seq ?? after) : feed.seq
      return {
        epoch: feed.epoch,
        events: found.map(({ at, data, seq }) => ({ seq, at: iso(at), data: JSON.parse(data) as unknown })),
        next: nextOf(call, EVENTS, `${feed.epoch}.${last}`),
      }
    },
  }),
  operation('POST /v1/live/tickets', {
    summary: 'Create a ticket with which a browser opens the WebSocket.',
    // A page cannot send a header with a WebSocket, and a key or cookie must not be in a URL.
    scope: 'read',
    reads: true,
    answer: { ticket: text, protocols: z.array(text), expires: time },
    statuses: [201],
    handle: (call, parts) => {
      const { expires, ticket } = ticketFor(call, parts, 'live')
      return { ticket, protocols: [LIVE_PROTOCOL, `ticket.${ticket}`], expires }
    },
  }),
  operation('POST /v1/backups', {
    summary: 'Back up the knowledge.',
    // Files named here are on the node's machine, and belong to its user.
    scope: 'admin',
    body: z.strictObject({
      file: filePath.optional().describe("Absolute path on the node's machine. Default: in the folder of the node."),
      force: z.boolean().default(false).describe('Replace an existing file.'),
    }),
    optional: true,
    answer: backupShape,
    statuses: [201],
    errors: ['SWARM_CONFLICT', 'SWARM_DISK_FULL'],
    handle: ({ audited, body: { file, force }, reply }, { backups }) => {
      void reply.code(201)
      return audited(
        { action: 'backup-made', subject: file ?? 'in the folder of the node' },
        () => backups.make({ file, force }),
        ({ revisions }) => `${revisions} revisions`,
      )
    },
  }),
  operation('POST /v1/restore', {
    summary: 'Restore a backup.',
    scope: 'admin',
    body: z.strictObject({
      file: filePath.describe("Absolute path on the node's machine."),
      from_another_swarm: z.boolean().default(false).describe('Accept a backup of another swarm.'),
      private: z.boolean().default(false).describe('Restore the private items of a backup that another node made.'),
    }),
    answer: restoredShape,
    errors: ['SWARM_CONFLICT', 'SWARM_NOT_FOUND', 'SWARM_STORE_CORRUPT'],
    handle: ({ audited, body: { file, from_another_swarm: anySwarm, private: withPrivate } }, { backups }) =>
      audited(
        { action: 'backup-restored', subject: file },
        () => backups.restore({ file, anySwarm, withPrivate }),
        ({ added }) => `${added} new revisions`,
      ),
  }),
]

/** Returns true for the socket's owner, and for browser sessions that the owner started. */
const isOwner = ({ caller }: FastifyRequest): boolean => caller.keyId === null

/** Throws SWARM_CURSOR_GONE when some later events were dropped. */
function eventAt(place: string, feed: Feed): number {
  const at = place.lastIndexOf('.')
  const after = Number(place.slice(at + 1))
  const isSame = place.slice(0, at) === feed.epoch
  if (isSame && after >= feed.floor('events') && after <= feed.seq) return after
  throw new SwarmError(
    'SWARM_CURSOR_GONE',
    isSame ? 'too many events have happened since' : 'the node was restarted since',
    'Start again without a cursor.',
  )
}
