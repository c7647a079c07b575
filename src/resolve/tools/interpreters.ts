import { SPAN_LINES_MAX } from '../limits.ts'
import { type ContextReader, endOf, findBelow, messageBelow, type Tool } from '../parse/tool.ts'

/** Reads a Julia exception, if its stack follows. */
const readJuliaException: ContextReader = (draft, lines, at) => {
  const stack = endOf(lines, at + 1, /^(?!Stacktrace:|ERROR: )/, 30)
  if (!lines[stack]?.startsWith('Stacktrace:')) return undefined
  // A syntax error quotes the source first.
  const message = draft.message || (findBelow(lines, at + 1, /── (\S.*)/, stack - at)?.[1] ?? '')
  return { ...draft, message, end: endOf(lines, stack + 1, /^\s+(?:\[\d+\]|@) /, SPAN_LINES_MAX) }
}

/** Julia, Lua, GDScript, Clojure, and R's testthat. */
export const interpreters: readonly Tool[] = [
  {
    names: 'julia',
    language: 'julia',
    errors: [
      // After a time, `ERROR:` is removed as the level of a log.
      [
        /^(?:ERROR: |(?=LoadError: ))(?:(?:Load|Init)Error: )*(?:(?<type>[A-Z]\w{3,80}):(?: |$))?(?<message>.*)$/,
        readJuliaException,
      ],
      [
        /Test Failed at (?<file>\S{1,300}\.jl):(?<line>\d{1,7})$/,
        (draft, lines, at) => ({ ...draft, type: 'assertion', message: (lines[at + 1] ?? '').trim() }),
      ],
    ],
  },
  {
    names: 'lua luajit nvim',
    language: 'lua',
    errors: [
      // A line of a stack begins with "in", and a diagnostic of a linter has a column.
      /^(?:\S.{0,200}?[: ] ?)?(?<file>[^\s:]{1,300}\.lua):(?<line>\d{1,7}): (?!in |warning)(?<message>.+?):?$/,
    ],
    wording: [[/ \(to close '\w{1,20}' at line \d+\)/, '']],
  },
  {
    names: 'testthat',
    language: 'r',
    isCompiler: true,
    errors: [
      [
        /^── Failure \('?(?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6}'?\): /,
        (draft, lines, at) => messageBelow({ ...draft, type: 'assertion' }, lines, at),
      ],
    ],
  },
  {
    names: 'godot',
    isCompiler: true,
    errors: [
      /^SCRIPT ERROR: (?:(?<type>Parse|Compile) Error: )?(?<message>.+)$/,
      // The debugger of the editor names the time, and the place or the function.
      /^E \d{1,2}:\d\d:\d\d[:.]\d{3,4} {1,4}(?:(?<file>\S{1,200}):(?<line>\d{1,7}) @ )?\S{1,200}: (?<message>.+)$/,
    ],
  },
  {
    names: 'clojure clj lein',
    family: 'java',
    language: 'clojure',
    errors: [
      [
        /^(?:Execution|Syntax|Unexpected) error (?:\((?<type>\w{1,80})\) )?(?:\S{1,200} ){1,5}\((?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,6})?\)\.$/,
        messageBelow,
      ],
    ],
  },
]
