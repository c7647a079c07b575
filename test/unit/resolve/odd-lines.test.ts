import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

test('finds an error in long lines and after no-break spaces', () => {
  const row = Array.from({ length: 400 }, (_, n) => `value ${n}`).join(', ')
  const policy = JSON.stringify({ Statement: Array.from({ length: 90 }, (_, n) => ({ Action: [`s3:Get${n}`] })) })
  const cases = [
    [
      `psycopg2.errors.NotNullViolation: null value in column "id" DETAIL:  Failing row contains (${row}).`,
      /^null value/,
    ],
    [
      `Error: creating IAM Policy (deploy): MalformedPolicyDocument: Syntax errors in policy: ${policy}`,
      /^creating IAM/,
    ],
    ["a.ts(4,3):\u00a0error\u00a0TS2345:\u00a0Argument\u00a0of\u00a0type\u00a0'string'", /^Argument of type/],
  ] as const
  for (const [text, message] of cases) {
    const { primary } = understand({ text })
    assert.match(primary?.message ?? 'nothing', message)
  }
})

test('reads an error that follows an unfinished line', () => {
  const errors = [
    "src/cart.ts(4,3): error TS2304: Cannot find name 'total'.",
    'fatal: not a git repository (or any of the parent directories): .git',
    'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\n    a()\n  File "a.py", line 2, in a\n  File "a.py", line 3, in b\n  File "a.py", line 4, in c\nKeyError: 3',
  ]
  const read = (text: string): readonly string[] | undefined => understand({ text }).primary?.fingerprints
  for (const error of errors)
    for (const before of ['..F.', 'Compiling... ', '  Applying shop.0002_total...', 'Continue? [y/N] ', 'Password: '])
      assert.deepEqual(read(before + error), read(error), before + error)
})

test('keeps a check together with its result', () => {
  for (const text of ['Looking for gcc... not found in PATH', 'Adds up the cart ... FAILED (3ms)'])
    assert.equal(understand({ text }).primary?.message, text)
})

test('the type of an exception is not taken for a prompt', () => {
  assert.equal(understand({ text: 'EnterpriseException: fatal: no seat left' }).primary?.type, 'EnterpriseException')
})

test('an error with another code is found after hundreds with the same words', () => {
  const line = (code: number, at: number): string => `src/a.ts(${at},1): error TS${code}: Cannot find name 'a'.`
  const text = [...Array.from({ length: 310 }, (_, at) => line(2304, at + 1)), line(2552, 400), ''].join('\n')
  assert.ok(understand({ text }).occurrences.some(({ code }) => code === 'TS2552'))
})

test('tells apart programs that start their lines with the same symbol', () => {
  for (const [text, tool] of [
    ['● Cart › adds\n● Cart › adds\n\nexpect(received).toBe(expected)', 'jest'],
    ['┌  Building storybook\n└  Done\n● Validation Error:\n\n  Preset ts-jest not found.', 'jest'],
    ["✖   Compiling\na.ts(3,1): error TS2304: Cannot find name 'x'.", 'tsc'],
  ] as const)
    assert.equal(understand({ text }).primary?.tool, tool, text)
})

test('reads the message of a tool that has no word such as "failed", also behind a log prefix', () => {
  const progress = Array.from({ length: 14 }, (_, step) => `step ${step} done\n`).join('')
  const cases = [
    ['remote: Support for password authentication was removed on August 13, 2021.', 'git'],
    ["make: *** No rule to make target 'cart.o', needed by 'all'.  Stop.", 'make'],
    ['go: updates to go.mod needed; to update it:', 'go'],
  ] as const
  for (const [line, tool] of cases)
    for (const prefix of ['', 'web-1  | ', '2026-03-01T10:00:00.123Z '])
      assert.equal(understand({ text: progress + prefix + line }).primary?.tool, tool, prefix + line)
})

test('reads an exception of any name above a stack', () => {
  const { primary } = understand({ text: 'SlowDown: Please reduce your request rate.\n    at send (/srv/s3.js:1:2)' })
  assert.deepEqual([primary?.type, primary?.message], ['SlowDown', 'Please reduce your request rate.'])
})

test('reads a failure that begins like progress', () => {
  for (const action of ['Downloading prices.tgz failed', 'docker info failed', 'Finished with error']) {
    const { primary } = understand({ text: `Downloading prices.tgz\n${action}: permission denied` })
    assert.match(primary?.message ?? 'nothing', /permission denied$/, action)
  }
})

test('a message may begin with the name of a log level', () => {
  for (const message of ['debug build is not supported on this target', 'info file is corrupt'])
    assert.equal(understand({ text: `Error: ${message}` }).primary?.message, message)
})
