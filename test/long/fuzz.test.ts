import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fuzz } from '../support/fuzz/index.ts'

/** `npm run fuzz` sends more than ten thousand requests, with a new seed each day. */
test('the node answers every random request to any route or MCP method', async (t) => {
  const { cases, statuses } = await fuzz(t, { rest: 300, mcp: 200, bytes: 50, last: 4 }, 20_261_122)
  t.diagnostic(`${cases} cases: ${JSON.stringify(statuses)}`)
  // Enough of them must pass the checks of the gateway.
  assert.ok((statuses['200'] ?? 0) + (statuses['201'] ?? 0) > 100, JSON.stringify(statuses))
})
