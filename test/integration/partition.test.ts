import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Status } from '../../src/cli/verbs/status.ts'
import { itemsOf, share } from '../support/backups.ts'
import { Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { TestSwarm } from '../support/test-swarm.ts'

const skip = whyNoNetwork() ?? false

test('a leader that is cut off is replaced, both sides take items, and all converge', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 3, multicastRoute: true })
  const swarm = new TestSwarm()
  const machines = ['anna', 'bert', 'carl'].map((name, host) => ({ name, host, home: new Home(t, network.on(host)) }))
  const statuses = (): Promise<readonly Status[]> => Promise.all(machines.map(({ home }) => home.status<Status>()))
  const set = async (home: Home, value: string): Promise<boolean> =>
    (await home.cli(['config', 'set', 'x.side', value, '--swarm'])).code === 0
  for (const { home } of machines) swarm.provision(home.dir)
  await Promise.all(machines.map(({ home, name }) => home.start(name)))
  let leader: string | null | undefined
  await until('all three vote, and follow one leader', async () => {
    const views = (await statuses()).map(({ coordination }) => coordination)
    leader = views[0]?.leader?.name
    return views.every((view) => view.voters.length === 3 && view.leader !== null && view.leader.name === leader)
  })
  const alone = machines.find(({ name }) => name === leader)
  const other = machines.find(({ name }) => name !== leader)
  assert.ok(alone && other)

  network.cable(alone.host, 'out')
  await until('the majority changes a setting', () => set(other.home, 'majority'))
  assert.equal(await set(alone.home, 'minority'), false)
  await share(alone.home, alone.name, 'of the minority')
  await share(other.home, other.name, 'of the majority')
  assert.deepEqual([await itemsOf(alone.home, alone.name), await itemsOf(other.home, other.name)], [1, 1])

  network.cable(alone.host, 'in')
  await until('all hold both items', async () => {
    const held = (await statuses()).map(({ knowledge }) => knowledge)
    return held.every(({ digest, items }) => items === 2 && digest === held[0]?.digest)
  })
  await until('the former leader has the setting of the majority', async () =>
    (await alone.home.cli(['config', 'get', 'x.side', '--swarm'])).stdout.includes('majority'),
  )
})
