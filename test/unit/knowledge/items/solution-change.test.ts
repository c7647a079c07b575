import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withSolutionId } from '../../../../src/knowledge/items/solution-change.ts'
import { Item } from '../../../../src/knowledge/index.ts'

const fix = (words: string, command: string): Item =>
  Item.parse({
    v: 1,
    kind: 'fix',
    title: 'The ledger is locked',
    solution: { action: `${words}\n\`\`\`sh\n${command}\n\`\`\`` },
    provenance: { node: 'alpha', source: 'import', at: 0 },
  })

test('a fix with another command in its code block is another solution, and one in other words is not', () => {
  const old = fix('Release the lock of the ledger:', 'ledger unlock')
  const idOf = (next: Item): string | undefined => withSolutionId(old, next).provenance.solution_id
  assert.equal(idOf(fix('First release the lock of the ledger:', 'ledger unlock')), undefined)
  assert.notEqual(idOf(fix('Release the lock of the ledger:', 'ledger wipe')), undefined)
})
