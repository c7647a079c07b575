import { type Fields, isItemId, isPrivateOrigin, type ItemId, type Steps } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import type { StoredRevision } from '../index.ts'
import { readItem, valuesFor, withValues } from '../items/index.ts'
import type { Addition } from '../records.ts'
import { writeRecord } from './outcomes.ts'

/*
 * What this node notes about its own items: their values, whether they wait, and whether they have left it. An addition
 * is a private record, so it is in backups and in no message, and an erasure of its item removes it.
 */

type AdditionFields = Omit<Addition, 'item' | 'kind' | 'v'>

/** Writes a new version of an item's addition, with some fields replaced. */
export function* writeAddition(node: RequestContext, item: ItemId, change: AdditionFields): Steps<void> {
  const before = node.trust.ledger.additions.get(item)?.record
  const record: Addition = {
    v: 1,
    kind: 'addition',
    item,
    ...before,
    ...change,
    ...(change.left && { shape: undefined }),
  }
  if (JSON.stringify(record) !== JSON.stringify(before)) yield* writeRecord(node, record, { isPrivate: true })
}

/** Returns the whole texts of the fields of an item that have placeholders; none for an item of another node. */
export function* readValues(node: RequestContext, id: ItemId): Steps<Fields> {
  const addition = node.trust.ledger.additions.get(id)?.record
  const item = addition?.values && readItem((yield* node.heads([id]))[0]?.revision)
  return item ? valuesFor(item, addition) : {}
}

/** Returns versions as this node's own user reads them. They must be neither stored nor sent. */
export function filledHeads(
  { trust }: RequestContext,
  heads: readonly StoredRevision[],
  asked: { readonly withValues?: boolean | undefined; readonly forOthers?: boolean | undefined },
): readonly StoredRevision[] {
  if (!asked.withValues || asked.forOthers) return heads
  return heads.map((head) => {
    const { revision } = head
    const addition = isItemId(revision.item) ? trust.ledger.additions.get(revision.item)?.record : undefined
    const item = addition?.values && readItem(revision)
    return item
      ? { ...head, revision: { ...revision, body: JSON.stringify(withValues(item, valuesFor(item, addition))) } }
      : head
  })
}

/** An item of this node that is not deleted. */
export interface OwnItem extends Pick<Addition, 'isUnfiltered' | 'left' | 'project' | 'waits'> {
  readonly id: ItemId
}

/** Returns the items that have an addition. One that is private has not left, and one that is shared does not wait. */
export function listOwnItems({ trust }: Pick<RequestContext, 'trust'>): readonly OwnItem[] {
  return [...trust.ledger.additions].flatMap(([id, { record }]) => {
    const present = trust.present(id)
    if (!present || present.deleted) return []
    const { isUnfiltered, left, project, waits } = record
    const state = isPrivateOrigin(present.origin) ? { waits } : { left }
    return { id, project, isUnfiltered, ...state }
  })
}
