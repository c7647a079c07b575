import { type EndpointOptions, fetchFailure, firstChars, oneLine, readJson, SwarmError } from '../../common/index.ts'
import { redact } from '../../privacy/safety/index.ts'

/** Characters of an endpoint's message that are shown. UTF-16 units. */
const MESSAGE_CHARS_MAX = 200

/** The endpoints, by the name of their settings. */
const KINDS = {
  adviser: { path: '/chat/completions', code: 'SWARM_ADVISER', title: 'the adviser', answerMibMax: 0.25 },
  // 32 vectors of 8,192 numbers are 5 MiB of JSON.
  embeddings: { path: '/embeddings', code: 'SWARM_EMBEDDINGS', title: 'the embedding endpoint', answerMibMax: 16 },
} as const
export type EndpointName = keyof typeof KINDS

export interface EndpointReply {
  readonly ok: boolean
  readonly status: number
  readonly headers: Headers
  readonly body: string
}

/** A temporary failure: too many calls, a starting server, a hanging network. */
export class TransientError extends SwarmError {
  /** The endpoint's `Retry-After`, milliseconds. */
  readonly afterMs: number
  constructor(code: SwarmError['code'], why: string, next?: string, afterMs = 0) {
    super(code, why, next)
    this.afterMs = afterMs
  }
}

/** Posts JSON to an OpenAI-compatible endpoint, and explains its failures. */
export class Endpoint {
  readonly #name: EndpointName
  readonly #options: EndpointOptions
  readonly #closed = new AbortController()

  constructor(name: EndpointName, options: EndpointOptions) {
    this.#name = name
    this.#options = options
  }

  get closed(): AbortSignal {
    return this.#closed.signal
  }

  /** Aborts the requests in flight, which throw SWARM_STOPPING. */
  close(): void {
    this.#closed.abort(new SwarmError('SWARM_STOPPING', 'the node is shutting down'))
  }

  /** Returns the reply, whatever its status. Throws a SwarmError if there is none within `waitMs`. */
  async post(fields: object, waitMs: number): Promise<EndpointReply> {
    const { key, model, url } = this.#options
    const { code, path } = KINDS[this.#name]
    try {
      const response = await fetch(url.replace(/\/+$/, '') + path, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...(key ? { authorization: `Bearer ${key}` } : {}) },
        body: JSON.stringify({ model, ...fields }),
        // The key belongs to this endpoint, not to a server that it redirects to.
        redirect: 'manual',
        signal: AbortSignal.any([this.closed, AbortSignal.timeout(waitMs)]),
      })
      const { headers, ok, status } = response
      return { ok, status, headers, body: await this.#textOf(response) }
    } catch (thrown) {
      if (thrown instanceof SwarmError) throw thrown
      if ((thrown as Error).name === 'TimeoutError') throw this.timeout(waitMs)
      const { hint = `Start the endpoint, or check ${this.#name}.url.`, why } = fetchFailure(thrown)
      throw new TransientError(code, `${url} cannot be reached (${why})`, hint)
    }
  }

  timeout(waitMs: number): TransientError {
    const { timeoutMs, url } = this.#options
    const next = waitMs > timeoutMs ? undefined : `Raise ${this.#name}.timeoutMs, or choose a faster model.`
    return new TransientError('SWARM_TIMEOUT', `no answer from ${url} in ${waitMs} ms`, next)
  }

  /** Returns the error for a reply that is not `ok`, with the endpoint's own message. */
  refusal({ body, status }: Pick<EndpointReply, 'body' | 'status'>): SwarmError {
    const name = this.#name
    const { code, path, title } = KINDS[name]
    const checkKey = `Check ${name}.keyFile or MCP_SWARM_${name.toUpperCase()}_KEY.`
    const next: Readonly<Record<number, string>> = {
      401: checkKey,
      403: checkKey,
      404: `Check ${name}.model, and ${name}.url: it must end before ${path}, often with /v1.`,
      429: 'Check the rate limit and the quota of your account.',
    }
    return new SwarmError(code, this.quoting(`${title} answered ${status}`, messageIn(body)), next[status])
  }

  /** Appends a text of the endpoint to a reason: shortened, and without the key or other secrets. */
  quoting(why: string, text: string): string {
    const { key } = this.#options
    const redacted = redact(key ? text.replaceAll(key, '<key>') : text).text
    const shown = firstChars(oneLine(redacted), MESSAGE_CHARS_MAX).trim()
    return shown === '' ? why : `${why}: ${shown}`
  }

  async #textOf(response: Response): Promise<string> {
    const { answerMibMax, code, title } = KINDS[this.#name]
    const parts: Uint8Array[] = []
    let bytes = 0
    for await (const part of response.body ?? []) {
      bytes += part.byteLength
      if (bytes > answerMibMax * 2 ** 20) throw new SwarmError(code, `${title} sent more than ${answerMibMax} MiB`)
      parts.push(part)
    }
    return Buffer.concat(parts).toString('utf8')
  }
}

/** Reads `error.message` (OpenAI, llama.cpp), `error` (Ollama's own API) or `message` (vLLM). */
function messageIn(body: string): string {
  const { error, message } = Object(readJson(body))
  return [error?.message, error, message].find((one) => typeof one === 'string') ?? body
}
