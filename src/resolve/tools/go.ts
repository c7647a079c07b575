import { SPAN_LINES_MAX } from '../limits.ts'
import { WEIGHT } from '../occurrence.ts'
import { type ContextReader, continued, endOf, findBelow, indexBelow, type Tool } from '../parse/tool.ts'

/** Reads a Go panic or fatal error with its stack. */
const readGoPanic: ContextReader = (draft, lines, at) => {
  const end = endOf(
    lines,
    at + 1,
    /^(?:$|\s|goroutine |runtime stack:|\[signal |created by |\.\.\.|[\w./*()[\]][\w./*)[\]%~-]*\(.*\)$)/,
    SPAN_LINES_MAX,
  )
  const isDump = findBelow(lines, at + 1, /^(?:goroutine \d+ |runtime stack:|\[signal )/, 5) !== undefined
  const type = (lines[at] ?? '').startsWith('fatal') ? 'fatal error' : 'panic'
  return isDump || type === 'panic' ? { ...draft, type, weight: WEIGHT.stack, end } : undefined
}
/** Returns whether the test that printed a line passed. */
const isFromPassingTest = (lines: readonly string[], at: number): boolean => {
  const above = lines
    .slice(Math.max(0, at - 30), at)
    .findLast((line) => /^\s*--- (?:PASS|FAIL|SKIP)|^=== (?:RUN|NAME|CONT) /.test(line))
  const verdict =
    above?.includes('---') === true
      ? above
      : lines.slice(at, at + 60).find((line) => /^\s*--- (?:PASS|FAIL|SKIP)/.test(line))
  return verdict !== undefined && !verdict.includes('FAIL')
}

/** Words of a failed check. Go prints these and the lines of `t.Log` in the same form. */
const GO_FAILURE =
  /^(?!warning)(?:.*\b(?:want(?:ed)?|got|expect(?:ed|ing)|should|must|err(?:or)?|fail\w*|mismatch|not)\b|.* != )/i
const TESTIFY_ERROR = /^\s+Error: +\t/
/** Go's own reports rank above the errors of other programs that its tests print. */
const GO_WEIGHT = WEIGHT.tool + 2
/** Weight of a line that a failed test probably only logged. */
const GO_LOG_WEIGHT = WEIGHT.weak - 2

/** Reads a line that a Go test printed. Testify leaves it empty, and prints a table below. */
const readGoTestLine: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at + 1, TESTIFY_ERROR, 11)
  const isTable = draft.message === '' && row !== undefined
  if (draft.message === '' && !isTable) return undefined
  const read =
    (isTable && continued({ ...draft, message: (lines[row] ?? '').replace(TESTIFY_ERROR, '') }, lines, row)) || draft
  const end = endOf(lines, at + 1, /^\s+(?!\S+_test\.go:\d|--- )\S/, 12)
  const isLast = /^\s*--- FAIL/.test(lines[end] ?? '')
  const weight = isTable || GO_FAILURE.test(read.message) ? GO_WEIGHT : isLast ? WEIGHT.typed + 1 : GO_LOG_WEIGHT
  return { ...read, end, firstWins: true, weight: isFromPassingTest(lines, at) ? 0 : weight }
}

/** Go's compiler, runtime, tests and modules. */
export const go: readonly Tool[] = [
  {
    names: 'go',
    versions: { go: /\bgo version go<V>\b|\/go-?<V>\/src\// },
    language: 'go',
    isCompiler: true,
    errors: [
      [/^\s*panic: (?<message>.*?)(?: \[recovered(?:, repanicked)?\])?$/, readGoPanic],
      [/^fatal error: (?<message>.*)$/, readGoPanic],
      [
        /^WARNING: DATA RACE$/,
        (draft, lines, at) => ({
          ...draft,
          type: 'DATA RACE',
          message: 'data race',
          weight: WEIGHT.stack,
          end: endOf(lines, at + 1, /^(?!={10})/, 80),
        }),
      ],
      // Compiler errors have a column and test failures are indented; a line with neither is just a program's log
      // output.
      [
        /^(?:vet: )?(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}(?:\.go(?=:\d+:\d|:\d+: .* \(\w+\)$)|go\.mod)):(?<line>\d{1,7})(?::\d{1,6})?: (?<message>.+?)(?: \((?:truncated|typecheck)\))?$/,
        (draft, lines, at) => continued({ ...draft, firstWins: true, weight: GO_WEIGHT }, lines, at),
      ],
      [
        /^(?:\s+|(?=\S{1,320}:$))(?<file>[^\s:]{1,300}_test\.go):(?<line>\d{1,7}):(?: (?<message>.+))?$/,
        readGoTestLine,
      ],
      [
        /^go: (?<message>(?!command not found|finding|downloading|found|added|upgraded|downgraded|removed|extracting|creating new|to add|copying|warning:|module cache).*)$/,
        (draft, lines, at) => {
          // A chain of modules that require each other ends with the reason.
          const last = endOf(lines, at, / requires$/, 20)
          return last > at
            ? { ...draft, message: (lines[last] ?? '').trim(), end: Math.max(draft.end, last + 1) }
            : continued(draft, lines, at)
        },
      ],
      /^(?<message>(?:no Go files in|pattern \S{1,200}: |build constraints exclude all|no required module provides|cannot find (?:package|module|main)|package \S{1,200}(?: is not in|:| provided)|found packages|missing go\.sum|verifying \S{1,200}: |ambiguous import).*)$/,
      /^\s+imports \S{1,300}(?: from \S{1,300})?: (?<message>import .*)$/,
    ],
    // The Go compiler does not quote names.
    wording: [
      [/^(undefined: |declared (?:and|but) not used: )(\S{1,200})$/, "$1'$2'"],
      [/^(\S{1,200}) declared (?:and|but) not used$/, "declared and not used: '$1'"],
      [
        /^cannot use .{1,800} (\S{1,200}) does not implement (\S{1,200}) \((?:.{1,100} has )?(missing|wrong type|pointer receiver).*/,
        "'$1' does not implement '$2' (method: $3)",
      ],
      [
        /^cannot use .{1,200}? \((?:.{0,40}?\btype )?(.{1,200}?)\) as (?:type )?(\S{1,160}?)(?: value)? in .*/,
        "cannot use '$1' as '$2' value",
      ],
      [/^(not enough|too many) (arguments in call to|return values)(?: (\S{1,200}))?.*/, "$1 $2 '$3'"],
      [
        /^(\S{1,200}) undefined \(type (\S{1,200}) has no field or method (\w{1,80}).*/,
        "'$1' undefined (type '$2' has no field or method '$3')",
      ],
      [/^.{1,600}: parsing go\.mod: (?=module declares)/, ''],
      [/^(?:errors parsing go\.mod|\S{1,300} \(in \S{1,300}\)): \S{0,300}go\.mod:\d{1,7}: /, ''],
      [/^(package )(\S{1,200}) is not in (?:GOROOT|std)(?: \([^)]{0,300}\))?/, "$1'$2' is not in std"],
      [/^((?:cannot find module providing package|no required module provides package) )([^\s;:]{1,200})/, "$1'$2'"],
    ],
  },
]
