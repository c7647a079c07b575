import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fuzzInside } from '../../../support/fuzz/inside.ts'
import { effort } from '../../../support/effort.ts'

/** `npm run fuzz` does more, and also runs against a node in its own process. */
test('random requests get only documented answers, and no internal error', async (t) => {
  const requests = effort(250, 1_000)
  const statuses = await fuzzInside(t, requests, 20_261_123)
  t.diagnostic(JSON.stringify(statuses))
  // Enough of them must pass the checks of the gateway.
  assert.ok((statuses['200'] ?? 0) + (statuses['201'] ?? 0) > requests / 10, JSON.stringify(statuses))
})
