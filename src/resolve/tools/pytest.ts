import { type Draft, WEIGHT } from '../occurrence.ts'
import { type ContextReader, endOf, findBelow, placeIn, shortType, type Tool } from '../parse/tool.ts'
import { causedBy, isInternal, LINK, LINKS_MAX } from '../parse/traceback.ts'

const TYPED =
  /^(?:(?<type>(?:\w+\.){0,8}\w*(?:Error|Exception|Exit|Interrupt|Warning|Failure|Failed)|(?:[a-z_]\w*\.){1,8}(?:[A-Z]\w*|[a-z]*error)|socket\.timeout): )?(?<message>.*)$/

/** Lines of frames and source code that pytest prints between two chained exceptions. */
const FRAME_LINES_MAX = 1000

/** The first line of a function whose source pytest prints above an error. */
const DEFINITION = /^ {4}(?:async )?def (\w{3,200})\(/
const FUNCTION_LINES_MAX = 60

/** Reads pytest's consecutive `E` lines as one error. Of chained exceptions, the first is the root cause. */
function readPytestError(draft: Draft, lines: readonly string[], at: number, depth = 0): Draft {
  const end = endOf(lines, at, /^E(?: {2,}|$)/, 60)
  const texts = lines.slice(at, end).map((line) => line.replace(/^E {2,}/, ''))
  const head = (texts[0] ?? '').startsWith('File "')
    ? (texts.findLast((line) => /^\w+Error: /.test(line)) ?? '')
    : (texts[0] ?? '')
  // An exception without a message has no colon.
  const { message = head, type } = TYPED.exec(head.replace(/^[\w.]{0,200}(?:Error|Exception)$/, '$&: '))?.groups ?? {}
  const definition = lines.slice(Math.max(0, at - FUNCTION_LINES_MAX), at).findLast((line) => DEFINITION.test(line))
  const source = /^File "([^"\n]{1,300})", line (\d{1,7})/.exec(texts[0] ?? '')
  const found = {
    ...draft,
    type: type === undefined ? (/^assert\b/.test(head) ? 'AssertionError' : undefined) : shortType(type),
    message: message.endsWith(':') && head === texts[0] ? `${message} ${texts[1] ?? ''}`.trim() : message,
    ...placeIn(source),
    routine: DEFINITION.exec(definition ?? '')?.[1],
    // `tail` has cut off the message, and left a part of its explanation.
    ...(/^[-+?]|^\d+ \|/.test(head) ? { weight: WEIGHT.aside } : {}),
    end,
  }
  // The place of the exception and two empty lines stand before the link.
  if (depth === LINKS_MAX || !findBelow(lines, end, LINK, 4)) return found
  const next = endOf(lines, end, /^(?!E {2}|_{3,} \w|={3})/, FRAME_LINES_MAX)
  if (!lines[next]?.startsWith('E  ')) return found
  const above = lines.slice(Math.max(0, at - FRAME_LINES_MAX), end + 2)
  const own = above.slice(above.findLastIndex((line) => /^_{3,} \w/.test(line) || LINK.test(line)) + 1)
  const frames = own.filter((line) => /^(?:[A-Za-z]:)?[^\s:]{1,300}:\d{1,7}:(?: |$)/.test(line))
  const last = readPytestError({ ...draft, start: next }, lines, next, depth + 1)
  return causedBy(last, { ...found, isInternal: isInternal(found, frames) })
}
/** Adds the type that pytest leaves out before a rewritten `assert`. */
const withAssertionType = (draft: Draft): Draft =>
  draft.message.startsWith('assert ') ? { ...draft, type: 'AssertionError' } : draft
/** Restores a message that pytest's summary truncated with `...`, using the full report above. */
const restoreTruncated: ContextReader = (draft, lines, at) => {
  if (!draft.message.endsWith('...')) return withAssertionType(draft)
  const start = draft.message.slice(0, -3)
  const whole = lines.slice(Math.max(0, at - 100), at).find((line) => line.startsWith(start))
  return { ...draft, message: whole ?? draft.message }
}

export const pytest: Tool = {
  names: 'pytest',
  family: 'python',
  language: 'python',
  errors: [
    // PHPUnit's progress for one test looks the same: `E   1 / 1 (100%)`.
    [/^E {2,}(?!\d{1,6} \/ \d{1,6} \()\S/, readPytestError],
    /^\s{0,40}(?<message>import file mismatch):?$/,
    /^(?:(?:python\S{0,8} -m )?pytest|__main__\.py): error: (?<message>.{3,300})/,
    /^ERROR: (?<message>(?:file or directory not found|not found|found no collectors|.{0,200}(?:unexpected line|Unknown config option|requires pytest|Missing required plugins)|while parsing).{0,300})/,
    [
      /^(?<file>\/\S{1,300}\.py):(?<line>\d{1,7}): (?!\w{0,60}Warning:|in |error: |note: |\w{1,80}$)(?:(?<type>(?:\w+\.){0,6}\w*(?:Error|Exception)|Failed): )?(?<message>.{3,400})/,
      withAssertionType,
    ],
  ],
  weak: [
    [
      /^(?:(?:FAILED|ERROR) (?=\S)|(?=[^\s:]{1,300}\.py::))(?<file>[^\s:]{1,300}\.py)(?:::\S{1,300})? - (?:(?<type>(?:\w+\.){0,6}\w*(?:Error|Exception)|Failed): )?(?<message>.{3,400})/,
      restoreTruncated,
    ],
    // A long name of a test leaves no room for its message.
    [/^FAILED (?<message>[^\s:]{1,300}\.py::.{1,400})$/, { by: 'generic' }],
  ],
}
