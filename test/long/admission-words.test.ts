import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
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
    /member-admitted +node anna \(12D3Ko…\w{6}\) +bert .*approved/,
  ])
    assert.match(audit, auditEvent)
  assert.deepEqual(await pending(anna), [])

  // A second node of the same user on that machine needs no approval.
  await bert.start('bea')
  await until('so is bea', async () => (await nodes(anna)) === 3)
})
