import type { FastifyInstance, FastifyRequest } from 'fastify'
import { iso, momentOf, SwarmError } from '../common/index.ts'
import { keyAuditEvent, type KeyView, readKeyId, type TicketUse } from './access/index.ts'
import { cookieIn, cookieName, nextOf, openCursor, OWNER, subscriberOf } from './http.ts'
import { LIVE_PROTOCOL } from './live-routes.ts'
import { type Feed, maySee } from './live/index.ts'
import { metricsText } from './metrics.ts'
import type { GatewayParts, ListenerParts } from './parts.ts'
import type { Call, Mount } from './routes.ts'
import { jobsView, nodesView, statusView } from './views.ts'

/** Stages in which /readyz returns 503. */
const UNREADY: ReadonlySet<string> = new Set(['initializing', 'draining', 'stopped'])
const EVENTS = '/v1/events'

/** Mounts the routes about this node: its state, settings, files, audit log and events. */
export function mountNode(app: FastifyInstance, mount: Mount, parts: GatewayParts): void {
  const { audit, backups, clock, facts, reports, settings, settingsFile } = parts
  const { feed } = parts.live
  app.get('/livez', () => ({ ok: true }))
  app.get('/readyz', async ({ caller }, reply) => {
    const { reason, stage } = await facts()
    const ready = !UNREADY.has(stage)
    // This route needs no key, and the reason may contain file names.
    const why = reason && caller !== OWNER ? 'degraded: see GET /v1/status' : reason
    const reasons = [...(ready ? [] : [`the stage is ${stage}`]), ...(why ? [why] : [])]
    return reply.code(ready ? 200 : 503).send({ ready, stage, reasons })
  })
  app.get('/metrics', async (_request, reply) =>
    reply.type('text/plain; version=0.0.4; charset=utf-8').send(metricsText(await facts())),
  )
  mount('GET /v1/status', async () => {
    parts.checkLeader?.()
    return statusView(await facts())
  })
  mount('GET /v1/jobs', async () => {
    const report = await parts.ask('jobs', null)
    return jobsView(await facts(), report)
  })
  mount('GET /v1/nodes', async () => {
    const stages = await reports.stages()
    return nodesView(await facts(), stages)
  })

  mount('GET /v1/config', () => ({ settings }))
  mount('GET /v1/config/file', async ({ request }) => {
    const file = await settingsFile.read()
    // The text may hold passwords.
    return { ...file, text: isOwner(request) ? file.text : null }
  })
  mount('PUT /v1/config/file', async ({ audited, body: change, request }) => {
    if (!isOwner(request))
      throw new SwarmError('SWARM_FORBIDDEN', 'a key does not change the settings file', 'Use `mcp-swarm config`.')
    const subject = 'key' in change ? change.key : 'restore' in change ? 'an earlier version' : 'the whole file'
    const auditEvent = { action: 'setting-changed', subject, detail: 'in the settings file of this node' } as const
    await audited(auditEvent, () => settingsFile.write(change))
    return settingsFile.read()
  })

  // Files named here are on the node's machine, and belong to its user.
  mount('POST /v1/backups', ({ audited, body: { file, force }, reply }) => {
    void reply.code(201)
    return audited(
      { action: 'backup-made', subject: file ?? 'in the folder of the node' },
      () => backups.make({ file, force }),
      ({ revisions }) => `${revisions} revisions`,
    )
  })
  mount('POST /v1/restore', ({ audited, body: { file, from_another_swarm: anySwarm, private: withPrivate } }) =>
    audited(
      { action: 'backup-restored', subject: file },
      () => backups.restore({ file, anySwarm, withPrivate }),
      ({ added }) => `${added} new revisions`,
    ),
  )

  mount('GET /v1/audit', async ({ query: { since, ...filter } }) => {
    const from = momentOf(since, clock.now())
    const page = await audit.read({ ...filter, since: from === undefined ? undefined : iso(from) })
    const { members, node, roster } = await facts()
    return { ...page, names: Object.fromEntries([...roster, ...members, node].map(({ id, name }) => [id, name])) }
  })
  // For clients that poll; `/v1/live` sends events as they happen.
  mount('GET /v1/events', (call) => {
    const { cursor, limit } = call.query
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
  })
}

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

