import assert from 'node:assert/strict'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import Database from 'better-sqlite3'
import { Home, until } from '../support/cli.ts'
import { Api } from '../support/http-api.ts'

const errorOf = (n: number): string => `Error: part${n} of machine${n} broke`

test('an index removed under a running node is built again', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  for (const n of [1, 2])
    assert.equal((await home.cli(['share', '--error', errorOf(n), '--action', `fix${n}`])).code, 0)
  const file = join(home.dir, 'nodes/alpha/search.db')
  for (const end of ['', '-wal', '-shm']) rmSync(file + end, { force: true })
  await until('there is one again', () => existsSync(file))
  const finds = async (n: number): Promise<boolean> =>
    (await home.cli(['resolve', errorOf(n)])).stdout.includes(`fix${n}`)
  for (const n of [1, 2]) await until(`${n} is found`, () => finds(n))
  assert.equal((await home.cli(['share', '--error', errorOf(3), '--action', 'fix3'])).code, 0)
  assert.ok(await finds(3), 'and it is kept up')
  assert.match((await home.cli(['logs'])).stdout, /it lost items after row 0/)
  assert.equal((await home.cli(['stop'])).code, 0)
  await home.start('alpha')
  assert.ok(await finds(1))
})

test('a write-ahead log that another program keeps open: a warning, and own writes are refused until it closes', async (t) => {
  const home = new Home(t)
  const { api } = await home.startWith({ MCP_SWARM_STORAGE_LOG_MIB_MAX: '8' }, 'alpha')
  const socket = new Api({ socketPath: api.socket })
  t.after(() => socket.close())
  const share = (n: number): Promise<{ status: number; text: string }> =>
    socket.call({
      method: 'POST',
      path: '/v1/items',
      body: { title: `item ${n}`, text: `${n} ${'x'.repeat(30_000)}` },
    })
  assert.equal((await share(0)).status, 201)

  const file = join(home.dir, 'nodes/alpha/knowledge.db')
  const reader = new Database(file, { readonly: true })
  t.after(() => reader.close())
  const open = reader.prepare('SELECT row FROM revisions').iterate()
  open.next()
  let refused = { status: 201, text: '' }
  for (let n = 1; refused.status === 201 && n < 2_000; n++) refused = await share(n)
  assert.equal(refused.status, 503)
  assert.match(refused.text, /SWARM_OVERLOADED.*knowledge\.db-wal has \d+ MiB, more than 8: /)
  const { items } = (await home.status()).knowledge
  assert.ok(items > 0)
  assert.match((await home.cli(['resolve', 'anything at all'])).stdout, /./, 'questions are answered')
  const metrics = (await socket.call({ method: 'GET', path: '/metrics' })).text
  assert.ok(Number(/mcp_swarm_wal_bytes\{file="knowledge"\} (\d+)/.exec(metrics)?.[1]) > 8 * 2 ** 20)
  assert.match((await home.cli(['logs'])).stdout, /"?knowledge\.db-wal has/)

  open.return?.()
  reader.close()
  await until('the log is emptied', () => statSync(`${file}-wal`).size < 2 ** 20, 30_000)
  await until('writes are taken', async () => (await share(5_000)).status === 201)
  assert.equal((await home.status()).knowledge.items, items + 1)
})

test('databases replaced under a running node: writes are refused, and the advice saves the earlier ones', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--with', 'memory')
  const share = (n: number) => home.cli(['share', '--error', errorOf(n), '--action', `fix${n}`])
  const store = (n: number) => home.cli(['memory', 'store', '--question', errorOf(n), '--response', `answer${n}`])
  const files = ['knowledge.db', 'memory.db'].map((name) => join(home.dir, 'nodes/alpha', name))
  await home.cli(['stop'])
  for (const file of files) copyFileSync(file, `${file}.old`)
  await home.start('alpha', '--with', 'memory')
  await share(1)
  await store(1)
  for (const file of files) renameSync(`${file}.old`, file)

  assert.match((await share(2)).stderr, /removed or replaced .*knowledge\.db[^]*mcp-swarm backup FILE/)
  assert.match((await store(2)).stderr, /removed or replaced .*memory\.db[^]*mcp-swarm memory export FILE/)
  const [backup, memories] = [join(home.dir, 'backup'), join(home.dir, 'memories')]
  const advice = [
    ['backup', backup],
    ['memory', 'export', memories],
    ['restart'],
    ['restore', backup],
    ['memory', 'import', memories],
  ]
  for (const command of advice) assert.equal((await home.cli(command)).code, 0, command.join(' '))
  assert.match((await home.cli(['resolve', errorOf(1)])).stdout, /fix1/)
  assert.match((await home.cli(['memory', 'search', errorOf(1)])).stdout, /answer1/)
  assert.equal((await share(2)).code, 0)
})

test('a node whose folder is moved while it runs takes writes, and keeps them', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const moved = join(home.dir, 'moved')
  mkdirSync(moved)
  renameSync(join(home.dir, 'nodes'), join(moved, 'nodes'))
  const shared = await home.cli(['share', '--error', errorOf(1), '--action', 'fix1', '--state-dir', moved])
  renameSync(join(moved, 'nodes'), join(home.dir, 'nodes'))
  assert.equal(shared.code, 0, shared.stderr)
  await home.cli(['restart'])
  assert.match((await home.cli(['resolve', errorOf(1)])).stdout, /fix1/)
})

