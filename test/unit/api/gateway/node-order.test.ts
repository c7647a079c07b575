import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodesOf } from '../../../../src/api/operations/activity.ts'
import { nodesView } from '../../../../src/api/schemas/views.ts'

const member = (name: string, health = 'healthy') => ({ id: name, name, health, since: 0, healthSince: 0 })

test('nodes are listed by the numbers in their names, after this node and before those that are gone', () => {
  const facts = {
    node: member('dev5'),
    members: [member('dev10'), member('dev2'), member('dev1', 'left')],
    roster: [],
    admitted: () => [],
    guests: [],
    sync: { lag: [] },
    transport: { peers: [] },
    certificateOf: () => undefined,
  } as never
  assert.deepEqual(
    nodesView(facts).nodes.map(({ name }) => name),
    ['dev5', 'dev2', 'dev10', 'dev1'],
  )
  assert.deepEqual(nodesOf([], facts).missing, ['dev2', 'dev10'])
})
