import type { Answer, Fix, GuideAnswer, ItemTrust } from '../../src/answer/schemas/index.ts'
import type { ReplyOf as Reply } from '../../src/api/operations/table.ts'

/* Types of the API's replies, derived from the node's own declarations. */

export type { Answer, Fix, GuideAnswer, Reply }

export type Status = Reply<'GET /v1/status'>

export type NodeView = Reply<'GET /v1/nodes'>['nodes'][number]

export type Report = Reply<'GET /v1/report'>

export type FoundGuide = NonNullable<GuideAnswer['guide']>
export type Solution = NonNullable<Fix['solution']>

/** A step of a guide, or of a draft, which has a command to `run`. */
type Step = Omit<FoundGuide['steps'][number], 'id' | 'n'> & NonNullable<GuideAnswer['draft']>['steps'][number]
export type Guide = Partial<Pick<FoundGuide, 'alternatives' | 'done_when' | 'goal'>> & {
  readonly steps: readonly Step[]
}

export interface Item {
  /** Missing if the whole swarm can see it. */
  readonly scope?: { readonly visibility: string; readonly project?: string }
  readonly origin?: Fix['origin'] & { readonly retired?: number }
  readonly id: string
  readonly kind: string
  readonly title: string
  readonly tags?: readonly string[]
  readonly text?: string
  readonly error?: { readonly sample?: string; readonly message?: string; readonly tool?: string }
  readonly solution?: Solution
  readonly guide?: Guide
  readonly applies?: Readonly<Record<string, unknown>>
  readonly qa?: { readonly question: string; readonly response: string }
  readonly provenance: {
    readonly node: string
    readonly at: number
    readonly source?: string
    readonly agent?: string
  }
  readonly version?: string
  readonly copies?: number
  readonly edited_copy?: string
  readonly destructive: readonly string[]
  readonly suspicious: readonly string[]
  readonly trust?: ItemTrust
}

export type Changed = Reply<'PATCH /v1/items/:id'>

export type Version = Reply<'GET /v1/items/:id/versions'>['versions'][number]

export interface Page<Entry> {
  readonly items: readonly Entry[]
  readonly next: string | null
  readonly total?: number
}
