import { endOf } from './parse/tool.ts'

/** A step of a CI service or a test: its first line, and the line that reports its end. */
export interface Step {
  readonly start: number
  readonly exit: number
}

/** Lines that CI services print before a step. */
const START = /^(?:##\[group\]Run |##\[section\]Starting: |Post job cleanup|section_start:|travis_fold:start|\$ \S)/
/** Lines that CI services print after a failed step. */
const EXIT =
  /^(?:##\[error\]|(?:Error: )?Process completed with exit code [1-9]|ERROR: Job failed|Build step '.{1,80}' marked build as failure|The command .{1,600} exited with [1-9]|Exited with code )/
const STEPS_MAX = 1000

/** Returns the failed steps of a CI log; none for other texts. */
export function failedSteps(lines: readonly string[]): readonly Step[] {
  const steps: Step[] = []
  let start = 0
  for (const [at, line] of lines.entries()) {
    if (START.test(line)) start = at
    else if (EXIT.test(line)) {
      steps.push({ start, exit: at })
      start = at + 1
      if (steps.length === STEPS_MAX) break
    }
  }
  return steps
}

const SCRIPT_START = /^##\[group\]Run /
const SCRIPT_LINES_MAX = 400

/** Returns the line after the script that GitHub prints before a step, or `at`. */
export function afterScript(lines: readonly string[], at: number): number {
  if (!SCRIPT_START.test(lines[at] ?? '')) return at
  const end = lines.slice(at, at + SCRIPT_LINES_MAX).indexOf('##[endgroup]')
  return end === -1 ? at : at + end + 1
}

/** Lines with which Jest, pytest, Rust and Go begin the output of a test or of a file of tests, or end the last one. */
const TEST_START =
  /^(?: ?(?:PASS|FAIL) .{1,200}\.[cm]?[jt]sx?\b|Test Suites: |\S+\.py::\S|test \S.{0,200} \.\.\.|=== RUN )/
const FILE_PASSED = /^ ?PASS /
const TEST_PASSED = /^(?:PASSED\b|XFAIL\b|ok$|\s*--- PASS: )/
/** Lines that end a test that did not pass, or after which the output of several tests is mixed. */
const TEST_ENDED = /^(?:FAILED\b|ERROR +\[|\s*--- FAIL: |=== (?:PAUSE|CONT|NAME) )/
/** Jest's heading of what a test logged, whether or not it passed. */
const LOGGED = /^ {2,4}console\.(?:error|warn|log)\b/

/** Vitest's heading of the same; the text ends with an empty line. */
const VITEST_LOGGED = /^std(?:out|err) \| \S/
const LOGGED_LINES_MAX = 40

/** Returns the line ranges whose errors failed no test: the output of passing tests, and what tests logged. */
export function testNoise(lines: readonly string[]): readonly Step[] {
  const noise: Step[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    if (noise.length >= STEPS_MAX) break
    const isStart = TEST_START.test(line)
    const hasPassed = isStart ? FILE_PASSED.test(lines[start ?? -1] ?? '') : TEST_PASSED.test(line)
    if (start !== undefined && hasPassed && at > start + 1) noise.push({ start, exit: at })
    if (isStart) start = at
    else if (hasPassed || TEST_ENDED.test(line)) start = undefined
    else if (LOGGED.test(line)) noise.push({ start: at, exit: at + 2 })
    else if (VITEST_LOGGED.test(line)) noise.push({ start: at, exit: endOf(lines, at + 1, /./, LOGGED_LINES_MAX) })
  }
  return noise
}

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
