import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pick, seededRandom } from '../../src/common/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'

const view = (world: World, name: string) => world.status(name).coordination
const drained = (world: World, name: string): readonly string[] =>
  view(world, name)
    .draining.map(({ id }) => id)
    .sort()
const roster = (world: World, name: string): readonly string[] => world.status(name).roster.map(({ id }) => id)

/** Returns a swarm of a voter, a standby and the worker c. */
function formed(seed: number) {
  const world = simulate({ seed, nodes: 3, roles: ['auto', 'auto', 'worker'] })
  world.runUntil(() => view(world, 'a').members === 3 && view(world, 'a').standbys.length === 1, { ticksMax: 300 })
  const [voter, standby] = view(world.run(20), 'a').leader?.id === 'a' ? (['a', 'b'] as const) : (['b', 'a'] as const)
  return { world, voter, standby }
}

/** Cuts off nodes, and waits until both sides have a history with a leader. */
function split(world: World, side: readonly string[]): void {
  world.cut(side).runUntil(() => view(world, 'a').lineage !== view(world, 'b').lineage, { ticksMax: 900 })
  world.run(50)
}

/** Restarts nodes as the network heals. A node that restarts joins the other history, whatever its rank. */
function merge(world: World, restarted: readonly string[]): void {
  for (const name of restarted) world.crash(name)
  world.heal()
  for (const name of restarted) world.restart(name)
  const isMerged = (name: string): boolean =>
    view(world, name).leader !== null && view(world, name).lineage === view(world, 'a').lineage
  world.runUntil(() => world.alive.every(isMerged), { ticksMax: 900 }).run(50)
}

const RESTARTS = [[], ['a'], ['b'], ['a', 'b']] as const

test('after a merge all nodes have the latest drains and settings of both sides', () => {
  for (let seed = 1; seed <= effort(4, 30); seed++) {
    const { standby, world } = formed(seed)
    const random = seededRandom(seed)
    const expected = new Set<string>()
    let value: number | undefined
    const decide = (): void => {
      const at = pick(random, ['a', 'b']) ?? 'a'
      const [node, on] = [pick(random, roster(world, at)) ?? at, random.next() < 0.6]
      world.wait(at, 'drain-node', { node, on })
      expected[on ? 'add' : 'delete'](node)
      value = on ? random.below(1_000) : undefined
      world.wait(at, 'write-setting', { key: 'x.a', value, expect: null, idempotencyKey: null })
      world.run(20)
    }
    decide()
    for (let round = 0; round < effort(1, 3); round++) {
      split(world, random.next() < 0.5 ? [standby] : [standby, 'c'])
      for (let count = 0; count < 4; count++) decide()
      const isWorkerAway = random.next() < 0.5
      if (isWorkerAway) world.crash('c')
      merge(world, RESTARTS[(seed + round) % RESTARTS.length] ?? [])
      if (isWorkerAway) merge(world.restart('c'), [])
      for (const name of world.names) {
        const setting = world.wait(name, 'setting', { key: 'x.a', local: true })
        assert.deepEqual(
          [drained(world, name), setting.value],
          [[...expected].sort(), value ?? null],
          `seed ${seed}, ${name}`,
        )
      }
    }
  }
})

test('a node that was removed on a cut-off standby, or left there, is not listed after the merge', () => {
  for (const how of ['remove', 'leave']) {
    const { standby, world } = formed(1)
    split(world, [standby, 'c'])
    if (how === 'leave') world.wait('c', 'leave', null)
    world.crash('c').run(50)
    if (how === 'remove') world.wait(standby, 'remove-node', { node: 'c' })
    merge(world, [])
    for (const name of world.alive) assert.deepEqual(roster(world, name).toSorted(), ['a', 'b'], how)
  }
})

test('a merge does not remove a node that runs on the other side', () => {
  const { standby, voter, world } = formed(1)
  const members = () => [voter, 'c'].map((name) => world.node(name).groupMember?.member)
  split(world, [standby, 'c'])
  world.crash('c').run(50)
  for (const node of [voter, 'c']) world.wait(standby, 'remove-node', { node })
  world.heal().cut([standby]).restart('c')
  world.runUntil(() => view(world, 'c').leader?.id === voter, { ticksMax: 300 })
  const before = members()
  merge(world, [])
  assert.deepEqual(members(), before)
})

test('a drained node that is offline while the standby continues alone stays drained', () => {
  const { standby, voter, world } = formed(1)
  world.wait(voter, 'drain-node', { node: 'c', on: true })
  world.run(20).crash('c').crash(voter)
  world.runUntil(() => view(world, standby).leader?.id === standby, { ticksMax: 600 })
  world.restart('c').runUntil(() => view(world, 'c').leader?.id === standby, { ticksMax: 600 })
  assert.deepEqual(drained(world, 'c'), ['c'])
})
