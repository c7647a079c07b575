import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRecognised, showsError, understand } from '../../../src/resolve/index.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* Whole runs of a test suite, in which one fault fails many tests, and their last lines. */

const bandFor = (error: string, asked: string) => bandOf({ error, action: 'Fix it' }, asked)
function read(text: string) {
  const { file, line, message, type } = understand({ text }).primary ?? {}
  return { type, message, place: `${file}:${line}` }
}
const numbered = (reports: readonly string[]): string => reports.map((one, at) => `  ${at + 1}) ${one}`).join('\n\n')

test('an exception from the tested code comes before the assertions that it fails', () => {
  const thrown = (file: string): string =>
    `Cart\n       adds:\n     TypeError: tax.rate is not a function\n      at total (${file}:7:9)`
  const failed =
    'Cart\n       shows:\n     Error: expected 3 to equal 4\n      at Context.<anonymous> (test/cart.js:20:5)'
  assert.equal(read(numbered([thrown('lib/cart.js'), failed])).type, 'TypeError')
  assert.equal(read(numbered([thrown('test/cart.js'), failed])).message, 'expected 3 to equal 4')
})

test('an exception that a passing test logged below the name of a failed one is not its report', () => {
  const logged = 'TypeError: tax.rate is not a function\n    at total (lib/cart.js:7:9)\n'
  const report = 'Error: expected 3 to equal 4\n      at Context.<anonymous> (test/cart.js:20:5)'
  for (const text of [
    `  1) adds\n${logged}  ✔ survives a missing rate\n\n  1) Cart\n       adds:\n     ${report}`,
    `  1) adds\n${logged}retrying\n  ✔ survives a missing rate\n\n  1 passing\n  1 failing\n\n  1) adds:\n     ${report}`,
    `✖ adds (1.6ms)\n${logged}retrying\n✔ survives a missing rate (1ms)\n\n✖ failing tests:\n\n✖ adds (1.6ms)\n  ${report}`,
  ])
    assert.equal(read(text).message, 'expected 3 to equal 4', text)
})

test('what passing tests of pytest and Rust printed is not the error of their run', () => {
  const logged = `Traceback (most recent call last):\n  File "/srv/shop/lib.py", line 4, in price\nKeyError: 'tea'\n`
  const report =
    '=== FAILURES ===\n___ test_adds ___\n\n>   assert add(1, 2) == 3\nE   assert 4 == 3\n\ntest_cart.py:4: AssertionError\n'
  const summary =
    '=== short test summary info ===\nPASSED test_cart.py::test_logs\nFAILED test_cart.py::test_adds - assert...'
  for (const text of [
    `test_cart.py::test_adds FAILED\ntest_cart.py::test_logs ${logged}PASSED\n\n${report}`,
    `test_cart.py::test_logs PASSED\n\n${report}=== PASSES ===\n___ test_logs ___\n${logged}${summary}`,
  ])
    assert.equal(read(text).message, 'assert 4 == 3', text)

  const failed =
    "thread 't::adds' panicked at src/lib.rs:5:16:\nassertion `left == right` failed\n  left: 4\n right: 3\n"
  const expected = "thread 't::refuses' panicked at src/lib.rs:2:38:\nno price for tea\n"
  for (const text of [
    `${failed}${expected}test t::adds ... FAILED\ntest t::refuses - should panic ... ok`,
    `successes:\n\n${expected}\nsuccesses:\n    t::refuses\n\nfailures:\n\n${failed}`,
  ])
    assert.equal(read(text).message, 'assertion `left == right` failed', text)
})

test('an exception above the final reports does not make all failures one, and its own fix is a possible match', () => {
  const printed = 'lib/cart.rb:2:in `fetch\': key not found: "milk" (KeyError)\n\tfrom lib/cart.rb:2:in `price\''
  const run = (name: string, line: number): string =>
    `.${printed}\n.F\n\nFailures:\n\n  1) Cart ${name}\n     Failure/Error: expect(total).to eq 3\n\n       expected: 3\n            got: 4\n\n     # ./spec/cart_spec.rb:${line}\n\n3 examples, 1 failure`
  assert.equal(bandFor(run('adds', 5), run('adds', 5)), 'known')
  assert.notEqual(bandFor(run('adds', 5), run('ships', 9)), 'known')
  assert.equal(bandFor(printed, run('adds', 5)), 'similar')
})

test('a logged exception explains a status 500 in the place of any other', () => {
  const text = `Traceback (most recent call last):\n  File "/srv/shop/views.py", line 9, in cart\n    prices["tea"]\nKeyError: 'tea'
FAIL: test_redirects (shop.CartTest.test_redirects)
Traceback (most recent call last):\n  File "/srv/shop/tests.py", line 4, in test_redirects\n    check()\nAssertionError: 500 != 302`
  assert.equal(read(text).type, 'KeyError')
})

