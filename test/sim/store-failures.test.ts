import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, nodeId, originId } from '../../src/common/index.ts'
import { signAll } from '../../src/knowledge/signatures.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'
import { EPOCH_MS, simIdentity } from '../../src/swarm/simulation/sim-node.ts'

/* A store that fails for a while, and then works again. */

test('an idle node stops being degraded when its store works again', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(50)
  world.node('b').storeFailure = 1
  world.share('a', { error: 'Error: the ledger is sealed', action: 'unseal it' })
  assert.equal(world.run(10).crash('a').run(200).status('b').stage, 'degraded')
  world.failStores(0).runUntil(() => world.status('b').stage !== 'degraded', { ticksMax: 60 })
})

test('an item with a newly recognised secret is redacted when the store works again', () => {
  const [a, secret] = [nodeId('a'), `npm_${'a1B2'.repeat(9)}`]
  const provenance = { node: 'a', source: 'cli', at: 0 }
  const body = JSON.stringify({ v: 1, kind: 'fix', title: 'x', solution: { action: `use ${secret}` }, provenance })
  const [item, origin] = [itemId('k_aaaaaaaaaaaaaaaa'), originId(a, '00000001')]
  const old = { v: 1, item, origin, seq: 1, hlc: EPOCH_MS * 1024, priority: 50, deleted: false, body } as const
  const world = simulate({ seed: 1, nodes: 2, disk: (node) => (node === a ? signAll([old], simIdentity(a)) : []) })
  while (!world.transcript.some((line) => line.includes('recognise as a secret')))
    assert.ok(world.timeline.step(10_000))
  world.failStores(1).run(200).failStores(0)
  world.runUntil(() => world.status('b').items === 1, { ticksMax: 100 })
  assert.ok(!JSON.stringify(world.node('b').disk.rows).includes(secret))
})
