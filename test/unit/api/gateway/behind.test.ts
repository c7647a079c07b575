import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lagText } from '../../../../src/cli/lag.ts'
import { NO_FAULTS } from '../../../../src/swarm/simulation/index.ts'
import { type RealBench, realGateway } from '../../../support/real-gateway.ts'
import { longTest } from '../../../support/effort.ts'

const FIX = { error: 'Error: the mail relay is unreachable', action: 'Old advice' }
const NOTES = 150

const importLine = (bench: RealBench, line: object) =>
  bench.send('POST', '/v1/knowledge', line, { 'content-type': 'application/x-ndjson' })

/** Node `a` returns after `b` has written notes and corrected a fix. `line` is the export of its first version. */
function returning() {
  const bench = realGateway({ nodes: 2 })
  const { world } = bench
  world.stop('a').run(50)
  const { id } = world.share('b', FIX)
  const line = world.wait('b', 'get', id)
  for (let n = 0; n < NOTES; n++) world.share('b', { text: `note ${n}` })
  world.wait('b', 'edit', { id, source: 'cli', patch: { solution: { action: 'New advice' } } })
  world.restart('a')
  return { bench, id, line, world }
}

longTest('an export right after a start waits for the changes of other nodes', async () => {
  const { bench } = returning()
  assert.equal((await bench.send('GET', '/v1/knowledge')).body.trimEnd().split('\n').length, NOTES + 1)
})

test('an import right after a start does not replace a newer version that has yet to arrive', async () => {
  const { bench, id, line, world } = returning()
  assert.equal((await importLine(bench, line)).json<{ kept: number }>().kept, 1)
  assert.equal(world.run(50).wait('b', 'versions', id).versions.length, 2)
})

test('a node that stays far behind refuses export, import and `learn`, and says so in lists and errors', async () => {
  const bench = realGateway()
  bench.world.node('a').engine?.expectRestored(500)
  const refused = [
    await bench.send('GET', '/v1/knowledge'),
    await importLine(bench, FIX),
    await bench.send('POST', '/v1/items', { ...FIX, source: 'import' }),
  ]
  for (const reply of refused)
    assert.deepEqual([reply.statusCode, reply.json<{ code: string }>().code], [503, 'SWARM_BEHIND'])
  assert.equal((await bench.send('POST', '/v1/items', FIX)).statusCode, 201)
  assert.equal((await bench.send('GET', '/v1/items')).json<{ behind: number }>().behind, 500)
  assert.match((await bench.send('GET', '/v1/items/k_aaaaaaaaaaaaaaaa')).body, /still lacks 500 changes/)
  assert.match(lagText((await bench.send('GET', '/v1/status')).json()) ?? '', /still lacks 500 changes/)

  bench.world.node('a').engine?.expectRestored(3)
  assert.equal((await bench.send('GET', '/v1/knowledge')).statusCode, 200, 'a few changes stop nothing')
})

test('commands warn on a node that is cut off, and not on one that is alone in its swarm', async () => {
  const warning = async (bench: RealBench) => lagText((await bench.send('GET', '/v1/status')).json())
  assert.equal(await warning(realGateway()), undefined)
  const bench = realGateway({ nodes: 2 })
  assert.equal(await warning(bench), undefined)
  bench.world.cut(['a']).run(300)
  assert.match((await warning(bench)) ?? '', /no other node is connected/)
})

test('an export right after a sleep waits until the other nodes are connected again', () => {
  const { world } = realGateway({ nodes: 2 })
  world.cut(['a']).pause('a', 30_000, true).run(200)
  world.share('b', FIX)
  world.run(101)
  let listed = ''
  world.ask('a', { kind: 'list', input: { limit: 1, complete: true } }, (page) => (listed = JSON.stringify(page)))
  world.run(10).heal().run(80)
  assert.match(listed, /Old advice/)
})

test('a fix that is shared while the index is built again is marked as a possible duplicate', () => {
  const { world } = realGateway({ faults: { ...NO_FAULTS, indexMsMax: 1_500 } })
  for (let n = 0; n < NOTES; n++)
    world.ask('a', { kind: 'share', input: { source: 'cli', text: `note ${n}` } }, () => {})
  world.run(20).stop('a').restart('a').run(1)
  assert.match(world.share('a', FIX).note ?? '', /may be a duplicate/)
})

test('a node that is far behind stays so for a while when its connection drops', () => {
  const { world } = returning()
  const { timeline } = world
  while (world.status('a').missing < NOTES) timeline.step(timeline.now + 1_000)
  world.node('a').engine?.accept({ kind: 'tick' })
  world.cut(['a']).run(200)
  assert.ok(world.status('a').missing >= NOTES)
  assert.throws(() => world.wait('a', 'catch-up', null), /must arrive first/)
  assert.equal(world.run(300).status('a').missing, 0)
})

test('while far behind, a fix is unconfirmed until the record of how its author was admitted has arrived', () => {
  const { world } = realGateway({ nodes: 2 })
  world.share('b', FIX)
  world.run(20).node('a').engine?.expectRestored(500)
  assert.equal(world.resolve('a', FIX.error).fixes[0]?.band, 'unconfirmed')
  world.node('a').engine?.expectRestored(0)
  assert.equal(world.run(60).resolve('a', FIX.error).fixes[0]?.band, 'known')
})

test('a forecast names the members that are offline', async () => {
  const bench = realGateway({ nodes: 3 })
  bench.world.cut(['a']).run(300)
  const reply = await bench.send('POST', '/v1/forecast', { packages: { mixer: { from: '2.1.0', to: '5.0.0' } } })
  assert.deepEqual(reply.json<{ missing: string[] }>().missing.toSorted(), ['b', 'c'])
})
