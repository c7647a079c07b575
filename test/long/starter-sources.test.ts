import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../src/resolve/index.ts'
import { starterOf } from '../../src/starter/index.ts'
import { starter } from '../support/built-in.ts'

test('a node that runs from the sources makes the same fixes', () => {
  const loaded = starterOf(assert.fail)()
  const problem = understand({ text: "ModuleNotFoundError: No module named 'distutils'" })
  assert.deepEqual(loaded?.answer(problem, 3), starter.answer(problem, 3))
})
