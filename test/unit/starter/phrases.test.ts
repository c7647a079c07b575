import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { lacksSigns } from '../../../src/starter/phrases.ts'
import { entries, starter } from '../../support/built-in.ts'

const shown = (text: string, command?: string): readonly string[] =>
  starter.answer(understand({ text, command }), 3).fixes.map(({ band, title }) => `${band}: ${title}`)

test('a message that any program may print gets the general fix, and not that of one tool', () => {
  assert.deepEqual(shown('Uploading the bundle\nError: Forbidden'), ['similar: HTTP 403: the request is forbidden'])
  assert.deepEqual(shown('Reading the ledger\nerror: No such file or directory'), [
    'similar: Shell: No such file or directory',
  ])
  for (const text of ['Syncing\nError: access denied', 'Syncing\nError: Bad Request', 'ERROR'])
    assert.deepEqual(shown(text), [], text)
})

test('the fix of one tool for such a message needs a sign of that tool', () => {
  assert.match(shown('invalid_grant: Bad Request')[0] ?? '', /^known: .*invalid_grant/)
  assert.match(shown('Access Denied', 'aws s3 cp a.zip s3://shop')[0] ?? '', /^known: AWS/)
  assert.match(shown('access denied')[0] ?? '', /^similar: AWS/)
})

test('a division by zero outside a database does not get the fix for PostgreSQL as known', () => {
  const isKnown = (text: string): boolean => shown(text).includes('known: PostgreSQL: division by zero')
  for (const text of [
    'ERROR:  division by zero',
    'ERROR: division by zero (SQLSTATE 22012)',
    'django.db.utils.DataError: division by zero',
  ])
    assert.ok(isKnown(text), text)
  assert.ok(!isKnown('RangeError: Division by zero\n    at total (/srv/shop/cart.js:5:3)'))
})

test('a message that other programs print too is known only with a sign of its tool, or as a bare line', () => {
  const text = "error: unknown target 'prod'"
  const answers = [shown(`ninja: ${text}`, 'make prod'), shown(text), shown(text, './deploy.sh prod')]
  assert.deepEqual(
    answers.map(([first]) => first?.split(':')[0]),
    ['known', 'known', 'similar'],
  )
})

test("a single line is not the error of a tool if it has another program's name or label", () => {
  assert.match(shown('base64: invalid input')[0] ?? '', /^known: base64/)
  for (const text of ['Error: invalid input', 'oven: invalid input', 'gcc: fatal error: no input files'])
    assert.doesNotMatch(shown(text)[0] ?? '', /^known: (?:base64|sed)/, text)
})

test('each error of a fix with signs has one of them', () => {
  const lacking = entries.filter(
    ({ errors, signs }) => signs && errors.some((text) => lacksSigns(understand({ text, command: 'make' }), signs)),
  )
  assert.deepEqual(
    lacking.map(({ id }) => id),
    [],
  )
})

test('a fix is not known for an error that shares only a common type or a reason of the system', () => {
  for (const text of ['AssertionError: not(2 == 0)', 'execvp: No such file or directory'])
    assert.doesNotMatch(shown(text).join('\n'), /^known|Django|PostgreSQL/m, text)
  assert.match(shown("KeyError: 'oven'")[0] ?? '', /^known: Python: there is no such key/)
})

test('a fix is hidden if it shares only some words, or the type of an exception in another language', () => {
  for (const text of [
    'ERROR:  pg_stat_kcache must be loaded via shared_preload_libraries',
    'java.lang.AssertionError: Expecting the oven not to be cold',
  ])
    assert.doesNotMatch(shown(text).join('\n'), /PgBouncer|Node\.js/, text)
})

test('a fix for some names is not shown for an earlier error of the text that has another name', () => {
  const traceback = 'Traceback (most recent call last):\n  File "<stdin>", line 1, in <module>\n'
  const text = `${traceback}ModuleNotFoundError: No module named 'oven'\n${traceback}ImportError: the oven is cold`
  assert.deepEqual(
    shown(text).filter((one) => !one.includes('a module is not installed')),
    [],
  )
})

test("a phrase of one tool's message is not known in the message of another program", () => {
  for (const text of [
    'ValueError: unknown time zone Mars/Base',
    'Error: Config validation failed: PORT is required',
    'Error: missing required field email',
    'ERROR:  value of type text cannot be cast to integer',
    'AssertError: expected spy to be called once but was called 0 times',
    'Error: the address is not associated to this account',
    'curl: (6) Could not resolve hostname api.example.org',
    'Error: File name too long',
  ])
    assert.doesNotMatch(shown(text)[0] ?? '', /^known/, text)
  assert.match(shown('panic: unknown time zone Asia/Tokio\n\ngoroutine 1 [running]:')[0] ?? '', /^known: Go/)
})
