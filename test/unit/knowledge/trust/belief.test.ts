import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DAY_MS, HOUR_MS, nodeId, originId, recordId } from '../../../../src/common/index.ts'
import { OutcomeBook, type Report } from '../../../../src/knowledge/trust/ledger.ts'
import { CONFIRMED_MIN, evidenceText, peopleHelped, SHOWN_MIN } from '../../../../src/knowledge/trust/index.ts'
import { ITEM, NOW, Office, type Reported } from '../../../support/trust.ts'

test('without outcomes an item is believed like its author', () => {
  const office = new Office().let('sister', { standing: 'same-owner' }).guest('new').let('ana')
  const beliefs = (['me', 'sister', 'ana', 'new', 'missing'] as const).map((by) => {
    const item = office.item(`of ${by}`, by, { at: NOW - 1000 })
    const { belief, confirmed, state } = office.verdict(item)
    return [by, belief, confirmed, state]
  })
  assert.deepEqual(beliefs, [
    ['me', 1, true, 'offered'],
    ['sister', 0.95, true, 'offered'],
    ['ana', 0.8, true, 'offered'],
    ['new', 0.5, false, 'offered'],
    ['missing', 0.5, false, 'offered'],
  ])
})

/** Fifty guests with different owners and a hundred votes each, spread over two days. */
function fifty(office: Office, item: Reported['item'], result: 'worked' | 'failed'): void {
  for (let peer = 0; peer < 50; peer++) {
    office.guest(`peer${peer}`)
    for (let vote = 0; vote < 100; vote++)
      office.report(`peer${peer}`, { ...(item ? { item } : {}), result, at: NOW - vote * 0.48 * HOUR_MS })
  }
}

test('fifty guests with a hundred votes each do not lift an item over the threshold', () => {
  const bad = new Office()
  const item = bad.item('bad', 'me')
  for (const name of ['ana', 'bo', 'cy', 'di', 'ed', 'flo']) bad.let(name).report(name, { item, result: 'failed' })
  const before = bad.verdict(item)
  assert.equal(before.state, 'failing')
  fifty(bad, item, 'worked')
  const after = bad.verdict(item)
  assert.equal(after.state, 'failing')
  assert.ok(after.belief < SHOWN_MIN)

  const unknown = new Office().guest('new')
  const fresh = unknown.item('fresh', 'new', { at: NOW - DAY_MS })
  fifty(unknown, fresh, 'worked')
  const voted = unknown.verdict(fresh)
  assert.ok(!voted.confirmed, 'it is not made a known fix')
  assert.equal(voted.state, 'review', 'and a user should look')
})

test('fifty guests with a hundred votes each do not sink a good item', () => {
  for (const by of ['me', 'ana']) {
    const office = new Office().let('ana')
    const item = office.item('good', by)
    const before = office.verdict(item)
    fifty(office, item, 'failed')
    const after = office.verdict(item)
    assert.equal(after.state, 'offered', by)
    assert.equal(after.confirmed, true, by)
    assert.ok(before.belief - after.belief < 0.15, `${by}: ${before.belief} became ${after.belief}`)
  }
})

test("five members with verified successes confirm a guest's item", () => {
  const office = new Office().guest('new')
  const item = office.item('fresh', 'new', { at: NOW - DAY_MS })
  assert.equal(evidenceText(office.verdict(item)), 'from a guest, not confirmed yet')
  for (const name of ['ana', 'bo', 'cy', 'di']) office.let(name).report(name, { item })
  assert.equal(office.verdict(item).confirmed, false)
  office.let('ed').report('ed', { item })
  assert.equal(office.verdict(item).confirmed, true)
  assert.equal(evidenceText(office.verdict(item)), 'worked 5 of 5 times for 5 people')
})

test('an unverified report has half the weight', () => {
  const office = new Office().guest('new')
  const item = office.item('fresh', 'new', { at: NOW - DAY_MS })
  for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'])
    office.let(name).report(name, { item, verified: false })
  assert.equal(office.verdict(item).confirmed, false)
  office.let('j').report('j', { item, verified: false })
  assert.equal(office.verdict(item).confirmed, true)
})

