import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/engine/index.ts'
import { Item } from '../../../src/knowledge/index.ts'
import { showsError, toDocument, understand, unpackMeta } from '../../../src/resolve/index.ts'
import { clean } from '../../../src/resolve/text/clean.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const primaryOf = (text: string) => understand({ text }).primary

/** Returns for each text whether a fix without a title, shared for one error, is known for it. */
function areKnown(error: string, ...texts: string[]): boolean[] {
  const { item } = draftItem({ source: 'cli', error, action: 'Ask the baker' }, { node: 'a', at: 0 })
  const ask = knowing({ fix: Item.parse(item) })
  return texts.map((text) => ask({ text })[0]?.band === 'known')
}

const crashReport = (exception: string): string => `=CRASH REPORT==== 30-Dec-2026::06:39:45.429886 ===
  crasher:
    initial call: orders:total/0
    exception ${exception}
      in call from orders:total/0 (orders.erl, line 2)
    ancestors: [<0.9.0>]`

test("Erlang's reports are read down to their reason", () => {
  const supervisor = `=SUPERVISOR REPORT==== 30-Dec-2026::06:39:22.374644 ===
    supervisor: {local,shop_sup}
    errorContext: start_error
    reason: {{badmatch,{error,eaddrinuse}},
             [{orders,init,1,[{file,"orders.erl"},{line,3}]}]}
    offender: [{pid,undefined}]`
  const server = `** Generic server orders terminating
** Reason for termination ==
** {{calling_self,{gen_server,call,[<0.79.0>,total]}},
    [{gen_server,call,2,[{file,"gen_server.erl"},{line,370}]}]}
${crashReport('exit: {timeout,{gen_server,call,[<0.79.0>,total,100]}}')}`
  const start = `{bad_return,
                        {{orders,start,[normal,[]]},
                         {'EXIT',{undef,[{jsx,encode,[total],[]}]}}}}`
  const kernel = `Kernel pid terminated (application_controller) ("{application_start_failure,shop,${start}}")`
  for (const [text, message] of [
    [supervisor, 'no match of right hand side value {error,eaddrinuse}'],
    [server, 'calling_self in gen_server:call'],
    [crashReport(`exit: ${start}`), 'undefined function jsx:encode'],
    [`=INFO REPORT====\n    application: shop\n    exited: ${start}`, 'undefined function jsx:encode'],
    [kernel.replaceAll(/\n +/g, ''), 'undefined function jsx:encode'],
    [crashReport('exit: {noproc,\n        {gen_server,call,[pg,join]}}'), "noproc in gen_server:call to 'pg'"],
    [crashReport('error: bad argument\n      in function  ets:lookup/2'), "badarg in 'ets:lookup'"],
    [
      crashReport('error: no function clause matching \n        orders:sum([]) (orders.erl, line 3)'),
      'no function clause matching orders:sum',
    ],
  ] as const)
    assert.equal(primaryOf(text)?.message, message)
  assert.equal(primaryOf(supervisor)?.file, 'orders.erl')
})

test('in Elixir the reason in an error tuple decides, and the name of the application does not', () => {
  const unmatched = (reason: string): string =>
    `** (MatchError) no match of right hand side value: {:error, ${reason}}`
  assert.deepEqual(areKnown(unmatched(':enoent'), unmatched(':enoent'), unmatched(':eisdir')), [true, false])
  const stopped = (app: string, module: string): string =>
    `** (Mix) Could not start application ${app}: ${module}.Application.start(:normal, []) returned an error: ` +
    'shutdown: failed to start child: 2\n    ** (EXIT) already started: #PID<0.173.0>'
  assert.deepEqual(areKnown(stopped('shop', 'Shop'), stopped('blog', 'Blog')), [true])
})

test('the name of a server that is not running decides, and the request does not', () => {
  const called = (call: string): string =>
    `** (exit) exited in: GenServer.call(${call}, 5000)\n    ** (EXIT) no process: the process is not alive or ` +
    "there's no process currently associated with the given name, possibly because its application isn't started"
  assert.deepEqual(areKnown(called('Repo, :total'), called('Repo, :tax'), called('Mailer, :send')), [true, false])
})

