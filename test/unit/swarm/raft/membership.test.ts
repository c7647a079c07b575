import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BrokenInvariant } from '../../../../src/common/errors.ts'
import { isJoint } from '../../../../src/swarm/raft/quorum.ts'
import type { RaftMessage } from '../../../../src/swarm/raft/index.ts'
import { memberId, RaftScript, scriptTiming } from '../../../support/raft-script.ts'

/* Membership changes (thesis §4): learners, joint configurations, who may campaign and who must leave (R14). */

const { electionMin, heartbeat } = scriptTiming

const led = (voters: readonly string[], learners: readonly string[] = []): RaftScript =>
  new RaftScript({ voters, learners }).elect('a').pass(4)

const reply = (index: number): RaftMessage => ({
  kind: 'append-reply',
  term: 1,
  ok: true,
  index,
  hintIndex: 0,
  hintTerm: 0,
})

const config = (script: RaftScript, name: string) => script.core(name).log.config

// --- Learners

test('learners get the log, and do not count for commits', () => {
  const script = led(['a', 'b', 'c'], ['d', 'e'])
  script.isolate('b', 'c')
  script.propose('a', 'x')
  script.deliver()
  assert.deepEqual([script.core('d').status.last, script.core('e').status.last], [2, 2])
  assert.equal(script.core('a').status.commit, 1, 'three of five hold it, one of three voters')
})

test('learners answer votes and pre-votes, because they may have been promoted without knowing it', () => {
  const script = new RaftScript({ voters: ['a', 'b', 'c'], learners: ['d'] })
  script.hear('d', 'a', { kind: 'pre-vote', term: 1, lastIndex: 0, lastTerm: 0 })
  script.hear('d', 'a', { kind: 'vote', term: 1, lastIndex: 0, lastTerm: 0, transfer: false })
  assert.deepEqual(
    script.flights.map(({ message }) => 'granted' in message && message.granted),
    [true, true],
  )
})

test('a promoted learner that does not know it elects the leader that the group needs', () => {
  // The change is only on a's disk, and b is gone: the old set needs a and c, the new one a and d.
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['a', 'b', 'd'])
  script.lose().crash('b').crash('a').restart('a')
  assert.deepEqual(config(script, 'd').learners, ['d'])
  script.elect('a').pass(4)
  assert.equal(script.core('a').status.role, 'leader')
  assert.deepEqual(config(script, 'd').voters, ['a', 'b', 'd'])
})

test('votes of learners are not counted', () => {
  const script = new RaftScript({ voters: ['a', 'b', 'c'], learners: ['d', 'e'] }).campaign('a')
  for (const name of ['d', 'e'])
    script.hear('a', name, { kind: 'pre-vote-reply', term: 0, proposed: 1, granted: true })
  assert.equal(script.core('a').status.role, 'pre-candidate')
})

test('a learner does not campaign, and lets others elect when the leader is gone', () => {
  const script = led(['a', 'b', 'c'], ['d']).crash('a')
  for (let ticks = 0; ticks < 100; ticks++) assert.ok(script.tick('d').every((effect) => effect.do !== 'send'))
  assert.equal(script.core('d').status.leader, null)
})

// --- Joint configurations

test('a change is in force when it is appended, and the joint configuration ends after its commit (R14 j)', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['a', 'b', 'd'])
  assert.ok(isJoint(config(script, 'a')))
  script.deliverOnce(({ to }) => to === 'c')
  assert.ok(isJoint(config(script, 'c')), 'not committed, and in force')
  script.deliver()
  assert.deepEqual([config(script, 'a').voters, config(script, 'a').outgoing], [['a', 'b', 'd'], []])
})

test('a commit needs a majority of the old and of the new set', () => {
  const joint = (): RaftScript => {
    const script = led(['a', 'b', 'c'], ['d', 'e'])
    script.change('a', ['a', 'd', 'e'])
    script.lose()
    return script
  }
  const onlyOld = joint()
  for (const name of ['b', 'c']) onlyOld.hear('a', name, reply(2))
  assert.equal(onlyOld.core('a').status.commit, 1)
  const onlyNew = joint()
  for (const name of ['d', 'e']) onlyNew.hear('a', name, reply(2))
  assert.equal(onlyNew.core('a').status.commit, 1)
  const both = joint()
  for (const name of ['b', 'd']) both.hear('a', name, reply(2))
  assert.equal(both.core('a').status.commit, 2)
})

