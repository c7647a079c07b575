import { asSwarmError, isItemId, NEAR_MAX, RecentMap, type Steps, waitFor } from '../../common/index.ts'
import { runSteps } from '../../node/engine/context/index.ts'
import { outbound } from '../../privacy/safety/index.ts'
import {
  type Embedded,
  EMBEDDED_MAX,
  type EmbeddedTexts,
  type Embedder,
  itemText,
  type SearchIndex,
  type SearchQuery,
  type UnembeddedPage,
} from '../../resolve/index.ts'
import type { Revision } from '../index.ts'
import { readItem, visibilityOf } from '../items/index.ts'
import type { IndexerParts } from './indexer.ts'

/** The built-in vector space of character n-grams, which every node has. */
const LETTERS = 'letters1'
/** Pause after a failure, ticks of 100 ms. */
const EMBED_RETRY_TICKS = 50
/** Questions whose vectors are kept. Up to 20 unanswered ones are asked again whenever items arrive. */
const QUESTIONS_MAX = 64
/** A text that is embedded to learn the model's vector space. */
const PROBE = [outbound('endpoint', 'swarm', 'error').value]

export interface EmbeddingIndexerParts {
  readonly embedder: Embedder | undefined
  readonly search: SearchIndex
  readonly heads: IndexerParts['heads']
  /** While true, no vectors are made. */
  readonly isHeld: () => boolean
  readonly onError: (text: string) => void
}

/**
 * Computes vectors for indexed items, one batch at a time, newest first. The index tracks which items lack one, so the
 * work resumes after a restart and starts over for a new model.
 */
export class EmbeddingIndexer {
  readonly #parts: EmbeddingIndexerParts
  readonly #questions = new RecentMap<string, NonNullable<SearchQuery['vector']>>(QUESTIONS_MAX)
  #space: string | undefined
  #embedded = 0
  #left = 0
  #trouble: string | null = null
  #busy = false
  #again = true
  #tick = 0
  #failedAt = 0
  /** Batch size. Drops to one after the endpoint refuses a batch, to find the text that it refuses. */
  #batch = EMBEDDED_MAX

  constructor(parts: EmbeddingIndexerParts) {
    this.#parts = parts
  }

  /** Returns how many of the items have a vector, and in which space. */
  status(items: number) {
    return {
      space: this.#space ?? LETTERS,
      items: this.#space ? this.#embedded : items,
      /** Items that wait for a vector. */
      waiting: this.#left,
      /** Why no vectors are made, or why the space of the endpoint is unknown; null when all is well. */
      trouble: this.#trouble,
    }
  }

  /** True while items wait for their vectors, unless the endpoint fails. */
  get hasWork(): boolean {
    return this.#left > 0 && this.#trouble === null
  }

  /** Called after items were indexed. */
  kick(): void {
    this.#again = true
  }

  tick(): void {
    this.#tick += 1
    const { embedder, isHeld } = this.#parts
    if (!embedder || this.#busy || !this.#again || isHeld()) return
    if (this.#trouble !== null && this.#tick - this.#failedAt < EMBED_RETRY_TICKS) return
    this.#busy = true
    this.#again = false
    runSteps(this.#embedNext(embedder), (result) => {
      this.#busy = false
      const why = result.ok ? null : result.error.message
      if (why !== null && this.#trouble === null)
        this.#parts.onError(`vectors cannot be computed: ${why}; search works without them`)
      this.#again ||= why !== null
      this.#trouble = why
      this.#failedAt = this.#tick
    })
  }

  /** Calls `go` with the query, extended by the text's vector if that arrives in time. */
  withVector(query: SearchQuery, text: string | undefined, go: (query: SearchQuery) => void): void {
    const { embedder } = this.#parts
    if (!embedder || this.#space === undefined || text === undefined || text === '') return go(query)
    // Items with similar vectors come in addition to the others.
    const limit = query.limit + NEAR_MAX
    const known = this.#questions.get(text)
    if (known) return go({ ...query, limit, vector: known })
    embedder.embed([outbound('endpoint', 'swarm', text).value], 'question', (made) => {
      const values = made.ok ? made.value.vectors[0] : undefined
      if (!made.ok || values === undefined) return go(query)
      const vector = { space: made.value.space, values }
      this.#questions.set(text, vector)
      go({ ...query, limit, vector })
    })
  }

  /** Makes the vectors of one batch. */
  *#embedNext(embedder: Embedder): Steps<void> {
    const { heads: readHeads, search } = this.#parts
    const embed = (texts: EmbeddedTexts): Steps<Embedded> =>
      waitFor((done) => embedder.embed(texts, 'background', done))
    const space = (this.#space ??= (yield* embed(PROBE)).space)
    const { documents, has, left } = yield* waitFor<UnembeddedPage>((done) =>
      search.lacking(space, this.#batch, done),
    )
    this.#embedded = has
    this.#left = left
    if (documents.length === 0) return
    this.#again = true
    const items = documents.map(({ item }) => item).filter(isItemId)
    const heads = yield* readHeads(items)
    const texts = heads.flatMap(({ revision }) => {
      const text = textOf(revision)
      return text === undefined ? [] : [{ item: revision.item, text }]
    })
    const vectors = new Map<string, Int8Array | undefined>()
    if (texts.length > 0)
      try {
        const made = yield* embed(texts.map(({ text }) => text))
        // The endpoint may use another model by now.
        this.#space = made.space
        for (const [at, { item }] of texts.entries()) vectors.set(item, made.vectors[at])
        this.#batch = Math.min(EMBEDDED_MAX, this.#batch * 2)
      } catch (error) {
        if (asSwarmError(error).code !== 'SWARM_BAD_INPUT') throw error
        if (texts.length > 1) {
          this.#batch = 1
          return
        }
        // The item is left without a vector only if the endpoint refuses this text in particular.
        if (!(yield* canEmbed(embed))) throw error
      }
    const made = documents.map((one) => ({ ...one, values: vectors.get(one.item) ?? new Int8Array(0) }))
    yield* waitFor<void>((done) => search.keep(this.#space ?? space, made, done))
  }
}

function* canEmbed(embed: (texts: EmbeddedTexts) => Steps<Embedded>): Steps<boolean> {
  try {
    yield* embed(PROBE)
    return true
  } catch {
    return false
  }
}

/** Private items and items without text have no vector. */
function textOf(revision: Revision): EmbeddedTexts[number] | undefined {
  const item = readItem(revision)
  const visibility = item && visibilityOf(item)
  const text = item && itemText(item)
  return text && visibility && visibility !== 'private' ? outbound('endpoint', visibility, text).value : undefined
}
