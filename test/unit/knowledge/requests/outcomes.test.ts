import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HOUR_MS, itemId, nodeId, originId } from '../../../../src/common/index.ts'
import { newRecordId, type Revision } from '../../../../src/knowledge/index.ts'
import { OutcomeBook } from '../../../../src/knowledge/trust/ledger.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'
import { nodeContext } from '../../../support/node-context.ts'
import { reportPurges } from '../../../../src/knowledge/requests/purges.ts'

test('a record that undoes a purge may arrive before that purge', () => {
  const node = nodeContext({})
  const record = { v: 1, kind: 'withdrawal', author: 'c', undoes: newRecordId('withdrawal', ['a', 1]) }
  const undo = {
    v: 1,
    item: newRecordId('withdrawal', ['b', 1]),
    origin: originId(nodeId('b'), '00000000'),
    seq: 1,
    hlc: 1024,
    priority: 50,
    deleted: false,
    body: JSON.stringify(record),
  } as Revision
  node.trust.learn([undo])
  assert.equal([...node.trust.ledger.withdrawals].length, 1)
  assert.doesNotThrow(() => reportPurges(node, [undo]))
})

test('the error sent with an outcome is recorded only for items that everyone may see', () => {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const error = 'TypeError: fetchUser is not a function'
  const other = 'Error: the payroll ledger is locked by the merger export'
  const found = (['private', 'project', 'swarm'] as const).map((visibility) => {
    const project = 'https://example.com/team/app.git'
    const { id } = world.wait('a', 'share', { source: 'cli', error, action: visibility, visibility, project })
    world.wait('a', 'outcome', { of: id, result: 'worked', verified: true, error: other })
    const { fixes } = world.run(20).wait('a', 'resolve', { text: other, project })
    return fixes.some((fix) => fix.id === id)
  })
  assert.deepEqual(found, [false, false, true])
})

const errorOf = (name: string): string => `Error: the ${name} exporter refused its ${name}ed ledger`

/** A node with a fix for each name, and the steps of `knowledge fold`. */
function folding(names: readonly string[]) {
  const world = simulate({ seed: 1, nodes: 1 }).run(200)
  const share = (name: string) => world.wait('a', 'share', { source: 'cli', error: errorOf(name), action: name }).id
  const ids = new Map(names.map((name) => [name, share(name)]))
  const idOf = (name: string) => ids.get(name) ?? assert.fail(name)
  return {
    world,
    idOf,
    fold(name: string, into: string, anonymous = false): void {
      const report = { of: idOf(into), result: 'worked', verified: false, anonymous } as const
      world.wait('a', 'outcome', { ...report, error: errorOf(name), folded: idOf(name) })
      world.wait('a', 'delete', { id: idOf(name), source: 'cli' })
    },
    knownFor(name: string): string | undefined {
      const { fixes } = world.run(200).wait('a', 'resolve', { text: errorOf(name) })
      return fixes.find(({ band }) => band === 'known')?.solution?.action
    },
  }
}

test('an item that is folded takes along the errors that were folded into it', () => {
  const { fold, knownFor } = folding(['zork', 'plugh', 'xyzzy'])
  fold('zork', 'plugh')
  fold('plugh', 'xyzzy')
  assert.deepEqual([knownFor('zork'), knownFor('plugh')], ['xyzzy', 'xyzzy'])
})

test('a fold is no success, and does not replace a failure', () => {
  const { fold, idOf, world } = folding(['zork', 'plugh'])
  world.wait('a', 'outcome', { of: idOf('plugh'), result: 'failed', verified: false })
  fold('zork', 'plugh')
  const { tried, worked } = world.wait('a', 'get', idOf('plugh')).trust.evidence
  assert.deepEqual([tried, worked], [1, 0])
})

test('a folded item names the one that stays, and a later deletion does not', () => {
  const { fold, idOf, world } = folding(['zork', 'plugh'])
  const id = idOf('zork')
  const { version } = world.wait('a', 'get', id)
  fold('zork', 'plugh')
  assert.throws(() => world.wait('a', 'get', id), new RegExp(`folded into ${idOf('plugh')}`))
  assert.equal(world.wait('a', 'restore-version', { id, version, source: 'cli' }).note, null)
  world.wait('a', 'delete', { id, source: 'cli' })
  assert.deepEqual(
    world.wait('a', 'versions', id).versions.map((one) => one.folded_into),
    [undefined, undefined, idOf('plugh'), undefined],
  )
})

test('more items can be folded in an hour than outcomes count', () => {
  const names = ['plugh', 'xyzzy', 'frotz', 'gnusto', 'rezrov', 'blorb', 'nitfol']
  const { fold, knownFor } = folding(['zork', ...names])
  for (const name of names) fold(name, 'zork')
  assert.deepEqual(new Set(names.map(knownFor)), new Set(['zork']))
})

test('anonymous reports do not displace a fold', () => {
  const names = Array.from({ length: 12 }, (_, at) => `frotz${'abcdefghijkl'[at]}`)
  const { fold, knownFor } = folding(['zork', 'plugh', ...names])
  fold('plugh', 'zork')
  for (const name of names) fold(name, 'zork', true)
  assert.equal(knownFor('plugh'), 'zork')
})

test('later outcomes do not displace a fold', () => {
  const book = new OutcomeBook()
  const item = itemId('k_aaaaaaaaaaaaaaaa')
  for (let hour = 0; hour < 100; hour++) {
    const report = { node: nodeId('a'), hlc: hour, at: hour * HOUR_MS, verified: false, anonymous: false }
    book.add(item, {
      ...report,
      origin: originId(report.node, '00000001'),
      seq: hour + 1,
      id: newRecordId('outcome', [hour]),
      result: 'worked',
      ...(hour ? {} : { folded: [] }),
    })
  }
  assert.equal(book.of(item).get(nodeId('a'))?.[0]?.at, 0)
})
