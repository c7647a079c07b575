import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { parse } from '../../../src/resolve/parse.ts'
import { diffLines } from '../../../src/resolve/text/diff.ts'
import { bandOf } from '../../support/shared-fix.ts'

type Rows = readonly (string | readonly string[])[]
const causeOf = (...rows: Rows): string | undefined => parse(rows.flat().join('\n')).occurrences[0]?.message
const progress = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `copied part ${at}`)
const step = (...rows: Rows): readonly string[] => [
  '##[group]Run ./build.sh',
  '##[endgroup]',
  ...rows.flat(),
  '##[error]Process completed with exit code 1.',
]
const thrown = (head: string): readonly string[] => [head, '\tat shop.Cart.total(Cart.java:12)']

test('an error that a long run went past ranks below that of another tool near its end', () => {
  const rows = [
    'fatal: not a git repository (or any of the parent directories): .git',
    ...progress(400),
    "cart.c:3:1: error: unknown type name 'price_t'",
    ...progress(10),
  ]
  assert.equal(causeOf(rows), "unknown type name 'price_t'")
  assert.equal(causeOf(step(rows)), "unknown type name 'price_t'")
})

test("a compiler's first error stays first, however much it prints afterwards", () => {
  const error = (name: string): string => `cart.c:3:1: error: unknown type name '${name}'`
  assert.equal(causeOf(step(error('price_t'), progress(400), error('tax_t'))), "unknown type name 'price_t'")
})

test('the exception at the mark of a failed test ranks above those that later tests logged', () => {
  const failure = [
    'addsTax(shop.CartTest)  Time elapsed: 0.1 sec  <<< ERROR!',
    ...thrown('java.io.IOException: no rate'),
  ]
  const logged = thrown('java.lang.IllegalStateException: closed on purpose')
  assert.equal(causeOf(step(failure, progress(200), logged, progress(200))), 'no rate')
})

test('a clear error ranks above the closing line and a later step, however far it is from the end', () => {
  const error = 'error: the price list is empty'
  assert.equal(causeOf(step(error, progress(20_000))), 'the price list is empty')
  assert.equal(
    causeOf(step(error, progress(70)), step('error: the report was not uploaded')),
    'the price list is empty',
  )
})

test('a word such as "unknown" in a name or a setting ranks below a sentence with one', () => {
  const complaint = 'the price list is missing'
  for (const line of ['Target: x86_64-unknown-linux-gnu', 'check --stop-on-failure', 'timeout: 600.0s'])
    assert.equal(causeOf(complaint, '', line), complaint)
})

test('totals of tests, logged frames and warnings with a stack rank below the failure', () => {
  const failure = 'the price of cart 7 is missing'
  for (const rows of [
    ['Tests Passed: 4, Failed: 1, Skipped: 0, Pending: 0'],
    ['  FAILED:     1 Tests'],
    ['rake aborted!', 'Failed 1 tests!!'],
    ['empty carts are not saved:        OK'],
    ["2027-01-05 10:00:00 ERROR <job_1> lib/shop/cart.rb:45:in `total'"],
    ['DEPRECATION: use another cart', '    at warn (file:///srv/shop/warn.js:1:2)'],
    ['[warn] /srv/shop/Cart.scala:22: Unused import', '[warn] import scala.io.Source', '[warn]  ^'],
    ['➤ YN0086: │ Some peer dependencies are incorrectly met'],
    ['JAVA_HOME => /usr/lib/jvm/17', 'OOM restarts => 0'],
  ])
    assert.equal(causeOf(progress(12), failure, rows), failure, rows[0])
  assert.deepEqual(parse([...progress(9), 'Total: 10, Errors: 0, Failed: 0'].join('\n')).occurrences, [])
})

test('an exception that was logged with a warning ranks below another error', () => {
  const warned = ['WARNING: the mirror is not used', ...thrown('java.io.IOException: mirror is down')]
  assert.equal(causeOf('error: the price list is empty', warned), 'the price list is empty')
  assert.equal(causeOf(warned), 'mirror is down')
})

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

test('the lines of a diff are no errors, but stay in the text', () => {
  assert.equal(causeOf(step(DIFF)), 'diff --git a/cart.py b/cart.py')
  assert.equal(causeOf(DIFF, '-bash: black: command not found'), "command not found: 'black'")
  assert.deepEqual(parse(DIFF.join('\n')).cleaned.lines, DIFF)
})

