import type { Timing } from './types.ts'

/** Time for which a stall counts: a machine that was busy is soon busy again. Ticks of 10 ms. */
const MEMORY = 6000
/** A time-out is this many times the longest stall, in steps of `electionMin`. */
const MARGIN = 3
/** Most steps: a leader that hangs is replaced after some seconds, however busy the machines were. */
const FACTOR_MAX = 4

/** Remembers the longest recent silence of members that were only busy, so that time-outs allow for it. */
export class Stalls {
  readonly #timing: Timing
  #longest = 0
  #left = 0

  constructor(timing: Timing) {
    this.#timing = timing
  }

  /** Ticks; 0 when all were on time for a minute. */
  get longest(): number {
    return this.#longest
  }

  /** The factor for `electionMin` and `electionMax`, 1 at least. */
  get factor(): number {
    return Math.min(FACTOR_MAX, Math.max(1, Math.ceil((MARGIN * this.#longest) / this.#timing.electionMin)))
  }

  /** Notes a silence that ended. Short ones do not keep a long one in memory. */
  note(ticks: number): void {
    if (ticks <= 2 * this.#timing.heartbeat || 2 * ticks < this.#longest) return
    this.#longest = Math.min(Math.max(this.#longest, ticks), 2 * this.#timing.electionMin)
    this.#left = MEMORY
  }

  /** Without such a stall for a minute, the time-outs shrink by half; after short stalls they end. */
  tick(): void {
    if (this.#left === 0 || --this.#left > 0) return
    const half = this.#longest / 2
    this.#longest = 0
    this.note(half)
  }
}
