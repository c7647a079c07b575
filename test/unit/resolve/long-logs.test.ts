import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { parse } from '../../../src/resolve/parse.ts'
import { assertRate } from '../../support/cases.ts'

type Rows = readonly (string | readonly string[])[]
const progress = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `copied part ${at}`)
const step = (...rows: Rows): readonly string[] => [
  '##[group]Run ./build.sh',
  '##[endgroup]',
  ...rows.flat(),
  '##[error]Process completed with exit code 1.',
]
const thrown = (head: string): readonly string[] => [head, '\tat shop.Cart.total(Cart.java:12)']

const DIFF = [
  'diff --git a/cart.py b/cart.py',
  'index 3b18e51..9ae9e86 100644',
  '--- a/cart.py',
  '+++ b/cart.py',
  '@@ -1,3 +1,3 @@',
  ' ValueError: the cart is not open',
  '',
  '-error: invalid  price',
  '\\ No newline at end of file',
  '+error: invalid price',
]

const EMPTY = 'the price list is empty'
const MISSING = 'the price of cart 7 is missing'
const GIT = 'fatal: not a git repository (or any of the parent directories): .git'
const gcc = (name: string): string => `cart.c:3:1: error: unknown type name '${name}'`
const HOOK = ['black....................Failed', '- hook id: black', '- files were modified by this hook', '']
const logged = (name: string, message: string): readonly string[] => [
  `CartTest > ${name}() STANDARD_ERROR`,
  ...thrown(`    java.io.IOException: ${message}`),
  '',
]

/** A topic, the message of the cause, and the log. */
const LOGS: readonly (readonly [topic: string, cause: string, ...rows: Rows])[] = [
  ['distance', "unknown type name 'price_t'", GIT, progress(400), gcc('price_t'), progress(10)],
  ['distance', "unknown type name 'price_t'", step(GIT, progress(400), gcc('price_t'), progress(10))],
  ['distance', "unknown type name 'price_t'", step(gcc('price_t'), progress(400), gcc('tax_t'))],
  [
    'distance',
    'no rate',
    step(
      'addsTax(shop.CartTest)  Time elapsed: 0.1 sec  <<< ERROR!',
      thrown('java.io.IOException: no rate'),
      progress(200),
      thrown('java.lang.IllegalStateException: closed on purpose'),
      progress(200),
    ),
  ],
  ['distance', EMPTY, step(`error: ${EMPTY}`, progress(20_000))],
  ['steps', EMPTY, step(`error: ${EMPTY}`, progress(70)), step('error: the report was not uploaded')],
  ['steps', "command not found: 'black'", DIFF, '-bash: black: command not found'],
  ['steps', 'hook failed: black', step(HOOK, 'reformatted cart.py', DIFF)],
  ['steps', "undefined name 'tax'", step(HOOK, "cart.py:1:8: F821 undefined name 'tax'")],
  ['noise', MISSING, MISSING, '', 'Target: x86_64-unknown-linux-gnu'],
  ['noise', MISSING, MISSING, '', 'check --stop-on-failure'],
  ['noise', MISSING, MISSING, '', 'timeout: 600.0s'],
  ['noise', MISSING, progress(12), MISSING, 'Tests Passed: 4, Failed: 1, Skipped: 0, Pending: 0'],
  ['noise', MISSING, progress(12), MISSING, '  FAILED:     1 Tests'],
  ['noise', MISSING, progress(12), MISSING, 'rake aborted!', 'Failed 1 tests!!'],
  ['noise', MISSING, progress(12), MISSING, 'empty carts are not saved:        OK'],
  ['noise', MISSING, progress(12), MISSING, "2027-01-05 10:00:00 ERROR <job_1> lib/shop/cart.rb:45:in `total'"],
  ['noise', MISSING, progress(12), MISSING, 'DEPRECATION: use another cart', '    at warn (file:///srv/warn.js:1:2)'],
  ['noise', MISSING, progress(12), MISSING, '[warn] /srv/shop/Cart.scala:22: Unused import'],
  ['noise', MISSING, progress(12), MISSING, '➤ YN0086: │ Some peer dependencies are incorrectly met'],
  ['noise', MISSING, progress(12), MISSING, 'JAVA_HOME => /usr/lib/jvm/17', 'OOM restarts => 0'],
  [
    'survived',
    EMPTY,
    `error: ${EMPTY}`,
    'WARNING: the mirror is not used',
    thrown('java.io.IOException: mirror is down'),
  ],
  ['survived', 'mirror is down', 'WARNING: the mirror is not used', thrown('java.io.IOException: mirror is down')],
  [
    'survived',
    'no rate',
    logged('adds', 'no rate'),
    'CartTest > adds() FAILED',
    '',
    logged('retries', 'on purpose'),
    '2 tests completed',
  ],
  [
    'closing',
    EMPTY,
    `error: ${EMPTY}`,
    'npm ERR! errno 1',
    'npm ERR! shop@1.0.0 test: `check`',
    'npm ERR! Exit status 1',
  ],
  ['closing', EMPTY, `error: ${EMPTY}`, 'ERROR: InvocationError for command /usr/bin/check (exited with code 1)'],
]

test('the cause is found in most logs', (t) => {
  const cases = LOGS.map(([topic, cause, ...rows]) => ({ topic, cause, text: rows.flat().join('\n') }))
  assertRate(t, cases, 0.8, ({ cause, text }) => parse(text).occurrences[0]?.message === cause)
})

test('the lines of a diff stay in the text', () => {
  assert.deepEqual(parse(DIFF.join('\n')).cleaned.lines, DIFF)
})

test('an error of a step that passed is a warning, and is neither looked up nor searched for', () => {
  const earlier = ['##[group]Run ./prepare.sh', '##[endgroup]', ...thrown('java.io.IOException: no cache')]
  const { detail, occurrences } = understand({ text: [...earlier, ...step('cannot open the price list')].join('\n') })
  assert.equal(occurrences.find(({ message }) => message === 'no cache')?.role, 'warning')
  assert.ok(detail.prints.values().every(({ at }) => at === 0))
  assert.doesNotMatch(detail.excerpt, /no cache/)
})

test('only the failing regions of a long log are read, with its line numbers and versions', () => {
  const cause = thrown('java.lang.IllegalStateException: the cart is closed')
  const rows = ['openjdk version "21.0.2"', ...step(progress(9_000), cause), ...progress(9_000)]
  const text = rows.map((row) => `2027-01-10T08:00:00.1234567Z ${row}`).join('\n')
  assert.ok(parse(text).cleaned.lines.length < 1_000)
  const { environment, primary } = understand({ text })
  assert.deepEqual([primary?.message, primary?.span[0]], ['the cart is closed', rows.indexOf(cause[0] ?? '') + 1])
  assert.deepEqual(environment, [{ name: 'java', version: '21.0.2' }])
})

test('a long log is read whole if its end names no clear error, or one of a series', () => {
  const far = step(thrown('java.lang.IllegalStateException: the cart is closed'), progress(9_000))
  assert.equal(understand({ text: far.join('\n') }).primary?.message, 'the cart is closed')
  const errors = Array.from(
    { length: 2_000 },
    (_, at) => `src/a.ts(${at},1): error TS2304: Cannot find name 'part${at}'.`,
  )
  assert.equal(understand({ text: errors.join('\n') }).primary?.message, "Cannot find name 'part0'.")
})
