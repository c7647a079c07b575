import { z } from 'zod'
import { verdictOf } from '../../answer/items/index.ts'
import { type Answer, count, type DeepReadonly, type GuideAnswer, list } from '../../answer/schemas/index.ts'
import { type Clock, firstChars, lazily, oneLine, SwarmError } from '../../common/index.ts'
import { redactOutput } from '../../privacy/safety/index.ts'
import type { Table } from '../storage/index.ts'

/** Kinds of requests that are counted separately; all others count as `other`. */
export const KINDS = ['resolve', 'guide', 'share', 'outcome', 'other'] as const
export type TrafficKind = (typeof KINDS)[number]
export const QUESTION_KINDS = ['resolve', 'guide'] as const

/** Characters of a question that are redacted, and those that are then shown. */
const QUESTION_CHARS = { read: 2_000, shown: 200 }

const MINUTE_MS = 60_000
const MINUTES_KEPT = 24 * 60
/** Length of `Traffic.recent`. */
const RECENT_MAX = 100
/** Upper bounds of the histogram buckets; one more bucket follows the last. */
export const BOUNDS_MS = [1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000] as const

/** Counters of one kind of request. */
export const TrafficTally = z.object({
  asked: count,
  /** Requests answered with a known fix or a guide. */
  known: count,
  failed: count,
  /** Requests per histogram bucket. */
  times: z.array(count).length(BOUNDS_MS.length + 1),
  sumMs: z.number(),
})
export type TrafficTally = z.output<typeof TrafficTally>

type Tallies = Record<TrafficKind, TrafficTally>

export const tally = (): TrafficTally => ({
  asked: 0,
  known: 0,
  failed: 0,
  times: BOUNDS_MS.map(() => 0).concat(0),
  sumMs: 0,
})
export const tallies = (): Tallies => Object.fromEntries(KINDS.map((kind) => [kind, tally()])) as Tallies

export interface TrafficStep {
  /** Start, milliseconds since 1970. */
  readonly at: number
  readonly kinds: Readonly<Tallies>
}

const Result = z.enum(['known', 'possible', 'nothing', 'done', 'failed'])
/** A stored request: its end, kind, milliseconds and result. */
const Counted = z.tuple([z.number(), z.enum(KINDS), z.number(), Result])
type Counted = z.output<typeof Counted>

export const recentShape = {
  kind: z.string(),
  ms: count,
  result: Result,
  tool: z.string().nullable(),
  code: z.string().nullable().describe('Code of the error in the question, or of the failure.'),
  nodes: list({ id: z.string(), name: z.string(), ms: count }).describe(
    "Nodes that searched; empty when this node's copy was enough.",
  ),
}

/** Who asked what. It stays in this node's memory, and only an admin may see it. */
export interface CountedAsker {
  /** The caller, as the audit log names it. */
  readonly by: string
  readonly agent?: string | undefined
  /** Shown if the answer names no error. */
  readonly text?: string | undefined
}

/** A finished request. `at`: its end, milliseconds since 1970. */
export type RecentRequest = DeepReadonly<z.output<z.ZodObject<typeof recentShape>>> & {
  readonly at: number
  /** Redacts the question when it is first read. */
  readonly asker?: () => CountedAsker
}

/** Counts requests of all interfaces, since the start and per minute of the last day. */
export class Traffic {
  readonly total: Readonly<Tallies> = tallies()
  /** The last requests, newest first. */
  recent: readonly RecentRequest[] = []
  readonly #clock: Clock
  readonly #table: Table<unknown> | undefined
  #minutes: TrafficStep[] = []

