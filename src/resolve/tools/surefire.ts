import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, endOf, findBelow, type Tool } from '../parse/tool.ts'

/* Reads the summary of failed tests in Maven's output. After `tail`, it is all that is left of their errors. */

/** The start of a row: Maven's label, an indent, or a heading that old versions print on the same line. */
const START = String.raw`^(?:\[ERROR\] {1,4}| {2}|Failed tests: {3})(?:Run \d{1,3}: )?`
/** A class, perhaps with a nested one. */
const SUITE = String.raw`(?<suite>[A-Z]\w{0,200})(?:\$[\w$]{1,200})?`
/** The calls up to the failed line: `:28->check:40`. */
const CALLS = String.raw`(?::\d{1,7}->[\w$.>]{1,200}){0,12}:(?<line>\d{1,7})`
/** `CartTest.total(int)[1]` and its calls. An inherited test is `CartTest>BaseTest.total`. */
const TEST = String.raw`(?:[\w$]{1,200}>)?${SUITE}\.(?<name>\w{1,200})(?:[^\w:»][^:»]{0,200}?)??(?:${CALLS}(?: |$)| (?=»))`
/** The same before Surefire 2.13: `total(shop.CartTest)`. */
const OLD_TEST = String.raw`(?<name>\w{1,200})(?:[^\w()][^()]{0,200})?\((?:\w{1,80}\.){0,20}${SUITE}\)(?:$|: ?)`
/** A row of the summary, up to its message. */
export const SUREFIRE_ROW = new RegExp(`${START}(?:${TEST}|${OLD_TEST})`)

const FAILURES = /^(?:\[ERROR\] )?(?:Failures|Failed tests):/
const ERRORS = /^(?:\[ERROR\] )?(?:Errors|Tests in error):/
const TOTALS = /^(?:\[ERROR\] )?Tests run: \d/
/** A line that continues the message of a row. */
const CONTINUATION = new RegExp(String.raw`^(?!\[[A-Z]{4,7}\]|Tests (?:run|in error):|${SUREFIRE_ROW.source})`)
/** Lines in which the heading above a row, or the totals below it, are looked for. */
const SUMMARY_LINES_MAX = 100
const MESSAGE_LINES_MAX = 8

/** Surefire removes "Exception" or "Error" from the name of a type. These are the common errors. */
const ERROR_TYPE =
  /^(?:NoClassDefFound|NoSuch(?:Method|Field)|AbstractMethod|IncompatibleClassChange|UnsupportedClassVersion|ExceptionInInitializer|UnsatisfiedLink|OutOfMemory|StackOverflow|Verify|Linkage|Assertion(?:Failed)?)$/

/** The summary omits the type of a failed assertion. Its wording shows that of JUnit 5, and that of JUnit 4 or Hamcrest. */
function assertionType(message: string): string | undefined {
  if (/\bexpected: /.test(message)) return 'AssertionFailedError'
  if (/\bexpected:<.{0,300}\[.{0,300}\]/.test(message)) return 'ComparisonFailure'
  return /\bexpected:<|\bExpected: /.test(message) ? 'AssertionError' : undefined
}

const readRow: ContextReader = (draft, lines, at) => {
  const row = SUREFIRE_ROW.exec(lines[at] ?? '')
  const { line, name, suite } = row?.groups ?? {}
  const text = lines[at]?.slice(row?.[0].length) ?? ''
  const heading = lines
    .slice(Math.max(0, at - SUMMARY_LINES_MAX), at + 1)
    .findLast((one) => FAILURES.test(one) || ERRORS.test(one))
  const hasType = text.startsWith('» ') || (line !== undefined && ERRORS.test(heading ?? ''))
  if (!hasType && heading === undefined && !findBelow(lines, at + 1, TOTALS, SUMMARY_LINES_MAX)) return undefined
  const [, type, first = text] = (hasType && /^(?:» )?(\w{1,80}) ?(.*)/.exec(text)) || []
  const end = /^$|:$|^Multiple Failures /.test(first) ? endOf(lines, at + 1, CONTINUATION, MESSAGE_LINES_MAX) : at + 1
  const rows = [first.replace(/^null$|\(\.\.\)$/, ''), ...lines.slice(at + 1, end).map((one) => one.trim())]
  const message = rows.filter(Boolean).join(' ')
  return {
    by: 'tool',
    tool: 'java',
    language: draft.language,
    type: type ? `${type}${ERROR_TYPE.test(type) ? 'Error' : 'Exception'}` : assertionType(message),
    message: message || `test failed: '${suite}.${name}'`,
    ...(line !== undefined && { file: `${suite}.java`, line: Number(line) }),
    weight: WEIGHT.typed - 4,
    start: at,
    end,
  }
}

export const surefire: Tool = {
  names: 'surefire failsafe',
  family: 'java',
  language: 'java',
  errors: [
    [SUREFIRE_ROW, readRow],
    // The name of a test that ran several times, above a row for each run.
    [
      /^\[ERROR\] [\w$.]{1,300}/,
      (draft, lines, at) => (/^\[\w{4,7}\] +Run 1: /.test(lines[at + 1] ?? '') ? { ...draft, weight: 0 } : undefined),
    ],
  ],
  wrappers: [/^(?<message>Failed tests|Tests in error):$/],
}
