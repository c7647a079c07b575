import assert from 'node:assert/strict'
import { test } from 'node:test'
import { resolveAlone } from '../../src/answer/items/index.ts'
import { lazyStarter } from '../../src/answer/starter/index.ts'
import { answerTo } from '../support/built-in.ts'

test('a node that runs from the sources makes the same fixes', () => {
  const text = "ModuleNotFoundError: No module named 'distutils'"
  assert.deepEqual(resolveAlone({ builtIn: lazyStarter(assert.fail) }, { text }), answerTo(text))
})
