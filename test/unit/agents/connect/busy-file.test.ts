import assert from 'node:assert/strict'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import {
  carryOut,
  type ClientPlace,
  clientsNamed,
  Connections,
  planConnect,
  type SettingsChange,
} from '../../../../src/agents/connect/index.ts'
import { Home } from '../../../support/cli.ts'

const SERVER = { command: '/opt/mcp-swarm', args: ['mcp'], env: {}, hook: undefined }

test('what an agent writes while it is connected or disconnected stays', async (t) => {
  const { dir } = new Home(t)
  const [claude] = clientsNamed(['claude'])
  assert.ok(claude)
  const place: ClientPlace = { home: dir, project: dir, env: {}, platform: 'linux' }
  const file = join(dir, '.claude.json')
  const read = () => JSON.parse(readFileSync(file, 'utf8')) as { starts: number; mcpServers?: object }
  writeFileSync(file, '{ "starts": 0 }')
  /** Returns a plan after whose first two calls the agent writes its settings. */
  const disturbed =
    (plan: () => readonly SettingsChange[], calls = 0) =>
    (): readonly SettingsChange[] => {
      const changes = plan()
      if (calls++ < 2) writeFileSync(file, JSON.stringify({ ...read(), starts: read().starts + 1 }))
      return changes
    }
  const connections = new Connections(dir)
  await carryOut(
    disturbed(() => planConnect(claude, 'user', place, SERVER)),
    (change) => connections.apply(change),
  )
  assert.deepEqual([read().starts, Object.keys(read().mcpServers ?? {})], [2, ['mcp-swarm']])
  await carryOut(
    disturbed(() => connections.disconnecting(claude, place)),
    (change) => connections.release(change),
  )
  assert.deepEqual([read().starts, Object.keys(read().mcpServers ?? {})], [4, []])

  // The agent writes back what it had read before our change.
  let isUndone = false
  await carryOut(
    () => planConnect(claude, 'user', place, SERVER),
    (change) => {
      connections.apply(change)
      if (change.file !== file || isUndone) return
      writeFileSync(file, change.before ?? '')
      isUndone = true
    },
  )
  assert.deepEqual([isUndone, Object.keys(read().mcpServers ?? {})], [true, ['mcp-swarm']])

  // The agent is half-way through a write in place.
  for (const start of ['', '{ "starts"']) {
    writeFileSync(file, start)
    await using agent = await open(file, 'a')
    const connected = carryOut(
      () => planConnect(claude, 'user', place, SERVER),
      (change) => connections.apply(change),
    )
    await setImmediate()
    writeFileSync(agent.fd, '{ "starts": 5 }'.slice(start.length))
    await connected
    assert.deepEqual([read().starts, Object.keys(read().mcpServers ?? {})], [5, ['mcp-swarm']])
  }
})

test('connect and disconnect report a read-only file, and leave it', async (t) => {
  const home = new Home(t)
  const file = join(home.dir, '.claude.json')
  const options = { env: { HOME: home.dir } }
  writeFileSync(file, '{}')
  for (const args of [['connect', 'claude', '--no-test'], ['disconnect']]) {
    const before = readFileSync(file, 'utf8')
    chmodSync(file, 0o444)
    const { code, stderr } = await home.cli(args, options)
    assert.match(stderr, /\.claude\.json cannot be written: it is read-only\n {2}next: /)
    assert.deepEqual([code, readFileSync(file, 'utf8')], [78, before])
    chmodSync(file, 0o644)
    assert.equal((await home.cli(args, options)).code, 0)
  }
  assert.equal(readFileSync(file, 'utf8'), '{}')
})
