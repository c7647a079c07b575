import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { ONE_LINE } from './shared.ts'

/* Reads the summary of failed tests in Maven's output. After `tail`, it is all that is left of their errors. */

/** The start of a row: Maven's label, an indent, or a heading that old versions print on the same line. */
const START = String.raw`^(?:\[ERROR\] {1,4}| {2}|Failed tests: {3})(?:Run \d{1,3}: )?`
/** A class, perhaps with a nested one. */
const SUITE = String.raw`(?<suite>[A-Z]\w{0,200})(?:\$[\w$]{1,200})?`
/** The calls up to the failed line: `:28->check:40`. */
const CALLS = String.raw`(?::\d{1,7}->[\w$.>]{1,200}){0,12}:(?<line>\d{1,7})`
/** `CartTest.total(int)[1]` and its calls. An inherited test is `CartTest>BaseTest.total`. */
const TEST = String.raw`(?:[\w$]{1,200}>)?${SUITE}\.(?<name>\w{1,200})(?:[^\w:»][^:»]{0,200}?)??(?:${CALLS}(?: |$)| (?=»))`
/** The same before Surefire 2.13: `total(shop.CartTest)`. */
const OLD_TEST = String.raw`(?<name>\w{1,200})(?:[^\w()][^()]{0,200})?\((?:\w{1,80}\.){0,20}${SUITE}\)(?:$|: ?)`
/** A row of the summary, up to its message. */
export const SUREFIRE_ROW = new RegExp(`${START}(?:${TEST}|${OLD_TEST})`)

export const surefire: ToolRules = {
  names: 'surefire failsafe',
  family: 'java',
  language: 'java',
  errors: [
    // Surefire removes "Error" or "Exception" from the name of a type.
    {
      pattern: new RegExp(
        String.raw`${SUREFIRE_ROW.source}» (?<type>NoClassDefFound|NoSuch(?:Method|Field)|AbstractMethod|UnsupportedClassVersion|ExceptionInInitializer|UnsatisfiedLink|OutOfMemory|StackOverflow)\b ?(?<message>.*)`,
      ),
      tool: 'java',
      type: '$<type>Error',
      rank: WEIGHT.typed - 4,
      block: ONE_LINE,
      example: '  CartTest>BaseTest.adds:8->fill:30 » NoClassDefFound shop/Tax',
    },
    {
      pattern: new RegExp(String.raw`${SUREFIRE_ROW.source}» (?<type>\w{1,80}) ?(?<message>.*)`),
      tool: 'java',
      type: '$<type>Exception',
      rank: WEIGHT.typed - 4,
      block: ONE_LINE,
      example: '[ERROR]   Run 1: CartTest.adds » Timeout No answer',
    },
    {
      pattern: new RegExp(`(?=Failed tests: )${SUREFIRE_ROW.source}(?<message>.+)`),
      tool: 'java',
      rank: WEIGHT.typed - 4,
      block: ONE_LINE,
      example: 'Failed tests:   adds(shop.CartTest): the ledger is not open',
    },
    {
      pattern: new RegExp(`${SUREFIRE_ROW.source}(?<message>.+)`),
      tool: 'java',
      rank: WEIGHT.typed - 4,
      block: ONE_LINE,
      only: [{ above: 100, pattern: /^(?:\[ERROR\] )?(?:Failures|Failed tests|Errors|Tests in error):/ }],
      example: '[ERROR] Errors:\n[ERROR]   CartTest.adds:8 IllegalState Cart is locked',
    },
    // The name of a test that ran several times, above a row for each run.
    {
      pattern: /^\[ERROR\] [\w$.]{1,300}/,
      rank: 0,
      only: [{ below: 1, pattern: /^\[\w{4,7}\] +Run 1: / }],
      example: '[ERROR] shop.CartTest.adds\n[ERROR]   Run 1: CartTest.adds » Timeout No answer',
    },
  ],
  wrappers: [{ pattern: /^(?<message>Failed tests|Tests in error):$/, example: 'Tests in error:' }],
}
