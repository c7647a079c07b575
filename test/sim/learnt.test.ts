import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, unwrap } from '../../src/common/index.ts'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { longTest } from '../support/effort.ts'

const failed = (what: string, file: string): string =>
  `Error: ${what}, write\n    at writeSync (/home/ana/app/src/${file}:12:3)`
const [SPACE, QUOTA] = ['ENOSPC: no space left on device', 'EDQUOT: disk quota exceeded']

const share = (world: World, name: string, action: string): ItemId =>
  world.wait(name, 'share', { source: 'cli', error: failed(SPACE, 'a.js'), action }).id
const settle = (world: World): World => world.run(20).runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
/** Returns the items that are shown for more than some common words. */
const shown = (world: World, name: string, text: string): string[] =>
  world.resolve(name, text).fixes.flatMap(({ id, match }) => (match === 'lexical' ? [] : `${match} ${id}`))

test('an error against which an item helped is recognised on every node, also after a restart', () => {
  const world = simulate({ seed: 5, nodes: 3 })
  world.run(20)
  const item = share(world, 'a', 'rotate the logs')
  settle(world)
  assert.deepEqual(shown(world, 'b', failed(QUOTA, 'b.js')), [])
  world.wait('b', 'outcome', { of: item, result: 'worked', verified: true, error: failed(QUOTA, 'secret-name.js') })
  settle(world)
  for (const name of world.names) assert.deepEqual(shown(world, name, failed(QUOTA, 'c.js')), [`near ${item}`], name)
  const bodies = world.node('c').disk.rows.map(({ revision }) => revision.body)
  assert.ok(!bodies.some((body) => body.includes('secret-name')), 'the text of the caller stays on its node')

  world.crash('c')
  world.restart('c')
  settle(world)
  assert.deepEqual(shown(world, 'c', failed(QUOTA, 'd.js')), [`near ${item}`])

  world.wait('b', 'outcome', { of: item, result: 'inapplicable', verified: false, error: failed(QUOTA, 'b.js') })
  settle(world)
  for (const name of world.names) assert.deepEqual(shown(world, name, failed(QUOTA, 'c.js')), [], name)
})

test('errors learnt from a withdrawn author are unknown until the withdrawal is taken back', () => {
  const world = simulate({ seed: 8, nodes: 3 })
  world.run(20)
  const item = share(world, 'a', 'rotate the logs')
  settle(world)
  world.wait('b', 'outcome', { of: item, result: 'worked', verified: true, error: failed(QUOTA, 'b.js') })
  settle(world)
  const { id } = world.wait('a', 'purge', { author: 'b', dryRun: false })
  settle(world)
  assert.deepEqual(shown(world, 'a', failed(QUOTA, 'c.js')), [])
  assert.deepEqual(shown(world, 'a', failed(SPACE, 'c.js')).length, 1)
  assert.ok(id)
  world.wait('a', 'undo-purge', id)
  settle(world)
  assert.deepEqual(shown(world, 'a', failed(QUOTA, 'c.js')), [`near ${item}`])
})

test('an outcome with a receipt reports the error of the question', () => {
  const world = simulate({ seed: 6, nodes: 2 })
  world.run(20)
  const item = share(world, 'a', 'rotate the logs')
  settle(world)
  const answer = world.resolve('b', `${failed(SPACE, 'b.js')}\n`)
  assert.ok(answer.receipt)
  world.wait('b', 'outcome', { of: answer.receipt, result: 'worked', verified: true })
  settle(world)
  const outcomes = world.node('a').disk.rows.filter(({ revision }) => revision.item.startsWith('o_'))
  const [said] = outcomes.map(
    ({ revision }) => JSON.parse(revision.body) as { met?: { template: string }; item: string },
  )
  assert.equal(said?.item, item)
  assert.match(said?.met?.template ?? '', /no space left on device/)
})

test('an error that does not fit a record is left out, and the outcome counts', () => {
  const world = simulate({ seed: 9, nodes: 1 })
  world.run(20)
  const item = share(world, 'a', 'rotate the logs')
  const type = `${'Very'.repeat(60)}LongError`
  const error = `${type}: no\n    at f (/srv/a.js:1:1)\n    at g (/srv/a.js:2:1)`
  const { trust } = world.wait('a', 'outcome', { of: item, result: 'worked', verified: true, error })
  assert.equal(trust.evidence.worked, 1)
})

test('a text without an error of a tool is refused', () => {
  const world = simulate({ seed: 7, nodes: 1 })
  world.run(20)
  const item = share(world, 'a', 'rotate the logs')
  assert.throws(
    () => world.wait('a', 'outcome', { of: item, result: 'worked', verified: false, error: 'it is fine' }),
    /no error found/,
  )
})

