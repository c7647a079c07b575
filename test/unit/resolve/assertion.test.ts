import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* An assertion has the same words in every test, so its fix is known only for its own test. */

type Output = (file: string, name: string, line: number) => string
const action = 'Round the sum before it is stored.'

const pytest =
  (message: string, source = ''): Output =>
  (file, name, line) =>
    `=================================== FAILURES ===================================
______________________________ test_${name} ______________________________

    def test_${name}():${source}
>       assert total() == 4
E       ${message}

test_${file}.py:${line}: AssertionError`

const jest =
  (message: string): Output =>
  (file, name, line) =>
    `FAIL ./${file}.test.js
  ● ${name}

    ${message}

      at Object.<anonymous> (${file}.test.js:${line}:11)`

const goTest =
  (message: string): Output =>
  (file, name, line) =>
    `--- FAIL: Test_${name} (0.00s)\n    ${file}_test.go:${line}: ${message}\nFAIL`

const RUNNERS: Readonly<Record<string, Output>> = {
  pytest: pytest('assert 3 == 4'),
  'pytest with a long test': pytest('assert 3 == 4', '\n        step()'.repeat(40)),
  'a mock of Python': pytest('AssertionError: expected call not found.'),
  Jest: jest('expect(jest.fn()).toHaveBeenCalled()'),
  'the time limit of Jest': jest('thrown: "Exceeded timeout of 5000 ms for a test.'),
  'Testing Library': jest('TestingLibraryElementError: Unable to find an accessible element with the role "button"'),
  unittest: (file, name, line) => `FAIL: test_${name} (test_${file}.Case.test_${name})
----------------------------------------------------------------------
Traceback (most recent call last):
  File "/srv/shop/test_${file}.py", line ${line}, in test_${name}
    self.assertTrue(is_paid)
AssertionError: False is not true`,
  Vitest: (file, name, line) => ` FAIL  ${file}.test.js > ${name}
AssertionError: expected undefined to be truthy
 ❯ ${file}.test.js:${line}:19`,
  'Node.js': (file, name, line) => `✖ ${name} (${line}.7ms)
  AssertionError [ERR_ASSERTION]: Missing expected exception.
      at TestContext.<anonymous> (file:///srv/shop/${file}.test.mjs:${line}:8)`,
  Mocha: (file, name, line) => `  1) Case
       ${name}:

      AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:
      at Context.<anonymous> (test/${file}.test.js:${line}:12)`,
  Jasmine: (file, name, line) => `1) ${name}
  Message:
    Expected function to throw an exception.
  Stack:
        at UserContext.<anonymous> (/srv/shop/spec/${file}.spec.js:${line}:15)

1 spec, 1 failure`,
  Go: goTest('expected an error, got nil'),
  Rust: (file, name, line) =>
    `thread '${name}' panicked at src/${file}.rs:${line}:5:\nassertion failed: result.is_ok()`,
  JUnit: (file, name, line) => `1) ${name}(${file}Test)
java.lang.AssertionError
\tat org.junit.Assert.fail(Assert.java:87)
\tat ${file}Test.${name}(${file}Test.java:${line})`,
  PHPUnit: (file, name, line) => `There was 1 failure:

1) Case::test_${name}
Failed asserting that false is true.

/srv/shop/tests/${file}Test.php:${line}`,
  RSpec: (file, name, line) => `Failures:

  1) Case ${name}
     Failure/Error: expect(total).to eq(4)

       expected: 4
            got: 3

       (compared using ==)
     # ./spec/${file}_spec.rb:${line}:in 'block (2 levels) in <top (required)>'`,
  Testify: (file, name, line) => `--- FAIL: Test_${name} (0.00s)
    ${file}_test.go:${line}: 
        \tError Trace:\t/srv/shop/${file}_test.go:${line}
        \tError:      \tNot equal: 
        \t            \texpected: 4
        \t            \tactual  : 3
        \tTest:       \tTest_${name}
FAIL`,
  Maven: (file, name, line) => `[ERROR] shop.${file}Test.${name} -- Time elapsed: 0.0${line} s <<< FAILURE!
org.opentest4j.AssertionFailedError: expected: <4> but was: <3>
\tat org.junit.jupiter.api.AssertionFailureBuilder.build(AssertionFailureBuilder.java:151)
\tat shop.${file}Test.${name}(${file}Test.java:${line})
\tat java.base/java.lang.reflect.Method.invoke(Method.java:580)`,
  Minitest: (file, name, line) => `  1) Failure:
Case#test_${name}_of_${file} [test/${file}_test.rb:${line}]:
Expected false to be truthy.`,
  ExUnit: (file, name, line) => `  1) test ${name} (Case)
     test/${file}_test.exs:${line}
     Expected exception ArgumentError but nothing was raised

1 test, 1 failure`,
  "pytest's summary": (file, name) => `FAILED test_${file}.py::test_${name} - assert 3 == 4\n1 failed in 0.01s`,
  'pytest.fail': pytest('Failed: wrong result'),
  "a Go test's own words": goTest('wrong result: 3'),
  'a mock of RSpec': (file, name, line) => `  1) Case ${name}
     Failure/Error: expect(mailer).to have_received(:deliver)

       (Double "mailer").deliver(*(any args))
           expected: 1 time with any arguments
           received: 0 times with any arguments
     # ./spec/${file}_spec.rb:${line}:in 'block (2 levels) in <top (required)>'`,
  tape: (file, name, line) => `# ${name}
not ok 1 should be truthy
  ---
    operator: ok
    stack: |-
      Error: should be truthy
          at Test.<anonymous> (/srv/shop/test/${file}.test.js:${line}:3)
  ...`,
  QUnit: (file, name, line) => `not ok 1 ${name}
  ---
  message: failed
  severity: failed
  stack: |
        at Object.<anonymous> (/srv/shop/test/${file}.test.js:${line}:3)
  ...`,
  GoogleTest: (file, name, line) =>
    `[ RUN      ] Case.${name}\n${file}_test.cc:${line}: Failure\nValue of: is_paid\n  Actual: false\nExpected: true`,
  'GoogleTest on Windows': (file, name, line) =>
    `[ RUN      ] Case.${name}\nD:\\shop\\${file}_test.cc(${line}): error: Value of: is_paid\n  Actual: false\nExpected: true`,
  'a common exception in GoogleTest': (file, name) =>
    `[ RUN      ] ${file}.${name}\nunknown file: Failure\nC++ exception with description "map::at" thrown in the test body.`,
  // No rule reads the headings of these.
  'a crash in Catch2': (file, name, line) => `---------------
${name}
---------------
test_${file}.cpp:${line}: FAILED:
due to a fatal error condition:
  SIGSEGV - Segmentation violation signal`,
  doctest: (file, name, line) =>
    `TEST CASE:  ${name}\n\ntest_${file}.cpp:${line}: ERROR: CHECK( total == 4 ) is NOT correct!`,
  Bun: (file, name, line) => `error: expect(received).toBeTruthy()

Received: false

      at <anonymous> (/srv/shop-${line}/${file}.test.ts:${line}:11)
(fail) ${name} [1.${line}0ms]`,
  testthat: (file, name, line) =>
    `${`── Failure ('test-${file}.R:${line}:1'): ${name} `.padEnd(80, '─')}\nExpected FALSE to be TRUE.`,
}

