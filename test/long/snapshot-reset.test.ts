import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isItemId, type ItemId } from '../../src/common/index.ts'
import type { Revision } from '../../src/knowledge/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { MemoryDisk } from '../../src/node/storage/index.ts'
import { item, KEEP_S, remove } from '../sim/horizon.ts'

const keepBriefly = (world: World): void =>
  void world.wait('b', 'write-setting', { key: 'deletes.keep', value: KEEP_S, expect: null, idempotencyKey: null })

/** Writes on `a` before and after it is reset to a snapshot. `before` and `after` follow these writes. */
function assertNothingChanges(seed: number, before: (world: World) => void, after: (world: World) => void): void {
  const world = simulate({ seed, nodes: 3 }).run(60)
  item(world, 'a', 'first')
  const snapshot = new MemoryDisk()
  const revisions = world.node('a').disk.rows.map(({ revision }) => revision)
  snapshot.openKnowledge((run) => run()).store.commit(revisions, () => {})
  const edited: ItemId[] = []
  const write = (name: string): void => {
    for (const text of ['disk', 'quota', 'inodes']) {
      const id = item(world, 'a', `${name} ${text}`)
      world.wait('a', 'edit', { source: 'cli', id, patch: { title: 'edited' } })
      edited.push(id)
      remove(world, 'a', item(world, 'a', `wrong ${name} ${text}`))
    }
  }
  write('before')
  before(world.runUntil((now) => now.replicasEqual(), { ticksMax: 200 }))
  world.cut(['a']).crash('a').node('a').disk = snapshot
  world.restart('a').run(1)
  write('after')
  after(world)
  world.heal().runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  world.run(10).runUntil((now) => now.replicasEqual(), { ticksMax: 600 })

  for (const id of edited) assert.equal(world.wait('b', 'get', id).title, 'edited')
  assert.equal(world.status('b').items, edited.length + 1)
  assert.equal(world.status('b').sync.conflicts, 0)
}

test('changes that a machine saves again after a snapshot undo no edit or deletion, and cause no conflict', () => {
  // The node must be asked for its checksum before it meets the other revisions, which depends on the timing.
  for (const seed of [1, 2, 3])
    assertNothingChanges(
      seed,
      () => {},
      (world) => {
        keepBriefly(world.run(400))
        world.run(seed * 37)
      },
    )
})

test('a snapshot that is older than the watermark loses no change', () => {
  for (const seed of [1, 2, 3])
    assertNothingChanges(
      seed,
      (world) => {
        keepBriefly(world)
        world.run(1_200)
      },
      () => {},
    )
})

/** Shares ten items on `a`. Returns a function that resets it to the time before, and shares six more while offline. */
function writeTwice(world: World): () => World {
  item(world, 'a', 'first')
  const snapshot = new MemoryDisk()
  const revisions = world.node('a').disk.rows.map(({ revision }) => revision)
  snapshot.openKnowledge((run) => run()).store.commit(revisions, () => {})
  for (let n = 0; n < 10; n++) item(world, 'a', `before ${n}`)
  return () => {
    world.cut(['a']).crash('a').node('a').disk = snapshot
    world.restart('a').run(1)
    for (let n = 0; n < 6; n++) item(world, 'a', `after ${n}`)
    return world
  }
}

const untilAllArrived = (world: World): World =>
  world.runUntil((now) => now.replicasEqual() && now.status('b').items === 17, { ticksMax: 600 })

test('a restart between the new origin and the reconciliation loses no change below the watermark', () => {
  const world = simulate({ seed: 1, nodes: 3 }).run(60)
  const reset = writeTwice(world)
  keepBriefly(world)
  world.run(800)
  reset().heal().run(20).crash('a').restart('a')
  untilAllArrived(world)

  const reported = (): number => world.alive.flatMap((name) => world.status(name).sync.contradictions).length
  assert.ok(reported() > 0)
  world.runUntil(() => reported() === 0, { ticksMax: 1_200 })
  world.run(5).crash('a').restart('a').run(5)
  assert.equal(reported(), 0, 'the report ends when the watermark has passed')
})

test('changes that lose their number while their author is away are saved again when it returns', () => {
  const world = simulate({ seed: 1, nodes: 3 }).run(60).crash('b')
  const reset = writeTwice(world)
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 200 }).crash('c')
  reset().restart('b').heal()
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  world.crash('a').restart('c')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  untilAllArrived(world.restart('a'))

  const { digest } = world.status('a')
  world.crash('a').restart('a').run(100)
  assert.equal(world.status('a').digest, digest, 'each is saved again only once')
})

/** Returns a swarm in which `a` has saved its changes again, its items, and the revisions that `a` had while offline. */
function savedAgain() {
  const world = simulate({ seed: 1, nodes: 3 }).run(60)
  const held = (): readonly Revision[] => world.node('a').disk.rows.map(({ revision }) => revision)
  const reset = writeTwice(world)
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 200 })
  reset()
  const snapshot = held()
  untilAllArrived(world.heal())
  return { world, snapshot, ids: [...new Set(held().map((one) => one.item))].filter(isItemId) }
}

test('a second reset to the snapshot, which has no marks, saves no change twice', () => {
  const { ids, snapshot, world } = savedAgain()
  for (const id of ids) world.wait('b', 'edit', { source: 'cli', id, patch: { title: 'edited' } })
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 200 })
  const { length } = world.node('b').disk.rows
  const disk = new MemoryDisk()
  disk.openKnowledge((run) => run()).store.commit(snapshot, () => {})
  world.crash('a').node('a').disk = disk
  untilAllArrived(world.restart('a').run(200))
  assert.equal(world.status('b').sync.conflicts, 0)
  assert.equal(world.node('b').disk.rows.length, length)
})

test('the proofs of an earlier release, which stored no marks, bring back no deleted item', () => {
  const { world } = savedAgain()
  const opened = (name: string) => world.node(name).disk.openKnowledge((run) => run())
  const proofs = ['b', 'c'].flatMap((name) => opened(name).state.sideTable.filter(({ kind }) => kind === 'proof'))
  const lost = new Set(proofs.map(({ body }) => (JSON.parse(body) as [Revision, Revision])[1].item))
  assert.ok(lost.size > 0)
  for (const id of [...lost].filter(isItemId)) remove(world, 'a', id)
  keepBriefly(world)
  world.runUntil((now) => !now.node('a').disk.rows.some(({ revision }) => lost.has(revision.item)), {
    ticksMax: 1_200,
  })
  world.run(10).crash('a').crash('b')
  const marks = opened('a').state.sideTable.filter(({ key }) => key.startsWith('lost '))
  opened('a').store.writeSideTable([], marks, () => {})
  opened('b').store.writeSideTable(proofs, [], () => {})
  world.restart('a').restart('b').run(100)
  assert.equal(world.status('a').items, 17 - lost.size)
})
