import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { type ContextReader, endOf, findBelow, indexBelow, shortType, type Tool } from '../parse/tool.ts'

const TYPED = /^(?<type>(?:[A-Z]\w*\\)*\w*(?:Error|Exception|NotFound|Invalid|Missing)): ?(?<message>.*)$/
/** A line of PHPUnit's report of one test, which ends before the next test, a cause or the totals. */
const IN_REPORT = /^(?!\d{1,6}\) [\w\\]{1,200}::|Caused by$|--$|(?:FAILURES|ERRORS)!$)/
const PHPUNIT_FRAME = /^\S.{0,300}\.php:\d{1,7}$/
const REPORT_LINES_MAX = 200

/** Reads the message below PHPUnit's heading of a test, and the stack below its diff. */
const readPhpunitFailure: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at + 1, /\S/, 13)
  if (row === undefined) return undefined
  const text = (lines[row] ?? '').trim()
  const { message = text, type } = TYPED.exec(text)?.groups ?? {}
  // A message may begin with a line break.
  const below = message === '' ? findBelow(lines, row + 1, /\S.*/, 2)?.[0] : undefined
  const stack = indexBelow(lines, row, PHPUNIT_FRAME, endOf(lines, row, IN_REPORT, REPORT_LINES_MAX) - row)
  const end = stack === undefined ? row + 1 : endOf(lines, stack, PHPUNIT_FRAME, SPAN_LINES_MAX)
  return { ...draft, firstWins: true, type: type && shortType(type), message: below ?? message, end }
}

