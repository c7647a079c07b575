import assert from 'node:assert/strict'
import { cpSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { encodeNodeKey, generateNodeKey } from '../../src/swarm/network/index.ts'
import { Home, until } from '../support/cli.ts'
import { whyNoNetwork } from '../support/netns.ts'
import { hosts, nodes, pending, status } from '../support/admission-hosts.ts'

/* Admission and exclusion of machines with the commands that users type, each machine on its own host. */

const skip = whyNoNetwork() ?? false

test('an ignored machine is hidden; a blocked one is refused and reported so', { skip }, async (t) => {
  const { homes } = hosts(t, 2)
  const [anna, bert] = homes as [Home, Home]
  await anna.start('anna')
  await bert.start('bert')
  await until('it waits', async () => (await pending(anna)).length === 1)
  const [{ words, node } = { words: '', node: '' }] = await pending(anna)
  assert.equal((await anna.cli(['nodes', 'ignore', words])).code, 0)
  assert.deepEqual(await pending(anna), [])
  const missing = await anna.cli(['nodes', 'approve', 'carl'])
  assert.equal(missing.code, 4)
  assert.match(missing.stderr, /no machine called "carl" asks this node to join\n {2}next: /)
  assert.equal((await anna.cli(['nodes', 'block', node])).code, 0)
  await until('it hears of it', async () => /blocked here/.test((await status(bert))?.swarm.waiting?.answer ?? ''))
  assert.equal(await nodes(anna), 1)
})

test('a new swarm key: connected members continue, and the old key is set aside', { skip }, async (t) => {
  const { homes } = hosts(t, 2)
  const [anna, bert] = homes as [Home, Home]
  await anna.start('anna')
  const { token } = await anna.json<{ token: string }>(['token', 'new'])
  await bert.cli(['start', '-d', '--name', 'bert'], { env: { MCP_SWARM_TOKEN: token } })
  await until('two', async () => (await nodes(anna)) === 2)
  const elsewhere = await bert.cli(['nodes', 'rekey'])
  assert.deepEqual([elsewhere.code, /the swarm's key is not on this machine/.test(elsewhere.stderr)], [5, true])
  const issuer = (home: Home, name: string): string =>
    (
      JSON.parse(readFileSync(join(home.dir, 'nodes', name, 'membership.json'), 'utf8')) as {
        certificate: { issuer: string }
      }
    ).certificate.issuer
  const before = issuer(bert, 'bert')
  assert.match((await anna.cli(['nodes', 'rekey', '--grace', '2s'])).stdout, /the swarm has a new key/)
  await until(
    'bert has a certificate of it',
    () => issuer(bert, 'bert') !== before && issuer(anna, 'anna') === issuer(bert, 'bert'),
  )
  // The grace period is over: a new connection needs the new certificates.
  await bert.cli(['stop'])
  await until(
    'the grace is over',
    async () =>
      Date.now() >
      Date.parse(
        (await anna.json<{ entries: { at: string; action: string }[] }>(['audit', '--action', 'swarm-key-changed']))
          .entries[0]?.at ?? '',
      ) +
        2_500,
  )
  await bert.start('bert')
  await until('two again', async () => (await nodes(anna)) === 2 && (await nodes(bert)) === 2)
})

test("only the user can read the swarm's keys, and a readable key file is refused", async (t) => {
  const home = new Home(t)
  await home.start('anna')
  for (const file of [
    'swarm.key',
    'swarm.json',
    join('nodes', 'anna', 'membership.json'),
    join('nodes', 'anna', 'node.key'),
    join('nodes', 'anna', 'knowledge.db'),
    join('nodes', 'anna', 'search.db'),
    join('nodes', 'anna', 'node.log'),
    join('nodes', 'anna', 'audit.log'),
  ])
    assert.equal(statSync(join(home.dir, file)).mode & 0o077, 0, file)
  await home.cli(['stop'])
  writeFileSync(join(home.dir, 'nodes', 'anna', 'membership.json'), '{"torn')
  const torn = await home.cli(['start', '-d', '--name', 'anna'])
  assert.deepEqual([torn.code, /membership.json is damaged/.test(torn.stderr)], [1, true])
  assert.ok(existsSync(join(home.dir, 'swarm.key')))
})

test('a machine restored from before a new swarm key says that it has lost the key', async (t) => {
  const [anna, bert, backup] = [new Home(t), new Home(t), new Home(t)]
  const quiet = ['--no-beacon', '--no-mdns']
  await anna.start('anna', ...quiet)
  const { token } = await anna.json<{ token: string }>(['token', 'new'])
  await bert.startWith({ MCP_SWARM_TOKEN: token }, 'bert', ...quiet)
  await until('two', async () => (await nodes(anna)) === 2)
  const files = ['swarm.key', 'nodes/anna/membership.json']
  for (const file of files) cpSync(join(anna.dir, file), join(backup.dir, file))
  await anna.json(['nodes', 'rekey'])
  await until('bert knows', async () => /has a new key/.test((await bert.cli(['logs'])).stdout))
  await anna.cli(['stop'])
  for (const file of files) cpSync(join(backup.dir, file), join(anna.dir, file))
  await anna.start('anna', ...quiet)

  const warns = async (home: Home, command: string): Promise<boolean> =>
    /swarm\.key is older[^]*mcp-swarm nodes rekey/.test((await home.cli([command])).stdout)
  for (const command of ['status', 'doctor', 'logs']) await until(`${command} warns`, () => warns(anna, command))
  assert.equal(await warns(bert, 'status'), false)
  await until('the advice works', async () => (await anna.cli(['nodes', 'rekey'])).code === 0)
  assert.equal(await warns(anna, 'status'), false)
})

test('a node signs no second successor of a key that another node of its machine has replaced', async (t) => {
  const home = new Home(t)
  await home.start('anna')
  writeFileSync(join(home.dir, 'swarm.key'), encodeNodeKey(generateNodeKey()))
  assert.match((await home.cli(['nodes', 'rekey'])).stderr, /swarm.key was replaced/)
})
