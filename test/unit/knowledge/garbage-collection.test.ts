import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ok } from '../../../src/common/index.ts'
import { GarbageCollection } from '../../../src/knowledge/garbage-collection.ts'

const step = (more: boolean) => ok({ removed: [], more, items: 0, conflicts: 0 })

test('a watermark that arrives during a collection is checked and collected after it', () => {
  const gc = new GarbageCollection([])
  gc.set({ stamp: 100, sum: 'first' })
  assert.deepEqual(gc.summed(ok('first')), [{ do: 'collect', until: 100 }])
  assert.deepEqual(gc.set({ stamp: 200, sum: 'second' }), [])
  assert.deepEqual(gc.collected(step(true)).effects, [{ do: 'collect', until: 100 }])
  assert.deepEqual(gc.collected(step(false)).effects.at(-1), { do: 'sum', until: 200, to: null })
  assert.equal(gc.agreed, 100)
  assert.deepEqual(gc.summed(ok('second')), [{ do: 'collect', until: 200 }])
  gc.collected(step(false))
  assert.equal(gc.agreed, 200)
})

test('a sum is compared with the watermark that it was computed for', () => {
  const gc = new GarbageCollection([])
  gc.set({ stamp: 100, sum: 'first' })
  gc.set({ stamp: 200, sum: 'second' })
  assert.deepEqual(gc.summed(ok('first')), [{ do: 'collect', until: 100 }])
})
