import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { revisionHash } from '../../../../src/common/index.ts'
import {
  isNewer,
  type KnowledgeStore,
  type Revision,
  revisionId,
  type StoredRevision,
  versionsOf,
} from '../../../../src/knowledge/index.ts'
import { openKnowledgeStore } from '../../../../src/node/storage/index.ts'
import {
  body,
  commit,
  everything,
  fixedClock,
  headsOf,
  ORIGIN,
  OTHER,
  revision,
  scratch,
  someItem,
  value,
} from '../../../support/storage.ts'
import { effort } from '../../../support/effort.ts'

const arbitraryRevision: fc.Arbitrary<Revision> = fc
  .record({
    seq: fc.integer({ min: 1, max: 12 }),
    origin: fc.constantFrom(ORIGIN, OTHER),
    item: fc.integer({ min: 1, max: 5 }).map(someItem),
    hlc: fc.integer({ min: 1, max: 4 }),
    priority: fc.constantFrom(1, 50, 100),
    deleted: fc.boolean(),
    kind: fc.constantFrom('fix', 'note'),
  })
  .map(({ kind, ...part }) => revision({ ...part, body: part.deleted ? '' : body('é'.repeat(part.seq), kind) }))

/** Some of them follow others, of the same item or not. */
const arbitraryBatches = fc
  .array(fc.array(fc.tuple(arbitraryRevision, fc.nat(40)), { maxLength: 8 }), { maxLength: 8 })
  .map((batches) => {
    const before: Revision[] = []
    return batches.map((batch) =>
      batch.map(([one, pick]) => {
        const followed = before[pick]
        const written = followed ? { ...one, follows: [revisionId(followed)] } : one
        before.push(written)
        return written
      }),
    )
  })

/** A simple reference: the same rules on an array. */
class Dumb {
  readonly rows: Revision[] = []

  add(batch: readonly Revision[]): number {
    let stored = 0
    for (const one of batch) {
      const known = this.rows.findIndex((held) => held.origin === one.origin && held.seq === one.seq)
      const held = this.rows[known]
      if (held && revisionHash(held) <= revisionHash(one)) continue
      if (held) this.rows.splice(known, 1)
      this.rows.push(one)
      stored += 1
    }
    return stored
  }
  head(item: Revision['item']): Revision | undefined {
    return this.rows
      .filter((one) => one.item === item)
      .reduce<Revision | undefined>((best, one) => (best && !isNewer(one, best) ? best : one), undefined)
  }
  versions(item: Revision['item']): readonly Revision[] {
    return this.rows.filter((one) => one.item === item).sort((a, b) => (isNewer(a, b) ? -1 : 1))
  }
  get conflicts(): Revision['item'][] {
    const items = [...new Set(this.rows.map(({ item }) => item))].sort()
    return items.filter((item) => versionsOf(this.versions(item)).copies.length > 0)
  }
  get heads(): Revision[] {
    return [...new Set(this.rows.map(({ item }) => item))].map((item) => this.head(item) as Revision)
  }
}

async function check(store: KnowledgeStore, dumb: Dumb): Promise<void> {
  const items = [1, 2, 3, 4, 5, 6].map(someItem)
  assert.deepEqual(await everything(store), dumb.rows)
  const heads = await headsOf(store, items)
  assert.deepEqual(
    heads.map(({ revision }) => revision),
    items.map((item) => dumb.head(item)).filter((head) => head !== undefined),
  )
  const versions = await value<readonly StoredRevision[]>((done) => store.versions(items, done))
  assert.deepEqual(
    versions.map(({ revision }) => revision),
    items.flatMap((item) => dumb.versions(item)),
  )
  const conflicts = await value<readonly Revision['item'][]>((done) => store.conflicts('', 100, done))
  assert.deepEqual(conflicts, dumb.conflicts)
}

test('the store matches a plain array after any writes, and after reopening', async (t) => {
  const directory = scratch(t)
  let run = 0
  await fc.assert(
    fc.property(arbitraryBatches, async (batches) => {
      const file = join(directory, `${(run += 1)}.db`)
      const store = openKnowledgeStore({ file, clock: fixedClock })
      const dumb = new Dumb()
      await store.open()
      for (const batch of batches) {
        const report = await commit(store, batch)
        assert.equal(report.stored.length, dumb.add(batch))
        assert.equal(report.items, dumb.heads.filter(({ deleted }) => !deleted).length)
      }
      await check(store, dumb)
      await store.close()
      const again = openKnowledgeStore({ file, clock: fixedClock })
      const { conflicts, hlcMax, items } = await again.open()
      assert.deepEqual(
        [conflicts, hlcMax, items],
        [
          dumb.conflicts.length,
          Math.max(0, ...batches.flat().map(({ hlc }) => hlc)),
          dumb.heads.filter(({ deleted }) => !deleted).length,
        ],
      )
      await check(again, dumb)
      await again.close()
    }),
    { numRuns: effort(4, 20), seed: 20_261_122 },
  )
})
