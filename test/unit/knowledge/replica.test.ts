import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failed,
  nodeId,
  ok,
  type OriginId,
  originId,
  privateOriginOf,
  recordId,
  SwarmError,
} from '../../../src/common/index.ts'
import {
  type Draft,
  following,
  type KnowledgeMessage,
  millisOf,
  type Replica,
  type ReplicaEffect,
  type Revision,
} from '../../../src/knowledge/index.ts'
import { committed, draft, emptyReport, fakeIdentity, newReplica, of } from '../../support/replica.ts'

const b = nodeId('b')

const announcing = (
  origin: OriginId,
  revisions: readonly Revision[],
): Extract<KnowledgeMessage, { kind: 'announce' }> => ({
  kind: 'announce',
  origin,
  last: 1,
  revisions: [...revisions],
})

function written(name: string, count: number): readonly Revision[] {
  const replica = newReplica(name)
  const revisions: Revision[] = []
  for (let index = 0; index < count; index++) {
    const [commit] = of(replica.record(index, draft(`${name}${index}`)), 'commit')
    assert.ok(commit)
    revisions.push(...commit.revisions)
    replica.committed(commit.token, committed(commit.revisions))
  }
  return revisions
}

test('nothing is confirmed or announced before it is on disk', () => {
  const replica = newReplica('a')
  const effects = replica.record(1, draft('x'))
  assert.deepEqual(
    effects.map((effect) => effect.do),
    ['commit'],
  )
  const [commit] = of(effects, 'commit')
  assert.ok(commit)
  const after = replica.committed(commit.token, committed(commit.revisions))
  assert.deepEqual(
    after.map((effect) => effect.do),
    ['index', 'settle', 'publish'],
  )
})

test('writes during a disk write share the next batch, numbered without gaps', () => {
  const replica = newReplica('a')
  const [first] = of(replica.record(1, draft('x')), 'commit')
  assert.ok(first)
  assert.deepEqual([...replica.record(2, draft('y')), ...replica.record(3, draft('z'))], [])
  const [second] = of(replica.committed(first.token, committed(first.revisions)), 'commit')
  assert.deepEqual(
    second?.revisions.map(({ seq }) => seq),
    [2, 3],
  )
})

test('a failed batch frees its numbers', () => {
  const replica = newReplica('a')
  const [first] = of(replica.record(1, draft('x')), 'commit')
  assert.ok(first)
  const effects = replica.committed(first.token, failed(new SwarmError('SWARM_DISK_FULL', 'no room')))
  assert.equal(of(effects, 'settle')[0]?.result.ok, false)
  assert.equal(of(effects, 'publish').length, 0)
  assert.deepEqual(
    of(replica.record(2, draft('y')), 'commit')[0]?.revisions.map(({ seq }) => seq),
    [1],
  )
})

test('if the store knows another text under a number, the write fails and the origin is renewed', () => {
  const replica = newReplica('a')
  const [first] = of(replica.record(1, draft('x')), 'commit')
  assert.ok(first)
  const effects = replica.committed(
    first.token,
    ok({
      ...emptyReport,
      refused: first.revisions.map((revision) => ({ revision, held: revision })),
    }),
  )
  assert.deepEqual(
    effects.map((effect) => effect.do),
    ['note', 'renew-origin', 'settle'],
  )
  assert.equal(of(effects, 'settle')[0]?.result.ok, false)
})

test('missing revisions are fetched from a peer, page by page', () => {
  const revisions = written('b', 5)
  const replica = newReplica('a')
  replica.up(b)
  const origin = originId(b, '00000001')
  const [pull] = of(replica.receive(b, { kind: 'heads', have: [[origin, [[1, 5]]]], reply: false }), 'send')
  assert.ok(pull?.message.kind === 'pull')
  assert.deepEqual([pull.message.from, pull.message.to], [1, 5])
  assert.equal(replica.missing, 5)
  const effects = replica.receive(b, {
    kind: 'page',
    id: pull.message.id,
    revisions: revisions.slice(0, 2),
  })
  assert.deepEqual(
    of(effects, 'commit')[0]?.revisions.map(({ seq }) => seq),
    [1, 2],
  )
  const [next] = of(effects, 'send')
  assert.ok(next?.message.kind === 'pull')
  assert.deepEqual(
    [next.message.from, next.message.to],
    [3, 5],
    'what is on its way to the disk is not asked for again',
  )
})

