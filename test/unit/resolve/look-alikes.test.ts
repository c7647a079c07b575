import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/engine/index.ts'
import { Item } from '../../../src/knowledge/index.ts'
import { type Match, toDocument, understand } from '../../../src/resolve/index.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

const conflict = (peer: string, from: string): string =>
  [
    'code ERESOLVE',
    'ERESOLVE unable to resolve dependency tree',
    'Could not resolve dependency:',
    `peer ${peer}@"^3.2.0" from ${from}`,
  ]
    .map((line) => `npm error ${line}`)
    .join('\n')

/** What decides, the error with a place for it, its value in the shared error and in the look-alike, and the fix. */
const CASES: readonly (readonly [string, (value: string) => string, string, string, string])[] = [
  [
    'the port in a URL',
    (port) => `Error: Timed out waiting for: http://localhost:${port}/`,
    '9200',
    '11434',
    'Start it.',
  ],
  [
    'a taken port, if the fix stops its service',
    (port) => `Error response from daemon: Bind for 0.0.0.0:${port} failed: port is already allocated`,
    '5432',
    '6379',
    'Stop the local PostgreSQL.',
  ],
  [
    'the rule in a list further below',
    (rule) =>
      ['error: GH013: Repository rule violations found for refs/heads/main.', 'Review all rules', '', `- ${rule}`]
        .map((line) => `remote: ${line}`)
        .join('\n'),
    'Changes must be made through a pull request.',
    'Commits must have verified signatures.',
    'Run make submit.',
  ],
  [
    'the line below a message that only says what failed',
    (reason) => `PluginApplicationException: Failed to apply plugin 'com.android.application'.\n   > ${reason}`,
    'The plugin requires Java 17 to run.',
    'Your project path contains non-ASCII characters.',
    'Run make setup.',
  ],
  [
    'the indented paragraph below such a message',
    (reason) => `✘ [ERROR] A request to the Cloudflare API (/accounts/1f2e3d4c/workers) failed.\n\n  ${reason}`,
    'Authentication error [code: 10000]',
    'Your Worker exceeded the size limit of 3 MiB. [code: 10027]',
    'Run make setup.',
  ],
  [
    'the reason below a long stack of TensorFlow',
    (reason) =>
      `InvalidArgumentError: Graph execution error:\n\nDetected at node 'loss' defined at (most recent call last):\n${'    File "train.py", line 9, in fit\n      step()\n'.repeat(40)}Node: 'loss'\n${reason}\n\t [[{{node loss}}]]`,
    'logits and labels must have the same first dimension',
    'logits and labels must be broadcastable',
    'Run make setup.',
  ],
  [
    'the action that AWS refuses',
    (action) =>
      `An error occurred (AccessDenied) when calling the PutObject operation: User: arn:aws:iam::123456789012:user/ci is not authorized to perform: ${action} on resource: "arn:aws:s3:::shop/a" because no identity-based policy allows the ${action} action`,
    's3:PutObject',
    'kms:GenerateDataKey',
    'Run make setup.',
  ],
  [
    'the output of a provisioner of Terraform',
    (output) =>
      `Error: local-exec provisioner error\n\n  on main.tf line 2, in resource "terraform_data" "a":\n\nError running command './a.sh': exit status 1. Output: ${output}`,
    'Unable to locate credentials.',
    'The bucket is in another region.',
    'Run make setup.',
  ],
  [
    'the problem with a task of Gradle',
    (problem) =>
      `* What went wrong:\nA problem was found with the configuration of task ':app:jar' (type 'Jar').\n  - ${problem}`,
    'Gradle detected a problem with the following location.',
    'Gradle detected a property without an input or output annotation.',
    'Run make setup.',
  ],
  [
    'the reason below the heading of Numba',
    (reason) =>
      `numba.core.errors.TypingError: Failed in nopython mode pipeline (step: nopython frontend)\n${reason}`,
    'Cannot determine Numba type of a function',
    'Cannot determine the fingerprint of an empty list',
    'Run make setup.',
  ],
  [
    'the error that Cypress quotes',
    (error) => `CypressError: The following error originated from your application code.\n\n  > ${error}`,
    'ResizeObserver loop limit exceeded',
    'Hydration failed because the page differs',
    'Ignore it in the support file.',
  ],
  [
    'the package that pip cannot satisfy',
    (name) =>
      `ERROR: Cannot install -r requirements.txt (line 3) because these package versions have conflicting dependencies.\n\nThe conflict is caused by:\n    The user requested ${name}==2.2.0\n    reports 1.29.0 depends on ${name}<2`,
    'urllib3',
    'numpy',
    'Run make lock.',
  ],
  [
    'the package in conflict',
    (name) => conflict('react', name),
    '@material-ui/core@4.12.4',
    'react-dates@21.8.0',
    'install @mui/material',
  ],
  [
    'the sentence below the source excerpt of a short title',
    (name) =>
      `error: Unknown module\n  ┌─ src/shop.gleam:1:1\n  │\n1 │ import ${name}\n  │ ^^^^^^\n\nNo module has been found with the name \`${name}\`.`,
    'gleam/json',
    'lustre',
    'add the package',
  ],
  [
    'the text around a message that only counts errors',
    (text) => `${text}\nERROR error building site: logged 1 error(s)`,
    'The gallery wants a newer theme, whose partials moved',
    'Two pages have one permalink in the German menu',
    'update the submodule',
  ],
  [
    'the text around the exit status of a script of rpmbuild',
    (text) => `${text}\nerror: Bad exit status from /var/tmp/rpm-tmp.Rypqg6 (%check)`,
    'The schema lags behind the migrations',
    'Coverage is below the target',
    'run make schema',
  ],
  [
    'the program that cargo cannot start',
    (name) =>
      `error: could not execute process \`${name} target/debug/shop\` (never executed)\n\nCaused by:\n  No such file or directory (os error 2)`,
    'sccache',
    'cachepot',
    'run make tools',
  ],
  [
    'the file that a Rust program cannot read',
    (file) =>
      `Error: the server did not start\n\nCaused by:\n    0: failed to read ${file}\n    1: No such file or directory (os error 2)`,
    '/srv/shop/port.txt',
    '/srv/shop/Cargo.toml',
    'run make setup',
  ],
  [
    'the field that Zod misses',
    (name) =>
      `ZodError: ${JSON.stringify([{ code: 'invalid_type', expected: 'string', path: [name], message: 'Required' }], null, 2)}\n    at file:///srv/shop/env.js:2:9`,
    'DATABASE_URL',
    'STRIPE_KEY',
    'run make env',
  ],
  [
    'the target whose action failed in Bazel',
    (name) => `ERROR: /srv/shop/BUILD:3:10: Executing genrule //${name}:${name} failed: not all outputs were created`,
    'docs',
    'protos',
    'run make tools',
  ],
  [
    'the plugin that protoc lacks',
    (name) => `${name}: program not found or is not executable`,
    'protoc-gen-go',
    'protoc-gen-grpc-web',
    'run make tools',
  ],
  [
    'the unmet peer',
    (name) => ` ERR_PNPM_PEER_DEP_ISSUES  Unmet peer dependencies\n  └── ✕ unmet peer ${name}@^3.3.0: found 2.7.0`,
    'vue',
    'svelte',
    'pnpm add vue@3',
  ],
  [
    'the library that rpm needs',
    (name) => `error: Failed dependencies:\n\t${name}()(64bit) is needed by tool-1.0.x86_64`,
    'libssl.so.10',
    'libaio.so.1',
    'install compat-openssl10',
  ],
  [
    'a package with its version',
    (name) => `ERROR: Cannot install ${name} because these package versions have conflicting dependencies.`,
    'tensorflow==2.13.0',
    'boto3==1.28.0',
    'use the next release',
  ],
  [
    'a message in quotes',
    (why) => `standard_init_linux.go:211: exec user process caused "${why}"`,
    'no such file or directory',
    'exec format error',
    'Save the script with LF',
  ],
  [
    'the address for IPv6',
    (host) => `MongooseServerSelectionError: connect ECONNREFUSED ${host}:27017`,
    '::1',
    '127.0.0.1',
    'use 127.0.0.1 instead of localhost',
  ],
  [
    'one word',
    (what) => `Warning  FailedScheduling  5s  default-scheduler  0/3 nodes are available: 3 Insufficient ${what}.`,
    'memory',
    'cpu',
    'lower the request',
  ],
  [
    'the gem',
    (name) => `An error occurred while installing ${name} (1.5.4), and Bundler cannot continue.`,
    'pg',
    'nokogiri',
    'apt install libpq-dev',
  ],
  [
    'the text below a summary',
    (why) => `Error: Command failed: ffmpeg -i a.mov a.mp4\n${why}`,
    'Unknown encoder libx264',
    'moov atom is truncated',
    'install ffmpeg with x264',
  ],
  [
    'the file that threw',
    (file) => `TypeError: Cannot read properties of undefined (reading 'map')\n    at render (/app/${file}:4:2)`,
    'cart.js',
    'orders.js',
    'start with an empty cart',
  ],
  [
    'the required version',
    (version) => `go: go.mod requires go >= ${version} (running go 1.21.5; GOTOOLCHAIN=local)`,
    '1.22',
    '1.24',
    'Use the image golang:1.22',
  ],
  [
    'a version below the message',
    (version) =>
      `FATAL:  database files are incompatible with server\nDETAIL:  The data directory was initialized by PostgreSQL version 15, which is not compatible with this version ${version}.`,
    '16.2',
    '17.0',
    'Upgrade the data with the image pgautoupgrade:16',
  ],
  [
    'the standard port of a service',
    (port) => `Error: connect ECONNREFUSED 127.0.0.1:${port}\n    at afterConnect (node:net:1555:16)`,
    '5432',
    '6379',
    'docker compose up -d db',
  ],
  [
    'the name of a missing file',
    (file) => `Error: ENOENT: no such file or directory, open '/app/${file}'\n    at run (/app/a.js:1:1)`,
    '.next/BUILD_ID',
    'config/keys.pem',
    'npm run build',
  ],
  [
    'the host that refuses',
    (host) => `requests.exceptions.HTTPError: 401 Client Error: Unauthorized for url: https://${host}/x`,
    'huggingface.co',
    'api.github.com',
    'hf auth login',
  ],
  [
    'a name that the fix repeats',
    (name) => `gyp ERR! stack Error: Could not find any ${name} installation to use`,
    'Python',
    'Visual Studio',
    'Install Python',
  ],
  [
    'a package in a path',
    (name) =>
      `Error [ERR_REQUIRE_ESM]: require() of ES Module /app/node_modules/${name}/index.js from /app/a.js not supported.`,
    'chalk',
    'node-fetch',
    'npm install chalk@4',
  ],
  [
    'the reason inside an error of urllib3',
    (why) =>
      `requests.exceptions.SSLError: HTTPSConnectionPool(host='a.example', port=443): Max retries exceeded with url: / (Caused by SSLError(SSLCertVerificationError(1, 'certificate verify failed: ${why} (_ssl.c:1007)')))`,
    'unable to get local issuer certificate',
    'certificate has expired',
    'Set REQUESTS_CA_BUNDLE',
  ],
  [
    'the number of an error',
    (code) => `Error: Minified React error #${code}; visit https://react.dev/errors/${code} for the full message`,
    '310',
    '418',
    'Call no hook after an early return',
  ],
  [
    'an operator',
    (operator) => `TypeError: unsupported operand type(s) for ${operator}: 'type' and 'NoneType'`,
    '|',
    '+',
    'Import annotations from __future__',
  ],
  [
    'an HTTP status',
    (status) =>
      `go: git.example/auth@v0.4.1: reading https://proxy.golang.org/git.example/auth/@v/v0.4.1.mod: ${status}`,
    '404 Not Found',
    '502 Bad Gateway',
    'Set GOPRIVATE',
  ],
  [
    'a carriage return after the interpreter',
    (name) => `bash: ./run.sh: ${name}: bad interpreter: No such file or directory`,
    '/bin/bash^M',
    '/usr/bin/python',
    'Convert it with dos2unix',
  ],
  [
    'the trait that a type lacks',
    (bound) => `error[E0277]: the trait bound \`${bound}\` is not satisfied\n --> src/a.rs:8:5`,
    'Uuid: Serialize',
    'f64: Ord',
    'Enable the feature serde',
  ],
  ['a token', (token) => `main.c:3:5: error: expected '${token}' before 'return'`, ';', ')', 'End the statement'],
  [
    'a quotation mark as token',
    (token) => `run.sh: line 3: unexpected EOF while looking for matching \`${token}'`,
    '"',
    ')',
    'Close the string',
  ],
  ['a semicolon', (token) => `Cart.java:3: error: '${token}' expected`, ';', ')', 'End the statement'],
  [
    'the token before a semicolon',
    (token) => `main.c:3:5: error: expected '${token}' before ';' token`,
    ';',
    ')',
    'End the statement',
  ],
  [
    'a word in place of several',
    (value) => `TypeError: The "path" argument must be of type string. Received ${value}`,
    'undefined',
    'an instance of Object',
    'Load .env first',
  ],
  ['a command with a bracket', (name) => `run.sh: line 1: ${name}: command not found`, '[1', 'pyhton', 'Add spaces'],
  [
    'the pair of mismatched types',
    (type) =>
      `error[E0308]: mismatched types\n --> src/main.rs:2:5\n  |\n2 |     sum\n  |     ^^^ expected \`i32\`, found \`${type}\``,
    '()',
    '&str',
    'Remove the last semicolon',
  ],
  [
    'the number of values',
    (count) => `Parse error near line 1: table items has 2 columns but ${count} values were supplied`,
    '1',
    '3',
    'Name the columns',
  ],
  [
    'a member that the fix names',
    (member) =>
      `org.hibernate.LazyInitializationException: failed to lazily initialize a collection of role: com.shop.${member}: could not initialize proxy - no Session`,
    'Order.items',
    'User.roles',
    'Fetch Order.items with a join',
  ],
  [
    'a file that the fix names without its extension',
    (name) => `error: failed to load plugin /opt/plugins/${name}.so: wrong ELF class`,
    'sqlite',
    'geoip',
    'Install the 64-bit build of sqlite',
  ],
  ['a macro', (name) => `error: cannot find macro \`${name}\` in this scope`, 'info!', 'json!', 'Import it from log'],
  [
    'a generic type',
    (type) => `a.ts(1,7): error TS2322: Type '${type}' is not assignable to type 'string'.`,
    'Promise<string>',
    'string[]',
    'Await it',
  ],
  ['the letter of an option', (letter) => `stat: invalid option -- '${letter}'`, 'x', 'Z', 'Install the BSD tools'],
  [
    'a product at the start of a long message',
    (name) => `RuntimeError: ${name} connection pool is exhausted, too many connections are open at the same time`,
    'Redis',
    'MySQL',
    'Raise maxclients',
  ],
  [
    'a product of two words',
    (name) => `error: the ${name} toolchain is required to build native extensions but was not detected`,
    'Rust',
    'Visual Studio',
    'Install it with rustup',
  ],
  [
    'the database named before the message',
    (name) => `${name} Error: replica is lagging too far behind the primary to serve consistent reads`,
    'MySQL',
    'Redis',
    'Restart the replication thread',
  ],
  [
    'a word that the message has twice',
    (type) => `jq: error (at <stdin>:1): Cannot index ${type} with string "name"`,
    'array',
    'string',
    'Begin the filter with .[]',
  ],
  [
    'the target that make lacks',
    (file) => `make: *** No rule to make target '${file}', needed by 'all'.  Stop.`,
    'vendor/lib.c',
    'main.o',
    'git submodule update --init',
  ],
  [
    'too many or too few values',
    (count) =>
      `ProgrammingError: Incorrect number of bindings. The statement uses 2, and there are ${count} supplied.`,
    '5',
    '1',
    'Pass a tuple instead of a string',
  ],
]
for (const [what, errorWith, own, other, action] of CASES)
  test(`${what} decides whether a fix without a title is known`, () => {
    const shared = { error: errorWith(own), action }
    assert.equal(bandOf(shared, errorWith(own)), 'known')
    assert.equal(bandOf(shared, errorWith(other)), 'similar')
  })

