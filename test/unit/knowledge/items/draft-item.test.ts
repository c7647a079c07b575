import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkedItem, draftItem } from '../../../../src/knowledge/items/draft-item.ts'
import type { NewItem } from '../../../../src/answer/schemas/inputs.ts'
import { newerView, readBody, viewOf } from '../../../../src/knowledge/items/item-view.ts'
import { asSwarmError, itemId, nodeId, originId } from '../../../../src/common/index.ts'
import { HERE, THERE } from '../../../support/errors.ts'
import { Item, newItemId, type Revision } from '../../../../src/knowledge/index.ts'
import { storedExcerpt, understand } from '../../../../src/resolve/index.ts'

const by = { node: 'a', at: 5 }
const drafted = (input: Omit<NewItem, 'source'>): ReturnType<typeof draftItem> =>
  draftItem({ source: 'cli', ...input }, by)
const written = (input: Omit<NewItem, 'source'>): Item => Item.parse(drafted(input).item)
const idOf = (input: Omit<NewItem, 'source'>): string => newItemId(written(input), drafted(input).problem)

test('the same error with other output around it is the same problem', () => {
  const action = 'npm install left-pad'
  assert.notEqual(drafted({ action, error: HERE }).problem, undefined)
  assert.equal(idOf({ action, error: HERE }), idOf({ action, error: `${'building …\n'.repeat(50)}${THERE}` }))
  assert.notEqual(idOf({ action, error: HERE }), idOf({ action, error: HERE.replaceAll('left-pad', 'right-pad') }))
})

test('a guide gets its kind, its goal and ids for its steps', () => {
  const item = written({
    title: 'Add a port',
    guide: { steps: [{ do: 'one' }, { id: 'step-1', do: 'two', verify: 'rm -rf dist' }, { do: 'three' }] },
  })
  assert.ok(item.kind === 'guide' && item.guide)
  assert.equal(item.guide.goal, 'Add a port')
  assert.deepEqual(
    item.guide.steps.map(({ id }) => id),
    ['step-2', 'step-1', 'step-3'],
  )
  assert.deepEqual(item.guide.steps[1]?.verify, { run: 'rm -rf dist', risk: 'destructive' })
})

test('a message that is only a name gets its type in the title', () => {
  const error = 'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\nKeyError: \'name\'\n'
  assert.equal(written({ action: 'add it', error }).title, "KeyError: 'name'")
  assert.equal(
    written({ action: 'add it', error: 'java.lang.StackOverflowError\n\tat A.f(A.java:1)\n' }).title,
    'StackOverflowError',
  )
})

test('a question is the title of its answer', () => {
  const item = written({ qa: { question: 'Where is it?', response: 'There.' } })
  assert.deepEqual([item.kind, item.title], ['qa', 'Where is it?'])
})

test('the shortening of a long error is reported', () => {
  const long = `${'noise\n'.repeat(20_000)}${THERE.trim()}`
  const [cut] = drafted({ action: 'x', error: long }).shortened
  assert.equal(cut?.field, 'error')
  assert.equal(cut?.of, long.length)
  assert.ok((cut?.kept ?? 0) < 16_001)
  assert.deepEqual(drafted({ action: 'x', error: "Error: Cannot find module 'x'\n" }).shortened, [])
})

test('a refusal names the field, the value and the limit', () => {
  const refusal = (input: Omit<NewItem, 'source'>): string => {
    try {
      checkedItem(drafted(input).item)
      return 'taken'
    } catch (error) {
      return asSwarmError(error).why
    }
  }
  assert.equal(refusal({ action: 'x' }), 'taken')
  assert.equal(refusal({ action: 'x', title: 'y'.repeat(213) }), 'title: 213 characters, at most 200 are allowed')
  assert.equal(
    refusal({ action: 'x', tags: Array.from({ length: 17 }, (_, n) => `t${n}`) }),
    'tags: 17 entries, at most 16 are allowed',
  )
  assert.equal(
    refusal({ guide: { goal: 'g', steps: [{ do: 'z'.repeat(801) }] } }),
    'guide.steps.0.do: 801 characters, at most 800 are allowed',
  )
  const commands = Array.from({ length: 8 }, () => ({ run: 'é'.repeat(400) }))
  assert.match(
    refusal({ action: 'a', commands, text: 'é'.repeat(32_768) }),
    /^the item has \d+ bytes, the maximum is 65536/,
  )
  let deep: object = {}
  for (let level = 0; level < 20; level++) deep = { deep }
  assert.throws(() => checkedItem({ ...drafted({ action: 'x' }).item, deep }), /deeper than 16/)
})

const stored = (body: string): Revision => ({
  v: 1,
  item: itemId('k_aaaaaaaaaaaaaaaa'),
  origin: originId(nodeId('other'), '00000001'),
  seq: 1,
  hlc: 7 * 1024,
  priority: 1,
  deleted: false,
  body,
  sig: '',
})

