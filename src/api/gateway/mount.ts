import type { FastifyInstance, FastifyRequest } from 'fastify'
import { asSwarmError } from '../../common/index.ts'
import { LINE_BODIES_BYTES_MAX, linesOf, readBody, readQuery, SCHEMA } from '../http/index.ts'
import {
  type Call,
  type Operation,
  operations,
  type Parts,
  takesIdempotencyKey,
  takesLines,
} from '../operations/index.ts'
import { idempotencyHooks } from './idempotency.ts'
import type { ListenerParts } from './parts.ts'

/** Mounts every operation that has a handler. The others are served by the gateway itself. */
export function mountOperations(app: FastifyInstance, parts: ListenerParts & Parts): void {
  for (const one of operations.values()) if (one.handle) mountOperation(app, parts, one)
}

function mountOperation(app: FastifyInstance, parts: ListenerParts & Parts, operation: Operation): void {
  const { body: bodySchema, bytesMax, depthMax, lines: hasLines, optional, query, route } = operation
  const [method = '', url = ''] = route.split(' ')
  const mount = (scope: FastifyInstance): unknown =>
    scope.route({
      method,
      url,
      exposeHeadRoute: !hasLines,
      ...(takesLines(method, url) ? { bodyLimit: LINE_BODIES_BYTES_MAX } : bytesMax ? { bodyLimit: bytesMax } : {}),
      ...(takesIdempotencyKey(method, url) ? idempotencyHooks(parts.idempotency) : {}),
      handler: async (request, reply) => {
        const call = {
          request,
          reply,
          params: request.params,
          get query() {
            return query && readQuery(query, request.query)
          },
          get body() {
            return bodySchema && readBody(bodySchema, request.body ?? (optional ? {} : undefined), depthMax)
          },
          lines: () => linesOf(request.body, parts.bodyMs),
          audited: audited(parts, request),
        }
        const answered = await operation.handle?.(call as never, parts)
        return answered === undefined || answered === reply ? answered : { schema: SCHEMA, ...answered }
      },
    })
  if (!takesLines(method, url)) return void mount(app)
  void app.register((scope, _options, done) => {
    scope.removeAllContentTypeParsers()
    // Streamed, not parsed.
    scope.addContentTypeParser('*', (_request, payload, parsed) => parsed(null, payload))
    mount(scope)
    done()
  })
}

const audited =
  ({ audit }: ListenerParts, { caller }: FastifyRequest): Call['audited'] =>
  async (auditEvent, work, detailOf = () => auditEvent.detail) => {
    const record = (detail: string | undefined): Promise<void> =>
      audit.record({ ...auditEvent, detail, actor: caller.actor })
    try {
      const reply = await work()
      await record(detailOf(reply))
      return reply
    } catch (error) {
      if (['SWARM_TIMEOUT', 'SWARM_UNCONFIRMED'].includes(asSwarmError(error).code))
        await record(`${auditEvent.detail ? `${auditEvent.detail}; ` : ''}no answer in time: it may have been done`)
      throw error
    }
  }
