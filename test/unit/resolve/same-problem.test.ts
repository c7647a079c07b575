import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/engine/index.ts'
import { Item } from '../../../src/knowledge/index.ts'
import { judged, toDocument, understand } from '../../../src/resolve/index.ts'
import { areSameTemplate } from '../../../src/resolve/match/words.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

/** Returns whether a fix without a title, shared for one error, is known for another. */
function isKnown(error: string, text: string): boolean {
  const { item } = draftItem({ source: 'cli', error, action: 'Ask the baker' }, { node: 'a', at: 0 })
  return knowing({ fix: Item.parse(item) })({ text })[0]?.band === 'known'
}

test('a long message is the same problem within other text, unless that gives a further reason', () => {
  const message = 'The ledger was sealed by an auditor whose licence has lapsed'
  const wrapped = `Error: Nightly export halted (provider: Vault Bridge, step 4 - ${message}.)`
  assert.ok(isKnown(`Error: ${message}`, wrapped))
  assert.ok(isKnown(wrapped, `Error: ${message}`))
  assert.ok(!isKnown(`Error: ${message}. Kerberos ticket renewal was denied upstream`, `Error: ${message}`))
  const quoting = (reason: string): string => `Error: ${message}: "${reason}"`
  assert.ok(!isKnown(`${quoting('the key file is too short')}. Ask for help`, quoting('wrong kind of processor')))
  assert.ok(!isKnown(quoting('/srv/a.key: file is too short'), quoting('/srv/a.key: wrong kind of processor')))
  assert.ok(isKnown(quoting('/srv/my old shop/a.key'), quoting('/home/ann/new tea room/a.key')))
})

test('the reason in a response body decides, not its status or its layout', () => {
  const body = (message: string) => ({ statusCode: 400, error: 'Bad Request', message: [message] })
  const own = body('the oven must be preheated before baking')
  const shared = JSON.stringify(own, null, 2)
  assert.ok(isKnown(shared, `curl: (22) The requested URL returned error: 400\n${JSON.stringify(own)}`))
  assert.ok(!isKnown(shared, JSON.stringify(body('the dough must rest overnight'), null, 2)))
  const lacking = (name: string): string =>
    JSON.stringify({ detail: [{ loc: ['body', name], msg: 'Field required' }] })
  assert.ok(isKnown(lacking('flour'), `HTTP/1.1 422 Unprocessable Entity\n\n${lacking('flour')}`))
  assert.ok(!isKnown(lacking('flour'), lacking('yeast')))
})

test("psql's refused connection is that of other clients of PostgreSQL, and of no other service", () => {
  const refused = 'connection to server at "db" (10.0.3.4), port 5432 failed: Connection refused'
  assert.ok(isKnown(`psycopg2.OperationalError: ${refused}`, `psql: error: ${refused}`))
  assert.ok(!isKnown('redis-cli: Connection refused', `psql: error: ${refused}`))
})

test('random ids and the name of a Dart project do not decide', () => {
  const joined = (id: string): string => `Error: The broker of cluster ${id} does not match the stored ledger`
  assert.ok(isKnown(joined('qTRmZxPb4KWe-hYDa9LcUg'), joined('Hn2VBsoQWd_tkEJr7yXAfw')))
  assert.ok(!isKnown(joined('readXMLFromHTTPRequest'), joined('readCSVFromSFTPChannel')))
  const pinned = (project: string): string =>
    `Because ${project} depends on tea_kit from sdk which depends on scales 0.2.0, scales 0.2.0 is required.`
  assert.ok(isKnown(pinned('bakery'), pinned('grocer')))
})

test('the sentence below a heading decides, also if it is not indented', () => {
  const refused = (reason: string): string => `ERROR: Cannot publish "tea" due to configuration errors:\n${reason}`
  const shared = refused('No signing template is stored under this profile.')
  assert.ok(isKnown(shared, `publishing\n${shared}`))
  assert.ok(!isKnown(shared, refused('The icon has fewer pixels than the store demands.')))
})

test('error numbers and codes decide, and addresses do not', () => {
  const halted = (end: string): string => `Error: The ledger service was unable to start correctly ${end}`
  assert.ok(!isKnown(halted('(0xc000007b)'), halted('(0xc0000142)')))
  assert.ok(!isKnown(halted('(error 1000)'), halted('(error 1001)')))
  assert.ok(isKnown(halted('at 0x7ffd1230'), halted('at 0x7ffa4560')))
  const oracle = (code: string): string => `LedgerException: ORA-${code}: ledger listener rejected the descriptor`
  assert.ok(!isKnown(oracle('12514'), oracle('12505')))
})

