import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateKnowledge } from './knowledge.ts'
import { effort, longTest } from '../support/effort.ts'

const nodesOf = (seed: number): number => 2 + (seed % 4)

test('replication loses no acknowledged write, brings no deleted item back, and shows every conflict', () => {
  let forgotten = 0
  let conflicts = 0
  for (let seed = effort(20, 16); seed <= effort(21, 25); seed++) {
    const verdict = simulateKnowledge({ seed, nodes: nodesOf(seed) })
    assert.ok((verdict.writes['edit'] ?? 0) > 0, `seed ${seed} changed nothing`)
    forgotten += verdict.forgotten
    conflicts += verdict.conflicts
  }
  assert.ok(forgotten > 0 && conflicts > 0, 'no run had a forgotten deletion and a conflict')
})

longTest('replication and the index recover from failed reads and writes', () => {
  for (let seed = 1; seed <= effort(1, 3); seed++)
    simulateKnowledge({ seed, nodes: nodesOf(seed), storeFailure: 0.2 })
})
