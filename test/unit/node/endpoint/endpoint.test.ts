import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Endpoint } from '../../../../src/node/endpoint/index.ts'

const endpoint = new Endpoint('embeddings', { url: 'http://127.0.0.1', model: 'm', key: 'ab/cd', timeoutMs: 300 })

test('a refusal does not show the key, even when JSON escapes its characters', () => {
  const body = String.raw`{"error":{"message":"ab\/cd is unknown"}}`
  assert.equal(endpoint.refusal({ status: 401, body }).why, 'the embedding endpoint answered 401: <key> is unknown')
})

test("a refusal shows the message in each server's form, or else the body, shortened", () => {
  for (const [body, shown] of [
    ['{"error":"no such model"}', 'no such model'],
    ['{"object":"error","message":"no such model"}', 'no such model'],
    ['{"error":{"code":7}}', '{"error":{"code":7}}'],
    ['bad\ngateway '.repeat(100), 'bad gateway '.repeat(100).slice(0, 200)],
  ] as const)
    assert.equal(endpoint.refusal({ status: 500, body }).why, `the embedding endpoint answered 500: ${shown}`)
})
