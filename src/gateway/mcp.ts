import { Readable } from 'node:stream'
import { text as streamText } from 'node:stream/consumers'
import {
  completable,
  createMcpHandler,
  InMemoryServerEventBus,
  McpServer,
  ProtocolError,
  ProtocolErrorCode,
  ResourceNotFoundError,
  ResourceTemplate,
  type ServerContext,
  type StandardSchemaWithJSON,
} from '@modelcontextprotocol/server'
import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import {
  asSwarmError,
  badInput,
  CAUTION,
  firstChars,
  isItemId,
  joinLines,
  joinParagraphs,
  MEMORY_SAME,
  RecentMap,
  SwarmError,
  tokenBound,
} from '../common/index.ts'
import {
  type Answer,
  ANSWER_TOKENS,
  conditionsShown,
  type Fix,
  GUIDE_TOKENS,
  guideWithinBudget,
  proseOf,
  ShareBody,
  withinBudget,
} from '../engine/index.ts'
import type { GivenMemory, MemoryView } from '../memory/index.ts'
import {
  budgetedGuide,
  budgetedView,
  findGuide,
  ForgetInput,
  givenOf,
  GuideBody,
  guideInput,
  OutcomeBody,
  outcomeInput,
  type Parts,
  placeIn,
  RecallInput,
  reportOutcome,
  ResolveBody,
  resolveError,
  resolveInput,
  shareItem,
  shown,
  SpeakAs,
  statusView,
  StoreBody,
  suggestedItems,
} from '../operations/index.ts'
import { occasionOf } from '../personality/index.ts'
import {
  answerForAgent,
  guideForAgent,
  itemForAgent,
  memoriesForAgent,
  repeatForAgent,
  reportedForAgent,
  sharedForAgent,
} from '../render/index.ts'
import { inbound } from '../safety/index.ts'
import { covers } from './access/index.ts'
import {
  type Cost,
  DETAILS_LOGGED,
  folderOf,
  headerIn,
  type Limits,
  logFault,
  OWNER,
  projectIn,
  SESSION_HEADER,
} from './http/index.ts'
import { validateArguments, withoutEmptyParams } from './mcp-arguments.ts'
import {
  instructionsFor,
  ITEM_RESOURCE,
  LIST_TTL_MS,
  MEMORY_TOOLS,
  PROMPTS,
  RESOURCES,
  SERVER_NAME,
  type ToolDefinition,
  TOOLS,
} from './mcp/index.ts'
import { type ToolName, toolScopes } from './mount.ts'
import type { GatewayParts, ListenerParts } from './parts.ts'

const MCP_BODY_BYTES_MAX = 20 * 1024 * 1024
/** Token budget for an answer that the session has seen; commands and receipt are never trimmed. */
const AGAIN_TOKENS = 50
/** Budget for three possible matches as JSON, by the upper bound `tokenBound`; that is under 400 real tokens. */
const POSSIBLE_TOKENS = 500
const SHOWN_MAX = 10_000
/** Interval for checking the list of tools while a client subscribes to its changes. Milliseconds. */
const TOOLS_CHECK_MS = 1_000
/** Memories that `recall` returns by default, and characters of each response when there are several. */
const RECALLED = 3
const SHORT_CHARS = 600
/** Maximum number of completions that clients show. */
const COMPLETIONS_MAX = 100

const DEFINITIONS = { ...TOOLS, ...MEMORY_TOOLS }
const INPUTS = {
  resolve_error: ResolveBody,
  guide_feature: GuideBody,
  report_outcome: OutcomeBody,
  share_knowledge: ShareBody.omit({ source: true }),
  recall: RecallInput,
  remember: StoreBody,
  forget: ForgetInput,
} as const satisfies Readonly<Record<ToolName, z.ZodType>>
/**
 * These schemas validate the input; clients see the shorter ones of the definitions. Created once: a server is created per
 * request, and building schemas is most of its cost.
 */
const SCHEMAS = Object.fromEntries(
  Object.entries(INPUTS).map(([name, schema]) => {
    const { inputSchema } = DEFINITIONS[name as ToolName]
    const jsonSchema = { input: () => inputSchema, output: () => inputSchema }
    const validate = (given: unknown) => validateArguments(schema, given)
    return [name, { '~standard': { ...schema['~standard'], jsonSchema, validate } }]
  }),
) as unknown as Readonly<Record<ToolName, StandardSchemaWithJSON>>
const errorArguments = z.object({ error: z.string().min(1).describe(PROMPTS.fix_error.argument.description) })

