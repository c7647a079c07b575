import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchWord } from '../../../src/cli/windows.ts'

test('an argument of a batch file stays one word, and runs no other command', () => {
  for (const [word, quoted] of [
    ['--save-dev', '--save-dev'],
    ['C:\\work\\', 'C:\\work\\'],
    ['', '""'],
    ['a=b,c', '"a=b,c"'],
    ['x" & del y', '"x"" & del y"'],
    ['C:\\my work\\', '"C:\\my work\\\\"'],
    ['a\\"b', '"a\\\\""b"'],
  ] as const)
    assert.equal(batchWord(word), quoted)
})
