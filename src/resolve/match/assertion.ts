import { anyOf } from '../../common/index.ts'
import { redactOutput } from '../../safety/index.ts'
import type { Occurrence, Param } from '../occurrence.ts'
import { basename, placeInTest } from '../parse/place.ts'
import { SUREFIRE_ROW } from '../tools/surefire.ts'
import { isTestRunner } from '../tools/tests.ts'
import { isGeneric } from './generic.ts'
import { hashOf } from './words.ts'

/*
 * An assertion library prints the same words for every test: "expected 1 to equal 2". So a failed assertion is
 * identified by its test, and not by its message.
 */

/** The test of a failed assertion, as far as the text shows it. */
export interface Assertion {
  /** Hash of the test's name. */
  readonly test?: number | undefined
  readonly file?: string | undefined
  readonly line?: number | undefined
}

/** Wordings that only test runners and assertion libraries have. */
const WORDING = anyOf([
  // Jest, Playwright, pytest, NumPy and doctest
  /^expect(?:\(.{0,80}\))?\.\w|^assert |^DID NOT (?:RAISE|WARN)|^Regex pattern did not/,
  /^(?:AssertionError: )?(?:Arrays are not|Not equal to tolerance)|^Failed example:$/,
  // Node.js
  /^Expected (?:values|"actual") to be |^The (?:expression evaluated to|input did not match)|^Missing expected /,
  // PHPUnit, shUnit2 and Mockito
  /^Failed asserting that |^expected:<.{0,200}> but was:<|^Wanted but not invoked|^Argument\(s\) are different/,
  // A test that waits in vain: its time limit, and the queries of Testing Library
  /Exceeded timeout of .{1,20} for a test|^[Tt]est (?:timed out|timeout of) |^Timeout of \d+ms exceeded\. For async/,
  /^Unable to find an (?:accessible )?element |^Found multiple elements /,
])
/** The actual and the wanted value. Compilers and parsers print them too, so this counts only in a test. */
const EXPECTED = anyOf(
  [
    /^expected\b(?! (?:an?|view) (?!error))|^(?:equality )?assertion |^should (?:be|not|throw)|^not equal:/,
    /\bexpected\b.{0,200}\b(?:but|got|actual)\b|\bgot\b.{0,200}\b(?:want|expected)|\(-\w{1,10},? \+\w{1,10}\)/,
    /^".{0,600}" (?:should|does not contain|is not (?:greater|less)) /,
  ],
  { flags: 'i' },
)
/** Other comparisons, which count only with the type of an assertion. Libraries also use that for their own errors. */
const COMPARES = anyOf([
  // unittest and pandas
  /[!=]=|^\w{1,20}s differ: | not (?:equal|greater|less|raised|true|false|None|an instance|found in)\b/,
  /^Calls not found|^Regex didn't match|^no logs of |\bunexpectedly | are different$/,
  // AssertJ and Vitest
  /^Expecting\b|^promise re\w{1,6} .{1,200} instead of /,
])
const TYPE = /^(?:Assert|Comparison|Expectation)/
/** A compared value in one of the lines below a message. */
const EXPECTED_BELOW = /^\s*(?:expected|want|actual|received) ?:/i
const VALUE_LINES = 4

/** Returns whether a message only says that a test did not get what it expected. */
export function isCommonAssertion(message: string, type: string | undefined, isInTest: boolean): boolean {
  if (type === 'assertion' || WORDING.test(message)) return true
  if (TYPE.test(type ?? '')) return message === '' ? isInTest : EXPECTED.test(message) || COMPARES.test(message)
  // Go, Jasmine, SuperTest and Rust have no type for it.
  return isInTest && [undefined, 'Error', 'panic'].includes(type) && EXPECTED.test(message)
}

