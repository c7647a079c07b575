import assert from 'node:assert/strict'
import { HISTORY_KEPT, type ItemId } from '../../src/common/index.ts'
import { newRecordId } from '../../src/knowledge/index.ts'
import type { World } from '../../src/swarm/simulation/index.ts'
import { longTest } from '../support/effort.ts'
import { collected, item, known, remove, swarm } from './horizon.ts'
import { restoreOwn } from './unchecked.ts'

/* Garbage collection of items that have versions of several nodes, or private ones. */

/** Runs until the watermark has passed all writes and advanced again, which needs equal copies. */
function collectAll(world: World): void {
  for (let round = 0; round < 3; round++) {
    const before = collected(world, 'a')
    world.runUntil(() => world.alive.every((name) => collected(world, name) > before), { ticksMax: 1_200 })
  }
}

function editOften(world: World, name: string, id: ItemId): void {
  for (let edit = 0; edit < HISTORY_KEPT + 4; edit++)
    world.wait(name, 'edit', { source: 'cli', id, patch: { title: `title ${edit}` } })
}

const versions = (world: World, name: string, id: ItemId): number =>
  world.node(name).disk.rows.filter(({ revision }) => revision.item === id).length

longTest("an item returns to its author's version when a node that edited it many times is blocked", () => {
  const world = swarm(1, 2)
  const [id, own] = [item(world, 'a', 'the quota is exceeded'), item(world, 'b', 'the disk is full')]
  editOften(world.run(20), 'b', id)
  editOften(world, 'b', own)
  collectAll(world)
  world.wait('a', 'block', { author: 'b', on: true })
  assert.ok(known(world, 'a', id))
  assert.deepEqual([versions(world, 'a', id), versions(world, 'a', own)], [HISTORY_KEPT + 5, HISTORY_KEPT + 1])
})

longTest("a member's item outlasts many edits and a deletion by a guest", () => {
  const world = swarm(2, 2)
  const body = JSON.stringify({ v: 1, kind: 'decision', decide: 'guest', about: 'b' })
  restoreOwn(world, 'a', { item: newRecordId('decision', ['b']), body })
  const [edited, deleted] = [item(world, 'a', 'the quota is exceeded'), item(world, 'a', 'the disk is full')]
  editOften(world.run(20), 'b', edited)
  for (const id of [edited, deleted]) remove(world, 'b', id)
  collectAll(world)
  assert.deepEqual([known(world, 'a', edited), known(world, 'a', deleted)], [true, true])
})

const NOTE = { text: 'the staging database is reset on Mondays' }
const PRIVATE_NOTE = { ...NOTE, visibility: 'private' } as const

longTest("a private item with the id of another node's deleted item stays, and does not stop collection", () => {
  const world = swarm(3, 2)
  const { id } = world.share('b', PRIVATE_NOTE)
  assert.equal(world.share('a', NOTE).id, id)
  remove(world, 'a', id)
  collectAll(world)
  assert.deepEqual([known(world, 'a', id), known(world, 'b', id)], [false, true])
})

longTest('an item that is deleted and saved again as private stays, and does not stop collection', () => {
  const world = swarm(4, 2)
  const { id } = world.share('a', PRIVATE_NOTE)
  world.share('a', NOTE)
  remove(world, 'a', id)
  world.share('a', PRIVATE_NOTE)
  collectAll(world)
  assert.deepEqual([known(world, 'a', id), versions(world, 'a', id), versions(world, 'b', id)], [true, 1, 0])
})

longTest('private versions do not push public ones out of a history', () => {
  const world = swarm(5, 2)
  const { id } = world.share('a', NOTE)
  remove(world.run(20), 'b', id)
  world.run(20).share('a', PRIVATE_NOTE)
  editOften(world, 'a', id)
  collectAll(world)
  assert.deepEqual([versions(world, 'a', id), versions(world, 'b', id)], [HISTORY_KEPT + 3, 2])
})
