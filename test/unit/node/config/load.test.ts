import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { loadConfig, readSources, shownSettings } from '../../../../src/node/config/index.ts'
import { nearest } from '../../../../src/common/index.ts'

const bad = { code: 'SWARM_BAD_CONFIG' }

function folder(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-config-'))
  t.after(() => rmSync(dir, { recursive: true }))
  return dir
}
const env = (dir: string, more: Record<string, string> = {}): NodeJS.ProcessEnv => ({
  XDG_CONFIG_HOME: dir,
  CONFIGURATION_DIRECTORY: dir,
  ...more,
})

test('without settings everything has its default', async (t) => {
  const dir = folder(t)
  const { config, origins } = loadConfig(await readSources({}, env(dir), dir))
  assert.equal(config.role, 'auto')
  assert.equal(config.discovery.mdns, true)
  assert.equal(origins.size, 0)
  assert.throws(() => Object.assign(config.discovery, { mdns: false }), TypeError, 'what is configured is frozen')
})

test('a flag wins over a variable, a variable over files, and the source is shown', async (t) => {
  const dir = folder(t)
  const file = join(dir, 'mine.yaml')
  writeFileSync(file, 'role: worker\ndiscovery:\n  mdns: false\n  beacon: false\n')
  const variables = { MCP_SWARM_CONFIG: file, MCP_SWARM_ROLE: 'gateway', MCP_SWARM_DISCOVERY_MDNS: 'true' }
  const { config, origins } = loadConfig(await readSources({ role: 'backup' }, env(dir, variables), dir))
  assert.deepEqual([config.role, config.discovery.mdns, config.discovery.beacon], ['backup', true, false])
  assert.equal(origins.get('role'), 'the command line')
  assert.equal(origins.get('discovery.mdns'), 'MCP_SWARM_DISCOVERY_MDNS')
  assert.equal(origins.get('discovery.beacon'), file)
})