test('another reason below a call of Prisma is another problem', () => {
  const failed = (why: string): string =>
    `PrismaClientKnownRequestError: \nInvalid \`prisma.user.findMany()\` invocation:\n\n\n${why}\n    at request (/app/library.js:122:69)`
  const error = failed('The table `public.User` does not exist in the current database.')
  const shared = { error, action: 'npx prisma migrate deploy' }
  assert.equal(bandOf(shared, error), 'known')
  assert.equal(bandOf(shared, failed('Timed out fetching a new connection from the connection pool.')), undefined)
})

test("another reason below SonarScanner's heading is another problem", () => {
  const failed = (reason: string): string => `ERROR: Error during SonarScanner execution\nERROR: ${reason}`
  const shared = { error: failed('Not authorized. Please check the user token.'), action: 'Run make scan.' }
  assert.equal(bandOf(shared, shared.error), 'known')
  assert.equal(
    bandOf(shared, failed('Your project contains .java files, please provide compiled classes.')),
    undefined,
  )
})

test('a look-alike with the same message says what differs', () => {
  const differs = (error: string, action: string, asked: string) => matchOf({ error, action }, asked)?.differs
  const [vue, react] = [conflict('vue', 'vue-router@4.0.0'), conflict('react', 'react-dom@18.0.0')]
  assert.deepEqual(differs(vue, 'Use Vue 3.', react), ['no mention of vue'])
  const refused = (rule: string): string => `remote: error: GH006: Protected branch update failed\nremote: - ${rule}`
  const [forced, unchecked] = [refused('Cannot force-push here'), refused('A status check is expected')]
  assert.deepEqual(differs(forced, 'make submit', unchecked), ['other details around the message'])
  assert.deepEqual(differs(forced, 'make submit', forced), [])
})

