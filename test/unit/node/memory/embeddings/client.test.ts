import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EmbeddingEndpoint } from '../../../../../src/node/memory/embeddings/index.ts'
import { outbound } from '../../../../../src/privacy/safety/index.ts'

test('a long text is not cut inside a character', async (t) => {
  let sent: readonly string[] = []
  t.mock.method(globalThis, 'fetch', (_url: string, { body }: { readonly body: string }) => {
    sent = (JSON.parse(body) as { input: string[] }).input
    return Promise.resolve(Response.json({ data: [{ embedding: [1, 2, 3, 4, 5, 6, 7, 8] }] }))
  })
  const endpoint = new EmbeddingEndpoint({ url: 'http://127.0.0.1', model: 'm', key: undefined, timeoutMs: 1_000 })
  const { value } = outbound('endpoint', 'swarm', `a${'\u{1f600}'.repeat(1_500)}`)
  await new Promise((resolve) => endpoint.embed([value], 'question', resolve))
  assert.equal(sent[0]?.isWellFormed(), true)
})
