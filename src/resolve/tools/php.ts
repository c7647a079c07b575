import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { NEXT_LINE, NEXT_TEXT, NEXT_TYPED } from './shared.ts'

const language = { family: 'php', language: 'php' } as const
const PHP_LOCATION = String.raw`(?: in (?<file>(?:\/|[A-Za-z]:|phar:)\S{0,300}?|\S{1,200}\.(?:php|phtml|inc))(?: on line |:)(?<line>\d{1,7}))`

/** PHP, its test runners and Composer. */
export const php: readonly ToolRules[] = [
  {
    ...language,
    names: 'php phpunit',
    versions: { php: /^PHP <V> |Runtime:\s{1,8}PHP <V>|your php version \(<V>\)/ },
    aside: /, called in \S+ on line \d+.*$| \(include_path=.{0,400}\)$/g,
    errors: [
      {
        pattern: new RegExp(
          String.raw`^\s*(?:PHP )?(?:Fatal|Recoverable fatal) error: {1,2}Uncaught (?:exception ')?(?<type>[A-Z_][\w\\]*|mysqli_sql_exception)(?:(?:: |(')(?: with message '))(?<message>.*?)\2?)?${PHP_LOCATION}?$`,
        ),
        rank: WEIGHT.stack - 1,
        block: /^(?:Stack trace:|#\d+ |\s+thrown in |Next \S+: |$)/,
        example: 'Fatal error: Uncaught Error: Class "Cart" not found in /srv/shop/php-class/app.php:2',
      },
      {
        pattern: new RegExp(
          String.raw`^\s*(?:PHP )?(?<type>Fatal error|Parse error|Core error|Compile error): {1,2}(?<message>.*?)${PHP_LOCATION}$`,
        ),
        rank: WEIGHT.stack - 1,
        example:
          'Parse error: syntax error, unexpected token "echo", expecting "," or ";" in /srv/shop/php-parse/app.php on line 3',
      },
      {
        pattern: /^\d{1,6}\) [\w\\]{1,200}::\w{1,200}/,
        firstWins: true,
        block: /^(?!\d{1,6}\) [\w\\]{1,200}::|Caused by$|--$|(?:FAILURES|ERRORS)!$)/,
        only: [NEXT_TYPED],
        example: '1) CartTest::testErr\nError: Call to undefined function totl()',
      },
      // With --testdox, the message is in a box below the name of the test.
      {
        pattern: /^ ✘ \S/,
        firstWins: true,
        block: /^\s*[│├┐┊╵┴]/,
        only: [{ pattern: /^\s*[│├] (?:(?<type>[\w\\]{0,200}(?:Error|Exception)): )?(?<message>\S.*)/ }],
        example: ' ✘ Adds an item\n   │ Failed asserting that 2 is identical to 3.',
      },
      // Laravel prints the type, the message and the place, each as a paragraph.
      {
        pattern: /^ {0,4}(?<type>(?:[A-Z]\w{0,80}\\){0,8}(?:[A-Z]\w{0,80})?(?:Exception|Error))$/,
        rank: WEIGHT.stack - 1,
        only: [{ below: 8, pattern: /^\s*at (?<file>\S.{0,300}\.php):(?<line>\d{1,7})$/ }, NEXT_TEXT],
        unless: { below: 3, pattern: /^\s*SQLSTATE\[/ },
        example: ' InvalidArgumentException\nThe ledger needs an opening balance.\nat app/Ledger.php:66',
      },
      // PHP_CodeSniffer's table.
      {
        pattern: /^ {0,6}(?<line>\d{1,6}) \| ERROR +\| (?:\[[x ]\] )?(?<message>\S.*)$/,
        tool: 'phpcs',
        firstWins: true,
        example: '76 | ERROR | Missing doc comment for function total()',
      },
      // Pest and Laravel name the test and the type; the message is the next line. A narrow window cuts the name.
      {
        pattern:
          /^\s*(?:FAILED {2}[\w\\]{3,200}(?: > .{1,300}?|…)|(?:F[A-Z]{0,5} {0,2}[\w\\]{0,200})?…(?= {2}))(?: {2,}(?<type>[A-Z]\w{2,80}))?$/,
        firstWins: true,
        only: [NEXT_LINE],
        example: ' FA…  BadMethodCallException\nCall to undefined method Cart::factory()',
      },
    ],
    weak: [
      {
        pattern: new RegExp(String.raw`^\s*(?:PHP )?(?<type>Warning|Notice): {1,2}(?<message>.*?)${PHP_LOCATION}$`),
        example: 'Warning: Undefined variable $total in /srv/shop/php-undefvar/app.php on line 2',
      },
    ],
    wording: [[/(?<!['"\w$])((?:[\w\\]{1,200}::)?\$\w{1,80})/g, "'$1'"]],
  },
  {
    ...language,
    names: 'composer',
    errors: [
      // Lines about locked or satisfiable packages are only context.
      {
        pattern: /^\s*Problem 1$/,
        block: /^\s+- .{10,}$/,
        only: [{ pattern: /^\s+- (?<message>.{10,})/ }],
        read: [
          { pattern: /^\s+- (?!.*(?: is locked to version | -> satisfiable by )|Conclusion: )(?<message>.{10,})/ },
        ],
        example:
          'Problem 1\n  - acme/pdf 2.1.0 requires ext-intl * -> the requested PHP extension intl is missing from your system.',
      },
      {
        pattern: /^\s*In (?<file>[\w./-]{1,200}\.php) line (?<line>\d{1,7}):$/,
        tool: 'php',
        only: [{ below: 3, pattern: /^ +(?!\[[\w\\]+\]$)(?<message>\S.*)/ }],
        join: /^ +\S.*/,
        example:
          'In Connection.php line 57:\n  The table of the oven alre\n  ady exists in a database o\n  f the shop',
      },
      {
        pattern:
          /^\s*(?:- |\[\w+\] )?(?<message>(?:Composer could not find|Required package .{1,200} is not present in the lock|The requested package|Could not find (?:a matching version of )?package|Root composer\.json requires|The lock file is not up to date|Your Composer dependencies require).*)$/,
        example: 'Composer could not find a composer.json file in /srv/shop/php-composer-none',
      },
    ],
  },
]
