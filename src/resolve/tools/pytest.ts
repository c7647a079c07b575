import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'

const TYPE = String.raw`(?:\w+\.){0,8}\w*(?:Error|Exception|Exit|Interrupt|Warning|Failure|Failed)|(?:[a-z_]\w*\.){1,8}(?:[A-Z]\w*|[a-z]*error)|socket\.timeout`
const E_LINES = /^E(?: {2,}|$)/
/** pytest leaves out the type before a rewritten `assert`. */
const ASSERTED = { type: 'AssertionError' }
const SUMMARY = String.raw`^(?:(?:FAILED|ERROR) (?=\S)|(?=[^\s:]{1,300}\.py::))(?<file>[^\s:]{1,300}\.py)(?:::\S{1,300})? - `

export const pytest: ToolRules = {
  names: 'pytest',
  family: 'python',
  language: 'python',
  errors: [
    // PHPUnit's progress for one test looks the same: `E   1 / 1 (100%)`.
    { pattern: /^E {2,}(?<message>assert\b.*)/, ...ASSERTED, block: E_LINES, example: 'E   assert [1, 2] == [1, 3]' },
    {
      pattern: /^E {2,}File "(?<file>[^"]{1,300})", line (?<line>\d{1,7})/,
      block: E_LINES,
      only: [{ last: true, pattern: /^E {2,}(?<type>\w+Error): (?<message>.*)/ }],
      example: 'E     File "/srv/shop/pt/test_syn.py", line 1\nE   SyntaxError: invalid syntax',
    },
    // A part of an explanation, whose message was cut off
    {
      pattern: /^E {2,}(?<message>(?:[-+?]|\d+ \|).*)/,
      rank: WEIGHT.aside,
      block: E_LINES,
      example: "E    +    where exists = PosixPath('/srv/shop/cart.py').exists",
    },
    {
      pattern: new RegExp(
        String.raw`^E {2,}(?!\d{1,6} / \d{1,6} \()(?=\S)(?:(?<type>${TYPE})(?:: |:?$))?(?<message>.*)`,
      ),
      block: E_LINES,
      read: [{ below: 1, after: /:$/, pattern: /^E {2,}(?<reason>\S.*)/ }],
      example: 'E   SyntaxError: invalid syntax',
    },
    { pattern: /^\s{0,40}(?<message>import file mismatch):?$/, example: 'import file mismatch:' },
    {
      pattern: /^(?:(?:python\S{0,8} -m )?pytest|__main__\.py): error: (?<message>.{3,300})/,
      example: 'pytest: error: unrecognized arguments: --cov',
    },
    {
      pattern:
        /^ERROR: (?<message>(?:file or directory not found|not found|found no collectors|.{0,200}(?:unexpected line|Unknown config option|requires pytest|Missing required plugins)|while parsing).{0,300})/,
      example: 'ERROR: file or directory not found: nope.py',
    },
    {
      pattern: /^(?<file>\/\S{1,300}\.py):(?<line>\d{1,7}): (?<message>assert .{1,400})/,
      ...ASSERTED,
      example: '/srv/shop/test_cart.py:4: assert 2 == 3',
    },
    {
      pattern:
        /^(?<file>\/\S{1,300}\.py):(?<line>\d{1,7}): (?!\w{0,60}Warning:|in |error: |note: |\w{1,80}$)(?:(?<type>(?:\w+\.){0,6}\w*(?:Error|Exception)|Failed): )?(?<message>.{3,400})/,
      example: '/srv/shop/pt/test_a.py:3: AssertionError: totals differ',
    },
  ],
  weak: [
    {
      pattern: new RegExp(`${SUMMARY}(?<message>assert .{1,400})`),
      ...ASSERTED,
      example: 'FAILED test_a.py::test_eq - assert [1, 2] == [1, 3]',
    },
    {
      pattern: new RegExp(`${SUMMARY}(?:(?<type>${TYPE}): )?(?<message>.{3,400})`),
      example: 'ERROR test_a.py::test_fix - ConnectionError: db is down',
    },
    // A long name of a test leaves no room for its message.
    {
      pattern: /^FAILED (?<message>[^\s:]{1,300}\.py::.{1,400})$/,
      by: 'generic',
      example: 'FAILED tests/test_cart.py::test_total',
    },
  ],
}