test('a hunk that was cut short ends at the first line without a mark', () => {
  assert.deepEqual([...diffLines(['@@ -1,50 +1,50 @@', '-a', '+b', 'error: cut', '+c'])], [0, 1, 2])
})

test('a hook of pre-commit that corrected files is the error, unless another one is printed', () => {
  const hook = ['black....................Failed', '- hook id: black', '- files were modified by this hook', '']
  assert.equal(causeOf(step(hook, 'reformatted cart.py', DIFF)), 'hook failed: black')
  assert.equal(causeOf(step(hook, "cart.py:1:8: F821 undefined name 'tax'")), "undefined name 'tax'")
})

test("a crash of Python is read after pytest's progress", () => {
  assert.match(
    causeOf('timeout: 600.0s', 'tests/test_cart.py ...Fatal Python error: Segmentation fault') ?? '',
    /Segm/,
  )
})

test('an error of a step that passed is a warning, and is neither looked up nor searched for', () => {
  const earlier = ['##[group]Run ./prepare.sh', '##[endgroup]', ...thrown('java.io.IOException: no cache')]
  const { detail, occurrences } = understand({ text: [...earlier, ...step('cannot open the price list')].join('\n') })
  assert.equal(occurrences.find(({ message }) => message === 'no cache')?.role, 'warning')
  assert.ok(detail.prints.values().every(({ at }) => at === 0))
  assert.doesNotMatch(detail.excerpt, /no cache/)
})

test('what a test of Gradle logged counts only if that test failed', () => {
  const logged = (name: string, message: string): readonly string[] => [
    `CartTest > ${name}() STANDARD_ERROR`,
    ...thrown(`    java.io.IOException: ${message}`),
    '',
  ]
  const failed = ['CartTest > adds() FAILED', '    java.lang.AssertionError at CartTest.java:8', '']
  assert.equal(
    causeOf(logged('adds', 'no rate'), failed, logged('retries', 'on purpose'), '2 tests completed'),
    'no rate',
  )
})

test('the cause of a failed installation is in the script of the package that dpkg names', () => {
  const rows = [
    'Setting up shop-db (1.0) ...',
    'chown: invalid user: shop',
    'dpkg: error processing package shop-db (--configure):',
    ' installed shop-db package post-installation script subprocess returned error exit status 1',
    'Setting up sound (2.1) ...',
    'FATAL: Could not load /lib/modules/modules.dep: No such file or directory',
    'Processing triggers for man-db (2.11) ...',
    'E: Sub-process /usr/bin/dpkg returned an error code (1)',
  ]
  assert.equal(causeOf(rows), 'invalid user: shop')
})

test('the closing lines of tox 3 and of an npm script without its code rank below the error above them', () => {
  const npm = ['npm ERR! errno 1', 'npm ERR! shop@1.0.0 test: `check`', 'npm ERR! Exit status 1']
  const tox = [
    'ERROR: InvocationError for command /usr/bin/check (exited with code 1)',
    'ERROR:   py39: commands failed',
  ]
  for (const closing of [npm, tox])
    assert.equal(causeOf('error: the price list is empty', closing), 'the price list is empty')
})

test('a failed test of Gradle has the type of its root cause, so another cause is another problem', () => {
  const failed = (cause: string): string =>
    `ShopTests > contextLoads() FAILED\n    java.lang.IllegalStateException at Loader.java:180\n        Caused by: ${cause} at Net.java:-2`
  const shared = { error: failed('java.net.ConnectException'), action: 'Start the database' }
  assert.equal(bandOf(shared, failed('java.net.ConnectException')), 'known')
  assert.notEqual(bandOf(shared, failed('java.io.FileNotFoundException')), 'known')
})

test('what a test of Jest logged is still looked up: it may explain a failed assertion', () => {
  const text =
    '  console.error\n    Error: connect ECONNREFUSED 127.0.0.1:5432\n\n  ● cart › adds\n\n    expect(received).toBe(expected)'
  assert.equal(understand({ text }).occurrences.find(({ code }) => code === 'ECONNREFUSED')?.role, 'other')
})
