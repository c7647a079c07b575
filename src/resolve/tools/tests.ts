import { SPAN_LINES_MAX } from '../limits.ts'
import type { Draft } from '../occurrence.ts'
import {
  type ContextReader,
  endOf,
  findBelow,
  indent,
  indexBelow,
  nameOf,
  shortType,
  type Tool,
} from '../parse/tool.ts'

/** Lines of one failure that are read. */
const FAILURE_LINES_MAX = 40

const asAssertion = (draft: Draft, message = draft.message): Draft => ({ ...draft, type: 'assertion', message })
const joined = (rows: readonly string[]): string => rows.map((row) => row.trim()).join(' ')

/** Reads a failure of GoogleTest. On Windows, its message begins in the line of its location. */
const readGoogleTest: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^(?!\[ {2}FAILED {2}\]|.*: Failure$|.*\): error: )./, FAILURE_LINES_MAX)
  const rows = [draft.message, ...lines.slice(at + 1, end)].filter(Boolean)
  if (rows.length === 0) return undefined
  const thrown = findBelow(rows, 0, /(?:exception|it throws \S{1,200}) with description "(.+)"/, 2)?.[1]
  return thrown ? { ...draft, message: thrown, end } : asAssertion({ ...draft, end }, joined(rows.slice(0, 4)))
}

/** Reads the lines below Catch2's `file:line: FAILED:`. */
const readCatch2: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /./, FAILURE_LINES_MAX)
  const rows = lines.slice(at + 1, end)
  const reason = rows.findIndex((row) => /^(?:due to (?:unexpected|a fatal)|explicitly with message)/.test(row))
  if (reason >= 0) return { ...draft, message: joined(rows.slice(reason + 1)), end }
  return /^ {2}(?:REQUIRE|CHECK)/.test(rows[0] ?? '') ? asAssertion({ ...draft, end }, rows[0]?.trim()) : undefined
}

/** Reads a failure of Gomega, which prints the actual value, or an error with its fields, below the first line. */
const readGomega: ContextReader = (draft, lines, at) => {
  const value = lines[at + 1] ?? ''
  if (!/^\s+<\S.{0,300}>:/.test(value)) return undefined
  const depth = indent(lines[at] ?? '')
  const end = endOf(lines, at + 1, new RegExp(`^ {${depth}}(?!In \\[|\\S+_test\\.go:\\d|--- ).`), FAILURE_LINES_MAX)
  const rows = lines.slice(at + 1, end)
  const isError = draft.message !== 'Expected' || /^\s+<\S{1,200}[Ee]rror/.test(value)
  const error = rows.find((row) => indent(row) === indent(value) && !/^\s*[<{}]/.test(row))?.trim()
  if (isError && error !== undefined) return { ...draft, message: error, end }
  return asAssertion({ ...draft, end }, `${draft.message} ${joined(rows.slice(0, 3))}`)
}

/** Reads the block of tape. Its values may look like errors, and its stack is that of the assertion unless the code threw. */
const readTape: ContextReader = (draft, lines, at) => {
  // The frames below `Test.run` are those of the test before.
  const end = endOf(lines, at + 2, /^(?! {2}\.{3}$|\s+at Test\.run )(?: |$)/, SPAN_LINES_MAX)
  const stack = indexBelow(lines, at, /^ {4}stack: \|-$/, end - at)
  const isThrown = stack !== undefined && !findBelow(lines, stack, /^\s+at Test\.assert /, end - stack)
  return { ...asAssertion(draft), end, ...(isThrown && { output: { from: stack + 1, to: end } }) }
}

/** Reads `not ok` above a block of YAML. The block may have a clearer error, so it is not a part of this one. */
const readTap: ContextReader = (draft, lines, at) => {
  if (lines[at + 1]?.trim() !== '---') return undefined
  const blockLines = endOf(lines, at + 2, /^(?!\s*\.{3}$)/, FAILURE_LINES_MAX) - at
  const key = findBelow(lines, at, /^\s+(error|tapCaught|severity|operator):/, blockLines)?.[1]
  // `node:test` and Vitest print the error in the block.
  if (key === 'error') return undefined
  if (key === 'operator') return readTape(draft, lines, at)
  const line = { ...draft, end: at + 1 }
  // QUnit names the test here. node-tap names the assertion, or the error that was thrown.
  if (key === 'severity') return asAssertion(line, `test failed: ${draft.message}`)
  return key === 'tapCaught' ? line : asAssertion(line)
}

