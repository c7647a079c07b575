import { TAIL_LINES } from '../limits.ts'
import { rewriter } from '../rewrite.ts'
import { LINE_NUMBERS, MARGINS, PASTED } from '../tables/pasted.ts'
import { failuresOfReport, LINE_SEPARATOR, withoutHtml } from './escaped.ts'
import type { NumberedLines } from './log-level.ts'

/* Undoes what happens to output on its way through a chat, an issue, a web page, `grep -n` or an editor. */

/** Longest text that a person is assumed to have pasted. Longer ones are logs of CI. UTF-16 units. */
export const PASTED_CHARS_MAX = 200_000

const withoutMarks = rewriter(PASTED)

/** Splits a text into the lines that the program printed. */
export function printedLines(text: string): NumberedLines {
  const decoded = withoutHtml(failuresOfReport(text))
  const rows = (decoded.length > PASTED_CHARS_MAX ? decoded : withoutMarks(decoded)).split('\n')
  const lines: string[] = []
  const origins: number[] = []
  for (const [at, row] of withoutNumbers(withoutMargin(rows)).entries())
    for (const line of row.split(LINE_SEPARATOR, Math.max(1, TAIL_LINES - lines.length))) {
      lines.push(line)
      origins.push(at)
    }
  return { lines, origins }
}

function withoutMargin(rows: readonly string[]): readonly string[] {
  const filled = rows.filter(Boolean)
  const margin = filled.length > 1 && MARGINS.find(({ pattern }) => filled.every((row) => pattern.test(row)))
  // The prompt of root, Go's headings and TAP begin with `#` too, but name no error.
  const isPasted = margin && filled.some((row) => /error|exception|fatal|panic/i.test(row))
  return isPasted ? rows.map((row) => row.replace(margin.pattern, margin.to)) : rows
}

/** Share of the lines that must have a number. */
const NUMBERED_SHARE_MIN = 0.8
/** A number that is a code or a part of a word: "429: Too Many Requests", "32-bit". */
const OWN_NUMBER = /^\d+(?:$|(?:: |-)\w)/

/** Removes line numbers if nearly all lines have one, in rising order. */
function withoutNumbers(rows: readonly string[]): readonly string[] {
  const filled = rows.filter(Boolean)
  if (filled.every((row) => OWN_NUMBER.test(row))) return rows
  const form = LINE_NUMBERS.find(({ pattern }) => {
    const numbers = filled.map((row) => Number(pattern.exec(row)?.[1] ?? 0))
    return (
      numbers.filter((number, at) => number > (numbers[at - 1] ?? 0)).length >= NUMBERED_SHARE_MIN * filled.length
    )
  })
  return form ? rows.map((row) => row.replace(form.pattern, '')) : rows
}

export const FENCE = /^\s*(?:```|~~~)[\w+.-]*\s*$/