longTest('the error of a folded item has a known fix at every moment, on every node', () => {
  const error = failed(QUOTA, 'b.js')
  for (const seed of [1, 2, 3]) {
    const world = simulate({ seed, nodes: 2 }).run(20)
    const kept = share(world, 'a', 'rotate the logs')
    const { id } = world.share('b', { error, action: 'remove old logs' })
    settle(world)
    const verdicts: string[] = []
    const keepAsking = (name: string): void =>
      // Each text differs, so that no answer comes from the cache.
      world.ask(name, { kind: 'resolve', input: { text: error + ' '.repeat(verdicts.length) } }, (result) => {
        verdicts.push((unwrap(result) as Answer).verdict)
        keepAsking(name)
      })
    world.names.forEach(keepAsking)
    world.wait('a', 'outcome', { of: kept, result: 'worked', verified: false, error, folded: id })
    world.wait('a', 'delete', { source: 'cli', id })
    world.run(1)
    assert.deepEqual(new Set(verdicts), new Set(['known']), `seed ${seed}`)
  }
})

for (const isAway of [false, true])
  test(`of two items that separated nodes fold into each other one stays${isAway ? ', also if the first node is away' : ''}`, () => {
    const world = simulate({ seed: 4, nodes: 3 }).run(20)
    const [space, quota] = [failed(SPACE, 'a.js'), failed(QUOTA, 'b.js')]
    const first = share(world, 'a', 'rotate the logs')
    const second = world.share('b', { error: quota, action: 'remove old logs' }).id
    const fold = (name: string, id: ItemId, into: ItemId, error: string): void => {
      world.wait(name, 'outcome', { of: into, result: 'worked', verified: false, error, folded: id })
      world.wait(name, 'delete', { source: 'cli', id })
      world.run(20)
    }
    settle(world).cut(['b'])
    fold('a', first, second, space)
    fold('b', second, first, quota)
    if (isAway) world.crash('a')
    world.heal().run(200)
    assert.deepEqual(shown(world, 'c', quota), [`near ${first}`])
    if (isAway) world.restart('a')
    settle(world.run(200))
    for (const name of world.names) {
      assert.deepEqual(shown(world, name, space), [`exact ${first}`], name)
      assert.deepEqual(shown(world, name, quota), [`near ${first}`], name)
    }
    const changes = world.wait('c', 'versions', first).versions.map(({ change }) => change)
    assert.deepEqual(changes, ['restored', 'deleted', 'created'])

    world.wait('a', 'delete', { source: 'cli', id: first })
    settle(world.run(200))
    assert.equal(world.status('c').items, 0, 'a deletion by a user stays')
  })

for (const isCycle of [false, true])
  test(`no error loses its fix when separated nodes fold three items in a ${isCycle ? 'cycle' : 'chain'}`, () => {
    const world = simulate({ seed: 4, nodes: 3 }).run(20)
    const errors = [SPACE, QUOTA, 'EROFS: read-only file system'].map((what) => failed(what, 'a.js'))
    const ids = errors.map((error, at) => world.share('a', { error, action: `action ${at}` }).id)
    settle(world)
    for (const [at, name] of world.names.slice(0, isCycle ? 3 : 2).entries()) {
      const [id, into] = [ids[at], ids[(at + 1) % 3]] as [ItemId, ItemId]
      world.unplug(name)
      world.wait(name, 'outcome', { of: into, result: 'worked', verified: false, error: errors[at], folded: id })
      world.wait(name, 'delete', { source: 'cli', id })
      world.run(20)
    }
    settle(world.calmDown().run(300))
    const kept = ids[isCycle ? 0 : 2] as ItemId
    const fixesOn = (name: string) => errors.map((error) => world.resolve(name, error).fixes.map(({ id }) => id))
    for (const name of world.names) assert.deepEqual(fixesOn(name), [[kept], [kept], [kept]], name)

    world.wait('c', 'outcome', { of: kept, result: 'inapplicable', verified: false, error: errors[isCycle ? 1 : 0] })
    const { digest } = settle(world).status('c')
    for (const name of world.names) world.crash(name).restart(name)
    assert.equal(settle(world.run(200)).status('c').digest, digest, 'the errors are passed on once')
  })

test('the status counts no conflict with a withdrawn author', () => {
  const world = simulate({ seed: 8, nodes: 2 }).run(20)
  const id = share(world, 'a', 'rotate the logs')
  settle(world).cut(['b'])
  for (const name of ['b', 'a']) world.run(1).wait(name, 'edit', { source: 'cli', id, patch: { title: name } })
  const conflicts = (): number => settle(world).status('a').sync.conflicts
  world.heal()
  world.runUntil((now) => now.status('a').sync.conflicts === 1, { ticksMax: 600 })
  const purge = world.wait('a', 'purge', { author: 'b', dryRun: false })
  assert.equal(conflicts(), 0)
  world.crash('a').restart('a')
  assert.equal(conflicts(), 0)
  world.wait('a', 'undo-purge', purge.id!)
  assert.equal(conflicts(), 1)
})
