import { quantised, readJson, SwarmError } from '../../../common/index.ts'
import { type EndpointReply, TransientError } from '../../endpoint/index.ts'

/** Limits of plausible dimensions of a model. */
const DIMENSIONS_MIN = 8
const DIMENSIONS_MAX = 8192

/** A permanent failure: the same call fails again. */
export const permanentError = (why: string, next?: string): SwarmError =>
  new SwarmError('SWARM_EMBEDDINGS', why, next)

/** Status 500: the endpoint is broken, or cannot process one of the texts. */
export class InternalError extends TransientError {}

/** Longest `Retry-After` that is honoured. Milliseconds. */
const RETRY_AFTER_MS_MAX = 3_600_000

/** Parses the header `Retry-After`: seconds, or a date (RFC 9110). */
export function retryAfter(header: string | null, now: number): number {
  if (header === null) return 0
  const ms = /^\d+$/.test(header.trim()) ? Number(header) * 1000 : Date.parse(header) - now
  return Number.isFinite(ms) ? Math.min(Math.max(ms, 0), RETRY_AFTER_MS_MAX) : 0
}

/** Returns the vectors in the answer to `count` texts, one byte per dimension. Throws SWARM_EMBEDDINGS. */
export function vectorsIn(body: string, count: number, dimensions: number | undefined): readonly Int8Array[] {
  const data = dataOf(body)
  if (data.length !== count)
    throw permanentError(`the embedding endpoint sent ${data.length} vectors for ${count} texts`)
  const vectors: (Int8Array | undefined)[] = data.map(() => undefined)
  for (const [at, entry] of data.entries()) {
    const index = entry.index ?? at
    if (!Number.isInteger(index) || index < 0 || index >= count || vectors[index])
      throw permanentError('the embedding endpoint numbered its vectors incorrectly')
    vectors[index] = vectorOf(entry.embedding)
  }
  const lengths = new Set([...vectors.map((vector) => vector?.length), ...(dimensions ? [dimensions] : [])])
  if (lengths.size > 1)
    throw permanentError(
      `the embedding endpoint sent vectors of ${[...lengths].reverse().join(' and of ')} dimensions`,
      'The model behind this name has changed: give it its own name in embeddings.model, and restart the node.',
    )
  return vectors as readonly Int8Array[]
}

function vectorOf(embedding: unknown): Int8Array {
  const isList = Array.isArray(embedding) && embedding.every((one) => typeof one === 'number')
  if (!isList)
    throw permanentError(
      'the embedding endpoint sent something other than numbers',
      'It must support the float format.',
    )
  const values = embedding as readonly number[]
  if (values.length < DIMENSIONS_MIN || values.length > DIMENSIONS_MAX)
    throw permanentError(
      `the embedding endpoint sent a vector of ${values.length} dimensions; ${DIMENSIONS_MIN} to ${DIMENSIONS_MAX} are supported`,
      'Choose another embeddings.model.',
    )
  // A zero vector is similar to nothing.
  return quantised(values) ?? new Int8Array(values.length)
}

function dataOf(body: string): readonly { readonly index?: number; readonly embedding?: unknown }[] {
  const value = readJson(body)
  const data = typeof value === 'object' && value !== null && 'data' in value ? value.data : undefined
  if (Array.isArray(data) && data.every((entry) => typeof entry === 'object' && entry !== null))
    return data as readonly { index?: number; embedding?: unknown }[]
  throw permanentError(
    'the server at embeddings.url is not an embedding endpoint: its answer has no `data`',
    'embeddings.url must end before /embeddings, often with /v1.',
  )
}

/** Classifies a refusal by its status: whether a retry can help, and whether a text may be the cause. */
export function classified(refusal: SwarmError, { headers, status }: EndpointReply): SwarmError {
  const { code, next, why } = refusal
  const afterMs = retryAfter(headers.get('retry-after'), Date.now())
  if (status === 500) return new InternalError(code, why, next, afterMs)
  if (status === 429 || status >= 500) return new TransientError(code, why, next, afterMs)
  return TEXT_REFUSED.has(status) ? new SwarmError('SWARM_BAD_INPUT', why) : refusal
}

/** Statuses that may be caused by the text: too long, or with characters that the model does not accept. */
const TEXT_REFUSED: ReadonlySet<number> = new Set([400, 413, 422])
