import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { itemsOf, share } from '../support/backups.ts'
import { Home, until } from '../support/cli.ts'
import { longTest } from '../support/effort.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { TestSwarm } from '../support/test-swarm.ts'

const skip = whyNoNetwork() ?? false
const QUIET = ['--no-beacon', '--no-mdns']
/** 0 while the node does not answer. */
const nodes = (home: Home): Promise<number> =>
  home.status().then(
    ({ swarm }) => swarm.nodes,
    () => 0,
  )

/** Starts a swarm of its founder, anna, and one more member. */
async function annaWith(t: TestContext, name: string): Promise<readonly [Home, Home]> {
  const [anna, other] = [new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  const { token } = await anna.json<{ token: string }>(['token', 'new'])
  await other.startWith({ MCP_SWARM_TOKEN: token }, name, ...QUIET)
  await until('two', async () => (await nodes(anna)) === 2 && (await nodes(other)) === 2)
  return [anna, other]
}

test('a revoked member is disconnected by all, also by an offline node, and cannot return', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 4, multicastRoute: true })
  const homes = [0, 1, 2, 3].map((at) => new Home(t, network.on(at)))
  const swarm = new TestSwarm()
  // The machines of one operator, and one that joined by a token and will be revoked.
  const [anna, bert, carl, mallory] = homes as [Home, Home, Home, Home]
  for (const home of [anna, bert, carl]) swarm.provision(home.dir)
  await Promise.all([anna.start('anna'), bert.start('bert'), carl.start('carl')])
  await until('three', async () => (await nodes(anna)) === 3)
  const { token } = await anna.json<{ token: string }>(['token', 'new'])
  await mallory.cli(['start', '-d', '--name', 'mallory'], { env: { MCP_SWARM_TOKEN: token } })
  await until('four', async () => (await nodes(anna)) === 4 && (await nodes(carl)) === 4)

  network.cable(2, 'out')
  const done = await anna.cli(['nodes', 'remove', 'mallory', '--revoke'])
  assert.match(done.stdout, /mallory is revoked: no node of the swarm accepts it any more/)
  assert.match(done.stderr, /its items and memories are hidden.*--status quarantined/)
  await until('anna and bert are two', async () => (await nodes(anna)) <= 2 && (await nodes(bert)) <= 2, 60_000)
  await until(
    'it is no member of the log',
    async () => !(await anna.cli(['leader', '--json'])).stdout.includes('"mallory"'),
  )
  network.cable(2, 'in')
  const knows = async (home: Home): Promise<boolean> =>
    /mallory was revoked by/.test((await home.cli(['logs', '-n', '400'])).stdout)
  await until('carl hears of it', () => knows(carl), 60_000)
  await until('three again', async () => (await nodes(carl)) === 3, 60_000)
  // It tries again, also after a restart, and is refused with the reason.
  await mallory.cli(['stop'])
  await mallory.cli(['start', '-d', '--name', 'mallory'])
  await until('the refusal is in the log', async () =>
    /was refused: it was revoked on/.test((await anna.cli(['logs', '-n', '400'])).stdout),
  )
  assert.equal(await nodes(mallory), 1)
  assert.match((await anna.cli(['audit'])).stdout, /member-revoked +owner +mallory /)
})

