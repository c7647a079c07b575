import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DAY_MS, itemId, type ItemId } from '../../../../src/common/index.ts'
import { authorsCalled, inReview, reachOf } from '../../../../src/knowledge/trust/index.ts'
import { NOW, Office } from '../../../support/trust.ts'

const missing = itemId(`k_${'m'.repeat(16)}`)
const decide = (office: Office, what: 'accept' | 'reject', about: ItemId, by = 'me'): void =>
  void office.say(by, { v: 1, kind: 'decision', decide: what, about })

test('an item has at most the trust of its weakest source', () => {
  const office = new Office().let('ana').guest('nu')
  const root = office.item('root', 'nu')
  const middle = office.item('middle', 'me', { from: [root] })
  const leaf = office.item('leaf', 'me', { from: [office.item('other', 'ana'), middle] })
  assert.deepEqual(
    [middle, leaf].map((item) => office.verdict(item).standing),
    ['new', 'new'],
  )
  assert.equal(office.verdict(office.item('clean', 'me', { from: [office.item('other', 'ana')] })).belief, 0.8)
})

test("a missing source counts like a guest's, and cycles end", () => {
  const office = new Office()
  assert.equal(office.verdict(office.item('orphan', 'me', { from: [missing] })).standing, 'new')
  const [a, b] = [office.item('a', 'me'), office.item('b', 'me')]
  office.item('a', 'me', { from: [b], at: NOW - DAY_MS })
  office.item('b', 'me', { from: [a], at: NOW - DAY_MS })
  assert.equal(office.verdict(a).standing, 'local')
})

test('crossing sources are visited once, and distant ones count as unknown', () => {
  const office = new Office().let('ana')
  let layer: readonly ItemId[] = []
  const layers: (readonly ItemId[])[] = []
  for (let depth = 0; depth < 20; depth++) {
    layer = Array.from({ length: 16 }, (_, at) => office.item(`${depth} ${at}`, 'ana', { from: layer }))
    layers.push(layer)
  }
  const { judge } = office.judged()
  assert.equal(judge.verdict(layers[10]?.[0] as ItemId, NOW).standing, 'member')
  assert.equal(judge.verdict(layers[19]?.[0] as ItemId, NOW).standing, 'new')
})

test("of one author's versions the newest counts", () => {
  const office = new Office().guest('nu')
  const source = office.item('source', 'nu')
  const item = office.item('mine', 'me', { at: NOW - 1000 })
  office.item('mine', 'me', { at: NOW - 2000, from: [source] })
  assert.equal(office.verdict(item).standing, 'local')
})

test('a withdrawal includes derived items, and an owner can keep one', () => {
  const office = new Office().let('eve')
  const root = office.item('root', 'eve')
  const mine = office.item('mine', 'me', { from: [root] })
  const leaf = office.item('leaf', 'me', { from: [mine] })
  assert.equal(office.verdict(leaf).state, 'offered')
  office.withdraw('me', 'eve')
  assert.deepEqual(
    [root, mine, leaf].map((item) => office.verdict(item).state),
    ['withdrawn', 'withdrawn', 'withdrawn'],
  )
  decide(office, 'accept', mine)
  assert.deepEqual(
    [mine, leaf].map((item) => office.verdict(item).state),
    ['offered', 'offered'],
  )
})

/** Items of which each is made from some earlier ones. */
const forests = fc.array(
  fc.record({ by: fc.constantFrom('eve', 'ana', 'me', 'nu'), from: fc.array(fc.nat(30), { maxLength: 3 }) }),
  { minLength: 1, maxLength: 14 },
)

test('a withdrawal removes exactly the listed items', async () => {
  await fc.assert(
    fc.property(forests, (plan) => {
      const office = new Office().let('ana').let('eve').guest('nu')
      const items: ItemId[] = []
      const tainted = new Set<ItemId>()
      for (const [index, { by, from }] of plan.entries()) {
        const sources = [...new Set(from.filter((at) => at < index).map((at) => items[at] as ItemId))]
        const item = office.item(`item ${index}`, by, { from: sources })
        items.push(item)
        if (by === 'eve' || sources.some((source) => tainted.has(source))) tainted.add(item)
      }
      const { authors, ledger } = office.judged()
      const { derived, written } = reachOf(ledger, authors, 'eve', NOW)
      assert.deepEqual(new Set([...written, ...derived]), tainted)
      office.withdraw('me', 'eve')
      const { judge } = office.judged()
      for (const item of items) assert.equal(judge.verdict(item, NOW).state === 'withdrawn', tainted.has(item), item)
    }),
  )
})

