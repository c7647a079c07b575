import type { FastifyInstance, FastifyRequest } from 'fastify'
import { iso, momentOf, SwarmError } from '../common/index.ts'
import { nextOf, openCursor, OWNER, subscriberOf } from './http.ts'
import { type Feed, maySee } from './live/index.ts'
import { metricsText } from './metrics.ts'
import type { GatewayParts } from './parts.ts'
import type { Mount } from './routes.ts'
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
