import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from '../../../src/resolve/parse.ts'
import { related } from '../../../src/resolve/parse/all.ts'
import { isPassed } from '../../../src/resolve/text/document-like.ts'
import { fixtures, quietFixtures } from '../../support/resolve-fixtures.ts'

for (const { name, expect, text } of fixtures()) {
  test(`reads ${name}`, () => {
    const { occurrences, count } = parse(text)
    const [primary, ...rest] = occurrences
    assert.ok(primary)
    const reported: Readonly<Record<string, unknown>> = { ...primary, count, roles: rest.map(({ role }) => role) }
    const seen = Object.fromEntries(Object.keys(expect).map((key) => [key, reported[key] ?? null]))
    assert.deepEqual(seen, expect)
  })
}

for (const { name, text } of quietFixtures())
  test(`finds nothing in ${name}`, () =>
    assert.deepEqual(
      parse(text).occurrences.filter(({ by }) => by !== 'whole'),
      [],
    ))

test('a tool that shares a format with other tools keeps its family', () => {
  assert.deepEqual([related('pnpm', 'npm'), related('uv', 'pip'), related('pnpm', 'uv')], [true, true, false])
})

test('the first line of the text is not the message of a truncated RSpec failure', () => {
  const text = 'Failures:\n  1) Cart totals\n     Failure/Error:\n       expect(cart.total)\n         .to eq(3)'
  assert.notEqual(parse(text).occurrences[0]?.message, 'Failures:')
})

test('a host with a port is not a file with a line', () => {
  const [primary] = parse('Error: failed to connect to example.com:5432: connection timed out after 10 s').occurrences
  assert.match(primary?.message ?? '', /example\.com:5432/)
  assert.equal(primary?.file, undefined)
})

test('an error with a long excerpt of source code is not taken for a source file', () => {
  const source = Array.from({ length: 12 }, (_, at) => `  ${at + 1}▕     $this->run($query);`)
  const text = ["SQLSTATE[42S01]: Table 'orders' already exists", '', 'at vendor/Connection.php:8', ...source]
  assert.match(parse(text.join('\n')).occurrences[0]?.message ?? '', /already exists/)
})

test('the primary error is the cause, not its wrapper', () => {
  const { occurrences } = parse(
    'make[1]: *** [Makefile:2: all] Error 1\nerror: could not compile `a`\na.c:1:2: error: expected expression\n',
  )
  assert.equal(occurrences[0]?.message, 'expected expression')
  assert.deepEqual(
    occurrences.slice(1).map(({ role }) => role),
    ['wrapper', 'wrapper'],
  )
})

test('the first of several compiler errors is the one to fix', () => {
  const { occurrences } = parse(
    "a.ts(1,1): error TS2304: Cannot find name 'a'.\nb.ts(1,1): error TS2304: Cannot find name 'b'.\n",
  )
  assert.equal(occurrences[0]?.file, 'a.ts')
})

test('ignores quiet log lines and passing tests', () => {
  for (const line of [
    '2026-01-02T03:04:05Z INFO retry failed, trying again',
    '  ✓ rejects an invalid token (3 ms)',
    'DEBUG errors=0 failed=0',
  ]) {
    const { occurrences } = parse(`${line}\nall is well\n`.repeat(10))
    assert.deepEqual(occurrences, [], line)
  }
})

test('keeps the most specific of many occurrences, and counts all', () => {
  const { occurrences, count } = parse(
    `${'error: again and again\n'.repeat(5000)}a.ts(1,1): error TS2304: Cannot find name 'a'.\n`,
  )
  assert.equal(occurrences[0]?.code, 'TS2304')
  assert.ok(occurrences.length <= 200)
  assert.equal(count, 5001)
})

test('an event that says why comes before the state of the container', () => {
  const { occurrences } = parse(
    [
      '  Warning  Failed     19s (x2 over 34s)  kubelet   Failed to pull image "a/b:1": unauthorized: authentication required',
      '  Warning  Failed     19s (x2 over 34s)  kubelet   Error: ErrImagePull',
      '  Warning  Failed     5s (x2 over 33s)   kubelet   Error: ImagePullBackOff',
    ].join('\n'),
  )
  assert.equal(occurrences[0]?.message, 'Failed to pull image "a/b:1": unauthorized: authentication required')
})

