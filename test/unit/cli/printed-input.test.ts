import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId } from '../../../src/common/index.ts'
import { findMember } from '../../../src/engine/swarm-requests.ts'
import { authorsCalled } from '../../../src/knowledge/trust/index.ts'

test('a node is found by its id as `nodes` prints it', () => {
  const ids = ['12D3KooWEqBMAovgJoc7R8ZQvd', '12D3KooWSgQmQHk4yZ7X5hVb6K'].map(nodeId)
  const members = ids.map((node) => ({ node, name: 'laptop' }))
  assert.equal(findMember('12D3Ko…5hVb6K', members).node, ids[1])
  const authors = { fact: () => ({}), nameOf: () => 'laptop' }
  assert.deepEqual(authorsCalled({ authors: ids } as never, authors as never, '12D3Ko…5hVb6K', 0), [ids[1]])
})
