import { INPUT_BYTES_MAX } from '../../common/index.ts'
import { isWrapperLine } from '../parse/lines.ts'
import { unwrapExport, unwrapRecords } from './records.ts'
import { withReportsPrinted } from './reports.ts'
import { withBodiesJoined } from './response-body.ts'
import { withFramesOfChrome } from './browser-console.ts'
import { withoutBuildSeconds, withoutPassedSteps } from './buildkit.ts'
import { withoutRelay } from './console-relay.ts'
import { withExceptionLast, withTypesInMessages } from './debug-page.ts'
import { withPageAsText } from './error-page.ts'
import { embeddedOutput } from './escaped.ts'
import { withLineBreaks, withTracebackIndented } from './flattened.ts'
import { FENCE, printedLines } from './pasted.ts'
import { withoutFrame } from './frame.ts'
import { HEAD_CHARS, HEAD_LINES, LAYERS_MAX, LINE_CHARS_MAX, TAIL_CHARS, TAIL_LINES } from '../limits.ts'
import { joinRows, type LinesWithLevels, picked, type Severity } from './log-level.ts'
import { unwrapPowershell } from './powershell.ts'
import { dedent, dedentHooks, peel, quiet } from './prefix.ts'
import { withoutLongStatements } from './sql-statement.ts'
import { translated } from './translated.ts'
import { withoutViewer } from './viewer.ts'

/** Text without escapes and log prefixes. */
export interface CleanedText {
  /** The cleaned lines; those logged at a quiet level begin with `INFO `. */
  readonly lines: string[]
  /** Log level of each line; all empty if every line has the same level. */
  readonly levels: Severity[]
  /** Zero-based input line at which each cleaned line begins. */
  readonly origins: readonly number[]
}

// ANSI escape sequences. Matching is linear: each alternative stops at a fixed set of characters or has an optional
// terminator.
const ESCAPES =
  // oxlint-disable-next-line no-control-regex -- control characters are what is looked for
  /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)?|[PX^_][^\x1b\n]*(?:\x1b\\)?|[()*+][0-9A-Za-z]|[ -/]*[0-~])|\x9b[0-?]*[ -/]*[@-~]/g
