import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS } from '../../../../src/common/index.ts'
import { peopleHelped } from '../../../../src/knowledge/trust/index.ts'
import { NOW, Office } from '../../../support/trust.ts'

test('people whom own items helped are counted once each, by their last report of the week', () => {
  const office = new Office().let('laptop', { owner: 'me', standing: 'same-owner' }).guest('nu')
  for (const name of ['ana', 'ben', 'cleo', 'dan', 'eve']) office.let(name)
  office.let('ana-2', { owner: 'ana' })
  const helped = (): ReturnType<typeof peopleHelped> => peopleHelped(office.judged().judge, NOW - 7 * DAY_MS, NOW)
  const [one, two, other] = [office.item('one', 'me'), office.item('two', 'laptop'), office.item('other', 'ana')]
  office.report('laptop', { item: one }).report('nu', { item: one }).report('dan', { item: one, anonymous: true })
  office.report('ben', { item: other }).report('dan', { item: one, at: NOW - 8 * DAY_MS })
  office.report('eve', { item: one, at: NOW - 2 * DAY_MS }).report('eve', { item: one, result: 'failed' })
  assert.equal(helped(), undefined)
  office.report('ana', { item: one }).report('ana-2', { item: two }).report('ben', { item: two, result: 'partly' })
  assert.deepEqual(helped(), { people: 2, item: two })
  office.report('cleo', { item: one })
  assert.equal(helped()?.people, 3)
  office.item('two', 'me', { deleted: true, at: NOW })
  assert.deepEqual(helped(), { people: 2, item: one })
})
