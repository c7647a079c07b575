import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { DAY_MS, type Done, failed, type ItemId, SwarmError } from '../../src/common/index.ts'
import { newRecordId } from '../../src/knowledge/index.ts'
import type { World } from '../../src/swarm/simulation/index.ts'
import { MemoryDisk } from '../../src/node/storage/index.ts'
import { longTest } from '../support/effort.ts'
import { restoreOwn } from './unchecked.ts'
import {
  collected,
  item,
  KEEP_S,
  known,
  remove,
  resetAfterCollection,
  returnAfterCollection,
  swarm,
} from './horizon.ts'

const rows = (world: World, name: string): number => world.node(name).disk.rows.length

test('a deleted item is forgotten on all nodes, and only after all of them knew the deletion', () => {
  const world = swarm(1)
  const kept = item(world, 'a', 'the disk is full')
  const lost = item(world, 'a', 'the quota is exceeded')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  remove(world, 'a', lost)
  world.runUntil((now) => now.replicasEqual() && now.alive.every((name) => !known(now, name, lost)), {
    ticksMax: 100,
  })
  const before = rows(world, 'b')
  world.run(KEEP_S * 10 - 100)
  assert.equal(rows(world, 'b'), before)
  world.runUntil((now) => now.alive.every((name) => rows(now, name) === before - 2), { ticksMax: 1_200 })
  assert.ok(world.replicasEqual())
  for (const name of world.alive)
    assert.deepEqual([known(world, name, kept), known(world, name, lost)], [true, false])
})

test('a member that is away keeps deletions from being forgotten, until it is removed from the roster', () => {
  const world = swarm(2)
  const lost = item(world, 'a', 'the quota is exceeded')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  world.crash('c')
  remove(world, 'a', lost)
  world.run(KEEP_S * 40)
  assert.deepEqual([collected(world, 'a') > 0, collected(world, 'b') > 0], [false, false])
})

test(
  'a node that returns after deletions were forgotten brings nothing back, and delivers its own writes',
  returnAfterCollection,
)

test('an author that is reset to a snapshot drops the item that it has deleted since', resetAfterCollection)

test('a new node gets the present items and brings no deleted ones back', () => {
  const world = swarm(4)
  const kept = item(world, 'a', 'the disk is full')
  const lost = item(world, 'a', 'the quota is exceeded')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  remove(world, 'a', lost)
  world.runUntil((now) => now.alive.every((name) => collected(now, name) > 0), { ticksMax: 3_000 })
  const fresh = world.grow('auto')
  world.runUntil((now) => now.replicasEqual() && known(now, fresh, kept), { ticksMax: 600 })
  assert.equal(world.status(fresh).missing, 0)
  world.crash('a').crash('b').crash('c').restart('a')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  assert.deepEqual([known(world, 'a', lost), known(world, fresh, lost)], [false, false])
})

test('a node that was away gives no deleted item to a new node that it meets before the others', () => {
  const world = swarm(1, 4)
  const lost = item(world, 'a', 'the quota is exceeded')
  world.run(100).crash('d').run(100)
  remove(world, 'a', lost)
  world.wait('a', 'remove-node', { node: 'd' })
  world.runUntil((now) => rows(now, 'a') === 0, { ticksMax: 3_000 })
  const fresh = world.grow('auto')
  world.runUntil((now) => collected(now, fresh) > 0, { ticksMax: 600 })
  world.cut(['d', fresh]).restart('d').run(400)
  assert.equal(known(world, fresh, lost), false)
  world.heal().runUntil((now) => now.replicasEqual(), { ticksMax: 1_200 })
  assert.equal(known(world, 'd', lost), false)
})

test('an item that its author removed for good while it continued alone is removed everywhere after the merge', () => {
  const world = swarm(1)
  const lost = item(world, 'c', 'the quota is exceeded')
  world.run(100).cut(['c']).run(400)
  world.wait('c', 'recover', { look: false })
  world.wait('a', 'remove-node', { node: 'c' })
  remove(world, 'c', lost)
  world.runUntil((now) => rows(now, 'c') === 0, { ticksMax: 3_000 })
  world.crash('c').run(1_200)
  // The restart tells a that b has the later watermark, and still holds the item. No new one may come in between.
  world.wait('a', 'write-setting', { key: 'deletes.keep', value: 100, expect: null, idempotencyKey: null })
  world.run(20).crash('b').restart('b').run(20)
  world
    .heal()
    .restart('c')
    .runUntil((now) => now.replicasEqual(), { ticksMax: 1_200 })
  for (const name of world.names) assert.equal(known(world, name, lost), false, name)
  const merged = collected(world, 'a')
  world.runUntil((now) => collected(now, 'a') > merged, { ticksMax: 3_000 })
})

