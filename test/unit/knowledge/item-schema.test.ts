import assert from 'node:assert/strict'
import { test } from 'node:test'
import { z } from 'zod'
import { answerFields, inputFields, Solution, withSolutionTexts } from '../../../src/knowledge/index.ts'

const LONG = { action: 'a'.repeat(100_000) }

test('an input has the limits of the stored fields, and refuses a field that a stored item would keep', () => {
  const input = z.strictObject(inputFields(Solution.shape))
  const misspelt = { action: 'restart', avoid: [{ tried: 'waiting', wy: 'too slow' }] }
  assert.deepEqual(Solution.parse(misspelt), misspelt)
  assert.deepEqual(input.safeParse(misspelt).error?.issues[0]?.path, ['avoid', 0])
  assert.equal(input.safeParse(LONG).error?.issues[0]?.code, 'too_big')
})

test('an answer has the stored fields without their limits', () => {
  assert.deepEqual(z.object(answerFields(Solution.shape)).parse(LONG), LONG)
})

test('each text of a solution is rewritten by its kind; literal and unknown ones stay', () => {
  const kept = { patch: 'a', future: 'a' }
  const solution = { ...kept, action: 'a', verify: { run: 'a', expect: 'a' }, avoid: [{ tried: 'a' }] }
  assert.deepEqual(withSolutionTexts(solution, { prose: () => 'prose', shell: () => 'shell' }), {
    ...kept,
    action: 'prose',
    verify: { run: 'shell', expect: 'a' },
    avoid: [{ tried: 'prose' }],
  })
})
