import {
  asSwarmError,
  isItemId,
  type ItemId,
  NEAR_MAX,
  nodeOf,
  type Result,
  started,
  type Steps,
  waitFor,
} from '../common/index.ts'
import { type KnowledgeStore, millisOf, readRecord, type Revision, type StoredRevision } from '../knowledge/index.ts'
import type { TriedErrors } from '../knowledge/trust/index.ts'
import {
  bareDocument,
  type Embedded,
  EMBEDDED_MAX,
  type EmbeddedTexts,
  type Embedder,
  itemText,
  type UnembeddedPage,
  type SearchDocument,
  type SearchIndex,
  type SearchQuery,
  toDocument,
} from '../resolve/index.ts'
import { LAG_MIN } from './catch-up.ts'
import { readBody, readItem, visibilityOf } from './item-view.ts'
import { type RequestContext, runSteps } from './request-context.ts'
import { outbound } from '../safety/index.ts'

/** Revisions per batch. */
const BATCH = 64
/** Documents built without yielding (a few milliseconds) and written in one transaction. */
const SLICE = 16
/** Pause after a failed pass, ticks of 100 ms. */
const RETRY_TICKS = 50
/** Interval for checking that the index has lost nothing. Ticks. */
const CHECK_TICKS = 50
/** Longest wait of a caller until its item can be found, ticks. */
const WAIT_TICKS_MAX = 30

/** Row numbers that each repair of the store skips. */
const ROW_GAP = 2 ** 32

/** withoutGaps turns the last rows of store and index into counts. The index may have rows that a repair lost. */
export const withoutGaps = (stored: number, indexed: number) => ({
  stored: stored % ROW_GAP,
  indexed: indexed < stored ? Math.min(indexed % ROW_GAP, (stored % ROW_GAP) - 1) : stored % ROW_GAP,
})

/** indexLagOf returns the `unindexed` field of an answer, as after an upgrade, or on a full disk. */
export function indexLagOf({ rows }: Pick<RequestContext, 'rows'>): { readonly unindexed?: number } {
  const { indexed, isStuck, stored } = rows()
  return stored - indexed >= (isStuck ? 1 : LAG_MIN) ? { unindexed: stored - indexed } : {}
}

export interface IndexerParts {
  readonly store: Pick<KnowledgeStore, 'after'>
  /** Reads the current version of each item, as this node judges it. */
  readonly heads: (items: readonly ItemId[]) => Steps<readonly StoredRevision[]>
  readonly search: SearchIndex
  /** The row up to which the index was complete when it was opened. */
  readonly row: number
  readonly onError: (text: string) => void
  /** Pauses indexing while true, leaving the CPU to the store. */
  readonly isHeld: () => boolean
  /** Errors that an item was tried against. */
  readonly tried: (item: ItemId) => TriedErrors
  /** Called after items were indexed. */
  readonly onIndexed: (items: readonly ItemId[]) => void
}

/**
 * Keeps the search index in step with the store. It runs one pass at a time, in order of arrival, so every item up to
 * the index's row is searchable, even after a crash or a rebuild.
 */
export class Indexer {
  readonly #parts: IndexerParts
  #row: number
  #busy = false
  #isChecking = false
  #again = false
  /** Items to reindex. */
  readonly #stale = new Set<ItemId>()
  /** Stale items in the current batch; they are queued again if it fails. */
  #renewing: readonly ItemId[] = []
  #trouble: string | null = null
  #tick = 0
  #failedAt = 0
  #waiting: { readonly row: number; readonly since: number; readonly run: () => void }[] = []

  constructor(parts: IndexerParts) {
    this.#parts = parts
    this.#row = parts.row
  }

  get row(): number {
    return this.#row
  }
  /** True if nothing is left to index. `row` may still be below the store's, whose last rows can be removed. */
  get isComplete(): boolean {
    return !this.isBusy && !this.#again && this.#trouble === null
  }
  /** True while indexing is running or waiting for a check of the index. The check itself does not count. */
  get isBusy(): boolean {
    return this.#busy && (!this.#isChecking || this.#again)
  }

  /** Why the last pass failed; null if it succeeded. */
  get trouble(): string | null {
    return this.#trouble
  }