test('`readBody` distinguishes items of a newer program from unreadable ones', () => {
  const item = { v: 1, kind: 'note', title: 't', text: 'x', provenance: { node: 'a', source: 'cli', at: 0 } }
  const is = (value: unknown): string => readBody(JSON.stringify(value)).is
  assert.equal(is(item), 'item')
  assert.equal(is({ ...item, v: 2 }), 'newer')
  assert.equal(is({ ...item, kind: 'recipe' }), 'newer')
  assert.equal(is({ ...item, kind: 'fix', title: 5 }), 'unreadable')
  assert.equal(is({ ...item, v: 0.5 }), 'unreadable')
  assert.equal(is([]), 'unreadable')
  assert.equal(readBody('{').is, 'unreadable')
  assert.equal(readBody(`${'['.repeat(50_000)}${']'.repeat(50_000)}`).is, 'unreadable')
})

test('an item of a newer program is shown without control characters', () => {
  const body = JSON.stringify({ v: 3, kind: 'recipe', title: 'soup\u001b[2J', provenance: { node: 'b' }, steps: [1] })
  assert.equal(viewOf({ row: 1, revision: stored(body) }), undefined)
  const view = newerView(stored(body))
  assert.deepEqual(
    [view?.newer, view?.v, view?.kind, view?.title, view?.provenance],
    [true, 3, 'recipe', 'soup', { node: 'b', at: 7 }],
  )
})

test('fields of an item never replace those of this node', () => {
  const body = JSON.stringify({
    v: 1,
    kind: 'note',
    title: 't',
    text: 'x',
    provenance: { node: 'a', source: 'cli', at: 0 },
    id: 'k_bbbbbbbbbbbbbbbb',
    newer: true,
    writtenBy: 'me',
    suspicious: [],
  })
  const view = viewOf({ row: 1, revision: stored(body) })
  assert.deepEqual([view?.id, view?.newer, view?.writtenBy], ['k_aaaaaaaaaaaaaaaa', undefined, 'other'])
  assert.equal(JSON.stringify(view).startsWith('{"id":"k_aaaa'), true)
})

test('what a guide says to avoid is kept as pitfalls of its first step', () => {
  const guide = { steps: [{ do: 'Add the switch.', pitfalls: ['It flashes.'] }] }
  const { item } = draftItem(
    { source: 'cli', guide, avoid: [{ tried: 'a filter', why: 'slow' }] },
    { node: 'a', at: 0 },
  )
  assert.match(JSON.stringify(item), /"pitfalls":\["It flashes.","Does not help: a filter \(slow\)"\]/)
})

test('the stored part of a text is read as the same error', () => {
  const frames = Array.from(
    { length: 40 },
    (_, at) => `  File "/srv/shop/m${at}.py", line 3, in f\n    return f(x)\n`,
  )
  const texts = [
    `Traceback (most recent call last):\n${frames.join('')}TypeError: the cart has no total`,
    `${`gcc ${'-Iinclude '.repeat(400)}-c cart.c\n`.repeat(8)}cart.c:3:1: error: 'total' undeclared`,
  ]
  for (const error of texts) {
    const { primary } = understand({ text: written({ action: 'Add it.', error }).error?.sample })
    assert.deepEqual(primary?.fingerprints, understand({ text: error }).primary?.fingerprints)
  }
})

test('a secret that a terminal wrapped is redacted whole', () => {
  const token = `ghp_${'aB3dE5gH7jK9'.repeat(3)}`
  const line = `Error: the request to the server of the shop was refused for this key ${token} and so on`
  const { item, redacted } = drafted({ action: 'Renew it.', error: `${line.slice(0, 80)}\n${line.slice(80)}` })
  assert.doesNotMatch(JSON.stringify(item), /gH7jK9/)
  assert.equal(redacted.length, 1)
  // These rows only look wrapped. Joined, they would hide where the token begins.
  const rows = `${'Error: the key of the shop was refused by the server'.padEnd(80, 'x')}\nsk-ant-api03-${token.slice(4)}aB3dE5gH7jK9aB3dE5gH7jK9`
  assert.doesNotMatch(JSON.stringify(drafted({ action: 'Renew it.', error: rows }).item), /gH7jK9/)
})

test('an error that loses only white space is not reported as shortened', () => {
  const error = 'npm ERR! code E401  \r\nnpm ERR! Unable to authenticate\r\n\r\n\r\nnpm ERR! log\n'
  assert.deepEqual(drafted({ action: 'x', error }).shortened, [])
})

test('an error whose reason is stored in English is not reported as shortened', () => {
  const error = 'cat: notes.txt: Datei oder Verzeichnis nicht gefunden'
  assert.deepEqual(drafted({ action: 'x', error }).shortened, [])
})

test('a prompt in a home directory of Windows is ignored after redaction too', () => {
  for (const prompt of ['PS C:\\Users\\dev\\shop> ', 'C:\\Users\\dev\\shop>', 'PS C:\\Users\\dev> ']) {
    const error = `${prompt}node orders.js\nError: Cannot find module 'left-pad'`
    const text = written({ action: 'x', error }).error?.sample ?? ''
    assert.equal(understand({ text }).detail.context, "Error: Cannot find module 'left-pad'")
  }
})

test('the sample is read as its own error, not as a neighbour with another name', () => {
  const missing = (name: string): string => `Error: Cannot find module '${name}'`
  const excerpt = `${missing('chalk')}\n${missing('left-pad')}`
  const { detail } = understand({ text: missing('left-pad') })
  assert.equal(storedExcerpt({ ...detail, excerpt }, 1_000), missing('left-pad'))
})
