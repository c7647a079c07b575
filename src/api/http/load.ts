import { SwarmError } from '../../common/index.ts'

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
      const turn = this.#waiting.reduce((first, one) => (one.round < first.round ? one : first))
      this.#waiting.splice(this.#waiting.indexOf(turn), 1)
      this.#round = turn.round
      this.#running.add(turn)
      turn.go()
    }
  }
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
