import assert from 'node:assert/strict'
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { hostName, readMachineId } from '../../src/cli/client.ts'
import { Home, type Status, until } from '../support/cli.ts'
import { ACTION, HERE } from '../support/errors.ts'

const QUIET = ['--no-beacon', '--no-mdns']

test('a machine that was set up again is told from its former identity', async (t) => {
  const [server, former, present, worker] = [new Home(t), new Home(t), new Home(t), new Home(t)]
  await server.start('server', ...QUIET)
  const { token } = await server.json<{ token: string }>(['token', 'new', '--uses', '3'])
  const leader = (home: Home): Promise<{ members: number; seat: string }> => home.ask('/v1/leader')
  const members = async (home = server): Promise<number> => (await leader(home)).members
  const logged = (home: Home, line: RegExp): Promise<void> =>
    until(String(line), async () => line.test((await home.cli(['logs'])).stdout))
  const old = await former.startWith({ MCP_SWARM_TOKEN: token }, 'laptop', ...QUIET)
  await until('it is a member', async () => (await members()) === 2)
  await worker.startWith({ MCP_SWARM_TOKEN: token }, 'worker', '--role', 'worker', ...QUIET)
  await until('the worker is a member', async () => (await members(worker)) === 3)
  await worker.cli(['stop'])
  await former.cli(['share', '--action', ACTION], { input: HERE })
  await until('its item arrived', async () => (await server.status()).knowledge.items === 1)
  await former.cli(['stop'])
  // The author has not been connected since this start.
  await worker.start('worker', '--role', 'worker', ...QUIET)
  await logged(worker, /learned 1 item from laptop/)
  const { node } = await present.startWith({ MCP_SWARM_TOKEN: token }, 'laptop', ...QUIET)
  await until('both are members', async () => (await members()) === 4)

  const { stdout } = await server.cli(['nodes'])
  assert.match(stdout, new RegExp(`set up again.*mcp-swarm nodes remove ${old.node.id}`))
  const { code, stderr } = await server.cli(['nodes', 'drain', 'laptop'])
  assert.notEqual(code, 0)
  for (const id of [old.node.id, node.id]) assert.ok(stderr.includes(id), stderr)

  await until('it can take over', async () => (await leader(present)).seat === 'standby')
  // Without discovery, only the server can introduce the two.
  await logged(worker, new RegExp(`connected to ${node.id}`))
  // The worker adds the id to a name only if it knows that two members have that name.
  await until('the worker knows both', async () => (await members(worker)) === 4)
  await server.cli(['stop'])
  await logged(worker, new RegExp(`laptop \\(\\w+…${node.id.slice(-6)}\\)`))

  // This node has never met the former one.
  assert.equal((await present.cli(['nodes', 'remove', 'laptop'])).code, 0)
  await until('the former one is removed', async () => (await members(present)) === 3)

  await present.cli(['stop'])
  renameSync(join(present.dir, 'nodes/laptop'), join(present.dir, 'nodes/anna'))
  await present.start('anna', ...QUIET)
  await logged(present, /the certificate of this node names laptop.*new-identity/)
})

test('a renamed node keeps its owner: alone, it joins with a token', { skip: readMachineId() === '' }, async (t) => {
  const [server, home] = [new Home(t), new Home(t)]
  await server.start('server', ...QUIET)
  const { node } = await home.json<Status>(['start', '--detach', ...QUIET])
  await home.cli(['stop'])
  renameSync(join(home.dir, 'nodes', node.name), join(home.dir, 'nodes/anna'))
  await home.json(['nodes', 'new-identity', '--name', 'anna'])
  const { token } = await server.json<{ token: string }>(['token', 'new'])
  await home.startWith({ MCP_SWARM_TOKEN: token }, 'anna', ...QUIET)
  await until('it has joined', async () => (await server.status()).swarm.nodes === 2)
})

test('a start under a new host name points to the earlier node', async (t) => {
  const home = new Home(t)
  for (const name of ['former-host', 'other']) {
    await home.start(name, ...QUIET)
    await home.cli(['stop'])
  }
  const node = home.spawn(['start', ...QUIET])
  await until('it runs', () => /started in/.test(node.output()))
  assert.match(node.output(), /is a new node.*1 more.*mcp-swarm start --name former-host/)
  assert.equal(node.output().match(/is a new node/g)?.length, 1)
})

test('a renamed machine keeps its node, and a clone gets another', { skip: readMachineId() === '' }, async (t) => {
  const home = new Home(t)
  const start = async (): Promise<string> => {
    const { node } = await home.json<Status>(['start', '--detach', ...QUIET])
    await home.cli(['stop'])
    return node.name
  }
  renameSync(join(home.dir, 'nodes', await start()), join(home.dir, 'nodes/former-host'))
  assert.equal(await start(), 'former-host')
  writeFileSync(join(home.dir, 'nodes/former-host/machine'), 'the id of the original')
  assert.equal(await start(), hostName())
})
