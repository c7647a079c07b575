import type { Revision } from './revision.ts'
import type { Numbers, SeqRanges } from './store.ts'

/** Returns the ranges with `from..to` added; adjacent ranges are joined. */
export const withRange = (ranges: SeqRanges, from: number, to: number): SeqRanges => united(ranges, [[from, to]])

/** Returns the ranges with `more` added, given in any order. Each call copies them all, so callers add in batches. */
export function united(ranges: SeqRanges, more: SeqRanges): SeqRanges {
  const added = joined(more)
  const from = added[0]?.[0]
  if (from === undefined) return ranges
  const first = indexWhere(ranges, ([, end]) => end >= from - 1)
  const after = indexWhere(ranges, ([start]) => start > lastOf(added) + 1)
  return ranges.slice(0, first).concat(joined([...ranges.slice(first, after), ...added]), ranges.slice(after))
}

/** Returns the sequence numbers of revisions, by origin. */
export const numbersOf = (revisions: readonly Pick<Revision, 'origin' | 'seq'>[]): Numbers =>
  [...Map.groupBy(revisions, ({ origin }) => origin)].map(([origin, all]) => [
    origin,
    joined(all.map(({ seq }) => [seq, seq])),
  ])

/** Finds the first range from which on a test holds, by bisection: each collected deletion leaves one more range. */
function indexWhere(ranges: SeqRanges, isReached: (range: SeqRanges[number]) => boolean): number {
  let [low, high] = [0, ranges.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (isReached(ranges[middle] as SeqRanges[number])) high = middle
    else low = middle + 1
  }
  return low
}

/** Sorts ranges, and merges those that overlap or touch. */
export function joined(ranges: SeqRanges): SeqRanges {
  const out: [number, number][] = []
  for (const [from, to] of [...ranges].sort((a, b) => a[0] - b[0])) {
    if (from > to) continue
    const last = out.at(-1)
    if (last && from <= last[1] + 1) last[1] = Math.max(last[1], to)
    else out.push([from, to])
  }
  return out
}

export const holds = (ranges: SeqRanges, seq: number): boolean =>
  (ranges[indexWhere(ranges, ([, to]) => to >= seq)]?.[0] ?? Infinity) <= seq

/** Returns the first `limit` parts of `theirs` that are not in `mine`, ascending. Skips covered ranges by bisection. */
export function missingFrom(mine: SeqRanges, theirs: SeqRanges, limit = Infinity): SeqRanges {
  const missing: [number, number][] = []
  for (let next = 1, ours = 0, at = 0; missing.length < limit;) {
    at = indexFrom(theirs, at, next)
    const range = theirs[at]
    if (!range) break
    next = Math.max(next, range[0])
    ours = indexFrom(mine, ours, next)
    const [start, end] = mine[ours] ?? BEYOND
    const to = start > next ? Math.min(range[1], start - 1) : end
    if (start > next) missing.push([next, to])
    next = to + 1
  }
  return missing
}

const BEYOND = [Infinity, Infinity] as const

/** Returns the index of the first range that ends at `seq` or later. It is `at` or a later one, mostly the next. */
function indexFrom(ranges: SeqRanges, at: number, seq: number): number {
  if ((ranges[at] ?? BEYOND)[1] >= seq) return at
  return (ranges[at + 1] ?? BEYOND)[1] >= seq ? at + 1 : indexWhere(ranges, ([, to]) => to >= seq)
}

export const lastOf = (ranges: SeqRanges): number => ranges.at(-1)?.[1] ?? 0

export const countOf = (ranges: SeqRanges): number => ranges.reduce((sum, [from, to]) => sum + to - from + 1, 0)