const minitest = (name: string, line: number, message = 'Expected false to be truthy.'): string =>
  `Failure:\nShop::CartTest::Totals#test_${name} [test/cart_test.rb:${line}]:\n${message}`
const shuffled = (reports: readonly string[]): string => `Run options: --seed 7\n\n${numbered(reports)}\n`

test('the order of a shuffled run does not change its error, and a fix is not known for other tests', () => {
  const reports = ['adds', 'empties', 'fills', 'removes', 'rounds', 'taxes'].map((name, at) =>
    minitest(name, at + 10),
  )
  for (const at of reports.keys())
    assert.equal(bandFor(shuffled(reports), shuffled([...reports.slice(at), ...reports.slice(0, at)])), 'known')
  assert.notEqual(bandFor(shuffled(reports), shuffled(reports.slice(0, 2))), 'known')
})

test('the consequence of an earlier failure is not the error of a shuffled run', () => {
  const thrown = (name: string, error: string): string =>
    `Error:\nCartTest#test_${name}:\n${error}\n    lib/cart.rb:7:in \`total'`
  const reports = [thrown('adds', 'KeyError: no price'), thrown('taxes', 'PG::Error: current transaction is aborted')]
  assert.equal(read(shuffled(reports)).type, 'KeyError')
})

test("the reports of Ruby's test runners are read in all their forms", () => {
  const frame = "lib/cart.rb:7:in `total'"
  const missing = { type: 'NoMethodError', message: "undefined method `rat' for Tax:Class", place: 'lib/cart.rb:7' }
  for (const text of [
    `  1) Error:\nShop::CartTest#test_adds:\nNoMethodError: ${missing.message}\n\n  Tax.rat\n     ^^^^\n    ${frame}`,
    `Error:\nCartTest#test_adds:\nNoMethodError: ${missing.message}\n    ${frame}\n\nbin/rails test test/cart_test.rb:3`,
    `  1) Cart adds\n     Failure/Error:\n       a = 1\n\n       Tax.rat\n\n     NoMethodError:\n       ${missing.message}\n     # ${frame}`,
    `  1) Cart adds\n     Failure/Error: run\n\n       expected KeyError, got #<NoMethodError: ${missing.message}> with backtrace:\n         # ${frame}`,
    minitest(
      'adds',
      3,
      `[KeyError] exception expected, not\nClass: <NoMethodError>\nMessage: <"${missing.message}">\n---Backtrace---\n${frame}`,
    ),
  ])
    assert.deepEqual(read(text), missing, text)
  assert.deepEqual(read(minitest('adds', 3, '--- expected\n+++ actual\n@@ -1 +1 @@\n-"tea"\n+"milk"')), {
    type: 'assertion',
    message: "expected and actual differ in 'test_adds'",
    place: 'test/cart_test.rb:3',
  })
})

test('a missing method of Ruby is the same with any content of its receiver, and in any version', () => {
  const templateFor = (receiver: string) =>
    understand({ text: `a.rb:3:in \`run': undefined method \`totl' for ${receiver} (NoMethodError)` }).primary
      ?.template
  for (const [old, current] of [
    ['#<Shop::Cart:0x000055d5 @items=[1]>', 'an instance of Shop::Cart'],
    ['{:tea=>3}:Hash', 'an instance of Hash'],
    ['"a:b":String', 'an instance of String'],
    ['Cart:Class', 'class Cart'],
    ['Tax:Module', 'module Tax'],
  ] as const)
    assert.equal(templateFor(old), templateFor(current))
})

test('the place of an error is found in the reports of pytest, PHPUnit, Test::More and Unity', () => {
  const short = `___ test_adds ___\nshop/cart.py:7: in total\n    rate()\nE   KeyError\n___ test_fills ___\ntests/test_cart.py:9: in test_fills`
  assert.deepEqual(read(short), { type: 'KeyError', message: '', place: 'shop/cart.py:7' })
  const diff = Array.from({ length: 20 }, (_, at) => `     ${at} => 'tea'`).join('\n')
  const phpunit = `1) CartTest::testAdds\nFailed asserting that two arrays are identical.\n${diff}\n\n/srv/shop/tests/CartTest.php:21`
  assert.equal(read(phpunit).place, 'CartTest.php:21')
  assert.deepEqual(read("#   Failed test at t/cart.t line 72.\n#          got: '3'\n#     expected: '4'"), {
    type: 'assertion',
    message: "got: '3' expected: '4'",
    place: 't/cart.t:72',
  })
  assert.deepEqual(read('test/cart.c:8:test_fills:PASS\ntest/cart.c:12:test_adds:FAIL: Expected 4 Was 3'), {
    type: 'assertion',
    message: 'Expected 4 Was 3',
    place: 'test/cart.c:12',
  })
})

