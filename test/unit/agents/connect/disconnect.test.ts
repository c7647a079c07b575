import assert from 'node:assert/strict'
import { globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { clientsNamed, Connections, planConnect } from '../../../../src/agents/connect/index.ts'
import { scratch } from '../../../support/swarm.ts'

const server = { command: '/opt/mcp-swarm', args: ['mcp'], env: {}, hook: () => 'curl http://localhost/v1/hooks' }

function newUser() {
  const home = scratch()
  const place = { home, project: join(home, 'shop'), env: {}, platform: 'linux' } as const
  const connect = (...names: readonly string[]): void => {
    const connections = new Connections(home)
    for (const client of clientsNamed(names))
      for (const change of planConnect(client, 'user', place, server)) connections.apply(change)
  }
  const disconnect = (...names: readonly string[]): void => {
    const connections = new Connections(home)
    for (const client of clientsNamed(names))
      for (const change of connections.disconnecting(client, place)) connections.release(change)
    connections.save()
  }
  return { home, connect, disconnect }
}

test('instructions that agents share through links stay until the last one is disconnected', () => {
  const { connect, disconnect, home } = newUser()
  const rules = join(home, 'rules.md')
  writeFileSync(rules, '# Rules\n')
  for (const link of ['.claude/CLAUDE.md', '.codex/AGENTS.md']) {
    mkdirSync(join(home, link, '..'))
    symlinkSync(rules, join(home, link))
  }
  connect('claude', 'codex')
  disconnect('claude')
  assert.match(readFileSync(rules, 'utf8'), /resolve_error/)
  disconnect('codex')
  assert.equal(readFileSync(rules, 'utf8'), '# Rules\n')
})

test('an agent is disconnected after the record of its files was lost', () => {
  const { connect, disconnect, home } = newUser()
  const ids = ['claude', 'codex', 'cline']
  const withEntries = (): readonly string[] =>
    globSync(['.*', '.*/**'], { cwd: home, withFileTypes: true })
      .filter((one) => one.isFile())
      .map(({ name, parentPath }) => join(parentPath, name))
      .filter((file) => /mcp-swarm|v1\/hooks/.test(readFileSync(file, 'utf8')))
  connect(...ids)
  rmSync(join(home, 'connections.json'))
  assert.equal(withEntries().length, 10)
  disconnect(...ids)
  assert.deepEqual(withEntries(), [])
})

test('without a record, the entry of another state directory stays, and so does one with a URL', () => {
  const { home } = newUser()
  const place = { home, project: home, env: {}, platform: 'linux' } as const
  const clients = clientsNamed(['claude', 'codex', 'cline', 'opencode'])
  const changes = (): number => clients.flatMap((one) => new Connections(home).disconnecting(one, place)).length
  writeFileSync(join(home, '.claude.json'), '{"mcpServers":{"mcp-swarm":{"url":"https://example.com/mcp"}}}')
  assert.equal(changes(), 0)
  rmSync(join(home, '.claude.json'))

  const other = scratch()
  const connections = new Connections(other)
  for (const client of clients)
    for (const change of planConnect(client, 'user', place, { ...server, env: { MCP_SWARM_STATE_DIR: other } }))
      connections.apply(change)
  assert.equal(changes(), 0)
  rmSync(join(other, 'connections.json'))
  assert.equal(changes(), 13)
})

test('a damaged record is named', () => {
  const { disconnect, home } = newUser()
  for (const text of ['{', '{}']) {
    writeFileSync(join(home, 'connections.json'), text, { mode: 0o600 })
    assert.throws(() => disconnect('claude'), /connections\.json is damaged/)
  }
})
