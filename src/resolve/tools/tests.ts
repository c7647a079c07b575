import type { ToolRules } from '../parse/tool.ts'
import { NEXT_LINE, ONE_LINE } from './shared.ts'

const runner = { isCompiler: true } as const
const cpp = { ...runner, family: 'c', language: 'c++' } as const
const PLACE = String.raw`^(?<file>(?:[A-Za-z]:)?[^\s:(]{1,300})[:(](?<line>\d{1,7})\)?`
const GOOGLE_TEST_START = String.raw`(?:Expected equality of |Expected: |Value of: |(?:C\+\+|SEH) exception with )`
const GOOGLE_TEST_BLOCK = /^(?!\[ {2}FAILED {2}\]|.*: Failure$|.*\): error: )./
const GOMEGA_BLOCK = /^\s+(?!In \[|\S+_test\.go:\d|--- )\S/

/** Test runners whose reports no rule of their language reads. The first failure is the one to fix. */
export const tests: readonly ToolRules[] = [
  {
    ...cpp,
    names: 'googletest gtest',
    errors: [
      {
        pattern: new RegExp(`(?:${PLACE}|^unknown file): (?:Failure|error: (?<message>${GOOGLE_TEST_START}.*))$`),
        block: GOOGLE_TEST_BLOCK,
        only: [{ pattern: /(?:exception|it throws \S{1,200}) with description "(?<message>.+)"/ }],
        example:
          'unknown file: Failure\nC++ exception with description "Environment variable PAYMENT_API_KEY is not set" thrown in the test body.',
      },
      {
        pattern: new RegExp(`(?:${PLACE}|^unknown file): (?:Failure|error: (?<message>${GOOGLE_TEST_START}.*))$`),
        type: 'assertion',
        join: GOOGLE_TEST_BLOCK,
        example: 'cart_test.cc:3: Failure\nExpected equality of these values:\n  total\n    Which is: 3\n  4',
      },
    ],
  },
  {
    ...cpp,
    names: 'catch2',
    errors: [
      {
        pattern: new RegExp(`${PLACE}: FAILED:$`),
        block: /./,
        only: [{ after: /^(?:due to (?:unexpected|a fatal)|explicitly with message)/, pattern: NEXT_LINE.pattern }],
        example:
          'test_cart.cpp:3: FAILED:\ndue to unexpected exception with message:\n  Environment variable PAYMENT_API_KEY is not set',
      },
      {
        pattern: new RegExp(`${PLACE}: FAILED:$`),
        type: 'assertion',
        block: /./,
        only: [{ below: 1, pattern: /^ {2}(?<message>(?:REQUIRE|CHECK).*)/ }],
        example: 'test_cart.cpp:3: FAILED:\n  REQUIRE( total == 4 )',
      },
    ],
  },
  {
    ...cpp,
    names: 'doctest',
    errors: [
      {
        pattern: new RegExp(`${PLACE}: (?:FATAL )?ERROR: .{1,600}? THREW exception: "?(?<message>.+?)"?$`),
        example: 'test_cart.cpp:3: ERROR: test case THREW exception: Environment variable PAYMENT_API_KEY is not set',
      },
      {
        pattern: new RegExp(`${PLACE}: (?:FATAL )?ERROR: (?<message>(?:CHECK|REQUIRE)\\w{0,30}\\( .*)$`),
        type: 'assertion',
        example: 'test_cart.cpp:3: FATAL ERROR: REQUIRE_THROWS( total++ ) did NOT throw at all!',
      },
    ],
  },
  {
    ...cpp,
    names: 'boost.test',
    errors: [
      {
        pattern:
          /^unknown location\(0\): fatal error: in "[^"]{1,300}": (?:(?<type>\w{1,40}::[\w:]{1,200}): )?(?<message>.+)$/,
        example:
          'unknown location(0): fatal error: in "sums": std::runtime_error: Environment variable PAYMENT_API_KEY is not set',
      },
    ],
  },
  {
    ...cpp,
    names: 'cmocka',
    language: 'c',
    errors: [
      {
        pattern: /^\[ {2}ERROR {3}\] --- (?<message>.+)$/,
        type: 'assertion',
        example: '[  ERROR   ] --- 0x3 != 0x4',
      },
    ],
  },
  {
    ...cpp,
    names: 'unity-test',
    language: 'c',
    errors: [
      {
        pattern: new RegExp(`${PLACE}:\\w{1,300}:FAIL(?:: ?(?<message>.*))?$`),
        type: 'assertion',
        example: 'test/cart.c:12:test_adds:FAIL: Expected 4 Was 3',
      },
    ],
  },
  {
    ...runner,
    names: 'gomega ginkgo',
    language: 'go',
    errors: [
      {
        pattern: /^\s*(?:\[FAILED\] )?(?:Unexpected error|Expected success, but got an error):$/,
        block: GOMEGA_BLOCK,
        only: [{ after: /^\s+<\S.{0,300}>:/, pattern: /^\s+(?!\w: )(?<message>[^\s<{}].*)/ }],
        example:
          '        Unexpected error:\n            <*errors.errorString | 0xc0001>:\n            Environment variable PAYMENT_API_KEY is not set',
      },
      {
        pattern: /^\s*(?:\[FAILED\] )?(?<message>Expected)$/,
        type: 'assertion',
        only: [{ below: 1, pattern: /^\s+<\S.{0,300}>:/ }],
        join: /^\s*(?:<\S|(?:not )?to \w).*/,
        example: '  Expected\n      <[]int | len:0, cap:0>: []\n  to have length 4',
      },
    ],
  },
  {
    ...runner,
    names: 'tap',
    weak: [
      // `node:test` and Vitest print the error in the block below.
      {
        pattern: /^\s*not ok \d{1,6}(?: -)? (?!.* # TODO)(?<message>.{1,600}?)(?: # time=\S{1,20})?$/,
        type: 'assertion',
        block: ONE_LINE,
        only: [{ below: 1, pattern: /^\s*---$/ }],
        unless: { below: 12, pattern: /^\s+error:/ },
        example: '    not ok 1 - should be equal\n      ---',
      },
    ],
  },
  {
    ...runner,
    names: 'test-unit',
    family: 'ruby',
    language: 'ruby',
    errors: [
      {
        pattern:
          /^Error: test[_:].{1,300}?\([\w:]{1,200}\): (?:\w{1,80}::){0,6}(?<type>[A-Z]\w{1,80}): (?<message>.+)$/,
        example: 'Error: test_sums(CartTest): KeyError: Environment variable PAYMENT_API_KEY is not set',
      },
    ],
  },
  {
    ...runner,
    names: 'bats',
    weak: [
      {
        pattern: /^# {3}(?<message>`.{1,600}' failed(?: with status \d{1,3})?)$/,
        type: 'assertion',
        example: '#   `[ "$total" -eq 4 ]\' failed',
      },
    ],
  },
]