test('a service in brackets decides, unless the message identifies the problem', () => {
  assert.ok(!isKnown('[Redis] Error: Connection timeout', '[MongoDB] Error: Connection timeout'))
  assert.ok(!isKnown('[Stripe] Error: Invalid API key', '[Mailer] Error: Invalid API key'))
  assert.ok(isKnown('[Redis] Error: Connection timeout', '[Redis] connecting\n[Redis] Error: Connection timeout'))
  const sealed = 'Error: The ledger was sealed by an auditor whose licence has lapsed'
  assert.ok(isKnown(`[Worker] ${sealed}`, `[Server] ${sealed}`))
})

test('an identifier with short words or part numbers is no random id', () => {
  const lacking = (name: string): string => `Error: No property ${name} found for type Order`
  for (const [one, other] of [
    ['findByUserIdAndOrgIdIn', 'findByTeamIdAndAppIdIn'],
    ['Post_userId_tagId_fkey', 'Likes_userId_postId_fkey'],
    ['MX_I2C1_Init_STM32F4_HAL', 'MX_I2S2_Init_STM32H7_HAL'],
  ] as const)
    assert.ok(!isKnown(lacking(one), lacking(other)), one)
})

test('a message is another problem within a sentence, or before one that is no advice', () => {
  const message = 'Gradle build daemon disappeared unexpectedly'
  assert.ok(!isKnown(`Error: ${message}. Out of memory`, `Error: ${message}`))
  assert.ok(isKnown(`Error: ${message}. Please try again`, `Error: ${message}`))
  const pkix = 'PKIX path building failed for the remote certificate chain'
  assert.ok(!isKnown(`Error: Proxy refused the tunnel, so ${pkix}`, `Error: ${pkix}`))
})

test('other advice after the same statement may name another cause', () => {
  const incomplete = (advice: string): string =>
    `Error: The application configuration is incomplete for the production environment. ${advice}`
  assert.ok(!isKnown(incomplete('Set STRIPE_SECRET_KEY'), incomplete('Please set DATABASE_URL')))
  assert.ok(!isKnown(incomplete('Run pod install'), incomplete('Add a selector to the service')))
})

test('the reason in an error tuple of Erlang decides', () => {
  const unmatched = (value: string): string => `escript: exception error: no match of right hand side value ${value}`
  assert.ok(!isKnown(unmatched('{error,enoent}'), unmatched('{error,eacces}')))
  assert.ok(isKnown(unmatched('{ok,[1]}'), unmatched('{ok,[2]}')))
})

test('capitals, the parts of a version and a source excerpt in a box do not decide', () => {
  const swift = (version: string): string =>
    `error: Module compiled with Swift ${version} cannot be imported by the Swift 5.9.2 compiler`
  assert.ok(isKnown(swift('5.7.1'), swift('5.7')))
  const excerpt = (file: string): string =>
    `error: path "../../shared.typ" would escape the project root\n  ┌─ ${file}:1:9\n  │\n1 │ #include "../../shared.typ"`
  assert.ok(isKnown(excerpt('src/orders.typ'), excerpt('services/billing/invoice.typ')))
})

test('an exhausted pool is another problem for another service', () => {
  for (const message of ['Connection pool exhausted', 'Too many connections (max 20)']) {
    const logged = (service: string): string => `2026-01-02 10:00:00 ERROR [${service}] ${message}`
    assert.ok(!isKnown(logged('redis'), logged('postgres')), message)
    assert.ok(isKnown(logged('redis'), logged('redis')), message)
  }
})

test('addresses, fractions and codes of other things are no error numbers', () => {
  for (const [start, one, other] of [
    ['Failed to write flash memory of the target at', '0x80001000', '0x80002000'],
    ['Unable to handle kernel paging request at virtual address', '0xc0a81234', '0xc0b45678'],
    ['Solver diverged, the residual exceeds tolerance with error', '123.45', '456.7'],
    ['The postal lookup service has no region for zip code', '10115', '80331'],
  ] as const)
    assert.ok(isKnown(`Error: ${start} ${one}`, `Error: ${start} ${other}`), start)
})

