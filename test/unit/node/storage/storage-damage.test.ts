import assert from 'node:assert/strict'
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { suite, test, type TestContext } from 'node:test'
import type { Revision } from '../../../../src/knowledge/index.ts'
import { openKnowledgeFile } from '../../../../src/node/storage/knowledge-service.ts'
import { openKnowledgeStore } from '../../../../src/node/storage/index.ts'
import { commit, fixedClock, ORIGIN, result, revision, scratch } from '../../../support/storage.ts'
import {
  besides,
  cut,
  kept,
  mixed,
  overwrite,
  PAGE,
  reopened,
  sizeOf,
  written,
  writtenToLog,
} from '../../../support/storage-files.ts'
import { effort, longTest } from '../../../support/effort.ts'

const garbage = (length: number): Uint8Array => Buffer.alloc(length, 'garbage ')
const ALL = mixed(1, 200)

/** Checks that every saved revision equals one that was written. Returns how many were lost. */
function lostOf(all: readonly Revision[], saved: readonly Revision[]): number {
  const bySeq = new Map(all.map((one) => [one.seq, one]))
  for (const one of saved) assert.deepEqual(one, bySeq.get(one.seq))
  return all.length - saved.length
}

async function damaged(t: TestContext, harm: (file: string) => void): Promise<string> {
  const file = join(scratch(t), 'knowledge.db')
  await written(file, ALL)
  harm(file)
  return file
}

suite('storage: damage found at opening', () => {
  test('a garbage header: every revision is saved, and the file is kept', async (t) => {
    const file = await damaged(t, (file) => overwrite(file, 0, garbage(100)))
    const before = readFileSync(file)
    const { state, revisions } = await reopened(file)
    assert.equal(lostOf(ALL, revisions), 0)
    assert.deepEqual([state.items, state.row], [200, 200])
    assert.match(state.repaired ?? '', /200 revisions were saved/)
    assert.match(state.repaired ?? '', /knowledge\.db\.damaged-20261122T\d{6}Z/)
    assert.deepEqual(readFileSync(kept(file)[0] as string), before)
  })

  test('a lost first page costs nothing', async (t) => {
    const file = await damaged(t, (file) => overwrite(file, 0, garbage(PAGE)))
    assert.equal(lostOf(ALL, (await reopened(file)).revisions), 0)
  })

  test('a truncated file returns everything before the cut', async (t) => {
    const file = await damaged(t, (file) => cut(file, Math.floor(sizeOf(file) * 0.6)))
    const { state, revisions } = await reopened(file)
    const lost = lostOf(ALL, revisions)
    assert.ok(lost > 0 && lost < 150, `${lost} lost`)
    assert.match(state.repaired ?? '', new RegExp(`${200 - lost} revisions were saved`))
  })

  longTest('any single damaged page costs only the rows with a part in it', async (t) => {
    const source = await damaged(t, () => {})
    const pages = sizeOf(source) / PAGE
    let repairs = 0
    for (let page = 0; page < pages; page += effort(99, 33)) {
      const file = `${source}-${page}`
      copyFileSync(source, file)
      overwrite(file, page * PAGE + PAGE / 2, garbage(PAGE / 2))
      const { service, state } = openKnowledgeFile({ file, now: 0 })
      const [answer] = service.answer([{ method: 'after', args: [0, 1000] }])
      service.close()
      // The check at opening skips the texts. A damaged text is found and repaired when it is read.
      if (!answer?.ok) {
        assert.equal(answer?.error.code, 'SWARM_STORE_CORRUPT')
        assert.equal(state.repaired, undefined)
      }
      const { revisions } = await reopened(file)
      repairs += kept(file).length
      assert.ok(lostOf(ALL, revisions) <= 40, `page ${page}: ${lostOf(ALL, revisions)} lost`)
    }
    assert.ok(repairs > 6, `${repairs} repairs`)
  })

  longTest('a file of another kind is kept, and the store starts empty', async (t) => {
    const file = join(scratch(t), 'knowledge.db')
    writeFileSync(file, 'my shopping list\n'.repeat(1000))
    const { state, revisions } = await reopened(file)
    assert.deepEqual(revisions, [])
    assert.match(state.repaired ?? '', /0 revisions were saved/)
    assert.match(readFileSync(kept(file)[0] as string, 'utf8'), /shopping/)
  })

  longTest('an empty file is reported', async (t) => {
    const file = join(scratch(t), 'knowledge.db')
    writeFileSync(file, '')
    assert.match((await reopened(file)).state.repaired ?? '', /was an empty file/)
    assert.equal((await reopened(file)).state.repaired, undefined)
  })

  longTest('rows keep their numbers, and those of lost rows are not used again', async (t) => {
    const file = await damaged(t, (file) => cut(file, Math.floor(sizeOf(file) * 0.6)))
    const store = openKnowledgeStore({ file, clock: fixedClock })
    t.after(() => store.close())
    await store.open()
    const report = await commit(store, [revision({ seq: 5000 })])
    assert.ok((report.stored[0]?.row ?? 0) > 200)
  })

  longTest('two repairs within one second keep both files', async (t) => {
    const file = await damaged(t, (file) => overwrite(file, 0, garbage(100)))
    await reopened(file)
    overwrite(file, 0, garbage(100))
    assert.equal(lostOf([...ALL, revision({ seq: 1_000_000 })], (await reopened(file)).revisions), 0)
    assert.equal(kept(file).length, 2)
  })

  test('an interrupted repair is completed', async (t) => {
    const file = await damaged(t, () => {})
    copyFileSync(file, `${file}.salvaged`)
    cut(file, 0)
    renameSync(file, `${file}.damaged-20261122T100000Z`)
    const { state, revisions } = await reopened(file)
    assert.equal(lostOf(ALL, revisions), 0)
    assert.match(state.repaired ?? '', /200 revisions were saved/)
    assert.deepEqual(besides(file), ['knowledge.db.damaged-20261122T100000Z'])
  })
})

