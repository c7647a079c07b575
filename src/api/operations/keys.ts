import { z } from 'zod'
import { line } from '../../answer/schemas/index.ts'
import { DAY_MS, iso, SwarmError } from '../../common/index.ts'
import { keyAuditEvent, type KeyView, readKeyId, SCOPES, type TicketUse } from '../access/index.ts'
import { cookieIn, cookieName } from '../http/index.ts'
import { int, Key, time } from '../schemas/index.ts'
import { type Call, operation } from './operation.ts'
import type { AuditPort, Parts } from './parts.ts'

const OneKey = Key.extend({ schema: z.literal(1) })
const NewApiKey = OneKey.extend({
  key: z.string().nullable().describe('Shown only in this answer; null for a key of another node.'),
})

export const keysOperations = [
  operation('GET /v1/keys', {
    summary: 'List the API keys, without secrets.',
    scope: 'admin',
    answer: { keys: z.array(Key) },
    handle: (_call, { keys }) => ({ keys: keys.list() }),
  }),
  operation('POST /v1/keys', {
    summary: 'Create a key.',
    scope: 'admin',
    body: z.strictObject({
      name: line(80).describe('Who or what uses the key.'),
      scopes: z.array(z.enum(SCOPES)).min(1).max(SCOPES.length).describe('Scopes: read, contribute, admin; metrics.'),
      ttl_ms: int(60_000, 3650 * DAY_MS)
        .default(90 * DAY_MS)
        .describe('How long it is valid.'),
      same_as: z
        .strictObject({
          id: z.string().regex(/^[0-9a-f]{8}$/, 'a key id has 8 hex digits'),
          sha256: z.string().regex(/^[0-9a-f]{64}$/, 'a SHA-256 has 64 hex digits'),
        })
        .optional()
        .describe('Accept a key of another node: its id, and the hash of the whole key.'),
    }),
    answer: NewApiKey,
    statuses: [201],
    errors: ['SWARM_CONFLICT'],
    handle: async ({ body: { name, same_as: same, scopes, ttl_ms: ttlMs }, reply, request }, { audit, keys }) => {
      const options = { name, scopes, ttlMs }
      const { key, view } = same
        ? { key: null, view: keys.take(options, { id: same.id, hash: same.sha256 }) }
        : keys.make(options)
      await record(audit, 'key-made', view, request.caller.actor)
      void reply.code(201).header('cache-control', 'no-store')
      return { key, ...view }
    },
  }),
  operation('POST /v1/keys/:id/rotate', {
    summary: 'Replace the secret of a key.',
    scope: 'admin',
    body: z.strictObject({
      grace_ms: int(0, 30 * DAY_MS)
        .default(DAY_MS)
        .describe('How long the old secret stays valid.'),
    }),
    optional: true,
    answer: NewApiKey,
    errors: ['SWARM_CONFLICT'],
    handle: async ({ body: { grace_ms: graceMs }, params, reply, request }, { audit, keys }) => {
      const { key, view } = keys.rotate(readKeyId(params.id), graceMs)
      await record(audit, 'key-rotated', view, request.caller.actor)
      void reply.header('cache-control', 'no-store')
      return { key, ...view }
    },
  }),
  operation('DELETE /v1/keys/:id', {
    summary: 'Revoke a key.',
    scope: 'admin',
    answer: OneKey,
    errors: ['SWARM_CONFLICT'],
    handle: async ({ params, request }, { audit, keys }) => {
      const view = keys.revoke(readKeyId(params.id))
      await record(audit, 'key-revoked', view, request.caller.actor)
      return view
    },
  }),
  operation('POST /v1/session/tickets', {
    summary: 'Create a ticket with which a browser starts a session.',
    scope: 'admin',
    answer: { ticket: z.string(), expires: time },
    statuses: [201],
    handle: (call, parts) => ticketFor(call, parts, 'session'),
  }),
  operation('POST /v1/session', {
    summary: 'Exchange a ticket for a session.',
    scope: 'open',
    body: z.strictObject({ ticket: z.string().regex(/^[\w-]{43}$/, 'is not a ticket') }),
    answer: { token: z.string(), expires: time },
    statuses: [201],
    errors: ['SWARM_UNAUTHORIZED', 'SWARM_RATE_LIMITED'],
    handle: async ({ body: { ticket }, reply, request }, { audit, clock, limits, sessions }) => {
      const begun = sessions.begin(ticket)
      if (!begun) {
        const limited = limits.failure(request.ip, reply)
        throw limited ?? new SwarmError('SWARM_UNAUTHORIZED', 'the ticket is not valid', 'Request a new one.')
      }
      const { actor } = begun.principal
      await audit.record({ action: 'session-begun', actor, subject: 'this node', detail: `from ${request.ip}` })
      const secure = request.protocol === 'https' ? '; Secure' : ''
      const age = Math.floor((begun.ends - clock.now()) / 1000)
      void reply
        .code(201)
        .header('cache-control', 'no-store')
        .header(
          'set-cookie',
          `${cookieName(request.headers)}=${begun.cookie}; HttpOnly; SameSite=Strict; Path=/; Max-Age=${age}${secure}`,
        )
      return { token: begun.token, expires: iso(begun.ends) }
    },
  }),
  operation('GET /v1/session', {
    summary: 'Show the caller and its scopes.',
    scope: 'read',
    answer: { actor: z.string(), scopes: z.array(z.string()) },
    handle: ({ request: { caller } }) => ({ actor: caller.actor, scopes: caller.scopes }),
  }),
  operation('DELETE /v1/session', {
    summary: 'End the session.',
    scope: 'read',
    answer: { ended: z.boolean() },
    handle: ({ reply, request }, { sessions }) => {
      const cookie = cookieIn(request.headers)
      if (cookie !== undefined) sessions.end(cookie)
      void reply.header('set-cookie', `${cookieName(request.headers)}=; HttpOnly; SameSite=Strict; Path=/; Max-Age=0`)
      return { ended: cookie !== undefined }
    },
  }),
]

const record = (
  audit: AuditPort,
  action: 'key-made' | 'key-rotated' | 'key-revoked',
  view: KeyView,
  actor: string,
): Promise<void> => audit.record({ action, actor, ...keyAuditEvent(view) })

export const ticketFor = ({ reply, request }: Call, { sessions }: Parts, use: TicketUse) => {
  const { actor, keyHash, keyId, scopes, session } = request.caller
  const { ends, ticket } = sessions.issue({ actor, keyHash, keyId, scopes, session }, use)
  void reply.code(201).header('cache-control', 'no-store')
  return { ticket, expires: iso(ends) }
}
