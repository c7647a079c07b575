import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../src/common/index.ts'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { NO_FAULTS, simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'

const SEEDS = effort(2, 20)
const ERROR = 'Error: ENOSPC: no space left on device, write'
const rough = { ...NO_FAULTS, frameLoss: 0.05, gossipLoss: 0.3, frameTwice: 0.05, delayMsMax: 80 }
const HERE = 'git@github.com:acme/shop.git'
const THERE = 'https://github.com/acme/blog'

/** All frames of all nodes as text: messages are JSON. */
function overheard(): { readonly tap: (from: string, frame: Uint8Array) => void; readonly text: () => string } {
  const frames: Buffer[] = []
  return {
    tap: (_from, frame) => void frames.push(Buffer.from(frame)),
    text: () => Buffer.concat(frames).toString('utf8'),
  }
}

/** Faults of every kind, so that every way of catching up is used. */
function trouble(world: World, seed: number): void {
  const random = seededRandom(seed)
  for (let step = 0; step < 6; step++) {
    const name = world.alive[random.below(world.alive.length)] ?? 'a'
    const what = random.below(4)
    if (what === 0 && world.alive.length > 2) world.crash(name)
    else if (what === 1) world.cut([name])
    else if (what === 2) world.heal()
    else for (const down of world.names) if (!world.alive.includes(down)) world.restart(down)
    world.run(20)
  }
  world.heal()
  for (const down of world.names) if (!world.alive.includes(down)) world.restart(down)
}

function actions(world: World, name: string): readonly string[] {
  let answer: Answer | undefined
  world.ask(name, { kind: 'resolve', input: { text: ERROR, limit: 10 } }, (result) => {
    answer = result.ok ? (result.value as Answer) : undefined
  })
  world.runUntil(() => answer !== undefined, { ticksMax: 100 })
  return (answer?.fixes ?? []).map(({ solution }) => solution?.action ?? '')
}

test('no byte of a private item or its outcomes leaves its node, which still finds it', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { tap, text } = overheard()
    const world = simulate({ seed, nodes: 3, tap, faults: rough })
    world.run(20)
    const kept = ['a', 'b', 'c'].map((name) => {
      world.share(name, { error: ERROR, action: `open words of ${name} ${seed}` })
      return world.share(name, { error: ERROR, action: `quiet words of ${name} ${seed}`, visibility: 'private' })
    })
    world.wait('a', 'outcome', { of: kept[0]?.id ?? '', result: 'worked', verified: false, note: 'quiet words' })
    trouble(world, seed)
    world.runUntil(() => world.replicasEqual(), { ticksMax: 600 }).run(30)
    const sent = text()
    assert.ok(sent.includes('open words of a'), `seed ${seed}: the captured traffic lacks the public item`)
    assert.ok(!sent.includes('quiet words'), `seed ${seed}: private words were sent`)
    assert.ok(!sent.includes('private-'), `seed ${seed}: a private origin was named`)
    for (const { id } of kept) assert.ok(!sent.includes(id), `seed ${seed}: ${id} was named`)
    const known = actions(world, 'a')
    assert.ok(known.includes(`quiet words of a ${seed}`), `seed ${seed}: ${known.join(', ')}`)
    assert.ok(!known.some((action) => /quiet words of [bc]/.test(action)))
  }
})