/** The line with which a test runner names a failed test. */
const HEADING = anyOf([
  // pytest and its summary, unittest, Go and Vitest
  /^_{1,80} (?<name>[^_].{0,300}?) _{1,80}$/,
  /^FAILED [^\s:]{1,300}::(?<name>\S{1,300})/,
  /^\s*(?:--- )?FAIL: (?<name>\S{1,300})/,
  /^\s*FAIL +\S.{0,300}? > (?<name>.{1,300})/,
  // Jest, Node.js and TAP
  /^\s*(?:●|✖|not ok \d{1,6}(?: -)?) (?<name>.{1,300}?)(?: \([\d.]{1,20}ms\))?$/,
  // Mocha, Jasmine, RSpec, PHPUnit, ExUnit and JUnit 4; Minitest has the name in the next line.
  /^\s*\d{1,4}\) (?!Failure:)(?<name>.{1,300})/,
  /^(?<name>[A-Z][\w:]{1,200}#test_.{1,300}?) \[/,
  // Maven and its summary. Versions differ in where they name the class.
  /^(?:\[ERROR\] )?(?:[\w$]{1,200}\.){0,20}(?<name>\w{1,200})(?:[^\w\s]\S{0,300})? +(?:-- )?Time elapsed: /,
  SUREFIRE_ROW,
  // Rust, .NET, GoogleTest and testthat
  /^thread '(?!main')(?<name>[^']{1,300})'/,
  /^\s*Failed (?<name>\S{1,300}) \[/,
  /^\[ RUN {6}\] (?<name>\S{1,300})/,
  /^── Failure \(.{1,300}?\): (?<name>[^─]{1,300})/,
])
/** Mocha's heading, which has a line for each suite and then one for the test. */
const NESTED_HEADING = /^ *\d{1,4}\) .{1,300}(?:\n {5,40}\S.{0,300}){1,8}?(?=:\n\n)/
const NESTED_LINES_MAX = 11
/** The heading of a test in TAP, if each assertion has a result of its own. */
const TAP_COMMENT = /^\s*# (?:Subtest: )?(?<name>.{1,300})/
/** Lines above an error in which its heading is looked for: pytest prints the whole test in between. */
const HEADING_LINES = 100

/** Returns the lines from the heading of the test in which an error happened, up to that error. */
export function fromHeading(lines: readonly string[], { end, message, start }: Occurrence): readonly string[] {
  const above = lines.slice(Math.max(0, start - HEADING_LINES), Math.min(end, start + 2))
  const at = above.findLastIndex((line) => HEADING.test(line))
  const heading = above[at]
  if (heading === undefined) return []
  const namesAssertion = message !== '' && heading.includes('not ok') && heading.endsWith(message)
  const comment = namesAssertion ? above.findLastIndex((line) => TAP_COMMENT.test(line)) : -1
  return above.slice(comment < 0 ? at : comment)
}

/** Returns the name of the test that has an error. */
function testName(lines: readonly string[], error: Occurrence): string | undefined {
  const rows = fromHeading(lines, error).slice(0, NESTED_LINES_MAX)
  const nested = NESTED_HEADING.exec(rows.join('\n'))?.[0].replaceAll(/\n */g, ' ')
  // A stored heading is redacted.
  const heading = redactOutput(nested ?? rows[0] ?? '').text
  const name = (HEADING.exec(heading) ?? TAP_COMMENT.exec(heading))?.groups?.['name']
  // Playwright adds a line number and a rule. pytest writes `Cart.sums` in a heading, and `Cart::sums` in its summary.
  return name?.replaceAll(/: ?\d+| ─+$/g, '').replaceAll('::', '.')
}

/** Returns whether a test may have written a message itself: it says little, or the compared values follow. */
function mayBeOwnCheck(lines: readonly string[], { code, message, start, tool, type }: Occurrence): boolean {
  // `Failed` is the type of `pytest.fail`.
  if (code !== undefined || (type !== undefined && type !== 'Failed')) return false
  const showsValues = lines.slice(start + 1, start + 1 + VALUE_LINES).some((line) => EXPECTED_BELOW.test(line))
  return showsValues || isGeneric({ message, tool, type })
}

/** Returns the assertion that an error is about; undefined for other errors. */
export function assertionOf(lines: readonly string[], error: Occurrence): Assertion | undefined {
  const { message, type } = error
  const isCommon = isCommonAssertion(message, type, true)
  if (!isCommon && !mayBeOwnCheck(lines, error)) return undefined
  const [name, place] = [testName(lines, error), placeInTest(lines, error)]
  const isAssertion = isCommon
    ? isCommonAssertion(message, type, (place ?? name) !== undefined)
    : isTestRunner(error.tool) || (name !== undefined && place !== undefined)
  if (!isAssertion) return undefined
  const { file, line } = place ?? error
  return { test: name === undefined ? undefined : hashOf(name), file: file && basename(file), line }
}

/** The summary of a run of tests: "1 of 3 tests failed", "2 passed, 1 failed". */
const SUMMARY =
  /\btests?(?: command)? failed(?!: )|\d passed\b.{0,60}\d failed|failures=\d|^There \w{3,4} (?:failing tests|test failures)/i

/** Returns whether an error may stand for any failed test: a summary, or a line that pytest or Maven has cut to 80 columns. */
export const hidesTest = ({ message, tool }: Occurrence): boolean =>
  SUMMARY.test(message) || (['pytest', 'java'].includes(tool) && message.endsWith('...'))

export const showsTest = ({ file, test }: Assertion): boolean => (test ?? file) !== undefined

/** Values that many tests have: a small number, a status code, a type, a mock without a name. */
const COMMON_VALUE = /^(?:.{0,3}|undefined|null|spy|mock|vi\.fn\(\))$/

/**
 * Returns whether two assertions are the same one. `isExact`: their messages have the same values. `isAlike`: the texts
 * around them have the same words.
 */
export function isSameAssertion(
  ours: Assertion,
  theirs: Assertion,
  { isAlike, isExact, params }: { isAlike: boolean; isExact: boolean; params: readonly Param[] },
): boolean {
  const compare = (key: keyof Assertion): boolean | undefined =>
    ours[key] === undefined || theirs[key] === undefined ? undefined : ours[key] === theirs[key]
  const [test, file, line] = [compare('test'), compare('file'), compare('line')]
  if (test === false || file === false) return false
  // Lines move, but another line with other values is the next assertion of the test.
  if (test) return line !== false || isExact
  if (line !== undefined) return line || (isExact && isAlike)
  const showSame = showsTest(ours) === showsTest(theirs)
  return isExact && ((showSame && isAlike) || params.some(({ value }) => !COMMON_VALUE.test(value)))
}
