import { z } from 'zod'
import { type Answers, choose, type Chosen, isQuestion, PARTS } from '../../answer/index.ts'
import { Answer, Fix, GuideAnswer, project } from '../../answer/schemas/index.ts'
import { ASK_AGENT, asSwarmError, badInput, FIXES_MAX, INPUT_BYTES_MAX } from '../../common/index.ts'
import { occasionOf } from '../../node/personality/index.ts'
import { findDotGit, findProject, findRoot } from '../../repository/index.ts'
import { readStack } from '../../repository/stack/index.ts'
import { isComplaint } from '../../resolve/concepts/index.ts'
import { covers } from '../access/index.ts'
import { OWNER } from '../http/index.ts'
import { int, TEXT, type ValueOf } from '../schemas/index.ts'
import { Memory } from './memories.ts'
import { shown } from './memory-fields.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { type Asking, findGuide, GuideBody, guideInput, resolveError, resolveInput } from './questions.ts'

/* The one question of people, for `mcp-swarm ask` and the dashboard. */

/** Memories from which those to show are chosen. */
const SEARCHED_MAX = 20

export const AskBody = z.strictObject({
  text: z.string().max(INPUT_BYTES_MAX).describe('An error, a goal or a question.'),
  max_fixes: int(1, FIXES_MAX).default(3),
  stack: GuideBody.shape.stack,
  project: project.describe(
    'URL of its Git remote. An admin session that names one of `GET /v1/projects` is answered as in its last used clone.',
  ),
  again: z.boolean().default(false).describe('Refreshes an answer: the question is neither counted nor remembered.'),
})
type AskBody = z.output<typeof AskBody>

export const askOperations = [
  operation('POST /v1/ask', {
    summary: 'Answer an error, a goal or a question, for a person.',
    scope: 'read',
    body: AskBody,
    reads: true,
    ...TEXT,
    answer: {
      verdict: Answer.shape.verdict,
      order: z.array(z.enum(PARTS)).describe('The parts to show. `facts`, `precedent` and `page` are in `guide`.'),
      resolve: Answer,
      guide: GuideAnswer.nullable(),
      memories: z.array(Memory.extend({ band: Fix.shape.band })),
      note: z.string().optional().describe('Why remembered answers are left out.'),
      message: z.string().optional().describe('A sentence in the active personality.'),
    },
    handle: async ({ body: given, request: own }, parts) => {
      const { body, request } = await inClone(parts, own, given)
      const text = body.text.trim()
      const kind = text.includes('\n') || isComplaint(text) ? 'resolve' : 'guide'
      const asker = { by: own.caller.actor, agent: ASK_AGENT, text }
      const answer = await (body.again
        ? answerText({ ...parts, ask: parts.askAgain }, request, body)
        : parts.traffic.counted(kind, () => answerText(parts, request, body), asker))
      return parts.personalities.withMessage(answer, { ...body, agent: ASK_AGENT }, occasionOf(firstOf(answer)))
    },
  }),
]

/** A browser has no folder, so an admin's session asks as the owner would in the project's last used clone. */
async function inClone(
  { projects }: Parts,
  request: Asking,
  body: AskBody,
): Promise<{ readonly request: Asking; readonly body: AskBody }> {
  const { scopes, session } = request.caller
  const isAdmin = session !== undefined && covers(scopes, 'admin')
  const clone = isAdmin ? projects.list().find(({ name }) => name === body.project) : undefined
  if (!clone) return { request, body }
  if (!clone.folder || findDotGit(clone.folder) === undefined)
    throw badInput(
      'this machine has no clone of the project',
      'Ask without a project, or run `mcp-swarm project` in a clone.',
    )
  const folder = findRoot(clone.folder)
  const [project, stack] = await Promise.all([findProject(folder), readStack(folder)])
  return {
    request: { id: request.id, caller: OWNER, headers: { 'mcp-swarm-folder': encodeURIComponent(folder) } },
    body: { ...body, project, stack: stack.length > 0 ? [...stack] : undefined },
  }
}

/** Returns the bodies of `POST /v1/resolve` and, unless the text is a program's output, of `POST /v1/guide`. */
export function questionsIn({ max_fixes, project, stack, text }: AskBody) {
  const [about, goal] = [{ agent: ASK_AGENT, project }, text.trim()]
  return {
    error: { ...about, error: text, max_fixes },
    goal: isQuestion(goal) ? { ...about, goal, stack } : undefined,
  }
}

async function answerText(parts: Parts, request: Asking, body: AskBody): Promise<Chosen> {
  const { error, goal } = questionsIn(body)
  const [resolve, guide, { memories, note }] = await Promise.all([
    resolveError(parts, request, resolveInput(error, 'api')),
    goal ? findGuide(parts, request, guideInput(goal, 'api')) : null,
    recall(parts, goal?.goal, body.project),
  ])
  // The remembered answers to a question are shown whole.
  const answers = { resolve: goal ? { ...resolve, recalled: undefined } : resolve, guide, memories }
  return { ...choose(answers, body.text), ...(note && { note }) }
}

/** Returns remembered answers; none if no memory may be asked, or if it is down or refuses the question. */
async function recall(
  { facts, memory }: Parts,
  text: string | undefined,
  url: string | undefined,
): Promise<Pick<Answers, 'memories'> & { readonly note?: string }> {
  if (text === undefined || ((await facts()).questions === 'local' && !(await memory.status())))
    return { memories: [] }
  try {
    const projects = memory.projects(url)
    const { hits } = await memory.ask({ op: 'search', text, mode: 'hybrid', projects, limit: SEARCHED_MAX })
    return { memories: hits.map(({ score, ...one }) => ({ ...(shown(one) as ValueOf<typeof Memory>), score })) }
  } catch (error) {
    const { code, message } = asSwarmError(error)
    if (code === 'SWARM_MEMORY_DOWN') return { memories: [], note: `remembered answers are left out. ${message}` }
    if (code === 'SWARM_NO_NODE' || code === 'SWARM_BAD_INPUT') return { memories: [] }
    throw error
  }
}

/** Returns what the personality's sentence is about. */
function firstOf({ guide, order: [first], resolve, verdict }: Chosen): Parameters<typeof occasionOf>[0] {
  if (first === 'fixes') return resolve.fixes[0]
  if (first === 'guide' || first === 'guide-title') return guide?.guide
  return { band: verdict === 'known' ? 'known' : 'similar' }
}
