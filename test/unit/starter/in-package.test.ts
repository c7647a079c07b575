import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { FOR_OWN_CODE } from '../../../src/starter/in-package.ts'
import { entries, starter } from '../../support/built-in.ts'

/** Returns the band of the first fix, and the package that its text names. */
function answerTo(text: string): readonly unknown[] {
  const [fix] = starter.answer(understand({ text }), 3).fixes
  return [fix?.band, /^The error arose inside the installed package (\S+)\. /.exec(fix?.solution?.action ?? '')?.[1]]
}
const node = (message: string, ...files: string[]): string =>
  [message, ...files.map((file) => `    at run (${file}:12:5)`)].join('\n')
const python = (message: string, ...files: string[]): string =>
  [
    'Traceback (most recent call last):',
    ...files.map((file) => `  File "${file}", line 12, in run\n    step()`),
    message,
  ].join('\n')
const ruby = (caller: string): string =>
  `/var/lib/gems/3.3.0/gems/ink-well-2.1.0/lib/ink.rb:7:in 'fill': undefined method 'strip' for nil (NoMethodError)\n\tfrom ${caller}:3:in 'run'`
const php = (caller: string): string =>
  `PHP Fatal error:  Uncaught Error: Call to a member function fill() on null in /srv/vendor/ink/well/src/Pen.php:7\nStack trace:\n#0 ${caller}(3): Pen->run()`

const UNDEFINED = "TypeError: Cannot read properties of undefined (reading 'kind')"
const NO_ATTRIBUTE = "AttributeError: 'Pen' object has no attribute 'fill'"
const SITE = '/srv/.venv/lib/python3.12/site-packages'
const INKWELL = ['a', 'b', 'c'].map((file) => `${SITE}/inkwell/${file}.py`)

test('each listed fix exists', () => {
  const missing = FOR_OWN_CODE.filter((name) => !entries.some(({ id }) => id === name))
  assert.deepEqual(missing, [])
})

test('a general fix is a possible match that names the package, if no frame of the project is near', () => {
  for (const [text, name] of [
    [node(UNDEFINED, '/srv/node_modules/inkwell/a.js', 'node:events', '/srv/node_modules/quill/b.js'), 'inkwell'],
    [node(UNDEFINED, String.raw`C:\srv\node_modules\@ink\well\a.js`), '@ink/well'],
    [node(UNDEFINED, 'node_modules/.pnpm/inkwell@2.1.0/node_modules/inkwell/a.js'), 'inkwell'],
    [node('TypeError: pen.fill is not a function', 'node_modules/jest-inkwell/a.js'), 'jest-inkwell'],
    [node(`${UNDEFINED}\nOccurred while linting /srv/cart.js:4`, '/srv/node_modules/inkwell/a.js'), 'inkwell'],
    [python(NO_ATTRIBUTE, '/srv/shop.py', `${SITE}/quill/a.py`, ...INKWELL.slice(1)), 'inkwell'],
    [python("KeyError: 'nib'", '/srv/.venv/bin/inkwell', `${SITE}/inkwell/a.py`), 'inkwell'],
    [ruby('/var/lib/gems/3.3.0/gems/quill-1.0.0/lib/quill.rb'), 'ink-well'],
    [php('/srv/vendor/ink/quill/src/Quill.php'), 'ink/well'],
    [
      "thread 'main' panicked at /root/.cargo/registry/src/index.crates.io-1a2b/ink-well-0.3.1/src/lib.rs:9:4:\ncalled `Option::unwrap()` on a `None` value",
      'ink-well',
    ],
  ] as const)
    assert.deepEqual(answerTo(text), ['similar', name], text)
})

test('it stays known if the project may have passed the wrong value, or no frame is shown', () => {
  for (const text of [
    UNDEFINED,
    node(UNDEFINED, '/srv/cart.js', '/srv/node_modules/inkwell/a.js'),
    node(UNDEFINED, '/srv/node_modules/inkwell/a.js', '/srv/cart.js'),
    node(UNDEFINED, '/srv/node_modules/inkwell/a.js', '/srv/bin/cart.js'),
    `${UNDEFINED}\n    at eval (eval at compile (/srv/node_modules/inkwell/a.js:6:2), <anonymous>:12:5)`,
    python(NO_ATTRIBUTE, '/srv/shop.py', `${SITE}/inkwell/a.py`),
    python("KeyError: 'nib'", '/srv/shop.py', ...INKWELL),
    ruby('/srv/cart.rb'),
    php('/srv/cart.php'),
  ])
    assert.deepEqual(answerTo(text), ['known', undefined], text)
})

test('a fix for an error that packages raise about their input stays known', () => {
  const text = python('TypeError: Object of type Decimal is not JSON serializable', ...INKWELL)
  assert.deepEqual(answerTo(text), ['known', undefined])
})

test("a message of the project's own code does not get the fix of a product that shares its words", () => {
  const titles = (text: string): string =>
    starter
      .answer(understand({ text }), 3)
      .fixes.map(({ title }) => title)
      .join('\n')
  assert.equal(titles(node('Error: User already exists', '/srv/users.js')), '')
  const raised = python('ValueError: Access denied: insufficient permissions', '/srv/users.py')
  assert.equal(titles(raised.replace('step()', 'raise ValueError(reason)')), '')
  assert.match(titles(node('Error: Firestore: insufficient permissions', '/srv/users.js')), /^Firestore/)
  assert.match(titles(node('Error: Failed to fetch invoices', '/srv/api.js')), /^fetch: your code throws/)
  assert.match(titles(node('Error: MAIL_FROM is not configured', '/srv/mail.js')), /^A required environment variable/)
  const hook = node('Error: useTheme must be used within a ThemeProvider', '/srv/theme.js')
  assert.deepEqual(answerTo(hook), ['known', undefined])
})
