import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { generateNodeKey } from '../../src/swarm/network/index.ts'
import { sendJoinRequest } from '../../src/swarm/network/libp2p/index.ts'
import { addressOf, member, quiet } from '../support/swarm.ts'
import { TestSwarm } from '../support/test-swarm.ts'

/** Longer than libp2p waits for one address by default. Milliseconds. */
const REPLY_MS = 7_000

test('a joining node waits for the reply of a member whose database is slow', async (t) => {
  const [home, key] = [new TestSwarm(), generateNodeKey()]
  const gate = { ...home.of(key).gate, handleJoinRequest: () => sleep(REPLY_MS, 'a refusal') }
  const slow = await member(t, { ...quiet({ home, key }), gate })
  const reply = await sendJoinRequest(generateNodeKey(), await addressOf(slow), '{}')
  assert.deepEqual(reply, { ok: true, peer: key.self, answer: 'a refusal' })
})
