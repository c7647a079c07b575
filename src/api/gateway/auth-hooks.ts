import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { HOOK_MEDIA_TYPE, sha256, SwarmError } from '../../common/index.ts'
import { covers } from '../access/index.ts'
import {
  BODY_MS,
  cookieIn,
  headerIn,
  type HttpCaller,
  MERGE_PATCH,
  NDJSON,
  OWNER,
  SESSION_HEADER,
} from '../http/index.ts'
import { costOf, routeOf, takesLines } from '../operations/index.ts'
import type { ListenerParts } from './parts.ts'

/** `socket`: the owner's Unix socket. `loopback`: 127.0.0.1, plain HTTP. `lan`: other machines, over TLS. */
export type ListenerKind = 'socket' | 'loopback' | 'lan'

/** The caller before authentication, and on routes that need no key. */
const ANONYMOUS: HttpCaller = { actor: 'anonymous', scopes: [], keyId: null, allowance: null }

/** A check returns the refusal of a request, if there is one. */
type Refusal = SwarmError | undefined

/** Adds the checks of every request, before its body is read. */
export function guard(app: FastifyInstance, kind: ListenerKind, parts: ListenerParts): void {
  app.decorateRequest('caller')
  app.addHook('onRequest', (request, reply, done) => {
    request.caller = kind === 'socket' ? OWNER : ANONYMOUS
    reply.header('x-request-id', request.id)
    done(refusalOf(request, reply, kind, parts))
  })
  limitArrival(app, parts.bodyMs ?? BODY_MS)
  app.addHook('preHandler', (request, reply, done) => {
    // Live connections check their own keys, so that they can tell the client why they end.
    if (isLongLived(request) && urlOf(request) !== LIVE) closeWhenUnauthorized(request.caller, reply, parts)
    // Once the body has arrived, the request waits for its turn in the fair queue.
    if (takesTurn(request)) reply.raw.once('close', parts.load.turn(fairShareName(request), done))
    else done()
  })
  // A stopping node closes keep-alive connections, so that clients reconnect elsewhere instead of being cut off.
  app.addHook('onSend', (_request, reply, payload, done) => {
    if (parts.load.isEnding) reply.header('connection', 'close')
    done(null, payload)
  })
}

/**
 * The order matters: first the checks that need no caller, so that a foreign web page is refused before its cookie or key is
 * examined; then key, scope, rate limit, and free capacity.
 */
function refusalOf(request: FastifyRequest, reply: FastifyReply, kind: ListenerKind, parts: ListenerParts): Refusal {
  if (kind === 'socket') return wrongType(request) ?? overload(request, reply, parts)
  return (
    wrongHost(request, kind, parts) ??
    wrongOrigin(request, kind) ??
    wrongType(request) ??
    wrongKey(request, reply, kind, parts) ??
    wrongScope(request, reply) ??
    overRate(request, reply, parts) ??
    overload(request, reply, parts)
  )
}

const MCP = '/mcp'
const LIVE = '/v1/live'

/** Returns the route's pattern; empty for an unknown path. */
const urlOf = ({ routeOptions }: FastifyRequest): string => routeOptions.url ?? ''
const declared = (request: FastifyRequest): ReturnType<typeof routeOf> => routeOf(request.method, urlOf(request))

const LOCAL_NAMES: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]'])

/** Returns the host without its port, in lower case. */
const nameOf = (host: string): string => host.replace(/:\d{1,5}$/, '').toLowerCase()

const isLocalHost = (host: string | undefined): boolean => host !== undefined && LOCAL_NAMES.has(nameOf(host))

/** True for a page on this machine, on any port. */
function isLocalOrigin(origin: string): boolean {
  const match = /^https?:\/\/([^/]+)$/i.exec(origin)
  return match?.[1] !== undefined && isLocalHost(match[1])
}

/** True when the page was loaded from this address. */
const isOwnOrigin = (origin: string | undefined, scheme: string, host: string | undefined): boolean =>
  origin !== undefined && host !== undefined && origin.toLowerCase() === `${scheme}://${host.toLowerCase()}`

