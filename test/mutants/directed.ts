import assert from 'node:assert/strict'
import { entriesOf, type Flight, groupOf, memberId, RaftScript } from '../support/raft-script.ts'

/*
 * Scenarios that random runs miss: faults that cost a group its leader or its time, and rare orders of events. Each
 * one passes with the unchanged core, and fails for the mutants that name it.
 */

const names = (text: string): readonly string[] => text.split('')
const fresh = (learners = ''): RaftScript => new RaftScript({ voters: names('abc'), learners: names(learners) })

/** Three voters that follow `a`, with learners if given. */
function settled(learners = ''): RaftScript {
  const script = fresh(learners).elect('a').pass(4)
  assert.equal(script.core('c').status.leader, 'a')
  return script
}

const isVote = ({ message }: Flight): boolean => message.kind.includes('vote')
const isNotTimeoutNow = ({ message }: Flight): boolean => message.kind !== 'timeout-now'

/** Elects a leader, of whose messages none has arrived. */
const justElected = (script: RaftScript, name = 'a'): RaftScript => {
  script.campaign(name).deliver(isVote)
  assert.equal(script.core(name).status.role, 'leader')
  return script
}

/** Delivers one message at a time. */
function stepUntil(script: RaftScript, holds: () => boolean): void {
  for (let [first] = script.flights; first && !holds(); [first] = script.flights) {
    const oldest = first
    script.deliver((flight) => flight === oldest)
  }
}

const leadersAre = (script: RaftScript, leaders: string, term: number): void => {
  assert.deepEqual(script.leaders, names(leaders))
  assert.equal(script.core(leaders[0] ?? 'a').status.term, term)
}

const asksForVote = { kind: 'vote', term: 1, lastIndex: 0, lastTerm: 0, transfer: false } as const

/** Returns the members to which vote requests are on their way. */
const votesFor = (script: RaftScript): readonly string[] =>
  script.flights.flatMap(({ message, to }) => (message.kind === 'vote-reply' && message.granted ? [to] : []))

