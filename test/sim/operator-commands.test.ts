import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newMember } from '../../src/swarm/leadership/cluster-history.ts'
import { ROSTER_MAX } from '../../src/swarm/leadership/state.ts'
import { nodeId } from '../../src/common/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort, longTest } from '../support/effort.ts'

const view = (world: World, name: string) => world.status(name).coordination
const set = (world: World, at: string, key: string, value: number) =>
  world.wait(at, 'write-setting', { key, value, expect: null, idempotencyKey: null })
const SOON = { ticksMax: 300 }

/** Returns a swarm of three voters. */
function formed(votersMin: number) {
  const world = simulate({ seed: 1, nodes: 3 })
  world.runUntil(() => view(world, 'a').voters.length === 3, SOON)
  set(world, 'a', 'voters.min', votersMin)
  const leader = view(world.run(10), 'a').leader?.id ?? ''
  const [second = '', third = ''] = world.names.filter((name) => name !== leader)
  return { world, leader, second, third }
}

test('without a leader, commands about a new node report the missing leader', () => {
  const { leader, second, third, world } = formed(1)
  const node = world.crash(second).crash(third).run(50).grow('auto')
  world.run(50)
  for (const at of [leader, node]) {
    assert.throws(() => world.wait(at, 'drain-node', { node, on: true }), /has no leader/)
    assert.throws(() => world.wait(at, 'remove-node', { node }), /has no leader/)
    assert.throws(() => world.wait(at, 'step-down', { to: node }), /has no leader/)
    assert.throws(() => world.wait(at, 'drain-node', { node: 'typo', on: true }), /no member is called/)
  }
})

test('a drain that a recovery overtakes fails, and does not undo a drain on the other side', () => {
  const { leader, second, third, world } = formed(1)
  world.cut([third]).run(50).wait(leader, 'drain-node', { node: second, on: true })
  world.timeline.after(1_000, () => world.ask(third, { kind: 'recover', input: { look: false } }, () => {}))
  assert.throws(() => world.wait(third, 'drain-node', { node: second, on: true }), /the leader does not list/)
  world.heal().runUntil(() => view(world, third).lineage === view(world, leader).lineage, SOON)
  assert.equal(view(world, leader).draining[0]?.id, second)
})

test('after recover, settings work within seconds if the old voters return and lead only briefly', () => {
  // With this seed, one of the two votes for the other and then joins the recovered part.
  const world = simulate({ seed: 33, nodes: 3 }).run(150)
  world.crash('b').crash('c').run(50).wait('a', 'recover', { look: false })
  world.run(20).restart('b').restart('c')
  world.runUntil(() => view(world, 'a').frozen, SOON).run(20)
  assert.ok(view(world, 'a').frozen)
  world.runUntil(() => !view(world, 'a').frozen, { ticksMax: 50 })
  set(world, 'b', 'x.back', 1)
})

test('if a merge leaves voters.min above voters.max, the later one sets both', () => {
  const writes = [
    ['voters.max', 1],
    ['voters.min', 3],
  ] as const
  for (const [earlier, later] of [writes, [writes[1], writes[0]] as const]) {
    const { leader, third, world } = formed(1)
    world.cut([third]).run(50).wait(third, 'recover', { look: false })
    set(world, leader, earlier[0], earlier[1])
    set(world.run(10), third, later[0], later[1])
    const isSettled = (name: string): boolean =>
      view(world, name).voters.length === later[1] &&
      writes.every(([key]) => world.wait(name, 'setting', { key, local: true }).value === later[1])
    world.heal().runUntil(() => world.names.every(isSettled), SOON)
  }
})

test('a removed voter that voters.min kept is a member again when it returns', () => {
  for (const how of ['remove', 'leave']) {
    const { leader, third, world } = formed(3)
    if (how === 'leave') world.wait(third, 'leave', null)
    world.run(150).crash(third).run(50)
    if (how === 'remove') world.wait(leader, 'remove-node', { node: third })
    const enrolled = (): number => Object.keys(world.node(leader).groupMember?.state.roster ?? {}).length
    assert.equal(enrolled(), 2, how)
    world.restart(third).runUntil(() => enrolled() === 3, SOON)
    world.wait(leader, 'drain-node', { node: third, on: true })
  }
})

test('a drained leader that voters.min keeps as a voter transfers its leadership', () => {
  const { leader, second, third, world } = formed(3)
  for (const node of [second, leader]) world.wait(leader, 'drain-node', { node, on: true })
  world.runUntil(() => view(world, leader).leader?.id === third, SOON)
  assert.equal(view(world, third).voters.length, 3)
})

test('a drained node that voters.min needs votes again after a merge', () => {
  const { leader, second, third, world } = formed(3)
  world.wait(leader, 'drain-node', { node: third, on: true })
  world.run(10).cut([third]).run(50).wait(third, 'recover', { look: false })
  world.run(10).heal()
  world.runUntil(() => view(world, third).leader?.id === leader && view(world, third).seat === 'voter', SOON)
  world.runUntil(() => world.node(leader).groupMember?.raft.isQuiescent === true, SOON)
  assert.equal(view(world, leader).draining[0]?.id, third)
  set(world.crash(second), leader, 'x.last', 1)
})

