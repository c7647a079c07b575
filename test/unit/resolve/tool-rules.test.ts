import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

const read = (text: string) => understand({ text }).primary

test('a message keeps the part that tells its fault from others', () => {
  const cases = [
    ['The Job "a" is invalid:\n* spec.selector: Required value', 'Job is invalid: spec.selector: Required value'],
    ["mysqldump: Got error: 1049: Unknown database 'shop'", "Unknown database 'shop'"],
    [`mysqldump: Got error: 1049: "Unknown database 'shop'" when trying to connect`, "Unknown database 'shop'"],
    ["*** FATAL CONFIG FILE ERROR (Redis 7.0.1) ***\nCan't open the log file", "Can't open the log file"],
    ['Unable to load prices from /srv/a: invalid YAML', 'Unable to load prices from /srv/a: invalid YAML'],
    ['Failed to start shop.service: Unit oven.socket not found.', 'Unit oven.socket not found.'],
    ['Failed to enable unit: Unit file shop.service does not exist.', 'Unit file shop.service does not exist.'],
    ['make: *** [Makefile:3: all] Killed', 'Killed'],
    [
      'Error: Could not get a token. Add `id-token: write` to the permissions of your workflow',
      'Could not get a token. Add `id-token: write` to the permissions of your workflow',
    ],
    [
      'Wanted but not invoked:\noven.bake();\n-> at shop.OvenTest.bakes(OvenTest.java:3)',
      "Wanted but not invoked: 'oven.bake();'",
    ],
    [
      'org.h2.jdbc.JdbcSQLSyntaxErrorException: Table "A" not found; SQL statement:\nselect * from a',
      'Table "A" not found',
    ],
  ] as const
  for (const [text, message] of cases) assert.equal(read(text)?.message, message)
})

test('a line is read by the rule of the tool that printed it', () => {
  const cases = [
    ['CMake Error at C:/shop/CMakeLists.txt:3 (message):\n  No oven', 'cmake'],
    ['CMake Error in CMakeLists.txt:\n  No oven', 'cmake'],
    ["mingw32-make: *** No rule to make target 'a'.  Stop.", 'make'],
    ["a.f90:1:1: Fatal Error: Cannot open module file 'a.mod'", 'gfortran'],
    ['C:\\shop\\a.py:3: DeprecationWarning: it cannot be used', 'python'],
    ['remote: You must `git pull` first', 'git'],
    ['unable to load Private Key', 'openssl'],
    ['Error: UPGRADE FAILED: context deadline exceeded', 'helm'],
    ['Error: context canceled', ''],
    ['Error: not found', ''],
    ['Error: user: not found', ''],
    ['query returned 137 rows', ''],
  ] as const
  for (const [text, tool] of cases) assert.equal(read(text)?.tool, tool, text)
})

test('a missing program is no error of that program', () => {
  for (const name of ['go', 'gyp', 'ld', 'mysql', 'wget'])
    assert.equal(read(`${name}: command not found`)?.message, `command not found: '${name}'`)
})

test('an error ends before the next one, and a frame is none', () => {
  for (const text of [
    'a.py:1: error: first\na.py:2: error: second  [arg-type]',
    '/a.py:1:1 - error: first\n/a.py:2:1 - error: second (reportUndefinedVariable)',
    "thread 'main' panicked at 'first', src/a.rs:1:1\nerror: second",
    '[INFO] BUILD FAILURE\n[ERROR] first\n[ERROR] second\n[ERROR] \tat shop.Oven.bake(Oven.java:3)',
  ]) {
    const messages = understand({ text }).occurrences.map(({ message }) => message)
    assert.deepEqual(messages, ['first', 'second'], text)
  }
})

test('the cause of an exception in Ruby has its own code', () => {
  const [missing, other] = ['Errno::ENOENT', 'ArgumentError'].map(
    (type) => `a.rb:1:in 'f': no oven (${type})\n\tfrom a.rb:2:in 'g'`,
  )
  assert.equal(read(`${other}\n${missing}`)?.code, 'ENOENT')
  assert.equal(read(`${missing}\n${other}`)?.code, undefined)
})