/** What differs between two reports of one problem, and the error with a place for it. */
const REPEATS: readonly (readonly [string, (value: string) => string])[] = [
  ['a prompt below a heading', (name) => `Error: the license check failed:\n${name}@laptop:~/src$ git status -s`],
  ['advice below a heading', (name) => `Error: the license check failed:\n  Please ask the ${name} team`],
  [
    'a frame below a heading',
    (name) => `ERROR: loading the plugin registry failed:\n  File "/srv/a.py", line 3, in ${name}`,
  ],
  [
    'the step of a Rust program that finds a port in use',
    (name) => `Error: could not start ${name}\n\nCaused by:\n    Address already in use (os error 98)`,
  ],
  [
    'the index of an element that Zod rejects',
    (name) =>
      `ZodError: ${JSON.stringify([{ path: ['items', name.length, 'price'], message: 'Required' }], null, 2)}\n    at file:///srv/shop/env.js:2:9`,
  ],
]
for (const [what, errorWith] of REPEATS)
  test(`${what} does not decide whether a fix is known`, () => {
    assert.equal(bandOf({ error: errorWith('shop'), action: 'run make setup' }, errorWith('billing')), 'known')
  })

test('a cause is read if the line above it shows no error', () => {
  const text = `${'copying the assets\n'.repeat(7)}writing the index\n\tCaused by: Permission denied (os error 13)`
  assert.equal(understand({ text }).primary?.message, 'Permission denied (os error 13)')
})

test('a cause of several lines without a stack does not replace its error in Node.js', () => {
  const cause = "[Error: wrong version number:\n  ] {\n    code: 'ERR_SSL_WRONG_VERSION_NUMBER'\n  }"
  const text = `TypeError: fetch failed\n    at main (/srv/shop/a.js:1:1) {\n  [cause]: ${cause}\n}`
  assert.equal(understand({ text }).primary?.message, 'fetch failed')
})

test('errors of other tools are not attributed to pytest, OpenSSL or Bazel', () => {
  const texts = ['ERROR: Error reading "config.js"', "Error: Package 'utils' contains errors"]
  for (const text of texts) assert.equal(understand({ text }).primary?.tool, '', text)
})

test('a fix for any conflict of packages is known for others too', () => {
  const shared = { error: conflict('react', 'react-dates@21.8.0'), action: 'npm install --legacy-peer-deps' }
  assert.equal(bandOf(shared, conflict('vue', 'vue-router@4.1.6')), 'known')
})

const failedIn = (file: string, error = 'AssertionError'): string =>
  `Traceback (most recent call last):\n  File "/srv/${file}", line 2, in <module>\n    check()\n${error}`

const REFUSED_ON_WINDOWS = 'No connection could be made because the target machine actively refused it'

