import assert from 'node:assert/strict'
import { test } from 'node:test'
import { draftItem } from '../../../src/knowledge/items/index.ts'
import { heldReading, understand } from '../../../src/resolve/index.ts'
import { problemOf } from '../../../src/node/engine/context/index.ts'
import type { ResolveInput } from '../../../src/answer/schemas/index.ts'
import { LargeLogs } from '../../../src/node/large-logs.ts'

const ERROR = 'Error: listen EADDRINUSE: address already in use :::3000'
const log = (name: string): string => `${`${name} handled a request in 3 ms\n`.repeat(40_000)}${ERROR}`

test('a small question that is sent after a large one reaches the engine first', async () => {
  const answered: (string | undefined)[] = []
  const logs = new LargeLogs()
  const ask = (kind: 'explain' | 'resolve', input: ResolveInput): Promise<unknown> =>
    logs.afterReading({ kind, input }, async () => answered.push(input.command))
  await Promise.all([
    ask('resolve', { text: log('web'), command: 'large' }),
    ask('explain', { text: log('api'), command: 'large too' }),
    ask('resolve', { text: ERROR, command: 'small' }),
  ])
  assert.deepEqual(answered, ['small', 'large', 'large too'])
})

test('the engine gets the problem that the thread has read, also after other questions', async () => {
  const input = { text: log('shop'), command: 'npm start', exitCode: 1 }
  await new LargeLogs().afterReading({ kind: 'resolve', input }, async () => {})
  problemOf({ text: ERROR })
  assert.equal(problemOf(input), heldReading({ ...input, needs: 'problem' })?.problem)
  assert.deepEqual(problemOf(input).primary, understand(input).primary)
})

test('a large log is shared as the same item, with its secrets removed from the fix too', async () => {
  const error = `password=Xk39fQ2vLm\n${log('till')}`
  const input = { source: 'cli', error, action: 'Log in with Xk39fQ2vLm' } as const
  const draft = () => draftItem(input, { node: 'a', at: 0 })
  const direct = draft()
  await new LargeLogs().afterReading({ kind: 'share', input }, async () => {})
  assert.ok(heldReading({ text: error, needs: 'output' }))
  assert.deepEqual(draft(), direct)
  assert.doesNotMatch(JSON.stringify(direct), /Xk39/)
})
