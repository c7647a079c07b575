import { type ItemId, nodeOf, type Steps, SwarmError } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { isNewer, MET_MAX, type Revision, revisionId } from '../index.ts'
import { errorKey } from '../trust/index.ts'
import { restoreVersion } from './edit.ts'
import { writeRecord } from './outcomes.ts'
import { foldedInto, lastText } from './versions.ts'

/** Wait for the author of each earlier fold to restore the item. A second copy would conflict with the next edit. Ticks. */
const TURN_TICKS = 30

/** Repairs this node's folds into items that a separated node has folded at the same time. */
export function* repairFolds(node: RequestContext): Steps<void> {
  const { self, trust } = node
  const targets = trust.ledger.outcomes.itemsWith((one) => one.node === self && one.foldedVersion !== undefined)
  for (const target of targets.filter((item) => trust.present(item)?.deleted)) {
    const { deletions, end } = yield* foldsFrom(node, target)
    if (end === target) yield* undoCycle(node, deletions)
    // A guest must not choose the item to which a member adds errors.
    if (deletions.some((one) => trust.authors.isByGuest(one, trust.now))) continue
    const kept = end === target ? (yield* foldsFrom(node, target)).end : end
    if (kept && trust.present(kept)?.deleted === false) yield* passOnErrors(node, target, kept)
  }
}

/** Follows folds from an item. Returns their deletions, oldest first, and the first item that is present or repeats. */
function* foldsFrom(node: RequestContext, start: ItemId) {
  const deletions = new Map<ItemId, Revision>()
  let end: ItemId | undefined = start
  while (end && !deletions.has(end)) {
    const [head]: readonly { readonly revision: Revision }[] = yield* node.heads([end])
    if (!head?.revision.deleted) break
    deletions.set(end, head.revision)
    end = foldedInto(head.revision, node.trust)
  }
  return { deletions: [...deletions.values()].sort((a, b) => (isNewer(a, b) ? 1 : -1)), end }
}

/** A cycle deletes all of its items. The oldest fold is undone by its author, or else by the author of another one. */
function* undoCycle(node: RequestContext, cycle: readonly Revision[]): Steps<void> {
  const { self, trust } = node
  const turn = cycle.findIndex(({ origin }) => nodeOf(origin) === self)
  const [oldest] = cycle
  if (!oldest || turn < 0) return
  if (turn > 0) yield* node.pause(turn * TURN_TICKS)
  const id = oldest.item as ItemId
  const text = lastText(oldest, yield* node.versions(id), trust)
  if (!text || !trust.present(id)?.deleted) return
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

/** Adds the errors that this node folded into `target` to `kept`, because the fold of `target` did not know them. */
function* passOnErrors(node: RequestContext, target: ItemId, kept: ItemId): Steps<void> {
  const { self, trust } = node
  const { outcomes } = trust.ledger
  const own = new Set((yield* node.versions(kept)).map(revisionId))
  const folds = (outcomes.of(target).get(self) ?? []).filter((one) => one.folded && !own.has(one.foldedVersion ?? ''))
  const errorsOf = (reports: typeof folds) => reports.flatMap(({ folded = [], met }) => (met ? [met, ...folded] : []))
  const solved = new Set(trust.tried(target).helped.map(errorKey))
  // Any report counts as known: a user may have taken the error from the item.
  const known = new Set(errorsOf([...outcomes.of(kept).values()].flat()).map(errorKey))
  const [met, ...folded] = errorsOf(folds)
    .filter((one) => solved.has(errorKey(one)) && !known.has(errorKey(one)))
    .slice(0, MET_MAX - trust.tried(kept).helped.length)
  if (!met) return
  const outcome = { v: 1, kind: 'outcome', result: 'worked', verified: false, principal: 'owner' } as const
  yield* writeRecord(node, { ...outcome, item: kept, met, folded })
  node.note('info', `added the errors that were folded into ${target} to ${kept}, which has replaced it`)
}