test('a fix is known for the same fault in the words of Linux, macOS and Windows, and for no other', () => {
  const faults = [
    ['[Errno 111] Connection refused', '[Errno 61] Connection refused', `[WinError 10061] ${REFUSED_ON_WINDOWS}`].map(
      (reason) => failedIn('cart.py', `ConnectionRefusedError: ${reason}`),
    ),
    ['[Errno 98]', '[Errno 48]'].map((number) => failedIn('cart.py', `OSError: ${number} Address already in use`)),
    ['Connection refused (os error 111)', `${REFUSED_ON_WINDOWS}. (os error 10061)`].map(
      (reason) => `error: error communicating with database: ${reason}`,
    ),
    ['Connection', 'Operation'].map((word) => `ssh: connect to host git.example.org port 22: ${word} timed out`),
    ...[5432, 6379].flatMap((port) => [
      ['connect: connection refused', `connectex: ${REFUSED_ON_WINDOWS}.`].map(
        (reason) => `dial tcp 127.0.0.1:${port}: ${reason}`,
      ),
      [111, 61].map((number) => `OSError: [Errno ${number}] Connect call failed ('127.0.0.1', ${port})`),
    ]),
  ]
  for (const same of faults)
    for (const error of same)
      assert.deepEqual(
        faults.flat().filter((asked) => bandOf({ error, action: 'Start it.' }, asked) === 'known'),
        same,
      )
})

test('the standard port of a service and an unrelated port are different problems, unless the client is the same', () => {
  const bandFor = (ports: readonly number[], stack = ''): unknown => {
    const [error = '', asked = ''] = ports.map((port) => `Error: connect ECONNREFUSED 127.0.0.1:${port}${stack}`)
    return bandOf({ error, action: 'Start its container.' }, asked)
  }
  for (const ports of [
    [9000, 6379],
    [6379, 9000],
  ])
    assert.equal(bandFor(ports), 'similar', ports.join())
  for (const ports of [
    [5432, 5433],
    [15_432, 5432],
    [3000, 4000],
  ])
    assert.equal(bandFor(ports), 'known', ports.join())
  assert.equal(
    bandFor([5432, 6543], '\n    at Client.connect (/srv/shop/node_modules/pg/lib/client.js:9:1)'),
    'known',
  )
})

test('a fix that starts one service is known only for its port or its name, and one that starts all for any', () => {
  for (const [error, asked] of [
    ['Error: connect ECONNREFUSED 127.0.0.1:4566', 'Error: connect ECONNREFUSED 127.0.0.1:8025'],
    ['Error: getaddrinfo ENOTFOUND cache', 'Error: getaddrinfo ENOTFOUND search'],
  ] as const) {
    for (const action of ['docker compose up -d aws', 'sudo systemctl restart aws'])
      assert.deepEqual(
        [bandOf({ error, action }, asked), bandOf({ error, action }, error)],
        ['similar', 'known'],
        action,
      )
    for (const action of ['docker compose up -d', 'Run docker compose up -d and wait.'])
      assert.equal(bandOf({ error, action }, asked), 'known', action)
  }
})

test('a client that names its service has the same problem at any port', () => {
  for (const [text, port] of [
    [(at: number) => `psql: error: connection to server at "127.0.0.1", port ${at} failed: Connection refused`, 5432],
    [(at: number) => `MongoServerSelectionError: connect ECONNREFUSED 127.0.0.1:${at}`, 27_017],
  ] as const)
    assert.equal(bandOf({ error: text(port), action: 'Start its container.' }, text(40_123)), 'known')
})

test('a patch of source code is known only where the same line throws, and one of settings anywhere', () => {
  const failed = (file: string): string => failedIn(file, 'AssertionError: the totals differ')
  const bands = (file: string): readonly unknown[] => {
    const shared = {
      error: failed('a/cart.py'),
      action: 'Apply the patch.',
      patch: `--- a/${file}\n+++ b/${file}\n-a\n+b\n`,
    }
    const others = [failed('b/cart.py'), failed('a/feed.py'), failed('a/cart.py').replace('line 2', 'line 9')]
    return others.map((other) => bandOf(shared, other))
  }
  const sources = 'prices.py src/config/parser.ts app/user_settings_view.py app/settings/views.py setup_db.py'
  for (const file of sources.split(' ')) assert.deepEqual(bands(file), ['known', 'similar', 'similar'], file)
  const settings = `pytest.ini Dockerfile .env.test web/vite.config.ts webpack.config.prod.js shop/settings.py
    shop/settings/base.py local_settings.py tests/conftest.py setup.py jest.setup.js src/setupTests.ts
    mix.exs config/database.yml config/initializers/cors.rb`
  for (const file of settings.split(/\s+/)) assert.deepEqual(bands(file), ['known', 'known', 'known'], file)
})

test('a patch is bound to its line in the output of an unknown tool too', () => {
  const failed = (file: string): string => `${file}:4:1:\n\nError: Symbol 'total' at (1) has no IMPLICIT type`
  const shared = {
    error: failed('cart.f90'),
    action: 'Declare it.',
    patch: '--- a/cart.f90\n+++ b/cart.f90\n-a\n+b\n',
  }
  assert.deepEqual([bandOf(shared, failed('cart.f90')), bandOf(shared, failed('feed.f90'))], ['known', 'similar'])
})

test('a fix for a missing thing is bound to the name that stands below the message', () => {
  const failed = (name: string): string => `Error: Can't find stylesheet to import.\n  ╷\n2 │ @use "${name}";\n  ╵`
  const shared = { error: failed('bootstrap'), action: 'Add bootstrap to the load path.' }
  assert.deepEqual([bandOf(shared, failed('bootstrap')), bandOf(shared, failed('bulma'))], ['known', 'similar'])
})

test('a captured command is known for a failed assertion only in the same line', () => {
  const panic = "thread 'a' panicked at src/lib.rs:2:17:\nassertion `left == right` failed"
  for (const error of [failedIn('cart.py'), panic]) {
    const bandFor = (asked: string): Match['band'] | undefined =>
      bandOf({ error, action: 'Run `make db`.', commands: [{ run: 'make db' }], source: 'capture' }, asked)
    assert.deepEqual([bandFor(error), bandFor(error.replace('2', '9'))], ['known', 'similar'])
  }
})

test('a captured command is known in another file only for a message with names, or a specific one', () => {
  const bandFor = (error: string, source: 'capture' | 'cli'): Match['band'] | undefined =>
    bandOf(
      { error: failedIn('cart.py', error), action: 'Run `make db`.', commands: [{ run: 'make db' }], source },
      failedIn('feed.py', error),
    )
  const nameless = 'IntegrityError: FOREIGN KEY constraint failed'
  assert.deepEqual([bandFor(nameless, 'capture'), bandFor(nameless, 'cli')], ['similar', 'known'])
  const specific = 'No application encryption key has been specified'
  assert.equal(bandFor(`RuntimeError: ${specific}`, 'capture'), 'known')
  assert.equal(bandFor(`AssertionError: ${specific}`, 'capture'), 'similar')
  assert.equal(bandFor("ModuleNotFoundError: No module named 'schema'", 'capture'), 'known')
})

