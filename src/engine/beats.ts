import type { Timing } from '../raft/index.ts'

/** Length of a beat, the time unit of elections. Milliseconds. */
export const BEAT_MS = 10
/** Length of a tick, milliseconds. The cores count their timeouts in ticks. */
export const TICK_MS = 100
/** A longer pause means that the process was suspended, not busy. Milliseconds. */
const SUSPENDED_MS = 5_000

/** Elapsed time, for the coordinator. */
export interface Beat {
  readonly ticks: number
  /** The process was suspended or the machine slept, so its state may be stale. */
  readonly resumed: boolean
}

export interface BeatParts {
  readonly timing: Timing
  /** Returns the milliseconds until the next beat is needed; Infinity if one beat per tick is enough. */
  readonly dueMs: () => number
  readonly take: (beat: Beat) => void
  /** Called every `TICK_MS`. `lateMs`: how long a blocked event loop delayed this call. */
  readonly tick: (lateMs: number) => void
  /** A monotonic clock, which stops while the machine sleeps. */
  readonly mono: () => number
  readonly wall: () => number
  readonly after: (ms: number, run: () => void) => void
}

/**
 * Calls `take` with the elapsed time, and `tick` at a fixed interval. One timer serves both, because wake-ups are most
 * of an idle node's CPU time. After a stall the process must read its pending input before it treats the time as
 * silence.
 */
export class Beats {
  readonly #parts: BeatParts
  /**
   * A longer pause counts as one heartbeat interval: a leader sends the next heartbeat, and a follower reads its input
   * first.
   */
  readonly #stallMs: number
  /** A greater difference between the two clocks means that the machine slept. */
  readonly #gapMs: number
  #mono: number
  #wall: number
  #carry = 0
  /** When the next tick is due and when the timer fires, by the monotonic clock. */
  #tickAt: number
  #wakeAt = 0
  /** Id of the active timer; earlier timers do nothing when they fire. */
  #timer = 0

  constructor(parts: BeatParts) {
    const { electionMin, heartbeat } = parts.timing
    this.#parts = parts
    this.#stallMs = Math.max(heartbeat * BEAT_MS, 1.5 * TICK_MS)
    this.#gapMs = electionMin * BEAT_MS
    this.#mono = parts.mono()
    this.#wall = parts.wall()
    this.#tickAt = this.#mono + TICK_MS
    this.#next()
  }

  /** Called after each input: the next beat may be due earlier. */
  hurry(): void {
    if (this.#parts.mono() + this.#parts.dueMs() < this.#wakeAt - BEAT_MS) this.#next()
  }

  /** Reports the time elapsed so far. Called before an input that starts or ends a short timeout. */
  catchUp(): void {
    const { mono, take, wall } = this.#parts
    if (mono() - this.#mono >= BEAT_MS || Math.abs(wall() - this.#wall) >= BEAT_MS) take(this.#elapsed())
  }

  stop(): void {
    this.#timer += 1
    this.#wakeAt = 0
  }

  #next(): void {
    const timer = ++this.#timer
    const now = this.#parts.mono()
    this.#wakeAt = Math.min(now + this.#parts.dueMs(), Math.max(now, this.#tickAt))
    this.#parts.after(this.#wakeAt - now, () => {
      if (timer !== this.#timer) return
      this.catchUp()
      const lateMs = this.#parts.mono() - this.#tickAt
      if (lateMs > -BEAT_MS) {
        this.#tickAt = this.#parts.mono() + TICK_MS
        this.#parts.tick(Math.max(0, lateMs))
      }
      if (timer === this.#timer) this.#next()
    })
  }

  #elapsed(): Beat {
    const mono = this.#parts.mono()
    const wall = this.#parts.wall()
    const elapsed = Math.max(0, mono - this.#mono)
    // The monotonic clock stops while the machine sleeps; the wall clock does not.
    const drift = Math.abs(wall - this.#wall - elapsed)
    this.#mono = mono
    this.#wall = wall
    const resumed = elapsed > SUSPENDED_MS || drift > this.#gapMs
    if (resumed || elapsed > this.#stallMs) {
      this.#carry = 0
      return { ticks: this.#parts.timing.heartbeat, resumed }
    }
    const ms = elapsed + this.#carry
    const ticks = Math.floor(ms / BEAT_MS)
    this.#carry = ms - ticks * BEAT_MS
    return { ticks, resumed }
  }
}
