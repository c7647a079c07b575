import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SwarmError } from '../../../../src/common/index.ts'
import { Traffic, withinMs } from '../../../../src/node/reports/traffic.ts'
import { localTable } from '../../../support/local.ts'

const START = Date.parse('2026-12-22T10:00:30Z')

test('requests are counted by minute, kind and result', () => {
  let now = START
  const traffic = new Traffic({ now: () => now })
  traffic.count('resolve', 3, { fixes: [{ band: 'known' }] })
  traffic.count('resolve', 3, { fixes: [{ band: 'similar' }] })
  traffic.count('resolve', 40, undefined)
  now += 60_000
  traffic.count('guide', 7, { guide: { band: 'known' } })
  traffic.count('guide', 7, { guide: { band: 'similar' } })
  traffic.count('guide', 7, { guide: null })

  const [before, then, last] = traffic.steps(3, 1)
  assert.deepEqual([before?.kinds.resolve.asked, before?.kinds.guide.asked], [0, 0])
  const { asked, failed, known } = then?.kinds.resolve ?? {}
  assert.deepEqual([asked, known, failed], [3, 1, 1])
  assert.deepEqual([last?.kinds.guide.asked, last?.kinds.guide.known], [3, 1])
  assert.equal(new Date(then?.at ?? 0).toISOString(), '2026-12-22T10:00:00.000Z')
  assert.equal(traffic.total.resolve.asked, 3)
})

test('minutes are combined into steps, and forgotten after a day', () => {
  let now = START
  const traffic = new Traffic({ now: () => now })
  for (let minute = 0; minute < 2_000; minute++) {
    traffic.count('share', 1, {})
    now += 60_000
  }
  const steps = traffic.steps(1_440, 5)
  assert.equal(steps.length, 288)
  assert.equal(steps[100]?.kinds.share.asked, 5)
  assert.ok(traffic.steps(3_000, 1).reduce((sum, { kinds }) => sum + kinds.share.asked, 0) <= 1_440)
})

test('percentiles come from duration classes', () => {
  const traffic = new Traffic({ now: () => START })
  for (const ms of [3, 3, 3, 3, 3, 3, 3, 3, 3, 800]) traffic.count('resolve', ms, {})
  assert.deepEqual([withinMs(traffic.total.resolve, 0.5), withinMs(traffic.total.resolve, 0.95)], [5, 1_000])
  assert.equal(withinMs(traffic.total.guide, 0.5), null)
})

test('counting does not change answers', async () => {
  const traffic = new Traffic({ now: () => START })
  assert.deepEqual(await traffic.counted('resolve', async () => ({ fixes: [] })), { fixes: [] })
  await assert.rejects(
    traffic.counted('get', () => Promise.reject(new Error('no'))),
    /no/,
  )
  assert.deepEqual([traffic.total.resolve.asked, traffic.total.other.failed], [1, 1])
})

test('the last 100 requests are listed with result and nodes, newest first and without text', async () => {
  const traffic = new Traffic({ now: () => START })
  const problem = { tool: 'npm', type: null, code: 'ERESOLVE', message: 'secret' }
  const nodes = [{ id: 'b', name: 'beta', found: 1, ms: 12 }]
  traffic.count('resolve', 20.4, { fixes: [{ band: 'similar', title: 'secret' }], problem, nodes })
  await assert.rejects(traffic.counted('outcome', () => Promise.reject(new SwarmError('SWARM_NOT_FOUND', 'secret'))))
  traffic.count('other', 1, {})

  const [failed, found, ...more] = traffic.recent
  assert.deepEqual(
    [failed?.kind, failed?.result, failed?.code, more.length],
    ['outcome', 'failed', 'SWARM_NOT_FOUND', 0],
  )
  const about = { tool: 'npm', code: 'ERESOLVE' }
  assert.deepEqual(found, { at: START, kind: 'resolve', ms: 20, result: 'possible', ...about, nodes })
  for (let n = 0; n < 100; n++) traffic.count('guide', n, { guide: null })
  assert.deepEqual([traffic.recent.length, traffic.recent[0]?.ms, traffic.recent[99]?.ms], [100, 99, 0])
})

test('counts survive a restart, without the text of questions and without polling', () => {
  const table = localTable('traffic')
  const before = new Traffic({ now: () => START }, table)
  before.count('resolve', 290, { verdict: 'known' }, undefined, {
    by: 'owner',
    text: 'password=hunter2hunter2 fails',
  })
  before.count('other', 1, {})
  assert.doesNotMatch(before.recent[0]?.asker?.().text ?? 'hunter2', /hunter2/)
  assert.doesNotMatch(table.all().join(), /fails|owner|other/)
  const after = new Traffic({ now: () => START + 60_000 }, table)
  assert.deepEqual(after.steps(2, 1)[0], before.steps(1, 1)[0])
  assert.partialDeepStrictEqual(after.steps(2, 1)[0]?.kinds, { resolve: { asked: 1, known: 1 }, other: { asked: 0 } })
})

test('a percentile above the last bucket is not lowered by fast requests', () => {
  const traffic = new Traffic({ now: () => START })
  for (const ms of [3, 3, 3, 3, 3, 3, 3, 3, 3, 6_000]) traffic.count('resolve', ms, {})
  assert.equal(withinMs(traffic.total.resolve, 0.95), 5_001)
})