test("the user's own experience counts most", () => {
  const office = new Office().guest('new')
  const item = office.item('fresh', 'new', { at: NOW - DAY_MS })
  office.report('me', { item, at: NOW - 2 * HOUR_MS })
  assert.equal(office.verdict(item).confirmed, true)
  office.report('me', { item, result: 'failed', at: NOW - HOUR_MS })
  const { confirmed, state } = office.verdict(item)
  assert.deepEqual([confirmed, state], [false, 'offered'])
  assert.match(evidenceText(office.verdict(item)) ?? '', /failed here/)
})

test('authors cannot confirm their own items, on any node', () => {
  const office = new Office().guest('new', { owner: 'eve' }).let('second', { days: 20, owner: 'eve' })
  const item = office.item('own', 'new', { at: NOW - 15 * DAY_MS })
  for (let day = 1; day <= 10; day++)
    for (const name of ['new', 'second']) office.report(name, { item, at: NOW - day * DAY_MS })
  const { confirmed, tally } = office.verdict(item)
  assert.deepEqual([confirmed, tally.count.tried, tally.guests.tried], [false, 0, 0])
})

test('the last try of an author counts if it failed', () => {
  const office = new Office().let('ana', { owner: 'ana' })
  const item = office.item('own', 'ana', { at: NOW - 15 * DAY_MS })
  office.report('ana', { item, result: 'failed', at: NOW - 2 * DAY_MS })
  assert.match(evidenceText(office.verdict(item)) ?? '', /tried once and failed/)
  office.report('ana', { item, at: NOW - DAY_MS })
  assert.equal(office.verdict(item).tally.count.tried, 0)
})

test('an edit that keeps the solution keeps the evidence', () => {
  const office = new Office().let('ana', { owner: 'ana' }).let('ben', { owner: 'ben' })
  const item = office.item('own', 'ana', { at: NOW - 15 * DAY_MS })
  office.report('ana', { item, at: NOW - 4 * DAY_MS })
  for (const day of [3, 2]) office.report('ben', { item, at: NOW - day * DAY_MS })
  office.item('own', 'ben', { at: NOW - DAY_MS })
  assert.equal(evidenceText(office.verdict(item)), 'worked 2 of 2 times for one person')
})

test('the writer of a solution cannot confirm it, whoever edits or restores it', () => {
  // Each version is an author and a solution. Ben is the first to write the last solution.
  for (const story of [
    'ana, ben b, ana b',
    'ana, ben b, ana b, ben b',
    'ana, ben b, ben c, ana b',
    'ana, ben b, ben deleted, ana b',
    'ben, ben b, ana',
    'ben, ben deleted, ana',
    'guest, ana b, ben',
    'guest, ana deleted, ben',
  ]) {
    const office = new Office().let('ana').let('ben').guest('guest')
    const versions = story.split(', ').map((version, day) => {
      const [by = '', solution = ''] = version.split(' ')
      const at = NOW - (20 - day) * DAY_MS
      return { solution, item: office.item('own', by, { at, solution, deleted: solution === 'deleted' }) }
    })
    const last = versions.at(-1) ?? assert.fail()
    office.report('ben', last).report('ana', { ...last, result: 'partly' })
    for (const order of ['as written', 'reversed']) {
      assert.equal(evidenceText(office.verdict(last.item)), 'worked partly for one person', `${story}; ${order}`)
      office.revisions.reverse()
    }
  }
})

test('the writer of a solution is thanked for it, and its editor is not', () => {
  const helped = (writer: string, editor: string): number | undefined => {
    const office = new Office().let('ana')
    const item = office.item('own', writer)
    office.report('ana', { item }).item('own', editor, { at: NOW - DAY_MS })
    return peopleHelped(office.judged().judge, 0, NOW)?.people
  }
  assert.deepEqual([helped('me', 'ana'), helped('ana', 'me')], [1, undefined])
})

