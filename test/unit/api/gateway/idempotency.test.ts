import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IdempotencyCache } from '../../../../src/api/gateway/idempotency.ts'
import { gatewayBench, HandClock } from '../../../support/gateway.ts'
import { realGateway } from '../../../support/real-gateway.ts'

const DAY_MS = 24 * 3_600_000
const kept = (body: string): { status: number; headers: {}; body: string } => ({ status: 200, headers: {}, body })

test('an Idempotency-Key belongs to one request of one caller, for a day', () => {
  const clock = new HandClock()
  const cache = new IdempotencyCache(clock)
  assert.equal(cache.begin('a', 'k', 'f'), undefined)
  assert.throws(() => cache.begin('a', 'k', 'f'), { code: 'SWARM_IN_PROGRESS' })
  assert.equal(cache.begin('b', 'k', 'other'), undefined)
  cache.end('a', 'k', kept('done'))
  assert.deepEqual(cache.begin('a', 'k', 'f'), kept('done'))
  assert.throws(() => cache.begin('a', 'k', 'g'), { code: 'SWARM_KEY_REUSED' })
  cache.drop('b', 'k')
  assert.equal(cache.begin('b', 'k', 'f'), undefined)
  clock.pass(DAY_MS)
  assert.equal(cache.begin('a', 'k', 'g'), undefined)
  // A node does not wait for a caller that never came back.
  clock.pass(10 * 60_000)
  assert.equal(cache.begin('b', 'k', 'f'), undefined)
})

test('stored answers are limited per caller', () => {
  const cache = new IdempotencyCache(new HandClock())
  cache.begin('calm', 'k', 'f')
  cache.end('calm', 'k', kept('x'))
  for (let n = 0; n < 1_000; n++) {
    cache.begin('busy', `k${n}`, 'f')
    cache.end('busy', `k${n}`, kept('y'))
  }
  assert.equal(cache.size, 257)
  assert.equal(cache.begin('busy', 'k0', 'f'), undefined)
  assert.deepEqual(cache.begin('busy', 'k999', 'f'), kept('y'))
  assert.deepEqual(cache.begin('calm', 'k', 'f'), kept('x'))
  for (let holder = 0; holder < 100; holder++)
    for (let n = 0; n < 100; n++) {
      cache.begin(`many ${holder}`, `k${n}`, 'f')
      cache.end(`many ${holder}`, `k${n}`, kept('z'.repeat(60_000)))
    }
  assert.ok(cache.size <= (16 * 1024 * 1024) / 60_000 + 300, String(cache.size))
  const long = new IdempotencyCache(new HandClock())
  long.begin('a', 'k', 'f')
  long.end('a', 'k', kept('z'.repeat(100_000)))
  assert.deepEqual(long.begin('a', 'k', 'f'), { ...kept(''), body: null })
})

test('a write repeated with its key is done once, and answered as before', async () => {
  const { send } = realGateway()
  const key = { 'idempotency-key': '2f1c0a52-7d0e-4c1f-9a53-4f8f6b8f2f10' }
  const body = { action: 'wait a little', error: 'Error: EBUSY: resource busy' }
  const first = await send('POST', '/v1/items', body, key)
  assert.equal(first.statusCode, 201)
  const again = await send('POST', '/v1/items', body, key)
  assert.deepEqual(
    [again.statusCode, again.body, again.headers['location']],
    [201, first.body, first.headers['location']],
  )
  assert.equal(again.headers['idempotency-replayed'], 'true')
  // The draft standard writes the key in quotes; it is the same key.
  const quoted = await send('POST', '/v1/items', body, { 'idempotency-key': `"${key['idempotency-key']}"` })
  assert.equal(quoted.headers['idempotency-replayed'], 'true')
  const other = await send('POST', '/v1/items', { ...body, action: 'wait long' }, key)
  assert.deepEqual([other.statusCode, other.json<{ code: string }>().code], [422, 'SWARM_KEY_REUSED'])
  const elsewhere = await send('POST', '/v1/outcomes', { item: 'k_aaaaaaaaaaaaaaaa', result: 'worked' }, key)
  assert.equal(elsewhere.statusCode, 422)
  // Without the key the item is already known.
  assert.equal((await send('POST', '/v1/items', body)).statusCode, 200)
  // A refused request may be repeated with the same key.
  const late = { 'idempotency-key': 'late' }
  assert.equal((await send('POST', '/v1/items', { nothing: 1 }, late)).statusCode, 400)
  assert.equal((await send('POST', '/v1/items', { text: 'now it is right' }, late)).statusCode, 201)
  assert.equal((await send('POST', '/v1/items', body, { 'idempotency-key': 'a b' })).statusCode, 400)
})

test('a repetition during the first request is asked to wait; a secret is shown once', async () => {
  const open = Promise.withResolvers<never>()
  const bench = gatewayBench({ behind: { ask: () => open.promise } })
  const headers = {
    host: 'localhost',
    'x-api-key': bench.local,
    'content-type': 'application/json',
    'idempotency-key': 'k',
  }
  const post = async (url: string, payload: object) => bench.app.app.inject({ method: 'POST', url, headers, payload })
  const first = post('/v1/items', { text: 'x' })
  const second = await post('/v1/items', { text: 'x' })
  assert.equal(second.statusCode, 409)
  assert.match(second.body, /SWARM_IN_PROGRESS/)
  assert.equal(second.headers['retry-after'], '1')
  open.resolve({ id: 'k_aaaaaaaaaaaaaaaa', duplicate: false } as never)
  assert.equal((await first).statusCode, 201)
  assert.equal((await post('/v1/items', { text: 'x' })).statusCode, 201)
  Object.assign(headers, { 'idempotency-key': 'another' })
  const made = await post('/v1/keys', { name: 'x', scopes: ['read'] })
  assert.equal(made.statusCode, 201)
  const repeated = await post('/v1/keys', { name: 'x', scopes: ['read'] })
  assert.equal(repeated.statusCode, 409)
  assert.match(repeated.body, /shown only once/)
  assert.equal(bench.keys.list().length, 2)
})
