import assert from 'node:assert/strict'
import { test } from 'node:test'
import { draftItem } from '../../../src/knowledge/items/index.ts'
import { redactedOutput, understand } from '../../../src/resolve/index.ts'
import { longTest } from '../../support/effort.ts'
import { PASTINGS, WRAPPINGS } from '../../support/wrappings.ts'

const TRACEBACK = `Traceback (most recent call last):
  File "/srv/shop/main.py", line 3, in <module>
    load_prices()
  File "/srv/shop/prices.py", line 1, in load_prices
    import price_list
ModuleNotFoundError: No module named 'price_list'`
const ERRORS = [
  TRACEBACK,
  `TypeError: Cannot read properties of undefined (reading 'total')
    at sum (/srv/shop/cart.js:3:18)
    at Object.<anonymous> (/srv/shop/cart.js:9:1)`,
  `cart.c:1:10: fatal error: zlib.h: No such file or directory
compilation terminated.
make: *** [Makefile:4: cart.o] Error 1`,
  `npm error code E404
npm error 404 Not Found - GET https://packages.example/prices - Not found`,
]

function read(text: string) {
  const { fingerprints, message, tool } = understand({ text }).primary ?? {}
  return { fingerprints, message, tool }
}

/** The forms that `mcp-swarm resolve --help` promises. */
const PROMISED = [
  'a string of JSON',
  'escaped line breaks',
  'bytes of Python',
  'the result of a tool',
  'HTML',
  'backticks',
  'a JUnit report',
  'a JUnit report with CDATA',
  'cat -n',
  'grep -n',
  'grep -rn',
]

test('an error that is quoted, escaped, numbered or in a report is read as it was printed', () => {
  for (const name of PROMISED)
    for (const text of ERRORS) assert.deepEqual(read(PASTINGS[name]?.(text) ?? ''), read(text), name)
})

test('at least 90 % of pasted errors are read as they were printed', (t) => {
  const same = Object.values(PASTINGS).flatMap((form) =>
    ERRORS.map((text) => read(form(text)).message === read(text).message),
  )
  const rate = same.filter(Boolean).length / same.length
  t.diagnostic(`${(100 * rate).toFixed(1)} % of ${same.length}`)
  assert.ok(rate >= 0.9)
})

const itemOf = (error: string): string =>
  JSON.stringify(draftItem({ source: 'cli', error, action: 'Ask the baker' }, { node: 'a', at: 0 }).item)

test('no way of pasting lets a secret into a question or an item', () => {
  for (const secret of [
    'config: {db_password: "Xk39fQ2vLm"}',
    "password='Xk39fQ2vLm'",
    'API_KEY=Xk39fQ2vLm',
    'postgres://shop:Xk39fQ2vLm@db/shop',
  ])
    for (const [name, form] of Object.entries(PASTINGS)) {
      const text = form(`error: the login failed\n${secret}\nplease try again`)
      assert.doesNotMatch(redactedOutput(text).text + itemOf(text), /Xk39/, `${secret} in ${name}`)
    }
})

test('a secret that only its place in the lines shows is redacted after they are restored', () => {
  const forms = [
    'backticks on each line',
    'a comment of a shell',
    'numbers as links',
    'a sum of strings',
    'cat -n',
    'a list of JSON',
  ]
  for (const secret of ['DB_PASSWORD=ab12;Xk39fQ2vLm', 'db:\n  password: |\n    Xk39fQ2vLm'])
    for (const name of forms)
      assert.doesNotMatch(itemOf(PASTINGS[name]?.(`error: the login failed\n${secret}`) ?? 'Xk39'), /Xk39/, name)
})

test('a token that the terminal wrapped is redacted whole', () => {
  const text =
    WRAPPINGS['wide screen']?.(`${'error: cannot log in '.repeat(5)}ghp_${'Xk39fQ2vLmZq'.repeat(3)}`) ?? 'Xk39'
  assert.doesNotMatch(redactedOutput(text).text, /Xk39/)
})

test('a result is decoded before redaction whatever its other fields hold', () => {
  const text = JSON.stringify({ cwd: '/home/ann', token: 'Zq81hhTr55aaPP', stderr: 'password="ab<Xk39fQ2vLm"' })
  assert.doesNotMatch(redactedOutput(text).text, /Xk39|Zq81/)
})

test('a password that was escaped twice for HTML is redacted', () => {
  const text = 'Error: login failed with password=&amp;quot;hunter2x&amp;quot;'
  assert.doesNotMatch(redactedOutput(text).text, /hunter/)
})

test('a password with a backslash is not split into two lines', () => {
  const text = String.raw`error: login with password=ab12cd\nXk39fQ2vLm was refused`
  assert.doesNotMatch(redactedOutput(text).text, /Xk39/)
})

test('the number before a single line is stored, unless it hides a secret', () => {
  const text = "1045:Access denied for user 'ann'"
  assert.equal(redactedOutput(text).text, text)
  assert.deepEqual(read(text), read("Access denied for user 'ann'"))
  assert.doesNotMatch(redactedOutput('12:DB_PASSWORD=ab12;Xk39fQ').text, /Xk39/)
})

test('only the traceback of a notebook is read and stored, even if its middle is missing', () => {
  const traceback = ['ValueError    Traceback (most recent call last)', 'Cell In[2], line 1', 'ValueError: no "a[0]"']
  const cells = [{ outputs: [{ text: ['salaries'] }] }, { outputs: [{ output_type: 'error', traceback }] }]
  const notebook = JSON.stringify({ cells }, null, 1)
  for (const text of [notebook, notebook.replace('"text": [', '')]) {
    assert.equal(understand({ text }).primary?.message, 'no "a[0]"')
    assert.equal(redactedOutput(text).text, traceback.join('\n'))
  }
})

longTest('a traceback of 8 MiB in a notebook does not overflow the stack', () => {
  assert.doesNotThrow(() => redactedOutput(JSON.stringify({ cells: [{ traceback: ['\n'.repeat(4_190_000)] }] })))
})

test('a password with encoded line breaks is not split before it is redacted', () => {
  const text =
    'Error: cannot reach postgres://shop:Xk29%0AvLq8%0ATz41@db.example/shop%0Apassword: Qm77rPw3Yd%0A at a%0A at b'
  assert.doesNotMatch(
    JSON.stringify([understand({ text }).primary, redactedOutput(text).text]),
    /Xk29|vLq8|Tz41|Qm77/,
  )
})

test("a secret in the line below its name is redacted behind a log's prefix", () => {
  for (const setting of [
    '- name: DB_PASSWORD\n  value: Xk29vLq8Tz41',
    'db:\n  password: |\n    Xk29vLq8Tz41',
    'db:\n  password: sunflower',
  ]) {
    const printed = `${setting}\n${'Waiting\n'.repeat(20)}${TRACEBACK}`
    const { text } = redactedOutput(printed.replaceAll(/^/gm, '2026-12-01T10:00:00.1234567Z '))
    assert.doesNotMatch(text, /Xk29|sunflower/)
    assert.deepEqual(read(text), read(TRACEBACK))
  }
})

test('a password in a body or a page gets into neither the message nor the stored sample', () => {
  assert.equal(read('{"error":"Unauthorized","password":"correct horse battery staple"}').message, 'Unauthorized')
  const item = itemOf('<html><pre>Error: bad login {&quot;password&quot;:&quot;Zk9qLm42xWv7&quot;}</pre>')
  assert.match(item, /bad login/)
  assert.doesNotMatch(item, /Zk9qLm42xWv7/)
})
