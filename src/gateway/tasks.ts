import type { FastifyReply, FastifyRequest } from 'fastify'
import { covers } from './access/index.ts'
import { asSwarmError, type ErrorCode, iso, SwarmError } from '../common/index.ts'
import type { Answer, RequestMap, Explanation, GuideAnswer, TaskCaller, TaskRequestView } from '../engine/index.ts'
import { idempotencyKeyIn, nextOf, openCursor, openStream, readBody, readId, SCHEMA } from './http.ts'
import type { GatewayParts } from './parts.ts'
import { problemOf } from './problem.ts'
import { budgetedGuide, budgetedView, guideInput, resolveInput } from './questions.ts'
import type { Mount } from './routes.ts'
import { GuideBody, ResolveBody } from './schema.ts'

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

/** Mounts durable requests: accepted at once, and answered whatever happens to their node. */
export function mountTasks(mount: Mount, parts: GatewayParts): void {
  const { ask } = parts
  mount('POST /v1/requests', async ({ body: { deadline_s: deadlineS, input, kind }, reply, request }) => {
    const asker = askerOf(request)
    const name = idempotencyKeyIn(request.headers) ?? null
    const accepted = await ask('post-request', {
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
  })

  mount('GET /v1/requests', async (call) => {
    const { cursor, limit } = call.query
    const [at, id = ''] = openCursor(LIST, cursor)?.split(' ') ?? []
    const before = at === undefined ? null : ([Number(at), id] as const)
    const views = await ask('list-requests', { asker: askerOf(call.request), before, limit })
    const last = views.length === limit ? views.at(-1) : undefined
    return { requests: views.map(requestView), next: nextOf(call, LIST, last ? `${last.at} ${last.id}` : null) }
  })

  mount('GET /v1/requests/:id', async ({ params, reply, request }) => {
    const query = { id: idIn(params.id), asker: askerOf(request), past: null }
    const view = await waitForTask(parts, query, waitIn(request))
    if (view.ended === null) void reply.header('retry-after', RETRY_S)
    return requestView(view)
  })

  mount('DELETE /v1/requests/:id', async ({ params, request }) =>
    requestView(await ask('cancel-request', { id: idIn(params.id), asker: askerOf(request) })),
  )

  mount('GET /v1/requests/:id/stream', async ({ params, reply, request }) => {
    const query = { id: idIn(params.id), asker: askerOf(request) }
    const first = await ask('get-request', { ...query, waitMs: 0, past: null })
    await stream(reply, first, parts, query)
    return undefined
  })
}

/** Returns the request when it has ended, changed since `past`, after `waitMs`, or when the node stops. */
async function waitForTask(
  { ask, clock, load }: GatewayParts,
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
  parts: GatewayParts,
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
