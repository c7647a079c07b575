import type { SeqRanges } from './store.ts'

/** Returns the ranges with `from..to` added; adjacent ranges are joined. */
export function withRange(ranges: SeqRanges, from: number, to: number): SeqRanges {
  if (from > to) return ranges
  const first = indexWhere(ranges, ([, end]) => end >= from - 1)
  const touched = ranges.slice(
    first,
    indexWhere(ranges, ([start]) => start > to + 1),
  )
  return ranges.toSpliced(first, touched.length, ...joined([...touched, [from, to]]))
}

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

/** Returns the parts of `theirs` that are not in `mine`, ascending. */
export function missingFrom(mine: SeqRanges, theirs: SeqRanges): SeqRanges {
  const missing: [number, number][] = []
  let index = 0
  for (const [from, to] of theirs) {
    let next = from
    while (index > 0 && (mine[index - 1]?.[1] ?? 0) >= from) index -= 1
    for (; index < mine.length && next <= to; index++) {
      const [start, end] = mine[index] as readonly [number, number]
      if (end < next) continue
      if (start > to) break
      if (start > next) missing.push([next, start - 1])
      next = end + 1
    }
    if (next <= to) missing.push([next, to])
  }
  return missing
}

export const lastOf = (ranges: SeqRanges): number => ranges.at(-1)?.[1] ?? 0

export const countOf = (ranges: SeqRanges): number => ranges.reduce((sum, [from, to]) => sum + to - from + 1, 0)
