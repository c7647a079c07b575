import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, nodeId, originId, recordId } from '../../../../src/common/index.ts'
import { mayReplicate, withoutSecrets } from '../../../../src/knowledge/requests/rewrites.ts'
import type { Revision, SwarmRecord } from '../../../../src/knowledge/index.ts'

const TOKEN = `npm_${'a1B2'.repeat(9)}`
const item = (action: string): string =>
  JSON.stringify({
    v: 1,
    kind: 'fix',
    title: 'x',
    solution: { action },
    applies: { packages: { cookie: '^1' } },
    provenance: { node: 'a', source: 'cli', at: 0 },
  })
const revision = (body: string, id: Revision['item'] = itemId('k_aaaaaaaaaaaaaaaa')): Revision => ({
  v: 1,
  item: id,
  origin: originId(nodeId('a'), '00000001'),
  seq: 1,
  hlc: 1,
  priority: 1,
  deleted: false,
  sig: '',
  body,
})

test('an item with a secret may not leave, whichever version wrote it', () => {
  assert.equal(mayReplicate(item('run npm ci')), true)
  assert.equal(mayReplicate(''), true)
  assert.equal(mayReplicate(item(`use ${TOKEN}`)), false)
  // Includes a secret behind JSON escapes, and one in text that is not JSON.
  assert.equal(mayReplicate(item(`a "token": "${'Ab3'.repeat(9)}"`)), false)
  assert.equal(mayReplicate(`broken { ${TOKEN}`), false)
})

test('home directories in old items may leave', () => {
  assert.equal(mayReplicate(item('ask ana@shop.example, look at /home/ana')), true)
})

test('a rewritten item has the same text without the secret, and may leave', () => {
  const draft = withoutSecrets(revision(item(`use ${TOKEN}`)))
  assert.equal(draft?.item, 'k_aaaaaaaaaaaaaaaa')
  assert.ok(draft && mayReplicate(draft.body) && !draft.body.includes(TOKEN))
  assert.match(draft.body, /"action":"use <token>"/)
  assert.match(draft.body, /"cookie":"\^1"/)
})

test('an invalid item is not rewritten', () => {
  assert.equal(withoutSecrets(revision(`broken ${TOKEN}`)), undefined)
  assert.equal(withoutSecrets(revision('{"v":2}')), undefined)
  assert.equal(withoutSecrets(revision(item(TOKEN), recordId('o_aaaaaaaaaaaaaaaa'))), undefined)
})

test('the record of a node that joined with a token has no secret', () => {
  const said = { v: 1, kind: 'decision', decide: 'trust', about: 'a node' } as const
  assert.equal(mayReplicate(JSON.stringify({ ...said, ticket: '5bmzdyyjnmwnyx7i' } satisfies SwarmRecord)), true)
})
