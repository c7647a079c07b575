import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, itemId } from '../../src/common/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { restoreOwn } from './unchecked.ts'

const guide = (...steps: readonly string[]): { title: string; guide: { steps: { do: string }[] } } => ({
  title: 'Add a port',
  guide: { steps: steps.map((text) => ({ do: text })) },
})
const stepsOf = (world: World, name: string, id: ItemId): readonly string[] => {
  const item = world.wait(name, 'get', id)
  return !item.newer && item.kind === 'guide' ? (item.guide?.steps ?? []).map((step) => step.do) : []
}

test('a guide that its owner shares again is updated on every node', () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(20)
  const first = world.share('a', guide('one'))
  const second = world.share('a', guide('one', 'two'))
  assert.deepEqual([first.duplicate, first.updated ?? false], [false, false])
  assert.deepEqual([second.id, second.duplicate, second.updated], [first.id, false, true])
  assert.equal(world.share('a', guide('one', 'two')).duplicate, true)
  world.run(5)
  assert.deepEqual(stepsOf(world, 'b', first.id), ['one', 'two'])
})

test('guides of the same name by two authors stand beside each other', () => {
  const world = simulate({ seed: 2, nodes: 2 }).run(20).cut(['a'])
  const here = world.share('a', guide('here'))
  const there = world.share('b', guide('there'))
  assert.equal(here.id, there.id)
  world.heal().run(30)
  for (const name of ['a', 'b']) {
    assert.deepEqual(stepsOf(world, name, here.id), ['there'], 'the newest is present on both')
    assert.equal(world.wait(name, 'get', here.id).copies, 1)
  }
  const again = world.share('b', guide('there', 'more'))
  assert.equal(again.updated, true)
})

test('the owner of an answer can replace it', () => {
  const world = simulate({ seed: 3, nodes: 1 }).run(20)
  const qa = (response: string): object => ({ qa: { question: 'Which port?', response } })
  const first = world.share('a', qa('7700'))
  assert.equal(world.share('a', { qa: { question: 'which  port', response: '7701' } }).updated, true)
  assert.equal(world.wait('a', 'get', first.id).kind, 'qa')
})

test('a public item gets no private version', () => {
  const world = simulate({ seed: 4, nodes: 1 }).run(20)
  const kept = world.share('a', { ...guide('secret plan'), visibility: 'private' })
  assert.notEqual(world.share('a', guide('open')).id, kept.id, 'private items have a separate namespace')
  world.wait('a', 'widen', { id: kept.id, visibility: 'swarm' })
  assert.throws(
    () => world.share('a', { ...guide('second plan'), visibility: 'private' }),
    /with this name exists, and is visible to the whole swarm/,
  )
})

test('an item of a newer program is listed as such on every node, passed on, and never an answer', () => {
  const world = simulate({ seed: 5, nodes: 2 }).run(20)
  const body = JSON.stringify({ v: 2, kind: 'recipe', title: 'ENOSPC soup', provenance: { node: 'later' } })
  const item = itemId('k_aaaaaaaaaaaaaaaa')
  restoreOwn(world, 'a', { item, body })
  world.runUntil((now) => now.replicasEqual(), { ticksMax: 600 }).run(10)
  for (const name of ['a', 'b']) {
    const [seen] = world.wait(name, 'list', { limit: 10 }).items
    assert.deepEqual([seen?.id, seen?.newer, seen?.kind, seen?.title], [item, true, 'recipe', 'ENOSPC soup'])
    assert.equal(world.wait(name, 'get', item).newer, true)
    assert.deepEqual(world.resolve(name, 'ENOSPC soup').fixes, [])
  }
})
