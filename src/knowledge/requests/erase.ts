import type { Erased } from '../../answer/schemas/index.ts'
import { isPrivateOrigin, type ItemId, naturalOrder, type Steps, SwarmError } from '../../common/index.ts'
import { changing, type RequestContext, type WriteResult } from '../../node/engine/context/index.ts'
import { following, type Revision, revisionId } from '../index.ts'
import { checkedItem, readItem, visibilityOf } from '../items/index.ts'
import { lastNumbers } from '../trust/index.ts'
import { liveItem, stale } from './edit.ts'
import { writeRecord } from './outcomes.ts'
import { hiddenItem, lastText, noItem } from './versions.ts'

export interface EraseInput {
  readonly id: ItemId
  /** This node keeps the item's last text as a private item. */
  readonly keepPrivate?: boolean | undefined
  /** The private item is shared again when its project is a team project. */
  readonly waits?: boolean | undefined
  /** The reply waits until the connected nodes have erased the item, 5 s at most. */
  readonly wait?: boolean | undefined
  /** The erasure is refused when this is not the present version. */
  readonly expected?: string | undefined
}

/** Longest wait for connected nodes to confirm. Ticks. */
const WAIT_TICKS_MAX = 50

/** Writes the erasure of an item, unless there is one for all its texts. `Eraser` applies it on each node. */
export function* eraseItem(node: RequestContext, input: EraseInput): Steps<Erased> {
  const { id, wait = false } = input
  const changed = yield* changing(node, id, () => write(node, input))
  for (let left = wait ? WAIT_TICKS_MAX : 0; left > 0 && pendingNodes(node, id).some((one) => one.connected); left--)
    yield* node.pause(1)
  const present = node.trust.present(id)
  const kept = present !== undefined && !present.deleted && isPrivate(present)
  return { id, changed, kept, pending: pendingNodes(node, id), note: null }
}

const isPrivate = ({ origin }: Pick<Revision, 'origin'>): boolean => isPrivateOrigin(origin)

function* write(node: RequestContext, input: EraseInput): Steps<WriteResult<boolean>> {
  const { expected, id, keepPrivate = false } = input
  const { ledger } = node.trust
  const all = yield* node.versions(id)
  const present = (yield* node.heads([id]))[0]?.revision
  const isErased = ledger.erasures.of(id).length > 0
  // Garbage collection removes a deleted item, but not its outcomes.
  if (!present && !isErased && ledger.outcomes.reporters(id) === 0) throw noItem(node, id)
  if (present && expected !== undefined && expected !== revisionId(present))
    throw stale(revisionId(present), expected)

  const isLocal = all.some((one) => !one.deleted) && all.every((one) => one.deleted || isPrivate(one))
  const versions = all.filter((one) => isPrivate(one) === isLocal)
  const texts = versions.filter(({ deleted }) => !deleted)
  if (isLocal ? keepPrivate : isErased && texts.length === 0) return { reply: false }
  if (!isLocal) checkShared(node, all, present, input)
  const copy = keepPrivate ? privateText(node, id, present, all) : undefined
  const addition = ledger.additions.get(id)?.record
  const wanted = visibilityOf(readItem(present)) === 'project' ? 'project' : 'swarm'

  // The first tombstone settles the versions, for nodes that cannot erase. The second one follows nothing else, so a later
  // version follows no erased one, and is not taken for an edit of it.
  const deletion = { item: id, body: '', deleted: true, isPrivate: isLocal }
  const first = yield* node.record({ ...deletion, ...following(versions), above: following(all).above })
  const last = yield* node.record({ ...deletion, follows: [revisionId(first.revision)], above: first.revision.hlc })
  // The copy is written before the erasure, so that no crash loses the text.
  const { row } = copy
    ? yield* node.record({ item: id, body: copy, deleted: false, isPrivate: true, ...following([last.revision]) })
    : last
  // The erasure covers the addition, unless that is newer.
  if (copy && addition) {
    const waits = input.waits && !addition.isUnfiltered ? wanted : undefined
    yield* writeRecord(node, { ...addition, left: undefined, waits }, { isPrivate: true })
  }
  const covered = { until: last.revision.hlc, versions: texts.map(revisionId), written: lastNumbers(texts) }
  yield* writeRecord(node, { v: 1, kind: 'decision', decide: 'erase', about: id, ...covered }, { isPrivate: isLocal })
  return { reply: true, row }
}

/** Throws if this node may not erase the shared versions of an item, or if the caller may not mean them. */
function checkShared(
  { self, trust: { authors, ledger, now } }: RequestContext,
  all: readonly Revision[],
  present: Revision | undefined,
  { expected }: EraseInput,
): void {
  const texts = all.filter(({ deleted }) => !deleted)
  if (texts.length > 0 && texts.every((one) => authors.of(one) === self)) return
  if (!authors.mayGovern(self, now))
    throw new SwarmError(
      'SWARM_FORBIDDEN',
      'this node may erase only items that no other node wrote or changed: it is a guest, a worker or a gateway',
      'Run it on a full member with the role auto, leader or backup: `mcp-swarm nodes`.',
    )
  // A private fix has the same id as a colleague's with the same error and action.
  if (
    present &&
    expected === undefined &&
    texts.some(isPrivate) &&
    !ledger.additions.get(present.item as ItemId)?.record.left
  )
    throw new SwarmError(
      'SWARM_CONFLICT',
      'you have a private version of this item, and another node has shared one: this would erase both',
      `To erase both, add --expected ${revisionId(present)}.`,
    )
}

/** Returns the item's last text as that of a private item; undefined if it has none. */
function privateText(
  { trust }: RequestContext,
  id: ItemId,
  present: Revision | undefined,
  all: readonly Revision[],
): string | undefined {
  if (present && !present.deleted && trust.isByExcluded(present)) throw hiddenItem(id)
  const text = present && lastText(present, all, trust)
  return text && checkedItem({ ...liveItem(text), scope: { visibility: 'private' } }).body
}

/** Returns the members that have not applied every erasure of an item. */
function pendingNodes({ coordinator, members, name, self, trust }: RequestContext, item: ItemId): Erased['pending'] {
  const { erasures } = trust.ledger
  const enrolled = Object.values(coordinator.state?.roster ?? {})
  const nodes = [
    ...enrolled.map((one) => ({ id: one.node, name: one.name, connected: false })),
    ...members().map((one) => ({ id: one.id, name: one.name, connected: one.health === 'healthy' })),
    { id: self, name, connected: true },
  ]
  return [...new Map(nodes.map((one) => [one.id, one])).values()]
    .filter(({ id }) =>
      erasures.of(item).some((one) => (id === self || !isPrivate(one)) && !erasures.hasApplied(id, one)),
    )
    .sort((a, b) => naturalOrder(a.name, b.name))
}

/** Returns the names of the members that still have an item which this node has erased or taken back. */
export function listWithdrawalsPending(node: RequestContext): { readonly pending: readonly string[] } {
  const erased = new Set(
    [...node.trust.ledger.erasures.all].flatMap(({ by, item }) => (by === node.self ? item : [])),
  )
  const nodes = [...erased].flatMap((item) => pendingNodes(node, item)).filter(({ id }) => id !== node.self)
  return { pending: [...new Set(nodes.map(({ id, name }) => name ?? id))].sort(naturalOrder) }
}
