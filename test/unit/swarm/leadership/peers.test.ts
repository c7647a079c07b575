import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Peers } from '../../../../src/swarm/leadership/peers.ts'
import { nodeId } from '../../../../src/common/index.ts'

test('only the latest dead peers are remembered', () => {
  const peers = new Peers()
  for (let at = 0; at <= 2_000; at++) peers.refused(nodeId(`ci-${at}`))
  assert.ok(!peers.wasRefused(nodeId('ci-0')))
  assert.ok(peers.wasRefused(nodeId('ci-2000')))
})
