import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, statSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { after, test, type TestContext } from 'node:test'
import { text } from 'node:stream/consumers'
import { moveMemories } from '../../src/node/memory/index.ts'
import { until } from '../support/cli.ts'
import { asks, draft, openRawStore, type RawStore, remember, vectors } from '../support/memories.ts'
import { Postgres, whyNoPgvector } from '../support/postgres.ts'
import { scratch } from '../support/storage.ts'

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

/** Starts a proxy in front of a server, and returns the address through it. `link` connects the two sockets. */
async function proxied(t: TestContext, url: string, link: (client: Socket, server: Socket) => void): Promise<string> {
  const proxy = createServer((client) => {
    const server = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {})
    client.on('error', () => {}).on('close', () => server.destroy())
    link(client, server)
  }).listen(0, '127.0.0.1')
  t.after(() => void proxy.close())
  await once(proxy, 'listening')
  return url.replace(/:\d+\//, `:${(proxy.address() as AddressInfo).port}/`)
}

/** Returns "stored", or the code of the error. */
const put = (store: RawStore, question: string): Promise<unknown> =>
  store.put(draft({ question })).then(
    () => 'stored',
    (thrown: { code: string }) => thrown.code,
  )

/** Stores vectors and searches them, which creates the table of pgvector. */
async function searchVectors(store: RawStore): Promise<void> {
  const values = vectors(3, 8, 7)
  await remember(store, 'm', values)
  const asked = [{ space: 'm', values: values[1] as Float32Array }]
  const [hit] = await store.search({ ...asks(), vectors: asked, limit: 1 })
  assert.equal(hit?.memory.questionId, 'm1')
}

test(
  'the spellings of TLS settings that other clients use work, and an unknown one is named in the error',
  { skip },
  async (t) => {
    const { url } = await newDatabase()
    assert.equal(await put(await open(t, `${url}?ssl=false`), 'q'), 'stored')
    for (const field of ['ssl=require', 'sslmode=required', 'sslmode=disabled'])
      await assert.rejects((await open(t, `${url}?${field}`)).facts(), {
        code: 'SWARM_MEMORY_DOWN',
        message: new RegExp(`does not support SSL.*${field} is unknown`),
      })
    await assert.rejects((await open(t, `${url}?sslmode=no-verify`)).facts(), /does not support SSL/)
  },
)

test('an address with a user may name its host as a parameter', { skip }, async (t) => {
  const { name, url } = await newDatabase()
  const store = await open(t, `postgres://swarm:secret@/${name}?host=127.0.0.1&port=${new URL(url).port}`)
  assert.equal(await put(store, 'q'), 'stored')
  assert.equal((await store.facts()).place, `postgres://localhost/${name}?host=127.0.0.1&port=${new URL(url).port}`)
})

test('pgvector is used from a schema that is not on the search path', { skip }, async (t) => {
  const { query, url } = await newDatabase()
  await query('CREATE SCHEMA "Add-ons"; CREATE EXTENSION vector SCHEMA "Add-ons"')
  await searchVectors(await open(t, url))
  assert.equal((await query("SELECT 1 FROM pg_indexes WHERE indexdef LIKE '%hnsw%'")).length, 1)
})

test('pgvector in a schema that the user may not use is not reported as used', { skip }, async (t) => {
  const { query, url } = await newDatabase()
  await query(`CREATE SCHEMA closed; CREATE EXTENSION vector SCHEMA closed;
    CREATE ROLE plain LOGIN; GRANT CREATE ON SCHEMA public TO plain`)
  const store = await open(t, url.replace('swarm@', 'plain@'))
  assert.equal((await store.facts()).vectors, 'in-process')
})

test('the roles of a public web API get no access to memories, and keep their other tables', { skip }, async (t) => {
  const { query, url } = await newDatabase()
  await query(`CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE reports;
    ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon, authenticated, reports;
    CREATE TABLE memory_games (id int)`)
  const tablesOf = async (role: string): Promise<unknown[]> =>
    (
      await query(`SELECT DISTINCT table_name FROM information_schema.table_privileges WHERE grantee = '${role}'`)
    ).map((row) => row['table_name'])
  await open(t, url)
  assert.equal((await tablesOf('authenticated')).length, 5, 'without the API, the roles may be those of other nodes')
  await query('CREATE ROLE authenticator NOINHERIT IN ROLE anon, authenticated')
  const store = await open(t, url)
  assert.deepEqual(await tablesOf('anon'), ['memory_games'])
  await searchVectors(store)
  for (const role of ['anon', 'authenticated']) assert.deepEqual(await tablesOf(role), ['memory_games'])
  assert.equal((await tablesOf('reports')).length, 6)
})

