import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

test('doctor warns when the memory of another node is down, or that node is away', async (t) => {
  const home = new Home(t)
  const env = { MCP_SWARM_MEMORY_URL: `postgres://swarm@localhost/swarm?host=${home.dir}` }
  await home.startWith(env, 'alpha', '--no-mdns', '--no-beacon', '--with', 'memory')
  await home.start('beta', '--no-mdns', '--no-beacon')
  const says = (line: RegExp) =>
    until(`doctor says ${line}`, async () => line.test((await home.cli(['doctor', '--name', 'beta'])).stdout))
  await says(/! peer memory .*\n.*memory status` on alpha/)
  assert.equal((await home.cli(['stop', '--name', 'alpha'])).code, 0)
  await says(/! peer memory +No node can answer/)
})
