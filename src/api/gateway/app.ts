import { isUtf8 } from 'node:buffer'
import { randomUUID } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import websocket from '@fastify/websocket'
import fastify, {
  type FastifyError,
  type FastifyInstance,
  type FastifyRequest,
  type FastifyServerFactory,
} from 'fastify'
import {
  badInput,
  decodeConsole,
  firstChars,
  HOOK_MEDIA_TYPE,
  isObject,
  narrowingHeaders,
  readHookBody,
  sha256,
  SwarmError,
} from '../../common/index.ts'
import { Personalities } from '../../node/personality/index.ts'
import {
  fromFastify,
  logFault,
  MERGE_PATCH,
  refuseGarbage,
  requestIdIn,
  sendProblem,
  trackRequests,
} from '../http/index.ts'
import { noteWork, type Parts, routeOf } from '../operations/index.ts'
import { guard, type ListenerKind } from './auth-hooks.ts'
import { liveSocketOptions, mountLive } from './live-routes.ts'
import { mountOperations } from './mount.ts'
import { mountPages } from './pages.ts'
import type { ListenerParts } from './parts.ts'
import { mountProbes } from './probes.ts'

const BODY_BYTES_MAX = 1024 * 1024
/** Longest parameter in a path: the name of a shared folder. Fastify's default of 100 is too short for a question id too. */
const PARAM_CHARS_MAX = 300
/** Limit of address and headers on the owner's socket. The longest search text takes 240,000 bytes in a URL. */
const SOCKET_HEADER_BYTES_MAX = 256 * 1024

/** Options of every HTTP server. Times in milliseconds. */
export const HTTP_SERVER = {
  // Headers normally arrive in one packet.
  headersTimeout: 10_000,
  connectionsCheckingInterval: 2_000,
  // A request that offers h2c must be answered normally.
  shouldUpgradeCallback: ({ headers }: IncomingMessage): boolean => headers.upgrade?.toLowerCase() === 'websocket',
} as const

export interface App {
  readonly app: FastifyInstance
  /** Declared routes: `GET /v1/status`, `* /mcp`. Complete when the app is ready. */
  readonly routes: () => readonly string[]
  readonly closeMcp: () => Promise<void>
}

/** Creates the HTTP application with all routes. `serve` creates the server when it is not a plain one. */
export function createApp(kind: ListenerKind, parts: ListenerParts, serve?: FastifyServerFactory): App {
  const http = kind === 'socket' ? { ...HTTP_SERVER, maxHeaderSize: SOCKET_HEADER_BYTES_MAX } : HTTP_SERVER
  const app = fastify({
    bodyLimit: BODY_BYTES_MAX,
    forceCloseConnections: 'idle',
    routerOptions: { ignoreTrailingSlash: true, maxParamLength: PARAM_CHARS_MAX },
    requestIdHeader: false,
    clientErrorHandler: refuseGarbage,
    // The auth hooks refuse new requests during a stop, with a problem document.
    return503OnClosing: false,
    // Handles URLs that cannot be decoded, which fail before any hook runs.
    frameworkErrors: (error, request, reply) => {
      void reply.header('x-request-id', request.id)
      sendProblem(request, reply, fromFastify(error))
    },
    genReqId: (raw) => requestIdIn(raw.headers) ?? randomUUID(),
    ...(serve ? { serverFactory: serve } : { http }),
  })
  const routes = collectRoutes(app)
  // A foreign web page can send text/plain without a preflight request, but not JSON.
  app.removeContentTypeParser('text/plain')
  app.decorateRequest('bodySum', '')
  const parseJson = app.getDefaultJsonParser('error', 'error')
  // A DELETE may name a content type and send no body; handlers that need a body check for it.
  app.addContentTypeParser<Buffer>(
    ['application/json', MERGE_PATCH],
    { parseAs: 'buffer' },
    (request, bytes, done) => {
      // Windows PowerShell sends Latin-1, and writes files in UTF-16.
      const body = isUtf8(bytes) ? bytes.toString() : decodeConsole(bytes)
      if (request.headers['idempotency-key'] !== undefined) request.bodySum = sha256(body)
      return body === '' ? done(null) : parseJson(request, body, done)
    },
  )
  if (kind === 'socket')
    app.addContentTypeParser<Buffer>(HOOK_MEDIA_TYPE, { parseAs: 'buffer' }, (request, bytes, done) => {
      const { event, variables } = readHookBody(bytes.toString())
      request.environment = variables
      Object.assign(request.headers, narrowingHeaders(variables))
      return parseJson(request, event, done)
    })
  app.setErrorHandler((error, request, reply) => {
    const thrown = error instanceof SwarmError ? error : fromFastify(error as FastifyError)
    // Parts of the program are loaded from the state directory too, so almost anything can fail without it.
    const cause = thrown.http === 500 && parts.unreadable?.()
    // The cause has a file name, which is not for callers without a key.
    const why = cause && (request.caller.scopes.length > 0 ? cause : "the node's folder cannot be read")
    const coded = why ? new SwarmError('SWARM_STATE_DIR', why, RESTORE_FOLDER) : thrown
    if (coded.code === 'SWARM_INTERNAL') logFault(parts, request, coded.cause ?? coded.why)
    else parts.log('debug', refusalText(request, coded))
    return sendProblem(request, reply, coded)
  })
  app.setNotFoundHandler((request, reply) => {
    const methods = methodsOf(routes, request.url)
    const error = notFound(methods, request.method, request.url)
    if (methods.length > 0) void reply.header('allow', methods.join(', '))
    parts.log('debug', refusalText(request, error))
    return sendProblem(request, reply, error)
  })
  // Registered before the auth hooks: it must recognise upgrade requests, or a refused one would keep its socket open
  // forever, and the process alive.
  void app.register(websocket, {
    options: liveSocketOptions,
    // After a protocol error ws closes the socket itself, with the right code.
    errorHandler: (_error, socket) => socket.readyState === socket.OPEN && socket.terminate(),
  })
  app.after(() => {
    trackRequests(app, parts)
    guard(app, kind, parts)
    app.addHook('preValidation', (request, _reply, done) => done(strayParameter(request) ?? strayField(request)))
    if (kind === 'socket') app.addHook('onResponse', (request) => noteWork(parts, request))
    mountLive(app, parts)
  })
  const all = { ...parts, personalities: new Personalities(parts) }
  mountPages(app, parts)
  mountProbes(app, parts)
  mountOperations(app, all)
  app.all('/.well-known/*', (request) => {
    throw notFound([], request.method, request.url)
  })
  const closeMcp = mountMcpLazily(app, all)
  return { app, routes: () => [...new Set(routes.map(({ name }) => name))], closeMcp }
}