export const scenarios: Readonly<Record<string, () => void>> = {
  'a vote outlives a crash': () => {
    const script = fresh()
    script.hear('b', 'a', asksForVote)
    script.restart('b').hear('b', 'c', asksForVote)
    assert.deepEqual(votesFor(script), ['a'])
  },

  'a vote is sent only after it is persisted': () => {
    const script = fresh().hang('b')
    script.hear('b', 'a', asksForVote)
    assert.deepEqual(votesFor(script), [])
    script.flush('b')
    assert.deepEqual(votesFor(script), ['a'])
  },

  'a candidate counts its own vote only after it is persisted': () => {
    const script = new RaftScript({ voters: ['a'] }).hang('a').campaign('a')
    assert.equal(script.core('a').status.role, 'candidate')
    script.flush('a', 1)
    assert.equal(script.core('a').status.role, 'leader')
  },

  'the write of a replaced entry does not make its replacement stable': () => {
    const script = fresh()
    script.hear('b', 'a', { kind: 'heartbeat', term: 1, commit: 0, round: 0 })
    script.hang('b')
    const append = { kind: 'append', prevIndex: 0, prevTerm: 0 } as const
    script.hear('b', 'a', { ...append, term: 1, entries: entriesOf([1]), commit: 0 })
    script.hear('b', 'c', { ...append, term: 2, entries: entriesOf([2]), commit: 0 })
    // The first entry is back. Until its second write is done, a crash may leave the other one.
    script.hear('b', 'a', { ...append, term: 3, entries: entriesOf([1]), commit: 1 })
    script.flush('b', 1)
    assert.equal(script.core('b').log.applied, 0)
    script.flush('b')
    assert.equal(script.core('b').log.applied, 1)
  },

  'a snapshot that does not follow from the log replaces it': () => {
    const script = new RaftScript({ voters: names('abc'), logs: { b: [1, 1, 1, 1] } })
    const where = { index: 2, snapshotTerm: 2, config: groupOf(names('abc')), offset: 0, chunk: 'x', done: true }
    script.hear('b', 'a', { kind: 'snapshot', term: 2, ...where })
    assert.equal(script.core('b').status.last, 2)
  },

  'a member that receives no heartbeats does not depose the leader': () => {
    const script = settled().mute('a', 'c').pass(100)
    leadersAre(script, 'a', 1)
    assert.equal(script.core('b').status.term, 1)
  },

  'a vote of an older term elects no leader': () => {
    const script = fresh().campaign('a').lose()
    script.hear('a', 'b', { kind: 'pre-vote-reply', term: 0, proposed: 1, granted: true })
    assert.equal(script.core('a').status.role, 'candidate')
    script.hear('a', 'b', { kind: 'vote-reply', term: 0, granted: true })
    assert.equal(script.core('a').status.role, 'candidate')
    script.hear('a', 'b', { kind: 'vote-reply', term: 1, granted: true })
    assert.equal(script.core('a').status.role, 'leader')
  },

  'a learner never stands for election': () => {
    const script = fresh('d')
    script.tick('d', 100)
    assert.equal(script.core('d').status.role, 'follower')
    assert.deepEqual(script.flights, [])
  },

  'a snapshot holds the configuration of its index, not a newer one': () => {
    const script = settled('d')
    assert.notEqual(script.change('a', names('bcd'), ['a']), null)
    script.compact('a', 'x')
    assert.deepEqual(script.core('a').log.snapshot.config, groupOf(names('abc'), ['d']))
  },

  'a node with an outdated log does not raise the term': () => {
    const script = settled().isolate('c')
    script.propose('a', 'x')
    // b would vote for it, but for the log.
    script.deliver().heal().isolate('a').peerLost('b', 'a').pass(100, ['c'])
    assert.equal(script.core('c').status.term, 1)
  },

  'a leader grants no pre-vote': () => {
    const script = settled()
    const { last: lastIndex, lastTerm } = script.core('a').log
    script.hear('a', 'b', { kind: 'pre-vote', term: 2, lastIndex, lastTerm })
    assert.deepEqual(
      script.waiting('pre-vote-reply', 'b').map(({ granted }) => granted),
      [false],
    )
  },

  'a closed connection to the leader starts an election at once': () => {
    const script = settled().isolate('a').peerLost('b', 'a').peerLost('c', 'a')
    // No time passes on c, so it must grant the vote because its connection is closed too.
    script.pass(4, ['b'])
    leadersAre(script, 'ab', 1)
  },

  'a leader steps down after a suspend': () => {
    const script = settled()
    script.resumed('a')
    assert.deepEqual(script.leaders, [])
  },

  'a new leader commits entries of older terms without a proposal': () => {
    const script = new RaftScript({ voters: names('abc'), logs: { a: [1, 1], b: [1, 1] } }).elect('a').pass(4)
    assert.equal(script.core('c').status.commit, 3)
  },

  'entries of an older term are committed only with one of the current term (figure 8)': () => {
    // More than one append message holds, so that the old entries reach a majority before the new one.
    const old = [1, ...Array.from({ length: 100 }, () => 2)]
    const script = new RaftScript({
      voters: names('abcde'),
      // c and d can still elect e, which then replaces the old entries.
      logs: { a: old, b: old, c: [1], d: [1], e: [1, 3] },
      hard: { a: { term: 3, vote: null } },
    })
    justElected(script).mute('a', 'd').mute('a', 'e')
    const leader = script.core('a')
    stepUntil(script, () => leader.status.commit > 0)
    assert.equal(leader.log.termAt(leader.status.commit), leader.status.term)
  },

  'an acknowledgement of an older term is ignored': () => {
    const script = justElected(new RaftScript({ voters: names('abc'), hard: { a: { term: 1, vote: null } } }))
    script.hear('a', 'b', { kind: 'append-reply', term: 1, ok: true, index: 1, hintIndex: 0, hintTerm: 0 })
    assert.equal(script.core('a').status.commit, 0)
  },

  'a configuration is rolled back when its entry is truncated': () => {
    const script = fresh()
    const append = { kind: 'append', prevIndex: 0, prevTerm: 0, commit: 0 } as const
    const config = { ...groupOf(['a'], names('bc')), outgoing: names('abc').map(memberId) }
    script.hear('b', 'a', { ...append, term: 1, entries: [{ index: 1, term: 1, body: { kind: 'config', config } }] })
    assert.deepEqual(script.core('b').log.config, config)
    script.hear('b', 'c', { ...append, term: 2, entries: entriesOf([2]) })
    assert.deepEqual(script.core('b').log.config, groupOf(names('abc')))
  },

  'a commit in joint consensus needs both majorities': () => {
    for (const apart of ['def', 'bc']) {
      const script = settled('def').isolate(...names(apart))
      const before = script.core('a').status.commit
      assert.notEqual(script.change('a', names('def'), names('abc')), null)
      script.deliver()
      assert.equal(script.core('a').status.commit, before, `without ${apart}`)
    }
  },

  'an election in joint consensus needs both majorities': () => {
    for (const [candidate, apart] of [
      ['a', 'def'],
      ['d', 'abc'],
    ] as const) {
      const script = settled('def')
      assert.notEqual(script.change('a', names('def'), names('abc')), null)
      script.deliverOnce().lose().crash('a').restart('a')
      script.isolate(...names(apart)).pass(100, [candidate])
      assert.deepEqual(script.leaders, [], `without ${apart}`)
    }
  },

  'a follower neither acknowledges nor commits entries beyond an append': () => {
    const script = new RaftScript({ voters: names('abc'), logs: { b: [1, 1, 1] } })
    script.hear('b', 'a', { kind: 'append', term: 3, prevIndex: 1, prevTerm: 1, entries: [], commit: 3 })
    assert.deepEqual(
      script.waiting('append-reply', 'a').map(({ index, ok }) => [ok, index]),
      [[true, 1]],
    )
    assert.equal(script.core('b').status.commit, 1)
  },

  'a snapshot arrives intact despite duplicated chunks': () => {
    const data = Array.from({ length: 40 }, (_, at) => `${at}`).join(' ')
    const script = new RaftScript({ voters: names('abc'), limits: { chunkUnitsMax: 16 } })
    script.elect('a').pass(4).crash('c').propose('a', 'x')
    script.deliver().compact('a', data).restart('c').tick('a', 10)
    for (let [flight] = script.flights; flight; [flight] = script.flights) {
      const { from, message, to } = flight
      script.flights.shift()
      // Every piece arrives twice.
      script.hear(to, from, message)
      if (message.kind === 'snapshot') script.hear(to, from, message)
    }
    assert.equal(script.core('c').log.snapshot.data, data)
  },

  'a leader that receives no replies steps down': () => {
    const script = settled().mute('b', 'a').mute('c', 'a').pass(100)
    assert.notEqual(script.core('a').status.role, 'leader')
    assert.equal(script.leaders.length, 1)
  },

  'a leader with a stalled disk steps down': () => {
    const script = settled().hang('a')
    script.propose('a', 'x')
    script.pass(100)
    assert.notEqual(script.core('a').status.role, 'leader')
    assert.equal(script.leaders.length, 1)
  },

  'a transfer waits until the target has caught up': () => {
    const script = settled().mute('a', 'c')
    script.propose('a', 'x')
    script.deliver().heal().transfer('a', 'c')
    assert.equal(script.propose('a', 'y'), null, 'no proposals during a transfer')
    script.deliver()
    leadersAre(script, 'c', 2)
  },

  'a transfer to a dead member is given up': () => {
    const script = settled().isolate('c')
    script.transfer('a', 'c')
    script.pass(20, names('ab'))
    assert.notEqual(script.propose('a', 'x'), null)
  },

  'a read waits for a majority to answer a later heartbeat': () => {
    const script = settled()
    while (script.waiting('heartbeat').length === 0) script.tick('a')
    const asked = script.flights.splice(0)
    assert.ok(script.read('a', 1))
    const after = script.flights.splice(0)
    // The heartbeats from before the read, and their replies.
    script.flights = asked
    script.deliver()
    assert.doesNotMatch(script.transcript, /may answer/)
    script.flights = after
    script.deliver()
    assert.match(script.transcript, /a may answer read 1 with the state at 1$/m)
  },

  'a leader that steps down fails its pending reads': () => {
    const script = settled().isolate('a')
    assert.ok(script.read('a', 1))
    script.pass(60)
    assert.doesNotMatch(script.transcript, /may answer/)
    assert.match(script.transcript, /a cannot answer read 1$/m)
  },

  'a new leader refuses reads until it commits an entry of its term': () => {
    const script = justElected(fresh())
    assert.equal(script.read('a', 1), false)
    script.deliver()
    assert.equal(script.read('a', 2), true)
  },

  'a silent member is not flooded': () => {
    const script = settled().isolate('c')
    for (let count = 0; count < 100; count++) {
      script.propose('a', `x${count}`)
      script.deliver()
    }
    const appends = script.transcript.match(/a -x c .*append/g) ?? []
    assert.ok(appends.length <= 8, `${appends.length} appends`)
  },

  'a change waits for an entry of the term and for the change before it': () => {
    const script = justElected(fresh('de'))
    // No member is added, so none has to catch up first.
    assert.equal(script.change('a', ['a'], names('bcde')), null, 'before an entry of the term is committed')
    script.deliver().pass(4)
    assert.notEqual(script.change('a', names('abd'), names('ce')), null)
    assert.equal(script.change('a', names('abc'), names('de')), null, 'while joint')
    const { log } = script.core('a')
    stepUntil(script, () => log.config.outgoing.length === 0)
    assert.ok(log.configIndex > log.commit)
    assert.equal(script.change('a', names('abc'), names('de')), null, 'while the last one is not committed')
    script.deliver()
    assert.notEqual(script.change('a', names('abc'), names('de')), null)
  },

  'a learner becomes a voter only after it has caught up': () => {
    const script = settled('d').isolate('d')
    for (let count = 0; count < 30; count++) {
      script.propose('a', `x${count}`)
      script.deliver()
    }
    assert.equal(script.change('a', names('abd'), ['c']), null)
    script.heal().pass(8)
    assert.notEqual(script.change('a', names('abd'), ['c']), null)
  },

  'a demoted leader transfers leadership and stays a learner': () => {
    const script = settled('d')
    assert.notEqual(script.change('a', names('bcd'), ['a']), null)
    // No time passes, so no time-out expires.
    script.deliver()
    leadersAre(script, 'b', 2)
    assert.deepEqual(script.core('b').log.config, groupOf(names('bcd'), ['a']))
    const index = script.propose('b', 'x')
    script.deliver().pass(4)
    assert.equal(script.core('a').status.commit, index)
  },

  'a demoted leader resends a lost TimeoutNow': () => {
    const script = settled('d')
    assert.notEqual(script.change('a', names('bcd'), ['a']), null)
    script.deliver(isNotTimeoutNow).lose()
    leadersAre(script, 'a', 1)
    script.pass(2, ['a'])
    leadersAre(script, 'b', 2)
  },

  'a demoted leader steps down when its transfer fails': () => {
    const script = settled('d')
    assert.notEqual(script.change('a', names('bcd'), ['a']), null)
    script.deliver(isNotTimeoutNow).lose().isolate('b').pass(10, ['a'])
    assert.deepEqual(script.leaders, [])
  },

  'a demoted leader transfers leadership to the most up-to-date voter': () => {
    const script = settled('d').mute('a', 'b')
    assert.notEqual(script.change('a', names('bcd'), ['a']), null)
    script.deliver().heal()
    leadersAre(script, 'c', 2)
  },
}
