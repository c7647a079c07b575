import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Fix } from '../../../src/engine/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { starter } from '../../support/built-in.ts'

const firstOf = (text: string): Fix | undefined => starter.answer(understand({ text }), 3).fixes[0]
const summaryOf = (text: string): string => {
  const fix = firstOf(text)
  return `${fix?.band} ${fix?.title}`
}

test('a refused connection in Ruby has a known fix', () => {
  const place = "/usr/lib/ruby/3.1.0/socket.rb:1214:in `__connect_nonblock':"
  const refused = 'Connection refused - connect(2) for'
  for (const text of [
    `${place} ${refused} "localhost" port 8025 (Errno::ECONNREFUSED)`,
    `${place} Failed to open TCP connection to shop:8080 (${refused} 10.0.0.7:8080) (Errno::ECONNREFUSED)`,
    `Faraday::ConnectionFailed (Failed to open TCP connection to search:9200 (${refused} "search" port 9200))`,
  ])
    assert.match(summaryOf(text), /^known Connection refused/, text)
  const redis = 'Error connecting to Redis on localhost:6379 (Errno::ECONNREFUSED) (Redis::CannotConnectError)'
  assert.match(summaryOf(`${place} ${redis}`), /^known Redis: the server is not running/)
})

test("PostgreSQL's errors about owners and system columns get their own fixes first", () => {
  assert.match(summaryOf('ERROR:  must be owner of relation orders'), /must be owner/)
  assert.match(summaryOf('ERROR:  must be owner of database postgres'), /must be owner/)
  assert.match(summaryOf('ERROR:  permission denied for relation orders'), /^known .*no permission/)
  assert.match(summaryOf('ERROR:  column "ctid" does not exist'), /^known .*system column/)
})

test('the fix for a missing package warns of a misspelt name, and is not known if it installs that name', () => {
  for (const [text, band] of [
    ["Error: Cannot find module 'lodahs'", 'similar'],
    ["ModuleNotFoundError: No module named 'reqests'", 'similar'],
    ["Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'lodahs' imported from /srv/a.js", 'known'],
    ['LoadError: cannot load such file -- nokogri', 'known'],
  ] as const) {
    const fix = firstOf(text)
    assert.match(fix?.solution?.action ?? '', /spelling/, text)
    assert.deepEqual([fix?.band, Boolean(fix?.solution?.commands?.length)], [band, band === 'similar'], text)
  }
})

test('a pip command that is older than pip has a fix of its own', () => {
  const importing = (name: string): string =>
    summaryOf(`ImportError: cannot import name 'main' from '${name}' (/srv/lib/${name}/__init__.py)`)
  assert.match(importing('pip'), /^known The pip command/)
  assert.match(importing('pipeline'), /^known Python: the module has no such name/)
})

test('errors that resemble a more common one have fixes of their own', () => {
  const schema =
    'Invalid options object. Dev Server has been initialized using an options object that does not match the API schema.'
  const origin = (name: string): string =>
    `Forbidden (Origin checking failed - ${name} does not match any trusted origins.): /cart/`
  for (const [text, expected] of [
    ['Error: secretOrPrivateKey must be an asymmetric key when using ES256', /^known .*private key/],
    ['Error: secretOrPrivateKey must have a value', /^known .*missing or empty/],
    ["import a from './a.json' with { type: 'json' }\nSyntaxError: Unexpected token 'with'", /^known .*too old/],
    ["SyntaxError: Unexpected token ')'", /^known (?!.*too old)/],
    [
      `${schema}\n - options has an unknown property 'inline'. These properties are valid:\n   object { allowedHosts? }`,
      /another version/,
    ],
    [`${schema}\n - options.allowedHosts[0] should be a non-empty string.`, /^known Create React App/],
    [origin('null'), /^known .*null/],
    [origin('https://shop.example.org'), /^known .*CSRF verification/],
    ["hint: The '.git/hooks/pre-push' hook was ignored because it's not set as executable.", /^known .*executable/],
    ['ERROR: Pool overlaps with other one on this address space', /^known .*subnet/],
    ["ObjectNotExecutableError: Not an executable object: 'SHOW TABLES'", /^known .*text\(\)/],
  ] as const)
    assert.match(summaryOf(text), expected, text)
})

