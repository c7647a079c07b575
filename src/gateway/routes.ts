import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { Scope } from './access/index.ts'
import { asSwarmError, type AuditEvent, ITEM_DEPTH_MAX } from '../common/index.ts'
import { Personality } from '../personality/index.ts'
import { LINE_BODIES_BYTES_MAX, type Line, linesOf } from './ndjson.ts'
import type { ListenerParts } from './parts.ts'
import { readBody, readQuery, SCHEMA } from './http.ts'
import { idempotencyHooks } from './idempotency.ts'
import * as input from './schema.ts'

/** `open`: no key is needed. */
export type RequiredScope = Scope | 'open'

/** Scope, input and limits of a route. */
interface RouteInput {
  readonly scope: RequiredScope
  /** Query parameters. Without this, any parameter is an error, like an unknown field. */
  readonly query?: z.ZodObject
  readonly body?: z.ZodType
  /** The body may be missing. */
  readonly optional?: true
  /** Greatest size of the body; 1 MiB by default. */
  readonly bytesMax?: number
  /** Greatest nesting of the body. */
  readonly depthMax?: number
  /** Changes nothing, and costs as much as a GET. */
  readonly reads?: true
  /** Mostly waits, and may last long. */
  readonly waits?: true
  /** Takes or returns lines of JSON, which are streamed. */
  readonly lines?: true
  /** Answered under any load, because it reports the load. */
  readonly always?: true
}

/** 8 MiB of terminal text, its JSON escapes, and the rest of the object. */
const TEXT = { bytesMax: 20 * 1024 * 1024 } as const
const ITEM = { ...TEXT, depthMax: ITEM_DEPTH_MAX } as const
/** 200,000 characters may have four times as many bytes. */
const MEMORY = { bytesMax: 2 * 1024 * 1024 } as const

/**
 * Every route; a test compares them with the mounted ones. `contract/` has their answers. A GET counts as a read,
 * everything else as a write, unless `reads` is set.
 */