/** Protects against DNS rebinding: the Host header contains the attacker's name, whatever address it resolves to. */
function wrongHost({ headers, socket }: FastifyRequest, kind: ListenerKind, { hosts }: ListenerParts): Refusal {
  const given = headers.host
  const isLan = kind === 'lan'
  if (isLan ? given !== undefined && isLanHost(given, hosts, socket.localAddress) : isLocalHost(given))
    return undefined
  const next = isLan
    ? 'Use its own IP address, or add the name or address that you used to the setting api.hosts.'
    : 'Use http://127.0.0.1:PORT or localhost. A reverse proxy must use an address of api.listen: see docs/proxies.md.'
  return new SwarmError('SWARM_FORBIDDEN', 'the Host header does not name this machine', next)
}

/** An IP address cannot be rebound: it belongs to this machine, since the packet arrived here. */
function isLanHost(given: string, hosts: readonly string[], address: string | undefined): boolean {
  const name = nameOf(given)
  const own = address?.replace(/^::ffff:/i, '')
  return name === own || name === `[${own}]` || hosts.some((known) => known.toLowerCase() === name)
}

function wrongOrigin({ headers, protocol, url }: FastifyRequest, kind: ListenerKind): Refusal {
  // Second protection: browsers report cross-site requests even without an Origin header.
  const isCross = headers['sec-fetch-site'] === 'cross-site' && url.split('?')[0] !== '/livez'
  const { host, origin } = headers
  const isFine =
    origin === undefined || (kind === 'lan' ? isOwnOrigin(origin, protocol, host) : isLocalOrigin(origin))
  if (isFine && !isCross) return undefined
  return new SwarmError('SWARM_FORBIDDEN', 'requests from web pages of other sites are refused')
}

const hasBody = (headers: IncomingHttpHeaders): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0

/** Accepts only JSON and NDJSON in UTF-8, which a cross-site page cannot send without a preflight request. */
function wrongType(request: FastifyRequest): Refusal {
  const { headers, method } = request
  if (!hasBody(headers)) return undefined
  if ((headers['content-encoding'] ?? 'identity') !== 'identity')
    return new SwarmError('SWARM_MEDIA_TYPE', 'the body is compressed', 'Send it without `content-encoding`.')
  const type = /^([^\s;]+)\s*(?:;\s*charset\s*=\s*"?utf-8"?\s*)?$/i
    .exec(headers['content-type'] ?? '')?.[1]
    ?.toLowerCase()
  const wanted = takesLines(method, urlOf(request)) ? NDJSON : 'application/json'
  if (type === wanted || (wanted === NDJSON && type === 'application/ndjson')) return undefined
  if (type === HOOK_MEDIA_TYPE && urlOf(request) === '/v1/hooks') return undefined
  if (type === MERGE_PATCH && method === 'PATCH' && urlOf(request) === '/v1/items/:id') return undefined
  return new SwarmError(
    'SWARM_MEDIA_TYPE',
    `the content type is not ${wanted} in UTF-8`,
    `Send \`content-type: ${wanted}\`.`,
  )
}

function wrongKey(request: FastifyRequest, reply: FastifyReply, kind: ListenerKind, parts: ListenerParts): Refusal {
  if (declared(request).scope === 'open') return undefined
  const found = callerOf(request, kind, parts)
  if (found instanceof SwarmError) return found
  if (found) {
    request.caller = found
    return undefined
  }
  const limited = parts.limits.failure(request.ip, reply)
  if (limited) return limited
  // Without resource_metadata, because there is no authorization server.
  reply.header('www-authenticate', 'Bearer')
  // One message for a missing, unknown, wrong, expired or revoked key.
  return new SwarmError(
    'SWARM_UNAUTHORIZED',
    'the Authorization header has no valid key',
    kind === 'lan'
      ? 'Send `Authorization: Bearer` and a key that `mcp-swarm keys new` made on that machine.'
      : "Send `Authorization: Bearer` and the content of the file api.key in the node's folder, or a key that `mcp-swarm keys new` made.",
  )
}

