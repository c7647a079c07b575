import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeText, INPUT_BYTES_MAX } from '../../../src/common/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { OTHER_BROWSERS } from '../../../src/resolve/tables/browsers.ts'
import { AFTER, AROUND, BEFORE } from '../../../src/resolve/tables/clients.ts'
import { DESCRIPTIONS } from '../../../src/resolve/tables/descriptions.ts'
import { DISPLAYS } from '../../../src/resolve/tables/displays.ts'
import { LINE_NUMBERS, MARGINS, PASTED } from '../../../src/resolve/tables/pasted.ts'
import { PREFIXES } from '../../../src/resolve/tables/prefixes.ts'
import { TRANSLATIONS } from '../../../src/resolve/tables/translations.ts'
import { OTHER_VERSIONS } from '../../../src/resolve/tables/versions.ts'
import { QUOTES, WORDINGS } from '../../../src/resolve/tables/wordings.ts'
import { clean } from '../../../src/resolve/text/clean.ts'
import { longTest } from '../../support/effort.ts'

test('every row of a table matches its example', () => {
  const prefixes = PREFIXES.map(({ example, start }) => ({ example, pattern: new RegExp(`^${start}`) }))
  const cleaning = [prefixes, PASTED, MARGINS, LINE_NUMBERS, DISPLAYS, TRANSLATIONS, DESCRIPTIONS]
  const wording = [BEFORE, AFTER, AROUND, QUOTES, OTHER_BROWSERS, OTHER_VERSIONS, WORDINGS]
  for (const { example, pattern } of [...cleaning, ...wording].flat())
    assert.notEqual(example.search(pattern), -1, `${pattern}`)
})

test('a row for whole texts keeps the number of lines, so that an error keeps its place', () => {
  for (const { example, pattern, to } of [...PASTED, ...DISPLAYS, ...TRANSLATIONS])
    assert.equal(example.replace(pattern, to).split('\n').length, example.split('\n').length, example)
})

const MANIFEST = 'no matching manifest for linux/arm64/v8 in the manifest list entries'
const LOGIN = 'password authentication failed for user "a"'
const BUSY = 'another operation is in progress'
const NO_CUDA = 'Torch not compiled with CUDA enabled'
const INGRESS = 'no matches for kind "Ingress" in version "extensions/v1beta1"'
const UNMAPPED = `resource mapping not found for name: "b" namespace: "" from "b.yaml": ${INGRESS}`
const UTF_16 = decodeText(
  Buffer.from("\ufeff> node test.js\r\n\r\nError: Cannot find module 'left-pad'\r\n", 'utf16le'),
)

/** Texts that users have sent, each with the message of its error. */
const MESSAGES: readonly (readonly [text: string, message: string])[] = [
  ...['PS C:\\work>', '❯', '➜  shop git:(main)', 'me@laptop ~ %'].map(
    (prompt) => [`${prompt} docker compose up -d\n${MANIFEST}`, MANIFEST] as const,
  ),
  [
    'Attaching to api\napi    | standard_init_linux.go:211: exec user process caused "exec format error"',
    'exec user process caused: exec format error',
  ],
  [
    '| CMake Error at CMakeLists.txt:6 (cmake_minimum_required):\n|   Compatibility with CMake < 3.5 has been removed from CMake.',
    'Compatibility with CMake < 3.5 has been removed from CMake.',
  ],
  [
    'Import-Module : File C:\\m\\C.psm1 cannot be loaded because\nrunning scripts is disabled on this system.\nAt line:1 char:1\n+ Import-Module C\n    + CategoryInfo          : SecurityError: (:) [], PSSecurityException',
    'cannot be loaded because running scripts is disabled on this system.',
  ],
  [`{"level":"debug","reason":"error","message":"Helm upgrade failed: ${BUSY}"}`, `Helm upgrade failed: ${BUSY}`],
  [`{"level":"info","msg":"reconcile","error":"${BUSY}"}`, BUSY],
  [`Running train.py ends with "AssertionError: ${NO_CUDA}" every time.`, NO_CUDA],
  [`I get AssertionError: ${NO_CUDA}`, NO_CUDA],
  [
    'Error\tNETSDK1045\tThe current .NET SDK is too old.\tApp\tC:\\x.targets\t144',
    'The current .NET SDK is too old.',
  ],
  [
    "name: 'ReplyError'\nmessage: 'MISCONF Redis is configured to save RDB snapshots'",
    'MISCONF Redis is configured to save RDB snapshots',
  ],
  [
    `psycopg2.OperationalError: connection to server at "localhost" (127.0.0.1), port 5432 failed: FATAL:  ${LOGIN}`,
    LOGIN,
  ],
  ['app.bundle.js:43 Uncaught TypeError: foo is not a function', 'foo is not a function'],
  [`error: ${UNMAPPED}`, INGRESS],
  [`Error: unable to build kubernetes objects from release manifest: ${UNMAPPED}`, INGRESS],
  [
    "a.ts(3,7): error TS2345: Argument of type 'a' is wrong.".replaceAll(' ', '\u00a0'),
    "Argument of type 'a' is wrong.",
  ],
  [UTF_16.ok ? UTF_16.text : '', "Cannot find module 'left-pad'"],
]

test('an error is read without the prompts, gutters, records and clients around it', () => {
  assert.deepEqual(
    MESSAGES.map(([text]) => understand({ text }).primary?.message),
    MESSAGES.map(([, message]) => message),
  )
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

test('the limit of lines also holds if they end in carriage returns', () => {
  const { lines } = clean(`first${'\r'.repeat(130_000)}last`)
  assert.ok(lines.length < 130_000)
  assert.deepEqual([lines[0], lines.at(-1)], ['first', 'last'])
})
