import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FairShare } from '../../../../src/api/http/load.ts'
import * as fc from 'fast-check'

const enter = (share: FairShare, name: string, count: number): (() => void)[] =>
  Array.from({ length: count }, () => share.enter(name)).filter((leave) => leave !== undefined)
const take = (share: FairShare, name: string, count: number): number => enter(share, name, count).length

test('a single caller can use everything', () => {
  const share = new FairShare(10)
  assert.equal(take(share, 'a', 100), 10)
})

test('a new caller gets its share, even if another uses all', () => {
  const share = new FairShare(10)
  const first = enter(share, 'a', 100)
  assert.equal(take(share, 'b', 100), 5)
  assert.equal(take(share, 'c', 100), 3)
  // The first one gets nothing more until it has less than its share.
  for (const leave of first.splice(0, 8)) leave()
  assert.equal(share.total, 10)
  assert.equal(take(share, 'a', 100), 1)
})

test('a smaller limit interrupts nothing, and admits every caller once', () => {
  const share = new FairShare(100)
  take(share, 'a', 50)
  share.bound = 0
  assert.deepEqual([share.bound, take(share, 'a', 1), take(share, 'b', 2)], [1, 0, 1])
  share.bound = 1_000
  assert.equal(share.bound, 100)
})

test('never more than twice the limit, and never less than the fair share', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.integer({ min: 0, max: 30 }), fc.boolean()), { maxLength: 400 }), (steps) => {
      const share = new FairShare(8)
      const open = new Map<number, (() => void)[]>()
      for (const [name, enters] of steps) {
        const own = open.get(name) ?? []
        const has = own.length
        if (enters) {
          const names = [...open.values()].filter(({ length }) => length > 0).length + (has === 0 ? 1 : 0)
          const total = share.total
          const got = share.enter(String(name))
          assert.ok(got || total >= 8)
          assert.ok(got || has >= Math.max(1, Math.floor(8 / names)) || total >= 16)
          if (got) open.set(name, [...own, got])
        } else own.pop()?.()
        assert.equal(
          share.total,
          [...open.values()].reduce((sum, { length }) => sum + length, 0),
        )
        assert.ok(share.total <= 16)
      }
    }),
  )
})

test('a name has a limited number of open calls', () => {
  const share = new FairShare(Infinity, 2)
  assert.deepEqual([take(share, 'a', 3), take(share, 'b', 1)], [2, 1])
})