test('a published item reaches all nodes, and was sent only then', () => {
  const { tap, text } = overheard()
  const world = simulate({ seed: 3, nodes: 3, tap })
  world.run(20)
  const { id, visibility } = world.share('a', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  assert.equal(visibility, 'private')
  world.run(50)
  assert.deepEqual(world.resolve('b', ERROR).fixes, [])
  assert.ok(!text().includes('rotate the logs'))
  assert.deepEqual(world.wait('a', 'widen', { id, visibility: 'swarm' }), {
    id,
    duplicate: false,
    visibility: 'swarm',
    redacted: [],
  })
  world.run(20)
  assert.equal(world.resolve('b', ERROR).fixes[0]?.solution?.action, 'rotate the logs')
  assert.equal(world.wait('a', 'widen', { id, visibility: 'swarm' }).duplicate, true)
})

test('sharing a private item publishes it, and a public one stays public', () => {
  const world = simulate({ seed: 4, nodes: 2 })
  world.run(20).share('a', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  assert.equal(world.share('a', { error: ERROR, action: 'rotate the logs' }).duplicate, false)
  world.run(20)
  assert.equal(world.resolve('b', ERROR).fixes.length, 1)
  const again = world.share('a', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  assert.deepEqual([again.duplicate, again.visibility], [true, 'swarm'])
})

test('a private item survives a crash and stays private', () => {
  const { tap, text } = overheard()
  const world = simulate({ seed: 5, nodes: 2, tap })
  world.run(20).share('a', { error: ERROR, action: 'first words', visibility: 'private' })
  world.crash('a').run(20).restart('a').run(50)
  world.share('a', { error: ERROR, action: 'second words', visibility: 'private' })
  world.run(50)
  assert.equal(world.resolve('a', ERROR).fixes.length, 2)
  assert.equal(world.status('a').items, 2)
  assert.ok(!/first words|second words|private-/.test(text()))
})

test('an item of a project is offered to clones of that project on every node, and only to them', () => {
  const world = simulate({ seed: 6, nodes: 2 })
  world.run(20).share('a', { error: ERROR, action: 'only here', visibility: 'project', project: HERE })
  world.share('a', { error: ERROR, action: 'everywhere' })
  world.run(20)
  const offered = (project?: string): readonly (string | undefined)[] =>
    world
      .resolve('b', ERROR, project)
      .fixes.map(({ solution }) => solution?.action ?? '')
      .sort()
  assert.deepEqual(offered(HERE), ['everywhere', 'only here'])
  assert.deepEqual(offered('https://github.com/Acme/Shop.git'), ['everywhere', 'only here'])
  assert.deepEqual(offered(THERE), ['everywhere'])
  assert.deepEqual(offered(), ['everywhere'])
})

test('fixes of other projects take no place in an answer', () => {
  const world = simulate({ seed: 8, nodes: 1 })
  world.share('a', { error: ERROR, action: 'ours', visibility: 'project', project: HERE })
  for (let at = 0; at < 40; at++)
    world.share('a', { error: ERROR, action: `theirs ${at}`, visibility: 'project', project: THERE })
  const answer = world.resolve('a', ERROR, HERE)
  assert.deepEqual([answer.fixes.length, answer.more], [1, 0])
  assert.equal(answer.fixes[0]?.solution?.action, 'ours')
})

test('a new fix is compared with the known one, whatever other projects have', () => {
  const world = simulate({ seed: 8, nodes: 1 })
  const known = world.share('a', { error: ERROR, action: 'for all' })
  for (let at = 0; at < 40; at++)
    world.share('a', { error: ERROR, action: `theirs ${at}`, visibility: 'project', project: THERE })
  assert.equal(world.share('a', { error: ERROR, action: 'another' }).near?.[0]?.id, known.id)
})

test('publishing moves an item from one project to another, and narrows one for all', () => {
  const world = simulate({ seed: 6, nodes: 2 })
  const { id } = world.run(20).share('a', { error: ERROR, action: 'only here', visibility: 'project', project: HERE })
  const open = world.share('a', { error: 'TypeError: x is not a function', action: 'everywhere' })
  const isMoved = (item: typeof id): boolean =>
    !world.run(20).wait('b', 'widen', { id: item, visibility: 'project', project: THERE }).duplicate
  assert.deepEqual([isMoved(id), isMoved(id), isMoved(open.id)], [true, false, true])
  assert.equal(world.run(20).resolve('a', ERROR, THERE).fixes[0]?.id, id)
  assert.deepEqual(world.resolve('a', ERROR, HERE).fixes, [])
})

test('a gateway offers its private fix also when the swarm knows another one', () => {
  const world = simulate({ seed: 3, nodes: 2, roles: ['auto', 'gateway'] })
  world.run(30).share('a', { error: ERROR, action: 'buy a larger disk' })
  world.share('b', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  const { fixes } = world.run(30).resolve('b', ERROR)
  assert.deepEqual(
    fixes.map(({ solution }) => solution?.action),
    ['rotate the logs', 'buy a larger disk'],
  )
})

test('an item that was published stays public when its private version is restored later', () => {
  const world = simulate({ seed: 3, nodes: 2 })
  const { id } = world.run(30).share('a', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  world.wait('a', 'widen', { id, visibility: 'swarm' })
  const revisions = world.node('a').disk.rows.map(({ revision }) => revision)
  assert.equal(
    world.run(30).wait('b', 'restore', { revisions, first: true, isOwn: true }).added,
    2,
    'with its addition',
  )
  const outcome = world.wait('b', 'outcome', { of: id, result: 'worked', verified: true })
  const { rows } = world.run(30).node('a').disk
  assert.ok(rows.some(({ revision }) => revision.item === outcome.id))
})

test('an item that a later identity published stays public when the private items of both are restored', () => {
  const world = simulate({ seed: 3, nodes: 3 })
  const restore = (from: string, to: string): void => {
    const revisions = world.node(from).disk.rows.map(({ revision }) => revision)
    world.run(30).wait(to, 'restore', { revisions, first: true, isOwn: true })
  }
  const { id } = world.run(30).share('a', { error: ERROR, action: 'rotate the logs', visibility: 'private' })
  restore('a', 'b')
  world.wait('b', 'widen', { id, visibility: 'swarm' })
  world.share('b', { error: 'TypeError: x is not a function', action: 'import it', visibility: 'private' })
  restore('b', 'c')
  const outcome = world.wait('c', 'outcome', { of: id, result: 'worked', verified: true })
  const { rows } = world.run(30).node('a').disk
  assert.ok(rows.some(({ revision }) => revision.item === outcome.id))
})