test('the list below a heading decides, and the text after the list does not', () => {
  const missing = (modules: string): string =>
    `ERROR: The following modules are missing from the bundle:\n  ${modules}\nRun with verbose output for more details`
  assert.ok(!isKnown(missing('openssl zlib'), missing('tkinter sqlite')))
  const files = 'error: The following untracked working tree files would be overwritten by checkout:\n\ta.txt\n'
  assert.ok(isKnown(`${files}Please move or remove them first.`, `${files}\nwhat can I do about this`))
})

test('parentheses after a log level belong to the message, unless a logger in brackets is next to them', () => {
  const logged = (names: string): string => `2026-01-02 03:04:05 ERROR ${names} Connection timeout`
  assert.ok(!isKnown(logged('(redis)'), logged('(mysql)')))
  assert.ok(isKnown(logged('(MainThread) [shop.scales]'), logged('(Worker) [shop.scales]')))
})

test('the package decides if R cannot load its shared object', () => {
  const unloaded = (name: string, library: string): string =>
    `Error: package or namespace load failed for ‘${name}’ in dyn.load(file, DLLpath = DLLpath, ...):
 unable to load shared object '/opt/R/${name}/libs/${name}.so':
  ${library}: cannot open shared object file: No such file or directory`
  assert.ok(!isKnown(unloaded('sf', 'libgdal.so.26'), unloaded('rJava', 'libjvm.so')))
})

test("Oracle's code for an error in recursive SQL does not hide the error below it", () => {
  const cursors = 'ORA-01000: maximum open cursors exceeded'
  const recursive = 'ORA-00604: error occurred at recursive SQL level 1'
  assert.ok(isKnown(`java.sql.SQLException: ${cursors}`, `java.sql.SQLException: ${recursive}\n${cursors}`))
})

test('the cause that Qt prints above its message decides', () => {
  const plugin = 'qt.qpa.plugin: Could not load the Qt platform plugin "xcb" in "" even though it was found.'
  const cursor = `qt.qpa.plugin: From 6.5.0, libxcb-cursor0 is needed to load the Qt xcb platform plugin.\n${plugin}`
  const display = (name: string): string => `qt.qpa.xcb: could not connect to display ${name}`
  assert.ok(!isKnown(cursor, `${display(':0')}\n${cursor}`))
  assert.ok(!isKnown(`${display(':0')}\n${plugin}`, plugin))
  assert.ok(isKnown(`${display(':0')}\n${plugin}`, `${display('localhost:10.0')}\n${cursor}`))
})

test('a long message is another problem with a "not" in it', () => {
  const message = (verb: string): string => `Error: The ledger ${verb} sealed by an auditor whose licence has lapsed`
  assert.ok(!isKnown(message('was'), message('was not')))
  assert.ok(!isKnown(message('was not'), message('was')))
})

test('the file that Ninja has no rule for decides', () => {
  const missing = (file: string, target: string): string =>
    `ninja: error: '${file}', needed by '${target}', missing and no known rule to make it`
  const action = 'git submodule update --init'
  const shared = { source: 'cli', error: missing('../zlib/adler32.c', 'shop.o'), action } as const
  const ask = knowing({ fix: Item.parse(draftItem(shared, { node: 'a', at: 0 }).item) })
  assert.equal(ask({ text: missing('../zlib/adler32.c', 'tea.o') })[0]?.band, 'known')
  assert.equal(ask({ text: missing('../gen/version.c', 'shop.o') })[0]?.band, 'similar')
})

test('a tag or a logger says which service was not reached', () => {
  for (const line of [
    (name: string) => `[${name}] Error: Connection timeout`,
    (name: string) => `[${name}] failed to connect: timed out after 5000ms`,
    (name: string) => `ERROR:${name}.client:Connection timeout`,
    (name: string) => `2024-01-01 10:00:00,123 ${name}.client ERROR connection refused`,
  ]) {
    assert.ok(!isKnown(line('redis'), line('mysql')), line('redis'))
    assert.ok(isKnown(line('redis'), line('valkey')), line('redis'))
    assert.ok(isKnown(line('web'), line('worker')), line('web'))
  }
})