for (const [runner, output] of Object.entries(RUNNERS))
  test(`${runner}: a fix is known for its test after lines have moved, and not for another test`, () => {
    const shared = { error: output('cart', 'sums', 4), action }
    const asked = [output('cart', 'sums', 9), output('cart', 'ships', 9), output('stock', 'sums', 4)]
    assert.deepEqual(
      asked.map((text) => bandOf(shared, text)),
      ['known', 'similar', 'similar'],
    )
  })

test('a test is recognised although its stored name is redacted', () => {
  const error = jest('expect(received).toBe(expected)')('cart', 'reads /home/ann/cart.json', 4)
  assert.equal(bandOf({ error, action }, error), 'known')
})

test('other values in the same line are the same assertion, and in another line the next one', () => {
  const shared = { error: pytest('assert 3 == 4')('cart', 'sums', 4), action }
  assert.equal(bandOf(shared, pytest('assert 5 == 4')('cart', 'sums', 4)), 'known')
  assert.equal(bandOf(shared, pytest('assert 5 == 4')('cart', 'sums', 7)), 'similar')
})

test('a possible match says that the test may be another one', () => {
  const output = pytest('assert 3 == 4')
  const match = matchOf({ error: output('cart', 'sums', 4), action }, output('cart', 'ships', 9))
  assert.deepEqual(match?.differs, ['may be another test or assertion'])
})

test('a message that was shared without its test is known for itself, and in a test by its own values', () => {
  const [common, specific] = ['AssertionError: assert 0 == 1', "AssertionError: assert 'Europe/Oslo' == 'Etc/UTC'"]
  const bands = (error: string): readonly unknown[] =>
    [error, pytest(error)('cart', 'sums', 4)].map((text) => bandOf({ error, action }, text))
  assert.deepEqual(bands(common), ['known', 'similar'])
  assert.deepEqual(bands(specific), ['known', 'known'])
})

test('a fix that helped against one assertion is not known for all of them', () => {
  const shared = { error: 'OperationalError: no such table: carts', action }
  const output = pytest('assert 3 == 4')
  assert.notEqual(bandOf(shared, output('stock', 'ships', 9), [output('cart', 'sums', 4)]), 'known')
})

