import { anyOf } from '../../common/index.ts'
import type { Draft } from '../occurrence.ts'
import { passedAt } from '../text/document-like.ts'
import { isClearError } from './noise.ts'
import { endOf } from './tool.ts'

/* Finds the parts of a log that failed, and those whose errors did not fail the run. */

/** A step of a CI service or a test: its first line, and the line that reports its end. */
export interface Step {
  readonly start: number
  readonly exit: number
}

/** Returns the step in which an error begins. */
export const stepOf = ({ start }: Draft, steps: readonly Step[]): Step | undefined =>
  steps.find((step) => start >= step.start && start <= step.exit)

/** Lines that CI services print before a step. */
const START = /^(?:##\[group\]Run |##\[section\]Starting: |Post job cleanup|section_start:|travis_fold:start|\$ \S)/
/** The same for Podman and Docker's old builder. Within such a step, a `$` is output. */
const IMAGE_STEP = /^(?:Step|STEP) \d{1,4}\/\d{1,4} ?: /
/** Lines that they print after a failed step. */
const EXIT =
  /^(?:##\[error\]|(?:Error: )?Process completed with exit code [1-9]|ERROR: Job failed|Build step '.{1,80}' marked build as failure|The command .{1,600} exited with [1-9]|Exited with code |The command '\/bin\/(?:ba)?sh |Error: building at STEP )/
const STEPS_MAX = 1000

/** Returns the failed steps of a CI log; none for other texts. */
export function failedSteps(lines: readonly string[]): readonly Step[] {
  const steps: Step[] = []
  let start = 0
  for (const [at, line] of lines.entries()) {
    const isOutput = line.startsWith('$') && IMAGE_STEP.test(lines[start] ?? '')
    if (IMAGE_STEP.test(line) || (START.test(line) && !isOutput)) start = at
    else if (EXIT.test(line)) {
      steps.push({ start, exit: at })
      start = at + 1
      if (steps.length === STEPS_MAX) break
    }
  }
  return steps
}

/** Marks with which test runners and build tools report that one test, target or package has failed. */
const FAILURE_MARK =
  /\bFAIL(?:ED|URE)?\b|<<< ERROR|^\s*(?:not ok |\d{1,4}\) |\[-\] |[✗✕✖×❌] |● (?!Console))|^_{3,200} .{1,300} _{3}|^ERROR: \w{1,200} \(|^dpkg: error processing /
const MARKS_MAX = 5000

/** Returns the numbers of the last lines with such a mark. */
export const failureMarks = (lines: readonly string[]): readonly number[] =>
  [...lines.keys()].filter((at) => FAILURE_MARK.test(lines[at] ?? '')).slice(-MARKS_MAX)

const SCRIPT_START = /^##\[group\]Run /
const SCRIPT_LINES_MAX = 400

/** Returns the line after the script that GitHub prints before a step, or `at`. */
export function afterScript(lines: readonly string[], at: number): number {
  if (!SCRIPT_START.test(lines[at] ?? '')) return at
  const end = lines.slice(at, at + SCRIPT_LINES_MAX).indexOf('##[endgroup]')
  return end === -1 ? at : at + end + 1
}

/** A kind of part in a run, by the lines that begin one, and those that end one that passed or that did not. */
interface Part {
  readonly start: RegExp
  readonly passed: RegExp
  readonly failed?: RegExp
}
const PACKAGE_STEP = /^(?:Setting up|Unpacking|Processing triggers for) \S{1,200} .{0,300}\.\.\.$/
const PARTS: readonly Part[] = [
  // A file of Jest, whose result comes first
  {
    start: /^ ?PASS .{1,200}\.[cm]?[jt]sx?\b/,
    passed: /^(?: ?(?:PASS|FAIL) .{1,200}\.[cm]?[jt]sx?\b|Test Suites: )/,
  },
  // A test of GoogleTest
  { start: /^\[ RUN {6}\] /, passed: /^\[ {7}OK \] /, failed: /^\[ {2}FAILED {2}\] / },
  // A test of pytest, Rust or Go. The output of parallel tests is mixed.
  {
    start: /^(?:\S+\.py::\S|test \S.{0,200} \.\.\.|=== RUN )/,
    passed: /^(?:PASSED\b|XFAIL\b|ok$|\s*--- PASS: )/,
    failed: /^(?:FAILED\b|ERROR +\[|={3,200} (?:FAILURES|ERRORS) =|\s*--- FAIL: |=== (?:PAUSE|CONT|NAME) )/,
  },
  // The output of passing tests that pytest's `-rP` and Rust's `--show-output` add
  { start: /^={3,200} PASSES ={3}/, passed: /^={3,200} (?!PASSES).{1,200} ={3}/ },
  { start: /^successes:$/, passed: /^successes:$|^test result: /, failed: /^failures:$/ },
  // A class of Maven or Ant
  {
    start: /^(?:\[INFO\] )?Running [\w$.]{1,300}$/,
    passed: /^(?:\[\w{4,7}\] )?Tests run: \d+, Failures: 0, (?:Errors|Aborted): 0/,
    failed: /Tests run: \d/,
  },
  // A test of Gradle, whose output is indented
  {
    start: / STANDARD_(?:OUT|ERROR)$/,
    passed: /^(?!.* (?:FAILED|STANDARD_ERROR)$)\S/,
    failed: / FAILED$/,
  },
  // The scripts of a Debian package
  { start: PACKAGE_STEP, passed: PACKAGE_STEP, failed: anyOf([/^dpkg: error|^E: /, START, EXIT]) },
]

function passedParts(lines: readonly string[], part: Part): readonly Step[] {
  const passed: Step[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    if (passed.length >= STEPS_MAX) break
    if (start !== undefined && part.passed.test(line)) {
      // The output of a test may begin in the line with its name.
      if (at > start + 1) passed.push({ start: start - 1, exit: at })
      start = undefined
    } else if (start !== undefined && part.failed?.test(line)) start = undefined
    if (part.start.test(line)) start = at
  }
  return passed
}

/** Returns the line ranges of the tests and packages that passed. */
export const passedOutput = (lines: readonly string[]): readonly Step[] =>
  PARTS.flatMap((part) => passedParts(lines, part))

/** Jest's heading of what a test logged, whether or not it passed. */
const LOGGED = /^ {2,4}console\.(?:error|warn|log)\b/

/** Vitest's heading of the same; the text ends with an empty line. */
const VITEST_LOGGED = /^std(?:out|err) \| \S/
export const LOGGED_LINES_MAX = 40

/** Returns the line ranges that tests logged. */
export function loggedByTests(lines: readonly string[]): readonly Step[] {
  const logged: Step[] = []
  for (const [at, line] of lines.entries()) {
    if (logged.length >= STEPS_MAX) break
    if (LOGGED.test(line)) logged.push({ start: at, exit: at + 2 })
    else if (VITEST_LOGGED.test(line)) logged.push({ start: at, exit: endOf(lines, at + 1, /./, LOGGED_LINES_MAX) })
  }
  return logged
}

/** Lines that say that the error above them is ignored: `|| true` in a traced script, and a `-` before a recipe. */
const IGNORED_ABOVE = /^\+{1,8} (?:true|:)$|^g?make.{1,300} Error \d+ \(ignored\)$/
/** Python's heading of an exception during cleanup. */
const IGNORED_BELOW = /^Exception ignored /
/** A warning in a log, and the exception that a program of the JVM has logged with it. */
const WARNED = /\bWARN(?:ING)?\b/
const JAVA_TYPE = /^(?:[a-z]\w{0,80}\.){2,20}[A-Z]/
const RETRY = /\b(?:retrying|will retry|trying again|(?:unavailable|not ready).{1,40}(?:sleeping|waiting))\b/i
const RECOVERED = /^(?!.*(?:\bnot?\b|n't|fail|error|until|waiting)).*\b(?:connected|succeeded|is (?:up|ready))\b/i
/** Lines after a retry in which its success is looked for. */
const RETRY_LINES_MAX = 40
/** Lines between the start of an error and the line that says that it is retried. */
const RETRIED_LINES = 3
/** Lines above the summary of passing tests, where a runner complains of too little coverage. */
const SUMMARY_LINES = 4
/** Lines that separate two programs: the heading of a package's script, and the end of a crash or of a failed script. */
const BOUNDARY = /^(?:> \S{1,100}@\S{0,40} \S|Node\.js v\d|npm (?:error|ERR!) |={3,80} test session starts )/

/**
 * Returns the line ranges of errors that the run survived: ignored, retried with success, or logged by passing tests.
 * Returns none if no clear error lies outside them, since one of them is then the best explanation.
 */
export function survived(lines: readonly string[], drafts: readonly Draft[]): readonly Step[] {
  const ranges: Step[] = []
  const passed = passedAt(lines) - SUMMARY_LINES
  let step = -1
  let retries: Step | undefined
  for (const [at, line] of lines.entries()) {
    if (ranges.length >= STEPS_MAX) break
    if (retries && at > retries.exit + RETRY_LINES_MAX) retries = undefined
    if (START.test(line) || EXIT.test(line) || BOUNDARY.test(line)) step = at
    if (at === passed) ranges.push({ start: step, exit: at })
    if (IGNORED_ABOVE.test(line)) ranges.push({ start: at - 2, exit: at })
    else if (IGNORED_BELOW.test(line)) ranges.push({ start: at - 1, exit: at + 2 })
    else if (WARNED.test(line) && JAVA_TYPE.test(lines[at + 1] ?? '')) ranges.push({ start: at, exit: at + 2 })
    else if (RETRY.test(line)) retries = { start: retries?.start ?? at - RETRIED_LINES - 1, exit: at }
    else if (retries && RECOVERED.test(line)) {
      ranges.push({ start: retries.start, exit: at })
      retries = undefined
    }
  }
  return drafts.some((draft) => isClearError(draft) && !isWithin(ranges, draft)) ? ranges : []
}

export const isWithin = (ranges: readonly Step[], draft: Draft): boolean =>
  ranges.some(({ start, exit }) => draft.start > start && draft.start < exit)

/** Bun's heading of a test file, and the first line of its summary. */
const BUN_FILE = /^(?:::group::|##\[group\])?\S{1,300}[._](?:test|spec)\.[cm]?[jt]sx?:$/
const BUN_SUMMARY = /^ \d+ pass$|^\d+ tests? (?:failed|skipped|todo):$/
const BUN_FAILED = /^(?:\(fail\) |✗ |# Unhandled error |panic)/

/** Returns the output of the test files that Bun ran without a failure. Their errors were expected by the tests. */
export function passedFiles(lines: readonly string[]): readonly Step[] {
  const passed: Step[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    const isHeading = BUN_FILE.test(line)
    if (start !== undefined && (isHeading || BUN_SUMMARY.test(line))) passed.push({ start, exit: at })
    if (isHeading) start = at
    else if (BUN_FAILED.test(line) || BUN_SUMMARY.test(line)) start = undefined
    if (passed.length >= STEPS_MAX) break
  }
  return passed
}
