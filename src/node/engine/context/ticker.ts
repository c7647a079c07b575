import type { Timing } from '../../../swarm/raft/index.ts'

/** Length of a beat, the time unit of elections. Milliseconds. */
export const BEAT_MS = 10
/** Length of a tick, milliseconds. The cores count their timeouts in ticks. */
export const TICK_MS = 100
/** A longer pause means that the process was suspended, not busy. Milliseconds. */
const SUSPENDED_MS = 5_000

/** Elapsed time, for the coordinator. */
export interface Beat {
  readonly ticks: number
  /** Further ticks that passed, but must not count against time-outs. */
  readonly missed?: number
  /** The process was suspended or the machine slept, so its state may be stale. */
  readonly resumed: boolean
}

export interface TickerParts {
  readonly timing: Timing
  /** Returns the milliseconds from the last beat until the next is needed; Infinity if one beat per tick is enough. */
  readonly dueMs: () => number
  /** Returns how many of the coming ticks may be deferred until the next input or wake-up. */
  readonly idleTicks: () => number
  readonly take: (beat: Beat) => void
  /** Called every `TICK_MS`. `lateMs`: how long a blocked event loop delayed this call. */
  readonly tick: (lateMs: number) => void
  /** A monotonic clock, which stops while the machine sleeps. */
  readonly mono: () => number
  readonly wall: () => number
  /** Starts a timer, and returns a function that cancels it. */
  readonly after: (ms: number, run: () => void) => () => void
}

/**
 * Calls `take` with the elapsed time, and `tick` at a fixed interval. Wake-ups are most of an idle node's CPU time,
 * so one timer serves both, and an idle node gets its ticks in batches. After a stall the process must read its pending
 * input before it treats the time as silence.
 */
export class Ticker {
  readonly #parts: TickerParts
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
  /** Ticks that are due before this time are deferred. */
  #deferredUntil = 0
  /** Cancels the timer; undefined after `stop`. */
  #cancel: (() => void) | undefined
  #isDelivering = false

  constructor(parts: TickerParts) {
    const { electionMin, heartbeat } = parts.timing
    this.#parts = parts
    this.#stallMs = Math.max(heartbeat * BEAT_MS, 1.5 * TICK_MS)
    this.#gapMs = electionMin * BEAT_MS
    this.#mono = parts.mono()
    this.#wall = parts.wall()
    this.#tickAt = this.#mono + TICK_MS
    this.#setTimer()
  }

  /** Sets the timer again if an input has changed when it is needed. */
  reschedule(): void {
    if (this.#isDelivering || !this.#cancel) return
    const at = this.#dueAt()
    const isLater = at > this.#wakeAt + BEAT_MS && this.#wakeAt > this.#parts.mono()
    if (at < this.#wakeAt - BEAT_MS || isLater) this.#setTimer()
  }

  /** Reports the time elapsed so far. Called before an input that may start or end a short timeout. */
  catchUp(): void {
    const { mono, take, wall } = this.#parts
    if (this.#isDelivering || !this.#cancel) return
    if (mono() - this.#mono < BEAT_MS && Math.abs(wall() - this.#wall) < BEAT_MS) return
    this.#isDelivering = true
    try {
      const resumed = this.#wasSuspended()
      this.#deliverDeferred(resumed)
      take(this.#elapsed(resumed))
    } finally {
      this.#isDelivering = false
    }
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }

  #dueAt(): number {
    const { dueMs, idleTicks, mono } = this.#parts
    return Math.max(mono(), Math.min(this.#mono + dueMs(), this.#tickAt + idleTicks() * TICK_MS))
  }

  #setTimer(): void {
    this.#cancel?.()
    this.#wakeAt = this.#dueAt()
    this.#deferredUntil = this.#parts.idleTicks() > 0 ? this.#wakeAt - BEAT_MS : 0
    this.#cancel = this.#parts.after(Math.max(0, this.#wakeAt - this.#parts.mono()), () => this.#fire())
  }

  #fire(): void {
    this.catchUp()
    const lateMs = this.#parts.mono() - this.#tickAt
    if (lateMs > -BEAT_MS) {
      this.#tickAt = this.#parts.mono() + TICK_MS
      this.#parts.tick(Math.max(0, lateMs))
    }
    if (this.#cancel) this.#setTimer()
  }

  /**
   * Delivers the ticks that the timer has skipped. If one of them starts some work, the others are dropped: they would
   * use up its time-outs.
   */
  #deliverDeferred(resumed: boolean): void {
    const { idleTicks, mono, take, tick } = this.#parts
    for (const until = Math.min(mono(), this.#deferredUntil); this.#tickAt < until; this.#tickAt += TICK_MS) {
      const ticks = this.#advanceTo(this.#tickAt)
      if (resumed) continue
      const isIdle = idleTicks() > 0
      take(isIdle ? { ticks, resumed } : { ticks: 0, missed: ticks, resumed })
      if (isIdle) tick(0)
    }
  }

  #wasSuspended(): boolean {
    const now = this.#parts.mono()
    // The monotonic clock stops while the machine sleeps; the wall clock does not.
    const drift = Math.abs(this.#parts.wall() - this.#wall - (now - this.#mono))
    return drift > this.#gapMs || now - Math.max(this.#mono, this.#deferredUntil) > SUSPENDED_MS
  }

  /** Returns the time since the last report. */
  #elapsed(resumed: boolean): Beat {
    const { mono, timing, wall } = this.#parts
    const now = mono()
    const isStall = resumed || now - this.#mono > this.#stallMs
    const beats = this.#advanceTo(now)
    this.#wall = wall()
    const ticks = isStall ? timing.heartbeat : beats
    return { ticks, missed: Math.max(0, beats - ticks), resumed }
  }

  /** Returns the whole beats up to a time of the monotonic clock, and keeps the remainder. */
  #advanceTo(time: number): number {
    const ms = Math.max(0, time - this.#mono) + this.#carry
    this.#mono = Math.max(time, this.#mono)
    this.#carry = ms % BEAT_MS
    return Math.floor(ms / BEAT_MS)
  }
}
