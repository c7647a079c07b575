import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { memoriesForAgent } from '../../answer/render/index.ts'
import { line, project } from '../../answer/schemas/index.ts'
import { badInput, firstChars, joinParagraphs, MEMORY_LIMITS, MEMORY_SAME, SwarmError } from '../../common/index.ts'
import { type GivenMemory, type MemoryView, questionId } from '../../node/memory/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { OWNER } from '../http/index.ts'
import { int } from '../schemas/index.ts'
import { placeIn } from './caller-project.ts'
import { givenOf, shown, StoreBody, tag } from './memory-fields.ts'
import type { Parts } from './parts.ts'
import { json, READS, tool, WRITES } from './tool.ts'

/** Input of the tools. */
const RecallInput = z.strictObject({
  query: line(MEMORY_LIMITS.question).optional().describe('What to search for, in plain words.'),
  question_id: questionId.optional().describe('Return this memory in full instead of searching.'),
  tag: tag.optional(),
  limit: int(1, 20).optional().describe('Maximum number of results. Default: 3.'),
  project,
})
const ForgetInput = z.strictObject({ question_id: questionId, project })

/** Memories that `recall` returns by default, and characters of each response when there are several. */
const RECALLED = 3
const SHORT_CHARS = 600

const NOT_ASKED = 'the memory is on another node, which is asked only from a team project'
const NOT_ASKED_BY_SETTING = 'the memory is on another node, and this node has the setting `questions: local`'

/** Returns true if an agent's words would reach another node from outside a team project. With a key they have left already. */
const isOutOfReach = async ({ boundary, memory }: Parts, request: FastifyRequest): Promise<boolean> =>
  request.caller === OWNER && !(await boundary.isTeam(placeIn(request))) && !(await memory.status())

async function requireReach(parts: Parts, request: FastifyRequest): Promise<void> {
  if (await isOutOfReach(parts, request))
    throw new SwarmError(
      'SWARM_NO_NODE',
      NOT_ASKED,
      'See `mcp-swarm project`, or start this node with --with memory.',
    )
}

export const recallTool = tool({
  name: 'recall',
  definition: {
    title: 'Search past questions',
    description: 'Searches questions and responses that `remember` kept.',
    inputSchema: json.object({ query: json.text(), question_id: json.text('Instead of query: the whole response') }),
    annotations: READS,
  },
  input: RecallInput,
  needsMemory: true,
  async run({ limit = RECALLED, query, question_id: questionId, tag, ...given }, { project, request }, parts) {
    const { facts, memory } = parts
    const isLocal = (await facts()).questions === 'local' && !(await memory.status())
    if (isLocal || (await isOutOfReach(parts, request))) {
      const note = isLocal ? NOT_ASKED_BY_SETTING : NOT_ASKED
      return { structuredContent: { memories: [], note }, text: `Nothing was searched: ${note}.` }
    }
    const projects = memory.projects(given.project ?? project)
    if (questionId !== undefined) {
      const { memory: known } = await memory.ask({ op: 'get', questionId, projects })
      const memories = known && !known.forgotten ? [known] : []
      return { structuredContent: { memories: memories.map(shown) }, text: memoriesText(memories, Infinity) }
    }
    if (query === undefined) throw badInput('neither a query nor a question_id is given', 'Give one of them.')
    const { hits } = await memory.ask({ op: 'search', text: query, mode: 'hybrid', projects, limit, tag })
    const memories = hits.map(({ response, score, ...one }) => ({
      ...shown({ ...one, response: firstChars(response, SHORT_CHARS) }),
      ...(response.length > SHORT_CHARS && { cut: true }),
      score,
    }))
    return { structuredContent: { memories }, text: memoriesText(hits, SHORT_CHARS) }
  },
})

export const rememberTool = tool({
  name: 'remember',
  definition: {
    title: 'Keep a question with its response',
    description: 'Keeps a question and its response for `recall`. Secrets are removed.',
    inputSchema: json.object({ question: json.text(), response: json.text() }, ['question', 'response']),
    annotations: WRITES,
  },
  input: StoreBody,
  needsMemory: true,
  async run(given, { project, request }, parts) {
    const { memory } = parts
    await requireReach(parts, request)
    const asked = await givenOf(memory, request, { ...given, project: given.project ?? project }, 'mcp')
    const kept = request.caller === OWNER ? await withinBoundary(parts, request, asked) : asked
    const stored = await memory.ask({ op: 'store', memory: kept })
    const how = stored.is === 'same' ? 'Known already as' : stored.is === 'queued' ? 'Waits to be kept as' : 'Kept as'
    const stays = stored.stays ? ` It stays shared with the ${stored.stays} until it is forgotten.` : ''
    const isWider = given.project !== undefined && given.visibility === undefined && kept.visibility === 'swarm'
    const wider = isWider ? ' The whole swarm sees it; visibility "project" limits a memory to its project.' : ''
    const found = stored.redacted.map(({ count, kind }) => `${count} × ${kind}`).join(', ')
    const redacted = found && ` Redacted: ${found}.`
    return { structuredContent: stored, text: `${how} ${stored.question_id}.${stays || wider}${redacted}` }
  },
})

export const forgetTool = tool({
  name: 'forget',
  definition: {
    title: 'Delete a question with its responses',
    description: 'Deletes all versions of one remembered question.',
    inputSchema: json.object({ question_id: json.text() }, ['question_id']),
    annotations: { ...WRITES, destructiveHint: true },
  },
  input: ForgetInput,
  needsMemory: true,
  async run({ question_id: questionId, ...given }, { project, request }, parts) {
    const { audit, memory } = parts
    await requireReach(parts, request)
    const projects = memory.projects(given.project ?? project)
    const { done } = await memory.ask({ op: 'forget', questionId, projects })
    if (done) await audit.record({ action: 'memory-forgotten', subject: questionId, actor: request.caller.actor })
    const text = done ? `Forgotten: ${questionId}.` : `There is no ${questionId}.`
    return { structuredContent: { question_id: questionId, forgotten: done }, text }
  },
})

/** Returns an agent's memory as others may get it: only from a team project, and without the values of its failures. */
async function withinBoundary(
  { boundary }: Parts,
  request: FastifyRequest,
  memory: GivenMemory,
): Promise<GivenMemory> {
  const place = placeIn(request)
  if (memory.visibility === 'private' || !(await boundary.isTeam(place)))
    return { ...memory, visibility: 'private', inherits: false }
  const { context, question, response } = memory
  const { fields } = await boundary.withoutValues({ question, response, ...(context && { context }) }, place)
  return { ...memory, ...fields }
}

/** Screens and renders memories, each response cut after `charsMax`. */
const memoriesText = (memories: readonly (MemoryView & { readonly score?: number })[], charsMax: number): string =>
  memoriesForAgent(
    memories.map(({ by_guest: isByGuest, context, question, question_id: id, response, score = 1, warning }) => ({
      id,
      isByGuest,
      warning,
      isOther: score < MEMORY_SAME,
      isCut: Math.max(response.length, context?.length ?? 0) > charsMax,
      ...inbound(
        joinParagraphs(
          question,
          firstChars(response, charsMax),
          context && `Context: ${firstChars(context, charsMax)}`,
        ),
      ),
    })),
  )
