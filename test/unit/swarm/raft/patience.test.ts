import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import { Raft, timings } from '../../../../src/swarm/raft/index.ts'
import { groupOf, memberId } from '../../../support/raft-script.ts'

const { calmMax, calmMin, electionMax, electionMin, heartbeat } = timings.lan
const MINUTE = 6000

/** A follower of `b` in term 1. */
const follower = (seed: number): Raft => {
  const raft = new Raft({
    self: memberId('a'),
    timing: timings.lan,
    random: seededRandom(seed),
    hard: { term: 1, vote: null },
    snapshot: { index: 0, term: 0, config: groupOf(['a', 'b', 'c']), data: '' },
    entries: [],
  })
  hear(raft)
  return raft
}

const hear = (raft: Raft, from = 'b', term = 1): void =>
  void raft.receive(memberId(from), { kind: 'heartbeat', term, commit: 0, round: 0 })

const tick = (raft: Raft, ticks: number): void => {
  for (let at = 0; at < ticks; at++) raft.tick()
}

/** Returns the ticks until it asks for votes. */
const wait = (raft: Raft): number => {
  let ticks = 1
  while (raft.tick().length === 0) ticks += 1
  return ticks
}

const seeds = Array.from({ length: 50 }, (_, seed) => seed)

test('a leader that falls silent is replaced within the short time', () => {
  for (const seed of seeds) {
    const raft = follower(seed)
    for (let beat = 0; beat < 20; beat++) {
      tick(raft, heartbeat)
      hear(raft)
    }
    const ticks = wait(raft)
    assert.ok(ticks >= calmMin && ticks < calmMax, `${ticks} ticks`)
  }
})

test('a leader that was silent and came back is given more time, for a minute', () => {
  for (const seed of seeds) {
    const raft = follower(seed)
    tick(raft, 2 * heartbeat + 1)
    hear(raft)
    const ticks = wait(raft)
    assert.ok(ticks >= electionMin && ticks < electionMax, `${ticks} ticks`)
    hear(raft)
    for (let beat = 0; beat < MINUTE / heartbeat; beat++) {
      tick(raft, heartbeat)
      hear(raft)
    }
    assert.ok(wait(raft) < calmMax)
  }
})

test('longer silences get more time, four election time-outs at most, and it shrinks again', () => {
  const raft = follower(1)
  for (const silence of [2 * heartbeat + 1, electionMin - 1, 3 * electionMin - 1, 4 * electionMin - 1]) {
    tick(raft, silence)
    assert.equal(raft.role, 'follower', `after ${silence} ticks`)
    hear(raft)
  }
  const ticks = wait(raft)
  assert.ok(ticks >= 4 * electionMin && ticks < 4 * electionMax, `${ticks} ticks`)
  for (let beat = 0; beat < (3 * MINUTE) / heartbeat; beat++) {
    hear(raft)
    tick(raft, heartbeat)
  }
  assert.ok(wait(raft) < calmMax)
})

test('a leader that comes back just after it was replaced gets its successor more time; a message on its way does not', () => {
  for (const seed of seeds)
    for (const [after, isBusy] of [
      [1, false],
      [2 * heartbeat, true],
      [2 * electionMin, false],
    ] as const) {
      const raft = follower(seed)
      hear(raft, 'c', 2)
      for (let at = 0; at < after; at++) {
        raft.tick()
        hear(raft, 'c', 2)
      }
      hear(raft, 'b', 1)
      hear(raft, 'c', 2)
      assert.equal(wait(raft) >= electionMin, isBusy, `${after} ticks`)
    }
})

test('voters that wait long for a busy leader replace it soon when it steps down and hears nothing', () => {
  const preVote = { kind: 'pre-vote', term: 2, lastIndex: 0, lastTerm: 0 } as const
  for (const seed of seeds) {
    const raft = follower(seed)
    const silence = 3 * heartbeat
    tick(raft, 2 * heartbeat + 1)
    hear(raft)
    tick(raft, silence)
    hear(raft)
    raft.receive(memberId('b'), { ...preVote, term: 1 })
    assert.equal(raft.leader, 'b', 'a late message of its own election says nothing')
    raft.receive(memberId('b'), preVote)
    raft.receive(memberId('b'), preVote)
    assert.equal(raft.leader, null)
    const ticks = wait(raft)
    assert.ok(ticks < timings.lan.retryMax + silence, `${ticks} ticks`)
  }
})
