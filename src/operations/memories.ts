import { setImmediate } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { badInput, iso, isObject, MEMORY_LIMITS, reach, SwarmError, VISIBILITIES } from '../common/index.ts'
import { count, list } from '../engine/answers/index.ts'
import {
  defaultVisibility,
  type ImportCounts,
  importedShape,
  type Line,
  NDJSON,
  nextOf,
  openCursor,
  readBody,
  sendLines,
  takeLines,
  UnknownQuestion,
} from '../gateway/http/index.ts'
import {
  contentOf,
  type GivenMemory,
  inTurns,
  isStoredByCaller,
  MEMORY_MODES,
  type MemoryReplies,
  MemoryShape,
  MemoryStatus,
  type MemoryView,
  questionId,
  questionIdOf,
  redactedMax,
} from '../memory/index.ts'
import { inbound } from '../safety/index.ts'
import { cursor, flag, int, line, project, whole } from './fields.ts'
import { type Call, type Contract, operation } from './operation.ts'
import type { MemoryPort, Parts } from './parts.ts'
import { replyShape, time } from './shapes.ts'

/** 200,000 characters may have four times as many bytes. */
const MEMORY = { bytesMax: 2 * 1024 * 1024 } as const

const tag = line(MEMORY_LIMITS.tag)
const tags = z.array(tag).max(MEMORY_LIMITS.tags)
const responseText = line(MEMORY_LIMITS.response)
const seenBy = z
  .enum(VISIBILITIES)
  .describe('Who can see it: only this node, questions from the same project, or everyone.')

/** Body of `POST /store_response` and `POST /v1/memories`. */
export const StoreBody = z.strictObject({
  question_id: questionId.optional().describe("Your own id. Default: made from the question's words."),
  question: line(MEMORY_LIMITS.question),
  response: responseText,
  context: z.string().max(MEMORY_LIMITS.context).optional(),
  tags: tags.optional(),
  project,
  visibility: seenBy.optional(),
  model: z.string().max(MEMORY_LIMITS.model).optional().describe('Model that gave the answer.'),
  tokens: int(0, 100_000_000).optional(),
  agent: z.string().trim().max(100).optional(),
})

const MemoryQuery = z.strictObject({ project })

const MemoryImportQuery = z.strictObject({
  project,
  restore: flag.describe('Replace newer and deleted memories too.'),
})

/** Fields read from an exported line; the others are computed again. */
export const MemoryLine = z.object({
  ...StoreBody.omit({ project: true }).shape,
  question: z.string().trim().min(1).check(redactedMax(MEMORY_LIMITS.question)),
  response: z.string().trim().min(1).check(redactedMax(MEMORY_LIMITS.response)),
  context: z.string().check(redactedMax(MEMORY_LIMITS.context)).optional(),
  tags: z
    .array(z.string().trim().check(redactedMax(MEMORY_LIMITS.tag)))
    .max(MEMORY_LIMITS.tags)
    .optional(),
  model: z.string().check(redactedMax(MEMORY_LIMITS.model)).optional(),
  agent: z.string().trim().check(redactedMax(100)).optional(),
  project_name: project,
  /** For a project whose name is unknown. The key is valid in this `swarm` only. */
  project_key: line(MEMORY_LIMITS.project).optional(),
  swarm: z.unknown().optional(),
  source: z.unknown().optional(),
  pinned: z.boolean().optional(),
  updated: z.iso.datetime({ offset: true }).optional(),
})

/** Input of the tools. */
export const RecallInput = z.strictObject({
  query: line(MEMORY_LIMITS.question).optional().describe('What to search for, in plain words.'),
  question_id: questionId.optional().describe('Return this memory in full instead of searching.'),
  tag: tag.optional(),
  limit: int(1, 20).optional().describe('Maximum number of results. Default: 3.'),
  project,
})
export const ForgetInput = z.strictObject({ question_id: questionId, project })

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
const Memory = z.object(memoryShape)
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
const EXPORT_PAGE = 100
/** Imported lines processed at once; with 16 a line costs twice as much. */
const AT_ONCE = 64

