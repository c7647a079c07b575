import { isItemId, type ItemId, nodeOf, type Result, started, type Steps, waitFor } from '../../common/index.ts'
import { runSteps } from '../../node/engine/context/index.ts'
import { bareDocument, type SearchDocument, type SearchIndex, toDocument } from '../../resolve/index.ts'
import { type KnowledgeStore, millisOf, readRecord, type Revision, type StoredRevision } from '../index.ts'
import { readBody, readItem } from '../items/index.ts'
import type { TriedErrors } from '../trust/index.ts'

/** Revisions per batch. */
const BATCH = 256
/** Documents written in one transaction. */
const SLICE = 64
/** Documents built between two pauses. Each takes about a millisecond, and a question waits for several pauses. */
const AT_ONCE = 2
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
  /** Calls `resume` after the event loop has sent and read what was waiting. Absent where work takes no time. */
  readonly pause?: ((resume: () => void) => void) | undefined
  /** Has the errors of many items read elsewhere, and then calls `resume`. Absent where work takes no time. */
  readonly readAhead?: ((errors: readonly string[], resume: () => void) => void) | undefined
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

  /** Returns true while one of these items waits to be reindexed. */
  isRenewing(items: readonly ItemId[]): boolean {
    return items.some((item) => this.#stale.has(item) || this.#renewing.includes(item))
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
    const { heads: readHeads, isHeld, onIndexed, readAhead, search, store } = this.#parts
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
      if (readAhead && heads.length > SLICE) yield (resume) => readAhead(heads.flatMap(errorOf), resume)
      const held = new Set<string>(heads.map(({ revision }) => revision.item))
      // An erasure may leave an item without any version.
      const erased = this.#renewing.filter((item) => !held.has(item))
      const indexed: ItemId[] = []
      let written: (() => Steps<void>) | undefined
      for (let at = 0; at === 0 || at < heads.length; at += SLICE) {
        // Built while the index writes the previous slice.
        const { documents, gone } = yield* split(heads.slice(at, at + SLICE), since, this.#parts)
        const row = at + SLICE >= heads.length ? last : this.#row
        if (written) yield* written()
        written = started<void>((done) => search.index(documents, [...gone, ...erased.splice(0)], row, done))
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

const errorOf = ({ revision }: StoredRevision): readonly string[] => [readItem(revision)?.error?.sample ?? []].flat()

function* split(
  heads: readonly StoredRevision[],
  since: ReadonlyMap<string, number>,
  { pause, tried }: IndexerParts,
): Steps<{ readonly documents: SearchDocument[]; readonly gone: ItemId[] }> {
  const documents: SearchDocument[] = []
  const gone: ItemId[] = []
  for (const [at, { row, revision }] of heads.entries()) {
    if (pause && at % AT_ONCE === 1) yield pause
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
  if (read?.is === 'item') return toDocument(read.item, item, row, { author, helped, failed })
  return read?.is === 'newer'
    ? bareDocument(item, row, { at: millisOf(hlc), author, kind: read.newer.kind })
    : undefined
}
