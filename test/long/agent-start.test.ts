import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { TEST_AGENT } from '../../src/common/index.ts'
import { nodePaths, readHolder, statePaths } from '../../src/common/files/index.ts'
import { finished, Home, LAUNCHER, until } from '../support/cli.ts'

const FAILURE = JSON.stringify({
  hook_event_name: 'postToolUseFailure',
  workspace_roots: [tmpdir()],
  conversation_id: 'one',
  // Only a test gets built-in fixes.
  agent: TEST_AGENT,
  tool_input: { command: 'npm start' },
  error_message: 'Error: listen EADDRINUSE: address already in use :::3000',
})

test('a command that fails while its agent starts the node gets the fix', async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir, MCP_SWARM_STARTER: 'true' }
  const { lock, starting } = nodePaths(statePaths({}, home.dir), 'atlas')
  await home.cli(['connect', 'cursor', '--no-test', '--name', 'atlas'], { env })
  const { hooks } = JSON.parse(readFileSync(join(home.dir, '.cursor/hooks.json'), 'utf8')) as {
    readonly hooks: { readonly postToolUseFailure: readonly [{ readonly command: string }] }
  }
  const hook = async (): Promise<string> => {
    const child = spawn('sh', ['-c', hooks.postToolUseFailure[0].command])
    child.stdin.end(FAILURE)
    return (await finished(child)).stdout
  }

  home.spawn(['mcp', '--name', 'atlas'], env).stdin?.write('{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n')
  await until('the start begins', () => existsSync(starting) || existsSync(lock))
  assert.match(await hook(), /KNOWN FIX/)
  assert.ok(!existsSync(starting), 'later hooks do not wait')

  await home.cli(['stop'])
  writeFileSync(starting, '')
  utimesSync(starting, 0, 0)
  assert.deepEqual([await hook(), existsSync(starting)], ['', false], 'a start that failed is forgotten')
})

test('doctor names an agent and a service that start another installation, or none', async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir }
  const earlier = join(home.dir, 'node 22')
  for (const part of ['bin', 'dist', 'package.json'])
    cpSync(join(LAUNCHER, '../..', part), join(earlier, part), { recursive: true })
  const run = (...args: readonly string[]): Buffer =>
    execFileSync(process.execPath, [join(earlier, 'dist/main.js'), ...args], { env: { ...home.env, ...env } })
  run('connect', 'codex', '--no-test')
  mkdirSync(join(home.dir, 'config/systemd/user'), { recursive: true })
  writeFileSync(join(home.dir, 'config/systemd/user/mcp-swarm.service'), run('service', 'install', '--print'))
  assert.doesNotMatch(String(run('doctor')), / starts /)
  const faults = async (): Promise<unknown> =>
    (await home.cli(['doctor'], { env })).stdout.match(/(?<=node 22\/bin\/mcp-swarm, which ).*/g)
  assert.deepEqual(await faults(), ['is another installation', 'is another installation'])
  rmSync(earlier, { recursive: true })
  assert.deepEqual(await faults(), ['does not exist', 'does not exist'])
})

test('hooks do not wait for a node that did not start', async (t) => {
  const home = new Home(t)
  const { log, starting } = nodePaths(statePaths({}, home.dir), 'atlas')
  const input = '{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n'
  await home.cli(['mcp', '--name', 'atlas'], { env: { MCP_SWARM_ROLE: 'baker' }, input })
  assert.deepEqual([existsSync(`${log}.start`), existsSync(starting)], [true, false])
})

test('doctor accepts an agent that finds the program on the PATH, in a project with a dist folder', async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir, PATH: `${dirname(LAUNCHER)}:${process.env['PATH']}` }
  await home.cli(['connect', 'claude', '--no-test'], { env })
  const settings = join(home.dir, '.claude.json')
  writeFileSync(settings, readFileSync(settings, 'utf8').replace(LAUNCHER, 'mcp-swarm'))
  const { stdout } = await home.cli(['doctor'], { env, cwd: join(LAUNCHER, '../../docs') })
  assert.match(stdout, /✓ Claude Code/)
})

/** Returns whether a tool call gets a result, and not an error. */
async function callTool(
  bridge: ReturnType<Home['spawn']>,
  id: number,
  params: object = { name: 'resolve_error', arguments: { error: 'Error: the ledger is sealed' } },
): Promise<boolean> {
  bridge.stdin?.write(`${JSON.stringify({ jsonrpc: '2.0', id, method: 'tools/call', params })}\n`)
  const answer = (): string | undefined => new RegExp(`^.*"id":${id}\\b.*\\n`, 'm').exec(bridge.output())?.[0]
  await until('the call is answered', () => answer() !== undefined)
  return 'result' in JSON.parse(answer() ?? '')
}

async function killHolder(lock: string): Promise<void> {
  process.kill(readHolder(lock)?.pid ?? assert.fail('no node runs'), 'SIGKILL')
  await until('the node has ended', () => !readHolder(lock))
}

