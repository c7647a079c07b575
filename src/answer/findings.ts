import { setTimeout as sleep } from 'node:timers/promises'
import type { ItemId } from '../common/index.ts'

/* Asks the sources of an answer together, and puts what they find in order. */

/** One thing that a source can say. */
export interface Finding<Kind extends string = string> {
  readonly kind: Kind
  /** The message of the error that it is about, unless that is the main one of the output. */
  readonly error?: string | undefined
  readonly item?: ItemId | undefined
  /** It hides only findings about its item, whatever their error is. */
  readonly isOfItem?: true
}

export interface Source<Asked, Found extends Finding> {
  /** What it reads, for a message in the log. */
  readonly name: string
  /** No answer is complete without it: it has no deadline, and its error is that of the question. */
  readonly isNeeded?: true
  find(asked: Asked): Promise<readonly Found[]>
}

/** The kinds of findings from first to last. Those of one row keep the order of their source. */
export type Precedence<Kind extends string> = readonly {
  readonly kinds: readonly Kind[]
  /** Kinds of later rows that are left out beside a finding of this row about the same error. */
  readonly hides?: readonly Kind[]
}[]

export interface Deadline<Found> {
  /** Milliseconds after which the answer is made without the sources that are still at work. */
  readonly ms: number
  /** Gets what such a source adds afterwards. */
  readonly onLate?: ((findings: readonly Found[]) => void) | undefined
}

/** Least time for the other sources after the needed ones, which may have kept the thread busy. Milliseconds. */
const AFTER_NEEDED_MS = 40

/** Returns the findings in order, without those that another one hides. */
export function inPrecedence<Kind extends string, Found extends Finding<Kind>>(
  all: readonly Found[],
  table: Precedence<Kind>,
): readonly Found[] {
  const shown: { readonly finding: Found; readonly hides: readonly Kind[] }[] = []
  for (const { hides = [], kinds } of table)
    for (const one of all.filter(({ kind }) => kinds.includes(kind))) {
      const isHidden = shown.some(
        ({ finding: { error, isOfItem, item }, hides: hidden }) =>
          hidden.includes(one.kind) && (isOfItem ? item === one.item : error === one.error),
      )
      if (!isHidden) shown.push({ finding: one, hides })
    }
  return shown.map(({ finding }) => finding)
}

interface Plan<Asked, Found extends Finding> {
  readonly sources: readonly Source<Asked, Found>[]
  readonly order: (all: readonly Found[]) => readonly Found[]
  readonly deadline: Deadline<Found>
  readonly warn: (text: string) => void
}

/** Returns the findings of the sources that end in time, in order. */
export async function gather<Asked, Found extends Finding>(
  asked: Asked,
  { deadline, order, sources, warn }: Plan<Asked, Found>,
): Promise<readonly Found[]> {
  const until = performance.now() + deadline.ms
  const found: (readonly Found[])[] = []
  let isOver = false
  const searches = sources.map(async ({ find, isNeeded, name }, at) => {
    const own: readonly Found[] = await find(asked).catch((error: unknown) => {
      if (isNeeded) throw error
      // Members read the log, so it has neither the question nor a folder.
      warn(`${name} cannot be read for an answer`)
      return []
    })
    found[at] = own
    const late = isOver ? order(found.flat()).filter((one) => own.includes(one)) : []
    if (late.length > 0) deadline.onLate?.(late)
  })
  await Promise.all(searches.filter((_, at) => sources[at]?.isNeeded))
  const timer = new AbortController()
  const waitMs = Math.max(AFTER_NEEDED_MS, until - performance.now())
  const timeUp = waitMs === Infinity ? [] : [sleep(waitMs, undefined, { signal: timer.signal }).catch(() => {})]
  await Promise.race([Promise.all(searches), ...timeUp])
  timer.abort()
  isOver = true
  return order(found.flat())
}
