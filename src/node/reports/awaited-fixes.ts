import { setTimeout as sleep } from 'node:timers/promises'
import { isKnownFix, shortenedQuestion } from '../../answer/items/index.ts'
import type { Answer, ResolveInput } from '../../answer/schemas/index.ts'
import { BoundedMap, type Clock, Coalescer, firstChars, isUserQuestion } from '../../common/index.ts'
import type { NodeEvent } from '../../swarm/requests/index.ts'
import type { Ask } from '../engine/index.ts'
import { formOf } from './error-counts.ts'

/* Asks unanswered questions again when items arrive, so that a colleague's fix is reported at once. */

/** Maximum number of remembered questions without a known fix. */
const QUESTIONS_MAX = 20
const QUESTION_CHARS = 64 * 1024
/** Age at which a remembered question is dropped. Milliseconds. */
const AGE_MS_MAX = 8 * 3_600_000
/** Interval for checking whether new items can be found, and the longest wait. Milliseconds. */
const INDEX_POLL_MS = 100
const INDEX_MS_MAX = 10_000
const ERROR_CHARS = 200

interface AwaitedParts {
  readonly clock: Clock
  readonly ask: Ask
  /** True while new items cannot be found yet. */
  readonly isIndexing: () => boolean
  /** Called with the known fixes that an error has got, from any node. */
  readonly fixed: (form: string, fixes: Answer['fixes']) => void
  readonly tell: (event: NodeEvent) => void
}

export class AwaitedFixes {
  readonly #parts: AwaitedParts
  /** By the hash of the error, the newest last. */
  readonly #questions = new BoundedMap<string, { readonly at: number; readonly input: ResolveInput }>(QUESTIONS_MAX)
  readonly #rechecks = new Coalescer(() => this.#recheck())

  constructor(parts: AwaitedParts) {
    this.#parts = parts
  }

  /** Remembers a user's question if it has no known fix. */
  note(input: ResolveInput, { fixes, problem }: Answer): void {
    if (!isUserQuestion(input.agent)) return
    const isFixed = fixes.some(isKnownFix)
    if (problem === null || (isFixed && this.#questions.size === 0)) return
    const form = formOf(problem)
    if (isFixed) return void this.#questions.delete(form)
    this.#questions.set(form, {
      at: this.#parts.clock.now(),
      input: {
        ...shortenedQuestion(input, QUESTION_CHARS),
        limit: undefined,
        strict: true,
        isLocal: true,
        isOfTeam: true,
      },
    })
  }

  /** Reports known fixes among the items that arrived, or that this node has shared. */
  learned(): Promise<void> {
    return this.#questions.size === 0 ? Promise.resolve() : this.#rechecks.run()
  }

  async #recheck(): Promise<void> {
    const { ask, clock, fixed, isIndexing, tell } = this.#parts
    for (let waited = 0; isIndexing() && waited < INDEX_MS_MAX; waited += INDEX_POLL_MS) await sleep(INDEX_POLL_MS)
    for (const [form, { at, input }] of this.#questions) {
      if (clock.now() - at >= AGE_MS_MAX) {
        this.#questions.delete(form)
        continue
      }
      const { fixes, problem } = await ask('resolve', input)
      const known = fixes.filter(isKnownFix)
      if (known.length > 0) fixed(form, known)
      // A fix of this node has not arrived, and other members read in the log which item did.
      const fix = known.find((one) => one.trust !== 'local' && one.visibility !== 'private')
      if (!fix || !problem) continue
      this.#questions.delete(form)
      tell({ type: 'fixed', item: fix.id, from: fix.from.node, error: firstChars(problem.message, ERROR_CHARS) })
    }
  }
}