const RESTORE_FOLDER = 'Restore its permissions or its mount; the node then continues without a restart.'

/** MCP takes 20 MiB and 80 ms to load, so it is loaded with the first MCP request. */
function mountMcpLazily(app: FastifyInstance, parts: ListenerParts & Parts): () => Promise<void> {
  let mounted: { handle(request: FastifyRequest): Promise<Response>; close(): Promise<void> } | undefined
  void app.register((scope, _options, done) => {
    // The handler parses the body itself, so that its errors are JSON-RPC, as clients expect.
    scope.removeAllContentTypeParsers()
    scope.addContentTypeParser('*', (_request, _payload, parsed) => parsed(null))
    scope.all('/mcp', async (request, reply) => {
      // A failed import is tried again: the program's folder may be unreadable for a while.
      if (!mounted) {
        const { createMcp } = await import('./mcp.ts')
        mounted ??= createMcp(parts)
      }
      return reply.send(await mounted.handle(request))
    })
    done()
  })
  return async () => mounted?.close()
}

/** One line per refusal, without the request's content, which may be private. */
const refusalText = ({ caller, id, method, routeOptions }: FastifyRequest, { code }: SwarmError): string =>
  `refused ${method} ${routeOptions.url ?? 'of an unknown address'} by ${caller.actor}: ${code}, request ${id}`

interface Route {
  readonly name: string
  readonly method: string
  readonly pattern: RegExp
}

/** Records declared routes, so that a path with another method gets 405 instead of 404. */
function collectRoutes(app: FastifyInstance): readonly Route[] {
  const routes: Route[] = []
  app.addHook('onRoute', ({ method, url }) => {
    const pattern = new RegExp(`^${url.replaceAll(/:\w+/g, '[^/]+').replaceAll('*', '.*')}/?$`)
    const methods = Array.isArray(method) ? method : [method]
    const isAll = methods.length > 5
    for (const one of methods)
      if (one !== 'HEAD') routes.push({ name: `${isAll ? '*' : one} ${url}`, method: one, pattern })
  })
  return routes
}

/**
 * Returns an error for a query parameter on a route that takes none, because ignoring a misspelt filter would give a
 * wrong answer. Routes outside /v1 are not checked here.
 */
function strayParameter({ method, query, routeOptions: { url = '' } }: FastifyRequest): SwarmError | undefined {
  const [name] = Object.keys(query as object)
  if (name === undefined || !url.startsWith('/v1/') || routeOf(method, url).query) return undefined
  return badInput(
    `unknown parameter \`${firstChars(name, 80)}\``,
    'See docs/api.md for the parameters of this address.',
  )
}

/** Fields that other routes take, and that limit or strengthen what a request does. */
const DECISIVE_FIELDS = ['dry_run', 'expected', 'revoke']

/** Returns an error for such a field on a route without a body: `dry_run` would be ignored, and the item deleted. */
function strayField({ body, method, routeOptions: { url = '' } }: FastifyRequest): SwarmError | undefined {
  const name = isObject(body) ? DECISIVE_FIELDS.find((one) => body[one]) : undefined
  if (name === undefined || !url.startsWith('/v1/') || routeOf(method, url).body) return undefined
  return badInput(`unknown field \`${name}\``, 'This request takes no body; see docs/api.md for its parameters.')
}

/** Methods of a path; empty when the path does not exist. */
const methodsOf = (routes: readonly Route[], url: string): readonly string[] => [
  ...new Set(routes.filter(({ pattern }) => pattern.test(url.split('?')[0] ?? '')).map(({ method }) => method)),
]

function notFound(methods: readonly string[], method: string, url: string): SwarmError {
  const path = url.split('?')[0] ?? ''
  if (methods.length > 0)
    return new SwarmError('SWARM_METHOD_NOT_ALLOWED', `${path} accepts ${methods.join(', ')}, not ${method}`)
  return new SwarmError('SWARM_NOT_FOUND', `there is no address ${path}`, 'See docs/api.md for the addresses.')
}
