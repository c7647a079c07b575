import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

const bandFor = (error: string, asked: string) => bandOf({ error, action: 'Fix it' }, asked)
const primaryOf = (text: string) => understand({ text }).primary

const TOTALS = '[INFO] \n[ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0'
const summary = (name: string, line: number): string =>
  `[ERROR] Failures: \n[ERROR]   CartTest.${name}:${line} expected: <5> but was: <3>\n${TOTALS}`
const PASSING_CLASS = `[INFO] Running shop.RetryTest
java.io.IOException: Broken pipe
\tat shop.RetryTest.retries(RetryTest.java:9)
[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 0.004 s -- in shop.RetryTest`
const run = (name: string, line: number): string => `[INFO] Running shop.CartTest
[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 0.139 s <<< FAILURE! -- in shop.CartTest
[ERROR] shop.CartTest.${name} -- Time elapsed: 0.121 s <<< FAILURE!
org.opentest4j.AssertionFailedError: expected: <5> but was: <3>
\tat org.junit.jupiter.api.AssertionFailureBuilder.build(AssertionFailureBuilder.java:151)
\tat shop.CartTest.${name}(CartTest.java:${line})

${PASSING_CLASS}
[INFO] Results:
${summary(name, line)}`

test('the cause is the failed test and its own line, not what a passing class logged', () => {
  const { file, line, message } = primaryOf(run('adds', 8)) ?? {}
  assert.deepEqual({ file, line, message }, { file: 'CartTest.java', line: 8, message: 'expected: <5> but was: <3>' })
})

test('a fix is known for the summary of its test and for its whole run, but not for another test', () => {
  assert.equal(bandFor(run('adds', 8), summary('adds', 8)), 'known')
  assert.equal(bandFor(summary('adds', 8), run('adds', 8)), 'known')
  assert.notEqual(bandFor(run('adds', 8), summary('removes', 14)), 'known')
  assert.notEqual(bandFor(run('adds', 8), run('removes', 14)), 'known')
})

test('the rows of a summary are read in the forms of all versions', () => {
  const rows: readonly (readonly [text: string, type: string | undefined, message: string])[] = [
    ['[ERROR]   CartTest.adds:8 » IllegalState Cart is locked', 'IllegalStateException', 'Cart is locked'],
    [
      '[ERROR] Errors: \n[ERROR]   CartTest.adds:8 IllegalState Cart is locked',
      'IllegalStateException',
      'Cart is locked',
    ],
    ['  CartTest>BaseTest.adds:8->fill:30 » NoClassDefFound shop/Tax', 'NoClassDefFoundError', 'shop/Tax'],
    [
      '[ERROR] shop.CartTest.adds\n[ERROR]   Run 1: CartTest.adds » Timeout No answer',
      'TimeoutException',
      'No answer',
    ],
    [
      '[ERROR]   CartTest.adds:8 \nExpected: is <5>\n     but: was <3>',
      'AssertionError',
      'Expected: is <5> but: was <3>',
    ],
    [
      'Failed tests:   adds(shop.CartTest): expected:<[tea]> but was:<[milk]>',
      'ComparisonFailure',
      'expected:<[tea]> but was:<[milk]>',
    ],
    ['Tests in error: \n  adds(shop.CartTest)', undefined, "test failed: 'CartTest.adds'"],
  ]
  for (const [text, type, message] of rows) {
    const primary = primaryOf(`${text}\n${TOTALS}`)
    assert.deepEqual([primary?.type, primary?.message], [type, message])
  }
})

test('a line that only looks like such a row is none outside a summary', () => {
  assert.equal(
    primaryOf('error: the price list is invalid\n  Prices.csv:4 unknown key')?.message,
    'the price list is invalid',
  )
})

test('an exception of the JVM without a message does not take the next lines as one', () => {
  const text = 'java.lang.NullPointerException\n\nloading prices\n\tat shop.Cart.total(Cart.java:12)'
  assert.equal(primaryOf(text)?.message, '')
})

const GOAL =
  '[ERROR] Failed to execute goal on project shop: Could not resolve dependencies for project shop:shop:jar:1'
const URL = 'https://repo.example.com/maven'
const notFound = (name: string): string => `Could not find artifact com.acme:${name}:jar:2.0 in acme (${URL})`
const belowHeading = (reason: string): string =>
  `${GOAL}\n[ERROR] dependency: com.acme:money:jar:2.0 (compile)\n[ERROR] \t${reason}\n[ERROR] -> [Help 1]`

test('a missing dependency is the same problem in all versions of Maven, and in a second attempt', () => {
  const cached = `com.acme:money:jar:2.0 was not found in ${URL} during a previous attempt. This failure was cached in the local repository and resolution is not reattempted until the update interval of acme has elapsed or updates are forced`
  for (const text of [belowHeading(notFound('money')), belowHeading(cached), `${GOAL}: ${cached} -> [Help 1]`])
    assert.equal(bandFor(`${GOAL}: ${notFound('money')} -> [Help 1]`, text), 'known', text)
})

test('another reason below the same heading is another problem', () => {
  const refused = `Could not transfer artifact com.acme:money:jar:2.0 from/to acme (${URL}): status code: 401`
  assert.notEqual(bandFor(belowHeading(notFound('money')), belowHeading(refused)), 'known')
  assert.notEqual(bandFor(belowHeading(notFound('money')), belowHeading(notFound('taxes'))), 'known')
})

test('a class that javac cannot read is another problem for each reason', () => {
  const error = (reason: string): string => `[ERROR] /srv/shop/App.java:[3,32] cannot access shop.Cart\n${reason}`
  const tooNew = error(
    '  bad class file: /srv/lib/shop/Cart.class\n    class file has wrong version 61.0, should be 52.0',
  )
  assert.equal(bandFor(tooNew, tooNew), 'known')
  assert.notEqual(bandFor(tooNew, error('  class file for shop.Cart not found')), 'known')
})
