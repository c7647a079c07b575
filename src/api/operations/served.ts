import { z } from 'zod'
import { ids, LiveQuery, text, topics } from '../schemas/index.ts'
import { operation } from './operation.ts'

/** Format of an epoch; this node's own are shorter than the limit. */
const EPOCH = /^[\w-]{1,40}$/
const since = z.strictObject({ epoch: z.string().regex(EPOCH), seq: z.int().min(0) })

/** A message that a WebSocket client may send. */
export const LiveMessage = z
  .strictObject({
    subscribe: topics.optional(),
    unsubscribe: topics.optional(),
    since: since.optional(),
    requests: ids.optional(),
  })
  .refine(({ subscribe, unsubscribe }) => subscribe !== undefined || unsubscribe !== undefined, {
    message: 'one of subscribe and unsubscribe is needed',
  })

const Ready = z.object({
  ready: z.boolean(),
  stage: text,
  reasons: z.array(text).describe('Why it is not ready, or degraded.'),
})

export const servedOperations = [
  operation('GET /v1/live', {
    summary: 'Stream events; also as a WebSocket, see docs/api.md.',
    // Some topics need more: `isForAdmin`.
    scope: 'read',
    query: LiveQuery,
    waits: true,
    takes: ['Last-Event-ID'],
    content: { type: 'text/event-stream', what: 'JSON messages, as long as the client reads them.' },
  }),
  operation('GET /metrics', {
    summary: 'Metrics for Prometheus.',
    scope: 'metrics',
    always: true,
    content: { type: 'text/plain', what: 'Text format 0.0.4.' },
  }),
  operation('GET /livez', {
    summary: 'Liveness: the process answers.',
    scope: 'open',
    always: true,
    answer: z.object({ ok: z.literal(true) }),
  }),
  operation('GET /readyz', {
    summary: 'Readiness: 503 while the node cannot answer questions.',
    scope: 'open',
    always: true,
    answer: Ready,
    statuses: [200, 503],
  }),
  operation('GET /openapi.json', {
    summary: 'This document.',
    scope: 'read',
    answer: z.object({ openapi: text, paths: z.object({}) }),
    takes: ['If-None-Match'],
    gives: ['ETag'],
  }),
  operation('GET /', {
    summary: 'The dashboard.',
    // Only static files; their data needs a session.
    scope: 'open',
    errors: ['SWARM_NOT_FOUND'],
    content: { type: 'text/html', what: 'It shows data once a session was started.' },
  }),
  operation('GET /dashboard/:file', {
    summary: 'A file of the dashboard.',
    scope: 'open',
    params: { file: 'Name of the file.' },
    errors: ['SWARM_NOT_FOUND'],
    content: { type: '*/*', what: 'Scripts and styles.' },
  }),
  operation('GET /docs', {
    summary: 'This document as a web page.',
    // A browser has no key before the page asks for one; the document itself needs it.
    scope: 'open',
    content: { type: 'text/html', what: 'It asks for a key first.' },
  }),
  operation('GET /docs/:file', {
    summary: 'A file of this page.',
    scope: 'open',
    params: { file: 'Name of the file.' },
    errors: ['SWARM_NOT_FOUND'],
    content: { type: '*/*', what: 'Scripts, styles, pictures.' },
  }),
  operation('* /.well-known/*', {
    summary: 'Always 404.',
    // A client that looks for an authorization server must learn that there is none, not that it needs a key.
    scope: 'open',
    unlisted: true,
  }),
  operation('* /mcp', {
    summary: 'MCP over Streamable HTTP; see docs/mcp.md.',
    // The tools have the scopes of their operations.
    scope: 'read',
    reads: true,
    consumes: { type: 'application/json', what: 'JSON-RPC 2.0, as defined by the Model Context Protocol.' },
    content: { type: 'application/json', what: 'JSON-RPC 2.0; or a stream of events.' },
    statuses: [200, 202],
  }),
]
