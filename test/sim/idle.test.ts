import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId } from '../../src/common/index.ts'
import { encode } from '../../src/swarm/requests/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'

const WORKER = 'd'
const seeds = Array.from({ length: effort(2, 25) }, (_, at) => at + 1)

/** Returns three voters and a worker that have been idle for a while. */
function idleSwarm(seed: number, tap = (): void => {}) {
  const world = simulate({ seed, nodes: 4, tap, roles: ['auto', 'auto', 'auto', 'worker'] }).run(150 + seed)
  const { leader, term, voters } = world.status('a').coordination
  assert.ok(leader && voters.length === 3)
  return { world, term, leader: leader.id, follower: leader.id === 'a' ? 'b' : 'a' }
}

/** Returns the milliseconds that a write takes. */
function writeMs(world: World, name: string): number {
  const since = world.timeline.now
  world.wait(name, 'write-setting', { key: 'x.y', value: 1, expect: null, idempotencyKey: null })
  return world.timeline.now - since
}

test('an idle node sends less than two messages a second, and a write is as fast as ever', () => {
  let sent = 0
  const { follower, world } = idleSwarm(1, () => void sent++)
  sent = 0
  world.run(600)
  const perSecond = sent / 60 / 4
  assert.ok(perSecond > 0 && perSecond < 2, `${perSecond} messages`)
  assert.ok(writeMs(world, follower) < 20)
})

test('a write of a voter or a worker waits for one election if the idle leader hangs', () => {
  for (const seed of seeds)
    for (const isWorker of [false, true]) {
      const { follower, leader, world } = idleSwarm(seed)
      const ms = writeMs(world.pause(leader, 60_000), isWorker ? WORKER : follower)
      assert.ok(ms < 400, `seed ${seed}: ${ms} ms`)
    }
})

test('without a request, an idle leader is replaced at once if it is killed, and in three seconds if it hangs', () => {
  for (const seed of seeds)
    for (const isKilled of [true, false]) {
      const { follower, leader, term, world } = idleSwarm(seed)
      if (isKilled) world.crash(leader).run(1)
      else world.pause(leader, 60_000).run(30)
      const after = world.status(follower).coordination
      assert.deepEqual([after.term, after.leader !== null], [term + 1, true], `seed ${seed}`)
    }
})

test('stalls of half a second do not cost an idle leader its role', () => {
  for (const seed of seeds) {
    const { follower, leader, term, world } = idleSwarm(seed)
    for (let stall = 0; stall < 20; stall++) world.pause(leader, 500).run(13)
    assert.equal(world.status(follower).coordination.term, term, `seed ${seed}`)
  }
})

test('a fix that is shared in an idle swarm is on all nodes at once', () => {
  const { world } = idleSwarm(1)
  world.share(WORKER, { error: 'Error: the pump is missing', action: 'Add the pump.' })
  assert.ok(world.run(1).replicasEqual())
})

test('a follower that is busy with requests does not count that time as silence of its leader', (t) => {
  const { follower, leader, world } = idleSwarm(1)
  const node = world.node(follower)
  writeMs(world, follower)
  // One long turn of the event loop: requests run, while timers and frames wait.
  world.pause(follower, 650)
  for (let request = 0; request < 6; request++) {
    world.run(1)
    const { mock } = t.mock.getter(node, 'isAwake', () => true)
    node.ask({ kind: 'leader', input: null }, () => {})
    mock.restore()
    assert.equal(world.status(follower).coordination.leader?.id, leader)
  }
})

test('an idle leader that hands over repeats its heartbeats, even if no node answers', () => {
  for (const seed of seeds) {
    let sent = 0
    const { leader, world } = idleSwarm(seed, () => void sent++)
    for (const name of world.names) if (name !== leader) world.pause(name, 1_000)
    world.node(leader).engine?.handOver()
    sent = 0
    world.run(3)
    assert.ok(sent >= 4, `seed ${seed}: ${sent} messages`)
  }
})

test('waking does not replace a leader with a round trip of 400 ms', () => {
  for (const seed of seeds) {
    const { follower, leader, term, world } = idleSwarm(seed)
    writeMs(world.delay(leader, 200).run(150), follower)
    assert.equal(world.run(10).status(follower).coordination.term, term, `seed ${seed}`)
  }
})

test('the digest of revocations, which each peer sends every minute, does not wake a node', () => {
  const { engine } = idleSwarm(1).world.node(WORKER)
  engine?.accept({ kind: 'frame', peer: nodeId('a'), frame: encode({ kind: 'roll', holds: false, digest: '' }) })
  assert.ok(engine && engine.idleTicks > 0)
})