test('text that only resembles a frame, an escape or a passed check keeps its reason', () => {
  const cases = [
    ['Validation failed:\n - at least one item is required', /one item/],
    ['Validation failed:\n - File "a.txt" is too large', /too large/],
    ['[ERROR] File "a.xml" does not exist', /^File/],
    ['sync err="" error="no such oven"', /^no such oven/],
    ['A { message: "", cause: B { message: "no such oven" } }', /^no such oven/],
    [String.raw`sync err="open C:\temp\new: denied"`, /temp.new/],
    ['{"status":401,"error":"the token has expired"}\npassed: 3, failed: 1', /expired/],
    ['command returned 137 as status', /SIGKILL/],
  ] as const
  for (const [text, message] of cases) assert.match(read(text)?.message ?? '', message)
})

test('prompts, TAP and the headings of Go are no commented errors', () => {
  for (const text of ['# apt-get update\n# apt-get install oven', '# pass 3\n# fail 0', '# shop/cart\n# [shop/cart]'])
    assert.equal(read(text), null, text)
  assert.equal(read("#   Failed test 'adds'\n#   at t/a.t line 5.")?.tool, 'perl')
})

test('a message that any program may print names no tool', () => {
  for (const text of [
    'Error: too many requests',
    'Error: cannot open the oven',
    'Error: failed to load config',
    'Error: could not find user',
    'ERROR: Invalid API key',
    'Unable to load the prices',
    'Error reading config file',
    'Error: context deadline exceeded',
  ])
    assert.equal(read(text)?.tool, '', text)
})

test('conflicting requests of dnf have their reason', () => {
  const text = 'Error: \n Problem: conflicting requests\n  - nothing provides oven needed by shop'
  assert.match(read(text)?.message ?? '', /requests: nothing provides oven/)
})

test('a well-known program after a label is a missing command', () => {
  assert.deepEqual(read('Error: jq: not found')?.fingerprints, read('sh: 1: jq: not found')?.fingerprints)
})

test('an unregistered task of Celery is the error, and not the KeyError for its name', () => {
  const message = "Received unregistered task of type 'shop.bake'."
  const log = `[2026-01-02 03:04:05,123: ERROR/MainProcess] ${message}\n\nTraceback (most recent call last):\n  File "a.py", line 6, in f\n`
  assert.equal(read(`${log}KeyError: 'shop.bake'`)?.message, message)
  assert.equal(read(`${log}KeyError: 'port'`)?.type, 'KeyError')
})

test("the prefix of newer releases of Buildx does not change Docker's error", () => {
  const reason = 'failed to solve: target stage "bake" could not be found'
  assert.deepEqual(read(`ERROR: failed to build: ${reason}`)?.fingerprints, read(`ERROR: ${reason}`)?.fingerprints)
})

test('an error of uv is read after a spinner that fills its row', () => {
  for (const text of [
    'error: Failed to fetch: `https://example.org/oven/`\n  Caused by: Broken pipe (os error 32)',
    '  x Failed to build `oven==1.0`\n  `-> The source distribution has no pyproject.toml',
  ])
    assert.equal(read(`⠙ flour==2.1${' '.repeat(70)}${text}`)?.message, read(text)?.message)
})

test("a compiler's message is read from the excerpt that Expo prints", () => {
  const text =
    "❌  (ios/Shop/Cart.swift:4:9)\n\n  3 | func pay() {\n> 4 |   bake()\n    |   ^ cannot find 'bake' in scope"
  assert.deepEqual([read(text)?.message, read(text)?.file], ["cannot find 'bake' in scope", 'ios/Shop/Cart.swift'])
})

test('an error of MSBuild without a code is read without its project', () => {
  assert.equal(
    read('C:\\shop\\Shop.csproj : error : No oven is set. [C:\\shop\\Shop.sln]')?.message,
    'No oven is set.',
  )
})

test("advice and Tauri's closing line are not the message of a build script", () => {
  const failed = 'error: failed to run custom build command for `shop v0.1.0`\n\nCaused by:'
  const output = "  process didn't exit successfully: `build-script-build` (exit status: 1)\n  --- stdout"
  for (const last of ['Please add the icon.', '     Error failed to build app: failed to build app'])
    assert.equal(read(`${failed}\n${output}\n  the icon is empty\n  ${last}`)?.message, 'the icon is empty')
})

test('an error of MSBuild without a code is also read from a file of targets', () => {
  const text = '  C:\\sdk\\Oven.targets(84,5): error : No oven is set. [C:\\shop\\Shop.csproj]'
  assert.equal(read(text)?.message, 'No oven is set.')
})

