import { isWrapperLine } from '../parse/lines.ts'
import { joinRows, type LinesWithLevels } from './log-level.ts'

/** Range of plausible terminal widths, in columns. */
const WIDTH_MIN = 60
const WIDTH_MAX = 320
/** Widths so common that a single full-width row is enough evidence of wrapping. */
const COMMON_WIDTHS = new Set([80, 100, 120, 132, 140, 160])
/** Horizontal rules, which fill the width without being wrapped. */
const HORIZONTAL_RULE = /^(.)\1{9}|(?:={5}|-{5}|_{5}|\*{5}|─{5}|━{5}|⎯{5}|═{5})$/
/** Rows of a table, and rows that dots fill up to their result. */
const TABLE = /\S {3,}\S.* {3,}\S|\.{5}/
/** Starts of lines that do not continue the row above. */
const OWN_LINE =
  /^(?:\s{2}|\t|$| [❯>] | --> |!{5}|(?:file|https?):\/\/|section_(?:start|end):|LINE \d+: |(?:DETAIL|HINT): |[$>#+*=`~✖✗●|│┃▌▎╭╰├┌└╷╵-]|(?:error|ERROR|warning|note|help|fatal|Caused by|Traceback|make|npm|husky|at|FAIL|exit status)\b|[A-Z]\w*(?:Error|Exception)\b|\[|\(fail\)|[A-Z][a-z]{1,20}(?: [a-z0-9-]|:)|[a-z][\w.-]{1,20}: |(?:[a-z]\w{1,40}\.){1,6}[A-Z]\w{1,60}: |\S{1,200}(?::\d+:(?:\d+:|in)?|\(\d+,\d+\):) |[\w.-]{1,80}\s*\| )/

/** The marks that underline a line of source code. */
export const CARETS = /^\s*[~^]+$/

/** Joins rows that a terminal wrapped at its width, in text copied from a screen. */
export function rejoin(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  let width = 0
  for (const line of lines) {
    if (line.length > WIDTH_MAX) return text
    if (line.length > width && !HORIZONTAL_RULE.test(line)) width = line.length
  }
  if (width < WIDTH_MIN) return text
  const isWrapped = (at: number): boolean => {
    const line = lines[at] ?? ''
    const next = lines[at + 1]
    return (
      line.length === width &&
      !HORIZONTAL_RULE.test(line) &&
      !TABLE.test(line) &&
      next !== undefined &&
      !startsNewLine(line, next) &&
      !isWrapperLine(next) &&
      !CARETS.test(lines[at + 2] ?? '')
    )
  }
  // A repeated line is no evidence: agents often get the same output twice.
  const { size } = new Set(lines.filter((_, at) => isWrapped(at)))
  return size > 1 || (size === 1 && COMMON_WIDTHS.has(width)) ? joinRows(text, isWrapped) : text
}

/** The end of a sentence, or of a line that was cut to the width. A terminal seldom wraps exactly there. */
const SENTENCE_END = /(?: [a-z]{5,20}|['"`)]|\.\.)\.$/

/** Returns whether `next` is a line of its own. Two rows that start alike are taken to share a log prefix. */
const startsNewLine = (row: string, next: string): boolean =>
  OWN_LINE.test(next) || (SENTENCE_END.test(row) && !next.startsWith(' ')) || next.slice(0, 3) === row.slice(0, 3)
