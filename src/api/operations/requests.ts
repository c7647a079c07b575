import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import {
  type Answer,
  count,
  type Explanation,
  type GuideAnswer,
  line,
  list,
  type TaskCaller,
} from '../../answer/schemas/index.ts'
import { asSwarmError, type ErrorCode, iso, SwarmError } from '../../common/index.ts'
import type { RequestMap } from '../../node/engine/index.ts'
import type { TaskRequestView } from '../../swarm/requests/index.ts'
import { TASK_KINDS } from '../../swarm/router/tasks/index.ts'
import { covers } from '../access/index.ts'
import {
  idempotencyKeyIn,
  nextOf,
  openCursor,
  openStream,
  problemOf,
  readBody,
  readId,
  SCHEMA,
} from '../http/index.ts'
import { AnswerReply, ExplanationReply, GuideReply, int, replyShape, time, whole } from '../schemas/index.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { budgetedGuide, budgetedView, GuideBody, guideInput, ResolveBody, resolveInput } from './questions.ts'

const node = z.string().describe('Id of a node.')

const requestShape = {
  id: z.string().regex(/^q_[a-z2-7]{20}$/),
  kind: z.enum(TASK_KINDS),
  state: z.enum(['accepted', 'working', 'done', 'failed', 'cancelled']).describe('accepted: it waits to be started.'),
  accepted: time,
  deadline: time,
  ended: time.nullable(),
  owner: node.describe('The node that is responsible for it.'),
  holder: node.nullable().describe('The node that has the second copy.'),
  node: node.nullable().describe('The node that works on it, or answered.'),
  epoch: count.describe('Grows each time another node takes it over.'),
  attempts: count.describe('How often it was started.'),
  copies: z.int().min(1).max(2).describe('Number of disks it is stored on: 1 if there is no other node.'),
  answer: z.union([AnswerReply, GuideReply, ExplanationReply]).optional().describe('Only if it succeeded.'),
  problem: z
    .object({ type: z.string(), title: z.string(), status: z.int(), code: z.string(), detail: z.string() })
    .optional()
    .describe('Only if it failed.'),
}
const TaskRequest = replyShape(requestShape)
const ELSEWHERE = ['SWARM_NOT_FOUND', 'SWARM_NO_NODE'] as const

/** Retry interval: most answers are ready sooner. Seconds. */
const RETRY_S = 1
/** Longest `Prefer: wait`: proxies close silent connections after a minute. Seconds. */
const WAIT_S_MAX = 55
/** Interval of keep-alive messages in a stream. Milliseconds. */
const STREAM_MS = 15_000
/** Longest single wait, so that a waiting caller notices that the node is stopping. Milliseconds. */
const POLL_MS = 1_000
const ID = /^q_[a-z2-7]{20}$/
const LIST = '/v1/requests'

export const requestsOperations = [
  operation('POST /v1/requests', {
    summary: 'Submit a long request; accepted once it is on two disks.',
    scope: 'read',
    body: z.strictObject({
      kind: z.enum(TASK_KINDS).describe('The route that would answer the request directly.'),
      input: z.unknown().describe('The body for that route, up to 320 KiB.'),
      deadline_s: int(1, 86_400).default(3_600).describe('Seconds after which the answer is no longer needed.'),
    }),
    waits: true,
    answer: TaskRequest,
    takes: ['Idempotency-Key', 'Prefer'],
    statuses: [200, 202],
    gives: ['Location', 'Retry-After'],
    errors: ['SWARM_KEY_REUSED', 'SWARM_OVERLOADED', 'SWARM_TOO_LARGE', 'SWARM_NO_NODE'],
    handle: async ({ body: { deadline_s: deadlineS, input, kind }, reply, request }, parts) => {
      const asker = askerOf(request)
      const name = idempotencyKeyIn(request.headers) ?? null
      const accepted = await parts.ask('post-request', {
        ...questionOf(kind, input),
        asker,
        withinMs: deadlineS * 1000,
        name,
      })
      const { id } = accepted
      void reply.header('location', `/v1/requests/${id}`)
      const waitMs = waitIn(request)
      // The request stays accepted even if the wait fails.
      const view =
        waitMs === 0 ? accepted : await waitForTask(parts, { id, asker, past: null }, waitMs).catch(() => accepted)
      if (waitMs === 0 || view.ended === null) void reply.code(202).header('retry-after', RETRY_S)
      return requestView(view)
    },
  }),
  operation('GET /v1/requests', {
    summary: "List the caller's requests, newest first.",
    scope: 'read',
    query: z.strictObject({
      cursor: line(120).optional(),
      limit: whole(1, 100).default(20),
    }),
    answer: { requests: list(requestShape), next: z.string().nullable() },
    gives: ['Link'],
    handle: async (call, { ask }) => {
      const { cursor, limit } = call.query
      const [at, id = ''] = openCursor(LIST, cursor)?.split(' ') ?? []
      const before = at === undefined ? null : ([Number(at), id] as const)
      const views = await ask('list-requests', { asker: askerOf(call.request), before, limit })
      const last = views.length === limit ? views.at(-1) : undefined
      return { requests: views.map(requestView), next: nextOf(call, LIST, last ? `${last.at} ${last.id}` : null) }
    },
  }),
  operation('GET /v1/requests/:id', {
    summary: 'Get the state and the answer of a request.',
    scope: 'read',
    waits: true,
    answer: TaskRequest,
    takes: ['Prefer'],
    errors: ELSEWHERE,
    handle: async ({ params, reply, request }, parts) => {
      const query = { id: idIn(params.id), asker: askerOf(request), past: null }
      const view = await waitForTask(parts, query, waitIn(request))
      if (view.ended === null) void reply.header('retry-after', RETRY_S)
      return requestView(view)
    },
  }),
  operation('DELETE /v1/requests/:id', {
    summary: 'Cancel a request; a finished one is not changed.',
    // A key can cancel only its own requests.
    scope: 'read',
    answer: TaskRequest,
    errors: ELSEWHERE,
    handle: async ({ params, request }, { ask }) =>
      requestView(await ask('cancel-request', { id: idIn(params.id), asker: askerOf(request) })),
  }),
  operation('GET /v1/requests/:id/stream', {
    summary: 'Stream the state of a request until it has ended.',
    scope: 'read',
    waits: true,
    content: { type: 'text/event-stream', what: 'Events named after the state, with the request as JSON.' },
    errors: ELSEWHERE,
    handle: async ({ params, reply, request }, parts) => {
      const query = { id: idIn(params.id), asker: askerOf(request) }
      const first = await parts.ask('get-request', { ...query, waitMs: 0, past: null })
      await stream(reply, first, parts, query)
      return undefined
    },
  }),
]

