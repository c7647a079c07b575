import { z } from 'zod'
import { type Clock, SwarmError } from '../common/index.ts'
import { count, type DeepReadonly, list } from '../engine/answers/index.ts'
import { type Answer, type GuideAnswer, verdictOf } from '../engine/index.ts'

/** Kinds of requests that are counted separately; all others count as `other`. */
export const KINDS = ['resolve', 'guide', 'share', 'outcome', 'other'] as const
export type TrafficKind = (typeof KINDS)[number]

const MINUTE_MS = 60_000
const MINUTES_KEPT = 24 * 60
/** Length of `Traffic.recent`. */
const RECENT_MAX = 100
/** Upper bounds of the histogram buckets; one more bucket follows the last. */
export const BOUNDS_MS = [1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000] as const

/** Counters of one kind of request. */
export const Tally = z.object({
  asked: count,
  /** Requests answered with a known fix or a guide. */
  known: count,
  failed: count,
  /** Requests per histogram bucket. */
  times: z.array(count).length(BOUNDS_MS.length + 1),
  sumMs: z.number(),
})
export type Tally = z.output<typeof Tally>

type Tallies = Record<TrafficKind, Tally>

const tally = (): Tally => ({ asked: 0, known: 0, failed: 0, times: BOUNDS_MS.map(() => 0).concat(0), sumMs: 0 })
export const tallies = (): Tallies => Object.fromEntries(KINDS.map((kind) => [kind, tally()])) as Tallies

export interface Step {
  /** Start, milliseconds since 1970. */
  readonly at: number
  readonly kinds: Readonly<Tallies>
}

export const recentShape = {
  kind: z.string(),
  ms: count,
  result: z.enum(['known', 'possible', 'nothing', 'done', 'failed']),
  tool: z.string().nullable(),
  code: z.string().nullable().describe('Code of the error in the question, or of the failure.'),
  nodes: list({ id: z.string(), name: z.string(), ms: count }).describe(
    "Nodes that searched; empty when this node's copy was enough.",
  ),
}

/** A finished request, without the text of its question. `at`: its end, milliseconds since 1970. */
export type RecentRequest = DeepReadonly<z.output<z.ZodObject<typeof recentShape>>> & {
  readonly at: number
}

/** Counts requests of all interfaces, since the start and per minute of the last day. */
export class Traffic {
  readonly total: Readonly<Tallies> = tallies()
  /** The last requests, newest first; without the kind `other`, which the dashboard itself sends all the time. */
  recent: readonly RecentRequest[] = []
  readonly #clock: Clock
  #minutes: Step[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Counts a request of this kind when it ends. */
  async counted<Reply extends object>(kind: string, answering: () => Promise<Reply>): Promise<Reply> {
    const begun = performance.now()
    const end = (reply: object | undefined, error?: unknown): void =>
      this.count(isKind(kind) ? kind : 'other', performance.now() - begun, reply, error)
    try {
      const reply = await answering()
      end(reply)
      return reply
    } catch (error) {
      end(undefined, error)
      throw error
    }
  }

  /** Adds one request. `reply`: undefined when it failed. */
  count(kind: TrafficKind, ms: number, reply: object | undefined, error?: unknown): void {
    const result = resultOf(reply)
    const at = BOUNDS_MS.findIndex((bound) => ms <= bound)
    for (const one of [this.total[kind], this.#currentMinute().kinds[kind]]) {
      one.asked += 1
      one.sumMs += ms
      one.known += Number(result === 'known')
      one.failed += Number(result === 'failed')
      one.times[at < 0 ? BOUNDS_MS.length : at]! += 1
    }
    if (kind === 'other') return
    const { nodes = [], problem } = (reply ?? {}) as Partial<Answer>
    const code = error instanceof SwarmError ? error.code : (problem?.code ?? null)
    const one = { at: this.#clock.now(), kind, ms: Math.round(ms), result, tool: problem?.tool ?? null, code, nodes }
    this.recent = [one, ...this.recent.slice(0, RECENT_MAX - 1)]
  }

  /** Returns the last `minutes` in steps of `stepMinutes`, oldest first, including empty ones. */
  steps(minutes: number, stepMinutes: number): readonly Step[] {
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

  #currentMinute(): Step {
    const at = Math.floor(this.#clock.now() / MINUTE_MS) * MINUTE_MS
    const last = this.#minutes.at(-1)
    // After the clock was set back, requests count in the latest minute.
    if (last && last.at >= at) return last
    const minute = { at, kinds: tallies() }
    this.#minutes = [...this.#minutes.filter((one) => at - one.at < MINUTES_KEPT * MINUTE_MS), minute]
    return minute
  }
}

export function add(sum: Tally, one: Tally): void {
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
  const { fixes, guide } = reply as Partial<Pick<Answer, 'fixes'> & Pick<GuideAnswer, 'guide'>>
  if (fixes) return verdictOf(fixes)
  if (guide === undefined) return 'done'
  return guide === null ? 'nothing' : guide.band === 'known' ? 'known' : 'possible'
}

/**
 * Returns a percentile as the upper bound of its bucket, or an estimate above the last bound; null without requests.
 */
export function withinMs({ asked, sumMs, times }: Tally, share: number): number | null {
  if (asked === 0) return null
  let left = asked * share
  for (const [at, count] of times.entries()) {
    left -= count
    if (left <= 0) return BOUNDS_MS[at] ?? Math.max(...BOUNDS_MS, Math.round(sumMs / asked))
  }
  return null
}
