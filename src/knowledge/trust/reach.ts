import { abbreviates, type ItemId } from '../../common/index.ts'
import { isNewer } from '../index.ts'
import type { Authors } from './authors.ts'
import type { WriterTest } from './claims.ts'
import { type Judge, newestOf } from './judge.ts'
import type { Ledger } from './ledger.ts'

export interface Reach {
  /** Items written by the author, and by no other author that counts. */
  readonly written: readonly ItemId[]
  /** Items derived from those, directly or indirectly. */
  readonly derived: readonly ItemId[]
  /** Items that stay because others changed them after the author. They may still hold the author's advice. */
  readonly edited: readonly ItemId[]
}

/** Returns the items that withdrawing an author would remove. The author is a node, or an owner with all nodes. */
export function reachOf(ledger: Ledger, authors: Authors, author: string, now: number): Reach {
  const isTheirs: WriterTest = (claim) => {
    const node = authors.of(claim)
    return node === author || authors.fact(node, now).owner === author
  }
  const written = new Set<ItemId>()
  const edited: ItemId[] = []
  const children = new Map<ItemId, ItemId[]>()
  for (const item of ledger.writtenOrDerived(isTheirs)) {
    const claims = ledger.claims(item)
    const others = claims.filter((claim) => !isTheirs(claim) && !authors.isExcluded(authors.of(claim), now))
    if (others.length < claims.length && others.every(({ deleted }) => deleted)) {
      if (claims.some((claim) => isTheirs(claim) && !claim.deleted)) written.add(item)
      continue
    }
    const [theirs, newest] = [newestOf(claims.filter(isTheirs)), newestOf(others)]
    if (theirs?.deleted === false && newest?.deleted === false && isNewer(newest, theirs)) edited.push(item)
    for (const source of others.flatMap(({ derived }) => derived)) {
      children.getOrInsert(source, []).push(item)
    }
  }
  // The set grows during the loop.
  const reached = new Set(written)
  for (const source of reached) for (const child of children.get(source) ?? []) reached.add(child)
  const derived = reached.difference(written)
  return { written: [...written].sort(), derived: [...derived].sort(), edited: edited.sort() }
}

/** Returns the items that may have a guest's standing. Only these need a verdict to find all that have it. */
export const itemsOfGuests = ({ authors, ledger }: Judge, now: number): Iterable<ItemId> =>
  ledger.writtenOrDerived(({ origin }) => authors.standingOf(ledger.lastOf(origin), now) === 'new')

/** Returns items held for review, at most `max`, ordered by id. */
export function inReview(judge: Judge, now: number, max: number): readonly ItemId[] {
  const held = Iterator.from(itemsOfGuests(judge, now)).filter((item) => judge.verdict(item, now).state === 'review')
  return held.take(max).toArray().sort()
}

/** Returns the nodes with this name: by id, owner, start of the id, or name. */
export function authorsCalled(ledger: Ledger, authors: Authors, name: string, now: number): readonly string[] {
  const nodes = [...ledger.authors]
  if (nodes.some((node) => node === name || authors.fact(node, now).owner === name)) return [name]
  const found = nodes.filter((node) => authors.nameOf(node, now) === name)
  return found.length > 0 ? found : nodes.filter((node) => abbreviates(name, node))
}
