import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { parse } from '../../../src/resolve/parse.ts'
import { related } from '../../../src/resolve/parse/all.ts'
import { assertRate } from '../../support/cases.ts'
import { fixtures, quietFixtures } from '../../support/resolve-fixtures.ts'

test('most fixtures are read with the expected fields', (t) => {
  const cases = fixtures().map((one) => ({ ...one, topic: one.name.split(/[/ ]/)[0] ?? '' }))
  assertRate(t, cases, 0.9, ({ expect, text }) => {
    const { occurrences, count } = parse(text)
    const [primary, ...rest] = occurrences
    const reported: Readonly<Record<string, unknown>> = { ...primary, count, roles: rest.map(({ role }) => role) }
    return Object.entries(expect).every(([key, value]) => isDeepStrictEqual(reported[key] ?? null, value))
  })
})

for (const { name, text } of quietFixtures())
  test(`finds nothing in ${name}`, () =>
    assert.deepEqual(
      parse(text).occurrences.filter(({ by }) => by !== 'whole'),
      [],
    ))

test('a tool that shares a format with other tools keeps its family', () => {
  assert.deepEqual([related('pnpm', 'npm'), related('uv', 'pip'), related('pnpm', 'uv')], [true, true, false])
})

test('the primary error is the cause, not its wrapper', () => {
  const { occurrences } = parse(
    'make[1]: *** [Makefile:2: all] Error 1\nerror: could not compile `a`\na.c:1:2: error: expected expression\n',
  )
  assert.equal(occurrences[0]?.message, 'expected expression')
  assert.deepEqual(
    occurrences.slice(1).map(({ role }) => role),
    ['wrapper', 'wrapper'],
  )
})

test('the first of several compiler errors is the one to fix', () => {
  const { occurrences } = parse(
    "a.ts(1,1): error TS2304: Cannot find name 'a'.\nb.ts(1,1): error TS2304: Cannot find name 'b'.\n",
  )
  assert.equal(occurrences[0]?.file, 'a.ts')
})

test('ignores quiet log lines and passing tests', () => {
  for (const line of [
    '2026-01-02T03:04:05Z INFO retry failed, trying again',
    '  ✓ rejects an invalid token (3 ms)',
    'DEBUG errors=0 failed=0',
  ]) {
    const { occurrences } = parse(`${line}\nall is well\n`.repeat(10))
    assert.deepEqual(occurrences, [], line)
  }
})

test('keeps the most specific of many occurrences, and counts all', () => {
  const { occurrences, count } = parse(
    `${'error: again and again\n'.repeat(2000)}a.ts(1,1): error TS2304: Cannot find name 'a'.\n`,
  )
  assert.equal(occurrences[0]?.code, 'TS2304')
  assert.ok(occurrences.length <= 200)
  assert.equal(count, 2001)
})

const PTH = `Error processing line 1 of /srv/venv/lib/python3.12/site-packages/shop.pth:

  Traceback (most recent call last):
    File "<frozen site>", line 201, in addpackage
    File "<string>", line 1, in <module>
  ModuleNotFoundError: No module named '_distutils_hack'

Remainder of file ignored
`
const IGNORED = `Exception ignored in: <function Pool.__del__>
Traceback (most recent call last):
  File "pool.py", line 4, in __del__
OSError: [Errno 9] Bad file descriptor
`
const traceback = (last: string): string =>
  `Traceback (most recent call last):\n  File "a.py", line 4, in a\n${last}\n`
const rolesOf = (text: string): string[] => parse(text).occurrences.map(({ message, role }) => `${role}: ${message}`)

test('a traceback that the program survives is a warning beside the real error', () => {
  for (const survived of [PTH, IGNORED])
    for (const real of [
      traceback('OSError: cannot open the till'),
      'error: cannot open the till\n',
      'cannot open the till\n',
    ])
      for (const text of [survived + real, real + survived]) {
        const [primary, ...rest] = parse(text).occurrences
        assert.equal(primary?.message, 'cannot open the till', text)
        assert.deepEqual([...new Set(rest.map(({ role }) => role))], ['warning'], text)
      }
})

test('a traceback that the program survives is the error of a text without another one', () => {
  assert.equal(parse(PTH).occurrences[0]?.message, "No module named '_distutils_hack'")
})

