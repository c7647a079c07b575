import { z } from 'zod'
import { Evidence, Fix, ItemTrust, Solution } from '../../answer/schemas/index.ts'
import { type ErrorCode, errorTable } from '../../common/index.ts'
import {
  type AnswerHeader,
  type Contract,
  type Operation,
  operations,
  Report,
  type RequestHeader,
  TAGS,
  takesIdempotencyKey,
} from '../operations/index.ts'
import { NAMED, Problem, replyShape } from '../schemas/index.ts'

/* Generates OpenAPI 3.1 from the operations. Shared schemas, parameters and refusals are written once. */

type Json = Readonly<Record<string, unknown>>

const ref = (kind: string, name: string): Json => ({ $ref: `#/components/${kind}/${name}` })

/** Names an operation for generated clients: `POST /v1/items/:id/restore` is `postItemsIdRestore`. */
export const operationIdOf = (route: string): string => {
  const [method = '', path = ''] = route.split(' ')
  const words = path.replace(/^\/v1/, '').split(/[^A-Za-z0-9]+/)
  return method.toLowerCase() + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')
}

const PARAMS: Readonly<Record<string, string>> = {
  id: 'Its id.',
  version: 'A version: 16 digits of 0-9 and a-f.',
  key: 'Name of a setting.',
  node: 'Name, id, or first letters of the id of a node.',
  name: 'Name, id or four words of a machine that asks to join.',
}

const REQUEST_HEADERS: Readonly<Record<RequestHeader, string>> = {
  'If-Match': 'Fail with 409 if the current version is another one.',
  'If-None-Match': 'Answer 304 without a body if nothing has changed since.',
  'Idempotency-Key': 'Makes repeated requests count once: up to 60 letters, digits and . _ : -',
  Prefer: '`wait=N`: wait up to N seconds for the result.',
  'Last-Event-ID': 'Continue after this entry.',
}
const ANSWER_HEADERS: Readonly<Record<AnswerHeader, string>> = {
  ETag: 'What `If-Match` and `If-None-Match` take.',
  Location: 'Address of the result.',
  Link: 'The next page, as `rel="next"`.',
  'Retry-After': 'Seconds after which to ask again.',
}

const REPEATED = ['SWARM_IN_PROGRESS', 'SWARM_KEY_REUSED', 'SWARM_CONFLICT'] as const

/** Returns the refusals that any route of this kind can answer with. */
function refusalsOf({ consumes, errors = [], route, scope, ...declared }: Operation): readonly ErrorCode[] {
  const [method = '', path = ''] = route.split(' ')
  const body = declared.body ?? consumes
  return [
    'SWARM_BAD_INPUT',
    ...(body === undefined
      ? []
      : (['SWARM_BAD_JSON', 'SWARM_EMPTY_INPUT', 'SWARM_TOO_LARGE', 'SWARM_MEDIA_TYPE'] as const)),
    ...(scope === 'open' ? [] : (['SWARM_UNAUTHORIZED', 'SWARM_RATE_LIMITED'] as const)),
    'SWARM_FORBIDDEN',
    ...(path.includes(':') ? (['SWARM_NOT_FOUND'] as const) : []),
    ...errors,
    ...(takesIdempotencyKey(method, path) ? REPEATED : []),
    ...(body === undefined ? [] : (['SWARM_SLOW_SENDER'] as const)),
    'SWARM_OVERLOADED',
    'SWARM_STOPPING',
    'SWARM_TIMEOUT',
    'SWARM_INTERNAL',
  ]
}

/** Removes patterns and limits that a format already implies. */
function readable({ jsonSchema }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  if (jsonSchema.format === 'date-time' || jsonSchema.format === 'date') delete jsonSchema.pattern
  if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum
  if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum
}

/** Collects schemas by name. */
class Schemas {
  readonly #registry = z.registry<{ id: string }>()

  add(name: string, schema: z.ZodType): Json {
    const known = this.#registry.get(schema)
    if (!known) this.#registry.add(schema, { id: name })
    return ref('schemas', known?.id ?? name)
  }

  get json(): Json {
    const { schemas } = z.toJSONSchema(this.#registry, {
      io: 'input',
      unrepresentable: 'any',
      uri: (id) => `#/components/schemas/${id}`,
      override: readable,
    })
    return Object.fromEntries(
      Object.entries(schemas).map(([name, { $id: _id, $schema: _schema, ...schema }]) => [name, schema]),
    )
  }
}

