import { MEMORY_LIMITS, VISIBILITIES } from '../../common/index.ts'
import { z } from 'zod'

/* Operations on a memory, here or on another node: plain data. Both sides validate what they receive. */

/** Limits a redacted text. Placeholders count as one character, because they can be longer than their secrets. */
export const redactedMax = (max: number) =>
  z.refine<string>(
    (text) => text.length <= max || Array.from(text.replaceAll(/<[a-z-]{1,20}>/g, '*')).length <= max,
    `at most ${max} characters are allowed`,
  )

/** A text that its sender has redacted. It may have doubled at most, so that a reply with it fits into a frame. */
const redacted = (max: number) => [redactedMax(max), z.maxLength(2 * max)]

/** Keys of a project in one operation for another node; released versions refuse more. */
export const PROJECT_KEYS_MAX = 8

export const questionId = z
  .string()
  .regex(/^[\w.:@-]{1,128}$/, 'a question id is 1 to 128 letters, digits and . _ : @ -')
const project = z.string().min(1).max(MEMORY_LIMITS.project)
const projects = z.array(project).max(PROJECT_KEYS_MAX)
const tag = z
  .string()
  .trim()
  .min(1)
  .check(...redacted(MEMORY_LIMITS.tag))
const limit = z.int().min(1).max(100)
const count = z.int().min(0)

/** A question and its answer, as given. Redacted before it is stored. */
export const GivenMemory = z.strictObject({
  /** Derived from the question's words when missing. */
  questionId: questionId.optional(),
  question: z
    .string()
    .trim()
    .min(1)
    .check(...redacted(MEMORY_LIMITS.question)),
  response: z
    .string()
    .trim()
    .min(1)
    .check(...redacted(MEMORY_LIMITS.response)),
  context: z
    .string()
    .check(...redacted(MEMORY_LIMITS.context))
    .optional(),
  tags: z.array(tag).max(MEMORY_LIMITS.tags).optional(),
  /** Keys of the project, the current one first. */
  projects,
  visibility: z.enum(VISIBILITIES),
  model: z
    .string()
    .check(...redacted(MEMORY_LIMITS.model))
    .optional(),
  tokens: z.int().min(0).optional(),
  source: z.enum(['api', 'mcp', 'cli', 'request', 'import']),
  agent: z
    .string()
    .check(...redacted(100))
    .optional(),
  /**
   * For an import, which replaces nothing newer: the time of the answer, milliseconds since 1970. Null if unknown;
   * any stored version then stays.
   */
  answered: z.int().min(0).nullable().optional(),
  /** True when the caller chose no visibility, so that an earlier answer's applies. Never sent to another node. */
  inherits: z.boolean().optional(),
  /** Pins a new version, also one that must wait for the store. */
  pinned: z.boolean().optional(),
})
export type GivenMemory = z.infer<typeof GivenMemory>

export const MEMORY_MODES = ['exact', 'semantic', 'hybrid'] as const

export const MemoryOp = z.discriminatedUnion('op', [
  z.strictObject({ op: z.literal('store'), memory: GivenMemory }),
  z.strictObject({ op: z.literal('get'), questionId, rev: z.int().min(1).optional(), projects }),
  z.strictObject({ op: z.literal('history'), questionId, projects, limit }),
  z.strictObject({
    op: z.literal('search'),
    text: z
      .string()
      .trim()
      .min(1)
      .check(...redacted(MEMORY_LIMITS.question)),
    mode: z.enum(MEMORY_MODES),
    projects,
    /** Limits the result to this project. */
    only: project.optional(),
    tag: tag.optional(),
    limit,
  }),
  z.strictObject({
    op: z.literal('list'),
    projects,
    only: project.optional(),
    tag: tag.optional(),
    limit,
    after: z.string().max(400).optional(),
    /** Never sent to another node. */
    forExport: z.boolean().optional(),
  }),
  z.strictObject({ op: z.literal('pin'), questionId, projects, pinned: z.boolean() }),
  z.strictObject({ op: z.literal('forget'), questionId, projects }),
])
export type MemoryOp = z.infer<typeof MemoryOp>

