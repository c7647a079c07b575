import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../src/common/index.ts'
import { calmRaft, drawRaftFaults, RaftWorld } from '../support/raft-world.ts'
import { effort } from '../support/effort.ts'

/** Runs faults, then a repair: there must be one leader, progress, and every acknowledged entry on all nodes. */
export function runSeed(seed: number, ticks = 6000, draw = drawRaftFaults): RaftWorld {
  const random = seededRandom(seed ^ 0x4a4f)
  const world = new RaftWorld({
    seed,
    voters: [1, 3, 3, 5, 5][random.below(5)] ?? 3,
    spares: random.below(3),
    faults: draw(random),
  })
  world.run(ticks)
  world.faults = calmRaft
  world.heal()
  for (const machine of world.machines.values()) if (!machine.raft) world.start(machine.id)
  const before = world.acknowledged.size
  world.runUntil(() => {
    if (world.now % 20 === 0) world.propose()
    return world.acknowledged.size > before + 3
  }, 3000)
  world.run(600)
  // A snapshot in the smallest pieces takes long.
  const machines = [...world.machines.values()]
  const last = (): number => Math.max(...machines.map(({ raft }) => raft?.status.last ?? 0))
  world.runUntil(() => machines.every(({ appliedIndex }) => appliedIndex === last()), 20_000)
  const leader = world.leader
  assert.ok(leader)
  const members = world.machine(leader).raft?.log.config
  assert.ok(members && members.outgoing.length === 0, 'a joint configuration was not left')
  assert.ok(members.voters.includes(leader), `${leader} is the leader but not a voter`)
  assert.equal(
    members.voters.length + members.learners.length,
    world.machines.size,
    'a member is missing in the group',
  )
  for (const member of [...members.voters, ...members.learners]) {
    const { applied } = world.machine(member)
    const missing = [...world.acknowledged].filter((key) => !applied.includes(key))
    assert.deepEqual(missing.slice(0, 5), [], `${member} lacks acknowledged proposals`)
  }
  return world
}

test('a group elects one leader, and another one when it dies', () => {
  const world = new RaftWorld({ seed: 1, voters: 3 })
  world.runUntil(() => world.leader !== undefined, 300)
  const first = world.leader
  assert.ok(first)
  world.crash(first)
  world.faults = { ...calmRaft, restart: 0 }
  world.runUntil(() => world.leader !== undefined && world.leader !== first, 300)
})

test('a group loses nothing under the faults that each seed draws', () => {
  for (let seed = 1; seed <= effort(8, 40); seed++) runSeed(seed, 3000)
})

test('a group loses nothing under faults that are so rare that they find it quiescent', () => {
  const rare = {
    crash: 0.0001,
    cut: 0.0005,
    heal: 0.002,
    propose: 0.0005,
    read: 0.0005,
    transfer: 0.0002,
    hint: 0.0002,
  }
  for (let seed = 1; seed <= effort(4, 100); seed++)
    runSeed(seed, 12_000, (random) => ({ ...drawRaftFaults(random), ...rare, change: 0.0002, burst: 0, point: 0 }))
})
