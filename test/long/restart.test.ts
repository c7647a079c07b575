import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { nodePaths, readText, statePaths } from '../../src/common/files/index.ts'
import { Home, until } from '../support/cli.ts'

test('a running node: its flags are shown, other ones refused, and restart keeps them and adds new ones', async (t) => {
  const home = new Home(t)
  const variables = { env: { MCP_SWARM_SPECIALIZE: 'postgres,typescript' } }
  const start = ['start', '-d', '--name', 'alpha', '--role', 'worker', '--no-mdns']
  assert.equal((await home.cli(start, variables)).code, 0)
  interface Settings {
    readonly settings: readonly { readonly key: string; readonly value: unknown; readonly from: string }[]
  }
  const settings = async (): Promise<Settings['settings']> => (await home.json<Settings>(['config'])).settings
  const role = (await settings()).find(({ key }) => key === 'role')
  assert.deepEqual([role?.value, role?.from], ['worker', 'the command line'])
  assert.equal((await home.cli(['start', '--detach', '--name', 'alpha', '--role', 'worker'])).code, 0)
  const other = await home.cli(['start', '--detach', '--name', 'alpha', '--join', '127.0.0.1:9'])
  assert.equal(other.code, 1)
  assert.match(
    other.stderr,
    /runs with other settings: discovery\.bootstrap\n {2}next: .*mcp-swarm restart --name alpha --join /,
  )

  const pid = async (): Promise<number> => (await home.status()).node.pid
  const before = await pid()
  const wrong = await home.cli(['restart', '--listen', 'nowhere'])
  assert.deepEqual([wrong.code, await pid()], [2, before], 'a wrong flag stops nothing')
  const typo = await home.cli(['restart'], { env: { MCP_SWARM_LOG_LEVEL: 'loud' } })
  assert.deepEqual([typo.code, await pid()], [78, before], 'a wrong setting stops nothing')
  const noToken = await home.cli(['restart', '--token-file', 'none'])
  assert.deepEqual([noToken.code, await pid()], [5, before], 'a wrong token stops nothing')
  // 192.0.2.1 is reserved for documentation, so no machine has it.
  for (const env of [{ MCP_SWARM_SWARM_HOSTS: '192.0.2.1' }, { MCP_SWARM_DISCOVERY_BOOTSTRAP: '127.0.0.1:99999' }]) {
    const address = await home.cli(['restart'], { env })
    assert.deepEqual([address.code, await pid()], [78, before], 'a wrong address stops nothing')
  }
  const { code, stderr } = await home.cli(['restart', '--with', 'memory'])
  assert.equal(code, 0, stderr)
  assert.notEqual(await pid(), before)
  const after = await settings()
  assert.deepEqual(
    ['role', 'discovery.mdns', 'with', 'specialize'].map((name) => after.find(({ key }) => key === name)?.value),
    ['worker', false, ['memory'], ['postgres', 'typescript']],
  )
  const keyless = await home.cli(['restart', '--listen', '0.0.0.0'])
  assert.equal(keyless.code, 78)
  assert.match(keyless.stderr, /no valid API key[^]*The node runs again with its earlier flags/)
  assert.deepEqual(await settings(), after)
  const stopped = await home.cli(['restart', '--no-beacon'], { env: { MCP_SWARM_API_LISTEN: '0.0.0.0' } })
  assert.match(stopped.stderr, /The node is stopped; start it with: mcp-swarm start .*--role worker/)
})

test('restart finishes after Ctrl-C and after its terminal closed', async (t) => {
  const home = new Home(t)
  assert.equal((await home.cli(['start', '-d', '--name', 'alpha'])).code, 0)
  const { pid } = (await home.status()).node
  const { log } = nodePaths(statePaths(home.env), 'alpha')
  const restart = home.spawn(['restart'])
  const ended = once(restart, 'close')
  await until('the node stops', () => readText(log).includes('"stopping"'))
  restart.kill('SIGINT')
  restart.kill('SIGHUP')
  assert.deepEqual(await ended, [0, null])
  assert.match(restart.output(), /Finishing the restart/)
  assert.notEqual((await home.status()).node.pid, pid)
})

test('restart asks for a database address whose password it cannot know', async (t) => {
  const home = new Home(t)
  const env = { MCP_SWARM_MEMORY_URL: 'postgres://kim:secret@127.0.0.1:1/memory' }
  const { node } = await home.startWith(env, 'alpha')
  const { code, stderr } = await home.cli(['restart'])
  assert.deepEqual([code, (await home.status()).node.pid], [2, node.pid])
  assert.match(stderr, /Set MCP_SWARM_MEMORY_URL in this terminal too/)
})

