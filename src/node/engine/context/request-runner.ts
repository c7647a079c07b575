import {
  asSwarmError,
  BrokenInvariant,
  type Done,
  failed,
  ok,
  type Steps,
  SwarmError,
} from '../../../common/index.ts'

/** Longest wait of a request for one reply, in ticks of 100 ms: a caller at a prompt has given up by then. */
const REPLY_TICKS_MAX = 100

interface RunningRequest {
  readonly steps: Steps<unknown>
  readonly settle: Done<unknown>
  /** Sequence number and start tick of the call that the request is waiting for. */
  call: number
  since: number
}

/** Runs requests and answers each caller once. */
export class RequestRunner {
  readonly #callers = new Set<Done<unknown>>()
  readonly #running = new Set<RunningRequest>()
  readonly #enqueue: (take: () => void) => void
  #pauses: { readonly until: number; readonly resume: () => void }[] = []
  #tick = 0

  /** `enqueue` puts a reply into the engine's inbox. */
  constructor(enqueue: (take: () => void) => void) {
    this.#enqueue = enqueue
  }

  /** Number of requests in flight. */
  get open(): number {
    return this.#running.size
  }

  /** Registers a caller, and returns the function that answers it; a second answer does nothing. */
  add(done: Done<unknown>): Done<unknown> {
    const settle: Done<unknown> = (result) => {
      if (this.#callers.delete(settle)) done(result)
    }
    this.#callers.add(settle)
    return settle
  }

  /** Runs a request; `settle` comes from `add`. */
  start(settle: Done<unknown>, steps: Steps<unknown>): void {
    const running = { steps, settle, call: 0, since: 0 }
    this.#running.add(running)
    this.#advance(running, () => steps.next())
  }

  /** Waits for a number of ticks, which must be below `REPLY_TICKS_MAX`. */
  *pause(ticks: number): Steps<void> {
    yield (resume) => this.#pauses.push({ until: this.#tick + ticks, resume })
  }

  /** Ends pauses, and throws a time-out into requests whose reply takes too long. */
  tick(): void {
    this.#tick += 1
    const due = this.#pauses.filter(({ until }) => until <= this.#tick)
    this.#pauses = this.#pauses.filter(({ until }) => until > this.#tick)
    for (const { resume } of due) resume()
    for (const running of this.#running)
      if (this.#tick - running.since > REPLY_TICKS_MAX) this.#advance(running, () => running.steps.throw(timeout()))
  }

  /** Fails all open requests. */
  stop(error: SwarmError): void {
    this.#running.clear()
    for (const settle of this.#callers) settle(failed(error))
  }

  #advance(running: RunningRequest, step: () => ReturnType<Steps<unknown>['next']>): void {
    running.call += 1
    running.since = this.#tick
    const { call } = running
    let next
    try {
      next = step()
    } catch (error) {
      // Fails only this request. If the exception interrupted effects, the engine has ended already.
      this.#running.delete(running)
      return running.settle(failed(asSwarmError(error)))
    }
    if (next.done) {
      this.#running.delete(running)
      return running.settle(ok(next.value))
    }
    const resume = (take: typeof step): void =>
      this.#enqueue(() => {
        // A reply that comes after its time-out is dropped.
        if (running.call === call && this.#running.has(running)) this.#advance(running, take)
      })
    try {
      next.value(() => resume(() => running.steps.next()))
    } catch (error) {
      if (error instanceof BrokenInvariant) throw error
      // Thrown into the request, so that it releases what it holds.
      resume(() => running.steps.throw(error))
    }
  }
}

/** Runs steps outside the inbox: each one continues as soon as its reply arrives. */
export function runSteps<Reply>(steps: Steps<Reply>, done: Done<Reply>): void {
  let next
  try {
    next = steps.next()
  } catch (error) {
    return done(failed(asSwarmError(error)))
  }
  if (next.done) done(ok(next.value))
  else next.value(() => runSteps(steps, done))
}

const timeout = (): SwarmError =>
  new SwarmError(
    'SWARM_TIMEOUT',
    'the store or the index did not answer in 10 s',
    'Check `mcp-swarm logs` and `mcp-swarm doctor`; after a change also `mcp-swarm knowledge history`.',
  )
