import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS, HOUR_MS, type ItemId, nodeId, ok, originId } from '../../../../src/common/index.ts'
import { Collisions } from '../../../../src/knowledge/requests/collisions.ts'
import { listReview } from '../../../../src/knowledge/requests/outcomes.ts'
import { TrustService } from '../../../../src/knowledge/items/trust-service.ts'
import { readHistory } from '../../../../src/knowledge/requests/versions.ts'
import { finish, nodeContext, steps } from '../../../support/node-context.ts'
import { emptyState } from '../../../support/replica.ts'
import { NOW, Office } from '../../../support/trust.ts'
import { runSteps } from '../../../../src/node/engine/context/request-runner.ts'

/* Trust in a swarm with a long past: the work follows the items concerned, and nothing is cut off. */

const MET = { tool: 'npm', template: 'cannot find module', fingerprints: [] }

function trustIn(office: Office): TrustService {
  const trust = new TrustService({
    self: nodeId('me'),
    clock: { now: () => NOW },
    state: emptyState,
    trust: { facts: (node) => office.facts.get(node) },
  })
  trust.learn(office.revisions)
  trust.shifted()
  return trust
}

/** Writes items an hour apart, so that they are no burst. */
const itemsBy = (office: Office, by: string, count: number): readonly ItemId[] =>
  Array.from({ length: count }, (_, at) => office.item(`${by} ${at}`, by, { at: NOW - at * HOUR_MS }))

test("the review list and the check at the start judge only guests' items", (t) => {
  const office = new Office().let('ana').guest('nu')
  itemsBy(office, 'ana', 100)
  itemsBy(office, 'nu', 2)
  const trust = trustIn(office)
  const verdict = t.mock.method(trust.judge, 'verdict')
  finish(listReview(nodeContext({ trust, heads: () => steps([]) })))
  assert.ok(new Collisions(trust).isDue)
  assert.equal(verdict.mock.callCount(), 4)
})

test("all of a guest's items are checked for collisions at the start", () => {
  const office = new Office().guest('nu')
  const items = itemsBy(office, 'nu', 1_200)
  const trust = trustIn(office)
  const checked: ItemId[] = []
  const heads = (read: readonly ItemId[]) => {
    checked.push(...read)
    return steps([])
  }
  finish(new Collisions(trust).check(nodeContext({ trust, heads })))
  assert.deepEqual(checked, items)
})

test('thousands of reviews displace neither earlier reviews nor a block', () => {
  const office = new Office().let('eve').guest('nu')
  office.decide('me', 'block', 'eve')
  const items = itemsBy(office, 'nu', 4_200)
  for (const item of items) office.decide('me', 'reject', item)
  const trust = trustIn(office)
  assert.deepEqual([...trust.authors.blocked(NOW)], ['eve'])
  assert.ok(items.every((item) => trust.verdict(item).state === 'rejected'))
})

test('a guest stays a guest after thousands of members have joined with a token', () => {
  const office = new Office().guest('nu')
  for (let at = 0; at < 4_100; at++) office.decide('me', 'trust', `worker${at}`, NOW - HOUR_MS + at, 'token')
  assert.ok(trustIn(office).authors.isGuest(nodeId('nu'), NOW))
})

test("a member's known fix comes before one's own possible matches, however many they are", () => {
  const office = new Office().let('ana')
  const found = { level: 'near', why: [], differs: [] } as const
  const own = itemsBy(office, 'me', 30).map(
    (item) => ({ ...found, item, confidence: 0.84, band: 'similar' }) as const,
  )
  const known = { ...found, item: office.item('known', 'ana'), confidence: 0.9, band: 'known' } as const
  assert.equal(trustIn(office).weigh([...own, known])[0]?.match, known)
})

test('a block reindexes only the items that its author reported on or changed', () => {
  const office = new Office().let('ana').let('eve')
  const items = itemsBy(office, 'me', 10)
  for (const item of items) office.report('ana', { item, met: MET })
  office.report('eve', { item: office.item('tried', 'me'), met: MET })
  office.item('me 3', 'eve')
  office.item('me 4', 'ana')
  const tried = office.item('tried', 'me')
  const trust = trustIn(office)
  office.decide('me', 'block', 'eve')
  trust.learn(office.revisions.slice(-1))
  assert.deepEqual(trust.shifted(), [tried, items[3]])
  assert.deepEqual(trust.shifted(), [])
})

