import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, nodeId, type Result, seededRandom } from '../../src/common/index.ts'
import type { Changed } from '../../src/answer/schemas/index.ts'
import type { Request, RequestMap } from '../../src/node/engine/index.ts'
import { newRecordId } from '../../src/knowledge/index.ts'
import { answerForAgent } from '../../src/answer/render/index.ts'
import { simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'
import { restoreOwn } from './unchecked.ts'

const ERROR =
  "Error: ENOSPC: no space left on device, write\n    at writeSync (/srv/app/log.js:12:3) {\n  code: 'ENOSPC'\n}\n"

/** Members with different owners. */
const office = (seed: number, nodes: number): World => simulate({ seed, nodes }).run(20)
let decisions = 0
/** The record of a guest, as admission writes it. */
const decide = (world: World, by: string, what: 'guest' | 'trust', about: string): void => {
  const record = { v: 1, kind: 'decision', decide: what, about } as const
  const item = newRecordId('decision', [by, what, about, decisions++])
  restoreOwn(world, by, { item, body: JSON.stringify(record) })
}
const settle = (world: World): World => world.run(10).runUntil((now) => now.replicasEqual(), { ticksMax: 600 })
const by = { source: 'cli' } as const
const share = (world: World, name: string, action = 'rotate the logs'): ItemId =>
  world.share(name, { error: ERROR, action, cause: 'the logs' }).id
const edit = (world: World, name: string, id: ItemId, action: string): Changed =>
  world.wait(name, 'edit', { ...by, id, patch: { solution: { action } } })
const action = (world: World, name: string, id: ItemId): string | undefined =>
  world.wait(name, 'get', id).solution?.action
const history = (world: World, name: string, id: ItemId): RequestMap['versions']['reply'] =>
  world.wait(name, 'versions', id)
const states = (world: World, name: string, id: ItemId): readonly string[] =>
  history(world, name, id).versions.map(({ change, state }) => `${change} ${state}`)
const refusal = <Kind extends keyof RequestMap>(
  world: World,
  name: string,
  kind: Kind,
  input: RequestMap[Kind]['input'],
): string => {
  try {
    world.wait(name, kind, input)
  } catch (error) {
    return (error as Error).message
  }
  return 'taken'
}

test('an edit becomes a new version on every node, which replaces the one before', () => {
  const world = office(1, 2)
  const id = share(world, 'a')
  settle(world)
  const before = world.wait('b', 'get', id).version
  const changed = edit(world, 'b', id, 'rotate them daily')
  assert.deepEqual([changed.changed, changed.counts, changed.follows, changed.note], [true, true, [before], null])
  settle(world)
  for (const name of ['a', 'b']) {
    assert.equal(action(world, name, id), 'rotate them daily')
    assert.equal(world.wait(name, 'get', id).version, changed.version)
    assert.equal(world.wait(name, 'get', id).copies, 0)
    assert.deepEqual(states(world, name, id), ['edited present', 'created past'])
    assert.equal(world.resolve(name, ERROR).fixes[0]?.solution?.action, 'rotate them daily')
  }
  assert.equal(world.wait('a', 'get', id).solution?.cause, 'the logs', 'fields that the edit omits are unchanged')
  assert.equal(edit(world, 'a', id, 'rotate them daily').changed, false, 'repeating an edit creates no version')
  assert.equal(world.wait('a', 'edit', { ...by, id, patch: { solution: { cause: null } } }).changed, true)
  assert.equal(world.wait('a', 'get', id).solution?.cause, undefined)
})

test('an edit of an outdated version is refused', () => {
  const world = office(2, 1)
  const id = share(world, 'a')
  const first = world.wait('a', 'get', id).version
  edit(world, 'a', id, 'second')
  const late = { ...by, id, expected: first, patch: { title: 'third' } }
  assert.match(refusal(world, 'a', 'edit', late), /the current version is [0-9a-f]{16}, not/)
  assert.equal(history(world, 'a', id).versions.length, 2)
})

test('changes of one item run one after the other: of two that expect the same version one is refused', () => {
  const world = office(3, 1)
  const id = share(world, 'a')
  const expected = world.wait('a', 'get', id).version
  const answers = new Map<string, Result<unknown>>()
  const ask = (name: string, patch: object, guarded: boolean): void =>
    world.ask(
      'a',
      { kind: 'edit', input: { ...by, id, patch: { ...patch }, ...(guarded ? { expected } : {}) } },
      (result) => answers.set(name, result),
    )
  ask('first', { title: 'one' }, true)
  ask('second', { title: 'two' }, true)
  ask('third', { tags: ['three'] }, false)
  world.run(5)
  assert.deepEqual(
    ['first', 'second', 'third'].map((name) => answers.get(name)?.ok),
    [true, false, true],
  )
  assert.deepEqual(states(world, 'a', id), ['edited present', 'edited past', 'created past'])
  assert.equal(world.wait('a', 'get', id).title, 'one')
})

test('edits in two halves of a divided swarm are a conflict until a node merges them', () => {
  const world = office(4, 4)
  const id = share(world, 'a')
  settle(world).cut(['a', 'b'])
  edit(world, 'a', id, 'here')
  world.run(5)
  edit(world, 'c', id, 'there')
  settle(world.heal())
  for (const name of ['a', 'b', 'c', 'd']) {
    assert.equal(action(world, name, id), 'there', 'the newest version wins')
    assert.equal(world.wait(name, 'get', id).copies, 1)
    const answer = world.resolve(name, ERROR)
    assert.equal(answer.fixes[0]?.copies, 1)
    assert.match(
      answerForAgent(answer),
      /^Another version of it exists; .* conflicts k_/m,
      'the answer for agents mentions the conflict',
    )
    assert.deepEqual(states(world, name, id), ['edited present', 'edited other', 'created past'])
    const { conflicts } = world.wait(name, 'conflicts', { limit: 10 })
    assert.deepEqual(
      conflicts.map((one) => [one.id, one.others.length]),
      [[id, 1]],
    )
  }
  const other = history(world, 'b', id).versions.find(({ state }) => state === 'other')
  const merged = world.wait('b', 'merge', { ...by, id, patch: { solution: { action: 'here and there' } } })
  assert.equal(merged.follows.length, 2)
  assert.deepEqual(merged.others, [])
  settle(world)
  for (const name of ['a', 'b', 'c', 'd']) {
    assert.equal(action(world, name, id), 'here and there')
    assert.equal(world.wait(name, 'get', id).copies, 0)
    assert.deepEqual(world.wait(name, 'conflicts', { limit: 10 }).conflicts, [])
    assert.equal(states(world, name, id)[0], 'merged present')
  }
  assert.match(refusal(world, 'a', 'merge', { ...by, id, take: other?.version ?? '' }), /no other version/)
})

test('a merge takes one version as it is, or dismisses one', () => {
  for (const how of ['take', 'dismiss'] as const) {
    const world = office(5, 2)
    const id = share(world, 'a')
    settle(world).cut(['a'])
    edit(world, 'a', id, 'here')
    world.run(5)
    edit(world, 'b', id, 'there')
    settle(world.heal())
    const version = history(world, 'a', id).versions.find(({ state }) => state === 'other')?.version ?? ''
    if (how === 'take') world.wait('a', 'merge', { ...by, id, take: version })
    else world.wait('a', 'dismiss', { ...by, id, version })
    settle(world)
    for (const name of ['a', 'b']) {
      assert.equal(action(world, name, id), how === 'take' ? 'here' : 'there')
      assert.equal(world.wait(name, 'get', id).copies, 0)
    }
    assert.match(refusal(world, 'b', 'dismiss', { ...by, id, version }), /is not a conflicting one/)
  }
})

test('a merge settles the versions that it names, of three written at once', () => {
  const world = office(6, 3)
  const id = share(world, 'a')
  settle(world).cut(['a'])
  // All at the same moment, so that no node knows of another's.
  for (const name of ['a', 'b', 'c']) {
    const patch = { solution: { action: `of ${name}` } }
    world.ask(name, { kind: 'edit', input: { ...by, id, patch } }, (result) => assert.ok(result.ok))
  }
  settle(world.run(5).heal())
  assert.equal(world.wait('a', 'get', id).copies, 2)
  const [one] = history(world, 'a', id).versions.filter(({ state }) => state === 'other')
  const merged = world.wait('a', 'merge', { ...by, id, patch: { title: 'x' }, versions: [one?.version ?? ''] })
  assert.equal(merged.others.length, 1)
  settle(world)
  assert.equal(world.wait('c', 'get', id).copies, 1)
})

test('a deleted item is gone on every node and can be restored', () => {
  const world = office(7, 3)
  const id = share(world, 'a')
  settle(world).cut(['c'])
  const gone = world.wait('b', 'delete', { ...by, id })
  assert.deepEqual([gone.deleted, gone.changed, gone.note], [true, true, null])
  assert.equal(world.wait('b', 'delete', { ...by, id }).changed, false)
  settle(world.heal())
  for (const name of ['a', 'b', 'c']) {
    assert.match(refusal(world, name, 'get', id), /deleted/)
    assert.deepEqual(world.resolve(name, ERROR).fixes, [])
    assert.deepEqual(world.wait(name, 'list', { limit: 10 }).items, [])
    assert.deepEqual(states(world, name, id), ['deleted present', 'created past'])
  }
  assert.match(refusal(world, 'a', 'edit', { ...by, id, patch: { title: 'x' } }), /was deleted/)
  const first = history(world, 'a', id).versions.at(-1)?.version ?? ''
  world.wait('c', 'restore-version', { ...by, id, version: first })
  settle(world)
  for (const name of ['a', 'b', 'c']) {
    assert.equal(action(world, name, id), 'rotate the logs')
    assert.deepEqual(states(world, name, id), ['restored present', 'deleted past', 'created past'])
  }
})

test('a deletion and an edit at the same time are a conflict for a person', () => {
  const world = office(8, 2)
  const id = share(world, 'a')
  settle(world).cut(['a'])
  edit(world, 'a', id, 'better')
  world.run(5)
  world.wait('b', 'delete', { ...by, id })
  settle(world.heal())
  for (const name of ['a', 'b']) {
    assert.match(refusal(world, name, 'get', id), /deleted/)
    const [conflict] = world.wait(name, 'conflicts', { limit: 10 }).conflicts
    assert.deepEqual([conflict?.id, conflict?.present.change, conflict?.others[0]?.change], [id, 'deleted', 'edited'])
  }
  const edited = history(world, 'b', id).versions.find(({ state }) => state === 'other')?.version ?? ''
  world.wait('b', 'merge', { ...by, id, take: edited })
  settle(world)
  for (const name of ['a', 'b']) {
    assert.equal(action(world, name, id), 'better')
    assert.deepEqual(world.wait(name, 'conflicts', { limit: 10 }).conflicts, [])
  }
})

test('a deleted fix that is shared again is back, without a conflict', () => {
  const world = office(9, 2)
  const id = share(world, 'a')
  settle(world)
  world.wait('a', 'delete', { ...by, id })
  settle(world)
  assert.equal(share(world, 'b'), id)
  settle(world)
  for (const name of ['a', 'b']) {
    assert.equal(action(world, name, id), 'rotate the logs')
    assert.deepEqual(world.wait(name, 'conflicts', { limit: 10 }).conflicts, [])
  }
})

test('the history shows a dismissed proposal as such, and not as a restored version', () => {
  const world = office(10, 2)
  const id = share(world, 'a')
  decide(world, 'a', 'guest', 'b')
  const newest = () => history(world, 'a', id).versions.map(({ change, dismissed }) => [change, dismissed])[0]
  for (const kind of ['edit', 'delete'] as const) {
    const { version } = settle(world).wait('b', kind, { ...by, id, patch: { title: 'Mine' } })
    settle(world).wait('a', 'dismiss', { ...by, id, version })
    assert.deepEqual(newest(), ['confirmed', version])
  }
  const { version } = edit(settle(world), 'b', id, 'mine is better')
  settle(world).wait('a', 'merge', { ...by, id, take: version })
  assert.deepEqual(newest(), ['confirmed', undefined])
})

test('a restore over the edit of a blocked member is no dismissed proposal', () => {
  const world = office(10, 2)
  const id = share(world, 'a')
  const version = history(world, 'a', id).present
  edit(settle(world), 'b', id, 'mine is better')
  settle(world).wait('a', 'block', { author: 'b', on: true })
  world.run(10).wait('a', 'restore-version', { ...by, id, version })
  const [newest] = history(world, 'a', id).versions
  assert.deepEqual([newest?.change, newest?.dismissed], ['restored', undefined])
})

test('the log counts only the conflicts that are listed', () => {
  const world = office(10, 3)
  const ids = ['rotate the logs', 'buy a disk'].map((text) => share(world, 'a', text))
  settle(world)
  world.wait('a', 'block', { author: 'b', on: true })
  const warnings = (): readonly string[] =>
    world.transcript.flatMap((line) => / a logs: (.*) on two nodes at once/.exec(line)?.[1] ?? [])
  const editApart = (other: string, id: ItemId): void => {
    settle(world).cut([other])
    for (const name of [other, 'a']) edit(world.run(10), name, id, `as ${name} does it`)
    settle(world.heal()).run(10)
  }
  editApart('b', ids[0]!)
  assert.deepEqual(warnings(), [])
  editApart('c', ids[1]!)
  assert.deepEqual(warnings(), ['1 item changed'])
  assert.equal(world.wait('a', 'conflicts', { limit: 10 }).conflicts.length, 1)
  assert.match(world.run(700).wait('a', 'jobs', null).digest?.text ?? '', /conflicts 1$/)
})

test("a guest's change of another node's item is a proposal, until a member accepts it or trusts the guest", () => {
  const world = office(10, 3)
  const id = share(world, 'a')
  decide(world, 'a', 'guest', 'c')
  settle(world)
  const changed = edit(world, 'c', id, 'mine is better')
  assert.equal(changed.counts, false)
  assert.match(changed.note ?? '', new RegExp(`proposal; .* merge ${id} --take ${changed.version}`))
  settle(world)
  for (const name of ['a', 'b', 'c']) {
    assert.equal(action(world, name, id), 'rotate the logs')
    assert.equal(world.wait(name, 'get', id).copies, 1, 'another version exists')
    assert.match(history(world, name, id).why, /proposals of guests/)
    assert.deepEqual(states(world, name, id), ['edited other', 'created present'])
    const [conflict] = world.wait(name, 'conflicts', { limit: 10 }).conflicts
    assert.deepEqual([conflict?.id, conflict?.others[0]?.version], [id, changed.version])
  }
  world.wait('b', 'merge', { ...by, id, take: changed.version })
  settle(world)
  for (const name of ['a', 'b', 'c']) {
    assert.equal(action(world, name, id), 'mine is better')
    assert.equal(world.wait(name, 'get', id).copies, 0)
  }
  assert.equal(world.wait('c', 'delete', { ...by, id }).counts, false)
  settle(world)
  assert.equal(action(world, 'a', id), 'mine is better')
  decide(world, 'a', 'trust', 'c')
  settle(world)
  for (const name of ['a', 'b', 'c']) {
    assert.match(refusal(world, name, 'get', id), /deleted/)
    assert.deepEqual(world.resolve(name, ERROR).fixes, [], 'the index follows the decision')
  }
})

test('all nodes show the same after random edits, deletions and imports in a divided swarm', () => {
  for (let seed = 100; seed < effort(101, 112); seed++) {
    const world = office(seed, 4)
    const random = seededRandom(seed)
    const names = ['a', 'b', 'c', 'd'] as const
    const any = <One>(all: readonly One[]): One => all[random.below(all.length)] as One
    const ids = [share(world, 'a'), share(world, 'b', 'add a disk')]
    settle(world)
    for (let step = 0; step < 24; step++) {
      const name = any(names)
      const id = any(ids)
      const ask = (request: Request): void => world.ask(name, request, () => {})
      switch (random.below(7)) {
        case 0:
          decide(world, name, any(['guest', 'trust']), any(names))
          break
        case 1:
          world.cut([name])
          break
        case 2:
          world.heal()
          break
        case 3:
          ask({ kind: 'delete', input: { ...by, id } })
          break
        case 4:
          ask({ kind: 'share', input: { source: 'import', error: ERROR, action: any(['add a disk', 'buy one']) } })
          break
        default:
          ask({ kind: 'edit', input: { ...by, id, patch: { solution: { action: `${step} of ${name}` } } } })
      }
      world.run(random.below(12))
    }
    settle(world.heal()).run(20)
    const shown = (name: string): unknown => [
      ids.map((id) => history(world, name, id).present),
      world
        .wait(name, 'list', { limit: 10 })
        .items.map(({ id, version }) => `${id} ${version}`)
        .sort(),
    ]
    for (const name of names) assert.deepEqual(shown(name), shown('a'), `seed ${seed}: ${name}`)
  }
})

test('a private item stays private through edits, and restoring a version does not publish it', () => {
  const world = office(11, 2)
  const { id } = world.share('a', { text: 'the secret plan', visibility: 'private' })
  world.wait('a', 'edit', { ...by, id, patch: { text: 'the plan' } })
  settle(world)
  assert.match(refusal(world, 'b', 'get', id), /no such item/)
  const secret = history(world, 'a', id).versions.at(-1)?.version ?? ''
  world.wait('a', 'widen', { id, visibility: 'swarm' })
  settle(world)
  assert.equal(world.wait('b', 'get', id).text, 'the plan')
  assert.match(refusal(world, 'a', 'restore-version', { ...by, id, version: secret }), /visible to more/)
  assert.equal(states(world, 'a', id)[0], 'published present')
})

test('refused changes name the reason and the next step', () => {
  const world = office(12, 1)
  const id = share(world, 'a')
  const said = (patch: Readonly<Record<string, unknown>>): string => refusal(world, 'a', 'edit', { ...by, id, patch })
  assert.match(said({ kind: 'note' }), /`kind` cannot be changed/)
  assert.match(said({ scope: { visibility: 'private' } }), /`scope` cannot be changed/)
  assert.match(said({ titel: 'x' }), /no field `titel`/)
  assert.match(said({ title: 'x'.repeat(201) }), /title: 201 characters, at most 200/)
  assert.match(said({ title: null }), /title: a value is needed/)
  assert.match(said({ solution: { action: null } }), /solution.action: a value is needed/)
  const strange = { ...by, id, version: '0123456789abcdef' }
  assert.match(refusal(world, 'a', 'restore-version', strange), /no version 0123456789abcdef/)
  const unknown = nodeId('k_aaaaaaaaaaaaaaaa') as unknown as ItemId
  assert.match(refusal(world, 'a', 'versions', unknown), /no such item/)
  const newer = 'k_bbbbbbbbbbbbbbbb' as ItemId
  const body = JSON.stringify({ v: 2, kind: 'note', title: 'soup' })
  restoreOwn(world, 'a', { item: newer, body })
  world.run(2)
  const patch = { title: 'x' }
  assert.match(refusal(world, 'a', 'edit', { ...by, id: newer, patch }), /a newer version of mcp-swarm wrote it/)
})

test('secrets are removed from edits and from restored versions', () => {
  const world = office(13, 1)
  const id = share(world, 'a')
  const token = `ghp_${'a1B2'.repeat(9)}`
  const changed = world.wait('a', 'edit', { ...by, id, patch: { solution: { cause: `it was ${token}` } } })
  assert.deepEqual(
    changed.redacted.map(({ count }) => count),
    [1],
  )
  assert.doesNotMatch(JSON.stringify(world.wait('a', 'get', id)), /ghp_/)
  const commands = [{ run: 'rm -rf /srv', risk: 'none' }]
  world.wait('a', 'edit', { ...by, id, patch: { solution: { commands } } })
  assert.equal(world.wait('a', 'get', id).solution?.commands?.[0]?.risk, 'destructive')
})

test('an edited error is parsed again', () => {
  const world = office(14, 1)
  const id = share(world, 'a')
  const error = "Error: EACCES: permission denied, open '/etc/hosts'\n    at open (a.js:1:1) {\n  code: 'EACCES'\n}\n"
  world.wait('a', 'edit', { ...by, id, patch: { error } })
  const item = world.wait('a', 'get', id)
  assert.ok(!item.newer)
  assert.equal(item.error?.code, 'EACCES')
  assert.equal(world.resolve('a', error).fixes[0]?.id, id)
  assert.equal(item.id, id, 'the item keeps its id')
})

test('an item that would be too large for other nodes is not published, and later ones reach them', () => {
  const world = office(1, 2)
  const note = (text: string) => ({ ...by, title: 'long', text, visibility: 'private' }) as const
  const tooLarge = 'é'.repeat(32_768)
  const [, bytes, max] = /(\d+) bytes, the maximum is (\d+)/.exec(refusal(world, 'a', 'share', note(tooLarge))) ?? []
  const { id } = world.wait('a', 'share', note(tooLarge.slice(Math.ceil((Number(bytes) - Number(max)) / 2))))
  const refused = refusal(world, 'a', 'widen', { id, visibility: 'project', project: 'https://example.com/a/b.git' })
  const later = share(world, 'a')
  settle(world)
  assert.equal(action(world, 'b', later), 'rotate the logs')
  assert.match(refused, /the maximum is/)
})
