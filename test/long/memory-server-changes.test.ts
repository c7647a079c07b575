import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { readHolder } from '../../src/common/files/index.ts'
import type { SwarmError } from '../../src/common/index.ts'
import type { MemoryStatus } from '../../src/node/memory/index.ts'
import { openMemoryStore } from '../../src/node/storage/memory/index.ts'
import { Home, until } from '../support/cli.ts'
import { Postgres, whyNoPostgres } from '../support/postgres.ts'

const skip = whyNoPostgres()
const FLAGS = ['--no-beacon', '--no-mdns', '--with', 'memory']

const statusOf = async (home: Home): Promise<MemoryStatus> =>
  (await home.ask<{ memory: MemoryStatus }>('/v1/memory', { name: 'a' })).memory
const store = (home: Home, question: string) =>
  home.json<{ is: string }>(['memory', 'store', '--question', question, '--response', 'yes'])

test('a node that cannot connect says what to do, and reads a corrected urlFile', { skip }, async (t) => {
  const [server, home] = [await Postgres.start(t), new Home(t)]
  const url = server.url(await server.database())
  const file = join(home.dir, 'memory.url')
  writeFileSync(file, url.replace('swarm@', 'former@'))
  await home.json(['config', 'set', 'memory.urlFile', file])
  await home.start('a', ...FLAGS)
  assert.equal((await store(home, 'is it kept')).is, 'queued')
  await t.test('the remedy', async () => {
    assert.match((await home.cli(['memory', 'status'])).stdout, /next +Check the user and the password/)
    assert.match((await home.cli(['doctor'])).stdout, /Check the user and the password/)
  })
  writeFileSync(file, url)
  await until('the memory is stored', async () => (await statusOf(home)).facts?.memories === 1, 10_000)
  assert.match((await home.cli(['logs'])).stdout, /memory.urlFile has changed/)
})

test('a user who may only read is reported, and memories wait for the right to write', { skip }, async (t) => {
  const [server, home] = [await Postgres.start(t), new Home(t)]
  const database = await server.database()
  await (await openMemoryStore({ url: server.url(database), file: '' })).close()
  const grant = (right: string) => server.query(database, `GRANT ${right} ON ALL TABLES IN SCHEMA public TO reader`)
  await server.query(database, 'CREATE ROLE reader LOGIN; GRANT ALL ON SCHEMA public TO reader')
  await grant('SELECT')
  await home.startWith({ MCP_SWARM_MEMORY_URL: server.url(database).replace('swarm@', 'reader@') }, 'a', ...FLAGS)
  assert.equal((await store(home, 'is it kept')).is, 'queued')
  assert.match((await home.cli(['doctor'])).stdout, /read-only\n.*a user who may write/)
  await grant('ALL')
  await until('the memory is stored', async () => (await statusOf(home)).facts?.memories === 1, 20_000)
})

test('a read-only server is not written to until it accepts writes', { skip }, async (t) => {
  const [server, home] = [await Postgres.start(t), new Home(t)]
  const setReadOnly = async (value: string): Promise<void> => {
    await server.query('postgres', `ALTER SYSTEM SET default_transaction_read_only = ${value}`)
    await server.query('postgres', 'SELECT pg_reload_conf()')
  }
  await home.startWith({ MCP_SWARM_MEMORY_URL: server.url(await server.database()) }, 'a', ...FLAGS)
  await store(home, 'before')
  await setReadOnly('on')
  await until('it is shown', async () => (await statusOf(home)).facts?.readOnly === true, 10_000)
  assert.equal((await store(home, 'meanwhile')).is, 'queued')
  // Nothing must happen, so there is no condition to wait for.
  await setTimeout(4_000)
  await setReadOnly('off')
  await until('the memory is stored', async () => (await statusOf(home)).facts?.memories === 2, 20_000)
  assert.equal((await home.cli(['logs'])).stdout.match(/cannot be reached/g)?.length, 1)
})

test('each refusal of a server has its own remedy', { skip }, async (t) => {
  const server = await Postgres.start(t)
  const database = await server.database()
  const url = server.url(database)
  await server.query(database, 'CREATE ROLE few LOGIN CONNECTION LIMIT 0; CREATE ROLE weak LOGIN')
  await server.query(database, 'REVOKE ALL ON SCHEMA public FROM public')
  const remedyFor = async (address: string): Promise<string> => {
    try {
      const opened = await openMemoryStore({ url: address, file: '' })
      await opened.facts().finally(() => opened.close())
      return 'it works'
    } catch (thrown) {
      const { next, why } = thrown as SwarmError
      return `${why} ${next}`
    }
  }
  for (const [address, remedy] of [
    [url.replace('swarm@', 'few@'), /connection limit/],
    [url.replace('swarm@', 'weak@'), /GRANT USAGE, CREATE/],
    [url.replace('swarm@', 'swarm:ab/cd@'), /%2F/],
    [url.replace('swarm@', 'swarm:50%ab@'), /%25/],
    ['postgres://127.0.0.1:1#x@127.0.0.1', /%23/],
    [`${url}?sslmode=verify-ca`, /Name the certificate authority/],
    [`${url.replace('swarm@', 'swarm:a%zz@')}?sslmode=require&sslrootcert=/no/ca.pem`, /'\/no\/ca.pem' Check ssl/],
  ] as const)
    await t.test(String(remedy), async () => assert.match(await remedyFor(address), remedy))
})

test('start names a migration that holds the files of the node', async (t) => {
  const home = new Home(t)
  await home.start('a', ...FLAGS)
  await home.cli(['stop'])
  // A server that never answers keeps the migration waiting; stopping the process makes it a long one.
  const silent = createServer().listen(0, '127.0.0.1')
  t.after(() => void silent.close())
  await once(silent, 'listening')
  const to = `postgres://127.0.0.1:${(silent.address() as AddressInfo).port}/d`
  const migrating = home.cli(['memory', 'migrate', '--to', to])
  await once(silent, 'connection')
  const { pid } = readHolder(join(home.dir, 'nodes/a/lock')) ?? assert.fail('no lock')
  process.kill(pid, 'SIGSTOP')
  const { stderr } = await home.cli(['start', '--detach', '--name', 'a'])
  process.kill(pid, 'SIGKILL')
  await migrating
  assert.match(stderr, /`mcp-swarm memory migrate` uses the files of "a"/)
})
