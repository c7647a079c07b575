import type { NumberedLines } from './log-level.ts'

/** Line that Windows PowerShell prints below each error. A narrow window wraps it within the word. */
const CATEGORY = /^\s*\+ Catego(?:ryInfo\b|\w{0,5} *$)/
/** First row of an error: `npm : message`. */
const HEAD = /^[\w.\\/:~-]{1,160} :(?: |$)/
/** The start of `At line:1 char:1`, in the languages of Windows. */
const PLACE = /^(?:(?:At|En|No|Em|In|Au|所在位置|発生場所|위치) |строка:)/
const QUOTED_COMMAND = /^\s*\+ /
/** Rows that start a new line even after a full-width row: indented rows, inner exceptions, log levels. */
const OWN_LINE = /^(?:\s{2}|\t| ---> |\[[A-Z]{4,7}\] |Type error: )/
/** A location starts a new line too, unless the row above ends in the middle of a path. */
const LOCATION = /^\S{1,200}:\d+:/
const PATH_CUT = /[\\/][^\s:]*$/
/** Maximum number of rows in an error block above and below the `CategoryInfo` line. */
const HEAD_LINES_MAX = 60
const TAIL_LINES_MAX = 24
/** Lengths of a full row in the usual windows. */
const FULL_ROWS = new Set([79, 80, 119, 120])
/** Widest window, in columns. */
const WIDTH_MAX = 400
/** Columns by which full rows may differ in length. */
const SLACK = 4

/**
 * Rejoins rows that Windows PowerShell wrapped when errors were redirected to a file, and removes the error block
 * that it adds to a native program's output.
 */
export function unwrapPowershell(text: NumberedLines): NumberedLines {
  const { lines, origins } = text
  if (!lines.some((line) => CATEGORY.test(line))) return text
  const out: string[] = []
  const outOrigins: number[] = []
  const wraps = wrapCounts(lines)
  const copy = (start: number, end: number, width = 0): void => {
    const byWords = (wraps[width] ?? 0) >= WRAPS_MIN
    for (let at = start; at < end; at++) {
      outOrigins.push(origins[at] ?? 0)
      let row = lines[at] ?? ''
      while (at + 1 < end && isWrapped(lines[at] ?? '', lines[at + 1] ?? '', width, byWords)) row += lines[++at] ?? ''
      out.push(row)
    }
  }
  let done = 0
  let width = 0
  for (let at = 0; at < lines.length; at = Math.max(at + 1, done)) {
    if (!CATEGORY.test(lines[at] ?? '')) continue
    const block = blockAround(lines, at, done)
    copy(done, block.start, width)
    // The row after the block is a single space, unless trailing whitespace was stripped.
    width = widthOf(lines.slice(block.start, block.place > block.start + 1 ? block.end + 1 : block.end), wraps)
    const message = out.length
    copy(block.start, block.place, width)
    // The message becomes one line even when the wrap width is unknown.
    out.splice(message, out.length - message, out.slice(message).join(' '))
    outOrigins.splice(message + 1)
    if (block.native) out[message] = (out[message] ?? '').replace(HEAD, '')
    else copy(block.place, block.end)
    // The empty row after the block would separate a message from its details.
    done = block.end + Number(block.native && lines[block.end] === ' ')
  }
  copy(done, lines.length, width)
  return { lines: out, origins: outOrigins }
}

/** Counts for each width the rows that would be wrapped at it: they end in a space, and the next word does not fit. */
function wrapCounts(lines: readonly string[]): readonly number[] {
  const wraps = Array.from({ length: WIDTH_MAX }, () => 0)
  for (const [at, row] of lines.entries()) {
    if (!WORD_END.test(row.slice(-2))) continue
    const end = Math.min(WIDTH_MAX, row.length + firstWord(lines[at + 1] ?? '').length)
    for (let width = row.length + 1; width < end; width++) wraps[width] = (wraps[width] ?? 0) + 1
  }
  return wraps
}
/** Rows that show that lines were wrapped between words. */
const WRAPS_MIN = 2
const WORD_END = /\S $/
/** Returns the first word of a row, with the space after it. */
const firstWord = (row: string): string => row.slice(0, row.indexOf(' ') + 1 || row.length)

