import { flatMapLines, joinRows, type LinesWithLevels } from './log-level.ts'

/** Line that Windows PowerShell prints below each error. */
const CATEGORY = /^\s*\+ CategoryInfo\b/
/** The start of an error: `npm : message`. */
const HEAD = /^[\w.\\/:~-]{1,160} :(?: |$)/
/** `At line:1 char:1`, in the languages of Windows. */
const PLACE = /^(?:(?:At|En|No|Em|In|Au|所在位置|発生場所|위치) |строка:).*\d ?$/
/** Rows that start a new line even after a full one: indented rows, inner exceptions, log levels. */
const OWN_LINE = /^(?:$|\s{2}|\t| ---> |\[[A-Z]{4,7}\] |remote:|Type error: )/
/** Maximum number of rows of an error above and below its `CategoryInfo` line. */
const BLOCK_ROWS_MAX = 40
/** Columns by which full rows may differ in length. */
const SLACK = 4

/** An error as Windows PowerShell prints it, by the numbers of its rows. */
interface Block {
  readonly head: number
  readonly place: number
  readonly end: number
  /** A native program wrote the message, and the rest of the block says nothing. */
  readonly isNative: boolean
}

/**
 * Joins the rows that Windows PowerShell wrapped at the width of its window, and removes the block that it adds to the
 * error output of a native program.
 */
export function unwrapPowershell(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  const blocks = lines.flatMap((line, at) => (CATEGORY.test(line) ? blockAround(lines, at) : []))
  if (blocks[0] === undefined) return text
  const width = widthOf(lines, blocks[0])
  const rows: (string | undefined)[] = [...lines]
  for (const { end, head, isNative, place } of blocks) {
    const parts = lines.slice(head, place).map((row) => (row.endsWith(' ') || row.length === width ? row : `${row} `))
    const message = parts.join('').trimEnd()
    // The row with one space after the block would separate a message from its details.
    rows.fill(undefined, head, isNative ? end + Number(lines[end] === ' ') : place)
    rows[head] = isNative ? message.replace(HEAD, '') : message
  }
  const kept = flatMapLines(text, (_, at) => (rows[at] === undefined ? [] : [rows[at]]))
  // Systems in Western languages wrap between words, and others anywhere.
  const byWords = kept.lines.filter((row) => /\S $/.test(row.slice(-2))).length > 1
  return joinRows(kept, (at) => isWrapped(kept.lines[at] ?? '', kept.lines[at + 1] ?? '', width, byWords))
}

function blockAround(lines: readonly string[], category: number): Block | [] {
  const top = Math.max(0, category - BLOCK_ROWS_MAX)
  const above = lines.slice(top, category)
  const place = above.findLastIndex((row) => PLACE.test(row))
  const head = above.findLastIndex((row, at) => (place < 0 || at < place) && HEAD.test(row))
  if (head < 0) return []
  const below = lines.slice(category, category + BLOCK_ROWS_MAX)
  const blank = below.findIndex((row) => row.trim() === '')
  const tail = blank < 0 ? below : below.slice(0, blank)
  const isNative = tail.join('').replaceAll(/\s/g, '').includes('NativeCommandError')
  return { head: top + head, place: place < 0 ? category : top + place, end: category + tail.length, isNative }
}

/** Returns the width of the window; 0 if spaces at the ends of rows were trimmed, such as the one below a block. */
function widthOf(lines: readonly string[], { end, head }: Block): number {
  const block = lines[end] === ' ' ? lines.slice(head, end) : []
  const spaced = lines.slice(head).filter((row) => row.endsWith(' '))
  return [...block, ...spaced].reduce((width, { length }) => Math.max(width, length), 0)
}

function isWrapped(row: string, next: string, width: number, byWords: boolean): boolean {
  if (row.length > width || row.trim() === '' || OWN_LINE.test(next)) return false
  const [word = ''] = next.split(' ', 1)
  if (row.endsWith(' ')) return row.length + word.length > width - SLACK
  // Between words, only one that is longer than a row is cut.
  const isCut = word === '' || row.length - row.lastIndexOf(' ') + word.length > width
  return row.length === width && (isCut || !byWords)
}
