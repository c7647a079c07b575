import { iso, SwarmError } from '../common/index.ts'
import { keyAuditEvent, type KeyView, readKeyId, type TicketUse } from './access/index.ts'
import { cookieIn, cookieName, OWNER } from './http.ts'
import { LIVE_PROTOCOL } from './live-routes.ts'
import type { ListenerParts } from './parts.ts'
import type { Call, Mount } from './routes.ts'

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
  mount('POST /v1/folders/:name/confirm', async ({ params, request: { caller } }) => {
    const folder = await folders.confirm(params.name)
    const detail = `${folder.deleted} files`
    await audit.record({ action: 'folder-deletion-confirmed', actor: caller.actor, subject: folder.name, detail })
    return folder
  })
  mount('DELETE /v1/folders/:name', async ({ params, request }) => {
    await folders.remove(params.name)
    await audit.record({ action: 'folder-unshared', actor: request.caller.actor, subject: params.name })
    return { folders: folders.list() }
  })
}
