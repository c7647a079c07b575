import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from '../../src/swarm/simulation/index.ts'

test('every node finds similar errors and sums up the day when asked; `horizon` moves when its node is killed', () => {
  const world = simulate({ seed: 11, nodes: 3 })
  world.run(100)
  for (const [at, name] of [
    ['a', 'left-pad'],
    ['b', 'is-odd'],
  ] as const)
    world.share(at, {
      error: `npm error code E404\nnpm error 404 Not Found - GET https://registry.example/${name}`,
      action: `publish ${name}`,
    })
  world.share('a', { error: 'error TS2307: Cannot find module', action: 'npm ci' })
  world.share('c', {
    error: 'npm error code E404\nnpm error 404 Not Found - GET https://registry.example/mine',
    action: 'publish it',
    visibility: 'private',
  })
  const reportOf = (name: string) => world.wait(name, 'jobs', null)
  world.run(20)
  const first = reportOf('a').holder?.name ?? ''
  for (const name of world.alive) {
    const { digest, fold, holder } = reportOf(name)
    assert.deepEqual(
      fold?.groups.map(({ items, tool }) => [tool, items.length]),
      [['npm', 2]],
    )
    // Simulations start at midnight: the day before had no items.
    assert.deepEqual([digest?.text, holder?.name], ['2025-12-31: nothing new', first])
  }
  world.crash(first)
  const [other = ''] = world.alive
  world.share(other, {
    error: 'npm error code E404\nnpm error 404 Not Found - GET https://registry.example/is-even',
    action: 'publish is-even',
  })
  world.run(20)
  assert.equal(reportOf(other).fold?.groups[0]?.items.length, 2, 'results last a minute')
  world.run(600)
  const { fold, holder } = reportOf(other)
  assert.equal(fold?.groups[0]?.items.length, 3)
  assert.ok(world.alive.some((name) => name === holder?.name))
})