test('two peers are not asked for the same revisions', () => {
  const replica = newReplica('a')
  const origin = originId(nodeId('z'), '00000001')
  const c = nodeId('c')
  replica.up(b)
  replica.up(c)
  const first = of(replica.receive(b, { kind: 'heads', have: [[origin, [[1, 10]]]], reply: false }), 'send')
  const second = of(replica.receive(c, { kind: 'heads', have: [[origin, [[1, 12]]]], reply: false }), 'send')
  assert.deepEqual(
    first.map(({ message }) => message.kind),
    ['pull'],
  )
  assert.ok(second[0]?.message.kind === 'pull')
  assert.deepEqual([second[0].message.from, second[0].message.to], [11, 12])
})

test('a revision with an invalid signature is dropped, and its sender named', () => {
  const [revision] = written('b', 1)
  assert.ok(revision)
  const replica = newReplica('a')
  replica.up(b)
  const [pull] = of(replica.receive(b, { kind: 'heads', have: [[revision.origin, [[1, 1]]]], reply: false }), 'send')
  assert.ok(pull?.message.kind === 'pull')
  const effects = replica.receive(b, {
    kind: 'page',
    id: pull.message.id,
    revisions: [{ ...revision, body: '{"name":"changed on the way"}' }],
  })
  assert.deepEqual(
    effects.map((effect) => effect.do),
    ['note'],
  )
})

test('an unexpected page is ignored', () => {
  const replica = newReplica('a')
  replica.up(b)
  assert.deepEqual(replica.receive(b, { kind: 'page', id: 77, revisions: written('b', 1) as Revision[] }), [])
})

test('announced revisions are stored at once, and known ones not again', () => {
  const revisions = written('b', 1)
  const replica = newReplica('a')
  replica.up(b)
  const announce = {
    kind: 'announce',
    origin: originId(b, '00000001'),
    last: 1,
    revisions: revisions as Revision[],
  } as const
  const [commit] = of(replica.receive(b, announce), 'commit')
  assert.ok(commit)
  assert.deepEqual(replica.receive(b, announce), [], 'it is on its way to the disk')
  replica.committed(commit.token, committed(commit.revisions))
  assert.deepEqual(replica.receive(b, announce), [], 'it is here')
})

test('an announcement without its revision leads to a request', () => {
  const replica = newReplica('a')
  replica.up(b)
  const effects = replica.receive(b, { kind: 'announce', origin: originId(b, '00000001'), last: 3, revisions: [] })
  const [pull] = of(effects, 'send')
  assert.ok(pull?.message.kind === 'pull')
  assert.deepEqual([pull.message.from, pull.message.to], [1, 3])
})

test('an unanswered request ends after ten seconds, and another peer is asked', () => {
  const replica = newReplica('a')
  const c = nodeId('c')
  const origin = originId(nodeId('z'), '00000001')
  replica.up(b)
  replica.up(c)
  replica.receive(b, { kind: 'heads', have: [[origin, [[1, 4]]]], reply: false })
  replica.receive(c, { kind: 'heads', have: [[origin, [[1, 4]]]], reply: false })
  const asked = Array.from({ length: 100 }, () => of(replica.tick(), 'send')).flat()
  assert.deepEqual(
    asked.map(({ to, message }) => [to, message.kind]),
    [['c', 'pull']],
  )
})

test('different digests lead to an exchange of vectors, not at every heartbeat', () => {
  const replica = newReplica('a')
  replica.up(b)
  assert.deepEqual(replica.peerDigest(b, replica.digest), [])
  for (let tick = 0; tick < 10; tick++) replica.tick()
  const [heads] = of(replica.peerDigest(b, 'something else'), 'send')
  assert.equal(heads?.message.kind, 'heads')
  assert.deepEqual(of(replica.peerDigest(b, 'something else'), 'send'), [])
})

test('the lag of a peer is known from its vector', () => {
  const replica = newReplica('a')
  const [commit] = of(replica.record(1, draft('x')), 'commit')
  assert.ok(commit)
  replica.committed(commit.token, committed(commit.revisions))
  replica.up(b)
  assert.deepEqual([replica.lag, replica.isCaughtUp], [[], false])
  replica.receive(b, { kind: 'heads', have: [[originId(b, '00000001'), [[1, 3]]]], reply: false })
  assert.deepEqual([replica.lag, replica.isCaughtUp], [[{ peer: b, behind: 3, ahead: 1 }], false])
  replica.receive(b, { kind: 'heads', have: [], reply: false })
  assert.deepEqual([replica.lag, replica.isCaughtUp], [[{ peer: b, behind: 0, ahead: 1 }], true])
  replica.peerDigest(b, replica.digest)
  assert.deepEqual(replica.lag, [{ peer: b, behind: 0, ahead: 0 }])
  replica.peerDigest(b, 'another one')
  assert.deepEqual(replica.lag, [{ peer: b, behind: 0, ahead: 0 }], 'it is known to have what it had')
})

