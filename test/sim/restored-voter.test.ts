import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'

const set = (world: World, at: string, key: string, value = 1) =>
  world.wait(at, 'write-setting', { key, value, expect: null, idempotencyKey: null })

const CASES = [
  { name: 'the only voter', atBackup: 1, later: 1, writesAlone: 0 },
  { name: 'the only voter, which first writes alone,', atBackup: 1, later: 1, writesAlone: 12 },
  { name: 'a voter that was the only one', atBackup: 1, later: 3, writesAlone: 0 },
  { name: 'the last of three voters', atBackup: 3, later: 1, writesAlone: 0 },
]

for (const [nth, { atBackup, later, name, writesAlone }] of CASES.entries())
  for (const others of ['run', 'restart'].filter((_, at) => effort(at === nth % 2, true)))
    test(`${name} is restored from a backup while the others ${others}: all nodes have all settings`, (t) => {
      const world = simulate({ seed: 1, nodes: 4, roles: ['auto', 'auto', 'auto', 'worker'] }).run(150)
      // Raft's invariants assume that a disk loses nothing.
      t.mock.method(world.judge, 'look', () => {})
      set(world, 'a', 'voters.max', atBackup)
      const voter = world.run(300).status('a').coordination.leader?.id ?? ''
      const restore = world.node(voter).backUpLog()
      set(world, voter, 'voters.max', later)
      set(world.run(300), voter, 'x.before')
      assert.equal(world.run(20).status(voter).coordination.voters.length, later)

      const stopped = others === 'run' ? [voter] : world.names
      for (const node of stopped) world.crash(node)
      restore()
      world.cut([voter])
      for (const node of stopped) world.restart(node)
      world.run(20)
      for (let value = 0; value < writesAlone; value++) set(world, voter, 'x.alone', value)
      set(world.heal().run(200), 'd', 'x.later')

      const expected = ['voters.max', ...(writesAlone > 0 ? ['x.alone'] : []), 'x.before', 'x.later']
      const keys = (node: string) => world.wait(node, 'settings', null).settings.map(({ key }) => key)
      world.run(20)
      for (const node of world.names) assert.deepEqual(keys(node), expected, node)
    })

test('the only voter restarts, writes and hears its standby only later: it does not take its log for an old copy', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(150)
  const voter = world.status('a').coordination.leader?.id ?? ''
  const standby = voter === 'a' ? 'b' : 'a'
  const generation = (): unknown => world.status(voter).coordination.generation
  const before = generation()
  world.crash(voter).restart(voter)
  world.mute(standby, voter)
  set(world.run(20), voter, 'x.alone')
  world.run(10).heal().run(100)
  assert.equal(generation(), before)
  assert.equal(world.wait(standby, 'setting', { key: 'x.alone', local: true }).value, 1)
})

for (const [what, lose] of [
  ['has lost its log', (world: World, voter: string) => world.damage(voter, 'wipe').restart(voter)],
  ['has a damaged log', (world: World, voter: string) => world.damage(voter, 'flip').restart(voter)],
  ['has a full disk', (world: World, voter: string) => world.crash(voter).restart(voter, { full: true })],
] as const)
  test(`the standby continues if the only voter is running but ${what}`, () => {
    const world = simulate({ seed: 1, nodes: 2 }).run(50)
    const voter = world.status('a').coordination.leader?.id ?? ''
    const standby = voter === 'a' ? 'b' : 'a'
    set(world, voter, 'x.before')
    lose(world.run(5), voter)
    world.runUntil(() => world.status(standby).coordination.leader?.id === standby, { ticksMax: 400 })
    set(world, standby, 'x.later')
    world.node(voter).diskFull = false
    world.runUntil(() => world.wait(voter, 'settings', null).settings.length === 2, { ticksMax: 200 })
  })
