import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { starter } from '../../support/built-in.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const bandOf = (shared: string, text: string, action = 'Install the compiler'): string | undefined =>
  knowing({ fix: fix(shared, action) })({ text })[0]?.band

const inPython = (last: string): string => `Traceback (most recent call last):
  File "/srv/shop/build.py", line 3, in <module>
    subprocess.run(["flatc"])
  File "/usr/lib/python3.11/subprocess.py", line 1950, in _execute_child
    raise child_exception_type(errno_num, err_msg, err_filename)
${last}`

const MISSING = [
  'bash: flatc: command not found',
  'Error: spawn flatc ENOENT',
  'gen.go:3: running "flatc": exec: "flatc": executable file not found in $PATH',
  'java.io.IOException: Cannot run program "flatc": error=2, No such file or directory',
  inPython("FileNotFoundError: [Errno 2] No such file or directory: 'flatc'"),
]

test('a fix for a missing command is known whichever program started it, and not for another command', () => {
  for (const shared of MISSING)
    for (const text of MISSING.filter((one) => one !== shared)) {
      assert.equal(bandOf(shared, text), 'known', `${shared} for ${text}`)
      assert.notEqual(bandOf(shared, text.replaceAll('flatc', 'protoc')), 'known', `${shared} for ${text}`)
    }
})

test('a missing file, other advice and a command that is usually installed make no fix known', () => {
  const [shell = '', spawn = ''] = MISSING
  assert.notEqual(bandOf(shell, "FileNotFoundError: [Errno 2] No such file or directory: 'flatc'"), 'known')
  assert.equal(bandOf(spawn, shell, 'Pass shell: true'), 'similar')
  assert.equal(bandOf('Error: spawn npm ENOENT', 'bash: npm: command not found'), 'similar')
})

test('a fix for the same message stays before one for the same cause', () => {
  const [shell = '', spawn = ''] = MISSING
  const ask = knowing({ other: fix(shell, 'Install the compiler'), own: fix(spawn, 'Create the working folder') })
  const [first, second] = ask({ text: spawn })
  assert.deepEqual([first?.item, second?.band], ['own', 'similar'])
})

test('a message that only has the words of a cause has none', () => {
  for (const text of [
    "KeyError: 'CUSTOMER_ID'",
    "KeyError: 'name\\r'",
    'Error: environment variable DATABASE_URL is not a valid URL',
    'go: module lookup disabled by GOPROXY=off',
    './a.go:3:1: undefined: http.StatusTooManyRequests',
    'SyntaxError: trailing comma not allowed without surrounding parentheses',
    'OSError: libpq.so.5: cannot open shared object file: Permission denied',
  ])
    assert.equal(understand({ text }).detail.cause, undefined, text)
})

test('a cause without a subject is a possible match, and the answer names it', () => {
  const ask = knowing({
    tls: fix('Get "https://shop.example/": http: server gave HTTP response to HTTPS client'),
    other: fix('Error: the oven is cold'),
  })
  const [match] = ask({ text: 'javax.net.ssl.SSLException: Unsupported or unrecognized SSL message' })
  assert.deepEqual(
    [match?.item, match?.band, match?.why[0]],
    ['tls', 'similar', 'same cause: the port does not speak TLS'],
  )
})

test('a refused connection to another port, or a reason that an assertion quotes, is another problem', () => {
  const shared = 'dial tcp 127.0.0.1:6379: connect: connection refused'
  const isByCause = (text: string): boolean =>
    knowing({ fix: fix(shared) })({ text }).some(({ why }) => why[0]?.startsWith('same cause'))
  assert.ok(isByCause('Error: connect ECONNREFUSED 127.0.0.1:6379'))
  assert.ok(!isByCause('Error: connect ECONNREFUSED 127.0.0.1:5432'))
  assert.ok(!isByCause("AssertionError: expected 'ECONNREFUSED' to equal 'ETIMEDOUT'"))
})

test('the general built-in fix for a cause is offered if no other is likely', () => {
  const [first] = starter.answer(understand({ text: 'Error: spawn ./scripts/codegen.sh EACCES' }), 3).fixes
  assert.deepEqual([first?.title, first?.band], ['The script is not executable', 'similar'])
})
