import { firstChars, INPUT_BYTES_MAX } from '../../common/index.ts'
import { HEAD_CHARS, HEAD_LINES, LAYERS_MAX, LINE_CHARS_MAX, TAIL_CHARS, TAIL_LINES } from '../limits.ts'
import { rewriter } from '../rewrite.ts'
import { DISPLAYS } from '../tables/displays.ts'
import { TRANSLATIONS } from '../tables/translations.ts'
import { withoutPassedSteps } from './buildkit.ts'
import { embeddedOutput } from './escaped.ts'
import { type LinesWithLevels, picked, type Severity } from './log-level.ts'
import { repaired } from './mojibake.ts'
import { FENCE, PASTED_CHARS_MAX, printedLines } from './pasted.ts'
import { unwrapPowershell } from './powershell.ts'
import { dedent, oldestFirst, peel, quiet } from './prefix.ts'
import { unwrapExport, unwrapRecords } from './records.ts'
import { withBodiesJoined } from './response-body.ts'
import { rejoin } from './wrapped.ts'

/** A part of a text that consists of whole lines. Positions in UTF-16 units. */
export interface Region {
  readonly from: number
  readonly to: number
}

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

/** Removes everything that terminals, loggers and collectors add. With `regions`, reads only these. Never throws. */
export function clean(text: string, regions?: readonly Region[]): CleanedText {
  const embedded = regions ? undefined : embeddedOutput(text)
  const input = withLineFeeds(embedded ?? text)
  let marked = renderRegions(input, regions ?? regionsToKeep(input))
  if (embedded !== undefined) marked = { ...marked, origins: marked.origins.map(() => 0) }
  marked = oldestFirst(marked)
  for (let round = 0; round < LAYERS_MAX; round++) {
    // Quoted text is indented as a whole, prefixes included.
    marked = withBodiesJoined(withoutPassedSteps(dedent(marked)))
    const records = (round === 0 ? unwrapExport(marked) : undefined) ?? unwrapRecords(marked)
    const peeled = records ?? peel(marked)
    if (peeled === undefined) break
    // Escape sequences inside a record only appear once it is unpacked.
    marked = records ? renderRecords(records) : peeled
  }
  return markQuietLines(dedent(marked))
}

/** Returns the text as a terminal of any width showed it; the text itself if nothing was escaped, marked or wrapped. */
export function restored(text: string): string {
  const output = embeddedOutput(text) ?? text
  const input = withLineFeeds(output)
  if (regionsToKeep(input).length > 1) return output
  const { isChanged, lines } = renderLines(input)
  return isChanged ? lines.join('\n') : output
}

/** Returns a text without colours and controls. Unlike `clean`, it keeps the words that programs put before a line. */
export const withoutEscapes = (text: string): string =>
  text
    .replaceAll(ESCAPES, '')
    .replaceAll(LITERAL_RESET.test(text) ? LITERAL_COLOUR : /(?!)/g, '')
    .replaceAll(/\r+\n/g, '\n')
    .replaceAll(CONTROLS, '')

const rewritten = rewriter([...TRANSLATIONS, ...DISPLAYS])

/** Returns a text as a terminal in English shows it, with as many lines. */
export const translated = (text: string): string => (text.length > PASTED_CHARS_MAX ? text : rewritten(text))

/** Takes carriage returns for line ends in a text that has no other. */
const withLineFeeds = (text: string): string => (text.includes('\n') ? text : text.replaceAll('\r', '\n'))

/** Returns a whole text, or the beginning and the end of an overlong one. */
function regionsToKeep(text: string): readonly Region[] {
  const isLong = text.length > INPUT_BYTES_MAX
  const without = (from: number, to: number): readonly Region[] => [
    { from: 0, to: from },
    { from: to, to: text.length },
  ]
  let from = -1
  for (let line = 0; line < HEAD_LINES; line++) if ((from = text.indexOf('\n', from + 1)) < 0) break
  let to = from < 0 && !isLong ? -1 : text.length
  for (let line = 0; line < TAIL_LINES && to > 0; line++) to = text.lastIndexOf('\n', to - 1)
  if (!isLong) return from < to ? without(from, to + 1) : [{ from: 0, to: text.length }]
  return without(from < 0 ? HEAD_CHARS : Math.min(from, HEAD_CHARS), Math.max(to + 1, text.length - TAIL_CHARS))
}

/** Renders regions one below the other. Their lines keep the numbers that they have in the text. */
function renderRegions(text: string, regions: readonly Region[]): LinesWithLevels {
  if (regions.length === 1 && regions[0]?.to === text.length) return renderLines(text)
  let [line, last] = [0, 0]
  const parts = regions.map(({ from, to }) => {
    line += countNewlines(text, last, from)
    last = from
    return {
      first: line,
      rows: text
        .slice(from, to)
        .replace(/\r?\n$/, '')
        .split('\n'),
    }
  })
  const numbers = parts.flatMap(({ first, rows }) => rows.map((_, at) => first + at))
  const rendered = renderLines(parts.flatMap(({ rows }) => rows).join('\n'))
  return { ...rendered, origins: rendered.origins.map((at) => numbers[at] ?? at) }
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
      const short = FENCE.test(line) ? '' : firstChars(line, LINE_CHARS_MAX)
      return levels[at] === 'quiet' && short.trim() !== '' ? quiet(short) : short
    }),
    levels: distinctLevels.size > 1 ? [...levels] : lines.map(() => ''),
    origins,
  }
}

/** Splits a text into lines and removes escapes and fences. */
function renderLines(input: string): LinesWithLevels & { readonly isChanged: boolean } {
  const given = input.replace(/^\ufeff/, '').replaceAll('\r\n', '\n')
  const rows = printedLines(given)
  const placed = unwrapPowershell({ ...rows, levels: [] })
  // Text pasted from a web page or a chat often has no-break spaces.
  const text = repaired(stripEscapes(placed.lines.join('\n'))).replaceAll(/[\u00a0\u2007\u202f]/g, ' ')
  const boxed = text.includes('╷')
  const isPlain = !boxed && !NEEDS_RENDERING.test(text)
  const joined = rejoin({ ...placed, lines: translated(text).split('\n') })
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
