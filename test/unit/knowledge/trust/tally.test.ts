import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS, type NodeId } from '../../../../src/common/index.ts'
import { tally, type Weight } from '../../../../src/knowledge/trust/tally.ts'
import { ITEM, NOW, Office } from '../../../support/trust.ts'

const weighed = (office: Office, os?: string): Weight => {
  const { authors } = office.judged()
  return tally(authors, ITEM, 'me' as NodeId, NOW, { os }).known
}
const one = (at: number, os?: string): Office => new Office().let('ana').report('ana', { at, ...(os ? { os } : {}) })

test('outcomes lose weight after a month, but never all', () => {
  const fresh = weighed(one(NOW - DAY_MS)).all
  assert.equal(weighed(one(NOW - 29 * DAY_MS)).all, fresh)
  const ages = [31, 100, 400, 1200, 4000].map((days) => {
    const office = new Office().let('ana', { days: 5000 }).report('ana', { at: NOW - days * DAY_MS })
    return weighed(office).all
  })
  assert.deepEqual(
    ages,
    ages.toSorted((a, b) => b - a),
  )
  assert.ok(ages.every((all) => all < fresh && all > 0))
  assert.equal(ages[3], ages[4], 'there is a least')
})

test('outcomes from another system have half the weight', () => {
  const office = one(NOW - DAY_MS, 'win32')
  assert.equal(weighed(office, 'linux').all * 2, weighed(office, 'win32').all)
  assert.equal(weighed(office).all, weighed(office, 'win32').all)
  assert.equal(weighed(one(NOW - DAY_MS), 'linux').all, weighed(office, 'win32').all, 'the place is unknown')
})