  /** Retries after a failure, checks the index, and releases callers that have waited too long. */
  tick(): void {
    this.#tick += 1
    if (this.#again && !this.#busy) this.kick()
    if (this.#trouble !== null && !this.#busy && this.#tick - this.#failedAt >= RETRY_TICKS) this.#check()
    else if (this.#parts.search.mayVanish && this.#tick % CHECK_TICKS === 0 && !this.#busy) this.#check()
    this.#release()
  }

  /** Checks that the index has lost nothing: its disk may have failed, or its file may have been removed. */
  #check(): void {
    this.#busy = true
    this.#isChecking = true
    this.#parts.search.standing((result) => {
      this.#isChecking = false
      if (result.ok) {
        const isShort = result.value < this.#row
        if (isShort && this.#trouble === null)
          this.#parts.onError(`it lost items after row ${result.value}, and is being built again`)
        this.#row = Math.min(this.#row, result.value)
        this.#again ||= isShort || this.#trouble !== null
      }
      this.#ended(result)
    })
  }

  /** Reindexes items whose text is unchanged but whose trust or outcomes have changed. */
  renew(items: readonly ItemId[]): void {
    for (const item of items) this.#stale.add(item)
    if (items.length > 0) this.kick()
  }

  /** Starts indexing new revisions, unless a pass is running. */
  kick(): void {
    this.#again = true
    if (this.#busy || this.#parts.isHeld()) return
    this.#busy = true
    runSteps(this.#follow(), (result) => this.#ended(result))
  }

  /** Runs a callback when the item of this row can be found, or the index has failed. */
  whenFindable(row: number, run: () => void): void {
    if (row <= this.#row) run()
    else this.#waiting.push({ row, since: this.#tick, run })
  }

  #ended(result: Result<unknown>): void {
    this.#busy = false
    if (!result.ok) {
      const { code, message } = result.error
      // A stopping node resumes at its next start, so no warning is needed.
      if (this.#trouble === null && code !== 'SWARM_STOPPING') this.#parts.onError(message)
      for (const item of this.#renewing) this.#stale.add(item)
      this.#trouble = message
      this.#failedAt = this.#tick
      this.#release()
    } else if (this.#again) this.kick()
  }

  /** Indexes batch after batch until nothing is new. The index's row advances with the last slice of each batch. */
  *#follow(): Steps<void> {
    const { heads: readHeads, isHeld, onIndexed, search, store, tried } = this.#parts
    while (!isHeld()) {
      this.#again = false
      /** The first row of each item in this batch. */
      const since = new Map<string, number>()
      let last = this.#row
      let items = this.#stale.values().take(BATCH).toArray()
      for (const item of items) this.#stale.delete(item)
      this.#renewing = items
      if (items.length === 0) {
        const arrived = yield* waitFor<readonly StoredRevision[]>((done) => store.after(last, BATCH, done))
        if (arrived.length === 0) {
          this.#trouble = null
          return
        }
        for (const { revision, row } of arrived.toReversed()) since.set(revision.item, row)
        items = [...new Set(arrived.flatMap(({ revision }) => subjectOf(revision) ?? []))]
        last = arrived.at(-1)?.row ?? last
      }
      const heads = yield* readHeads(items)
      const indexed: ItemId[] = []
      let written: (() => Steps<void>) | undefined
      for (let at = 0; at === 0 || at < heads.length; at += SLICE) {
        // Built while the index writes the previous slice.
        const { documents, gone } = split(heads.slice(at, at + SLICE), since, tried)
        const row = at + SLICE >= heads.length ? last : this.#row
        if (written) yield* written()
        written = started<void>((done) => search.index(documents, gone, row, done))
        indexed.push(...documents.map(({ item }) => item))
      }
      if (written) yield* written()
      this.#renewing = []
      this.#row = last
      this.#trouble = null
      this.#release()
      onIndexed(indexed)
    }
    this.#again = true
  }

  /** Runs the callbacks whose row is indexed, that have timed out, or all of them after a failure. */
  #release(): void {
    const isDue = ({ row, since }: { readonly row: number; readonly since: number }): boolean =>
      row <= this.#row || this.#trouble !== null || this.#tick - since >= WAIT_TICKS_MAX
    const ready = this.#waiting.filter(isDue)
    if (ready.length === 0) return
    this.#waiting = this.#waiting.filter((waiting) => !isDue(waiting))
    for (const { run } of ready) run()
  }
}

/**
 * subjectOf returns the item to index for a revision: the item itself, or the item of an outcome that reports an error.
 */
function subjectOf({ body, deleted, item }: Revision): ItemId | undefined {
  if (isItemId(item)) return item
  // Most outcomes report no error, and need not be parsed.
  if (deleted || !item.startsWith('o_') || !body.includes('"met"')) return undefined
  const record = readRecord(item, body)
  return record?.kind === 'outcome' && record.met ? record.item : undefined
}

function split(
  heads: readonly StoredRevision[],
  since: ReadonlyMap<string, number>,
  tried: IndexerParts['tried'],
): {
  readonly documents: SearchDocument[]
  readonly gone: ItemId[]
} {
  const documents: SearchDocument[] = []
  const gone: ItemId[] = []
  for (const { row, revision } of heads) {
    if (!isItemId(revision.item)) continue
    const document = documentOf(revision, revision.item, row, tried(revision.item))
    // Only a new version sets an item's position in lists; an outcome does not move it.
    if (document) documents.push({ ...document, since: since.get(revision.item) ?? row })
    else gone.push(revision.item)
  }
  return { documents, gone }
}

function documentOf(
  { body, deleted, hlc, origin }: Revision,
  item: ItemId,
  row: number,
  { failed, helped }: TriedErrors,
): SearchDocument | undefined {
  const read = deleted ? undefined : readBody(body)
  const author = nodeOf(origin)
  if (read?.is === 'item') return toDocument(read.item, item, row, author, helped, failed)
  return read?.is === 'newer'
    ? bareDocument(item, row, { at: millisOf(hlc), author, kind: read.newer.kind })
    : undefined
}

/** The built-in vector space of character n-grams, which every node has. */
const LETTERS = 'letters1'
/** Pause after a failure, ticks of 100 ms. */
const EMBED_RETRY_TICKS = 50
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
    embedder.embed([outbound('endpoint', 'swarm', text).value], 'question', (made) => {
      const values = made.ok ? made.value.vectors[0] : undefined
      if (!made.ok || values === undefined) return go(query)
      // Items with similar vectors come in addition to the others.
      go({ ...query, limit: query.limit + NEAR_MAX, vector: { space: made.value.space, values } })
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
function textOf({ body, deleted }: StoredRevision['revision']): EmbeddedTexts[number] | undefined {
  const item = deleted ? undefined : readItem(body)
  const visibility = item && visibilityOf(item)
  const text = item && itemText(item)
  return text && visibility && visibility !== 'private' ? outbound('endpoint', visibility, text).value : undefined
}