/** Returns the key of either header; undefined for an empty one. */
function keyIn(headers: IncomingHttpHeaders): string | undefined {
  const match = /^Bearer ([\w-]{1,200})$/i.exec(headers.authorization ?? '')
  const key = headers['x-api-key']
  return match?.[1] ?? (typeof key === 'string' && key !== '' ? key.slice(0, 200) : undefined)
}

function callerOf(request: FastifyRequest, kind: ListenerKind, parts: ListenerParts): HttpCaller | Refusal {
  const key = keyIn(request.headers)
  if (key === undefined) {
    const caller = sessionOf(request, parts) ?? ticketOf(request, parts)
    if (caller instanceof SwarmError || !caller?.keyId) return caller
    return parts.keys.isValid(caller.keyId, caller.keyHash) ? caller : undefined
  }
  const holder = parts.keys.check(key)
  // The local key proves access to this machine's files; from the network it can only be a leaked copy.
  if (!holder || (kind === 'lan' && holder.isLocal)) return undefined
  const actor = `key ${holder.id}`
  if (holder.isFirst)
    void parts.audit.record({ action: 'key-used', actor, subject: actor, detail: `from ${request.ip}` })
  return { actor, scopes: holder.scopes, keyId: holder.id, keyHash: sha256(key), allowance: actor }
}

/** Authenticates a browser session. A cookie alone is never enough, and a write must come from a same-origin page. */
function sessionOf({ headers, method, protocol }: FastifyRequest, { sessions }: ListenerParts): HttpCaller | Refusal {
  const [cookie, token] = [cookieIn(headers), headerIn(headers, SESSION_HEADER, /^[\w-]{43}$/)]
  const principal = cookie !== undefined && token !== undefined && sessions.check(cookie, token)
  if (!principal) return undefined
  const isChange = method !== 'GET' && method !== 'HEAD'
  const isOwn = isOwnOrigin(headers.origin, protocol, headers.host)
  if ((!isOwn && (isChange || headers.origin !== undefined)) || headers['sec-fetch-site'] === 'same-site')
    return new SwarmError('SWARM_FORBIDDEN', 'a session works only for pages of its own address')
  return { ...principal, allowance: principal.actor }
}

/** Authenticates a page that opens a WebSocket. It sends its ticket as a protocol name, because it can set no other header. */
function ticketOf(request: FastifyRequest, { sessions }: ListenerParts): HttpCaller | Refusal {
  const { headers, protocol } = request
  const offered = urlOf(request) === LIVE ? headers['sec-websocket-protocol'] : undefined
  const ticket = /(?:^|,)\s*ticket\.([\w-]{43})\s*(?:,|$)/.exec(offered ?? '')?.[1]
  const principal = ticket === undefined ? undefined : sessions.redeem(ticket, 'live')
  if (!principal) return undefined
  if (headers.origin !== undefined && !isOwnOrigin(headers.origin, protocol, headers.host))
    return new SwarmError('SWARM_FORBIDDEN', 'a ticket works only for pages of its own address')
  return { ...principal, allowance: principal.actor }
}

function wrongScope(request: FastifyRequest, reply: FastifyReply): Refusal {
  const { scope: needed } = declared(request)
  const { scopes } = request.caller
  // An unknown address is answered with 404.
  if (urlOf(request) === '' || needed === 'open' || covers(scopes, needed)) return undefined
  reply.header('www-authenticate', `Bearer error="insufficient_scope", scope="${needed}"`)
  return new SwarmError(
    'SWARM_FORBIDDEN',
    `this needs the scope ${needed}, but the key has ${scopes.join(', ')}`,
    `Use another key, or create one: mcp-swarm keys new --scope ${needed} --label NAME`,
  )
}

