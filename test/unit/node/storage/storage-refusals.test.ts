import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import Database from 'better-sqlite3'
import { connect, type Layout } from '../../../../src/node/storage/connection.ts'
import { explain } from '../../../../src/node/storage/database-file.ts'
import { makeBackup, openKnowledgeStore, openSearchIndex, readBackup } from '../../../../src/node/storage/index.ts'
import { type CommitIndex, knowledgeLayout } from '../../../../src/node/storage/knowledge-schema.ts'
import { knowledgeService } from '../../../../src/node/storage/knowledge-service.ts'
import { longTest } from '../../../support/effort.ts'
import { after, commit, everything, fixedClock, revisions, scratch } from '../../../support/storage.ts'
import { written } from '../../../support/storage-files.ts'

const opening = (file: string): Promise<unknown> => openKnowledgeStore({ file, clock: fixedClock }).open()

test('a newer format is refused, and the file is unchanged', async (t) => {
  const file = join(scratch(t), 'knowledge.db')
  await written(file, revisions(1, 3))
  const db = new Database(file)
  db.pragma('user_version = 99')
  db.close()
  const before = readFileSync(file)
  await assert.rejects(opening(file), {
    code: 'SWARM_STATE_DIR',
    why: /newer mcp-swarm \(format 99, this version knows \d+\)/,
  })
  assert.deepEqual(readFileSync(file), before)
})

test('a database of another program is refused, and unchanged', async (t) => {
  const file = join(scratch(t), 'knowledge.db')
  const db = new Database(file)
  db.exec('CREATE TABLE precious (x); INSERT INTO precious VALUES (1)')
  db.close()
  const before = readFileSync(file)
  await assert.rejects(opening(file), { code: 'SWARM_STATE_DIR', why: /database of another program/ })
  await assert.rejects(openSearchIndex({ file }).open(), { code: 'SWARM_STATE_DIR' })
  assert.deepEqual(readFileSync(file), before)
})

longTest('an impossible path is named, with a next step and no stack trace', async (t) => {
  const directory = scratch(t)
  writeFileSync(join(directory, 'file'), '')
  mkdirSync(join(directory, 'knowledge.db'))
  for (const file of [
    join(directory, 'file', 'knowledge.db'),
    join(directory, 'knowledge.db'),
    '/proc/none/knowledge.db',
  ]) {
    await assert.rejects(opening(file), {
      code: 'SWARM_STATE_DIR',
      next: /is a writable directory/,
    })
    await assert.rejects(openSearchIndex({ file }).open(), { code: 'SWARM_STATE_DIR' })
  }
})

const layout: Layout = {
  name: 'some',
  applicationId: 7,
  migrations: ['CREATE TABLE a (x)'],
  synchronous: 'FULL',
  cacheKiB: 100,
}

test('migrations run once each, in order', (t) => {
  const file = join(scratch(t), 'some.db')
  connect(file, layout).close()
  const later = {
    ...layout,
    migrations: [...layout.migrations, 'ALTER TABLE a ADD y', 'INSERT INTO a VALUES (1, 2)'],
  }
  for (let turn = 0; turn < 2; turn++) {
    const db = connect(file, later)
    assert.deepEqual(db.prepare('SELECT * FROM a').all(), [{ x: 1, y: 2 }])
    assert.equal(db.pragma('user_version', { simple: true }), 3)
    db.close()
  }
})

test('a failed migration keeps the version before it', (t) => {
  const file = join(scratch(t), 'some.db')
  connect(file, layout).close()
  assert.throws(() => connect(file, { ...layout, migrations: [...layout.migrations, 'DROP TABLE a; NONSENSE'] }))
  const db = connect(file, layout)
  assert.deepEqual(db.prepare('SELECT * FROM a').all(), [])
  db.close()
})

test('every connection syncs at every commit, whatever SQLite was compiled with', (t) => {
  const file = join(scratch(t), 'some.db')
  const db = connect(file, { name: 'some', applicationId: 7, migrations: [], synchronous: 'FULL', cacheKiB: 100 })
  t.after(() => db.close())
  assert.equal(db.pragma('synchronous', { simple: true }), 2)
  assert.equal(db.pragma('journal_mode', { simple: true }), 'wal')
  assert.equal(db.pragma('wal_autocheckpoint', { simple: true }), 4000)
})

test('a full disk: the commit is undone, reads work, and later writes succeed', (t) => {
  const db = connect(join(scratch(t), 'knowledge.db'), knowledgeLayout)
  const service = knowledgeService(db, db.name)
  t.after(() => service.close())
  service.answer([{ method: 'commit', args: [revisions(1, 5)] }])
  db.pragma('max_page_count = 40')
  const tooMuch = revisions(6, 40, { body: 'x'.repeat(60_000) })
  const [refused, read] = service.answer([
    { method: 'commit', args: [tooMuch] },
    { method: 'after', args: [0, 100] },
  ])
  assert.equal(refused?.ok ? 'ok' : refused?.error.code, 'SWARM_DISK_FULL')
  assert.equal(read?.ok && (read.value as unknown[]).length, 5)
  db.pragma('max_page_count = 100000')
  const [taken] = service.answer([{ method: 'commit', args: [tooMuch] }])
  assert.equal(taken?.ok && (taken.value as CommitIndex).items, 40)
})

