import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { draft, openRawStore } from '../support/memories.ts'
import { Postgres, whyNoPostgres } from '../support/postgres.ts'
import { scratch } from '../support/storage.ts'

test('clients are notified when the memory tools appear and disappear', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const seen = { legacy: 0, auto: 0 }
  for (const mode of ['legacy', 'auto'] as const) {
    const client = new Client(
      { name: 'test', version: '1' },
      {
        ...(mode === 'auto' ? { versionNegotiation: { mode } } : {}),
        listChanged: { tools: { onChanged: (_error, tools) => void (seen[mode] = tools?.length ?? 0) } },
      },
    )
    const env = { ...home.env, MCP_SWARM_NAME: 'alpha' } as Record<string, string>
    await client.connect(new StdioClientTransport({ command: LAUNCHER, args: ['mcp'], env }))
    t.after(() => client.close())
  }
  await home.start('beta', '--with', 'memory')
  await until('recall, remember and forget are there', () => seen.legacy === 8 && seen.auto === 8)
  await home.cli(['stop', '--name', 'beta'])
  await until('they are gone', () => seen.legacy === 5 && seen.auto === 5)
})

test('the only node is found by logs, audit and migrate while it is stopped', async (t) => {
  const home = new Home(t)
  await home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
  await home.cli(['memory', 'status'])
  await home.cli(['stop'])
  for (const verb of ['logs', 'audit']) assert.equal((await home.cli([verb])).code, 0, verb)
  assert.match((await home.cli(['memory', 'migrate', '--to', 'file'])).stderr, /the memory is already in/)
})

test(
  'a move names memory.urlFile if that would keep the node on the old store',
  { skip: whyNoPostgres() },
  async (t) => {
    const [home, server] = [new Home(t), await Postgres.start(t)]
    const file = join(scratch(t), 'memory.url')
    writeFileSync(file, server.url('postgres'))
    await home.cli(['config', 'set', 'memory.urlFile', file])
    await home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
    await home.cli(['stop'])
    assert.match((await home.cli(['memory', 'migrate', '--to', 'file'])).stdout, /next: unset memory.urlFile/)
  },
)

test('a move to a file leaves out the private memories of other nodes', { skip: whyNoPostgres() }, async (t) => {
  const [home, server] = [new Home(t), await Postgres.start(t)]
  const url = server.url('postgres')
  const store = await openRawStore({ url, file: '' })
  await store.put(draft({ question: 'hidden', visibility: 'private' }))
  await store.put(draft({ question: 'shared' }))
  await store.close()
  await home.cli(['config', 'set', 'memory.url', url])
  await home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
  await home.cli(['memory', 'store', '--question', 'Own?', '--response', 'Yes.', '--private'])
  await home.cli(['stop'])
  assert.equal((await home.json<{ added: number }>(['memory', 'migrate', '--to', 'file'])).added, 2)
})

test('a node with an empty memory.urlFile does not start', async (t) => {
  const file = join(scratch(t), 'memory.url')
  writeFileSync(file, '\n')
  const start = ['start', '--detach', '--no-mdns', '--no-beacon', '--with', 'memory']
  const { stderr } = await new Home(t).cli(start, { env: { MCP_SWARM_MEMORY_URL_FILE: file } })
  assert.match(stderr, /memory.url is empty[^]*SWARM_BAD_CONFIG/)
})

test('a node without the module stays with one of two separate memories until that node is removed', async (t) => {
  const home = new Home(t)
  const start = (name: string, ...flags: string[]) => home.start(name, '--no-mdns', '--no-beacon', ...flags)
  // Workers do not vote, so stopping one causes no election.
  const MEMORY = ['--with', 'memory', '--role', 'worker']
  const onClient = (...args: string[]) => home.cli([...args, '--name', 'client'])
  const untilOffered = (...names: string[]): Promise<void> =>
    until(`the client reaches the memories of ${names.join(', ')}`, async () => {
      type Routing = { routing: { nodes: { name: string; modules: string[] }[] } }
      const { nodes } = (await home.status<Routing>('client')).routing
      const offering = nodes.flatMap(({ modules, name }) => (modules.includes('memory') ? name : []))
      return offering.toSorted().join() === names.toSorted().join()
    })
  await start('client')
  const both = [await start('a', ...MEMORY), await start('b', ...MEMORY)]
  // The router prefers the lower id.
  const [other = '', used = ''] = both
    .toSorted((x, y) => (x.node.id < y.node.id ? -1 : 1))
    .map(({ node }) => node.name)
  await home.cli(['stop', '--name', other])
  await untilOffered(used)
  assert.equal((await onClient('memory', 'store', '--id', 'port', '--question', 'Port?', '--response', '80')).code, 0)
  await start(other, ...MEMORY)
  await untilOffered(used, other)
  assert.equal((await onClient('memory', 'show', 'port')).code, 0, 'another memory node has started')

  await home.cli(['stop', '--name', used])
  await onClient('stop')
  await start('client')
  await untilOffered(other)
  const { code, stderr } = await onClient('memory', 'forget', 'port')
  assert.equal(code, 3)
  assert.match(stderr, new RegExp(`the memory of ${used}, which cannot be reached\n.*nodes remove ${used}`))

  await until('it is removed', async () => (await onClient('nodes', 'remove', used)).code === 0)
  await until('the other memory is used', async () => (await onClient('memory', 'show', 'port')).code === 4)
  assert.match(
    (await onClient('logs')).stdout,
    new RegExp(`memory of ${other}, which lacks what was stored on ${used}`),
  )
  await start(used, ...MEMORY)
  await until('the first memory is used again', async () => (await onClient('memory', 'show', 'port')).code === 0)
})

test('private memories stay with a node that gets a new identity', async (t) => {
  const home = new Home(t)
  const start = () => home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
  const store = (response: string, ...flags: string[]) =>
    home.json(['memory', 'store', ...flags, '--id', 'port', '--question', 'Port?', '--response', response])
  await start()
  await store('80', '--private')
  await home.cli(['stop'])
  assert.match(
    (await home.cli(['nodes', 'new-identity'])).stderr,
    /on a PostgreSQL server stay with the former identity/,
  )
  await start()
  assert.match((await home.cli(['memory', 'export'])).stdout, /"response":"80"/)
  await store('443', '--private')
  assert.match((await home.cli(['memory', 'show', 'port'])).stdout, /443/)
  assert.equal((await home.cli(['memory', 'forget', 'port'])).code, 0)
  assert.equal((await home.cli(['memory', 'show', 'port'])).code, 4, 'the version of the former identity is gone too')
})

test(
  'an import through another node keeps its pins while the store is down',
  { skip: whyNoPostgres() },
  async (t) => {
    const [home, server] = [new Home(t), await Postgres.start(t)]
    const alone = ['--no-mdns', '--no-beacon']
    await home.startWith({ MCP_SWARM_MEMORY_URL: server.url('postgres') }, 'a', ...alone, '--with', 'memory')
    await home.start('client', ...alone)
    const onClient = (args: string[], input = '') => home.cli(['memory', ...args, '--name', 'client'], { input })
    await until('the client reaches the memory', async () => (await onClient(['search', 'port'])).code === 0)
    await server.kill('SIGINT')
    const line = { question_id: 'port', question: 'Port?', response: '80', pinned: true }
    assert.equal((await onClient(['import'], JSON.stringify(line))).code, 0)
    await server.run()
    await until('it is stored', async () => (await onClient(['show', 'port'])).code === 0)
    assert.match((await onClient(['show', 'port'])).stdout, /pinned/)
  },
)
