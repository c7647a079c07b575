import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId } from '../../../../src/common/index.ts'
import { type Specialist, specialists } from '../../../../src/swarm/leadership/leader-duties.ts'

const node = (name: string, ...topics: readonly string[]): Specialist => ({ node: nodeId(name), topics })

test('a topic lists the nodes that declared it, in a fixed order', () => {
  const nodes = [node('b', 'npm', 'pip'), node('c'), node('a', 'npm')]
  assert.deepEqual(specialists(nodes), { npm: ['a', 'b'], pip: ['b'] })
  assert.equal(JSON.stringify(specialists(nodes)), JSON.stringify(specialists(nodes.toReversed())))
})

test('the table has a maximum size', () => {
  const many = Array.from({ length: 300 }, (_, index) => node(`n${index}`, 'one', `t${index}`))
  const table = specialists(many)
  assert.equal(Object.keys(table).length, 64)
  assert.ok(Object.values(table).every((nodes) => nodes.length <= 8))
})