test('a restored old copy continues under a new origin', () => {
  const replica = newReplica('a')
  replica.up(b)
  const own = replica.origin
  const effects = replica.receive(b, { kind: 'heads', have: [[own, [[1, 9]]]], reply: false })
  assert.equal(of(effects, 'renew-origin').length, 1)
  const fresh = originId(nodeId('a'), '00000002')
  replica.useOrigin(fresh)
  const [commit] = of(replica.record(1, draft('new')), 'commit')
  assert.deepEqual(
    commit?.revisions.map(({ origin, seq }) => [origin, seq]),
    [[fresh, 1]],
  )
})

test('requests are answered from the store, unless the peer has left', () => {
  const replica = newReplica('a')
  replica.up(b)
  const origin = originId(nodeId('a'), '00000001')
  const [read] = of(replica.receive(b, { kind: 'pull', id: 5, origin, from: 1, to: 2 }), 'read')
  assert.ok(read)
  const [page] = of(replica.loaded(read.token, ok([])), 'send')
  assert.deepEqual(page?.message, { kind: 'page', id: 5, revisions: [] })
  const [again] = of(replica.receive(b, { kind: 'pull', id: 6, origin, from: 1, to: 2 }), 'read')
  assert.ok(again)
  replica.down(b)
  assert.deepEqual(replica.loaded(again.token, ok([])), [])
})

test('a revision from the future is accepted, does not move the clock, and is followed correctly', () => {
  const ahead = newReplica('b', () => 1_000_000 + 3 * 3_600_000)
  const [write] = of(ahead.record(1, draft('x')), 'commit')
  assert.ok(write)
  const [future] = write.revisions
  assert.ok(future)
  const replica = newReplica('a')
  replica.up(b)
  const [taken] = of(replica.receive(b, announcing(originId(b, '00000001'), write.revisions)), 'commit')
  assert.ok(taken)
  assert.deepEqual(taken.revisions, write.revisions)
  replica.committed(taken.token, committed(taken.revisions))
  const stampOf = (one: Draft): number => {
    const [own] = of(replica.record(1, one), 'commit')
    assert.ok(own)
    replica.committed(own.token, committed(own.revisions))
    return own.revisions[0]?.hlc ?? 0
  }
  assert.equal(millisOf(stampOf(draft('y'))), 1_000_000)
  assert.equal(stampOf({ ...draft('x'), ...following([future]) }), future.hlc + 1)
  assert.equal(millisOf(stampOf(draft('z'))), 1_000_000)
})

test('a corrected clock is used at once, also after a restart', () => {
  let now = 1_000_000 + 3 * 3_600_000
  const replica = newReplica('a', () => now)
  const [first] = of(replica.record(1, draft('x')), 'commit')
  assert.ok(first)
  replica.committed(first.token, committed(first.revisions))
  now = 1_000_000
  const [second] = of(replica.record(2, draft('y')), 'commit')
  assert.equal(millisOf(second?.revisions[0]?.hlc ?? 0), now)
  const again = newReplica('a', () => now, { hlcMax: first.revisions[0]?.hlc ?? 0 })
  const [third] = of(again.record(3, draft('z')), 'commit')
  assert.equal(millisOf(third?.revisions[0]?.hlc ?? 0), now)
})

test('a decision is later than every known one, whatever the clocks', () => {
  const about = (id: string): Draft => ({ ...draft('x'), item: recordId(id) })
  const ahead = newReplica('b', () => 1_000_000 + 3 * 3_600_000)
  const [theirs] = of(ahead.record(1, about('d_aaaaaaaaaaaaaaaa')), 'commit')
  const replica = newReplica('a')
  replica.up(b)
  replica.receive(b, announcing(originId(b, '00000001'), theirs?.revisions ?? []))
  const [own] = of(replica.record(1, about('d_bbbbbbbbbbbbbbbb')), 'commit')
  assert.ok((own?.revisions[0]?.hlc ?? 0) > (theirs?.revisions[0]?.hlc ?? Infinity))
  const outcome = newReplica('a', undefined, { records: theirs?.revisions ?? [] })
  const [said] = of(outcome.record(1, about('o_cccccccccccccccc')), 'commit')
  assert.equal(millisOf(said?.revisions[0]?.hlc ?? 0), 1_000_000)
})

