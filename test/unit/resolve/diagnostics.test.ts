import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

interface Finding {
  readonly file: string
  readonly message: string
  readonly code: string
  readonly source: string
}

/** Findings of language servers, each with the output of its tool on the command line. */
const FINDINGS: readonly (readonly [Finding, printed: string])[] = [
  [
    { file: 'cart.ts', message: "Cannot find name 'totl'.", code: '2304', source: 'ts' },
    "cart.ts(3,22): error TS2304: Cannot find name 'totl'.",
  ],
  [
    {
      file: 'cart.py',
      message: 'Import "ledger" could not be resolved',
      code: 'reportMissingImports',
      source: 'Pylance',
    },
    'cart.py:3:22 - error: Import "ledger" could not be resolved (reportMissingImports)',
  ],
  [
    { file: 'cart.js', message: "'total' is not defined.", code: 'no-undef', source: 'eslint' },
    "cart.js\n  3:22  error  'total' is not defined  no-undef",
  ],
  [
    {
      file: 'main.rs',
      message: 'borrow of moved value: `cart`\nvalue borrowed here',
      code: 'E0382',
      source: 'rustc',
    },
    'error[E0382]: borrow of moved value: `cart`\n --> main.rs:3:22',
  ],
  [
    { file: 'cart.go', message: 'undefined: totl', code: 'UndeclaredName', source: 'compiler' },
    './cart.go:3:22: undefined: totl',
  ],
  [
    {
      file: 'Cart.cs',
      message: "The name 'totl' does not exist in the current context",
      code: 'CS0103',
      source: 'csharp',
    },
    "Cart.cs(3,22): error CS0103: The name 'totl' does not exist in the current context",
  ],
]

const problem = ({ code, file, ...rest }: Finding, severity: number): object => ({
  resource: `/c:/shop/${file}`,
  code: /^\d/.test(code) ? code : { value: code, target: { path: '/rules' } },
  severity,
  ...rest,
  startLineNumber: 3,
  startColumn: 22,
})
const HINT: Finding = { file: 'old.ts', message: "'sum' is deprecated.", code: '6385', source: 'ts' }

const LISTS: Readonly<Record<string, (finding: Finding) => string>> = {
  'the Problems panel of VS Code': (finding) =>
    `Please fix: [${[problem(HINT, 4), problem(finding, 8)].map((one) => JSON.stringify(one, null, '\t')).join(',')}]`,
  'Claude Code': ({ code, file, message, source }) =>
    `<new-diagnostics>The following new diagnostic issues were detected:\n\nold.ts:\n  ★ [Line 1:1] ${HINT.message} [6385] (ts)\n\n` +
    `${file}:\n  ✘ [Line 3:22] ${message} [${code}] (${source})</new-diagnostics>`,
}

function read(text: string) {
  const { code, file, line, template, tool } = understand({ text }).primary ?? {}
  return { code, file: file?.split('/').at(-1), line, template, tool }
}

for (const [name, list] of Object.entries(LISTS))
  test(`a finding in ${name} is read as its tool prints it`, () => {
    for (const [finding, printed] of FINDINGS) assert.deepEqual(read(list(finding)), read(printed))
  })

test('a finding in OpenCode, which names no code, has the message and the file', () => {
  const text = `LSP errors detected in this file, please fix:\n<diagnostics file="/srv/shop/cart.ts">\nERROR [3:22] Cannot find name 'totl'.\n</diagnostics>`
  const { file, line, template } = read(text)
  assert.deepEqual([file, line, template], ['cart.ts', 3, 'Cannot find name <q>'])
})

test('an error below a list keeps its line number', () => {
  const list = `[${JSON.stringify(problem(HINT, 4), null, '\t')}]`
  const last = list.split('\n').length + 1
  assert.deepEqual(understand({ text: `${list}\nfatal: not a git repository` }).primary?.span, [last, last])
})

test('the labels of buttons and the name of a rule are no part of a message', () => {
  assert.deepEqual(
    read('TypeError: items.map is not a functionUnderstand this errorAI'),
    read('TypeError: items.map is not a function'),
  )
  const { code, template } = read("'total' is not defined.eslintno-undef")
  assert.deepEqual([code, template], ['eslint:no-undef', '<q> is not defined'])
})

test('an issue of Xcode is read as the compiler prints it', () => {
  assert.deepEqual(
    read("/Users/kim/My Shop/Cart.swift:93:37 Cannot find 'total' in scope"),
    read("/Users/kim/My Shop/Cart.swift:93:37: error: cannot find 'total' in scope"),
  )
})

test("a row of Visual Studio's Error List is read as the compiler prints it", () => {
  const message = "The name 'totl' does not exist in the current context"
  const list = [
    'Severity\tCode\tDescription\tProject\tFile\tLine\tSuppression State',
    "Warning\tCS0168\tThe variable 'sum' is declared but never used\tShop\tOld.cs\t9\t",
    `Error (active)\tCS0103\t${message}\tShop\tCart.cs\t3\t`,
  ]
  assert.deepEqual(read(list.join('\n')), read(`Cart.cs(3,22): error CS0103: ${message}`))
})
