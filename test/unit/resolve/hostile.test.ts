import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { parse } from '../../../src/resolve/parse.ts'
import { understand } from '../../../src/resolve/understand.ts'

test('never throws on binary data', async () => {
  const decoder = new TextDecoder()
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 4000 }), (bytes) => {
      parse(decoder.decode(bytes))
      understand({ text: Buffer.from(bytes).toString('latin1') })
      understand({ text: Buffer.from(bytes).toString('utf16le') })
    }),
    { numRuns: 200 },
  )
})

test('handles names such as `constructor`', () => {
  for (const name of ['constructor', 'toString', '__proto__', 'hasOwnProperty', 'valueOf']) {
    const text = `${name}: error: no such file\n    at ${name} (${name}.js:1:1)\nError [${name}]: ${name}`
    assert.ok(understand({ text, command: `${name} --version` }), name)
    const report = { tool: name, type: name, code: name, language: name, message: `${name} is not a function` }
    assert.equal(understand({ report }).primary?.message, `${name} is not a function`, name)
  }
})
