import type { FastifyReply, FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { AuditEvent, ErrorCode } from '../../common/index.ts'
import type { Scope } from '../access/index.ts'
import type { Line } from '../http/index.ts'
import type { Parts } from './parts.ts'
import type { Tool } from './tool.ts'

/** Groups of routes, in the order of the document. */
export const TAGS = {
  knowledge: 'Errors, guides, items and their outcomes.',
  requests: 'Durable requests: accepted at once, and answered even if a node fails.',
  personality: 'Personalities: how answers are worded.',
  memory: 'Past questions and answers.',
  swarm: 'Nodes, the leader, settings and members.',
  access: 'Keys, sessions, join requests and tokens.',
  node: 'This node: status, backups, audit log, health.',
} as const

/** A request or response body that is not a JSON object. */
interface Content {
  readonly type: string
  readonly what: string
}

/**
 * A header that a route reads. `Idempotency-Key` is not listed where repeated requests are handled centrally
 * (`takesIdempotencyKey`).
 */
export type RequestHeader = 'If-Match' | 'If-None-Match' | 'Idempotency-Key' | 'Prefer' | 'Last-Event-ID'
/** A header of a 2xx answer. */
export type AnswerHeader = 'ETag' | 'Location' | 'Link' | 'Retry-After'

/**
 * What an operation answers. Its schemas are open, because fields may be added at any
 * time. `refusalsOf` adds the common errors.
 */
export interface Contract {
  /** One line for the list of routes. */
  readonly summary: string
  /** Left out of the OpenAPI document. */
  readonly unlisted?: true
  /** Meaning of the path parameters that are not in `PARAMS`. */
  readonly params?: Readonly<Record<string, string>>
  readonly takes?: readonly RequestHeader[]
  /** A body that is not JSON. */
  readonly consumes?: Content
  /** The response's fields besides `schema`, or its complete schema. */
  readonly answer?: z.core.$ZodLooseShape | z.ZodType
  readonly content?: Content
  /** Statuses with this answer; 200 by default. */
  readonly statuses?: readonly number[]
  readonly gives?: readonly AnswerHeader[]
  readonly errors?: readonly ErrorCode[]
}

/** Scope, input and limits of an operation. */
export interface Needs {
  /** `open`: no key is needed. */
  readonly scope: Scope | 'open'
  /** Query parameters. Without this, any parameter is an error, like an unknown field. */
  readonly query?: z.ZodObject
  readonly body?: z.ZodType
  /** The body may be missing. */
  readonly optional?: true
  /** Greatest size of the body; 1 MiB by default. */
  readonly bytesMax?: number
  /** Greatest nesting of the body. */
  readonly depthMax?: number
  /** Changes nothing, and costs as much as a GET. Any other method counts as a write. */
  readonly reads?: true
  /** Mostly waits, and may last long. */
  readonly waits?: true
  /** Takes or returns lines of JSON, which are streamed. */
  readonly lines?: true
  /** Answered under any load, because it reports the load. */
  readonly always?: true
}

/** A request as a handler sees it. `query` and `body` are validated on access. */
export interface Call<Param extends string = never, Query = unknown, Body = unknown> {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  readonly params: Readonly<Record<Param, string>>
  readonly query: Query
  readonly body: Body
  /** The lines of the body. Throws SWARM_EMPTY_INPUT. */
  lines(): AsyncGenerator<Line>
  /** Runs `work`, and records it in the audit log with the caller, also when its result is uncertain. */
  audited<Reply>(
    auditEvent: Omit<AuditEvent, 'actor'>,
    work: () => Promise<Reply>,
    detailOf?: (reply: Reply) => string | undefined,
  ): Promise<Reply>
}

/** The answer is the returned object with `schema`, or what was sent through `reply`. */
type Handler<Given> = (call: Given, parts: Parts) => object | undefined | Promise<object | undefined>

export interface Operation extends Contract, Needs {
  /** Method and path: `POST /v1/items/:id/restore`. */
  readonly route: string
  readonly tool?: Tool
  /** Missing if the gateway serves the route itself. */
  readonly handle?: Handler<never>
}

type ParamOf<Path extends string> = Path extends `${string}:${infer Name}/${infer Rest}`
  ? Name | ParamOf<Rest>
  : Path extends `${string}:${infer Name}`
    ? Name
    : never

/** An operation with the types of its route and its answer. */
export interface Declared<Route extends string, Answer extends NonNullable<Contract['answer']>> extends Operation {
  readonly route: Route
  readonly answer?: Answer
}

/** Declares an operation. The types of its handler's input follow from the route and the schemas. */
export const operation = <
  Route extends string,
  Answer extends NonNullable<Contract['answer']> = never,
  Query extends z.ZodObject = never,
  Body extends z.ZodType = never,
>(
  route: Route,
  declared: Omit<Operation, 'answer' | 'body' | 'handle' | 'query' | 'route'> & {
    readonly query?: Query
    readonly body?: Body
    readonly answer?: Answer
    readonly handle?: Handler<Call<ParamOf<Route>, z.output<Query>, z.output<Body>>>
  },
): Declared<Route, Answer> => ({ route, ...declared })