test('a fault that any program can have is known only in the file that threw it', () => {
  const php = (message: string) => (name: string) => `PHP Fatal error:  ${message} in /srv/${name}.php on line 2`
  for (const thrownIn of [
    php('Allowed memory size of 33554432 bytes exhausted (tried to allocate 2097152 bytes)'),
    php('Maximum execution time of 30 seconds exceeded'),
    (name: string) => crashReport('error: no match of right hand side value []').replaceAll('orders', name),
    (name: string) => `${name}.rb:2:in 'total': stack level too deep (SystemStackError)`,
    (name: string) => `RangeError: Invalid time value\n    at total (/srv/${name}.js:2:1)`,
    (name: string) => `thread 'main' panicked at src/${name}.rs:2:60:\nattempt to subtract with overflow`,
    (name: string) =>
      `fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [chan receive]:\nmain.main()\n\t/srv/${name}.go:5 +0x2d`,
  ])
    assert.deepEqual(
      areKnown(thrownIn('report'), thrownIn('report'), thrownIn('posts')),
      [true, false],
      thrownIn('a'),
    )
})

test('a double free is known only with the same text around it', () => {
  const aborted = (above: string): string => `${above}\nfree(): double free detected in tcache 2`
  const shared = aborted('resizing thumbnails of the gallery')
  assert.deepEqual(areKnown(shared, shared, aborted('compacting segments of the ledger')), [true, false])
})

test('a script that cannot be executed is known only by its name', () => {
  const failed = (script: string): string => `bash: line 1: ${script}: cannot execute: required file not found`
  assert.deepEqual(areKnown(failed('./gradlew'), failed('/srv/gradlew'), failed('./server')), [true, false])
})

test('of chained exceptions, pytest shows the same cause as Python', () => {
  const chained = (between: string): string => `________ test_menu ________
>       import tea
E       ModuleNotFoundError: No module named 'tea'

menu.py:3: ModuleNotFoundError

${between}

>       raise MenuError('The menu is not available')
E       menu.MenuError: The menu is not available

menu.py:5: MenuError`
  const { occurrences } = understand({
    text: chained('During handling of the above exception, another exception occurred:'),
  })
  assert.deepEqual(
    occurrences.map(({ type }) => type),
    ['ModuleNotFoundError', 'MenuError'],
  )
  assert.equal(primaryOf(chained('________ test_card ________'))?.type, 'MenuError')
})

test("an error in the TAP output of Node's test runner has the fingerprints of the uncaught one", () => {
  const tap = (error: string, code: string): string =>
    `not ok 1 - menu\n  ---\n  error: ${error}\n  code: '${code}'\n  name: 'TypeError'\n  ...`
  const uncaught = (head: string): string => `${head}\n    at menu (/srv/menu.js:1:1)`
  for (const [reported, thrown] of [
    [tap("'Invalid URL'", 'ERR_INVALID_URL'), uncaught('TypeError [ERR_INVALID_URL]: Invalid URL')],
    [tap(`"No price for 'tea'"`, 'ERR_TEST_FAILURE'), uncaught("TypeError: No price for 'tea'")],
  ] as const)
    assert.deepEqual(primaryOf(reported)?.fingerprints, primaryOf(thrown)?.fingerprints)
})

test('an import cycle is read with the file names that newer versions of Go add', () => {
  const text = 'package shop/a\n\timports shop/b from a.go\n\timports shop/a from b.go: import cycle not allowed'
  assert.equal(primaryOf(text)?.message, 'import cycle not allowed')
})

test('the translated labels of git and PostgreSQL mark an error', () => {
  for (const label of ['Schwerwiegend: ', 'Fehler: ', 'erreur\u00a0: ', 'FEHLER:  '])
    assert.equal(primaryOf(`${'Hinweis: Tee\n'.repeat(7)}${label}Kanne ist leer`)?.message, 'Kanne ist leer', label)
})

