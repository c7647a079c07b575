import type { ToolRules } from '../parse/tool.ts'
import { NEXT_LINE } from './shared.ts'

/** Julia, Lua, GDScript, Clojure, and R's testthat. */
export const interpreters: readonly ToolRules[] = [
  {
    names: 'julia',
    language: 'julia',
    errors: [
      // After a time, `ERROR:` is removed as the level of a log.
      {
        pattern:
          /^(?:ERROR: |(?=LoadError: ))(?:(?:Load|Init)Error: )*(?:(?<type>[A-Z]\w{3,80}):(?: |$))?(?<message>.*)$/,
        only: [{ below: 12, pattern: /^Stacktrace:/ }],
        read: [{ below: 6, pattern: /── (?<message>\S.*)/ }],
        example: 'ERROR: LoadError: ParseError:\n└ ── Expected `end`\nStacktrace:',
      },
      {
        pattern: /Test Failed at (?<file>\S{1,300}\.jl):(?<line>\d{1,7})$/,
        type: 'assertion',
        only: [NEXT_LINE],
        example: 'sum: Test Failed at /srv/shop/cart.jl:4\n  Expression: 1 + 1 == 3',
      },
    ],
  },
  {
    names: 'lua luajit nvim',
    language: 'lua',
    errors: [
      // A line of a stack begins with "in", and a diagnostic of a linter has a column.
      {
        pattern:
          /^(?:\S.{0,200}?[: ] ?)?(?<file>[^\s:]{1,300}\.lua):(?<line>\d{1,7}): (?!in |warning)(?<message>.+?):?$/,
        example: "lua: cart.lua:2: attempt to index a nil value (global 'config')",
      },
    ],
    wording: [[/ \(to close '\w{1,20}' at line \d+\)/, '']],
  },
  {
    names: 'testthat',
    language: 'r',
    isCompiler: true,
    errors: [
      {
        pattern: /^── Failure \('?(?<file>[^\s:]{1,300}):(?<line>\d{1,7}):\d{1,6}'?\): /,
        type: 'assertion',
        only: [NEXT_LINE],
        example:
          "── Failure ('test-cart.R:4:1'): sums ───────────────────────────────────────────\nExpected FALSE to be TRUE.",
      },
    ],
  },
  {
    names: 'godot',
    isCompiler: true,
    errors: [
      {
        pattern: /^SCRIPT ERROR: (?:(?<type>Parse|Compile) Error: )?(?<message>.+)$/,
        example: 'SCRIPT ERROR: Parse Error: Identifier "cart" not declared in the current scope.',
      },
      // The debugger of the editor names the time, and the place or the function.
      {
        pattern:
          /^E \d{1,2}:\d\d:\d\d[:.]\d{3,4} {1,4}(?:(?<file>\S{1,200}):(?<line>\d{1,7}) @ )?\S{1,200}: (?<message>.+)$/,
        example: 'E 0:00:01:234   cart.gd:12 @ _ready(): Node not found: "Total"',
      },
    ],
  },
  {
    names: 'clojure clj lein',
    family: 'java',
    language: 'clojure',
    errors: [
      {
        pattern:
          /^(?:Execution|Syntax|Unexpected) error (?:\((?<type>\w{1,80})\) )?(?:\S{1,200} ){1,5}\((?<file>[^\s:]{1,300}):(?<line>\d{1,7})(?::\d{1,6})?\)\.$/,
        only: [NEXT_LINE],
        example:
          "Execution error (ClassCastException) at user/f (cart.clj:2).\nclass java.lang.String cannot be cast to class java.lang.Number (java.lang.String and java.lang.Number are in module java.base of loader 'bootstrap')",
      },
    ],
  },
]
