import type { Timing } from './types.ts'

/** Time for which a stall is remembered, since a busy machine tends to stay busy. Ticks of 10 ms. */
const MEMORY = 6000
/** A time-out is this many times the longest stall, in steps of `electionMin`. */
const MARGIN = 3
/** Maximum factor, so that a hung leader is replaced within seconds however busy the machines were. */
const FACTOR_MAX = 4

/** Remembers the longest recent silence of members that were only busy, so that time-outs allow for it. */
export class Stalls {
  readonly #timing: Timing
  #longest = 0
  #left = 0

  constructor(timing: Timing) {
    this.#timing = timing
  }

  /** The longest recent stall in ticks; 0 if there was none. */
  get longest(): number {
    return this.#longest
  }

  /** The multiplier for `electionMin` and `electionMax`; at least 1. */
  get factor(): number {
    return Math.min(FACTOR_MAX, Math.max(1, Math.ceil((MARGIN * this.#longest) / this.#timing.electionMin)))
  }

  /** Records a stall that has ended. A short stall does not extend the memory of a long one. */
  note(ticks: number): void {
    if (ticks <= 2 * this.#timing.heartbeat || 2 * ticks < this.#longest) return
    this.#longest = Math.min(Math.max(this.#longest, ticks), 2 * this.#timing.electionMin)
    this.#left = MEMORY
  }

  /** Halves the remembered stall after a quiet minute, and forgets it once it is short. */
  tick(): void {
    if (this.#left === 0 || --this.#left > 0) return
    const half = this.#longest / 2
    this.#longest = 0
    this.note(half)
  }
}
