import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { type SwarmError, cosineOf } from '../../src/common/index.ts'
import { selfSigned } from '../../src/api/gateway/tls/self-signed.ts'
import { outbound } from '../../src/privacy/safety/index.ts'
import { EmbeddingEndpoint, endpointOf } from '../../src/node/memory/embeddings/index.ts'
import type { Embedded } from '../../src/resolve/index.ts'
import { until } from '../support/cli.ts'
import { EmbeddingServer } from '../support/embedding-server.ts'
import type { Scope } from '../support/scope.ts'
import { scratch } from '../support/storage.ts'

const KEY = 'key-of-no-one-4711'

type Urgency = 'question' | 'background'

async function opened(
  t: Scope,
  more: { readonly timeoutMs?: number; readonly url?: string } = {},
): Promise<{
  readonly server: EmbeddingServer
  readonly endpoint: EmbeddingEndpoint
  readonly made: (texts: readonly string[], urgency?: Urgency) => Promise<Embedded>
  readonly refused: (texts: readonly string[], urgency?: Urgency) => Promise<SwarmError>
}> {
  const server = await EmbeddingServer.open(t)
  const endpoint = new EmbeddingEndpoint({ url: server.url, model: 'words', key: KEY, timeoutMs: 5_000, ...more })
  t.after(() => endpoint.close())
  const made = (texts: readonly string[], urgency: Urgency = 'background'): Promise<Embedded> =>
    new Promise((resolve, reject) => {
      const allowed = texts.map((text) => outbound('endpoint', 'swarm', text).value)
      endpoint.embed(allowed, urgency, (result) => (result.ok ? resolve(result.value) : reject(result.error)))
    })
  const refused = (texts: readonly string[], urgency: Urgency = 'question'): Promise<SwarmError> =>
    made(texts, urgency).then(
      () => assert.fail('it was answered'),
      (error: SwarmError) => error,
    )
  return { server, endpoint, made, refused }
}

test('vectors are returned in the order of the texts', async (t) => {
  const { made, server } = await opened(t)
  const { space, vectors } = await made(['port in use', 'the socket is occupied', 'a wheel of cheese'])
  assert.equal(space, 'words:64')
  const [first, second, third] = vectors
  assert.ok(first && second && third)
  assert.ok(cosineOf(first, second) > cosineOf(first, third) + 0.2)
  assert.deepEqual(server.asked[0]?.authorization, `Bearer ${KEY}`)
  assert.equal(server.asked[0]?.model, 'words')
})

test('at most 2,000 characters of a text leave the machine', async (t) => {
  const { made, server } = await opened(t)
  await made(['a long answer '.repeat(500)])
  assert.equal(server.texts[0]?.length, 2_000)
})

test('secrets do not leave the machine', async (t) => {
  const { made, server } = await opened(t)
  const token = `ghp_${'a1B2c3D4e5'.repeat(4).slice(0, 36)}`
  await made([`fatal: Authentication failed for https://user:${token}@example.com/x.git`])
  assert.equal(server.texts.length, 1)
  assert.ok(!server.texts.join('').includes(token))
  assert.match(server.texts.join(''), /Authentication failed/)
})

test('a slow endpoint costs a question its time limit, and soon nothing', async (t) => {
  const { refused, server } = await opened(t, { timeoutMs: 60 })
  server.deviation = () => {}
  for (let at = 0; at < 3; at++) {
    const { code, message } = await refused(['one'])
    assert.equal(code, 'SWARM_TIMEOUT')
    assert.match(message, /in 60 ms/)
  }
  const { code, message } = await refused(['one'])
  assert.equal(code, 'SWARM_EMBEDDINGS')
  assert.match(message, /in 60 ms/)
  // On a busy machine a call may end before it has arrived.
  assert.ok(server.asked.length <= 3)
})

test('a model that loads longer than a question waits is loaded, and then used', async (t) => {
  const { endpoint, made, refused, server } = await opened(t, { timeoutMs: 200 })
  const waiting = new Map<ServerResponse, readonly string[]>()
  server.deviation = (response, { input }) =>
    void waiting.set(
      response.on('close', () => waiting.delete(response)),
      input,
    )
  await Promise.all(Array.from({ length: 10 }, () => refused(['one'])))
  await until('only four requests continue', async () => waiting.size === 4)
  assert.match(endpoint.failing?.next ?? '', /embeddings\.timeoutMs/)

  server.deviation = undefined
  for (const [response, input] of waiting) response.end(JSON.stringify(server.body(input)))
  await until('the endpoint counts as working', async () => endpoint.failing === undefined)
  assert.equal((await made(['two'], 'question')).space, 'words:64')
})

test('background calls are repeated until the endpoint works', async (t) => {
  const { made, server } = await opened(t)
  server.deviation = (response) => {
    server.deviation = undefined
    response.writeHead(503).end('{"error":{"message":"loading the model"}}')
  }
  assert.equal((await made(['one'])).space, 'words:64')
  assert.equal(server.asked.length, 2)
})

test('an endpoint that asks for a pause gets it', async (t) => {
  const { made, refused, server } = await opened(t)
  server.deviation = (response) => response.writeHead(429, { 'retry-after': '1' }).end('{"error":"slow down"}')
  assert.match((await refused(['one'], 'background')).message, /answered 429: slow down/)
  server.deviation = undefined
  assert.match((await refused(['one'], 'background')).message, /answered 429: slow down/)
  assert.equal(server.asked.length, 1)
  await until('it is asked again', () => made(['one']).then(Boolean, () => false))
})

