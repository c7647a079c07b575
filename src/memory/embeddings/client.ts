import { setTimeout as pause } from 'node:timers/promises'
import {
  asSwarmError,
  type EndpointOptions,
  failed,
  fetchFailure,
  firstChars,
  ok,
  type Result,
  SwarmError,
} from '../../common/index.ts'
import { type Embedded, EMBEDDED_MAX, type EmbeddedTexts, type Embedder } from '../../resolve/index.ts'
import { PROBE } from '../index.ts'
import { InternalError, permanentError, TransientError, refusal, retryAfter, vectorsIn } from './answer.ts'

/** Time-out for many texts at once, on a busy machine. Milliseconds. */
const BACKGROUND_MS_MAX = 30_000
/** Tries in the background, each after twice the previous pause. */
const TRIES_MAX = 3
const RETRY_MS = 250
/** 32 vectors of 8,192 numbers are 5 MiB of JSON. Bytes. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024
/** Longest text that is sent, as docs/privacy.md promises. UTF-16 units. */
const TEXT_CHARS_MAX = 2_000

type Urgency = Parameters<Embedder['embed']>[1]

/**
 * Requests vectors from an OpenAI-compatible endpoint. The first answer determines the model's dimensions and, with
 * its name, the name of the vector space; a different number later is an error.
 */
export class EmbeddingEndpoint implements Embedder {
  readonly #options: EndpointOptions
  readonly #closed = new AbortController()
  /** Questions give up earlier than background work: an endpoint may be too slow for one and not for the other. */
  readonly #circuits: Readonly<Record<Urgency, Circuit>> = { question: new Circuit(), background: new Circuit() }
  #dimensions: number | undefined
  /** The last failure of each circuit, which is the answer while that is open. */
  readonly #failures: Partial<Record<Urgency, SwarmError>> = {}

  constructor(options: EndpointOptions) {
    this.#options = options
  }

  embed(...[texts, urgency, done]: Parameters<Embedder['embed']>): void {
    void this.#answer(texts, urgency, done)
  }

  /** Aborts the calls in flight. */
  close(): void {
    this.#closed.abort()
  }

  async #answer(...[texts, urgency, done]: Parameters<Embedder['embed']>): Promise<void> {
    const circuit = this.#circuits[urgency]
    let result: Result<Embedded>
    try {
      result = ok(await this.#withRetries(texts, urgency, circuit))
      circuit.worked()
    } catch (thrown) {
      const isStopping = this.#closed.signal.aborted
      result = failed(
        isStopping ? new SwarmError('SWARM_STOPPING', 'the node is shutting down') : asSwarmError(thrown),
      )
    }
    done(result)
  }

