import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rank, sampleOf, toDocument, understand } from '../../../src/resolve/index.ts'
import { parse } from '../../../src/resolve/parse.ts'
import { itemId } from '../../../src/common/index.ts'
import { effort } from '../../support/effort.ts'
import { briefFixtures, fixtures } from '../../support/resolve-fixtures.ts'
import { fix, knowing, note } from '../../support/resolve-world.ts'
import { matchOf } from '../../support/shared-fix.ts'

const inUse = (port: number, file: string): string =>
  `Error: listen EADDRINUSE: address already in use :::${port}\n    at Server.setupListenHandle (node:net:1)\n    at start (${file}:12:3) {\n  code: 'EADDRINUSE',\n  syscall: 'listen',\n  port: ${port}\n}\n`

test('finds a fix when paths, numbers and names differ, and explains the match', () => {
  const ask = knowing({ port: fix(inUse(3000, '/home/ana/shop/a.js')) })
  const [match] = ask({
    text: inUse(8080, '/Users/mike/x/b.js')
      .split('\n')
      .map((line) => `web-1  | ${line}`)
      .join('\n'),
  })
  assert.equal(match?.item, 'port')
  assert.equal(match?.band, 'known')
  assert.ok(match?.why.includes('same message, other names'))
  assert.ok(match?.differs.includes('port 8080 instead of 3000'), match?.differs.join())
})

test('each fixture finds itself, or one with the same message; as a known fix unless it is generic', () => {
  const all = fixtures().filter((_, at) => at % effort(5, 1) === 0)
  const ask = knowing(Object.fromEntries(all.map(({ name, text }) => [name, fix(text)])))
  // The same error from two compilers, or on a terminal and in a pipe, counts as one.
  const said = new Map(all.map(({ name, text }) => [name, parse(text).occurrences[0]?.template]))
  for (const { name, text } of all) {
    const [match] = ask({ text })
    assert.equal(said.get(match?.item ?? ''), said.get(name), `${name}: ${match?.item}`)
    if (!understand({ text }).detail.isGeneric) assert.equal(match?.band, 'known', name)
  }
})

test('shows which names differ', () => {
  const failed = (name: string): string =>
    `Traceback (most recent call last):\n  File "a.py", line 3, in load\n    x["y"]\nKeyError: '${name}'\n`
  const [match] = knowing({ key: fix(failed('name')) })({ text: failed('title') })
  assert.deepEqual(match?.differs, ['name title instead of name'])
})

test('an unknown error has no known fix', () => {
  const all = briefFixtures()
  for (const { name, text, expect } of all.filter((_, at) => at % effort(12, 1) === 0)) {
    const others = all.filter((other) => other.name !== name && other.expect['template'] !== expect['template'])
    const ask = knowing(Object.fromEntries(others.map((other) => [other.name, fix(other.text)])))
    const known = ask({ text }).filter(({ band }) => band === 'known')
    assert.deepEqual(known, [], name)
  }
})

test('a fix for the error itself comes before a page on its code', () => {
  const error = (name: string): string =>
    `error[E0432]: unresolved import \`${name}\`\n --> src/a.rs:1:5\n  |\n1 | use ${name};\n`
  const page = note({ code: 'E0432', tool: 'rustc' }, 'An import was unresolved.', 'E0432')
  const [match] = knowing({ page, own: fix(error('cart::total')) })({ text: error('cart::total') })
  assert.equal(match?.item, 'own')
})

test('another crash of the same program does not match, even a fix that worked before', () => {
  const crash = (file: string, line: string, error: string): string =>
    `/srv/${file}:1\n${line}\n      ^\n\n${error}\n    at Module._compile (node:internal/modules/cjs/loader:1929:14)\n\nNode.js v24.21.0\n`
  const text = crash('shop/t.js', "const c = require('./cfg.json'); check(c)", 'Error: port 9000 is above the limit')
  const { meta } = toDocument(
    fix(text, 'use another port', { title: 'port 9000 is above the limit' }),
    itemId('port'),
    1,
    { helped: [sampleOf(understand({ text }))].flatMap((one) => one ?? []) },
  )
  const candidate = { item: itemId('port'), row: 1, meta, fingerprints: [], score: 15 }
  for (const [line, error] of [
    ['null.total', "TypeError: Cannot read properties of null (reading 'total')"],
    ['console.log(a); let a = 1', "ReferenceError: Cannot access 'a' before initialization"],
    ['const a = {}; a.go()', 'TypeError: a.go is not a function'],
  ] as const)
    assert.deepEqual(rank(understand({ text: crash('js/a.js', line, error) }), [candidate]), [], error)
})

test('finds a document by its error code', () => {
  const ask = knowing({
    E0382: note(
      { code: 'E0382', tool: 'rustc' },
      'A variable was used after its contents have been moved elsewhere.',
    ),
  })
  const [match] = ask({ text: 'error[E0382]: borrow of moved value: `x`\n --> src/main.rs:4:5\n  |\n' })
  assert.equal(match?.item, 'E0382')
  assert.ok(match?.why.includes('same error code E0382'))
})

test('finds a document by its message template', () => {
  const ask = knowing({ TS2304: note({ tool: 'tsc', message: "Cannot find name '{0}'." }, 'x') })
  assert.equal(ask({ text: "a.ts(1,1): error: Cannot find name 'prcie'." })[0]?.item, 'TS2304')
})

test('finds a note by an error in its title', () => {
  const ask = knowing({
    a: note({}, 'Install tzdata.', 'ZoneInfoNotFoundError: No time zone found with key Europe/Paris'),
    b: note({}, 'y', 'How we deploy'),
  })
  const [match] = ask({ text: 'ZoneInfoNotFoundError: No time zone found with key Asia/Tokyo' })
  assert.equal(match?.item, 'a')
})

test('an empty text finds nothing', () => {
  const ask = knowing({ a: fix(inUse(1000, 'a.js')) })
  for (const text of ['', '   \n\n', '\u001b[0m', '-----\n=====\n', '{}']) assert.deepEqual(ask({ text }), [])
})

test('documents stay within the limits of the index', () => {
  const long = fix(
    `${inUse(1, 'a.js')}${'words and more_words of logText 12345\n'.repeat(300)}`.slice(0, 16_000),
    'x'.repeat(4000),
  )
  const document = toDocument(long, itemId('a'), 7)
  assert.equal(document.row, 7)
  assert.ok(document.fingerprints.length <= 64)
  assert.ok(Buffer.byteLength(document.meta) <= 8192)
  for (const print of document.fingerprints) assert.match(print, /^f2:[a-z]+:[0-9a-f]{16}$/)
})

test('an unrelated error of the same project is no possible match', () => {
  const traceback = (code: string, error: string): string =>
    `Traceback (most recent call last):\n  File "/srv/acme/webshop/orders/app.py", line 1, in <module>\n    ${code}\n${error}`
  const fix = { error: traceback('import yaml', "ModuleNotFoundError: No module named 'yaml'"), action: 'Install it' }
  assert.equal(matchOf(fix, traceback('charge(card)', 'PermissionError: payment gateway said no')), undefined)
})