/** Reads an uncaught PHP exception with its stack. */
const readPhpException: ContextReader = (draft, lines, at) => ({
  ...draft,
  type: shortType(draft.type ?? ''),
  weight: WEIGHT.stack - 1,
  end: endOf(lines, at + 1, /^(?:Stack trace:|#\d+ |\s+thrown in |Next \S+: |$)/, 200),
})

/** Reads an exception as Laravel's `artisan` prints it: the type, the message and the place, each a paragraph. */
function readArtisanException(draft: Draft, lines: readonly string[], at: number): Draft | undefined {
  const below = lines.slice(at + 1, at + 9).map((line) => line.trim())
  const places = below.map((line) => /^at (\S.{0,300}\.php):(\d{1,7})$/.exec(line))
  const row = places.findIndex(Boolean)
  const [, file, line] = places[row] ?? []
  const message = below.slice(0, row).find(Boolean)
  // The message of a database has a reader of its own.
  if (!file || !message || message.startsWith('SQLSTATE[')) return undefined
  const end = endOf(lines, at + row + 2, /^\s*(?:[➜>] +)?\d{1,7}[▕|]/, SPAN_LINES_MAX)
  return {
    ...draft,
    type: shortType(draft.type ?? ''),
    weight: WEIGHT.stack - 1,
    message,
    file,
    line: Number(line),
    end,
  }
}

const language = { family: 'php', language: 'php' } as const
/** Length of a full row of Symfony's error box at 80 columns, the width without a terminal. */
const BOX_ROW_CHARS = 77
const PHP_LOCATION = String.raw`(?: in (?<file>(?:\/|[A-Za-z]:|phar:)\S{0,300}?|\S{1,200}\.(?:php|phtml|inc))(?: on line |:)(?<line>\d{1,7}))`

/** PHP, its test runners and Composer. */
export const php: readonly Tool[] = [
  {
    ...language,
    names: 'php phpunit',
    versions: { php: /^PHP <V> |Runtime:\s{1,8}PHP <V>|your php version \(<V>\)/ },
    aside: /, called in \S+ on line \d+.*$| \(include_path=.{0,400}\)$/g,
    errors: [
      [
        new RegExp(
          String.raw`^\s*(?:PHP )?(?:Fatal|Recoverable fatal) error: {1,2}Uncaught (?:exception ')?(?<type>[A-Z_][\w\\]*|mysqli_sql_exception)(?:(?:: |(')(?: with message '))(?<message>.*?)\2?)?${PHP_LOCATION}?$`,
        ),
        readPhpException,
      ],
      [
        new RegExp(
          String.raw`^\s*(?:PHP )?(?<type>Fatal error|Parse error|Core error|Compile error): {1,2}(?<message>.*?)${PHP_LOCATION}$`,
        ),
        { weight: WEIGHT.stack - 1 },
      ],
      [/^\d{1,6}\) [\w\\]{1,200}::\w{1,200}/, readPhpunitFailure],
      // With --testdox, the message is in a box below the name of the test.
      [
        /^ ✘ \S/,
        (draft, lines, at) => {
          const end = endOf(lines, at + 1, /^\s*[│├┐┊╵┴]/, SPAN_LINES_MAX)
          const text = findBelow(lines, at + 1, /^\s*[│├] (\S.*)/, end - at - 1)?.[1]
          const { message = text, type } = TYPED.exec(text ?? '')?.groups ?? {}
          return message ? { ...draft, type: type && shortType(type), message, firstWins: true, end } : undefined
        },
      ],
      [/^ {0,4}(?<type>(?:[A-Z]\w{0,80}\\){0,8}(?:[A-Z]\w{0,80})?(?:Exception|Error))$/, readArtisanException],
      // PHP_CodeSniffer's table.
      [/^ {0,6}(?<line>\d{1,6}) \| ERROR +\| (?:\[[x ]\] )?(?<message>\S.*)$/, { tool: 'phpcs', firstWins: true }],
      // Pest and Laravel name the test and the type; the message is the next line. A narrow window cuts the name.
      [
        /^\s*(?:FAILED {2}[\w\\]{3,200}(?: > .{1,300}?|…)|(?:F[A-Z]{0,5} {0,2}[\w\\]{0,200})?…(?= {2}))(?: {2,}(?<type>[A-Z]\w{2,80}))?$/,
        (draft, lines, at) => ({ ...draft, message: (lines[at + 1] ?? '').trim(), firstWins: true, end: at + 2 }),
      ],
    ],
    weak: [new RegExp(String.raw`^\s*(?:PHP )?(?<type>Warning|Notice): {1,2}(?<message>.*?)${PHP_LOCATION}$`)],
    wording: [[/(?<!['"\w$])((?:[\w\\]{1,200}::)?\$\w{1,80})/g, "'$1'"]],
  },
  {
    ...language,
    names: 'composer',
    errors: [
      [
        /^\s*Problem 1$/,
        (draft, lines, at) => {
          // Lines about locked or satisfiable packages are only context; the cause is the first other line.
          const reasons = lines
            .slice(at + 1, endOf(lines, at + 1, /^\s+- .{10,}$/, 40))
            .map((line) => line.replace(/^\s+- /, ''))
          const message =
            reasons.find((one) => !/ is locked to version | -> satisfiable by |^Conclusion: /.test(one)) ?? reasons[0]
          return message === undefined ? undefined : { ...draft, message, end: at + 2 }
        },
      ],
      [
        /^\s*In (?<file>[\w./-]{1,200}\.php) line (?<line>\d{1,7}):$/,
        (draft, lines, at) => {
          const end = endOf(lines, at + 1, /^\s|^$/, 12)
          const rows = lines.slice(at + 1, end).filter((line) => !/^\s*(?:\[[\w\\]+\])?$/.test(line))
          // In a narrow terminal the box wraps in mid-word. Padding restores the trailing spaces that were trimmed.
          const width = Math.max(...rows.map(({ length }) => length))
          const isWrapped = width === BOX_ROW_CHARS || rows.filter(({ length }) => length === width).length > 1
          const message = rows
            .slice(0, isWrapped ? 5 : 3)
            .map((line) => line.slice(2).padEnd(isWrapped ? width - 2 : width))
            .join('')
            .replaceAll(/\s+/g, ' ')
            .trim()
          const isComposer = /^(?:Json|Remote|Curl|Locker|Installer|File|Process|Git|Root|Array)\w+\.php$/.test(
            draft.file ?? '',
          )
          return message === '' ? undefined : { ...draft, tool: isComposer ? 'composer' : 'php', message, end }
        },
      ],
      /^\s*(?:- |\[\w+\] )?(?<message>(?:Composer could not find|Required package .{1,200} is not present in the lock|The requested package|Could not find (?:a matching version of )?package|Root composer\.json requires|The lock file is not up to date|Your Composer dependencies require).*)$/,
    ],
  },
]