test('a node whose state directory is moved while it runs changes no keys at the old path', async (t) => {
  const home = new Home(t)
  const [before, after] = [join(home.dir, 'before'), join(home.dir, 'after')]
  const { node } = await home.json<{ node: { pid: number } }>(['start', '--detach', '--state-dir', before])
  t.after(() => process.kill(node.pid, 'SIGKILL'))
  const { id } = await home.json<{ id: string }>(['keys', 'new', '--label', 'ci', '--state-dir', before])
  renameSync(before, after)
  for (const command of [`keys revoke ${id}`, 'nodes rekey'])
    assert.match((await home.cli([...command.split(' '), '--state-dir', after])).stderr, /was moved/)
  assert.ok(!existsSync(join(before, 'swarm.key')))
})

test('backup and export do not replace a database of the node, even with --force', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  for (const verb of ['backup', 'export'])
    for (const name of ['knowledge.db', 'knowledge.db-wal']) {
      const { stderr } = await home.cli([verb, '--force', join(home.dir, 'nodes/alpha', name)])
      assert.match(stderr, /database that is in use/, `${verb} ${name}`)
    }
  writeFileSync(join(home.dir, 'notes-wal'), '')
  assert.equal((await home.cli(['export', '--force', join(home.dir, 'notes-wal')])).code, 0, 'it has no database')
})

test('an emptied memory.db is replaced with a warning, and a new one without', async (t) => {
  const home = new Home(t)
  const warns = async (): Promise<boolean> => {
    await home.start('alpha', '--with', 'memory')
    await until('the memory is open', async () => (await home.cli(['memory', 'status'])).code === 0)
    await home.cli(['stop'])
    return /memory.db was an empty file/.test((await home.cli(['logs'])).stdout)
  }
  assert.equal(await warns(), false)
  writeFileSync(join(home.dir, 'nodes/alpha/memory.db'), '')
  assert.equal(await warns(), true)
})

test('a node whose folder is deleted while it runs refuses writes', async (t) => {
  const home = new Home(t)
  const { api } = await home.start('alpha')
  const socketPath = join(home.dir, 'kept.sock')
  renameSync(api.socket, socketPath)
  const socket = new Api({ socketPath })
  t.after(() => socket.close())
  rmSync(join(home.dir, 'nodes'), { recursive: true, maxRetries: 3 })
  const { text } = await socket.call({ method: 'POST', path: '/v1/items', body: { title: 'lost', text: 'a note' } })
  assert.match(text, /SWARM_STORE_IO/)
})

test('the write-ahead log of an emptied memory.db is kept, and the warning names it', async (t) => {
  const home = new Home(t)
  const file = join(home.dir, 'nodes/alpha/memory.db')
  await home.start('alpha', '--with', 'memory')
  const isStored = async (): Promise<boolean> =>
    (await home.cli(['memory', 'store', '--question', 'Which port?', '--response', 'the only copy'])).code === 0
  await until('it is stored', isStored)
  const log = readFileSync(`${file}-wal`)
  await home.cli(['stop'])
  writeFileSync(file, '')
  writeFileSync(`${file}-wal`, log)
  await home.start('alpha', '--with', 'memory')
  await until('the memory is open', async () => (await home.cli(['memory', 'status'])).code === 0)
  const kept = /kept in (\S+-wal)/.exec((await home.cli(['logs'])).stdout)?.[1]
  assert.ok(kept)
  assert.ok(readFileSync(kept).equals(log))
})

test('a node whose folder is deleted ends, because no command could stop it, and creates nothing there', async (t) => {
  const home = new Home(t)
  const dir = join(home.dir, 'state')
  const node = home.spawn(['start', '--name', 'alpha', '--state-dir', dir, '--no-beacon', '--no-mdns'])
  await until('it leads', () => node.output().includes('this node leads'))
  rmSync(dir, { recursive: true, maxRetries: 3 })
  await until('it has ended', () => node.exitCode !== null && node.output().includes('alpha was deleted'), 30_000)
  assert.deepEqual([node.exitCode, existsSync(dir)], [78, false])
})

test('backup and export do not replace keys or the files of a stopped node, also through links', async (t) => {
  const home = new Home(t)
  await home.start('beta')
  await home.cli(['stop'])
  await home.start('alpha')
  const at = (file: string): string => join(home.dir, file)
  symlinkSync(at('nodes/alpha/node.key'), at('link'))
  symlinkSync(at('nodes/alpha'), at('folder'))
  renameSync(at('nodes/beta/api.key'), at('moved'))
  symlinkSync(at('moved'), at('nodes/beta/api.key'))
  for (const file of ['swarm.key', 'link', 'folder/memory.db', 'nodes/beta/knowledge.db', 'nodes/beta/api.key'])
    for (const verb of ['backup', 'export'])
      assert.match((await home.cli([verb, '--force', at(file)])).stderr, /a node's own files/, `${verb} ${file}`)
  await assert.rejects(
    home.ask('/v1/backups', { name: 'alpha', body: { file: at('link'), force: true } }),
    /own files/,
  )
  for (const file of ['swarm.backup', 'nodes/alpha/knowledge.db.bak', 'nodes/alpha/backups/node.key'])
    assert.equal((await home.cli(['backup', '--force', at(file)])).code, 0, file)
})
