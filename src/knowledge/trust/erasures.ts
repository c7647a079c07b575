import {
  fields,
  isItemId,
  isPrivateOrigin,
  type ItemId,
  type NodeId,
  nodeOf,
  type OriginId,
  readJson,
} from '../../common/index.ts'
import { readRecord, type Revision } from '../index.ts'
import type { Position, Written } from './claims.ts'

/*
 * An erasure is the decision `erase`: every node removes the revisions that it covers. It has no text, and stays for ever.
 *
 * 1. It covers the versions, outcomes and additions of its item that are older than `until`.
 * 2. It covers later ones that a node made from an erased version before it learned of the erasure: the edits that
 *    follow one, and the outcomes that tried one.
 * 3. An erasure by a node that is no full member covers only its own revisions, and the outcomes of its versions.
 * 4. Private revisions are covered only by their own node's erasures, and a private erasure covers no others.
 * 5. These rules need nothing but the erasure, the revision and the eraser's standing, so all nodes remove the same.
 * 6. A node that has applied erasures says so with the decision `erased`.
 */

export interface Erasure extends Position {
  readonly item: ItemId
  readonly by: NodeId
  readonly hlc: number
  readonly until: number
  /** The versions with a text that the eraser held: their ids, and the last number of each origin. */
  readonly versions: readonly string[]
  readonly written: Written
}

/** All erasures, and the nodes that have applied them. Adding is idempotent and order-independent. */
export class ErasureBook {
  readonly #items = new Map<ItemId, readonly Erasure[]>()
  /** By node: the number of the last erasure of each origin that it has applied. */
  readonly #applied = new Map<NodeId, Map<string, number>>()

  add(erasure: Erasure): void {
    const others = this.of(erasure.item).filter(({ origin, seq }) => origin !== erasure.origin || seq !== erasure.seq)
    this.#items.set(erasure.item, [...others, erasure])
  }

  addApplied(node: NodeId, written: Written): void {
    const applied = this.#applied.getOrInsertComputed(node, () => new Map())
    for (const [origin, seq] of Object.entries(written)) applied.set(origin, Math.max(seq, applied.get(origin) ?? 0))
  }

  get all(): readonly Erasure[] {
    return [...this.#items.values()].flat()
  }

  of(item: ItemId): readonly Erasure[] {
    return this.#items.get(item) ?? []
  }

  /** Returns the erasures of the item that a revision is a version, an outcome or an addition of. */
  about({ body, item }: Revision): readonly Erasure[] {
    if (isItemId(item)) return this.of(item)
    return this.#items.size > 0 && /^[oa]_/.test(item) ? this.of(fields(readJson(body))['item'] as ItemId) : []
  }

  hasApplied(node: NodeId, { origin, seq }: Erasure): boolean {
    return seq <= (this.#applied.get(node)?.get(origin) ?? 0)
  }
}

/** Returns whether an erasure covers a version or an outcome of its item. */
export function erases(erasure: Erasure, revision: Revision, by: { isSelf: boolean; isMember: boolean }): boolean {
  const { body, follows = [], hlc, item, origin } = revision
  const record = isItemId(item) ? undefined : readRecord(item, body)
  const tried = record?.kind === 'outcome' ? record.revision : undefined
  const isErasers = (one: OriginId | undefined): boolean => one !== undefined && nodeOf(one) === erasure.by
  const mayErase = isPrivateOrigin(origin)
    ? by.isSelf
    : !isPrivateOrigin(erasure.origin) && (by.isMember || isErasers(origin) || isErasers(tried?.origin))
  const isDerived = tried
    ? tried.seq <= (erasure.written[tried.origin] ?? 0)
    : follows.some((id) => erasure.versions.includes(id))
  return mayErase && (hlc < erasure.until || isDerived)
}

/** Returns the last number of each origin among these revisions. */
export const lastNumbers = (revisions: readonly Position[]): Written =>
  Object.fromEntries(revisions.toSorted((a, b) => a.seq - b.seq).map(({ origin, seq }) => [origin, seq]))