test('one member alone neither confirms nor removes an item', () => {
  for (const result of ['worked', 'failed'] as const) {
    const office = new Office().guest('new')
    const item = office.item('fresh', 'new', { at: NOW - 50 * DAY_MS })
    for (let node = 0; node < 10; node++) {
      office.let(`n${node}`, { owner: 'eve' })
      for (let day = 0; day < 40; day++) office.report(`n${node}`, { item, result, at: NOW - day * DAY_MS })
    }
    const { confirmed, state, tally } = office.verdict(item)
    assert.deepEqual([confirmed, state, tally.count.people, tally.count.tried], [false, 'offered', 1, 5])
  }
})

test('all anonymous reports count as one guest', () => {
  const office = new Office()
  const item = office.item('mine', 'me')
  for (let node = 0; node < 30; node++)
    office.let(`n${node}`).report(`n${node}`, { item, result: 'failed', anonymous: true, at: NOW - node * HOUR_MS })
  const { belief, tally } = office.verdict(item)
  assert.deepEqual([tally.guests.people, tally.count.people], [1, 0])
  assert.ok(belief > 0.9)
})

test('reports from before the admission and from the future do not count', () => {
  const office = new Office().let('late', { days: 10 }).let('ahead')
  const item = office.item('mine', 'me')
  office.report('late', { item, at: NOW - 11 * DAY_MS }).report('ahead', { item, at: NOW + HOUR_MS })
  const { tally } = office.verdict(item)
  assert.deepEqual([tally.count.tried, tally.guests.tried], [0, 0])
  assert.equal(office.judged().judge.verdict(item, NOW + 2 * HOUR_MS).tally.count.tried, 1, 'until it is time')
})

const anyReports = fc.array(
  fc.record({
    by: fc.constantFrom('ana', 'bo', 'cy', 'me', 'nu1', 'nu2', 'nu3', 'ghost'),
    result: fc.constantFrom('worked' as const, 'partly' as const, 'failed' as const, 'inapplicable' as const),
    minutes: fc.integer({ min: 0, max: 6 * 24 * 60 }),
    verified: fc.boolean(),
    anonymous: fc.boolean(),
  }),
  { maxLength: 60 },
)
type Said = typeof anyReports extends fc.Arbitrary<infer T> ? T : never

function officeOf(
  reports: Said,
  author = 'zoe',
): { readonly office: Office; readonly item: NonNullable<Reported['item']> } {
  const office = new Office().let('zoe').guest('new')
  for (const name of ['ana', 'bo', 'cy']) office.let(name)
  for (const name of ['nu1', 'nu2', 'nu3']) office.guest(name)
  const item = office.item('it', author, { at: NOW - 7 * DAY_MS })
  for (const { by, minutes, ...said } of reports) office.report(by, { ...said, item, at: NOW - minutes * 60_000 })
  return { office, item }
}

test('order and repetition of reports make no difference', async () => {
  await fc.assert(
    fc.property(anyReports, fc.iterator(fc.nat(), { minLength: Infinity }), (reports, chance) => {
      const { item, office } = officeOf(reports)
      const twice = [...office.revisions, ...office.revisions.filter((_, index) => index % 3 === 0)]
      const shuffled = twice
        .map((revision) => ({ revision, at: chance.next().value as number }))
        .sort((a, b) => a.at - b.at)
        .map(({ revision }) => revision)
      assert.deepEqual(office.judged(shuffled).judge.verdict(item, NOW), office.verdict(item))
    }),
  )
})

test('limits: five per hour, one per day, five days per owner', async () => {
  await fc.assert(
    fc.property(anyReports, (reports) => {
      const { item, office } = officeOf(reports)
      const { count, guests } = office.verdict(item).tally
      assert.ok(count.people <= 4 && guests.people <= 5)
      assert.ok(count.tried <= 5 * count.people && guests.tried <= 5 * guests.people)
    }),
  )
})

