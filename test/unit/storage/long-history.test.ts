import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HISTORY_KEPT } from '../../../src/common/index.ts'
import { following, type Revision } from '../../../src/knowledge/index.ts'
import { connectMemory } from '../../../src/storage/connection.ts'
import { hashOf, knowledgeLayout } from '../../../src/storage/knowledge-schema.ts'
import { knowledgeWrites } from '../../../src/storage/knowledge-write.ts'
import { revision, someItem } from '../../support/storage.ts'

const VERSIONS = 100

test('storing and trimming a long history read each version a few times, not once for each other version', () => {
  let reads = 0
  const db = connectMemory({
    ...knowledgeLayout,
    functions: {
      revision_hash: (item, origin, seq, hlc, priority, deleted, body, more) => {
        reads += 1
        return hashOf({ item, origin, seq, hlc, priority, deleted, body, more })
      },
    },
  })
  const { methods } = knowledgeWrites(db)
  const line: Revision[] = []
  for (let seq = 1; seq <= VERSIONS; seq++)
    line.push(revision({ seq, item: someItem(1), follows: following(line.slice(-1)).follows }))
  assert.equal(methods.commit(line).conflicts, 0)
  assert.equal(methods.collect(Number.MAX_SAFE_INTEGER).removed.length, VERSIONS - HISTORY_KEPT - 1)
  assert.ok(reads <= 4 * VERSIONS, `${reads} reads`)
})
