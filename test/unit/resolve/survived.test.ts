import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from '../../../src/resolve/parse.ts'

const causeOf = (...lines: readonly string[]): string | undefined => parse(lines.join('\n')).occurrences[0]?.message
const traceback = (error: string): string =>
  `Traceback (most recent call last):\n  File "shop.py", line 4, in <module>\n    weigh()\n${error}`
const LOGGED = 'RangeError: no scales\n    at weigh (/shop/tea.js:1:30)\n    at test (/shop/tea.test.js:1:16)'
const TESTS = '  ✔ weighs\n  ✔ packs\n  ✔ ships\n\n  3 passing (4ms)'
const REFUSED = 'psql: error: connection to server at "127.0.0.1", port 5432 failed: Connection refused'
const CAUSE = 'error: no price for tea'

test('an error that was retried is the cause only if no retry succeeded', () => {
  const attempt = `Attempt failed, retrying in 1s\n${traceback('OSError: no scales')}`
  assert.equal(causeOf(attempt, attempt, 'Connected', CAUSE), 'no price for tea')
  assert.equal(causeOf(attempt, attempt, 'Still not connected', CAUSE), 'no scales')
  assert.equal(causeOf(REFUSED, 'Postgres is unavailable - sleeping', 'Postgres is up', CAUSE), 'no price for tea')
})

test('an error that a script, make or Python ignored is not the cause', () => {
  const missing = "rm: cannot remove 'out': No such file or directory"
  assert.equal(causeOf('building', missing, '+ true', CAUSE), 'no price for tea')
  assert.equal(causeOf(missing, 'make: [Makefile:3: clean] Error 1 (ignored)', CAUSE), 'no price for tea')
  const cleanup = `Exception ignored in atexit callback: <function close>\n${traceback('OSError: no lock')}`
  assert.equal(causeOf(traceback('LookupError: no scales'), cleanup), 'no scales')
})

test('an error that passing tests logged is the cause only if no other follows', () => {
  assert.equal(causeOf(LOGGED, TESTS, CAUSE), 'no price for tea')
  assert.equal(causeOf(CAUSE, TESTS, 'the cache was not found in /shop'), 'no price for tea')
})

test('passing tests do not excuse the error of an earlier step', () => {
  const exit = '##[error]Process completed with exit code 1.'
  assert.equal(causeOf('$ build', LOGGED, exit, '$ test', TESTS, CAUSE, exit), 'no scales')
})

test('a logged exception comes before an assertion about HTTP status 500, but not before others', () => {
  const report = (values: string): string =>
    `\n  1 failing\n\n  1) tea\n       weighs:\n\n      AssertionError: expected ${values}\n      at t (/shop/a.js:500:200)`
  assert.equal(causeOf(LOGGED, report('500 to equal 200')), 'no scales')
  assert.equal(causeOf(LOGGED, report('3 to equal 4')), 'expected 3 to equal 4')
})

test('passing tests do not excuse the crash of an earlier program', () => {
  assert.equal(causeOf(LOGGED, '', 'Node.js v24.1.0', TESTS, CAUSE), 'no scales')
})

test('the success of something else does not excuse a failed retry', () => {
  assert.match(causeOf(REFUSED, 'Retrying in 1s', 'Cleanup finished successfully', CAUSE) ?? '', /refused/)
})

test("Jasmine's and ExUnit's assertions come before other lines, and Meson's totals are no errors", () => {
  assert.equal(causeOf('  Message:', '    Expected 3 to be 4.', '2 specs, 1 failure'), 'Expected 3 to be 4.')
  assert.equal(causeOf('tea is missing', '     Assertion with == failed'), 'Assertion with == failed')
  assert.equal(causeOf('tea is missing', '', 'Unexpected Pass:    0', 'Timeout:            0'), 'tea is missing')
})

test('a failed assertion comes before the titles and totals of tests', () => {
  const step = '    Then "tea not found" is shown # features/steps.py:4'
  assert.equal(
    causeOf('  Scenario: Invalid tea is rejected', step, '    the scales are missing'),
    'the scales are missing',
  )
  assert.equal(causeOf('tea is missing', '      ASSERT FAILED: wanted 3 teas'), 'wanted 3 teas')
  assert.equal(causeOf('==== tea-1 adds FAILED', '', 'a.test: Total 2 Passed 1 Failed 1'), '==== tea-1 adds FAILED')
  assert.equal(causeOf("#   Failed test 'rounds up'", '#   at t/b.t line 1.', '1..1'), 'test failed: rounds up')
})

test('a reason before "aborting" comes before the exit status of the caller', () => {
  const exit = 'dpkg-buildpackage: error: debian/rules binary subprocess returned exit status 2'
  assert.equal(causeOf('dh_install: error: missing files, aborting', exit), 'missing files, aborting')
})

test('a line that is repeated between others is read again when a stack follows it', () => {
  const flood = 'Error: no scales\nwarning: slow\n'.repeat(400)
  const { count, occurrences } = parse(`${flood}Error: no scales\nat weigh (/shop/tea.js:1:30)`)
  assert.deepEqual([count, occurrences[0]?.file], [801, 'tea.js'])
})
