import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Absences, COUNT_S } from '../../../../src/swarm/leadership/absences.ts'
import type { SwarmState } from '../../../../src/swarm/leadership/state.ts'

const stateOf = (roles: Readonly<Record<string, string>>): SwarmState =>
  ({
    roster: Object.fromEntries(
      Object.entries(roles).map(([node, role]) => [node, { member: node, node, role, draining: node === 'drained' }]),
    ),
  }) as unknown as SwarmState

test('a worker is overdue after an hour without a break, unless it is drained', () => {
  const absences = new Absences()
  const state = stateOf({ laptop: 'auto', gone: 'worker', back: 'worker', drained: 'worker' })
  for (let second = COUNT_S; second < 3_600; second += COUNT_S)
    assert.equal(absences.overdue(state, (member) => member === 'back' && second === COUNT_S).length, 0)
  assert.deepEqual(
    absences.overdue(state, () => false),
    ['gone'],
  )
})

test('only workers are forgotten, once they are removed and disconnected', () => {
  const absences = new Absences()
  const removed = (state: SwarmState, isUp: boolean): readonly string[] => absences.removedWorkers(state, () => isUp)
  assert.deepEqual(removed(stateOf({ laptop: 'auto', worker: 'worker' }), false), [])
  assert.deepEqual(removed(stateOf({}), true), [])
  assert.deepEqual(removed(stateOf({}), false), ['worker'])
  assert.deepEqual(removed(stateOf({}), false), [])
})