test('a captured command is known when the same build runs out of heap, whatever V8 dumps', () => {
  const crash = (build: string, pid: number): string =>
    [
      build,
      '<--- Last few GCs --->',
      `[${pid}:0x2ff7${pid}]      ${pid} ms: ${pid > 5000 ? 'Scavenge (interleaved)' : 'Mark-Compact (reduce)'} 38.9 (40.2) MB`,
      'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
      '----- Native stack trace -----',
      ` 1: 0x9${pid} v8::internal::${pid > 5000 ? 'Factory::NewFillerObject' : 'Runtime_StringSplit'}() [node]`,
    ].join('\n')
  const [vite, run] = [
    'vite building for production, rendering chunks',
    'export NODE_OPTIONS=--max-old-space-size=4096',
  ]
  const bandFor = (build: string): Match['band'] | undefined =>
    bandOf(
      { error: crash(vite, 4711), action: `Run \`${run}\`.`, commands: [{ run }], source: 'capture' },
      crash(build, 7820),
    )
  assert.deepEqual([bandFor(vite), bandFor('importing the customers from sqlite')], ['known', 'similar'])
})

test('a captured command is known for a generic message only with the same text around it', () => {
  const bandFor = (error: string, asked = error): Match['band'] | undefined =>
    bandOf({ error, action: 'Run `make db`.', commands: [{ run: 'make db' }], source: 'capture' }, asked)
  for (const bare of [
    'Killed',
    'Segmentation fault',
    'Aborted (core dumped)',
    'Bus error',
    'exit status 1',
    'Build failed',
  ])
    assert.equal(bandFor(bare), 'similar', bare)
  assert.equal(bandFor('schema check failed'), 'known')
  const crashOf = (name: string): string => `loading the ${name} catalogue from sqlite\nSegmentation fault`
  assert.equal(bandFor(crashOf('shop')), 'known')
  assert.equal(bandFor(crashOf('shop'), crashOf('blog')), 'similar')
  assert.equal(bandFor('curl: (7) Failed to connect to localhost port 5432: Connection refused'), 'known')
})

test('a panic in a test of Go is thrown by the test, not by the runtime', () => {
  const panicIn = (file: string): string =>
    [
      'panic: runtime error: invalid memory address or nil pointer dereference [recovered]',
      '',
      'goroutine 18 [running]:',
      'testing.tRunner.func1()',
      '\t/usr/local/go/src/testing/testing.go:1977 +0x349',
      'example.org/shop.TestIt(0x0?)',
      `\t/srv/shop/${file}:4 +0x10`,
    ].join('\n')
  const shared = { error: panicIn('cart_test.go'), action: 'Create the cart first.' }
  assert.deepEqual(
    [bandOf(shared, panicIn('cart_test.go')), bandOf(shared, panicIn('feed_test.go'))],
    ['known', 'similar'],
  )
})

const noColumn = (name: string): string => `django.db.utils.ProgrammingError: column ${name} does not exist`
const MIGRATE = { error: noColumn('orders.coupon'), action: 'python manage.py migrate' }

test('a fix that worked for other names is known for these, and after five names for any', () => {
  const helped = ['users.locale', 'carts.total', 'items.weight', 'shops.city', 'posts.slug'].map(noColumn)
  const [first = ''] = helped
  assert.equal(bandOf(MIGRATE, first), 'similar')
  assert.equal(bandOf(MIGRATE, first, [first]), 'known')
  assert.equal(bandOf(MIGRATE, noColumn('tags.colour'), helped.slice(1)), 'similar')
  assert.equal(bandOf(MIGRATE, noColumn('tags.colour'), helped), 'known')
  assert.equal(bandOf(MIGRATE, noColumn('tags.colour'), helped, [noColumn('logs.level')]), 'similar')
})

test('a fix that failed for a look-alike is a possible match for it, and stays known for its own error', () => {
  const own = 'Error: Sync failed: the upstream catalogue answered slowly, giving up after 3 tries'
  const [shared, other] = [{ error: own, action: 'Connect to the VPN' }, `${own} (partner feed)`]
  assert.equal(bandOf(shared, other), 'known')
  const match = matchOf(shared, other, [], [other])
  assert.deepEqual([match?.band, match?.differs[0]], ['similar', 'it did not help before'])
  assert.equal(bandOf(shared, own, [], [own, other]), 'known')
})

test('one name in five files is one name', () => {
  const missing = (name: string, file: string): string =>
    `Error [ERR_MODULE_NOT_FOUND]: Cannot find package '${name}' imported from /app/${file}.js`
  const shared = { error: missing('@acme/ui', 'a'), action: 'Build the workspace first' }
  const helped = ['b', 'c', 'd', 'e', 'f'].map((file) => missing('@acme/ui', file))
  assert.equal(bandOf(shared, missing('left-pad', 'a'), helped), 'similar')
})

test('a fix that worked for the error of an unknown tool is known for it', () => {
  const shared = { error: 'Failed to initialize NVML: Driver/library version mismatch', action: 'Reboot' }
  const other = 'the hook failed to start: the loaded kernel module does not match the graphics driver'
  assert.notEqual(bandOf(shared, other), 'known')
  assert.equal(bandOf(shared, other, [other]), 'known')
})

test('two tracebacks that have only their frames in common are not a possible match', () => {
  const traceback = (error: string): string =>
    `Traceback (most recent call last):\n  File "/srv/shop/report.py", line 2, in <module>\n    run()\n${error}`
  const error = traceback("FileNotFoundError: [Errno 2] No such file or directory: 'out/report.txt'")
  assert.equal(bandOf({ error, action: 'mkdir out' }, traceback("KeyError: 'SHOP_REGION'")), undefined)
})

test('the only fix of a store is no possible match for an error that shares one word with it', () => {
  const error = "m.c:(.text+0x23): undefined reference to `cbrt'\ncollect2: error: ld returned 1 exit status"
  const asked = 'ReferenceError: __dirname is not defined in ES module scope\n    at file:///srv/shop/m.js:2:29'
  assert.equal(bandOf({ error, action: 'Link with -lm' }, asked), undefined)
})

/** The same as CASES, for values that must not decide. */
const SAME: typeof CASES = [
  [
    'the installed version, also one of three parts',
    (version) => `Minimum supported Gradle version is 8.0. Current version is ${version}.`,
    '7.5',
    '7.6.1',
    'Use Gradle 8.0',
  ],
  [
    'the required version, if the fix is for any',
    (version) => `error: package \`clap\` cannot be built because it requires rustc ${version} or newer`,
    '1.74',
    '1.81',
    'rustup update',
  ],
  [
    'the host of a service',
    (host) => `Error: connect ECONNREFUSED ${host}:5432\n    at afterConnect (node:net:1555:16)`,
    '127.0.0.1',
    '172.18.0.2',
    'docker compose up -d db',
  ],
  [
    'the folder of a missing file',
    (folder) => `Error: ENOENT: no such file or directory, open '${folder}/.next/BUILD_ID'\n    at run (/a.js:1:1)`,
    '/app',
    '/srv/web',
    'npm run build',
  ],
  [
    'a host in quotes',
    (host) => `curl: (60) SSL: no alternative certificate subject name matches target host name '${host}'`,
    'a.example',
    'b.example',
    'Add the name to the certificate',
  ],
  [
    'the files that git lists',
    (file) => `error: Your local changes to the following files would be overwritten by merge:\n\t${file}\nAborting`,
    'src/cart.ts',
    'docs/install.md',
    'git stash',
  ],
  [
    'the call that met a message of its own',
    (call) => `An error occurred (ExpiredToken) when calling the ${call} operation: The provided token has expired.`,
    'GetObject',
    'ListObjectsV2',
    'aws sso login',
  ],
]
for (const [what, errorWith, own, other, action] of SAME)
  test(`a fix stays known whatever is ${what}`, () =>
    assert.equal(bandOf({ error: errorWith(own), action }, errorWith(other)), 'known'))