test('a row of 80 columns is not joined with a rule of pytest or a label of PostgreSQL', () => {
  const row = 'ERROR:  the kettle is empty'.padEnd(80, 'y')
  for (const next of [
    '!!!!!!!! Interrupted: 1 error during collection !!!!!!!!',
    'LINE 1: select tea',
    'HINT:  Fill it.',
  ])
    assert.deepEqual(clean(`${row}\n${next}`).lines, [row, next])
})

test('a limit of PHP is known in any file of an installed package', () => {
  for (const [message, folder] of [
    [
      'Allowed memory size of 33554432 bytes exhausted (tried to allocate 4096 bytes)',
      'phar:///usr/bin/composer/src',
    ],
    ['Maximum execution time of 30 seconds exceeded', '/srv/shop/vendor/twig/twig/src'],
  ]) {
    const thrownIn = (name: string): string => `PHP Fatal error:  ${message} in ${folder}/${name}.php on line 2`
    assert.deepEqual(areKnown(thrownIn('Lexer'), thrownIn('Parser')), [true], message)
  }
})

test('a refused connection in Python is the problem of the client that names the service', () => {
  const traceback = (error: string): string =>
    `Traceback (most recent call last):\n  File "shop.py", line 3, in main\n    connect()\n${error}\n`
  const refused = (errno: number, outer: string): string =>
    [`ConnectionRefusedError: [Errno ${errno}] Connection refused`, outer]
      .map(traceback)
      .join('\nDuring handling of the above exception, another exception occurred:\n\n')
  const redis = (errno: number, host: string): string =>
    refused(errno, `redis.exceptions.ConnectionError: Error ${errno} connecting to ${host}:6379. Connection refused.`)
  const broker = refused(111, 'kombu.exceptions.OperationalError: [Errno 111] Connection refused')
  const web = refused(111, 'urllib.error.URLError: <urlopen error [Errno 111] Connection refused>')
  assert.deepEqual(areKnown(redis(111, '127.0.0.1'), redis(61, 'localhost'), broker, web), [true, false, false])
})

test('a timeout in Python is the problem of its client', () => {
  const timedOut = (file: string, outer: string): string =>
    ['TimeoutError: timed out', outer]
      .map((error) => `Traceback (most recent call last):\n  File "${file}", line 3, in main\n    load()\n${error}\n`)
      .join('\nDuring handling of the above exception, another exception occurred:\n\n')
  const redis = 'redis.exceptions.TimeoutError: Timeout reading from socket'
  const mail = 'smtplib.SMTPServerDisconnected: Connection unexpectedly closed: timed out'
  assert.deepEqual(areKnown(timedOut('shop.py', redis), timedOut('cart.py', redis), timedOut('shop.py', mail)), [
    true,
    false,
  ])
})

test('a failed connection is the problem of the library that made it', () => {
  const java = (...frames: string[]): string =>
    ['java.net.SocketTimeoutException: Read timed out', 'java.base/java.net.Socket.read', ...frames]
      .map((line, at) => (at === 0 ? line : `\tat ${line}(Source.java:${at})`))
      .join('\n')
  const python = (file: string): string =>
    `Traceback (most recent call last):\n  File "/usr/lib/python3.11/${file}", line 3, in connect\n    lookup()\nsocket.gaierror: [Errno -2] Name or service not known`
  const ruby = (file: string): string =>
    `/usr/lib/ruby/3.1.0/socket.rb:452:in 'read': Connection reset by peer (Errno::ECONNRESET)\n\tfrom /usr/lib/ruby/${file}:9:in 'get'`
  const reset = 'Error: read ECONNRESET\n    at TCP.onStreamRead (node:internal/stream_base_commons:216:20)'
  const fetched = `[TypeError: fetch failed] {\n  [cause]: ${reset}\n}`
  const cases = [
    [
      java('org.postgresql.core.PGStream.receiveChar', 'com.shop.Orders.load'),
      java('org.postgresql.core.PGStream.receive', 'com.acme.Invoices.load'),
      java('org.apache.http.impl.io.SessionInputBufferImpl.fillBuffer', 'com.shop.Orders.load'),
    ],
    [python('site-packages/urllib3/connection.py'), python('http/client.py'), python('smtplib.py')],
    [ruby('3.1.0/net/http.rb'), ruby('3.3.0/net/http.rb'), ruby('gems/3.1.0/gems/redis-4.8.0/lib/redis.rb')],
    [fetched, fetched.replace('216', '218'), reset],
  ]
  for (const [error = '', ...asked] of cases) assert.deepEqual(areKnown(error, ...asked), [true, false], error)
})

