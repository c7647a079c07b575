import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId, ok, privateOriginOf, recordId, revisionHash } from '../../../src/common/index.ts'
import { Replica, type Revision, type StoreState } from '../../../src/knowledge/index.ts'
import { committed, draft, emptyState, fakeIdentity, newReplica, of } from '../../support/replica.ts'

const B = nodeId('b')
const PUBLIC = originId(nodeId('a'), '00000001')
const SECRET = privateOriginOf(PUBLIC)

const replica = (
  state: StoreState = emptyState,
  mayReplicate = (body: string): boolean => !body.includes('OLD'),
): Replica =>
  new Replica({
    mayGovern: () => true,
    identity: fakeIdentity('a'),
    origin: PUBLIC,
    priority: 50,
    clock: { now: () => 1_000_000 },
    state,
    mayReplicate,
  })

/** Writes revisions, lets the disk accept them, and returns the effects. */
function write(a: Replica, ...drafts: readonly Parameters<Replica['record']>[1][]) {
  return drafts.flatMap((one, at) => {
    const commits = of(a.record(at + 1, one), 'commit')
    return commits.flatMap(({ revisions, token }) => [
      ...revisions.map((revision) => ({ do: 'wrote' as const, revision })),
      ...a.committed(token, committed(revisions)),
    ])
  })
}
const wrote = (effects: ReturnType<typeof write>): readonly Revision[] =>
  effects.flatMap((effect) => (effect.do === 'wrote' ? [effect.revision] : []))
const heads = (a: Replica) => of(a.receive(B, { kind: 'heads', have: [], reply: true }), 'send')[0]?.message

test('private items have their own origin, which is never announced', () => {
  const a = replica()
  a.up(B)
  const before = a.digest
  const effects = write(a, { ...draft('x'), isPrivate: true })
  assert.deepEqual(
    wrote(effects).map(({ origin, seq }) => [origin, seq]),
    [[SECRET, 1]],
  )
  assert.deepEqual(
    effects.filter((effect) => effect.do === 'publish'),
    [],
  )
  assert.equal(effects.filter((effect) => effect.do === 'settle').length, 1)
  assert.equal(a.digest, before)
  assert.deepEqual(heads(a), { kind: 'heads', have: [], reply: false })
  assert.deepEqual([a.items, a.itemsVisible], [1, 0])
})

test('public and private items are counted separately', () => {
  const a = replica()
  a.up(B)
  const effects = write(a, draft('x'), { ...draft('y'), isPrivate: true }, draft('z'))
  assert.deepEqual(
    wrote(effects).map(({ origin, seq }) => [origin, seq]),
    [
      [PUBLIC, 1],
      [SECRET, 1],
      [PUBLIC, 2],
    ],
  )
  assert.deepEqual(heads(a), { kind: 'heads', have: [[PUBLIC, [[1, 2]]]], reply: false })
})

test('a request for a private origin is not answered', () => {
  const a = replica()
  a.up(B)
  write(a, { ...draft('x'), isPrivate: true })
  assert.deepEqual(a.receive(B, { kind: 'pull', id: 1, origin: SECRET, from: 1, to: 9 }), [])
})

test('private origins of others are not accepted', () => {
  const a = replica()
  a.up(B)
  const b = newReplica('b')
  const [commit] = of(b.record(1, { ...draft('x'), isPrivate: true }), 'commit')
  const revisions = [...(commit?.revisions ?? [])]
  const origin = originId(B, '00000001')
  assert.deepEqual(of(a.receive(B, { kind: 'announce', origin, last: 1, revisions }), 'commit'), [])
})

test('a record about a private item is private, until the item is published', () => {
  const a = replica()
  const secret = { ...draft('x'), isPrivate: true }
  const about = (item: string, at: string) => ({
    item: recordId(`o_${at.repeat(16)}`),
    body: JSON.stringify({ v: 1, kind: 'outcome', item }),
    deleted: false,
  })
  write(a, secret, draft('y'))
  assert.equal(wrote(write(a, about(secret.item, 'a')))[0]?.origin, SECRET)
  assert.equal(wrote(write(a, about(draft('y').item, 'b')))[0]?.origin, PUBLIC)
  write(a, { ...secret, isPrivate: false })
  assert.equal(wrote(write(a, about(secret.item, 'c')))[0]?.origin, PUBLIC)
})