test('a guest cannot replace or delete items of others', () => {
  const office = new Office().let('ana').guest('nu')
  const item = office.item('good', 'ana')
  office.item('good', 'nu', { at: NOW - 1000, text: 'bad' })
  const { judge } = office.judged()
  assert.ok(judge.standingClaim(item, NOW)?.origin.startsWith('ana.'))
  office.item('good', 'nu', { at: NOW - 500, deleted: true })
  assert.equal(office.verdict(item).state, 'offered')
  office.item('good', 'ana', { at: NOW - 100, deleted: true })
  assert.equal(office.verdict(item).state, 'gone')
})

test('among members the newest version counts', () => {
  const office = new Office().let('ana').let('bo')
  const item = office.item('good', 'ana')
  office.item('good', 'bo', { at: NOW - 1000 })
  assert.ok(office.judged().judge.standingClaim(item, NOW)?.origin.startsWith('bo.'))
})

test('a guest edits and deletes only its own items', () => {
  const office = new Office().guest('nu').guest('gus')
  const item = office.item('of nu', 'nu', { at: NOW - 3000 })
  office.item('of nu', 'gus', { at: NOW - 2000, deleted: true })
  const author = (): string | undefined => office.judged().judge.standingClaim(item, NOW)?.origin.split('.')[0]
  assert.deepEqual([author(), office.verdict(item).state], ['nu', 'offered'])
  office.item('of nu', 'nu', { at: NOW - 1000, deleted: true })
  assert.equal(office.verdict(item).state, 'gone')
})

test('the present version is the same for every viewer', () => {
  const office = new Office().let('ana').let('bo').guest('gus')
  const item = office.item('shared', 'me', { at: NOW - 4000 })
  for (const [by, at] of [
    ['bo', 3000],
    ['ana', 2000],
    ['gus', 1000],
  ] as const)
    office.item('shared', by, { at: NOW - at })
  const seenBy = (viewer: string): string | undefined => {
    for (const [node, fact] of office.facts)
      office.facts.set(node, { ...fact, standing: node === viewer ? 'local' : 'member' })
    return office.judged().judge.standingClaim(item, NOW)?.origin.split('.')[0]
  }
  assert.deepEqual(['me', 'ana', 'bo', 'gus'].map(seenBy), ['ana', 'ana', 'ana', 'ana'])
})

test('the author of a skipped version is not the author of the item', () => {
  const office = new Office().let('ana').let('eve')
  const item = office.item('good', 'ana', { at: NOW - 2000 })
  office.item('good', 'eve', { at: NOW - 1000 })
  assert.equal(office.verdict(item).author, 'eve')
  office.decide('me', 'block', 'eve')
  assert.deepEqual([office.verdict(item).author, office.verdict(item).state], ['ana', 'offered'])
})

test('conflicting versions are listed with their authors', () => {
  const office = new Office().let('eve').guest('nu')
  const item = office.item('good', 'eve')
  office.item('good', 'nu')
  office.withdraw('me', 'eve')
  const { state, standing } = office.verdict(item)
  assert.deepEqual([state, standing], ['offered', 'new'])
  const { authors, ledger } = office.judged()
  assert.ok(!reachOf(ledger, authors, 'eve', NOW).written.includes(item))
})

test('items with only guests behind them wait for review after a burst', () => {
  const office = new Office().guest('nu')
  const item = office.item('fresh', 'nu', { at: NOW - DAY_MS })
  const vote = (peer: number): void => {
    office.guest(`p${peer}`)
    for (let times = 0; times < 9; times++) office.report(`p${peer}`, { item, at: NOW - 1000 - times })
  }
  vote(1)
  vote(2)
  assert.equal(office.verdict(item).state, 'offered', 'five of each count')
  vote(3)
  assert.equal(office.verdict(item).state, 'review')
  assert.match(office.verdict(item).why ?? '', /guests/)
  const { judge } = office.judged()
  assert.deepEqual(inReview(judge, NOW, 10), [item])
  decide(office, 'accept', item, 'p1')
  assert.equal(office.verdict(item).state, 'review', 'not by anybody')
  decide(office, 'accept', item)
  assert.deepEqual([office.verdict(item).state, office.verdict(item).confirmed], ['offered', true])
  decide(office, 'reject', item)
  assert.equal(office.verdict(item).state, 'rejected')
})

test("a burst is far above the members' rate", () => {
  const office = new Office().guest('nu')
  const item = office.item('fresh', 'nu', { at: NOW - DAY_MS })
  for (let peer = 0; peer < 4; peer++) {
    office.let(`old${peer}`)
    office.report(`old${peer}`, { item, at: NOW - 36_000_000, verified: false })
  }
  const vote = (peer: number): void => {
    office.guest(`p${peer}`)
    for (let times = 0; times < 5; times++)
      office.report(`p${peer}`, { item, verified: false, at: NOW - 3_700_000 - times })
  }
  for (let peer = 0; peer < 3; peer++) vote(peer)
  assert.equal(office.verdict(item).state, 'offered', 'fifteen against four in an hour')
  vote(3)
  assert.equal(office.verdict(item).state, 'review')
})