function overRate(request: FastifyRequest, reply: FastifyReply, { limits }: ListenerParts): Refusal {
  const { allowance } = request.caller
  if (allowance === null) return undefined
  const limited = limits.call(allowance, costOf(request.method, urlOf(request)), reply)
  if (limited) return limited
  const leave = (urlOf(request) === LIVE ? limits.live : limits.open).enter(allowance)
  // Also when the client disconnects early.
  if (leave) return void reply.raw.once('close', leave)
  reply.header('retry-after', 1)
  return new SwarmError(
    'SWARM_RATE_LIMITED',
    'too many requests with this key are running',
    'Wait until some of them have ended.',
  )
}

/** Sessions of one key share its capacity; callers without a key share it by address. */
const fairShareName = ({ caller: { allowance, keyId, scopes }, ip }: FastifyRequest): string =>
  keyId ?? (allowance === null && scopes.length > 0 ? 'owner' : `from ${ip}`)

/**
 * Returns true for long-lived requests, including MCP subscriptions. The MCP handler later checks the header against
 * the message.
 */
const isLongLived = (request: FastifyRequest): boolean =>
  declared(request).waits === true ||
  (urlOf(request) === MCP && request.headers['mcp-method'] === 'subscriptions/listen')

/** Interval for checking the key of a long-lived request, the same as for live events. Milliseconds. */
const KEY_CHECK_MS = 20_000

/** Returns false once the caller's session has ended, or its key is revoked, has expired or has lost this secret. */
export const hasAccess = ({ keyHash, keyId, session }: HttpCaller, { keys, sessions }: ListenerParts): boolean =>
  (keyId === null || keys.isValid(keyId, keyHash)) && (session === undefined || sessions.isOpen(session))

function closeWhenUnauthorized(caller: HttpCaller, { raw }: FastifyReply, parts: ListenerParts): void {
  if (raw.destroyed) return
  const timer = setInterval(() => hasAccess(caller, parts) || raw.destroy(), KEY_CHECK_MS).unref()
  raw.once('close', () => clearInterval(timer))
}

/** Only reads go through the fair queue: writes mostly wait for the disk, and many share one sync. */
const takesTurn = (request: FastifyRequest): boolean =>
  costOf(request.method, urlOf(request)) === 'read' && !declared(request).always && !isLongLived(request)

function overload(request: FastifyRequest, reply: FastifyReply, { load }: ListenerParts): Refusal {
  if (declared(request).always) return undefined
  const entered = load.enter(fairShareName(request), isLongLived(request))
  return entered instanceof SwarmError ? entered : void reply.raw.once('close', entered)
}

/** Refuses a body that does not arrive in time, so that no client can hold a connection forever. */
function limitArrival(app: FastifyInstance, bodyMs: number): void {
  app.addHook('preParsing', (request, reply, payload, done) => {
    const { headers, method, raw } = request
    if (!isComplete(raw) && hasBody(headers) && !takesLines(method, urlOf(request))) {
      // Emits only if there is a listener: an unhandled stream error would end the process.
      const late = setTimeout(() => {
        if (payload.listenerCount('error') > 0) payload.emit('error', slow(bodyMs))
      }, bodyMs).unref()
      const stop = (): void => clearTimeout(late)
      payload.once('end', stop)
      payload.once('close', stop)
      reply.raw.once('close', stop)
      reply.raw.once('finish', stop)
    }
    done(null, payload)
  })
  // A client that was answered early, usually refused, may finish sending; the rest is discarded.
  app.addHook('onResponse', ({ headers, raw }, _reply, done) => {
    if (!isComplete(raw) && !raw.destroyed && hasBody(headers)) {
      const { socket } = raw
      const late = setTimeout(() => !raw.complete && socket.destroy(), bodyMs).unref()
      // The usual case: the body arrives completely, and the connection can be reused.
      raw.once('close', () => clearTimeout(late))
    }
    done()
  })
}

/** Returns true if the request has arrived completely. Injected requests, which have no connection, always have. */
const isComplete = (raw: IncomingMessage): boolean => !('complete' in raw) || raw.complete

const slow = (ms: number): SwarmError =>
  new SwarmError(
    'SWARM_SLOW_SENDER',
    `the body was incomplete after ${ms / 1000} s`,
    'Send less, or use a faster connection.',
  )
