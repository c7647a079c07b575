import { BoundedQueue, type Done, type NodeId, type Steps, SwarmError } from '../../common/index.ts'
import { type Beat, type Effect, RequestRunner } from './context/index.ts'
import type { EngineParts } from './parts.ts'
import type { Request } from './requests.ts'

/** Inbox size. Beyond it, packets are dropped (the cores retry) and requests are refused. */
export const INBOX_MAX = 20_000

export type Input =
  /** `lateMs`: how long a blocked event loop delayed the tick. */
  | { readonly kind: 'tick'; readonly lateMs?: number }
  /** Ticks of 10 ms for coordination; see `Ticker`. */
  | ({ readonly kind: 'beat' } & Beat)
  /** A user wants an up-to-date view of the members. */
  | { readonly kind: 'look' }
  /** A user wants an up-to-date view of the leader. */
  | { readonly kind: 'wake' }
  | { readonly kind: 'up'; readonly peer: NodeId }
  | { readonly kind: 'down'; readonly peer: NodeId; readonly why: string }
  /** The peer's host refuses connections, so its process has ended. */
  | { readonly kind: 'refused'; readonly peer: NodeId }
  | { readonly kind: 'frame'; readonly peer: NodeId; readonly frame: Uint8Array }
  | { readonly kind: 'request'; readonly request: Request; readonly settle: Done<unknown> }
  /** The reply of a port; `take` hands it to the caller. */
  | { readonly kind: 'reply'; readonly take: () => void }

export const isTime = ({ kind }: Input): boolean => kind === 'tick' || kind === 'beat'

export const stopping = (): SwarmError =>
  new SwarmError('SWARM_STOPPING', 'the node is shutting down', 'Try again when it has restarted.')

interface Handlers {
  /** Hands an input to the cores. */
  readonly step: (input: Input) => void
  readonly perform: (effect: Effect) => void
  /** Returns true if elapsed time must be counted before this input. */
  readonly needsCatchUp: (input: Input) => boolean
}

/** The event loop: it takes one input at a time from the inbox, and performs effects completely or ends. */
export class Loop {
  readonly runner = new RequestRunner((take) => this.enqueue(take))
  /** Runs task requests separately, so that callers waiting for a task do not count as load. */
  readonly taskRunner = new RequestRunner((take) => this.enqueue(take))
  /** Ticks of 100 ms since the start. */
  ticks = 0
  readonly #parts: Pick<EngineParts, 'catchUp' | 'fault' | 'onEvent' | 'reschedule'>
  readonly #handlers: Handlers
  readonly #inbox = new BoundedQueue<Input>(INBOX_MAX)
  #isRunning = false
  #isStopped = false
  /** The exception that ended the engine. */
  #fault: { readonly error: unknown } | undefined
  #workedTick = 0

  constructor(parts: EngineParts, handlers: Handlers) {
    this.#parts = parts
    this.#handlers = handlers
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Ticks since the last call of `noteWork`. */
  get ticksWithoutWork(): number {
    return this.ticks - this.#workedTick
  }

  /** Records an input or an effect that an idle node does not have. */
  noteWork(): void {
    this.#workedTick = this.ticks
  }

  /** Processes or queues one input. Returns false if the inbox is full or the loop has stopped. */
  accept(input: Input): boolean {
    if (!this.#isRunning && this.#handlers.needsCatchUp(input)) this.#parts.catchUp?.()
    if (this.#isStopped || !this.#inbox.push(input)) return false
    if (this.#isRunning) return true
    this.#isRunning = true
    try {
      this.orEnd(() => {
        for (let next = this.#inbox.shift(); next && !this.#fault; next = this.#inbox.shift())
          this.#handlers.step(next)
        this.#parts.reschedule?.()
      })
    } finally {
      this.#isRunning = false
    }
    if (this.#fault) throw this.#fault.error
    return true
  }

  /** Queues a port's reply. It is never dropped, or the core would wait forever. */
  enqueue(take: () => void): void {
    if (!this.accept({ kind: 'reply', take }) && !this.#isStopped) take()
  }

  /** Wraps a port's callback so that its reply goes through the inbox. */
  queued<Value>(take: Done<Value>): Done<Value> {
    return (result) => this.enqueue(() => take(result))
  }

  /** Runs a request that this node started itself. */
  run<Reply>(steps: Steps<Reply>, done: Done<Reply> = () => {}): void {
    this.runner.start(this.runner.add(done as Done<unknown>), steps)
  }

  /** Performs a core's effects in their order. An exception ends the loop. */
  perform(effects: readonly Effect[]): void {
    if (effects.length === 0) return
    this.orEnd(() => {
      for (const effect of effects) this.performOne(effect)
    })
  }

  /** Performs an effect that may fail on its own: an exception goes to the caller, and the loop continues. */
  performOne(effect: Effect): void {
    if (!this.#fault) this.#handlers.perform(effect)
  }

  /**
   * Runs work that must not stop halfway, because the state in memory would be newer than the disk. If it throws, the
   * engine stops permanently, even if a caller catches the error.
   */
  orEnd(work: () => void): void {
    try {
      work()
    } catch (error) {
      this.#fault ??= { error }
      this.#isStopped = true
      this.#parts.fault?.(error)
      this.runner.stop(stopping())
      throw error
    }
  }

  /** Takes no more input, and fails the open requests. */
  stop(): void {
    this.#isStopped = true
    this.runner.stop(stopping())
  }

  note(level: 'debug' | 'info' | 'warn', text: string): void {
    this.#parts.onEvent({ type: 'note', level, text })
  }
}
