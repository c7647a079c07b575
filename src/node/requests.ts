import type { Answer, GuideAnswer } from '../answer/schemas/index.ts'
import type { GatewayParts } from '../api/gateway/index.ts'
import { remembering, SwarmError } from '../common/index.ts'
import { Scopes } from '../knowledge/items/index.ts'
import type { Projects } from '../privacy/projects/index.ts'
import { withDraft } from './adviser/index.ts'
import type { NodeContext } from './context.ts'
import { type Ask, isChange, isDecision, type Request } from './engine/index.ts'
import { problemOf } from './engine/context/index.ts'
import { memoryFor } from './memory-module.ts'
import { createMemoryNodeChooser } from './memory-node.ts'
import type { Modules } from './modules.ts'
import { ReadAhead } from './read-ahead.ts'
import { type AwaitedFixes, isFailure, withMemory } from './reports/index.ts'
import type { Core } from './start-engine.ts'
import type { Admitted } from './swarm-entry.ts'

/** The user's projects, which are opened after the way of requests because they use it. */
export interface OwnProjects {
  readonly projects: Pick<Projects, 'find' | 'names'>
}

/** Limits of the cache of project keys, in characters of their names. */
const KEYS = { charsMax: 500, totalMax: 200_000 }

/**
 * Returns the way of a request from its operation to the engine, and back. `askAgain` leaves no trace of a question, and
 * never asks the adviser.
 */
export function wayOfRequests(
  context: NodeContext,
  parts: Admitted & Core & Modules & { awaited: AwaitedFixes; own: () => OwnProjects | undefined },
): Pick<GatewayParts, 'ask' | 'askAgain' | 'clones' | 'memory' | 'readErrors'> {
  const { config, remark } = context
  const { adviser, awaited, engine, entry, errors, key, own, sharing, starter, traffic } = parts
  const readAhead = new ReadAhead()
  const scopes = new Scopes(sharing)
  const keysOf = remembering((name) => scopes.keys(name), KEYS)

  async function ask(request: Request): Promise<object> {
    const { input, kind } = request
    // An excluded node would confirm a decision as its own leader, without any effect on the swarm.
    if (entry.exclusion && isDecision(kind))
      throw new SwarmError('SWARM_FORBIDDEN', entry.exclusion, 'Run it on a member, or see `mcp-swarm status`.')
    // Operations count the questions, because one of them may take several requests.
    const reply = await (kind === 'resolve' || kind === 'guide'
      ? answerQuestion(request)
      : traffic.counted(kind, () => answer(request)))
    if (kind === 'resolve') {
      if (isFailure(input, reply as Answer)) errors.count(reply as Answer, input.origin, input)
      awaited.note(input, reply as Answer)
    }
    return entry.exclusion && isChange(kind) ? markedAsUnsent(reply, entry.exclusion) : reply
  }

  async function answer(request: Request): Promise<object> {
    const reply = await readAhead.afterReading(request, () => engine.ask(request.kind, request.input))
    if (request.kind === 'share' || request.kind === 'widen')
      awaited.learned().catch((error: unknown) => remark('warn', String(error)))
    return reply
  }

  function answerQuestion(request: Extract<Request, { kind: 'guide' | 'resolve' }>): Promise<object> {
    const answering = () => answerOrDraft(request) as Promise<Answer | GuideAnswer>
    return remembered ? withMemory(remembered, request.input, answering, (id) => engine.hasValues(id)) : answering()
  }

  async function answerOrDraft(request: Request): Promise<object> {
    const { input, kind } = request
    const reply = await answer(request)
    if (kind !== 'guide' || !adviser) return reply
    return withDraft(adviser, input, reply as GuideAnswer, (text) => remark('warn', text))
  }

  const { memory, remembered } = memoryFor(
    key.self,
    sharing,
    { service: parts.memory, engine, config, memoryNode: createMemoryNodeChooser(engine, context) },
    (item) => starter()?.items.has(item) === true,
    asAsk(answer),
  )
  return {
    ask: asAsk(ask),
    askAgain: asAsk(answer),
    memory,
    readErrors: (input) => readAhead.afterReading({ kind: 'resolve', input }, async () => problemOf(input)),
    clones: {
      keys: () => own()?.projects.names().flatMap(keysOf) ?? [],
      find: (wanted) => own()?.projects.find((name) => keysOf(name).includes(wanted)),
    },
  }
}

const asAsk =
  (answer: (request: Request) => Promise<object>): Ask =>
  (kind, input) =>
    answer({ kind, input } as Request)

interface Noted {
  readonly note?: string | null
  readonly visibility?: string
}

/** Tells the author of a change that the swarm does not accept this node. */
export function markedAsUnsent(reply: Noted, exclusion: string): Noted {
  if (reply.visibility === 'private') return reply
  return { ...reply, note: `not sent to other nodes, because ${exclusion}${reply.note ? `; ${reply.note}` : ''}` }
}
