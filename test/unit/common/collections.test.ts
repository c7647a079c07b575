import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { BoundedMap, releaseMemory, remembering } from '../../../src/common/index.ts'

test('a bounded map holds the entries that were set last, whatever was deleted in between', async () => {
  const step = fc.tuple(fc.constantFrom('set', 'set', 'set', 'set', 'set', 'delete', 'clear'), fc.nat(12))
  const property = fc.property(
    fc.integer({ min: 1, max: 5 }),
    fc.array(step, { minLength: 40, maxLength: 200 }),
    (max, steps) => {
      const map = new BoundedMap<number, true>(max)
      let keys: number[] = []
      for (const [action, key] of steps) {
        const others = keys.filter((one) => one !== key)
        if (action === 'clear') map.clear()
        else map[action](key, true)
        keys = { set: [...others, key].slice(-max), delete: others, clear: [] }[action]
        assert.deepEqual([...map.keys()], keys)
      }
    },
  )
  await fc.assert(property, { seed: 1, numRuns: 100 })
})

test('a bounded map keeps its limit when it inserts a missing entry', () => {
  const map = new BoundedMap<string, number>(2)
  const values = [map.getOrInsert('a', 1), map.getOrInsert('a', 2), map.getOrInsertComputed('b', () => 3)]
  assert.deepEqual([...values, map.getOrInsert('c', 4)], [1, 1, 3, 4])
  assert.deepEqual([...map.keys()], ['b', 'c'])
})

test('results are remembered for at least `entriesMax` texts, and at most for twice as many', () => {
  const made: string[] = []
  const limits = { charsMax: 10, entriesMax: 2, totalMax: 1_000 }
  const remembered = remembering((text) => [made.push(text)], limits)
  for (const text of 'abcbdefa') remembered(text)
  assert.equal(made.join(''), 'abcdefa')
})

test('releaseMemory empties both generations of a cache', () => {
  const made: string[] = []
  const remembered = remembering((text) => [made.push(text)], { charsMax: 10, entriesMax: 2, totalMax: 100 })
  for (const text of 'abc') remembered(text)
  releaseMemory()
  for (const text of 'acac') remembered(text)
  assert.equal(made.join(''), 'abcac')
})
