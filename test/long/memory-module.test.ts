import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Home, LAUNCHER, until } from '../support/cli.ts'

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
  await until('recall, remember and forget are there', () => seen.legacy === 7 && seen.auto === 7)
  await home.cli(['stop', '--name', 'beta'])
  await until('they are gone', () => seen.legacy === 4 && seen.auto === 4)
})

test('the only node is found by logs, audit and migrate while it is stopped', async (t) => {
  const home = new Home(t)
  await home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
  await home.cli(['memory', 'status'])
  await home.cli(['stop'])
  for (const verb of ['logs', 'audit']) assert.equal((await home.cli([verb])).code, 0, verb)
  assert.match((await home.cli(['memory', 'migrate', '--to', 'file'])).stderr, /the memory is already in/)
})
