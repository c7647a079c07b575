import { setImmediate } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { badInput, iso, isObject, reach, SwarmError } from '../common/index.ts'
import {
  contentOf,
  type GivenMemory,
  inTurns,
  isStoredByCaller,
  type MemoryReplies,
  type MemoryView,
  questionIdOf,
} from '../memory/index.ts'
import { inbound } from '../safety/index.ts'
import { type ImportCounts, type Line, sendLines, takeLines } from './ndjson.ts'
import type { GatewayParts, MemoryPort } from './parts.ts'
import { defaultVisibility, nextOf, openCursor, readBody } from './http.ts'
import { UnknownQuestion } from './problem.ts'
import type { Call, Mount } from './routes.ts'
import { isQuestionId, type MemoryImportQuery, MemoryLine, type StoreBody } from './schema.ts'

const LIST = '/v1/memories'
const HISTORY_MAX = 100
const EXPORT_PAGE = 100
/** Imported lines processed at once; with 16 a line costs twice as much. */
const AT_ONCE = 64

/** Mounts the memory routes: `/store_response`, `/get_knowledge` and `/v1/memories`. */
export function mountMemories(mount: Mount, { facts, memory }: GatewayParts): void {
  const store = async ({
    body,
    reply,
    request,
  }: Pick<Call<'POST /v1/memories'>, 'body' | 'reply' | 'request'>): Promise<object> => {
    // `/store_response` ignores other parameters, but ignoring these would share the answer.
    if (
      !body.visibility &&
      Object.keys(request.query as object).some((name) => /^(?:visibility|private)$/i.test(name))
    )
      throw badInput('the visibility is not a query parameter', 'Put it into the body: "visibility": "private".')
    const stored = await memory.ask({ op: 'store', memory: await givenOf(memory, request, body, 'api') })
    void reply.header('location', `/v1/memories/${encodeURIComponent(stored.question_id)}`)
    void reply.code(stored.is === 'created' || stored.is === 'revised' ? 201 : stored.is === 'queued' ? 202 : 200)
    return stored
  }
  mount('POST /store_response', store)
  mount('POST /v1/memories', store)

  const historyOf = async (questionId: string, project: string | undefined): Promise<readonly object[]> => {
    const projects = memory.projects(project)
    return allShown((await memory.ask({ op: 'history', questionId, projects, limit: HISTORY_MAX })).memories)
  }
  mount('GET /get_knowledge/:question_id', async ({ params, query: { history, project, rev } }) => {
    const questionId = idIn(params)
    const known = await knowledge(memory, questionId, project, rev)
    return history ? { ...known, history: await historyOf(questionId, project) } : known
  })
  mount('GET /v1/memories/:question_id', ({ params, query }) => knowledge(memory, idIn(params), query.project))
  mount('GET /v1/memories/:question_id/history', async ({ params, query }) => {
    const questionId = idIn(params)
    const memories = await historyOf(questionId, query.project)
    if (memories.length === 0) throw notFound(questionId)
    return { memories }
  })

  mount('GET /v1/memories', async (call) => {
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
  })

  mount('PATCH /v1/memories/:question_id', async ({ body: { project, ...changes }, params }) => {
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
  })
  mount('PUT /v1/memories/:question_id/pin', async ({ body: { pinned }, params, query }) => {
    const questionId = idIn(params)
    const { done } = await memory.ask({ op: 'pin', questionId, projects: memory.projects(query.project), pinned })
    if (!done) throw notFound(questionId)
    return { question_id: questionId, pinned }
  })
  mount('DELETE /v1/memories/:question_id', async ({ audited, params, query }) => {
    const questionId = idIn(params)
    const projects = memory.projects(query.project)
    await audited({ action: 'memory-forgotten', subject: questionId }, async () => {
      if (!(await memory.ask({ op: 'forget', questionId, projects })).done) throw notFound(questionId)
    })
    return { question_id: questionId, forgotten: true }
  })

  mount('GET /v1/memory', async () => ({ memory: await memory.status() }))
  mount('GET /v1/memory/export', async ({ query, reply }) => {
    // Also records the name of this project.
    const projects = memory.projects(query.project)
    if (query.all) return sendLines(reply, exportedWhole(memory, (await facts()).swarm.fingerprint))
    return sendLines(reply, exported(memory, projects))
  })
  mount('POST /v1/memory/import', ({ audited, lines, query, request }) =>
    audited(
      { action: 'memories-imported', subject: 'the memory' },
      async () => imported(memory, request, (await facts()).swarm.fingerprint, query, lines()),
      ({ added, lines: all }) => `${added} new of ${all} lines`,
    ),
  )
}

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
      // An imported memory keeps its age, so without its pin it might expire at once. Earlier releases need this step.
      if (pinned && (is === 'created' || is === 'revised' || (restore && is === 'same')))
        await memory.ask({ op: 'pin', questionId, projects, pinned })
      return is
    }
    const stored = running.get(id)?.then(store, store) ?? store()
    running.set(id, stored)
    return IMPORT_RESULTS[await stored.finally(() => running.get(id) === stored && running.delete(id))]
  })
}

const IMPORT_RESULTS = { created: 'added', queued: 'added', revised: 'updated', same: 'known', kept: 'kept' } as const