export const routes = {
  'GET /livez': { scope: 'open', always: true },
  'GET /readyz': { scope: 'open', always: true },
  // A client that looks for an authorization server must learn that there is none, not that it needs a key.
  '* /.well-known/*': { scope: 'open' },
  'POST /v1/session': { scope: 'open', body: input.SessionBody },
  // A browser has no key before the page asks for one; the document itself needs it.
  'GET /docs': { scope: 'open' },
  // Only static files; their data needs a session.
  'GET /': { scope: 'open' },
  'GET /dashboard/:file': { scope: 'open' },
  'GET /docs/:file': { scope: 'open' },
  'GET /openapi.json': { scope: 'read' },
  'GET /metrics': { scope: 'metrics', always: true },
  'GET /v1/status': { scope: 'read', always: true },
  'GET /v1/config': { scope: 'admin' },
  'GET /v1/config/file': { scope: 'admin' },
  'PUT /v1/config/file': { scope: 'admin', body: input.SettingsFileBody },
  'GET /v1/nodes': { scope: 'read' },
  // Some topics need more: `isForAdmin`.
  'GET /v1/live': { scope: 'read', query: input.LiveQuery, waits: true },
  'POST /v1/live/tickets': { scope: 'read', reads: true },
  'GET /v1/jobs': { scope: 'read' },
  'GET /v1/leader': { scope: 'read' },
  'GET /v1/settings': { scope: 'read' },
  'GET /v1/settings/:key': { scope: 'read', query: input.SettingQuery },
  'GET /v1/items': { scope: 'read', query: input.ItemsQuery },
  'GET /v1/items/:id': { scope: 'read' },
  'GET /v1/items/:id/versions': { scope: 'read' },
  'GET /v1/items/:id/versions/:version': { scope: 'read' },
  'GET /v1/items/:id/diff': { scope: 'read', query: input.DiffQuery },
  'GET /v1/conflicts': { scope: 'read', query: input.ConflictsQuery },
  // Exporting private items needs `admin`.
  'GET /v1/knowledge': { scope: 'read', query: input.ExportQuery, waits: true, lines: true },
  // Any number of writes in one call.
  'POST /v1/knowledge': { scope: 'admin', query: input.ImportQuery, waits: true, lines: true },
  'GET /v1/specialisations': { scope: 'read' },
  'GET /v1/events': { scope: 'read', query: input.EventsQuery },
  'GET /v1/activity': { scope: 'read', query: input.ActivityQuery },
  'GET /v1/report': { scope: 'read', query: input.ReportQuery },
  'POST /v1/resolve': { scope: 'read', body: input.ResolveBody, reads: true, ...TEXT },
  'POST /v1/guide': { scope: 'read', body: input.GuideBody, reads: true },
  'POST /v1/explain': { scope: 'read', body: input.ResolveBody, reads: true, ...TEXT },
  'POST /v1/compare': { scope: 'read', body: input.CompareBody, reads: true },
  'POST /v1/forecast': { scope: 'read', body: input.ForecastBody, reads: true },
  'POST /v1/hooks': { scope: 'read', query: input.HookQuery, body: input.HookBody, reads: true, ...TEXT },
  'GET /get_personality': { scope: 'read', query: input.PersonalityQuery },
  'GET /v1/personalities': { scope: 'read' },
  'GET /v1/personalities/:name': { scope: 'read' },
  'GET /v1/personalities/:name/versions': { scope: 'read' },
  'GET /v1/voices': { scope: 'read', query: input.PersonalitiesQuery },
  // Affects all agents of the swarm: the owner decides.
  'POST /v1/personalities': { scope: 'admin', body: Personality },
  'PUT /v1/personalities/:name': { scope: 'admin', body: Personality },
  'DELETE /v1/personalities/:name': { scope: 'admin' },
  'PUT /v1/voices': { scope: 'admin', body: input.PersonalityBody },
  'POST /v1/requests': { scope: 'read', body: input.RequestBody, waits: true },
  'GET /v1/requests': { scope: 'read', query: input.RequestsQuery },
  'GET /v1/requests/:id': { scope: 'read', waits: true },
  // A key can cancel only its own requests.
  'DELETE /v1/requests/:id': { scope: 'read' },
  'GET /v1/requests/:id/stream': { scope: 'read', waits: true },
  // The tools have scopes of their own: `toolScopes`.
  '* /mcp': { scope: 'read', reads: true },
  'GET /v1/session': { scope: 'read' },
  'DELETE /v1/session': { scope: 'read' },
  'POST /v1/items': { scope: 'contribute', body: input.ShareBody, ...ITEM },
  // Adds a version; earlier ones stay.
  'PATCH /v1/items/:id': { scope: 'contribute', query: input.WritingQuery, body: input.PatchBody, ...ITEM },
  'POST /v1/items/:id/restore': { scope: 'contribute', query: input.WritingQuery, body: input.VersionBody },
  'POST /v1/items/:id/merge': { scope: 'contribute', query: input.WritingQuery, body: input.MergeBody, ...ITEM },
  'POST /v1/items/:id/dismiss': { scope: 'contribute', query: input.WritingQuery, body: input.VersionBody },
  // Deletes for everyone: the owner decides, not an agent.
  'DELETE /v1/items/:id': { scope: 'admin', query: input.WritingQuery },
  'POST /v1/items/:id/erase': { scope: 'admin', query: input.WritingQuery, body: input.EraseBody, optional: true },
  // Publishes a private or project item: the owner decides, not an agent.
  'POST /v1/items/:id/publish': { scope: 'admin', body: input.WidenBody, optional: true },
  'POST /v1/outcomes': { scope: 'contribute', query: input.OutcomeQuery, body: input.OutcomeBody },
  'POST /v1/session/tickets': { scope: 'admin' },
  'GET /v1/purges': { scope: 'admin' },
  'POST /v1/purges': { scope: 'admin', body: input.PurgeBody },
  'GET /v1/purges/:id': { scope: 'admin' },
  'DELETE /v1/purges/:id': { scope: 'admin' },
  'GET /v1/blocks': { scope: 'admin' },
  'POST /v1/blocks': { scope: 'admin', body: input.BlockBody },
  'GET /v1/review': { scope: 'admin' },
  'POST /v1/review/:id': { scope: 'admin', body: input.ReviewBody },
  // Names of projects and folders are the owner's.
  'GET /v1/projects': { scope: 'admin' },
  'GET /v1/project': { scope: 'admin', query: input.ProjectQuery },
  'PUT /v1/project': { scope: 'admin', body: input.ProjectBody },
  'GET /v1/projects/exposed': { scope: 'admin' },
  'POST /v1/projects/withdraw': { scope: 'admin', waits: true },
  'GET /v1/folders': { scope: 'admin' },
  'POST /v1/folders': { scope: 'admin', body: input.FolderBody },
  'POST /v1/folders/:name/confirm': { scope: 'admin' },
  'DELETE /v1/folders/:name': { scope: 'admin' },
  'GET /v1/keys': { scope: 'admin' },
  'POST /v1/keys': { scope: 'admin', body: input.NewKeyBody },
  'POST /v1/keys/:id/rotate': { scope: 'admin', body: input.RotateBody, optional: true },
  'DELETE /v1/keys/:id': { scope: 'admin' },
  'GET /v1/audit': { scope: 'admin', query: input.AuditQuery },
  'GET /v1/logs': { scope: 'admin', query: input.LogQuery },
  'POST /v1/leader/step-down': { scope: 'admin', body: input.StepDownBody, optional: true },
  'PUT /v1/settings/:key': { scope: 'admin', body: input.SettingBody },
  'DELETE /v1/settings/:key': { scope: 'admin' },
  'DELETE /v1/nodes/:node': { scope: 'admin' },
  'PUT /v1/nodes/:node/drain': { scope: 'admin', body: input.DrainBody },
  'GET /v1/recover': { scope: 'admin' },
  'POST /v1/recover': { scope: 'admin' },
  'POST /v1/leave': { scope: 'admin' },
  'GET /v1/newcomers': { scope: 'admin' },
  'POST /v1/newcomers/:name/approve': { scope: 'admin', body: input.ApproveBody, optional: true },
  'POST /v1/newcomers/:name/ignore': { scope: 'admin' },
  'POST /v1/newcomers/:name/block': { scope: 'admin' },
  'POST /v1/tokens': { scope: 'admin', body: input.TokenBody, optional: true },
  'PUT /v1/nodes/:node/guest': { scope: 'admin', body: input.GuestBody },
  'POST /v1/nodes/:node/revoke': { scope: 'admin', body: input.RevokeBody, optional: true },
  'POST /v1/rekey': { scope: 'admin', body: input.RekeyBody, optional: true },
  'POST /store_response': { scope: 'contribute', body: input.StoreBody, ...MEMORY },
  'GET /get_knowledge/:question_id': { scope: 'read', query: input.GetKnowledgeQuery },
  'POST /v1/memories': { scope: 'contribute', body: input.StoreBody, ...MEMORY },
  'GET /v1/memories': { scope: 'read', query: input.MemoriesQuery },
  'GET /v1/memories/:question_id': { scope: 'read', query: input.MemoryQuery },
  'GET /v1/memories/:question_id/history': { scope: 'read', query: input.MemoryQuery },
  'PATCH /v1/memories/:question_id': { scope: 'contribute', body: input.MemoryPatch, ...MEMORY },
  'PUT /v1/memories/:question_id/pin': { scope: 'contribute', query: input.MemoryQuery, body: input.PinBody },
  'DELETE /v1/memories/:question_id': { scope: 'contribute', query: input.MemoryQuery },
  'GET /v1/memory': { scope: 'read' },
  'GET /v1/memory/export': { scope: 'admin', query: input.MemoryExportQuery, waits: true, lines: true },
  'POST /v1/memory/import': { scope: 'admin', query: input.MemoryImportQuery, waits: true, lines: true },
  'POST /v1/backups': { scope: 'admin', body: input.BackupBody, optional: true },
  'POST /v1/restore': { scope: 'admin', body: input.RestoreBody },
} as const satisfies Readonly<Record<string, RouteInput>>

