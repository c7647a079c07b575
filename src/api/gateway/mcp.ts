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
} from '@modelcontextprotocol/server'
import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { briefingOf } from '../../capture/index.ts'
import { asSwarmError, isItemId, joinLines, RecentMap, SwarmError } from '../../common/index.ts'
import { covers } from '../access/index.ts'
import {
  type Cost,
  DETAILS_LOGGED,
  folderOf,
  headerIn,
  type Limits,
  logFault,
  projectIn,
  SESSION_HEADER,
} from '../http/index.ts'
import { type Parts, SpeakAs, suggestedItems, type ToolCall, tools } from '../operations/index.ts'
import { statusView } from '../schemas/index.ts'
import { validateArguments, withoutEmptyParams } from './mcp-arguments.ts'
import { instructionsFor, ITEM_RESOURCE, LIST_TTL_MS, PROMPTS, RESOURCES, SERVER_NAME } from './mcp/index.ts'
import type { GatewayParts, ListenerParts } from './parts.ts'

const MCP_BODY_BYTES_MAX = 20 * 1024 * 1024
const SHOWN_MAX = 10_000
/** Interval for checking the list of tools while a client subscribes to its changes. Milliseconds. */
const TOOLS_CHECK_MS = 1_000
/** Maximum number of completions that clients show. */
const COMPLETIONS_MAX = 100

/**
 * The tools with schemas that validate all their input, and show clients the shorter one of the definition. They are
 * created once: a server is created per request, and building schemas is most of its cost.
 */
const TOOLS = tools.map((tool) => {
  const { definition, input } = tool
  const jsonSchema = { input: () => definition.inputSchema, output: () => definition.inputSchema }
  const validate = (given: unknown) => validateArguments(input, given)
  const inputSchema = { '~standard': { ...input['~standard'], jsonSchema, validate } }
  return { ...tool, inputSchema }
})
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

const mayWrite = ({ caller }: FastifyRequest): boolean => covers(caller.scopes, 'contribute')

/** Creates the server for one request. `seen`: fixes that are already in the context of a session. */
function createServer(
  parts: ListenerParts & Parts,
  request: FastifyRequest,
  seen: RecentMap<string, true>,
): McpServer {
  const { limits, memory, personalities, version } = parts
  const { caller, headers } = request
  const take = meterOf(limits, caller.allowance)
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
  // A caller sees only the tools that it may use. A failure is answered with its code and what to do.
  for (const tool of TOOLS) {
    const { definition, inputSchema, name, needsMemory, scope } = tool
    if (!covers(caller.scopes, scope) || (needsMemory && !memory.isThere())) continue
    server.registerTool(name, { ...definition, inputSchema }, async (input: unknown, context: ServerContext) => {
      try {
        take(scope === 'read' ? 'read' : 'write')
        const call = { agent, project, receipt, request, seen, session, withProgress: progressIn(context) }
        const { structuredContent, text } = await tool.run(input as never, call, parts)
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

/** Interval of progress messages. Milliseconds. */
const PROGRESS_MS = 500

const progressIn =
  ({ mcpReq }: ServerContext): ToolCall['withProgress'] =>
  async (work) => {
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
  { ask, facts, memory, ways }: GatewayParts,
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
        : (briefingOf(await ways.briefing(folder)) ?? 'No two sessions have agreed on a command that works here yet.')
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
