import assert from 'node:assert/strict'
import { test } from 'node:test'
import { memberId, RaftScript, scriptTiming } from '../../../support/raft-script.ts'

/* Status of a core and, on a leader, of its followers; and valid settings. */

const { heartbeat, retryMax } = scriptTiming
const led = (learners: readonly string[] = []): RaftScript =>
  new RaftScript({ voters: ['a', 'b', 'c'], learners }).elect('a').pass(2)

const peer = (script: RaftScript, member: string) =>
  script.core('a').status.peers.find((known) => known.member === member)

test('the status shows the newest configuration, committed or not', () => {
  const script = led(['d'])
  assert.deepEqual(script.core('b').status.config.learners, ['d'])
  script.change('a', ['a', 'b', 'd'])
  const { outgoing, voters } = script.core('a').status.config
  assert.deepEqual(
    [voters, outgoing],
    [
      ['a', 'b', 'd'],
      ['a', 'b', 'c'],
    ],
  )
})

test('only a leader knows the progress of the others', () => {
  const script = led(['d'])
  assert.deepEqual(script.core('b').status.peers, [])
  assert.deepEqual(
    script.core('a').status.peers.map(({ match, member }) => [member, match]),
    ['b', 'c', 'd'].map((member) => [member, 1]),
  )
})

test('a learner has caught up when it could become a voter', () => {
  const script = led(['d']).isolate('d')
  for (let entry = 0; entry < 17; entry++) script.propose('a', `x${entry}`)
  script.deliver()
  assert.equal(peer(script, 'd')?.caughtUp, false)
  assert.equal(script.change('a', ['a', 'b', 'd']), null)
  script.heal().pass(2 * heartbeat)
  assert.equal(peer(script, 'd')?.caughtUp, true)
  assert.ok(script.change('a', ['a', 'b', 'd']))
})

test('sizes of batches, windows and snapshot pieces follow the settings', () => {
  const limits = { batchEntriesMax: 2, inflightBatchesMax: 3, chunkUnitsMax: 5 }
  const script = new RaftScript({ voters: ['a', 'b', 'c'], limits }).elect('a').pass(2).crash('c')
  for (let entry = 0; entry < 12; entry++) {
    script.propose('a', `x${entry}`)
    script.deliver()
  }
  script.restart('c')
  let most = 0
  for (let ticks = 0; ticks < 40 && script.core('c').log.last < 13; ticks++) {
    script.tick('a')
    for (; script.flights.length > 0; script.deliverOnce()) {
      const appends = script.waiting('append', 'c')
      assert.ok(appends.every(({ entries }) => entries.length <= 2))
      most = Math.max(most, appends.length)
    }
  }
  assert.deepEqual([script.core('c').log.last, most], [13, 3])
  script.crash('c').propose('a', 'y')
  script.deliver().compact('a', 'twelve units').restart('c').pass(6)
  assert.match(script.transcript, /snapshot 14\/t1, 10 to 12, all of it/)
})

test('the number of uncommitted entries is limited by the setting', () => {
  const script = new RaftScript({ voters: ['a', 'b', 'c'], limits: { uncommittedEntriesMax: 2 } })
  script.elect('a').pass(2).isolate('a')
  assert.deepEqual([script.propose('a', 'x'), script.propose('a', 'y'), script.propose('a', 'z')], [2, 3, null])
})

test("a lower priority delays a member's first campaign, and not the next ones", () => {
  const waits = (patience: number): number => {
    const script = new RaftScript({ voters: ['a', 'b', 'c'], patience: { b: patience } })
      .elect('a')
      .pass(2)
      .isolate('b')
    let ticks = 0
    for (; script.core('b').status.role === 'follower'; ticks++) script.tick('b')
    script.lose().tick('b', retryMax)
    assert.equal(script.waiting('pre-vote', 'a').length, 1)
    return ticks
  }
  assert.equal(waits(7), waits(0) + 7)
})

test('members with different ranks campaign at least 20 ms apart', () => {
  for (const rank of [0, 1, 2]) {
    const script = led()
    script.core('b').peerLost(memberId('a'), rank)
    let ticks = 0
    for (; script.core('b').status.role === 'follower'; ticks++) script.core('b').tick()
    assert.equal(ticks, 1 + 2 * rank)
  }
})
