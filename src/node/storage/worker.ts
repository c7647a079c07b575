import { parentPort, receiveMessageOnPort, type ResourceLimits, Worker } from 'node:worker_threads'
import {
  assert,
  BoundedQueue,
  type Done,
  type ErrorCode,
  failed,
  FULL_COLLECTION,
  messageOf,
  onReleaseMemory,
  type Result,
  SwarmError,
  toPromise,
} from '../../common/index.ts'
import { explain } from './database-file.ts'

/** The methods that a storage thread serves. */
export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>

/** One call of a method, as it travels between threads. */
export type WorkerCall<Of extends Methods> = {
  readonly [Name in keyof Of]: { readonly method: Name; readonly args: Readonly<Parameters<Of[Name]>> }
}[keyof Of]

/** Calls a method by its name. */
export type MethodCaller<Of extends Methods> = <Name extends keyof Of>(
  method: Name,
  args: Readonly<Parameters<Of[Name]>>,
  done: Done<Awaited<ReturnType<Of[Name]>>>,
) => void

/** Returns functions that call the named methods; each takes their arguments and a callback. */
export const portOf = <Of extends Methods, Name extends keyof Of>(
  call: MethodCaller<Of>,
  names: readonly Name[],
): {
  readonly [One in Name]: (...args: [...Parameters<Of[One]>, done: Done<Awaited<ReturnType<Of[One]>>>]) => void
} =>
  Object.fromEntries(
    names.map((name) => [name, (...args: unknown[]) => call(name, args.slice(0, -1) as never, args.at(-1) as never)]),
  ) as never

/** Options with which a worker opens its database. */
export interface FileOptions {
  readonly file: string
  /** Milliseconds since 1970; names the copy that is kept of a damaged file. */
  readonly now: number
}

/** Messages to a worker. They keep their order, so answers need no numbers: one for `open`, then one per request. */
export type ToWorker<Options, Request> =
  | { readonly ask: 'open'; readonly options: Options }
  | { readonly ask: 'calls'; readonly requests: readonly Request[] }
  | { readonly ask: 'collect-garbage' }
  | { readonly ask: 'close' }

/** A coded error as plain data, because classes cannot be sent between threads. */
export interface WireError {
  readonly code: ErrorCode
  readonly why: string
  readonly next: string | undefined
}

export type WireResult =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: WireError }

/** Answers to one batch, in the order of the requests. */
export type FromWorker = readonly WireResult[]

export const wireError = ({ code, why, next }: SwarmError): WireError => ({ code, why, next })

export const resultOf = (wire: WireResult): Result<unknown> =>
  wire.ok ? wire : { ok: false, error: new SwarmError(wire.error.code, wire.error.why, wire.error.next) }

/** Calls that may wait for one worker; more would be answered too late for any caller. */
export const CALLS_IN_FLIGHT_MAX = 16_384
/** Bytes of requests that may wait for one worker; both threads hold them in memory. */
export const BYTES_IN_FLIGHT_MAX = 24 * 1024 * 1024

/** Most objects live for one batch, so the young generation can be small; the old one fits a full queue and reply. */
const LIMITS: ResourceLimits = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 256 }

interface WorkerClientOptions {
  readonly entry: URL
  /** Name in error messages: "the knowledge store". */
  readonly name: string
}

interface Pending {
  readonly done: Done<unknown>
  readonly bytes: number
}

/**
 * One worker, and the calls that wait for it.
 *
 * 1. Every call is answered exactly once, asynchronously: by the worker, or with an error when the worker exits.
 * 2. Answers come in the order of the calls; only refusals come earlier.
 * 3. After the worker has exited, calls fail at once.
 */
export class WorkerClient<Options, Request> {
  readonly #options: WorkerClientOptions
  readonly #pending = new BoundedQueue<Pending>(CALLS_IN_FLIGHT_MAX)
  #worker: Worker | undefined
  #ended: Promise<void> = Promise.resolve()
  #stage: 'new' | 'open' | 'closing' | 'dead' = 'new'
  #crash: SwarmError | undefined
  #outbox: Request[] = []
  #bytes = 0

  constructor(options: WorkerClientOptions) {
    this.#options = options
  }

