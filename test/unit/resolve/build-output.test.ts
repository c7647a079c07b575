import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

/* Output of builds, linters and tests, in the forms in which people save it to a file. */

const read = (...lines: readonly string[]) => understand({ text: lines.join('\n') }).primary
const fieldsOf = (...lines: readonly string[]) => {
  const { code, file, message, tool } = read(...lines) ?? {}
  return { tool, code, message, file }
}

test('Next.js passes on the errors of TypeScript and ESLint', () => {
  assert.deepEqual(fieldsOf('./src/oven.ts:3:9', "Type error: Cannot find name 'heat'."), {
    tool: 'tsc',
    code: undefined,
    message: "Cannot find name 'heat'.",
    file: './src/oven.ts',
  })
  const lint = [
    './src/oven.ts',
    "2:7  Warning: 'tray' is defined but never used.  no-unused-vars",
    '5:9  Error: Unexpected var, use let or const instead.  no-var',
    '8:1  Error: Empty block statement.  no-empty',
  ]
  assert.deepEqual(
    fieldsOf(...lint),
    fieldsOf('./src/oven.ts', '  5:9  error  Unexpected var, use let or const instead  no-var'),
  )
})

test("the pattern of names that a project allows is no part of ESLint's message", () => {
  const line = (more: string): string => `  2:7  error  'tray' is defined but never used${more}  no-unused-vars`
  assert.equal(read(line('. Allowed unused vars must match /^_/u'))?.message, read(line(''))?.message)
})

test("the plugin for progressive web apps does not hide Vite's error", () => {
  const heading = '[vite-plugin-pwa:build] [plugin vite-plugin-pwa:build] There was an error during the build:'
  const error = '[vite]: Rollup failed to resolve import "tea" from "/srv/oven.ts".'
  assert.equal(read('error during build:', heading, `  ${error}`)?.message, read(error)?.message)
})

test("each form of Dart's errors has the same message, and a warning does not hide the error below it", () => {
  const message = "Undefined name 'heat'"
  for (const lines of [
    [
      "warning - Unused import: 'dart:io' - lib\\a.dart:1:8 - unused_import",
      `  error - ${message} - lib\\a.dart:3:9 - undefined_identifier`,
    ],
    ['lib/a.dart:3:9:', `Error: ${message}`, 'Error: Failed to compile application for the Web.'],
    ['[SEVERE] json_generator on lib/a.dart:', '', message, '[SEVERE] Failed after 46ms'],
  ])
    assert.deepEqual([read(...lines)?.tool, read(...lines)?.message], ['dart', message])
})

test('a label before an exception is not its type', () => {
  for (const label of ['Error', 'Stack', 'STACK', 'Failure']) {
    const { message, type } =
      read(`${label}: TypeError: heat is not a function`, '    at bake (/srv/oven.js:3:9)') ?? {}
    assert.deepEqual([type, message], ['TypeError', 'heat is not a function'])
  }
})

test("Gradle's reason is read below a general one, and between the lines of its other stream", () => {
  const report = (...lines: readonly string[]) => read('* What went wrong:', ...lines)?.message
  const task = "Execution failed for task ':app:compileJava'."
  assert.equal(
    report(task, '> Java compilation initialization error', '    error: invalid source release: 21'),
    'invalid source release: 21',
  )
  assert.equal(
    read(
      "e: file:///srv/Oven.kt:3:9 Unresolved reference 'heat'.",
      '* What went wrong:',
      '37 actionable tasks: 37 executed',
      task,
    )?.tool,
    'kotlinc',
  )
})

test('the report of a JVM without memory is read by its first line, not by its list of variables', () => {
  const message = 'There is insufficient memory for the Java Runtime Environment to continue.'
  assert.equal(read('#', `# ${message}`, '#', 'Environment Variables:', 'JAVA_HOME=C:\\java')?.message, message)
})

test('the standard output of Vitest has the message of a failed test', () => {
  const lines = [
    '   × oven > heats 3ms',
    '     → expected 180 to be 200 // Object.is equality',
    ' Test Files  1 failed (1)',
  ]
  assert.equal(read(...lines)?.message, 'expected 180 to be 200')
})

/** The block that Windows PowerShell puts below the first line of a program's errors, in a window of 30 columns. */
const powershell = (...place: readonly string[]): readonly string[] => [
  ...place,
  '+ bake > log.txt 2>&1',
  '+ ~~~~~~~~~~~~~~~~~~~',
  '    + CategoryInfo          : ',
  '    NotSpecified: (:String) [ ',
  '   ], RemoteException',
  '    + FullyQualifiedErrorId : ',
  '    NativeCommandError',
  ' ',
]

test("PowerShell's place of an error is removed in other languages too, also if it is wrapped", () => {
  for (const place of [
    ['En C:\\tools\\bake.ps1: 29 ', 'Carácter: 3'],
    ['In C:\\tools\\bake.ps1:29 ', 'Zeichen:3'],
  ])
    assert.equal(read('bake : error: the oven is cold', ...powershell(...place))?.message, 'the oven is cold')
})

test("the rows of Symfony's box are not taken for rows that PowerShell wrapped", () => {
  const box = [
    'In Connection.php line 57:',
    '',
    '  The table of the oven alre  ',
    '  ady exists in a database o  ',
    '  f the shop                  ',
  ]
  assert.equal(
    read('php : ', ...powershell('At line:1 char:1'), ...box)?.message,
    'The table of the oven already exists in a database of the shop',
  )
})

test('in a log of GitHub, a label after the time belongs to the error, and the cleanup has only warnings', () => {
  const { occurrences } = understand({
    text: [
      '##[group]Run npx prisma migrate dev',
      '##[endgroup]',
      'Error: P3006',
      'Error:',
      'ERROR: relation "ovens" already exists',
      '',
      '##[error]Process completed with exit code 1.',
      'Post job cleanup.',
      'FATAL:  role "root" does not exist',
    ]
      .map((line) => `2026-02-16T20:18:59.2117693Z ${line}`)
      .join('\n'),
  })
  assert.equal(occurrences[0]?.message, 'relation "ovens" already exists')
  assert.equal(occurrences.find(({ message }) => message.includes('root'))?.role, 'warning')
})

test("a database's error is read where a program has printed only its message", () => {
  const call = ['Invalid `prisma.oven.count()` invocation in', '/srv/oven.js:3:9', '', '→ 3 await prisma.oven.count(']
  const reason = 'The column `Oven.heat` does not exist in the current database.'
  assert.equal(read('Cannot count: PrismaClientKnownRequestError: ', ...call, reason)?.message, reason)
  const { message, type } = read('Cannot save: (sqlite3.OperationalError) no such table: ovens') ?? {}
  assert.deepEqual([type, message], ['OperationalError', 'no such table: ovens'])
})

test('a rule that ESLint does not know is not the same problem as a violation of it', () => {
  assert.equal(read("  1:1  error  Definition for rule 'no-var' was not found  no-var")?.code, undefined)
})
