import assert from 'node:assert/strict'
import { test } from 'node:test'
import { showsError, understand } from '../../../src/resolve/index.ts'

/** Errors that are read from one line, and so lose most easily to the lines around them. */
const ERRORS = [
  ['Error: DATABASE_URL is not set', 'DATABASE_URL is not set'],
  ["KeyError: 'port'", "'port'"],
  ["AttributeError: 'Cart' object has no attribute 'total'", "'Cart' object has no attribute 'total'"],
  ["ERROR 1049 (42000): Unknown database 'shop'", "Unknown database 'shop'"],
] as const

const MYSQL_WARNING = 'mysql: [Warning] Using a password on the command line interface can be insecure.'
const JOURNAL = 'Jan 02 10:00:01 web1'

/** Output around an error; `%s` stands for the error. */
const SURROUNDINGS: Readonly<Record<string, string>> = {
  "MySQL's warning, which is as wide as a terminal": `${MYSQL_WARNING}\n%s`,
  "sudo's complaint": 'sudo: unable to resolve host web1: Name or service not known\n%s',
  "TensorFlow's start":
    '2026-01-02 10:00:00.123456: E external/xla/cuda_dnn.cc:9261] Unable to register cuDNN factory: Attempting to register factory for plugin cuDNN when one has already been registered\n%s',
  'the journal of systemd': [
    `${JOURNAL} shop[812]: %s`,
    `${JOURNAL} systemd[1]: shop.service: Control process exited, code=exited, status=1/FAILURE`,
    `${JOURNAL} systemd[1]: Failed to start shop.service - Shop.`,
  ].join('\n'),
  'conda run': '%s\nERROR conda.cli.main_run:execute(125): `conda run ./shop` failed. (See above for error)',
  PM2: '0|shop     | %s\nPM2        | Script /srv/shop/a.js had too many unstable restarts (16). Stopped. "errored"',
  'a workspace of pnpm': 'Scope: 2 of 3 workspace projects\napps/web build: %s\napps/web build: Failed',
  'Fly.io': '2026-01-02T10:00:01Z app[4f1a9c0e1b] ams [info]%s',
  Netlify: '10:00:01 AM: %s\n10:00:01 AM: "build.command" failed',
  act: "[CI/test] ⭐ Run Main ./shop\n[CI/test]   | %s\n[CI/test]   ❌  Failure - Main ./shop\n[CI/test] exitcode '1': failure\nError: Job 'test' failed",
  Terraform: 'terraform_data.shop (local-exec): %s\n╷\n│ Error: local-exec provisioner error\n╵',
  Vagrant: '    default: %s\nThe SSH command responded with a non-zero exit status. Vagrant',
  Nix: "error: builder for '/nix/store/4f1a-shop.drv' failed with exit code 1;\n       last 1 log lines:\n       > %s",
  "Maven's exec plugin":
    '%s\norg.apache.commons.exec.ExecuteException: Process exited with an error: 1 (Exit value: 1)\n    at org.apache.commons.exec.DefaultExecutor.execute (DefaultExecutor.java:404)',
}

for (const [title, output] of Object.entries(SURROUNDINGS))
  test(`finds the error in the output of ${title}`, () => {
    for (const [error, message] of ERRORS)
      assert.equal(understand({ text: output.replace('%s', error) }).primary?.message, message)
  })

test('a warning of Node.js does not take the stack of the next error', () => {
  const text =
    '(node:812) [DEP0040] DeprecationWarning: The `punycode` module is deprecated.\nError: the cart is empty\n    at pay (/srv/shop/a.js:1:2)'
  assert.equal(understand({ text }).primary?.message, 'the cart is empty')
})

test('a routine complaint shows no failure, but can be asked about', () => {
  assert.equal(showsError(MYSQL_WARNING), false)
  assert.match(understand({ text: MYSQL_WARNING }).primary?.message ?? '', /Using a password/)
})

test('a failed start is the error if no other line names one', () => {
  for (const message of ['Failed to start Shop.', 'Failed to start the importer because port 80 is busy.'])
    assert.equal(understand({ text: `Starting\n${message}` }).primary?.message, message)
})

test('the line below an exception without a message in IPython is not its message', () => {
  const text =
    'AssertionError      Traceback (most recent call last)\nCell In[1]\n\nAssertionError: \nRun the next cell'
  assert.equal(understand({ text }).primary?.message, '')
})

const SETTINGS = `{\n${'  "region": "eu-west-1",\n'.repeat(20)}  "name": "shop"\n}`
const PRINTED = {
  JSON: SETTINGS,
  'the downloads of Go': 'go: downloading github.com/docker/cli v24.0.7+incompatible\n'.repeat(20).trim(),
  'the new branches of Git': `From github.com:acme/shop${'\n * [new branch]      cart -> origin/cart'.repeat(20)}`,
}

for (const [title, printed] of Object.entries(PRINTED))
  test(`finds the error below ${title}`, () => {
    for (const [error, message] of [...ERRORS, ['Port 3000 is already in use.', 'Port 3000 is already in use.']])
      assert.equal(understand({ text: `${printed}\n${error}` }).primary?.message, message)
  })

test('above data, a line without a label is an error only if the command failed', () => {
  const text = `Port 3000 is already in use.\n${SETTINGS}`
  assert.equal(understand({ text }).primary, null)
  assert.equal(understand({ text, exitCode: 1 }).primary?.message, 'Port 3000 is already in use.')
  assert.equal(understand({ text: `KeyError: 'port'\n${SETTINGS}` }).primary?.type, 'KeyError')
})

test('source code has no error, even in its last line', () => {
  const text = `${'const total = 1;\n'.repeat(20)}throw new Error('the cart is not valid');`
  for (const exitCode of [undefined, 1]) assert.equal(understand({ text, exitCode }).primary, null)
})

test('an error without a stack does not take that of the next one', () => {
  const text = 'ValueError: the cart is empty\nTypeError: pay is not a function\n    at pay (/srv/shop/a.js:1:2)'
  const messages = understand({ text }).occurrences.map(({ message }) => message)
  assert.deepEqual(messages, ['pay is not a function', 'the cart is empty'])
})
