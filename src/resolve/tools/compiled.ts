import { SPAN_LINES_MAX } from '../limits.ts'
import { OS_ERROR } from '../parse/generic.ts'
import {
  type ContextReader,
  continued,
  endOf,
  findBelow,
  indexBelow,
  NO_COMMAND,
  placeIn,
  type Tool,
} from '../parse/tool.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { EXITED } from '../parse/noise.ts'

const LINT = /#!?\[(?:warn|deny|allow|forbid|expect)\((clippy::[\w:]+)\)\]|-[DWF] (clippy::[\w-]+)/
const LINKER_ERROR = /(undefined (?:symbol: \S+|reference to .*)|cannot find -l\S+|unable to find library \S+)/
const rust = { family: 'rust', language: 'rust', isCompiler: true } as const

/** Reads the location and the lint name from the lines below a diagnostic. */
const readDiagnostic: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^(?!##\[|(?:error|warning)\b)./, 120)
  const below = lines.slice(at + 1, end)
  const place = findBelow(lines, at + 1, /^\s*--> (\S.*?):(\d+):\d+$/, Math.min(5, end - at - 1))
  if (!place && draft.code === undefined && !below.some((line) => /^\s*= (?:note|help): /.test(line)))
    return undefined
  const hit = LINT.exec(
    below.findLast((line) => /^\s*= /.test(line) && LINT.test(line)) ?? below.find((line) => LINT.test(line)) ?? '',
  )
  const lint = (hit?.[1] ?? hit?.[2])?.replaceAll('-', '_')
  const tool = lint === undefined && !draft.code?.startsWith('clippy') ? 'rustc' : 'clippy'
  // The linker's own error is in a note.
  const linkerError = draft.message.startsWith('linking with ') && findBelow(lines, at + 1, LINKER_ERROR, end - at)
  const cause: Draft | undefined = linkerError
    ? { ...draft, tool: 'ld', language: 'c', message: linkerError[1] ?? '', weight: WEIGHT.stack - 1 }
    : undefined
  return {
    ...draft,
    tool,
    code: draft.code ?? lint,
    ...placeIn(place),
    weight: WEIGHT.stack - 1,
    end,
    cause,
  }
}

/** Words after which a colon belongs to a message of rustc, as in "use of moved value: `v`". */
const OWN_COLON = /(?:\bvalue|resolve|patterns|missing|variable|imports?|delimiter)$/

