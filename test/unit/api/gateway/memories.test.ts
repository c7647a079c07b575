import assert from 'node:assert/strict'
import { test } from 'node:test'
import { realGateway } from '../../../support/real-gateway.ts'
import { realMemory } from '../../../support/real-memory.ts'

test('a private memory stays private when it is answered again', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  const store = async (body: object) => {
    const answer = await send('POST', '/store_response', { question: 'Where is the key?', ...body })
    return answer.json<{ question_id: string }>().question_id
  }
  const seen = async (id: string) =>
    (await send('GET', `/v1/memories/${id}`)).json<{ visibility: string; rev: number }>()
  const id = await store({ response: 'under the mat', visibility: 'private' })
  await store({ response: 'in the drawer' })
  const after = await seen(id)
  assert.deepEqual([after.visibility, after.rev], ['private', 2])
  await store({ response: 'at the service', visibility: 'swarm' })
  assert.equal((await seen(id)).visibility, 'swarm')
})

test('a memory with the longest id can be read and forgotten', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  const memory = { question_id: 'a:'.repeat(64), question: 'Where is the key?', response: 'under the mat' }
  const location = String((await send('POST', '/store_response', memory)).headers.location)
  assert.equal((await send('GET', location)).statusCode, 200)
  assert.equal((await send('DELETE', location)).statusCode, 200)
})

test('an unknown question is 404 with similar ones', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  const question = 'How do I reset the database?'
  const stored = await send('POST', '/store_response', { question, response: 'drop and migrate' })
  const id = stored.json<{ readonly question_id: string }>().question_id
  const version = await send('GET', `/get_knowledge/${id}?rev=2`)
  assert.equal(version.json<{ readonly detail: string }>().detail, `there is no version 2 of ${id}`)
  const missing = await send('GET', '/get_knowledge/how-do-i-reset-a-database')
  assert.equal(missing.statusCode, 404)
  const { similar } = missing.json<{ similar: { question: string; score: number }[] }>()
  assert.equal(similar[0]?.question, question)
  assert.ok((similar[0]?.score ?? 0) > 0.5)
})

test('an old export does not undo corrections or deletions, unless it is restored', async (t) => {
  const memory = await realMemory(t)
  const { send, app, local } = realGateway({ behind: { memory } })
  const store = (question_id: string, response: string) =>
    send('POST', '/store_response', { question_id, question: `What about ${question_id}?`, response })
  const take = async (payload: string, query = '') => {
    const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
    const answer = await app.app.inject({ method: 'POST', url: `/v1/memory/import${query}`, headers, payload })
    const { added, failed, kept, known, updated } = answer.json<Record<string, number>>()
    return { added, updated, known, kept, failed }
  }
  const responses = async () => {
    const { memories } = (await send('GET', '/v1/memories')).json<{ memories: Record<string, string>[] }>()
    return Object.fromEntries(memories.map(({ question_id, response }) => [question_id, response]))
  }
  await store('disk', 'remove old logs')
  await store('cafe', 'Zoë runs it')
  const old = (await send('GET', '/v1/memory/export')).body
  await store('disk', 'docker system prune')
  await send('DELETE', '/v1/memories/cafe')
  const none = { added: 0, updated: 0, known: 0, kept: 0, failed: 0 }
  assert.deepEqual(await take(old), { ...none, known: 2, kept: 2 })
  const byHand = old.replaceAll(/"updated":"[^"]*"/g, '"source":"me"')
  assert.deepEqual(await take(byHand), { ...none, known: 2, kept: 2 })
  assert.deepEqual(await responses(), { disk: 'docker system prune' })
  // Answered after the local one.
  const later = {
    question_id: 'disk',
    question: 'What about disk?',
    response: 'buy one',
    updated: '2026-11-23T00:00:00Z',
  }
  assert.deepEqual(await take(JSON.stringify(later)), { ...none, added: 1, updated: 1 })
  assert.deepEqual(await take(old, '?restore=1'), { ...none, added: 2, updated: 1 })
  assert.deepEqual(await responses(), { disk: 'remove old logs', cafe: 'Zoë runs it' })
})

test('an import keeps the pin and the agent', async (t) => {
  const { send, app, local } = realGateway({ behind: { memory: await realMemory(t) } })
  const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
  const payload = JSON.stringify({ question_id: 'disk', question: 'q', response: 'r', pinned: true, agent: 'codex' })
  await app.app.inject({ method: 'POST', url: '/v1/memory/import', headers, payload })
  const { agent, pinned } = (await send('GET', '/v1/memories/disk')).json<Record<string, unknown>>()
  assert.deepEqual([agent, pinned], ['codex', true])
  await send('PUT', '/v1/memories/disk/pin', { pinned: false })
  await app.app.inject({ method: 'POST', url: '/v1/memory/import?restore=1', headers, payload })
  assert.equal((await send('GET', '/v1/memories/disk')).json<Record<string, unknown>>()['pinned'], true)
})

