import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, type NodeId, seededRandom } from '../../src/common/index.ts'
import type { Request } from '../../src/node/engine/index.ts'
import type { TrustParts } from '../../src/knowledge/items/index.ts'
import { newRecordId } from '../../src/knowledge/index.ts'
import { drawFaults } from '../../src/swarm/simulation/faults.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'
import { collected, known, remove, swarm } from './horizon.ts'
import { restoreOwn } from './unchecked.ts'

const ERROR = 'Error: ENOSPC: no space left on device, write\n    at writeSync (/home/ana/app/src/log.js:12:3)'
const FIX = { error: ERROR, action: 'Empty the folder of the logs' }

const settle = (world: World): World => world.run(30).runUntil((now) => now.replicasEqual(), { ticksMax: 1_200 })
/** Returns the nodes whose disk has the word that marks the texts to erase. */
const holders = (world: World): readonly string[] =>
  world.names.filter((name) => world.node(name).disk.rows.some(({ revision }) => revision.body.includes('zebra')))
const pending = (world: World, name: string, id: ItemId): readonly string[] =>
  world.wait(name, 'erase', { id }).pending.map((one) => one.name ?? '')
const edit = (world: World, name: string, id: ItemId, text: string): string =>
  world.wait(name, 'edit', { id, source: 'cli', patch: { text } }).version
const report = (world: World, name: string, id: ItemId, note: string): unknown =>
  world.wait(name, 'outcome', { of: id, result: 'worked', verified: true, note })
const refusal = (world: World, name: string, request: Request): string | undefined => {
  let code: string | undefined
  world.ask(name, request, (result) => (code = result.ok ? undefined : result.error.code))
  world.run(5)
  return code
}

function sharedFix(world: World, name = 'a'): ItemId {
  const { id } = world.share(name, { ...FIX, text: 'zebra at first' })
  settle(world)
  return id
}

// Seeds 12 and 24 lose the first version vector of a peer that holds the same.
for (const seed of new Set([12, 24, ...Array.from({ length: effort(4, 60) }, (_, at) => at + 1)]))
  test(`an erasure reaches every node through lost frames, failing disks and crashes, seed ${seed}`, () => {
    const random = seededRandom(seed)
    const world = simulate({ seed, nodes: 4, faults: drawFaults(random) })
    world.runUntil((now) => now.status('a').coordination.members === 4, { ticksMax: 1_200 })
    const other = world.share('b', { title: 'Another item', text: 'It stays' }).id
    const id = sharedFix(world)
    edit(world, 'b', id, 'zebra, edited')
    report(world, 'c', id, 'zebra in a note')
    settle(world).cut(['d'])
    const backup = world.node('b').disk.rows.map(({ revision }) => revision)
    if (random.next() < 0.5) remove(world, 'b', id)
    const eraser = random.next() < 0.5 ? 'a' : 'c'
    assert.equal(world.wait(eraser, 'erase', { id }).changed, true)
    world.run(random.below(500))
    report(world, 'd', id, 'zebra, noted offline')
    edit(world, 'd', id, 'zebra, edited offline')
    assert.ok(pending(world, eraser, id).includes('d'))

    world.failStores(0.1).heal()
    for (const name of world.names) world.run(random.below(15)).crash(name).restart(name)
    world.run(50).calmDown()
    world.runUntil((now) => pending(now, eraser, id).length === 0, { ticksMax: 1_200 })
    assert.deepEqual(holders(settle(world.run(60))), [])

    const fresh = world.grow('auto')
    world.wait(fresh, 'restore', { revisions: backup, first: true, isOwn: false })
    world.runUntil((now) => now.replicasEqual() && known(now, fresh, other), { ticksMax: 1_200 })
    assert.deepEqual(holders(settle(world)), [])
    for (const name of world.names) {
      const { items, missing, sync } = world.status(name)
      assert.deepEqual([items, missing, sync.conflicts, known(world, name, id)], [1, 0, 0, false], name)
    }

    // Deletions must be kept for longer than the clocks differ.
    world.wait('a', 'write-setting', { key: 'deletes.keep', value: 90, expect: null, idempotencyKey: null })
    const hasTombstone = (name: string) => world.node(name).disk.rows.some(({ revision }) => revision.item === id)
    world.runUntil((now) => !now.names.some(hasTombstone) && now.replicasEqual(), { ticksMax: 3_000 })
  })

