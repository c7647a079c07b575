import assert from 'node:assert/strict'
import { request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { BODY_MS } from '../../../../src/api/http/request.ts'
import { answerFault } from '../../../../src/api/http/problem.ts'
import { gatewayBench } from '../../../support/gateway.ts'

const OVER_MCP_BYTES = 20 * 1024 * 1024 + 1

interface Sent {
  readonly status: number
  readonly text: string
}

/** Sends headers that announce `bytes`, then `body`. Resolves with the answer, and keeps the connection. */
function send(port: number, method: string, path: string, key: string, bytes: number, body: string): Promise<Sent> {
  const { promise, reject, resolve } = Promise.withResolvers<Sent>()
  const call = request(
    {
      port,
      host: '127.0.0.1',
      method,
      path,
      headers: { 'x-api-key': key, 'content-type': 'application/json', 'content-length': bytes },
    },
    (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk))
      response.once('end', () => resolve({ status: response.statusCode ?? 0, text }))
    },
  )
  call.once('error', reject)
  call.write(body)
  return promise
}

test('a refused request leaves no timer that could end the node', async (t) => {
  const { app: mounted, local } = gatewayBench({ writesPerMinute: 10_000, readsPerMinute: 10_000 })
  const { app, closeMcp, routes } = mounted
  await app.listen({ host: '127.0.0.1', port: 0 })
  t.after(async () => {
    app.server.closeAllConnections()
    await closeMcp()
    await app.close()
  })
  const { port } = app.server.address() as AddressInfo
  // The test's server is not affected: it uses Node's internal timers.
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const thrown: unknown[] = []
  const heed = (error: unknown): void => void thrown.push(error)
  process.on('uncaughtExceptionMonitor', heed)
  t.after(() => process.off('uncaughtExceptionMonitor', heed))
  const sent = routes().flatMap((route) => {
    const [method = '', url = ''] = route.split(' ')
    if (method === 'GET' || url.startsWith('/.well-known')) return []
    const path = url.replaceAll(/:\w+/g, 'k_aaaaaaaaaaaaaaaa')
    const attempts = [
      [local, OVER_MCP_BYTES, '{"error":"'],
      ['wrong', 1000, '{'],
      [local, 9, '{"error":'],
    ] as const
    return attempts.map(async ([key, bytes, body]) => {
      const { status } = await send(port, method === '*' ? 'POST' : method, path, key, bytes, body)
      assert.ok(status >= 400 && status !== 500, `${route} with ${bytes} bytes: ${status}`)
      return status
    })
  })
  const open = new Set(sent)
  for (const one of sent) void one.finally(() => open.delete(one)).catch(() => {})
  // Routes that read the body themselves wait for it until the time-out.
  while (open.size > 0) {
    t.mock.timers.tick(BODY_MS)
    await new Promise(setImmediate)
  }
  const statuses = new Set(await Promise.all(sent))
  assert.ok(
    [400, 401, 408, 413].every((status) => statuses.has(status)),
    [...statuses].join(),
  )
  t.mock.timers.tick(2 * BODY_MS)
  assert.deepEqual(thrown, [])
  assert.equal((await app.inject({ url: '/livez', headers: { host: 'localhost' } })).statusCode, 200)
})

test('an unhandled error in a request is answered with 500, logged and counted', async () => {
  const { app, local, logged, parts } = gatewayBench({
    behind: {
      ask: () => {
        // A listener that throws outside of every promise of the request.
        setImmediate(() => assert.ok(answerFault(new Error('planted'))))
        return new Promise(() => {})
      },
    },
  })
  const headers = { host: 'localhost', 'x-api-key': local }
  const response = await app.app.inject({ method: 'POST', url: '/v1/resolve', headers, payload: { error: 'x' } })
  assert.equal(response.statusCode, 500)
  assert.equal(response.json<{ code: string }>().code, 'SWARM_INTERNAL')
  assert.doesNotMatch(response.body, /planted/)
  assert.match(logged.join('\n'), /POST \/v1\/resolve: Error: planted/)
  assert.equal(parts.load.numbers.faults, 1)
  assert.equal(answerFault(new Error('of no request')), false)
  await app.app.close()
})
