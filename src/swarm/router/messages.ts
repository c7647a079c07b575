import { z } from 'zod'
import { badInput, failed, firstChars, isItemId, type ItemId, ok, type Result } from '../../common/index.ts'

/** Items in one reply. */
export const FINDINGS_MAX = 40
export const REASONS_MAX = 16
export const REASON_CHARS_MAX = 400
/** Modules of one node. */
const MODULES_MAX = 16

const count = z.int().nonnegative()
const moduleName = z.string().regex(/^[a-z][a-z-]{0,39}$/)
const reasons = z.array(z.string().max(REASON_CHARS_MAX)).max(REASONS_MAX)

/** An item that a node found. Only its id is sent, because the asking node has its own signed copy. */
const FoundOnWire = z.object({
  item: z.string().refine((text): text is ItemId => isItemId(text)),
  level: z.enum(['exact', 'near', 'lexical']),
  confidence: z.number().min(0).max(1),
  band: z.enum(['known', 'similar']),
  why: reasons,
  differs: reasons,
})
/** `confidence`: how likely the item is the answer. Equal on every node. */
export type FoundItem = Readonly<
  Omit<z.infer<typeof FoundOnWire>, 'why' | 'differs'> & Record<'why' | 'differs', readonly string[]>
>

/** The load of a node; part of every reply. */
const load = {
  /** Open questions. */
  open: count,
  /** Event-loop lag, milliseconds. */
  late: count,
}

/** Asks a node to search its own copy. The receiver never forwards the question. */
const Work = z.object({
  kind: z.literal('work'),
  id: count,
  /** Kind of the question: `error`, `guide`, or a module. */
  about: moduleName,
  input: z.record(z.string(), z.unknown()),
  /** Milliseconds until the asking node stops waiting. */
  left: count,
})

/** The reply: items, a module's result, or a refusal. */
export const WorkReply = z.object({
  kind: z.literal('worked'),
  id: count,
  found: z.array(FoundOnWire).max(FINDINGS_MAX).exactOptional(),
  /** A module's result; the caller validates it. */
  said: z.unknown().optional(),
  failed: z.object({ code: z.string().max(60), why: z.string().max(500) }).exactOptional(),
  ...load,
})
export type WorkReply = z.infer<typeof WorkReply>

/** Sent at the start of a connection, and when a node starts or stops draining. */
export const PeerLoad = z.object({
  kind: z.literal('load'),
  ...load,
  draining: z.boolean(),
  modules: z.array(moduleName).max(MODULES_MAX),
})
export type PeerLoad = z.infer<typeof PeerLoad>

/** Messages of the router. */
export const routerMessages = [Work, WorkReply, PeerLoad] as const
export type RouterMessage = z.infer<(typeof routerMessages)[number]>

/** Longest text in a question to another node: its frame must stay below 1 MiB in any encoding. */
export const TEXT_CHARS_MAX = 250_000
/** Longest command that released nodes accept. They read only its program and subcommand. */
export const COMMAND_CHARS_MAX = 2_000

const CAUSES_MAX = 8
const PROJECTS_MAX = 64
const word = z.string().max(400)
const text = z.string().max(TEXT_CHARS_MAX)

const projects = {
  /** Keys of the project, see `Scopes.keys`. */
  projects: z.array(z.string().max(200)).max(PROJECTS_MAX).optional(),
}

/** Id of the request at the node that asks. */
const trace = z
  .string()
  .regex(/^[\w-]{8,64}$/)
  .optional()

const own = {
  type: word.optional(),
  message: text,
  stack: text.optional(),
  code: word.optional(),
  tool: word.optional(),
  language: word.optional(),
}
type Report = z.infer<z.ZodObject<typeof own>> & { readonly cause?: Report | undefined }
const report = (depth: number): z.ZodType<Report> =>
  depth === 0 ? z.object(own) : z.object({ ...own, cause: z.lazy(() => report(depth - 1)).optional() })

/** An error in a question of another node. */
const ErrorQuestion = z.object({
  text: text.optional(),
  report: report(CAUSES_MAX).optional(),
  command: z.string().max(COMMAND_CHARS_MAX).optional(),
  exitCode: z.int().optional(),
  trace,
  ...projects,
})
export type ErrorQuestion = z.infer<typeof ErrorQuestion>

const GuideQuestion = z.object({
  goal: z.string().max(10_000),
  stack: z.array(word).max(64).optional(),
  trace,
  ...projects,
})
export type GuideQuestion = z.infer<typeof GuideQuestion>

/** Questions that one node may ask another. */
export type PeerQuestion =
  | { readonly about: 'error'; readonly input: ErrorQuestion }
  | { readonly about: 'guide'; readonly input: GuideQuestion }

/** Validates a question from a peer, which may run another version. */
export function readQuestion(about: string, input: unknown): Result<PeerQuestion> {
  if (about !== 'error' && about !== 'guide')
    return failed(badInput(`this node cannot answer questions about ${firstChars(about, 40)}`))
  const read = (about === 'error' ? ErrorQuestion : GuideQuestion).safeParse(input)
  if (read.success) return ok({ about, input: read.data } as PeerQuestion)
  const [issue] = read.error.issues
  return failed(badInput(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`))
}
