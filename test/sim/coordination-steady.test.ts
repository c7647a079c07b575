import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, seededRandom } from '../../src/common/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { write } from '../../src/swarm/simulation/fault-injector.ts'
import { effort, longTest } from '../support/effort.ts'

const view = (world: World, name: string) => world.status(name).coordination

/** A swarm with all the voters that it will have. */
const formed = (seed: number, nodes: number): World => {
  const world = simulate({ seed, nodes })
  world.runUntil(
    () => world.names.every((name) => view(world, name).voters.length === nodes && view(world, name).leader !== null),
    { ticksMax: 400 },
  )
  return world
}

test('stalls of half a second in any node, again and again, change the leader once at most', () => {
  for (let seed = 1; seed <= effort(1, 5); seed++) {
    const world = formed(seed, 5)
    const random = seededRandom(seed)
    const { term } = view(world, 'a')
    for (let stall = 0; stall < 60; stall++) {
      world.pause(world.names[random.below(5)] ?? 'a', 500).run(10 + random.below(10))
    }
    world.run(20)
    const { leader, term: last } = view(world, 'a')
    assert.ok(last <= term + 1, `seed ${seed}: ${last - term} elections`)
    assert.deepEqual(
      world.names.map((name) => [view(world, name).leader?.id, view(world, name).term]),
      world.names.map(() => [leader?.id, last]),
    )
  }
})

test('a leader that wakes up from sleep accepts no write while another one leads', () => {
  const world = formed(3, 3)
  const old = view(world, 'a').leader?.id ?? 'a'
  world.pause(old, 120_000, true).run(100)
  const others = world.names.filter((name) => name !== old)
  assert.ok(others.every((name) => view(world, name).leader && view(world, name).leader?.id !== old))
  world.run(1_200)
  const { leader } = view(world, others[0] ?? 'b')
  world.runUntil(() => view(world, old).leader?.id === leader?.id, { ticksMax: 300 })
})

test('a worker without a leader follows the next node that founds a swarm', () => {
  const world = simulate({ seed: 5, nodes: 3, roles: ['auto', 'worker', 'auto'], asleep: true })
  world.restart('a').restart('b')
  world.runUntil(() => view(world, 'b').leader?.id === 'a', { ticksMax: 100 })
  world.crash('a').run(50).restart('c')
  world.runUntil(() => view(world, 'b').leader?.id === 'c', { ticksMax: 600 })
})

longTest('a node that left counts as removed after the log was compacted, and after a fork', () => {
  const world = formed(1, 3)
  world.ask('c', { kind: 'leave', input: null }, () => {})
  world.runUntil(() => view(world, 'a').members === 2 && view(world, 'a').voters.length === 1, { ticksMax: 100 })
  const [voter, standby] = view(world, 'a').voters[0]?.id === 'a' ? ['a', 'b'] : ['b', 'a']
  const removed = () => [voter, 'c'].filter((name) => world.node(standby).engine?.isRemoved(nodeId(name)))
  world.retire('c')
  for (let value = 0; value < 1_000; value++) {
    write(world, voter, 'x.n', value)
    if (value % 50 === 49) world.run(2)
  }
  const { lineage } = view(world, voter)
  world.run(10).crash(voter).crash(standby).restart(standby).run(10)
  assert.deepEqual(removed(), ['c'])
  world.runUntil(() => view(world, standby).lineage !== lineage, { ticksMax: 600 })
  world.run(10).crash(standby).restart(standby).run(10)
  assert.deepEqual(removed(), ['c'])
})

