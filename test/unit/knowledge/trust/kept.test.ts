import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS, type ItemId, nodeId } from '../../../../src/common/index.ts'
import { NOW, Office } from '../../../support/trust.ts'

const daysAgo = (days: number): number => NOW - days * DAY_MS
const revoked = (days: number) => ({ standing: 'revoked', revoked: daysAgo(days) }) as const

/** Returns the state and author of an item, which must not depend on the order of arrival. */
function shown(office: Office, item: ItemId): string {
  const [first, second] = [office.revisions, office.revisions.toReversed()].map((revisions) => {
    const { author, confirmed, state } = office.judged(revisions).judge.verdict(item, NOW)
    return `${state === 'offered' && !confirmed ? 'unconfirmed' : state} ${author}`
  })
  assert.equal(first, second)
  return first ?? ''
}

test('the items, edits, deletions, outcomes and purges of a revoked node count if they are kept', () => {
  const office = new Office().let('ana').let('cy').let('rob', revoked(2))
  const items = [office.item('own', 'rob'), office.item('edited', 'ana'), office.item('deleted', 'ana')]
  items.push(office.item('purged', 'cy'))
  office.item('edited', 'rob', { at: daysAgo(9) })
  office.item('deleted', 'rob', { at: daysAgo(9), deleted: true })
  office.report('rob', { at: daysAgo(9) }).withdraw('rob', 'cy')
  const all = () => [...items.map((item) => shown(office, item)), office.verdict().tally.count.tried]
  assert.deepEqual(all(), ['quarantined rob', 'offered ana', 'offered ana', 'offered cy', 0])
  office.keep('ana', 'rob')
  assert.deepEqual(all(), ['offered rob', 'offered rob', 'gone rob', 'withdrawn cy', 1])
  assert.equal(office.judged().authors.mayGovern(nodeId('rob'), NOW), false)
})

test("what a revoked node writes after that counts as a guest's, whatever date it gives", () => {
  const office = new Office().let('ana').let('rob', revoked(2))
  const [kept, ofAna] = [office.item('kept', 'rob'), office.item('of ana', 'ana')]
  office.keep('me', 'rob')
  const late = office.item('late', 'rob', { at: daysAgo(60) })
  office.item('of ana', 'rob', { at: daysAgo(9) })
  office.report('rob', { at: daysAgo(9) }).withdraw('rob', 'ana')
  assert.deepEqual(
    [kept, late, ofAna].map((item) => shown(office, item)),
    ['offered rob', 'unconfirmed rob', 'offered ana'],
  )
  assert.equal(office.verdict().tally.count.tried, 0)
})

test('only a full member keeps work, and a kept guest stays a guest', () => {
  const office = new Office().guest('gus').let('worker', { mayAdmit: false }).let('rob', revoked(2))
  const item = office.item('own', 'rob')
  for (const by of ['gus', 'worker', 'rob', 'unknown']) office.keep(by, 'rob', daysAgo(99.5))
  assert.equal(shown(office, item), 'quarantined rob')

  const ofGuest = office.guest('eve', revoked(2)).item('of eve', 'eve')
  office.keep('me', 'eve')
  assert.equal(shown(office, ofGuest), 'unconfirmed eve')
})

test('kept work is hidden when the member who kept it is revoked, unless that is kept too', () => {
  const office = new Office().let('rob', revoked(9)).let('ana', revoked(2))
  const item = office.item('own', 'rob')
  office.keep('ana', 'rob', daysAgo(8))
  assert.equal(shown(office, item), 'quarantined rob')
  office.keep('me', 'ana')
  assert.equal(shown(office, item), 'offered rob')
})

test('the corrections and outcomes of adopted nodes count, unlike those of other unknown nodes', () => {
  const office = new Office()
  const item = office.item('fix', 'ana')
  office.item('fix', 'bo', { at: daysAgo(9) })
  office.item('fix', 'gus', { at: daysAgo(8) })
  office.report('bo').report('gus')
  assert.equal(shown(office, item), 'unconfirmed ana')
  for (const name of ['ana', 'bo']) office.keep('me', name, daysAgo(1), 'adopt')
  assert.equal(shown(office, item), 'offered bo')
  assert.equal(office.verdict().tally.count.tried, 1)
  assert.equal(shown(office, office.item('of a later backup', 'bo')), 'unconfirmed bo')
  // The node joins another swarm.
  office.let('me', { standing: 'local', days: 0 })
  assert.equal(shown(office, item), 'unconfirmed ana')
})

test('a node that the lost swarm had revoked stays hidden', () => {
  const office = new Office()
  const item = office.item('stolen', 'rob')
  office.decide('me', 'adopt', 'rob')
  assert.equal(shown(office, item), 'quarantined rob')
})

test('a later decision of a node that knows less takes nothing back, nor does a second approval', () => {
  const office = new Office().let('ana', { days: 0 }).let('rob', revoked(9))
  const item = office.item('own', 'rob')
  office.keep('ana', 'rob', daysAgo(8))
  office.say('me', { v: 1, kind: 'decision', decide: 'keep', about: 'rob', written: {} })
  assert.equal(shown(office, item), 'offered rob')
})

test('an adoption does not apply to a node that is revoked or a guest', () => {
  const office = new Office().let('rob', revoked(2)).guest('gus')
  const items = ['rob', 'gus'].map((name) => office.item(name, name))
  for (const name of ['rob', 'gus']) office.keep('me', name, daysAgo(1), 'adopt')
  assert.deepEqual(
    items.map((item) => shown(office, item)),
    ['quarantined rob', 'unconfirmed gus'],
  )
})
