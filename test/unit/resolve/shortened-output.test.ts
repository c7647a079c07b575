import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shortenedOutput, understand } from '../../../src/resolve/index.ts'

test('an error far above the end is kept without secrets, even if an earlier line quotes its message', () => {
  const filler = 'Copying a file to the cache\n'.repeat(200)
  const message = 'the schema has no table of orders'
  for (const first of ['', `Checking whether ${message}\n`]) {
    const text = `${first}${filler}password=a1b2c3d4\nTypeError: ${message}\n    at run (/app/a.js:1:1)\n${filler}`
    const short = shortenedOutput(text, message, 2_000)
    assert.equal(understand({ text: short }).primary?.message, message)
    assert.match(short, /password=<secret>/)
  }
})
