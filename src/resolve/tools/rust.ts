import { OS_ERROR } from '../parse/generic.ts'
import { type ContextReader, endOf, findBelow, indexBelow, NO_COMMAND, placeIn, type Tool } from '../parse/tool.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { EXITED } from '../parse/noise.ts'

const LINT = /#!?\[(?:warn|deny|allow|forbid|expect)\((clippy::[\w:]+)\)\]|-[DWF] (clippy::[\w-]+)/
const LINKER_ERROR = /(undefined (?:symbol: \S+|reference to .*)|cannot find -l\S+|unable to find library \S+)/
const language = { family: 'rust', language: 'rust', isCompiler: true } as const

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

/** Lines that parallel tests may print between a panic and the result of its test. */
const RESULT_LINES = 200

/** Returns whether a test passed with this panic, which `--nocapture` shows. A test's thread has its name. */
function isExpectedPanic(lines: readonly string[], at: number, end: number): boolean {
  const thread = lines[at]?.split("'")[1]
  return lines.slice(end, end + RESULT_LINES).includes(`test ${thread} - should panic ... ok`)
}

/** Rust, Cargo and rustup. */
export const rust: readonly Tool[] = [
  {
    ...language,
    names: 'rustc clippy rust cargo',
    standalone: 'rustc',
    versions: { rustc: /\brustc <V>\b/ },
    errors: [
      [
        /^\s*thread '[^'\n]{0,200}' (?:\(\d+\) )?panicked at (?:'(?<message>.*)', )?(?<file>\S.*?):(?<line>\d+):\d+:?$/,
        (draft, lines, at) => {
          const message = draft.message || (lines[at + 1] ?? '').trim()
          const from = draft.message ? at + 1 : at + 2
          const end = endOf(lines, from, /^(?:\s*(?:left|right): |stack backtrace|\s+\d+: |\s+at |note: )/, 120)
          // A lock is poisoned by an earlier panic, which is the cause.
          const usual = message.includes('PoisonError') ? WEIGHT.stack - 2 : WEIGHT.stack
          const weight = isExpectedPanic(lines, at, end) ? WEIGHT.minor : usual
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
    ...language,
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
]
