import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { jobsIn, readTests } from '../../../src/resolve/index.ts'

const outputOf = (name: string): string =>
  readFileSync(new URL(`../../fixtures/runners/${name}.txt`, import.meta.url), 'utf8')
const namesIn = (output: string): string[] => readTests(output, '/home/dev/shop').failed.map(({ name }) => name)

for (const [file, count, name, message, notLoaded, isWhole] of [
  ['vitest', 5, 'vt/cart.test.mjs > cart > owner > has a name', /undefined/, ['vt/broken.test.mjs'], false],
  ['jest', 5, 'jt/mail.test.js > mail > has a name', /welcome/, ['jt/broken.test.js'], false],
  ['node-test', 5, 'nt/cart.test.js > cart > owner > has a name', /undefined/, ['nt/broken.test.js'], false],
  ['node-test-tap', 5, 'nt/mail.test.js > mail > has a name', /welcome/, ['nt/broken.test.js'], false],
  ['mocha', 5, 'cart > owner > has a name', /undefined/, [], true],
  ['playwright', 5, '[api] > pw/mail.spec.js > mail > sends in time', /timeout of 200ms/, [], true],
  ['pytest-q', 5, 'tests/test_cart.py::test_taxes[ten - rounded]', /1 == 2/, [], true],
  ['go-v', 5, 'example.com/shop > TestTaxes/of_10', /tax = 1/, [], false],
  ['cargo-no-fail-fast', 5, 'tests/mail.rs > has_a_name', /welcome/, [], true],
  ['maven-rerun', 4, 'shop.MailTest.hasAName', /welcome/, [], true],
] as const)
  test(`the failed tests of ${file} are read, each with its own error`, () => {
    const report = readTests(outputOf(file), '/home/dev/shop')
    assert.equal(report.failed.filter(({ isRetried }) => !isRetried).length, count)
    assert.match(report.failed.find((one) => one.name === name)?.message ?? '', message)
    assert.deepEqual([report.notLoaded, report.isWhole], [notLoaded, isWhole])
  })

test('a test that passed on a retry is marked', () => {
  for (const file of ['playwright', 'maven-rerun'])
    assert.match(
      readTests(outputOf(file))
        .failed.flatMap(({ isRetried, name }) => (isRetried ? name : []))
        .join('\n'),
      /^.*(?:passes on retry|passesOnRetry)$/,
    )
})

test('an output that has lost a failure, or its summary, is not whole', () => {
  const lines = outputOf('mocha').split('\n')
  const third = lines.findLastIndex((line) => line.startsWith('  3) '))
  for (const part of [lines.slice(0, third), lines.slice(third)])
    assert.equal(readTests(part.join('\n')).isWhole, false)
})

test('Bun prints an error above its test, and repeats the names', () => {
  const { failed, isWhole } = readTests(
    'src/a.test.ts:\n(pass) a > runs [1.00ms]\n3 | sum()\nerror: no sum\n(fail) a > sums [0.20ms]\n\n1 tests failed:\n(fail) a > sums [0.20ms]\n\n 1 pass\n 1 fail\n',
  )
  assert.deepEqual(
    [failed.map(({ message, name }) => [name, message]), isWhole],
    [[['src/a.test.ts > a > sums', 'error: no sum']], true],
  )
})

test('nextest names a test once, although its output has the lines of Cargo', () => {
  const failure = '        FAIL [   0.004s] (2/2) shop cart::sums\n'
  const own = "test cart::sums ... FAILED\n    thread 'cart::sums' panicked at src/lib.rs:8:5:\n    no sum\n"
  const { failed, isWhole } = readTests(
    `${failure}${own}     Summary [   0.005s] 2 tests run: 1 passed, 1 failed\n${failure}`,
  )
  assert.deepEqual(
    [failed.map(({ message, name }) => [name, message]), isWhole],
    [[['shop > cart::sums', 'no sum']], true],
  )
})

test('an error keeps its hash in another folder and line, but not with another value', () => {
  const errorOf = (folder: string, line: number, value: number) =>
    readTests(
      ` FAIL  a.test.ts > sums\nError: ${folder}/cart.ts:${line} gave ${value} after ${line}ms\n ❯ a.test.ts:${line}:1\n`,
    ).failed[0]?.error
  assert.equal(errorOf('/home/a/shop', 3, 1), errorOf('/builds/shop', 40, 1))
  assert.notEqual(errorOf('/home/a/shop', 3, 1), errorOf('/home/a/shop', 3, 2))
})

test('a diagnostic is known without its line, and one more of it is another error', () => {
  const read = (...lines: number[]) =>
    readTests(lines.map((line) => `src/a.ts(${line},1): error TS2304: Cannot find name 'x'.`).join('\n')).failed[0]
  assert.deepEqual(read(1), read(9))
  assert.equal(read(1)?.id, read(1, 2)?.id)
  assert.notEqual(read(1)?.error, read(1, 2)?.error)
})

test('a JUnit report is read', () => {
  const report = `<?xml version="1.0"?><testsuite><testcase classname="Cart" name="is empty"/>
    <testcase classname="Cart" name="a &lt; b"><failure message="no sum"/></testcase></testsuite>`
  assert.deepEqual([namesIn(report), readTests(report).ran], [['Cart > a < b'], 2])
})

test('the log of a build is split into its jobs, whose tests are read behind the prefixes', () => {
  const job = (name: string, text: string) =>
    text.replaceAll(/^/gm, `${name}\tRun tests\t2027-01-09T21:41:04.0000000Z `)
  const jobs = jobsIn(`${job('unit (22)', outputOf('mocha'))}\n${job('lint', 'done')}`)
  assert.deepEqual([...jobs.keys()], ['unit (22)', 'lint'])
  assert.deepEqual(namesIn(jobs.get('unit (22)') ?? ''), namesIn(outputOf('mocha')))
})
