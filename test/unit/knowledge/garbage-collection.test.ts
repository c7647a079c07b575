import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, ok, originId } from '../../../src/common/index.ts'
import { GarbageCollection, GcWatermarkJob } from '../../../src/knowledge/garbage-collection.ts'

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

test('a node that was away drops everything without a pause between the steps', () => {
  const gc = new GarbageCollection([])
  const origin = originId(nodeId('b'), '00000001')
  const peers = {
    collected: () => [nodeId('b')],
    goneOf: () => new Map([[origin, [[1, 600]] as const]]),
    leftovers: () => null,
  }
  gc.set({ stamp: 100, sum: 'theirs' })
  gc.summed(ok('mine'))
  const drop = [{ do: 'drop', numbers: [[origin, [[1, 600]]]], until: 100 }]
  assert.deepEqual(Array.from({ length: 50 }, () => gc.tick(peers)).flat(), drop)
  assert.deepEqual(gc.collected(step(true)), { how: 'reported', effects: drop })
  assert.equal(gc.collected(step(false)).how, 'reported')
  assert.equal(gc.agreed, 100)
})

test('items of several nodes keep their versions, except under a stored watermark without that rule', () => {
  const [a, job] = [nodeId('a'), new GcWatermarkJob()]
  const view = { now: 2, keepMs: 1, members: [a], connected: () => true, current: null }
  job.tick(view)
  job.tick(view)
  const [agreed] = job.answered(a, { kind: 'cut-sum', id: 1, until: 1024, sum: 'same' })
  assert.ok(agreed?.do === 'agree')
  const calls = [agreed.mark, { stamp: 1024, sum: 'same' }].flatMap((mark) => {
    const gc = new GarbageCollection([])
    gc.set(mark)
    return gc.summed(ok('same'))
  })
  assert.deepEqual(calls, [
    { do: 'collect', until: 1024, keepsContested: true },
    { do: 'collect', until: 1024 },
  ])
})

test('the job names no absent member once a merge has brought a later watermark', () => {
  const job = new GcWatermarkJob()
  const whyAt = (stamp: number): string | null => {
    const view = { now: 9_000, keepMs: 1_000, members: [nodeId('b')], connected: () => false }
    for (let second = 0; second < 2; second++) job.tick({ ...view, current: { stamp, sum: '' } })
    return job.why
  }
  assert.deepEqual([whyAt(0), whyAt(Number.MAX_SAFE_INTEGER)], ['1 of 1 members are away', null])
})
