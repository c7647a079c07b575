import { AsyncLocalStorage } from 'node:async_hooks'
import type { Duplex } from 'node:stream'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { asSwarmError, badInput, type ErrorCode, type LogLevel, SwarmError } from '../../common/index.ts'
import type { SimilarMemoryView } from '../../node/memory/index.ts'
import type { Load } from './load.ts'
import { WrongFields } from './request.ts'

/** Seconds until a retry. Queues are short, so it soon succeeds or fails again. */
const RETRY_S: Readonly<Partial<Record<ErrorCode, number>>> = { SWARM_OVERLOADED: 2, SWARM_IN_PROGRESS: 1 }

/** Replaces the details of an internal error, which go to the log and not to the caller. */
export const DETAILS_LOGGED = 'The node logged the details.'

/** An unknown question, with similar known ones. */
export class UnknownQuestion extends SwarmError {
  readonly similar: readonly SimilarMemoryView[]

  constructor(why: string, similar: readonly SimilarMemoryView[]) {
    super(
      'SWARM_NOT_FOUND',
      why,
      similar.length > 0 ? 'See `similar`.' : 'Search for words of its question: `mcp-swarm memory search`.',
    )
    this.similar = similar
  }
}

/** Returns RFC 9457 problem details, from the one table of errors. */
export const problemOf = (error: SwarmError): object => ({
  type: `urn:mcp-swarm:error:${error.code}`,
  title: error.title,
  status: error.http,
  code: error.code,
  detail: error.code === 'SWARM_INTERNAL' ? DETAILS_LOGGED : error.why,
  ...(error instanceof UnknownQuestion ? { similar: error.similar } : {}),
  ...(error instanceof WrongFields ? { errors: error.fields } : {}),
  ...(error.next === undefined ? {} : { next: error.next }),
})

export function sendProblem(request: FastifyRequest, reply: FastifyReply, error: SwarmError): FastifyReply {
  // Does not wait for the rest of the request.
  if (error.code === 'SWARM_SLOW_SENDER') void reply.header('connection', 'close')
  // Fastify would close while the client still sends, and the client would see a broken pipe instead of this answer.
  if (error.code === 'SWARM_TOO_LARGE') void reply.removeHeader('connection')
  if (error.code in RETRY_S) void reply.header('retry-after', RETRY_S[error.code])
  return reply
    .code(error.http)
    .type('application/problem+json')
    .send({ ...problemOf(error), instance: `urn:mcp-swarm:request:${request.id}` })
}

/** Fastify's own refusals. */
const REFUSALS: Readonly<Record<string, readonly [code: ErrorCode, why: string, next: string]>> = {
  FST_ERR_CTP_INVALID_JSON_BODY: ['SWARM_BAD_JSON', 'the body is not JSON', 'Send one JSON object.'],
  FST_ERR_CTP_BODY_TOO_LARGE: [
    'SWARM_TOO_LARGE',
    'the body is too large for this address',
    'Send only the part of the log around the error.',
  ],
  FST_ERR_CTP_INVALID_MEDIA_TYPE: [
    'SWARM_MEDIA_TYPE',
    'the content type is not application/json',
    'Send `content-type: application/json`.',
  ],
  FST_ERR_BAD_URL: ['SWARM_BAD_INPUT', 'the address cannot be decoded', 'Encode it as UTF-8 with percent signs.'],
}

/** Converts Fastify's errors to ours. */
export function fromFastify(error: FastifyError): SwarmError {
  const known = REFUSALS[error.code]
  if (known) return new SwarmError(...known)
  const { statusCode = 500 } = error
  return statusCode >= 400 && statusCode < 500 ? badInput(error.message) : asSwarmError(error)
}

/**
 * Answers invalid HTTP with a problem document and closes the connection. Writes to the socket, because there is no
 * request object.
 */
export function refuseGarbage(error: NodeJS.ErrnoException, socket: Duplex): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy()
    return
  }
  const refusal = garbage(error.code)
  const body = JSON.stringify({ ...problemOf(refusal), instance: 'urn:mcp-swarm:request:none' })
  const head = [
    `HTTP/1.1 ${refusal.http} ${refusal.title}`,
    'content-type: application/problem+json',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
  ]
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`)
}

function garbage(code: string | undefined): SwarmError {
  switch (code) {
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new SwarmError('SWARM_SLOW_SENDER', 'the request was incomplete for too long', 'Send it in one piece.')
    case 'HPE_HEADER_OVERFLOW':
      return new SwarmError(
        'SWARM_LONG_HEADERS',
        'the address and the headers are larger than 16 KiB (256 KiB on the socket)',
        'Shorten the search text, or send fewer headers.',
      )
    default:
      return badInput('this is not HTTP', 'Send an HTTP/1.1 request.')
  }
}

interface ActiveRequest {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  readonly parts: { readonly load: Load; readonly log: (level: LogLevel, text: string) => void }
}

/** The request that the running code belongs to, also in its timers and promises. */
const current = new AsyncLocalStorage<ActiveRequest>()

/**
 * Tracks which request the running code belongs to, so that an uncaught error fails that request instead of the node.
 */
export function trackRequests(app: FastifyInstance, parts: ActiveRequest['parts']): void {
  const track = (request: FastifyRequest, reply: FastifyReply, done: () => void): void =>
    current.run({ request, reply, parts }, done)
  app.addHook('onRequest', track)
  // Reading the body leaves the context of the first hook.
  app.addHook('preValidation', track)
}

/**
 * Logs and counts an uncaught error, and answers the request that it belongs to. Returns false if it belongs to none.
 */
export function answerFault(error: unknown): boolean {
  const found = current.getStore()
  if (!found) return false
  const { parts, reply, request } = found
  logFault(parts, request, error)
  if (!reply.sent) sendProblem(request, reply, asSwarmError(error))
  else if (!reply.raw.writableEnded) reply.raw.destroy()
  return true
}

/** Counts a request that failed because of a program error, and logs the details. */
export function logFault(
  { load, log }: ActiveRequest['parts'],
  { method, url }: Pick<FastifyRequest, 'method' | 'url'>,
  error: unknown,
): void {
  load.fault()
  log('error', `${method} ${url}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
}
