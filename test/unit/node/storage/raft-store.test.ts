import assert from 'node:assert/strict'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { suite, test, type TestContext } from 'node:test'
import type { Clock, Done } from '../../../../src/common/index.ts'
import {
  crc32c,
  encodeState,
  type RaftBatch,
  type RaftState,
  type RaftStore,
} from '../../../../src/swarm/raft/index.ts'
import { openRaftStore } from '../../../../src/node/storage/index.ts'
import type { RaftFs } from '../../../../src/node/storage/raft-store.ts'
import { systemError, watchedFs } from '../../../support/raft-fs.ts'
import { bornState, dataEntry, SWARM } from '../../../support/raft-log.ts'
import { fixedClock, result, scratch, value } from '../../../support/storage.ts'

const born = bornState({ hard: { term: 1, vote: null } })
const DAY_MS = 24 * 3600 * 1000

const create = (store: RaftStore, state: RaftState): Promise<void> => value((done) => store.create(state, done))
const write = (store: RaftStore, batch: RaftBatch): Promise<void> => value((done) => store.write(batch, done))
const codeOf = async (call: (done: Done<void>) => void): Promise<string> => {
  const answer = await result(call)
  return answer.ok ? 'ok' : answer.error.code
}

interface Place {
  readonly directory: string
  readonly file: string
  store(clock?: Clock): RaftStore
  names(): readonly string[]
  readonly losses: readonly string[]
}

function placeOf(t: TestContext, fs?: RaftFs): Place {
  const directory = join(scratch(t), 'raft')
  const losses: string[] = []
  const onLoss = (why: string): void => void losses.push(why)
  return {
    losses,
    directory,
    file: join(directory, 'raft.wal'),
    store: (clock = fixedClock) => {
      const store = openRaftStore({ directory, swarm: SWARM, clock, onLoss, ...(fs ? { fs } : {}) })
      t.after(() => store.close())
      return store
    },
    names: () => readdirSync(directory).sort(),
  }
}

async function opened(place: Place): Promise<RaftStore> {
  const store = place.store()
  await store.open()
  return store
}

suite('the folder of the Raft state', () => {
  test('belongs to this user alone, with all its files', async (t) => {
    const place = placeOf(t)
    const store = await opened(place)
    await create(store, born)
    assert.deepEqual(place.names(), ['raft.wal'])
    assert.equal(statSync(place.directory).mode & 0o777, 0o700)
    for (const name of place.names()) assert.equal(statSync(join(place.directory, name)).mode & 0o777, 0o600)
  })

  test('keeps the log of a group that was left for a week, and a damaged one', async (t) => {
    const place = placeOf(t)
    const store = await opened(place)
    for (const group of ['a/../b', 'g2', 'g2', 'g2']) await create(store, { ...born, group })
    await store.close()
    const now = fixedClock.now()
    const old = [`old-a____b-${now}.wal`, `old-g2-${now}.wal`, `old-g2-${now + 1}.wal`]
    assert.deepEqual(place.names(), [...old, 'raft.wal'])
    assert.match(readFileSync(join(place.directory, old[0] as string), 'utf8'), /a\/..\/b/)

    writeFileSync(place.file, 'nothing of ours')
    const found = await place.store().open()
    assert.ok(found.kind === 'damaged' && found.why.includes(join(place.directory, `corrupt-${now}.wal`)))
    writeFileSync(join(place.directory, 'raft.wal.new'), 'the draft of a life that ended')
    assert.deepEqual(await place.store({ now: () => now + 7 * DAY_MS }).open(), { kind: 'nothing' })
    assert.deepEqual(place.names(), [`corrupt-${now}.wal`, ...old])
    await place.store({ now: () => now + 7 * DAY_MS + 2 }).open()
    assert.deepEqual(place.names(), [])
  })

  test('reports a truncated, empty or damaged log once, and no torn write', async (t) => {
    const place = placeOf(t)
    const store = await opened(place)
    await create(store, born)
    const index = born.snapshot.index + 1
    const before = readFileSync(place.file)
    await write(store, { entries: [dataEntry(index, 1)] })
    await write(store, { checkpoint: { ...born.snapshot, index } })
    await write(store, { entries: [dataEntry(index + 1, 1)] })
    await store.close()
    const whole = readFileSync(place.file)
    const lossesWith = async (log: Uint8Array): Promise<readonly string[]> => {
      const known = place.losses.length
      writeFileSync(place.file, log)
      await (await opened(place)).close()
      return place.losses.slice(known)
    }
    assert.deepEqual(await lossesWith(whole.subarray(0, -3)), [])
    assert.deepEqual(await lossesWith(before), [`${place.file} was truncated`])
    assert.deepEqual(await lossesWith(before), [])
    assert.deepEqual(await lossesWith(new Uint8Array()), [`${place.file} is empty`])
    assert.deepEqual(await lossesWith(before.subarray(0, 50)), [`${place.file} cannot be used`])
  })

  test('is not changed if a newer version wrote in it', async (t) => {
    const place = placeOf(t)
    await (await opened(place)).close()
    const header = Buffer.from(JSON.stringify({ format: 2 }))
    const magic = [...encodeState(born, SWARM)][0]?.subarray(0, 4) ?? []
    const bytes = Buffer.concat([Buffer.from(magic), Buffer.alloc(8), header])
    bytes.writeUInt32BE(header.length, 8)
    bytes.writeUInt32BE(crc32c(bytes.subarray(8)), 4)
    writeFileSync(place.file, bytes)
    const store = place.store()
    await assert.rejects(store.open(), { code: 'SWARM_RAFT_NEWER', next: /raft\.wal away/ })
    assert.equal(await codeOf((done) => store.create(born, done)), 'SWARM_RAFT_NEWER')
    assert.deepEqual(readFileSync(place.file), bytes)
  })

  test('cannot be opened below a file', async (t) => {
    const directory = join(scratch(t), 'file')
    writeFileSync(directory, '')
    const store = openRaftStore({ directory: join(directory, 'raft'), swarm: SWARM, clock: fixedClock })
    await assert.rejects(store.open(), { code: 'SWARM_STATE_DIR' })
    assert.equal(await codeOf((done) => store.create(born, done)), 'SWARM_STATE_DIR')
  })
})

