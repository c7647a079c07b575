import { readBody } from '../http/index.ts'
import type { ValueOf } from '../schemas/index.ts'
import { activityOperations } from './activity.ts'
import { admissionOperations } from './admission.ts'
import { askOperations } from './ask.ts'
import { capturesOperations } from './captures.ts'
import { changesOperations } from './changes.ts'
import { foldersOperations } from './folders.ts'
import { hooksOperations } from './hooks.ts'
import { itemsOperations } from './items.ts'
import { keysOperations } from './keys.ts'
import { memoriesOperations } from './memories.ts'
import { memoryTransferOperations } from './memory-transfer.ts'
import { nodeOperations } from './node.ts'
import type { Needs, Operation, TAGS } from './operation.ts'
import { personalityOperations } from './personality.ts'
import { projectsOperations } from './projects.ts'
import { questionsOperations } from './questions.ts'
import { requestsOperations } from './requests.ts'
import { runsOperations } from './runs.ts'
import { servedOperations } from './served.ts'
import { staleOperations } from './stale.ts'
import { swarmOperations } from './swarm.ts'
import { experimentsOperations } from './experiments.ts'
import { testsOperations } from './tests.ts'
import { transferOperations } from './transfer.ts'
import { trustOperations } from './trust.ts'
import { weekOperations } from './week.ts'

const BY_TAG = {
  knowledge: [
    ...questionsOperations,
    ...askOperations,
    ...changesOperations,
    ...hooksOperations,
    ...runsOperations,
    ...testsOperations,
    ...experimentsOperations,
    ...trustOperations,
    ...itemsOperations,
    ...staleOperations,
    ...weekOperations,
    ...transferOperations,
    ...capturesOperations,
  ],
  requests: requestsOperations,
  personality: personalityOperations,
  memory: [...memoriesOperations, ...memoryTransferOperations],
  swarm: swarmOperations,
  access: [...projectsOperations, ...foldersOperations, ...keysOperations, ...admissionOperations],
  node: [...nodeOperations, ...activityOperations, ...servedOperations],
} satisfies Readonly<Record<keyof typeof TAGS, readonly Operation[]>>

/** Every operation by its route. REST, OpenAPI, MCP and the types of the clients derive from this table. */
export const operations: ReadonlyMap<string, Operation & { readonly tag: string }> = new Map(
  Object.entries(BY_TAG).flatMap(([tag, all]) => all.map((one: Operation) => [one.route, { ...one, tag }] as const)),
)

/** The MCP tools, each with the scope of its operation. */
export const tools = [...operations.values()].flatMap(({ scope, tool }) =>
  tool && scope !== 'open' ? { ...tool, scope } : [],
)

type Declared = (typeof BY_TAG)[keyof typeof BY_TAG][number]
export type RouteName = Declared['route']

/** The answer of a route, for programs that call it. */
export type ReplyOf<Route extends string> = ValueOf<
  NonNullable<Extract<Declared, { readonly route: Route }>['answer']>
>

/** Declarations by path and method. The checks of one request read its declaration ten times. */
const BY_PATH = new Map<string, Map<string, Needs>>()
for (const [name, declared] of operations) {
  const [method = '', url = ''] = name.split(' ')
  BY_PATH.set(url, (BY_PATH.get(url) ?? new Map<string, Needs>()).set(method, declared))
}

/** Returns the declaration of a route by its pattern; an undeclared one needs `admin`. */
export function routeOf(method: string, url: string): Needs {
  const methods = BY_PATH.get(url)
  return methods?.get(method === 'HEAD' ? 'GET' : method) ?? methods?.get('*') ?? { scope: 'admin' }
}

/** Validates a body as its route does, for a command that works without a node. Throws SWARM_BAD_INPUT. */
export function checkBody(route: RouteName, body: unknown): void {
  const schema = operations.get(route)?.body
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