test('two failed tests with different exceptions are two independent errors', () => {
  const node = (name: string, error: string): string =>
    `✖ ${name} (3ms)\n  ${error}\n      at load (/srv/a.js:8:11)\n\n`
  const tests = node('prices', 'Error: the tariff is too old') + node('routes', 'RangeError: the route has no name')
  assert.deepEqual(rolesOf(`${tests}✖ failing tests:\n\n${tests}`), [
    'primary: the route has no name',
    'other: the tariff is too old',
    'cascade: the route has no name',
    'cascade: the tariff is too old',
  ])
})

test('the exceptions of one chain are not independent errors', () => {
  const link = '\nDuring handling of the above exception, another exception occurred:\n\n'
  for (const text of [
    traceback('OSError: no disk') + link + traceback('RuntimeError: cannot save'),
    `E   OSError: no disk\n${link}E   RuntimeError: cannot save`,
    'java.lang.RuntimeException: cannot save\n\tat a.B.c(B.java:5)\nCaused by: java.io.IOException: no disk\n\t... 1 more',
  ])
    assert.deepEqual(rolesOf(text), ['primary: no disk', 'cause: cannot save'], text)
})

const LOGGED_AT = '2026-03-02T06:23:12.000Z'
/** An output, the tool of its primary error if that matters, and its message. */
const MISREAD: readonly (readonly [text: string, tool: string | undefined, message: RegExp])[] = [
  [
    'upgrade.go:121: [debug] preparing upgrade for api\nError: UPGRADE FAILED: another operation (install/upgrade/rollback) is in progress',
    'helm',
    /^another operation/,
  ],
  [
    '  Problem 1\n    - a/b is locked to version v1.1.9 and an update of this package was not requested.\n    - a/b v1.1.9 requires ext-gd * -> it is missing from your system.',
    'composer',
    /requires ext-gd/,
  ],
  [
    "* What went wrong:\nA problem occurred configuring project ':pdf'.\n> Could not create an instance of type X.\n   > Namespace not specified. Please specify a namespace in the module's build.gradle file like so:\n\n     android {\n         namespace 'x'",
    'gradle',
    /^Namespace not specified/,
  ],
  [
    [
      '[info] [t] Initializing…',
      '[error] [t] spawn npx ENOENT',
      '[info] [t] transport closed',
      '[error] [t] Server disconnected. For troubleshooting guidance…',
    ]
      .map((line) => `${LOGGED_AT} ${line}`)
      .join('\n'),
    undefined,
    /spawn npx ENOENT/,
  ],
  [
    'Error: Failed to launch the browser process!\n\n/x/chrome: error while loading shared libraries: libnss3.so: cannot open shared object file\n\n    at onClose (/a/b.js:1:2)',
    undefined,
    /libnss3\.so/,
  ],
  [
    'Invalid `prisma.a.find()` invocation:\n\nPrisma Client could not locate the Query Engine for runtime "x".\n\nThis happened because Prisma Client was generated for "y", but the runtime is another.',
    'prisma',
    /could not locate the Query Engine/,
  ],
  ['[error] connection lost', '', /^connection lost$/],
  ['[ERROR] connection lost', '', /^connection lost$/],
  ['standard_init_linux.go:228: exec user process caused: exec format error', 'docker', /exec format error$/],
  ['Internal Error: Cannot find matching keyid: {}', '', /^Cannot find matching keyid/],
  ["message: 'connection lost'", '', /connection lost/],
  [
    '2026-03-02 06:23:12.123 UTC [79] FATAL:  database files are incompatible with server',
    'postgres',
    /^database files/,
  ],
]

test('the statement of what failed is read, and its program is named', () => {
  for (const [text, tool, message] of MISREAD) {
    const [primary] = parse(text).occurrences
    assert.match(primary?.message ?? '', message)
    if (tool !== undefined) assert.equal(primary?.tool, tool, text)
  }
  assert.deepEqual(
    parse('main.go:12: starting server on :8080').occurrences.filter(({ by }) => by !== 'whole'),
    [],
  )
})

test('an error is read in a line of thousands of characters', () => {
  const tail = '"s3:GetObject", '.repeat(250)
  for (const [line, message] of [
    [
      `Error: creating IAM Policy (shop): MalformedPolicyDocument: Syntax errors in policy: ${tail}`,
      /Syntax errors in policy/,
    ],
    [
      `psycopg2.errors.NotNullViolation: null value in column "id" violates not-null constraint: ${tail}`,
      /^null value in column "id"/,
    ],
  ] as const)
    assert.match(parse(line).occurrences[0]?.message ?? '', message)
})
