import { anyOf } from '../../common/index.ts'
import { type Occurrence, WEIGHT } from '../occurrence.ts'
import { namesFailedTest } from './failed-tests.ts'
import { frameOf, isStack } from './frames.ts'
import { isWrapperLine } from './lines.ts'
import { isNoise, isPassing } from './noise.ts'

/* Recognises an output whose error was cut off, as by `tail`. What is left of it is the same for many errors. */

/** The second line of a frame in Go. */
const GO_FILE = /^\s+\S{1,300}\.(?:go|s):\d{1,7}(?: \+0x|$)/
/** Frames of languages that `frames.ts` does not know. */
const OTHER_FRAME = anyOf([
  /^\s*(?:\+ Exception Group )?Traceback \(most recent call last\):$/,
  /^goroutine \d{1,9} \[/,
  GO_FILE,
  // PHP
  /^#\d{1,3} (?:\{main\}|\[internal function\]|\S{1,300}\(\d{1,7}\): )|^\s+thrown in \S/,
  // Sanitizers and Dart
  /^\s*#\d{1,3} {1,8}(?:0x[\da-f]|\S.{0,200} \((?:file|package|dart):)/,
  // Rust
  /^\s+\d{1,3}: [\w<]\S{0,200}::|^\s+at \S{1,300}\.rs:\d/,
  // Julia and Elixir
  /^\s+\[\d{1,3}\] \S{1,200}\(|^\s+@ .{1,300}\.jl:\d|^in expression starting at /,
  /^\s+(?:\([\w .-]{1,60}\) )?\S{1,300}\.(?:exs?|erl):\d{1,7}: \S{1,200}\/\d/,
])

/** Maven's level before a line, or a label. */
const LABEL = /^\s*(?:\[[A-Z]{4,7}\] ?|ERROR |error: )?/

const FAILURE_COUNT =
  /\b[1-9]\d{0,6} (?:tests? )?(?:fail(?:ed|ing|ures?)|errors?)\b|\b(?:fail(?:ed|ures)?|errors)(?:: {1,8}|=| )[1-9]/i
const TEST_COUNT =
  /\b\d{1,9} (?:(?:sub|doc)?tests?|runs?|examples?|specs?|passed|skipped)\b|\b(?:tests(?: run)?|pass(?:ed)?|skipped)(?:: {1,8}|=| )\d/i
const REASON = /(?:\b[a-z]{1,20} ){4}[a-z]|: [a-z]{1,20} [a-z]/i
const TOTALS_CHARS_MAX = 200

/** Returns whether a line has the totals of any test runner: a number of failures and one of tests, but no reason. */
const isTestTotals = (line: string): boolean =>
  line.length <= TOTALS_CHARS_MAX && FAILURE_COUNT.test(line) && TEST_COUNT.test(line) && !REASON.test(line)

/** Other lines with which test runners end after any failure. */
const TESTS_FAILED = anyOf(
  [
    /(?:Test (?:Suites|Files)|Tests):? {1,20}\d{1,7} failed|Errors {1,20}\d{1,7} errors?$|ℹ fail [1-9]|test result: FAILED/,
    /(?:={1,200} )?[1-9]\d{0,6} (?:fail(?:ed|ing)?|errors?)(?:, \d[\w ,]{0,80}| in [\d.]{1,10}s| generated\.)?(?: ={1,200})?$/,
    /FAILED \((?:failures|errors)=|FAIL(?:$|\t| {1,2}\S{1,300}$)|test failed, to rerun pass/,
    /# fail {1,2}[1-9]|Result: FAIL$|(?:FAILURES|ERRORS)!+$/,
  ],
  { before: LABEL },
)
const endsFailedTests = (line: string): boolean => TESTS_FAILED.test(line) || isTestTotals(line)

/** The same for other tools. */
const FAILED = anyOf(
  [
    // Linters
    /✖ \d{1,7} problems? \(|Found [1-9]\d{0,6} errors?\b[^:]{0,80}$/,
    // Compilers and build tools
    /aborting due to |could not compile \S{1,200}(?: \(.{1,200}\))? due to |compilation terminated\.$|Failed to compile\.$/,
    /Oops! Something went wrong! :\($|✗ Build failed in \d|> Build error occurred$/,
    /gyp ERR! not ok|(?:FAILED: |ERROR: )?Build did NOT complete successfully|Target \S{1,200} failed to build$/,
    /BUILD FAIL(?:URE|ED(?: in [\dms ]{1,20})?)$|FAILURE: Build failed with an exception\.$|> Build failed because of /,
    /-- Configuring incomplete|CMake Generate step failed|ninja: build stopped: subcommand failed|Export encountered an error on /,
    /Node\.js v[\d.]{5,12}$|\S{1,200} {1,80}: ok=\d{1,7} .{1,80} failed=[1-9]/,
  ],
  { before: LABEL },
)

/** Other totals, and advice after any failure. */
const ENDING = anyOf(
  [
    /(?:Test (?:Suites|Files)|Tests|Snapshots|Time|Start at|Duration|Total time|Finished at):? {1,20}\d|ℹ [a-z_]{1,20} [\d.]{1,20}$/,
    /Ran (?:all test suites|\d{1,7} tests? )|\d{1,7} (?:pass(?:ed|ing)?\b|expect\(\) calls)|\d.{1,60} potentially fixable with /,
    // prove, tools for coverage, Django, RSpec, R and Minitest
    /Test Summary Report$|.{1,300}\(Wstat: \d|(?:Failed tests?|TODO passed|Non-zero \w{4} status): {1,4}\d|Parse errors: \w{2,3} plan|Files=\d|Dubious, test /,
    /File {1,200}\| % Stmts |-{4,200}(?:\|-{4,200}){5}$|Coverage report generated |(?:Line|Branch) Coverage: |Stopped processing SimpleCov/,
    /Destroying test database |Randomized with seed |Finished in [\d.]{1,20}|Error: Test failures$|Execution halted$|(?:\d{1,6}\) )?(?:Failure|Error):$/,
    // Build tools and others
    /For more information about th|To see the full stack trace|Re-run Maven|(?:-> )?\[Help \d\]|Some errors have detailed/,
    /note: .{0,30}run with `RUST_BACKTRACE|errors: \[Getter|PLAY RECAP \*|Error Context: /,
    /RUN {1,2}v\d|Tests {1,20}no tests$|Prisma CLI Version|\[Context: \w{1,20}\]$|Validation Error Count: /,
    /warning: (?:\S{1,200} \(.{1,200}\) generated \d|build failed, waiting for other jobs)|ESLint: \d|\* Where:$|Build file '.{1,300}' line: \d/,
  ],
  { before: LABEL },
)

/** A runner's line that ends in a usual exit code. Others stand for a cause, such as 127 or 137. */
const USUAL_EXIT = /\b(?:(?:code|status|Error)[ :(]{1,3}(?:[12]|101|255)|returned 1 exit status)\W{0,2}$/

/** A line that cannot be the first of an output: a part of a source excerpt, or a note below one. */
const EXCERPT = /^\s*(?:>? ?\d{0,7} ?[|│](?: |$)|[~^]{1,200}$|--> \S|= (?:help|note): |(?:help|note): )/
/** A property of an error that says what it is, or the statement that raised it. */
const TELLING = /\b(?:code|message|reason): ['"]|^\s+raise [\w.]{1,80}\(f?['"]/

/** Lines of passing tests from which a text is taken for the end of a long run. */
const PASSING_LINES_MIN = 3
/** Lines beside the totals of tests that are too few to report a failure, if none of them complains. */
const OTHER_LINES_MAX = 2
/** Longest text that is examined. */
const LINES_MAX = 400

/**
 * Returns whether a text names no error, and either has only frames, totals and closing lines, or reports a failure
 * after the middle of an error, or after tests that passed.
 */
export function lacksError(lines: readonly string[], occurrences: readonly Occurrence[]): boolean {
  if (lines.length > LINES_MAX) return false
  if (occurrences.every(({ tool }) => tool !== 'go') && lacksFailedTestOfGo(lines)) return true
  const wrappers = occurrences.filter(({ weight }) => weight === WEIGHT.wrapper).map(({ start }) => lines[start])
  const isClosing = (line: string): boolean =>
    endsFailedTests(line) ||
    FAILED.test(line) ||
    (USUAL_EXIT.test(line) && (wrappers.includes(line) || isWrapperLine(line)))
  const isAfterError = (line: string, at: number): boolean =>
    isClosing(line) || ENDING.test(line) || isInStack(lines, at)
  const isGuess = ({ start, type, weight }: Occurrence): boolean =>
    weight === WEIGHT.fallback || weight <= WEIGHT.wrapper || (!type && isAfterError(lines[start] ?? '', start))
  if (!occurrences.every(isGuess) || lines.some((line) => TELLING.test(line))) return false

  const first = lines.findIndex(hasWords)
  const beginsMidway = isInStack(lines, first) || lines.slice(0, first + 1).some((line) => EXCERPT.test(line))
  if (beginsMidway && lines.some(isClosing)) return true
  const others = lines.filter((line, at) => hasWords(line) && !isAfterError(line, at))
  const { passing = [], unknown = [] } = Object.groupBy(others, (line) => (isPassing(line) ? 'passing' : 'unknown'))
  // The headings of groups of tests, and a runner's last advice, may have any words.
  const hasFewOthers =
    passing.length > Math.max(PASSING_LINES_MIN, unknown.length)
      ? lines.some(endsFailedTests)
      : unknown.length <= OTHER_LINES_MAX && lines.some(isTestTotals)
  if (hasFewOthers && !unknown.some(namesFailedTest)) return true
  return lines.some(isAfterError) && others.every(isNoise)
}

/** Go ends a package with these lines after it has reported a failed test. Only tests that passed print below that report. */
const GO_ENDING = /^FAIL\n(?:coverage: .*\n|exit status 1\n)?FAIL\t/m
/** Lines from which a text is no excerpt that someone chose. */
const GO_LINES_MIN = 10

const lacksFailedTestOfGo = (lines: readonly string[]): boolean =>
  lines.length >= GO_LINES_MIN && GO_ENDING.test(lines.join('\n')) && !lines.some((line) => line.includes('--- FAIL'))

const hasWords = (line: string): boolean => /\p{L}/u.test(line.replace(LABEL, ''))

/** Returns whether a line is a stack frame, or the line that Python prints below one and Go above. */
function isInStack(lines: readonly string[], at: number): boolean {
  const [above = '', line = '', below = ''] = [lines[at - 1], lines[at], lines[at + 1]]
  const isBeside = (/^\s*File "/.test(above) && /^\s/.test(line)) || GO_FILE.test(below)
  return isStack(line) || frameOf(line) !== undefined || OTHER_FRAME.test(line) || isBeside
}