test('the closing line of cargo install ranks below the cause', () => {
  const closing =
    'error: failed to compile `oven v1.4.0`, intermediate artifacts can be found at `/tmp/cargo-installx1`'
  assert.equal(read(`error: unknown option \`bake\`\n\n${closing}`)?.message, 'unknown option `bake`')
})

test("the place and the source line below Jest's heading are not the error", () => {
  const suite = (source: string, error: string): string =>
    `  ● Test suite failed to run\n\n    /srv/oven.js:7\n    ${source}\n    ^\n\n    ${error}\n\n      at bake (oven.js:7:1)`
  assert.equal(read(suite('heat;', 'SyntaxError: Unexpected token ;'))?.message, 'Unexpected token ;')
  assert.equal(read(suite('OvenError', 'ReferenceError: OvenError is not defined'))?.type, 'ReferenceError')
})

test("a loader's error is read below the headings of the loaders around it", () => {
  const heading = (loader: string): string => `Module build failed (from ./node_modules/${loader}/index.js):`
  const inner = `${heading('sass-loader')}\nSassError: Undefined mixin.`
  assert.equal(read(`${heading('extract')}\nHookWebpackError: ${inner}`)?.message, read(inner)?.message)
})

test("a row of Compose's progress is not the error", () => {
  const error = 'dependency failed to start: container shop-db-1 exited (3)'
  assert.equal(read(` ✘ Container shop-db-1   Error     4.1s\n${error}`)?.message, error)
})

test("a bare version of Java is the same error as Gradle's sentence about it", () => {
  const templateOf = (reason: string) => read(`* What went wrong:\n${reason}`)?.template
  assert.equal(templateOf('26.0.2'), templateOf("Could not determine java version from '21.0.1'."))
  assert.doesNotMatch(
    read('java.lang.ArrayIndexOutOfBoundsException: 26\n\tat a.B.c(B.java:1)')?.template ?? '',
    /java/,
  )
})

test('an exception of the JVM is read the same in the forms of its loggers', () => {
  const stack = '\n\tat shop.Oven.bake(Oven.java:3)'
  const type = 'org.springframework.web.HttpMediaTypeNotSupportedException'
  const message = "Content-Type 'text/plain' is not supported"
  const pairs = [
    [`java.lang.NullPointerException${stack}`, `java.lang.NullPointerException: null${stack}`],
    [`${type}: ${message}${stack}`, `.w.s.m.s.DefaultHandlerExceptionResolver : Resolved [${type}: ${message}]`],
    [`${type}: ${message}${stack}`, `Caused by: ${type}:\n${message}`],
    [`${type}: Bad body: ${message}${stack}`, `${type}: Bad body:\n${message}`],
  ] as const
  for (const [printed, logged] of pairs)
    assert.deepEqual(read(logged)?.fingerprints, read(printed)?.fingerprints, logged)
})

test('lines that every failure of a program has rank below its reason', () => {
  const cases = [
    ['Invalid thread stack size: -Xss9g', '$&\nError: Could not create the Java Virtual Machine.'],
    ['Connection to db:5432 refused.', 'SQL Error: 0, SQLState: 08001\n$&'],
    [
      'shop.Oven',
      'java.io.NotSerializableException: $&\n\tat a.B.c(B.java:1)\njava.lang.RuntimeException\n\tat a.B.c(B.java:4)',
    ],
    [
      'the oven is cold',
      'ValueError: in user code:\n\n    File "a.py", line 3, in call  *\n        bake()\n\n    ValueError: $&',
    ],
    [
      'The oven is cold',
      'TypeError: Exception encountered when calling layer "a" (type LSTM).\n\n$&\n\nCall arguments received:',
    ],
    [
      'the oven is cold',
      'InvalidArgumentError: 2 root error(s) found.\n  (0) INVALID_ARGUMENT:  $&\n\t [[{{node a}}]]',
    ],
  ] as const
  for (const [reason, around] of cases) assert.equal(read(around.replace('$&', reason))?.message, reason)
})

test("PostgreSQL's missing socket is not any missing file", () => {
  const text = 'psql: error: connection to server on socket "/run/.s.PGSQL.5432" failed: No such file or directory'
  assert.match(read(text)?.template ?? '', /^connection to server on socket/)
})
