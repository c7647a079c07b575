import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Answer } from '../../../../src/answer/schemas/index.ts'
import type { ItemView } from '../../../../src/knowledge/items/index.ts'
import { realGateway } from '../../../support/real-gateway.ts'

test('a note does not take the only place from a known fix', async () => {
  const bench = realGateway()
  const error = 'Error: the pelican hoist has a torn cable'
  await bench.send('POST', '/v1/items', { error, action: 'Replace the cable' })
  const note = await bench.send('POST', '/v1/items', { error, kind: 'note', text: 'Ask Bob first' })
  await bench.send('POST', '/v1/outcomes', { item: note.json<{ id: string }>().id, result: 'worked' })
  const shown = async (limit: number): Promise<unknown> => {
    const { fixes, more } = (await bench.send('POST', '/v1/resolve', { error, max_fixes: limit })).json<Answer>()
    return [...fixes.map(({ solution, text }) => solution?.action ?? text), more]
  }
  assert.deepEqual(await shown(2), ['Ask Bob first', 'Replace the cable', 0])
  assert.deepEqual(await shown(1), ['Replace the cable', 1])
})

test('the note of a withdrawn or corrected outcome is not shown', async () => {
  const bench = realGateway()
  const shared = await bench.send('POST', '/v1/items', { error: 'Error: the hoist is stuck', action: 'Oil it' })
  const item = shared.json<{ id: string }>().id
  const notesAfter = async (result: string, note?: string): Promise<unknown> => {
    await bench.send('POST', '/v1/outcomes', { item, result, note })
    const { trust } = (await bench.send('GET', `/v1/items/${item}`)).json<ItemView>()
    return trust.notes?.map((one) => one.note) ?? []
  }
  assert.deepEqual(await notesAfter('failed', 'wrong item'), ['wrong item'])
  assert.deepEqual(await notesAfter('inapplicable'), [])
  assert.deepEqual(await notesAfter('partly', 'too early'), ['too early'])
  assert.deepEqual(await notesAfter('worked', 'takes a minute'), ['takes a minute'])
  assert.deepEqual(await notesAfter('worked'), ['takes a minute'])
})