/** Cuts these nodes off, and gives both parts a leader and a member list of their own. */
function split(world: World, part: readonly [string, ...string[]]): void {
  world.run(100).cut(part).run(400)
  for (const name of ['a', part[0]])
    if (world.status(name).coordination.leader === null) world.wait(name, 'recover', { look: false })
  world.run(100)
  // A new history lists none of the absent nodes.
  for (const node of world.names)
    world.ask(part.includes(node) ? 'a' : part[0], { kind: 'remove-node', input: { node } }, () => {})
}

/** Requires equal copies with `kept` and without `lost`, and a watermark after that. */
function assertSettles(world: World, kept: ItemId, lost: ItemId): void {
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  const before = Math.max(...world.alive.map((name) => collected(world, name)))
  world.runUntil((now) => now.alive.every((name) => collected(now, name) > before), { ticksMax: 1_500 })
  for (const name of world.alive)
    assert.deepEqual([known(world, name, kept), known(world, name, lost)], [true, false])
}

test('an item that one part removed for good is removed in the other, although its author never returns', () => {
  const world = swarm(1, 5)
  const [kept, lost] = [item(world, 'e', 'the disk is full'), item(world, 'e', 'the quota is exceeded')]
  split(world, ['d', 'e'])
  remove(world, 'e', lost)
  world.runUntil((now) => rows(now, 'd') === 1, { ticksMax: 3_000 })
  world.retire('e').crash('d').run(1_200)
  // The other part has the later watermark, and the restart tells its nodes that b has it too.
  world.wait('a', 'write-setting', { key: 'deletes.keep', value: 100, expect: null, idempotencyKey: null })
  world.run(20).crash('b').restart('b').run(20)
  world.heal().restart('d').run(100)
  world.ask('a', { kind: 'remove-node', input: { node: 'e' } }, () => {})
  assertSettles(world, kept, lost)
})

test('a machine that moves to a new swarm later than another brings its deletions along', () => {
  const world = swarm(1, 2)
  const [kept, lost] = [item(world, 'b', 'the disk is full'), item(world, 'b', 'the quota is exceeded')]
  const move = (name: string): void => {
    const { disk } = world.node(name)
    world.damage(name, 'wipe').node(name).disk = disk
    world.restart(name).run(100)
  }
  split(world, ['b'])
  move('a')
  world.wait('a', 'write-setting', { key: 'deletes.keep', value: KEEP_S, expect: null, idempotencyKey: null })
  remove(world, 'b', lost)
  world.runUntil((now) => rows(now, 'b') === 1, { ticksMax: 3_000 })
  world.crash('b').heal()
  move('b')
  assertSettles(world, kept, lost)
})

test('a node that led alone with its clock far ahead does not postpone the cleanup after it returns', () => {
  const world = swarm(1)
  const [kept, lost] = [item(world, 'a', 'the disk is full'), item(world, 'a', 'the quota is exceeded')]
  const own = item(world, 'c', 'the port is taken')
  split(world, ['c'])
  remove(world, 'c', own)
  world.node('c').setClock(30 * DAY_MS)
  world.runUntil((now) => collected(now, 'c') > collected(now, 'a') + 29 * DAY_MS, { ticksMax: 700 })
  world.node('c').setClock(0)
  remove(world.heal().run(200), 'a', lost)
  world.runUntil((now) => now.alive.every((name) => rows(now, name) === 1), { ticksMax: 1_500 })
  assert.ok(world.alive.every((name) => known(world, name, kept)))
})

