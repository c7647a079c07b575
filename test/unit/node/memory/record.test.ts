import assert from 'node:assert/strict'
import { test } from 'node:test'
import { questionKey } from '../../../../src/node/memory/record.ts'

test('the key of a question ignores case, spacing and final punctuation', () => {
  assert.equal(questionKey('  Why...  NOT ?! '), 'why... not')
})
