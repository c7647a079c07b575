import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { HERE, THERE } from '../support/errors.ts'
import { whyNoNetwork } from '../support/netns.ts'
import { hosts, nodes, pending, status } from '../support/admission-hosts.ts'

/* Admission of machines with the commands that users type. */

const skip = whyNoNetwork() ?? false

test('a machine shows the same four words as the member, and joins when it is approved', { skip }, async (t) => {
  const { homes } = hosts(t, 2)
  const [anna, bert] = homes as [Home, Home]
  await anna.start('anna')
  await anna.cli(['share', '--action', 'npm install left-pad', '--error', "Error: Cannot find module 'left-pad'"])
  await bert.start('bert')
  await until('it waits, and says for what', async () => (await status(bert))?.swarm.waiting?.words != null)
  const waiting = (await status(bert))?.swarm.waiting
  const [joining] = await pending(anna)
  assert.equal(joining?.name, 'bert')
  assert.equal(joining.words, waiting?.words)
  assert.match(waiting?.waits ?? '', /asks swarm [0-9a-f]{12} on this network to admit it/)
  assert.match((await bert.cli(['status'])).stdout, new RegExp(`compare the words shown there: ${joining.words}`))
  assert.match(
    (await anna.cli(['logs', '-n', '100'])).stdout,
    new RegExp(`bert at .* asks to join.*"${joining.words}"`),
  )
  // Meanwhile it works alone, and no data was exchanged.
  assert.deepEqual([await nodes(anna), await nodes(bert), (await status(bert))?.knowledge.items], [1, 1, 0])
  const before = (await status(bert))?.node.id

  assert.match((await anna.cli(['nodes', 'approve', 'bert'])).stdout, /is approved and joins within seconds/)
  await until('bert is in, and knows what anna knows', async () => (await status(bert))?.knowledge.items === 1)
  await until('both see both', async () => (await nodes(anna)) === 2 && (await nodes(bert)) === 2)
  const after = await status(bert)
  assert.equal(after?.node.id, before, 'it stays who it is')
  assert.equal(after?.swarm.fingerprint, (await status(anna))?.swarm.fingerprint)
  assert.notEqual(after?.swarm.certificate.owner, (await status(anna))?.swarm.certificate.owner)
  const audit = (await anna.cli(['audit'])).stdout
  for (const auditEvent of [
    /member-asked .* bert /,
    /member-approved +owner +bert /,
    /member-admitted .* bert .*approved/,
  ])
    assert.match(audit, auditEvent)
  assert.deepEqual(await pending(anna), [])

  // A second node of the same user on that machine needs no approval.
  await bert.start('bea')
  await until('so is bea', async () => (await nodes(anna)) === 3)
})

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
