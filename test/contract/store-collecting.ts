import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeOf, privateOriginOf, revisionHash, SetSum } from '../../src/common/index.ts'
import {
  type Collected,
  type KnowledgeStore,
  type Revision,
  revisionId,
  type StoredRevision,
} from '../../src/knowledge/index.ts'
import { body, commit, everything, headsOf, ORIGIN, OTHER, revision, someItem, value } from '../support/storage.ts'
import type { Opened, StorePlace } from './store-contract.ts'
import { longTest } from '../support/effort.ts'

/**
 * Tests of forgetting deleted items, dropping revisions by number, sums up to a time, and the side table for unreadable
 * revisions.
 */
export function collecting(place: StorePlace, opened: Opened): void {
  const collect = async (store: KnowledgeStore, horizon: number): Promise<readonly number[]> => {
    const seqs: number[] = []
    for (;;) {
      const { more, removed } = await value<Collected>((done) => store.collect(horizon, false, done))
      seqs.push(...removed.map(({ seq }) => seq))
      if (!more) return seqs.sort((a, b) => a - b)
    }
  }
  const item = someItem(1)
  const live = revision({ seq: 1, hlc: 10 })
  const written = revision({ seq: 2, item: someItem(2), hlc: 20 })
  const gone = revision({ seq: 3, item: someItem(2), hlc: 30, deleted: true, body: '' })

  test('a deleted item older than the watermark is removed with all versions, and its numbers stay known', async (t) => {
    const next = place(t)
    const store = next()
    await store.open()
    await commit(store, [live, written, gone])
    assert.deepEqual(await collect(store, 29), [])
    assert.deepEqual(await collect(store, 30), [2, 3])
    assert.deepEqual(await collect(store, 30), [])
    assert.deepEqual(await everything(store), [live])
    assert.deepEqual(await headsOf(store, [someItem(2)]), [])
    await store.close()
    const again = next()
    t.after(() => again.close())
    const state = await again.open()
    assert.deepEqual(state.gone, { sure: new Map([[ORIGIN, [[2, 3]]]]), reported: new Map() })
    assert.deepEqual([state.items, state.have], [1, new Map([[ORIGIN, [[1, 1]]]])])
  })

  test('an item deleted by another node keeps its tombstone', async (t) => {
    const store = await opened(t)
    await commit(store, [written, { ...gone, origin: OTHER }])
    assert.deepEqual(await collect(store, 100), [])
  })

  test('removed revisions are reported by their content address', async (t) => {
    const store = await opened(t)
    await commit(store, [written, gone])
    const { removed } = await value<Collected>((done) => store.collect(30, false, done))
    assert.deepEqual(
      new Set(removed.map(({ hash }) => hash)),
      new Set([written, gone].map((one) => revisionHash(one))),
    )
  })

  test('an item written again after its deletion stays', async (t) => {
    const store = await opened(t)
    await commit(store, [written, gone, revision({ seq: 4, item: someItem(2), hlc: 40 })])
    assert.deepEqual(await collect(store, 100), [])
  })

  for (const origin of [ORIGIN, OTHER])
    test(`newer versions do not matter for removal: by ${origin === ORIGIN ? 'the same' : 'another'} node`, async (t) => {
      const store = await opened(t)
      const again = revision({ seq: 4, item: someItem(2), hlc: 40, origin })
      await commit(store, [written, gone, again])
      assert.deepEqual(await collect(store, 30), [2, 3])
      assert.deepEqual(
        (await headsOf(store, [someItem(2)])).map(({ revision }) => revision),
        [again],
      )
      assert.deepEqual(await everything(store), [again])
      const deleted = revision({ seq: 5, item: someItem(2), hlc: 50, origin, deleted: true, body: '' })
      await commit(store, [deleted])
      assert.deepEqual(await collect(store, 49), [])
      assert.deepEqual(await collect(store, 50), [4, 5])
    })

  test('the newest sixteen versions and all conflicting ones of a long history stay', async (t) => {
    const store = await opened(t)
    const line = [revision({ seq: 1, item, hlc: 1 })]
    for (let seq = 2; seq <= 30; seq++)
      line.push(revision({ seq, item, hlc: seq, follows: [revisionId(line.at(-1) as Revision)] }))
    const copy = revision({ seq: 1, item, hlc: 2, origin: OTHER, body: body('on its own') })
    await commit(store, [...line, copy])
    assert.deepEqual(await collect(store, 20), [1, 2, 3])
    assert.deepEqual(
      await collect(store, 100),
      Array.from({ length: 10 }, (_, at) => at + 4),
    )
    const { length } = await value<readonly StoredRevision[]>((done) => store.versions([item], done))
    assert.equal(length, 18)
    assert.deepEqual(await value<readonly string[]>((done) => store.conflicts('', 10, done)), [item])
  })

  test('private versions are trimmed too, and push out no shared one, which other nodes keep', async (t) => {
    const store = await opened(t)
    const line = [revision({ seq: 1, item, hlc: 1 })]
    for (let seq = 2; seq <= 30; seq++) {
      const origin = seq > 10 ? privateOriginOf(ORIGIN) : ORIGIN
      line.push(revision({ seq, item, origin, hlc: seq, follows: [revisionId(line.at(-1) as Revision)] }))
    }
    await commit(store, line)
    assert.deepEqual(await collect(store, 100), [11, 12, 13])
  })

  longTest('many deleted items are removed in steps, and nothing else', async (t) => {
    const store = await opened(t)
    const all = Array.from({ length: 600 }, (_, at) => [
      revision({ seq: at * 2 + 1, item: someItem(at), hlc: 10 }),
      revision({ seq: at * 2 + 2, item: someItem(at), hlc: at % 3 === 0 ? 11 : 99, deleted: true, body: '' }),
    ]).flat()
    await commit(store, all)
    assert.equal((await collect(store, 50)).length, 400)
    assert.equal((await everything(store)).length, 800)
    assert.equal((await collect(store, 99)).length, 800)
  })

  test('drop removes a tombstone only with the versions that it deletes', async (t) => {
    const store = place(t)()
    t.after(() => store.close())
    await store.open()
    await commit(store, [live, written, gone])
    await value<Collected>((done) => store.drop([[ORIGIN, [[3, 3]]]], 30, null, done))
    assert.deepEqual(await everything(store), [live])
  })

  test("drop leaves the keeper's current versions, but not its deleted items", async (t) => {
    const store = place(t)()
    t.after(() => store.close())
    await store.open()
    await commit(store, [live, written, gone])
    await value<Collected>((done) => store.drop([[ORIGIN, [[1, 3]]]], 30, nodeOf(ORIGIN), done))
    assert.deepEqual(await everything(store), [live])
  })

  test('drop removes the given numbers up to the given time', async (t) => {
    const next = place(t)
    const store = next()
    await store.open()
    await commit(store, [live, written, gone])
    const dropped = await value<Collected>((done) => store.drop([[ORIGIN, [[1, 9]]]], 20, null, done))
    assert.deepEqual(
      dropped.removed.map(({ seq }) => seq),
      [1, 2],
    )
    assert.deepEqual(await everything(store), [gone])
    await value<void>((done) =>
      store.markGone(
        [
          [OTHER, [[3, 5]]],
          [OTHER, [[6, 7]]],
        ],
        done,
      ),
    )
    await store.close()
    const again = next()
    t.after(() => again.close())
    assert.deepEqual((await again.open()).gone, {
      sure: new Map(),
      reported: new Map([
        [ORIGIN, [[1, 2]]],
        [OTHER, [[3, 7]]],
      ]),
    })
  })

  test('the checksum up to a time covers all public revisions, in any order of arrival', async (t) => {
    const store = await opened(t)
    await commit(store, [gone, revision({ seq: 9, origin: privateOriginOf(ORIGIN), hlc: 1 }), live, written])
    const sum = (until: number): Promise<string> => value<string>((done) => store.sum(until, done))
    const expected = new SetSum()
    assert.equal(await sum(9), expected.hex)
    for (const one of [written, live]) expected.add(revisionHash(one))
    assert.equal(await sum(29), expected.hex)
    expected.add(revisionHash(gone))
    assert.equal(await sum(30), expected.hex)
  })

  test('an entry of the side table survives a restart, until it is removed', async (t) => {
    const next = place(t)
    const store = next()
    await store.open()
    const parked = { kind: 'parked', key: 'a', body: '1' } as const
    await value<void>((done) => store.writeSideTable([parked, { kind: 'mark', key: 'a', body: '2' }], [], done))
    await value<void>((done) => store.writeSideTable([{ ...parked, body: '3' }], [{ kind: 'mark', key: 'a' }], done))
    await store.close()
    const again = next()
    t.after(() => again.close())
    assert.deepEqual((await again.open()).sideTable, [{ ...parked, body: '3' }])
  })
}
