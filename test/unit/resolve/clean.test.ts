import assert from 'node:assert/strict'
import { test } from 'node:test'
import { INPUT_BYTES_MAX } from '../../../src/common/index.ts'
import { clean } from '../../../src/resolve/text/clean.ts'
import { longTest } from '../../support/effort.ts'

const shown = (text: string): string => clean(text).lines.join('\n')

test('removes colours, links, titles and cursor moves', () => {
  assert.equal(
    shown('\u001b[1;31merror\u001b[0m: \u001b]8;;https://x\u0007bad\u001b]8;;\u001b\\ thing\u001b[K'),
    'error: bad thing',
  )
  assert.equal(shown('\u001b]0;title\u0007plain\u001b(B'), 'plain')
})

test('removes text that progress bars overwrote', () => {
  assert.equal(shown('⠙\u001b[1G\u001b[0Knpm error code E404\n'), 'npm error code E404\n')
  assert.equal(shown('10%\r50%\r100% done\nok'), '100% done\nok')
  assert.equal(shown('abx\bc'), 'abc')
})

test('accepts line ends of all systems', () => {
  assert.equal(shown('a\r\nb\r\n'), 'a\nb\n')
  assert.equal(shown('a\rb'), 'a\nb')
})

test('removes two layers of prefixes', () => {
  const lines = ['Error: x', '    at y (z.js:1:2)'].map((line) => `web-1  | 2026-01-02T03:04:05.1234567Z ${line}`)
  assert.deepEqual(clean(lines.join('\n')).lines, ['Error: x', '    at y (z.js:1:2)'])
})

test('keeps log levels that differ between lines', () => {
  const text = '2026-01-02 03:04:05,1 INFO up\n2026-01-02 03:04:06,1 ERROR down\n2026-01-02 03:04:07,1 INFO up\n'
  const { lines, levels } = clean(text)
  assert.deepEqual(lines.slice(0, 3), ['INFO up', 'down', 'INFO up'])
  assert.deepEqual(levels.slice(0, 3), ['quiet', 'error', 'quiet'])
})

test('unpacks JSON logs', () => {
  const text =
    '{"level":30,"msg":"listening"}\n{"level":50,"msg":"boom","err":{"type":"TypeError","message":"x is not a function","stack":"TypeError: x is not a function\\n    at f (a.js:1:2)"}}\n'
  assert.deepEqual(clean(text).lines, ['INFO listening', 'TypeError: x is not a function', '    at f (a.js:1:2)', ''])
})

test('keeps single lines that look like a prefix', () => {
  for (const text of ['[ERROR] a\n[ERROR] b', 'error: x\n  |\nLL |  let y\n  |  ^']) assert.equal(shown(text), text)
})

test('reads head and tail of a very long text', () => {
  const { lines } = clean(
    `first\n${'x'
      .repeat(80)
      .concat('\n')
      .repeat(INPUT_BYTES_MAX / 80)}last`,
  )
  assert.ok(lines.length < INPUT_BYTES_MAX / 80)
  assert.equal(lines[0], 'first')
  assert.equal(lines.at(-1), 'last')
})

longTest('reads head and tail of very many lines, with their line numbers', () => {
  const count = 300_000
  const { lines, origins } = clean(Array.from({ length: count }, (_, at) => `l${at}`).join('\n'))
  assert.ok(lines.length < count / 2)
  for (const at of [0, 1, lines.length - 1]) assert.equal(lines[at], `l${origins[at]}`)
  assert.equal(lines.at(-1), `l${count - 1}`)
})

test('joins errors that Windows PowerShell wrapped', () => {
  const rows = [
    'node.exe : the prices ',
    'of the shop/listings.js',
    'on?page=all are gone',
    'At line:1 char:1',
    '+ node shop.js 2> log.t',
    'xt',
    '+ ~~~~~~~~~~~~~~~~~~~~~',
    '    + CategoryInfo     ',
    '       : NotSpecified: ',
    '  RemoteException',
    '    + FullyQualifiedEr ',
    '   rorId : NativeComm  ',
    '  andError',
    ' ',
    'Ask the owner of the ',
    'list for a new one.',
  ]
  const { lines, origins } = clean(rows.join('\r\n'))
  assert.deepEqual(lines, [
    'the prices of the shop/listings.json?page=all are gone',
    'Ask the owner of the list for a new one.',
  ])
  assert.deepEqual(origins, [0, 14])
})

test('repairs UTF-8 that was read in a Windows code page', () => {
  assert.equal(shown('Γ¥» tests/cart.ts'), '❯ tests/cart.ts')
  assert.equal(shown('ÔùÅ cart'), '● cart')
  assert.equal(shown('â€˜xâ€™'), '‘x’')
  for (const plain of ['├── a\n└── b', 'Größe: 3 µm', 'Γ and Ô', '╔══╗\n║  ║']) assert.equal(shown(plain), plain)
})

test('unpacks an exported list of log records', () => {
  const records = ['> build', 'price.ts: no such file', 'exited with 1'].map((text) => ({ date: 1, text }))
  const { lines, origins } = clean(JSON.stringify(records, undefined, 2))
  assert.deepEqual(lines, ['> build', 'price.ts: no such file', 'exited with 1'])
  assert.deepEqual(origins, [3, 7, 11])
})

