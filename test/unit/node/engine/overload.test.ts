import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SwarmError } from '../../../../src/common/index.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'
import { asker } from '../../../support/real-gateway.ts'

test('an overloaded node refuses every change of an item, and still reads', async () => {
  let overload: SwarmError | undefined
  // The simulation adds what `admission` returns to the parts of the engine.
  const world = simulate({ seed: 1, nodes: 1, admission: () => ({ overloaded: () => overload }) as never }).run(200)
  const ask = asker(world, 'a')
  const { id } = await ask('share', { source: 'cli', text: 'a note' })
  overload = new SwarmError('SWARM_OVERLOADED', 'the write-ahead log is too large')
  const { version } = await ask('get', id)
  for (const kind of ['edit', 'delete', 'restore-version', 'merge', 'dismiss'] as const)
    await assert.rejects(ask(kind, { id, version, source: 'cli', patch: { text: 'other' } }), overload, kind)
})
