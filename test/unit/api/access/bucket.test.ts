import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { HandClock } from '../../../support/gateway.ts'
import { Limiter, type RatePolicy } from '../../../../src/common/index.ts'

const POLICY: RatePolicy = { quota: 60, windowMs: 60_000 }
const limiterOf = (policy: RatePolicy): { readonly clock: HandClock; readonly limiter: Limiter } => {
  const clock = new HandClock()
  return { clock, limiter: new Limiter(policy, clock) }
}

test('a full bucket gives its quota at once, then one per step', () => {
  const { clock, limiter } = limiterOf(POLICY)
  for (let n = 60; n > 0; n--) {
    const { ok, remaining } = limiter.take('a')
    assert.deepEqual([ok, remaining], [true, n - 1])
  }
  assert.deepEqual(limiter.take('a'), { ok: false, remaining: 0, waitMs: 1_000 })
  clock.pass(999)
  assert.equal(limiter.take('a').ok, false)
  clock.pass(1)
  assert.equal(limiter.take('a').ok, true)
  clock.pass(600_000)
  assert.equal(limiter.take('a').remaining, 59)
})

const policies = fc.record({ quota: fc.integer({ min: 1, max: 50 }), windowMs: fc.integer({ min: 1, max: 100_000 }) })
const steps = fc.array(fc.integer({ min: 0, max: 20_000 }), { maxLength: 200 })

test('no period allows more than a full bucket and the refilled tokens', async () => {
  await fc.assert(
    fc.property(policies, steps, (policy, waits) => {
      const { clock, limiter } = limiterOf(policy)
      const given: number[] = []
      for (const wait of waits) {
        clock.pass(wait)
        const { ok, remaining } = limiter.take('a')
        assert.ok(remaining >= 0 && remaining < policy.quota)
        if (ok) given.push(clock.time)
      }
      for (const [first, from] of given.entries()) {
        const until = given.at(-1) ?? from
        const most = policy.quota + ((until - from) * policy.quota) / policy.windowMs
        assert.ok(given.length - first <= most + 1e-3)
      }
    }),
  )
})

test('after the reported wait there is a token, a moment before there is none', async () => {
  await fc.assert(
    fc.property(policies, fc.integer({ min: 0, max: 100 }), (policy, calls) => {
      const { clock, limiter } = limiterOf(policy)
      for (let n = 0; n < calls + policy.quota; n++) limiter.take('a')
      const { ok, waitMs } = limiter.take('a')
      assert.equal(ok, false)
      clock.pass(Math.max(0, waitMs - 1.01))
      assert.equal(limiter.take('a').ok, false)
      clock.pass(1.02)
      assert.equal(limiter.take('a').ok, true)
    }),
  )
})

test('a clock that was set back locks nobody out', () => {
  const { clock, limiter } = limiterOf({ quota: 1, windowMs: 60_000 })
  assert.equal(limiter.take('a').ok, true)
  assert.equal(limiter.take('a').ok, false)
  clock.pass(-3_600_000)
  assert.equal(limiter.take('a').ok, true)
})

test('each name has its own bucket, and the newest names are remembered', () => {
  const { limiter } = limiterOf({ quota: 1, windowMs: 60_000 })
  assert.equal(limiter.take('a').ok, true)
  assert.equal(limiter.take('a').ok, false)
  assert.equal(limiter.take('b').ok, true)
  for (let n = 0; n < 30_000; n++) limiter.take(`address ${n}`)
  assert.equal(limiter.take('address 29999').ok, false)
  assert.equal(limiter.take('a').ok, true)
})
