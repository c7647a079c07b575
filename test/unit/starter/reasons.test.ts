import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Fix } from '../../../src/engine/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { idOf } from '../../../src/starter/pack.ts'
import { FIX_BY_CAUSE, REASONS } from '../../../src/starter/reasons.ts'
import { entries, starter } from '../../support/built-in.ts'

const fixesOf = (text: string): readonly Fix[] => starter.answer(understand({ text }), 3).fixes

function assertFirst(band: Fix['band'], id: string, text: string): void {
  const [fix] = fixesOf(text)
  assert.deepEqual([fix?.band, fix?.title], [band, entries.find((entry) => entry.id === id)?.title], text)
}

test('each reason of the system has a fix', () => {
  for (const fix of [...REASONS.map((one) => one.fix), ...Object.values(FIX_BY_CAUSE)])
    assert.ok(starter.item(idOf(fix)), fix)
})

test('a reason with one cause has a known fix, whichever program states it', () => {
  assertFirst('known', 'node-eaddrinuse', 'Failed to listen on 127.0.0.1:9137 (reason: Address already in use)')
  assertFirst(
    'known',
    'node-eaddrinuse',
    'OSError: [WinError 10048] Normalerweise darf jede Socketadresse nur einmal',
  )
  assertFirst('known', 'node-eacces-port', 'nginx: [emerg] bind() to 0.0.0.0:80 failed (13: Permission denied)')
  assertFirst('known', 'node-eaddrnotavail', 'java.net.BindException: Cannot assign requested address')
  assertFirst('known', 'no-space', '2026/01/02 03:04:05 write /srv/report: no space left on device')
  assertFirst('known', 'node-emfile', 'java.io.FileNotFoundException: big (Too many open files)')
  assertFirst('known', 'read-only-fs', 'java.io.FileNotFoundException: /srv/report (Read-only file system)')
  assertFirst('known', 'node-cert-expired', 'curl: (60) SSL certificate problem: certificate has expired')
})

test('a reason with several causes, in a warning or in another line gives a possible match', () => {
  assertFirst('similar', 'node-enotfound', 'rsync: getaddrinfo: billing.test 873: Name or service not known')
  assertFirst('similar', 'node-eacces-port', 'java.net.BindException: Permission denied')
  assertFirst('similar', 'node-emfile', 'warning: cannot read the history: Too many open files')
  const address = "('127.0.0.1', 9137)"
  assertFirst(
    'similar',
    'node-eaddrinuse',
    `[ERROR] Connection in use: ${address}\n[ERROR] Can't connect to ${address}`,
  )
})

test('the fix of the failed program stays before the general one', () => {
  assertFirst('similar', 'docker-no-space', 'Error response from daemon: mkdir /data/x: no space left on device')
  const [fix] = fixesOf(
    'Error response from daemon: failed to bind host port for 0.0.0.0:9090: address already in use',
  )
  assert.deepEqual(
    fix?.solution?.commands?.map(({ run }) => run),
    ['docker ps --filter publish=9090', 'sudo lsof -i :9090'],
  )
})

test('a reason does not count if it is only quoted, or has another cause', () => {
  for (const text of [
    "AssertionError: expected 'ok' to equal 'No space left on device'",
    'WARNING: cannot write cache: Read-only file system\nError: the ledger is unbalanced',
    'tail: inotify_add_watch failed for a.log: No space left on device',
    'dial tcp 10.0.0.2:80: connect: cannot assign requested address',
    'listen unix /run/app.sock: bind: permission denied',
    'listen tcp :8443: bind: permission denied',
    'Error: Email address already in use',
    'dial tcp 10.0.0.1:443: bind: address already in use',
    'LDAP bind to 10.0.0.1:389 failed: permission denied',
    'error: could not create session key: no space left on device',
    "Couldn't create the rewrite-map mutex (28)No space left on device",
    'sysctl: setting key "vm.max_map_count": Read-only file system',
    "OSError: [Errno 30] Read-only file system: '/var/task/out.csv'",
  ])
    assert.ok(!fixesOf(text).some(({ why }) => why.includes('same reason')), text)
})

test("a look-alike of a reason is not known by the fix's own message either", () => {
  assertFirst('similar', 'read-only-fs', 'warning: could not write cache: Read-only file system')
  assertFirst('similar', 'no-space', 'VIDIOC_STREAMON: No space left on device')
  assertFirst('similar', 'no-space', 'semget: No space left on device')
  assertFirst('similar', 'java-bind', 'java.net.BindException: Address already in use: connect')
  assertFirst('known', 'java-bind', 'java.net.BindException: Address already in use: bind')
  assertFirst('known', 'no-space', 'write /srv/target/debug/report: no space left on device')
})

