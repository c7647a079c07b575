import type { FastifyReply } from 'fastify'
import { type Clock, Limiter, type RatePolicy, SwarmError } from '../common/index.ts'

type LimitResult = ReturnType<Limiter['take']>

/**
 * Shares a concurrency limit among names. A name below its fair share is always admitted, and anyone may use idle
 * capacity. A name that took more before others arrived keeps it until its requests end, so the total may briefly reach
 * twice the limit. No name gets more than `nameMax`.
 */
export class FairShare {
  readonly #max: number
  readonly #nameMax: number
  readonly #open = new Map<string, number>()
  #bound: number
  #total = 0

  constructor(max: number, nameMax = Infinity) {
    this.#max = max
    this.#bound = max
    this.#nameMax = nameMax
  }

  get total(): number {
    return this.#total
  }
  get bound(): number {
    return this.#bound
  }
  /** Sets the current limit, clamped between 1 and the constructor's `max`. */
  set bound(bound: number) {
    this.#bound = Math.min(this.#max, Math.max(1, Math.floor(bound)))
  }

  /** Returns a function to call once at the end; undefined when there is no space. */
  enter(name: string): (() => void) | undefined {
    const open = this.#open.get(name) ?? 0
    const names = this.#open.size + (open === 0 ? 1 : 0)
    const share = Math.max(1, Math.floor(this.#bound / names))
    const hasSpace = this.#total < this.#bound || (open < share && this.#total < 2 * this.#max)
    if (!hasSpace || open >= this.#nameMax) return undefined
    this.#open.set(name, open + 1)
    this.#total += 1
    return () => {
      const left = (this.#open.get(name) ?? 1) - 1
      this.#total -= 1
      if (left === 0) this.#open.delete(name)
      else this.#open.set(name, left)
    }
  }
}

interface Turn {
  readonly name: string
  readonly go: () => void
  /** Each name has one turn in a round. */
  readonly round: number
}

/**
 * Limits concurrent work, and serves waiting names in turn: a caller with one request waits only for running work,
 * not for all requests that another caller has queued.
 */
export class FairQueue {
  readonly #running = new Set<Turn>()
  readonly #waiting: Turn[] = []
  #max: number
  #round = 0

  constructor(max: number) {
    this.#max = max
  }

  get max(): number {
    return this.#max
  }
  set max(max: number) {
    this.#max = Math.max(1, Math.floor(max))
    this.#next()
  }
  get waiting(): number {
    return this.#waiting.length
  }

  /** Calls `go` now, or when it is this name's turn. Call the returned function at the end, or to give up. */
  take(name: string, go: () => void): () => void {
    const before = this.#waiting.findLast((one) => one.name === name)
    const turn = { name, go, round: (before?.round ?? this.#round) + 1 }
    this.#waiting.push(turn)
    this.#next()
    return () => {
      const at = this.#waiting.indexOf(turn)
      if (at >= 0) this.#waiting.splice(at, 1)
      if (this.#running.delete(turn)) this.#next()
    }
  }

  #next(): void {
    while (this.#running.size < this.#max && this.#waiting.length > 0) {
      const round = Math.min(...this.#waiting.map((one) => one.round))
      const [turn] = this.#waiting.splice(
        this.#waiting.findIndex((one) => one.round === round),
        1,
      )
      if (!turn) return
      this.#round = round
      this.#running.add(turn)
      turn.go()
    }
  }
}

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
  const [head = '', tail] = address.split('%')[0]?.split('::') ?? []
  const groups = head === '' ? [] : head.split(':')
  const filled = tail === undefined ? groups : [...groups, ...Array.from({ length: 4 }, () => '0')]
  return `${filled.slice(0, 4).join(':')}::/64`
}

/**
 * Maximum number of concurrent requests. Each takes a few milliseconds of the main thread or the index, so the last one
 * waits about half a second.
 */
const WORKING_MAX = 256
/** Requests that mostly wait cost only memory. */
const WAITING_MAX = 4_096
/** Lower bound of the limit under overload, so that a client with one request at a time is always served. */
const WORKING_MIN = 8
/** Average delay of ticks above which the node is overloaded. Milliseconds. */
const LATE_MS_MAX = 150
/** Weight of a new value in the average. */
const WEIGHT = 0.2
const SHRINK = 0.7
const GROW = 8
/**
 * Initial number of reads that run concurrently. It starts low so that expensive reads show their cost first, and grows
 * quickly if reads only wait for peers or the disk.
 */
const TURNS = 8
const TURNS_MIN = 4

export type LoadNumbers = Readonly<Load['numbers']>

/** The load of all listeners together. */
export class Load {
  readonly #working = new FairShare(WORKING_MAX)
  readonly #waiting = new FairShare(WAITING_MAX)
  readonly #turns = new FairQueue(TURNS)
  readonly #refused = { overloaded: 0, stopping: 0 }
  #lateMs = 0
  #stage: 'open' | 'ending' | 'closed' = 'open'
  #isUsed = false
  #faults = 0

  get numbers() {
    return {
      working: this.#working.total,
      workingMax: this.#working.bound,
      /** Requests waiting for their turn. */
      queued: this.#turns.waiting,
      waiting: this.#waiting.total,
      /** Average delay of ticks, milliseconds. */
      lateMs: Math.round(this.#lateMs),
      refused: { ...this.#refused },
      /** Requests that failed because of a program error. */
      faults: this.#faults,
    }
  }

  /** True once the node is stopping, so connections should not be kept alive. */
  get isEnding(): boolean {
    return this.#stage !== 'open'
  }
  /** True when there was a request since the last `tick`, or one is in progress. */
  get isUsed(): boolean {
    return this.#isUsed || this.#working.total > 0
  }

  /** Called every 100 ms. `lateMs`: delay of this call. */
  tick(lateMs: number): void {
    this.#isUsed = false
    this.#lateMs += (lateMs - this.#lateMs) * WEIGHT
    const { bound } = this.#working
    const { max } = this.#turns
    if (this.#lateMs > LATE_MS_MAX) {
      this.#working.bound = Math.max(WORKING_MIN, bound * SHRINK)
      this.#turns.max = Math.max(TURNS_MIN, max * SHRINK)
    } else {
      this.#working.bound = bound + GROW
      this.#turns.max = this.#turns.waiting > 0 ? Math.min(WORKING_MAX, max + GROW) : Math.max(TURNS, max - 1)
    }
  }

  /** Calls `go` when it is this name's turn. Call the returned function once at the end. */
  turn(name: string, go: () => void): () => void {
    return this.#turns.take(name, go)
  }

  /**
   * Admits a request. `name`: whose fair share it uses. `waits`: the request is mostly idle. Returns the refusal, or a
   * function to call once at the end.
   */
  enter(name: string, waits: boolean): SwarmError | (() => void) {
    this.#isUsed = true
    if (this.#stage === 'closed') {
      this.#refused.stopping += 1
      return new SwarmError(
        'SWARM_STOPPING',
        'the node is shutting down',
        'Use another node, or try again when this one has restarted.',
      )
    }
    const share = waits ? this.#waiting : this.#working
    const leave = share.enter(name)
    if (leave) return leave
    this.#refused.overloaded += 1
    const { bound, total } = share
    return new SwarmError(
      'SWARM_OVERLOADED',
      `${total} requests are running, and this node accepts ${bound} at the moment`,
      'Try again in a moment with fewer requests at once, or use another node.',
    )
  }

  /** Counts a request that failed because of a program error. */
  fault(): void {
    this.#faults += 1
  }

  /** Makes connections close after their current response. */
  end(): void {
    this.#stage = 'ending'
  }
  /** Refuses new requests from here on. */
  close(): void {
    this.#stage = 'closed'
  }
}