/** Returns the request when it has ended, changed since `past`, after `waitMs`, or when the node stops. */
async function waitForTask(
  { ask, clock, load }: Parts,
  query: Omit<RequestMap['get-request']['input'], 'waitMs'>,
  waitMs: number,
): Promise<TaskRequestView> {
  const until = clock.now() + waitMs
  for (;;) {
    const left = until - clock.now()
    const view = await ask('get-request', { ...query, waitMs: Math.max(0, Math.min(left, POLL_MS)) })
    const isOther = query.past !== null && (view.epoch !== query.past.epoch || view.step !== query.past.step)
    if (view.ended !== null || isOther || left <= POLL_MS || load.isEnding) return view
  }
}

/** Sends each change until the end, starting with the present state. */
async function stream(
  reply: FastifyReply,
  first: TaskRequestView,
  parts: Parts,
  query: Pick<RequestMap['get-request']['input'], 'id' | 'asker'>,
): Promise<void> {
  const raw = openStream(reply)
  const closed = new Promise<null>((resolve) => raw.once('close', () => resolve(null)))
  const sendEvent = (event: string, data: object): boolean =>
    raw.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`)
  sendEvent(first.state, { schema: SCHEMA, ...requestView(first) })
  let view = first
  try {
    while (view.ended === null && !parts.load.isEnding) {
      const past = { epoch: view.epoch, step: view.step }
      const next = await Promise.race([closed, waitForTask(parts, { ...query, past }, STREAM_MS)])
      if (next === null) return
      view = next
      if (view.epoch !== past.epoch || view.step !== past.step)
        sendEvent(view.state, { schema: SCHEMA, ...requestView(view) })
      else raw.write(': it goes on\n\n')
    }
  } catch (error) {
    sendEvent('error', problemOf(asSwarmError(error)))
  }
  raw.end()
}

/** Other keys cannot see a request; the owner sees all. */
function askerOf({ caller }: FastifyRequest): TaskCaller {
  return { key: caller.keyId ?? 'owner', all: covers(caller.scopes, 'admin') }
}

function questionOf(kind: Posted['kind'], input: unknown): Pick<Posted, 'kind' | 'input' | 'tokens'> {
  if (kind === 'guide') {
    const read = readBody(GuideBody, input, undefined, ['input'])
    return { kind, input: guideInput(read, 'api'), tokens: read.max_tokens ?? null }
  }
  const read = readBody(ResolveBody, input, undefined, ['input'])
  return { kind, input: resolveInput(read, 'api'), tokens: read.max_tokens ?? null }
}
type Posted = RequestMap['post-request']['input']

/** Lists each field explicitly, because a task has fields that clients must not see. */
const requestView = ({ answer, id, kind, problem, state, tokens, ...task }: TaskRequestView): object => ({
  id,
  kind,
  state,
  accepted: iso(task.at),
  deadline: iso(task.until),
  ended: iso(task.ended),
  owner: task.owner,
  holder: task.holder,
  node: task.node,
  epoch: task.epoch,
  attempts: task.attempts,
  copies: task.copies,
  ...(answer === null ? {} : { answer: answerView(kind, answer, tokens ?? Infinity) }),
  ...(problem === null
    ? {}
    : { problem: problemOf(new SwarmError(problem.code as ErrorCode, problem.why, problem.next)) }),
})

function answerView(kind: TaskRequestView['kind'], answer: unknown, tokensMax: number): object {
  if (kind === 'explain') return { schema: SCHEMA, ...(answer as Explanation) }
  return kind === 'guide'
    ? budgetedGuide(answer as GuideAnswer, tokensMax)
    : budgetedView(answer as Answer, tokensMax)
}

const idIn = (id: string): string =>
  readId(
    id,
    (text): text is string => ID.test(text),
    'a request',
    'q_ and 20 letters or digits; POST /v1/requests gives them',
  )

/** Reads `Prefer: wait=10`, in milliseconds, up to the limit. */
function waitIn({ headers: { prefer } }: FastifyRequest): number {
  const seconds = /(?:^|[,;\s])wait\s*=\s*"?(\d{1,6})"?\s*(?:$|[,;])/i.exec(String(prefer))?.[1]
  return Math.min(Number(seconds ?? 0), WAIT_S_MAX) * 1000
}
