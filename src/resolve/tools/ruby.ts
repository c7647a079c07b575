import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import {
  type ContextReader,
  continued,
  endOf,
  findBelow,
  indent,
  indexBelow,
  onlyAbove,
  shortType,
  type Tool,
} from '../parse/tool.ts'

const TYPED =
  /^\s*(?<type>(?:[A-Z]\w*::)*\w*(?:Error|Exception|NotFound|Invalid|Missing|NotEstablished)|(?:[A-Z]\w*::){1,6}[A-Z]\w*):(?!:) ?(?<message>.*)$/
/** A frame, also as RSpec and Minitest print it. */
const FRAME = /^\s*(?:# |from )?\S{1,300}:\d{1,7}:in [`']/

const errnoOf = (type = ''): string | undefined => /^Errno::(E[A-Z0-9]+)$/.exec(type)?.[1]

/** Reads a Ruby exception with its stack and cause. */
const readRubyException: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^\s|^$/, SPAN_LINES_MAX)
  const next = endOf(lines, at + 1, /^\s+(?:\d+: )?from /, SPAN_LINES_MAX)
  const cause = next > at + 1 ? RUBY_EXCEPTION.exec(lines[next] ?? '')?.groups : undefined
  const type =
    draft.type ??
    /\(([A-Z]\w*(?:::\w+)*)\)$/.exec(lines[at + 1] ?? '')?.[1] ??
    (/syntax error|unexpected /.test(draft.message) ? 'SyntaxError' : undefined)
  if (type === undefined && end === at + 1) return undefined
  const found = {
    ...draft,
    // Since Ruby 3.4, the reason follows the source excerpt. A message of Rails may begin with an empty line.
    message: /^syntax errors? found$/.test(draft.message)
      ? (findBelow(lines, at + 1, /^\s+\| +\^~* (\S.*)/, 12)?.[1] ?? draft.message)
      : draft.message || (lines[at + 1] === '' && /^[A-Z].*/.exec(lines[at + 2] ?? '')?.[0]) || '',
    type: type && shortType(type),
    code: errnoOf(type),
    weight: WEIGHT.stack - 1,
    end,
  }
  if (!cause) return found
  const { file, line, message = '', type: causeType = '' } = cause
  const fields = { file, line: Number(line), message, type: shortType(causeType), code: errnoOf(causeType) }
  return { ...found, end: next + 1, cause: { ...found, ...fields, start: next } }
}
/** First line of a Ruby exception: `app.rb:3:in 'run': message (ArgumentError)`. */
const RUBY_EXCEPTION =
  /^\s*(?<file>(?:<internal:|[A-Z]:)?[^\s:][^:\n]{0,300}):(?<line>\d{1,7}):in [`'][^'\n]{1,200}': (?<message>.*?)(?: \((?<type>[A-Z][\w:]*)\))?$/

/** Accepts an error only if the next line is a frame of Ruby. */
const aboveRubyFrame: ContextReader = (draft, lines, at) =>
  FRAME.test(lines[at + 1] ?? '') ? { ...draft, type: shortType(draft.type ?? '') } : undefined

/** Reads the message in a line. After a type, it may begin one or two lines below. */
function messageAt(lines: readonly string[], at: number): Pick<Draft, 'end' | 'message' | 'type'> {
  const text = (lines[at] ?? '').trim()
  const { message = text, type } = TYPED.exec(text)?.groups ?? {}
  if (type === undefined || !['', `(${type})`].includes(message.trim()))
    return { type: type && shortType(type), message, end: at + 1 }
  const row = at + (lines[at + 1] === '' ? 2 : 1)
  return { type: shortType(type), message: (lines[row] ?? '').trim(), end: row + 1 }
}

/** Reads the error below "rake aborted!". */
const readRakeError: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at + 1, /^(?!\s*[#^])\s*\S/, 13)
  if (row === undefined) return undefined
  const found = messageAt(lines, row)
  const isOneLine = found.end === row + 1
  return { ...draft, ...found, firstWins: isOneLine, tool: isOneLine && found.type ? 'ruby' : 'rake' }
}

/** A line of the report of one test, which ends before the next test or the totals. */
const IN_REPORT =
  /^(?!\s*(?:\d{1,6}\) |Failure\/Error:)|(?:Failure|Error):$|Finished in |\d{1,7} (?:runs|examples?), |(?:bin\/)?rails test )/
const REPORT_LINES_MAX = 200

/** Returns the end of the stack in the report of a test; `from` if there is none. */
function endOfStack(lines: readonly string[], from: number): number {
  const first = indexBelow(lines, from, FRAME, endOf(lines, from, IN_REPORT, REPORT_LINES_MAX) - from)
  return first === undefined ? from : endOf(lines, first, FRAME, SPAN_LINES_MAX)
}

/** The exception that RSpec got instead of the expected one, or of none. */
const UNEXPECTED = /^expected .{1,300}, got #<(?<type>[A-Z][\w:]{1,200}): ?(?<message>.*?)(?:> with backtrace:)?$/

/** Reads the message below RSpec's label and its excerpt of the source. */
const readRspecFailure: ContextReader = (draft, lines, at) => {
  const report = lines.slice(at, endOf(lines, at + 1, IN_REPORT, REPORT_LINES_MAX))
  // The type of an exception is indented like the label. An excerpt is indented further, and may have empty lines.
  const type = report.findIndex(
    (line, row) => row > 0 && indent(line) === indent(report[0] ?? '') && TYPED.test(line),
  )
  const afterSource = report[0]?.endsWith('/Error:') ? report.indexOf('') : 1
  const row = type > 0 ? type : afterSource > 0 ? indexBelow(report, afterSource, /^(?!\s*[#^])\s*\S/, 13) : undefined
  if (row === undefined) return undefined
  const found = messageAt(lines, at + row)
  const raised = UNEXPECTED.exec(found.message)?.groups
  return {
    ...draft,
    ...found,
    ...(raised && { type: shortType(raised['type'] ?? ''), message: raised['message'] ?? '' }),
    firstWins: found.end === at + row + 1,
    end: endOfStack(lines, found.end),
  }
}

/** Minitest's line with the name of a test, and the place of its failed assertion. */
const MINITEST_NAME = /^[A-Z].{0,400}?#(?<test>\w.{0,400}?)(?: \[(?<file>.{1,400}):(?<line>\d{1,7})\])?:$/

/** Reads the message below Minitest's name of a test: that of an assertion, a diff, or an exception. */
const readMinitestFailure: ContextReader = (draft, lines, at) => {
  const { file, line, test } = MINITEST_NAME.exec(lines[at + 1] ?? '')?.groups ?? {}
  if (test === undefined) return undefined
  const first = { ...draft, firstWins: true }
  const below = (pattern: RegExp): string | undefined => findBelow(lines, at + 3, pattern, 2)?.[1]
  // `assert_raises` got another exception.
  const [type, text] = [below(/^Class: <([\w:]{1,200})>$/), below(/^Message: <"(.*?)(?:\\n.*)?">$/)]
  if (type !== undefined && text !== undefined)
    return { ...first, type: shortType(type), message: text, end: endOfStack(lines, at + 5) }
  const found = messageAt(lines, at + 2)
  if (file === undefined) return { ...first, ...found, end: endOfStack(lines, found.end) }
  // The lines of a diff are not read, so they look empty.
  const diff = found.message === '' && { type: 'assertion', message: `expected and actual differ in '${test}'` }
  return { ...first, ...found, ...diff, file, line: Number(line), end: endOf(lines, at + 2, /./, REPORT_LINES_MAX) }
}

const language = { family: 'ruby', language: 'ruby' } as const

/** Ruby, its test runners, Rake and Bundler. */
export const ruby: readonly Tool[] = [
  {
    ...language,
    names: 'rspec',
    errors: [[/^\s*Failure\/Error:(?: |$)/, readRspecFailure]],
    // The summary has only the name of each failed example.
    weak: [[/^rspec '?(?<file>\.\/[^\s:[]{1,300})\S{1,40} # (?<message>.{1,400})$/, { by: 'generic' }]],
  },
  {
    ...language,
    names: 'rake',
    wrappers: [[/^(?<message>(?:rake|rails|bin\/rails|cap) aborted!)$/, onlyAbove(/^Command failed with status/)]],
    errors: [[/^(?:rake|rails|bin\/rails|cap) aborted!$/, readRakeError]],
  },
  {
    ...language,
    names: 'bundler gem',
    standalone: 'gem',
    wrappers: [
      /^(?:Gem::\S{1,80}: |.{0,300}?: )?(?:ERROR: {1,2})?(?<message>Failed to build gem native extension.*)$/,
      /^ERROR: {2}(?<message>Error installing \S{1,80}):$/,
      /^(?<message>Could not create Makefile due to|\*\*\* extconf\.rb failed|An error occurred while installing \S{1,80}(?= \()).*$/,
    ],
    errors: [
      [
        /^ERROR: {1,2}While executing (?<tool>gem) \.{3} \((?:\w{1,40}::){0,4}(?<type>\w{1,80})\)$/,
        (draft, lines, at) => ({ ...draft, message: (lines[at + 1] ?? '').trim() }),
      ],
      /^ERROR: {2}(?<message>Could not find a valid (?<tool>gem) .*)$/,
      [
        /^(?:\[!\] |ERROR: {1,2}|Bundler::\w+: )?(?<message>(?:Could not find (?:gem|compatible versions|\S+-\d\S* in|\S+ in any|'.{1,120}' in)|Could not locate Gemfile|There was an error parsing [`']|Bundler could not find compatible|Your Ruby version is|Your bundle only supports|You have already activated|You don't have write permissions|bundler: (?:failed to load command|command not found)|Because (?:every version|\S{1,80} depends(?!.*requires SDK)|Gemfile|rails)).*)$/,
        continued,
      ],
    ],
  },
  {
    ...language,
    names: 'ruby rails minitest',
    versions: { ruby: /^ruby <V>|\/ruby\/<V>\// },
    errors: [
      [RUBY_EXCEPTION, readRubyException],
      [
        /^(?<file>\S.{0,300}?\.rb|-e|\S{0,200}Rakefile):(?<line>\d{1,7}): (?<message>(?!warning).*?)(?: \((?<type>[A-Z][\w:]*)\))?$/,
        (draft, lines, at) =>
          (draft.type ?? /syntax error|unexpected /.exec(draft.message))
            ? readRubyException(draft, lines, at)
            : undefined,
      ],
      // Rails leaves out the number.
      [/^(?: {0,4}\d{1,6}\) )?(?:Failure|Error):$/, readMinitestFailure],
      [
        /^(?<type>(?:[A-Z]\w*::)*[A-Z]\w*(?:Error|Exception|NotFound|Invalid|Missing|NotUnique|NotSaved|Mismatch|Timeout)|(?:[A-Z]\w*::){1,6}[A-Z]\w*) \((?<message>.*?)(?:\):?)?$/,
        // The parenthesis may close below a suggestion or an excerpt of the source.
        (draft, lines, at) =>
          /\):?$/.test(lines[at] ?? '') || findBelow(lines, at + 1, /\):$/, 8)
            ? { ...draft, type: shortType(draft.type ?? '') }
            : undefined,
      ],
      [TYPED, aboveRubyFrame],
      // Sinatra
      [
        /^(?:[\d :-]{19} )?(?:- )?(?<type>(?:[A-Z]\w{0,80}::){0,6}[A-Z]\w{1,80}) - (?<message>.{1,1000}):$/,
        aboveRubyFrame,
      ],
    ],
    // Ruby 3.4 changed how the receiver is printed; older versions add its class.
    wording: [
      [/ for (?:nil:NilClass|nil)$/, " for 'nil'"],
      [/ for (?:main:Object|main)$/, ' for main'],
      [/^(uninitialized constant |Multiple migrations have the name )([\w:]{1,200})\.?$/, "$1'$2'"],
    ],
  },
]
