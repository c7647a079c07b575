import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../../src/common/index.ts'
import { connectMemory } from '../../../../src/node/storage/connection.ts'
import { searchHandler, searchLayout } from '../../../../src/node/storage/search-service.ts'

test('a cursor from before a restart does not continue a search for other words', () => {
  const db = connectMemory(searchLayout)
  const before = searchHandler(db).methods
  const documents = ['docker', 'docker', 'python', 'python'].map((problem, at) => ({
    item: itemId(`k_${at}`),
    row: at + 1,
    fingerprints: [],
    terms: { problem, context: '', solution: '' },
    meta: '{}',
  }))
  before.index(documents, [], 4)
  const query = { facets: [], words: ['docker'], limit: 1 }
  const after = before.browse(query).next ?? ''
  const { browse } = searchHandler(db).methods
  browse({ ...query, words: ['python'] })
  assert.deepEqual(browse({ ...query, after }), { hits: [], next: null, lost: true })
})