/** Serves MCP over Streamable HTTP, for clients of 2026-07-28 and of the older versions with a handshake. */
export function createMcp(parts: ListenerParts & Parts) {
  const seen = new RecentMap<string, true>(SHOWN_MAX)
  const bus = new ToolChanges(parts.memory.isThere)
  const handler = createMcpHandler(
    ({ authInfo }) =>
      parts.mcpServer?.(bus) ?? createServer(parts, authInfo?.extra?.['request'] as FastifyRequest, seen),
    {
      bus,
      maxRequestBodySize: MCP_BODY_BYTES_MAX,
      onerror: (error) => parts.log('warn', `mcp: ${error.message}`),
    },
  )
  return {
    async handle(request: FastifyRequest): Promise<Response> {
      const { actor, scopes } = request.caller
      const authInfo = { token: '', clientId: actor, scopes: [...scopes], extra: { request } }
      // The SDK would answer a body that timed out as invalid JSON.
      let failure: unknown
      request.raw.once('error', (error) => (failure = error))
      const response = await handler.fetch(await webRequest(request), { authInfo })
      if (failure instanceof SwarmError) throw failure
      return response
    },
    close: () => handler.close(),
  }
}

/** Notifies subscribers when the memory tools appear or disappear with the nodes that have the module. */
class ToolChanges extends InMemoryServerEventBus {
  readonly #isThere: () => boolean
  #wasThere = false
  #timer: NodeJS.Timeout | undefined

  constructor(isThere: () => boolean) {
    super()
    this.#isThere = isThere
  }

