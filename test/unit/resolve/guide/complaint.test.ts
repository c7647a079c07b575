import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isComplaint } from '../../../../src/resolve/concepts/index.ts'

test('a description of a problem is a complaint', () => {
  const problems = [
    'FAIL test/user.test.ts',
    'ssl certificate expired',
    'postgres too many connections',
    'websocket keeps disconnecting',
    's3 upload returns 403',
    'TypeError: x is undefined',
    'eslint parsing error',
    'build failed',
    'build failed in CI',
  ]
  for (const text of problems) assert.ok(isComplaint(text), text)
})

test('a goal is no complaint, also if it names a problem', () => {
  const goals = [
    'send an email when a payment failed',
    'retry failed requests',
    'how do I handle expired tokens',
    'error tracking for a React app',
    'custom 404 page',
    'throttle clients that call too often',
  ]
  for (const text of goals) assert.ok(!isComplaint(text), text)
})
