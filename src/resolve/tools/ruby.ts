import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { INDENTED, NEXT_LINE, NEXT_TYPED, TYPED_TEXT } from './shared.ts'

const TYPED =
  /^\s*(?<type>(?:[A-Z]\w*::)*\w*(?:Error|Exception|NotFound|Invalid|Missing|NotEstablished)|(?:[A-Z]\w*::){1,6}[A-Z]\w*):(?!:) ?(?<message>.*)$/

const language = { family: 'ruby', language: 'ruby' } as const
/** The type of an exception. That of a system error has its code. */
const TYPE = String.raw`(?<type>Errno::(?<code>E[A-Z0-9]+)|[A-Z][\w:]*)`
const RAISED = String.raw`^\s*(?<file>(?:<internal:|[A-Z]:)?[^\s:][^:\n]{0,300}):(?<line>\d{1,7}):in [\x60'][^'\n]{1,200}': `
const CRASH = { rank: WEIGHT.stack - 1, block: INDENTED }
/** Since Ruby 3.4, the reason for a syntax error follows the excerpt of the source. */
const SYNTAX_REASON: Near = { below: 12, pattern: /^\s+\| +\^~* (?<message>\S.*)/ }
const FRAME_BELOW: Near = { below: 1, pattern: /^\s*(?:# |from )?\S{1,300}:\d{1,7}:in [`']/ }
const RSPEC = {
  pattern: /^\s*Failure\/Error:(?: |$)/,
  firstWins: true,
  block: /^(?!\s*(?:\d{1,6}\) |Failure\/Error:))(?:\s|$)/,
}

/** Ruby, its test runners, Rake and Bundler. */
export const ruby: readonly ToolRules[] = [
  {
    ...language,
    names: 'rspec',
    errors: [
      {
        ...RSPEC,
        only: [
          {
            pattern:
              /^\s*expected .{1,300}, got #<(?<type>[A-Z][\w:]{1,200}): ?(?<message>.*?)(?:> with backtrace:)?$/,
          },
        ],
        example:
          "   Failure/Error: run\n     expected KeyError, got #<NoMethodError: undefined method `rat' for Tax:Class> with backtrace:",
      },
      {
        ...RSPEC,
        only: [
          { below: 5, pattern: /^\s*(?<type>[A-Z][\w:]{0,200}(?:Error|Exception|::[A-Z]\w{0,80})):$/ },
          { below: 6, after: /^\s*[A-Z][\w:]{1,280}:$/, pattern: NEXT_LINE.pattern },
        ],
        example: '   Failure/Error: run\n   KeyError:\n     key not found',
      },
      // A failed expectation ranks below an exception.
      {
        ...RSPEC,
        rank: WEIGHT.tool - 1,
        only: [{ below: 4, pattern: /^\s*(?<message>[^\s#^].*)/ }],
        example: '     Failure/Error:\n       user = User.find_signed!(',
      },
    ],
    // The summary has only the name of each failed example.
    weak: [
      {
        pattern: /^rspec '?(?<file>\.\/[^\s:[]{1,300})\S{1,40} # (?<message>.{1,400})$/,
        by: 'generic',
        example: 'rspec ./spec/cart_spec.rb:7 # Cart raises',
      },
    ],
  },
  {
    ...language,
    names: 'rake',
    wrappers: [
      {
        pattern: /^(?<message>(?:rake|rails|bin\/rails|cap) aborted!)$/,
        only: [{ below: 1, pattern: /^Command failed with status/ }],
        example: 'rake aborted!\nCommand failed with status (1): [./deploy.sh...]',
      },
    ],
    errors: [
      {
        pattern: /^(?:rake|rails|bin\/rails|cap) aborted!$/,
        firstWins: true,
        only: [NEXT_TYPED],
        read: [{ below: 3, after: /^[A-Z][\w:]{1,200}:(?: +\([\w:]{1,200}\))?$/, pattern: NEXT_LINE.pattern }],
        example: 'rake aborted!\nFailed 1 tests!!',
      },
    ],
  },
  {
    ...language,
    names: 'bundler gem',
    standalone: 'gem',
    wrappers: [
      {
        pattern:
          /^(?:Gem::\S{1,80}: |.{0,300}?: )?(?:ERROR: {1,2})?(?<message>Failed to build gem native extension.*)$/,
        example: '\tERROR: Failed to build gem native extension.',
      },
      { pattern: /^ERROR: {2}(?<message>Error installing \S{1,80}):$/, example: 'ERROR:  Error installing cart:' },
      {
        pattern:
          /^(?<message>Could not create Makefile due to|\*\*\* extconf\.rb failed|An error occurred while installing \S{1,80}(?= \()).*$/,
        example: '*** extconf.rb failed ***',
      },
    ],
    errors: [
      {
        pattern: /^ERROR: {1,2}While executing (?<tool>gem) \.{3} \((?:\w{1,40}::){0,4}(?<type>\w{1,80})\)$/,
        only: [NEXT_LINE],
        example: 'ERROR:  While executing gem ... (Gem::CommandLineError)\n    Unknown command instal',
      },
      {
        pattern: /^ERROR: {2}(?<message>Could not find a valid (?<tool>gem) .*)$/,
        example: "ERROR:  Could not find a valid gem 'acme_cart' (>= 0) in any repository",
      },
      {
        pattern:
          /^(?:\[!\] |ERROR: {1,2}|Bundler::\w+: )?(?<message>(?:Could not find (?:gem|compatible versions|\S+-\d\S* in|\S+ in any|'.{1,120}' in)|Could not locate Gemfile|There was an error parsing [`']|Bundler could not find compatible|Your Ruby version is|Your bundle only supports|You have already activated|You don't have write permissions|bundler: (?:failed to load command|command not found)|Because (?:every version|\S{1,80} depends(?!.*requires SDK)|Gemfile|rails)).*)$/,
        unfinished: true,
        example: 'Could not locate Gemfile',
      },
    ],
  },
  {
    ...language,
    names: 'ruby rails minitest',
    versions: { ruby: /^ruby <V>|\/ruby\/<V>\// },
    errors: [
      {
        pattern: new RegExp(String.raw`${RAISED}(?<message>.*?) ?\(${TYPE}\)$`),
        ...CRASH,
        read: [SYNTAX_REASON, { below: 2, after: /': +\([\w:]{1,200}\)$/, pattern: /^(?<message>[A-Z].*)/ }],
        example: "app.rb:1:in `<main>': first line (ArgumentError)",
      },
      {
        pattern: new RegExp(`${RAISED}(?<message>.+)`),
        ...CRASH,
        only: [{ below: 1, pattern: new RegExp(String.raw`^\s|^$|\(${TYPE}\)$`) }],
        example: "cart.rb:3:in 'total': the cart is closed\n\tfrom cart.rb:9:in '<main>'",
      },
      {
        pattern: new RegExp(
          String.raw`^(?<file>\S.{0,300}?\.rb|-e|\S{0,200}Rakefile):(?<line>\d{1,7}): (?!warning)(?<message>.*?) \(${TYPE}\)$`,
        ),
        ...CRASH,
        read: [SYNTAX_REASON],
        example:
          'a.rb:2: syntax errors found (SyntaxError)\n    | ^~~ expected an `end` to close the `def` statement',
      },
      {
        pattern: /^(?<file>\S.{0,300}?\.rb|-e):(?<line>\d{1,7}): (?<message>syntax error.*)/,
        type: 'SyntaxError',
        ...CRASH,
        example: "app.rb:3: syntax error, unexpected end-of-input, expecting `end'",
      },
      // Rails leaves out the number.
      {
        pattern: /^(?: {0,4}\d{1,6}\) )?(?:Failure|Error):$/,
        firstWins: true,
        only: [{ below: 2, after: /^[A-Z].{0,400}?#\w.*:$/, pattern: TYPED_TEXT }],
        read: [{ below: 1, pattern: / \[(?<file>.{1,400}):(?<line>\d{1,7})\]:$/ }],
        example: '  2) Failure:\nT#test_total [test.rb:3]:\nExpected: 3',
      },
      {
        pattern:
          /^(?<type>(?:[A-Z]\w*::)*[A-Z]\w*(?:Error|Exception|NotFound|Invalid|Missing|NotUnique|NotSaved|Mismatch|Timeout)|(?:[A-Z]\w*::){1,6}[A-Z]\w*) \((?<message>.*)\):?$/,
        example:
          'Redis::CommandError (WRONGTYPE Operation against a key holding the wrong kind of value (redis://localhost:6379))',
      },
      // The parenthesis may close below a suggestion or an excerpt of the source.
      {
        pattern:
          /^(?<type>(?:[A-Z]\w*::)*[A-Z]\w*(?:Error|Exception|NotFound|Invalid|Missing|NotUnique|NotSaved|Mismatch|Timeout)|(?:[A-Z]\w*::){1,6}[A-Z]\w*) \((?<message>.*?)(?:\):?)?$/,
        only: [{ below: 8, pattern: /\):$/ }],
        example: 'ActionController::RoutingError (uninitialized constant InvoicesController\n            ^^^^^):',
      },
      { pattern: TYPED, only: [FRAME_BELOW], example: "KeyError: no price\n    lib/cart.rb:7:in `total'" },
      // Sinatra
      {
        pattern: /^(?:[\d :-]{19} )?(?:- )?(?<type>(?:[A-Z]\w{0,80}::){0,6}[A-Z]\w{1,80}) - (?<message>.{1,1000}):$/,
        only: [FRAME_BELOW],
        example: "- Shop::Expired - the coupon has expired:\n\t/srv/shop/app.rb:3:in `pay'",
      },
    ],
    // Ruby 3.4 changed how the receiver is printed; older versions add its class.
    wording: [
      [/ for (?:nil:NilClass|nil)$/, " for 'nil'"],
      [/ for (?:main:Object|main)$/, ' for main'],
      [/^(uninitialized constant |Multiple migrations have the name )([\w:]{1,200})\.?$/, "$1'$2'"],
    ],
  },
]
