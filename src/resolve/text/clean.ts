import { INPUT_BYTES_MAX } from '../../common/index.ts'
import { unwrapExport, unwrapRecords } from './records.ts'
import { HEAD_CHARS, HEAD_LINES, LAYERS_MAX, LINE_CHARS_MAX, TAIL_CHARS, TAIL_LINES } from '../limits.ts'
import { repaired } from './encoding.ts'
import type { Loudness, Marked } from './log-level.ts'
import { unwrapPowershell } from './powershell.ts'
import { dedent, peel, quiet } from './prefix.ts'
import { rejoin } from './screen.ts'
import { translated } from './translated.ts'

/** Text without escapes and log prefixes. */
export interface Cleaned {
  /** Lines of a quiet level begin with `INFO `. */
  readonly lines: string[]
  /** What the logger said of each line; all empty when it said the same of all. */
  readonly levels: Loudness[]
  /** The line of the input, from 0, at which each begins. */
  readonly origins: readonly number[]
  /** What was peeled off, outermost first, e.g. `['compose', 'json']`. */
  readonly layers: readonly string[]
  /** True when a part in the middle was left out. */
  readonly cut: boolean
}

// Every alternative either ends at a fixed set or is optional, so that no start is read twice: linear.
const ESCAPES =
  // oxlint-disable-next-line no-control-regex -- control characters are what is looked for
  /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)?|[PX^_][^\x1b\n]*(?:\x1b\\)?|[()*+][0-9A-Za-z]|[ -/]*[0-~])|\x9b[0-?]*[ -/]*[@-~]/g