export type RouteName = keyof typeof routes

/** A caller sees only the tools that it may use. */
export const toolScopes = {
  resolve_error: 'read',
  guide_feature: 'read',
  report_outcome: 'contribute',
  share_knowledge: 'contribute',
  recall: 'read',
  remember: 'contribute',
  forget: 'contribute',
} as const satisfies Readonly<Record<string, Scope>>

export type ToolName = keyof typeof toolScopes

/** Declarations by path and method. The checks of one request read its declaration ten times. */
const BY_PATH = new Map<string, Map<string, RouteInput>>()
for (const [name, declared] of Object.entries(routes)) {
  const [method = '', url = ''] = name.split(' ')
  BY_PATH.set(url, (BY_PATH.get(url) ?? new Map<string, RouteInput>()).set(method, declared))
}

/** Returns the declaration of a route by its pattern; an undeclared one needs `admin`. */
export function routeOf(method: string, url: string): RouteInput {
  const methods = BY_PATH.get(url)
  return methods?.get(method === 'HEAD' ? 'GET' : method) ?? methods?.get('*') ?? { scope: 'admin' }
}

/** Validates a body as its route does, for a command that works without a node. Throws SWARM_BAD_INPUT. */
export function checkBody(route: RouteName, body: unknown): void {
  const { body: schema }: RouteInput = routes[route]
  if (schema) readBody(schema, body)
}

