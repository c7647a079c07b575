import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { covers, type Keyring, type Sessions } from './access/index.ts'
import { sha256, SwarmError } from '../common/index.ts'
import {
  type Caller,
  cookieIn,
  decorateCaller,
  hasBody,
  isJson,
  isMergePatch,
  isLocalHost,
  isLocalOrigin,
  isOwnOrigin,
  keyIn,
  liveTicketIn,
  nameOf,
  NDJSON,
  OWNER,
  sessionTokenIn,
} from './http.ts'
import type { Limits, Load } from './limits.ts'
import type { Repeats } from './repeats.ts'
import { isNdjson } from './ndjson.ts'
import type { AuditPort } from './parts.ts'
import { costOf, routeOf, takesLines } from './routes.ts'

/** `socket`: the owner's Unix socket. `loopback`: 127.0.0.1, plain HTTP. `lan`: other machines, over TLS. */
export type ListenerKind = 'socket' | 'loopback' | 'lan'

export interface AuthHookParts {
  readonly keys: Keyring
  readonly sessions: Sessions
  readonly limits: Limits
  readonly repeats: Repeats
  /** Time for a body to arrive; a minute by default. */
  readonly bodyMs?: number
  readonly load: Load
  readonly audit: AuditPort
  /** Host names under which other machines reach this node, besides its IP addresses. */
  readonly hosts: readonly string[]
}

/** A check returns the refusal of a request, if there is one. */
type Refusal = SwarmError | undefined

/** Adds the checks of every request, before its body is read. */
export function guard(app: FastifyInstance, kind: ListenerKind, parts: AuthHookParts): void {
  decorateCaller(app)
  app.addHook('onRequest', (request, reply, done) => {
    reply.header('x-request-id', request.id)
    done(refusalOf(request, reply, kind, parts))
  })
  // Once the body has arrived, the request waits for its turn in the fair queue.
  app.addHook('preHandler', (request, reply, done) => {
    if (!takesTurn(request)) return done()
    reply.raw.once('close', parts.load.turn(fairShareName(request), done))
  })
  // Live connections check their own keys, so that they can tell the client why they end.
  app.addHook('preHandler', (request, reply, done) => {
    if (isLongLived(request) && urlOf(request) !== LIVE) closeWhenKeyEnds(request.caller, reply, parts.keys)
    done()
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
function refusalOf(request: FastifyRequest, reply: FastifyReply, kind: ListenerKind, parts: AuthHookParts): Refusal {
  if (kind === 'socket') {
    request.caller = OWNER
    return wrongType(request) ?? overload(request, reply, parts)
  }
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

/** Protects against DNS rebinding: the Host header contains the attacker's name, whatever address it resolves to. */
function wrongHost({ headers, socket }: FastifyRequest, kind: ListenerKind, { hosts }: AuthHookParts): Refusal {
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

/** Accepts only JSON and NDJSON, which a cross-site page cannot send without a preflight request. */
function wrongType(request: FastifyRequest): Refusal {
  const { headers, method } = request
  const type = headers['content-type']
  const wanted = takesLines(method, urlOf(request)) ? NDJSON : 'application/json'
  if (!hasBody(headers)) return undefined
  if ((headers['content-encoding'] ?? 'identity') !== 'identity')
    return new SwarmError('SWARM_MEDIA_TYPE', 'the body is compressed', 'Send it without `content-encoding`.')
  if (wanted === NDJSON ? isNdjson(type) : isJson(type)) return undefined
  if (method === 'PATCH' && urlOf(request) === '/v1/items/:id' && isMergePatch(type)) return undefined
  return new SwarmError(
    'SWARM_MEDIA_TYPE',
    `the content type is not ${wanted} in UTF-8`,
    `Send \`content-type: ${wanted}\`.`,
  )
}

function wrongKey(request: FastifyRequest, reply: FastifyReply, kind: ListenerKind, parts: AuthHookParts): Refusal {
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

function callerOf(request: FastifyRequest, kind: ListenerKind, parts: AuthHookParts): Caller | Refusal {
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
function sessionOf({ headers, method, protocol }: FastifyRequest, { sessions }: AuthHookParts): Caller | Refusal {
  const [cookie, token] = [cookieIn(headers), sessionTokenIn(headers)]
  const principal = cookie !== undefined && token !== undefined && sessions.check(cookie, token)
  if (!principal) return undefined
  const isChange = method !== 'GET' && method !== 'HEAD'
  const isOwn = isOwnOrigin(headers.origin, protocol, headers.host)
  if ((!isOwn && (isChange || headers.origin !== undefined)) || headers['sec-fetch-site'] === 'same-site')
    return new SwarmError('SWARM_FORBIDDEN', 'a session works only for pages of its own address')
  return { ...principal, allowance: principal.actor }
}

/** Authenticates a page that opens a WebSocket with a ticket. */
function ticketOf(request: FastifyRequest, { sessions }: AuthHookParts): Caller | Refusal {
  const { headers, protocol } = request
  const ticket = urlOf(request) === LIVE ? liveTicketIn(headers) : undefined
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
    `Use another key, or create one: mcp-swarm keys new --scope ${needed}`,
  )
}

function overRate(request: FastifyRequest, reply: FastifyReply, { limits }: AuthHookParts): Refusal {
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

/** Closes the connection when the caller's key is revoked, expires or loses this secret. */
function closeWhenKeyEnds({ keyHash, keyId }: Caller, { raw }: FastifyReply, keys: Keyring): void {
  if (keyId === null || raw.destroyed) return
  const timer = setInterval(() => keys.isValid(keyId, keyHash) || raw.destroy(), KEY_CHECK_MS).unref()
  raw.once('close', () => clearInterval(timer))
}

/** Only reads go through the fair queue: writes mostly wait for the disk, and many share one sync. */
const takesTurn = (request: FastifyRequest): boolean =>
  costOf(request.method, urlOf(request)) === 'read' && !declared(request).always && !isLongLived(request)

function overload(request: FastifyRequest, reply: FastifyReply, { load }: AuthHookParts): Refusal {
  if (declared(request).always) return undefined
  const entered = load.enter(fairShareName(request), isLongLived(request))
  return entered instanceof SwarmError ? entered : void reply.raw.once('close', entered)
}
