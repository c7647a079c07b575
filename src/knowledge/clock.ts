import type { Clock } from '../common/index.ts'

/** A stamp further ahead does not move the clock: one wrong machine must not move all others. Milliseconds. */
export const STAMP_AHEAD_MS_MAX = 60_000

const COUNTS = 1024

export const millisOf = (stamp: number): number => Math.floor(stamp / COUNTS)

/** The last stamp that a clock may give, the year 2200: a later one could leave none to follow it. */
export const STAMP_MAX = 7_258_118_400_000 * COUNTS

/**
 * Hybrid logical clock (Kulkarni et al. 2014) in one safe integer: milliseconds × 1024 + counter. Stamps follow the
 * members' time as soon as a wrong clock is corrected, so they may go back. They are always greater than those of the
 * versions being replaced, and than the floor that this node promised.
 */
export class HybridClock {
  readonly #clock: Clock
  /** The greatest stamp given, or seen close to this node's time. */
  #last: number
  #floor: number
  #correctionMs = 0

  /** `last`: the greatest stamp in the store. `floor`: no stamp is given at or below it. */
  constructor(clock: Clock, last: number, floor = 0) {
    this.#clock = clock
    this.#last = last
    this.#floor = floor
  }

  /** Time of the majority of the members, milliseconds since 1970. */
  get now(): number {
    return this.#clock.now() + this.#correctionMs
  }

  /** Sets how far this machine's clock is behind the majority, milliseconds. */
  correct(ms: number): void {
    this.#correctionMs = ms
  }

  /** Returns a stamp greater than `above`, the greatest of the versions being replaced. */
  stamp(above = 0): number {
    const next = this.isAhead(this.#last) ? 0 : this.#last + 1
    this.#last = Math.max(this.now * COUNTS, next, this.#floor + 1)
    return Math.max(this.#last, above + 1)
  }

  isAhead(stamp: number): boolean {
    return millisOf(stamp) > this.now + STAMP_AHEAD_MS_MAX
  }

  /** Takes a stamp from elsewhere into account, unless it lies too far ahead. */
  observe(stamp: number): void {
    if (!this.isAhead(stamp)) this.#last = Math.max(this.#last, stamp)
  }

  /** Promises never to issue a stamp at or below this one. Returns the floor, which never decreases. */
  neverBelow(stamp: number): number {
    this.#floor = Math.max(this.#floor, stamp)
    return this.#floor
  }
}