export const costOf = (method: string, url: string): 'read' | 'write' =>
  ['GET', 'HEAD', 'OPTIONS'].includes(method) || routeOf(method, url).reads ? 'read' : 'write'

/** True for a streamed body of lines, which may take any time. */
export const takesLines = (method: string, url: string): boolean =>
  method === 'POST' && routeOf(method, url).lines === true

/**
 * Returns true if `idempotency.ts` handles the route's `Idempotency-Key`. It does not for anonymous routes, for imports, or
 * for durable requests, which store their own keys on disk.
 */
export const takesIdempotencyKey = (method: string, url: string): boolean =>
  (url.startsWith('/v1/') || url === '/store_response') &&
  costOf(method, url) === 'write' &&
  routeOf(method, url).scope !== 'open' &&
  !takesLines(method, url) &&
  url !== '/v1/requests'

type InputOf<Route extends RouteName, Part extends 'body' | 'query'> =
  (typeof routes)[Route] extends Readonly<Record<Part, infer Schema extends z.ZodType>> ? z.output<Schema> : undefined
type ParamOf<Path extends string> = Path extends `${string}:${infer Name}/${infer Rest}`
  ? Name | ParamOf<Rest>
  : Path extends `${string}:${infer Name}`
    ? Name
    : never

/** A request as a handler sees it. `query` and `body` are validated on access. */
export interface Call<Route extends RouteName> {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  readonly params: Readonly<Record<ParamOf<Route>, string>>
  readonly query: InputOf<Route, 'query'>
  readonly body: InputOf<Route, 'body'>
  /** The lines of the body. Throws SWARM_EMPTY_INPUT. */
  lines(): AsyncGenerator<Line>
  /** Runs `work`, and records it in the audit log with the caller, also when its result is uncertain. */
  audited<Reply>(
    auditEvent: Omit<AuditEvent, 'actor'>,
    work: () => Promise<Reply>,
    detailOf?: (reply: Reply) => string | undefined,
  ): Promise<Reply>
}

/** Mounts a route. Its answer is the returned object with `schema`, or what was sent through `reply`. */
export type Mount = <Route extends RouteName>(
  route: Route,
  answer: (call: Call<Route>) => object | undefined | Promise<object | undefined>,
) => void

export const mounting =
  (app: FastifyInstance, parts: ListenerParts): Mount =>
  (route, answer) => {
    const { body: bodySchema, bytesMax, depthMax, lines: hasLines, optional, query } = routes[route] as RouteInput
    const [method = '', url = ''] = route.split(' ')
    const mount = (scope: FastifyInstance): unknown =>
      scope.route({
        method,
        url,
        exposeHeadRoute: !hasLines,
        ...(takesLines(method, url) ? { bodyLimit: LINE_BODIES_BYTES_MAX } : bytesMax ? { bodyLimit: bytesMax } : {}),
        ...(takesIdempotencyKey(method, url) ? idempotencyHooks(parts.idempotency) : {}),
        handler: async (request, reply) => {
          const call = {
            request,
            reply,
            params: request.params,
            get query() {
              return query && readQuery(query, request.query)
            },
            get body() {
              return bodySchema && readBody(bodySchema, request.body ?? (optional ? {} : undefined), depthMax)
            },
            lines: () => linesOf(request.body, parts.bodyMs),
            audited: audited(parts, request),
          }
          const answered = await answer(call as Parameters<typeof answer>[0])
          return answered === undefined || answered === reply ? answered : { schema: SCHEMA, ...answered }
        },
      })
    if (!takesLines(method, url)) return void mount(app)
    void app.register((scope, _options, done) => {
      scope.removeAllContentTypeParsers()
      // Streamed, not parsed.
      scope.addContentTypeParser('*', (_request, payload, parsed) => parsed(null, payload))
      mount(scope)
      done()
    })
  }

const audited =
  ({ audit }: ListenerParts, { caller }: FastifyRequest): Call<RouteName>['audited'] =>
  async (auditEvent, work, detailOf = () => auditEvent.detail) => {
    const record = (detail: string | undefined): Promise<void> =>
      audit.record({ ...auditEvent, detail, actor: caller.actor })
    try {
      const reply = await work()
      await record(detailOf(reply))
      return reply
    } catch (error) {
      if (['SWARM_TIMEOUT', 'SWARM_UNCONFIRMED'].includes(asSwarmError(error).code))
        await record(`${auditEvent.detail ? `${auditEvent.detail}; ` : ''}no answer in time: it may have been done`)
      throw error
    }
  }
