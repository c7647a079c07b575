/* How test runners, compilers and linters report their failures. All patterns are tried at the start of each line of a whole output. */

export interface Runner {
  readonly name: string
  /** The line that begins the text of a failure. Its groups are the parts of the name. */
  readonly heading: RegExp
  /** The failed tests, where the runner lists them apart from their texts. */
  readonly listed?: RegExp
  /** The text of a failure stands above its heading. */
  readonly isTextAbove?: true
  /** A line that belongs to the text of no failure. */
  readonly ends?: RegExp
  /** The file or package of the tests below it, or with `isBelow` of those above it. */
  readonly scope?: { readonly line: RegExp; readonly isBelow?: true }
  /** A suite, which the indented lines below it belong to. */
  readonly suite?: RegExp
  /** A test is known without its scope, which a cut output may lack. */
  readonly isKnownByLast?: true
  /** A file or package whose tests did not run. */
  readonly notLoaded?: RegExp
  /** Text with the names of the tests that passed on a retry. */
  readonly flaky?: RegExp
  /** The counts of a run that has come to its end, and the sign that it has left tests out all the same. */
  readonly summary?: RegExp
  readonly stopped?: RegExp
  /** Rows whose lines its output has too. */
  readonly hides?: readonly string[]
}

const JS_FILE = String.raw`\S+\.[cm]?[jt]sx?`
const lines = (source: string): RegExp => new RegExp(source, 'gm')

