import { type Clock, RecentMap, SharedWork, type Steps } from '../common/index.ts'
import type { ConfirmedSample } from '../resolve/index.ts'
import type { ResolveInput } from './inputs.ts'
import type { Answer } from './answers/index.ts'

/** Cache size. Test loops and parallel agents repeat a question within seconds. */
const ANSWERS_MAX = 256
/** Longest question whose answer is cached. Larger ones rarely repeat. */
const CHARS_MAX = 16_384
/** Lifetime of a cached answer, milliseconds. Short, because answers include ages and trust. */
const AGE_MS_MAX = 5_000

/** An answer without its receipt, and the data from which each caller's receipt is made. */
export interface MadeAnswer {
  readonly answer: Answer
  readonly met: ConfirmedSample | undefined
  readonly question?: string
  /** Items that other nodes found and this one lacks. */
  readonly missing: number
}

/** Computes one answer for identical concurrent questions, and caches an answer with a known fix for 5 s. */
export class AnswerCache {
  readonly #clock: Clock
  readonly #version: () => number
  readonly #known = new RecentMap<string, { readonly made: MadeAnswer; readonly at: number }>(ANSWERS_MAX)
  readonly #inFlight = new SharedWork<MadeAnswer>()

  /** `version` increases when an item is stored or indexed, which invalidates earlier answers. */
  constructor(clock: Clock, version: () => number) {
    this.#clock = clock
    this.#version = version
  }

  *once(input: ResolveInput, make: () => Steps<MadeAnswer>): Steps<MadeAnswer> {
    const { agent: _agent, trace: _trace, via: _via, ...question } = input
    if ((question.text?.length ?? 0) > CHARS_MAX || question.report !== undefined) return yield* make()
    const key = JSON.stringify([this.#version(), question])
    const at = this.#clock.now()
    const known = this.#known.get(key)
    if (known && at >= known.at && at - known.at < AGE_MS_MAX) return known.made

    const made = yield* this.#inFlight.once(key, make)
    const { nodes: _nodes, ...answer } = made.answer
    const isKnown = answer.fixes.some(({ band }) => band !== 'similar')
    if (isKnown) this.#known.set(key, { made: { ...made, answer, missing: 0 }, at })
    return made
  }
}
