import { sha256 } from '../common/index.ts'

/** Who may see a memory: this node's owner, callers from its project, or every member. */
export const MEMORY_VISIBILITIES = ['private', 'project', 'swarm'] as const
export type MemoryVisibility = (typeof MEMORY_VISIBILITIES)[number]

/** Orders visibilities: greater for a wider audience. */
export const reach = (visibility: string): number => MEMORY_VISIBILITIES.indexOf(visibility as MemoryVisibility)

/** Limits of a memory, in characters and entries. */
export const MEMORY_LIMITS = {
  questionId: 128,
  question: 20_000,
  response: 200_000,
  context: 20_000,
  project: 200,
  tag: 40,
  tags: 16,
  model: 100,
} as const

/** One version of a memory. */
export interface Memory {
  readonly questionId: string
  /** Counts from 1 with each new response. */
  readonly rev: number
  readonly question: string
  readonly response: string
  readonly context: string | null
  readonly tags: readonly string[]
  readonly project: string | null
  readonly visibility: MemoryVisibility
  readonly model: string | null
  readonly tokens: number | null
  readonly source: string
  readonly agent: string | null
  /** The node that stored it. */
  readonly node: string
  /** Never deleted by age or number. */
  readonly pinned: boolean
  /** Milliseconds since 1970. */
  readonly created: number
  readonly updated: number
  /** Deleted: only a tombstone is left, without texts. */
  readonly forgotten: boolean
}

/** Normalises letter case, spaces and a closing mark, so that equal questions match. */
export const questionKey = (question: string): string =>
  question
    .normalize('NFC')
    .toLowerCase()
    .replaceAll(/\s+/gu, ' ')
    .replace(/[\s?!.。？！]+$/u, '')
    .trim()

/** The default id of a question: `q_` and 16 hex digits. */
export const questionIdOf = (question: string): string => `q_${sha256(questionKey(question)).slice(0, 16)}`

/** Hash that identifies the same response: stored again, it is no new version. Hex. */
export const contentOf = ({
  context,
  question,
  response,
}: {
  readonly question: string
  readonly response: string
  readonly context?: string | null | undefined
}): string => sha256(JSON.stringify([questionKey(question), response, context ?? null]))
