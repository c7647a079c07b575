import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { Group, namesOf } from '../support/group.ts'

test('roles: the leader leads, the backup takes over within five seconds, the worker never votes', async (t) => {
  const group = new Group(t)
  const names = ['leader', 'backup', 'worker']
  await group.start('leader', '--role', 'leader')
  assert.equal(await group.agree(['leader']), 'leader')
  const screen = group.home.spawn(['start', '--name', 'watcher', '--role', 'worker', '--no-mdns', '--no-beacon'])
  await Promise.all([
    group.start('backup', '--role', 'backup'),
    group.start('worker', '--role', 'worker', '--specialize', 'postgres'),
  ])
  assert.equal(await group.agree(names, 8_000), 'leader')
  const view = await group.sees('worker', 'one voter, one standby, four members', (now) => {
    return now.standbys.length === 1 && now.members === 4 && now.topics['postgres'] !== undefined
  })
  assert.deepEqual([namesOf(view.voters), namesOf(view.standbys)], [['leader'], ['backup']])
  assert.equal(view.seat, 'observer')
  assert.deepEqual(namesOf(view.topics['postgres'] ?? []), ['worker'])
  assert.equal((await group.set('worker', 'x.a', 1)).status, 200)
  for (const name of names) assert.equal((await group.get(name, 'x.a')).body.value, 1, name)
  const { version } = (await group.get('backup', 'x.a')).body
  const writes = names.map((name) => group.set(name, 'x.a', 1, { 'if-match': `"${version}"` }))
  const statuses = (await Promise.all(writes)).map(({ status }) => status)
  assert.deepEqual(
    statuses.toSorted((a, b) => a - b),
    [200, 409, 409],
  )
  const once = { 'idempotency-key': 'deploy-7' }
  const first = await group.set('worker', 'x.deploy', 7, once)
  assert.equal((await group.set('backup', 'x.deploy', 7, once)).body.version, first.body.version, 'counts once')
  await until('the screen says who leads', () => /^● leader leads {2}term \d+$/m.test(screen.output()))

  await group.kill('leader')
  for (const name of ['worker', 'backup'])
    await group.sees(name, 'backup leads', ({ leader }) => leader?.name === 'backup', 5_000)
  assert.equal((await group.get('worker', 'x.a')).body.value, 1)
  await until('the screen says that it changed', () => /^● backup leads {2}term \d+$/m.test(screen.output()))
  assert.equal(screen.output().match(/^● .* leads/gm)?.length, 2, screen.output())

  // It returns to the swarm that continued, or leads it. Settings from the meantime are kept.
  assert.equal((await group.set('backup', 'x.a', 2)).status, 200)
  await group.start('leader')
  await group.agree(names)
  for (const name of names) assert.equal((await group.get(name, 'x.a')).body.value, 2)

  assert.equal((await group.home.cli(['stop', '--leave', '--name', 'worker'])).stdout, 'stopped worker\n')
  await group.sees('leader', 'three members', ({ members }) => members === 3)
})

test('a single node passes through all stages, and leads', async (t) => {
  const home = new Home(t)
  const node = home.spawn(['start', '--name', 'solo', '--no-mdns', '--no-beacon', '--log-level', 'debug'])
  await until('it says that it leads', () => /^● this node leads {2}term \d+$/m.test(node.output()))
  await until('it serves', async () => (await home.status()).stage === 'serving')
  const { stdout } = await home.cli(['logs', '--level', 'debug', '-n', '200'])
  const stages = [...stdout.matchAll(/stage ([a-z-]+)/g)].map((match) => match[1])
  assert.deepEqual(stages, ['discovering', 'electing-role', 'serving'])
  // No other node can take over, so nothing is awaited.
  const { code, stderr, stdout: said } = await home.cli(['stop', '--leave', '--json'])
  assert.deepEqual([code, JSON.parse(said), stderr], [0, { schema: 1, stopped: ['solo'], left: ['solo'] }, ''])
})
