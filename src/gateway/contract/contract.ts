import { z } from 'zod'
import type { ErrorCode } from '../../common/index.ts'
import { count, itemId, list, millis, version } from '../../engine/answers/index.ts'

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
 * A route's responses; `routes.ts` declares its input. Response schemas are open, because fields may be added at any
 * time. `refusalsOf` adds the common errors.
 */
export interface Contract {
  /** One line for the list of routes. */
  readonly summary: string
  /** Meaning of the path parameters that are not in `PARAMS`. */
  readonly params?: Readonly<Record<string, string>>
  readonly takes?: readonly RequestHeader[]
  readonly body?: Content
  /** The response's fields besides `schema`, or its complete schema. */
  readonly answer?: z.core.$ZodLooseShape | z.ZodType
  readonly content?: Content
  /** Statuses with this answer; 200 by default. */
  readonly statuses?: readonly number[]
  readonly gives?: readonly AnswerHeader[]
  readonly errors?: readonly ErrorCode[]
}

/** Declares a route with a JSON answer. */
export const returns = <Answer extends NonNullable<Contract['answer']>>(
  summary: string,
  answer: Answer,
  more: Omit<Contract, 'answer' | 'summary'> = {},
): Omit<Contract, 'answer'> & { readonly answer: Answer } => ({ summary, answer, ...more })

export type Contracts = Readonly<Record<string, Contract>>

export { count, itemId, list, millis, version }
/** ISO 8601, UTC. */
export const time = z.iso.datetime()

/** An answer's shape with the schema version; probe answers have none. */
export const replyShape = <Shape extends z.core.$ZodLooseShape>(
  shape: Shape,
): z.ZodObject<{ schema: z.ZodLiteral<1> } & Shape> => z.object({ schema: z.literal(1), ...shape })

/** The response to an NDJSON import. */
export const imported = {
  lines: count,
  added: count,
  updated: count.optional().describe('How many of the added ones are newer versions.'),
  known: count,
  kept: count.describe('How many were kept because they are newer or deleted here.'),
  failed: count,
  errors: list({ line: count, code: z.string(), detail: z.string() }),
}
