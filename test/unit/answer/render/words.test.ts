import assert from 'node:assert/strict'
import { test } from 'node:test'
import { otherDifferences } from '../../../../src/answer/render/words.ts'

test('a built-in fix is not compared with values that its reader never sees', () => {
  const differs = ['path in.csv instead of data.txt', 'version 3 instead of 2', 'name size instead of usr']
  const fix = { title: 'A file is missing', solution: { action: 'Create data.txt.' }, differs }
  assert.deepEqual(otherDifferences({ ...fix, starter: true } as never), differs.slice(0, 2))
  assert.deepEqual(otherDifferences(fix as never), differs)
})
