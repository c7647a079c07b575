import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

function read(text: string): object {
  const { code, file, line, message, tool, type } = understand({ text }).primary ?? {}
  return { code, file, line, message, tool, type }
}

/** Returns a report in one line, indented, and between the lines of a CI job. */
function layouts(report: unknown): readonly string[] {
  const indented = JSON.stringify(report, null, 2)
  const logged = `> shop@1.0.0 lint\n${indented}\nDone`.replaceAll(/^/gm, '2026-03-02T10:15:00.1234567Z ')
  return [JSON.stringify(report), indented, logged]
}

const UNUSED = '`os` imported but unused'
const UNDEFINED = { ruleId: 'no-undef', severity: 2, message: "'totl' is not defined.", line: 3, column: 8 }
const LOCAL = "'local' is only valid in functions."
const UNCHECKED = 'Error return value of `os.Remove` is not checked'
const STACK = 'RangeError: Invalid time zone specified: Mars/Base\n    at a.test.js:3:22'

/** The default output of a tool, its reports in JSON, and its other formats. */
const TOOLS: Readonly<Record<string, readonly [usual: string, json: readonly unknown[], ...others: string[]]>> = {
  ESLint: [
    "a.js\n  3:8  error  'totl' is not defined  no-undef",
    [[{ filePath: 'a.js', messages: [{ ...UNDEFINED, ruleId: 'no-console', severity: 1, line: 1 }, UNDEFINED] }]],
    "a.js: line 3, col 8, Error - 'totl' is not defined. (no-undef)",
    "a.js:3:8: 'totl' is not defined. [Error/no-undef]",
    `<checkstyle version="4.3"><file name="a.js"><error line="3" column="8" severity="error" message="&apos;totl&apos; is not defined. (no-undef)" source="eslint.rules.no-undef" /></file></checkstyle>`,
  ],
  Ruff: [
    `a.py:3:8: F401 [*] ${UNUSED}`,
    [
      [
        {
          code: 'F401',
          filename: 'a.py',
          fix: { message: 'Remove it' },
          location: { column: 8, row: 3 },
          message: UNUSED,
        },
      ],
      [{ check_name: 'F401', description: `F401: ${UNUSED}`, location: { path: 'a.py', lines: { begin: 3 } } }],
      {
        runs: [
          {
            results: [
              {
                ruleId: 'F401',
                message: { text: UNUSED },
                locations: [
                  {
                    physicalLocation: { artifactLocation: { uri: 'a.py' }, region: { startColumn: 8, startLine: 3 } },
                  },
                ],
              },
            ],
          },
        ],
      },
    ],
    `a.py:3: [F401] ${UNUSED}`,
    `::error title=ruff (F401),file=a.py,line=3,col=8::a.py:3:8: F401 ${UNUSED}%0A  help: Remove it`,
    `##vso[task.logissue type=error;sourcepath=a.py;linenumber=3;columnnumber=8;code=F401;]${UNUSED}`,
  ],
  mypy: [
    'a.py:3: error: Missing return statement  [return]',
    [{ file: 'a.py', line: 3, column: 0, message: 'Missing return statement', hint: null, code: 'return' }],
    'a.py:3:1:4:12: error: Missing return statement  [return]',
  ],
  ShellCheck: [
    `In a.sh line 3:\nlocal a=1\n^---^ SC2168 (error): ${LOCAL}`,
    [{ comments: [{ file: 'a.sh', line: 3, column: 1, level: 'error', code: 2168, message: LOCAL }] }],
  ],
  'golangci-lint': [
    `a.go:3:8: ${UNCHECKED} (errcheck)`,
    [{ Issues: [{ FromLinter: 'errcheck', Text: UNCHECKED, Pos: { Filename: 'a.go', Line: 3, Column: 8 } }] }],
  ],
  Biome: [
    'a.js:3:1 lint/suspicious/noDebugger  FIXABLE  ━━━━━━━━\n\n  × This is an unexpected use of the debugger statement.',
    [],
    '::error title=lint/suspicious/noDebugger,file=a.js,line=3,col=1::This is an unexpected use of the debugger statement.',
  ],
  Vitest: [
    ` FAIL  a.test.js > adds\n${STACK}`,
    [
      {
        testResults: [
          {
            name: 'a.test.js',
            message: '',
            assertionResults: [
              { fullName: 'rejects an invalid cart', failureMessages: [] },
              { fullName: 'adds', failureMessages: [STACK] },
            ],
          },
        ],
      },
    ],
  ],
}

for (const [tool, [usual, json, ...others]] of Object.entries(TOOLS))
  test(`reads the reports of ${tool} like its default output`, () => {
    assert.ok(understand({ text: usual }).primary?.tool)
    for (const text of [...json.flatMap(layouts), ...others]) assert.deepEqual(read(text), read(usual), text)
  })

test('a log record or a search result with a place is no finding', () => {
  const place = { file: 'cart.py', line: 3, column: 8 }
  const record = { time: '2026-03-02T10:15:00Z', level: 'error', message: 'saving failed', error: 'disk is full' }
  assert.deepEqual(read(JSON.stringify({ ...record, ...place })), read(JSON.stringify(record)))
  assert.equal(
    understand({ text: JSON.stringify([{ text: 'total = sum(prices)', ...place }]) }).primary?.tool ?? '',
    '',
  )
})

test('finds the error among 20,000 warnings of a report', () => {
  const warnings = Array.from({ length: 20_000 }, () => ({ ...UNDEFINED, ruleId: 'no-console', severity: 1 }))
  const report = [
    { filePath: 'old.js', messages: warnings },
    { filePath: 'a.js', messages: [UNDEFINED] },
  ]
  assert.deepEqual(read(JSON.stringify(report)), read(TOOLS['ESLint']?.[0] ?? ''))
})