test("the status looks neither at members' edits nor at old outcomes", (t) => {
  const office = new Office().let('ana').guest('nu')
  for (const item of itemsBy(office, 'me', 10)) office.report('ana', { item, at: NOW - 30 * DAY_MS })
  itemsBy(office, 'ana', 10)
  for (let at = 0; at < 10; at++) office.item(`ana ${at}`, 'me')
  const proposed = office.item('me 0', 'nu', { at: NOW, deleted: true })
  const trust = trustIn(office)
  const standing = t.mock.method(trust.judge, 'standingClaim')
  assert.deepEqual([trust.revived, trust.proposals(), trust.helped], [1, [proposed], undefined])
  assert.equal(standing.mock.callCount(), 2)
})

test("the present version stays the member's behind more proposals than the store returns", () => {
  const office = new Office().let('ana').guest('nu')
  const item = office.item('fix', 'ana', { text: 'good' })
  const [revision] = office.revisions.slice(-1)
  assert.ok(revision)
  for (let at = 0; at < 300; at++) office.item('fix', 'nu', { text: `bad ${at}` })
  const node = nodeContext({
    trust: trustIn(office),
    versions: () => steps(office.revisions.slice(-256).toReversed()),
    heads: () => steps([{ row: 1, revision }]),
  })
  assert.equal(finish(readHistory(node, item)).present, revision)
})

test('hidden items are counted again only after a write or a revocation', (t) => {
  const office = new Office().let('ana', { standing: 'revoked' }).let('bo')
  itemsBy(office, 'ana', 3)
  itemsBy(office, 'bo', 2)
  const trust = trustIn(office)
  const scan = t.mock.method(trust.ledger, 'writtenOrDerived')
  assert.deepEqual([trust.hidden, trust.hidden, scan.mock.callCount()], [3, 3, 1])
  office.item('late', 'ana')
  trust.learn(office.revisions.slice(-1))
  assert.equal(trust.hidden, 4)
  office.let('bo', { standing: 'revoked' })
  // Passes the time for which facts about authors are cached.
  t.mock.getter(trust, 'now', () => NOW + HOUR_MS)
  assert.equal(trust.hidden, 6)
})

test('an item or an outcome makes a node judge no author again', (t) => {
  const office = new Office().let('ana').guest('nu').report('ana')
  const trust = trustIn(office)
  const isGuest = t.mock.method(trust.authors, 'isGuest')
  office.report('ana', { item: office.item('new', 'ana', { at: NOW }), at: NOW })
  trust.learn(office.revisions.slice(-2))
  assert.deepEqual([trust.shifted(), isGuest.mock.callCount()], [[], 0])
})

test('the outcomes of many nodes are counted again only after a write or a revocation', () => {
  const office = new Office()
  const item = office.item('popular', 'me')
  for (let at = 0; at < 100; at++) office.let(`job${at}`).report(`job${at}`, { item })
  const trust = trustIn(office)
  assert.equal(trust.verdict(item).tally, trust.verdict(item).tally)
  trust.learn(office.report('me', { item }).revisions.slice(-1))
  assert.equal(trust.verdict(item).tally.count.people, 101)
  office.let('job0', { standing: 'revoked' })
  trust.authors.refresh()
  assert.equal(trust.verdict(item).tally.count.people, 100)
})

test('an edit that lost its number is read where it was written again', () => {
  const office = new Office().let('ana')
  office.item('fix', 'me')
  const item = office.item('fix', 'ana')
  office.item('other', 'ana')
  const [, lost, other] = office.revisions
  assert.ok(lost && other)
  const head = { row: 4, revision: { ...lost, origin: originId(nodeId('ana'), '00000000') } }
  const trust = trustIn(office)
  trust.learn([head.revision])
  const store: Parameters<TrustService['heads']>[0] = {
    heads: (_items, done) => done(ok([head])),
    range: (_origin, seq, _to, _bytes, done) => done(ok([{ ...other, seq }])),
  }
  let read: unknown
  runSteps(trust.heads(store, [item]), (result) => (read = result))
  assert.deepEqual(read, ok([head]))
})
