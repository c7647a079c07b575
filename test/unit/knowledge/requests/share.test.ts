import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from '../../../../src/swarm/simulation/index.ts'

test('a fix for an error that says too little is kept with a warning', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const share = (error: string) => world.run(20).wait('a', 'share', { source: 'cli', error, action: `Fix ${error}` })
  for (const error of ['permission denied', 'it does not work', "error: failed to push some refs to 'origin'"]) {
    const { id, note } = share(error)
    assert.match(note ?? '', new RegExp(`^many errors have these words.*knowledge edit ${id} --error-file`), error)
  }
  assert.match(
    share('    at run (/srv/shop/a.js:3:1)\n    at main (/srv/shop/a.js:9:1)').note ?? '',
    /^this output does not show the error/,
  )
  for (const error of ['TypeError: fetchUser is not a function', 'uploading the ledger\npermission denied'])
    assert.equal(share(error).note, undefined, error)
})

test('sharing in a project does not change an item that was moved to another', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const [shop, blog] = ['https://example.com/shop.git', 'https://example.com/blog.git']
  const share = (step: string) =>
    world.run(20).wait('a', 'share', {
      source: 'cli',
      kind: 'guide',
      title: 'Cut a hotfix',
      guide: { steps: [{ do: step }] },
      visibility: 'project',
      project: shop,
    })
  const stepIn = (project: string) =>
    world.run(20).wait('a', 'guide', { goal: 'cut a hotfix', project }).guide?.steps[0]?.do
  const { id } = share('hugo deploy')
  world.wait('a', 'widen', { id, visibility: 'project', project: blog })
  const second = share('make deploy')
  assert.notEqual(second.id, id)
  assert.equal(share('make release').id, second.id)
  assert.deepEqual([stepIn(shop), stepIn(blog)], ['make release', 'hugo deploy'])
})

test("a guide that displaces another author's text says so", () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(200)
  const share = (node: string, step: string) =>
    world
      .run(50)
      .wait(node, 'share', { source: 'cli', kind: 'guide', title: 'Deploy', guide: { steps: [{ do: step }] } })
  assert.equal(share('a', 'rsync').note, undefined)
  assert.match(share('b', 'helm upgrade').note ?? '', /another author has a text.*knowledge conflicts k_/)
})

const LEASE = 'Error: toucan license server rejects the seat lease'

test("no edit or publishing offers a blocked author's item again", () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(200)
  const scope = { visibility: 'project', project: 'https://example.com/shop.git' } as const
  const { id } = world.wait('b', 'share', { source: 'cli', error: LEASE, action: 'Install the helper', ...scope })
  world.run(50).wait('a', 'block', { author: 'b', on: true })
  assert.throws(
    () => world.wait('a', 'edit', { id, source: 'cli', patch: { tags: ['bad'] } }),
    /author of this item is blocked/,
  )
  assert.throws(() => world.wait('a', 'widen', { id, visibility: 'swarm' }), /author of this item is blocked/)
  assert.equal(world.wait('a', 'get', id).trust.state, 'blocked')
})

test('sharing an item again as private says that others still see it', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const share = (visibility: 'private' | 'swarm') =>
    world.wait('a', 'share', { source: 'cli', text: 'The safe is behind the map.', visibility })
  const { id } = share('swarm')
  assert.equal(share('swarm').note, undefined)
  assert.match(share('private').note ?? '', new RegExp(`^others still see .*knowledge delete ${id}$`))
  world.wait('a', 'delete', { id, source: 'cli' })
  assert.equal(share('private').visibility, 'private')
})

test('a narrower copy that gets an id of its own names the shared item, until that is deleted', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const project = 'git@example.com:acme/shop.git'
  const fix = { error: 'Error: the lease of the vault has expired for billing', action: 'Renew the lease.' }
  const answer = { qa: { question: 'Where is the safe?', response: 'Behind the map.' } }
  for (const [content, visibility] of [
    [fix, 'project'],
    [answer, 'private'],
  ] as const) {
    const share = (who: 'private' | 'project' | 'swarm') =>
      world.wait('a', 'share', { source: 'cli', ...content, project, visibility: who })
    const { id } = share('swarm')
    const copy = share(visibility)
    assert.notEqual(copy.id, id)
    assert.match(copy.note ?? '', new RegExp(`^others still see .*knowledge delete ${id}$`))
    for (const one of [id, copy.id]) world.wait('a', 'delete', { id: one, source: 'cli' })
    assert.equal(share(visibility).note, undefined)
  }
})

test("a private fix with the id of a colleague's neither leads to an edit of that one, nor deletes it", () => {
  const world = simulate({ seed: 1, nodes: 2 }).run(200)
  const share = (node: string, action: string, visibility: 'private' | 'swarm') =>
    world
      .run(50)
      .wait(node, 'share', { source: 'cli', error: LEASE, action, commands: [{ run: `renew ${node}` }], visibility })
  share('b', 'Renew it', 'swarm')
  assert.match(share('a', 'Renew it', 'private').note ?? '', /more people see the known fix/)

  const { id } = share('a', 'Sign in again', 'private')
  share('b', 'Sign in again', 'swarm')
  assert.throws(
    () => world.run(50).wait('a', 'delete', { id, source: 'cli' }),
    /this would change the shared version/,
  )
})

test('an outcome counts although its output lacks the error', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const { id } = world.wait('a', 'share', {
    source: 'cli',
    error: 'TypeError: total is not a function',
    action: 'Export it',
  })
  const error = 'error: could not compile `shop` (bin "shop") due to 1 previous error'
  assert.equal(
    world.run(20).wait('a', 'outcome', { of: id, result: 'worked', verified: false, error }).result,
    'worked',
  )
})