test('reports of guests move no item across a threshold', async () => {
  const isNew = (by: string, anonymous: boolean): boolean => anonymous || by.startsWith('nu') || by === 'ghost'
  const side = (belief: number): number => Number(belief >= SHOWN_MIN) + Number(belief >= CONFIRMED_MIN)
  await fc.assert(
    fc.property(anyReports, fc.constantFrom('zoe', 'new', 'me'), (reports, author) => {
      const all = officeOf(reports, author)
      const without = officeOf(
        reports.filter(({ anonymous, by }) => !isNew(by, anonymous)),
        author,
      )
      const { belief, state } = all.office.verdict(all.item)
      if (state === 'review') return
      const before = without.office.verdict(without.item).belief
      assert.equal(side(belief), side(before))
      assert.ok(Math.abs(belief - before) < 0.15)
    }),
    { numRuns: 300 },
  )
})

test('the sixth report of an hour does not count', () => {
  const office = new Office().let('ana')
  const item = office.item('mine', 'me')
  for (let minute = 0; minute < 5; minute++) office.report('ana', { item, at: NOW - DAY_MS + minute * 60_000 })
  office.report('ana', { item, result: 'failed', at: NOW - DAY_MS + 6 * 60_000 })
  assert.deepEqual(office.verdict(item).tally.count, { tried: 1, worked: 1, partly: 0, people: 1 })
})

test('the last report of a day counts', () => {
  const office = new Office().let('ana')
  const item = office.item('mine', 'me')
  office.report('ana', { item, at: NOW - 3 * HOUR_MS }).report('ana', { item, result: 'failed', at: NOW - HOUR_MS })
  assert.deepEqual(office.verdict(item).tally.count, { tried: 1, worked: 0, partly: 0, people: 1 })
})

test("a guest's report does not gain weight over time", () => {
  const office = new Office()
  const item = office.item('mine', 'me')
  for (let peer = 0; peer < 20; peer++) office.guest(`p${peer}`).report(`p${peer}`, { item, result: 'failed' })
  const { judge } = office.judged()
  const later = judge.verdict(item, NOW + 30 * DAY_MS)
  assert.deepEqual([later.confirmed, later.tally.count.people], [true, 0])
})

test('two nodes of one owner share the limits', () => {
  const office = new Office().let('a1', { owner: 'ana' }).let('a2', { owner: 'ana' })
  const item = office.item('mine', 'me')
  for (let minute = 0; minute < 5; minute++) office.report('a1', { item, at: NOW - DAY_MS + minute * 60_000 })
  office.report('a2', { item, result: 'failed', at: NOW - DAY_MS + 6 * 60_000 })
  assert.deepEqual(office.verdict(item).tally.count, { tried: 1, worked: 1, partly: 0, people: 1 })
})

test("a member's item that failed here is offered with a warning", () => {
  const office = new Office().let('ana')
  const item = office.item('of ana', 'ana')
  assert.equal(office.verdict(item).confirmed, true)
  office.report('me', { item, result: 'failed' })
  const { confirmed, state } = office.verdict(item)
  assert.deepEqual([confirmed, state], [false, 'offered'])
})

test('stored reports per node and item are limited to the newest', () => {
  const book = new OutcomeBook()
  const report = (hour: number, number: number): Report => ({
    id: recordId(`o_${hour} ${number}`),
    origin: originId(nodeId('ana'), '00000001'),
    seq: 1,
    node: nodeId('ana'),
    hlc: (hour * 60 + number) * 60_000 * 1024,
    at: (hour * 60 + number) * 60_000,
    result: 'worked',
    verified: true,
    anonymous: false,
  })
  for (let hour = 0; hour < 100; hour++)
    for (let number = 0; number < 9; number++) for (const _ of [1, 2]) book.add(ITEM, report(hour, number))
  const kept = book.of(ITEM).get(nodeId('ana')) ?? []
  assert.deepEqual([kept.length, new Set(kept.map(({ id }) => id)).size], [160, 160])
  assert.equal(kept[0]?.at, 68 * HOUR_MS)
})
