import { WEIGHT } from '../occurrence.ts'
import type { Near, Row } from '../parse/tool.ts'
import { KEYWORD, OS_ERROR } from './shared.ts'

/* The forms in which any program may print an error. They are tried in this order, if no tool has a row for a line. */

/** A label such as `error:` or `tool: FATAL`. */
const LABEL = String.raw`^\s*(?:[-⨯] |mise |\[[A-Z]\w{1,19}\] (?=[Ee]rror: ))?(?:[\w./@-]{1,80}: ){0,2}\[?(?!(?:[Ff]atal )?[Ee]rror [a-z])(?:fatal error|Fatal Error|fatal|error|FATAL|ERROR|Error|Fatal|ERR!|SEVERE|CRITICAL|FAILED|failure|E|ERR)\b\]?(?! (?:[Tt]ype|[Cc]ode|Context|Trace|[Nn]umber|[Cc]lass|[Ii]d)\s*:| = )(?: [Mm]essage)?(?:\s?[:!]| -|(?=\s))\s*`
/** The last of the causes that Rust programs list below a message. */
const LAST_CAUSE: Near = { last: true, pattern: /^\s+Caused by: (?<reason>\S.*)/ }

/** Printed objects, lines with the type of an exception, and warnings. */
export const TYPED_FORMS: readonly Row[] = [
  // A property of an object that Node.js printed
  {
    pattern: /^\s*["']?(?:message|sqlMessage|reason|detail)["']?: ["'](?<message>.{1,400})["'],?$/,
    rank: WEIGHT.keyword - 2,
    read: [
      { above: 4, below: 4, pattern: /^\s*name: '(?<type>\w{1,80})'/ },
      { above: 4, below: 4, pattern: /^\s*code: '(?<code>\w{1,80})'/ },
    ],
    only: [{ above: 1, below: 1, pattern: /^\s*\w{1,40}: ['\d]|\{$/ }],
    example: '        {\n          message: \'"sidebar_position" must be a number\',',
  },
  {
    pattern: /^\{ (?:code: '(?<code>\w{1,80})', )?.{0,200}?\b(?:message|sqlMessage): '(?<message>[^']{4,400})'/,
    rank: WEIGHT.keyword - 2,
    example: "{ code: 'E_BAD', message: 'bad thing' }",
  },
  // Its other properties
  {
    pattern:
      /^(?!(?:Error|error|ERROR|FATAL|fatal): '.*[^,]$)\s*(?![A-Z]\w{0,40}(?:Error|Exception): )\w{1,40}: (?:'.*'|"[\w-]{0,40}"(?=,)|true|false|null|undefined|-?\d+),?$/,
    rank: 0,
    example: "  code: 'ERR_MODULE_NOT_FOUND'",
  },
  // The totals of a test run
  {
    pattern:
      /^(?=.{0,200}\b(?:Tests(?: run| [Pp]assed)?|Total|Passed|Skipped): {1,8}\d)(?<message>.{0,200}\b(?:Failed|Failures|Errors): {1,8}[1-9].*)/,
    rank: WEIGHT.wrapper,
    isWrapper: true,
    example: 'Tests: 1, Assertions: 0, Errors: 1.',
  },
  {
    pattern:
      /^(?=.{0,200}\b(?:Tests(?: run| [Pp]assed)?|Total|Passed|Skipped): {1,8}\d).{0,200}\b(?:Failed|Failures|Errors): {1,8}0/,
    rank: 0,
    example: '[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 0.004 s -- in shop.RetryTest',
  },
  // This reason weighs less than the line above, which names the file.
  {
    pattern: new RegExp(String.raw`^\s+Caused by: (?<message>${OS_ERROR})`),
    rank: WEIGHT.keyword - 7,
    example: '\tCaused by: No such file or directory (os error 2)',
  },
  // An error in backticks within a sentence
  {
    pattern: new RegExp(
      String.raw`^.{0,200}?[a-z,:] \x60(?=[^\x60]{0,600}?${KEYWORD.source})(?<message>[^\x60]{24,600})\x60(?=[\s,.?!]|$)`,
      'i',
    ),
    rank: WEIGHT.keyword + 8,
    example: 'Raw query failed. Code: `42501`. Message: `ERROR: permission denied for table carts`',
  },
  // The same in two lines, as in Angular
  {
    pattern: /^\s*\w{1,80}Error: .{1,600}:$/,
    rank: WEIGHT.typed,
    only: [{ below: 1, pattern: /^\s+(?<type>\w{1,80}Error): (?<message>\S.*)/ }],
    example: 'NullInjectorError: R3InjectorError(App):\n  NullInjectorError: No provider for HttpClient!',
  },
  // An exception that repeats another one
  {
    pattern:
      /^\s*(?:ERROR: )?[\w$.]{0,200}(?:Error|Exception): (?<type>[\w$.\\]{2,200}(?:Error|Exception)): (?<message>\S.{3,})$/,
    rank: WEIGHT.typed,
    example: '    driverAdapterError: DriverAdapterError: TableDoesNotExist',
  },
  {
    pattern:
      /^\s*(?:\S{1,200}:\d{1,7} )?(?:Uncaught (?:\(in promise\) )?|Unhandled |error: |ERROR: )?(?<type>(?:[\w$]+(?:\.|::))*[A-Z][\w$]*(?:Error|Exception|Failure|Fault)|Error(?= \[\w+\]: )|(?:\w+\.){1,6}(?:errors?|exc|exceptions?)\.[A-Z]\w*|(?:[A-Z]\w*::){1,6}[A-Z]\w*)(?: \[(?:(?<code>[A-Z][A-Z\d_]+)|\w+)\]| \((?:0x)?[\dA-F]{1,8}\))?(?:: | - (?=\S{3}))(?<message>.*)$/,
    rank: WEIGHT.typed,
    read: [{ below: 1, after: /:$/, pattern: /^(?=\s+\S|\S+ \S+ \S)\s*(?<reason>.*)/ }],
    example: 'SyntaxError: Unexpected number',
  },
  {
    pattern:
      /^.{1,200}?[\s:\])(](?<type>(?:[\w$]{1,80}[.\\]){0,8}[A-Z][\w$]{0,80}(?:Error|Exception|Violation)|(?<=: )(?:[A-Z]\w{0,80}::){1,6}[A-Z][a-z]\w{0,80}) {0,2}: (?<message>\S.{3,})$/,
    rank: WEIGHT.typed - 2,
    example: 'E   SyntaxError: invalid syntax',
  },
  // SQLAlchemy names the driver's error in parentheses.
  {
    pattern:
      /^.{1,200}?: \((?:psycopg2?|sqlite3|pymysql|MySQLdb)(?:\.\w{1,20})?\.(?<type>[A-Z]\w{1,80})\) (?<message>\S.{3,})$/,
    rank: WEIGHT.typed - 2,
    example: 'Cannot save: (sqlite3.OperationalError) no such table: ovens',
  },
  // A label or a type in a line of its own
  {
    pattern:
      /^\s*(?:\S{1,300}\.xml(?::[\d:-]{1,30})? )?(?:fatal error|error|fatal)[:!]?$|^(?:fail|crit): (?!Microsoft\.)[\w.]{1,200}\[\d{1,9}\]$/i,
    rank: WEIGHT.labelled - 6,
    only: [{ below: 1, pattern: /^(?!.*(?:error|: conflicting requests$))\s*(?<message>\S.{8,})/i }],
    example: 'Error:\nThe underlying table for model `Order` does not exist.',
  },
  {
    pattern:
      /^(?!Prisma)(?:\s{0,8}Caused by: )?(?<type>(?:\w{1,80}(?:\.|::)){0,8}[A-Z]\w{1,80}(?:Error|Exception)):$/,
    rank: WEIGHT.typed,
    only: [{ below: 2, pattern: /^(?=.*\w)(?<message>.+)/ }],
    join: /^\s*[a-z]+ [a-z].*/,
    example: 'LoadError:\n  cannot load such file -- acme/cart',
  },
  // R names the call first.
  {
    pattern:
      /^(?:Error in .{1,300}[ `]|Error: package or namespace load failed for (?!\S{1,80} in dyn\.load).{1,300}?[)’']|Caused by error(?: in `.{1,300}`)?):(?: {1,2}(?<message>\S.*)|\s*)$/,
    rank: WEIGHT.labelled + 2,
    read: [{ below: 1, after: /:$/, pattern: /^\s*(?:! )?(?<message>\S.*)/ }],
    unless: { pattern: /^Error: package .*:$/ },
    example: 'Error in `mutate()`:\n! Problem while computing `x`.',
  },
  // electron-builder and CocoaPods
  {
    pattern: /^\s*(?:⨯|\[!\])\s+(?<message>\S.{8,})$/,
    rank: WEIGHT.typed - 4,
    only: [{ pattern: KEYWORD }],
    example: "  ⨯ unknown long flag '--build-resource-dir'",
  },
  // An annotation for GitHub Actions after a log prefix
  {
    pattern: /^.{1,60}? ::error(?: .{1,400}?)?::(?<message>\S.{8,})$/,
    rank: WEIGHT.labelled,
    example: '▸ ::error file=/srv/shop/Shop.xcodeproj::Signing for "Shop" requires a development team.',
  },
  // Advice below a warning
  {
    pattern: /\b[Ww]arning: (?:Please|See|Make sure|Check|Try) /,
    rank: 0,
    example: 'perl: warning: Please check that your locale settings:',
  },
  {
    pattern:
      /^\s*(?:mise |[^\s:]{1,300}:\d{1,7} (?=Warning: ))?(?:[\w./@-]{1,80}: |[^\s:]{1,300}:\d{1,7}: ){0,2}\[?(?:warning|warn|WARNING|WARN|Warning|deprecated|DeprecationWarning)\b\]?[:!]?\s*(?<message>.*)$/,
    rank: WEIGHT.warning - 6,
    example: 'Warning: This option is insecure.',
  },
]

/** Lines with a label, a key or a symbol. */
export const LABELLED_FORMS: readonly Row[] = [
  // The field of a structured log line. A short value is a state, such as "none".
  {
    pattern: /(?:^(?=err)|[\s,{.])(?:"(?:error|err)"(?:: ?|=)|(?:error|err)=)"(?<message>(?:[^"\\]|\\.){8,2000})/,
    escaped: true,
    rank: WEIGHT.labelled,
    example: '  this.error="fill in the form"',
  },
  // A label within a labelled line
  {
    pattern: new RegExp(
      String.raw`${LABEL}.{1,300}?[:.] (?:ERROR|FATAL|Error|error|fatal): {1,2}(?<message>\S.{2,})$`,
    ),
    rank: WEIGHT.labelled,
    example: '[ERROR] Message    : ERROR: permission denied for schema public',
  },
  // A heading, which the error follows
  {
    pattern: new RegExp(`${LABEL}(?!.*[.!?] )(?<message>.{2,}:)$`),
    rank: WEIGHT.keyword - 6,
    only: [{ below: 1, pattern: /^$/ }],
    example: 'ERROR Build failed with 1 error:\n',
  },
  // A place in the source shows a compiler.
  {
    pattern: new RegExp(String.raw`(?=.{0,600}\.\w{1,8}:\d{1,7}:\d{1,7}\b)${LABEL}(?<message>\S.{2,})$`),
    rank: WEIGHT.labelled,
    firstWins: true,
    example: 'Error: c/templates/service.yaml:16:15',
  },
  // A series of errors names the problem first.
  {
    pattern: new RegExp(String.raw`${LABEL}(?<message>\S.{2,})$`),
    rank: WEIGHT.labelled - 1,
    only: [{ above: 1, pattern: new RegExp(`${LABEL}.*[^:]$`) }],
    example: '[ERROR] SQL State  : 42501\n[ERROR]   Position: 14',
  },
  {
    pattern: new RegExp(String.raw`${LABEL}(?<message>\S.{2,})$`),
    rank: WEIGHT.labelled,
    block: /^\s+Caused by: /,
    read: [
      LAST_CAUSE,
      {
        below: 1,
        after: /\b(?:(?:errors?|issues|problems)\b[\w ()]{0,24}|failed):$/i,
        pattern: /^(?:\s*[-*•] |\s+)(?!at )(?<reason>\S+ \S+ \S.*)/,
      },
    ],
    example: 'ERROR in ./src/theme/main.scss',
  },
  // A label with words before it
  {
    pattern:
      /^\s*(?:(?:[A-Za-z][\w.-]{1,24} ){1,3}[Ee]rror|[^\s:]{1,300}:\d{1,7}: [a-z]{1,24} error |[A-Z]{3,24} ERROR(?=: \S+ \S)): (?<message>\S.*)$/,
    rank: WEIGHT.labelled,
    example: 'exec error: Error: the ledger for April is sealed',
  },
  // An assertion of an unknown test runner
  {
    pattern:
      /^\s*(?:(?:ASSERT(?:ION)?(?: FAILED)?|Assertion Failed): ?|(?<=\s)(?=Expected .{1,600} to (?:be|equal|contain|have) .{1,600}\.$))(?<message>\S.{3,})$/,
    rank: WEIGHT.labelled,
    example: 'ASSERT:expected:<4> but was:<3>',
  },
  // An error that another message quotes
  {
    pattern: /^.{1,300}?(?:[:.]|\)(?= fatal)) (?:ERROR|FATAL|Error|error|fatal): {1,2}(?<message>\S.{2,})$/,
    rank: WEIGHT.labelled,
    example: 'A.scala:1: error: type mismatch;',
  },
  // A struct as Rust prints it
  {
    pattern: /\w ?\{.{0,600}?\bmessage: "(?<message>(?:[^"\\]|\\.){4,2000})/,
    escaped: true,
    rank: WEIGHT.labelled,
    example: 'A { message: "", cause: B { message: "no such oven" } }',
  },
  // A compiler's message without a label
  {
    pattern:
      /^\s*(?:[A-Za-z]:)?[^\s:]{1,300}\.\w{1,8}:\d{1,7}(?::\d{1,7}: (?=[A-Z"])|(?::\d{1,7})? error )(?<message>.{9,})$/,
    rank: WEIGHT.keyword + 6,
    firstWins: true,
    example: 'src/app.py:9:5: E722 Do not use bare `except`',
  },
  {
    pattern:
      /^\s*(?:\[[^\]\n]{1,60}\] ?){0,3}(?:› +)?(?:[✘❌✗⛔]\ufe0f?|\[FAIL(?:ED)?\]|FAIL:?(?= [\w-]+ \w))\s+(?<message>\S.{8,})$/u,
    rank: WEIGHT.vague,
    example: '  ✘  1 a.spec.js:2:1 › a (4ms)',
  },
  // A heading with its reason indented below
  {
    pattern: /^(?<message>[A-Z][\w ]{1,80} failed):$/,
    rank: WEIGHT.keyword,
    only: [{ below: 1, pattern: /^(?:\s*[-*•] |\s+)(?!at )(?<reason>\S+ \S+ \S.*)/ }],
    example: 'Validation failed:\n - File "a.txt" is too large',
  },
  // A file and the reason of the system, as `perror` prints them
  {
    pattern:
      /^\s*(?<message>[\w@-]{0,60}[./]\S{1,200}: (?:No such file or directory|Permission denied|Operation not permitted|Read-only file system))$/,
    rank: WEIGHT.vague,
    example: './codegen.sh: Permission denied',
  },
]