suite('the log file', () => {
  test('gets waiting batches in one record with one sync', async (t) => {
    const calls: string[] = []
    const place = placeOf(
      t,
      watchedFs((call) => calls.push(call)),
    )
    const store = await opened(place)
    await create(store, born)
    calls.length = 0
    const entries = Array.from({ length: 64 }, (_, at) => dataEntry(at + 1, 1))
    await Promise.all(entries.map((entry) => write(store, { entries: [entry] })))
    assert.deepEqual(calls, ['write raft.wal', 'datasync raft.wal'])
    calls.length = 0
    const large = [65, 66, 67].map((index) => dataEntry(index, 1, 'x'.repeat(700_000)))
    await Promise.all(large.map((entry) => write(store, { entries: [entry] })))
    assert.equal(calls.filter((call) => call === 'datasync raft.wal').length, 2)
    const found = await store.open()
    assert.deepEqual(found.kind === 'state' && found.state.entries, [...entries, ...large])
  })

  test('is compacted when most of it is outdated, and continues', async (t) => {
    const place = placeOf(t)
    const store = await opened(place)
    await create(store, born)
    let most = 0
    let last = 0
    for (let index = 1; index <= 400; index++) {
      await write(store, { entries: [dataEntry(index, 1, 'x'.repeat(10_000))] })
      if (index % 20 === 0)
        await write(store, { snapshot: { ...born.snapshot, index, term: 1, data: `at ${index}` } })
      most = Math.max(most, statSync(place.file).size)
      last = index
    }
    assert.ok(most < 1.5 * 1024 * 1024, `the file grew to ${most}`)
    await write(store, { entries: [dataEntry(last + 1, 1)] })
    const found = await store.open()
    assert.ok(found.kind === 'state')
    assert.equal(found.state.snapshot.data, 'at 400')
    assert.deepEqual(found.state.entries, [dataEntry(401, 1)])
    assert.deepEqual(place.names(), ['raft.wal'])
  })

  test('continues if there is no space to compact it', async (t) => {
    let isNarrow = false
    const fs = watchedFs((call) => {
      if (isNarrow && call === 'open raft.wal.new') throw systemError('ENOSPC')
    })
    const place = placeOf(t, fs)
    const store = await opened(place)
    await create(store, born)
    isNarrow = true
    for (let turn = 0; turn < 12; turn++)
      await write(store, { entries: [dataEntry(1, 1, 'x'.repeat(200_000))], hard: { term: turn + 1, vote: null } })
    assert.ok(statSync(place.file).size > 2_000_000)
    isNarrow = false
    const found = await store.open()
    assert.ok(found.kind === 'state' && found.state.hard.term === 12)
    assert.ok(statSync(place.file).size < 300_000)
  })

  test('is complete even if the system accepts only a part per call', async (t) => {
    const system = watchedFs(() => {})
    const fs: RaftFs = {
      ...system,
      open: async (...args) => {
        const handle = await system.open(...args)
        return { ...handle, write: (bytes, from, length, at) => handle.write(bytes, from, Math.min(length, 7), at) }
      },
    }
    const store = await opened(placeOf(t, fs))
    await create(store, born)
    await write(store, { entries: [dataEntry(1, 1)] })
    const found = await store.open()
    assert.ok(found.kind === 'state' && found.state.entries.length === 1)
  })

  test('is set aside by a hard link, or by renaming where there are none', async (t) => {
    const fs = watchedFs((call) => {
      if (call.startsWith('link')) throw systemError('EPERM')
    })
    const place = placeOf(t, fs)
    const store = await opened(place)
    await create(store, born)
    await create(store, { ...born, group: 'g2' })
    assert.deepEqual(place.names(), [`old-g1-${fixedClock.now()}.wal`, 'raft.wal'])
    const found = await store.open()
    assert.ok(found.kind === 'state' && found.state.group === 'g2')
  })
})

