import assert from 'node:assert/strict'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { longTest } from '../../../support/effort.ts'
import { draft, openRawStore } from '../../../support/memories.ts'
import { scratch } from '../../../support/storage.ts'

longTest('the memory is read while writes fail because another program holds the lock', async (t) => {
  const file = join(scratch(t), 'memory.db')
  const store = await openRawStore({ url: '', file })
  t.after(() => store.close())
  const other = new Database(file).exec('BEGIN IMMEDIATE')
  await Promise.all(['a', 'b', 'c'].map((question) => assert.rejects(store.put(draft({ question })))))
  await store.walk(null, 1)
  other.close()
  await store.put(draft({ question: 'd' }))
})