test('the fix for a failed lookup is known for another host', () => {
  const lookup = (host: string): string => `Error: getaddrinfo ENOTFOUND ${host}`
  assert.deepEqual(areKnown(lookup('orders-pr-12.shop.test'), lookup('orders-pr-13.shop.test')), [true])
})

test('an uncaught fault of C++ is known only with the same output around it', () => {
  for (const type of ['std::bad_alloc', 'std::out_of_range']) {
    const crash = (before: string): string =>
      `${before}\nterminate called after throwing an instance of '${type}'\n  what():  ${type === 'std::bad_alloc' ? type : 'map::at'}\nAborted`
    const asked = [crash('indexing 14 invoices'), crash('rendering terrain tiles')]
    assert.deepEqual(areKnown(crash('indexing 12 invoices'), ...asked), [true, false], type)
  }
})

test("pytest's line for a failed lookup has its type, and Ruby's wait for a socket is no cause", () => {
  assert.equal(primaryOf('E       socket.gaierror: [Errno -2] Name or service not known')?.type, 'gaierror')
  const ruby = `socket.rb:12:in 'connect': Connection refused - connect(2) for 127.0.0.1:6379 (Errno::ECONNREFUSED)
socket.rb:12:in 'connect': Operation now in progress - connect(2) would block (IO::EINPROGRESSWaitWritable)`
  assert.equal(primaryOf(ruby)?.type, 'ECONNREFUSED')
})

test('a fix that was shared with the last exception of a chain is known for the whole output, unless it is generic', () => {
  const output = (last: string): string => `E       ValueError: invalid literal for int() with base 10: 'x'

test_shop.py:5: ValueError

The above exception was the direct cause of the following exception:
${'\n    step()'.repeat(30)}
${last}`
  const [specific, generic] = [
    "E       shop.FixtureError: fixture 'orders' is damaged",
    'E       RuntimeError: setup failed',
  ]
  assert.deepEqual(areKnown(specific, output(specific), output(specific.replace('orders', 'users'))), [true, false])
  assert.deepEqual(areKnown(generic, output(generic)), [false])
})

test('a label is read after a place, in capitals, and with a space before its colon', () => {
  for (const [label, message] of [
    ['orders.xml:1: parser error : ', 'xmlParseEntityRef: no name'],
    ['gawk: cmd. line:1: (FILENAME=orders.txt FNR=1) fatal: ', 'division by zero attempted'],
    ['RUNTIME ERROR: ', 'max stack frames exceeded'],
  ])
    assert.equal(primaryOf(`building orders\n${label}${message}\nmake: *** [all] Error 1`)?.message, message)
})

test('a long run of equal lines hides neither the error in its last line nor that after it', () => {
  const flood = 'error: again and again\n'.repeat(1_000)
  assert.equal(primaryOf(`${flood}TypeError: x is null\n    at load (shop.js:1:2)\n${flood}`)?.type, 'TypeError')
  const heading = 'Error:\n'.repeat(1_000)
  assert.equal(primaryOf(`${heading}the tax table is empty`)?.message, 'the tax table is empty')
})

const fixOf = (error: string, action = 'Ask the baker'): Item =>
  Item.parse(draftItem({ source: 'cli', error, action }, { node: 'a', at: 0 }).item)
const raisedIn = (library: string, error: string): string =>
  `Traceback (most recent call last):\n  File "/v/site-packages/${library}/core.py", line 3, in run\n    step()\n${error}\n`

test('the clients of one service share the fix for a failed connection', () => {
  const reset = (library: string): string =>
    raisedIn(library, 'ConnectionResetError: [Errno 104] Connection reset by peer')
  assert.deepEqual(areKnown(reset('pg8000'), reset('asyncpg'), reset('amqp')), [true, false])
  assert.deepEqual(areKnown(reset('pika'), reset('amqp')), [true])
})

