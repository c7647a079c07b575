import { anyOf } from '../../common/index.ts'
import { LINE_CHARS_MAX } from '../limits.ts'
import { flatMapLines, type LinesWithLevels } from './log-level.ts'

/* Restores the line breaks and indentation that Markdown without a fence, or a field of one line, has lost. */

/** A stack frame of JavaScript or the JVM, with and without a function. */
const FRAME =
  /at (?:async |new )?[^\s(]{1,200}(?: \[as \w{1,60}\])? ?\((?:[^()\s]{1,300}:\d{1,7}|<anonymous>|Native Method|Unknown Source)\)/
const BARE_FRAME = /at [^\s(]{1,300}:\d{1,7}:\d{1,7}/

/** Text that programs print only at the start of a line. */
const LINE_START = anyOf([
  /collect2(?:\.exe)?: |g?make(?:\[\d{1,3}\])?: (?:\*\*\*|Leaving)|clang(?:\+\+)?: error: |compilation terminated\./,
  /FAILURE: Build |\* (?:What went wrong|Try):|error: (?:failed to push|could not compile|aborting due)/,
  /(?:LINE \d{1,6}|DETAIL|HINT): |\[signal SIG|goroutine \d{1,9} \[|note: run with |ERROR: No matching dist/,
  /During handling of the|The above exception was|Require stack:|Stack trace: #0|Node\.js v[\d.]{5,12}$/,
])
/** The same for indented lines. */
const INDENTED_START = /File "[^"]{1,300}", line \d{1,7}, in |--> \S{1,200}\.rs:\d|from \S{1,300}:\d{1,7}:in /

/** Signs that a line was several: such text after words, unlike a log prefix or a sentence about it, or a repeated label. */
const FLATTENED = anyOf([
  anyOf([LINE_START, INDENTED_START, new RegExp(`${FRAME.source}(?: at | \\{|$)`)], {
    before: / (?<=[a-z]{2} .{8,200}[^:|\]>] )(?<! (?:with|says|gives|shows|get|getting|got|fix|the) )/,
  }),
  /call last\): File "|(npm ERR!|npm error|\[ERROR\]|hint:|remote:) .{0,600} \1 /,
])

/** Text that begins a line only where the line is known to be several. */
const LIKELY_START = anyOf([
  /npm (?:ERR!|error|WARN|warn)|\[(?:ERROR|INFO|WARNING)\]|Traceback \(most|Caused by: |> \D|(?<=What went wrong: )/,
  /(?<!: )(?:hint|note|remote|fatal|ld|error\[E\d{4}\]|\S{1,200}:\d{1,7}:\d{1,7}): /,
  // An exception, unless the words before it belong to its line.
  /(?<!(?:[:\]!-]|Uncaught|thread "\S{1,80}|npm error) )(?:\w{0,80}(?:Error|Exception)(?: \[\w{1,80}\])?|(?:[a-z]\w{0,80}\.){1,8}[A-Z]\w{1,80}): /,
])
const FRAMES = new RegExp(`(?<![^ ])(${anyOf([FRAME, BARE_FRAME]).source}(?: \\{)?)(?: |$)`, 'g')
const spaceBefore = (...starts: RegExp[]): RegExp => new RegExp(` (?=${anyOf(starts).source})`, 'g')
const BREAKS = spaceBefore(LINE_START, LIKELY_START)
const INDENTED_BREAKS = spaceBefore(INDENTED_START, /File "|\d{1,6} \| |\[cause\]: /)

function linesOf(line: string): readonly string[] {
  const words = line.slice(0, 2 * LINE_CHARS_MAX).replaceAll(/\s+/g, ' ')
  if (!FLATTENED.test(words) || words.includes('{"')) return [line]
  return words
    .replaceAll(FRAMES, '\n    $1\n')
    .replaceAll(BREAKS, '\n')
    .replaceAll(INDENTED_BREAKS, '\n  ')
    .split('\n')
    .flatMap((part) => part.trimEnd() || [])
}

/** Lines of the longest text that may have lost line breaks. */
const LINES_MAX = 8

export const withLineBreaks = (text: LinesWithLevels): LinesWithLevels =>
  text.lines.length > LINES_MAX ? text : flatMapLines(text, linesOf)

const UNINDENTED_FRAME = /^File "[^"]{1,300}", line \d/
/** The last line of a traceback. A line of source may be a single word too. */
const RAISED =
  /^(?:\w{1,80}\.){0,8}(?:\w{0,80}(?:Error|Exception|Interrupt|Exit)(?:: |:?$)|[A-Z]\w{1,80}: \S|(?<=\.)(?:\w{0,20}error|timeout): )/
/** Lines that Python prints below a frame at most: source, and carets below each line of it. */
const SOURCE_LINES_MAX = 9

/** Indents the frames of a Python traceback again, and the source below them. Only that tells source from the exception. */
export function withTracebackIndented(text: LinesWithLevels): LinesWithLevels {
  if (!text.lines.some((line) => UNINDENTED_FRAME.test(line))) return text
  const lines = [...text.lines]
  for (const [at, line] of text.lines.entries()) {
    if (!UNINDENTED_FRAME.test(line)) continue
    const below = text.lines.slice(at + 1, at + SOURCE_LINES_MAX + 2)
    const count = below.findIndex((one) => UNINDENTED_FRAME.test(one) || RAISED.test(one))
    if (count < 0 || below.slice(0, count).includes('')) continue
    lines[at] = `  ${line}`
    for (const [nth, source] of below.slice(0, count).entries())
      lines[at + 1 + nth] = source.replace(/^(?=\S)/, '    ')
  }
  return { ...text, lines }
}
