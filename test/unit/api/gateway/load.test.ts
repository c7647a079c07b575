import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { test } from 'node:test'
import type { LightMyRequestResponse } from 'fastify'
import { SwarmError } from '../../../../src/common/index.ts'
import { type Bench, gatewayBench, keyId } from '../../../support/gateway.ts'
import { Load } from '../../../../src/api/http/load.ts'

const host = 'localhost'
const JSON_TYPE = { 'content-type': 'application/json' }

/** Reports a main thread that cannot keep up. */
const late = (load: Load, ticks = 100): void => {
  for (let n = 0; n < ticks; n++) load.tick(400)
}

test('a slow event loop lowers the limit, a short pause does not, and it recovers', () => {
  const load = new Load()
  load.tick(700)
  assert.equal(load.numbers.workingMax, 256)
  late(load)
  assert.deepEqual([load.numbers.workingMax, load.numbers.lateMs], [8, 400])
  for (let n = 0; n < 50; n++) load.tick(0)
  assert.equal(load.numbers.workingMax, 256)
})

test('waiting requests have a limit of their own', () => {
  const load = new Load()
  late(load)
  for (let n = 0; n < 1_000; n++) assert.equal(typeof load.enter('a', true), 'function')
  assert.equal(typeof load.enter('a', false), 'function')
})

/** A gateway whose node answers nothing until `release`. */
function stuck(): Bench & { release(): void } {
  const gate = Promise.withResolvers<never>()
  gate.promise.catch(() => {})
  const bench = gatewayBench({ behind: { ask: () => gate.promise } })
  return Object.assign(bench, { release: () => gate.reject(new SwarmError('SWARM_TIMEOUT', 'released')) })
}

test('a caller with too many requests is refused early; others and health checks get in', async (t) => {
  const bench = stuck()
  const { app, load } = { app: bench.app.app, load: bench.parts.load }
  const port = Number(new URL(await app.listen({ host: '127.0.0.1', port: 0 })).port)
  t.after(() => app.close())
  late(load)
  const [flood, other] = [bench.key('read'), bench.key('read')]
  const ask = async (key: string): Promise<LightMyRequestResponse> =>
    app.inject({
      method: 'POST',
      url: '/v1/resolve',
      headers: { host, 'x-api-key': key, ...JSON_TYPE },
      payload: '{"error":"x"}',
    })
  const under = Array.from({ length: 8 }, () => ask(flood))
  while (load.numbers.working < 8) await new Promise((resolve) => setImmediate(resolve))
  const refused = await ask(flood)
  assert.deepEqual(
    [refused.statusCode, refused.json<{ code: string }>().code, refused.headers['retry-after']],
    [503, 'SWARM_OVERLOADED', '2'],
  )
  // Announces a body and sends none, and still gets the answer.
  const call = connect(port, '127.0.0.1')
  call.write(
    `POST /v1/resolve HTTP/1.1\r\nhost: localhost\r\nx-api-key: ${flood}\r\ncontent-type: application/json\r\ncontent-length: 1000000\r\n\r\n`,
  )
  const [answer] = (await once(call, 'data')) as [Buffer]
  assert.match(answer.toString(), /^HTTP\/1.1 503 /)
  call.destroy()
  under.push(ask(other))
  while (load.numbers.working < 9) await new Promise((resolve) => setImmediate(resolve))
  assert.equal((await app.inject({ url: '/livez', headers: { host } })).statusCode, 200)
  assert.equal((await app.inject({ url: '/readyz', headers: { host } })).statusCode, 200)
  assert.equal(load.numbers.refused.overloaded, 2)
  bench.release()
  for (const { statusCode } of await Promise.all(under)) assert.equal(statusCode, 504)
  assert.equal(load.numbers.working, 0)
})

test('the sessions of a key share its limits', async () => {
  const bench = stuck()
  const { app } = bench.app
  late(bench.parts.load)
  const key = bench.key('admin')
  const begin = async (): Promise<Record<string, string>> => {
    const made = await app.inject({ method: 'POST', url: '/v1/session/tickets', headers: { host, 'x-api-key': key } })
    const headers = { host, origin: `http://${host}`, ...JSON_TYPE }
    const begun = await app.inject({
      method: 'POST',
      url: '/v1/session',
      headers,
      payload: { ticket: made.json<{ ticket: string }>().ticket },
    })
    const cookie = String(begun.headers['set-cookie']).split(';')[0] ?? ''
    return { ...headers, cookie, 'x-mcp-swarm-session': begun.json<{ token: string }>().token }
  }
  const sessions = [await begin(), await begin()]
  const ask = async (headers: Record<string, string>): Promise<LightMyRequestResponse> =>
    app.inject({ method: 'POST', url: '/v1/resolve', headers, payload: '{"error":"x"}' })
  const under = Array.from({ length: 8 }, (_, at) => ask(sessions[at % 2] ?? {}))
  while (bench.parts.load.numbers.working < 8) await new Promise((resolve) => setImmediate(resolve))
  assert.equal((await ask(sessions[0] ?? {})).statusCode, 503)
  bench.release()
  await Promise.all(under)
})