/** A colour whose escape character was made visible, as `gh run view`, JSON and TeamCity do, or was lost when the text was copied. */
const SHOWN_COLOUR =
  /(?:\^\[|[←␛\ufffd]|\\(?:u001[bB]|x1[bB]|033)|\|0x001[bB]\|)?\[\d{1,2}(?:;\d{1,3}){0,9}m(?!\]| ?\d{1,2}s\b)/g
/** The end of such a colour: without one, `[5m` is text. */
const SHOWN_RESET = /\[(?:0|39)m/
// A cursor sent to the first column starts the line anew, as a carriage return does.
// oxlint-disable-next-line no-control-regex -- as above
const COLUMN_ONE = /\x1b\[[01]?G/g
// oxlint-disable-next-line no-control-regex -- as above
const CONTROLS = /[\x00-\x07\x0b\x0c\x0e-\x1f\x7f-\x9f\ufeff\u200b]/g
/** Signs that change a line on a terminal. */
// oxlint-disable-next-line no-control-regex -- as above
const ODD = /[\x00-\x08\x0b-\x1f\x7f-\x9f\ufeff\u200b\u2801-\u28ff\ud800-\udfff]/
/** The start of a Markdown fence or a CI section. */
const MARKED = /^\s*[`~s#:]/
const SPINNER = /^[\u2801-\u28ff]+\s?/
const FENCE = /^\s*(?:```|~~~)[\w+.-]*\s*$/
const SECTION =
  /^(?:section_(?:start|end):\d+:\S*|(?:##\[|::)(?:group|endgroup|section|command|add-matcher)(?:\]|::).*)$/

/** Removes everything that terminals, loggers and collectors add. Never throws. */
export function clean(input: string): Cleaned {
  const gap = middleOf(input)
  const cut = gap !== undefined
  let marked = settleAll(cut ? `${input.slice(0, gap.from)}\n${input.slice(gap.to)}` : input)
  if (cut) {
    const head = newlines(input, 0, gap.from)
    const missing = newlines(input, gap.from, gap.to) - 1
    marked = { ...marked, origins: marked.origins.map((at) => (at > head ? at + missing : at)) }
  }
  const layers: string[] = []
  for (let round = 0; round < LAYERS_MAX; round++) {
    // Quoted text is indented as a whole, prefixes included.
    marked = dedent(marked)
    const records = (round === 0 ? unwrapExport(marked) : undefined) ?? unwrapRecords(marked)
    const peeled = records ?? peel(marked)
    if (peeled === undefined) break
    layers.push(peeled.layer)
    // Escapes inside a record only show now.
    marked = records ? resettle(records) : peeled
  }
  return { ...loud(dedent(marked)), layers, cut }
}

/** Leaves out the middle of a text that is too long. */
function middleOf(text: string): { readonly from: number; readonly to: number } | undefined {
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

function newlines(text: string, from: number, to: number): number {
  let count = 0
  for (let at = text.indexOf('\n', from); at >= 0 && at < to; at = text.indexOf('\n', at + 1)) count += 1
  return count
}

function resettle({ lines, ...rest }: Marked): Marked {
  const settled = lines.map((line) => (PLAIN.test(line) ? line.trimEnd() : settle(unescaped(line), false)))
  return { lines: settled, ...rest }
}

// oxlint-disable-next-line no-control-regex -- what settling would change
const PLAIN = /^[\x20-\x7e\xa0-\ud7ff\t]*$/

/** Marks quiet lines, unless all lines have one level. */
function loud({ lines, levels, origins }: Marked): Omit<Cleaned, 'layers' | 'cut'> {
  const said = new Set<Loudness>()
  for (const [at, line] of lines.entries()) if (line.trim() !== '') said.add(levels[at] ?? '')
  return {
    lines: lines.map((line, at) => {
      const short = FENCE.test(line) ? '' : line.slice(0, LINE_CHARS_MAX)
      return levels[at] === 'quiet' && short.trim() !== '' ? quiet(short) : short
    }),
    levels: said.size > 1 ? [...levels] : lines.map(() => ''),
    origins,
  }
}

/** Splits a text into lines and removes escapes and fences. */
function settleAll(input: string): Marked {
  const ended = input.replace(/^\ufeff/, '').replaceAll('\r\n', '\n')
  const rows = (ended.includes('\n') ? ended : ended.replaceAll('\r', '\n')).split('\n')
  const placed = unwrapPowershell({ lines: rows, origins: rows.map((_, at) => at) })
  // Pasted from a web page or a chat, spaces come as no-break spaces.
  const text = repaired(unescaped(placed.lines.join('\n'))).replaceAll(/[\u00a0\u2007\u202f]/g, ' ')
  const boxed = text.includes('╷')
  const isPlain = !boxed && !ODD.test(text)
  const lines: string[] = []
  const origins: number[] = []
  const joined = rejoin({ ...placed, lines: translated(text).split('\n') })
  for (const [at, raw] of joined.lines.entries()) {
    const line = isPlain ? raw.trimEnd() : settle(raw, boxed)
    if (MARKED.test(line) && (FENCE.test(line) || SECTION.test(line))) continue
    lines.push(line)
    origins.push(joined.origins[at] ?? 0)
  }
  return { lines, levels: lines.map(() => ''), origins }
}

function unescaped(text: string): string {
  const hasEscapes = text.includes('\u001b') || text.includes('\u009b')
  const bare = hasEscapes ? text.replaceAll(COLUMN_ONE, '\r').replaceAll(ESCAPES, '') : text
  return SHOWN_RESET.test(bare) ? bare.replaceAll(SHOWN_COLOUR, '') : bare
}

/** Returns a line as a terminal shows it, after carriage returns and backspaces. */
function settle(raw: string, boxed: boolean): string {
  let line = raw
  if (line.includes('\r')) line = lastWritten(line)
  if (line.includes('\b')) line = applyBackspaces(line)
  line = line.replaceAll(CONTROLS, '').replace(SPINNER, '')
  if (boxed && /^[╷│╵]/.test(line)) line = line.slice(line.startsWith('│ ') ? 2 : 1)
  return line.trimEnd().toWellFormed()
}

function lastWritten(line: string): string {
  const parts = line.split('\r')
  for (let at = parts.length - 1; at >= 0; at--) {
    const part = parts[at] ?? ''
    if (part.trim() !== '') return part
  }
  return ''
}

function applyBackspaces(line: string): string {
  const out: string[] = []
  for (const unit of line) {
    if (unit === '\b') out.pop()
    else out.push(unit)
  }
  return out.join('')
}
