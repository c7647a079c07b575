import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'
import { type Network, openNetwork, whyNoNetwork } from '../support/netns.ts'

const skip = whyNoNetwork() ?? false

/** A machine: a network namespace and a state directory. */
function host(t: TestContext, network: Network, index: number): Home {
  return new Home(t, network.on(index))
}
const nodesOf = async (home: Home): Promise<number> => (await home.status()).swarm.nodes

test('two machines started with --open find each other, and one knows the fix of the other', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 2, multicastRoute: true })
  const [a, b] = [host(t, network, 0), host(t, network, 1)]
  const screens = [a.spawn(['start', '--name', 'anna', '--open']), b.spawn(['start', '--name', 'bert', '--open'])]
  await until(
    'both say whom they found',
    () => /found bert/.test(screens[0]?.output() ?? '') && /found anna/.test(screens[1]?.output() ?? ''),
  )
  // Also on the node that started again as a member of the other swarm.
  for (const screen of screens)
    assert.equal(screen.output().match(/OPEN: this node admits every machine/g)?.length, 1)

  assert.equal((await a.cli(['share', '--action', ACTION], { input: HERE })).code, 0)
  await until('it arrived', async () => (await b.status()).knowledge.items === 1)
  const { code, stdout } = await b.cli(['resolve'], { input: THERE })
  assert.equal(code, 0)
  assert.match(stdout, /npm install left-pad[\s\S]*why: [\s\S]*from: anna/)
  assert.match(screens[1]?.output() ?? '', /learned 1 item from anna/)

  const request = { kind: 'resolve', input: { error: 'Error: the widget is missing' } }
  const { id } = await a.ask<{ id: string }>('/v1/requests', { body: request })
  await until('it is answered', async () => (await a.ask<{ state: string }>(`/v1/requests/${id}`)).state === 'done')
  const { errors } = await b.ask<{ errors: { message: string; count: number }[] }>('/v1/report')
  assert.equal(errors.find(({ message }) => message.includes('widget'))?.count, 1, 'a durable request counts once')
})

test('after a network failure both continue alone, and agree again later', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 2, multicastRoute: true })
  const [a, b] = [host(t, network, 0), host(t, network, 1)]
  await a.start('anna', '--open')
  await b.start('bert', '--open')
  await until('they found each other', async () => (await nodesOf(a)) === 2)
  network.cable(1, 'out')
  assert.equal((await a.cli(['share', '--action', ACTION], { input: HERE })).code, 0)
  assert.equal((await b.cli(['share', '--action', 'log in again', '--error', 'npm error code E401'])).code, 0)
  network.cable(1, 'in')
  await until(
    'both hold both',
    async () => {
      const [x, y] = [await a.status(), await b.status()]
      return x.knowledge.items === 2 && x.knowledge.digest === y.knowledge.digest
    },
    60_000,
  )
})

test('a laptop that changes its address is connected again within seconds', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 2 })
  const [a, b] = [host(t, network, 0), host(t, network, 1)]
  await a.start('anna', '--open')
  await b.start('bert', '--open')
  await until('they found each other', async () => (await nodesOf(a)) === 2)
  network.move(1)
  assert.equal((await a.cli(['share', '--action', ACTION], { input: HERE })).code, 0)
  // A silent connection would only be given up after 30 s.
  await until('the fix arrived', async () => (await b.status()).knowledge.items === 1, 20_000)
})

test(
  'without multicast and broadcast --join works, and doctor shows what was tried',
  { skip: whyNoNetwork({ nft: true }) ?? false },
  async (t) => {
    const network = openNetwork(t, { hosts: 2, blockMulticast: true })
    const [a, b] = [host(t, network, 0), host(t, network, 1)]
    await a.start('anna', '--open', '--swarm-port', '7801')
    await b.start('bert', '--open')
    const alone = await b.cli(['doctor'])
    assert.match(alone.stdout, /peers +none found[\s\S]*--join HOST:PORT/)
    assert.match(alone.stdout, /beacon/)
    assert.match(alone.stdout, /mdns/)
    await b.cli(['stop'])
    await b.start('bert', '--open', '--join', `${network.address(0)}:7801`)
    await until('they are joined', async () => (await nodesOf(b)) === 2)
  },
)

test('a token admits a machine, another key does not', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 3, multicastRoute: true })
  const [a, b, c] = [host(t, network, 0), host(t, network, 1), host(t, network, 2)]
  await a.start('anna')
  await c.start('carl')
  const { token } = await a.json<{ token: string }>(['token'])
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-token-'))
  t.after(() => rmSync(dir, { recursive: true }))
  writeFileSync(join(dir, 'token'), token)
  await b.start('bert', '--token-file', join(dir, 'token'))
  await until('bert is in', async () => (await nodesOf(a)) === 2)
  assert.equal(await nodesOf(c), 1)
  await b.cli(['stop'])
  await b.start('bert')
  await until('the token is remembered', async () => (await nodesOf(b)) === 2)
})
