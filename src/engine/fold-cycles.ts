import { type ItemId, nodeOf, type Steps, SwarmError } from '../common/index.ts'
import { isNewer, type Revision, revisionId } from '../knowledge/index.ts'
import { restoreVersion } from './edit.ts'
import type { RequestContext } from './request-context.ts'
import { foldedInto, lastText } from './versions.ts'

/** Wait for the author of each earlier fold to restore the item. A second copy would conflict with the next edit. Ticks. */
const TURN_TICKS = 30

/**
 * Restores one item where separated nodes have folded items into each other, which deletes all of them. The oldest fold
 * is undone by its author, or else by the author of another one.
 */
export function* undoFoldCycles(node: RequestContext): Steps<void> {
  const { self, trust } = node
  const targets = trust.ledger.outcomes.itemsWith((one) => one.node === self && one.foldedVersion !== undefined)
  for (const target of targets.filter((item) => trust.present(item)?.deleted)) {
    const cycle = yield* cycleFrom(node, target)
    const turn = cycle.findIndex(({ origin }) => nodeOf(origin) === self)
    const [oldest] = cycle
    if (!oldest || turn < 0) continue
    if (turn > 0) yield* node.pause(turn * TURN_TICKS)
    const id = oldest.item as ItemId
    const text = lastText(oldest, yield* node.versions(id), trust)
    if (!text || !trust.present(id)?.deleted) continue
    const what = `${cycle.map(({ item }) => item).join(' and ')} were folded into each other`
    const advice = `${what}, so all are deleted; restore one: mcp-swarm knowledge restore ${id}`
    try {
      // A member who restores a guest's text confirms it, which only a user may decide.
      if (trust.authors.standingOf(text, trust.now) === 'new') node.note('warn', advice)
      else {
        yield* restoreVersion(node, { id, version: revisionId(text), expected: revisionId(oldest), source: 'api' })
        node.note('info', `${what}; restored ${id}`)
      }
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error
      node.note('warn', advice)
    }
  }
}

/** Returns the deletions of the folds that lead from an item back to it, oldest first; none if they end elsewhere. */
function* cycleFrom(node: RequestContext, start: ItemId): Steps<readonly Revision[]> {
  const deletions = new Map<ItemId, Revision>()
  let item: ItemId | undefined = start
  while (item && !deletions.has(item)) {
    const [head]: readonly { readonly revision: Revision }[] = yield* node.heads([item])
    if (!head) return []
    deletions.set(item, head.revision)
    item = foldedInto(head.revision, node.trust)
  }
  return item === start ? [...deletions.values()].sort((a, b) => (isNewer(a, b) ? 1 : -1)) : []
}
