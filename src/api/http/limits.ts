import type { FastifyReply } from 'fastify'
import { type Clock, Limiter, type RatePolicy, SwarmError } from '../../common/index.ts'
import { FairShare } from './load.ts'

type LimitResult = ReturnType<Limiter['take']>

const WINDOW_MS = 60_000
/** Wrong keys per address and minute: enough for a program with an old key. */
const FAILURES_PER_MINUTE = 10
/** Concurrent requests of one key. */
const OPEN_MAX = 64
/** Live connections of one key. */
const LIVE_MAX = 64

export interface LimitOptions {
  readonly readsPerMinute: number
  readonly writesPerMinute: number
}

type Log = (level: 'warn', text: string) => void

export type Cost = 'read' | 'write'

/** Rate limits, shared by all listeners: a key has one limit wherever it is used. */
export class Limits {
  readonly open = new FairShare(Infinity, OPEN_MAX)
  /** Long-lived connections, which are mostly idle. */
  readonly live = new FairShare(Infinity, LIVE_MAX)
  readonly #calls: Readonly<Record<Cost, Limiter>>
  readonly #failures: Limiter
  /** One log line per minute about each name, so that the log cannot be filled from outside. */
  readonly #warnings: Limiter
  readonly #log: Log

  constructor({ readsPerMinute, writesPerMinute }: LimitOptions, clock: Clock, log: Log) {
    this.#log = log
    const limiter = (quota: number): Limiter => new Limiter({ quota, windowMs: WINDOW_MS }, clock)
    this.#calls = { read: limiter(readsPerMinute), write: limiter(writesPerMinute) }
    this.#failures = limiter(FAILURES_PER_MINUTE)
    this.#warnings = limiter(1)
  }

  /** Takes one token and sets the rate headers. Returns the refusal when none is left. */
  call(name: string, cost: Cost, reply?: FastifyReply): SwarmError | undefined {
    const limiter = this.#calls[cost]
    const taken = limiter.take(name)
    reply?.headers(rateHeaders(cost, limiter.policy, taken))
    return taken.ok ? undefined : this.#refusal(`${limiter.policy.quota} ${cost}s a minute`, taken, reply)
  }

  /** Only called for invalid keys, so an attacker cannot lock out valid keys of the same address. */
  failure(address: string, reply: FastifyReply): SwarmError | undefined {
    const name = addressGroup(address)
    const taken = this.#failures.take(name)
    if (taken.ok) return undefined
    if (this.#warnings.take(name).ok) this.#log('warn', `refused: ${name} sends many requests without a valid key`)
    return this.#refusal('the number of requests without a valid key', taken, reply)
  }

  #refusal(what: string, { waitMs }: LimitResult, reply?: FastifyReply): SwarmError {
    const seconds = secondsOf(waitMs)
    reply?.header('retry-after', seconds)
    return new SwarmError('SWARM_RATE_LIMITED', `this exceeds ${what}`, `Try again in ${seconds} s.`)
  }
}

const secondsOf = (ms: number): number => Math.max(1, Math.ceil(ms / 1000))

/** Returns the headers of the IETF draft "RateLimit header fields for HTTP". */
const rateHeaders = (name: string, { quota, windowMs }: RatePolicy, taken: LimitResult): Record<string, string> => ({
  'ratelimit-policy': `"${name}";q=${quota};w=${windowMs / 1000}`,
  ratelimit: `"${name}";r=${taken.remaining};t=${secondsOf(taken.waitMs)}`,
})

/** Groups IPv6 addresses by /64, because one machine has a whole /64. */
export function addressGroup(address: string): string {
  const v4 = /^(?:::ffff:)?(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1]
  if (v4 !== undefined || !address.includes(':')) return v4 ?? address
  const halves = address.replace(/%.*/, '').split('::')
  const [head = [], tail = []] = halves.map((half) => half.split(':').filter(Boolean))
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0')
  return `${[...head, ...zeros, ...tail].slice(0, 4).join(':')}::/64`
}