test('reads events as older clusters print them', () => {
  for (const line of [
    '  1h  1h  9  {kubelet 10.0.0.2}  Warning  FailedMount  configmaps "settings" of the shop not found',
    '32m\t\t32m\t\t1\t{kubelet ip-10-0-0-2}\t\t\tWarning\t\tFailedMount\tconfigmaps "settings" of the shop not found',
    ' * Warning     FailedMount Error syncing pod, skipping: configmaps "settings" of the shop not found',
  ]) {
    const [primary] = parse(line).occurrences
    assert.deepEqual(
      [primary?.tool, primary?.type, primary?.message],
      ['kubectl', 'FailedMount', 'configmaps "settings" of the shop not found'],
    )
  }
})

test('reads the end of an object that Node.js printed', () => {
  const { occurrences } = parse("  reason: 'unsupported',\n  code: 'ERR_OSSL_EVP_UNSUPPORTED'\n")
  assert.deepEqual([occurrences[0]?.code, occurrences[0]?.message], ['ERR_OSSL_EVP_UNSUPPORTED', 'unsupported'])
})

test('messages of other programs around an error are not the error', () => {
  const messages = [
    'could not resize shared memory segment of the server: no space left',
    'Error running query: could not resize shared memory segment of the server: no space left',
    'ERROR Raised exception: could not resize shared memory segment of the server: no space left (DbError)',
    'Failed to establish a connection: could not resize shared memory segment of the server: no space left',
    'job 7: SQLSTATE[53100] [7] FATAL:  could not resize shared memory segment of the server: no space left',
  ].map((text) => parse(text).occurrences[0]?.message)
  assert.deepEqual([...new Set(messages)], [messages[0]])
})

test('a message is the same however it was pasted', () => {
  for (const text of [
    'PG::ConnectionBad: could not connect to the server of the shop',
    'PG::ConnectionBad (could not connect to the server of the shop):',
    'rails aborted!\nPG::ConnectionBad: could not connect to the server of the shop',
    'Boot:  40%|####      | 4/10 [00:01<00:02, 2.9it/s]PG::ConnectionBad: could not connect to the server of the shop',
  ]) {
    const [primary] = parse(text).occurrences
    assert.match(
      primary?.message ?? '',
      /^(?:PG::ConnectionBad: )?could not connect to the server of the shop$/,
      text,
    )
  }
  const quoted = 'Why do I get `Failed to resolve import "./cart" from the shop` when I run it?'
  assert.equal(parse(quoted).occurrences[0]?.message, 'Failed to resolve import "./cart" from the shop')
})

test('a message that ends with an address below is no heading', () => {
  const text =
    'setup: missing required service. Enabling now...\n\nError: The project must be on a paid plan. To upgrade, visit:\n\nhttps://shop.example/plan\n'
  assert.match(parse(text).occurrences[0]?.message ?? '', /paid plan/)
})

test('joins the rows of an error that Windows PowerShell wrapped when it was redirected', () => {
  const wide =
    "./gradlew : e: file:///C:/src/shop/composeApp/src/main/kotlin/App.kt:105:9 Unresolved refer\nence 'LocalTheme'.\n" +
    'At line:1 char:1\n+ ./gradlew build 2>&1 | tee a\n    + CategoryInfo          : NotSpecified: (e: file) [], RemoteException\n    + FullyQualifiedErrorId : NativeCommandError\n \n'
  const narrow =
    '\ufeffdotnet : Unhandled exception. \nSystem.InvalidOperationExcepti\non: The property of the theme \nis set.\nAt line:1 char:1\n+ dotnet run 2>&1 | tee a\n' +
    '    + CategoryInfo          : \nNotSpecified: (Unhandled\n    + FullyQualifiedErrorId : \nNativeCommandError\n \n   at Shop.Main()\n'
  assert.equal(parse(wide).occurrences[0]?.message, "Unresolved reference 'LocalTheme'.")
  const [told] = parse(narrow).occurrences
  assert.deepEqual([told?.type, told?.message], ['InvalidOperationException', 'The property of the theme is set.'])
})

