import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRecognised, sampleOf, understand } from '../../../src/resolve/index.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* Coding agents run commands as `npm test 2>&1 | tail -5`, which often leaves only what follows the error. */

const JEST = `Test Suites: 1 failed, 1 total
Tests:       1 failed, 1 total
Snapshots:   0 total
Time:        0.5 s
Ran all test suites.`
const CARGO = 'error: could not compile `shop` (bin "shop") due to 1 previous error'

const ENDS = {
  node: `    at ModuleJob.run (node:internal/modules/esm/module_job:561:25)
    at async node:internal/modules/esm/loader:647:26

Node.js v24.24.0`,
  jest: `      at Object.getByRole (a.test.js:2:90)\n\n${JEST}`,
  cargo: `For more information about this error, try \`rustc --explain E0308\`.\n${CARGO}`,
  'cargo with warnings': `warning: \`shop\` (bin "shop") generated 2 warnings\n${CARGO}; 2 warnings emitted`,
  excerpt: `1 | async fn load() {}\n  | ^^^^^ to use it, switch to a later edition\n  |\n\n${CARGO}`,
  go: 'main.total(...)\n\t/srv/shop/main.go:9\nmain.main()\n\t/srv/shop/main.go:14 +0x1d\nexit status 2',
  maven: `[ERROR] Re-run Maven using the -X switch to enable full debug logging.
[ERROR] 
[ERROR] For more information about the errors and possible solutions, please read the following articles:
[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/MojoExecutionException`,
  php: '#0 /srv/shop/cart.php(9): total()\n#1 {main}\n  thrown in /srv/shop/cart.php on line 4',
  make: 'make[1]: *** [Makefile:8: cart.o] Error 1\nmake: *** [Makefile:3: all] Error 2',
  python: 'Traceback (most recent call last):\n  File "/srv/shop/a.py", line 3, in <module>\n    main()',
}

for (const [tool, text] of Object.entries(ENDS))
  test(`output of ${tool} without its error has no known fix, and an outcome does not make one`, () => {
    for (const exitCode of [undefined, 1]) assert.equal(isRecognised(understand({ text, exitCode })), false)
    assert.notEqual(bandOf({ error: text, action: 'Close the brace' }, text, [text]), 'known')
    assert.equal(sampleOf(understand({ text })), undefined)
  })

test('a fix that was shared with such an output is a possible match for it, and says why', () => {
  const match = matchOf({ error: ENDS.cargo, action: 'Convert the number' }, ENDS.cargo)
  assert.deepEqual([match?.band, match?.differs], ['similar', ['this output does not show the error']])
})

test('a fix for a whole output is not offered for its last lines, which every error has', () => {
  const error = `TypeError: cart.total is not a function\n      at Object.<anonymous> (a.test.js:2:9)\n\n${JEST}`
  assert.equal(bandOf({ error, action: 'Export total' }, JEST), undefined)
})

test('a text that says why, however briefly, keeps its error', () => {
  for (const text of [
    `error[E0425]: cannot find value \`tax\` in this scope\n --> src/main.rs:2:5\n\n${CARGO}`,
    'the ledger is closed for this month\nmake: *** [Makefile:3: all] Error 1',
    'make: *** [Makefile:3: all] Error 137',
    '#42 checkout is slow (sometimes)',
    "Program.cs(5,9): error CS0246: The type or namespace name 'Cart' could not be found (are you missing a reference?)",
    '  File "/srv/shop/a.py", line 3, in total\n    prices["tea"]\nKeyError: \'tea\'\n\nFAILED (errors=1)',
    "    at new URL (node:internal/url:1:1) {\n  code: 'ERR_INVALID_URL'\n}\n\nNode.js v24.24.0",
  ])
    assert.equal(understand({ text }).detail.lacksError, false, text)
})

test('a traceback without its first lines is read like the whole one', () => {
  const lines = `Traceback (most recent call last):
  File "/srv/shop/keys.py", line 8, in <module>
    load()
  File "/srv/shop/keys.py", line 5, in load
    return base64.b64decode(key)
binascii.Error: Incorrect padding`.split('\n')
  const read = (text: string): unknown => {
    const { detail, primary } = understand({ text })
    return [primary?.tool, primary?.type, primary?.message, detail.thrower]
  }
  for (const from of [1, 2, 3]) assert.deepEqual(read(lines.slice(from).join('\n').trim()), read(lines.join('\n')))
})

test('a word below a dumped stack is no exception', () => {
  const text = '  File "/srv/shop/a.py", line 3, in main\n    traceback.print_stack()\nDone'
  assert.equal(understand({ text }).primary?.type, undefined)
})

test('the last line of a failed TLS handshake in requests has the message of its cause', () => {
  const cause = '[SSL: WRONG_VERSION_NUMBER] wrong version number (_ssl.c:1006)'
  const last = `requests.exceptions.SSLError: HTTPSConnectionPool(host='localhost', port=8000): Max retries exceeded with url: / (Caused by SSLError(SSLError(1, '${cause}')))`
  assert.equal(bandOf({ error: `ssl.SSLError: ${cause}`, action: 'Use http://' }, last), 'known')
})