test('a cause that the text shows gets its own fix instead of the general one', () => {
  const token = "a.sh: line 7: syntax error near unexpected token `newline'\na.sh: line 7: "
  const renaming = (folder: string): string =>
    `npm error code ENOTEMPTY\nnpm error ENOTEMPTY: directory not empty, rename '${folder}/a' -> '${folder}/.a-Xy34'`
  const importing = (folder: string): string =>
    `Error [ERR_MODULE_NOT_FOUND]: Cannot find module '${folder}/b.js' imported from ${folder}/a.js`
  const cache = '/Users/bo/.npm/_npx/91ab/node_modules'
  for (const [text, expected] of [
    [`${token}\`<!doctype html>'`, /^known .*web page/],
    [`${token}\`cat <NAME>'`, /^known .*unexpected token/],
    [renaming(cache), /^known npx/],
    [renaming('/srv/shop/node_modules'), /^known npm/],
    [importing(`${cache}/mixer`), /^known npx/],
    [importing('/srv/shop'), /^known .*project file/],
    ["a.rb:1:in 'Kernel#require': cannot load such file -- bundler (LoadError)", /^known .*Bundler/],
    ['dyld[9]: Library not loaded: /opt/homebrew/opt/pcre/lib/libpcre.1.dylib', /^known .*Homebrew/],
  ] as const)
    assert.match(summaryOf(text), expected, text)
})

test('a message with another subject does not get the fix for the common one', () => {
  const fetching = (path: string): string => `E: Failed to fetch http://mirror.example.org/${path}  404  Not Found`
  for (const [text, expected] of [
    ['gcc: error: ../lib/oven.a: No such file or directory', /^known .*command line/],
    ['a.c:1:10: fatal error: oven.h: No such file or directory', /^known .*header/],
    [
      'Error: Unable to locate executable file: bun. Please verify either the file path exists or the file can be found within a directory specified by the PATH environment variable.',
      /^known .*executable file$/,
    ],
    [fetching('dists/jessie/main/binary-amd64/Packages'), /list of packages/],
    [fetching('pool/main/o/oven/oven_1.2-1_amd64.deb'), /fetch a package/],
    [
      'npm error code E404\nnpm error 404 Not Found - PUT https://registry.example.org/oven - Not found',
      /^known npm publish/,
    ],
    [
      "go: example.org/oven@latest (in example.org/oven@v1.2.0): go.mod:3: invalid go version '1.25.0': must match format 1.23",
      /^known .*newer Go/,
    ],
  ] as const)
    assert.match(summaryOf(text), expected, text)
})

test('a command that suits one cause of a message is given only for that cause', () => {
  const commandsOf = (text: string): string => (firstOf(text)?.solution?.commands ?? []).map(({ run }) => run).join()
  const lock = 'Error: Error acquiring the state lock\n\nError message: '
  assert.match(commandsOf(`${lock}resource temporarily unavailable\nLock Info:\n  ID: 77`), /force-unlock/)
  assert.equal(commandsOf(`${lock}Incorrect function.`), '')
  assert.equal(commandsOf('Error: page.goto: net::ERR_CONNECTION_REFUSED at http://localhost:4100/'), '')
})

test('a verified fix for one name does not make the general fix for its message uncertain', () => {
  for (const [text, title] of [
    ['ReferenceError: basket is not defined', /not defined/],
    ['TypeError: basket.weigh is not a function', /not a function/],
    ['bash: ./basket.sh: Permission denied', /not executable/],
    ["ValueError: could not convert string to float: 'n/a'", /not a valid number/],
    ['deploy@10.1.2.3: Permission denied (publickey).', /^SSH/],
    ['git@git.example.org: Permission denied (publickey).', /^git/],
    ["PermissionError: [Errno 13] Permission denied: '/dev/ttyUSB1'", /serial port/],
  ] as const) {
    assert.equal(firstOf(text)?.band, 'known', text)
    assert.match(firstOf(text)?.title ?? '', title)
  }
})

test('the lines around a message choose between its fixes', () => {
  const types = "error TS2688: Cannot find type definition file for 'oven'.\n  The file is in the program because:\n"
  const flag = "unknown shorthand flag: 'd' in -d\nSee "
  const refused = 'AggregateError [ECONNREFUSED]: \n    at afterConnectMultiple (node:net:1:7)'
  const tap = ":1:9\nModule not found: Can't resolve 'tap'"
  for (const [text, expected] of [
    [`${types}    Entry point for implicit type library 'oven'`, /^known .*no declarations/],
    [`${types}    Entry point of type library 'oven' specified in compilerOptions`, /^known .*not installed/],
    [`${flag}'docker --help'.`, /^known .*plugin is missing/],
    [`${flag}'docker ps --help'.`, /^similar/],
    [refused, /^known Connection refused/],
    [`[vite] http proxy error: /api/cart\n${refused}`, /^known Vite/],
    [`./node_modules/thread-stream/test/b.js${tap}`, /^known .*pino/],
    [`./src/cart.js${tap}`, /^known A bundler/],
    ['dependency failed to start: container shop-db-1 exited (3)', /^known .*has exited/],
    ['dependency failed to start: container shop-db-1 is unhealthy', /^known .*unhealthy/],
    ['* What went wrong:\n26.0.2', /Gradle is too old/],
  ] as const)
    assert.match(summaryOf(text), expected, text)
})
