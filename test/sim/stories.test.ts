import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_FAULTS, simulate, story, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'
import { SimNode } from '../../src/swarm/simulation/sim-node.ts'
import { BrokenInvariant } from '../../src/common/index.ts'

const ENOSPC =
  "Error: ENOSPC: no space left on device, write\n    at writeSync (/home/ana/app/src/log.js:12:3) {\n  errno: -28,\n  code: 'ENOSPC',\n  syscall: 'write'\n}\n"
const ELSEWHERE =
  "Error: ENOSPC: no space left on device, write\n    at writeSync (/srv/shop/lib/audit.js:77:19) {\n  errno: -28,\n  code: 'ENOSPC',\n  syscall: 'write'\n}\n"

const action = (world: World, name: string, text: string): string | undefined =>
  world.resolve(name, text).fixes[0]?.solution?.action

test('a fix that is shared on one node answers the same error on every other', () => {
  const world = simulate({ seed: 1, nodes: 3 })
  world.run(20).share('a', { error: ENOSPC, action: 'rotate the logs' })
  world.run(5)
  for (const name of ['a', 'b', 'c']) assert.equal(action(world, name, ELSEWHERE), 'rotate the logs')
})

test('an unknown error is answered with nothing', () => {
  const world = simulate({ seed: 1, nodes: 2 })
  world.run(20).share('a', { error: ENOSPC, action: 'rotate the logs' })
  world.run(5)
  assert.deepEqual(
    world.resolve('b', 'fatal: not a git repository (or any of the parent directories): .git').fixes,
    [],
  )
})

test('an author finds its own fix as soon as it is acknowledged', () => {
  const world = simulate({ seed: 2, nodes: 1 })
  world.share('a', { error: ENOSPC, action: 'rotate the logs' })
  assert.equal(action(world, 'a', ENOSPC), 'rotate the logs')
})

test('a fix written in the minority reaches the majority after the cut heals', () => {
  const world = simulate({ seed: 7, nodes: 5 })
  world.run(20).cut(['a', 'b']).share('a', { error: ENOSPC, action: 'rotate the logs' })
  world.run(5)
  assert.equal(action(world, 'b', ELSEWHERE), 'rotate the logs')
  assert.equal(action(world, 'e', ELSEWHERE), undefined)
  world
    .run(300)
    .heal()
    .runUntil((now) => now.replicasEqual(), { ticksMax: 200 })
    // The search index follows the store.
    .run(1)
  assert.equal(action(world, 'e', ELSEWHERE), 'rotate the logs')
})

test('a separated node answers and writes', () => {
  const world = simulate({ seed: 3, nodes: 3 })
  world.run(20).cut(['c']).share('c', { error: ENOSPC, action: 'rotate the logs' })
  assert.equal(action(world, 'c', ELSEWHERE), 'rotate the logs')
  world.run(40)
  assert.equal(world.status('c').stage, 'serving')
})

test('an acknowledged write survives a crash in the next moment, and the node catches up afterwards', () => {
  const world = simulate({ seed: 4, nodes: 2 })
  world.run(20).share('b', { error: ENOSPC, action: 'rotate the logs' })
  world.crash('b').share('a', { error: "error TS2307: Cannot find module './x'", action: 'write the extension' })
  world
    .run(50)
    .restart('b')
    .runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  assert.equal(action(world, 'b', ELSEWHERE), 'rotate the logs')
  assert.equal(action(world, 'b', "src/a.ts(1,1): error TS2307: Cannot find module './x'"), 'write the extension')
})

test('the same fix shared on two separated nodes is one item', () => {
  const world = simulate({ seed: 5, nodes: 2 })
  world.run(20).cut(['a'])
  world.share('a', { error: ENOSPC, action: 'rotate the logs' })
  world.share('b', { error: ENOSPC, action: 'rotate the logs' })
  world.heal().runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  assert.deepEqual(
    ['a', 'b'].map((name) => world.status(name).items),
    [1, 1],
  )
})

test('when all gossip is lost, probes show the difference and it is pulled', () => {
  const world = simulate({ seed: 6, nodes: 3, faults: { ...NO_FAULTS, gossipLoss: 1 } })
  world.run(20).share('a', { error: ENOSPC, action: 'rotate the logs' })
  world.runUntil((now) => now.replicasEqual() && now.status('c').items === 1, { ticksMax: 100 })
})

test('an item too large for gossip is pulled', () => {
  const world = simulate({ seed: 8, nodes: 2 })
  world.run(20).share('a', { kind: 'note', title: 'long', text: 'ä'.repeat(30_000) })
  world.run(10)
  assert.equal(world.status('b').items, 1)
})

test('both nodes report that their clocks differ', () => {
  const world = simulate({ seed: 11, nodes: 2, faults: { ...NO_FAULTS, skewMsMax: 3_600_000 } })
  world.run(40)
  assert.ok(Math.abs(world.status('a').clockOffsetMs ?? 0) > 2_000)
  assert.equal(world.transcript.filter((line) => /clock is \d+ s (behind|ahead of) its peers/.test(line)).length, 2)
})

test('secrets and home directories do not leave the node', () => {
  const world = simulate({ seed: 9, nodes: 2 })
  const token = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`
  world.run(20).share('a', {
    error: `${ENOSPC}Authorization: Bearer ${token}`,
    action: `clean /home/ana/tmp, then use ${token}`,
  })
  world.run(10)
  const [fix] = world.resolve('b', ELSEWHERE).fixes
  assert.ok(fix)
  assert.ok(!JSON.stringify(fix).includes(token))
  assert.ok(!JSON.stringify(fix).includes('/home/ana'))
})

test('the same seed gives the same run, another seed another', () => {
  const nodes = effort(2, 5)
  const first = story({ seed: 7, nodes })
  assert.deepEqual(story({ seed: 7, nodes }).transcript, first.transcript)
  assert.notDeepEqual(story({ seed: 8, nodes }).transcript, first.transcript)
})

test('a disk that forgets acknowledged writes is detected within some seeds', (t) => {
  const { start } = SimNode.prototype
  // Each start loses the newest revision, as a disk does that acknowledges too early.
  t.mock.method(SimNode.prototype, 'start', function (this: SimNode, full?: boolean) {
    const { store } = this.disk.openKnowledge((run) => run())
    const newest = this.disk.rows.at(-1)?.revision
    if (newest) store.drop([[newest.origin, [[newest.seq, newest.seq]]]], newest.hlc, null, () => {})
    store.unmarkGone(() => {})
    start.call(this, full)
  })
  // With more nodes, another copy usually repairs the loss.
  const caught = Array.from({ length: 40 }, (_, index) => index + 5).some((seed) => {
    try {
      story({ seed, nodes: 1 })
      return false
    } catch (error) {
      return error instanceof BrokenInvariant
    }
  })
  assert.ok(caught, 'the checks missed the injected fault')
})

test('runs with crashes, cuts, losses and wrong clocks: no acknowledged write is lost, and all nodes agree', () => {
  for (let seed = 1000; seed < effort(1001, 1024); seed++) {
    const { acknowledged } = story({ seed, nodes: 3 + (seed % 4) })
    assert.ok(acknowledged > 0, `seed ${seed} wrote nothing`)
  }
})
