import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId } from '../../../src/common/index.ts'
import { reportPurges } from '../../../src/engine/outcomes.ts'
import { newRecordId, type Revision } from '../../../src/knowledge/index.ts'
import { simulate } from '../../../src/simulation/index.ts'
import { nodeContext } from '../../support/node-context.ts'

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