longTest('review accept says how to bring back an item of a revoked node', async (t) => {
  const [anna, lost] = await annaWith(t, 'lost')
  const { id } = await share(lost, 'lost', 'a good note')
  await until('it has arrived', async () => (await itemsOf(anna, 'anna')) === 1)
  await anna.json(['nodes', 'remove', 'lost', '--revoke'])
  const state = async () => (await anna.ask<{ trust: { state: string } }>(`/v1/items/${id}`)).trust.state
  await until('it is hidden', async () => (await state()) === 'quarantined')

  assert.match((await anna.cli(['status'])).stdout, /knowledge +0 items \(and 1 of revoked/)
  assert.match((await anna.cli(['knowledge', 'list', '--status', 'quarantined'])).stdout, /a good note/)
  const { stderr } = await anna.cli(['knowledge', 'review', 'accept', id])
  assert.match(stderr, new RegExp(`stays hidden.*removed[^]*knowledge get ${id} \\| mcp-swarm share`))
  await anna.json(['share'], { input: (await anna.cli(['knowledge', 'get', id])).stdout })
  await until('it is offered', async () => (await state()) === 'offered')
  assert.match((await anna.cli(['status'])).stdout, /knowledge +1 item,/)
})

longTest('revoking the founder says how to keep it from returning with the key of the swarm', async (t) => {
  const [anna, bert] = await annaWith(t, 'bert')
  await anna.cli(['stop'])
  const { stderr } = await bert.cli(['nodes', 'remove', 'anna', '--revoke'])
  assert.match(stderr, /return without approval.*mcp-swarm nodes rekey/)
  await bert.json(['nodes', 'rekey', '--grace', '0s'])

  await anna.json(['nodes', 'new-identity'])
  await anna.start('anna', ...QUIET)
  await until('it is refused', async () => /was refused/.test((await bert.cli(['logs'])).stdout))
  assert.equal(await nodes(bert), 1)
})

longTest('a revocation names the other nodes of that machine, which stay members', async (t) => {
  const [anna, bert] = await annaWith(t, 'bert')
  await bert.start('second', ...QUIET)
  await until('three', async () => (await nodes(anna)) === 3)
  const revoke = async (name: string) => (await anna.cli(['nodes', 'remove', name, '--revoke'])).stderr
  assert.match(await revoke('second'), /bert has the same owner and is not revoked.*nodes remove 12D\w+ --revoke/)
  assert.doesNotMatch(await revoke('bert'), /same owner/)
})

longTest('a revocation names the items that the node had deleted, and that are offered again', async (t) => {
  const [anna, bert] = await annaWith(t, 'bert')
  const { id } = await share(anna, 'anna', 'a wrong note')
  await until('it has arrived', async () => (await itemsOf(bert, 'bert')) === 1)
  await bert.json(['knowledge', 'delete', id, '--yes'])
  await until('it is deleted', async () => (await itemsOf(anna, 'anna')) === 0)

  const { stderr } = await anna.cli(['nodes', 'remove', 'bert', '--revoke'])
  assert.match(stderr, new RegExp(`0 changes, 1 deletion\\n  ${id}  deleted`))
  assert.doesNotMatch(stderr, /rekey/)
  await until('it is listed', async () => /a wrong note/.test((await anna.cli(['knowledge', 'list'])).stdout))
})

longTest(
  'members report a revoked founder that returns with its key; its own advice is to ask without the key',
  async (t) => {
    const [anna, bert] = await annaWith(t, 'bert')
    await bert.json(['nodes', 'remove', 'anna', '--revoke'])
    await until('it knows', async () => /revoked.*move \S+swarm\.key away/.test((await anna.cli(['status'])).stdout))
    await anna.cli(['stop'])
    await anna.json(['nodes', 'new-identity'])
    await anna.start('anna', ...QUIET)
    for (const command of ['logs', 'audit'])
      await until(`${command} has it`, async () =>
        /swarm\.key of the revoked node anna/.test((await bert.cli([command])).stdout),
      )
  },
)

const fix = (error: string, action: string): readonly string[] => ['share', '--error', error, '--action', action]
const LINKER = 'Error: viper build hangs at linking the shaders'
const answers = (home: Home, error: string, action: RegExp): Promise<void> =>
  until(`the answer is ${action}`, async () => action.test((await home.cli(['resolve', '--strict', error])).stdout))

longTest('--keep-items keeps the items and edits of a colleague who leaves, also after a restart', async (t) => {
  const [anna, bert] = await annaWith(t, 'bert')
  const { id } = await anna.json<{ id: string }>(fix(LINKER, 'Use gold'))
  await answers(bert, LINKER, /Use gold/)
  await bert.json(['knowledge', 'edit', id, '--action', 'Use mold'])
  await answers(anna, LINKER, /Use mold/)

  await anna.json(['nodes', 'remove', 'bert', '--revoke'])
  await answers(anna, LINKER, /Use gold/)
  const { stderr } = await anna.cli(['nodes', 'remove', 'bert', '--revoke', '--keep-items'])
  assert.match(stderr, /its items, edits, outcomes and memories stay/)
  assert.doesNotMatch(stderr, /undone/)
  await answers(anna, LINKER, /Use mold/)
  await anna.json(['restart'])
  await answers(anna, LINKER, /Use mold/)
})

longTest("a backup that starts a new swarm keeps a colleague's correction", async (t) => {
  const [anna, bert] = await annaWith(t, 'bert')
  const { id } = await anna.json<{ id: string }>(fix(LINKER, 'Use gold'))
  await answers(bert, LINKER, /Use gold/)
  await bert.json(['knowledge', 'edit', id, '--action', 'Use mold'])
  await answers(anna, LINKER, /Use mold/)
  const { file } = await anna.json<{ file: string }>(['backup'])

  const fresh = new Home(t)
  await fresh.json(['restore', file, '--name', 'carl'])
  await fresh.start('carl', ...QUIET)
  await answers(fresh, LINKER, /Use mold/)
})

longTest(
  'a revoked node that returns finds the items that it had deleted, and its name means the new identity too',
  async (t) => {
    const [anna, bert] = await annaWith(t, 'bert')
    const { id } = await anna.json<{ id: string }>(fix(LINKER, 'Use gold'))
    await answers(bert, LINKER, /Use gold/)
    await bert.json(['knowledge', 'delete', id, '--yes'])
    await until('it is deleted', async () => (await itemsOf(anna, 'anna')) === 0)
    await anna.json(['nodes', 'remove', 'bert', '--revoke'])

    await bert.json(['stop'])
    await bert.json(['nodes', 'new-identity'])
    await bert.start('bert', ...QUIET)
    await until('it is approved', async () => (await anna.cli(['nodes', 'approve', 'bert'])).code === 0, 60_000)
    await answers(bert, LINKER, /Use gold/)
    await until('the name is ambiguous', async () =>
      (await anna.cli(['purge', '--author', 'bert', '--dry-run'])).stderr.includes('several nodes have this name'),
    )
  },
)
