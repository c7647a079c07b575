import type { FastifyReply, FastifyRequest, RouteOptions } from 'fastify'
import { type Clock, DAY_MS, sha256, SwarmError } from '../../common/index.ts'
import { idempotencyKeyIn } from '../http/index.ts'

/** Lifetime of a stored response; a later retry is a new request. Milliseconds. */
const KEPT_MS = DAY_MS
/** A request still running after this long is considered lost. Milliseconds. */
const RUNNING_MS_MAX = 10 * 60_000
/** Stored answers per holder. */
const PER_HOLDER_MAX = 256
const ENTRIES_MAX = 4_096
const ANSWER_CHARS_MAX = 64 * 1024
const CHARS_MAX = 16 * 1024 * 1024

/** An answer as it was sent. */
interface StoredReply {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  /** Null if the request succeeded but its response cannot be replayed, because it is secret or too large. */
  readonly body: string | null
}

interface Entry {
  readonly fingerprint: string
  readonly since: number
  kept: StoredReply | undefined
}

/**
 * Stores the responses to writes with an `Idempotency-Key`, for replay. They are kept in memory, limited per holder and
 * in total; a holder's oldest is evicted first.
 */
export class IdempotencyCache {
  readonly #clock: Clock
  readonly #holders = new Map<string, Map<string, Entry>>()
  #entries = 0
  #chars = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#entries
  }

  /** Returns the stored answer; undefined for a new request. Throws SWARM_IN_PROGRESS, SWARM_KEY_REUSED. */
  begin(holder: string, key: string, fingerprint: string): StoredReply | undefined {
    const now = this.#clock.now()
    const known = this.#holders.get(holder)?.get(key)
    if (known && now - known.since < (known.kept ? KEPT_MS : RUNNING_MS_MAX)) {
      if (known.fingerprint !== fingerprint) throw OTHER
      if (known.kept) return known.kept
      throw RUNNING
    }
    this.drop(holder, key)
    const own = this.#holders.getOrInsertComputed(holder, () => new Map())
    own.set(key, { fingerprint, since: now, kept: undefined })
    this.#entries += 1
    if (own.size > PER_HOLDER_MAX) this.#dropOldest(holder)
    if (this.#entries > ENTRIES_MAX) this.#dropOldest(this.#largest())
    return undefined
  }

  /** Stores the response of a successful request. */
  end(holder: string, key: string, kept: StoredReply): void {
    const entry = this.#holders.get(holder)?.get(key)
    if (!entry) return
    const isLong = (kept.body?.length ?? 0) > ANSWER_CHARS_MAX
    entry.kept = isLong ? { ...kept, body: null } : kept
    this.#chars += entry.kept.body?.length ?? 0
    while (this.#chars > CHARS_MAX) this.#dropOldest(this.#largest())
  }

  #largest(): string {
    let [name, most] = ['', -1]
    for (const [holder, { size }] of this.#holders) if (size > most) [name, most] = [holder, size]
    return name
  }

  #dropOldest(holder: string): void {
    for (const key of this.#holders.get(holder)?.keys() ?? []) return this.drop(holder, key)
  }

  /** Forgets a request, so that its key may be used again. */
  drop(holder: string, key: string): void {
    const own = this.#holders.get(holder)
    const entry = own?.get(key)
    if (!own || !entry) return
    own.delete(key)
    this.#entries -= 1
    this.#chars -= entry.kept?.body?.length ?? 0
    if (own.size === 0) this.#holders.delete(holder)
  }
}

/** Stored headers of an answer. */
const HEADERS = ['content-type', 'location', 'etag', 'link', 'retry-after'] as const

declare module 'fastify' {
  interface FastifyRequest {
    /** SHA-256 of the body of a request with an `Idempotency-Key`. */
    bodySum: string
  }
}

/** Returns the hooks of a route that make a write with an `Idempotency-Key` take effect once, however often it is sent. */
export function idempotencyHooks(cache: IdempotencyCache): Pick<RouteOptions, 'onSend' | 'preHandler'> {
  /** Keys of the requests whose answer will be stored. */
  const firsts = new WeakMap<FastifyRequest, string>()
  return {
    preHandler(request, reply, done) {
      const key = idempotencyKeyIn(request.headers)
      if (key === undefined) return done()
      const kept = cache.begin(request.caller.actor, key, fingerprintOf(request))
      if (kept) return void replay(reply, kept)
      firsts.set(request, key)
      done()
    },
    onSend(request, reply, payload, done) {
      const key = firsts.get(request)
      if (key !== undefined) keep(cache, request.caller.actor, key, reply, payload)
      done()
    },
  }
}

const RUNNING = new SwarmError(
  'SWARM_IN_PROGRESS',
  'the first request with this Idempotency-Key is still running',
  'Send it again in a moment to get the same answer.',
)
const OTHER = new SwarmError(
  'SWARM_KEY_REUSED',
  'this Idempotency-Key was used for another request',
  'Use a new key for each write, and repeat a write with the same body.',
)

/** Everything that identifies the same request. */
const fingerprintOf = ({ bodySum, headers, method, url }: FastifyRequest): string =>
  sha256([method, url, headers['if-match'] ?? '', bodySum].join('\n'))

function replay(reply: FastifyReply, { body, headers, status }: StoredReply): FastifyReply {
  if (body === null)
    throw new SwarmError(
      'SWARM_CONFLICT',
      'this was done already, and its answer is shown only once',
      'Check the current state. To do it again, use a new Idempotency-Key.',
    )
  return reply.code(status).headers(headers).header('idempotency-replayed', 'true').send(body)
}

/** Refusals are not stored: nothing was done, and a repetition may succeed. */
function keep(cache: IdempotencyCache, holder: string, key: string, reply: FastifyReply, payload: unknown): void {
  const { statusCode: status } = reply
  if (status < 200 || status >= 300) return cache.drop(holder, key)
  const headers: Record<string, string> = {}
  for (const name of HEADERS) {
    const value = reply.getHeader(name)
    if (typeof value === 'string') headers[name] = value
  }
  // An answer with a secret is never stored.
  const isSecret = String(reply.getHeader('cache-control') ?? '').includes('no-store')
  cache.end(holder, key, { status, headers, body: typeof payload === 'string' && !isSecret ? payload : null })
}
