import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failedTestOf, shortenedOutput, understand } from '../../../src/resolve/index.ts'

test('an error far above the end is kept without secrets, even if an earlier line quotes its message', () => {
  const filler = 'Copying a file to the cache\n'.repeat(200)
  const message = 'the schema has no table of orders'
  for (const first of ['', `Checking whether ${message}\n`]) {
    const text = `${first}${filler}password=a1b2c3d4\nTypeError: ${message}\n    at run (/app/a.js:1:1)\n${filler}`
    const short = shortenedOutput(text, understand({ text }), 2_000)
    assert.equal(understand({ text: short }).primary?.message, message)
    assert.match(short, /password=<secret>/)
  }
})

test("two rows of equal length in Terraform's box are not joined when they are read again", () => {
  const text = `╷
│ Error: Invalid count argument
│
│   on main.tf line 3, in resource "shop_till" "north":
│
│ The "count" value depends on resource attributes that cannot be determined
│ until apply, so Terraform cannot predict how many of the instances will be
│ created.
╵
${'Copying a file to the cache\n'.repeat(200)}`
  const message = understand({ text }).primary?.message ?? ''
  assert.equal(understand({ text: shortenedOutput(text, understand({ text }), 2_000) }).primary?.message, message)
})

test('the error of a long run stays that of its test, although the last test fails with the same message', () => {
  const failure = (name: string): string => `--- FAIL: ${name} (0.00s)\n    cart_test.go:5: got 3, want 4\n`
  const text = `${failure('TestAdds')}${'Copying a file to the cache\n'.repeat(200)}${failure('TestFills')}`
  const test = failedTestOf(understand({ text }))
  assert.notEqual(test, failedTestOf(understand({ text: text.slice(-2_000) })))
  assert.equal(failedTestOf(understand({ text: shortenedOutput(text, understand({ text }), 2_000) })), test)
})

test('a secret that is named far above an error is removed from the lines around it', () => {
  const filler = 'Copying a file to the cache\n'.repeat(2_000)
  for (const naming of ['password=Xk39fQ2vLm', 'Using postgres://shop:Xk39fQ2vLm@db/shop']) {
    const text = `${naming}\n${filler}Trying Xk39fQ2vLm\nTypeError: the schema has no table\n    at run (/app/a.js:1:1)\n${filler}`
    assert.match(shortenedOutput(text, understand({ text }), 2_000), /Trying <secret>/)
  }
})