test('a tool call starts a node that did not start or was killed, but not one that was stopped', async (t) => {
  const home = new Home(t)
  const { lock } = nodePaths(statePaths({}, home.dir), 'atlas')
  const settings = join(home.dir, 'missing.toml')
  const bridge = home.spawn(['mcp', '--name', 'atlas'], { MCP_SWARM_CONFIG: settings })
  const isAnswered = (id: number): Promise<boolean> => callTool(bridge, id)
  assert.equal(await isAnswered(1), false)
  writeFileSync(settings, '')
  assert.equal(await isAnswered(2), true)

  await killHolder(lock)
  assert.equal(await isAnswered(3), true)

  await home.cli(['stop'])
  assert.equal(await isAnswered(4), false)
})

test('guide_feature answers after an upgrade has removed the files of the running server', async (t) => {
  const home = new Home(t)
  const installed = join(home.dir, 'installed')
  for (const part of ['dist', 'package.json'])
    cpSync(join(LAUNCHER, '../..', part), join(installed, part), { recursive: true })
  for (const file of globSync(join(installed, 'dist/{stack,guide-check}-*.js'))) rmSync(file)
  await home.cli(['start', '--detach'])
  const params = { name: 'guide_feature', arguments: { goal: 'add pagination' } }
  const input = `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params })}\n`
  const answer = execFileSync(process.execPath, [join(installed, 'dist/main.js'), 'mcp'], { env: home.env, input })
  assert.match(String(answer), /"result"/)
})

test('a tool call starts the same node again, with its flags', async (t) => {
  const home = new Home(t)
  const lockOf = (name: string): string => nodePaths(statePaths({}, home.dir), name).lock
  await home.start('atlas')
  await home.start('birch')
  const bridge = home.spawn(['mcp'])
  assert.equal(await callTool(bridge, 1, { name: 'guide_feature', arguments: { goal: 'add a cache' } }), false)

  await home.cli(['stop', '--name', 'birch'])
  assert.equal(await callTool(bridge, 2), true)
  await killHolder(lockOf('atlas'))
  assert.equal(await callTool(bridge, 3), true)
  assert.ok(readHolder(lockOf('atlas')))

  await home.cli(['restart', '--role', 'worker'])
  await killHolder(lockOf('atlas'))
  assert.equal(await callTool(bridge, 4), true)
  assert.equal((await home.status<{ node: { role: string } }>('atlas')).node.role, 'worker')

  await killHolder(lockOf('atlas'))
  await home.cli(['stop', '--name', 'atlas'])
  assert.equal(await callTool(bridge, 5), false)
})

test('a new session starts a node with its flags and variables after a reboot, but not after `stop`', async (t) => {
  const home = new Home(t)
  const { lock } = nodePaths(statePaths({}, home.dir), 'atlas')
  const reboot = async (env: Record<string, string>, ...flags: readonly string[]): Promise<void> => {
    await home.cli(['start', '--detach', '--name', 'atlas', '--no-mdns', ...flags], { env })
    process.kill(readHolder(lock)?.pid ?? assert.fail('no node runs'), 'SIGTERM')
    await until('the node has ended', () => !readHolder(lock))
  }
  const session = () => home.cli(['mcp'], { input: '{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n' })
  const settings = async (): Promise<readonly unknown[]> => {
    const all = await home.ask<{ settings: readonly { key: string; value: unknown }[] }>('/v1/config')
    return ['discovery.mdns', 'questions', 'admission'].map(
      (key) => all.settings.find((one) => one.key === key)?.value,
    )
  }

  await reboot({ MCP_SWARM_QUESTIONS: 'local' }, '--no-beacon', '--open')
  await session()
  const [mdns, questions, admission] = await settings()
  assert.deepEqual([mdns, questions], [false, 'local'])
  assert.notEqual(admission, 'open')

  await home.cli(['stop'])
  await reboot({ MCP_SWARM_ADVISER_KEY: 'not-a-real-key' })
  assert.match((await session()).stderr, /the secret MCP_SWARM_ADVISER_KEY/)
  await home.cli(['stop'])
  await session()
  assert.deepEqual(await settings(), [true, 'redacted', admission])
})

test('an agent in another folder starts a node with its files, also from a record of release 0.1.0', async (t) => {
  const home = new Home(t)
  const { lock, started } = nodePaths(statePaths({}, home.dir), 'atlas')
  const keyFile = join(home.dir, 'adviser.key')
  writeFileSync(keyFile, 'not-a-real-key', { mode: 0o600 })
  const env = { MCP_SWARM_ADVISER_KEY_FILE: 'adviser.key' }
  await home.cli(['start', '--detach', '--name', 'atlas', '--no-mdns', '--no-beacon'], { env, cwd: home.dir })
  for (const isOld of [false, true]) {
    await killHolder(lock)
    if (isOld)
      writeFileSync(started, JSON.stringify({ ...JSON.parse(readFileSync(started, 'utf8')), start: undefined }))
    await home.cli(['mcp'], { input: '{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n' })
    const { settings } = await home.ask<{ settings: readonly { key: string; value: unknown }[] }>('/v1/config')
    const values = ['discovery.mdns', 'adviser.keyFile'].map((key) => settings.find((one) => one.key === key)?.value)
    assert.deepEqual(values, [false, realpathSync(keyFile)])
  }
})
