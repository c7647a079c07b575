import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { nodeId, type Result, unwrap } from '../../../src/common/index.ts'
import { SWARM_WIDE } from '../../../src/knowledge/items/scopes.ts'
import { MemoryLine } from '../../../src/api/operations/memory-transfer.ts'
import { memoryFor, serveMemory } from '../../../src/node/memory-module.ts'
import { type RealBench, realGateway } from '../../support/real-gateway.ts'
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
  const { memory } = memoryFor(
    from,
    { ...SWARM_WIDE, formerSalts },
    parts as never,
    () => false,
    () => Promise.reject(new Error('no items')),
  )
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

/** Imports answers to one question, and returns how many were added, updated and kept out. */
async function imported({ send }: RealBench, ...lines: readonly object[]) {
  const body = Buffer.from(lines.map((line) => JSON.stringify({ question: 'q', ...line })).join('\n'))
  const reply = await send('POST', '/v1/memory/import', body, { 'content-type': 'application/x-ndjson' })
  const { added, kept, updated } = reply.json<Record<string, number>>()
  return { added, updated, kept }
}
const OLDER = { response: 'older', updated: '2026-01-01T00:00:00Z' }
const NEWER = { response: 'newer', updated: '2026-02-01T00:00:00Z' }

test('an import through another node compares the times of the answers, not of the imports', async (t) => {
  assert.deepEqual(await imported(await throughPeer(t), OLDER, NEWER, OLDER), { added: 2, updated: 1, kept: 1 })
})

test('an import keeps its pins through another node', async (t) => {
  const gateway = await throughPeer(t)
  await imported(gateway, { ...NEWER, pinned: true })
  assert.match((await gateway.send('GET', '/v1/memories')).body, /"pinned":true.*"updated":"2026-02-01/)
})

test('a private memory is not sent to another node', async (t) => {
  const { send } = await throughPeer(t)
  const { body } = await send('POST', '/v1/memories', { question: 'q', response: 'r', visibility: 'private' })
  assert.match(body, /private memories stay on this node/)
})

test('an import through another node refuses a private line, and takes the others', async (t) => {
  const lines = [{ response: 'mine', visibility: 'private' }, NEWER]
  assert.deepEqual(await imported(await throughPeer(t), ...lines), { added: 1, updated: 0, kept: 0 })
})