test('an errno decides if all systems have the same number for it', () => {
  for (const line of [
    (number: number) => `Error: Could not write the journal segment (Errcode: ${number})`,
    (number: number) => `Error: Could not write the journal segment, errno=${number}`,
    (number: number) => `ERROR 1030 (HY000): Got error ${number} from storage engine`,
  ])
    assert.ok(!isKnown(line(13), line(28)), line(13))
  const unreached = (number: number): string => `Error: The upstream ledger is down (Errcode: ${number})`
  assert.ok(isKnown(unreached(111), unreached(61)))
  const stopped = (number: number): string => `Error: The ledger worker stopped unexpectedly with error ${number}`
  assert.ok(isKnown(stopped(13), stopped(28)))
})

test('the reason below an exit of Elixir decides', () => {
  const exited = (server: string, reason: string): string =>
    `** (exit) exited in: GenServer.call(${server}, :get, 5000)\n    ** (EXIT) ${reason}`
  assert.ok(!isKnown(exited('Shop.Cache', 'time out'), exited('Shop.Cache', 'no process: the process is not alive')))
  assert.ok(!isKnown(exited('Shop.Cache', 'time out'), exited('Shop.Mailer', 'time out')))
  const unset = '** (ArgumentError) could not fetch environment variable "PORT" because it is not set'
  assert.ok(isKnown(exited('Shop.Cache', `an exception was raised:\n        ${unset}`), unset))
})

test('a repeat does not lack the folders of a message, unless something is missing there', () => {
  // The band would not show it: a single item is far ahead of any other.
  const lacks = (message: string): number | undefined => {
    const item = itemId('fix')
    const { meta } = toDocument(fix(`Error: ${message} /home/ann/bakery/a.db`), item, 1)
    const problem = understand({ text: `Error: ${message} /srv/shop/a.db, stopping` })
    return judged(problem, [{ item, row: 1, score: 1, fingerprints: [], meta }])[0]?.best.features.missing
  }
  assert.equal(lacks('The ledger was sealed by an auditor in'), 0)
  assert.notEqual(lacks('The sealed ledger of the auditor was not found at'), 0)
})

test('the error of a MongoDB server is among the attributes of its log record', () => {
  const logged = (error: string): string =>
    [
      { s: 'E', ctx: 'initandlisten', msg: 'DBException in initAndListen, terminating', attr: { error } },
      { s: 'I', ctx: 'initandlisten', msg: 'Stepping down the ReplicationCoordinator for shutdown' },
    ]
      .map((record) => JSON.stringify(record))
      .join('\n')
  const missing = 'NonExistentPath: Data directory /data/db not found'
  assert.equal(understand({ text: logged(missing) }).primary?.message, missing)
  assert.ok(!isKnown(logged(missing), logged('DBPathInUse: Unable to lock the lock file: /data/db/mongod.lock')))
})

test('a place before or after a message, advice and punctuation do not decide', () => {
  const message = 'The ledger was sealed by an auditor whose licence has lapsed'
  const isSame = (text: string): number | undefined => {
    const item = itemId('fix')
    const { meta } = toDocument(fix(`Error: ${message}`), item, 1)
    return judged(understand({ text }), [{ item, row: 1, score: 1, fingerprints: [], meta }])[0]?.best.features.same
  }
  for (const text of [
    `Error: Fetching https://shop.example/ledger ${message}`,
    `Error: Forbidden (${message}.): /accounts/login`,
    `Error: ${message}; please renew it`,
    `Error: ${message}. If it was renewed, restart the till`,
    `Error: ${message.replace('sealed', 'sealed,')}`,
  ])
    assert.equal(isSame(text), 1, text)
  assert.equal(isSame(`Error: ${message} if the vault is remote`), 0)
})

test('the name in the sentence below a heading decides', () => {
  const unbound = (name: string): string =>
    `Uncaught Error: Template parse errors:\nCan't bind to '${name}' since it isn't a known property of 'div'.`
  assert.ok(isKnown(unbound('teaKind'), `compiling\n${unbound('teaKind')}`))
  assert.ok(!isKnown(unbound('teaKind'), unbound('cartLink')))
})

test('"dependent" does not make a long message one about a dependency', () => {
  const grouped = (column: string): string =>
    `ERROR 1055 (42000): Expression #1 of SELECT list is not in GROUP BY clause and contains nonaggregated column '${column}' which is not functionally dependent on columns in GROUP BY clause; this is incompatible with sql_mode=only_full_group_by`
  assert.ok(isKnown(grouped('shop.carts.id'), grouped('bakery.ovens.name')))
})