test('an erased version cannot be restored, also before the store has removed it', () => {
  const world = swarm(1)
  const id = sharedFix(world)
  const version = edit(world, 'a', id, 'zebra, edited')
  world.wait('a', 'erase', { id })
  assert.equal(
    refusal(world, 'a', { kind: 'restore-version', input: { id, version, source: 'cli' } }),
    'SWARM_NOT_FOUND',
  )
})

test('a private copy answers on its node only, and the id can be shared again', () => {
  const world = swarm(2)
  const id = sharedFix(world)
  report(world, 'b', id, 'zebra in a note')
  const erase = () => world.wait('a', 'erase', { id, keepPrivate: true, wait: true })
  assert.deepEqual(erase(), { id, changed: true, kept: true, pending: [], note: null })
  assert.deepEqual([erase().changed, holders(world)], [false, ['a']])
  world.runUntil((now) => now.node('b').disk.rows.every(({ revision }) => revision.item !== id), { ticksMax: 3_000 })
  world.crash('a').restart('a').run(50)
  const answers = (name: string) => world.resolve(name, ERROR).fixes.map((fix) => `${fix.id} ${fix.visibility}`)
  assert.deepEqual([answers('a'), answers('b')], [[`${id} private`], []])

  assert.equal(world.share('a', FIX).id, id)
  report(settle(world), 'b', id, 'the reduced form helps')
  settle(world).crash('c').restart('c').run(50)
  assert.deepEqual(holders(world), ['a'])
  assert.equal(world.wait('c', 'get', id).trust.evidence.worked, 1)
})

test('an item that two separated nodes erased can be shared again', () => {
  const world = swarm(3)
  const id = sharedFix(world)
  world.cut(['c'])
  for (const name of ['a', 'c']) world.wait(name, 'erase', { id })
  settle(world.heal()).share('b', FIX)
  assert.deepEqual([holders(settle(world)), known(world, 'c', id)], [[], true])
})

test('the outcomes of an item that garbage collection has removed are erased', () => {
  const world = swarm(4)
  const id = sharedFix(world)
  report(world, 'b', id, 'zebra in a note')
  remove(world, 'a', id)
  world.runUntil((now) => now.node('a').disk.rows.length === 1 && collected(now, 'b') > 0, { ticksMax: 3_000 })
  assert.deepEqual(world.wait('a', 'erase', { id, wait: true }).pending, [])
  assert.deepEqual(holders(world), [])
})

test("a private item is erased without a trace on other nodes, and a colleague's erasure covers it only if it was published", () => {
  const world = swarm(5)
  const { id } = world.share('b', { ...FIX, text: 'zebra, private', visibility: 'private' })
  assert.deepEqual(world.wait('b', 'erase', { id, wait: true }).pending, [])
  assert.deepEqual([holders(settle(world)), world.node('a').disk.rows], [[], []])

  world.share('b', { ...FIX, text: 'zebra, private', visibility: 'private' })
  settle(world).wait('b', 'widen', { id, visibility: 'swarm' })
  settle(world).wait('a', 'erase', { id, wait: true })
  assert.deepEqual(holders(settle(world)), [])

  const other = { ...FIX, action: 'Buy a disk' }
  const { id: same } = world.share('b', { ...other, text: 'zebra, private', visibility: 'private' })
  assert.equal(world.share('a', other).id, same)
  settle(world).wait('a', 'erase', { id: same, wait: true })
  assert.deepEqual(holders(settle(world)), ['b'])
})

test("a guest erases its own item with its outcomes, but no other node's", () => {
  const trust = (self: NodeId): TrustParts => ({
    facts: (node) => ({ owner: node, admitted: 0, standing: node === self ? 'local' : 'member', mayAdmit: true }),
  })
  const world = simulate({ seed: 6, nodes: 3, trust }).run(50)
  const decide = (name: string, fields: object): void =>
    restoreOwn(world, name, {
      item: newRecordId('decision', [name]),
      body: JSON.stringify({ v: 1, kind: 'decision', ...fields }),
    })
  decide('a', { decide: 'guest', about: 'c' })
  const own = sharedFix(world, 'c')
  report(world, 'a', own, 'zebra in a note')
  settle(world).wait('c', 'erase', { id: own, wait: true })
  assert.deepEqual(holders(world), [])

  const { id } = world.share('a', { title: 'Of a member', text: 'zebra' })
  assert.equal(refusal(settle(world), 'c', { kind: 'erase', input: { id } }), 'SWARM_FORBIDDEN')
  decide('c', { decide: 'erase', about: id, until: Number.MAX_SAFE_INTEGER })
  world.grow('auto')
  assert.deepEqual(holders(settle(world.run(100))), ['a', 'b', 'c', 'd'])
})
