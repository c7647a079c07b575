import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { clean } from '../../../src/resolve/text/clean.ts'

const MESSAGE = 'The ledger needs an opening balance'

test('an error that was copied from a debug page or a debugger has its type and message', () => {
  for (const [type, text] of [
    ['ValueError', `ValueError at /ledger/\n${MESSAGE}\nRequest Method:\tGET`],
    ['NoReverseMatch', `NoReverseMatch at /\n\n${MESSAGE}\n\nRequest Method:\tGET`],
    ['KeyError', `Exception Type: KeyError at /ledger/\nException Value: ${MESSAGE}`],
    ['FieldError', `Django Version:\t6.0\nException Type:\tFieldError\nException Value:\n${MESSAGE}`],
    ['RuntimeError', `- **Node ID:** 3\n- **Exception Type:** RuntimeError\n- **Exception Message:** ${MESSAGE}`],
    ['ValueError', `### Exception 1\n**Type:** ValueError\n**Handled:** No\n**Value:** ${MESSAGE}`],
    ['TypeError', `# TypeError: ${MESSAGE}\n\n**Issue ID:** 123\n**Project:** shop`],
    ['ErrorException', `# ErrorException - Internal Server Error\n${MESSAGE}\n\nPHP 8.3.2\nLaravel 12.1.0`],
    ['NSRangeException', `Fatal Exception: NSRangeException\n${MESSAGE}`],
    [
      'NSRangeException',
      `*** Terminating app due to uncaught exception 'NSRangeException', reason: '${MESSAGE}\nMore'`,
    ],
    [undefined, `Render Error\n${MESSAGE}\n\nCall Stack`],
    [undefined, `E 0:00:01:615   ledger.gd:44 @ _ready(): ${MESSAGE}\n  <Stack Trace> ledger.gd:44 @ _ready()`],
    ['ValueError', JSON.stringify({ textPayload: `ValueError: ${MESSAGE}`, severity: 'ERROR' }, null, 2)],
    ['ValueError', encodeURIComponent(`ValueError: ${MESSAGE}`)],
    ['RecordInvalid', `ActiveRecord::RecordInvalid in LedgersController#show\n${MESSAGE}`],
    ['NameError', `NameError in Ledgers#show\nShowing /app/show.html.erb where line #3 raised:\n\n${MESSAGE}`],
    ['TypeError', `## Error Type\nRuntime TypeError\n\n## Error Message\n${MESSAGE}\n\nNext.js version: 16.0.0`],
    ['Error', `Unexpected Application Error!\n${MESSAGE}\n    at Cart (http://localhost:5173/src/cart.tsx:3:3)`],
    [undefined, `Runtime Error\n${MESSAGE}\n\napp/page.js (4:30) @ Page`],
    ['FormatException', `System.FormatException\n  HResult=0x80131537\n  Message=${MESSAGE}\n  Source=Shop`],
    ['ValueError', `Exception has occurred: ValueError\n${MESSAGE}\n  File "/app/ledger.py", line 3, in <module>`],
  ] as const) {
    const { primary } = understand({ text })
    assert.deepEqual([primary?.type, primary?.message], [type, MESSAGE], text)
  }
})

test('lines that only resemble a heading stay', () => {
  for (const text of [
    'Listening at /run/shop.sock\nready',
    'System.FormatException\nShutting down',
    'Type: Question\nMessage: How do I open a ledger?',
    'Fatal Exception: NSRangeException\n0  CoreFoundation  0x9e3c',
    'ValueError at /\nRequest Method: GET',
    `Runtime Error\nTypeError: ${MESSAGE}`,
  ])
    assert.equal(clean(text).lines.join('\n'), text)
})

const COLUMN = "Invalid column name 'Total'."
const DATABASE = "Unknown database 'shop'"
const QUERY = `SQLSTATE[HY000] [1049] ${DATABASE} (Connection: mysql, SQL: select 1)`

for (const [name, text, message] of [
  ['the score of an online judge', `Runtime Error\n0 / 63 testcases passed\n${COLUMN}`, COLUMN],
  [
    'a stack that repeats the message',
    `Unexpected Application Error!\n${MESSAGE}\nTypeError: ${MESSAGE}\n    at Cart (/app/cart.js:3:3)`,
    MESSAGE,
  ],
  [
    'a line that ends in a colon',
    `Runtime Error\nServer\nInvalid settings:\n${MESSAGE}`,
    `Invalid settings: ${MESSAGE}`,
  ],
  [
    'a record of EF Core',
    `fail: Microsoft.EntityFrameworkCore.Database.Command[20102]\n      Failed executing DbCommand (3ms)\n${COLUMN}`,
    COLUMN,
  ],
  [
    "artisan's QueryException",
    `   Illuminate\\Database\\QueryException\n\n  ${QUERY}\n\n  at app/Ledger.php:66`,
    DATABASE,
  ],
  [
    'the level INFO of log4js',
    `[2026-01-02T03:04:05.123] [INFO] default - TypeError: ${MESSAGE}\n${'    at cart (/app/cart.js:3:3)\n'.repeat(5)}`,
    MESSAGE,
  ],
] as const)
  test(`${name} does not hide the cause`, () => {
    assert.equal(understand({ text }).primary?.message, message)
  })

test('a page without a message gets none', () => {
  const type = 'ActionController::InvalidAuthenticityToken'
  for (const text of [
    `${type} in CartsController#create\n${type}`,
    'There was an unexpected error (type=Internal Server Error, status=500).\nThis is my controller',
  ])
    assert.equal(clean(text).lines.join('\n'), text)
})

const FRAMES = ['File "/app/main.py", line 9, in <module>', '    show()', 'File "/app/ledger.py", line 3, in show']

test("an exception above Python's frames has the place of the last frame", () => {
  for (const [between, indent] of [
    ['Traceback:', ''],
    ['(2 additional frame(s) were not displayed)\n...', '  '],
  ]) {
    const text = [`KeyError: 'total'`, between, ...FRAMES.map((line) => indent + line)].join('\n')
    const { file, line, message, span } = understand({ text }).primary ?? {}
    assert.deepEqual([file, line, message, span?.[0]], ['ledger.py', 3, "'total'", 1], text)
  }
})

test('frames that end in an exception of their own stay below the one before them', () => {
  const text = [`KeyError: 'total'`, ...FRAMES.map((line) => `  ${line}`), `ValueError: ${MESSAGE}`].join('\n')
  assert.equal(clean(text).lines.join('\n'), text)
})

test('the overlay of Next.js names the file of its error', () => {
  const text =
    'Unhandled Runtime Error\nTypeError: visit is not a function\n\nSource\napp/about/page.tsx (39:9) @ visit'
  assert.equal(understand({ text }).primary?.file, 'app/about/page.tsx')
})

test('a failed constraint keeps its kind before a long list of columns', () => {
  const message = 'UNIQUE constraint failed: shop_customer.email, shop_customer.tenant_id'
  assert.equal(
    understand({ text: `IntegrityError at /customers/\n${message}\nRequest Method: POST` }).primary?.message,
    message,
  )
})