export const isWrite = ({ op }: MemoryOp): boolean => op === 'store' || op === 'pin' || op === 'forget'

/** A memory as shown to a caller, with its times in milliseconds since 1970. */
export const MemoryShape = z.object({
  question_id: z.string(),
  rev: z.int().min(1).describe('Grows with each new answer.'),
  question: z.string(),
  response: z.string(),
  context: z.string().nullable(),
  tags: z.array(z.string()),
  visibility: z.enum(VISIBILITIES),
  model: z.string().nullable(),
  tokens: count.nullable(),
  source: z.string(),
  agent: z.string().nullable(),
  node: z.string().describe('Id of the node that stored it.'),
  pinned: z.boolean().describe('Exempt from expiry.'),
  forgotten: z.boolean(),
  by_guest: z.literal(true).optional().describe('Written by a guest, and not confirmed.'),
  warning: z.string().optional().describe('A pitfall or a newer fix warns against the fix that it repeats.'),
  created: z.int(),
  updated: z.int(),
})
export type MemoryView = z.infer<typeof MemoryShape>

const Similar = z.object({
  question_id: z.string(),
  question: z.string(),
  /** 0 to 1: similarity of the questions. */
  score: z.number(),
})
export type SimilarMemoryView = z.infer<typeof Similar>

/** The answer of each operation. */
export const MemoryReply = {
  store: z.object({
    question_id: z.string(),
    /** Null while it waits to be stored. */
    rev: z.int().nullable(),
    is: z.enum(['created', 'revised', 'same', 'kept', 'queued']),
    duplicate_of: z.string().nullable(),
    stays: z.enum(VISIBILITIES).optional(),
    redacted: z.array(z.object({ kind: z.string(), count: z.int() })),
  }),
  get: z.object({ memory: MemoryShape.nullable(), similar: z.array(Similar) }),
  history: z.object({ memories: z.array(MemoryShape) }),
  search: z.object({ hits: z.array(MemoryShape.extend({ score: z.number() })) }),
  /** `project`: its key, in a list for an export. */
  list: z.object({
    memories: z.array(MemoryShape.extend({ project: z.string().nullish() })),
    next: z.string().nullable(),
  }),
  pin: z.object({ done: z.boolean() }),
  forget: z.object({ done: z.boolean() }),
} as const
export type MemoryReplies = { readonly [Op in MemoryOp['op']]: z.infer<(typeof MemoryReply)[Op]> }

const Facts = z.object({
  backend: z.enum(['sqlite', 'postgresql']),
  /** `PostgreSQL 15.18`, `SQLite 3.50`. */
  version: z.string(),
  place: z.string().describe('Address or file, without a password.'),
  vectors: z.enum(['pgvector', 'in-process']).describe('What compares vectors.'),
  pgvector: z.string().optional().describe('Version of the extension in the database.'),
  memories: count,
  spaces: z.array(z.object({ space: z.string(), vectors: count })),
  migration: count,
  readOnly: z.boolean(),
  bytes: count.nullable(),
})
/** Facts about the store, for `status` and `doctor`. */
export type MemoryFacts = z.infer<typeof Facts>

export const MemoryStatus = z.object({
  state: z.enum(['up', 'down', 'opening']),
  reason: z.string().nullable().describe('Why the store is not available.'),
  code: z.string().nullable().describe('Error code of `reason`.'),
  next: z.string().optional().describe('What to do about `reason`.'),
  queued: count.describe('Memories that wait to be stored.'),
  lost: count.describe('Memories that could not even be queued.'),
  latency_ms: z
    .object({ write: count.nullable(), read: count.nullable() })
    .describe('Duration of the last write and the last read.'),
  facts: Facts.nullable().describe('Null when the store was never reached.'),
  embeddings: z.enum(['letters', 'model']),
})
export type MemoryStatus = z.infer<typeof MemoryStatus>
