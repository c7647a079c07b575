import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newHistory, newMember } from '../../../../src/swarm/leadership/cluster-history.ts'
import { DECISIONS_MAX, type LeaderCommand } from '../../../../src/swarm/leadership/commands.ts'
import { entriesFor } from '../../../../src/swarm/leadership/decisions.ts'
import type { LeaderDecision } from '../../../../src/swarm/leadership/messages.ts'
import { apply, datedKey, genesis } from '../../../../src/swarm/leadership/state.ts'
import { nodeId, seededRandom } from '../../../../src/common/index.ts'

const node = nodeId('laptop')
const random = seededRandom(1)

/** Returns a history whose only member was drained, or returned to service, at time 10. */
function history(on: boolean) {
  const state = genesis(newHistory(node, null, random), 1, null)
  const member = newMember(node, random)
  const run = (key: string, command: LeaderCommand) => apply(state, key, command, { term: 1, index: 1 })
  const merge = (decision: LeaderDecision, isRunning: boolean): void => {
    for (const { command, key } of entriesFor([decision], state, () => isRunning, random)) run(key, command)
  }
  run('enrol', { do: 'enrol', member, node, name: 'laptop', role: 'auto', topics: [], floor: 0 })
  run(datedKey('drain', 10), { do: 'drain', node, on })
  return { run, merge, isDrained: () => state.roster[member]?.draining }
}

test('a removal that found its node running has no effect when another member brings it later', () => {
  for (const on of [false, true]) {
    const { isDrained, merge } = history(on)
    for (const isRunning of [true, false]) merge({ node, at: 20, removed: true }, isRunning)
    assert.equal(isDrained(), on)
  }
})

test('an old drain is not repeated after many workers have left', () => {
  const { isDrained, merge, run } = history(false)
  for (let count = 0; count < DECISIONS_MAX; count++)
    run(datedKey('leave', 20 + count), { do: 'drop', member: newMember(nodeId(`worker${count}`), random) })
  const drained = { name: 'laptop', role: 'auto' } as const
  merge({ node, at: 5, drained }, true)
  assert.equal(isDrained(), false)
  merge({ node, at: 50, drained }, true)
  assert.equal(isDrained(), true)
})