test('restart replaces a node that hangs, and keeps its flags', async (t) => {
  const home = new Home(t)
  const hang = join(home.dir, 'hang.cjs')
  writeFileSync(
    hang,
    `process.on('SIGUSR2', () => {
      require('node:fs').writeSync(1, 'blocked')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    })`,
  )
  const node = home.spawn(['start', '--name', 'alpha', '--role', 'worker'], { NODE_OPTIONS: `--require ${hang}` })
  await until('it has started', () => node.output().includes('started in'))
  node.kill('SIGUSR2')
  await until('it hangs', () => node.output().includes('blocked'))
  const { code, stderr, stdout } = await home.cli(['restart'])
  assert.equal(code, 0, stderr)
  assert.match(stderr, /alpha did not stop, and was killed/)
  assert.match(stdout, /start --name alpha --role worker --detach/)
})

test('restart spares another program that has the process id of a stale lock', async (t) => {
  const home = new Home(t)
  const other = spawn('sleep', ['60'])
  t.after(() => other.kill())
  const { dir, lock, started } = nodePaths(statePaths({}, home.dir), 'alpha')
  mkdirSync(dir, { recursive: true, mode: 0o700 })
  // Systems without /proc record no start time.
  writeFileSync(lock, JSON.stringify({ pid: other.pid, started: '' }))
  writeFileSync(started, JSON.stringify({ pid: other.pid, settings: [] }))
  const { code } = await home.cli(['restart', '--name', 'alpha'])
  rmSync(lock)
  assert.deepEqual([code, other.signalCode], [3, null])
})

test('restart in another terminal keeps the settings file of MCP_SWARM_CONFIG', async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'own.yaml'), 'questions: local\n')
  await home.cli(['start', '-d', '--no-mdns', '--no-beacon'], { env: { MCP_SWARM_CONFIG: 'own.yaml' } })
  assert.equal((await home.json<{ questions: string }>(['restart'])).questions, 'local')
})

test('restart in another folder keeps the files that were named by relative paths', async (t) => {
  const [first, home] = [new Home(t), new Home(t)]
  await first.start('alpha', '--no-mdns', '--no-beacon')
  const files = { tokenFile: join(home.dir, 'token'), 'adviser.keyFile': join(home.dir, 'key') }
  writeFileSync(files.tokenFile, (await first.json<{ token: string }>(['token'])).token)
  const env = { MCP_SWARM_ADVISER_KEY_FILE: 'key' }
  await home.cli(['start', '-d', '--no-mdns', '--no-beacon', '--token-file', 'token'], { env })
  await home.json(['restart'], { cwd: first.dir })
  for (const [key, file] of Object.entries(files))
    assert.equal((await home.json<{ value: string }>(['config', 'get', key])).value, file)
})

test('`config set` and `rollback` suggest a restart only if that applies the setting', async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_SPECIALIZE: 'go' }, 'alpha', '--log-level', 'debug')
  const set = async (...args: string[]): Promise<string> => (await home.cli(['config', 'set', ...args])).stderr
  assert.match(await set('log.level', 'warn'), /"debug" from the command line, and a restart keeps that/)
  assert.match(await set('specialize', 'sql'), /from MCP_SWARM_SPECIALIZE[^]*without that variable/)
  assert.match(await set('backup.keep', '3'), /^restart the node to apply it/)
  const notes = async (...args: string[]): Promise<string> => (await home.cli(['config', ...args])).stderr
  assert.equal(await notes('get', 'backup.keep'), 'backup.keep is 3 after the next restart\n')
  assert.equal(await notes('list'), 'backup.keep is 3 after the next restart\n', 'flags and variables stay')
  const rollback = async (number: string) => (await home.cli(['config', 'rollback', number])).stderr
  assert.match(await rollback('1'), /^restart the node to apply it/)
  await set('log.level', 'error')
  assert.match(await rollback('1'), /"debug" from the command line, and a restart keeps that/)

  const addresses = [
    ['swarm.hosts', '192.0.2.1', /^! A start would fail: .*does not have the addresses 192\.0\.2\.1\n.*\n$/],
    ['discovery.bootstrap', '127.0.0.1:99999', /^! A start would fail: .*is not an address to join\n.*\n$/],
  ] as const
  for (const [key, value, warning] of addresses) {
    assert.match(await set(key, value), warning)
    await notes('unset', key)
  }
  assert.match(await set('name', 'beta'), /^! this does not rename the node "alpha".*\n.*config set name alpha\n$/)
  assert.doesNotMatch(await set('name', 'alpha'), /rename/)
})

test('of two starts at the same moment, only the one whose flags apply succeeds', async (t) => {
  const home = new Home(t)
  const levels = ['debug', 'warn']
  const starts = await Promise.all(
    levels.map((level) => home.cli(['start', '-d', '--name', 'alpha', '--log-level', level])),
  )
  const { value } = await home.json<{ value: string }>(['config', 'get', 'log.level'])
  assert.deepEqual(
    starts.map(({ code }) => code),
    levels.map((level) => (level === value ? 0 : 1)),
  )
})
