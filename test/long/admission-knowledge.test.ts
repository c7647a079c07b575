import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { HERE, THERE } from '../support/errors.ts'
import { nodes } from '../support/admission-hosts.ts'

test('a machine that joins keeps its knowledge, also of projects, and its old swarm is set aside', async (t) => {
  const [anna, bert] = [new Home(t), new Home(t)]
  await anna.start('anna', '--no-mdns', '--no-beacon')
  await bert.start('bert', '--no-mdns', '--no-beacon')
  const shop = join(bert.dir, 'shop')
  execFileSync('git', ['init', '-q', shop])
  execFileSync('git', ['-C', shop, 'remote', 'add', 'origin', 'git@github.com:acme/shop.git'])
  await bert.json(['share', '--action', 'words of the shop', '--project'], { input: HERE, cwd: shop })
  await bert.cli(['stop'])
  const { token } = await anna.json<{ token: string }>(['token', 'new'])
  const started = await bert.cli(['start', '-d', '--name', 'bert', '--no-mdns', '--no-beacon'], {
    env: { MCP_SWARM_TOKEN: token },
  })
  assert.equal(started.code, 0, started.stderr)
  await until('both are in one swarm', async () => (await nodes(anna)) === 2 && (await nodes(bert)) === 2)
  assert.match((await bert.cli(['resolve'], { input: THERE, cwd: shop })).stdout, /words of the shop/)
  assert.equal((await bert.cli(['resolve'], { input: THERE })).code, 4)
  assert.ok(readdirSync(bert.dir).some((file) => /^swarm\.key\.[0-9a-f]{12}$/.test(file)))
})