/** A colour code whose escape character was spelled out (`^[[31m` in `gh run view`, JSON, TeamCity) or lost. */
const LITERAL_COLOUR =
  /(?:\^\[|[←␛\ufffd]|\\(?:u001[bB]|x1[bB]|033)|\|0x001[bB]\|)?\[\d{1,2}(?:;\d{1,3}){0,9}m(?!\]| ?\d{1,2}s\b)/g
/** The code that resets such a colour. In a text without one, `[5m` is ordinary text. */
const LITERAL_RESET = /\[(?:0|39)m/
// Moving the cursor to the first column restarts the line, like a carriage return.
// oxlint-disable-next-line no-control-regex -- as above
const COLUMN_ONE = /\x1b\[[01]?G/g
// oxlint-disable-next-line no-control-regex -- as above
const CONTROLS = /[\x00-\x07\x0b\x0c\x0e-\x1f\x7f-\x9f\ufeff\u200b]/g
/** Characters that `renderLine` handles: controls, invisible characters, Braille spinners and surrogates. */
// oxlint-disable-next-line no-control-regex -- as above
const NEEDS_RENDERING = /[\x00-\x08\x0b-\x1f\x7f-\x9f\ufeff\u200b\u2801-\u28ff\ud800-\udfff]/
/** A cheap check for lines that may be a Markdown fence or a CI section marker. */
const MARKUP_START = /^\s*[`~s:]/
/** A spinner, with its text if that fills the row with spaces and an error follows without a line break, as in uv. */
const SPINNER = /^[\u2801-\u28ff]+(?: \S{1,200} {8,400}?(?=error: | {2}[x×] )|\s?)/
const SECTION = /^(?:section_(?:start|end):\d+:\S*|::(?:group|endgroup|add-matcher)::.*)$/

/** Removes everything that terminals, loggers and collectors add. Never throws. */
export function clean(text: string): CleanedText {
  const embedded = embeddedOutput(text)
  const input = withLineFeeds(embedded ?? text)
  const gap = gapToCut(input)
  let marked: LinesWithLevels = renderLines(gap ? `${input.slice(0, gap.from)}\n${input.slice(gap.to)}` : input)
  if (embedded !== undefined) marked = { ...marked, origins: marked.origins.map(() => 0) }
  else if (gap) {
    const head = countNewlines(input, 0, gap.from)
    const missing = countNewlines(input, gap.from, gap.to) - 1
    marked = { ...marked, origins: marked.origins.map((at) => (at > head ? at + missing : at)) }
  }
  marked = withoutRelay(withoutViewer(marked))
  for (let round = 0; round < LAYERS_MAX; round++) {
    // Quoted text is indented as a whole, prefixes included.
    marked = withBodiesJoined(withReportsPrinted(withoutPassedSteps(dedent(marked))))
    const records = (round === 0 ? unwrapExport(marked) : undefined) ?? unwrapRecords(marked)
    const peeled = records ?? peel(marked)
    if (peeled === undefined) break
    // Escape sequences inside a record only appear once it is unpacked.
    marked = records ? renderRecords(records) : peeled
  }
  for (const step of [
    dedent,
    dedentHooks,
    withoutBuildSeconds,
    withPageAsText,
    withoutFrame,
    withTracebackIndented,
    withLineBreaks,
    withFramesOfChrome,
    withTypesInMessages,
    withExceptionLast,
    withoutLongStatements,
    withoutMinifiedSource,
  ])
    marked = step(marked)
  return markQuietLines(marked)
}

/** Returns the text as a terminal of any width showed it; the text itself if nothing was escaped, marked or wrapped. */
export function restored(text: string): string {
  const output = embeddedOutput(text) ?? text
  const input = withLineFeeds(output)
  if (gapToCut(input) !== undefined) return output
  const { isChanged, lines } = renderLines(input)
  return isChanged ? lines.join('\n') : output
}

/** The place that Node.js prints above the source line of an uncaught exception. */
const THROWN_AT = /\.[cm]?js:\d+$/
const SOURCE_CHARS_MAX = 300

/** Blanks out that source line if it is minified. It would outweigh the error, and is the same for all errors of a library. */
function withoutMinifiedSource(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  const isMinified = (line: string, at: number): boolean =>
    line.length > SOURCE_CHARS_MAX && THROWN_AT.test(lines[at - 1] ?? '') && /^[\s^]*$/.test(lines[at + 1] ?? 'end')
  return lines.some(isMinified)
    ? { ...text, lines: lines.map((line, at) => (isMinified(line, at) ? '' : line)) }
    : text
}

/** Takes carriage returns for line ends in a text that has no other. */
const withLineFeeds = (text: string): string => (text.includes('\n') ? text : text.replaceAll('\r', '\n'))

/** Returns the range to cut from the middle of an overlong text; undefined if the text fits. */
function gapToCut(text: string): { readonly from: number; readonly to: number } | undefined {
  const isLong = text.length > INPUT_BYTES_MAX
  let from = -1
  for (let line = 0; line < HEAD_LINES; line++) {
    from = text.indexOf('\n', from + 1)
    if (from < 0 && !isLong) return undefined
    if (from < 0) break
  }
  let to = text.length
  for (let line = 0; line < TAIL_LINES && to > 0; line++) to = text.lastIndexOf('\n', to - 1)
  if (!isLong) return from < to ? { from, to: to + 1 } : undefined
  return {
    from: from < 0 ? HEAD_CHARS : Math.min(from, HEAD_CHARS),
    to: Math.max(to + 1, text.length - TAIL_CHARS),
  }
}

function countNewlines(text: string, from: number, to: number): number {
  let count = 0
  for (let at = text.indexOf('\n', from); at >= 0 && at < to; at = text.indexOf('\n', at + 1)) count += 1
  return count
}

function renderRecords({ lines, ...rest }: LinesWithLevels): LinesWithLevels {
  const rendered = lines.map((line) =>
    NEEDS_RENDERING.test(line) ? renderLine(stripEscapes(line), false) : line.trimEnd(),
  )
  return { lines: rendered, ...rest }
}

/** Marks quiet lines, truncates long ones and blanks out fences. Clears the levels if all lines have the same one. */
function markQuietLines({ lines, levels, origins }: LinesWithLevels): CleanedText {
  const distinctLevels = new Set<Severity>()
  for (const [at, line] of lines.entries()) if (line.trim() !== '') distinctLevels.add(levels[at] ?? '')
  return {
    lines: lines.map((line, at) => {
      const short = FENCE.test(line) ? '' : line.slice(0, LINE_CHARS_MAX)
      return levels[at] === 'quiet' && short.trim() !== '' ? quiet(short) : short
    }),
    levels: distinctLevels.size > 1 ? [...levels] : lines.map(() => ''),
    origins,
  }
}

/** Splits a text into lines and removes escapes and fences. */
function renderLines(input: string): LinesWithLevels & { readonly isChanged: boolean } {
  // A single `^M` is part of a value, and often the cause of the error.
  const lineEnd = /\^M\n.*\^M$/m.test(input) ? /\r\n|\^M(?:\n|$)/g : '\r\n'
  const given = input.replace(/^\ufeff/, '').replaceAll(lineEnd, '\n')
  const rows = printedLines(given)
  const placed = unwrapPowershell(rows)
  // Text pasted from a web page or a chat often has no-break spaces.
  const text = repaired(stripEscapes(placed.lines.join('\n'))).replaceAll(/[\u00a0\u2007\u202f]/g, ' ')
  const boxed = text.includes('╷')
  const isPlain = !boxed && !NEEDS_RENDERING.test(text)
  const joined = rejoin({ ...placed, lines: translated(text).split('\n'), levels: [] })
  const shown = joined.lines.map((raw) => (isPlain ? raw.trimEnd() : renderLine(raw, boxed)))
  const kept = [...shown.keys()].filter((at) => !isMarkup(shown[at]))
  const isChanged = joined.lines.length < rows.lines.length || rows.lines.join('\n') !== given
  return { ...picked({ ...joined, lines: shown }, kept), isChanged }
}

const isMarkup = (line = ''): boolean => MARKUP_START.test(line) && (FENCE.test(line) || SECTION.test(line))

function stripEscapes(text: string): string {
  const hasEscapes = text.includes('\u001b') || text.includes('\u009b')
  const bare = hasEscapes ? text.replaceAll(COLUMN_ONE, '\r').replaceAll(ESCAPES, '') : text
  return LITERAL_RESET.test(bare) ? bare.replaceAll(LITERAL_COLOUR, '') : bare
}

/** Returns a line as a terminal shows it, after carriage returns and backspaces. */
function renderLine(raw: string, boxed: boolean): string {
  let line = raw
  if (line.includes('\r')) line = line.split('\r').findLast((part) => part.trim() !== '') ?? ''
  if (line.includes('\b')) line = applyBackspaces(line)
  line = line.replaceAll(CONTROLS, '').replace(SPINNER, '')
  if (boxed && /^[╷│╵]/.test(line)) line = line.slice(line.startsWith('│ ') ? 2 : 1)
  return line.trimEnd().toWellFormed()
}

function applyBackspaces(line: string): string {
  const out: string[] = []
  for (const unit of line) {
    if (unit === '\b') out.pop()
    else out.push(unit)
  }
  return out.join('')
}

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

/** The possible end of a word before a colon: up to four letters, but no label or common program. */
const WORD_END =
  /^(?!(?:note|help|hint|make|bash|z?sh|curl|psql|git|ssh|sudo|env|tar|cat|go|ld|cp|mv|rm|ls):)[a-z]{1,4}: /

/** Joins rows that a terminal wrapped at its width, in text copied from a screen. */
function rejoin(text: LinesWithLevels): LinesWithLevels {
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
  if (size === 0 || (size === 1 && !COMMON_WIDTHS.has(width))) return text
  // Other rows were wrapped, so `fail` above `ed: reason` is one word rather than a message of the program "ed".
  const splitsWord = (at: number): boolean =>
    lines[at]?.length === width && /[a-z]$/.test(lines[at]) && WORD_END.test(lines[at + 1] ?? '')
  return joinRows(text, (at) => isWrapped(at) || splitsWord(at))
}

/** Joins rows as if they were wrapped within words, and as if between words. Unlike `rejoin`, it needs no evidence. */
export function unwrappedGuesses(rows: readonly string[]): readonly string[] {
  const longest = Math.max(...rows.map((row) => (row.trim().includes(' ') ? row.length : 0)))
  const width = COMMON_WIDTHS.values().find((one) => one >= longest) ?? Infinity
  // A row that is one column short has lost a space at its end.
  const within = (row: string): string => ['', ' '][width - row.length] ?? '\n'
  // A space would turn a quoted name into data, which is not compared.
  const endsInName = (row: string): boolean => row.length === width && /[\s(=[]['"`‘][^\s'"`’]*$/.test(row)
  const between = (row: string, next: string): string =>
    /^\S/.test(next) && row.length + next.search(/ |$/) >= width && !startsNewLine(row, next) && !endsInName(row)
      ? ' '
      : '\n'
  return [within, between]
    .map((gap) => rows.reduce((text, next, at) => text + gap(rows[at - 1] ?? '', next) + next))
    .filter((text) => text !== rows.join('\n'))
}

/** The end of a sentence, or of a line that was cut to the width. A terminal seldom wraps exactly there. */
const SENTENCE_END = /(?: [a-z]{5,20}|['"`)]|\.\.)\.$/

/** Returns whether `next` is a line of its own. Two rows that start alike are taken to share a log prefix. */
const startsNewLine = (row: string, next: string): boolean =>
  OWN_LINE.test(next) || (SENTENCE_END.test(row) && !next.startsWith(' ')) || next.slice(0, 3) === row.slice(0, 3)

/** Characters 0x80 to 0xff of the Windows code pages that UTF-8 is often misread as: 437, 850 and 1252. */
const CODE_PAGES: readonly string[] = [
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0',
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0',
  new TextDecoder('windows-1252').decode(Uint8Array.from({ length: 128 }, (_, at) => at + 128)),
]
const BYTES = CODE_PAGES.map((page) => new Map(Array.from(page, (char, at) => [char, at + 128])))

/** A run of characters that begins like misread UTF-8. */
const GARBLED = /[┬├ΓÔ≡∩´ÂÃâðï\u00ad][\u0080-\uffff]{1,200}/g
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Repairs mojibake, UTF-8 that was decoded with a Windows code page: `ÔùÅ` becomes `●`. Runs in linear time. */
const repaired = (text: string): string =>
  text.replaceAll(GARBLED, (run) => {
    for (const page of BYTES) {
      // A failed decode is expensive, so first check that the second byte is a UTF-8 continuation byte.
      if (((page.get(run.charAt(1)) ?? 0) & 0xc0) !== 0x80) continue
      const bytes = Array.from(run, (char) => page.get(char))
      if (bytes.includes(undefined)) continue
      try {
        return strict.decode(Uint8Array.from(bytes, (byte) => byte ?? 0))
      } catch {
        // Ordinary text, or another code page.
      }
    }
    return run
  })