  /** Starts the worker. Rejects with a SwarmError when it cannot open its file. */
  open(options: Options): Promise<unknown> {
    if (this.#stage !== 'new')
      return Promise.reject(this.#refusal() ?? new SwarmError('SWARM_STOPPING', 'opened twice'))
    this.#stage = 'open'
    const worker = new Worker(this.#options.entry, { execArgv: [], resourceLimits: LIMITS, stdin: false })
    this.#worker = worker
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#ended = promise
    worker.on('message', (answers: FromWorker) => this.#answered(answers))
    worker.on('error', (error) => this.#end(messageOf(error)))
    const unregister = onReleaseMemory(() => this.#post({ ask: 'collect-garbage' }))
    worker.on('exit', () => {
      unregister()
      this.#end('it stopped')
      resolve()
    })
    return toPromise((done) => {
      this.#pending.push({ bytes: 0, done })
      this.#post({ ask: 'open', options })
    })
  }

  /** `bytes`: approximate memory of the request. */
  ask<T>(request: Request, bytes: number, done: Done<T>): void {
    const error = this.#refusal() ?? this.#overload({ bytes, done: done as Done<unknown> })
    if (error) {
      queueMicrotask(() => done(failed(error)))
      return
    }
    this.#bytes += bytes
    // Requests made in one turn of the event loop are sent as one message, because every message wakes the thread.
    if (this.#outbox.push(request) === 1) setImmediate(() => this.#flush())
  }

  /** Waits for open calls. May be called twice, and after the worker has exited. */
  close(): Promise<void> {
    if (this.#stage === 'open') {
      this.#flush()
      this.#post({ ask: 'close' })
    }
    if (this.#stage !== 'dead') this.#stage = 'closing'
    return this.#ended
  }

  #overload(pending: Pending): SwarmError | undefined {
    if (this.#bytes < BYTES_IN_FLIGHT_MAX && this.#pending.push(pending)) return undefined
    return new SwarmError(
      'SWARM_OVERLOADED',
      `${this.#options.name} has ${this.#pending.length} calls waiting for the disk`,
      'Try again in a moment. If it continues, the disk is too slow or busy.',
    )
  }

  #refusal(): SwarmError | undefined {
    if (this.#crash) return this.#crash
    return this.#stage === 'open' ? undefined : new SwarmError('SWARM_STOPPING', `${this.#options.name} is not open`)
  }

  #flush(): void {
    if (this.#outbox.length === 0) return
    const requests = this.#outbox
    this.#outbox = []
    this.#post({ ask: 'calls', requests })
  }

  #post(message: ToWorker<Options, Request>): void {
    this.#worker?.postMessage(message)
  }

  #answered(answers: FromWorker): void {
    for (const answer of answers) this.#settle(resultOf(answer))
  }

  #settle(result: Result<unknown>): boolean {
    const pending = this.#pending.shift()
    if (!pending) return false
    this.#bytes -= pending.bytes
    pending.done(result)
    return true
  }

  #end(why: string): void {
    if (this.#stage === 'open') {
      this.#stage = 'dead'
      this.#crash = new SwarmError(
        'SWARM_STORE_IO',
        `the thread of ${this.#options.name} ended: ${why}`,
        'Restart the node. Confirmed writes are on disk.',
      )
    }
    const error = this.#crash ?? new SwarmError('SWARM_STOPPING', `${this.#options.name} is closed`)
    while (this.#settle(failed(error)));
  }
}

/** Returns a caller of the methods that a worker serves. */
export const methodCaller =
  <Options, Of extends Methods>(worker: WorkerClient<Options, WorkerCall<Of>>): MethodCaller<Of> =>
  (method, args, done) =>
    worker.ask({ method, args }, bytesOf(args), done)

/** Returns about how many bytes of memory a value takes. */
export function bytesOf(value: unknown): number {
  if (typeof value === 'string') return value.length
  if (ArrayBuffer.isView(value)) return value.byteLength
  if (typeof value !== 'object' || value === null) return 8
  return Object.values(value).reduce<number>((sum, one) => sum + bytesOf(one), 128)
}

/** The workers of this folder. The build puts them beside the main file, under the same names. */
type WorkerName = 'knowledge-worker' | 'search-worker' | 'backup-worker' | 'requests-worker' | 'memory-worker'

/** Returns the file of a worker: the source beside this file, or `<name>.js` beside the bundle. */
export function workerEntry(name: WorkerName, from: string = import.meta.url): URL {
  return new URL(`./${name}${from.endsWith('.ts') ? '.ts' : '.js'}`, from)
}

/** The service that a worker provides once it is open. */
export interface WorkerService<Request, Answers = readonly WireResult[]> {
  /** Returns one answer per request, in order. An exception ends the worker. */
  answer(requests: readonly Request[]): Answers
  close(): void
}

type Awaitable<Value> = Value | Promise<Value>

interface Opened<Request> {
  readonly service: WorkerService<Request, Awaitable<readonly WireResult[]>>
  /** The answer to `open`. */
  readonly state: unknown
}

/** Serves the thread that started this worker. All queued requests are answered as one batch, to share a commit. */
export function hostWorker<Request>(openService: (options: never) => Awaitable<Opened<Request>>): void {
  const port = parentPort
  assert(port !== null, 'a worker file was started as a program')
  const waiting: ToWorker<{ readonly file: string }, Request>[] = []
  let service: Opened<Request>['service'] | undefined
  let isBusy = false

  const reply = (results: FromWorker): void => port.postMessage(results)
  const finish = (): void => {
    service?.close()
    service = undefined
    port.close()
  }
  const open = async (options: { readonly file: string }): Promise<void> => {
    try {
      const opened = await openService(options as never)
      service = opened.service
      reply([{ ok: true, value: opened.state }])
    } catch (thrown) {
      reply([{ ok: false, error: wireError(explain(thrown, options.file)) }])
      finish()
    }
  }
  const serve = async (): Promise<void> => {
    while (waiting.length > 0) {
      // Drains the port, because `message` events deliver only one message at a time.
      for (let next = receiveMessageOnPort(port); next; next = receiveMessageOnPort(port)) waiting.push(next.message)
      const messages = waiting.splice(0)
      for (const message of messages) if (message.ask === 'open') await open(message.options)
      const requests = messages.flatMap((message) => (message.ask === 'calls' ? message.requests : []))
      if (requests.length > 0 && service) reply(await service.answer(requests))
      // `gc` exists in threads that were started after `keepHeapSmall`.
      if (messages.some(({ ask }) => ask === 'collect-garbage')) globalThis.gc?.(FULL_COLLECTION)
      if (messages.some(({ ask }) => ask === 'close')) finish()
    }
  }

  port.on('message', (message: (typeof waiting)[number]) => {
    waiting.push(message)
    if (isBusy) return
    isBusy = true
    void serve().finally(() => (isBusy = false))
  })
}