test('the first error with a place in the source is the one to fix, also when no tool is known', () => {
  const web =
    "lib/cart.dart:116:7:\nError: Expected a class member, but got 'catch'.\nlib/cart.dart:438:27:\nError: Undefined name '_items'.\n"
  const analysis =
    "  error - Invalid constant value - lib\\add.dart:545:42 - invalid_constant\n  error - Undefined name 'context' - lib\\search.dart:118:18 - undefined_identifier\n"
  assert.match(parse(web).occurrences[0]?.message ?? '', /^Expected a class member/)
  assert.equal(parse(analysis).occurrences[0]?.code, 'dart:invalid_constant')
})

test('reads the output of a program behind the steps of Dagger', () => {
  const log =
    '102 : [13.3s] | go build\n102 : [13.4s] | go: go.mod requires go >= 1.23.0 (running go 1.22.12)\n102 : [13.4s] | make: *** [Makefile:95: build] Error 1\n'
  assert.equal(parse(log).occurrences[0]?.tool, 'go')
})

test('takes the reason from the field that a logger adds', () => {
  for (const line of [
    '2026-03-02T06:23:12Z\tERROR\tReconciler error\t{"controller": "task", "name": "nightly", "error": "no node matches"}',
    'ERR unable to parse packages error="no node matches" dry-run=false version=v2.53.3',
  ])
    assert.equal(parse(line).occurrences[0]?.message, 'no node matches')
})

test('the failed test comes before errors that other tests printed', () => {
  const stack = 'TypeError: fetch failed\n          at load (src/a.js:1:37)\n'
  const jest = 'FAIL ./b.test.js\n  ● adds\n\n    expect(received).toBe(expected)\n\nTest Suites: 1 failed, 2 total\n'
  const traceback = 'Traceback (most recent call last):\n  File "a.py", line 4, in a\nOSError: database is down\n'
  const panic = (name: string, message: string, end: string): string =>
    `test ${name} ... \nthread '${name}' panicked at r.rs:1:77:\n${message}\nnote: run with RUST_BACKTRACE=1\n${end}\n`
  for (const [log, message] of [
    [`PASS ./a.test.js\n      ${stack}\n${jest}`, 'expect(received).toBe(expected)'],
    [`  console.error\n    ${stack}\n${jest}`, 'expect(received).toBe(expected)'],
    [`a.py::test_a\n${traceback}PASSED [ 50%]\na.py::test_b FAILED\nE       AssertionError: 2 != 3\n`, '2 != 3'],
    [`a.py::test_a\n${traceback}FAILED [ 50%]\nE       AssertionError: 2 != 3\n`, 'database is down'],
    [panic('a', 'the tax is wrong', 'FAILED') + panic('b', 'index out of bounds', 'ok'), 'the tax is wrong'],
  ] as const)
    assert.equal(parse(log).occurrences[0]?.message, message, log)
})

test('a run has not passed if only some of its tests have', () => {
  for (const [passed, failed] of [
    ['Ran 2 tests in 0.001s', 'FAILED (errors=1)'],
    ['  2 passing (8ms)', '  1 failing'],
    ['ok  \tshop/cart\t0.002s', 'FAIL\tshop/tax\t0.003s'],
    ['test result: ok. 2 passed; 0 failed', 'test result: FAILED. 0 passed; 1 failed'],
    ['Tests:       2 passed, 2 total', 'Test Suites: 1 failed, 1 passed, 2 total'],
  ] as const)
    assert.deepEqual([isPassed([passed]), isPassed([passed, failed])], [true, false], failed)
})

test('only the messages of SQLite about a database are taken for its own', () => {
  assert.equal(parse('Error: database is locked').occurrences[0]?.tool, 'sqlite')
  assert.notEqual(parse('Error: database login rejected for shop').occurrences[0]?.tool, 'sqlite')
})

test('the failed hook of pre-commit is named, not a warning or the row above it', () => {
  const row = (name: string, result: string): string => name.padEnd(73, '.') + result
  const rows = [row('fix end of files', 'Passed'), row('Detect secrets', 'Passed'), row('black', 'Failed')]
  const text = ['[WARNING] Unstaged files detected.', ...rows, '- hook id: black'].join('\n')
  assert.equal(parse(text).occurrences[0]?.message, 'hook failed: black')
})
