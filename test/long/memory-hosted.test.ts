import assert from 'node:assert/strict'
import { after, test, type TestContext } from 'node:test'
import { draft, openRawStore, type RawStore } from '../support/memories.ts'
import { Postgres, whyNoPgvector } from '../support/postgres.ts'

// Situations of hosted PostgreSQL services, on a local server.
const skip = whyNoPgvector()

const closes: (() => unknown)[] = []
after(async () => {
  for (const close of closes) await close()
})
let started: Promise<Postgres> | undefined

/** Creates a database on the server that all tests share. */
async function newDatabase() {
  const server = await (started ??= Postgres.start({ after: (close) => void closes.push(close) }, { pgvector: true }))
  const name = await server.database()
  return { name, server, url: server.url(name), query: (text: string) => server.query(name, text) }
}

async function open(t: TestContext, url: string): Promise<RawStore> {
  const store = await openRawStore({ url, file: '' })
  t.after(() => store.close())
  return store
}

/** Returns "stored", or the code of the error. */
const put = (store: RawStore, question: string): Promise<unknown> =>
  store.put(draft({ question })).then(
    () => 'stored',
    (thrown: { code: string }) => thrown.code,
  )

test('the spellings of TLS settings that other clients use work, or are refused by name', { skip }, async (t) => {
  const { url } = await newDatabase()
  assert.equal(await put(await open(t, `${url}?ssl=false`), 'q'), 'stored')
  for (const field of ['ssl=require', 'sslmode=required', 'sslmode=disabled'])
    await assert.rejects(open(t, `${url}?${field}`), { code: 'SWARM_BAD_CONFIG', message: new RegExp(field) })
  await assert.rejects((await open(t, `${url}?sslmode=no-verify`)).facts(), /does not support SSL/)
})

test('an address with a user may name its host as a parameter', { skip }, async (t) => {
  const { name, url } = await newDatabase()
  const store = await open(t, `postgres://swarm:secret@/${name}?host=127.0.0.1&port=${new URL(url).port}`)
  assert.equal(await put(store, 'q'), 'stored')
})