test('a closing gateway tells connected clients, and refuses new requests', async () => {
  const { app, parts } = gatewayBench()
  const ask = async (): Promise<readonly unknown[]> => {
    const { body, headers, statusCode } = await app.app.inject({
      url: '/v1/leader',
      headers: { host, 'x-api-key': 'x' },
    })
    return [statusCode, headers['connection'] === 'close', /SWARM_\w+/.exec(body)?.[0]]
  }
  assert.deepEqual(await ask(), [401, false, 'SWARM_UNAUTHORIZED'])
  parts.load.end()
  assert.deepEqual(await ask(), [401, true, 'SWARM_UNAUTHORIZED'])
  parts.load.close()
  const owner = gatewayBench({ kind: 'socket', behind: { load: parts.load } })
  const { headers, statusCode } = await owner.app.app.inject({ url: '/v1/leader' })
  assert.deepEqual([statusCode, headers['connection']], [503, 'close'])
})

/** Returns the request that opens an MCP subscription. */
const subscription = (key: string, id: number) => ({
  method: 'POST' as const,
  url: '/mcp',
  headers: {
    host,
    'x-api-key': key,
    ...JSON_TYPE,
    accept: 'application/json, text/event-stream',
    'mcp-protocol-version': '2026-07-28',
    'mcp-method': 'subscriptions/listen',
  },
  body: JSON.stringify({
    jsonrpc: '2.0',
    id,
    method: 'subscriptions/listen',
    params: {
      notifications: { toolsListChanged: true },
      _meta: {
        'io.modelcontextprotocol/protocolVersion': '2026-07-28',
        'io.modelcontextprotocol/clientInfo': { name: 'test', version: '1' },
        'io.modelcontextprotocol/clientCapabilities': {},
      },
    },
  }),
})

test('an MCP subscription ends when its key is revoked', { timeout: 10_000 }, async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  const bench = gatewayBench()
  const address = await bench.app.app.listen({ host: '127.0.0.1', port: 0 })
  t.after(() => bench.app.closeMcp().then(() => bench.app.app.close()))
  const [valid, revoked] = [bench.key('read'), bench.key('read')]
  const [stays, ends] = await Promise.all(
    [valid, revoked].map((key) => fetch(`${address}/mcp`, subscription(key, 1))),
  )
  bench.keys.revoke(keyId(revoked))
  t.mock.timers.tick(20_000)
  await assert.rejects(async () => ends?.text(), /terminated/)
  await bench.app.closeMcp()
  assert.match((await stays?.text()) ?? '', /subscriptions\/acknowledged/)
})

test('an MCP subscription ends with its browser session', { timeout: 10_000 }, async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  const bench = gatewayBench()
  const origin = await bench.app.app.listen({ host: '127.0.0.1', port: 0 })
  t.after(() => bench.app.closeMcp().then(() => bench.app.app.close()))
  const { sessions } = bench.parts
  const { ticket } = sessions.issue({ actor: 'owner', scopes: ['admin'], keyId: null })
  const { cookie = '', token = '' } = sessions.begin(ticket) ?? {}
  const request = subscription('', 1)
  const session = {
    origin,
    cookie: `mcp_swarm_session_${new URL(origin).port}=${cookie}`,
    'x-mcp-swarm-session': token,
  }
  const reply = await fetch(`${origin}/mcp`, { ...request, headers: { ...request.headers, ...session } })
  sessions.end(cookie)
  t.mock.timers.tick(20_000)
  await assert.rejects(reply.text(), /terminated/)
})

test('MCP subscriptions do not block requests', async () => {
  const bench = gatewayBench()
  const { app } = bench.app
  const { load } = bench.parts
  const headers = { host, 'x-api-key': bench.local, ...JSON_TYPE }
  // More than may be processed at once.
  const open = Array.from({ length: 12 }, (_, id) => app.inject(subscription(bench.local, id)))
  while (load.numbers.waiting < open.length) await new Promise((resolve) => setImmediate(resolve))
  const list = { jsonrpc: '2.0', id: 1, method: 'tools/list' }
  const asked = await app.inject({
    method: 'POST',
    url: '/mcp',
    headers: { ...headers, accept: 'application/json, text/event-stream' },
    payload: JSON.stringify(list),
  })
  assert.match(asked.payload, /resolve_error/)
  await bench.app.closeMcp()
  for (const { payload } of await Promise.all(open)) assert.match(payload, /subscriptions\/acknowledged/)
})