/** Returns the document. Repeated calls give the same text. */
export function openapi(version: string): Json {
  const schemas = new Schemas()
  for (const [name, schema] of Object.entries({ ...NAMED, Evidence, Fix, ItemTrust, Solution, Report }))
    schemas.add(name, schema)
  const paths: Record<string, Record<string, Json>> = {}
  for (const [route, contract] of operations) {
    if (contract.unlisted) continue
    const [method = '', path = ''] = route.split(' ')
    const at = path.replaceAll(/:(\w+)/g, '{$1}').replace('*', '{path}')
    const own = (paths[at] ??= {})
    own[method === '*' ? 'post' : method.toLowerCase()] = described(contract, schemas)
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'mcp-swarm',
      version,
      summary: 'Fixes for errors, known to all machines of a swarm.',
      description:
        'Names are snake_case. An unknown field or parameter is an error. Answers may get new fields at any time. See docs/api.md.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/', description: 'The node that answers.' }],
    tags: Object.entries(TAGS).map(([name, description]) => ({ name, description })),
    security: [{ bearer: [] }, { apiKey: [] }],
    paths,
    components: {
      schemas: schemas.json,
      responses: Object.fromEntries(PROBLEM_STATUSES.map((status) => [`Problem${status}`, problem(status, schemas)])),
      headers: Object.fromEntries(
        Object.entries(ANSWER_HEADERS).map(([name, description]) => [
          name,
          { description, schema: { type: 'string' } },
        ]),
      ),
      parameters: Object.fromEntries(
        Object.entries(REQUEST_HEADERS).map(([name, description]) => [
          name,
          { name, in: 'header', description, schema: { type: 'string' } },
        ]),
      ),
      securitySchemes: {
        bearer: { type: 'http', scheme: 'bearer', description: 'An API key: `mcps_…`. The unix socket needs none.' },
        apiKey: { type: 'apiKey', in: 'header', name: 'X-API-Key', description: 'The same key.' },
      },
    },
  }
}

const statusesOf = (codes: readonly ErrorCode[]): readonly number[] =>
  [...new Set(codes.map((code) => errorTable[code].http))].sort((a, b) => a - b)
const PROBLEM_STATUSES = statusesOf(Object.keys(errorTable) as ErrorCode[])

function problem(status: number, schemas: Schemas): Json {
  const codes = Object.entries(errorTable).filter(([, { http }]) => http === status)
  return {
    description: codes.map(([code, { title }]) => `\`${code}\`: ${title}.`).join(' '),
    ...(codes.some(([, { retry }]) => retry) ? { headers: { 'Retry-After': ref('headers', 'Retry-After') } } : {}),
    content: { 'application/problem+json': { schema: schemas.add('Problem', Problem) } },
  }
}

/** Without this schema, generated clients encode a body of JSON lines as one JSON string. */
const BYTES = { type: 'string', format: 'binary' }

const rawBody = ({ type, what }: NonNullable<Contract['consumes']>): Json => ({
  required: true,
  description: what,
  content: { [type]: type === 'application/json' ? {} : { schema: BYTES } },
})

function described(contract: Operation & { readonly tag: string }, schemas: Schemas): Json {
  const { body, consumes, optional, query, route, scope } = contract
  const [method = '', path = ''] = route.split(' ')
  const id = operationIdOf(route)
  const { statuses = [200], summary, tag, takes = [] } = contract
  const parameters = [
    ...[...path.matchAll(/:(\w+)|\*/g)].map(([, name = 'path']) => ({
      name,
      in: 'path',
      required: true,
      description: contract.params?.[name] ?? PARAMS[name] ?? 'The rest of the path.',
      schema: { type: 'string' },
    })),
    ...(query ? parametersOf(query) : []),
    ...[...new Set([...takes, ...(takesIdempotencyKey(method, path) ? (['Idempotency-Key'] as const) : [])])].map(
      (name) => ref('parameters', name),
    ),
  ]
  const responses: Record<string, Json> = {}
  for (const status of statusesOf(refusalsOf(contract))) responses[status] = ref('responses', `Problem${status}`)
  const content = contentOf(id, contract, schemas)
  for (const status of statuses) responses[status] = response(status, contract, content)
  if (takes.includes('If-None-Match')) responses['304'] = { description: 'Not changed.' }
  const requestBody = body
    ? { required: optional !== true, content: { 'application/json': { schema: schemas.add(`${id}Body`, body) } } }
    : consumes && rawBody(consumes)
  return {
    operationId: id,
    tags: [tag],
    summary,
    ...(scope === 'open' ? { security: [] } : { description: `Needs the scope \`${scope}\`.` }),
    ...(parameters.length > 0 ? { parameters } : {}),
    ...(requestBody ? { requestBody } : {}),
    responses,
  }
}

function contentOf(id: string, { answer, content }: Contract, schemas: Schemas): Json {
  const other = content ? { [content.type]: {} } : {}
  if (answer === undefined) return other
  const schema = answer instanceof z.ZodType ? answer : replyShape(answer)
  return { 'application/json': { schema: schemas.add(`${id}Answer`, schema) }, ...other }
}

const response = (status: number, { content: other, gives = [] }: Contract, content: Json): Json => ({
  description: (status === 200 ? other?.what : undefined) ?? STATUS_WORDS[status] ?? 'The answer.',
  ...(status < 300 && gives.length > 0
    ? { headers: Object.fromEntries(gives.map((name) => [name, ref('headers', name)])) }
    : {}),
  content,
})

const STATUS_WORDS: Readonly<Record<number, string>> = {
  200: 'The answer.',
  201: 'Created.',
  202: 'Accepted; the work continues.',
  503: 'Temporarily unavailable.',
}

function parametersOf(query: z.ZodObject): readonly Json[] {
  const { properties = {}, required = [] } = z.toJSONSchema(query, {
    io: 'input',
    unrepresentable: 'any',
    override: readable,
  })
  return Object.entries(properties).map(([name, schema]) => {
    const { description, ...rest } = schema as Json
    const isList = rest['type'] === 'array'
    return {
      name,
      in: 'query',
      ...(required.includes(name) ? { required: true } : {}),
      ...(description === undefined ? {} : { description }),
      ...(isList ? { style: 'form', explode: true } : {}),
      schema: rest,
    }
  })
}
