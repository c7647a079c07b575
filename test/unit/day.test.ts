import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { dayText } from '../../src/common/index.ts'

test('the day of a time is the one in the calendar', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 253_402_300_799_999 }), (ms) =>
      assert.equal(dayText(ms), new Date(ms).toISOString().slice(0, 10)),
    ),
    { numRuns: 2_000 },
  )
})
