import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../../src/common/index.ts'
import { similarGroups } from '../../../../src/swarm/requests/index.ts'

test('a message that was shared alone is grouped with the same message in the output of a tool', () => {
  const message = 'Error: spool directory of the ledger exporter is absent'
  const output = `${message}\n    at Object.<anonymous> (/srv/a.js:1:45)\n\nNode.js v24.0.0`
  const groups = similarGroups([
    { id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'typed', error: { sample: message } },
    { id: itemId('k_bbbbbbbbbbbbbbbb'), title: 'captured', error: { sample: output } },
  ])
  assert.deepEqual(
    groups.map(({ items, tool }) => [tool, items.length]),
    [['node', 2]],
  )
})
