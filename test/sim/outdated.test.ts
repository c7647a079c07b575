import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS, type ItemId } from '../../src/common/index.ts'
import { answerForAgent } from '../../src/answer/render/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { firstForHook } from '../support/local.ts'

/* Projects change, and the fix that was right last year must give way. */

const ERROR = 'Error: the schema of the ledger is behind'
const settle = (world: World): World => world.run(20).runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
const share = (world: World, node: string, action: string, run?: string, more: object = {}): ItemId => {
  const { id } = world.share(node, { error: ERROR, action, commands: run ? [{ run }] : [], ...more })
  settle(world)
  return id
}
const report = (world: World, node: string, of: ItemId, result: 'failed' | 'worked'): void => {
  world.wait(node, 'outcome', { of, result, verified: true })
  settle(world)
}
const idsOn = (world: World, node: string): readonly ItemId[] => world.resolve(node, ERROR).fixes.map(({ id }) => id)

test('a fix that has failed for two members since it last worked comes last, and is listed', () => {
  const world = simulate({ seed: 1, nodes: 4 }).run(20)
  const old = share(world, 'a', 'Migrate', 'npm run migrate')
  const next = share(world, 'b', 'Migrate with pnpm', 'pnpm db:migrate')
  const failed = (): readonly ItemId[] =>
    world.wait('a', 'list', { failed: true, limit: 20 }).items.map(({ id }) => id)
  report(world, 'd', old, 'worked')
  report(world, 'b', old, 'failed')
  assert.deepEqual([idsOn(world, 'a'), failed()], [[old, next], []], 'one failure may be chance')

  report(world, 'c', old, 'failed')
  const [, last] = world.resolve('a', ERROR).fixes
  assert.deepEqual([last?.id, last?.band, last?.doubt], [old, 'known', 'failed'])
  assert.equal(last?.evidence.text, 'worked 1 of 3 times for 3 people; failed the last 2 times')
  assert.deepEqual(failed(), [old])

  report(world, 'd', old, 'worked')
  assert.deepEqual(failed(), [])
})

test('several wordings of one command do not hide another fix, nor the failure of that command', () => {
  const world = simulate({ seed: 2, nodes: 3 }).run(20)
  const twins = ['Install it', 'Get the generator', 'Fetch it again'].map((action) =>
    share(world, 'a', action, 'npm install -g shopgen'),
  )
  const other = share(world, 'b', 'Build the tools', 'make tools')
  assert.equal(idsOn(world, 'a')[1], other)
  report(world, 'c', twins[0] as ItemId, 'failed')
  assert.equal(idsOn(world, 'a')[0], other)
})

test('a newer fix that advises against an older one comes first, until that has worked again', () => {
  const world = simulate({ seed: 3, nodes: 3 }).run(20)
  const old = share(world, 'a', 'Reset the cache', './reset-cache.sh')
  const next = share(world, 'b', 'Use the new script', './cache.sh reset', { avoid: [{ tried: './reset-cache.sh' }] })
  const [first, second] = world.resolve('a', ERROR).fixes
  assert.deepEqual([first?.id, second?.differs], [next, ['a newer fix says that this does not help']])
  report(world, 'c', old, 'worked')
  assert.deepEqual(idsOn(world, 'a'), [old, next])
})

test('a pitfall is called one, and comes before a fix whose action is the command that it names', () => {
  const world = simulate({ seed: 4, nodes: 2 }).run(20)
  const fix = share(world, 'a', 'npm install left-pad')
  const avoid = [{ tried: 'npm install left-pad' }]
  const pitfall = share(world, 'b', 'Do not use npm here', 'pnpm add left-pad', { kind: 'pitfall', avoid })
  assert.deepEqual(idsOn(world, 'a'), [pitfall, fix])
  assert.match(answerForAgent(world.resolve('a', ERROR)), /^Known pitfall[^]*\nKnown fix/)
  assert.match(firstForHook(world.resolve('a', ERROR)), /^KNOWN PITFALL/)
})

test('of two untried fixes, the one that is months newer comes first', () => {
  const actions = ['Update the snapshot', 'Keep the snapshot']
  for (const [older = '', newer = ''] of [actions, actions.toReversed()]) {
    const world = simulate({ seed: 5, nodes: 1 }).run(20)
    const { at } = world.wait('a', 'get', share(world, 'a', newer)).provenance
    share(world, 'a', older, undefined, { imported: { restore: false, at: at - 100 * DAY_MS } })
    assert.deepEqual(
      world.resolve('a', ERROR).fixes.map(({ solution }) => solution?.action),
      [newer, older],
    )
  }
})

test('advice against a longer command, or against a fix that is itself outdated, moves nothing to the front', () => {
  const world = simulate({ seed: 6, nodes: 3 }).run(20)
  const first = share(world, 'a', 'Build it', 'make')
  const second = share(world, 'b', 'Fetch it', './b.sh', { avoid: [{ tried: 'make clean' }] })
  assert.deepEqual(idsOn(world, 'a'), [first, second])
  const third = share(world, 'a', 'Copy it', './c.sh', { avoid: [{ tried: 'make' }] })
  const last = share(world, 'b', 'Link it', './d.sh', { avoid: [{ tried: './c.sh' }] })
  assert.equal(idsOn(world, 'a')[0], last)
  assert.ok(world.resolve('a', ERROR).fixes.some(({ differs, id }) => id === third && differs.length > 0))
})

test('a fix that has worked is no repeat of another with the same command', () => {
  const world = simulate({ seed: 7, nodes: 3 }).run(20)
  const proven = ['Set DB_URL', 'Raise the memory limit'].map((action) => share(world, 'a', action, 'make up'))
  for (const id of proven) report(world, 'b', id, 'worked')
  share(world, 'b', 'Build the tools', 'make tools')
  assert.deepEqual(idsOn(world, 'c').slice(0, 2).toSorted(), proven.toSorted())
})
