import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId } from '../../../src/common/index.ts'
import { reportPurges } from '../../../src/engine/outcomes.ts'
import { newRecordId, type Revision } from '../../../src/knowledge/index.ts'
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
