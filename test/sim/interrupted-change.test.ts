import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'

/* A change of the voters passes through a joint configuration, which needs a majority of the old and the new set. */

const view = (world: World, name: string) => world.status(name).coordination
const set = (world: World, at: string, key: string, value: unknown = 1) =>
  world.wait(at, 'write-setting', { key, value, expect: null, idempotencyKey: null })
const isJoint = (world: World, name: string): boolean => !!world.node(name).groupMember?.config.outgoing.length
const SOON = { ticksMax: 400 }

function pair(fork = 'auto') {
  const world = simulate({ seed: 1, nodes: 2 }).run(50)
  const [voter, standby] = view(world, 'a').leader?.id === 'a' ? (['a', 'b'] as const) : (['b', 'a'] as const)
  set(world, voter, 'recovery.fork', fork)
  return { world: world.run(5), voter, standby }
}

/** Runs until the nodes have a joint configuration with this number of new voters. */
function untilJoint(world: World, names: readonly string[], voters: number): World {
  const hasIt = (name: string): boolean =>
    isJoint(world, name) && world.node(name).groupMember?.config.voters.length === voters
  for (let ms = 0; ms < 20_000 && !names.every(hasIt); ms++) world.run(0.01)
  assert.ok(names.every(hasIt))
  return world
}

/** Starts `away`, and waits until all nodes have the settings from before and during its absence. */
function rejoin(world: World, away: string): void {
  const keys = (name: string) => world.wait(name, 'settings', null).settings.map(({ key }) => key)
  const isComplete = (name: string): boolean => keys(name).join() === 'recovery.fork,x.alone'
  world.restart(away).runUntil(() => world.names.every(isComplete), SOON)
  set(world, away, 'x.back')
}

test('the standby continues alone if its disk was too slow for the handover of the only voter', () => {
  const { standby, voter, world } = pair()
  assert.ok(isJoint(world.stall(standby, 500).stop(voter).run(6), standby))
  set(world, standby, 'x.alone')
  world.wait(standby, 'remove-node', { node: voter })
  rejoin(world, voter)
})

test('the only voter leads after a restart, although its standby went off during the handover', () => {
  const { standby, voter, world } = pair()
  assert.ok(isJoint(world.unplug(standby).stop(voter).run(6).crash(standby), voter))
  assert.match(view(world.restart(voter).run(10), voter).reason ?? '', /continues without it within 30 s$/)
  world.runUntil(() => view(world, voter).leader?.id === voter, SOON)
  set(world, voter, 'x.alone')
  rejoin(world.plug(standby), standby)
})

test('the standby continues alone if the only voter dies while it adds another standby', () => {
  const { standby, voter, world } = pair()
  world.grow('auto')
  untilJoint(world, [voter], 1).stall(voter, 500)
  untilJoint(world, [standby], 1).crash(voter)
  set(world, standby, 'x.alone')
  rejoin(world, voter)
})

test('the standbys continue if the only voter dies while it makes them voters', () => {
  const { standby, voter, world } = pair()
  const third = world.grow('auto')
  untilJoint(world, [standby, third], 3).crash(voter)
  set(world, third, 'x.alone')
  rejoin(world, voter)
})

test('with recovery.fork never, recover ends an interrupted handover', () => {
  const { standby, voter, world } = pair('never')
  world.stall(standby, 500).stop(voter).run(400)
  assert.throws(() => set(world, standby, 'x.early'), /no quorum/)
  assert.equal(view(world, standby).recover_on?.id, standby)
  assert.deepEqual(world.wait(standby, 'recover', { look: false }).gone, [voter])
  set(world, standby, 'x.alone')
  rejoin(world, voter)
})

test('recover works if most old voters are lost while three grow to five', () => {
  const world = simulate({ seed: 1, nodes: 3 }).run(150)
  const leader = view(world, 'a').leader?.id ?? ''
  const [second = '', third = ''] = world.names.filter((name) => name !== leader)
  const added = [world.grow('auto'), world.grow('auto')]
  untilJoint(world.delay(second, 20).delay(third, 20), [third, ...added], 5)
    .crash(leader)
    .crash(second)
    .run(50)
  const { reason, recover_on: recoverOn } = view(world, third)
  assert.match(reason ?? '', /^no quorum/)
  world.wait(recoverOn?.id ?? '', 'recover', { look: false })
  set(world, third, 'x.alone')
})
