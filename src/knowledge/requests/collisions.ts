import { isItemId, type ItemId, type NodeId, nodeOf, type Steps, SwarmError } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { levelOf, toDocument } from '../../resolve/index.ts'
import { folded, type StoredRevision } from '../index.ts'
import { byItem, readItem, type TrustService } from '../items/index.ts'
import { itemsOfGuests } from '../trust/index.ts'
import { findCandidates } from './candidates.ts'

/** Items with the same fingerprint that are compared. */
const CANDIDATES = 10
/** Pause between two checks of all items of guests: 50 times as long as the last one took, within these limits. Ticks. */
const RECHECK_TICKS = { perMs: 0.5, min: 10, max: 600 }

/**
 * Finds guests' items that contradict a confirmed item of another owner: the same exact error, another action. They are
 * held for review while that is so. Items are checked one at a time after they were indexed, and all of them at the
 * start and after changes.
 */
export class Collisions {
  readonly #trust: TrustService
  readonly #waiting = new Set<ItemId>()
  #isChecking = false
  /** The store's last row at the start of the last check of all items. */
  #recheckedRow = -1
  #pauseTicks = 0

  constructor(trust: TrustService) {
    this.#trust = trust
    this.add(itemsOfGuests(trust.judge, trust.now))
  }

  /** Queues the items written by guests; other items are never held for review. */
  add(items: Iterable<ItemId>): void {
    for (const item of items) if (this.#mayCollide(item)) this.#waiting.add(item)
  }

  /** True if items are waiting and no check is running. */
  get isDue(): boolean {
    return !this.#isChecking && this.#waiting.size > 0
  }

  /** Checks all waiting items. */
  *check(node: RequestContext): Steps<void> {
    this.#isChecking = true
    try {
      for (const item of this.#waiting) {
        this.#waiting.delete(item)
        yield* checkItem(node, item)
      }
    } finally {
      this.#isChecking = false
    }
  }

  /** Counts a tick. Returns true if `recheck` should run: the pause is over, and new rows are stored and indexed. */
  tick(row: number, isIndexed: boolean): boolean {
    this.#pauseTicks -= 1
    if (this.#pauseTicks > 0 || row === this.#recheckedRow || !isIndexed) return false
    this.#recheckedRow = row
    const { authors, ledger, now } = this.#trust
    const hasGuests = [...ledger.authors].some((node) => authors.isGuest(node, now))
    this.#pauseTicks = hasGuests ? Infinity : RECHECK_TICKS.min
    return hasGuests
  }

  /**
   * Checks all items of guests again. The item that one contradicts may be fetched, indexed, confirmed or changed after
   * it, and its author may become a guest later.
   */
  *recheck(node: RequestContext): Steps<void> {
    const { judge, now } = this.#trust
    const { max, min, perMs } = RECHECK_TICKS
    try {
      // A copy, because items arrive while the check waits for the store.
      const items = [...itemsOfGuests(judge, now)]
      for (const item of items) if (this.#mayCollide(item)) yield* checkItem(node, item)
    } finally {
      this.#pauseTicks = Math.min(max, Math.max(min, (this.#trust.now - now) * perMs))
    }
  }

  #mayCollide(item: ItemId): boolean {
    const { confirmed, standing, state } = this.#trust.verdict(item)
    return standing === 'new' && (this.#trust.collisions.has(item) || (state === 'offered' && !confirmed))
  }
}

function* checkItem(node: RequestContext, item: ItemId): Steps<void> {
  const { collisions } = node.trust
  try {
    const { indexed, stored } = node.rows()
    const against = yield* contradictedBy(node, item)
    // An incomplete index may lack the confirmed item, so it ends no review.
    if (against === undefined && indexed >= stored) collisions.delete(item)
    if (against === undefined) return
    if (!collisions.has(item)) node.note('info', `${item} of a guest contradicts ${against}, so it waits for review`)
    collisions.set(item, against)
  } catch (error) {
    // An item that cannot be read now is checked after the next change.
    if (!(error instanceof SwarmError)) throw error
  }
}

/** Returns the confirmed item that a guest's item contradicts; undefined if there is none, or another one agrees. */
function* contradictedBy(node: RequestContext, item: ItemId): Steps<ItemId | undefined> {
  const { authors, judge, now } = node.trust
  const ownerOf = (author: NodeId): string => authors.fact(author, now).owner
  const [head] = yield* node.heads([item])
  const [fingerprints, action] = [exactFingerprints(head), actionOf(head)]
  if (fingerprints.length === 0 || action === undefined) return undefined
  const claim = judge.standingClaim(item, now)
  const owner = claim && ownerOf(nodeOf(claim.origin))
  // A fix for one project says nothing about the error in others.
  const project = readItem(head?.revision)?.scope?.project
  const projects = project === undefined ? [] : [project]
  const candidates = yield* findCandidates(node, { fingerprints, terms: [], projects, limit: CANDIDATES })
  const others = candidates.flatMap((one) => {
    const { author, confirmed } = node.trust.verdict(one.item)
    return one.fingerprints.length > 0 && confirmed && author && ownerOf(author) !== owner ? [one.item] : []
  })
  const heads = byItem(yield* node.heads(others))
  const rivals = others.filter((other) => actionOf(heads.get(other)) !== undefined)
  return rivals.some((other) => actionOf(heads.get(other)) === action) ? undefined : rivals[0]
}

function exactFingerprints(head: StoredRevision | undefined): readonly string[] {
  const item = readItem(head?.revision)
  if (!head || !item || !isItemId(head.revision.item)) return []
  return toDocument(item, head.revision.item, head.row).fingerprints.filter((one) => levelOf(one) === 'exact')
}

/** Returns the action of an item, normalised for case and spacing. */
const actionOf = (head: StoredRevision | undefined): string | undefined =>
  folded(readItem(head?.revision)?.solution?.action ?? '').toLowerCase() || undefined