test('a live item that a member wrongly reports as removed returns with its author', () => {
  const world = swarm(1)
  const [kept, lost] = [item(world, 'a', 'the disk is full'), item(world, 'a', 'the quota is exceeded')]
  remove(world, 'a', lost)
  world.runUntil((now) => now.alive.every((name) => rows(now, name) === 1), { ticksMax: 3_000 })
  const { disk } = world.run(20).crash('a').crash('c').node('c')
  const numbers = disk.rows.map(({ revision: { origin, seq } }) => [origin, [[seq, seq]]] as const)
  disk.openKnowledge((run) => run()).store.drop(numbers, Number.MAX_SAFE_INTEGER, null, () => {})
  assertSettles(world.restart('c').run(100).restart('a'), kept, lost)
})

test('a merge loses no item that reuses the number of a removed one, after a reset to a snapshot', () => {
  const world = swarm(1, 4)
  remove(world, 'c', item(world, 'c', 'the quota is exceeded'))
  world.runUntil((now) => now.alive.every((name) => rows(now, name) === 0), { ticksMax: 3_000 })
  split(world, ['d'])
  world.run(900).crash('d').cut(['c']).crash('c').node('c').disk = new MemoryDisk()
  const kept = item(world.restart('c').run(20), 'c', 'the disk is full')
  world.heal().run(1_800).restart('d').run(300)
  assert.ok(known(world, 'a', kept))
})

/** Fails a method of the knowledge stores while `isFailing` returns true. */
function failing(t: TestContext, method: 'collect' | 'writeSideTable', isFailing: () => boolean): void {
  const { openKnowledge } = MemoryDisk.prototype
  t.mock.method(MemoryDisk.prototype, 'openKnowledge', function (this: MemoryDisk, defer: (run: () => void) => void) {
    const { state, store } = openKnowledge.call(this, defer)
    // A read takes the place of the failing call, so that answers keep the order of the calls.
    const call = (...args: unknown[]): void =>
      isFailing()
        ? store.after(0, 1, () => (args.at(-1) as Done<never>)(failed(new SwarmError('SWARM_DISK_FULL', 'full'))))
        : Reflect.apply(store[method], store, args)
    return { state, store: { ...store, [method]: call } }
  })
}

test('a collection that failed is repeated without waiting for the next watermark', (t) => {
  let calls = 0
  failing(t, 'collect', () => ++calls === 1)
  const world = swarm(5, 1).runUntil(() => calls === 1, { ticksMax: 700 })
  world.runUntil((now) => collected(now, 'a') > 0, { ticksMax: KEEP_S * 10 - 50 })
})

test('a node sends no checksum while it cannot store the promise that goes with it', (t) => {
  let isFull = true
  failing(t, 'writeSideTable', () => isFull)
  const world = swarm(6, 1).run(700)
  assert.deepEqual([collected(world, 'a'), world.status('a').coordination.members], [0, 1])
  isFull = false
  world.runUntil((now) => collected(now, 'a') > 0, { ticksMax: 700 })
})

longTest("a member's deletion that was forgotten does not hide the same fix from a guest", () => {
  const world = swarm(7, 2)
  const body = JSON.stringify({ v: 1, kind: 'decision', decide: 'guest', about: 'b' })
  restoreOwn(world, 'a', { item: newRecordId('decision', ['b']), body })
  const id = item(world, 'a', 'the quota is exceeded')
  remove(world, 'a', id)
  const isForgotten = (name: string) => world.node(name).disk.rows.every(({ revision }) => revision.item !== id)
  world.runUntil(() => world.alive.every(isForgotten), { ticksMax: 1_200 })
  assert.equal(item(world, 'b', 'the quota is exceeded'), id)
  assert.ok(known(world.run(20), 'a', id))
})

for (const restarts of [false, true])
  test(`a node does not reuse the numbers of collected revisions${restarts ? ' after a restart' : ''}`, () => {
    const world = swarm(1)
    const before = rows(world, 'a')
    remove(world, 'a', item(world, 'a', 'the quota is exceeded'))
    const ids = () => world.node('a').disk.rows.map(({ revision }) => `${revision.origin} ${revision.seq}`)
    const used = ids()
    world.runUntil((now) => now.alive.every((name) => rows(now, name) === before), { ticksMax: 1_500 })
    if (restarts) world.stop('a').run(10).restart('a').run(50)
    const next = item(world, 'a', 'the disk is full')
    assert.deepEqual(
      ids()
        .slice(before)
        .map((id) => used.includes(id)),
      [false],
    )
    world.runUntil((now) => now.alive.every((name) => known(now, name, next)), { ticksMax: 20 })
  })
