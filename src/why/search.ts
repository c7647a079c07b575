/* Decides what to try next. Each search gets its suspects with weights, and tries the heavy ones first. */

/** `same`: the failure that is explained. `other`: another one, which says nothing about it. */
export type TrialOutcome = 'pass' | 'same' | 'other'

const sum = (all: readonly number[]): number => all.reduce((total, one) => total + one, 0)

/** Returns that one of some places at which the weights before it come nearest to half of all. */
function middleOf(weights: readonly number[], places: readonly number[]): number | undefined {
  const half = sum(weights) / 2
  let total = 0
  const before = [0, ...weights.map((one) => (total += one))]
  return places.toSorted((a, b) => Math.abs((before[a] ?? 0) - half) - Math.abs((before[b] ?? 0) - half))[0]
}

/**
 * Finds the commit that began a failure. Commits are numbered from the newest; `bad` fails and `good` passes. Returns the
 * nearest two that do so. They are neighbours unless the commits between them fail in other ways.
 */
export async function bisect(
  ends: { readonly bad: number; readonly good: number },
  weightOf: (at: number) => number,
  judge: (at: number, left: number) => Promise<TrialOutcome>,
): Promise<{ readonly bad: number; readonly good: number }> {
  let { bad, good } = ends
  const skipped = new Set<number>()
  for (;;) {
    const weights = Array.from({ length: good - bad }, (_, at) => weightOf(bad + at))
    const open = [...weights.keys()].filter((at) => at > 0 && !skipped.has(bad + at))
    const next = middleOf(weights, open)
    if (next === undefined) return { bad, good }
    const outcome = await judge(bad + next, good - bad)
    if (outcome === 'other') skipped.add(bad + next)
    else if (outcome === 'pass') good = bad + next
    else bad += next
  }
}

/**
 * Returns a subset that is enough, and from which no one item can be left out (Zeller's ddmin). All items together must
 * be enough. Plain halving would blame one of two edits that need each other.
 */
export async function minimise<Item>(
  items: readonly Item[],
  weightOf: (item: Item) => number,
  isEnough: (some: readonly Item[]) => Promise<boolean>,
): Promise<readonly Item[]> {
  let [rest, count] = [items.toSorted((a, b) => weightOf(b) - weightOf(a)), 2]
  while (rest.length > 1) {
    const all = rest
    const middle = middleOf(all.map(weightOf), [...all.keys()].slice(1)) ?? 1
    const cut = (at: number): number => (count === 2 && at === 1 ? middle : Math.round((at * all.length) / count))
    const parts = Array.from({ length: count }, (_, at) => all.slice(cut(at), cut(at + 1)))
    const others = count === 2 ? [] : parts.toReversed().map((part) => all.filter((one) => !part.includes(one)))
    for (const some of [...parts, ...others]) if (rest === all && (await isEnough(some))) rest = some
    if (rest === all && count === all.length) break
    count = Math.min(rest.length, rest === all ? 2 * count : parts.includes(rest) ? 2 : count - 1)
  }
  return rest
}
