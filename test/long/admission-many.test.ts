import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { whyNoNetwork } from '../support/netns.ts'
import { hosts, nodes, pending, status } from '../support/admission-hosts.ts'

/* Admission and exclusion of machines with the commands that users type, each machine on its own host. */

const skip = whyNoNetwork() ?? false

test('machines that start together ask one of them, and are admitted with one command', { skip }, async (t) => {
  const { homes } = hosts(t, 3)
  const names = ['anna', 'bert', 'carl']
  await Promise.all(homes.map((home, at) => home.start(names[at] ?? '')))
  let first: Home | undefined
  await until('two wait at the third', async () => {
    const waiting = await Promise.all(homes.map(async (home) => (await status(home))?.swarm.waiting))
    const [free, ...more] = homes.filter((_, at) => waiting[at] === null)
    first = more.length === 0 ? free : undefined
    return first !== undefined && (await pending(first)).length === 2
  })
  assert.ok(first)
  assert.equal((await first.cli(['nodes', 'approve'])).code, 2)
  assert.equal((await first.cli(['nodes', 'approve', '--all'])).code, 0)
  await until('all see all', async () => (await Promise.all(homes.map(nodes))).every((count) => count === 3))
})

test('new open nodes that list each other and start at once form one swarm', { skip }, async (t) => {
  const { homes, network } = hosts(t, 4)
  const joins = homes.flatMap((_, at) => ['--join', `${network.address(at)}:7801`])
  await Promise.all(
    homes.map((home, at) =>
      home.start(`n${at}`, '--open', '--swarm-port', '7801', '--no-mdns', '--no-beacon', ...joins),
    ),
  )
  await until('all see all', async () => (await Promise.all(homes.map(nodes))).every((count) => count === 4))
})

test('the first of open nodes that list each other joins late, and is counted once', { skip }, async (t) => {
  const { homes, network } = hosts(t, 3)
  const joins = homes.flatMap((_, at) => ['--join', `${network.address(at)}:7801`])
  const [late, founder, other] = homes
  assert.ok(late && founder && other)
  const start = (home: Home, name: string) =>
    home.start(name, '--open', '--swarm-port', '7801', '--no-mdns', '--no-beacon', ...joins)
  await start(founder, 'founder')
  await start(other, 'other')
  await until('two form a swarm', async () => (await nodes(founder)) === 2)
  await start(late, 'late')
  await until('all see all', async () => (await Promise.all(homes.map(nodes))).every((count) => count === 3))

  // Each node has also dialled its own address. Two of the three are a majority.
  await Promise.all(['late', 'other'].map((name) => founder.cli(['nodes', 'trust', name])))
  await founder.cli(['stop'])
  await until('the lost key is replaced', async () => (await other.cli(['nodes', 'rekey'])).code === 0)
})

test('new nodes that list each other are approved on the first', { skip }, async (t) => {
  const { homes, network } = hosts(t, 3)
  const joins = homes.flatMap((_, at) => ['--join', `${network.address(at)}:7801`])
  const [first, ...others] = homes
  assert.ok(first)
  const flags = ['--swarm-port', '7801', '--no-mdns', '--no-beacon', ...joins]
  await first.start('first', ...flags)
  await Promise.all(others.map((home, at) => home.start(`n${at}`, ...flags)))
  await until('both ask the first', async () => (await pending(first)).length === 2)
  assert.equal((await first.cli(['nodes', 'approve', '--all'])).code, 0)
  await until('all see all', async () => (await Promise.all(homes.map(nodes))).every((count) => count === 3))
})