  constructor(clock: Clock, table?: Table<unknown>) {
    this.#clock = clock
    this.#table = table
    for (const stored of table?.all() ?? []) {
      const counted = Counted.safeParse(stored).data
      if (counted) addOne(this.#minuteOf(counted[0]).kinds, counted)
    }
  }

  /** Counts a request of this kind when it ends. */
  async counted<Reply extends object>(
    kind: string,
    answering: () => Promise<Reply>,
    asker?: CountedAsker,
  ): Promise<Reply> {
    const begun = performance.now()
    const end = (reply: object | undefined, error?: unknown): void =>
      this.count(isKind(kind) ? kind : 'other', performance.now() - begun, reply, error, asker)
    try {
      const reply = await answering()
      end(reply)
      return reply
    } catch (error) {
      end(undefined, error)
      throw error
    }
  }

  /** Adds one request. `reply`: undefined when it failed. The kind `other`, as of pages that poll, is only in `total`. */
  count(kind: TrafficKind, ms: number, reply: object | undefined, error?: unknown, asker?: CountedAsker): void {
    const [at, result] = [this.#clock.now(), resultOf(reply)]
    const counted: Counted = [at, kind, Math.ceil(ms * 10) / 10, result]
    addOne(this.total, counted)
    if (kind === 'other') return
    addOne(this.#minuteOf(at).kinds, counted)
    this.#table?.add('', counted)
    const { nodes = [], problem } = ((reply && 'resolve' in reply ? reply.resolve : reply) ?? {}) as Partial<Answer>
    const code = error instanceof SwarmError ? error.code : (problem?.code ?? null)
    const one = { at, kind, ms: Math.round(ms), result, tool: problem?.tool ?? null, code, nodes }
    const asked = asker && { asker: redactedLater(asker, problem?.message) }
    this.recent = [{ ...one, ...asked }, ...this.recent.slice(0, RECENT_MAX - 1)]
  }

  /** Forgets the recent requests whose question has an erased text. */
  erase(isErased: (text: string) => boolean): void {
    this.recent = this.recent.filter(({ asker }) => !isErased(asker?.().text ?? ''))
  }

  /** Returns the last `minutes` in steps of `stepMinutes`, oldest first, including empty ones. */
  steps(minutes: number, stepMinutes: number): readonly TrafficStep[] {
    const stepMs = stepMinutes * MINUTE_MS
    const end = Math.floor(this.#clock.now() / stepMs) * stepMs
    const count = Math.ceil(minutes / stepMinutes)
    const steps = Array.from({ length: count }, (_, n) => ({ at: end - (count - 1 - n) * stepMs, kinds: tallies() }))
    for (const { at, kinds } of this.#minutes) {
      const step = steps[Math.floor((at - (steps[0]?.at ?? 0)) / stepMs)]
      if (step) for (const kind of KINDS) add(step.kinds[kind], kinds[kind])
    }
    return steps
  }

  #minuteOf(time: number): TrafficStep {
    const at = Math.floor(time / MINUTE_MS) * MINUTE_MS
    const last = this.#minutes.at(-1)
    // After the clock was set back, requests count in the latest minute.
    if (last && last.at >= at) return last
    const minute = { at, kinds: tallies() }
    this.#minutes = [...this.#minutes.filter((one) => at - one.at < MINUTES_KEPT * MINUTE_MS), minute]
    return minute
  }
}

function addOne(all: Readonly<Tallies>, [, kind, ms, result]: Counted): void {
  const one = all[kind]
  one.asked += 1
  one.sumMs += ms
  one.known += Number(result === 'known')
  one.failed += Number(result === 'failed')
  one.times[BOUNDS_MS.filter((bound) => ms > bound).length]! += 1
}

function redactedLater({ agent, by, text }: CountedAsker, message = text): () => CountedAsker {
  // A slice would keep a whole log in memory. A string alone would not be copied.
  const { start } = structuredClone({ start: message?.trimStart().slice(0, QUESTION_CHARS.read) })
  return lazily(() => ({
    by,
    agent,
    text: start && firstChars(oneLine(redactOutput(start).text), QUESTION_CHARS.shown),
  }))
}

export function add(sum: TrafficTally, one: TrafficTally): void {
  sum.asked += one.asked
  sum.known += one.known
  sum.failed += one.failed
  sum.sumMs += one.sumMs
  for (const [at, count] of one.times.entries()) sum.times[at]! += count
}

const isKind = (kind: string): kind is TrafficKind => (KINDS as readonly string[]).includes(kind)

/** Returns `known` for an answer with a known fix or a guide, and `done` for a reply that is no answer. */
function resultOf(reply: object | undefined): RecentRequest['result'] {
  if (!reply) return 'failed'
  const { fixes, guide, verdict } = reply as Partial<Pick<Answer, 'fixes' | 'verdict'> & Pick<GuideAnswer, 'guide'>>
  if (verdict) return verdict
  if (fixes) return verdictOf(fixes)
  if (guide === undefined) return 'done'
  return guide === null ? 'nothing' : guide.band === 'known' ? 'known' : 'possible'
}

/**
 * Returns a percentile as the upper bound of its bucket, or an estimate above the last bound; null without requests.
 */
export function withinMs({ asked, sumMs, times }: TrafficTally, share: number): number | null {
  if (asked === 0) return null
  let left = asked * share
  for (const [at, count] of times.entries()) {
    left -= count
    if (left <= 0) return BOUNDS_MS[at] ?? Math.max(Math.max(...BOUNDS_MS) + 1, Math.round(sumMs / asked))
  }
  return null
}
