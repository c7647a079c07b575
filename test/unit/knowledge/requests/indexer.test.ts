import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failed, itemId, type Result, seededRandom, SwarmError } from '../../../../src/common/index.ts'
import { Indexer, type IndexerParts, withoutGaps } from '../../../../src/knowledge/requests/indexer.ts'
import { revisionAt } from '../../../../bench/texts.ts'
import { steps } from '../../../support/node-context.ts'
import { indexLagOf } from '../../../../src/knowledge/requests/catch-up.ts'

test('items that arrive while the index is checked count as work', () => {
  const checks: ((result: Result<number>) => void)[] = []
  const nothing = (): void => {}
  const indexer = new Indexer({
    store: { after: (_row, _max, done) => done({ ok: true, value: [] }) },
    search: { mayVanish: true, standing: (done) => void checks.push(done) } as IndexerParts['search'],
    heads: () => steps([]),
    row: 0,
    onError: nothing,
    isHeld: () => false,
    tried: () => ({ helped: [], failed: [] }),
    onIndexed: nothing,
  })
  while (checks.length === 0) indexer.tick()
  assert.equal(indexer.isBusy, false)
  indexer.kick()
  assert.equal(indexer.isBusy, true)
  checks[0]?.({ ok: true, value: 0 })
  assert.equal(indexer.isBusy, false)
})

test('a store that closes because the node stops is no reason for a warning', () => {
  const warnings: string[] = []
  const indexer = new Indexer({
    store: { after: (_row, _max, done) => done(failed(new SwarmError('SWARM_STOPPING', 'the store is closed'))) },
    search: {} as IndexerParts['search'],
    heads: () => steps([]),
    row: 0,
    onError: (text) => void warnings.push(text),
    isHeld: () => false,
    tried: () => ({ helped: [], failed: [] }),
    onIndexed: () => {},
  })
  indexer.kick()
  assert.deepEqual(warnings, [])
})

const idle: IndexerParts = {
  store: { after: (_row, _max, done) => done({ ok: true, value: [] }) },
  search: {} as IndexerParts['search'],
  heads: () => steps([]),
  row: 0,
  onError: () => {},
  isHeld: () => false,
  tried: () => ({ helped: [], failed: [] }),
  onIndexed: () => {},
}

test('a backlog is indexed in short steps, and a single item without a pause', () => {
  const random = seededRandom(1)
  const all = Array.from({ length: 41 }, (_, at) => ({ revision: revisionAt(random, at), row: at + 1 }))
  let stored = all.slice(0, 40)
  const paused: (() => void)[] = []
  let built = 0
  const indexer = new Indexer({
    ...idle,
    store: { after: (row, _max, done) => done({ ok: true, value: stored.slice(row) }) },
    heads: (items) => steps(stored.filter(({ revision }) => items.some((item) => item === revision.item))),
    search: {
      index: (_documents, _gone, _row, done) => done({ ok: true, value: undefined }),
    } as IndexerParts['search'],
    tried: (item) => ((built += 1), idle.tried(item)),
    pause: (resume) => void paused.push(resume),
  })
  for (let step: (() => void) | undefined = () => indexer.kick(); step; step = paused.pop()) {
    const before = built
    step()
    assert.ok(built - before <= 2, `${built - before} documents without a pause`)
  }
  assert.deepEqual([built, indexer.row], [40, 40])
  stored = all
  indexer.kick()
  assert.equal(indexer.row, 41)
})

const FAILURE = failed(new SwarmError('SWARM_DISK_FULL', 'the disk is full'))

test('a failure is over when the index works again, even if there is nothing to index', () => {
  let state: Result<number> = FAILURE
  const search = { mayVanish: true, standing: (done) => done(state) } as IndexerParts['search']
  const indexer = new Indexer({ ...idle, search })
  while (indexer.trouble === null) indexer.tick()
  state = { ok: true, value: 0 }
  for (let tick = 0; tick < 100; tick++) indexer.tick()
  assert.equal(indexer.trouble, null)
})

test('items to index again are retried after a failed pass', () => {
  const item = itemId('k_aaaaaaaaaaaaaaaa')
  const read: string[] = []
  const results: Result<void>[] = [FAILURE]
  const search = {
    standing: (done) => done({ ok: true, value: 0 }),
    index: (_documents, _gone, _row, done) => done(results.shift() ?? { ok: true, value: undefined }),
  } as IndexerParts['search']
  const indexer = new Indexer({ ...idle, search, heads: (items) => (read.push(...items), steps([])) })
  indexer.renew([item])
  for (let tick = 0; tick < 100; tick++) indexer.tick()
  assert.deepEqual(read, [item, item])
})

test('a small lag is reported only if the index cannot be written', () => {
  const lag = (isStuck: boolean) => indexLagOf({ rows: () => ({ stored: 11, indexed: 10, isStuck }) })
  assert.deepEqual([lag(false), lag(true)], [{}, { unindexed: 1 }])
})

test('the row numbers that a repair skips do not count as unindexed', () => {
  const lag = (indexed: number) =>
    indexLagOf({ rows: () => ({ ...withoutGaps(2 ** 32 + 50, indexed), isStuck: true }) })
  assert.deepEqual([10, 60, 2 ** 32 + 50].map(lag), [{ unindexed: 40 }, { unindexed: 1 }, {}])
})
