import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { jsonLines, objectLines } from '../../../src/cli/line-files.ts'

async function through(bytes: Buffer): Promise<string> {
  const pieces: Uint8Array[] = []
  const chunks = (async function* () {
    for (let at = 0; at < bytes.length; at += 7) yield bytes.subarray(at, at + 7)
  })()
  for await (const piece of jsonLines(chunks)) pieces.push(piece)
  return Buffer.concat(pieces).toString()
}

const valuesIn = (lines: string): readonly unknown[] =>
  lines.split('\n').flatMap((line) => (line.trim() === '' ? [] : [JSON.parse(line)]))

const ITEMS = [{ text: 'a "b" }] {' }, { tags: ['x', 'ü'], deep: { n: [1, 2] } }]

test('a compressed file is refused as one', async () => {
  await assert.rejects(through(gzipSync(JSON.stringify(ITEMS))), /the file is compressed/)
})

test('one object per line, an array, and indented objects are the same input, in every encoding', async () => {
  const forms = [
    ITEMS.map((item) => JSON.stringify(item)).join('\n'),
    JSON.stringify(ITEMS),
    JSON.stringify(ITEMS, null, 2),
    ITEMS.map((item) => JSON.stringify(item, null, '\t')).join('\r\n'),
  ]
  for (const form of forms)
    for (const bytes of [Buffer.from(`\u{feff}${form}\n`), Buffer.from(`\u{feff}${form}`, 'utf16le')]) {
      const lines = await through(bytes)
      assert.deepEqual(valuesIn(lines.replace('\u{feff}', '')), ITEMS, form)
    }
})

test('a value has the number of its first line', () => {
  assert.equal(objectLines('[\n  {\n    "a": 1\n  },\n  {"b": 2}\n]'), '\n{     "a": 1   }\n\n\n{"b": 2}')
})

test('other text is passed on, so that the node names the line', async () => {
  for (const text of ['{"a": 1,\n{"b": 2}\n', 'no json\n{"b": 2}\n', '[{"a": 1}\n', '{"a": 1}{\n'])
    assert.equal(await through(Buffer.from(text)), text)
})
