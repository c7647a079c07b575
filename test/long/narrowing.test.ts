import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

interface Saved {
  readonly id: string
  readonly visibility: string
}

test('the variable for the default visibility applies although the node was started without it', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--with', 'memory', '--no-beacon', '--no-mdns')
  const env = { MCP_SWARM_SHARE_VISIBILITY: 'private' }
  await home.json(['share', '--text', 'by share'], { env })
  await home.json(['import'], { env, input: '{"text":"by import"}' })
  const params = { name: 'share_knowledge', arguments: { text: 'by an agent' } }
  const input = `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params })}\n`
  assert.match((await home.cli(['mcp'], { env, input })).stdout, /"visibility":"private"/)
  assert.equal((await home.ask<{ items: object[] }>('/v1/items?visibility=private')).items.length, 3)
  await home.json(['memory', 'store', '--question', 'stored?', '--response', 'yes'], { env })
  await home.json(['memory', 'import'], { env, input: '{"question":"imported?","response":"too"}' })
  const { memories } = await home.ask<{ memories: Saved[] }>('/v1/memories')
  assert.deepEqual(
    memories.map(({ visibility }) => visibility),
    ['private', 'private'],
  )
  const cwd = join(home.dir, 'shop')
  mkdirSync(cwd)
  execFileSync('git', ['init', '--quiet'], { cwd })
  writeFileSync(join(cwd, 'Makefile'), 'ready:\n\ttouch ready\n')
  const check = ['run', '--', 'sh', '-c', 'test -e ready || { echo "Error: the ledger is not seeded"; exit 1; }']
  await home.cli(check, { cwd, env })
  await home.cli(['run', '--', 'make', 'ready'], { cwd, env })
  assert.match((await home.cli(check, { cwd, env })).stderr, /kept what fixed .*on this machine only/)
  const named = await home.json<Saved>(['share', '--text', 'for all', '--visibility', 'swarm'], { env })
  assert.equal(named.visibility, 'swarm')

  const again = await home.cli(['start', '--detach', '--name', 'alpha'], { env: { MCP_SWARM_QUESTIONS: 'local' } })
  assert.equal(again.code, 0)
  assert.deepEqual(again.stderr.match(/MCP_SWARM_\w+/g), ['MCP_SWARM_QUESTIONS'])
})

test("the variable of a command does not widen the node's default visibility", async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_SHARE_VISIBILITY: 'private' }, 'alpha', '--no-beacon', '--no-mdns')
  const saved = await home.json<Saved>(['share', '--text', 'mine'], { env: { MCP_SWARM_SHARE_VISIBILITY: 'swarm' } })
  assert.equal(saved.visibility, 'private')
})
