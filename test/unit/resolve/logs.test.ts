import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clean } from '../../../src/resolve/text/clean.ts'
import { programOf } from '../../../src/resolve/parse/all.ts'
import { parse } from '../../../src/resolve/parse.ts'

/** What stands in the way of the cause, the output of a failed run, and the message of its cause. */
const LOGS: readonly (readonly [title: string, text: string, message: string])[] = [
  [
    'colours that `gh run view` made visible',
    "^[[31m❌  ^[[0m/shop/Tea.swift:3:9: ^[[31mcannot find 'scales' in scope^[[0m\n** BUILD FAILED **",
    "cannot find 'scales' in scope",
  ],
  ['colours without their escape character', '[1;31merror[0m: no price for tea', 'no price for tea'],
  [
    'a note of the linker',
    'x86_64-linux-gnu-ld: NOTE: This behaviour is deprecated\ntea.c:1:10: fatal error: scales.h: No such file or directory',
    'scales.h: No such file or directory',
  ],
  [
    'the seconds of BuildKit before a traceback',
    `building\n6.750     Traceback (most recent call last):\n6.750       File "tea.py", line 1, in <module>\n6.750         weigh()\n6.750     LookupError: no scales\n6.752 BuildError: no wheel for tea`,
    'no scales',
  ],
  [
    'the prefix of Ant',
    'compile:\nstarting\n     [exec] [INFO] compiling\n     [exec] [ERROR] /shop/Tea.java:[2,8] package scales does not exist\nBUILD FAILED',
    'package scales does not exist',
  ],
  [
    'the prefix of Vercel, and the summary of Next.js',
    'Building: Error: shopUrl is required.\nBuilding: at tea (a.js:1:2)\nBuilding: Error: Failed to collect page data for /tea\nBuilding: at build (b.js:3:4)',
    'shopUrl is required.',
  ],
  [
    'source between an error and its cause',
    'Error: Failed query: select 1\n ❯ a.test.ts:3:4\n     3| await weigh()\n      |       ^\n\nCaused by: PostgresError: relation "teas" does not exist\n ❯ b.js:5:6\n\nError: Failed query: select 2\n ❯ a.test.ts:9:4',
    'relation "teas" does not exist',
  ],
  [
    'the place that pytest prints below an error',
    "E       PermissionError: [Errno 13] Permission denied: 'tea'\n\n/usr/lib/python3.11/pathlib.py:11: PermissionError",
    "[Errno 13] Permission denied: 'tea'",
  ],
  [
    'the stack of Maven',
    '[ERROR] /shop/Tea.java:[2,8] package scales does not exist\norg.apache.maven.lifecycle.LifecycleExecutionException: Failed to execute goal a:b:1:compile on project shop: Compilation failure\n    at org.apache.maven.Mojo.run (Mojo.java:3)\nCaused by: org.apache.maven.CompilationFailureException: Compilation failure\n    at org.apache.maven.Javac.run (Javac.java:4)',
    'package scales does not exist',
  ],
  [
    'the summary of Gunicorn',
    "ImportError: cannot import name 'weigh' from 'tea'\ngunicorn.errors.HaltServer: <HaltServer 'Worker failed to boot.' 3>",
    "cannot import name 'weigh' from 'tea'",
  ],
  [
    'what debconf prints in every container',
    "debconf: (Can't locate Term/ReadLine.pm in @INC) at /usr/share/perl5/Debconf/Readline.pm line 7.)\ndenied: the repository shop does not exist\nERROR: failed to push because we ran out of retries.",
    'denied: the repository shop does not exist',
  ],
  [
    'lines that look like source code',
    `${'  "/shop/tea.js",\n'.repeat(20)}Error: EPERM: operation not permitted, symlink 'a' -> 'b'`,
    "EPERM: operation not permitted, symlink 'a' -> 'b'",
  ],
  [
    'marks of a traceback that a screen broke',
    `Traceback (most recent call last):\n${'  File "tea.py", line 1, in weigh\n    weigh()\n~~~~^^\n'.repeat(5)}RuntimeError\n`,
    '',
  ],
  [
    'the place of PowerShell in a narrow window',
    'node.exe : error: no tea\nAt C:\\Program \nFiles\\npm.ps1:29 \nchar:3\n+ npm run build\n    + CategoryInfo : NotSpecified\n    + FullyQualifiedErrorId : NativeCommandError\n ',
    'no tea',
  ],
  [
    'later errors of LaTeX',
    "! Undefined control sequence.\nl.3 \\tea\n\n! Package calc Error: `T' invalid at this point.",
    'Undefined control sequence.',
  ],
  [
    'the heading of Flutter',
    'The following assertion was thrown during layout:\nA RenderFlex overflowed by 3 pixels on the bottom.\n\nTest failed.',
    'A RenderFlex overflowed by 3 pixels on the bottom.',
  ],
  [
    'the heading of R',
    "Error in `library()`:\n! there is no package called 'tea'",
    "there is no package called 'tea'",
  ],
  [
    'the abort after an exception of Objective-C',
    "shop[1:2] *** Terminating app due to uncaught exception 'NSRangeException', reason: 'index 2 beyond bounds'\nterminate called after throwing an instance of 'NSException'",
    'index 2 beyond bounds',
  ],
  [
    'the task of Gradle',
    'ScalesTest > weighs tea FAILED\n    org.opentest4j.AssertionFailedError at ScalesTest.kt:4\n\n> Task :test FAILED',
    "test failed: weighs tea threw 'AssertionFailedError'",
  ],
]

for (const [title, text, message] of LOGS)
  test(`the cause is found despite ${title}`, () => assert.equal(parse(text).occurrences[0]?.message, message))

test('durations in brackets are no colours', () => {
  const text = '^[[1mrate(teas[5m])^[[0m still creating [03m30s elapsed]'
  assert.deepEqual(clean(text).lines, ['rate(teas[5m]) still creating [03m30s elapsed]'])
})

test('progress of configure and debconf hides no error of theirs', () => {
  const lines = [
    'checking for scales... configure: error: no scales in /shop',
    'debconf: DbDriver "config": config.dat is locked by another process: could not lock it',
  ]
  for (const line of lines) assert.equal(parse(`starting\n${line}`).occurrences[0]?.by, 'generic', line)
})

test('a command is standalone unless it runs other programs', () => {
  const commands = ['sudo -E /usr/bin/psql shop', 'git log', 'git commit -m tea', 'CI=1 npm test', 'make', '']
  assert.deepEqual(
    commands.map((command) => programOf(command).isStandalone),
    [true, true, false, false, false, false],
  )
})

test('repetitions come after the other errors', () => {
  const text = `${'LookupError: no scales\n'.repeat(3)}error: no price for tea\n`
  assert.deepEqual(
    parse(text).occurrences.map(({ role }) => role),
    ['primary', 'other', 'cascade', 'cascade'],
  )
})