test("a refusal is reported in the endpoint's words, without the key, and not repeated", async (t) => {
  const { refused, server } = await opened(t)
  server.deviation = (response) => response.writeHead(401).end(`{"error":{"message":"Incorrect API key: ${KEY}"}}`)
  const { code, message, next } = await refused(['one'], 'background')
  assert.equal(code, 'SWARM_EMBEDDINGS')
  assert.match(message, /answered 401: Incorrect API key/)
  assert.ok(!message.includes(KEY))
  assert.match(next ?? '', /MCP_SWARM_EMBEDDINGS_KEY/)
  assert.equal(server.asked.length, 1)
})

test('a refused text is distinguished from a broken endpoint', async (t) => {
  const { made, refused, server } = await opened(t)
  server.deviation = (response) => response.writeHead(400).end('{"error":"too many tokens"}')
  for (let at = 0; at < 5; at++) assert.equal((await refused(['long'], 'background')).code, 'SWARM_BAD_INPUT')
  server.deviation = undefined
  assert.equal((await made(['short'])).vectors.length, 1)
})

test('status 500 means a refused text if a short one works', async (t) => {
  const { refused, server } = await opened(t)
  let charsMax = 10
  server.deviation = (response, { input }) =>
    input.some((text) => text.length > charsMax)
      ? response.writeHead(500).end('{"error":"too large"}')
      : response.end(JSON.stringify(server.body(input)))
  for (const texts of [['short', 'a rather long text'], ['a rather long text']])
    assert.equal((await refused(texts, 'background')).code, 'SWARM_BAD_INPUT')
  charsMax = 0
  assert.equal((await refused(['short'], 'background')).code, 'SWARM_EMBEDDINGS')
})

test('the key is sent to no other address: redirects are refused', async (t) => {
  const { refused, server } = await opened(t)
  const other = await EmbeddingServer.open(t)
  server.deviation = (response) => response.writeHead(307, { location: `${other.url}/embeddings` }).end()
  assert.match((await refused(['one'])).message, /answered 307/)
  assert.equal(other.asked.length, 0)
})

test('invalid answers are clear errors', async (t) => {
  const eight = [1, 2, 3, 4, 5, 6, 7, 8]
  const answers: readonly (readonly [string, RegExp])[] = [
    ['<html>', /not an embedding endpoint/],
    ['{"data":[]}', /0 vectors for 1 text/],
    ['{"data":[null]}', /not an embedding endpoint/],
    ['{"data":[{"index":0,"embedding":"AAAA"}]}', /other than numbers/],
    ['{"data":[{"index":0,"embedding":[1,2]}]}', /2 dimensions; 8 to 8192/],
    [JSON.stringify({ data: [{ index: 7, embedding: eight }] }), /numbered its vectors/],
  ]
  for (const [body, message] of answers) {
    const { refused, server } = await opened(t)
    server.deviation = (response) => response.end(body)
    const error = await refused(['one'])
    assert.equal(error.code, 'SWARM_EMBEDDINGS')
    assert.match(error.message, message)
  }
})

test('another model with the same name is detected by its dimensions', async (t) => {
  const { made, refused, server } = await opened(t)
  await made(['one'])
  server.dimensions = 96
  const { message, next } = await refused(['one'])
  assert.match(message, /64 and of 96|96 and of 64/)
  assert.match(next ?? '', /embeddings\.model/)
})

test('an endpoint that is not running is reported, and close ends waiting calls', async (t) => {
  const { endpoint, made, refused, server } = await opened(t)
  const missing = new EmbeddingEndpoint({ url: 'http://127.0.0.1:9', model: 'm', key: undefined, timeoutMs: 1_000 })
  const error = await new Promise<SwarmError>((resolve, reject) => {
    missing.embed([outbound('endpoint', 'swarm', 'one').value], 'question', (result) =>
      result.ok ? reject(new Error('answered')) : resolve(result.error),
    )
  })
  assert.match(error.message, /cannot be reached/)
  await made(['one'])
  server.deviation = () => endpoint.close()
  assert.equal((await refused(['two'], 'background')).code, 'SWARM_STOPPING')
})

test('the key is read from its file, and an invalid one is a clear error', (t) => {
  const file = join(scratch(t), 'key')
  const settings = { url: 'http://127.0.0.1:1/v1', model: 'm', timeoutMs: 300, keyFile: file }
  writeFileSync(file, `${KEY}\n`)
  assert.equal(endpointOf(settings)?.key, KEY)
  writeFileSync(file, 'two\nlines\n')
  assert.throws(() => endpointOf(settings), /does not contain a key/)
  assert.throws(() => endpointOf({ ...settings, keyFile: `${file}.none` }), /cannot be read \(ENOENT\)/)
  assert.equal(endpointOf({ ...settings, url: '' }), undefined)
})

test('a certificate that is not trusted leads to NODE_EXTRA_CA_CERTS', async (t) => {
  const server = createServer(selfSigned({ subject: 'model', hosts: ['127.0.0.1'] }, Date.now()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const { refused } = await opened(t, { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/v1` })
  assert.match((await refused(['port in use'])).next ?? '', /NODE_EXTRA_CA_CERTS/)
})