test('after a restart private items are known from the store', () => {
  const claim = {
    item: draft('x').item,
    origin: SECRET,
    seq: 1,
    hlc: 7,
    priority: 50,
    deleted: false,
    name: 'a',
    derived: [],
  }
  const state = { ...emptyState, items: 1, have: new Map([[SECRET, [[1, 1]] as const]]), claims: [claim] }
  assert.deepEqual([replica(state).items, replica(state).itemsVisible], [1, 0])

  const former = originId(nodeId('former'), '00000001')
  const before = { ...claim, origin: privateOriginOf(former) }
  const renewed = replica({ ...emptyState, items: 1, claims: [before] })
  const body = JSON.stringify({ v: 1, kind: 'outcome', item: claim.item })
  const [outcome] = wrote(write(renewed, { item: recordId(`o_${'a'.repeat(16)}`), body, deleted: false }))
  assert.equal(outcome?.origin, SECRET, 'also those of a former identity')
  const published = { ...claim, origin: former, hlc: 8 }
  assert.equal(replica({ ...emptyState, items: 1, claims: [before, published] }).itemsVisible, 1)
})

/** Three revisions of this node; the second is from before the rule. */
function withOld(): { readonly a: Replica; readonly revisions: readonly Revision[] } {
  const writer = newReplica('a')
  const bodies = ['{"name":"one"}', '{"name":"OLD"}', '{"name":"three"}']
  const revisions = bodies.flatMap((body, at) => wrote(write(writer, { ...draft(`n${at}`), body })))
  return { a: replica({ ...emptyState, items: 3, have: new Map([[PUBLIC, [[1, 3]] as const]]) }), revisions }
}
const pull = (a: Replica, revisions: readonly Revision[]) => {
  const [read] = of(a.receive(B, { kind: 'pull', id: 1, origin: PUBLIC, from: 1, to: 3 }), 'read')
  assert.ok(read)
  return a.loaded(read.token, ok(revisions))
}

test('an own revision with a newly recognised secret is held back and replaced', () => {
  const { a, revisions } = withOld()
  a.up(B)
  const before = a.digest
  const effects = pull(a, revisions)
  const [page] = of(effects, 'send')
  assert.deepEqual(page?.message.kind === 'page' && page.message.revisions.map(({ seq }) => seq), [1, 3])
  assert.deepEqual(
    of(effects, 'rewrite').map(({ revision }) => revision.seq),
    [2],
  )
  assert.match(of(effects, 'note')[0]?.text ?? '', /recognise as a secret: this version is not sent/)
  // Callers do not wait for revisions that never come.
  assert.deepEqual(heads(a), {
    kind: 'heads',
    have: [
      [
        PUBLIC,
        [
          [1, 1],
          [3, 3],
        ],
      ],
    ],
    reply: false,
  })
  assert.notEqual(a.digest, before)
  assert.deepEqual(of(pull(a, revisions), 'rewrite'), [], 'once is enough')
})

test('a revision that a peer already has is not held back', () => {
  const { a, revisions } = withOld()
  a.up(B)
  const before = a.digest
  pull(a, revisions)
  const effects = a.receive(B, { kind: 'heads', have: [[PUBLIC, [[1, 3]]]], reply: false })
  assert.match(of(effects, 'note')[0]?.text ?? '', /on other nodes already/)
  assert.equal(a.digest, before)
})

test('revisions of others are passed on unchanged', () => {
  const b = newReplica('b')
  const revisions = wrote(write(b, { ...draft('x'), body: '{"name":"OLD"}' }))
  const origin = originId(B, '00000001')
  const a = replica({ ...emptyState, have: new Map([[origin, [[1, 1]] as const]]) })
  a.up(nodeId('c'))
  const [read] = of(a.receive(nodeId('c'), { kind: 'pull', id: 1, origin, from: 1, to: 1 }), 'read')
  const [page] = of(a.loaded(read?.token ?? 0, ok(revisions)), 'send')
  assert.equal(page?.message.kind === 'page' && page.message.revisions.length, 1)
})

test('collecting a withheld revision leaves the digest as it is', () => {
  const { a, revisions } = withOld()
  a.up(B)
  pull(a, revisions)
  const before = a.digest
  const removed = revisions
    .slice(1, 2)
    .map((one) => ({ item: one.item, origin: PUBLIC, seq: one.seq, hash: revisionHash(one) }))
  a.collected(ok({ removed, more: false, items: 2, conflicts: 0 }))
  assert.deepEqual([a.digest, a.hasWithheld], [before, false])
})
