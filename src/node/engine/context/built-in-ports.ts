import type { Fix, ResolveInput } from '../../../answer/schemas/index.ts'
import type { ItemId } from '../../../common/index.ts'
import type { Item } from '../../../knowledge/index.ts'
import type { BuiltInItem } from '../../../knowledge/items/index.ts'
import type { Candidate, Problem, SearchQuery } from '../../../resolve/index.ts'

/* What the engine needs of the module `starter`. */

/** The parts of a request that show where its error occurred. */
export type Caller = Pick<ResolveInput, 'command' | 'env' | 'folder' | 'text'>

export interface BuiltIn {
  readonly items: ReadonlyMap<ItemId, BuiltInItem>
  readonly guides: readonly BuiltInItem[]
  /** Searches the errors of the fixes. A fix is a candidate once for each of its errors. */
  find(query: SearchQuery): readonly Candidate[]
  /** Returns an item with the commands that fit an error, its system and the caller's project. */
  fitted(item: Item, error: string, caller: Caller): Item
}

/** Reads the files of a caller's project. */
export interface Checkout {
  /** Returns whether its manifest or lockfile lists a package. */
  declares(name: string, caller: Caller): boolean
  /** Returns the cause that its files show for an error. With `fix`, that is proven; without, it is a hint. */
  causeOf(problem: Problem, caller: Caller): { readonly fix?: ItemId; readonly solution: Solution } | undefined
  /** Returns a built-in fix with the commands of its package manager, and a shared one with a mark if it uses another. */
  fitted(fix: Fix, caller: Caller): Fix
}
type Solution = NonNullable<Item['solution']>
