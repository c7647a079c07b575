import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { SwarmError } from '../../../src/common/index.ts'
import { createBackups } from '../../../src/node/backups.ts'
import { connect } from '../../../src/node/storage/connection.ts'
import { makeBackup, readBackup } from '../../../src/node/storage/index.ts'
import { knowledgeLayout } from '../../../src/node/storage/knowledge-schema.ts'
import { revisions, scratch } from '../../support/storage.ts'
import { written } from '../../support/storage-files.ts'
import { longTest } from '../../support/effort.ts'

test('a backup that a wrong clock dated in the future does not make the next one due', (t) => {
  const backups = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(backups, { recursive: true }))
  for (const day of ['20261122', '20301122']) writeFileSync(join(backups, `scheduled-${day}T000000Z.backup`), '')
  const scheduled = createBackups({
    clock: { now: () => Date.UTC(2026, 10, 22, 1) },
    config: { backup: { everyHours: 24, keep: 7 } },
    paths: { backups },
  } as never)
  assert.equal(scheduled.facts.next, Date.UTC(2026, 10, 23))
})

test('a node that is far behind replaces no backup', async (t) => {
  const backups = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(backups, { recursive: true }))
  const file = join(backups, 'nightly.backup')
  writeFileSync(file, 'everything')
  const { make } = createBackups({
    config: { backup: {} },
    paths: { backups },
    engine: { ask: () => Promise.reject(new SwarmError('SWARM_BEHIND', 'much is missing')) },
  } as never)
  await assert.rejects(make({ file, force: true }), { code: 'SWARM_BEHIND' })
  assert.equal(readFileSync(file, 'utf8'), 'everything')
})

test('the backups of a store that was lost and begun again do not push out the last complete one', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const backups = join(dir, 'backups')
  mkdirSync(backups)
  for (const day of ['20261120', '20261121'])
    writeFileSync(join(backups, `scheduled-${day}T000000Z.backup`), Buffer.alloc(2 ** 20))
  const db = connect(join(dir, 'knowledge.db'), knowledgeLayout)
  t.after(() => db.close())
  const made = Promise.withResolvers<void>()
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const stop = createBackups({
    clock: { now: () => Date.UTC(2026, 10, 22, 1) },
    config: { backup: { everyHours: 24, keep: 1 } },
    paths: { backups, restore: join(dir, 'restore.backup'), restorePrivate: join(dir, 'restore.private') },
    engine: { ask: () => Promise.resolve({}), status: () => ({ items: 1 }), expectRestored: () => {} },
    source: { copyTo: (file: string) => db.backup(file) },
    remark: (_level: string, text: string) => text.includes('failed') && made.reject(new Error(text)),
    record: () => made.resolve(),
  } as never).start()
  t.mock.timers.tick(1_000)
  t.mock.timers.reset()
  await made.promise.finally(stop)
  assert.deepEqual(readdirSync(backups), ['scheduled-20261121T000000Z.backup', 'scheduled-20261122T010000Z.backup'])
})

longTest('a restore at the start that a full disk stops counts as missing, and is tried again', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const paths = nodePaths(statePaths({}, dir), 'a')
  mkdirSync(paths.dir, { recursive: true })
  await written(join(dir, 'knowledge.db'), revisions(1, 3))
  const db = connect(join(dir, 'knowledge.db'), knowledgeLayout)
  t.after(() => db.close())
  const about = { at: 0, version: '1', node: { id: 'a', name: 'a' }, swarm: 's' }
  await makeBackup({ copyTo: async (file) => void (await db.backup(file)) }, paths.restore, about, false)
  let [isFull, missing] = [true, 0]
  let remarked = Promise.withResolvers<string>()
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const stop = createBackups({
    config: { backup: {} },
    paths,
    swarm: about.swarm,
    engine: {
      ask: () =>
        isFull
          ? Promise.reject(new SwarmError('SWARM_DISK_FULL', 'no space'))
          : Promise.resolve({ added: 3, known: 0, refused: 0 }),
      status: () => ({ items: 3 }),
      expectRestored: (count: number) => (missing = count),
    },
    remark: (_level: string, text: string) => remarked.resolve(text),
    record: () => {},
  } as never).start()
  t.after(stop)
  assert.match(await remarked.promise, /is incomplete.*not all items were restored/)
  assert.ok(missing > 0)
  isFull = false
  remarked = Promise.withResolvers()
  t.mock.timers.tick(60_000)
  assert.match(await remarked.promise, /3 new/)
  assert.equal(missing, 0)
})

test('a backup to a full disk asks to run the command again', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const source = { copyTo: () => Promise.reject(new SwarmError('SWARM_DISK_FULL', 'no space')) }
  await assert.rejects(makeBackup(source, join(dir, 'a'), {} as never, false), {
    code: 'SWARM_DISK_FULL',
    next: /run the command again/,
  })
})

test('an automatic backup to a disk that is not mounted reports the folder', async (t) => {
  const dir = scratch(t)
  symlinkSync(join(dir, 'unmounted'), join(dir, 'backups'))
  const remarked = Promise.withResolvers<string>()
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const backups = createBackups({
    clock: Date,
    config: { backup: { everyHours: 24 } },
    paths: { backups: join(dir, 'backups'), restore: join(dir, 'restore.backup') },
    engine: { ask: () => Promise.resolve({}), status: () => ({ items: 1 }), expectRestored: () => {} },
    remark: (_level: string, text: string) => remarked.resolve(text),
  } as never)
  t.after(backups.start())
  t.mock.timers.tick(1_000)
  assert.match(await remarked.promise, /automatic backup failed/)
  assert.match(backups.facts.trouble ?? '', /cannot be used: .*backups: a file is in the way/)
})

test('a backup may have the longest file name, and a longer one is refused', async (t) => {
  const dir = scratch(t)
  const db = connect(join(dir, 'knowledge.db'), knowledgeLayout)
  t.after(() => db.close())
  const source = { copyTo: async (file: string) => void (await db.backup(file)) }
  const longest = join(dir, '備'.repeat(85))
  await makeBackup(source, longest, {} as never, false)
  await (await readBackup(longest)).close()
  await assert.rejects(makeBackup(source, `${longest}x`, {} as never, false), { code: 'SWARM_OUTPUT_FILE' })
  for (const file of [`${longest}x`, join(longest, 'x')])
    await assert.rejects(readBackup(file), { code: 'SWARM_NOT_FOUND' })
})
