import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import pg from 'pg'
import { LOCKS } from '../../src/node/storage/memory/pg-dialect.ts'
import { memoryContract } from '../contract/memory-store-contract.ts'
import { asks, cosine, openRawStore, remember, vectors } from '../support/memories.ts'
import { Postgres, whyNoPgvector } from '../support/postgres.ts'

// Closed after the whole file: the test that starts a server is not the last one to use it.
const closes: (() => unknown)[] = []
after(async () => {
  for (const close of closes) await close()
})
const scope = { after: (close: () => unknown) => void closes.unshift(close) }
let server: Promise<Postgres> | undefined

memoryContract(
  'PostgreSQL with pgvector',
  async () => {
    const its = await (server ??= Postgres.start(scope, { pgvector: true }))
    const url = its.url(await its.database())
    return { open: () => openRawStore({ url, file: '' }), isShared: true, vectors: its.vectors }
  },
  whyNoPgvector(),
)

test(
  'pgvector: 3,072 dimensions have an index; if vectors fail, words are searched alone',
  { skip: whyNoPgvector() },
  async (t) => {
    const its = await (server ??= Postgres.start(scope, { pgvector: true }))
    const database = await its.database()
    const notes: string[] = []
    const store = await openRawStore({ url: its.url(database), file: '', onNote: (text) => notes.push(text) })
    t.after(() => store.close())
    assert.equal((await store.facts()).vectors, 'pgvector')
    const values = vectors(40, 3072, 7)
    // Larger than half precision holds.
    await remember(
      store,
      'm',
      values.map((one) => one.map((value) => value * 100_000)),
    )
    const [asked = new Float32Array()] = vectors(1, 3072, 7)
    const near = { ...asks(), vectors: [{ space: 'm', values: asked }], limit: 5 }
    const nearest = values
      .map((one, at) => ({ id: `m${at}`, cosine: cosine(asked, one) }))
      .sort((a, b) => b.cosine - a.cosine)
      .slice(0, 5)
    const found = await store.search(near)
    assert.deepEqual(
      found.toSorted((a, b) => (b.cosine ?? 0) - (a.cosine ?? 0)).map((hit) => hit.memory.questionId),
      nearest.map(({ id }) => id),
    )
    const [index] = await its.query(
      database,
      "SELECT tablename, indexdef FROM pg_indexes WHERE indexdef LIKE '%hnsw%'",
    )
    assert.match(String(index?.['indexdef']), /halfvec_cosine_ops/)

    await its.query(database, `ALTER TABLE ${String(index?.['tablename'])} RENAME COLUMN vals TO lost`)
    const [hit] = await store.search({ ...near, words: ['m3'] })
    assert.deepEqual([hit?.memory.questionId, hit?.cosine], ['m3', null])
    assert.match(notes.join(), /words only: .*vals/)
    await assert.rejects(store.search(near), /vals/)
  },
)

test('a migration outlasts the time limit of calls', { skip: whyNoPgvector() }, async (t) => {
  const its = await (server ??= Postgres.start(scope, { pgvector: true }))
  const database = await its.database()
  const other = new pg.Client(its.url(database))
  await other.connect()
  t.after(() => other.end())
  await other.query('SELECT pg_advisory_lock($1, 0)', [LOCKS])
  const store = await openRawStore({ url: its.url(database), file: '' })
  t.after(() => store.close())
  await assert.rejects(store.facts(), { code: 'SWARM_MEMORY_DOWN', message: /being upgraded/ })

  // One statement has waited through both calls.
  const { rows } = await other.query(`SELECT now() - query_start > '6 s' AS long FROM pg_stat_activity
    WHERE wait_event = 'advisory'`)
  assert.deepEqual(rows, [{ long: true }])
  await other.query('SELECT pg_advisory_unlock_all()')
  const { migration, pgvector } = await store.facts()
  assert.equal(migration, 1)
  assert.match(pgvector ?? '', /^\d+\.\d+\.\d+$/)
})
