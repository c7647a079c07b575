/** The heading of a part of a unified diff, with the numbers of its old and new lines. */
const HUNK = /^@@ -\d{1,7}(?:,(\d{1,7}))? \+\d{1,7}(?:,(\d{1,7}))? @@/
/** Lines between `diff --git` and the first hunk. */
const HEADER = /^(?:index [\da-f]{7,64}\.\.|(?:new|deleted) file mode |(?:---|\+\+\+) \S)/

/**
 * Returns the numbers of the lines that belong to a unified diff, without the line that names its file. Checks of
 * formatting and of generated files print one, and any words may stand in it.
 */
export function diffLines(lines: readonly string[]): ReadonlySet<number> {
  const found = new Set<number>()
  for (let at = 0; at < lines.length; at++) {
    const hunk = HUNK.exec(lines[at] ?? '')
    if (!hunk) continue
    for (let above = at - 1; !found.has(above) && HEADER.test(lines[above] ?? ''); above--) found.add(above)
    found.add(at)
    const end = hunkEnd(lines, at + 1, Number(hunk[1] ?? 1), Number(hunk[2] ?? 1))
    while (at + 1 < end) found.add(++at)
  }
  return found
}

/** Returns the line after a hunk. One that was cut short ends at the first line without a mark. */
function hunkEnd(lines: readonly string[], from: number, oldLines: number, newLines: number): number {
  let left = oldLines + newLines
  let at = from
  for (; at < lines.length; at++) {
    const mark = lines[at]?.[0] ?? ' '
    // "\ No newline at end of file" is not counted.
    if (mark === '\\') continue
    if (left <= 0 || !' +-'.includes(mark)) break
    left -= mark === ' ' ? 2 : 1
  }
  return at
}
