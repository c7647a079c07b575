import { APPLIED, checkGround, type Grounded } from './folder-check.ts'
import { findRemoval } from './history.ts'
import { missingText } from './needs.ts'

/** A reason why an item is not known in a checkout of its project. */
export interface Staleness {
  readonly text: string
  /** The project has moved past the item. Otherwise the checkout may be older than it, or lack an untracked file. */
  readonly isPast: boolean
}

/** Returns what a clone lacks of the scripts and files of an item, with the commits that removed them. */
export async function findStaleness(root: string, item: Grounded): Promise<readonly Staleness[]> {
  const { change, missing } = checkGround(item, { folder: root, isHome: true })
  const reasons: Staleness[] = change === 'applied' ? [{ text: APPLIED, isPast: true }] : []
  for (const [text, one] of new Map(missing.map((each) => [missingText(each), each]))) {
    const removal = await findRemoval(root, one)
    reasons.push({ text: removal ?? text, isPast: removal !== undefined })
  }
  return reasons
}