/** Removes the label that `--message-format short` appends to a message, after a colon. */
function withoutLabel(message: string): string {
  for (const { 0: found, index } of message.matchAll(/`[^`]{0,300}`|: /g))
    if (found === ': ' && !OWN_COLON.test(message.slice(Math.max(0, index - 20), index)))
      return message.slice(0, index)
  return message
}

/** Appends the reason why Cargo cannot use any version of a crate, which stands below the list of versions. */
const readVersionConflict: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at, VERSION_CONFLICT, 16)
  return row === undefined ? draft : { ...draft, message: `${draft.message}: ${lines[row]}`, end: row + 1 }
}
const VERSION_CONFLICT = /^(?:(?:the )?package `\S{1,100}` (?:depends on|links to) |all possible versions conflict)/

/** A reason below an error of Cargo, and its line. */
type Reason = Pick<Draft, 'message' | 'start'>

/** Reads a chain of `Caused by:`, whose last reason is the root cause. */
const readCauseChain: ContextReader = (draft, lines, at) => {
  let root: Reason | undefined
  for (let next = at + 1; next < at + 60 && !/^(?:error|warning)\b/.test(lines[next] ?? ''); next++) {
    // The anyhow crate numbers several causes, indented by four spaces. The frames of a backtrace have only three.
    const isNumbered = root !== undefined && /^ {4}[1-9]: /.test(lines[next + 1] ?? '')
    const isReason = isNumbered || /^\s*(?:Caused by:$|thread '.*panicked at (?!'\S))/.test(lines[next] ?? '')
    // Long panic messages begin with an empty line.
    const firstLine = lines.slice(next + 1, next + 4).find((line) => line.trim() !== '')
    const reason = isReason ? (firstLine ?? '').trim().replace(/^\d{1,3}: /, '') : ''
    if (reason === '' || reason.startsWith("process didn't exit successfully")) continue
    // A build script that panics over the exit of another program has printed that program's error above.
    const from = EXITED.test(reason) ? scriptOutputAt(lines, at) : undefined
    if (from !== undefined) {
      const end = endOf(lines, next + 2, /^\s*note: /, 1)
      return { ...draft, wrapper: true, weight: WEIGHT.wrapper, end, output: { from, to: next, indent: '  ' } }
    }
    root = { message: OS_ERROR.test(reason) ? `${(root ?? draft).message}: ${reason}` : reason, start: next + 1 }
  }
  if (draft.message.startsWith('failed to run custom build command')) root ??= lastBuildScriptLine(lines, at)
  if (!root) return CARGO_MESSAGE.test(draft.message) && !lines[at]?.startsWith('Error') ? draft : undefined
  const end = root.start + 1
  const panic = findBelow(lines, at + 1, /^\s*thread '.*panicked at (\S.*?):(\d+):\d+:?$/, end - at - 1)
  const place = panic ? { tool: 'rust', type: 'panic', ...placeIn(panic) } : {}
  return { ...draft, end, cause: { ...draft, ...place, ...root, end } }
}
/** Returns the line where the output of a build script begins: `--- stdout` or `--- stderr`. */
const scriptOutputAt = (lines: readonly string[], at: number): number | undefined =>
  indexBelow(lines, at, /^\s*--- std(?:out|err)$/, 8)
/** Words of a build script, unlike instructions for Cargo, advice, and the closing line of Tauri. */
const SCRIPT_MESSAGE = /^\s*(?!cargo:|--- |note: |Please |(?:Error )?failed to build app)[^=\s]+ [^=\s]/
/** Returns the last message of a build script. */
function lastBuildScriptLine(lines: readonly string[], at: number): Reason | undefined {
  const from = scriptOutputAt(lines, at)
  if (from === undefined) return undefined
  const end = endOf(lines, from, /^(?!(?:warning|error): )/, 400)
  const block = lines.slice(from, end)
  // openssl-sys and pkg-config follow their complaint with pages of advice.
  const complaint = block.findLastIndex(
    (line, row) =>
      /^\s*(?:Could not find|The system library|The pkg-config command)/.test(line) ||
      /^\s*CMake Error at .*:$/.test(block[row - 1] ?? ''),
  )
  const last = complaint >= 0 ? complaint : block.findLastIndex((line) => SCRIPT_MESSAGE.test(line))
  // Before Rust 1.73 the message was on the same line as "panicked at".
  const message = block[last]?.trim().replace(/^thread '.{1,80}' panicked at '/, '')
  return message === undefined ? undefined : { message, start: from + last }
}
/** Messages that are recognizable as cargo's or rustup's even without a `Caused by:` chain. */
const CARGO_MESSAGE =
  /^(?:failed to (?:run custom|parse|select|load|get |download|fetch|verify|read|resolve|open|update)|no matching package|package `|the (?:lock file|package|manifest|option `)|feature |invalid (?:character|type|table|key)|could not (?:find `|execute|parse|load)|no (?:bin|example|test|targets?|override|matching|packages?) |cannot (?:find|specify|install|update)|toolchain '|component '|target '|found a virtual|manifest path|duplicate key|package ID|two packages|rustc \S+ is not supported|checksum for|cyclic package)/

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

/** Rust and Go. */
export const compiled: readonly Tool[] = [
  {
    ...rust,
    names: 'rustc clippy rust cargo',
    standalone: 'rustc',
    versions: { rustc: /\brustc <V>\b/ },
    errors: [
      [
        /^\s*thread '[^'\n]{0,200}' (?:\(\d+\) )?panicked at (?:'(?<message>.*)', )?(?<file>\S.*?):(?<line>\d+):\d+:?$/,
        (draft, lines, at) => {
          const message = draft.message || (lines[at + 1] ?? '').trim()
          const from = draft.message ? at + 1 : at + 2
          // A lock is poisoned by an earlier panic, which is the cause.
          const weight = message.includes('PoisonError') ? WEIGHT.stack - 2 : WEIGHT.stack
          const end = endOf(lines, from, /^(?:\s*(?:left|right): |stack backtrace|\s+\d+: |\s+at |note: )/, 120)
          return { ...draft, tool: 'rust', type: 'panic', message, weight, firstWins: false, end }
        },
      ],
      [
        /^\s*thread '[^'\n]{0,200}' (?:\(\d+\) )?has overflowed its stack$/,
        (draft) => ({
          ...draft,
          tool: 'rust',
          type: 'stack overflow',
          message: 'thread has overflowed its stack',
          end: draft.end + 1,
        }),
      ],
      [
        /^\s*error(?:\[(?<code>[A-Z]?\w+(?:::\w+)*)\])?: (?<message>(?!could not compile|aborting due to|build failed|process didn't|test failed, to|doctest failed|\d+ ).*)$/,
        readDiagnostic,
      ],
      [
        /^\s*(?<file>\S{1,300}\.rs):(?<line>\d{1,7}):\d{1,7}: error(?:\[(?<code>E\d{4})\])?: (?<message>.*)$/,
        (draft) => ({ ...draft, message: withoutLabel(draft.message) }),
      ],
      // An `Err` returned from `main`, printed with `{:?}`.
      [
        /^Error: (?:(?<type>[A-Z]\w*) \{ .*?\bmessage: "(?<message>.*?)" \}|"(?<message>.*)")$/,
        (draft, lines, at) => ({
          ...draft,
          tool: 'rust',
          type: /\bkind: (\w+)/.exec(lines[at] ?? '')?.[1] ?? draft.type,
        }),
      ],
    ],
  },
  {
    ...rust,
    names: 'cargo rustup',
    versions: { cargo: /^cargo <V>\b/ },
    errors: [
      [/^Diff in (?<file>\S{1,300}\.rs)(?::| at line )(?<line>\d{1,7}):$/, 'Diff in $<file>'],
      [/^error: (?<message>failed to select a version for `\S{1,100}`)\.$/, readVersionConflict],
      [
        /^(?:error|Error): (?<message>(?!could not compile|aborting due to|build failed|process didn't|test failed, to|doctest failed|\d+ ).+)$/,
        readCauseChain,
      ],
    ],
    wording: [
      [/^could not execute process `(?<name>[^\s`]{1,300}).* \(never executed\): No such file.*/, NO_COMMAND],
    ],
  },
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
