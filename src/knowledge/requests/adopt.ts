import type { NewItem } from '../../answer/schemas/index.ts'
import { isPrivateOrigin, type ItemId, nodeOf, type Steps } from '../../common/index.ts'
import { changing, type RequestContext, type WriteResult } from '../../node/engine/context/index.ts'
import { following, type Item, readRecord, revisionId } from '../index.ts'
import { checkedItem, draftItem, readItem, removedFrom } from '../items/index.ts'
import type { Addition } from '../records.ts'
import { writeAddition } from './additions.ts'
import { deleteItem } from './edit.ts'
import { writeRecord } from './outcomes.ts'

/* Migrates the automatic items that have no addition: those of release 0.3.0 and earlier. */

export interface AdoptInput extends Pick<Addition, 'project'> {
  readonly id: ItemId
  /** For a private item that waited: the shape that was computed for it. */
  readonly shape?: NewItem | undefined
  /** For a shared shape: the private item that has its whole text. */
  readonly whole?: ItemId | undefined
}

/** Gives an item its addition, unless another node wrote it first. Its id, and so its outcomes, stay. */
export function* adoptItem(node: RequestContext, input: AdoptInput): Steps<{ readonly isAdopted: boolean }> {
  const { id, whole } = input
  const isAdopted = yield* changing(node, id, () => write(node, input))
  if (isAdopted && whole !== undefined && whole !== id) yield* retireWhole(node, whole, id)
  return { isAdopted }
}

function* write(
  node: RequestContext,
  { id, project, shape, whole: wholeId }: AdoptInput,
): Steps<WriteResult<boolean>> {
  const versions = (yield* node.versions(id)).filter(({ deleted }) => !deleted).sort((a, b) => a.hlc - b.hlc)
  const [head] = yield* node.heads([id])
  const present = readItem(head?.revision)
  const isOwn = versions.some(
    ({ follows = [], origin }, at) => nodeOf(origin) === node.self && (at === 0 || follows.length === 0),
  )
  if (!head || !present || !isOwn) return { reply: false }
  if (shape && isPrivateOrigin(head.revision.origin)) {
    const drafted = draftItem(shape, {
      node: node.name,
      at: 0,
      scope: present.scope,
      project: present.origin?.project,
    })
    const { body } = checkedItem({ ...drafted.item, provenance: present.provenance })
    const waits = shape.visibility === 'project' ? 'project' : 'swarm'
    yield* writeAddition(node, id, { project, waits, shape: { body, of: revisionId(head.revision) } })
    return { reply: true }
  }
  if (isPrivateOrigin(head.revision.origin)) return { reply: false }
  const own = versions.filter(({ origin }) => nodeOf(origin) === node.self)
  const written = readItem(own.findLast(({ origin }) => !isPrivateOrigin(origin))) ?? present
  // With equal ids, the whole text is a private version of the shape.
  const earlier = readItem(own.findLast(({ origin }) => isPrivateOrigin(origin)))
  const isShape = written.error === undefined || written.error.checksum !== undefined
  const wasPublished =
    earlier !== undefined && written.error?.checksum === undefined && earlier.origin?.pair === undefined
  const whole: Item | undefined =
    wholeId === undefined || wholeId === id ? earlier : readItem((yield* node.heads([wholeId]))[0]?.revision)
  yield* writeAddition(node, id, {
    project,
    left: wasPublished ? 'by hand' : 'automatically',
    ...(!isShape && !wasPublished && { isUnfiltered: true }),
    ...(whole && isShape && { values: removedFrom(written, whole) }),
  })
  return { reply: true }
}

/**
 * Replaces an item that has waited since release 0.3.0 by its shape. One that its user has edited is as they want it, and
 * waits no longer. Does nothing for any other item.
 */
export const reshapeItem = (node: RequestContext, id: ItemId): Steps<object> =>
  changing(node, id, function* (): Steps<WriteResult<object>> {
    const { shape } = node.trust.ledger.additions.get(id)?.record ?? {}
    const head = shape && (yield* node.heads([id]))[0]?.revision
    if (!shape || !head) return { reply: {} }
    const [whole, shaped] = [readItem(head), readItem({ ...head, body: shape.body })]
    if (!whole || !shaped || revisionId(head) !== shape.of) {
      // After a crash between the two writes below, the item has its shape already.
      yield* writeAddition(node, id, { shape: undefined, ...(head.body !== shape.body && { waits: undefined }) })
      return { reply: {} }
    }
    yield* writeAddition(node, id, { values: removedFrom(shaped, whole) })
    const { row } = yield* node.record({
      item: id,
      body: shape.body,
      deleted: false,
      isPrivate: true,
      ...following([head]),
    })
    yield* writeAddition(node, id, { shape: undefined })
    return { reply: {}, row }
  })

/** Deletes the private twin of a shape, whose outcomes count for the shape from then on. Its versions stay readable. */
function* retireWhole(node: RequestContext, whole: ItemId, id: ItemId): Steps<void> {
  const reports = node.trust.ledger.outcomes.of(whole).get(node.self) ?? []
  for (const { revision } of yield* node.heads(reports.map((one) => one.id as never))) {
    const record = readRecord(revision.item as never, revision.body)
    if (record?.kind === 'outcome')
      yield* writeRecord(node, { ...record, item: id, solution: undefined }, { isPrivate: true })
  }
  yield* deleteItem(node, { id: whole, source: 'api' })
}
