import { BoundedMap } from './collections.ts'
import type { Clock } from './ports.ts'

export interface RatePolicy {
  /** Tokens of a full bucket, and how many are added per window. */
  readonly quota: number
  readonly windowMs: number
}

/** Maximum number of buckets. Beyond it the oldest is evicted, which gives its owner a full bucket again. */
const NAMES_MAX = 10_000
/** Tolerance for rounding when a token takes a fractional number of milliseconds. */
const ROUNDING_MS = 1e-6

/**
 * A token bucket per name (a key, an address): initially full, one token per request, refilled at a steady rate. Each
 * bucket is stored as the time at which it will be full. Setting the clock back refills it.
 */
export class Limiter {
  readonly policy: RatePolicy
  readonly #clock: Clock
  readonly #fullAt = new BoundedMap<string, number>(NAMES_MAX)

  constructor(policy: RatePolicy, clock: Clock) {
    this.policy = policy
    this.#clock = clock
  }

  /** Takes all `tokens` or none. A request above the quota costs one full bucket. */
  take(name: string, tokens = 1) {
    const { quota, windowMs } = this.policy
    const now = this.#clock.now()
    const msPerToken = windowMs / quota
    const ahead = (this.#fullAt.get(name) ?? 0) - now
    const missing = ahead > windowMs + msPerToken ? 0 : Math.max(0, ahead)
    const cost = Math.min(tokens, quota) * msPerToken
    const left = windowMs - missing - cost + ROUNDING_MS
    const ok = left >= 0
    const after = ok ? missing + cost : missing
    this.#fullAt.set(name, now + after)
    const remaining = Math.floor((windowMs - after + ROUNDING_MS) / msPerToken)
    return {
      ok,
      /** Whole tokens that are left. */
      remaining,
      /** Time until the next token when there is none, else until the bucket is full. Milliseconds. */
      waitMs: Math.ceil((ok ? after : -left) - ROUNDING_MS),
    }
  }
}