test('a node leaves a read-only server when its address leads to a writable one', { skip }, async (t) => {
  const { name, query, server, url } = await newDatabase()
  await (await openRawStore({ url, file: '' })).close()
  // Like a changed DNS record, this setting affects only new connections.
  await query(`ALTER DATABASE ${name} SET default_transaction_read_only = on`)
  const store = await open(t, url)
  assert.equal((await store.facts()).readOnly, true)
  await server.query('postgres', `ALTER DATABASE ${name} RESET default_transaction_read_only`)
  await until('it can write', async () => !(await store.facts()).readOnly, 15_000)
  assert.equal(await put(store, 'q'), 'stored')
})

test('tables that were dropped under a running node are an outage, and are created again', { skip }, async (t) => {
  const { query, url } = await newDatabase()
  const store = await open(t, url)
  await query('DROP SCHEMA public CASCADE; CREATE SCHEMA public')
  assert.equal(await put(store, 'q'), 'SWARM_MEMORY_DOWN')
  assert.equal(await put(store, 'q'), 'stored')
})

test('a proxy that refuses connections with an internal error is an outage', { skip }, async (t) => {
  const { url } = await newDatabase()
  const fields = 'SERROR\0CXX000\0Mthe project is paused\0\0'
  const refusal = Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), Buffer.from(fields)])
  let isPaused = false
  const sockets: Socket[] = []
  const address = await proxied(t, url, (client, server) => {
    sockets.push(client, server)
    if (isPaused) client.once('data', () => client.end(refusal))
    else client.pipe(server).pipe(client)
  })
  const store = await open(t, address)
  isPaused = true
  for (const socket of sockets) socket.destroy()
  const failure = (): Promise<{ code?: string; message?: string }> =>
    store.facts().then(
      () => ({}),
      (thrown: Error) => thrown,
    )
  await until('the refusal is reported', async () => /paused/.test((await failure()).message ?? ''))
  assert.equal((await failure()).code, 'SWARM_MEMORY_DOWN')
  isPaused = false
  await until('it is back', async () => (await put(store, 'q')) === 'stored')
})

test('a memory moves to a server that is 40 ms away', { skip }, async (t) => {
  const from = await openRawStore({ url: '', file: join(scratch(t), 'memory.db') })
  t.after(() => from.close())
  await Promise.all(Array.from({ length: 250 }, (_, n) => from.put(draft({ question: `question ${n}` }))))
  const address = await proxied(t, (await newDatabase()).url, (client, server) => {
    client.on('data', (bytes) => setTimeout(() => server.write(bytes), 40))
    server.pipe(client)
  })
  const moved = await moveMemories(from, await open(t, address))
  assert.deepEqual(moved, { versions: 250, added: 250, verified: 250, differ: [] })
})

test(
  'channel_binding=require accepts only SCRAM over TLS',
  { skip: skip ?? (spawnSync('openssl', ['version']).status !== 0 && 'needs openssl') },
  async (t) => {
    const server = await Postgres.start(t)
    const [shown] = await server.query('postgres', 'SHOW data_directory')
    const folder = String(shown?.['data_directory'])
    await server.query('postgres', "CREATE ROLE app SUPERUSER LOGIN PASSWORD 'secret'")
    await server.query('postgres', "CREATE ROLE plain SUPERUSER LOGIN PASSWORD 'secret'")
    await server.kill('SIGINT')
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout server.key -out server.crt'
    execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' })
    chownSync(join(folder, 'server.key'), statSync(folder).uid, statSync(folder).gid)
    const methods = { app: 'scram-sha-256', plain: 'password', swarm: 'trust' }
    const rules = Object.entries(methods).map(([user, method]) => `host all ${user} 127.0.0.1/32 ${method}\n`)
    writeFileSync(join(folder, 'pg_hba.conf'), rules.join(''))
    await server.run('ssl=on')
    const as = (user: string, more = ''): Promise<RawStore> =>
      open(t, `${server.url('postgres').replace('swarm@', `${user}:secret@`)}?channel_binding=require${more}`)
    for (const more of ['', '&sslmode=require']) assert.equal(await put(await as('app', more), 'q'), 'stored')
    for (const store of [await as('plain'), await as('swarm'), await as('app', '&sslmode=disable')])
      await assert.rejects(store.facts(), { code: 'SWARM_MEMORY_DOWN', message: /offers no channel binding/ })
  },
)

test('channel_binding=require sends no password after a wrong signature', async (t) => {
  const authentication = (kind: number): Buffer => Buffer.from([0x52, 0, 0, 0, 8, 0, 0, 0, kind])
  const [SASL_FINAL, CLEAR_TEXT] = [12, 3]
  const received = Promise.withResolvers<string>()
  const server = createServer((socket) =>
    socket.once('data', () => {
      received.resolve(text(socket))
      socket.end(Buffer.concat([SASL_FINAL, CLEAR_TEXT].map(authentication)))
    }),
  ).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const url = `postgres://app:secret@127.0.0.1:${port}/db?channel_binding=require&sslmode=disable`
  await assert.rejects(async () => (await open(t, url)).facts())
  assert.equal(await received.promise, '')
})
