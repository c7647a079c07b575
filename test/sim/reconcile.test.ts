import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeId } from '../../src/common/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { MemoryDisk } from '../../src/node/storage/index.ts'
import { longTest } from '../support/effort.ts'

const error = (n: number): string => `Error: part${n} of machine${n} broke`

function grown(seed: number, items: number): World {
  const world = simulate({ seed, nodes: 3 })
  world.run(30)
  for (let n = 0; n < items; n++) world.share('a', { error: error(n), action: `fix${n}` })
  world.runUntil((now) => now.replicasEqual() && now.status('c').items === items, { ticksMax: 200 })
  return world
}

/** Removes some revisions whose numbers stay known: an exchange of numbers would never show it. */
function lose(disk: MemoryDisk, each: number): void {
  const lost = disk.rows.filter((_, at) => at % each === 0).map(({ revision }) => revision)
  const numbers = lost.map(({ origin, seq }) => [origin, [[seq, seq]]] as const)
  disk.openKnowledge((run) => run()).store.drop(numbers, Number.MAX_SAFE_INTEGER, null, () => {})
}

longTest('a missing revision with a known number is found by its content', () => {
  const world = grown(1, 40)
  world.crash('c')
  lose(world.node('c').disk, 5)
  world.restart('c')
  world.run(10)
  const { digest, items, missing } = world.status('c')
  assert.ok(items < 40 && missing === 0 && digest !== world.status('a').digest)
  world.runUntil((now) => now.replicasEqual() && now.status('c').items === 40, { ticksMax: 300 })
})

longTest('a node fetches many revisions that a peer wrongly reported as collected', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(30).crash('b')
  for (let n = 0; n < 4_200; n++) world.share('a', { error: error(n), action: `fix${n}` })
  const numbers = world.node('a').disk.rows.map(({ revision: { origin, seq } }) => [origin, [[seq, seq]]] as const)
  world
    .node('b')
    .disk.openKnowledge((run) => run())
    .store.markGone(numbers, () => {})
  assert.equal(world.restart('b').run(10).status('b').items, 0)
  world.runUntil((now) => now.replicasEqual() && now.status('b').items === 4_200, { ticksMax: 600 })
})

/** Gives two nodes different revisions with one number, and returns their status once they agree. */
function afterEquivocation(seed: number) {
  const world = simulate({ seed, nodes: 2 })
  world.run(30)
  // The machine of a is copied with its files, and both write.
  world.cut(['a'])
  world.share('a', { error: error(1), action: 'one' })
  world.crash('a')
  const first = world.node('a').disk
  world.node('a').disk = new MemoryDisk()
  world.restart('a').run(10)
  world.share('a', { error: error(2), action: 'two' })
  const second = world.node('a').disk.rows.map(({ revision }) => revision)
  assert.equal(first.rows[0]?.revision.origin, second[0]?.origin)
  world.crash('b')
  world.node('b').disk = first
  world.restart('b').run(10).heal()
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
  return world.names.map((name) => world.status(name))
}

test('of two revisions with one number no item is lost, and the proof is kept', () => {
  for (let seed = 1; seed <= 6; seed++) {
    const all = afterEquivocation(seed)
    assert.ok(all.every(({ items }) => items === 2))
    // The order of the messages decides which node sees both revisions.
    const proofs = all.flatMap(({ sync }) => sync.contradictions)
    assert.ok(
      proofs.some(({ by, seq }) => by === 'a' && seq === 1),
      `seed ${seed}`,
    )
  }
})

longTest('sixteen nodes with equal copies do not compare them, although two of them rarely meet', () => {
  const asked: string[] = []
  const tap = (from: NodeId, frame: Uint8Array): void => {
    if (new TextDecoder().decode(frame).includes('"kind":"sketch-ask"')) asked.push(from)
  }
  const world = simulate({ seed: 1, nodes: 16, tap })
  for (let n = 0; n < 6; n++) {
    world.run(15)
    world.share(world.names[n % 16] ?? '', { error: error(n), action: `fix${n}` })
  }
  world.run(100)
  assert.ok(world.replicasEqual())
  assert.deepEqual(asked, [])
})

test('a machine that is reset to a snapshot and writes offline loses no item from before or after', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(10)
  const share = (n: number) => world.share('a', { error: error(n), action: `fix${n}` }).id
  const first = share(0)
  const snapshot = new MemoryDisk()
  const revisions = world.node('a').disk.rows.map(({ revision }) => revision)
  snapshot.openKnowledge((run) => run()).store.commit(revisions, () => {})
  const edit = (name: string, title: string) =>
    world.wait(name, 'edit', { source: 'cli', id: first, patch: { title } })
  edit('a', 'before')
  for (let n = 1; n < 5; n++) share(n)
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 200 })

  world.cut(['a']).crash('a').node('a').disk = snapshot
  world.restart('a').run(1)
  edit('a', 'after')
  for (let n = 5; n < 9; n++) share(n)
  edit('b', 'latest')
  world.heal().runUntil((now) => now.replicasEqual() && now.status('b').items === 9, { ticksMax: 600 })
  assert.equal(world.wait('a', 'get', first).title, 'latest')
})