test('a project can set name and log level, but not whom to trust', async (t) => {
  const dir = folder(t)
  const file = join(dir, '.mcp-swarm.yaml')
  writeFileSync(file, 'role: worker\nlog:\n  level: debug\n')
  assert.equal(loadConfig(await readSources({}, env(dir), dir)).config.role, 'worker')
  for (const text of [
    'admission: open',
    'token: mcpst_x',
    'tokenFile: /x',
    'discovery:\n  bootstrap: [evil:7801]',
    'swarm:\n  hosts: [0.0.0.0]',
    'api:\n  port: 1',
  ]) {
    writeFileSync(file, text)
    const sources = await readSources({}, env(dir), dir)
    assert.throws(() => loadConfig(sources), { ...bad, message: /a project's file may not set/ }, text)
  }
})

test('lists in variables are separated by commas', async (t) => {
  const dir = folder(t)
  const variables = { MCP_SWARM_SWARM_HOSTS: '127.0.0.1, ::1', MCP_SWARM_DISCOVERY_BOOTSTRAP: 'a:1,b:2' }
  const { config } = loadConfig(await readSources({}, env(dir, variables), dir))
  assert.deepEqual(
    [config.swarm.hosts, config.discovery.bootstrap],
    [
      ['127.0.0.1', '::1'],
      ['a:1', 'b:2'],
    ],
  )
})

test('an unknown key names its file and the nearest known one', async (t) => {
  const dir = folder(t)
  const file = join(dir, 'mine.yaml')
  writeFileSync(file, 'discovery:\n  mdsn: false\n')
  const sources = await readSources({}, env(dir, { MCP_SWARM_CONFIG: file }), dir)
  assert.throws(() => loadConfig(sources), {
    ...bad,
    message: new RegExp(`${file}: there is no setting .discovery.mdsn.; did you mean .discovery.mdns.`),
  })
})

test('an invalid value names the key, the limit and the source', async (t) => {
  const dir = folder(t)
  const sources = await readSources({ api: { port: 70_000 } }, env(dir), dir)
  assert.throws(() => loadConfig(sources), {
    code: 'SWARM_USAGE',
    message: /api\.port: .*65535.*set by the command line/,
  })
})

test('invalid YAML names the file', async (t) => {
  const dir = folder(t)
  for (const name of ['mine.yaml', '.mcp-swarm.yaml']) {
    const file = join(dir, name)
    const load = async () =>
      loadConfig(await readSources({}, env(dir, name === 'mine.yaml' ? { MCP_SWARM_CONFIG: file } : {}), dir))
    writeFileSync(file, 'role: [worker\n')
    await assert.rejects(load(), { ...bad, message: new RegExp(name) })
    writeFileSync(file, '- a\n')
    await assert.rejects(load(), { ...bad, message: /does not contain settings/ })
  }
})

test('other encodings are read or refused, and a dotted name gets its nested form', async (t) => {
  const dir = folder(t)
  const file = join(dir, 'mine.yaml')
  const named = env(dir, { MCP_SWARM_CONFIG: file })
  writeFileSync(file, Buffer.from('\u{feff}name: größe\nrole: worker\n', 'utf16le'))
  assert.equal((await readSources({}, named, dir)).find(({ name }) => name === file)?.settings['role'], 'worker')
  writeFileSync(file, Buffer.from('role: worker\nname: café\n', 'latin1'))
  await assert.rejects(readSources({}, named, dir), { ...bad, message: /mine\.yaml is not UTF-8 \(line 2\)/ })
  writeFileSync(file, 'log.level: warn\n')
  const dotted = await readSources({}, named, dir)
  assert.throws(() => loadConfig(dotted), { ...bad, message: /mine\.yaml/, next: /`log:`.*`level: "warn"`/ })
})

test('a missing named file is an error, an empty one is not', async (t) => {
  const dir = folder(t)
  await assert.rejects(readSources({}, env(dir, { MCP_SWARM_CONFIG: join(dir, 'no.yaml') }), dir), bad)
  writeFileSync(join(dir, 'empty.yaml'), '')
  loadConfig(await readSources({}, env(dir, { MCP_SWARM_CONFIG: join(dir, 'empty.yaml') }), dir))
})

test('suggestions are one typing error away', () => {
  assert.equal(nearest('statsu', ['status', 'nodes']), 'status')
  assert.equal(nearest('xyzzy', ['status', 'nodes']), undefined)
})

test('settings are shown without the password of the memory', async () => {
  const memory = (url: string): unknown =>
    shownSettings(loadConfig([{ origin: 'flag', name: 'a', settings: { memory: { url } } }])).find(
      ({ key }) => key === 'memory.url',
    )?.value
  assert.equal(memory('postgres://mia:sesame@db.example/swarm'), 'postgres://mia:(set)@db.example/swarm')
  assert.equal(memory('postgres://db.example/swarm?password=sesame'), 'postgres://db.example/swarm?password=(set)')
  for (const password of ['12/sesame', '/sesame==', '#sesame', '7?sesame', 'a@b/sesame'])
    assert.equal(memory(`postgres://mia:${password}@db.example/swarm`), '(set)')
  assert.equal(memory('postgres://db.example/swarm?user=mia@db'), 'postgres://db.example/swarm?user=mia@db')
  assert.equal(memory('postgres://db.example/swarm'), 'postgres://db.example/swarm')
  assert.equal(
    memory('postgres://mia:sesame@/swarm?host=/run/pg'),
    'postgres://mia:(set)@localhost/swarm?host=/run/pg',
  )
  assert.equal(memory('postgres://mia@:5433/swarm?host=/run/pg'), 'postgres://mia@localhost:5433/swarm?host=/run/pg')
  assert.equal(memory(''), '')
})

test('a file setting that begins with ~ is in the home folder', async (t) => {
  const dir = folder(t)
  writeFileSync(join(dir, 'config.yaml'), 'tokenFile: ~/token\napi:\n  tlsKey: ~/api.key\n')
  const { config } = loadConfig(await readSources({}, env(dir), dir))
  assert.deepEqual([config.tokenFile, config.api.tlsKey], [join(homedir(), 'token'), join(homedir(), 'api.key')])
})
