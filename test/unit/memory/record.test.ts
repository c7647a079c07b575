import assert from 'node:assert/strict'
import { test } from 'node:test'
import { questionKey } from '../../../src/memory/record.ts'

test('the key of a question ignores case, spacing and final punctuation', () => {
  assert.equal(questionKey('  Why...  NOT ?! '), 'why... not')
})

test('a long run of dots in a question takes linear time', () => {
  const question = `${'.'.repeat(60_000)}f`
  const before = process.cpuUsage()
  assert.equal(questionKey(question), question)
  assert.ok(process.cpuUsage(before).user < 500_000)
})