/** Reads the failed command of Bats. The output of the test follows as comments, and may have the cause. */
const readBats: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^#/, FAILURE_LINES_MAX)
  return { ...asAssertion(draft), start: Math.max(0, at - 1), end, output: { from: at + 1, to: end, indent: '# ' } }
}

const runner = { isCompiler: true } as const
const cpp = { ...runner, family: 'c', language: 'c++' } as const
const PLACE = String.raw`^(?<file>(?:[A-Za-z]:)?[^\s:(]{1,300})[:(](?<line>\d{1,7})\)?`
const GOOGLE_TEST_START = String.raw`(?:Expected equality of |Expected: |Value of: |(?:C\+\+|SEH) exception with )`

/** Test runners whose reports no rule of their language reads. The first failure is the one to fix. */
export const tests: readonly Tool[] = [
  {
    ...cpp,
    names: 'googletest gtest',
    errors: [
      [
        new RegExp(`(?:${PLACE}|^unknown file): (?:Failure|error: (?<message>${GOOGLE_TEST_START}.*))$`),
        readGoogleTest,
      ],
    ],
  },
  { ...cpp, names: 'catch2', errors: [[new RegExp(`${PLACE}: FAILED:$`), readCatch2]] },
  {
    ...cpp,
    names: 'doctest',
    errors: [
      new RegExp(`${PLACE}: (?:FATAL )?ERROR: .{1,600}? THREW exception: "?(?<message>.+?)"?$`),
      [
        new RegExp(`${PLACE}: (?:FATAL )?ERROR: (?<message>(?:CHECK|REQUIRE)\\w{0,30}\\( .*)$`),
        { type: 'assertion' },
      ],
    ],
  },
  {
    ...cpp,
    names: 'boost.test',
    errors: [
      [
        /^unknown location\(0\): fatal error: in "[^"]{1,300}": (?:(?<type>\w{1,40}::[\w:]{1,200}): )?(?<message>.+)$/,
        (draft) => ({ ...draft, type: draft.type && shortType(draft.type) }),
      ],
    ],
  },
  {
    ...cpp,
    names: 'cmocka',
    language: 'c',
    errors: [[/^\[ {2}ERROR {3}\] --- (?<message>.+)$/, (draft, _, at) => ({ ...asAssertion(draft), end: at + 2 })]],
  },
  {
    ...cpp,
    names: 'unity-test',
    language: 'c',
    errors: [[new RegExp(`${PLACE}:\\w{1,300}:FAIL(?:: ?(?<message>.*))?$`), { type: 'assertion' }]],
  },
  {
    ...runner,
    names: 'gomega ginkgo',
    language: 'go',
    errors: [
      [/^\s*(?:\[FAILED\] )?(?<message>Expected|Unexpected error:|Expected success, but got an error:)$/, readGomega],
    ],
  },
  {
    ...runner,
    names: 'tap',
    weak: [[/^\s*not ok \d{1,6}(?: -)? (?!.* # TODO)(?<message>.{1,600}?)(?: # time=\S{1,20})?$/, readTap]],
  },
  {
    ...runner,
    names: 'test-unit',
    family: 'ruby',
    language: 'ruby',
    errors: [/^Error: test[_:].{1,300}?\([\w:]{1,200}\): (?:\w{1,80}::){0,6}(?<type>[A-Z]\w{1,80}): (?<message>.+)$/],
  },
  { ...runner, names: 'bats', weak: [[/^# {3}(?<message>`.{1,600}' failed(?: with status \d{1,3})?)$/, readBats]] },
]

const RUNNERS = new Set(tests.map(nameOf))
/** Returns whether a tool is one of these, whose errors always come from a test. */
export const isTestRunner = (tool: string): boolean => RUNNERS.has(tool)
