import type { Item } from '../../knowledge/index.ts'

type Guide = Extract<Item, { kind: 'guide' }>
type GuideStep = NonNullable<Guide['guide']>['steps'][number]

/** A step with its number, from 1. */
export type PlanStep = { readonly n: number } & Pick<GuideStep, 'id' | 'do' | 'why' | 'files' | 'verify' | 'pitfalls'>

/** The steps of a guide, or one of them. */
export interface Plan {
  /** The result of following the guide. */
  readonly goal: string
  /** Observable signs of completion. For a single step, empty unless it is the last. */
  readonly done_when: readonly string[]
  readonly steps: readonly PlanStep[]
  /** Total number of steps. */
  readonly of: number
  readonly alternatives?: readonly { readonly name: string; readonly when: string }[]
  /** Free text. It may have prerequisites or closing remarks, so the first and the last step have it too. */
  readonly text?: string
}

/** Returns a whole guide or its step `n`; undefined when it has no such step. */
export function planOf(item: Guide, n?: number): Plan | undefined {
  const { alternatives, done_when: conditions = [], goal = item.title, steps: given = [] } = item.guide ?? {}
  const steps = given.map(({ do: what, files, id, pitfalls, verify, why }, at): PlanStep => ({
    n: at + 1,
    id,
    do: what,
    ...(why === undefined ? {} : { why }),
    ...(files ? { files } : {}),
    ...(verify ? { verify } : {}),
    ...(pitfalls ? { pitfalls } : {}),
  }))
  const text = item.text === undefined ? {} : { text: item.text }
  if (n === undefined)
    return {
      goal,
      done_when: conditions,
      steps,
      of: steps.length,
      ...(alternatives ? { alternatives } : {}),
      ...text,
    }
  const step = steps[n - 1]
  const isLast = n === steps.length
  return (
    step && {
      goal,
      done_when: isLast ? conditions : [],
      steps: [step],
      of: steps.length,
      ...((n === 1 || isLast) && text),
    }
  )
}
