/* Helpers that all readers share. */

/** Returns the width of a line's indentation. */
export const indent = (line: string): number => line.length - line.trimStart().length

/** Returns the index after the run of at most `max` lines, starting at `from`, that match `belongs`. */
export function endOf(lines: readonly string[], from: number, belongs: RegExp, max: number): number {
  let end = from
  while (end < Math.min(lines.length, from + max) && belongs.test(lines[end] ?? '')) end += 1
  return end
}

/** Returns `JSONDecodeError` for `json.decoder.JSONDecodeError`. Several words, such as `plugin vite:css`, stay. */
export const shortType = (type: string): string =>
  type.includes(' ') ? type : (type.split(/[.:$\\]+/).at(-1) ?? type)