test('an error of a library is the same problem in every test, even with the type of an assertion', () => {
  for (const message of [
    'AssertionError: Torch not compiled with CUDA enabled',
    'AssertionError: Expected a `Response` to be returned from the view',
    'Failed: Database access not allowed, use the "django_db" mark, or the "db" fixture to enable it.',
    'RuntimeError: The default Firebase app has not been initialized',
  ]) {
    const output = pytest(message)
    assert.equal(bandOf({ error: output('cart', 'sums', 4), action }, output('stock', 'ships', 9)), 'known', message)
  }
})

test('reads why Node.js cancelled a test', () => {
  const text = "✖ failing tests:\n\ntest at cart.test.mjs:2:1\n✖ sums (202.03ms)\n  'test timed out after 200ms'"
  assert.equal(understand({ text }).primary?.message, 'test timed out after 200ms')
})

test('a fix is known for its test in the report of another reporter', () => {
  const tap = `not ok 1 - sums
  ---
  error: |-
    Missing expected exception.
    
  code: 'ERR_ASSERTION'
  name: 'AssertionError'
  stack: |-
    TestContext.<anonymous> (file:///srv/shop/cart.test.mjs:4:8)
  ...`
  const [full, summary, spec] = ['pytest', "pytest's summary", 'Node.js'].map(
    (runner) => RUNNERS[runner]?.('cart', 'sums', 4) ?? '',
  )
  for (const [error = '', asked = ''] of [
    [full, summary],
    [summary, full],
    [spec, tap],
    [tap, spec],
  ])
    assert.equal(bandOf({ error, action }, asked), 'known', asked)
})

test('a message that pytest has cut is known only for its test', () => {
  const output = (name: string): string =>
    `${`FAILED tests/test_cart.py::test_${name} - RuntimeError: The environment variable of the bank`.slice(0, 77)}...\n1 failed in 0.03s`
  const shared = { error: output('sums'), action }
  assert.match(understand({ text: shared.error }).primary?.message ?? '', /\.{3}$/)
  assert.deepEqual([bandOf(shared, output('sums')), bandOf(shared, output('adds'))], ['known', 'similar'])
})

test('the fix for the summary of a run is known only among the same words', () => {
  const output = (name: string, ms: number): string => `  1) ${name}:\n\n      3 4\n\n1 of 1 tests failed\n${ms} ms`
  const shared = { error: output('sums', 4), action }
  assert.deepEqual([bandOf(shared, output('sums', 7)), bandOf(shared, output('ships', 4))], ['known', 'similar'])
})

test('another message that ends in "failed" is known among other words', () => {
  const error = 'IntegrityError: FOREIGN KEY constraint failed'
  assert.equal(bandOf({ error: `Importing invoices\n${error}`, action }, `Seeding customers\n${error}`), 'known')
})

const REASON = 'Environment variable PAYMENT_API_KEY is not set'
const UNEXPECTED_ERRORS: Readonly<Record<string, Output>> = {
  'not.toThrow': jest(`expect(received).not.toThrow()\n\n    Error name:    "Error"\n    Error message: "${REASON}"`),
  resolves: jest(
    `expect(received).resolves.toBe()\n\n    Received promise rejected instead of resolved\n    Rejected to value: [Error: ${REASON}]`,
  ),
  Chai: jest(`AssertionError: expected [Function] to not throw an error but 'Error: ${REASON}' was thrown`),
  'assert.doesNotThrow': jest(
    `AssertionError [ERR_ASSERTION]: Got unwanted exception.\n    Actual message: "${REASON}"`,
  ),
  'a table of Go': goTest(`Open() error = ${REASON}, wantErr false`),
  'expected no error': goTest(`expected no error, got ${REASON}`),
  'unexpected error': goTest(`unexpected error: ${REASON}`),
  Gomega: goTest(
    `\n        Unexpected error:\n            <*errors.errorString | 0xc0001>: \n            ${REASON}\n        occurred`,
  ),
  RSpec: (file, name, line) => `  1) Case ${name}
     Failure/Error: expect { pay }.not_to raise_error

       expected no Exception, got #<RuntimeError: ${REASON}> with backtrace:
     # ./spec/${file}_spec.rb:${line}:in 'block (2 levels) in <top (required)>'`,
  xUnit: (file, name, line) => `  Failed Shop.${file}.${name} [${line} ms]
  Error Message:
   System.InvalidOperationException : ${REASON}`,
}

for (const [form, output] of Object.entries(UNEXPECTED_ERRORS))
  test(`${form}: an error that a test did not expect is the same problem in every test, and outside tests`, () => {
    const asked = output('stock', 'ships', 9)
    assert.equal(understand({ text: asked }).primary?.message, REASON)
    for (const error of [output('cart', 'sums', 4), `Error: ${REASON}`])
      assert.equal(bandOf({ error, action }, asked), 'known')
  })