  override subscribe(listener: Parameters<InMemoryServerEventBus['subscribe']>[0]): () => void {
    const leave = super.subscribe(listener)
    if (this.#timer === undefined) {
      this.#wasThere = this.#isThere()
      this.#timer = setInterval(() => this.#check(), TOOLS_CHECK_MS).unref()
    }
    return () => {
      leave()
      if (this.listenerCount > 0) return
      clearInterval(this.#timer)
      this.#timer = undefined
    }
  }

  #check(): void {
    const isThere = this.#isThere()
    if (isThere === this.#wasThere) return
    this.#wasThere = isThere
    this.publish({ kind: 'tools_list_changed' })
  }
}

/**
 * Counts a tool like the same call over REST; the auth hooks have already counted one read. The returned function throws
 * SWARM_RATE_LIMITED.
 */
function meterOf(limits: Limits, allowance: string | null): (cost: Cost) => void {
  let isPaid = true
  return (cost) => {
    const refusal = (cost === 'read' && isPaid) || allowance === null ? undefined : limits.call(allowance, cost)
    isPaid = false
    if (refusal) throw refusal
  }
}

const mayWrite = ({ caller }: FastifyRequest): boolean => covers(caller.scopes, toolScopes.report_outcome)

type ToolInput<Name extends ToolName> = z.output<(typeof INPUTS)[Name]>
interface ToolReply {
  readonly structuredContent: object
  readonly text: string
}

/** Creates the server for one request. `seen`: fixes that are already in the context of a session. */
function createServer(
  parts: ListenerParts & Parts,
  request: FastifyRequest,
  seen: RecentMap<string, true>,
): McpServer {
  const { ask, audit, limits, memory, personalities, version } = parts
  const { caller, headers } = request
  const take = meterOf(limits, caller.allowance)
  // The bridge names its project, session and client. A tool's own `project` argument takes precedence.
  const project = projectIn(headers)
  const session = headerIn(headers, 'mcp-swarm-session', /^[\w-]{8,64}$/)
  // Chooses the personality; models do not send the argument `agent`, which is not declared.
  const agent = headerIn(headers, 'mcp-swarm-agent', /^[ -~]{1,100}$/)
  const server = new McpServer(
    { name: SERVER_NAME, version },
    // Another key may have other tools.
    {
      instructions: instructionsFor(mayWrite(request)),
      cacheHints: { 'tools/list': { ttlMs: LIST_TTL_MS, cacheScope: 'private' } },
    },
  )
  // With a receipt, the text of an answer says to call report_outcome.
  const receipt = mayWrite(request) ? {} : { receipt: null }
  /** Adds a tool if the caller may use it. A failure is answered with its code and what to do. */
  const offer = <Name extends ToolName>(
    name: Name,
    work: (input: ToolInput<Name>, context: ServerContext) => Promise<ToolReply>,
  ): void => {
    if (!covers(caller.scopes, toolScopes[name])) return
    const definition: ToolDefinition = DEFINITIONS[name]
    const inputSchema: StandardSchemaWithJSON = SCHEMAS[name]
    server.registerTool(name, { ...definition, inputSchema }, async (input: unknown, context: ServerContext) => {
      try {
        take(toolScopes[name] === 'read' ? 'read' : 'write')
        const { structuredContent, text } = await work(input as ToolInput<Name>, context)
        return { content: [{ type: 'text' as const, text }], structuredContent: { ...structuredContent } }
      } catch (thrown) {
        const error = asSwarmError(thrown)
        const isInternal = error.code === 'SWARM_INTERNAL'
        if (isInternal) logFault(parts, { method: 'tool', url: name }, error.cause ?? error.why)
        const text = joinLines(`${error.code}: ${isInternal ? DETAILS_LOGGED : error.message}`, error.next)
        return { content: [{ type: 'text' as const, text }], isError: true }
      }
    })
  }

  offer('resolve_error', async (given, context) => {
    // An agent in a sandbox cannot use the command line for this.
    const id = typeof given.error === 'string' ? given.error.trim() : ''
    if (isItemId(id)) {
      const item = await ask('get', id)
      const advice = item.newer ? {} : { solution: item.solution, text: proseOf(item) }
      const text = itemForAgent(item, { ...conditionsShown(item), ...advice })
      return { structuredContent: { ...item, error: undefined }, text }
    }
    const asked = { ...given, project: given.project ?? project }
    const answer = await withProgress(context, resolveError(parts, request, resolveInput(asked, 'mcp')))
    // Only known fixes are shortened: the short form has no place for a doubt or a warning.
    const fixes = answer.fixes.filter(({ band }) => band === 'known')
    const places = session === undefined ? [] : fixes.map(({ from, id }) => `${session} ${id} ${from.at}`)
    // The short form refers to the item by its id, which would give the original instead of an adapted fix.
    // Several fixes without commands would all look the same.
    const isPlain = ({ adapted, differs, doubt, pitfall, solution, text }: Fix): boolean =>
      !pitfall &&
      !adapted &&
      !doubt &&
      differs.length === 0 &&
      (solution?.commands?.length
        ? ![solution.action, text].some((one) => CAUTION.test(one ?? ''))
        : fixes.length === 1)
    const mayShorten = given.max_tokens === undefined && fixes.every(isPlain)
    const isAgain = mayShorten && places.length > 0 && places.every((place) => seen.get(place))
    for (const place of places) seen.set(place, true)
    const tokensMax = given.max_tokens ?? (isAgain ? AGAIN_TOKENS : ANSWER_TOKENS)
    const tokens = personalities.budget(tokensMax)
    const written = (one: Answer): string => answerForAgent({ ...one, ...receipt }, tokens)
    const text = isAgain
      ? repeatForAgent({ ...answer, ...receipt, fixes })
      : written(withinBudget(answer, tokens, (one) => tokenBound(written(one))))
    const needsMore = answer.verdict === 'possible' && given.max_tokens === undefined
    return {
      structuredContent: budgetedView(answer, needsMore ? POSSIBLE_TOKENS : tokensMax),
      text: await personalities.prefixed(text, { agent, ...asked }, occasionOf(answer.fixes[0]), tokensMax),
    }
  })
  offer('guide_feature', async (given, context) => {
    const asked = { ...given, project: given.project ?? project }
    const answer = await withProgress(context, findGuide(parts, request, guideInput(asked, 'mcp')))
    const tokensMax = given.max_tokens ?? GUIDE_TOKENS
    const shown = guideWithinBudget(answer, personalities.budget(tokensMax), (one) => tokenBound(guideForAgent(one)))
    return {
      // JSON takes more tokens than text. Cut to the same default, it would lose the pitfalls.
      structuredContent: budgetedGuide(given.max_tokens === undefined ? shown : answer, given.max_tokens),
      text: await personalities.prefixed(
        guideForAgent({ ...shown, ...receipt }),
        { agent, ...asked },
        occasionOf(answer.guide),
        tokensMax,
      ),
    }
  })
  offer('report_outcome', async (given) => {
    const reported = await reportOutcome(parts, request, outcomeInput(given, caller), false)
    const text = await personalities.prefixed(
      reportedForAgent(reported),
      { agent: given.agent ?? agent, project },
      'done',
    )
    return { structuredContent: reported, text }
  })
  offer('share_knowledge', async (input) => {
    const given = { project, ...input, source: 'agent' as const }
    const shared = await shareItem(parts, request, given)
    // Agents name a project and expect it to limit who sees the item.
    const isWider = input.project !== undefined && input.visibility === undefined && shared.visibility === 'swarm'
    const text = `${sharedForAgent(shared)}${isWider ? ' The whole swarm sees it; visibility "project" limits an item to its project.' : ''}`
    return { structuredContent: shared, text: await personalities.prefixed(text, { agent, ...given }, 'done') }
  })
  // The memory tools exist only while a node with that module is reachable.
  if (memory.isThere()) {
    offer('recall', async ({ limit = RECALLED, query, question_id: questionId, tag, ...given }) => {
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
    })
    offer('remember', async (given) => {
      const asked = await givenOf(memory, request, { ...given, project: given.project ?? project }, 'mcp')
      const kept = caller === OWNER ? await withinBoundary(parts, request, asked) : asked
      const stored = await memory.ask({ op: 'store', memory: kept })
      const how =
        stored.is === 'same' ? 'Known already as' : stored.is === 'queued' ? 'Waits to be kept as' : 'Kept as'
      const stays = stored.stays ? ` It stays shared with the ${stored.stays} until it is forgotten.` : ''
      const isWider = given.project !== undefined && given.visibility === undefined && kept.visibility === 'swarm'
      const wider = isWider ? ' The whole swarm sees it; visibility "project" limits a memory to its project.' : ''
      const found = stored.redacted.map(({ count, kind }) => `${count} × ${kind}`).join(', ')
      const redacted = found && ` Redacted: ${found}.`
      return { structuredContent: stored, text: `${how} ${stored.question_id}.${stays || wider}${redacted}` }
    })
    offer('forget', async ({ question_id: questionId, ...given }) => {
      const projects = memory.projects(given.project ?? project)
      const { done } = await memory.ask({ op: 'forget', questionId, projects })
      if (done) await audit.record({ action: 'memory-forgotten', subject: questionId, actor: caller.actor })
      const text = done ? `Forgotten: ${questionId}.` : `There is no ${questionId}.`
      return { structuredContent: { question_id: questionId, forgotten: done }, text }
    })
  }
  offerContext(server, parts, request, () => take('read'))
  if (personalities.isOn)
    server.registerPrompt(
      'speak_as',
      {
        title: 'Use one of the personalities of this network',
        description: 'How to word your answers: the personality chosen for this project or agent, or one by name.',
        argsSchema: SpeakAs,
      },
      async ({ name, ...given }) => {
        take('read')
        const prompt = await personalities.prompt({ agent, ...given, project }, name).catch((error: unknown) => {
          const { code, message: why } = asSwarmError(error)
          throw code === 'SWARM_NOT_FOUND' ? new ProtocolError(ProtocolErrorCode.InvalidParams, why) : error
        })
        return message(prompt)
      },
    )
  return server
}

/** Returns an agent's memory as others may get it: only from a team project, and without the values of its failures. */
async function withinBoundary(
  { boundary }: GatewayParts,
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

/** Interval of progress messages. Milliseconds. */
const PROGRESS_MS = 500

/** Reports progress to a client that asked for it, while other nodes are asked. */
async function withProgress<Reply>({ mcpReq }: ServerContext, work: Promise<Reply>): Promise<Reply> {
  const progressToken = mcpReq._meta?.progressToken
  if (progressToken === undefined) return work
  let progress = 0
  const timer = setInterval(() => {
    progress += 1
    const params = { progressToken, progress, message: 'Looking on other nodes' }
    // Stops once the client has disconnected.
    mcpReq.notify({ method: 'notifications/progress', params }).catch(() => clearInterval(timer))
  }, PROGRESS_MS)
  return work.finally(() => clearInterval(timer))
}

/** Adds resources, prompts and their completions. */
function offerContext(
  server: McpServer,
  { ask, capture, facts, memory }: GatewayParts,
  request: FastifyRequest,
  take: () => void,
): void {
  const completions = async (start: string, field: 'id' | 'title', kind?: 'guide'): Promise<string[]> => {
    const found: string[] = []
    for await (const item of suggestedItems(ask, { kind }, memory.projects(projectIn(request.headers))))
      if (item[field].toLowerCase().startsWith(start.toLowerCase()) && found.push(item[field]) === COMPLETIONS_MAX)
        break
    return found
  }
  const guides = (start: string): Promise<string[]> => completions(start, 'title', 'guide')
  const ids = (start: string): Promise<string[]> => completions(start, 'id')

  server.registerResource('status', RESOURCES.status.uri, described(RESOURCES.status), async (uri) => {
    take()
    return contents(uri, RESOURCES.status.mimeType, JSON.stringify(statusView(await facts())))
  })
  server.registerResource('briefing', RESOURCES.briefing.uri, described(RESOURCES.briefing), async (uri) => {
    take()
    const folder = folderOf(request)
    const text =
      folder === undefined
        ? "The briefing needs the project's folder, which only `mcp-swarm mcp` sends."
        : ((await capture.briefing(folder)) ?? 'No fix for a failed command has been recorded in this project yet.')
    return contents(uri, RESOURCES.briefing.mimeType, text)
  })
  const template = new ResourceTemplate(ITEM_RESOURCE.uriTemplate, { list: undefined, complete: { id: ids } })
  server.registerResource('item', template, described(ITEM_RESOURCE), async (uri, { id }) => {
    take()
    if (typeof id !== 'string' || !isItemId(id)) throw new ResourceNotFoundError(uri.href)
    const item = await ask('get', id).catch((error: unknown) => {
      const { code, message } = asSwarmError(error)
      throw code === 'SWARM_NOT_FOUND' ? new ResourceNotFoundError(uri.href, message) : error
    })
    return contents(uri, ITEM_RESOURCE.mimeType, JSON.stringify(item))
  })

  server.registerPrompt('fix_error', { ...PROMPTS.fix_error, argsSchema: errorArguments }, ({ error }) =>
    message(PROMPTS.fix_error.text(error, mayWrite(request))),
  )
  const goal = completable(z.string().min(1).describe(PROMPTS.plan_feature.argument.description), guides)
  server.registerPrompt('plan_feature', { ...PROMPTS.plan_feature, argsSchema: z.object({ goal }) }, (given) =>
    message(PROMPTS.plan_feature.text(given.goal)),
  )
}

const described = ({ description, mimeType, title }: Record<'description' | 'mimeType' | 'title', string>) => ({
  description,
  title,
  mimeType,
})
const contents = (uri: URL, mimeType: string, text: string) => ({ contents: [{ uri: uri.href, mimeType, text }] })
const message = (text: string) => ({
  messages: [{ role: 'user' as const, content: { type: 'text' as const, text } }],
})

/** Credential headers, which are not passed on: only the auth hooks need them. */
const SECRET_HEADERS: ReadonlySet<string> = new Set(['authorization', 'x-api-key', 'cookie', SESSION_HEADER])

/** Converts to a web platform request; a disconnected client aborts the work. */
async function webRequest(request: FastifyRequest): Promise<Request> {
  const gone = new AbortController()
  request.raw.once('close', () => {
    if (!request.raw.complete) gone.abort()
  })
  const headers = new Headers()
  for (const [name, value] of Object.entries(request.headers))
    if (value !== undefined && !SECRET_HEADERS.has(name))
      headers.set(name, Array.isArray(value) ? value.join(', ') : value)
  // The SDK requires both media types by name, so it would refuse `Accept: */*`, which curl sends.
  if ((headers.get('accept') ?? '*/*').includes('*/*')) headers.set('accept', 'application/json, text/event-stream')
  const hasBody = request.method !== 'GET' && request.method !== 'HEAD'
  return new Request(`http://${request.headers.host ?? 'localhost'}${request.url}`, {
    method: request.method,
    headers,
    signal: gone.signal,
    ...(hasBody ? { body: await bodyOf(request), duplex: 'half' } : {}),
  })
}

/** Size up to which a message may be one without parameters. Bytes. */
const SMALL_BYTES_MAX = 1024

/** Returns a small message as text, corrected for the SDK. Others are streamed, so that the SDK limits their size. */
async function bodyOf({ headers, raw }: FastifyRequest): Promise<ReadableStream | string> {
  if (!(Number(headers['content-length']) <= SMALL_BYTES_MAX)) return Readable.toWeb(raw) as ReadableStream
  // The body of a client that has gone counts as empty.
  return withoutEmptyParams(await streamText(raw).catch(() => ''))
}
