import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { sampleOf, toDocument, understand } from '../../../src/resolve/index.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const read = (text: string) => understand({ text }).primary

/** Returns whether a fix that was shared without a title is known for a text. */
function isKnown(shared: string, text: string): boolean {
  const item = fix(shared, undefined, { title: read(shared)?.message.slice(0, 200) })
  return knowing({ item })({ text })[0]?.band === 'known'
}

test('a fix is known for its error in wrapped rows, but not for another end of the message', () => {
  for (const [row, gap, next, other] of [
    [
      'ERROR: Could not find a version that satisfies the requirement axle==7 (from ver',
      '',
      'sions: 1.0, 2.0)',
      'sions: none)',
    ],
    [
      "fatal: could not read Username for 'https://gitlab.example.io': terminal prompts",
      ' ',
      'disabled',
      'unsupported',
    ],
    ['ERROR: Could not open requirements file: [Errno 2] No such file or directory:', ' ', "'dev.txt'", "'docs.txt'"],
  ]) {
    assert.ok(isKnown(`${row}${gap}${next}`, `${row}\n${next}`), next)
    assert.ok(!isKnown(`${row}${gap}${next}`, `${row}\n${other}`), other)
  }
})

test('the result of an MCP tool is read as its text', () => {
  const text = 'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\nKeyError: \'port\''
  for (const indent of [0, 2]) {
    const result = JSON.stringify({ content: [{ type: 'text', text }], isError: true }, null, indent)
    assert.deepEqual(read(result)?.fingerprints, read(text)?.fingerprints)
  }
})

for (const text of [
  '[ERROR] /srv/shop/Cart.java:[3,9] cannot find symbol\n  symbol:   method ledger()',
  "Could not find gem 'ledger (~> 3)' in cached gems or installed locally.",
  'CMake Error: CMake was unable to find a build program corresponding to "ledger".  CMAKE_MAKE_PROGRAM is not set.  You probably need to select a different build tool.',
  "Module not found: Error: Can't resolve './ledger' in '/srv/shop/src'",
  'cart.proto:3:8: import "google/api/ledger.proto": file does not exist',
])
  test(`the missing thing decides: ${text.slice(0, 40)}`, () => {
    assert.ok(isKnown(text, text.replace('/srv/shop', '/opt/shop').replace('3', '4')))
    assert.ok(!isKnown(text, text.replace('ledger', 'quokka')))
  })

test('the line below a panic of Rust before 1.73 is not its message', () => {
  const text = `error: failed to run custom build command for \`cart v0.7.0\`

Caused by:
  process didn't exit successfully: \`build-script-build\` (exit code: 101)
  --- stderr
  thread 'main' panicked at 'Failed to find the protoc binary', build.rs:100:10
  note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace`
  assert.match(read(text)?.message ?? '', /^Failed to find the protoc binary/)
})

const quotedByNpm = (line: string): string => `npm error code 127\nnpm error command failed\nnpm error ${line}`

test('a missing command is the same error when npm quotes it', () => {
  for (const line of ['sh: 1: husky: not found', 'sh: husky: not found', 'sh: husky: command not found'])
    assert.deepEqual(read(quotedByNpm(line))?.fingerprints, read(line)?.fingerprints)
})

test('an outcome of an earlier release for such a command is found', () => {
  const problem = understand({ text: quotedByNpm('sh: 1: husky: not found') })
  const sample = sampleOf(problem)
  assert.ok(sample)
  const indexed = (one: typeof sample) => toDocument(fix('error: no hooks'), itemId('a'), 1, undefined, [one])
  const old = indexed({ ...sample, template: '<q>: not found', fingerprints: [] })
  assert.equal(old.meta, indexed(sample).meta)
  assert.ok(old.fingerprints.some((print) => problem.query.fingerprints.includes(print)))
})

test('a trait bound with parentheses is compared as a whole', () => {
  const text = 'error[E0277]: the trait bound `Option<()>: Serialize` is not satisfied'
  assert.ok(!isKnown(text, text.replace('Serialize', 'IntoResponse')))
})

test('a name that is wrapped in its middle still decides', () => {
  const start = 'TypeError: LogisticRegression.__init__() got an unexpected keyword argument'
  assert.ok(isKnown(`${start} 'quokka'`, `${start} 'quo\nkka'`))
  assert.ok(!isKnown(`${start} 'multi_class'`, `${start} 'quo\nkka'`))
})

test('a missing declaration for an asset is the same problem for any file', () => {
  const text = (file: string): string =>
    `src/a.ts(1,2): error TS2307: Cannot find module './${file}' or its corresponding type declarations.`
  assert.ok(isKnown(text('logo.svg'), text('icon.svg')))
  assert.ok(!isKnown(text('cart.service'), text('menu.service')))
})

test('an error beside the texts of an MCP result, or in its fifth text, is read', () => {
  const message = 'the basket has no owner'
  const content = (...texts: string[]) => texts.map((text) => ({ type: 'text', text }))
  for (const result of [
    { content: content('Tool failed'), error: { message } },
    { content: content('one', 'two', 'three', 'four', `Error: ${message}`) },
  ])
    assert.equal(read(JSON.stringify(result))?.message, message)
})

test('indexing an item does not read its rows joined', (t) => {
  const row = 'ERROR: Could not open requirements file: [Errno 2] No such file or directory:'
  const text = `${row}\n'lazy.txt'`
  const split = t.mock.method(String.prototype, 'split')
  const isJoined = (): boolean => split.mock.calls.some((call) => call.this === `${row} 'lazy.txt'`)
  toDocument(fix(text), itemId('a'), 1)
  assert.ok(!isJoined())
  assert.ok(understand({ text }).query && isJoined())
})
