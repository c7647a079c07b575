import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { asUtf8, decodeConsole, decodeText, isBinary } from '../../../src/common/index.ts'

const TEXT = "Error: Cannot find module 'größe'\r\n"
const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16()

test('text is read in UTF-8, and in UTF-16 with a byte-order mark; other text is refused with its line', () => {
  for (const bytes of [
    Buffer.from(TEXT),
    Buffer.from(`\u{feff}${TEXT}`),
    Buffer.from(`\u{feff}${TEXT}`, 'utf16le'),
    utf16be(`\u{feff}${TEXT}`),
  ])
    assert.deepEqual(decodeText(bytes), { ok: true, text: TEXT })
  assert.deepEqual(decodeText(Buffer.from('a\nb\ncafé', 'latin1')), { ok: false, line: 3 })
})

test('console text is read as Windows-1252 only if none of it is UTF-8', () => {
  assert.equal(decodeConsole(Buffer.from('Übersicht März €'.replace('€', '\u0080'), 'latin1')), 'Übersicht März €')
  assert.equal(decodeConsole(Buffer.from('größe ✗').subarray(0, -1)), 'größe \ufffd')
})

test('a UTF-16 stream becomes UTF-8, however it is cut', async () => {
  const bytes = Buffer.from(`\u{feff}${TEXT}`, 'utf16le')
  for (const at of [2, 7, 40]) {
    const pieces: Uint8Array[] = []
    const chunks = (async function* () {
      yield bytes.subarray(0, at)
      yield bytes.subarray(at)
    })()
    for await (const piece of asUtf8(chunks)) pieces.push(piece)
    assert.equal(Buffer.concat(pieces).toString(), TEXT)
  }
})

test('text in a wrong code page is not binary, and an archive is', () => {
  assert.equal(isBinary(`'npx' ${'\ufffd'.repeat(30)}\nMCP error -32000: Connection closed`), false)
  const archive = gzipSync(Array.from({ length: 500 }, (_, n) => n ** 3).join())
  assert.deepEqual([archive.toString(), decodeConsole(archive), ''].map(isBinary), [true, true, false])
})