  async #withRetries(texts: EmbeddedTexts, urgency: Urgency, circuit: Circuit): Promise<Embedded> {
    if (texts.length === 0 || texts.length > EMBEDDED_MAX)
      throw new SwarmError('SWARM_BAD_INPUT', `1 to ${EMBEDDED_MAX} texts are embedded at once, not ${texts.length}`)
    for (let left = urgency === 'question' ? 1 : TRIES_MAX, wait = RETRY_MS; ; wait *= 2) {
      const last = this.#failures[urgency]
      if (last && circuit.shutFor(performance.now()) > 0) throw permanentError(last.why, last.next)
      try {
        return await this.#ask(texts, urgency)
      } catch (thrown) {
        // A refused text is not a failure of the endpoint.
        if (thrown instanceof SwarmError && thrown.code === 'SWARM_BAD_INPUT') throw thrown
        left -= 1
        const failure = asSwarmError(thrown)
        if (urgency === 'background' && (await this.#isCausedBy(texts, failure))) {
          if (texts.length > 1 || left === 0) throw new SwarmError('SWARM_BAD_INPUT', failure.why)
        } else {
          this.#failures[urgency] = failure
          circuit.failed(performance.now())
          if (thrown instanceof TransientError) circuit.shut(performance.now(), thrown.afterMs)
          if (left === 0 || !(thrown instanceof TransientError) || thrown.afterMs > wait) throw thrown
        }
      }
      await pause(wait, undefined, { signal: this.#closed.signal })
    }
  }

  /**
   * Returns whether these texts fail although a short one works: llama.cpp answers a long text with status 500, and a
   * slow model needs too long for many.
   */
  async #isCausedBy(texts: EmbeddedTexts, failure: SwarmError): Promise<boolean> {
    const isSuspect = failure instanceof InternalError || (failure.code === 'SWARM_TIMEOUT' && texts.length > 1)
    return isSuspect && this.#ask(PROBE, 'background').then(Boolean, () => false)
  }

  async #ask(texts: EmbeddedTexts, urgency: Urgency): Promise<Embedded> {
    const { key, model, timeoutMs, url } = this.#options
    const waitMs = urgency === 'question' ? timeoutMs : BACKGROUND_MS_MAX
    const input = texts.map((text) => firstChars(text, TEXT_CHARS_MAX).toWellFormed())
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(waitMs)])
    const response = await explainingErrors(url, waitMs, () =>
      fetch(`${url.replace(/\/+$/, '')}/embeddings`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...(key ? { authorization: `Bearer ${key}` } : {}) },
        body: JSON.stringify({ model, input, encoding_format: 'float' }),
        // The key belongs to this endpoint, not to a server that it redirects to.
        redirect: 'manual',
        signal,
      }),
    )
    const body = await explainingErrors(url, waitMs, () => textOf(response))
    if (!response.ok)
      throw refusal(response.status, body, key, retryAfter(response.headers.get('retry-after'), Date.now()))
    const vectors = vectorsIn(body, texts.length, this.#dimensions)
    const dimensions = vectors[0]?.length ?? 0
    this.#dimensions = dimensions
    return { space: `${model}:${dimensions}`, vectors }
  }
}

async function textOf(response: Response): Promise<string> {
  const parts: Uint8Array[] = []
  let bytes = 0
  for await (const part of response.body ?? []) {
    bytes += part.byteLength
    if (bytes > ANSWER_BYTES_MAX)
      throw permanentError(`the embedding endpoint sent more than ${ANSWER_BYTES_MAX / 1048576} MiB`)
    parts.push(part)
  }
  return Buffer.concat(parts).toString('utf8')
}

async function explainingErrors<T>(url: string, waitMs: number, run: () => Promise<T>): Promise<T> {
  try {
    return await run()
  } catch (thrown) {
    if (thrown instanceof SwarmError) throw thrown
    if ((thrown as Error).name === 'TimeoutError')
      throw new TransientError('SWARM_TIMEOUT', `no answer from ${url} in ${waitMs} ms`)
    const { hint = 'Start the endpoint, or check embeddings.url.', why } = fetchFailure(thrown)
    throw new TransientError('SWARM_EMBEDDINGS', `${url} cannot be reached (${why})`, hint)
  }
}

/** Consecutive failures after which calls pause. */
const FAILURES_MAX = 3
/** The first pause; each further one is twice as long. Milliseconds. */
const PAUSE_MS = 1_000
const PAUSE_MS_MAX = 60_000

/** A circuit breaker: an endpoint that does not answer is not asked for a while. Times are monotonic milliseconds. */
export class Circuit {
  #failures = 0
  #shutUntil = 0

  /** Remaining pause in milliseconds; 0 when calls are allowed. */
  shutFor(now: number): number {
    return Math.max(0, this.#shutUntil - now)
  }

  /** Blocks calls for at least `ms`. */
  shut(now: number, ms: number): void {
    this.#shutUntil = Math.max(this.#shutUntil, now + ms)
  }

  worked(): void {
    this.#failures = 0
    this.#shutUntil = 0
  }

  failed(now: number): void {
    this.#failures += 1
    const beyond = this.#failures - FAILURES_MAX
    if (beyond >= 0) this.shut(now, Math.min(PAUSE_MS_MAX, PAUSE_MS * 2 ** beyond))
  }
}
