import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { parse } from '../../../src/resolve/parse.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const primaryOf = (text: string) => understand({ text }).primary

/** Returns whether a fix is known for its error with one word replaced. */
const isKnown = (error: string, from: string, to: string, action = 'Ask the baker', more: object = {}): boolean =>
  knowing({ fix: fix(error, action, { title: 'Stale bread', ...more }) })({ text: error.replaceAll(from, to) })[0]
    ?.band === 'known'

const REDEFINED = "orders.asm:2: error: label `orders' inconsistently redefined"

test("a fix is known for another file or name of the user's own", () => {
  for (const error of [
    REDEFINED,
    'zstd: orders.zst: unsupported format',
    'qpdf: orders.pdf: invalid password',
    'ERROR:  column "total" of relation "orders" contains null values',
    "cp: -r not specified; omitting directory 'orders'",
  ])
    assert.ok(isKnown(error, 'orders', 'invoice'), error)
})

test('the reason in a JSON object decides, and its other values do not', () => {
  const error = 'Error: the billing gateway rejected the invoice upload {"why":"quota used up","user":"bob"}'
  assert.ok(isKnown(error, 'bob', 'ann'))
  assert.ok(!isKnown(error, 'quota used up', 'account is locked'))
})

test('the name decides if the thing is missing, rejected, of another format, or not clearly the own', () => {
  for (const [error, from, to] of [
    ['zstd: orders.zst: unsupported format', '.zst', '.rar'],
    ['ERROR:  column "total" does not exist', 'total', 'price'],
    ["error: Type 'Props' does not satisfy the constraint 'PageProps'", 'PageProps', 'Entity'],
    ["a.c:1:2: error: implicit declaration of function 'puts'", 'puts', 'malloc'],
    ['ERROR:  schema "shop" already exists', 'shop', 'prod'],
  ] as const)
    assert.ok(!isKnown(error, from, to), error)
})

test('the name decides in a clash of libraries, in data that breaks a rule, and in a path without an extension', () => {
  for (const [error, from, to] of [
    [
      "/usr/bin/ld: b.o:(.bss+0x0): multiple definition of `yylloc'; a.o:(.bss+0x0): first defined here",
      'yylloc',
      'verbose',
    ],
    ["SyntaxError: Identifier '__dirname' has already been declared", '__dirname', 'fetch'],
    ['ERROR:  duplicate key value violates unique constraint "users_pkey"', 'pkey', 'email_key'],
    ["ERROR 1048 (23000): Column 'created_at' cannot be null", 'created_at', 'user_id'],
    ['umount: /mnt/backup: target is busy.', '/mnt/backup', '/var/lib/docker'],
  ] as const)
    assert.ok(!isKnown(error, from, to), error)
})

test('the name decides if the fix is about it', () => {
  const patch = '--- a/start.asm\n+++ b/start.asm\n@@ -1 +0,0 @@\n-nop\n'
  assert.ok(!isKnown(REDEFINED, 'orders', 'invoice', 'Remove the second orders'))
  assert.ok(!isKnown(REDEFINED, 'orders', 'invoice', undefined, { title: 'The generator writes orders twice' }))
  assert.ok(!isKnown(REDEFINED, '`orders', '`invoice', undefined, { solution: { action: 'Apply the patch', patch } }))
})

const calledByPython = (output: string): string => `${output}
Traceback (most recent call last):
  File "/usr/lib/python3.11/subprocess.py", line 571, in run
    raise CalledProcessError(retcode, process.args,
subprocess.CalledProcessError: Command '['sh', 'build.sh']' returned non-zero exit status 2.`

test('progress above the end of a process is not its error', () => {
  for (const line of [
    'go: downloading example.com/shop v1.2.3',
    'docker build --no-cache .',
    'No migrations to apply.',
  ])
    assert.equal(primaryOf(calledByPython(line))?.type, 'CalledProcessError', line)
})

test('the command of a script tells apart programs with the same generic error', () => {
  const error = calledByPython('Error: Permission denied')
  assert.ok(understand({ text: error }).query.terms.includes('build'))
})

test('the stack of a script that ran the failed program is not searched for', () => {
  const { terms } = understand({ text: calledByPython(REDEFINED) }).query
  assert.ok(terms.includes('label'))
  assert.ok(!terms.includes('subprocess'))
})

test("dtc's failed check is read, and not its summary", () => {
  const { file, message } =
    primaryOf(`orders.dts:1.33-36: ERROR (duplicate_node_names): /orders: Duplicate node name
ERROR: Input tree has errors, aborting (use -f to force output)`) ?? {}
  assert.deepEqual([file, message], ['orders.dts', 'Duplicate node name'])
})

test("Maven's compiler error is read under a path with a space", () => {
  const text = '[ERROR] /srv/my app/src/main/java/Cart.java:[1,19] cannot find symbol\n  symbol:   class Tax'
  assert.equal(primaryOf(text)?.message, 'cannot find symbol: class Tax')
})

test('the middle of a flood of different lines is skipped, but not another error in it', () => {
  const name = (at: number): string => String(at).replaceAll(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)))
  const flood = Array.from({ length: 1_500 }, (_, at) => `a.c:1:1: error: thing ${name(at)} failed\n`).join('')
  const { count, occurrences } = parse(`${flood}TypeError: x is null\n    at load (shop.js:1:2)\n${flood}`)
  assert.ok(occurrences.some(({ type }) => type === 'TypeError'))
  assert.ok(count < 2_700, `${count} lines were read`)
})

test('a repeated line does not use up the limit for an error with the same trigger words', () => {
  const retries = Array.from({ length: 1_100 }, (_, at) => `error: upload ${at} was slow\n`).join('')
  const { occurrences } = parse(`${retries}error: the ledger is out of balance\n${'stopping\n'.repeat(1_100)}`)
  assert.ok(occurrences.some(({ message }) => message === 'the ledger is out of balance'))
})
