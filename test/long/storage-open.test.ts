import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { type RecordId, shortHash } from '../../src/common/index.ts'
import { openKnowledgeStore } from '../../src/node/storage/index.ts'
import { commit, fixedClock, revision, revisions, scratch } from '../support/storage.ts'
import { written } from '../support/storage-files.ts'

test('a store opens with what it knows of each item, in several messages if there are many', async (t) => {
  const file = join(scratch(t), 'knowledge.db')
  const count = 20_100
  await written(file, revisions(1, count))
  const store = openKnowledgeStore({ file, clock: fixedClock })
  t.after(() => store.close())
  const opening = store.open()
  const late = commit(store, revisions(count + 1, count + 2))
  const { claims, row } = await opening
  await late
  assert.deepEqual([claims.length, new Set(claims.map(({ seq }) => seq)).size, row], [count, count, count])
})

test('a store opens with more reports than fit into the memory of its thread', async (t) => {
  const file = join(scratch(t), 'knowledge.db')
  // Two bytes for each character: 280 MB in all.
  const body = JSON.stringify({ note: `${'a'.repeat(56_000)}…` })
  const reports = Array.from({ length: 2_500 }, (_, at) =>
    revision({ seq: at + 1, item: `o_${shortHash(String(at), 16)}` as RecordId, body }),
  )
  const store = openKnowledgeStore({ file, clock: fixedClock })
  await store.open()
  for (let at = 0; at < reports.length; at += 250) await commit(store, reports.slice(at, at + 250))
  await store.close()

  const again = openKnowledgeStore({ file, clock: fixedClock })
  t.after(() => again.close())
  const { records } = await again.open()
  assert.deepEqual(
    records.map(({ seq }) => seq),
    reports.map(({ seq }) => seq),
  )
})