test("Bun's question about a port is a reason too", () => {
  assertFirst('known', 'node-eaddrinuse', 'error: Failed to start server. Is port 8080 in use?')
})

test('an error from Windows gets no programs of Unix', () => {
  const commandsAfter = (prompt: string) =>
    fixesOf(`${prompt}\nError: listen EADDRINUSE: address already in use :::4000`)[0]?.solution?.commands?.map(
      ({ run }) => run,
    )
  assert.deepEqual(commandsAfter('PS C:\\shop> npm start'), [
    'netstat -ano | findstr :4000',
    "$env:PORT = '3001'; COMMAND",
  ])
  for (const prompt of ['$ npm start', 'ann@pc:/mnt/c/shop$ npm start', 'PS C:\\shop> docker run shop'])
    assert.ok(commandsAfter(prompt)?.includes('lsof -i :4000'), prompt)
  const missing = (name: string): string => `${name} : The term '${name}' is not recognized as the name of a cmdlet`
  assert.equal(fixesOf(missing('weigh'))[0]?.solution?.commands?.[0]?.run, 'winget search weigh')
  assertFirst('known', 'ps-not-recognized', missing('Get-Weight'))
})

test('a fix that edits source code is not known for an installed package', () => {
  const errorIn = (folder: string): string => `error[E0308]: mismatched types\n --> ${folder}/lib.rs:3:9`
  assertFirst('known', 'rust-e0308', errorIn('src'))
  assertFirst('similar', 'rust-e0308', errorIn('/opt/cargo/registry/src/scales-1.0.0'))
})

test('a JSON record that is cut off before its message matches nothing', () => {
  assert.deepEqual(fixesOf('{"level":50,"time":1767323045000,"pid":12,"host'), [])
})

test('errors from macOS have known fixes, without the options of GNU sed', () => {
  assertFirst('known', 'py-connection-refused', 'ConnectionRefusedError: [Errno 61] Connection refused')
  assertFirst('known', 'aiohttp-name', 'socket.gaierror: [Errno 8] nodename nor servname provided, or not known')
  const [fix] = fixesOf('zsh: ./a.sh: bad interpreter: /bin/bash^M: no such file or directory')
  const [command] = fix?.solution?.commands ?? []
  assert.deepEqual([command?.run, command?.risk], [String.raw`perl -pi -e 's/\r$//' FILE`, 'writes'])
})

test('the name of a file makes neither a warning nor a look-alike', () => {
  const full = (file: string): string => `OSError: [Errno 28] No space left on device: '${file}'`
  for (const file of ['debug.log', '/srv/lakshmi/a.bin']) assertFirst('known', 'no-space', full(file))
  assertFirst('similar', 'no-space', full('/dev/shm/a'))
  for (const call of ["open '/app/node_modules/watchpack/a.js'", 'watch'])
    assertFirst('known', 'node-emfile', `Error: EMFILE: too many open files, ${call}`)
})

test('commands are chosen by the system, and a variable is shown on any', () => {
  const programs = (text: string) => fixesOf(text)[0]?.solution?.commands?.map(({ run }) => /\w+/.exec(run)?.[0])
  const taken = 'Error: listen EADDRINUSE: address already in use :::4000'
  assert.deepEqual(programs(`${taken}\n    at file:///C:/shop/a.js:1:2`), ['netstat', 'PORT', 'env'])
  assert.deepEqual(programs(`print("ports:\\n")\n${taken}`), ['lsof', 'PORT'])
  assert.deepEqual(programs(`PS C:\\shop> docker-compose up\n${taken}`), ['lsof', 'netstat', 'PORT', 'env'])
  assert.deepEqual(programs('  File "a.py", line 111\nConnectionRefusedError: [Errno 61] Connection refused'), [
    'lsof',
  ])
})

test('an unknown option and a directory in place of a file have a fix in any program', () => {
  assertFirst(
    'known',
    'unix-unrecognized-option',
    "tail: invalid option -- 'y'\nTry 'tail --help' for more information.",
  )
  assertFirst('known', 'unix-unrecognized-option', "base64: unrecognized option '--width'")
  assertFirst('similar', 'py-not-a-directory', 'base64: read error: Is a directory')
  assertFirst('similar', 'py-not-a-directory', "rm: cannot remove 'f/x': Not a directory")
  assertFirst('similar', 'macos-bsd-tools', 'grep: invalid option -- P')
  assertFirst('known', 'sh-is-a-directory', 'bash: ./build: Is a directory')
})