test('a file that another program has locked costs a batch one time-out, and its reads are answered', (t) => {
  const db = connect(join(scratch(t), 'knowledge.db'), knowledgeLayout)
  const service = knowledgeService(db, db.name)
  const other = new Database(db.name)
  t.after(() => [other.close(), service.close()])
  db.pragma('busy_timeout = 1')
  other.exec('BEGIN IMMEDIATE')
  const { mock } = t.mock.method(db, 'exec')
  const answers = service.answer([
    { method: 'commit', args: [revisions(1, 1)] },
    { method: 'commit', args: [revisions(2, 2)] },
    { method: 'after', args: [0, 100] },
  ])
  assert.deepEqual(
    answers.map((one) => (one.ok ? 'ok' : one.error.code)),
    ['SWARM_STORE_IO', 'SWARM_STORE_IO', 'ok'],
  )
  assert.equal(mock.calls.filter((call) => call.arguments[0] === 'BEGIN IMMEDIATE').length, 1)

  const write = (): boolean | undefined => service.answer([{ method: 'commit', args: [revisions(1, 1)] }])[0]?.ok
  const pragma = t.mock.method(db, 'pragma').mock
  const skippedWaits = (): number => pragma.calls.filter((call) => call.arguments[0] === 'busy_timeout = 0').length
  assert.deepEqual([write(), skippedWaits()], [false, 1], 'later writes do not wait for the same lock')
  other.exec('ROLLBACK')
  assert.deepEqual([write(), write(), skippedWaits()], [true, true, 2])
})

test('a backup starts although a write in the same batch fails on a full disk', async (t) => {
  const dir = scratch(t)
  const db = connect(join(dir, 'knowledge.db'), knowledgeLayout)
  const service = knowledgeService(db, db.name)
  t.after(() => service.close())
  db.pragma('max_page_count = 40')
  const answers = service.answer([
    { method: 'startCopy', args: [join(dir, 'copy')] },
    { method: 'commit', args: [revisions(1, 40, { body: 'x'.repeat(60_000) })] },
    { method: 'startCopy', args: [join(dir, 'another')] },
  ])
  assert.deepEqual(
    answers.map((one) => one.ok || one.error.code),
    [true, 'SWARM_DISK_FULL', 'SWARM_CONFLICT'],
  )
  const state = (): string => JSON.stringify(service.answer([{ method: 'copyState', args: [] }]))
  while (state().includes('"ended":false')) await setImmediate()
  assert.doesNotMatch(state(), /error/)
})

longTest('an answer above the memory limit is cut, and has its full length', async (t) => {
  const store = openKnowledgeStore({ file: join(scratch(t), 'knowledge.db'), clock: fixedClock })
  t.after(() => store.close())
  await store.open()
  const body = 'x'.repeat(64 * 1024)
  for (let from = 1; from < 600; from += 100) await commit(store, revisions(from, from + 99, { body }))
  assert.equal((await after(store, 0, 1_000_000)).length, 256)
  assert.equal((await everything(store)).length, 600)
})

test('every failure has an explanation', () => {
  const coded = (code: string): Error => Object.assign(new Error('as the system says'), { code })
  const table: [string, string][] = [
    ['SQLITE_FULL', 'SWARM_DISK_FULL'],
    ['ENOSPC', 'SWARM_DISK_FULL'],
    ['SQLITE_CORRUPT_VTAB', 'SWARM_STORE_CORRUPT'],
    ['SQLITE_NOTADB', 'SWARM_STORE_CORRUPT'],
    ['SQLITE_IOERR_FSYNC', 'SWARM_STORE_IO'],
    ['EIO', 'SWARM_STORE_IO'],
    ['SQLITE_BUSY', 'SWARM_STORE_IO'],
    ['SQLITE_READONLY_DBMOVED', 'SWARM_STATE_DIR'],
    ['SQLITE_CANTOPEN', 'SWARM_STATE_DIR'],
    ['EACCES', 'SWARM_STATE_DIR'],
    ['EROFS', 'SWARM_STATE_DIR'],
    ['SQLITE_MISMATCH', 'SWARM_INTERNAL'],
    ['', 'SWARM_INTERNAL'],
  ]
  for (const [code, expected] of table) {
    const error = explain(coded(code), '/tmp/knowledge.db')
    assert.equal(error.code, expected, code)
    if (expected !== 'SWARM_INTERNAL') assert.ok(error.next, code)
  }
})

test('a backup with a changed row is refused with that reason', async (t) => {
  const folder = scratch(t)
  const store = openKnowledgeStore({ file: join(folder, 'knowledge.db'), clock: fixedClock })
  await store.open()
  await commit(store, revisions(1, 3))
  const about = { at: 0, version: '0', node: { id: 'a', name: 'a' }, swarm: 's' }
  const { file } = await makeBackup(store, join(folder, 'backup'), about, false)
  await store.close()
  new Database(file).exec('UPDATE revisions SET crc = 0 WHERE seq = 2').close()
  await assert.rejects(readBackup(file), { code: 'SWARM_STORE_CORRUPT', why: /do not match the checksum/ })
})

test('a database asks macOS to flush the cache of the drive', (t) => {
  const db = connect(join(scratch(t), 'knowledge.db'), knowledgeLayout)
  assert.equal(db.pragma('fullfsync', { simple: true }), 1)
  db.close()
})
