/* The lines that divide a long log into steps, tests and other parts. */

/** Lines that CI services print before a step. */
export const START =
  /^(?:##\[group\]Run |##\[section\]Starting: |Post job cleanup|section_start:|travis_fold:start|\$ \S)/
/** The same for Podman and Docker's old builder. Within such a step, a `$` is output. */
export const IMAGE_STEP = /^(?:Step|STEP) \d{1,4}\/\d{1,4} ?: /
/** Lines that they print after a failed step. */
export const EXIT =
  /^(?:##\[error\]|(?:Error: )?Process completed with exit code [1-9]|ERROR: Job failed|Build step '.{1,80}' marked build as failure|The command .{1,600} exited with [1-9]|Exited with code |The command '\/bin\/(?:ba)?sh |Error: building at STEP )/

/** A kind of part in a run, by the lines that begin one, and those that end one that passed or that did not. */
export interface LogPart {
  readonly start: RegExp
  readonly passed: RegExp
  readonly failed?: RegExp
}

/** Parts of a run whose errors do not fail it. */
export const PARTS: readonly LogPart[] = [
  // Python goes on after an exception in a `.pth` file, during cleanup, and in its logging.
  { start: /^Error processing line \d+ of .{1,600}\.pth:/, passed: /^Remainder of file ignored/ },
  { start: /^Exception ignored /, passed: /^[\w.]{1,200}(?:Error|Exception|Warning|Interrupt)\b/ },
  { start: /^--- Logging error ---$/, passed: /^Arguments: / },
  // A program of the JVM logs an exception with a warning.
  { start: /\bWARN(?:ING)?\b/, passed: /^(?:[a-z]\w{0,80}\.){2,20}[A-Z]/, failed: /(?:)/ },
  // A file of Bun's tests
  {
    start: /^(?:::group::|##\[group\])?\S{1,300}[._](?:test|spec)\.[cm]?[jt]sx?:$/,
    passed: /^\S{1,300}[._](?:test|spec)\.[cm]?[jt]sx?:$|^ \d+ pass$|^\d+ tests? (?:failed|skipped|todo):$/,
    failed: /^(?:\(fail\) |✗ |# Unhandled error |panic)/,
  },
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
]