test('a common fault stays known after its lines have moved, but not in another function', () => {
  const forms: readonly ((routine: string, line: number) => string)[] = [
    (routine, line) =>
      `panic: runtime error: index out of range [1] with length 1\n\ngoroutine 1 [running]:\nexample.com/tea-shop/cart.${routine}()\n\t/srv/cart/cart.go:${line} +0x2a9`,
    (routine, line) =>
      `TypeError: Cannot read properties of null (reading 'id')\n ❯ Cart.${routine} src/cart.ts:${line}:17`,
    (routine, line) =>
      `    def ${routine}(cart):\n>       cart[0]\nE       IndexError: list index out of range\n\nshop/cart.py:${line}: IndexError`,
    (routine, line) => `shop/cart.py:${line}: in ${routine}\n    cart[0]\nE   IndexError: list index out of range`,
    (routine, line) =>
      `cart.rb:${line}:in \`block (2 levels) in ${routine}': undefined method \`size' for nil:NilClass (NoMethodError)`,
    (routine, line) =>
      `** (KeyError) key :tea not found in: %{}\n    (shop 1.0.0) lib/cart.ex:${line}: Shop.Cart.${routine}/1`,
  ]
  for (const form of forms) {
    assert.equal(bandFor(form('total', 7), form('total', 9)), 'known', form('total', 7))
    assert.notEqual(bandFor(form('total', 7), form('first', 7)), 'known', form('total', 7))
  }
})

test('a patch stays known for an exception after lines have moved, but not in another function', () => {
  const thrown = (routine: string, line: number): string =>
    `TypeError: tax.rate is not a function\n    at ${routine} (lib/cart.js:${line}:9)`
  const shared = {
    error: thrown('total', 7),
    action: 'Apply the patch.',
    patch: '--- a/lib/cart.js\n+++ b/lib/cart.js\n-a\n+b\n',
  }
  assert.equal(bandOf(shared, thrown('total', 12)), 'known')
  assert.equal(bandOf(shared, thrown('refund', 12)), 'similar')
})

test('an exception that a test raised to try a handler is not the cause of the failure in that handler', () => {
  const chain = (
    file: string,
  ): string => `___ test_logs ___\n>       0 / 0\nE       ZeroDivisionError: division by zero

${file}:7: ZeroDivisionError\n\nDuring handling of the above exception, another exception occurred:

>       out.writ(text)\nE       AttributeError: 'Log' object has no attribute 'writ'\n\nshop/log.py:30: AttributeError`
  assert.equal(read(chain('tests/test_log.py')).type, 'AttributeError')
  assert.equal(read(chain('shop/cart.py')).type, 'ZeroDivisionError')
})

test("an assertion of tape is identified by its own line, and one of Go's verbose output by its test", () => {
  const tape = (
    line: number,
    stack = 'Error: should throw\n          at Test.assert (node_modules/tape/lib/test.js:6:4)',
  ) =>
    `# cart\nnot ok 3 should throw\n  ---\n    operator: throws\n    expected: |-\n      [TypeError: no price]\n    stack: |-
      ${stack}\n          at Test.<anonymous> (test/cart.js:${line}:2)\n          at Test.run (node_modules/tape/lib/test.js:2:1)
          at Test.<anonymous> (test/cart.js:90:7)\n  ...`
  assert.deepEqual(read(tape(8)), { type: 'assertion', message: 'should throw', place: 'test/cart.js:8' })
  assert.equal(understand({ text: tape(8) }).detail.assertion?.line, 8)
  assert.equal(read(tape(8, 'RangeError: no tax\n          at total (lib/cart.js:7:9)')).message, 'no tax')
  const go = (name: string): string =>
    `=== RUN   ${name}\n    check_test.go:5: got 3, want 4\n--- FAIL: ${name} (0.00s)`
  assert.notEqual(bandFor(go('TestAdds'), go('TestFills')), 'known')
})

