import { type Clock, STAMPS_PER_MS } from '../common/index.ts'

/** A stamp further ahead is ignored, so that one wrong clock cannot move all others. Milliseconds. */
export const STAMP_AHEAD_MS_MAX = 60_000

export const millisOf = (stamp: number): number => Math.floor(stamp / STAMPS_PER_MS)

/** The greatest valid stamp, in the year 2200. Without a limit, one stamp could leave no room for later ones. */
export const STAMP_MAX = 7_258_118_400_000 * STAMPS_PER_MS

/**
 * Hybrid logical clock (Kulkarni et al. 2014) in one safe integer: milliseconds × 1024 + counter. Stamps go back when
 * a clock that ran far ahead is corrected. A stamp is always greater than those of the versions it replaces, and than
 * the floor that this node promised.
 */
export class HybridClock {
  readonly #clock: Clock
  /** The greatest stamp that was issued, or observed and not too far ahead. */
  #last: number
  #floor: number
  #correctionMs = 0

  /** `last`: the greatest stamp in the store. `floor`: no stamp is issued at or below it. */
  constructor(clock: Clock, last: number, floor = 0) {
    this.#clock = clock
    this.#last = last
    this.#floor = floor
  }

  /** The time according to most members, milliseconds since 1970. */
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
    this.#last = Math.max(this.now * STAMPS_PER_MS, next, this.#floor + 1)
    return Math.max(this.#last, above + 1)
  }

  isAhead(stamp: number): boolean {
    return millisOf(stamp) > this.now + STAMP_AHEAD_MS_MAX
  }

  /** Advances the clock to a received stamp, unless that is too far ahead. */
  observe(stamp: number): void {
    if (!this.isAhead(stamp)) this.#last = Math.max(this.#last, stamp)
  }

  /** Promises never to issue a stamp at or below this one. Returns the floor, which never decreases. */
  neverBelow(stamp: number): number {
    this.#floor = Math.max(this.#floor, stamp)
    return this.#floor
  }
}