longTest('a node that handed over the only vote continues alone after a restart, and merges later', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const world = simulate({ seed, nodes: 2 })
    world.runUntil(() => view(world, 'a').standbys.length === 1, { ticksMax: 100 }).run(50)
    const [first, second] = view(world, 'a').leader?.id === 'a' ? ['a', 'b'] : ['b', 'a']
    world.stop(first)
    // A real process ends as soon as the other node leads, before it is added as a standby.
    for (let ms = 0; ms < 1_000 && view(world, second).state !== 'leader'; ms++) world.run(0.01)
    world.crash(first).run(20)
    write(world, second, 'x.second', 2)
    world.run(5).crash(second).restart(first).run(10)
    assert.equal(view(world, first).seat, 'standby')
    world.runUntil(() => view(world, first).leader?.id === first, { ticksMax: 400 })
    write(world, first, 'x.first', 1)
    world.run(5).restart(second)
    world.runUntil(() => view(world, first).lineage === view(world, second).lineage, { ticksMax: 400 }).run(20)
    const values: unknown[] = []
    for (const key of ['x.first', 'x.second'])
      world.ask(first, { kind: 'setting', input: { key, local: true } }, (result) =>
        values.push(result.ok && (result.value as { value: unknown }).value),
      )
    world.run(5)
    assert.deepEqual(values, [1, 2], `seed ${seed}`)
  }
})

const leave = (world: World, name: string): void =>
  world.ask(name, { kind: 'leave', input: null }, () => world.timeline.after(1, () => void world.stop(name)))

for (const [nodes, leaving, withLeader] of [
  [3, 2, false],
  [5, 3, true],
  [7, 5, true],
] as const)
  test(`a swarm of ${nodes} keeps a leader when ${leaving} voters leave at the same time`, () => {
    const world = simulate({ seed: 1, nodes }).run(150)
    const { leader, voters } = view(world, 'a')
    const followers = voters.filter(({ id }) => id !== leader?.id)
    for (const { id } of [...(withLeader && leader ? [leader] : []), ...followers].slice(0, leaving)) leave(world, id)
    world.run(80)
    assert.equal(world.alive.length, nodes - leaving)
    for (const name of world.alive)
      assert.ok(
        world.alive.some((id) => id === view(world, name).leader?.id),
        name,
      )
  })

test('the last node leads when the others leave one after the other, although voters.min is 3', () => {
  const world = formed(1, 3)
  write(world, 'a', 'voters.min', 3)
  leave(world.run(10), 'a')
  assert.equal(view(world.run(50), 'c').voters.length, 3, 'the minimum holds while a majority remains')
  leave(world, 'b')
  assert.equal(view(world.run(80), 'c').leader?.id, 'c')
})

test('a drained node leads when the other voters leave', () => {
  const world = formed(1, 3).run(20)
  for (const node of world.names) world.ask(node, { kind: 'drain-node', input: { node, on: true } }, () => {})
  world.run(20)
  for (const name of ['a', 'b']) leave(world, name)
  assert.equal(view(world.run(80), 'c').leader?.id, 'c')
})

test('the only voter does not hand its vote to a standby that has left', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(40)
  const [first, last] = view(world, 'a').leader?.id === 'a' ? (['a', 'b'] as const) : (['b', 'a'] as const)
  world.wait(first, 'leave', null)
  world.stop(last).crash(first).run(50).restart(last)
  assert.equal(view(world.run(30), last).leader?.id, last)
})

for (const nodes of [2, 3])
  test(`a drain lasts when the only voter of ${nodes} nodes dies and returns`, () => {
    const world = simulate({ seed: 1, nodes }).run(150)
    const drained = world.names.find((name) => name !== view(world, name).leader?.id) ?? assert.fail()
    world.wait(drained, 'drain-node', { node: drained, on: true })
    const [voter, ...others] = view(world.run(50), drained).voters
    assert.ok(voter && others.length === 0)
    const assertDrained = (expected: readonly string[]): void => {
      for (const name of world.alive) {
        const { draining, leader } = view(world, name)
        assert.ok(leader, name)
        assert.deepEqual(
          draining.map(({ id }) => id),
          expected,
          name,
        )
      }
    }
    world.crash(voter.id).run(400)
    assertDrained([drained])
    world.restart(voter.id).run(200)
    assertDrained([drained])
    world.wait(drained, 'drain-node', { node: drained, on: false })
    world.run(20)
    assertDrained([])
  })
