import type { ServerResponse } from 'node:http'
import type { WebSocket } from '@fastify/websocket'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { asSwarmError, badInput, readJson, SwarmError } from '../../common/index.ts'
import { covers } from '../access/index.ts'
import { DETAILS_LOGGED, openStream, readBody, readQuery, subscriberOf } from '../http/index.ts'
import { isForAdmin, LIVE_PROTOCOL } from '../live/index.ts'
import { LiveMessage } from '../operations/index.ts'
import { LiveQuery } from '../schemas/index.ts'
import { hasAccess } from './auth-hooks.ts'
import type { Connection, Subscription } from './live.ts'
import type { ListenerParts } from './parts.ts'

/** Throws SWARM_BAD_JSON, SWARM_BAD_INPUT. */
function readMessage(text: string): z.output<typeof LiveMessage> {
  const value = readJson(text)
  if (value === undefined)
    throw new SwarmError('SWARM_BAD_JSON', 'the message is not JSON', 'Send {"subscribe":["events"]}.')
  return readBody(LiveMessage, value ?? undefined)
}

/** Reads `?topics=events,nodes&requests=r1`, and the position of an earlier stream. Throws SWARM_BAD_INPUT. */
function subscriptionIn(query: unknown, lastEventId: string | undefined): Subscription {
  const subscription = readQuery(LiveQuery, query)
  if (lastEventId === undefined || lastEventId === '') return subscription
  const [, epoch, seq] = /^([\w-]{1,40})\.(\d{1,15})$/.exec(lastEventId) ?? []
  // An invalid position is treated like one from another process: the client gets a snapshot.
  return { ...subscription, since: epoch === undefined ? { epoch: '?', seq: 0 } : { epoch, seq: Number(seq) } }
}

/** Fits a hundred request ids. */
const MESSAGE_BYTES_MAX = 16 * 1024
/** A client that does not answer the close frame is cut off. Milliseconds. */
const GOODBYE_MS_MAX = 1_000

export const liveSocketOptions = {
  maxPayload: MESSAGE_BYTES_MAX,
  closeTimeout: GOODBYE_MS_MAX,
  handleProtocols: (offered: ReadonlySet<string>) => offered.has(LIVE_PROTOCOL) && LIVE_PROTOCOL,
}

/** Mounts `/v1/live`: events as a WebSocket or as an event stream, with the same frames. */
export function mountLive(app: FastifyInstance, parts: ListenerParts): void {
  const { limits, live, log } = parts
  app.route({
    method: 'GET',
    url: '/v1/live',
    exposeHeadRoute: false,
    // Checked before the upgrade, so that a refusal is an HTTP answer.
    preHandler: (_request, _reply, done) => {
      if (live.isStopped) throw new SwarmError('SWARM_STOPPING', 'the node is shutting down', 'Use another node.')
      if (live.isFull)
        throw new SwarmError(
          'SWARM_OVERLOADED',
          'too many live connections are open',
          'Use another node, or try later.',
        )
      done()
    },
    handler: async (request, reply) => {
      const subscription = streamSubscription(request)
      const { caller } = request
      const raw = openStream(reply, 'text/event-stream; charset=utf-8')
      const connection = streamConnection(raw, () => hasAccess(caller, parts))
      const client = live.connect(connection, subscriberOf(caller))
      raw.once('close', () => live.forget(client))
      await live.subscribe(client, subscription).catch(() => connection.cut())
    },
    wsHandler: (socket, { caller }) => {
      const connection = socketConnection(socket, () => hasAccess(caller, parts))
      const client = live.connect(connection, subscriberOf(caller))
      socket.once('close', () => live.forget(client))
      listen(socket, async (data, isBinary) => {
        try {
          if (isBinary) throw badInput('the message is binary', 'Send JSON as text.')
          const refusal = caller.allowance === null ? undefined : limits.call(caller.allowance, 'read')
          if (refusal) throw refusal
          const { requests, since, subscribe, unsubscribe } = readMessage(data.toString('utf8'))
          if (unsubscribe) live.unsubscribe(client, unsubscribe)
          if (subscribe) await live.subscribe(client, { topics: subscribe, requests, since })
        } catch (error) {
          const { code, next, stack, why } = asSwarmError(error)
          if (code === 'SWARM_INTERNAL') log('error', `/v1/live: ${stack ?? why}`)
          live.sendError(client, { code, detail: code === 'SWARM_INTERNAL' ? DETAILS_LOGGED : why, next })
        }
      })
    },
  })
}

/** Throws SWARM_BAD_INPUT, SWARM_FORBIDDEN before the stream starts. */
function streamSubscription({ caller, headers, query }: FastifyRequest): Subscription {
  const accept = headers.accept ?? '*/*'
  if (!/text\/(?:event-stream|\*)|\*\/\*/i.test(accept))
    throw badInput(
      'this address serves an event stream or a WebSocket',
      'Send `Accept: text/event-stream`, or open it as a WebSocket.',
    )
  const last = headers['last-event-id']
  const subscription = subscriptionIn(query, typeof last === 'string' ? last : undefined)
  const hidden = subscription.topics.filter(isForAdmin)
  if (hidden.length > 0 && !covers(caller.scopes, 'admin'))
    throw new SwarmError('SWARM_FORBIDDEN', `the topic ${hidden.join(', ')} needs the scope admin`, 'Omit it.')
  return subscription
}

const streamConnection = (raw: ServerResponse, isAuthorized: () => boolean): Connection => ({
  // A client stays until its goodbye has been sent, and a write after the end would be an uncaught error.
  send: (frame, out) => void (raw.writableEnded || raw.write(frame.event, out)),
  waiting: () => raw.writableLength,
  close: (code, why) => {
    if (raw.writableEnded) return
    raw.end(`event: bye\ndata: ${JSON.stringify({ type: 'bye', code, why })}\n\n`)
    // A stream that the client does not read would never finish.
    setTimeout(() => raw.destroy(), GOODBYE_MS_MAX).unref()
  },
  // An event stream has no pongs; the write itself detects a lost connection.
  ping: () => {
    if (!raw.writableEnded) raw.write(': still here\n\n')
    return true
  },
  cut: () => raw.destroy(),
  isAuthorized,
})

function socketConnection(socket: WebSocket, isAuthorized: () => boolean): Connection {
  let isAlive = true
  socket.on('pong', () => (isAlive = true))
  return {
    send: (frame, out) => socket.send(frame.bytes, { binary: false }, out),
    waiting: () => socket.bufferedAmount,
    close: (code, why) => socket.close(code, why),
    ping: () => {
      const answered = isAlive
      isAlive = false
      if (answered) socket.ping()
      return answered
    },
    cut: () => socket.terminate(),
    isAuthorized,
  }
}

/** Handles a socket's messages one at a time. */
function listen(socket: WebSocket, handle: (data: Buffer, isBinary: boolean) => Promise<void>): void {
  let work = Promise.resolve()
  socket.on('message', (data: Buffer, isBinary: boolean) => {
    socket.pause()
    work = work
      .then(() => (socket.readyState === socket.OPEN ? handle(data, isBinary) : undefined))
      .finally(() => socket.resume())
  })
}