test('the required version is the first difference that is shown', () => {
  const shared = { error: 'go: go.mod requires go >= 1.22 (running go 1.21.5)', action: 'Use golang:1.22' }
  const match = matchOf(shared, 'go: go.mod requires go >= 1.24 (running go 1.22.1)')
  assert.equal(match?.differs[0], 'number 1.24 instead of 1.22')
})

/** An error with `%` for a name, the name in the shared error, the name in the asked one, and a command of the fix. */
type NamedError = readonly [error: string, shared: string, asked: string, run?: string | undefined]

function isKnownFor([error, shared, asked, run]: NamedError): boolean {
  const item = {
    error: error.replaceAll('%', shared),
    action: 'Do what the runbook says',
    commands: run ? [{ run }] : [],
  }
  return bandOf(item, error.replaceAll('%', asked)) === 'known'
}

test("a fix is known for the same message about another of the user's accounts, branches or resources", () => {
  const cases: readonly NamedError[] = [
    ['FATAL: password authentication failed for user "%"', 'shop', 'billing'],
    ['fatal: The current branch % has no upstream branch.', 'fix-login', 'feat/cart'],
    ["fatal: '%' is already checked out at '/srv/shop'", 'fix-login', 'tax'],
    ['Error: UPGRADE FAILED: "%" has no deployed releases', 'shop', 'cart'],
    ['ERROR:  database "%" is being accessed by other users', 'test_shop', 'test_cart'],
    ['ERROR:  cannot drop table % because other objects depend on it', 'orders', 'users'],
    ["ERROR 145 (HY000): Table '%' is marked as crashed and should be repaired", 'orders', 'events'],
    ['TimeoutException: Topic % not present in metadata after 60000 ms.', 'orders', 'payments'],
    ['% is not in the sudoers file.  This incident will be reported.', 'dev1', 'ops2'],
    ['Blocked request. This host ("%") is not allowed.', 'shop.example.com', 'cart.example.org'],
    [
      "InvalidRequestError: Table '%' is already defined for this MetaData instance. Specify 'extend_existing=True' to redefine options and columns on an existing Table object.",
      'users',
      'orders',
    ],
    [
      "RuntimeError: Model class % doesn't declare an explicit app_label and isn't in an application in INSTALLED_APPS.",
      'shop.models.Item',
      'tax.models.Rate',
    ],
    ['Error response from daemon: network % has active endpoints', 'shop_default', 'cart_default'],
  ]
  for (const one of cases) assert.equal(isKnownFor(one), true, one[0])
})

test('the name decides if the thing is missing, forbidden, failing, or shared by the team', () => {
  const cases: readonly NamedError[] = [
    ['FATAL:  role "%" does not exist', 'postgres', 'root'],
    ['Error from server (NotFound): namespaces "%" not found', 'staging', 'preview'],
    ['ERROR:  permission denied for table %', 'orders', 'salaries'],
    ['Error: container "%" failed liveness probe, will be restarted', 'api', 'istio-proxy'],
    ['Error from server (Forbidden): User "kim" cannot list resource "%" in API group ""', 'pods', 'secrets'],
    ['Error response from daemon: pull access denied for %, repository does not exist', 'acme/api', 'ngnix'],
    [
      "Error: The '%' option has been removed, and you should configure granular compiler assumptions instead, as the migration guide explains.",
      'loose',
      'spec',
    ],
    [' ! [rejected]        % -> % (non-fast-forward)', 'fix-login', 'main'],
  ]
  for (const one of cases) assert.equal(isKnownFor(one), false, one[0])
})

test('a fix whose command acts on something in its error is known only for that thing', () => {
  const lock = 'Error: Error acquiring the state lock\n\nLock Info:\n  ID:        %'
  const [one, other] = ['7c3f90ab-41de-4f00-a000-123456789abc', '11111111-41de-4f00-a000-123456789abc']
  const cases: readonly NamedError[] = [
    ['The Deployment "%" is invalid: spec.selector: field is immutable', 'api', 'web', 'kubectl delete deploy api'],
    [
      '$ helm upgrade % ./chart\nError: UPGRADE FAILED: another operation is in progress',
      'shop',
      'cart',
      'helm rollback shop',
    ],
    ['CONFLICT (content): Merge conflict in %', 'pnpm-lock.yaml', 'src/cart.ts', 'git checkout --theirs .'],
    [lock, one, other, `terraform force-unlock ${one}`],
    ['E: Could not get lock /var/lib/dpkg/lock. It is held by process % (apt)', '47', '902', 'sudo kill 47'],
    [
      'error: Your local changes to the following files would be overwritten by merge:\n\t%',
      'yarn.lock',
      'src/cart.ts',
      'git checkout -- yarn.lock',
    ],
    [
      'Error: P3009\n\nmigrate found failed migrations\nThe `%` migration failed',
      '20240101_users',
      '20250303_orders',
      'npx prisma migrate resolve --rolled-back 20240101_users',
    ],
  ]
  for (const [error, shared, asked, run] of cases) {
    assert.equal(isKnownFor([error, shared, asked, run]), false, run)
    assert.equal(isKnownFor([error, shared, shared, run]), true, run)
    assert.equal(isKnownFor([error, shared, asked]), true, `${error}: without the command`)
  }
})

test('a fix is known for the same reason after another description of the step', () => {
  const reason = "Binary was compiled with 'CGO_ENABLED=0', go-sqlite3 requires cgo to work. This is a stub"
  const action = 'Build with cgo'
  assert.equal(bandOf({ error: `open orders: ${reason}`, action }, `migrate: connect: ${reason}`), 'known')
  assert.notEqual(bandOf({ error: 'open orders: permission denied', action }, 'migrate: permission denied'), 'known')
})