test('hundreds of errors that passing tests logged neither hide a failed test nor fail a run', () => {
  const logged = Array.from(
    { length: 300 },
    (_, at) => `TypeError: no price for ${'a'.repeat(at % 20)} ${'b'.repeat(at / 20)}\n    at a (a.js:1:1)`,
  ).join('\n')
  const bun = `price.test.js:\n${logged}\n(pass) logs\n`
  const runs = {
    'expect(received).toBe(expected)': `cart.test.js:\nerror: expect(received).toBe(expected)\n(fail) adds\n\n${bun}\n 1 pass\n 1 fail`,
    'got 4, want 3': `=== RUN   TestAdds\n    cart_test.go:5: got 4, want 3\n--- FAIL: TestAdds (0.00s)\n=== RUN   TestLogs\n${logged}\n--- PASS: TestLogs (0.00s)\nFAIL`,
  }
  for (const [message, run] of Object.entries(runs)) assert.equal(read(run).message, message)
  assert.equal(showsError(`${bun}\n 1 pass\n 0 fail`), false)
})

const repeated = (line: (at: number) => string): string => Array.from({ length: 10 }, (_, at) => line(at)).join('\n')
const JEST_TOTALS = 'Test Suites: 1 failed, 4 passed, 5 total\nTests:       1 failed, 20 passed, 21 total'
const ENDS = {
  "Django's last lines": "Ran 9 tests in 0.2s\n\nFAILED (errors=6)\nDestroying test database for alias 'default'...",
  'the place of a test of PHPUnit':
    '/srv/shop/tests/CartTest.php:21\n\nERRORS!\nTests: 90, Assertions: 120, Errors: 3.',
  "Minitest's progress": '..F.\n\n58 runs, 127 assertions, 5 failures, 0 errors, 1 skips\n\nYou have skipped tests.',
  "prove's summary":
    't/cart.t (Wstat: 256 Tests: 24 Failed: 1)\n  Failed test:  15\nFiles=11, Tests=231\nResult: FAIL',
  'passing tests of Jest': `  Cart with coupons\n${repeated((at) => `    ✓ adds ${at} items`)}\n\n${JEST_TOTALS}`,
  'a table of coverage': `${repeated((at) => ` cart${at}.js |   85.71 |       50 |     100 |   85.71 | 12`)}\n${JEST_TOTALS}`,
  'passing tests of tape': `${repeated((at) => `ok ${at} adds`)}\n\n1..45\n# tests 45\n# pass  44\n# fail  1`,
  'what passing tests of Go printed': `${repeated(() => 'Error: unknown flag: --tea')}\nFAIL\nFAIL\tshop/cart\t0.1s\nFAIL`,
}

for (const [name, text] of Object.entries(ENDS))
  test(`${name} with the totals of a failed run: no error is found, and no fix is known`, () => {
    assert.equal(isRecognised(understand({ text, exitCode: 1 })), false)
    assert.notEqual(bandFor(text, text), 'known')
  })

test('an error between passing tests and the totals is found', () => {
  for (const text of [
    '2 tests failed: connection refused',
    'Failed tests:   adds(shop.CartTest): the ledger is not open\nTests run: 3, Failures: 1',
    `${repeated((at) => `Compiling part${at}`)}\nthe ledger ends in May\nBUILD FAILED`,
    'the ledger is not open\n3 tests, 1 failure',
    ENDS['passing tests of Jest'].replace('\n\n', '\nError: connect ECONNREFUSED 127.0.0.1:5432\n'),
    `${repeated(() => 'waiting')}\nError: unknown flag: --tea\nFAIL\tshop/cart\t0.1s\nFAIL`,
  ])
    assert.equal(isRecognised(understand({ text })), true, text)
  const ctest = '1/2 Test #1: fills ....   Passed    0.00 sec\n2/2 Test #2: adds ....***Exception: SegFault  0.00 sec'
  assert.equal(read(ctest).message, "test 'adds': SegFault")
})

test('a summary with only the names of failed tests gets the fixes for these tests as possible matches', () => {
  const source = repeated(() => '        cart.add()\n        cart.add()')
  const pytest = `___ TestCart.test_rounds_up ___\n${source}\nE       KeyError: 'tea'\n\nshop/cart.py:7: KeyError`
  const rspec =
    "  1) Cart rounds_up\n     Failure/Error: run\n\n     KeyError:\n       key not found\n     # ./cart.rb:7:in `a'"
  for (const [error, row] of [
    [pytest, (name: string) => `FAILED tests/test_cart.py::TestCart::test_${name}`],
    [rspec, (name: string) => `rspec ./spec/cart_spec.rb:2 # Cart ${name}`],
  ] as const) {
    const match = matchOf({ error, action: 'Add a price' }, `${row('rounds_up')}\n${row('taxes')}`)
    assert.deepEqual([match?.band, match?.why.includes('same failed test')], ['similar', true])
    assert.notEqual(matchOf({ error, action: 'Add a price' }, row('taxes'))?.why.includes('same failed test'), true)
  }
})