/**
 * Mounts the routes for API keys, whose secrets appear in one answer only, for browser sessions, and for folders that the
 * owner's machines share. For a session, a caller with the socket or an admin key gets a ticket, valid once and for a minute;
 * the page exchanges it for a cookie and a token. A browser never has a key.
 */
export function mountAccess(mount: Mount, parts: ListenerParts): void {
  const { audit, clock, folders, keys, limits, sessions } = parts
  const record = (action: 'key-made' | 'key-rotated' | 'key-revoked', view: KeyView, actor: string): Promise<void> =>
    audit.record({ action, actor, ...keyAuditEvent(view) })
  mount('GET /v1/keys', () => ({ keys: keys.list() }))
  mount('POST /v1/keys', async ({ body: { name, same_as: same, scopes, ttl_ms: ttlMs }, reply, request }) => {
    const options = { name, scopes, ttlMs }
    const { key, view } = same
      ? { key: null, view: keys.take(options, { id: same.id, hash: same.sha256 }) }
      : keys.make(options)
    await record('key-made', view, request.caller.actor)
    void reply.code(201).header('cache-control', 'no-store')
    return { key, ...view }
  })
  mount('POST /v1/keys/:id/rotate', async ({ body: { grace_ms: graceMs }, params, reply, request }) => {
    const { key, view } = keys.rotate(readKeyId(params.id), graceMs)
    await record('key-rotated', view, request.caller.actor)
    void reply.header('cache-control', 'no-store')
    return { key, ...view }
  })
  mount('DELETE /v1/keys/:id', async ({ params, request }) => {
    const view = keys.revoke(readKeyId(params.id))
    await record('key-revoked', view, request.caller.actor)
    return view
  })

  const ticketFor = (
    { reply, request }: Pick<Call<'POST /v1/live/tickets'>, 'reply' | 'request'>,
    use: TicketUse,
  ) => {
    const { actor, keyHash, keyId, scopes, session } = request.caller
    const { ends, ticket } = sessions.issue({ actor, keyHash, keyId, scopes, session }, use)
    void reply.code(201).header('cache-control', 'no-store')
    return { ticket, expires: iso(ends) }
  }

  mount('POST /v1/session/tickets', (call) => ticketFor(call, 'session'))

  // A page cannot send a header with a WebSocket, and a key or cookie must not be in a URL.
  mount('POST /v1/live/tickets', (call) => {
    const { expires, ticket } = ticketFor(call, 'live')
    return { ticket, protocols: [LIVE_PROTOCOL, `ticket.${ticket}`], expires }
  })
  mount('POST /v1/session', async ({ body: { ticket }, reply, request }) => {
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
  })
  mount('GET /v1/session', ({ request: { caller } }) => ({ actor: caller.actor, scopes: caller.scopes }))
  mount('DELETE /v1/session', ({ reply, request }) => {
    const cookie = cookieIn(request.headers)
    if (cookie !== undefined) sessions.end(cookie)
    void reply.header('set-cookie', `${cookieName(request.headers)}=; HttpOnly; SameSite=Strict; Path=/; Max-Age=0`)
    return { ended: cookie !== undefined }
  })

  mount('GET /v1/folders', ({ request }) => ({
    folders: folders.list(),
    // This key gives read and write access to the shared folders on all machines.
    key: request.caller === OWNER ? folders.key : null,
  }))
  mount('POST /v1/folders', async ({ body, reply, request: { caller } }) => {
    // With a key of its own choice, a caller could read and write any file of the owner from another member.
    if (body.key !== undefined && caller !== OWNER)
      throw new SwarmError(
        'SWARM_FORBIDDEN',
        'an API key cannot set the key for folders',
        'Run `mcp-swarm folders add PATH --key -` on the machine of this node.',
      )
    const folder = await folders.add(body)
    await audit.record({ action: 'folder-shared', actor: caller.actor, subject: folder.name, detail: folder.path })
    void reply.code(201)
    return folder
  })
  mount('DELETE /v1/folders/:name', async ({ params, request }) => {
    await folders.remove(params.name)
    await audit.record({ action: 'folder-unshared', actor: request.caller.actor, subject: params.name })
    return { folders: folders.list() }
  })
}
