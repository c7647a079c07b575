import type { Answer, ResolveInput } from '../../../answer/schemas/index.ts'
import { type Clock, RecentMap, SharedWork, type Steps } from '../../../common/index.ts'
import {
  type ConfirmedSample,
  heldReading,
  isSameInput,
  type Problem,
  type ProblemInput,
  understand,
} from '../../../resolve/index.ts'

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
  /** The answers for the other errors of the text. */
  readonly further?: readonly MadeAnswer[]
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
    const { agent: _agent, origin: _origin, trace: _trace, via: _via, ...question } = input
    if ((question.text?.length ?? 0) > CHARS_MAX || question.report !== undefined) return yield* make()
    const key = JSON.stringify([this.#version(), question])
    const at = this.#clock.now()
    const known = this.#known.get(key)
    if (known && at >= known.at && at - known.at < AGE_MS_MAX) return known.made

    const made = yield* this.#inFlight.once(key, make)
    const { nodes: _nodes, ...answer } = made.answer
    const isKnown = answer.fixes.some(({ band }) => band !== 'similar')
    // A pull or a checkout changes whether a fix of a project fits the folder.
    const isOfFolder = input.folder !== undefined && answer.fixes.some(({ origin }) => origin)
    if (isKnown && !isOfFolder) this.#known.set(key, { made: { ...made, answer, missing: 0 }, at })
    return made
  }
}

/** Limits of the cache of parsed questions: entries, and characters of their texts. The newest one always stays. */
const PARSED = { entriesMax: 16, charsMax: 2_000_000 }
/** The parsed questions, newest first. */
const parsed: (ProblemInput & { readonly problem: Problem })[] = []

/**
 * Parses a question, or returns the result for an equal recent one. The built-in fixes, hooks and `run` need the same
 * text again within moments.
 */
export function problemOf({ command, exitCode, report, text }: ProblemInput): Problem {
  const input = { command, exitCode, report, text }
  const held = heldReading({ ...input, needs: 'problem' })?.problem
  if (held) return held
  if (report) return understand(input)
  const known = parsed.find((one) => isSameInput(one, input))
  if (known) return known.problem
  const problem = understand(input)
  parsed.unshift({ ...input, problem })
  const chars = (): number => parsed.reduce((sum, one) => sum + (one.text?.length ?? 0), 0)
  while (parsed.length > PARSED.entriesMax || (parsed.length > 1 && chars() > PARSED.charsMax)) parsed.pop()
  return problem
}
