import assert from 'node:assert/strict'
import { test } from 'node:test'
import { releaseMemory } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/knowledge/items/index.ts'
import { heldReading, importedOutputOf, isUnread, understand } from '../../../src/resolve/index.ts'
import { problemOf } from '../../../src/node/engine/context/index.ts'
import type { ResolveInput } from '../../../src/answer/schemas/index.ts'
import { ReadAhead } from '../../../src/node/read-ahead.ts'

const ERROR = 'Error: listen EADDRINUSE: address already in use :::3000'
const log = (name: string): string => `${`${name} handled a request in 3 ms\n`.repeat(40_000)}${ERROR}`

test('a small question that is sent after a large one reaches the engine first', async () => {
  const answered: (string | undefined)[] = []
  const logs = new ReadAhead()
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
  await new ReadAhead().afterReading({ kind: 'resolve', input }, async () => {})
  problemOf({ text: ERROR })
  assert.equal(problemOf(input), heldReading({ ...input, needs: 'problem' })?.problem)
  assert.deepEqual(problemOf(input).primary, understand(input).primary)
})

test('a large log is shared as the same item, with its secrets removed from the fix too', async () => {
  const error = `password=Xk39fQ2vLm\n${log('till')}`
  const input = { source: 'cli', error, action: 'Log in with Xk39fQ2vLm' } as const
  const draft = () => draftItem(input, { node: 'a', at: 0 })
  const direct = draft()
  await new ReadAhead().afterReading({ kind: 'share', input }, async () => {})
  assert.ok(heldReading({ text: error, needs: 'output' }))
  assert.deepEqual(draft(), direct)
  assert.doesNotMatch(JSON.stringify(direct), /Xk39/)
})

test('the items of a large import are read in threads, reach the engine in their order, and are the same', async () => {
  const inputs = Array.from({ length: 100 }, (_, at) => ({
    source: 'import' as const,
    error: at % 10 === 0 ? undefined : `password=Xk39fQ2vL${at}\n${ERROR}${at}`,
    action: `Use port ${at}.`,
    imported: { restore: false },
  }))
  const draft = (input: (typeof inputs)[number]) => draftItem(input, { node: 'a', at: 0 })
  const direct = inputs.map(draft)
  releaseMemory()
  const [ahead, drafts] = [new ReadAhead(), [] as typeof direct]
  const take = async (input: (typeof inputs)[number]): Promise<void> => {
    assert.ok(input.error === undefined || !importedOutputOf.wouldKeep(input.error))
    const sample = direct[drafts.length]?.item.error?.sample
    assert.ok(sample === undefined || !isUnread(sample))
    drafts.push(draft(input))
  }
  await Promise.all(inputs.map((input) => ahead.afterReading({ kind: 'share', input }, () => take(input))))
  assert.deepEqual(drafts, direct)
})
