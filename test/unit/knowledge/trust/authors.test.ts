import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DAY_MS, nodeId } from '../../../../src/common/index.ts'
import type { Standing } from '../../../../src/knowledge/trust/index.ts'
import { NOW, Office } from '../../../support/trust.ts'

const standing = (office: Office, name: string, now = NOW): Standing =>
  office.judged().authors.standing(nodeId(name), now)

test("a member is trusted from the start, a guest after a member's decision", () => {
  const office = new Office().let('ana', { days: 0 }).let('bo').guest('gus')
  assert.deepEqual([standing(office, 'ana'), standing(office, 'gus')], ['member', 'new'])
  assert.equal(standing(office, 'gus', NOW + 1000 * DAY_MS), 'new', 'it does not pass by waiting')
  office.decide('bo', 'trust', 'gus', NOW - 2000)
  office.decide('bo', 'guest', 'ana', NOW - 1000)
  assert.deepEqual([standing(office, 'ana'), standing(office, 'gus')], ['new', 'member'])
  office.decide('bo', 'guest', 'gus', NOW - 3000)
  assert.equal(standing(office, 'gus'), 'member', 'the newest decision counts, whatever arrived last')
})

test('decisions about guests count from members that may admit', () => {
  const counts = (by: string, prepare: (office: Office) => void = () => {}): boolean => {
    const office = new Office().let('ana').let('bo').guest('gus').let('wim', { mayAdmit: false })
    office.let('rob', { standing: 'revoked', revoked: NOW - 5 * DAY_MS })
    prepare(office)
    office.decide(by, 'guest', 'ana', NOW - DAY_MS)
    return standing(office, 'ana') === 'new'
  }
  assert.deepEqual(
    ['me', 'bo', 'gus', 'wim', 'rob', 'ghost'].map((by) => counts(by)),
    [true, true, false, false, false, false],
  )
  assert.ok(
    counts('bo', (office) => void office.decide('me', 'guest', 'bo', NOW - 1000)),
    'bo was a member then',
  )
  assert.ok(!counts('bo', (office) => void office.decide('me', 'guest', 'bo', NOW - 2 * DAY_MS)))
  assert.ok(!counts('bo', (office) => office.let('bo', { days: 0.5 })), 'it is dated before the admission of bo')
})

test('a guest cannot make itself a member, nor its admitter a guest', () => {
  const office = new Office().let('bo').guest('gus')
  office.decide('gus', 'trust', 'gus')
  office.decide('gus', 'guest', 'me')
  const { authors } = office.judged()
  assert.deepEqual(
    ['gus', 'me', 'bo'].map((name) => authors.isGuest(nodeId(name), NOW)),
    [true, false, false],
  )
})

test('a token for guests makes guests, also if its record arrives last', () => {
  const office = new Office().let('ana').let('bo')
  office.decide('bo', 'trust', 'ana', NOW - DAY_MS, 'token-1')
  assert.equal(standing(office, 'ana'), 'member')
  office.decide('me', 'guest', 'token-1', NOW - 2 * DAY_MS)
  assert.equal(standing(office, 'ana'), 'new')
  office.decide('me', 'trust', 'ana', NOW - 1000)
  assert.equal(standing(office, 'ana'), 'member')
})

test('nodes admitted by a guest are guests; members it renews stay members', () => {
  const [gus, ana] = [nodeId('gus'), nodeId('ana')]
  const office = new Office().guest('gus', { days: 99 })
  office.let('ana', { days: 5, host: gus }).let('cy', { days: 3, host: ana }).let('old', { days: 200, host: gus })
  office.decide('ana', 'trust', 'gus')
  office.decide('cy', 'guest', 'me')
  const guests = (): readonly string[] => {
    const { authors } = office.judged()
    return ['me', 'gus', 'ana', 'cy', 'old'].filter((name) => authors.isGuest(nodeId(name), NOW))
  }
  assert.deepEqual(guests(), ['gus', 'ana', 'cy'])
  const since = NOW - 5 * DAY_MS
  office.say('me', { v: 1, kind: 'decision', decide: 'guest', about: 'ana', since }, NOW - 1000)
  office.let('ana', { days: 5, host: nodeId('me') })
  assert.deepEqual(guests(), ['gus', 'ana', 'cy'], 'a member renewed the certificate of ana')
  office.decide('me', 'trust', 'ana', NOW - 500)
  assert.deepEqual(guests(), ['gus'])
})

test('all nodes agree on guests, in any order of decisions', async () => {
  const names = ['me', 'ana', 'bo', 'cy'] as const
  const decisions = fc.array(
    fc.record({
      by: fc.constantFrom(...names),
      about: fc.constantFrom(...names),
      decide: fc.constantFrom('trust' as const, 'guest' as const),
      minute: fc.nat(20),
    }),
    { maxLength: 12 },
  )
  await fc.assert(
    fc.property(decisions, fc.iterator(fc.nat(), { minLength: Infinity }), (all, chance) => {
      const office = new Office().let('ana').let('bo').let('cy')
      for (const { about, by, decide, minute } of all) office.decide(by, decide, about, NOW - minute * 60_000)
      const guests = (revisions: typeof office.revisions): readonly boolean[] => {
        const { authors } = office.judged(revisions)
        return names.map((name) => authors.isGuest(nodeId(name), NOW))
      }
      const shuffled = office.revisions
        .map((revision) => ({ revision, at: chance.next().value as number }))
        .sort((a, b) => a.at - b.at)
        .map(({ revision }) => revision)
      assert.deepEqual(guests(shuffled), guests(office.revisions))
    }),
  )
})

