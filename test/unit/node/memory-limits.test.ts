import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { nodeId, type Result, unwrap } from '../../../src/common/index.ts'
import { SWARM_WIDE } from '../../../src/engine/scopes.ts'
import { MemoryLine } from '../../../src/gateway/schema.ts'
import { memoryFor, serveMemory } from '../../../src/node/memory.ts'
import { realGateway } from '../../support/real-gateway.ts'
import { realMemory } from '../../support/real-memory.ts'

/** Returns a text of this length that is longer after redaction. */
const growing = (length: number): string => ' password=a1b2c3'.padStart(length, 'word ')
const GROWING = {
  question: growing(20_000),
  response: 'r',
  tags: [growing(40)],
  model: growing(100),
  agent: growing(100),
}

/** Creates the gateway of a node that uses the memory of another one. */
async function throughPeer(t: TestContext, formerSalts: readonly string[] = []) {
  const serve = serveMemory((await realMemory(t)).service, () => false)
  const from = nodeId('b')
  const engine = {
    guestSince: () => undefined,
    isExcluded: () => false,
    ask: async (_kind: string, { input }: { input: unknown }) =>
      unwrap(await new Promise<Result<unknown>>((done) => serve({ from, module: 'memory', input, done }))),
  }
  const parts = { engine, memoryNode: () => undefined, config: { share: SWARM_WIDE, memory: {} } }
  const { memory } = memoryFor(from, { ...SWARM_WIDE, formerSalts }, parts as never, () => false)
  return realGateway({ behind: { memory } })
}

test('a memory that grows by redaction is stored and found through another node', async (t) => {
  const { send } = await throughPeer(t)
  assert.equal((await send('POST', '/v1/memories', GROWING)).statusCode, 201)
  assert.match((await send('GET', `/v1/memories?q=${encodeURIComponent(GROWING.question)}`)).body, /<secret>/)
})

test('a node that was in 16 other swarms uses the memory of another node in a project', async (t) => {
  const { send } = await throughPeer(
    t,
    Array.from({ length: 16 }, (_, n) => `salt ${n}`),
  )
  const body = { question: 'q', response: 'r', project: 'https://example.com/team/shop.git' }
  assert.equal((await send('POST', '/v1/memories', body)).statusCode, 201)
})

test('a memory is stored only in a form that an import accepts', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  assert.equal((await send('POST', '/v1/memories', { question: 'q', response: '\u001b[0m' })).statusCode, 400)
  await send('POST', '/v1/memories', { ...GROWING, context: '', tokens: 1, tags: [...GROWING.tags, '\u200b'] })
  assert.equal(MemoryLine.parse((await send('GET', '/v1/memory/export')).json()).tags?.length, 1)
})
