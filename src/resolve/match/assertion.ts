import type { Occurrence, Param } from '../occurrence.ts'
import { isCommonAssertion, testName, testNames } from '../parse/failed-tests.ts'
import { basename, placeInTest } from '../parse/place.ts'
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

/** A compared value in one of the lines below a message. */
const EXPECTED_BELOW = /^\s*(?:expected|want|actual|received) ?:/i
const VALUE_LINES = 4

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
  const [test, place] = [testOf(lines, error), placeInTest(lines, error)]
  const isAssertion = isCommon
    ? isCommonAssertion(message, type, (place ?? test) !== undefined)
    : isTestRunner(error.tool) || (test !== undefined && place !== undefined)
  if (!isAssertion) return undefined
  const { file, line } = place ?? error
  return { test, file: file && basename(file), line }
}

/** The summary of a run of tests: "1 of 3 tests failed", "2 passed, 1 failed". */
const SUMMARY =
  /\btests?(?: command)? failed(?!: )|\d passed\b.{0,60}\d failed|failures=\d|^There \w{3,4} (?:failing tests|test failures)/i

/** Returns whether the runner of an error ends with a list of the failed tests. */
export const listsTests = ({ tool }: Occurrence): boolean => tool === 'pytest' || tool === 'rspec'

/** Returns whether an error is a row in the summary of a run that has only a test's name, or is cut to 80 columns. */
const lacksMessage = (error: Occurrence): boolean =>
  (error.by === 'generic' && listsTests(error)) ||
  (['pytest', 'java'].includes(error.tool) && error.message.endsWith('...'))

/** Returns whether an error may stand for any failed test. */
export const hidesTest = (error: Occurrence): boolean => SUMMARY.test(error.message) || lacksMessage(error)

/** Returns the hashes of the failed tests' names, if the text does not say why they failed. */
export const listedTests = (lines: readonly string[], error: Occurrence): readonly number[] =>
  lacksMessage(error) ? testNames(lines).map(hashOf) : []

/** Returns the hash of the name of the test that has an error. */
export function testOf(lines: readonly string[], error: Occurrence): number | undefined {
  const name = testName(lines, error)
  return name === undefined ? undefined : hashOf(name)
}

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
