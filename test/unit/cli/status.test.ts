import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addressHints, knowledgeText } from '../../../src/cli/verbs/status.ts'

test('status names only nodes that have everything as in sync', () => {
  const lag = (...ahead: number[]): Parameters<typeof knowledgeText>[0] => ({
    caught_up: true,
    items: 3,
    missing: 0,
    lag: ahead.map((count) => ({ node: 'beta', behind: 0, ahead: count })),
  })
  assert.equal(knowledgeText(lag()), '3 items, no other node is connected')
  assert.equal(knowledgeText(lag(0)), '3 items, in sync with 1 node')
  assert.equal(knowledgeText(lag(0, 0)), '3 items, in sync with 2 nodes')
  assert.equal(knowledgeText(lag(0, 5)), '3 items, in sync with 1 of 2 nodes')
})

test('the address of the dashboard comes with a way from another machine', () => {
  const url = 'http://127.0.0.1:7701'
  const hint = (...urls: string[]): string =>
    addressHints({ url, lan: urls.length > 0 ? { urls, fingerprint: '' } : null }).join('\n')
  assert.match(hint(), /ssh -L 8700:127.0.0.1:7701 /)
  assert.match(hint('https://192.0.2.10:7743'), /replace http:\S+7701 with https:..192.0.2.10:7743$/)
  assert.doesNotMatch(hint('https://0.0.0.0:7743'), /0\.0\.0\.0/)
})
