import type { Done } from '../../common/index.ts'
import type { Outbound } from '../../privacy/safety/index.ts'

/**
 * An embedding vector, one byte per dimension. Only vectors of one space can be compared; the space names the
 * model and its dimensions.
 */
export interface Embedding {
  readonly space: string
  readonly values: Int8Array
}

export interface Embedded {
  readonly space: string
  /** In the order of the texts. */
  readonly vectors: readonly Int8Array[]
}

/** Redacted texts. */
export type EmbeddedTexts = readonly Outbound<'endpoint', string>[]

/** Texts per call. */
export const EMBEDDED_MAX = 32

/**
 * The optional client of an embedding endpoint. Each call answers through `done` exactly once, after it has returned.
 * A `question` is answered in time or fails with SWARM_TIMEOUT; `background` calls are retried. Other failures are
 * SWARM_EMBEDDINGS, which is immediate while the endpoint is down.
 */
export interface Embedder {
  /** 1 to `EMBEDDED_MAX` texts. */
  embed(texts: EmbeddedTexts, urgency: 'question' | 'background', done: Done<Embedded>): void
}
