import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ErrorCode, SwarmError } from '../../../../src/common/index.ts'
import type { MemoryPort, ReplyOf } from '../../../../src/api/operations/index.ts'
import { NO_MEMORY } from '../../../support/gateway.ts'
import { realGateway } from '../../../support/real-gateway.ts'

const askWith = async (search: () => Promise<object>): Promise<ReplyOf<'POST /v1/ask'>> => {
  const memory = { ...NO_MEMORY, ask: search } as MemoryPort
  return (await realGateway({ behind: { memory } }).send('POST', '/v1/ask', { text: 'which port' })).json()
}

test('the answer to the same question is shown, also behind those to similar ones', async () => {
  const stored = { question: 'port', context: null, tags: [], created: 0, updated: 0 }
  const hits = [0.7, 0.7, 0.3, 0.9].map((score) => ({ ...stored, score, response: `scored ${score}` }))
  const { memories, order, verdict } = await askWith(async () => ({ hits }))
  assert.deepEqual(
    [verdict, order, memories.map(({ response }) => response)],
    ['known', ['memories'], ['scored 0.9']],
  )
})

test('a memory that refuses the question is left out, and one that is down is named', async () => {
  const failing = (code: ErrorCode) => askWith(() => Promise.reject(new SwarmError(code, 'connection refused')))
  const [refused, down] = [await failing('SWARM_BAD_INPUT'), await failing('SWARM_MEMORY_DOWN')]
  assert.deepEqual([refused.verdict, refused.note, down.verdict], ['nothing', undefined, 'nothing'])
  assert.match(down.note ?? '', /^remembered answers are left out.*connection refused/)
})

test('a question counts once, and only an admin sees who asked what', async () => {
  const bench = realGateway()
  await bench.send('POST', '/v1/ask', { text: 'feed the wombat' })
  await bench.send('POST', '/v1/ask', { text: 'feed the wombat', again: true })
  const seenBy = async (scope: 'admin' | 'read'): Promise<ReplyOf<'GET /v1/activity'>> =>
    (await bench.send('GET', '/v1/activity', undefined, { 'x-api-key': bench.key(scope) })).json()
  assert.partialDeepStrictEqual(await seenBy('admin'), { total: { asked: 1 }, recent: [{ text: 'feed the wombat' }] })
  const { recent } = await seenBy('read')
  assert.equal(recent?.length, 1)
  assert.doesNotMatch(JSON.stringify(recent), /wombat|"by"|"agent"/)
})
