import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { type ItemId, itemId, type OriginId } from '../../../../src/common/index.ts'
import { Claims, type AuthorClaim } from '../../../../src/knowledge/trust/claims.ts'

const items = ['a', 'b', 'c', 'd'].map((letter) => itemId(`k_${letter.repeat(16)}`))
const stamp = fc.maxSafeNat()
const writing = fc.record(
  {
    origin: fc.constantFrom('one.00000001' as OriginId, 'two.00000002' as OriginId),
    seq: stamp,
    hlc: stamp,
    first: stamp,
    priority: fc.nat(2),
    deleted: fc.boolean(),
    name: fc.constantFrom('', 'laptop', 'true laptop'),
    derived: fc.subarray(items, { maxLength: 1 }),
  },
  { noNullPrototype: true },
)
const change = fc.tuple(fc.constantFrom(...items), fc.array(writing, { minLength: 1, maxLength: 2 }))

test('claims are read as they were set, whether kept as a row or as a list', async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 30, size: 'max' }), (changes) => {
      const claims = new Claims()
      const expected = new Map<ItemId, readonly AuthorClaim[]>()
      for (const [item, fields] of changes) {
        const writings = fields.map((one) => ({ ...one, item }))
        claims.set(item, writings)
        expected.set(item, writings)
        for (const one of items) assert.deepEqual(claims.get(one), expected.get(one) ?? [])
      }
      assert.deepEqual([...claims.writtenOrDerived(() => true)], [...expected.keys()])
    }),
    { seed: 1 },
  )
})
