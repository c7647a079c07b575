import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DAY_MS } from '../../../../src/common/index.ts'
import { errorsTried, type TriedError } from '../../../../src/knowledge/trust/index.ts'
import { ITEM, NOW, Office, type Reported } from '../../../support/trust.ts'

const error = (template: string): TriedError => ({ tool: 'node', template, fingerprints: [] })
const [QUOTA, SPACE] = [error('disk quota exceeded'), error('no space left on device')]
const templates = (office: Office, result: 'failed' | 'helped' = 'helped'): string[] => {
  const { authors } = office.judged()
  return errorsTried(authors, ITEM, NOW)[result].map(({ template }) => template)
}

test('an error that an item helped against is added to it', () => {
  const office = new Office().let('ana').guest('nu')
  office.item('', 'me')
  office.report('ana', { met: QUOTA })
  office.report('nu', { met: error('of a new node') })
  office.report('missing', { met: error('of a stranger') })
  office.report('ana', { met: error('without a name'), anonymous: true })
  assert.deepEqual(templates(office), [QUOTA.template])
})

test('the last report of an owner counts', () => {
  const office = new Office().let('ana').let('ben')
  office.report('ana', { met: QUOTA, at: NOW - 3 * DAY_MS })
  assert.deepEqual(templates(office), [QUOTA.template])
  office.report('ana', { met: QUOTA, result: 'inapplicable', at: NOW - 2 * DAY_MS })
  assert.deepEqual(templates(office), [])
  office.report('ana', { met: QUOTA, at: NOW - DAY_MS }).report('ben', { met: QUOTA, result: 'failed' })
  assert.deepEqual([...templates(office), ...templates(office, 'failed')], [], 'as many say that it does not help')
})

test('one message with other names is another error', () => {
  const office = new Office().let('ana')
  office.report('ana', { met: { ...QUOTA, names: 'abc' }, at: NOW - 3 * DAY_MS })
  office.report('ana', { met: { ...QUOTA, names: 'def' }, at: NOW - 2 * DAY_MS })
  assert.deepEqual(templates(office), [QUOTA.template, QUOTA.template])
  office.report('ana', { met: { ...QUOTA, names: 'def' }, result: 'failed', at: NOW - DAY_MS })
  assert.deepEqual([templates(office), templates(office, 'failed')], [[QUOTA.template], [QUOTA.template]])
})

test('errors reported by more owners come first', async () => {
  const said: readonly (readonly [string, Reported])[] = [
    ['ana', { met: QUOTA }],
    ['ben', { met: SPACE }],
    ['cleo', { met: SPACE, result: 'partly' }],
    ['ana', { met: error('a third'), result: 'failed' }],
  ]
  await fc.assert(
    fc.property(fc.shuffledSubarray([...said], { minLength: said.length }), (order) => {
      const office = new Office().let('ana').let('ben').let('cleo')
      for (const [by, one] of order) office.report(by, one)
      assert.deepEqual(templates(office), [SPACE.template, QUOTA.template])
    }),
    { seed: 1, numRuns: 20 },
  )
})
