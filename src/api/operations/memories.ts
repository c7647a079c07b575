import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { count, line, list, project } from '../../answer/schemas/index.ts'
import { badInput, MEMORY_LIMITS, reach, SwarmError } from '../../common/index.ts'
import {
  contentOf,
  inTurns,
  MEMORY_MODES,
  MemoryShape,
  MemoryStatus,
  type MemoryView,
  questionId,
} from '../../node/memory/index.ts'
import { nextOf, openCursor, UnknownQuestion } from '../http/index.ts'
import { cursor, flag, replyShape, time, whole } from '../schemas/index.ts'
import { givenOf, present, responseText, seenBy, shown, StoreBody, tag, tags, UNAVAILABLE } from './memory-fields.ts'
import { forgetTool, recallTool, rememberTool } from './memory-tools.ts'
import { type Call, type Contract, operation } from './operation.ts'
import type { MemoryPort, Parts } from './parts.ts'

/** 200,000 characters may have four times as many bytes. */
const MEMORY = { bytesMax: 2 * 1024 * 1024 } as const

const MemoryQuery = z.strictObject({ project })

const isQuestionId = (text: string): boolean => questionId.safeParse(text).success

const text = z.string()
const memoryShape = {
  ...MemoryShape.shape,
  score: z.number().optional().describe('0 to 1, how well it matches a search.'),
  destructive: z.array(text).optional().describe('Destructive commands in it; missing if there are none.'),
  suspicious: z.array(text).optional().describe('Signs of prompt injection.'),
  created: time,
  updated: time,
}
export const Memory = z.object(memoryShape)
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
const params = { question_id: "The caller's own, or the one given when it was stored." }
const storing = {
  takes: ['Idempotency-Key'],
  answer: Stored,
  statuses: [200, 201, 202],
  gives: ['Location'],
  errors: [...UNAVAILABLE, 'SWARM_OVERLOADED', 'SWARM_TOO_LARGE'],
} as const satisfies Partial<Contract>
const ofOne = { params, errors: ['SWARM_NOT_FOUND', ...UNAVAILABLE] } as const satisfies Partial<Contract>

const LIST = '/v1/memories'
const HISTORY_MAX = 100
const storeMemory = async (
  { body, reply, request }: Call<never, undefined, z.output<typeof StoreBody>>,
  { memory }: Parts,
): Promise<object> => {
  // `/store_response` ignores other parameters, but ignoring these would share the answer.
  if (!body.visibility && Object.keys(request.query as object).some((name) => /^(?:visibility|private)$/i.test(name)))
    throw badInput('the visibility is not a query parameter', 'Put it into the body: "visibility": "private".')
  const stored = await memory.ask({ op: 'store', memory: await givenOf(memory, request, body, 'api') })
  void reply.header('location', `/v1/memories/${encodeURIComponent(stored.question_id)}`)
  void reply.code(stored.is === 'created' || stored.is === 'revised' ? 201 : stored.is === 'queued' ? 202 : 200)
  return stored
}

