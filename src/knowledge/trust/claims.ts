import { type ItemId, shortHash } from '../../common/index.ts'
import type { Claim, Revision } from '../index.ts'

/** The position of a revision among those of its author. */
export type Position = Pick<Revision, 'origin' | 'seq'>

/** The work of a node: the last sequence number of each of its origins. */
export type Written = Readonly<Record<string, number>>

/** The newest version of an item by one node. */
export interface AuthorClaim extends Claim {
  /** Stamp of the first version of the item by that node. */
  readonly first: number
  /** Stamp of that node's first version with each solution, except the item's first solution. */
  readonly solutions?: Map<string, number>
}

/** Returns an id for the version of a claim. Its date alone would not do, because the author chooses it. */
export const claimId = ({ hlc, origin, seq }: Claim): string => shortHash(`${origin} ${seq} ${hlc}`, 16)

/** Returns the stamp at which a node first wrote a solution; undefined if it did not. */
export function firstWrote({ deleted, first, hlc, solutions }: AuthorClaim, solution?: string): number | undefined {
  if (solution !== undefined) return solutions?.get(solution)
  const beganWithOther = (deleted && hlc === first) || solutions?.values().some((at) => at === first)
  return beganWithOther ? undefined : first
}

/** The fields that many items have in common. */
type Writer = Pick<Claim, 'deleted' | 'name' | 'origin' | 'priority'>

/** Selects the versions of some authors. */
export type WriterTest = (writer: Pick<Claim, 'origin'>) => boolean

const NO_SOURCES: readonly ItemId[] = []
/** Numbers in a row: the position of the writer, `seq`, `hlc` and `first`. */
const ROW = 4

/**
 * The authors of all items. Nearly every item has one author and no source, and is kept as a row of numbers: that takes
 * half the memory of an object.
 */
export class Claims {
  /** Per item: the offset of its row in `#rows`, or its writings if a row cannot hold them. */
  readonly #items = new Map<ItemId, number | readonly AuthorClaim[]>()
  readonly #rows: number[] = []
  readonly #writers: Writer[] = []
  readonly #writerAt = new Map<string, number>();

  /** Returns the items that one of these writers wrote, and all that have a source. */
  *writtenOrDerived(isBy: WriterTest): Generator<ItemId> {
    const wanted = this.#writers.map(isBy)
    for (const [item, held] of this.#items)
      if (
        typeof held === 'number'
          ? wanted[this.#rows[held] ?? 0]
          : held.some((claim) => claim.derived.length > 0 || isBy(claim))
      )
        yield item
  }

  get(item: ItemId): readonly AuthorClaim[] {
    const held = this.#items.get(item) ?? []
    if (typeof held !== 'number') return held
    const [writer = 0, seq = 0, hlc = 0, first = 0] = this.#rows.slice(held, held + ROW)
    const { deleted, name, origin, priority } = this.#writers[writer] as Writer
    return [{ item, origin, seq, hlc, priority, deleted, name, derived: NO_SOURCES, first }]
  }

  set(item: ItemId, writings: readonly AuthorClaim[]): void {
    const [only] = writings
    const held = this.#items.get(item) ?? this.#rows.length
    if (!only || writings.length > 1 || only.derived.length > 0 || only.solutions || typeof held !== 'number') {
      this.#items.set(item, writings)
      return
    }
    for (const [at, value] of [this.#positionOf(only), only.seq, only.hlc, only.first].entries())
      this.#rows[held + at] = value
    this.#items.set(item, held)
  }

  #positionOf({ deleted, name, origin, priority }: Writer): number {
    const key = `${origin} ${priority} ${deleted} ${name}`
    return this.#writerAt.getOrInsertComputed(key, () => this.#writers.push({ deleted, name, origin, priority }) - 1)
  }
}
