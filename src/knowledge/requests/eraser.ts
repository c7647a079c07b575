import {
  asSwarmError,
  type Done,
  isPrivateOrigin,
  type ItemId,
  type Steps,
  SwarmError,
  waitFor,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import type { TaskStore } from '../../swarm/router/tasks/index.ts'
import type { Collected, KnowledgeStore, Revision, Scrubbable, StoredRevision } from '../index.ts'
import { type Erasure, lastNumbers } from '../trust/index.ts'
import type { Indexer } from './indexer.ts'
import { writeRecord } from './outcomes.ts'

/** Items in one call of a store, which bounds the versions in memory and the size of a statement. */
const BATCH = 200
/** Pause after a pass, so that erasures in a row share the next one: each rewrites the index. Ticks. */
const REST_TICKS = 10
/** Pause after a failed pass, and the longest wait for the index. Ticks. */
const RETRY_TICKS = 50

export interface StoredAnswers extends Scrubbable {
  /** Returns the ids of the tasks whose answer names one of these items. */
  naming(items: readonly ItemId[], done: Done<readonly string[]>): void
}

/** The stores that may hold the texts of an item. */
export interface ErasedStores {
  readonly store: KnowledgeStore
  readonly search: Scrubbable
  readonly tasks: { readonly store: Pick<TaskStore, 'remove'> & StoredAnswers }
  /** Overwrites the texts of these revisions, given by their bodies, in the log of commands. Throws if it cannot. */
  readonly eraseRecords?: ((bodies: readonly string[]) => void) | undefined
  /** Deletes the answers that the module `memory` remembered from these items. */
  readonly eraseMemories?: ((items: readonly ItemId[], done: Done<void>) => void) | undefined
}

interface EraserParts {
  readonly ports: ErasedStores
  readonly indexer: Pick<Indexer, 'isRenewing' | 'renew' | 'trouble'>
  /** Called with each answer of the store to `erase`, also one that comes after its time-out. */
  readonly removed: Done<Collected>
}

/**
 * Applies erasures on this node. A pass removes the covered revisions, then the copies of their texts, and then confirms.
 * Each start checks all erased items again, so nothing is lost in a crash.
 */
export class Eraser {
  readonly #node: RequestContext
  readonly #parts: EraserParts
  /** The erasures that were noticed, and whether each counted as a member's. */
  readonly #noticed = new Map<Erasure, boolean>()
  #noticedIn: object | undefined
  /** Items that may have covered revisions in the store. */
  readonly #due = new Set<ItemId>()
  /** Items whose texts may be in the index, in stored answers or in write-ahead logs. */
  readonly #copied = new Set<ItemId>()
  #isBusy = false
  #restTicks = 0
  #trouble: string | null = null

  constructor(node: RequestContext, parts: EraserParts) {
    this.#node = node
    this.#parts = parts
  }

  /** Notes revisions of erased items, which a returning node or a backup may bring. */
  stored(revisions: readonly Revision[]): void {
    const { trust } = this.#node
    for (const revision of revisions)
      if (trust.isErased(revision)) for (const { item } of trust.ledger.erasures.about(revision)) this.#due.add(item)
  }

  /** Returns the next pass if one is due. A node that is behind waits: it may not know yet who is a guest. */
  tick(): Steps<void> | undefined {
    if (this.#isBusy || this.#restTicks-- > 0) return undefined
    this.#notice()
    if (this.#due.size + this.#copied.size === 0 || !this.#node.isCaughtUp()) return undefined
    this.#isBusy = true
    return this.#pass()
  }

  /** Finds new erasures, and those whose author's standing has changed. */
  #notice(): void {
    const { authors, ledger, now } = this.#node.trust
    const generation = authors.generation(now)
    if (generation === this.#noticedIn) return
    this.#noticedIn = generation
    for (const erasure of ledger.erasures.all) {
      const isByMember = authors.isByMember(erasure, now)
      if (this.#noticed.get(erasure) !== isByMember) this.#due.add(erasure.item)
      this.#noticed.set(erasure, isByMember)
    }
  }

  *#pass(): Steps<void> {
    const { note, self, trust } = this.#node
    const fresh = [...this.#noticed.keys()].filter((one) => !trust.ledger.erasures.hasApplied(self, one))
    for (const { item } of fresh) this.#copied.add(item)
    const items = [...this.#due]
    this.#due.clear()
    try {
      for (const erasure of fresh) yield* this.#extendToPrivate(erasure)
      for (const batch of batchesOf(items)) yield* this.#removeRevisions(batch)
      if (this.#copied.size > 0) yield* this.#removeCopies([...this.#copied])
      this.#copied.clear()
      yield* this.#confirm(fresh)
      this.#trouble = null
      this.#restTicks = REST_TICKS
    } catch (error) {
      const { message } = asSwarmError(error)
      if (message !== this.#trouble) note('warn', `an erasure is not complete, and is tried again: ${message}`)
      for (const item of items) this.#due.add(item)
      this.#trouble = message
      this.#restTicks = RETRY_TICKS
    } finally {
      this.#isBusy = false
    }
  }

  /**
   * Erases the private versions and the addition of an item that has left this node, when a member erases it. The
   * member's erasure does not cover them: other private items may have the id of a shared one by chance.
   */
  *#extendToPrivate(erasure: Erasure): Steps<void> {
    const { self, trust } = this.#node
    const { by, item, until } = erasure
    const addition = trust.ledger.additions.get(item)
    if (by === self || !addition?.record.left || !trust.authors.isByMember(erasure, trust.now)) return
    const decision = {
      v: 1,
      kind: 'decision',
      decide: 'erase',
      about: item,
      until: Math.max(until, addition.hlc + 1),
    } as const
    yield* writeRecord(this.#node, decision, { isPrivate: true })
  }

  *#removeRevisions(items: readonly ItemId[]): Steps<void> {
    const { trust } = this.#node
    const { ports, removed } = this.#parts
    const left: Revision[] = []
    for (let after = 0; ;) {
      const page = yield* waitFor<readonly StoredRevision[]>((done) => ports.store.about(items, after, done))
      const last = page.at(-1)
      if (!last) break
      after = last.row
      const { erased = [], other = [] } = Object.groupBy(page, ({ revision }) =>
        trust.isErased(revision) ? 'erased' : 'other',
      )
      for (const { revision } of other) left.push(revision)
      if (erased.length === 0) continue
      for (const { revision } of erased)
        for (const { item } of trust.ledger.erasures.about(revision)) this.#copied.add(item)
      // Once the revisions are gone, nothing says which texts they had.
      ports.eraseRecords?.(erased.map(({ revision }) => revision.body))
      const rows = erased.map(({ row }) => row)
      yield* waitFor<Collected>((done) =>
        ports.store.erase(rows, (result) => {
          removed(result)
          done(result)
        }),
      )
    }
    // The store answers in order, so `left` has all that the ledger has learned up to the empty page.
    trust.ledger.replace(items, left)
    trust.copies.learn(items.map((item) => ({ item })))
  }

  *#removeCopies(items: readonly ItemId[]): Steps<void> {
    const { pause, tasks } = this.#node
    const { indexer, ports } = this.#parts
    indexer.renew(items)
    yield* waitFor<void>((done) => ports.store.scrub(done))
    // A node without durable tasks has no file for them, and asking would create it.
    if (tasks.index.size > 0) {
      for (const id of yield* waitFor<readonly string[]>((done) => ports.tasks.store.naming(items, done))) {
        const entry = tasks.index.get(id)
        if (entry) tasks.forget(entry)
        // This call reports a failure, and so it is repeated.
        yield* waitFor<void>((done) => ports.tasks.store.remove([id], done))
      }
      yield* waitFor<void>((done) => ports.tasks.store.scrub(done))
    }
    for (let tick = 0; indexer.isRenewing(items); tick++) {
      if (tick === RETRY_TICKS) throw new SwarmError('SWARM_INDEXING', indexer.trouble ?? 'the index is behind')
      yield* pause(1)
    }
    yield* waitFor<void>((done) => ports.search.scrub(done))
    const { eraseMemories } = ports
    if (eraseMemories)
      for (const batch of batchesOf(items)) yield* waitFor<void>((done) => eraseMemories(batch, done))
  }

  /** Records that these erasures are applied. Other nodes must not learn of the private ones. */
  *#confirm(erasures: readonly Erasure[]): Steps<void> {
    for (const [isPrivate, some] of Map.groupBy(erasures, ({ origin }) => isPrivateOrigin(origin))) {
      const applied = { about: this.#node.self, written: lastNumbers(some) }
      yield* writeRecord(this.#node, { v: 1, kind: 'decision', decide: 'erased', ...applied }, { isPrivate })
    }
  }
}

const batchesOf = (items: readonly ItemId[]): readonly (readonly ItemId[])[] =>
  Array.from({ length: Math.ceil(items.length / BATCH) }, (_, at) => items.slice(at * BATCH, (at + 1) * BATCH))