test('revisions deferred by an earlier version are accepted', () => {
  const ahead = newReplica('b', () => 1_000_000 + 3_600_000)
  const [write] = of(ahead.record(1, draft('x')), 'commit')
  const [parked] = write?.revisions ?? []
  assert.ok(parked)
  const sideTable = [{ kind: 'parked' as const, key: `${parked.origin} 1`, body: JSON.stringify(parked) }]
  const replica = newReplica('a', undefined, { sideTable })
  const tick = (): readonly ReplicaEffect[] => Array.from({ length: 10 }, () => replica.tick()).flat()
  const [free] = of(tick(), 'commit')
  assert.ok(free)
  assert.deepEqual(free.revisions, [parked])
  assert.deepEqual(of(tick(), 'commit'), [], 'once')
  const [entries] = of(replica.committed(free.token, committed(free.revisions)), 'side-table')
  assert.deepEqual(entries?.remove, [{ kind: 'parked', key: `${parked.origin} 1` }])
  assert.equal(replica.deferred.length, 0)
})

test('an impossible date is reported, stored, and does not count', () => {
  const mad = newReplica('b', () => 8_000_000_000_000)
  const [write] = of(mad.record(1, draft('x')), 'commit')
  const replica = newReplica('a')
  replica.up(b)
  const announce = announcing(originId(b, '00000001'), write?.revisions ?? [])
  const effects = replica.receive(b, announce)
  assert.match(of(effects, 'note')[0]?.text ?? '', /b wrote .* beyond the year 2200/)
  assert.deepEqual(
    [of(effects, 'commit').length, of(effects, 'side-table').length, replica.deferred.length],
    [0, 1, 1],
  )
  assert.deepEqual(replica.receive(b, announce), [], 'it is known, and neither kept nor asked for again')
})

test("timestamps follow the members' clock, not the machine's", () => {
  const replica = newReplica('a')
  replica.correctClock(-40_000)
  const [commit] = of(replica.record(1, draft('x')), 'commit')
  assert.equal(Math.floor((commit?.revisions[0]?.hlc ?? 0) / 1024), 1_000_000 - 40_000)
})

test('several pages are requested at once, from several peers, with a limit', () => {
  const replica = newReplica('a')
  const origin = originId(nodeId('z'), '00000001')
  const peers = ['b', 'c', 'd'].map(nodeId)
  const pulls = peers.flatMap((peer) => {
    replica.up(peer)
    return of(replica.receive(peer, { kind: 'heads', have: [[origin, [[1, 100_000]]]], reply: false }), 'send')
  })
  assert.deepEqual(
    peers.map((peer) => pulls.filter(({ to }) => to === peer).length),
    [4, 4, 4],
  )
  const asked = pulls.map(({ message }) => (message.kind === 'pull' ? [message.from, message.to] : []))
  assert.deepEqual(
    asked,
    Array.from({ length: 12 }, (_, at) => [at * 256 + 1, at * 256 + 256]),
  )
})

test('two texts under one number are kept as proof, and shown after a restart', () => {
  const [one] = written('b', 1)
  assert.ok(one)
  const other = { ...one, body: '{"name":"something else"}' }
  const replica = newReplica('a')
  replica.up(b)
  const announce = announcing(one.origin, [one])
  const [commit] = of(replica.receive(b, announce), 'commit')
  assert.ok(commit)
  const effects = replica.committed(
    commit.token,
    ok({ ...emptyReport, items: 1, refused: [{ revision: one, held: other }] }),
  )
  const [entries] = of(effects, 'side-table')
  assert.match(of(effects, 'note')[0]?.text ?? '', /b used its number 1 for two different revisions/)
  const again = newReplica('a', undefined, { sideTable: entries?.put ?? [] })
  const texts = again.contradictions.flatMap(({ kept, other: lost }) => [kept.body, lost.body])
  assert.deepEqual(new Set(texts), new Set([one.body, other.body]))
})

