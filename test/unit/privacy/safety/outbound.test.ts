import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Outbound, outbound } from '../../../../src/privacy/safety/index.ts'
import type { MemoryStore } from '../../../../src/node/memory/index.ts'
import type { Embedder } from '../../../../src/resolve/index.ts'
import type { RoutedQuestion } from '../../../../src/swarm/router/index.ts'

/** `true` when a value of this type does not compile as an argument of the port. */
type IsRefused<Value, Port> = Value extends Port ? false : true

test('raw text and text for another destination do not compile at a port', () => {
  type Texts = Parameters<Embedder['embed']>[0]
  type Question = ReturnType<NonNullable<RoutedQuestion['input']>>
  type Draft = Parameters<MemoryStore['put']>[0]
  const checked = outbound('peers', 'swarm', { text: 'a' }).value
  const refused: readonly [
    IsRefused<string[], Texts>,
    IsRefused<Outbound<'database', string[]>, Texts>,
    IsRefused<{ text: string }, Question>,
    IsRefused<{ [Key in keyof Draft]: Draft[Key] }, Draft>,
  ] = [true, true, true, true]
  const taken: IsRefused<typeof checked, Question> = false
  assert.ok(refused.every(Boolean) && !taken)
})

test('outbound data has no secrets, and names their kinds', () => {
  const { found, value } = outbound('endpoint', 'swarm', ['password=sesame-4711', 'port 3000 in use'])
  assert.deepEqual([value, found.length], [['password=<secret>', 'port 3000 in use'], 1])
})