test('a fix is not known for another library, class, file, cause or git server', () => {
  const cases: readonly (readonly [own: string, action: string, asked: string])[] = [
    [
      'dyld[7]: Library not loaded: @rpath/libomp.dylib',
      'Install OpenMP',
      'dyld[7]: Library not loaded: @rpath/libpq.5.dylib',
    ],
    [
      'java.lang.NoClassDefFoundError: javax/xml/bind/JAXBException',
      'Add version 2 of the API',
      'java.lang.NoClassDefFoundError: jakarta/xml/bind/JAXBException',
    ],
    [
      "error: command 'gcc' failed: No such file or directory",
      'Install a compiler',
      "a.c:1:10: fatal error: Python.h: No such file or directory\nerror: command '/usr/bin/gcc' failed with exit code 1",
    ],
    [
      'git@example.com: Permission denied (publickey).',
      'Add the key to the agent',
      'Load key "/srv/keys/deploy": bad permissions\ngit@example.com: Permission denied (publickey).',
    ],
    [
      "UnicodeDecodeError: 'utf-8' codec can't decode byte 0xfc in position 2291: invalid start byte",
      'Read it as Windows-1252',
      "UnicodeDecodeError: 'utf-8' codec can't decode byte 0x8b in position 1: invalid start byte",
    ],
    [
      "  - Root composer.json requires PHP extension ext-intl * but it is missing from your system. Install or enable PHP's intl extension.",
      'intl was not loaded by the command line; enable it there',
      "  - Root composer.json requires PHP extension ext-gd * but it is missing from your system. Install or enable PHP's gd extension.",
    ],
    [
      'Error: Unsupported argument\n\n  on a.tf line 4, in resource "aws_db_instance" "main":\n\nAn argument named "name" is not expected here.',
      'In aws_db_instance it is called db_name',
      'Error: Unsupported argument\n\n  on a.tf line 4, in resource "aws_s3_bucket" "main":\n\nAn argument named "name" is not expected here.',
    ],
    [
      'git@github.com: Permission denied (publickey).',
      'Add the key to your GitHub account',
      'git@bitbucket.org: Permission denied (publickey).',
    ],
  ]
  for (const [error, action, asked] of cases) {
    assert.equal(bandOf({ error, action }, error), 'known', error)
    assert.notEqual(bandOf({ error, action }, asked), 'known', asked)
  }
})

test('a fix for a warning is not known for an error near that warning', () => {
  const warning = 'WARN[0000] compose.yml: the attribute `version` is obsolete, it will be ignored, please remove it'
  const error = 'Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?'
  for (const title of [undefined, 'Compose: the attribute version is obsolete']) {
    const shared = { title, error: warning, action: 'Remove the first line.' }
    assert.equal(matchOf(shared, `${warning}\nContainer shop-db Started`)?.band, 'known')
    assert.equal(matchOf(shared, `${warning}\n${error}`)?.band, 'similar')
  }
})

test('a fix is known for its own error if it names a value that is part of a word there', () => {
  const error = "Error: can't load config: the Go language version (go1.24) is lower than the targeted one (1.25.5)"
  assert.equal(matchOf({ error, action: 'The linter was built with Go 1.24. Update it.' }, error)?.band, 'known')
})

test('a traceback that was stored without its end is found by its message', () => {
  const sample = 'Traceback (most recent call last):\n  File "/srv/shop/main.py", line 3, in f\n    return f(x)'
  const error = { sample, tool: 'python', type: 'TypeError', message: 'the cart has no total' }
  const { item } = draftItem({ source: 'cli', error: sample, action: 'Add it.' }, { node: 'a', at: 0 })
  const { fingerprints } = toDocument(Item.parse({ ...item, error }), itemId('k_aaaaaaaaaaaaaaaa'), 1)
  assert.deepEqual(
    fingerprints,
    understand({ text: `${sample}\nTypeError: the cart has no total` }).primary?.fingerprints,
  )
})

test("a captured fix for a project's own message is known after its line has moved", () => {
  const message = 'the tariff cache is stale'
  const thrown = (line: number, source: string): string =>
    `Traceback (most recent call last):\n  File "app.py", line ${line}, in <module>\n    ${source}\nRuntimeError: ${message}`
  const bandFor = (source: string): string | undefined =>
    matchOf(
      {
        source: 'capture',
        error: thrown(12, source),
        action: 'Run `make cache`.',
        commands: [{ run: 'make cache' }],
      },
      thrown(15, source),
    )?.band
  assert.equal(bandFor(`raise RuntimeError("${message}")`), 'known')
  assert.equal(bandFor('check(cache)'), 'similar')
})

test('a fix is known for the same list below a message, and not for another', () => {
  const listing = (entry: string): string => `Error: These routes were not found while crawling\n  - ${entry}`
  const shared = { error: listing('/checkout/receipt'), action: 'Link to the page.' }
  assert.equal(matchOf(shared, shared.error)?.band, 'known')
  assert.equal(matchOf(shared, listing('/admin/tariffs'))?.band, 'similar')
})

test('a fix for an exception without a message is known only in the file that threw it', () => {
  for (const error of ['NotImplementedError', 'AssertionError']) {
    const shared = { error: failedIn('a/pay.py', error), action: 'Set PAYMENT_BACKEND=fake' }
    const bands = ['b/pay.py', 'b/shapes.py'].map((file) => bandOf(shared, failedIn(file, error)))
    assert.deepEqual(bands, ['known', 'similar'], error)
  }
})

test('a fix is a possible match for the opposite comparison, for production, and for another program that was killed', () => {
  const cases: readonly (readonly [shared: string, same: string, other: string])[] = [
    [
      'ERROR: replica count is 1, wanted 3',
      'ERROR: replica count is 2, wanted 5',
      'ERROR: replica count is 3, wanted 1',
    ],
    ['staging', 'eu/staging', 'production'].map((name) => `ERROR: checksum of config/${name}.yaml differs`) as never,
    [
      'FATAL: export exited with code 143',
      'FATAL: export exited with code 143',
      'FATAL: payments exited with code 143',
    ],
  ]
  for (const [error, same, other] of cases) {
    const bands = [same, other].map((text) => bandOf({ error, action: 'Run it again' }, text))
    assert.deepEqual(bands, ['known', 'similar'], error)
  }
})

test('an answer is known only for the number in its question', () => {
  const question = (number: number): string => `Is it safe to run migration ${number} during business hours?`
  const shared = { qa: { question: question(118), response: 'Yes, it takes no lock.' } }
  assert.deepEqual([bandOf(shared, question(118)), bandOf(shared, question(131))], ['known', 'similar'])
})

test('a fix that raises a limit is known only for amounts below the new limit', () => {
  for (const [errorWith, action, own, below, above] of [
    [
      (bytes: string) => `Error: upload of ${bytes} bytes exceeds the maximum size of 1048576 bytes`,
      'Set client_max_body_size to 8M',
      '1400000',
      '7000000',
      '98000000',
    ],
    [
      (ms: string) => `Error: Timeout of ${ms}ms exceeded while the browser was starting`,
      'Pass --timeout 10000',
      '2000',
      '5000',
      '10000',
    ],
  ] as const) {
    const bands = [below, above].map((amount) => bandOf({ error: errorWith(own), action }, errorWith(amount)))
    assert.deepEqual(bands, ['known', 'similar'], action)
    assert.equal(bandOf({ error: errorWith(own), action: 'Remove the loop' }, errorWith(above)), 'known')
  }
})

test("a fix is known for the same message about another of the user's variables, classes or type arguments", () => {
  for (const [errorWith, own, other] of [
    [(name: string) => `error[E0384]: cannot assign twice to immutable variable \`${name}\``, 'sum', 'total'],
    [
      (name: string) =>
        `Error: Hydration failed in ${name} because the initial UI does not match what was rendered on the server`,
      'Header',
      'ProductPage',
    ],
    [
      (name: string) => `error: future cannot be sent between threads safely, since it holds \`${name}\``,
      'Rc<Cart>',
      'Rc<Order>',
    ],
  ] as const)
    assert.equal(
      bandOf({ error: errorWith(own), action: 'Change the declaration' }, errorWith(other)),
      'known',
      other,
    )
})