test('an election needs a majority of the old and of the new set', () => {
  const joint = (): RaftScript => {
    const script = led(['a', 'b', 'c'], ['d', 'e'])
    script.change('a', ['a', 'd', 'e'])
    script.deliverOnce()
    return script.lose().crash('a')
  }
  assert.equal(joint().crash('b').crash('c').elect('d').core('d').status.role, 'pre-candidate', 'no old majority')
  assert.equal(joint().crash('d').crash('e').elect('b').core('b').status.role, 'pre-candidate', 'no new majority')
  assert.equal(joint().elect('d').core('d').status.role, 'leader')
})

test('a read and the check of the quorum need both majorities too', () => {
  const script = led(['a', 'b', 'c'], ['d', 'e'])
  script.change('a', ['a', 'd', 'e'])
  script.lose()
  script.isolate('d', 'e').read('a', 1)
  script.deliver(({ message }) => message.kind.startsWith('heartbeat'))
  script.pass(22)
  assert.notEqual(script.core('a').status.role, 'leader', 'b and c alone are no quorum any more')
  assert.match(script.transcript, /a cannot answer read 1/)
})

test('only one change at a time is allowed', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  assert.ok(script.change('a', ['a', 'b', 'd']))
  assert.equal(script.change('a', ['a', 'b', 'c']), null, 'while joint')
  script.deliver()
  assert.ok(script.change('a', ['a', 'b', 'd'], ['c']), 'after')
})

test('the end of the previous change must be committed first', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['a', 'b', 'd'])
  script.lose()
  for (const name of ['b', 'd']) script.hear('a', name, reply(2))
  assert.deepEqual(config(script, 'a').outgoing, [], 'left here')
  script.lose()
  assert.equal(script.change('a', ['a', 'b', 'd'], ['c']), null)
})

test("a change needs a committed entry of the leader's own term", () => {
  const script = new RaftScript({ voters: ['a', 'b', 'c'] }).campaign('a')
  script.deliver(({ message }) => message.kind.includes('vote'))
  assert.equal(script.change('a', ['a']), null)
  script.deliver()
  assert.ok(script.change('a', ['a']))
})

test('a member far behind does not become a voter, and neither does an empty one', () => {
  const script = led(['a', 'b', 'c'], ['d']).isolate('d')
  for (let entry = 0; entry < 17; entry++) script.propose('a', `x${entry}`)
  script.deliver()
  assert.equal(script.change('a', ['a', 'b', 'd']), null, '17 entries behind')
  assert.equal(script.change('a', ['a', 'b', 'z']), null, 'z is unknown')
  script.heal().pass(4)
  assert.ok(script.change('a', ['a', 'b', 'd']))
})

test('a member that was silent since the last check does not become a voter', () => {
  const script = led(['a', 'b', 'c'], ['d']).isolate('d').pass(25)
  assert.equal(script.change('a', ['a', 'b', 'd']), null)
})

test('an even number of voters is refused', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  assert.throws(() => script.change('a', ['a', 'b', 'c', 'd']), BrokenInvariant)
})

test('only the leader changes the group', () => {
  assert.equal(led(['a', 'b', 'c']).change('b', ['b']), null)
})

test('a change that another leader overwrites is undone', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.isolate('a', 'd').change('a', ['a', 'b', 'd'])
  script.deliver()
  assert.ok(isJoint(config(script, 'd')))
  for (const name of ['b', 'c']) script.peerLost(name, 'a')
  script.elect('b').heal().pass(6)
  for (const name of ['a', 'b', 'c', 'd']) assert.deepEqual(config(script, name).voters, ['a', 'b', 'c'], name)
})

// --- Leaving

/** b and d have the new configuration. c, and a leader outside of it, do not know whether that is enough. */
const leaving = (): RaftScript => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['b', 'c', 'd'])
  script.lose()
  for (const name of ['b', 'c']) script.hear('a', name, reply(2))
  return script.lose()
}

