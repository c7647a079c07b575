import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { trustedMemories } from '../../src/node/memory-module.ts'
import { realGateway } from '../support/real-gateway.ts'
import { realMemory } from '../support/real-memory.ts'

/** Imports an answer that a node remembered automatically. */
async function imported(t: TestContext, isGone: () => boolean) {
  const real = await realMemory(t)
  const trust = {
    guestSince: () => undefined,
    isExcluded: () => false,
    isGone,
    item: async () => undefined,
    warnedFixes: async () => [],
  }
  const memory = trustedMemories(real, trust)
  const { send } = realGateway({ behind: { memory } })
  const response = 'remove old logs (k_hgiypcu65rixvxuc)'
  const line = { question_id: 'disk', question: 'Disk?', response, visibility: 'private', source: 'request' }
  await send('POST', '/v1/memory/import', line, { 'content-type': 'application/x-ndjson' })
  const shown = async () => (await memory.ask({ op: 'get', questionId: 'disk', projects: [] })).memory?.response
  assert.equal(await shown(), response)
  return { service: real.service, shown }
}

test("an imported answer that was remembered automatically gives way to a colleague's", async (t) => {
  const { service, shown } = await imported(t, () => false)
  const given = { questionId: 'disk', question: 'Disk?', response: 'buy one' }
  const memory = { ...given, visibility: 'swarm', source: 'cli' } as const
  await service.answer({ op: 'store', memory: { ...memory, projects: [] } }, { node: 'b', isOwn: false })
  assert.equal(await shown(), 'buy one')
})

test('it is hidden when its item is deleted later, but shown if the item was never here', async (t) => {
  let isGone = false
  const { shown } = await imported(t, () => isGone)
  isGone = true
  assert.equal(await shown(), undefined)
  await imported(t, () => true)
})
