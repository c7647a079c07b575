import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { fuse } from '../../../../src/swarm/router/index.ts'
import { readQuestion } from '../../../../src/swarm/router/messages.ts'
import { finding, node, RouterWorld } from '../../../support/router-world.ts'

test('an item that several nodes found is listed once, with the highest confidence and all finders', () => {
  const parts = [
    { node: node(0), ms: 1, found: [finding(1, 0.6), finding(2, 0.5)] },
    { node: node(1), ms: 1, found: [finding(2, 0.7), finding(3, 0.4)] },
  ]
  const fused = fuse(parts)
  assert.deepEqual(
    fused.map(({ confidence, item }) => [item, confidence]),
    [
      ['k_2', 0.7],
      ['k_1', 0.6],
      ['k_3', 0.4],
    ],
  )
})

test('a single list stays unchanged, and the order of the parts does not matter', async () => {
  const findings = fc.uniqueArray(fc.integer({ min: 1, max: 30 }), { maxLength: 10 })
  await fc.assert(
    fc.property(fc.array(findings, { minLength: 1, maxLength: 4 }), (lists) => {
      const parts = lists.map((list, at) => ({
        node: node(at),
        ms: 1,
        found: list.map((n) => finding(n, 0.9)),
      }))
      const items = (all: typeof parts) => fuse(all).map(({ item }) => item)
      assert.deepEqual(items(parts), items(parts.toReversed()))
      assert.deepEqual(
        items(parts.slice(0, 1)),
        parts[0]?.found.map(({ item }) => item),
      )
      assert.equal(new Set(items(parts)).size, items(parts).length)
    }),
  )
})

test('a peer gets no more questions per second than its rate limiter accepts', () => {
  const world = new RouterWorld({ nodes: [{}] })
  const ask = (count: number): void => {
    for (let n = 0; n < count; n++) {
      world.ask()
      if (world.open.length > 0) world.answer(node(0))
    }
  }
  ask(2_000)
  assert.equal(world.sends, 1_500)
  world.now += 1_000
  ask(1)
  assert.equal(world.sends, 1_501)
})

test('a question of another node is validated: any bytes are read or refused', async () => {
  assert.equal(readQuestion('error', { text: 'x', extra: 1 }).ok, true)
  assert.equal(readQuestion('error', { text: 5 }).ok, false)
  assert.equal(readQuestion('error', { report: { message: 'm', cause: { message: 7 } } }).ok, false)
  assert.equal(readQuestion('guide', { goal: 'g', stack: ['react'] }).ok, true)
  assert.equal(readQuestion('guide', {}).ok, false)
  assert.equal(readQuestion('shell', { run: 'x' }).ok, false)
  await fc.assert(
    fc.property(fc.string(), fc.anything(), (about, input) => typeof readQuestion(about, input).ok === 'boolean'),
  )
})
