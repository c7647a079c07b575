import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import type { Candidate, SearchDocument, SearchQuery } from '../../../src/resolve/index.ts'
import { finderOf, fixedIndexOf } from '../../../src/starter/fixed-index.ts'
import { openMemorySearch } from '../../../src/storage/index.ts'

const document = (name: string, problem: string, context: string, ...fingerprints: string[]): SearchDocument => ({
  item: itemId(`k_${name}`),
  row: name.charCodeAt(0),
  fingerprints,
  terms: { problem, context, solution: '' },
  meta: name,
})

const DOCUMENTS = [
  document('a', 'port in use', 'listen port server'),
  document('b', 'module missing', 'node require constructor', 'common'),
  document('c', 'disk full', 'write server log file error', 'common', 'rare'),
  document('d', 'denied', 'port socket'),
  ...['e', 'f', 'g', 'h'].map((name) => document(name, `other${name}`, 'error')),
]
const find = finderOf(fixedIndexOf(DOCUMENTS))
const namesFor = (query: SearchQuery): string => find(query).reduce((all, { meta }) => all + meta, '')

test('the scores are those of SQLite, to which the ranking was fitted', async () => {
  const query = { fingerprints: [], terms: ['port', 'server', 'constructor', 'unknown'], limit: 10 }
  const index = openMemorySearch({ defer: (run) => run() })
  index.index(DOCUMENTS, [], 1, () => {})
  let expected: readonly Candidate[] = []
  index.find(query, (result) => (expected = result.ok ? result.value : []))
  await index.close()
  const found = find(query)
  assert.equal(namesFor(query), 'abdc')
  assert.equal(expected.length, found.length)
  for (const [at, { item, score }] of expected.entries()) {
    assert.equal(found[at]?.item, item)
    assert.ok(Math.abs(score - (found[at]?.score ?? 0)) < 0.02)
  }
})

test('documents with more fingerprints come first, then the best by their words, up to the limit', () => {
  assert.equal(namesFor({ fingerprints: ['common', 'rare'], terms: ['port'], limit: 3 }), 'cba')
  assert.equal(namesFor({ fingerprints: ['none'], terms: ['unknown'], limit: 3 }), '')
})

test('among equal scores the later rows win, and only their documents are read', () => {
  const index = fixedIndexOf(Array.from({ length: 500 }, (_, row) => ({ ...document('a', 'error', ''), row })))
  let reads = 0
  for (const one of index.documents) Object.defineProperty(one, 2, { get: () => String(++reads) })
  const rows = finderOf(index)({ fingerprints: [], terms: ['error'], limit: 3 }).map(({ row }) => row)
  assert.deepEqual(rows, [499, 498, 497])
  assert.equal(reads, 3)
})
