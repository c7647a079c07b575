import type { FastifyInstance } from 'fastify'
import { OWNER } from '../http/index.ts'
import { metricsText } from './metrics.ts'
import type { GatewayParts } from './parts.ts'

/** Stages in which /readyz returns 503. */
const UNREADY: ReadonlySet<string> = new Set(['initializing', 'draining', 'stopped'])

/** Mounts the routes for supervisors and Prometheus. */
export function mountProbes(app: FastifyInstance, { facts }: GatewayParts): void {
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
}
