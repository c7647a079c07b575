import { diff } from 'node:util'

/** A line of two texts: in both, only in the first, or only in the second. */
export interface DiffLine {
  readonly is: 'same' | 'gone' | 'new'
  readonly text: string
}

/**
 * Above this many differing lines, all old ones are shown and then all new ones: a diff would be unreadable, and
 * quadratic.
 */
const DIFFERING_MAX = 4_000

const KINDS = { '-1': 'new', '0': 'same', '1': 'gone' } as const

/** Returns the shortest edit from one text to the other. */
export function diffLines(before: string, after: string): readonly DiffLine[] {
  const [a, b] = [before.split('\n'), after.split('\n')]
  let head = 0
  while (head < a.length && head < b.length && a[head] === b[head]) head += 1
  let tail = 0
  while (tail < a.length - head && tail < b.length - head && a.at(-1 - tail) === b.at(-1 - tail)) tail += 1
  const lines = (is: DiffLine['is'], texts: readonly string[]): DiffLine[] => texts.map((text) => ({ is, text }))
  const [gone, fresh] = [a.slice(head, a.length - tail), b.slice(head, b.length - tail)]
  return [
    ...lines('same', a.slice(0, head)),
    ...(gone.length === 0 || fresh.length === 0 || gone.length + fresh.length > DIFFERING_MAX
      ? [...lines('gone', gone), ...lines('new', fresh)]
      : diff(gone, fresh).map(([kind, text]) => ({ is: KINDS[kind], text }))),
    ...lines('same', a.slice(a.length - tail)),
  ]
}
