import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { test } from 'node:test'
import { LeaderRequests } from '../../../../src/swarm/leadership/leader-requests.ts'
import type { RequestContext } from '../../../../src/node/engine/context/request-context.ts'
import { redeem } from '../../../../src/swarm/requests/swarm-requests.ts'
import { generateNodeKey } from '../../../../src/swarm/network/index.ts'

test('a node that asks to join again while the leader is slow gets an answer to both requests', () => {
  const requests = new LeaderRequests()
  const coordinator = { ask: requests.start.bind(requests) }
  const node = {
    coordinate: (use: (given: typeof coordinator) => void) => use(coordinator),
    random: { below: (bound: number) => randomInt(bound) },
  } as unknown as RequestContext
  const asked = { node: generateNodeKey().self, ticket: 'a'.repeat(16), until: 1, uses: 1 }
  const results: boolean[] = []
  redeem(node, asked, ({ ok }) => results.push(ok))
  redeem(node, asked, ({ ok }) => results.push(ok))
  requests.due((key) => {
    requests.answered(key, { outcome: { ok: true, index: 1 }, setting: null })
    return true
  })
  assert.deepEqual(results, [true, true])
})