test('numbers known to be removed are not requested, unless a peer has them', () => {
  const replica = newReplica('a')
  const origin = originId(nodeId('z'), '00000001')
  const c = nodeId('c')
  replica.up(b)
  const first = replica.receive(b, {
    kind: 'heads',
    have: [[origin, [[1, 9]]]],
    gone: [[origin, [[2, 5]]]],
    reply: false,
  })
  assert.deepEqual(of(first, 'mark-gone')[0]?.numbers, [[origin, [[2, 5]]]])
  const asked = of(first, 'send').map(({ message }) => (message.kind === 'pull' ? [message.from, message.to] : []))
  assert.deepEqual(asked, [
    [1, 1],
    [6, 9],
  ])
  assert.equal(replica.missing, 5)
  const fresh = newReplica('a')
  fresh.up(c)
  fresh.receive(c, { kind: 'heads', have: [[origin, [[1, 9]]]], reply: false })
  fresh.up(b)
  const notified = { kind: 'heads', have: [[origin, [[1, 9]]]], gone: [[origin, [[2, 5]]]], reply: false } as const
  const held: [typeof origin, [number, number][]][] = [[origin, [[1, 9]]]]
  const effects = fresh.receive(b, { ...notified, have: held, gone: [[origin, [[2, 5]]]] })
  assert.deepEqual(of(effects, 'mark-gone'), [])
})

test('a node takes back a revision that it has dropped only from its author', () => {
  const commits = (author: string): number => {
    const [one] = written(author, 1) as [Revision]
    const replica = newReplica('a', undefined, {
      gone: { sure: new Map(), reported: new Map([[one.origin, [[1, 1]]]]) },
    })
    replica.up(b)
    replica.receive(b, { kind: 'heads', have: [[one.origin, [[1, 1]]]], collected: one.hlc, reply: false })
    return of(replica.take(b, [one]), 'commit').length
  }
  assert.deepEqual(['a', 'b', 'c'].map(commits), [0, 1, 0])
})

const [ofB, ofC] = [originId(b, '00000001'), originId(nodeId('c'), '00000001')]
const firstOf = (...origins: OriginId[]) => origins.map((origin) => [origin, [[1, 1]]] as [OriginId, [[1, 1]]])

/** Connects b, which reports the first revision of these origins as collected. */
function hearGone(replica: Replica, ...origins: OriginId[]) {
  const gone = firstOf(...origins)
  replica.up(b)
  return replica.receive(b, { kind: 'heads', have: gone, gone, collected: 100, reply: false })
}

const dropsOf = (replica: Replica) => of(Array.from({ length: 50 }, () => replica.tick()).flat(), 'drop')

test("a node drops an absent author's revision on the report of one full member, and applies no watermark", () => {
  const replica = newReplica('a', undefined, { have: new Map(firstOf(ofC)) })
  hearGone(replica, ofC)
  replica.setWatermark({ stamp: 200, sum: 'theirs' })
  replica.summed(200, null, ok('0'.repeat(64)))
  assert.deepEqual(dropsOf(replica), [{ do: 'drop', numbers: firstOf(ofC), until: 100, keeper: 'a' }])
  replica.collected(ok({ removed: [], more: false, items: 0, conflicts: 0 }))
  assert.equal(replica.collectedUpTo, 0)
})

test('a report drops no revision of a connected author, no private one, and none with a reused number', () => {
  const [hidden, reused] = [privateOriginOf(originId(nodeId('a'), '00000001')), originId(nodeId('d'), '00000001')]
  const replica = newReplica('a', undefined, {
    have: new Map(firstOf(ofC, hidden, reused)),
    gone: { sure: new Map(firstOf(reused)), reported: new Map() },
  })
  replica.up(nodeId('c'))
  hearGone(replica, ofC, hidden, reused)
  assert.deepEqual(dropsOf(replica), [])
})

test("a guest's report counts only for its own revisions", () => {
  const marked = of(
    hearGone(
      newReplica('a', undefined, {}, () => false),
      ofB,
      ofC,
    ),
    'mark-gone',
  )
  assert.deepEqual(marked[0]?.numbers, firstOf(ofB))
  const replica = newReplica('a', undefined, { have: new Map(firstOf(ofB, ofC)) }, () => false)
  hearGone(replica, ofB, ofC)
  replica.setWatermark({ stamp: 100, sum: 'theirs' })
  replica.summed(100, null, ok('0'.repeat(64)))
  assert.deepEqual(dropsOf(replica), [{ do: 'drop', numbers: firstOf(ofB), until: 0, keeper: 'a' }])
})

