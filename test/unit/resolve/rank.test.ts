import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judged, rank, sampleOf, toDocument, understand } from '../../../src/resolve/index.ts'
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

test('each fixture finds itself, or one with the same message, as a known fix', () => {
  const all = fixtures().filter((_, at) => at % effort(5, 1) === 0)
  const ask = knowing(Object.fromEntries(all.map(({ name, text }) => [name, fix(text)])))
  // The same error from two compilers, or on a terminal and in a pipe, counts as one.
  const said = new Map(all.map(({ name, text }) => [name, parse(text).occurrences[0]?.template]))
  for (const { name, text } of all) {
    const [match] = ask({ text })
    assert.equal(said.get(match?.item ?? ''), said.get(name), `${name}: ${match?.item}`)
    assert.equal(match?.band, 'known', name)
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

test('a short title that the text contains does not make another error known', () => {
  const denied = "npm error code EACCES\nnpm error Error: EACCES: permission denied, mkdir '/usr/lib/node_modules'"
  const ask = knowing({ denied: { ...fix(denied), title: 'npm install' } })
  const [match] = ask({ text: '$ npm install\nnpm error Unsupported URL Type "workspace:": workspace:*' })
  assert.equal(match?.band, 'similar')
})

/** The first text is known; the second one reads like it and needs another fix. */
const alike: readonly (readonly [string, string])[] = [
  [
    'remote: error: GH013: Repository rule violations found for main.\nremote: - Push cannot contain secrets',
    'remote: error: GH013: Repository rule violations found for main.\nremote: - Changes must be made by pull request',
  ],
  ['psql: ERROR:  relation "a" does not exist', 'psql: ERROR:  relation "a" already exists'],
  [
    "TypeError: f() missing 1 required positional argument: 'x'",
    "TypeError: A.f() missing 1 required positional argument: 'self'",
  ],
  [
    "a.ts(1,1): error TS2339: Property 'a' does not exist on type 'B'.",
    "a.ts(1,1): error TS2540: Cannot assign to 'a' because it is a read-only property.",
  ],
  ["x.o: undefined reference to `total'", "x.o: undefined reference to `main'"],
  [
    "Error: EACCES: permission denied, open '/etc/x'\n    at f (a.js:1:1)",
    'Error: listen EACCES: permission denied 0.0.0.0:80\n    at f (a.js:1:1)',
  ],
  [
    "Error: ENOENT: no such file or directory, open './a.json'\n    at f (a.js:1:1)",
    "Error: EEXIST: file already exists, mkdir './a'\n    at f (a.js:1:1)",
  ],
  ["AttributeError: 'NoneType' object has no attribute 'x'", "AttributeError: 'dict' object has no attribute 'x'"],
  [
    "Error: Cannot find module 'express'\n    at f (a.js:1:1)",
    "Error: Cannot find module './cart'\n    at f (a.js:1:1)",
  ],
  [
    'error[E0502]: cannot borrow `v` as mutable because it is also borrowed as immutable\n --> a.rs:1:1',
    'error[E0499]: cannot borrow `v` as mutable more than once at a time\n --> a.rs:1:1',
  ],
  [
    'Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?',
    'permission denied while trying to connect to the Docker daemon socket at unix:///var/run/docker.sock',
  ],
  ['curl: (7) Failed to connect to localhost port 80', 'curl: (28) Operation timed out after 1000 milliseconds'],
  [
    'CMake Error at FindPkgConfig.cmake:619 (message):\n  The following required packages were not found:\n\n   - libzstd',
    'CMake Error at FindPkgConfig.cmake:619 (message):\n  The following required packages were not found:\n\n   - gtk+-3.0',
  ],
]
for (const [known, other] of alike) {
  test(`does not take "${other.slice(0, 60)}" for its look-alike`, () => {
    assert.notEqual(knowing({ known: fix(known) })({ text: other })[0]?.band, 'known')
  })
}

test('a fix for the error itself comes before a page on its code', () => {
  const error = (name: string): string =>
    `error[E0432]: unresolved import \`${name}\`\n --> src/a.rs:1:5\n  |\n1 | use ${name};\n`
  const page = note({ code: 'E0432', tool: 'rustc' }, 'An import was unresolved.', 'E0432')
  const [match] = knowing({ page, own: fix(error('cart::total')) })({ text: error('orders::sum') })
  assert.equal(match?.item, 'own')
})

test('a message that clients wrap in types of their own is one problem', () => {
  const said = 'Resource not accessible by integration\n    at f (a.js:1:1)'
  const token = fix(`Error: ${said}`, 'grant it', { title: 'workflow token lacks a permission' })
  const other = fix('Error: Resource not accessible by personal access token\n    at f (a.js:1:1)')
  const ask = knowing({ token, other })
  assert.equal(ask({ text: `HttpError: ${said}` })[0]?.band, 'known')
})

/** A fault that any program may have, thrown in two places. */
const faults = {
  'of Python': (file: string, code: string) =>
    `Traceback (most recent call last):\n  File "/srv/${file}.py", line 7, in load\n    ${code}\nIndexError: list index out of range\n`,
  'of Node.js': (file: string, code: string) =>
    `TypeError: Cannot read properties of undefined (reading 'map')\n    at ${code.replaceAll(/\W/g, '')} (/srv/${file}.js:7:3)\n    at main (/srv/main.js:1:1)\n`,
  'of Java': (file: string, code: string) =>
    `Exception in thread "main" java.lang.NullPointerException\n\tat shop.${code.replaceAll(/\W/g, '')}(${file}.java:7)\n\tat shop.Main.main(Main.java:1)\n`,
}
for (const [language, thrown] of Object.entries(faults))
  test(`a fault ${language} is known in the file that threw it, and possible elsewhere`, () => {
    const title = 'price list has no header'
    const ask = knowing({ fault: fix(thrown('prices', 'row[4]'), 'add the header', { title }) })
    assert.equal(ask({ text: thrown('prices', 'row[4]') })[0]?.band, 'known')
    assert.equal(ask({ text: thrown('chess', 'board[x + 1]') })[0]?.band, 'similar')
  })

for (const [known, asked] of [
  [
    "thread 'main' panicked at src/prices.rs:4:30:\ncalled `Result::unwrap()` on an `Err` value: NotPresent",
    "thread 'main' panicked at src/board.rs:9:1:\ncalled `Result::unwrap()` on an `Err` value: NotPresent",
  ],
  [
    'fetching the prices of the shop\nurllib.error.HTTPError: HTTP Error 500: Internal Server Error',
    'asking for the weather of tomorrow\nurllib.error.HTTPError: HTTP Error 500: Internal Server Error',
  ],
] as const)
  test(`"${asked.slice(-28)}" is known in its original context, and possible in another`, () => {
    const ask = knowing({
      known: fix(known, 'restart it', { title: 'the import is too old' }),
      port: fix(inUse(1, 'a.js')),
    })
    assert.equal(ask({ text: known })[0]?.band, 'known')
    assert.equal(ask({ text: asked })[0]?.band, 'similar')
  })

test('a reason of the operating system alone is a possible match at most', () => {
  const ask = knowing({
    arch: fix('bash: ./agent: cannot execute binary file: Exec format error'),
    port: fix(inUse(1, 'a.js')),
  })
  assert.equal(ask({ text: 'cannot execute binary file: Exec format error' })[0]?.band, 'similar')
})

test('one line of an error with several finds it as a possible match', () => {
  const sample = `@  WARNING: UNPROTECTED PRIVATE KEY FILE!  @
Permissions 0644 for '/home/ann/.ssh/id_rsa' are too open.
It is required that your private key files are NOT accessible by others.`
  const ask = knowing({ key: fix(sample), port: fix(inUse(1, 'a.js')) })
  const [match] = ask({ text: 'It is required that your private key files are NOT accessible by others.' })
  assert.equal(match?.item, 'key')
  assert.equal(match?.band, 'similar')
  assert.ok((match?.confidence ?? 0) >= 0.3)
})

test('a fix with the words of a clear error comes before one that shares only the lines around it', () => {
  const line = 'error: the packages below could not be prepared for the release archive'
  const built = (words: string): string =>
    words.replaceAll(/\w+/g, 'compiled $& with warnings about old names').replaceAll('names ', 'names\n')
  const maps = built('maps roads rivers lakes hills towns ports bridges tunnels valleys harbours islands')
  const ask = knowing({
    keys: fix(`fatal: the signature of the keyring has expired\n${built('keys rings seals locks')}\n${line}`),
    maps: fix(`${maps}\nfatal: the disk of the map server is full`),
  })
  assert.equal(ask({ text: line })[0]?.item, 'keys')
  assert.equal(ask({ text: `${maps}\n${line}` })[0]?.item, 'keys')
  // These words say only that something failed, so the lines around them decide.
  assert.equal(ask({ text: `${maps}\nerror: the release archive failed with exit code 1` })[0]?.item, 'maps')
})

test('among items that barely match, one about the same library comes first', () => {
  const missing = (name: string): string =>
    `java.lang.NoClassDefFoundError: ${name}\n\tat org.acme.Cart.open(Cart.java:12)\n`
  const samples = ['org/acme/Cart', 'ch/qos/logback/core/util/Dates', 'com/fasterxml/jackson/annotation/JsonKey']
  const candidates = samples.map((name, at) => {
    const { item, meta, row } = toDocument(fix(missing(name)), itemId(name), at)
    return { item, meta, row, fingerprints: [], score: [1000, 40, 30][at] ?? 0 }
  })
  const problem = understand({ text: missing('com/fasterxml/jackson/databind/SubTypes') })
  assert.deepEqual(
    judged(problem, candidates).map(({ candidate }) => candidate.item),
    [samples[0], samples[2], samples[1]],
  )
})

test('another crash of the same program does not match, even a fix that worked before', () => {
  const crash = (file: string, line: string, error: string): string =>
    `/srv/${file}:1\n${line}\n      ^\n\n${error}\n    at Module._compile (node:internal/modules/cjs/loader:1929:14)\n\nNode.js v24.21.0\n`
  const text = crash('shop/t.js', "const c = require('./cfg.json'); check(c)", 'Error: port 9000 is above the limit')
  const { meta } = toDocument(
    fix(text, 'use another port', { title: 'port 9000 is above the limit' }),
    itemId('port'),
    1,
    undefined,
    [sampleOf(understand({ text }))].flatMap((one) => one ?? []),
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

test('a page about a message with another name is no known fix, unless the name is a placeholder', () => {
  const page = (title: string) =>
    knowing({ page: note({ code: 'clippy::x', tool: 'clippy' }, 'Use the method.', title) })
  const text = 'error: manual implementation of `Vec::retain`\n --> src/main.rs:5:3'
  assert.equal(page('manual implementation of `Vec::retain`')({ text })[0]?.band, 'known')
  assert.equal(page("manual implementation of '{0}'")({ text })[0]?.band, 'known')
  assert.equal(page('manual implementation of `str::repeat`')({ text })[0]?.band, 'similar')
})

test('a page about a message with other code in quotes is no known fix', () => {
  const ask = knowing({ page: note({ code: 'clippy::x', tool: 'clippy' }, 'Remove it.', 'needless use of `dbg!`') })
  const bands = ['dbg!', 'vec!'].map((name) => ask({ text: `error: needless use of \`${name}\`` })[0]?.band)
  assert.deepEqual(bands, ['known', 'similar'])
})

test('a message that the pages of two codes quote is known only with its code', () => {
  const message = 'the handle `a` was closed before its last reader finished'
  const page = (code: string) => note({ code, tool: 'rustc' }, `read(a); // error: ${message}`, `About ${code}`)
  const known = (items: Parameters<typeof knowing>[0], label: string): readonly string[] =>
    knowing(items)({ text: `${label}: ${message}\n --> src/main.rs:5:3` }).flatMap(({ band, item }) =>
      band === 'known' ? item : [],
    )
  const both = { first: page('E0901'), second: page('E0902') }
  assert.deepEqual(known({ first: both.first }, 'error'), ['first'])
  assert.deepEqual(known(both, 'error'), [])
  assert.equal(known(both, 'error[E0902]')[0], 'second')
})

test("Maven's warnings are not the cause of failed tests, and its summary identifies no problem", () => {
  const log = (project: string): string =>
    [
      '[WARNING] Plugin validation issues were detected in 1 plugin(s)',
      '[WARNING]  * org.apache.maven.plugins:maven-resources-plugin:3.3.0',
      `[ERROR] Failed to execute goal org.apache.maven.plugins:maven-surefire-plugin:3.0.0:test (default-test) on project ${project}: There are test failures.`,
      '[ERROR] -> [Help 1]',
    ].join('\n')
  assert.equal(understand({ text: log('shop') }).primary?.message, 'There are test failures.')
  assert.equal(knowing({ a: fix(log('shop')) })({ text: log('mail') })[0]?.band, 'similar')
})

test('a common program that is missing is read like any other', () => {
  for (const name of ['vim', 'jq', 'zork'])
    assert.equal(understand({ text: `${name}: command not found` }).primary?.message, `command not found: '${name}'`)
})

test('an unrelated error of the same project is no possible match', () => {
  const traceback = (code: string, error: string): string =>
    `Traceback (most recent call last):\n  File "/srv/acme/webshop/orders/app.py", line 1, in <module>\n    ${code}\n${error}`
  const fix = { error: traceback('import yaml', "ModuleNotFoundError: No module named 'yaml'"), action: 'Install it' }
  assert.equal(matchOf(fix, traceback('charge(card)', 'PermissionError: payment gateway said no')), undefined)
})
