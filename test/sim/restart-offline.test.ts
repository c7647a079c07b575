import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'

const view = (world: World, name: string) => world.status(name).coordination
const set = (world: World, at: string, value: string) =>
  world.wait(at, 'write-setting', { key: 'x.colour', value, expect: null, idempotencyKey: null })
const local = (world: World, at: string): unknown => world.wait(at, 'setting', { key: 'x.colour', local: true }).value
const SOON = { ticksMax: 600 }

/** Returns a swarm in which all nodes have the setting, and one node with this seat that does not lead. */
function formed(seat: string) {
  const world = simulate({ seed: 1, nodes: 9 })
  world.runUntil(() => view(world, 'a').voters.length === 5 && view(world, 'a').members === 9, SOON)
  set(world.run(50), 'a', 'green')
  const leader = view(world.run(30), 'a').leader?.id ?? ''
  const node = world.names.find((name) => name !== leader && view(world, name).seat === seat)
  assert.ok(node)
  return { world, leader, node }
}

for (const seat of ['voter', 'standby', 'observer'])
  test(`${seat}: a start without a network keeps settings and members, and later changes replace them`, () => {
    const { leader, node, world } = formed(seat)
    // The second start reads the log as the first one rewrote it.
    world.cut([node]).crash(node).restart(node).run(30).crash(node).restart(node).run(30)
    assert.equal(local(world, node), 'green')
    assert.equal(world.status(node).roster.length, 9)
    set(world, leader, 'red')
    world.heal().runUntil(() => local(world, node) === 'red', SOON)
  })

test('a recovery on a restarted observer keeps the settings', () => {
  const { node, world } = formed('observer')
  world.cut([node]).crash(node).restart(node).run(30)
  assert.equal(world.wait(node, 'recover', { look: false }).settings, 1)
  world.runUntil(() => view(world, node).leader?.id === node, SOON)
  assert.equal(local(world, node), 'green')
})

test('a restarted observer does not take over from the voter that was the only one when it joined', () => {
  const { node, world } = formed('observer')
  world.cut([node]).crash(node).restart(node).run(400)
  assert.equal(view(world, node).leader, null)
})

test('a write that no majority has accepted is not shown after a start', () => {
  const { leader, world } = formed('voter')
  assert.throws(() => set(world.cut([leader]), leader, 'red'))
  assert.equal(local(world.crash(leader).restart(leader).run(30), leader), 'green')
})

test('an observer with a full disk keeps following the settings', () => {
  const { leader, node, world } = formed('observer')
  world.node(node).diskFull = true
  for (const colour of ['red', 'blue']) {
    set(world, leader, colour)
    assert.equal(local(world.run(30), node), colour)
  }
})

test('a voter whose disk becomes full keeps the settings and members that it last saw', () => {
  const { leader, node, world } = formed('voter')
  world.node(node).diskFull = true
  set(world, leader, 'red')
  assert.equal(view(world.run(100), node).seat, 'none')
  assert.equal(local(world, node), 'green')
  assert.equal(world.status(node).roster.length, 9)
  world.node(node).diskFull = false
  world.runUntil(() => local(world, node) === 'red', SOON)
})
