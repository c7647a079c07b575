import assert from 'node:assert/strict'
import { test } from 'node:test'
import { marked } from 'marked'
import { itemId } from '../../../../src/common/index.ts'
import {
  bodyOfItem,
  frontOfItem,
  isPageOf,
  type ItemContent,
  itemsOfPage,
  pageText,
  readItemPage,
} from '../../../../src/repository/markdown/index.ts'

const ID = itemId('k_abcdefghijklmnop')
const PATCH = '--- a/a.md\n+++ b/a.md\n@@ -1,2 +1,2 @@\n-old\n+```\n \n'
const FIX = {
  kind: 'fix',
  title: 'The `ledger` is locked',
  tags: ['ledger'],
  applies: { packages: { pg: '>=8' } },
  error: { sample: 'Error: locked\n```\n## Remedy\n    at job.js:1' },
  solution: {
    cause: 'The job keeps its lock.',
    action: 'Release the lock.',
    commands: [{ run: 'make unlock', why: 'takes a second' }, { run: 'cat <<END\n## Check\nEND' }],
    patch: PATCH,
    verify: { run: 'npm test', expect: '3 passed' },
    avoid: [{ tried: 'Deleting the ledger' }],
  },
  text: 'Ask in the channel.',
} satisfies ItemContent

const pageOf = (item: ItemContent, evidence?: string): string =>
  pageText(frontOfItem(ID, item), bodyOfItem(item, evidence))
const isSame = (page: string): boolean => isPageOf(readItemPage(page) ?? assert.fail('no page of an item'), FIX)

test('a page gives back every part of its fix, whatever its code contains', () => {
  const { error, solution, ...rest } = FIX
  const read = JSON.parse(JSON.stringify(itemsOfPage('ledger', pageOf(FIX, 'worked twice'))))
  assert.deepEqual(read, [{ ...rest, ...solution, error: error.sample }])
})

test('a heading in the words of a fix does not become its check', () => {
  const solution = { action: 'Wait.\n\n## Check\n\nthe queue' }
  const { item } = readItemPage(pageOf({ ...FIX, solution })) ?? {}
  assert.deepEqual([item?.action, item?.verify], ['Wait.\n\n### Check\n\nthe queue', undefined])
})

test('evidence, line ends and wrapping do not make a page differ from its item, but a word does', () => {
  const page = pageOf(FIX, 'worked twice')
  assert.ok(isSame(page.replaceAll('\n', '\r\n')))
  assert.ok(isSame(page.replace('Release the lock', 'Release\nthe lock')))
  for (const word of ['unlock', 'keeps', '3 passed', 'Deleting', 'Error: locked', '>=8', '-old'])
    assert.equal(isSame(page.replace(word, 'other')), false, word)
})

test('a page with another id, or with broken front matter, is read like any page', () => {
  assert.equal(readItemPage('---\nid: intro\n---\n# Intro\n'), undefined)
  assert.equal(readItemPage(pageOf(FIX).replace('kind: fix', 'kind: [')), undefined)
})

test('text stays text on a page, and comes back as it was', () => {
  const title = String.raw`expected Array<string> in __init__ ![x](p.png) *.js \<b> and ${'`a<b>`'}`
  const page = pageOf({ ...FIX, title, solution: { action: title, cause: 'See:\n\n```sh\nls build' } })
  assert.doesNotMatch(marked.parse(page, { async: false }), /<(?:string|img|strong|em|b)\b/)
  const { item } = readItemPage(page) ?? {}
  assert.deepEqual([item?.title, item?.action, item?.cause], [title, title, 'See:\n\n```sh\nls build\n```'])
})
