import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { DAY_MS } from '../../src/common/index.ts'
import { MemoryService } from '../../src/memory/index.ts'
import { openMemoryStore } from '../../src/storage/memory/index.ts'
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
  assert.deepEqual(await leftAfter(7), ['theirs'])
})
