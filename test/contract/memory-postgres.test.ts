import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { DAY_MS } from '../../src/common/index.ts'
import { MemoryService } from '../../src/node/memory/index.ts'
import { openMemoryStore } from '../../src/node/storage/memory/index.ts'
import { freePort, Postgres, whyNoPostgres } from '../support/postgres.ts'
import { asks, draft, openRawStore } from '../support/memories.ts'
import { memoryContract } from './memory-store-contract.ts'

// Closed after the whole file: the test that starts a server is not the last one to use it.
const closes: (() => unknown)[] = []
after(async () => {
  for (const close of closes) await close()
})
let server: Promise<Postgres> | undefined
const scope = { after: (close: () => unknown) => void closes.unshift(close) }

memoryContract(
  'PostgreSQL',
  async () => {
    const its = await (server ??= Postgres.start(scope))
    const url = its.url(await its.database())
    return { open: () => openRawStore({ url, file: '' }), isShared: true, vectors: its.vectors }
  },
  whyNoPostgres(),
)

const skip = whyNoPostgres()

test('sslmode=prefer works without TLS if the server has none, sslmode=require does not', { skip }, async (t) => {
  const its = await (server ??= Postgres.start(scope))
  const url = its.url(await its.database())
  const store = await openRawStore({ url: `${url}?sslmode=prefer`, file: '' })
  t.after(() => store.close())
  await store.put(draft({ question: 'q' }))
  assert.equal((await store.list({ ...asks(), limit: 5 })).memories.length, 1)
  for (const fields of ['sslmode=require', 'sslrootcert=system']) {
    const strict = await openRawStore({ url: `${url}?${fields}`, file: '' })
    t.after(() => strict.close())
    await assert.rejects(strict.list({ ...asks(), limit: 5 }), /does not support SSL/)
  }
})

test('a database is used only if its encoding can store every text', { skip }, async (t) => {
  const its = await (server ??= Postgres.start(scope))
  const open = async (encoding: string) => {
    await its.query('postgres', `CREATE DATABASE "${encoding}" ENCODING '${encoding}' TEMPLATE template0`)
    const store = await openRawStore({ url: its.url(encoding), file: '' })
    t.after(() => store.close())
    return store
  }
  await assert.rejects(open('LATIN1'), { code: 'SWARM_BAD_CONFIG', message: /must be UTF8/ })
  const store = await open('SQL_ASCII')
  const response = '日'.repeat(3_000)
  await store.put(draft({ question: 'q', response }))
  assert.equal((await store.without('model', 1))[0]?.response, response)
})

test('a password with an unescaped character is refused, and not shown as a part of the address', async () => {
  const start = `postgres://127.0.0.1:${await freePort()}`
  for (const rest of ['/secret=', '#secret', '?secret'])
    await assert.rejects(openRawStore({ url: `${start}${rest}@127.0.0.1/db`, file: '' }), {
      code: 'SWARM_BAD_CONFIG',
      message: /write %23 %2F or %3F$/,
    })
})

test('the retention limits of a node spare the memories of other nodes on its server', { skip }, async (t) => {
  const its = await (server ??= Postgres.start(scope))
  const url = its.url(await its.database())
  let now = Date.UTC(2026, 10, 22)
  const other = await openRawStore({ url, file: '' })
  t.after(() => other.close())
  await other.put(draft({ questionId: 'theirs', question: 'theirs', node: 'other', at: now }))
  const service = new MemoryService({
    open: () => openMemoryStore({ url, file: '' }),
    outbox: { size: 0, add: async () => {}, oldest: () => [], drop: async () => {} },
    clock: { now: () => now },
    node: 'own',
    retention: { ageMsMax: 7 * DAY_MS, countMax: 2 },
    note: () => {},
  })
  t.after(() => service.close())
  await service.start()
  for (const node of ['own', 'client']) {
    const memory = { questionId: node, question: node, response: 'yes', projects: [] }
    await service.answer(
      { op: 'store', memory: { ...memory, visibility: 'swarm', source: 'api' } },
      { node, isOwn: node === 'own' },
    )
  }
  const leftAfter = async (days: number): Promise<readonly string[]> => {
    now += days * DAY_MS
    await service.tick()
    return (await other.list({ ...asks(), limit: 5 })).memories.map(({ questionId }) => questionId).toSorted()
  }
  assert.deepEqual(await leftAfter(1), ['client', 'own', 'theirs'])
  // Expiry waits after a jump of the clock.
  await leftAfter(6)
  assert.deepEqual(await leftAfter(1), ['theirs'])

  await t.test('after a freeze, the writes of other nodes are refused for a moment', async () => {
    const forget = () =>
      service.answer({ op: 'forget', questionId: 'theirs', projects: [] }, { node: 'client', isOwn: false })
    now += 5_000
    await assert.rejects(forget(), { code: 'SWARM_OVERLOADED' })
    now += 2_000
    assert.deepEqual(await forget(), { done: true })
  })
})

test('the memories of an absent node expire by the longer of two limits', { skip }, async (t) => {
  const its = await (server ??= Postgres.start(scope))
  const database = await its.database()
  const store = await openRawStore({ url: its.url(database), file: '' })
  t.after(() => store.close())
  const at = Date.now() - 10 * DAY_MS
  const prune = (node: string, days: number | null, now: number) =>
    store.prune({ ageMsMax: days && days * DAY_MS, countMax: 100, authors: [node] }, now)
  for (const [node, days] of [
    ['week', 7],
    ['month', 30],
    ['never', null],
  ] as const) {
    await store.put(draft({ questionId: node, question: node, node, at }))
    await prune(node, days, at)
  }
  assert.equal(await prune('own', 1, at + 6 * DAY_MS), 0)
  for (const days of [null, 30]) assert.equal(await prune('own', days, at + 9 * DAY_MS), 0)
  assert.equal(await prune('own', 1, at + 99 * DAY_MS), 1, 'the clock of the server says that 10 days have passed')
  assert.equal((await store.get('week', asks()))?.forgotten, true)

  // A user that may only use the first tables.
  await its.query(
    database,
    'CREATE ROLE limited LOGIN; DROP TABLE memory_expiry; GRANT ALL ON ALL TABLES IN SCHEMA public TO limited; REVOKE CREATE ON SCHEMA public FROM PUBLIC',
  )
  const limited = await openRawStore({ url: its.url(database).replace('swarm@', 'limited@'), file: '' })
  t.after(() => limited.close())
  assert.equal(await limited.prune({ ageMsMax: DAY_MS, countMax: 100, authors: ['month'] }, Date.now()), 1)
})