test('the location below an error of rustc is no detail of the problem', () => {
  const failed = (file: string): string =>
    `error[E0277]: the type \`[{integer}]\` cannot be indexed by \`i32\`\n --> ${file}:1:27\n  |\n1 | v[i];`
  assert.equal(bandOf({ error: failed('cart.rs'), action: 'Cast it to usize' }, failed('orders.rs')), 'known')
})

test('the same message in other capitals is known', () => {
  assert.equal(bandOf({ error: 'rm: out: is a directory', action: 'Add -r' }, 'rm: `out`: Is a directory'), 'known')
})

test('the line of source code below an error decides only if the message is vague', () => {
  const bandFor = (message: string): Match['band'] | undefined => {
    const failed = (source: string): string =>
      `  File "/srv/a.py", line 1\n    ${source}\n    ^\nSyntaxError: ${message}`
    return bandOf(
      { error: failed('sorted(key=len, names)'), action: 'Swap them' },
      failed('render(theme=dark, page)'),
    )
  }
  assert.deepEqual(['positional argument follows keyword argument', 'invalid syntax'].map(bandFor), [
    'known',
    'similar',
  ])
})

test("rustc's location is not joined to a message that fills the width of a terminal", () => {
  const message = 'cannot borrow `items` as mutable, as it is not declared as mutable'
  assert.equal(understand({ text: `error[E0596]: ${message}\n --> orders.rs:1:35\n  |` }).primary?.message, message)
})

test('a fix for a refused file below /usr is known for any other there, and not for another call', () => {
  const refused = (call: string, name: string): string =>
    `Error: EACCES: permission denied, ${call} '/usr/lib/node_modules/${name}'`
  const shared = { error: refused('mkdir', 'pm2'), action: 'Set the prefix of npm to your home folder' }
  assert.equal(bandOf(shared, refused('mkdir', 'serve')), 'known')
  assert.ok((matchOf(shared, refused('open', 'pm2'))?.confidence ?? 0) < 0.5)
})

test('a file before the reason of the system is not taken for the program, and decides', () => {
  for (const [shared, same, other] of [
    ['/dev/kvm: Permission denied', '/dev/kvm: Permission denied', './run.sh: Permission denied'],
    [
      '/home/a/shop/app.conf: No such file or directory',
      '/srv/shop/app.conf: No such file or directory',
      '/bin/pip: No such file or directory',
    ],
  ] as const) {
    const isKnown = (asked: string): boolean => bandOf({ error: shared, action: 'Run the setup' }, asked) === 'known'
    assert.deepEqual([same, other].map(isKnown), [true, false], shared)
  }
})

test('two reasons after the same beginning differ although both say "invalid"', () => {
  const error = (reason: string) =>
    `ERROR: Failed to set permissions on the temporary files for an unprivileged user (rc: 1, err: ${reason} 'shop')`
  const title = 'Temporary files for an unprivileged user need permissions'
  const shared = { title, error: error('chmod: invalid mode:'), action: 'Install acl' }
  const isKnown = (reason: string): boolean => bandOf(shared, error(reason)) === 'known'
  assert.deepEqual(['chmod: invalid mode:', 'chown: invalid user:'].map(isKnown), [true, false])
})

test('a short message is the same with its place after it, if it has the same names', () => {
  const error = (name: string) => `ImportError: cannot import name '${name}' from 'shop.urls'`
  const shared = {
    error: `${error('to_slug')} (/home/a/venv/lib/python3.12/site-packages/shop/urls.py)`,
    action: 'Upgrade',
  }
  const isKnown = (name: string): boolean => bandOf(shared, error(name)) === 'known'
  assert.deepEqual(['to_slug', 'reverse'].map(isKnown), [true, false])
})

test('a fix for a short message of one program is a possible match without the name of that program', () => {
  const shared = { error: "Error: helm: unknown command 'serve'", action: 'Install the plugin' }
  assert.equal(bandOf(shared, "Error: unknown command 'serve'"), 'similar')
})

test('a fix for an exit code is not known for a text that shows another cause above it', () => {
  const error = (text: string) =>
    `[WebServer] ${text}\n\nError: Process from config.webServer was not able to start. Exit code: 1`
  const shared = { error: error('seed the database first'), action: 'Run make seed' }
  const isKnown = (text: string): boolean => bandOf(shared, error(text)) === 'known'
  const texts = ['seed the database first', 'the license key has lapsed', 'DATABASE_URL must be set']
  assert.deepEqual(texts.map(isKnown), [true, false, false])
})

test('a fix for one system is not known for the words of another', () => {
  const [linux = '', macOS = '', windows = ''] = [
    '[Errno 98] Address already in use',
    '[Errno 48] Address already in use',
    '[WinError 10048] Only one usage of each socket address (protocol/network address/port) is normally permitted',
  ].map((reason) => `OSError: ${reason}`)
  for (const [error, action, asked] of [
    [macOS, 'Turn off AirPlay Receiver.', linux],
    [macOS, 'brew services stop httpd', linux],
    [linux, 'Stop the server: systemctl stop nginx', macOS],
    [linux, 'sudo service nginx stop', windows],
    [windows, 'Remove the rule from Windows Firewall.', linux],
  ] as const) {
    assert.equal(bandOf({ error, action }, error), 'known', action)
    assert.notEqual(bandOf({ error, action }, asked), 'known', action)
  }
})

test("only the system's own words are read as those of another system", () => {
  const band = (start: string, shared: string, asked: string): unknown =>
    bandOf({ error: start + shared, action: 'Correct the address.' }, start + asked)
  assert.equal(band('Error: ', 'Connection timed out', 'Operation timed out'), 'similar')
  const php = 'SQLSTATE[HY000] [2002] php_network_getaddresses: getaddrinfo failed: '
  assert.equal(band(php, 'Name or service not known', 'No such host is known.'), 'known')
})

test('the port that was dialled decides before that of a URL', () => {
  const refused = (port: number): string =>
    `Error: Get "https://example.org:${port}/": proxyconnect tcp: dial tcp 127.0.0.1:3128: connect: connection refused`
  assert.equal(bandOf({ error: refused(6443), action: 'unset HTTPS_PROXY' }, refused(9200)), 'known')
})

test('a fix is known for another migration, unless it names its own', () => {
  const error = (late: string, early: string): string =>
    `InconsistentMigrationHistory: Migration ${late} is applied before its dependency ${early} on database 'default'.`
  const [own, asked] = [error('shop.0042_plan', 'shop.0041_total'), error('billing.0107_due', 'billing.0106_tax')]
  assert.equal(bandOf({ error: own, action: 'make reset-db' }, asked), 'known')
  assert.notEqual(bandOf({ error: own, action: 'Delete 0042_plan from the history.' }, asked), 'known')
})

test('a message that ends in an exit status is known only with the same text around it', () => {
  const error = 'Error: bakery worker process has terminated: exit status 2'
  const shared = {
    error: `pulling recipe rye\nverifying flour digest\nwriting order sheet\n${error}`,
    action: 'Sift it.',
  }
  assert.equal(bandOf(shared, shared.error), 'known')
  assert.notEqual(bandOf(shared, `heating second oven\nthermostat reports low voltage\n${error}`), 'known')
})
