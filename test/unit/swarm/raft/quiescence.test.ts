import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QUIESCENCE } from '../../../../src/swarm/raft/types.ts'
import { RaftScript, scriptTiming } from '../../../support/raft-script.ts'

const NAMES = ['a', 'b', 'c']
const { after, followerPause, leaderPause, unansweredPause } = QUIESCENCE
const { electionMax, electionMin, heartbeat, retryMax } = scriptTiming

const quiescent = (group: RaftScript): string[] => NAMES.filter((name) => group.core(name).isQuiescent)
const terms = (group: RaftScript): number[] => NAMES.map((name) => group.core(name).term)

/** Returns a group that `a` leads, at the start of a pause. */
function idleGroup(): RaftScript {
  const group = new RaftScript({ voters: NAMES }).elect('a').pass(after + heartbeat)
  assert.deepEqual(quiescent(group), NAMES)
  return group
}

test('an idle group keeps its leader with one heartbeat for each pause', () => {
  const group = idleGroup().pass(10 * leaderPause)
  assert.deepEqual([quiescent(group), terms(group)], [NAMES, [1, 1, 1]])
  assert.equal(idleGroup().tick('a', leaderPause + heartbeat).length, 2)
})

test('a pause ends early if a member does not answer the heartbeat', () => {
  const group = idleGroup()
    .isolate('c')
    .pass(leaderPause + unansweredPause + 2 * heartbeat)
  assert.deepEqual([group.core('a').isQuiescent, group.core('b').isQuiescent], [false, false])
})

test('a write, a read, and the wish of any member end the pause of all', () => {
  const causes: readonly ((group: RaftScript) => unknown)[] = [
    (group) => group.propose('a', 'x'),
    (group) => group.read('a', 1),
    (group) => group.wake('a'),
    (group) => group.wake('b'),
    (group) => group.resumed('b'),
  ]
  for (const cause of causes) {
    const group = idleGroup()
    cause(group)
    assert.deepEqual(quiescent(group.deliver()), [], String(cause))
    group.pass(after + 2 * heartbeat)
    assert.deepEqual([quiescent(group), terms(group)], [NAMES, [1, 1, 1]], String(cause))
  }
})

test('the time since the last heartbeat includes the pause, also after waking', () => {
  const group = idleGroup()
  const before = group.core('b').status.sinceLeader
  assert.equal(group.pass(100).wake('b').core('b').status.sinceLeader, before + 100)
})

test('a silent leader is replaced after the pause, or at once if its followers are woken', () => {
  const group = idleGroup().isolate('a').pass(leaderPause)
  assert.deepEqual(terms(group), [1, 1, 1])
  assert.deepEqual(terms(group.pass(followerPause - leaderPause + electionMax + retryMax)), [1, 2, 2])

  const woken = idleGroup().isolate('a').wake('b').wake('c')
  assert.deepEqual(terms(woken.pass(electionMax + retryMax)), [1, 2, 2])
})

test('a leader that is cut off answers no read, and steps down', () => {
  const group = idleGroup().isolate('a')
  assert.ok(
    !group
      .core('a')
      .read(1)
      .effects.some((effect) => effect.do === 'read'),
  )
  assert.notEqual(group.pass(2 * electionMin).core('a').role, 'leader')

  const unasked = idleGroup()
    .isolate('a')
    .pass(2 * (leaderPause + heartbeat + electionMin))
  assert.notEqual(unasked.core('a').role, 'leader')
})

test('a leader whose clock is slow is asked before it is replaced', () => {
  const group = idleGroup()
    .pass(followerPause, ['b', 'c'])
    .pass(2 * electionMax)
  assert.deepEqual([quiescent(group), terms(group)], [[], [1, 1, 1]])
})

test('a group does not pause with a member that is silent, or of a version without pauses', () => {
  const group = idleGroup()
    .crash('c')
    .pass(2 * (leaderPause + heartbeat))
  assert.equal(group.core('a').isQuiescent, false)
  group.hear('a', 'c', { kind: 'heartbeat-reply', term: 1, round: 0 })
  assert.equal(group.pass(2 * after).core('a').isQuiescent, false)
  assert.deepEqual(quiescent(group.restart('c').pass(after + 2 * heartbeat)), NAMES)
})