test('an unknown node is a guest, a revoked one quarantined', () => {
  const office = new Office().let('ana', { standing: 'stranger', days: 1000 }).let('bo', { standing: 'revoked' })
  office.item('of ana', 'ana')
  assert.equal(standing(office, 'ana'), 'new')
  assert.equal(office.verdict(office.item('of bo', 'bo')).state, 'quarantined')
})

test("a block applies to its owner's nodes, until it is removed", () => {
  const office = new Office().let('ana').let('sister', { standing: 'same-owner' }).let('bo')
  const item = office.item('of ana', 'ana')
  const decide = (by: string, what: 'block' | 'unblock', at: number): void =>
    void office.say(by, { v: 1, kind: 'decision', decide: what, about: 'ana' }, at)
  decide('bo', 'block', NOW - 9000)
  assert.equal(standing(office, 'ana'), 'member')
  decide('sister', 'block', NOW - 8000)
  assert.equal(office.verdict(item).state, 'blocked')
  decide('me', 'unblock', NOW - 7000)
  assert.equal(office.verdict(item).state, 'offered')
  decide('me', 'block', NOW - 7500)
  assert.equal(office.verdict(item).state, 'offered', 'the newest word counts, whatever came last')
})

test('reports of a blocked author do not count', () => {
  const office = new Office().let('e1', { owner: 'eve' }).let('e2', { owner: 'eve' })
  const item = office.item('mine', 'me')
  office.report('e1', { item, result: 'failed' })
  assert.equal(office.verdict(item).tally.count.tried, 1)
  office.say('me', { v: 1, kind: 'decision', decide: 'block', about: 'eve' })
  assert.equal(office.verdict(item).tally.count.tried, 0)
  assert.equal(standing(office, 'e2'), 'blocked')
})

test('an owner cannot block their own nodes', () => {
  const office = new Office().let('sister', { standing: 'same-owner', owner: 'me' })
  for (const about of ['me', 'sister']) office.say('me', { v: 1, kind: 'decision', decide: 'block', about })
  assert.deepEqual([standing(office, 'me'), standing(office, 'sister')], ['local', 'same-owner'])
})

test('withdrawals count from the own owner, members and the author, not from guests', () => {
  const from = (by: string): string => {
    const office = new Office().let('ana').let('bo').guest('nu')
    const item = office.item('of ana', 'ana')
    office.withdraw(by, 'ana')
    return office.verdict(item).state
  }
  assert.deepEqual(['me', 'bo', 'ana', 'nu', 'ghost'].map(from), [
    'withdrawn',
    'withdrawn',
    'withdrawn',
    'offered',
    'offered',
  ])
})

test("only the own owner withdraws the own owner's items", () => {
  const office = new Office().let('ana')
  const item = office.item('mine', 'me')
  office.withdraw('ana', 'me')
  assert.equal(office.verdict(item).state, 'offered')
  office.withdraw('me', 'me')
  assert.equal(office.verdict(item).state, 'withdrawn')
})

test('a withdrawn or blocked author withdraws no one else', () => {
  const office = new Office().let('ana').let('eve')
  const item = office.item('of ana', 'ana')
  office.withdraw('eve', 'ana')
  assert.equal(office.verdict(item).state, 'withdrawn')
  office.withdraw('me', 'eve')
  assert.equal(office.verdict(item).state, 'offered')

  const blocked = new Office().let('ana').let('eve')
  const good = blocked.item('of ana', 'ana')
  blocked.withdraw('eve', 'ana')
  blocked.say('me', { v: 1, kind: 'decision', decide: 'block', about: 'eve' })
  assert.equal(blocked.verdict(good).state, 'offered')
})

test('a withdrawal is undone by its author or the own owner', () => {
  const undone = (by: string): string => {
    const office = new Office().let('ana').let('bo').let('cy')
    const item = office.item('of ana', 'ana')
    const id = office.withdraw('bo', 'ana')
    office.withdraw(by, 'ana', id)
    return office.verdict(item).state
  }
  assert.deepEqual(['bo', 'me', 'cy', 'ana'].map(undone), ['offered', 'offered', 'withdrawn', 'withdrawn'])
})

test('an author whose withdrawal was undone can withdraw others again', () => {
  const office = new Office().let('ana').let('eve')
  const item = office.item('of eve', 'eve')
  office.withdraw('me', 'ana', office.withdraw('me', 'ana'))
  office.withdraw('ana', 'eve')
  assert.equal(office.verdict(item).state, 'withdrawn')
})

test('a withdrawal covers later and backdated items', () => {
  const office = new Office().let('eve')
  office.withdraw('me', 'eve')
  for (const at of [NOW - 1, NOW - 90 * DAY_MS])
    assert.equal(office.verdict(office.item(`at ${at}`, 'eve', { at })).state, 'withdrawn')
})

test('a revocation has effect within seconds', () => {
  const office = new Office().let('ana')
  const { authors } = office.judged()
  assert.equal(authors.standing(nodeId('ana'), NOW), 'member')
  office.let('ana', { standing: 'revoked' })
  assert.equal(authors.standing(nodeId('ana'), NOW + 6_000), 'quarantined')
})

test('the newest certificate record of a node counts', () => {
  const office = new Office()
  office.say('ana', { v: 1, kind: 'card', certificate: 'second' }, NOW - 1000)
  office.say('ana', { v: 1, kind: 'card', certificate: 'first' }, NOW - 2000)
  assert.equal(office.judged().ledger.card(nodeId('ana')), 'second')
  assert.equal(office.judged().ledger.card(nodeId('bo')), undefined)
})
