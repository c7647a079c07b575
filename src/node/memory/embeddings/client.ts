import { setTimeout as pause } from 'node:timers/promises'
import {
  asSwarmError,
  type EndpointOptions,
  failed,
  firstChars,
  ok,
  type Result,
  SwarmError,
} from '../../../common/index.ts'
import { type Embedded, EMBEDDED_MAX, type EmbeddedTexts, type Embedder } from '../../../resolve/index.ts'
import { Endpoint, EndpointFailures, type FailingEndpoint, TransientError } from '../../endpoint/index.ts'
import { PROBE } from '../index.ts'
import { classified, InternalError, permanentError, vectorsIn } from './answer.ts'

/** Time-out for many texts at once, on a busy machine. Milliseconds. */
const BACKGROUND_MS_MAX = 30_000
/** Tries in the background, each after twice the previous pause. */
const TRIES_MAX = 3
const RETRY_MS = 250
/** Requests of questions that may continue after the question has stopped waiting. */
const OUTLASTING_MAX = 4
/** Longest text that is sent, as docs/privacy.md promises. UTF-16 units. */
const TEXT_CHARS_MAX = 2_000

type Urgency = Parameters<Embedder['embed']>[1]

/**
 * Requests vectors from an OpenAI-compatible endpoint. The first answer determines the model's dimensions and, with
 * its name, the name of the vector space; a different number later is an error.
 */
export class EmbeddingEndpoint implements Embedder {
  readonly #options: EndpointOptions
  readonly #endpoint: Endpoint
  /** Questions give up earlier than background work: an endpoint may be too slow for one and not for the other. */
  readonly #circuits: Readonly<Record<Urgency, Circuit>> = { question: new Circuit(), background: new Circuit() }
  readonly #failures: Readonly<Record<Urgency, EndpointFailures>> = {
    question: new EndpointFailures('embeddings'),
    background: new EndpointFailures('embeddings'),
  }
  #dimensions: number | undefined
  #outlasting = 0

  constructor(options: EndpointOptions) {
    this.#options = options
    this.#endpoint = new Endpoint('embeddings', options)
  }

  get failing(): FailingEndpoint | undefined {
    return this.#failures.background.reported ?? this.#failures.question.reported
  }

  embed(...[texts, urgency, done]: Parameters<Embedder['embed']>): void {
    void this.#answer(texts, urgency, done)
  }

  /** Aborts the calls in flight. */
  close(): void {
    this.#endpoint.close()
  }

  async #answer(...[texts, urgency, done]: Parameters<Embedder['embed']>): Promise<void> {
    const circuit = this.#circuits[urgency]
    let result: Result<Embedded>
    try {
      result = ok(await this.#withRetries(texts, urgency, circuit))
      this.#worked(urgency)
    } catch (thrown) {
      const { closed } = this.#endpoint
      result = failed(asSwarmError(closed.aborted ? closed.reason : thrown))
    }
    done(result)
  }

  #worked(urgency: Urgency): void {
    this.#circuits[urgency].worked()
    this.#failures[urgency].worked()
  }

  async #withRetries(texts: EmbeddedTexts, urgency: Urgency, circuit: Circuit): Promise<Embedded> {
    if (texts.length === 0 || texts.length > EMBEDDED_MAX)
      throw new SwarmError('SWARM_BAD_INPUT', `1 to ${EMBEDDED_MAX} texts are embedded at once, not ${texts.length}`)
    for (let left = urgency === 'question' ? 1 : TRIES_MAX, wait = RETRY_MS; ; wait *= 2) {
      const { last } = this.#failures[urgency]
      if (last && circuit.shutFor(performance.now()) > 0) throw permanentError(last.why, last.next)
      try {
        return await (urgency === 'question' ? this.#askForQuestion(texts) : this.#ask(texts, BACKGROUND_MS_MAX))
      } catch (thrown) {
        const failure = asSwarmError(thrown)
        this.#failures[urgency].failed(failure)
        // A refused text does not open the circuit.
        if (failure.code === 'SWARM_BAD_INPUT') throw failure
        left -= 1
        if (urgency === 'background' && (await this.#isCausedBy(texts, failure))) {
          if (texts.length > 1 || left === 0) throw new SwarmError('SWARM_BAD_INPUT', failure.why)
        } else {
          circuit.failed(performance.now())
          if (thrown instanceof TransientError) circuit.shut(performance.now(), thrown.afterMs)
          if (left === 0 || !(thrown instanceof TransientError) || thrown.afterMs > wait) throw thrown
        }
      }
      await pause(wait, undefined, { signal: this.#endpoint.closed })
    }
  }

  /**
   * Returns whether these texts fail although a short one works: llama.cpp answers a long text with status 500, and a
   * slow model needs too long for many.
   */
  async #isCausedBy(texts: EmbeddedTexts, failure: SwarmError): Promise<boolean> {
    const isSuspect = failure instanceof InternalError || (failure.code === 'SWARM_TIMEOUT' && texts.length > 1)
    return isSuspect && this.#ask(PROBE, BACKGROUND_MS_MAX).then(Boolean, () => false)
  }

  /**
   * Waits `timeoutMs`, but lets the request finish: Ollama stops loading a model when the client leaves. If the model is
   * fast afterwards, the circuit closes.
   */
  async #askForQuestion(texts: EmbeddedTexts): Promise<Embedded> {
    const { timeoutMs } = this.#options
    if (this.#outlasting >= OUTLASTING_MAX) return this.#ask(texts, timeoutMs)
    this.#outlasting += 1
    const request = this.#ask(texts, BACKGROUND_MS_MAX)
    const inTime = Promise.race([request, pause(timeoutMs, undefined, { ref: false })])
    Promise.all([inTime, request])
      .then(async ([made]) => {
        if (made) return
        await this.#ask(texts, timeoutMs)
        this.#worked('question')
      })
      // The question has reported its failure.
      .catch(() => {})
      .finally(() => (this.#outlasting -= 1))
    const made = await inTime
    if (!made) throw this.#endpoint.timeout(timeoutMs)
    return made
  }

  async #ask(texts: EmbeddedTexts, waitMs: number): Promise<Embedded> {
    const input = texts.map((text) => firstChars(text, TEXT_CHARS_MAX).toWellFormed())
    const reply = await this.#endpoint.post({ input, encoding_format: 'float' }, waitMs)
    if (!reply.ok) throw classified(this.#endpoint.refusal(reply), reply)
    const vectors = vectorsIn(reply.body, texts.length, this.#dimensions)
    const dimensions = vectors[0]?.length ?? 0
    this.#dimensions = dimensions
    return { space: `${this.#options.model}:${dimensions}`, vectors }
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
