import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refusal } from '../../../../src/memory/embeddings/answer.ts'

test('a refusal does not show the key, even when JSON escapes its characters', () => {
  const body = String.raw`{"error":{"message":"ab\/cd is unknown"}}`
  assert.equal(refusal(401, body, 'ab/cd').why, 'the embedding endpoint answered 401: <key> is unknown')
})

test('a refusal without a message shows the body', () => {
  assert.equal(
    refusal(500, '{"error":{"code":7}}', undefined).why,
    'the embedding endpoint answered 500: {"error":{"code":7}}',
  )
})
