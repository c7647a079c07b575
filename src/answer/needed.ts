import { namesSeveral, type PackageUpgrade, tagsToFind } from '../capture/runs/index.ts'
import { firstChars, oneLine } from '../common/index.ts'
import { isOffered, type ItemView } from '../knowledge/items/index.ts'
import type { Ask } from '../node/engine/index.ts'
import type { Answer } from './schemas/index.ts'

/* Finds fixes by the upgrade that they answered, whatever their error says. */

const NEEDED_MAX = 3
const LISTED_MAX = 30
const TEXT_CHARS = 240

/** Returns whether an item may be suggested, unprompted, to a caller in these projects. */
export const isSuggested = (item: ItemView, projects: readonly string[]): boolean =>
  !item.newer && item.trust.state === 'offered' && isOffered(item, { projects, others: false })

/** Such a line has no place for a warning. */
export const needsNoWarning = ({ suspicious, trust }: ItemView): boolean =>
  suspicious.length === 0 && trust.confirmed && !trust.failed

/** Returns the fixes after an upgrade, those with a lesson or a commit first. `projects`: keys of the asker's project. */
export async function neededAfter(
  ask: Ask,
  { from, name, to }: PackageUpgrade,
  projects: readonly string[],
  isLeftOut: (item: ItemView) => boolean = () => false,
): Promise<NonNullable<Answer['upgrade']>['needed']> {
  const pages = await Promise.all(
    // The list refuses a tag that no item has.
    tagsToFind(name, [from, to]).map((tag) => ask('list', { tag: [tag], limit: LISTED_MAX }).catch(() => undefined)),
  )
  const items = pages
    .flatMap((page) => page?.items ?? [])
    .filter((item) => isSuggested(item, projects) && needsNoWarning(item) && item.destructive.length === 0)
    .flatMap((item) => (item.newer || isLeftOut(item) || namesSeveral(item.tags ?? []) ? [] : item))
  const told = ({ origin, solution }: (typeof items)[number]): number =>
    2 * Number(solution?.cause !== undefined) + Number(origin?.commit !== undefined)
  const lines = items
    .toSorted((a, b) => told(b) - told(a))
    .map(({ id, origin, solution, title }) => {
      const { id: commit, subject } = origin?.commit ?? {}
      const words = solution?.cause ?? (subject === undefined ? solution?.action : undefined)
      const parts = [words, commit && `${commit.slice(0, 7)} "${subject ?? ''}"`, `for "${title}"`]
      return { id, text: firstChars(oneLine(parts.filter(Boolean).join(' ')), TEXT_CHARS) }
    })
  return lines.slice(0, NEEDED_MAX)
}