/** Returns the width at which rows were wrapped; 0 if they were not, or if trimmed trailing spaces hide it. */
function widthOf(rows: readonly string[], wraps: readonly number[]): number {
  const width = Math.max(...rows.map(({ length }) => length))
  // In a wide window the block fits, and only the rows below it show the width.
  if (rows.some((row) => CATEGORY.test(row) && row.endsWith('Exception'))) {
    const most = Math.max(1, ...wraps.slice(width))
    const fitting = wraps.flatMap((count, at) => (at >= width && count === most ? [at] : []))
    const usual = [...FULL_ROWS].find((one) => fitting.includes(one))
    if (fitting.length > 0) return usual ?? Math.max(...fitting)
  }
  const hasFullRows = rows.filter(({ length }) => length === width).length > 1
  return hasFullRows || rows.some((row) => row.endsWith(' ')) || (wraps[width] ?? 0) >= WRAPS_MIN ? width : 0
}

interface Block {
  readonly start: number
  /** The `At line:1 char:1` row above the quoted command. */
  readonly place: number
  readonly end: number
  /** True if a native program wrote the message, rather than PowerShell. */
  readonly native: boolean
}

function blockAround(lines: readonly string[], category: number, done: number): Block {
  let start = category
  while (start > Math.max(done, category - HEAD_LINES_MAX) && !HEAD.test(lines[start] ?? '')) start -= 1
  let command = start
  while (command < category && !QUOTED_COMMAND.test(lines[command] ?? '')) command += 1
  // In a narrow window the location spans several rows.
  const at = lines.slice(start + 1, command).findLastIndex((row) => PLACE.test(row))
  const above = command === category ? category : command - 1
  const place = at < 0 ? Math.max(start + 1, above) : start + 1 + at
  // Without a head, the rows above the message are the output of earlier commands.
  if (!HEAD.test(lines[start] ?? '')) {
    const top = start
    start = Math.max(top, place - (lines[place - 1]?.startsWith('Parameter name: ') ? 2 : 1))
    while (start > top && FULL_ROWS.has((lines[start - 1] ?? '').length)) start -= 1
  }
  // A narrow window wraps the head too, and fills the first row of the category.
  const { length: width } = lines[category] ?? ''
  const goesOn = (row = '', next = ''): boolean => row.length === width || isWrapped(row, next, width, true)
  const first = Math.max(done, category - HEAD_LINES_MAX)
  while (start > first && goesOn(lines[start - 1], lines[start])) start -= 1
  let end = category
  while (end < Math.min(lines.length, category + TAIL_LINES_MAX) && (lines[end] ?? '').trim() !== '') end += 1
  const native = lines.slice(category, end).join('').replaceAll(/\s/g, '').includes('NativeCommandError')
  return { start, place, end, native }
}

/**
 * Returns whether a row continues in the next: it ends between two words, or has the full width. `byWords`: only words
 * that are longer than a row are cut, as on systems in English and other Western languages.
 */
function isWrapped(row: string, next: string, width: number, byWords: boolean): boolean {
  if (row.length > width || next === '' || row.trim() === '') return false
  const [word = ''] = next.split(' ', 1)
  // Symfony pads the rows of its box with spaces, and Git the messages of a server.
  if (row.length === next.length && [row, next].every((one) => /^ {2}.* {2}$/.test(one))) return false
  if (row.endsWith(' ')) return row.length + word.length > width - SLACK && !next.startsWith('remote:')
  if (row.endsWith(':') && next.startsWith('./')) return false
  // A row of carets below Python's source ends there, even if it is full.
  if (row.length < width || OWN_LINE.test(next) || /[~^][A-Za-z]/.test(`${row.at(-1)}${next[0]}`)) return false
  return byWords
    ? row.length - row.lastIndexOf(' ') + word.length > width
    : PATH_CUT.test(row) || !LOCATION.test(next)
}
