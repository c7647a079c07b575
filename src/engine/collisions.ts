import { isItemId, type ItemId, type NodeId, nodeOf, type Steps, SwarmError } from '../common/index.ts'
import { folded, type StoredRevision } from '../knowledge/index.ts'
import { itemsOfGuests } from '../knowledge/trust/index.ts'
import { levelOf, toDocument } from '../resolve/index.ts'
import { readItem } from './item-view.ts'
import type { RequestContext } from './request-context.ts'
import type { TrustService } from './trust-service.ts'

/** Items with the same fingerprint that are compared. */
const CANDIDATES = 10

/**
 * Finds guests' items that contradict a confirmed item of another owner: the same exact error, another action. They are
 * held for review. Items are checked one at a time after they were indexed, and all of them at the start.
 */
export class Collisions {
  readonly #trust: TrustService
  readonly #waiting = new Set<ItemId>()
  #isChecking = false

  constructor(trust: TrustService) {
    this.#trust = trust
    this.add(itemsOfGuests(trust.judge, trust.now))
  }

  /** Queues the items written by guests; other items are never held for review. */
  add(items: Iterable<ItemId>): void {
    for (const item of items) {
      const { confirmed, standing, state } = this.#trust.verdict(item)
      if (standing === 'new' && state === 'offered' && !confirmed && !this.#trust.collisions.has(item))
        this.#waiting.add(item)
    }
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
}

function* checkItem(node: RequestContext, item: ItemId): Steps<void> {
  const { authors, collisions, now } = node.trust
  const ownerOf = (author: NodeId): string => authors.fact(author, now).owner
  try {
    const [head] = yield* node.heads([item])
    const fingerprints = exactFingerprints(head)
    if (fingerprints.length === 0) return
    const claim = node.trust.judge.standingClaim(item, now)
    const owner = claim && ownerOf(nodeOf(claim.origin))
    const candidates = yield* node.find({ fingerprints, terms: [], limit: CANDIDATES })
    const others = candidates
      .filter((one) => one.fingerprints.length > 0 && one.item !== item)
      .filter((one) => {
        const { author, confirmed } = node.trust.verdict(one.item)
        return confirmed && author && ownerOf(author) !== owner
      })
    const heads = yield* node.heads(others.map((one) => one.item))
    const own = actionOf(head)
    const actions = new Map(heads.map((one) => [one.revision.item as string, actionOf(one)]))
    const known = others.filter((one) => actions.get(one.item) !== undefined)
    const [against] = known
    if (own === undefined || !against || known.some((one) => actions.get(one.item) === own)) return
    collisions.set(item, against.item)
    node.note('info', `${item} of a guest contradicts ${against.item}, so it waits for review`)
  } catch (error) {
    // An item that cannot be read now is checked at the next start.
    if (!(error instanceof SwarmError)) throw error
  }
}

function exactFingerprints(head: StoredRevision | undefined): readonly string[] {
  const item = head && readItem(head.revision.body)
  if (!item || !isItemId(head.revision.item)) return []
  return toDocument(item, head.revision.item, head.row).fingerprints.filter((one) => levelOf(one) === 'exact')
}

/** Returns the action of an item, normalised for case and spacing. */
const actionOf = (head: StoredRevision | undefined): string | undefined =>
  folded(readItem(head?.revision.body ?? '')?.solution?.action ?? '').toLowerCase() || undefined