test('joins what a build printed to a file that Windows PowerShell wrapped', () => {
  const rows = [
    '> Task :app:preBuild UP-TO-DATE',
    String.raw`.\gradlew.bat : `,
    'At line:1 char:1',
    String.raw`+ .\gradlew.bat assembleDebug > out.txt `,
    '2>&1',
    '    + CategoryInfo          : NotSpecifi',
    ' ed: (:String) [], RemoteException',
    '    + FullyQualifiedErrorId : NativeComm',
    '   andError',
    ' ',
    'FAILURE: Build failed with an exception.',
    '',
    '* What went wrong:',
    'Could not find the folder of the ',
    'Android SDK. Set ANDROID_HOME to it.',
  ]
  assert.deepEqual(clean(rows.join('\n')).lines.slice(-4), [
    'FAILURE: Build failed with an exception.',
    '',
    '* What went wrong:',
    'Could not find the folder of the Android SDK. Set ANDROID_HOME to it.',
  ])
})

test('joins a path that Windows PowerShell wrapped, whatever its language', () => {
  const rows = [
    String.raw`.\gradlew : e: file:///C:/shop/app/src/`,
    'main/java/shop/Main.kt:33:33 ',
    'Unresolved reference: Cart',
    'In Zeile:1 Zeichen:1',
    String.raw`+ .\gradlew assembleDebug > out.txt`,
    '    + CategoryInfo          : NotSpecif',
    '   ied: (:String) [], RemoteException',
    '    + FullyQualifiedErrorId : NativeCom',
    '   mandError',
    ' ',
    'BUILD FAILED',
  ]
  assert.equal(
    clean(rows.join('\n')).lines[0],
    'e: file:///C:/shop/app/src/main/java/shop/Main.kt:33:33 Unresolved reference: Cart',
  )
})

/** Wraps a line as Windows PowerShell does: between words, and within a word that is longer than a row. */
function wrapped(line: string, width: number): readonly string[] {
  const rows = ['']
  for (const word of line.match(/[^ ]* |[^ ]+$/g) ?? [])
    for (const part of word.length > width ? word : [word])
      rows.push(...((rows.at(-1) ?? '').length + part.length > width ? [part] : [`${rows.pop()}${part}`]))
  return rows
}

test('joins the rows of Windows PowerShell in windows of any width', () => {
  const lines = [
    'Building shop',
    '> Build error occurred',
    String.raw`Error: the list C:\Users\kim\projects\shop\data\prices\2026\listings.json:12:3 names a carrier that the shop does not know, and so the prices of all its parcels are missing.`,
    'Ask the owner of the list for a new one, or remove the carrier from the list and from all orders that name it, and build the shop again.',
  ]
  const [first, ...rest] = lines
  const block = [
    '    + CategoryInfo          : NotSpecified: (Building shop:String) [], RemoteException',
    '    + FullyQualifiedErrorId : NativeCommandError',
  ]
  for (const width of [15, 22, 40, 60, 79, 100, 119]) {
    const rows = [
      ...[
        String.raw`C:\Users\kim\AppData\Roaming\npm\shop.cmd : ${first}`,
        'At line:1 char:1',
        '+ shop 2> log',
      ].flatMap((line) => wrapped(line, width)),
      ...block.flatMap((line) => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? []),
      ' ',
      ...rest.flatMap((line) => wrapped(line, width)),
    ]
    assert.deepEqual(clean(rows.join('\r\n')).lines, lines, `${width} columns`)
  }
})

test('removes the job and the step from lines of `gh run view` that have no time', () => {
  const text = 'build\tTest\t2026-01-22T05:04:44.1536007Z Command failed: make\nbuild\tTest\tthe cart is empty'
  assert.deepEqual(clean(`build\tTest\t2026-01-22T05:04:44.1Z make\n${text}`).lines, [
    'make',
    'Command failed: make',
    'the cart is empty',
  ])
})

test('the limit of lines also holds if they end in carriage returns', () => {
  const { lines } = clean(`first${'\r'.repeat(130_000)}last`)
  assert.ok(lines.length < 130_000)
  assert.deepEqual([lines[0], lines.at(-1)], ['first', 'last'])
})

test('joins a word that the terminal split before its colon, if it wrapped other rows too', () => {
  const [progress, error] = [
    `${'copied a b '.repeat(8)}done`,
    `${'the upload of a file '.repeat(3)}to storage 1 failed: no quota`,
  ]
  const rows = (line: string): string => `${line.slice(0, 80)}\n${line.slice(80)}`
  assert.deepEqual(clean(`${rows(progress)}\n${rows(error)}`).lines, [progress, error])
  assert.deepEqual(clean(rows(error)).lines, [error.slice(0, 80), 'ed: no quota'])
  for (const own of ['bash: mkdocs: command not found', 'docker: invalid reference format'])
    assert.equal(clean(`${rows(progress)}\n${error.slice(0, 80)}\n${own}`).lines.at(-1), own)
})

test('does not join a row of a frame to the longest one if no other row was wrapped', () => {
  const step = 'Loaded the configuration from this directory and from nine other places'
  assert.equal(
    shown(`┌  setup\n◇  ${step}\n│  fatal: not a git repository`),
    `setup\n${step}\nfatal: not a git repository`,
  )
})

test('does not join a message that happens to be 80 columns wide to its source line or to the exit status', () => {
  for (const text of [
    `${'Cart.java:3: error: method add cannot be applied to '.padEnd(80, 'x')}\nvoid f() { add(1); }\n           ^`,
    `${'parsing time: cannot parse '.padEnd(80, 'x')}\nexit status 1`,
  ])
    assert.deepEqual(clean(text).lines, text.split('\n'))
})

test('blanks out the minified source line that Node.js prints above an uncaught exception', () => {
  const thrown = (source: string): string =>
    `/srv/shop/node_modules/orm/client.js:6\n${source}\n  ^\n\nError: no cart`
  assert.equal(clean(thrown('if(!a)throw new Error(b);'.repeat(40))).lines[1], '')
  assert.equal(clean(thrown('  throw new Error(reason)')).lines[1], '  throw new Error(reason)')
})