export const RUNNERS: readonly Runner[] = [
  {
    name: 'vitest',
    heading: lines(String.raw`^ *FAIL +(?:\|?[\w@/().-]+\|? +)?(${JS_FILE} > .+)`),
    ends: /^⎯+.*/gm,
    notLoaded: /^ *FAIL +(?:\S+ +)?(\S+) \[ \1 \]/gm,
    summary: /^ +Tests +(?:\d+ \w+.*\(\d+\)|no tests)$/gm,
  },
  {
    name: 'jest',
    heading: /^ {2}● (?!Console$|Test suite failed to run|Validation |Deprecation |Cannot log after)(.+)/gm,
    ends: /^(?: ?(?:FAIL|PASS) | {2}● |Test Suites:).*/gm,
    scope: { line: lines(String.raw`^ ?FAIL +(?:.+ )?(${JS_FILE})(?: \(.*\))?$`) },
    isKnownByLast: true,
    notLoaded: lines(String.raw`^ ?FAIL +(?:.+ )?(${JS_FILE}).*\n+ {2}● Test suite failed to run`),
    summary: /^Tests: +.*\d+ total$/gm,
  },
  {
    name: 'node:test',
    heading: /^test at (.+):\d+:\d+\n✖ (?!\1 )(.+?)(?: \([\d.]+ms\))?$/gm,
    ends: /^test at .*/gm,
    suite: /^ *▶ (.+)/,
    notLoaded: /^test at (.+):1:1\n✖ \1 /gm,
    summary: /^ℹ pass \d+\nℹ fail \d+\nℹ cancelled \d+$/gm,
  },
  {
    name: 'tap',
    heading:
      /^ *not ok \d+ (?:- )?(?!- |\S+\.[cm]?[jt]sx?$|.*# (?:TODO|SKIP)|(?:.*\n){1,6} *failureType: 'subtestsFailed')(.+)/gm,
    ends: /^ *(?:\.\.\.|(?:not )?ok \d+.*|# Subtest.*)$/gm,
    scope: { line: /^ +location: '(.+):\d+:\d+'$/gm, isBelow: true },
    suite: /^ *# Subtest: (.+)/,
    notLoaded: lines(String.raw`^not ok \d+ - (${JS_FILE})$`),
    summary: /^# pass +\d+\n# fail +\d+(?:\n# cancelled \d+)?$/gm,
  },
  {
    name: 'playwright',
    heading: /^ {2}\d+\) ((?:\[.+?\] › )?\S+:\d+:\d+ › .*[^ ─\n])[ ─]*$/gm,
    listed: /^ {4}((?:\[.+?\] › )?\S+:\d+:\d+ › .*[^ ─\n])[ ─]*$/gm,
    ends: /^ +(?:Retry #\d+ |attachment #|Error Context: |\d+ (?:failed|flaky)$).*/gm,
    flaky: /^ {2}\d+ flaky\n(?: {4}.+\n)+/gm,
    summary: /^ {2}\d+ (?:failed|flaky|passed)(?: \([\d.]+\w+\))?$/gm,
    stopped: /^ {2}\d+ (?:did not run|interrupted)/gm,
    hides: ['mocha'],
  },
  {
    name: 'mocha',
    heading: /^ {2}\d+\) (.+(?:\n {7,}\S.*){0,8}?):$/gm,
    summary: /^ {2}\d+ (?:passing \(\w+\)|failing)$/gm,
  },
  {
    name: 'bun',
    heading: /^(?:\(fail\)|✗) (?=.* \[[\d.]+m?s\]$|(?<=\) ))(.+?)(?: \[[\d.]+m?s\])?$/gm,
    isTextAbove: true,
    ends: lines(String.raw`^(?:(?:\((?:pass|skip|todo)\)|✓) .*|${JS_FILE}:|\d+ tests? failed:)$`),
    scope: { line: lines(`^(?:::group::)?(${JS_FILE}):$`) },
    isKnownByLast: true,
    notLoaded: lines(String.raw`^(${JS_FILE}):\n+# Unhandled error between tests`),
    summary: /^ *\d+ pass\n(?: *\d+ \w+\n){0,3} *\d+ fail$/gm,
  },
  {
    name: 'pytest',
    heading: /^_+ (?:ERROR at \w+ of )?([^_\s].*?) _+$/gm,
    listed: /^(?:FAILED|ERROR) (\S+?::[^\s[]+(?:\[.*?\](?= - |$))?)/gm,
    ends: /^(?:={3,}|-{3,} Captured) .*/gm,
    notLoaded: /^ERROR (\S+\.py)(?: - |$)/gm,
    summary: /^(?:=+ )?(?:\d+ [a-z]+(?:, )?)+ in [\d.]+s\b.*/gm,
    stopped: /^!+ (?:stopping after|Interrupted)/gm,
  },
  {
    name: 'go',
    heading: /^ *(?:=== (?:RUN|CONT|NAME) +|--- FAIL: )(\S+).*/gm,
    listed: /^ *--- FAIL: (\S+)/gm,
    ends: /^(?: *--- |=== |FAIL|ok |goroutine ).*/gm,
    scope: { line: /^FAIL\t(\S+)/gm, isBelow: true },
    notLoaded: /^FAIL\t(\S+) \[\w+ failed\]/gm,
    summary: /^(?:ok +|FAIL)\t\S+\t(?:[\d.]+s|\(cached\))/gm,
    stopped: /^panic: /gm,
  },
  {
    name: 'nextest',
    heading: /^ *thread '(\S+)' (?:\(\d+\) )?panicked at .*/gm,
    listed: /^ +(?:TRY \d+ )?(?:FAIL|TIMEOUT|SIG[A-Z]+|FLAKY \d+\/\d+) \[.{1,12}s\] (?:\(.{1,15}\) )?(\S+) (\S+)$/gm,
    ends: /^ *(?:note: |stack backtrace|[A-Z]{4,} \[|─).*/gm,
    isKnownByLast: true,
    flaky: /^ +FLAKY \d+\/\d+ .*/gm,
    summary: /^ +Summary \[.*\] [\d/]+ tests? run: .*/gm,
    stopped: /^ +Summary \[.*\] \d+\/\d+ /gm,
    hides: ['cargo'],
  },
  {
    name: 'cargo',
    heading: /^---- (.+) stdout ----$/gm,
    listed:
      /^(?:test (.+?)(?: - should panic)? \.\.\. FAILED| {4}(\S.*)(?=\n(?: {4}\S.*\n){0,100}\ntest result: FAILED))$/gm,
    ends: /^(?:failures:|stack backtrace:|note: run with .*)$/gm,
    scope: { line: /^ +(?:Running (?:unittests )?(\S+) \(|(Doc-tests) )/gm },
    isKnownByLast: true,
    summary: /^test result: .*/gm,
    stopped: /^error: test failed, to rerun .*\n?(?![^]*^error: \d+ targets? failed)/gm,
  },
  {
    name: 'maven',
    heading: /^\[ERROR\] (?!Tests run)(\S.*?) +(?:-- )?Time elapsed: .*<<< (?:FAILURE|ERROR)!$/gm,
    ends: /^\[(?:INFO|ERROR|WARNING)\].*/gm,
    flaky: /^\[WARNING\] Flakes: *\n(?:.+\n){1,400}?(?=.*Tests run:)/gm,
    summary: /^\[\w+\] Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+(?:, Flakes: \d+)?$/gm,
    stopped: /^\[INFO\] .* SKIPPED$/gm,
  },
]

/** Diagnostics of compilers and linters. They count only in an output without tests. */
export const DIAGNOSTICS: readonly { readonly name: string; readonly line: RegExp; readonly file?: RegExp }[] = [
  { name: 'tsc', line: /^(?<file>\S.*?)(?:\(\d+,\d+\):|:\d+:\d+ -) error (?<message>TS\d+: .+)/gm },
  { name: 'rustc', line: /^(?:error(?=\[)|error: |(?=[A-Z]+\d+ ))(?<message>.+)\n +--> (?<file>\S+?):\d/gm },
  { name: 'eslint', line: /^ +\d+:\d+ +error +(?<message>.+)/gm, file: /^(\S+\.\w+)$/gm },
  { name: 'compiler', line: /^(?<file>\S+\.\w+):\d+:(?:\d+:)? (?:error: |(?=[A-Z]+\d+ ))(?<message>.+)/gm },
  { name: 'go', line: /^(?<file>\S+\.go):\d+:\d+: (?<message>.+)/gm },
  { name: 'javac', line: /^\[ERROR\] (?<file>\S+\.java):\[\d+,\d+\] (?<message>.+)/gm },
]
