import type { Timing } from '../raft/index.ts'

/** Length of a beat of coordination, milliseconds. */
export const BEAT_MS = 10
/** Length of a tick, milliseconds. Time-outs of the cores are numbers of ticks. */
export const TICK_MS = 100
/** A process that stood still for longer was suspended, not busy. Milliseconds. */
const SUSPENDED_MS = 5_000

/** Time that went by, for the core of coordination. */
export interface Beat {
  readonly ticks: number
  /** The process was suspended or the machine slept: what it knows may be outdated. */
  readonly resumed: boolean
}

export interface BeatParts {
  readonly timing: Timing
  /** Returns the milliseconds until a beat is needed; infinite when those that come with the ticks are enough. */
  readonly dueMs: () => number
  readonly take: (beat: Beat) => void
  /** Called every `TICK_MS`. `lateMs`: the delay of this call, when the event loop was held up. */
  readonly tick: (lateMs: number) => void
  /** A clock that stands still while the machine sleeps. */
  readonly mono: () => number
  readonly wall: () => number
  readonly after: (ms: number, run: () => void) => void
}

/**
 * Calls `take` with the time that went by, and `tick`. One timer serves both, because an idle node spends most of its
 * time on waking up. After a stall the process must read what waits for it, before it counts the time as silence.
 */
export class Beats {
  readonly #parts: BeatParts
  /** A longer pause counts as the time between two heartbeats: a leader sends the next one, a follower reads first. */
  readonly #stallMs: number
  /** A greater difference between the two clocks means that the machine slept. */
  readonly #gapMs: number
  #mono: number
  #wall: number
  #carry = 0
  /** When the next tick is due, and when the timer ends, by the monotonic clock. */
  #tickAt: number
  #wakeAt = 0
  /** The number of the timer that counts: earlier ones do nothing. */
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

  /** Counts the time until now, before an input that ends or starts a short time-out. */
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
    const went = Math.max(0, mono - this.#mono)
    // The monotonic clock stops while the machine sleeps; the wall clock does not.
    const drift = Math.abs(wall - this.#wall - went)
    this.#mono = mono
    this.#wall = wall
    const resumed = went > SUSPENDED_MS || drift > this.#gapMs
    if (resumed || went > this.#stallMs) {
      this.#carry = 0
      return { ticks: this.#parts.timing.heartbeat, resumed }
    }
    const ms = went + this.#carry
    const ticks = Math.floor(ms / BEAT_MS)
    this.#carry = ms - ticks * BEAT_MS
    return { ticks, resumed }
  }
}
