import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { line, project } from '../../answer/schemas/index.ts'
import { badInput, isObject, MEMORY_LIMITS } from '../../common/index.ts'
import { type MemoryReplies, questionIdOf, redactedMax } from '../../node/memory/index.ts'
import { type ImportCounts, importedShape, type Line, NDJSON, readBody, sendLines, takeLines } from '../http/index.ts'
import { flag } from '../schemas/index.ts'
import { body, givenOf, present, StoreBody, UNAVAILABLE } from './memory-fields.ts'
import { operation } from './operation.ts'
import type { MemoryPort } from './parts.ts'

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

const EXPORT_PAGE = 100
/** Imported lines processed at once; with 16 a line costs twice as much. */
const AT_ONCE = 64

const IMPORT_RESULTS = { created: 'added', queued: 'added', revised: 'updated', same: 'known', kept: 'kept' } as const

export const memoryTransferOperations = [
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
      // An equal memory is not stored again, so a restore sets its pin.
      if (pinned && restore && is === 'same') await memory.ask({ op: 'pin', questionId, projects, pinned })
      return is
    }
    const stored = running.get(id)?.then(store, store) ?? store()
    running.set(id, stored)
    return IMPORT_RESULTS[await stored.finally(() => running.get(id) === stored && running.delete(id))]
  })
}
