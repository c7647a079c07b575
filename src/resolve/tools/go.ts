import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { NEXT_LINE } from './shared.ts'

const STACK_BLOCK =
  /^(?:$|\s|goroutine |runtime stack:|\[signal |created by |\.\.\.|[\w./*()[\]][\w./*)[\]%~-]*\(.*\)$)/
const TEST_LINE = String.raw`^(?:\s+|(?=\S{1,320}:$))(?<file>[^\s:]{1,300}_test\.go):(?<line>\d{1,7}):`
const TEST_BLOCK = /^\s+(?!\S+_test\.go:\d|--- )\S/
const PASSED = { above: 1, below: 1, pattern: /^\s*--- (?:PASS|SKIP)/ }
/** Go's own reports rank above the errors of other programs that its tests print. */
const GO_RANK = WEIGHT.tool + 2

/** Go's compiler, runtime, tests and modules. */
export const go: readonly ToolRules[] = [
  {
    names: 'go',
    versions: { go: /\bgo version go<V>\b|\/go-?<V>\/src\// },
    language: 'go',
    isCompiler: true,
    errors: [
      {
        pattern: /^\s*panic: (?<message>.*?)(?: \[recovered(?:, repanicked)?\])?$/,
        type: 'panic',
        rank: WEIGHT.stack,
        block: STACK_BLOCK,
        example: 'panic: assignment to entry in nil map',
      },
      {
        pattern: /^fatal error: (?<message>.*)$/,
        type: 'fatal error',
        rank: WEIGHT.stack,
        block: STACK_BLOCK,
        only: [{ below: 5, pattern: /^(?:goroutine \d+ |runtime stack:|\[signal )/ }],
        example: 'fatal error: sync: unlock of unlocked mutex\ngoroutine 1 [running]:',
      },
      {
        pattern: /^WARNING: DATA RACE$/,
        type: 'DATA RACE',
        message: 'data race',
        rank: WEIGHT.stack,
        block: /^(?!={10})/,
        example: 'WARNING: DATA RACE',
      },
      // Compiler errors have a column and test failures are indented; a line with neither is just a program's log
      // output.
      {
        pattern:
          /^(?:vet: )?(?<file>(?:[A-Za-z]:)?[^\s:]{1,300}(?:\.go(?=:\d+:\d|:\d+: .* \(\w+\)$)|go\.mod)):(?<line>\d{1,7})(?::\d{1,6})?: (?<message>.+?)(?: \((?:truncated|typecheck)\))?$/,
        rank: GO_RANK,
        unfinished: true,
        example: './main.go:2:23: undefined: total',
      },
      // Testify prints a table below an empty line.
      {
        pattern: new RegExp(`${TEST_LINE}$`),
        rank: GO_RANK,
        block: TEST_BLOCK,
        only: [{ below: 11, pattern: /^\s+Error: +\t(?<message>.*)/ }],
        unfinished: true,
        example:
          '    cart_test.go:32:\n        \tError:      \tReceived unexpected error:\n        \t            \tthe cart is closed',
      },
      // A failed check has the same form as a line of `t.Log`, so its words decide.
      {
        pattern: new RegExp(
          String.raw`${TEST_LINE} (?!warning)(?=.*(?:\b(?:want(?:ed)?|got|expect(?:ed|ing)|should|must|err(?:or)?|fail\w*|mismatch|not)\b| != ))(?<message>.+)`,
          'i',
        ),
        rank: GO_RANK,
        block: TEST_BLOCK,
        unless: PASSED,
        example: '    cart_test.go:31: total = 3, want 4',
      },
      {
        pattern: new RegExp(`${TEST_LINE} (?<message>.+)`),
        rank: WEIGHT.weak - 2,
        block: TEST_BLOCK,
        unless: PASSED,
        example: '    cart_test.go:4: cart is empty',
      },
      // A chain of modules that require each other ends with the reason.
      {
        pattern: /^go: .{1,600} requires$/,
        only: [{ last: true, after: / requires$/, pattern: NEXT_LINE.pattern }],
        example: 'go: example.com/a@v1.0.0 requires\n\texample.com/b@v1.2.0: missing go.sum entry; to add it:',
      },
      {
        pattern:
          /^go: (?<message>(?!command not found|finding|downloading|found|added|upgraded|downgraded|removed|extracting|creating new|to add|copying|warning:|module cache).*)$/,
        unfinished: true,
        example: 'go: updates to go.mod needed; to update it:',
      },
      {
        pattern:
          /^(?<message>(?:no Go files in|pattern \S{1,200}: |build constraints exclude all|no required module provides|cannot find (?:package|module|main)|package \S{1,200}(?: is not in|:| provided)|found packages|missing go\.sum|verifying \S{1,200}: |ambiguous import).*)$/,
        example: 'no Go files in /srv/shop',
      },
      {
        pattern: /^\s+imports \S{1,300}(?: from \S{1,300})?: (?<message>import .*)$/,
        example: '\timports example.org/shop/a: import cycle not allowed',
      },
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
