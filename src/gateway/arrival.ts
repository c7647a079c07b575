import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { FastifyInstance } from 'fastify'
import { SwarmError } from '../common/index.ts'
import { badInput, hasBody } from './http.ts'
import { problemOf } from './problem.ts'

/** Time for a body to arrive: 20 MiB at 3 Mbit/s. Milliseconds. */
export const BODY_MS = 60_000
/** Time for the headers to arrive, which normally come in one packet. Milliseconds. */
export const HEAD_MS = 10_000
/** Interval at which Node.js checks these limits. Milliseconds. */
export const TIMEOUT_CHECK_MS = 2_000

/** Refuses a body that does not arrive in time, so that no client can hold a connection forever. */
export function limitArrival(
  app: FastifyInstance,
  bodyMs: number,
  isExempt: (method: string, route: string) => boolean,
): void {
  app.addHook('preParsing', (request, reply, payload, done) => {
    const { headers, method, raw, routeOptions } = request
    if (!isComplete(raw) && hasBody(headers) && !isExempt(method, routeOptions.url ?? '')) {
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
      return new SwarmError('SWARM_LONG_HEADERS', 'the headers are larger than 16 KiB', 'Send fewer headers.')
    default:
      return badInput('this is not HTTP', 'Send an HTTP/1.1 request.')
  }
}