test('a leader outside of the new set leads until its commit without counting itself, and hands over', () => {
  const script = leaving()
  assert.equal(script.core('a').status.role, 'leader', 'the new set is in force, and not committed')
  script.hear('a', 'b', reply(3))
  assert.equal(script.core('a').status.commit, 2, 'a and b are no majority of b, c, d')
  assert.deepEqual(script.waiting('timeout-now'), [])
  script.hear('a', 'c', reply(3))
  assert.equal(script.core('a').status.commit, 3)
  assert.deepEqual([script.waiting('timeout-now', 'b').length, script.waiting('timeout-now').length], [1, 1])
  assert.equal(script.propose('a', 'x'), null, 'it leads for nothing else any more')
})

test('the leader hands over to the member with the longest log', () => {
  const script = leaving()
  script.propose('a', 'x')
  script.lose()
  script.hear('a', 'd', reply(4))
  script.hear('a', 'c', reply(3))
  assert.deepEqual([script.waiting('timeout-now', 'd').length, script.waiting('timeout-now').length], [1, 1])
})

test('a lost request to campaign is sent again', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['b', 'c', 'd'])
  script.deliver(({ message }) => message.kind !== 'timeout-now').lose()
  assert.equal(script.core('a').status.role, 'leader')
  script.pass(heartbeat)
  assert.equal(script.core('b').status.role, 'leader')
})

test('the leader stops if no member takes over within an election timeout', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['b', 'c', 'd'])
  script
    .deliver(({ message }) => message.kind !== 'timeout-now')
    .lose()
    .isolate('b')
    .pass(electionMin - 1)
  assert.equal(script.core('a').status.role, 'leader')
  script.pass(1)
  assert.equal(script.core('a').status.role, 'follower')
})

test('a member outside of the group does not campaign, and disturbs no one', () => {
  const script = led(['a', 'b', 'c'], ['d'])
  script.change('a', ['b', 'c', 'd'])
  script.deliver().pass(2)
  const { term } = script.core('a').status
  script.tick('a', 200)
  assert.deepEqual(script.flights, [])
  assert.equal(script.core('a').status.term, term)
})

test('a removed member that does not know it is refused', () => {
  const script = led(['a', 'b', 'c'], ['d']).isolate('c')
  script.change('a', ['a', 'b', 'd'])
  script.deliver().heal().pass(2).campaign('c').deliver()
  assert.equal(script.core('a').status.role, 'leader')
  assert.equal(script.core('c').status.term, 1)
})

test('a removed voter campaigns while its removal may be uncommitted, because only it may be able to win', () => {
  const script = led(['a', 'b', 'c'], ['d']).crash('c')
  script.change('a', ['b', 'c', 'd'])
  script.deliverOnce()
  script.deliverOnce(({ to }) => to === 'a')
  // The entry is only on the disk of a, which is no longer a voter. Without c, no old majority can do without a.
  script.lose().crash('a').restart('a').elect('b')
  assert.equal(script.core('b').status.role, 'pre-candidate', 'the log of a is longer')
  script.elect('a')
  assert.match(script.transcript, /a leads term 2/)
  script.pass(2)
  assert.equal(script.core('a').status.role, 'follower', 'it led to the end of the change, and not further')
  for (const name of ['b', 'd'])
    assert.deepEqual([config(script, name).voters, config(script, name).outgoing], [['b', 'c', 'd'], []])
})

test('a demoted voter continues as a learner', () => {
  const script = led(['a', 'b', 'c', 'd', 'e'])
  script.change('a', ['a', 'b', 'c'], ['d', 'e'])
  assert.deepEqual(config(script, 'a').learnersNext, ['d', 'e'])
  script.deliver().pass(2)
  assert.deepEqual(config(script, 'a').learners, ['d', 'e'])
  script.propose('a', 'x')
  script.deliver()
  assert.equal(script.core('e').status.last, script.core('a').status.last)
})

test('a group grows from one to three members, and shrinks back', () => {
  const script = new RaftScript({ voters: ['a'], learners: ['b', 'c'] }).elect('a').pass(2)
  script.change('a', ['a', 'b', 'c'])
  script.deliver().pass(2)
  for (const name of script.names) assert.deepEqual(config(script, name).voters, ['a', 'b', 'c'])
  script.change('a', ['b'])
  script.deliver().pass(40)
  assert.equal(script.core('b').status.role, 'leader')
  assert.deepEqual(config(script, 'b').voters, [memberId('b')])
})