test('the import of items names the command for an export of memories', async (t) => {
  const { send, app, local } = realGateway({ behind: { memory: await realMemory(t) } })
  await send('POST', '/store_response', { question: 'q', response: 'r' })
  const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
  const { payload } = await send('GET', '/v1/memory/export')
  const reply = await app.app.inject({ method: 'POST', url: '/v1/knowledge', headers, payload })
  assert.match(reply.json<{ readonly next: string }>().next, /mcp-swarm memory import FILE/)
})

test('making a shared memory private is refused, since others would still see it', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  await send('POST', '/store_response', { question_id: 'disk', question: 'q', response: 'r' })
  assert.equal((await send('PATCH', '/v1/memories/disk', { visibility: 'private' })).statusCode, 409)
  assert.equal(
    (await send('PATCH', '/v1/memories/disk', { visibility: 'private', response: 'mine' })).statusCode,
    200,
  )
})

test('storing a shared text as private says that it stays shared', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  const stays = async (visibility: string) =>
    (await send('POST', '/store_response', { question: 'q', response: 'r', visibility })).json<{ stays?: string }>()
      .stays
  assert.deepEqual(
    [await stays('private'), await stays('swarm'), await stays('private')],
    [undefined, undefined, 'swarm'],
  )
})

test('a patch does not bring back a forgotten memory', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  await send('POST', '/v1/memories', { question_id: 'port', question: 'Which port?', response: '7700' })
  await send('DELETE', '/v1/memories/port')
  const patched = await send('PATCH', '/v1/memories/port', { response: '7701' })
  assert.equal(patched.statusCode, 404, patched.body)
})

test("after an export and an import, a private answer is still preferred to another node's later one", async (t) => {
  const [from, to] = [await realMemory(t), await realMemory(t)]
  const port = { questionId: 'port', question: 'Port?', projects: [], source: 'api' as const }
  await from.ask({ op: 'store', memory: { ...port, response: 'mine', visibility: 'private' } })
  await from.service.keep({ ...port, response: 'theirs', visibility: 'swarm' }, { node: 'b', isOwn: false })
  const file = await realGateway({ behind: { memory: from } }).send('GET', '/v1/memory/export?all=1')
  const { app, local } = realGateway({ behind: { memory: to } })
  const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
  await app.app.inject({ method: 'POST', url: '/v1/memory/import', headers, payload: file.body })
  const seenBy = async (node: string) =>
    (await to.service.answer({ op: 'get', questionId: 'port', projects: [] }, { node, isOwn: node === 'a' })).memory
  assert.deepEqual([(await seenBy('a'))?.response, (await seenBy('b'))?.response], ['mine', 'theirs'])
})

test('a memory that redaction made longer than its limit can be exported and imported', async (t) => {
  const from = realGateway({ behind: { memory: await realMemory(t) } })
  const { app, local } = realGateway({ behind: { memory: await realMemory(t) } })
  const context = 'postgres://a:b1x@db/x'.padEnd(20_000, ' ok')
  await from.send('POST', '/store_response', { question: 'Why?', response: 'Because', context })
  const tooLong = JSON.stringify({ question: 'How?', response: 'So', context: `${context}!` })
  const payload = (await from.send('GET', '/v1/memory/export')).body + tooLong
  const headers = { host: 'localhost', 'x-api-key': local, 'content-type': 'application/x-ndjson' }
  const answer = await app.app.inject({ method: 'POST', url: '/v1/memory/import', headers, payload })
  assert.partialDeepStrictEqual(answer.json(), { added: 1, failed: 1, errors: [{ line: 2 }] })
})

test('a memory that is marked as private in the query, or by `private` in a line, is not shared', async (t) => {
  const { send } = realGateway({ behind: { memory: await realMemory(t) } })
  const memory = { question_id: 'key', question: 'Where is the key?', response: 'under the mat' }
  assert.equal((await send('POST', '/store_response?visibility=private', memory)).statusCode, 400)
  await send('POST', '/v1/memory/import', { ...memory, private: true }, { 'content-type': 'application/x-ndjson' })
  assert.equal((await send('GET', '/v1/memories/key')).json<{ visibility: string }>().visibility, 'private')
  assert.equal((await send('POST', '/store_response?client=x', { ...memory, response: 'gone' })).statusCode, 201)
})