test('a timeout that the server reports is the same problem in any library', () => {
  const message = 'canceling statement due to statement timeout'
  const error = raisedIn('django', `django.db.utils.OperationalError: ${message}`)
  const asked = [raisedIn('psycopg', `psycopg.errors.QueryCanceled: ${message}`), `ERROR:  ${message}`]
  assert.deepEqual(areKnown(error, ...asked), [true, true])
})

test('a fix that repairs the network is known for any client', () => {
  const lookup = (library: string): string =>
    raisedIn(library, 'socket.gaierror: [Errno -2] Name or service not known')
  const bands = ['Connect to the VPN', 'Correct API_URL'].map(
    (action) => knowing({ fix: fixOf(lookup('urllib3'), action) })({ text: lookup('pika') })[0]?.band,
  )
  assert.deepEqual(bands, ['known', 'similar'])
})

test('the cause of an exception decides before the exception', () => {
  const outer = "RuntimeError: Failed to load the tax configuration for region 'eu'"
  const chain = (cause: string): string =>
    `${raisedIn('tax', cause)}\nThe above exception was the direct cause of the following exception:\n\n${raisedIn('tax', outer)}`
  const cause = 'tomllib.TOMLDecodeError: Cannot overwrite a value (at line 4, column 12)'
  assert.deepEqual(areKnown(chain('TimeoutError: timed out'), chain(cause)), [false])
  const matches = knowing({ outer: fixOf(outer), cause: fixOf(cause) })({ text: chain(cause) })
  assert.deepEqual(
    matches.map(({ band, item }) => `${item} ${band}`),
    ['cause known', 'outer known'],
  )
})

test('a measurement or a status with the word "error" is no error', () => {
  for (const line of [
    'Mean squared error : 0.0123',
    'Epoch 3 (val) error: 0.031',
    'LAST ERROR: none',
    'app.py:12: except socket error: pass',
  ])
    assert.equal(showsError(`training\n${line}\ndone`), false, line)
})

test('the fix for a reset socket of Node.js is not known for the HTTP client, nor the other way round', () => {
  const socket = 'Error: read ECONNRESET\n    at TCP.onStreamRead (node:internal/stream_base_commons:216:20)'
  const http = `${socket}\nEmitted 'error' event on ClientRequest instance at:\n    at emitErrorEvent (node:_http_client:114:11)`
  assert.deepEqual(areKnown(socket, socket, 'Error: read ECONNRESET', http), [true, true, false])
  assert.deepEqual(areKnown(http, socket, http), [false, true])
})

test('the fix for the lookup of a service is not known for a name with a domain', () => {
  const lookup = (host: string): string =>
    `Error: getaddrinfo ENOTFOUND ${host}\n    at GetAddrInfoReqWrap.onlookupall [as oncomplete] (node:dns:122:26) {\n  errno: -3008,\n  code: 'ENOTFOUND',\n  syscall: 'getaddrinfo'\n}`
  assert.deepEqual(areKnown(lookup('db'), lookup('cache'), lookup('smtp.mail.example')), [true, false])
})

test('an outcome of release 0.1.0 still counts for a connection of Ruby and a relation of PostgreSQL', () => {
  const refused = 'Connection refused - connect(2) for "search" port 9200'
  const stored = 'Connection refused - connect(<n>) for <q> port <n>'
  for (const [text, template] of [
    [`Errno::ECONNREFUSED (${refused})`, stored],
    [
      `Errno::ECONNREFUSED: Failed to open TCP connection to search:9200 (${refused})`,
      `Failed to open TCP connection to <host> (${stored})`,
    ],
    ['ERROR:  must be owner of relation orders', 'must be owner of relation <q>'],
  ] as const) {
    const solved = [{ tool: '', template, fingerprints: [] }]
    const { meta } = toDocument(fix('Error: the service is down'), itemId('fix'), 1, undefined, solved)
    assert.equal(unpackMeta(meta).faces[1]?.template, primaryOf(text)?.template)
  }
})
