import assert from 'node:assert/strict'
import type { ItemId } from '../../src/common/index.ts'
import { type World, simulate } from '../../src/swarm/simulation/index.ts'
import { MemoryDisk } from '../../src/node/storage/index.ts'

/* Swarms in which deleted items are forgotten. */

/** How long deletions are kept, seconds. */
export const KEEP_S = 30

export function swarm(seed: number, nodes = 3): World {
  const world = simulate({ seed, nodes })
  world.runUntil((now) => now.alive.every((name) => now.status(name).coordination.leader !== null), { ticksMax: 600 })
  world.runUntil((now) => now.status('a').coordination.members === nodes, { ticksMax: 600 })
  world.wait('a', 'write-setting', { key: 'deletes.keep', value: KEEP_S, expect: null, idempotencyKey: null })
  return world
}

export const item = (world: World, name: string, text: string): ItemId =>
  world.share(name, { action: `${text}, and do it well`, error: `ENOSPC: ${text}` }).id

export const remove = (world: World, name: string, id: ItemId): void => {
  world.wait(name, 'delete', { id, source: 'cli' })
}

export const collected = (world: World, name: string): number => world.status(name).sync.forgottenUpTo ?? 0

export const known = (world: World, name: string, id: ItemId): boolean => {
  let found = false
  world.ask(name, { kind: 'get', input: id }, (result) => (found = result.ok))
  world.run(5)
  return found
}

export function returnAfterCollection(): void {
  const world = swarm(3)
  const lost = item(world, 'a', 'the quota is exceeded')
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 100 })
  world.cut(['c'])
  const own = item(world, 'c', 'written while it was away')
  remove(world, 'a', lost)
  world.run(50)
  world.wait('a', 'remove-node', { node: 'c' })
  world.runUntil((now) => collected(now, 'a') > 0 && collected(now, 'b') > 0, { ticksMax: 3_000 })
  assert.ok(known(world, 'c', lost), 'the absent node has not received the deletion')
  world.heal()
  world.runUntil(
    (now) => now.replicasEqual() && now.alive.every((name) => known(now, name, own) && !known(now, name, lost)),
    { ticksMax: 1_200 },
  )
}

export function resetAfterCollection(): void {
  const world = swarm(3)
  const lost = item(world, 'c', 'the quota is exceeded')
  const snapshot = new MemoryDisk()
  const revisions = world.node('c').disk.rows.map(({ revision }) => revision)
  snapshot.openKnowledge((run) => run()).store.commit(revisions, () => {})
  remove(world, 'c', lost)
  world.runUntil((now) => now.alive.every((name) => now.node(name).disk.rows.length === 0), { ticksMax: 3_000 })
  world.crash('c').node('c').disk = snapshot
  world.restart('c').runUntil((now) => now.replicasEqual() && !known(now, 'c', lost), { ticksMax: 300 })
}

/** Scenarios for faults that random runs rarely notice. */
export const scenarios = {
  'return-after-collection': returnAfterCollection,
  'reset-after-collection': resetAfterCollection,
} as const