const IMPORT_RESULTS = { created: 'added', queued: 'added', revised: 'updated', same: 'known', kept: 'kept' } as const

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
  operation('GET /v1/memory/export', {
    summary: 'Export memories as JSON lines; those of a project only with `project` or `all`.',
    scope: 'admin',
    query: z.strictObject({
      project,
      all: flag.describe('Those of all projects, each with the name of its project.'),
    }),
    waits: true,
    lines: true,
    content: { type: NDJSON, what: 'One memory per line.' },
    errors: UNAVAILABLE,
    handle: async ({ query, reply }, { facts, memory }) => {
      // Also records the name of this project.
      const projects = memory.projects(query.project)
      if (query.all) return sendLines(reply, exportedWhole(memory, (await facts()).swarm.fingerprint))
      return sendLines(reply, exported(memory, projects))
    },
  }),
  operation('POST /v1/memory/import', {
    summary: 'Import memories from JSON lines; repeating it changes nothing.',
    scope: 'admin',
    query: MemoryImportQuery,
    waits: true,
    lines: true,
    answer: importedShape,
    consumes: { type: NDJSON, what: 'One memory per line, with question and response at least.' },
    errors: UNAVAILABLE,
    handle: ({ audited, lines, query, request }, { facts, memory }) =>
      audited(
        { action: 'memories-imported', subject: 'the memory' },
        async () => imported(memory, request, (await facts()).swarm.fingerprint, query, lines()),
        ({ added, lines: all }) => `${added} new of ${all} lines`,
      ),
  }),
]

function idIn({ question_id: id }: { readonly question_id: string }): string {
  if (isQuestionId(id)) return id
  throw badInput(
    'a question id is 1 to 128 letters, digits and . _ : @ -',
    'Find the id: mcp-swarm memory search WORDS',
  )
}

/** Converts a caller's input to a memory; the tool `remember` uses it too. */
export async function givenOf(
  memory: MemoryPort,
  request: FastifyRequest,
  { project, question_id: questionId, visibility, ...fields }: z.output<typeof StoreBody>,
  source: GivenMemory['source'],
  projects = memory.projects(project),
): Promise<GivenMemory> {
  const visible = visibility ?? (await visibilityNow(memory, questionId ?? questionIdOf(fields.question), projects))
  const byDefault = visible ?? defaultVisibility(request, memory.visibility)
  // If the default is `project` but the caller has no project, the memory stays private.
  const usual = byDefault === 'project' && projects.length === 0 ? 'private' : byDefault
  return {
    ...fields,
    ...(questionId === undefined ? {} : { questionId }),
    projects,
    visibility: visible ?? usual,
    inherits: visibility === undefined,
    source,
  }
}

/** Returns the visibility that a new answer inherits: that of the earlier one, if a caller stored it. */
async function visibilityNow(
  memory: MemoryPort,
  questionId: string,
  projects: string[],
): Promise<GivenMemory['visibility'] | undefined> {
  try {
    // Uses `history`, because `get` searches for similar questions when there is none.
    const [known] = (await memory.ask({ op: 'history', questionId, projects, limit: 1 })).memories
    return known && isStoredByCaller(known) ? known.visibility : undefined
  } catch {
    // The store cannot be reached: the memory is queued, and inherits when it is stored.
    return undefined
  }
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

/** Converts a memory for readers: cleaned, with warnings. */
export function shown(memory: MemoryView): object {
  const { context, question, response, tags } = memory
  const { destructive, suspicious, value } = inbound({ context, question, response, tags })
  return {
    ...body({ ...memory, ...value }),
    ...(destructive.length > 0 ? { destructive } : {}),
    ...(suspicious.length > 0 ? { suspicious } : {}),
  }
}

const allShown = (memories: readonly MemoryView[]): Promise<readonly object[]> =>
  inTurns(memories, shown, setImmediate)

/** Formats times as in all answers. */
const body = ({ created, updated, ...memory }: MemoryView): object => ({
  ...memory,
  created: iso(created),
  updated: iso(updated),
})

/** Removes fields that are null or undefined. */
const present = <Of extends object>(fields: Of): { [Key in keyof Of]: NonNullable<Of[Key]> } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => (value ?? null) !== null)) as {
    [Key in keyof Of]: NonNullable<Of[Key]>
  }

type Listed = MemoryReplies['list']['memories'][number]