test('a new node replaces a dead voter before a drained one', () => {
  const { leader, second, third, world } = formed(3)
  world.wait(leader, 'drain-node', { node: second, on: true })
  const node = world.crash(third).run(100).grow('auto')
  const voters = () => view(world, leader).voters.map(({ id }) => id)
  world.runUntil(() => voters().length === 3 && voters().includes(node), SOON)
  assert.deepEqual(voters().sort(), [leader, second, node].sort())
})

test('a new node does not take over while the last of three voters restarts', () => {
  const { leader, second, third, world } = formed(3)
  const node = world.crash(second).crash(third).run(50).grow('auto')
  world.run(200).crash(leader).run(600)
  assert.match(view(world, node).reason ?? '', new RegExp(`^waits up to 5 minutes for ${leader} `))
  world.restart(leader).run(100)
  for (const name of [leader, node]) assert.equal(view(world, name).leader, null)
  world.crash(leader).runUntil(() => view(world, node).leader?.id === node, { ticksMax: 3_200 })
})

test('recover refuses on every node but the one with the newest data, and says where to run it', () => {
  const world = simulate({ seed: 1, nodes: 6, roles: ['auto', 'auto', 'auto', 'auto', 'auto', 'worker'] })
  world.runUntil(() => view(world, 'a').voters.length === 5, SOON)
  set(world, 'a', 'voters.min', 5)
  set(world.run(10).crash('a').run(20), 'b', 'x.last', 1)
  const late = world.run(10).crash('c').crash('d').crash('e').run(50).restart('a').grow('auto')
  const recover = (at: string) => () => world.run(50).wait(at, 'recover', { look: false })
  assert.throws(recover('a'), /b has newer data/)
  assert.throws(recover('f'), /a worker cannot lead/)
  assert.throws(recover(late), /no data to recover from/)
  recover('b')()
  world.runUntil(() => world.alive.every((name) => view(world, name).leader?.id === 'b'), SOON)
  assert.equal(world.wait('a', 'setting', { key: 'x.last', local: false }).value, 1)
})

test('a node that leaves without a leader reports why it is still a member', () => {
  const { leader, second, third, world } = formed(1)
  const { why } = world.crash(second).crash(third).run(50).wait(leader, 'leave', null)
  assert.match(why ?? '', /voters/)
})

test('a node with the role leader takes over once the other has led for five minutes', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(50)
  const node = world.grow('leader')
  assert.notEqual(view(world.run(2_900), 'a').leader?.id, node)
  world.runUntil(() => view(world, 'a').leader?.id === node, SOON)
})

longTest('a history that is an hour old absorbs a new one, whatever their ids', () => {
  for (const seed of effort([1, 2], [1, 2, 3, 4])) {
    const world = simulate({ seed, nodes: 2, asleep: true }).cut(['a']).restart('a').run(36_200)
    const { lineage } = view(world, 'a')
    assert.equal(view(world.restart('b').run(200), 'b').leader?.id, 'b')
    world.heal().runUntil(() => view(world, 'b').lineage === lineage, SOON)
  }
})

test('without the only voter, a node says that it continues alone only if it will', () => {
  for (const [role, fork, continues] of [
    ['auto', 'auto', true],
    ['auto', 'never', false],
    ['worker', 'auto', false],
  ] as const) {
    const world = simulate({ seed: 1, nodes: 2, roles: ['leader', role] }).run(50)
    world.wait('a', 'write-setting', { key: 'recovery.fork', value: fork, expect: null, idempotencyKey: null })
    const { reason } = view(world.run(10).cut(['a']).run(150), 'b')
    assert.equal(
      reason,
      `a, the only voter, cannot be reached${continues ? '; the swarm continues without it within 30 s' : ''}`,
    )
    assert.equal(view(world.run(160), 'b').leader?.id === 'b', continues)
  }
})

test('a drained node continues without the only voter, although a former voter with an old log is running', () => {
  const { leader, second, third, world } = formed(1)
  world.crash(third).run(50).wait(leader, 'drain-node', { node: second, on: true })
  world.runUntil(() => view(world, second).seat === 'observer', SOON)
  set(world, leader, 'x.last', 1)
  world.run(20).crash(leader).restart(third)
  world.runUntil(() => view(world, third).leader !== null, { ticksMax: 400 })
  assert.equal(world.wait(third, 'setting', { key: 'x.last', local: false }).value, 1)
})

test('a node that finds the swarm full says so, and joins when a member is removed', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(50)
  for (let at = 1; at < ROSTER_MAX; at++) {
    const node = nodeId(`gone${at}`)
    const enrolled = { member: newMember(node, world.random), node, name: node, role: 'worker' } as const
    world.node('a').engine?.groupMember?.propose(node, { do: 'enrol', ...enrolled, topics: [], floor: 0 })
    if (at % 100 === 0) world.run(5)
  }
  const late = world.run(20).grow('auto')
  assert.match(view(world.run(100), late).reason ?? '', /1000 members, the maximum.*nodes remove/)
  world.wait('a', 'remove-node', { node: 'gone1' })
  world.runUntil(() => view(world, late).leader?.id === 'a', SOON)
})