suite('storage: damage with a write-ahead log', () => {
  /** A copy of a file with 200 revisions, and 50 more in its write-ahead log. */
  async function withLog(t: TestContext, harm: (file: string) => void): Promise<string> {
    const live = await damaged(t, () => {})
    const close = writtenToLog(live, mixed(201, 250))
    const file = `${live}-copy.db`
    for (const end of ['', '-wal']) copyFileSync(live + end, file + end)
    close()
    harm(file)
    return file
  }
  const both = mixed(1, 250)

  test('an undamaged write-ahead log is part of the store', async (t) => {
    const { state, revisions } = await reopened(await withLog(t, () => {}))
    assert.equal(state.repaired, undefined)
    assert.deepEqual(revisions, both)
  })

  longTest('a garbage header of the file: the write-ahead log is saved too', async (t) => {
    const file = await withLog(t, (file) => overwrite(file, 0, garbage(100)))
    assert.equal(lostOf(both, (await reopened(file)).revisions), 0)
  })

  longTest('a file cut to nothing: the write-ahead log is saved, which SQLite would delete', async (t) => {
    const file = await withLog(t, (file) => cut(file, 0))
    const { state, revisions } = await reopened(file)
    assert.match(state.repaired ?? '', /its write-ahead log was not/)
    assert.ok(lostOf(both, revisions) <= 200)
    assert.ok(revisions.some(({ seq }) => seq === 250))
  })

  test('a garbage header of the write-ahead log: its revisions are saved, which SQLite would ignore', async (t) => {
    const file = await withLog(t, (file) => overwrite(`${file}-wal`, 0, garbage(32)))
    const { state, revisions } = await reopened(file)
    assert.match(state.repaired ?? '', /header of its write-ahead log/)
    assert.equal(lostOf(both, revisions), 0)
    assert.equal(kept(file).length, 2)
  })
})

suite('storage: damage found in use', () => {
  test('a body with a flipped bit is never returned, and repaired at the next opening', async (t) => {
    const file = await damaged(t, (file) => {
      const bytes = readFileSync(file)
      const { sig, body } = ALL[2] as Revision
      // Splitting a page leaves old bytes in its free space, so every copy of this text is changed.
      const text = Buffer.from(sig + body)
      for (let place = bytes.indexOf(text); place >= 0; place = bytes.indexOf(text, place + 1))
        overwrite(file, place + 1000, Buffer.from('y'))
    })
    const store = openKnowledgeStore({ file, clock: fixedClock })
    t.after(() => store.close())
    assert.equal((await store.open()).repaired, undefined)
    const read = await result<unknown>((done) => store.range(ORIGIN, 1, 200, 1e9, done))
    assert.equal(read.ok ? 'ok' : read.error.code, 'SWARM_STORE_CORRUPT')
    // Everything else continues to work.
    await commit(store, [revision({ seq: 300 })])
    await store.close()
    const { state, revisions } = await reopened(file)
    assert.match(state.repaired ?? '', /while it was in use/)
    assert.equal(lostOf([...ALL, revision({ seq: 300 })], revisions), 1)
    assert.equal((await reopened(file)).state.repaired, undefined)
  })
})