suite('failing disks', () => {
  for (const [call, code, expected] of [
    ['datasync raft.wal', 'EIO', 'SWARM_STORE_IO'],
    ['write raft.wal', 'EIO', 'SWARM_STORE_IO'],
    ['write raft.wal', 'ENOSPC', 'SWARM_DISK_FULL'],
    ['write raft.wal', 'EDQUOT', 'SWARM_DISK_FULL'],
    ['datasync raft.wal', 'ENOSPC', 'SWARM_DISK_FULL'],
    ['write raft.wal', 'EROFS', 'SWARM_STATE_DIR'],
  ] as const)
    test(`${code} at ${call}: ${expected}, and nothing is written until the store is opened again`, async (t) => {
      let fault: string | undefined
      const calls: string[] = []
      const fs = watchedFs((name) => {
        calls.push(name)
        if (name === call && fault) throw systemError(fault)
      })
      const place = placeOf(t, fs)
      const store = await opened(place)
      await create(store, born)
      await write(store, { entries: [dataEntry(1, 1)] })
      fault = code
      const together = [2, 3].map((index) => codeOf((done) => store.write({ entries: [dataEntry(index, 1)] }, done)))
      assert.deepEqual(await Promise.all(together), [expected, expected])
      fault = undefined
      calls.length = 0
      // Entry 4 would leave a gap, and entry 2 might be there twice.
      assert.equal(await codeOf((done) => store.write({ entries: [dataEntry(4, 1)] }, done)), expected)
      assert.equal(await codeOf((done) => store.write({ entries: [dataEntry(2, 1)] }, done)), expected)
      assert.equal(calls.length, 0)
      const found = await store.open()
      assert.ok(found.kind === 'state')
      const { entries } = found.state
      assert.ok(entries.length === 1 || call.startsWith('datasync'), `${entries.length} entries`)
      // The recovered data is in a new file, because the pages of the old one may not be on disk.
      assert.ok(calls.includes('rename raft.wal.new') && calls.includes('sync raft.wal'))
      await write(store, { entries: [dataEntry(entries.length + 1, 1)] })
    })

  test('failure while compacting: acknowledged entries are there, and nothing more is written', async (t) => {
    let isBroken = false
    const fs = watchedFs((call) => {
      if (isBroken && call === 'rename raft.wal.new') throw systemError('EIO')
    })
    const store = await opened(placeOf(t, fs))
    await create(store, born)
    isBroken = true
    const large = 'x'.repeat(600_000)
    await write(store, { entries: [dataEntry(1, 1, large)] })
    await write(store, { entries: [dataEntry(2, 1, large)] })
    assert.equal(await codeOf((done) => store.write({ entries: [dataEntry(3, 1)] }, done)), 'SWARM_STORE_IO')
    isBroken = false
    const found = await store.open()
    assert.ok(found.kind === 'state' && found.state.entries.length === 2)
  })
})
