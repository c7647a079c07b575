import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SwarmError } from '../../../../src/common/index.ts'
import { gatewayBench, keyId } from '../../../support/gateway.ts'
import { realGateway } from '../../../support/real-gateway.ts'
import { realMemory } from '../../../support/real-memory.ts'

const CHANGES: readonly [
  method: 'POST' | 'PUT' | 'DELETE',
  url: string,
  payload: object | undefined,
  auditEvent: string,
][] = [
  ['POST', '/v1/leader/step-down', {}, 'leader-stepped-down any voter'],
  ['POST', '/v1/leader/step-down', { to: 'beta' }, 'leader-stepped-down beta'],
  ['PUT', '/v1/settings/voters.max', { value: 3 }, 'setting-changed voters.max set to 3'],
  ['DELETE', '/v1/settings/voters.max', undefined, 'setting-changed voters.max returned to its default'],
  ['DELETE', '/v1/nodes/beta', undefined, 'member-removed beta'],
  ['PUT', '/v1/nodes/beta/drain', { on: true }, 'member-drained beta out of service'],
  ['PUT', '/v1/nodes/beta/drain', { on: false }, 'member-drained beta back in service'],
  ['POST', '/v1/recover', undefined, 'swarm-recovered the swarm'],
  ['POST', '/v1/leave', undefined, 'member-left this node'],
]

/** Returns the audit entries of these requests, without those about the use of the key. */
async function deedsOf(failure?: SwarmError): Promise<readonly string[]> {
  const { app, auditEvents, local } = gatewayBench({ fails: () => failure })
  for (const [method, url, payload] of CHANGES)
    await app.app.inject({
      method,
      url,
      headers: { host: 'localhost', 'x-api-key': local },
      ...(payload === undefined ? {} : { payload }),
    })
  const own = auditEvents.filter(({ action }) => action !== 'key-used')
  assert.ok(own.every(({ actor }) => actor === `key ${keyId(local)}`))
  return own.map(({ action, detail, subject }) => [action, subject, detail].filter(Boolean).join(' '))
}

test('every change of the swarm is in the audit log with its caller', async () => {
  assert.deepEqual(
    await deedsOf(),
    CHANGES.map(([, , , auditEvent]) => auditEvent),
  )
})

test('refused changes are not logged; unanswered ones are marked', async () => {
  assert.deepEqual(await deedsOf(new SwarmError('SWARM_NO_LEADER', 'no leader')), [])
  assert.deepEqual(await deedsOf(new SwarmError('SWARM_CONFLICT', 'it runs')), [])
  assert.deepEqual(
    await deedsOf(new SwarmError('SWARM_TIMEOUT', 'no answer')),
    CHANGES.map(([, , , auditEvent]) => {
      const hasDetail = /set to|returned|service/.test(auditEvent)
      return `${auditEvent}${hasDetail ? ';' : ''} no answer in time: it may have been done`
    }),
  )
})

test('reading is not logged', async () => {
  const { app, auditEvents, local } = gatewayBench()
  for (const url of ['/v1/recover', '/v1/settings', '/v1/keys', '/v1/audit?limit=5&since=2026-11-22', '/v1/items'])
    assert.equal(
      (await app.app.inject({ url, headers: { host: 'localhost', 'x-api-key': local } })).statusCode,
      200,
      url,
    )
  assert.deepEqual(
    auditEvents.map(({ action }) => action),
    ['key-used'],
  )
  for (const query of ['limit=0', 'limit=1001', 'action=x', 'since=yesterday', 'x=1'])
    assert.equal(
      (await app.app.inject({ url: `/v1/audit?${query}`, headers: { host: 'localhost', 'x-api-key': local } }))
        .statusCode,
      400,
      query,
    )
})

test('edits, deletions and imports of items and memories are logged', async (t) => {
  const { app, auditEvents, local, send } = realGateway({ behind: { memory: await realMemory(t) } })
  const shared = await send('POST', '/v1/items', { error: 'Error: x', action: 'do it', visibility: 'private' })
  const { id } = shared.json<{ id: string }>()
  await send('PATCH', `/v1/items/${id}`, { solution: { action: 'do it well' } })
  await send('POST', `/v1/items/${id}/publish`, {})
  await send('DELETE', `/v1/items/${id}`)
  await send('DELETE', `/v1/items/${id}`)
  await send('POST', '/store_response', { question_id: 'disk', question: 'What about disk?', response: 'prune' })
  await send('DELETE', '/v1/memories/disk')
  const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
  const payload = JSON.stringify({ question: 'What else?', response: 'nothing' })
  await app.app.inject({ method: 'POST', url: '/v1/memory/import', headers, payload })
  const own = auditEvents.filter(({ action }) => action !== 'key-used')
  assert.deepEqual(
    own.map(({ action, detail, subject }) => [action, subject, detail].filter(Boolean).join(' ')),
    [
      `item-changed ${id} edited`,
      `item-published ${id} for all members`,
      `item-deleted ${id}`,
      `item-deleted ${id} nothing changed`,
      'memory-forgotten disk',
      'memories-imported the memory 1 new of 1 lines',
    ],
  )
  assert.ok(own.every(({ actor }) => actor === `key ${keyId(local)}`))
})

test('the reason of a purge is recorded without secrets', async () => {
  const bench = realGateway()
  await bench.send('POST', '/v1/items', { text: 'A note.' })
  await bench.send('POST', '/v1/purges', { author: 'a', reason: `shared ghp_${'aB3'.repeat(12)}` })
  assert.equal(bench.auditEvents.find(({ action }) => action === 'item-purged')?.detail, 'shared <token>')
})
