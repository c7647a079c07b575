import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, unwrap } from '../../../../src/common/index.ts'
import { draftItem } from '../../../../src/knowledge/items/index.ts'
import { Item } from '../../../../src/knowledge/index.ts'
import { rank, sampleOf, toDocument, understand } from '../../../../src/resolve/index.ts'
import { updated } from '../../../../src/resolve/search/confirmed-sample.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'
import { openMemorySearch } from '../../../../src/node/storage/index.ts'
import { fixtures } from '../../../support/resolve-fixtures.ts'

/* Items and outcomes as a release with other rules of reading has stored them. */

const EARLIER_ID = itemId('k_aaaaaaaaaaaaaaaa')
const ERROR = 'Error: ER_NO_SUCH_TABLE: the ledger of the shop is missing'

for (const source of ['cli', 'import'] as const)
  test(`a fix from "${source}" finds its item, although that has the id of another fingerprint`, () => {
    const world = simulate({ seed: 1, nodes: 1 }).run(200)
    const share = (more: object) =>
      world.run(50).wait('a', 'share', { source, error: ERROR, action: 'Run the migrations', ...more })
    // That release kept the client's code in the message.
    const content = { error: { message: ERROR } }
    assert.equal(share({ source: 'import', content, imported: { id: EARLIER_ID } }).id, EARLIER_ID)
    const { duplicate, id } = share({})
    assert.deepEqual({ duplicate, id }, { duplicate: true, id: EARLIER_ID })
    assert.equal(share({ action: 'Restore the backup' }).duplicate, false)
  })

test('an outcome with an earlier template and its fingerprints still finds its item', () => {
  const shared = { source: 'cli', error: 'Error: the oven is cold', action: 'Run the migrations' } as const
  const item = Item.parse(draftItem(shared, { node: 'a', at: 0 }).item)
  const problem = understand({ text: 'Error: ER_NO_SUCH_TABLE: the ledger of 2026 is missing from the archive' })
  const today = sampleOf(problem)
  assert.ok(today)
  const template = `ER_NO_SUCH_TABLE: ${today.template}`
  const stored = { ...today, template, fingerprints: ['f2:template:0123456789abcdef'] }
  assert.deepEqual(updated(stored), { ...today, fingerprints: [...today.fingerprints, ...stored.fingerprints] })

  const index = openMemorySearch({ defer: (run) => run() })
  const found: string[] = []
  index.index([toDocument(item, EARLIER_ID, 1, { helped: [stored] })], [], 1, unwrap)
  index.find(problem.query, (result) => found.push(...rank(problem, unwrap(result)).map((match) => match.item)))
  void index.close()
  assert.deepEqual(found, [EARLIER_ID])
})

test("99 % of today's outcomes keep their template when they are read again", () => {
  const samples = fixtures().flatMap(({ text }) => sampleOf(understand({ text })) ?? [])
  const changed = samples.filter((sample) => updated(sample).template !== sample.template)
  assert.ok(changed.length <= 0.01 * samples.length, changed.map(({ template }) => template).join('\n'))
})