test('a member that sent its checksum never writes below that date again', () => {
  let now = 1_000_000
  const replica = newReplica('a', () => now)
  const until = now * 1024
  replica.up(b)
  const [early] = of(replica.receive(b, { kind: 'cut', id: 1, until }), 'send')
  assert.ok(early?.message.kind === 'cut-sum' && early.message.sum === null)
  assert.match(early.message.why ?? '', /not in sync/)
  replica.receive(b, { kind: 'heads', have: [], reply: false })
  const asked = (id: number, stamp: number): string =>
    of(replica.receive(b, { kind: 'cut', id, until: stamp }), 'send')
      .map(({ message }) => (message.kind === 'cut-sum' ? (message.why ?? '') : ''))
      .join()
  assert.match(asked(8, until), /a moment ago/)
  for (let tick = 0; tick < 10; tick++) replica.tick()
  assert.match(asked(9, until + 1024), /future/)
  for (let tick = 0; tick < 10; tick++) replica.tick()
  const effects = replica.receive(b, { kind: 'cut', id: 2, until })
  assert.deepEqual(
    effects.map((effect) => effect.do),
    ['sum'],
  )
  const [answer] = of(replica.summed(until, { peer: b, id: 2 }, ok('0'.repeat(64))), 'send')
  assert.ok(answer?.message.kind === 'cut-sum' && answer.message.sum === '0'.repeat(64))
  now -= 500_000
  const sideTable = of(effects, 'sum').flatMap(({ promise }) => promise ?? [])
  for (const node of [replica, newReplica('a', () => now, { sideTable })]) {
    const [write] = of(node.record(1, draft('x')), 'commit')
    assert.ok((write?.revisions[0]?.hlc ?? 0) > until)
  }
})

test('signatures cover every field', () => {
  const [revision] = written('b', 1)
  assert.ok(revision)
  const identity = fakeIdentity('a')
  const replica = newReplica('a')
  replica.up(b)
  assert.equal(identity.self, 'a')
  for (const change of [
    { seq: 2 },
    { hlc: revision.hlc + 1 },
    { priority: 99 },
    { deleted: true },
    { body: '{}' },
    { item: draft('other').item },
  ]) {
    const effects = replica.receive(b, {
      kind: 'announce',
      origin: revision.origin,
      last: 9,
      revisions: [{ ...revision, ...change }],
    })
    assert.equal(of(effects, 'commit').length, 0, JSON.stringify(change))
  }
})

test('a request for an earlier checksum does not lower the stored promise', () => {
  const promise = { kind: 'mark', key: 'never-before', body: '900000' } as const
  const replica = newReplica('a', undefined, { sideTable: [promise] })
  const [sum] = of(replica.receive(b, { kind: 'cut', id: 1, until: 5 }), 'sum')
  assert.deepEqual(sum?.promise, promise)
})

/** Returns a replica that has asked `b` for five revisions, and the page that answers it. */
function pulling() {
  const revisions = written('b', 5)
  const replica = newReplica('a')
  replica.up(b)
  const have = [[originId(b, '00000001'), [[1, 5]]]] as never
  const [pull] = of(replica.receive(b, { kind: 'heads', have, reply: false }), 'send')
  assert.ok(pull?.message.kind === 'pull')
  return {
    replica,
    page: { kind: 'page', id: pull.message.id, revisions: [...revisions] } satisfies KnowledgeMessage,
  }
}

test('a page that a slow link delivers after its time-out is stored', () => {
  const { page, replica } = pulling()
  for (let tick = 0; tick < 150; tick++) replica.tick()
  assert.equal(of(replica.receive(b, page), 'commit')[0]?.revisions.length, 5)
})

test('after the store refused a page, it is pulled again a second later', () => {
  const { page, replica } = pulling()
  const pulls = (effects: ReturnType<typeof replica.tick>): number =>
    of(effects, 'send').filter(({ message }) => message.kind === 'pull').length
  const [commit] = of(replica.receive(b, page), 'commit')
  assert.ok(commit)
  assert.equal(pulls(replica.committed(commit.token, failed(new SwarmError('SWARM_DISK_FULL', 'no space')))), 0)
  assert.equal(pulls(Array.from({ length: 10 }, () => replica.tick()).flat()), 1)
})
