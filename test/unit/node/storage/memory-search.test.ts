import assert from 'node:assert/strict'
import { join } from 'node:path'
import { memoryReads } from '../../../../src/node/storage/memory/reading.ts'
import { sqliteDialect } from '../../../../src/node/storage/memory/sqlite-dialect.ts'
import { openLite } from '../../../../src/node/storage/memory/sqlite-service.ts'
import { asks, AT, draft, openRawStore, remember, vectors } from '../../../support/memories.ts'
import { scratch } from '../../../support/storage.ts'
import { longTest } from '../../../support/effort.ts'

longTest(
  'a search by vector with a rare tag takes a few statements, however many memories lack the tag',
  async (t) => {
    const file = join(scratch(t), 'memory.db')
    const all = vectors(600, 384, 1)
    const store = await openRawStore({ url: '', file })
    await remember(store, 's', all)
    await store.put(draft({ questionId: 'm7', question: 'what is m7', tags: ['rare'] }))
    await store.close()
    const { db, lite } = await openLite(file, AT)
    t.after(() => lite.close())
    const reads = memoryReads(db, sqliteDialect(lite, db))
    const prepare = t.mock.method(lite, 'prepare')
    const asked = [{ space: 's', values: all[0] as Float32Array }]
    const hits = await reads.search({ ...asks(), tag: 'rare', vectors: asked, limit: 20 })
    assert.deepEqual(
      hits.map(({ memory }) => memory.questionId),
      ['m7'],
    )
    assert.ok(prepare.mock.callCount() <= 7, `${prepare.mock.callCount()} statements`)
  },
)
