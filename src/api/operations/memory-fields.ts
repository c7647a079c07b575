import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { line, project } from '../../answer/schemas/index.ts'
import { iso, MEMORY_LIMITS, VISIBILITIES } from '../../common/index.ts'
import {
  type GivenMemory,
  isStoredByCaller,
  type MemoryView,
  questionId,
  questionIdOf,
} from '../../node/memory/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { defaultVisibility } from '../http/index.ts'
import { int } from '../schemas/index.ts'
import type { MemoryPort } from './parts.ts'

/* A memory as callers give it, and as they see it. */

export const tag = line(MEMORY_LIMITS.tag)
export const tags = z.array(tag).max(MEMORY_LIMITS.tags)
export const responseText = line(MEMORY_LIMITS.response)
export const seenBy = z
  .enum(VISIBILITIES)
  .describe('Who can see it: only this node, questions from the same project, or everyone.')

/** Body of `POST /store_response` and `POST /v1/memories`. */
export const StoreBody = z.strictObject({
  question_id: questionId.optional().describe("Your own id. Default: made from the question's words."),
  question: line(MEMORY_LIMITS.question),
  response: responseText,
  context: z.string().max(MEMORY_LIMITS.context).optional(),
  tags: tags.optional(),
  project,
  visibility: seenBy.optional(),
  model: z.string().max(MEMORY_LIMITS.model).optional().describe('Model that gave the answer.'),
  tokens: int(0, 100_000_000).optional(),
  agent: z.string().trim().max(100).optional(),
})

export const UNAVAILABLE = ['SWARM_MEMORY_DOWN', 'SWARM_NO_NODE'] as const
/** Converts a caller's input to a memory; the tool `remember` uses it too. */
export async function givenOf(
  memory: MemoryPort,
  request: FastifyRequest,
  { project, question_id: questionId, visibility, ...fields }: z.output<typeof StoreBody>,
  source: GivenMemory['source'],
  projects = memory.projects(project),
): Promise<GivenMemory> {
  const visible = visibility ?? (await visibilityNow(memory, questionId ?? questionIdOf(fields.question), projects))
  const byDefault = visible ?? defaultVisibility(request, memory.visibility)
  // If the default is `project` but the caller has no project, the memory stays private.
  const usual = byDefault === 'project' && projects.length === 0 ? 'private' : byDefault
  return {
    ...fields,
    ...(questionId === undefined ? {} : { questionId }),
    projects,
    visibility: visible ?? usual,
    inherits: visibility === undefined,
    source,
  }
}

/** Returns the visibility that a new answer inherits: that of the earlier one, if a caller stored it. */
async function visibilityNow(
  memory: MemoryPort,
  questionId: string,
  projects: string[],
): Promise<GivenMemory['visibility'] | undefined> {
  try {
    // Uses `history`, because `get` searches for similar questions when there is none.
    const [known] = (await memory.ask({ op: 'history', questionId, projects, limit: 1 })).memories
    return known && isStoredByCaller(known) ? known.visibility : undefined
  } catch {
    // The store cannot be reached: the memory is queued, and inherits when it is stored.
    return undefined
  }
}

/** Converts a memory for readers: cleaned, with warnings. */
export function shown(memory: MemoryView): object {
  const { context, question, response, tags } = memory
  const { destructive, suspicious, value } = inbound({ context, question, response, tags })
  return {
    ...body({ ...memory, ...value }),
    ...(destructive.length > 0 ? { destructive } : {}),
    ...(suspicious.length > 0 ? { suspicious } : {}),
  }
}

/** Formats times as in all answers. */
export const body = ({ created, updated, ...memory }: MemoryView): object => ({
  ...memory,
  created: iso(created),
  updated: iso(updated),
})

/** Removes fields that are null or undefined. */
export const present = <Of extends object>(fields: Of): { [Key in keyof Of]: NonNullable<Of[Key]> } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => (value ?? null) !== null)) as {
    [Key in keyof Of]: NonNullable<Of[Key]>
  }