/** Exports all projects, oldest first, so that an import gives the versions of a question the same order. */
async function* exportedWhole(memory: MemoryPort, swarm: string): AsyncGenerator<readonly object[]> {
  const names = new Map(memory.projectNames().flatMap((name) => memory.projects(name).map((key) => [key, name])))
  const lineOf = ({ project: key, ...one }: Listed): object => {
    const name = key && names.get(key)
    return { ...body(one), project_name: name ?? null, ...(key && !name ? { project_key: key, swarm } : {}) }
  }
  /** The project of each private answer so far. */
  const privates = new Map<string, Listed['project']>()
  for await (const page of pagesOf(memory, { projects: [...names.keys()], forExport: true })) {
    const all: Listed[] = []
    for (const one of page) {
      const { project, question_id: questionId, updated } = one
      all.push(one)
      if (one.visibility === 'private') privates.set(questionId, project)
      else if (privates.has(questionId)) {
        // An import makes all lines one node's, so a private answer stays the present one only if it comes last.
        const { memory: own } = await memory.ask({ op: 'get', questionId, projects: project ? [project] : [] })
        if (own?.visibility === 'private' && !own.forgotten)
          all.push({ ...own, project: privates.get(questionId), updated: updated + 1 })
      }
    }
    yield all.map(lineOf)
  }
}

async function* exported(memory: MemoryPort, projects: string[]): AsyncGenerator<readonly object[]> {
  for await (const page of pagesOf(memory, { projects })) yield page.map(body)
}

async function* pagesOf(
  memory: MemoryPort,
  filter: { readonly projects: string[]; readonly forExport?: boolean },
): AsyncGenerator<readonly Listed[]> {
  let after: string | undefined
  do {
    const page: MemoryReplies['list'] = await memory.ask({ op: 'list', ...filter, limit: EXPORT_PAGE, after })
    yield page.memories
    after = page.next ?? undefined
  } while (after !== undefined)
}

/** Stores several lines concurrently, so that they share a sync. Lines for the same question keep their order. */
function imported(
  memory: MemoryPort,
  request: FastifyRequest,
  swarm: string,
  { project, restore }: z.output<typeof MemoryImportQuery>,
  lines: AsyncGenerator<Line>,
): Promise<ImportCounts> {
  const running = new Map<string, Promise<unknown>>()
  let hasOwnMemory: Promise<boolean> | undefined
  return takeLines(lines, AT_ONCE, async (value) => {
    // An export contains null for unknown values.
    const fields = readBody(MemoryLine, isObject(value) ? present(value) : value)
    // Unknown fields of a line are ignored, but a line that is marked as private must not be shared.
    if (isObject(value) && String(value['private']) === 'true') fields.visibility = 'private'
    const { pinned, project_key: key, project_name: name, source, swarm: from, updated, ...line } = fields
    const unnamed = name === undefined && key !== undefined
    if (unnamed && from !== swarm && line.visibility === 'project')
      throw badInput(
        'its project is known only in another swarm: join that one, or set project_name to the git remote',
      )
    const url = isObject(value) && 'project_name' in value ? name : project
    const projects = unnamed && from === swarm ? [key] : memory.projects(url)
    const id = line.question_id ?? questionIdOf(line.question)
    const store = async (): Promise<MemoryReplies['store']['is']> => {
      // An answer that a node remembered automatically stays one, so that it hides no answer of a user.
      const given = await givenOf(
        memory,
        request,
        line,
        source === 'request' && !restore ? source : 'import',
        projects,
      )
      if (given.visibility === 'private' && !(await (hasOwnMemory ??= memory.status().then(Boolean))))
        throw badInput('it is private, and this node has no memory of its own: start it with --with memory')
      const answered = updated === undefined ? null : Date.parse(updated)
      const { is, question_id: questionId } = await memory.ask({
        op: 'store',
        memory: { ...given, ...(pinned && { pinned }), ...(!restore && { answered }) },
      })
      // An imported memory keeps its age, so without its pin it might expire at once.
      if (pinned && (is === 'created' || is === 'revised' || (restore && is === 'same')))
        await memory.ask({ op: 'pin', questionId, projects, pinned })
      return is
    }
    const stored = running.get(id)?.then(store, store) ?? store()
    running.set(id, stored)
    return IMPORT_RESULTS[await stored.finally(() => running.get(id) === stored && running.delete(id))]
  })
}

const historyOf = async (
  memory: MemoryPort,
  questionId: string,
  project: string | undefined,
): Promise<readonly object[]> => {
  const projects = memory.projects(project)
  return allShown((await memory.ask({ op: 'history', questionId, projects, limit: HISTORY_MAX })).memories)
}
