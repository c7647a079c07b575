import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* A fix for the user's own code is known only for that code. */

const traceback = (file: string, routine: string, line: number, exception: string): string =>
  `Traceback (most recent call last):\n  File "/srv/shop/${file}", line ${line}, in ${routine}\n    step()\n${exception}`

const FAULTS: Readonly<Record<string, (routine: string, line: number) => string>> = {
  Python: (routine, line) => traceback('views.py', routine, line, 'IndexError: list index out of range'),
  JavaScript: (routine, line) =>
    `TypeError: Cannot read properties of undefined (reading 'map')\n    at async ${routine} (/srv/app/page.tsx:${line}:3)`,
  Go: (routine, line) => `panic: runtime error: invalid memory address or nil pointer dereference

goroutine 1 [running]:
main.${routine}()
\t/srv/shop/main.go:${line} +0x1d`,
  'Java, below frames of its runtime': (routine, line) => `java.util.NoSuchElementException: No value present
\tat java.base/java.util.Optional.orElseThrow(Optional.java:377)
\tat com.shop.Cart.${routine}(Cart.java:${line})`,
}

for (const [language, output] of Object.entries(FAULTS))
  test(`${language}: the fix of a common fault is known in its function after lines have moved, and in no other`, () => {
    const shared = { error: output('checkout', 12), action: 'Seed the carts first.' }
    const bands = [output('checkout', 15), output('profile', 80)].map((text) => bandOf(shared, text))
    assert.deepEqual(bands, ['known', 'similar'])
  })

test('without a function, the line decides', () => {
  const panic = (line: number): string =>
    `thread 'main' panicked at src/main.rs:${line}:30:\ncalled \`Option::unwrap()\` on a \`None\` value`
  const bands = [4, 94].map((line) => bandOf({ error: panic(4), action: 'Name the input file.' }, panic(line)))
  assert.deepEqual(bands, ['known', 'similar'])
})

test('a fault in an installed package is the same in another version of it', () => {
  const output = (routine: string, line: number): string =>
    traceback('.venv/site-packages/yard/plan.py', routine, line, 'IndexError: list index out of range')
  assert.equal(bandOf({ error: output('load', 12), action: 'Upgrade yard.' }, output('_load_all', 40)), 'known')
})

test('a fault in a package of Composer is the same in another version of it', () => {
  const output = (line: number): string =>
    `PHP Fatal error:  Uncaught Error: Call to a member function get() on null in /srv/shop/vendor/yard/plan/src/Plan.php:${line}`
  assert.equal(bandOf({ error: output(12), action: 'Upgrade yard/plan.' }, output(40)), 'known')
})

const mismatch = (file: string): string => `src/${file}(12,3): error TS2554: Expected 2 arguments, but got 1.`
const wrongIndex = (file: string): string =>
  traceback(file, 'total', 12, 'TypeError: list indices must be integers or slices, not str')

test('a fix that changes the source file of its error is a possible match for other files', () => {
  for (const [output, file, other, action] of [
    [mismatch, 'cart.ts', 'feed.ts', 'Pass the currency in `src/cart.ts`.'],
    [mismatch, 'cart.ts', 'feed.ts', 'cart.ts:12 must pass the currency.'],
    [wrongIndex, 'cart.py', 'feed.py', 'Use the first row in cart.py.'],
  ] as const) {
    assert.equal(bandOf({ error: output(file), action }, output(file)), 'known', action)
    const match = matchOf({ error: output(file), action }, output(other))
    assert.deepEqual([match?.band, match?.differs], ['similar', [`no mention of ${file}`]], action)
  }
})

test('a fix holds for other files if it only runs its file, changes settings, or supplies what is missing', () => {
  const missing = (file: string): string => traceback(file, 'total', 1, "ModuleNotFoundError: No module named 'yaml'")
  for (const [output, file, action] of [
    [wrongIndex, 'cart.py', 'Upgrade the client, then run cart.py again.'],
    [wrongIndex, 'settings.py', 'Make CACHES a dictionary in settings.py.'],
    [missing, 'cart.py', 'The import in cart.py needs PyYAML.'],
  ] as const)
    assert.equal(bandOf({ error: output(file), action }, output('feed.py')), 'known', action)
})

const THROWN: Readonly<Record<string, (message: string, routine: string) => string>> = {
  JavaScript: (message, routine) => `NotFoundError: ${message}\n    at ${routine} (/srv/shop/orders.js:12:9)`,
  Python: (message, routine) =>
    traceback('orders.py', routine, 12, `LookupError: ${message}`).replace('step()', 'raise LookupError(reason)'),
}

for (const [language, thrown] of Object.entries(THROWN))
  test(`${language}: the project's other messages do not get the fix for one of them`, () => {
    const bandFor = (stored: string, asked: string) =>
      bandOf({ error: thrown(stored, 'refund'), action: 'Seed the database.' }, thrown(asked, 'deliver'))
    assert.equal(bandFor('Courier request not found', 'Courier request not found'), 'known')
    assert.equal(bandFor('Courier request not found', 'Express courier request not found'), 'similar')
    assert.equal(
      bandFor('Courier must be a registered partner', 'Parcel weight must be a positive number'),
      undefined,
    )
    for (const reason of ['database is locked', 'new row violates row-level security policy for table "parcels"'])
      assert.equal(bandFor(reason, `Failed to deliver parcel: ${reason}`), 'known', reason)
  })
