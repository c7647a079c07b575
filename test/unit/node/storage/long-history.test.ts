import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HISTORY_KEPT } from '../../../../src/common/index.ts'
import { type Collected, following, type Revision } from '../../../../src/knowledge/index.ts'
import { connectMemory } from '../../../../src/node/storage/connection.ts'
import { hashOf, knowledgeLayout } from '../../../../src/node/storage/knowledge-schema.ts'
import { knowledgeService } from '../../../../src/node/storage/knowledge-service.ts'
import { knowledgeWrites } from '../../../../src/node/storage/knowledge-write.ts'
import { longTest } from '../../../support/effort.ts'
import { revision, revisions, someItem } from '../../../support/storage.ts'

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

longTest('no history is skipped when a step of the collection is undone by a full disk', () => {
  const items = 257
  const db = connectMemory(knowledgeLayout)
  const service = knowledgeService(db, db.name)
  const all: Revision[] = []
  for (let item = 0; item < items; item++)
    for (let version = 0; version < HISTORY_KEPT + 2; version++) {
      const follows = version === 0 ? {} : { follows: following(all.slice(-1)).follows }
      all.push(revision({ seq: all.length + 1, item: someItem(item), ...follows }))
    }
  service.answer([{ method: 'commit', args: [all] }])
  db.pragma(`max_page_count = ${Number(db.pragma('page_count', { simple: true })) + 20}`)
  const collect = { method: 'collect', args: [Number.MAX_SAFE_INTEGER] } as const
  const tooMuch = { method: 'commit', args: [revisions(10_000, 10_040, { body: 'x'.repeat(60_000) })] } as const
  const [step] = service.answer([collect, tooMuch])
  assert.ok(step?.ok)
  const { more, removed } = step.value as Collected
  assert.deepEqual([removed.length, more], [items - 1, true])
})