export const memoriesOperations = [
  operation('POST /store_response', {
    summary: 'Store a question with its answer.',
    scope: 'contribute',
    body: StoreBody,
    ...MEMORY,
    ...storing,
    handle: storeMemory,
  }),
  operation('GET /get_knowledge/:question_id', {
    summary: 'Get the answer to a question; if it is unknown, similar questions.',
    scope: 'read',
    query: z.strictObject({
      rev: whole(1, 1_000_000).optional(),
      history: flag.describe('Include all versions.'),
      project,
    }),
    answer: { ...memoryShape, history: z.array(Memory).optional() },
    ...ofOne,
    handle: async ({ params, query: { history, project, rev } }, { memory }) => {
      const questionId = idIn(params)
      const known = await knowledge(memory, questionId, project, rev)
      return history ? { ...known, history: await historyOf(memory, questionId, project) } : known
    },
  }),
  operation('POST /v1/memories', {
    summary: 'Same as `POST /store_response`.',
    scope: 'contribute',
    body: StoreBody,
    ...MEMORY,
    ...storing,
    tool: rememberTool,
    handle: storeMemory,
  }),
  operation('GET /v1/memories', {
    summary: 'List memories, newest first; with `q`, search them.',
    scope: 'read',
    query: z.strictObject({
      q: line(MEMORY_LIMITS.question).optional().describe('Search text; without it, a list.'),
      mode: z.enum(MEMORY_MODES).default('hybrid'),
      project,
      here: flag.describe('Only of this project.'),
      tag: tag.optional(),
      limit: whole(1, 100).default(20),
      cursor: cursor.optional(),
    }),
    answer: { memories: z.array(Memory), next: text.nullable() },
    gives: ['Link'],
    errors: UNAVAILABLE,
    tool: recallTool,
    handle: async (call, { memory }) => {
      const { cursor, here, limit, mode, project, q, tag } = call.query
      const projects = memory.projects(project)
      const filter = { projects, limit, tag, only: here ? (projects[0] ?? '-') : undefined }
      if (q !== undefined) {
        const { hits } = await memory.ask({ op: 'search', text: q, mode, ...filter })
        return {
          memories: await inTurns(hits, ({ score, ...one }) => ({ ...shown(one), score }), setImmediate),
          next: null,
        }
      }
      const page = await memory.ask({ op: 'list', ...filter, after: openCursor(LIST, cursor) })
      return { memories: await allShown(page.memories), next: nextOf(call, LIST, page.next) }
    },
  }),
  operation('GET /v1/memories/:question_id', {
    summary: 'Get one memory.',
    scope: 'read',
    query: MemoryQuery,
    answer: memoryShape,
    ...ofOne,
    handle: ({ params, query }, { memory }) => knowledge(memory, idIn(params), query.project),
  }),
  operation('GET /v1/memories/:question_id/history', {
    summary: 'List its versions, newest first.',
    scope: 'read',
    query: MemoryQuery,
    answer: { memories: z.array(Memory) },
    ...ofOne,
    handle: async ({ params, query }, { memory }) => {
      const questionId = idIn(params)
      const memories = await historyOf(memory, questionId, query.project)
      if (memories.length === 0) throw notFound(questionId)
      return { memories }
    },
  }),
  operation('PATCH /v1/memories/:question_id', {
    summary: 'Store a new version.',
    scope: 'contribute',
    body: z
      .strictObject({
        response: responseText.optional(),
        context: z.string().max(MEMORY_LIMITS.context).optional(),
        tags: tags.optional(),
        visibility: seenBy.optional(),
        model: z.string().max(MEMORY_LIMITS.model).optional(),
        project,
      })
      .refine((body) => Object.keys(body).some((key) => key !== 'project'), 'there is nothing to change'),
    ...MEMORY,
    answer: Stored,
    ...ofOne,
    errors: [...ofOne.errors, 'SWARM_CONFLICT'],
    takes: ['Idempotency-Key'],
    handle: async ({ body: { project, ...changes }, params }, { memory }) => {
      const projects = memory.projects(project)
      const questionId = idIn(params)
      const { memory: known } = await memory.ask({ op: 'get', questionId, projects })
      if (!known || known.forgotten) throw notFound(questionId, known?.forgotten)
      const { agent, context, model, question, response, tags, tokens, visibility } = known
      if (
        reach(changes.visibility ?? visibility) < reach(visibility) &&
        contentOf({ ...known, ...present(changes) }) === contentOf(known)
      )
        throw new SwarmError(
          'SWARM_CONFLICT',
          `${questionId} has the visibility ${visibility}, which cannot be narrowed`,
          'Forget it, and store it again.',
        )
      const before = present({ question, response, tags, visibility, agent, context, model, tokens })
      return memory.ask({
        op: 'store',
        memory: { ...before, ...present(changes), questionId, projects, source: 'api' },
      })
    },
  }),
  operation('PUT /v1/memories/:question_id/pin', {
    summary: 'Exempt a memory from expiry, or let it expire again.',
    scope: 'contribute',
    query: MemoryQuery,
    body: z.strictObject({ pinned: z.boolean() }),
    answer: { question_id: text, pinned: z.boolean() },
    ...ofOne,
    handle: async ({ body: { pinned }, params, query }, { memory }) => {
      const questionId = idIn(params)
      const { done } = await memory.ask({ op: 'pin', questionId, projects: memory.projects(query.project), pinned })
      if (!done) throw notFound(questionId)
      return { question_id: questionId, pinned }
    },
  }),
  operation('DELETE /v1/memories/:question_id', {
    summary: 'Delete a memory for good; only the fact that it existed is kept.',
    scope: 'contribute',
    query: MemoryQuery,
    answer: { question_id: text, forgotten: z.boolean() },
    ...ofOne,
    tool: forgetTool,
    handle: async ({ audited, params, query }, { memory }) => {
      const questionId = idIn(params)
      const projects = memory.projects(query.project)
      await audited({ action: 'memory-forgotten', subject: questionId }, async () => {
        if (!(await memory.ask({ op: 'forget', questionId, projects })).done) throw notFound(questionId)
      })
      return { question_id: questionId, forgotten: true }
    },
  }),
  operation('GET /v1/memory', {
    summary: "Show the state of this node's memory; null without the module.",
    scope: 'read',
    answer: {
      memory: MemoryStatus.nullable(),
    },
    handle: async (_call, { memory }) => ({ memory: await memory.status() }),
  }),
]

function idIn({ question_id: id }: { readonly question_id: string }): string {
  if (isQuestionId(id)) return id
  throw badInput(
    'a question id is 1 to 128 letters, digits and . _ : @ -',
    'Find the id: mcp-swarm memory search WORDS',
  )
}

async function knowledge(memory: MemoryPort, questionId: string, url?: string, rev?: number): Promise<object> {
  const projects = memory.projects(url)
  const { memory: known, similar } = await memory.ask({ op: 'get', questionId, projects, rev })
  if (!known || known.forgotten)
    throw notFound(rev === undefined ? questionId : `version ${rev} of ${questionId}`, known?.forgotten, similar)
  return shown(known)
}

const notFound = (what: string, wasForgotten = false, similar: UnknownQuestion['similar'] = []): UnknownQuestion =>
  new UnknownQuestion(wasForgotten ? `${what} was forgotten` : `there is no ${what}`, similar)

const allShown = (memories: readonly MemoryView[]): Promise<readonly object[]> =>
  inTurns(memories, shown, setImmediate)

const historyOf = async (
  memory: MemoryPort,
  questionId: string,
  project: string | undefined,
): Promise<readonly object[]> => {
  const projects = memory.projects(project)
  return allShown((await memory.ask({ op: 'history', questionId, projects, limit: HISTORY_MAX })).memories)
}