test('the server and the request in the log of nginx do not decide, but the kind of backend does', () => {
  const logged = (server: string, backend: string): string =>
    `2026/01/02 03:04:05 [error] 7#7: *2 upstream sent too big header while reading response header from upstream, client: 10.0.0.2, server: ${server}, request: "GET /${server} HTTP/1.1", upstream: "${backend}", host: "${server}"`
  const template = (text: string): string | undefined => understand({ text }).primary?.template
  const shared = logged('shop', 'http://10.0.0.3:8080/')
  assert.ok(isKnown(shared, logged('bakery', 'http://10.0.0.9:3000/')))
  assert.notEqual(template(shared), template(logged('shop', 'fastcgi://10.0.0.3:9000')))
})

test('text that only resembles the additions of a client or a runner is not cut off', () => {
  const pairs: readonly (readonly [string, string, string])[] = [
    ['Error: handshake failed, client: TLSv1.2, server: %s', 'requires TLSv1.3', 'certificate has expired'],
    ['Error: could not apply the pending migration: CREATE TABLE `carts` (id int): %s', 'it exists', 'disk is full'],
    ['Error: Error Code: %s. The installation could not be completed', '1603', '1618'],
    ['Error: Failed to load the project.\n\n%s\n', 'The lock file is damaged.', 'The plugins are read-only.'],
    ['Running as user ann (failed logins: 0)\n%s', 'segfault in baker', 'no flour left'],
    ['> Task :%s', 'lint\nBUILD FAILED in 2s', 'test\nBUILD FAILED in 3s'],
    [
      "Error: The library '%s' was rejected by the loader because its dependent assembly manifest carries an incompatible signature architecture",
      'libtea',
      'liboven',
    ],
  ]
  for (const [text, one, other] of pairs)
    assert.ok(!isKnown(text.replace('%s', one), text.replace('%s', other)), text)
  assert.equal(understand({ text: "KeyError: 'Total amount of the order (EUR)'" }).primary?.template, '<q>')
})

test('a reason after a semicolon is no advice, and a token is no punctuation', () => {
  const message = 'Error: The ledger was sealed by an auditor whose licence has lapsed'
  assert.ok(!isKnown(`${message}; use of closed network connection`, message))
  assert.ok(!areSameTemplate('missing ; before statement', 'missing : before statement'))
})

test('the name of a branch or project in the sentence below a heading does not decide', () => {
  const diverged = (name: string): string =>
    `Error: Validation errors:\nThe branch '${name}' has diverged from its remote copy.`
  assert.ok(isKnown(diverged('ann-fix'), diverged('bob-fix')))
  const configuring = (project: string): string =>
    `* What went wrong:\nA problem occurred configuring project '${project}'.\n> Failed to install the following SDK components:`
  assert.ok(isKnown(configuring(':app'), configuring(':till')))
})

test('an outcome that was stored with the text of a client counts for the message without it', () => {
  const [item, template] = [itemId('fix'), 'The browser of the kiosk could not be started']
  const stored = [{ tool: '', template: `Message: ${template}`, fingerprints: [] }]
  const problem = understand({ text: `WebDriverException: Message: ${template}` })
  const bestOf = (solved: typeof stored, failed: typeof stored) => {
    const { meta } = toDocument(fix('Error: the oven is jammed'), item, 1, undefined, solved, failed)
    return judged(problem, [{ item, row: 1, score: 1, fingerprints: [], meta }])[0]?.best
  }
  assert.equal(bestOf(stored, [])?.isSameTemplate, true)
  assert.equal(bestOf([], stored)?.hasFailed, true)
})

test('a fix that was shared with only a stock phrase is not known for the messages that contain it', () => {
  assert.ok(!isKnown('permission denied', 'git@github.com: Permission denied (publickey).'))
  assert.ok(!isKnown('connection refused', 'Could not connect to Redis at 127.0.0.1:6379: Connection refused'))
  assert.ok(!isKnown('command not found', 'bash: jq: command not found'))
  assert.ok(isKnown('permission denied', 'permission denied'))
  assert.ok(isKnown('ledger is sealed', 'Error: the nightly ledger is sealed'))
})
