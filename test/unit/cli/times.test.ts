import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timeOf } from '../../../src/cli/input.ts'

test('a number, a date without a year and a day that does not exist are not times', () => {
  for (const text of [
    '5',
    '-5',
    '1.5',
    '3600',
    'last 5',
    '12-31',
    'Dec 31',
    '1.2.2026',
    '2026-02-30',
    '2026-13-01',
    '',
  ])
    assert.throws(() => timeOf(text), /is not a valid time/, text)
})

test('dates with a year are read, and ages reach into the year before', (t) => {
  for (const text of [
    '0',
    '2026',
    '2028-02-29',
    '2026/12/31 16:00',
    '2027-01-01T00:30:00+02:00',
    'Thu Dec 31 23:50:56 UTC 2026',
  ])
    assert.equal(timeOf(text), Date.parse(text), text)
  t.mock.method(Date, 'now', () => Date.parse('2027-01-01T00:05:00Z'))
  assert.equal(timeOf('10m'), Date.parse('2026-12-31T23:55:00Z'))
})
