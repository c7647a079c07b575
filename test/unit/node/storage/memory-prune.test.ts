import assert from 'node:assert/strict'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { COLUMNS } from '../../../../src/node/storage/memory/tables.ts'
import { longTest } from '../../../support/effort.ts'
import { AT, draft, openRawStore } from '../../../support/memories.ts'
import { scratch } from '../../../support/storage.ts'

longTest('memories expire although they have more versions than one statement has parameters', async (t) => {
  const file = join(scratch(t), 'memory.db')
  const store = await openRawStore({ url: '', file })
  t.after(() => store.close())
  await store.put(draft({ question: 'first' }))
  // 999 more memories with 33 versions each.
  const copied = Object.keys(COLUMNS)
    .filter((name) => !['question_id', 'rev', 'newest'].includes(name))
    .join()
  const db = new Database(file)
  db.exec(`WITH RECURSIVE all_of (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM all_of LIMIT 999 * 33)
    INSERT INTO memory_versions (question_id, rev, newest, ${copied})
    SELECT 'm' || (n / 33), n % 33 + 1, n % 33 = 32, ${copied} FROM all_of, memory_versions`)
  db.close()
  assert.equal(await store.prune({ ageMsMax: 1, countMax: 10_000 }, AT + 1000), 1000)
  assert.equal((await store.walk(null, 1000)).next, null, 'only tombstones are left')
})