test('a burst never hides a confirmed item', () => {
  const office = new Office().let('ana').guest('nu')
  const items = [
    office.item('mine', 'me'),
    office.item('of ana', 'ana'),
    office.item('tried', 'nu', { at: NOW - DAY_MS }),
  ]
  office.report('me', { item: items[2] as ItemId })
  for (let peer = 0; peer < 20; peer++) {
    office.guest(`p${peer}`)
    for (const item of items) office.report(`p${peer}`, { item, result: 'failed', at: NOW - 1000 })
  }
  for (const item of items)
    assert.deepEqual([office.verdict(item).state, office.verdict(item).confirmed], ['offered', true])
})

test('a guest that writes more than an item a minute waits for review; an importing member does not', () => {
  const office = new Office().let('ana').guest('nu')
  const write = (by: string, count: number): ItemId[] =>
    Array.from({ length: count }, (_, index) => office.item(`${by} ${index}`, by, { at: NOW - 1_800_000 + index }))
  const [theirs] = write('nu', 60)
  assert.equal(office.verdict(theirs as ItemId).state, 'offered')
  const [first] = write('nu', 61)
  const [imported] = write('ana', 200)
  const earlier = office.item('earlier', 'nu', { at: NOW - DAY_MS / 2 })
  assert.deepEqual(
    [first, imported, earlier].map((item) => office.verdict(item as ItemId).state),
    ['review', 'offered', 'offered'],
  )
})

test("a guest's contradiction of a confirmed item waits for review", () => {
  const office = new Office().let('ana').guest('nu')
  const good = office.item('good', 'ana')
  const item = office.item('other answer', 'nu', { at: NOW - DAY_MS })
  assert.equal(office.verdict(item).state, 'offered')
  office.collisions.set(item, good)
  assert.equal(office.verdict(item).state, 'review')
  assert.match(office.verdict(item).why ?? '', new RegExp(good))
  decide(office, 'reject', good)
  assert.equal(office.verdict(item).state, 'offered')
  decide(office, 'accept', good)
  assert.equal(office.verdict(item).state, 'review')
  decide(office, 'accept', item)
  assert.equal(office.verdict(item).state, 'offered')
})

test('a contradiction affects only guests, and ends when the other author is gone', () => {
  const office = new Office().let('ana').let('bo').guest('nu')
  const good = office.item('good', 'ana')
  const [theirs, item] = [office.item('of bo', 'bo'), office.item('of nu', 'nu', { at: NOW - DAY_MS })]
  office.collisions.set(item, good).set(theirs, good)
  assert.deepEqual([office.verdict(theirs).state, office.verdict(item).state], ['offered', 'review'])
  office.withdraw('me', 'ana')
  assert.equal(office.verdict(item).state, 'offered')
})

test('deleted, unknown and failing items give their reason', () => {
  const office = new Office()
  const gone = office.item('gone', 'me', { deleted: true })
  const bad = office.item('bad', 'me')
  for (const name of ['a', 'b', 'c', 'd', 'e']) office.let(name).report(name, { item: bad, result: 'failed' })
  assert.deepEqual(
    [gone, missing, bad].map((item) => office.verdict(item).state),
    ['gone', 'gone', 'failing'],
  )
})

test('an author is found by id, owner, name, or the start of the id', () => {
  const office = new Office().let('12D3KooWana', { owner: 'team' }).let('12D3KooWbo')
  office.item('x', '12D3KooWana')
  office.item('y', '12D3KooWbo')
  const { authors, ledger } = office.judged()
  const called = (name: string): readonly string[] => authorsCalled(ledger, authors, name, NOW)
  assert.deepEqual(called('12D3KooWana'), ['12D3KooWana'])
  assert.deepEqual(called('team'), ['team'])
  assert.deepEqual(called('12D3KooWb'), ['12D3KooWbo'])
  assert.deepEqual(called('12D3KooW'), ['12D3KooWana', '12D3KooWbo'])
  assert.deepEqual(called('12'), [])
})

test("private items of a former identity are this node's own, and its shared ones are not", () => {
  for (const standing of ['revoked', 'member'] as const) {
    const office = new Office().let('former', { standing }).let('ana')
    office.decide('ana', 'guest', 'me')
    const item = office.item('private', 'former', { isPrivate: true })
    office.item('published', 'former', { isPrivate: true })
    const published = office.item('published', 'former')
    assert.deepEqual([office.verdict(item).state, office.verdict(item).standing], ['offered', 'local'])
    assert.equal(office.verdict(published).standing, standing === 'revoked' ? 'quarantined' : 'member')
    office.item('private', 'me', { isPrivate: true, deleted: true })
    assert.equal(office.verdict(item).state, 'gone')
  }
})
