import assert from 'node:assert/strict'
import { test } from 'node:test'
import { selected } from '../../../src/cli/verbs/learn.ts'

test('an answer to learn selects fixes, and an unclear one is not taken for none', () => {
  const results = ['All', '1, 3', '', 'no', '1-2', 'all but 2'].map((answer) =>
    selected(['a', 'b', 'c'], answer)?.join(''),
  )
  assert.deepEqual(results, ['abc', 'ac', '', '', undefined, undefined])
})
