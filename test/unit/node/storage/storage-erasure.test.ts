import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import Database from 'better-sqlite3'
import { itemId } from '../../../../src/common/index.ts'
import type { MemoryDraft } from '../../../../src/node/memory/index.ts'
import { connect } from '../../../../src/node/storage/connection.ts'
import { knowledgeLayout } from '../../../../src/node/storage/knowledge-schema.ts'
import { knowledgeService } from '../../../../src/node/storage/knowledge-service.ts'
import { openSearchFile } from '../../../../src/node/storage/search-service.ts'
import { draft } from '../../../support/memories.ts'
import { openMemoryHere } from '../../../support/memory-here.ts'
import { body, revision, scratch, someItem } from '../../../support/storage.ts'

const IDLE_MS = 5_000

/** Returns a store from which an item with a password was removed for good. */
function afterRemoval(t: TestContext) {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const file = join(scratch(t), 'knowledge.db')
  const service = knowledgeService(connect(file, knowledgeLayout), file)
  t.after(() => service.close())
  const item = someItem(1)
  const written = [
    revision({ seq: 1, hlc: 1, item, body: body('the password is swordfish '.repeat(20)) }),
    revision({ seq: 2, hlc: 2, item, body: '', deleted: true }),
  ]
  service.answer([{ method: 'commit', args: [written] }])
  service.answer([{ method: 'collect', args: [10] }])
  const onDisk = (): boolean => [file, `${file}-wal`].some((one) => readFileSync(one).includes('swordfish'))
  return { file, onDisk }
}

test('an item that was removed for good is in no file once the store is idle', (t) => {
  const { onDisk } = afterRemoval(t)
  assert.ok(onDisk())
  t.mock.timers.tick(IDLE_MS)
  assert.ok(!onDisk())
})

test('an idle store leaves the cleanup for later while another program reads its file', (t) => {
  const { file, onDisk } = afterRemoval(t)
  const reader = new Database(file, { readonly: true })
  reader.exec('BEGIN; SELECT * FROM counters')
  t.mock.timers.tick(IDLE_MS)
  reader.close()
  assert.ok(onDisk())
})

test('no word of a forgotten memory is in the file once the store is idle or closed', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const file = join(scratch(t), 'memory.db')
  const onDisk = (word: string): boolean =>
    [file, `${file}-wal`].some((one) => existsSync(one) && readFileSync(one).includes(word))
  const words = ['swordfish', 'quokka', 'zebra']
  const first = await openMemoryHere(file)
  for (const word of [...words, 'kept'])
    await first.put(draft({ questionId: `${word.length}`, question: word }) as MemoryDraft)
  await first.close()
  // The later words are in an index of one segment.
  for (const word of words) {
    const store = await openMemoryHere(file)
    t.after(() => store.close())
    assert.ok(await store.forget(`${word.length}`, { projects: [], seesPrivate: true, node: 'me' }, Date.now()))
    if (word === 'zebra') await store.close()
    else for (const ms of [1_000, 1, 1, IDLE_MS]) t.mock.timers.tick(ms)
    assert.ok(!onDisk(word), word)
    await store.close()
  }
  assert.ok(onDisk('kept'))
})

/** Returns an index of many pages, in which item `n` has the word `secretOf(n)`. */
function filledIndex(t: TestContext) {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const file = join(scratch(t), 'search.db')
  const { service } = openSearchFile({ file, of: '' })
  // The index stores a word without the letters that it shares with the one before it.
  const secretOf = (n: number): string => `a${n}swordfish${n}x`
  const documents = Array.from({ length: 3_000 }, (_, n) => ({
    item: itemId(someItem(n)),
    row: n + 1,
    fingerprints: [],
    meta: secretOf(n),
    terms: {
      problem: secretOf(n),
      context: '',
      solution: Array.from({ length: 99 }, (_, at) => `w${n}x${at}`).join(' '),
    },
  }))
  service.answer([{ method: 'index', args: [documents, [], documents.length] }])
  return {
    service,
    remove: (n: number) => service.answer([{ method: 'index', args: [[], [itemId(someItem(n))], documents.length] }]),
    onDisk: (n: number): boolean =>
      [file, `${file}-wal`].some((one) => existsSync(one) && readFileSync(one).includes(`swordfish${n}x`)),
  }
}

test('no word of a deleted item is in the search index once it is idle or closed', (t) => {
  const { onDisk, remove, service } = filledIndex(t)
  remove(1)
  for (let ms = 0; ms < 2 * IDLE_MS; ms += 100) t.mock.timers.tick(100)
  assert.deepEqual([1, 2].map(onDisk), [false, true])
  remove(2)
  service.close()
  assert.deepEqual([2, 3].map(onDisk), [false, true])
})

test('words are erased although their item is deleted while the index is rewritten', (t) => {
  const { onDisk, remove, service } = filledIndex(t)
  // Mocked timers run those without a delay in the same tick.
  const { setTimeout: later } = globalThis
  t.mock.method(globalThis, 'setTimeout', (run: () => void, ms: number) => later(run, ms || 10_000))
  remove(1)
  t.mock.timers.tick(1_000)
  remove(10)
  service.close()
  assert.deepEqual([1, 10, 11].map(onDisk), [false, false, true])
})

test('a stream of deletions does not postpone the rewrite, and the next one waits much longer than that took', (t) => {
  const { remove, service } = filledIndex(t)
  // Each step of a rewrite seems to take a second.
  let now = 0
  t.mock.method(performance, 'now', () => (now += 1_000))
  const timers = t.mock.method(globalThis, 'setTimeout').mock
  const longestWait = (): number => Math.max(...timers.calls.map(({ arguments: [, ms = 0] }) => ms))
  for (const n of [1, 2]) {
    remove(n)
    t.mock.timers.tick(500)
  }
  assert.ok(longestWait() <= IDLE_MS)
  remove(3)
  assert.ok(longestWait() > 90_000)
  service.close()
})

test('an item that is deleted during a rewrite is erased by the next one', (t) => {
  const { onDisk, remove, service } = filledIndex(t)
  t.after(() => service.close())
  // Mocked timers run those without a delay in the same tick.
  const { setTimeout: later } = globalThis
  t.mock.method(globalThis, 'setTimeout', (run: () => void, ms: number) => later(run, ms || 100))
  remove(1)
  t.mock.timers.tick(1_000)
  remove(10)
  for (let ms = 0; ms < 600_000; ms += 1_000) t.mock.timers.tick(1_000)
  assert.deepEqual([1, 10, 11].map(onDisk), [false, false, true])
})
