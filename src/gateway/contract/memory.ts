import { z } from 'zod'
import { MemoryShape, MemoryStatus } from '../../memory/index.ts'
import { NDJSON } from '../http.ts'
import { type Contract, type Contracts, count, imported, list, replyShape, returns, time } from './contract.ts'

const text = z.string()
const shape = {
  ...MemoryShape.shape,
  score: z.number().optional().describe('0 to 1, how well it matches a search.'),
  destructive: z.array(text).optional().describe('Destructive commands in it; missing if there are none.'),
  suspicious: z.array(text).optional().describe('Signs of prompt injection.'),
  created: time,
  updated: time,
}
const Memory = z.object(shape)
const Stored = replyShape({
  question_id: text,
  rev: z.int().nullable().describe('Null while it waits to be stored.'),
  is: z.enum(['created', 'revised', 'same', 'queued']),
  duplicate_of: text.nullable().describe('Another question with the same content.'),
  stays: MemoryShape.shape.visibility
    .optional()
    .describe('Visibility that the same text has already, if that is wider than the requested one.'),
  redacted: list({ kind: text, count }),
})
const UNAVAILABLE = ['SWARM_MEMORY_DOWN', 'SWARM_NO_NODE'] as const
const params = { question_id: "The caller's own, or the one given when it was stored." }
const store = {
  takes: ['Idempotency-Key'],
  answer: Stored,
  statuses: [200, 201, 202],
  gives: ['Location'],
  errors: [...UNAVAILABLE, 'SWARM_OVERLOADED', 'SWARM_TOO_LARGE'],
} as const satisfies Partial<Contract>
const one = { params, errors: ['SWARM_NOT_FOUND', ...UNAVAILABLE] } as const satisfies Partial<Contract>

/** Routes for past questions and their answers. */
export const memoryContracts = {
  'POST /store_response': { ...store, summary: 'Store a question with its answer.' },
  'GET /get_knowledge/:question_id': returns(
    'Get the answer to a question; if it is unknown, similar questions.',
    { ...shape, history: z.array(Memory).optional() },
    one,
  ),
  'POST /v1/memories': { ...store, summary: 'Same as `POST /store_response`.' },
  'GET /v1/memories': returns(
    'List memories, newest first; with `q`, search them.',
    { memories: z.array(Memory), next: text.nullable() },
    { gives: ['Link'], errors: UNAVAILABLE },
  ),
  'GET /v1/memories/:question_id': returns('Get one memory.', shape, one),
  'GET /v1/memories/:question_id/history': returns(
    'List its versions, newest first.',
    { memories: z.array(Memory) },
    one,
  ),
  'PATCH /v1/memories/:question_id': returns('Store a new version.', Stored, {
    ...one,
    errors: [...one.errors, 'SWARM_CONFLICT'],
    takes: ['Idempotency-Key'],
  }),
  'PUT /v1/memories/:question_id/pin': returns(
    'Exempt a memory from expiry, or let it expire again.',
    { question_id: text, pinned: z.boolean() },
    one,
  ),
  'DELETE /v1/memories/:question_id': returns(
    'Delete a memory for good; only the fact that it existed is kept.',
    { question_id: text, forgotten: z.boolean() },
    one,
  ),
  'GET /v1/memory': returns("Show the state of this node's memory; null without the module.", {
    memory: MemoryStatus.nullable(),
  }),
  'GET /v1/memory/export': {
    summary: 'Export memories as JSON lines; those of a project only with `project` or `all`.',
    content: { type: NDJSON, what: 'One memory per line.' },
    errors: UNAVAILABLE,
  },
  'POST /v1/memory/import': returns('Import memories from JSON lines; repeating it changes nothing.', imported, {
    body: { type: NDJSON, what: 'One memory per line, with question and response at least.' },
    errors: UNAVAILABLE,
  }),
} as const satisfies Contracts
