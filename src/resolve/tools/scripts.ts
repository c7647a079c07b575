import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import {
  type ContextReader,
  continued,
  endOf,
  findBelow,
  indexBelow,
  onlyAbove,
  shortType,
  type Tool,
} from '../parse/tool.ts'

const TYPED =
  /^\s*(?<type>(?:[A-Z]\w*(?:::|\\))*\w*(?:Error|Exception|NotFound|Invalid|Missing|NotEstablished)|(?:[A-Z]\w*::){1,6}[A-Z]\w*): ?(?<message>.*)$/

const errnoOf = (type = ''): string | undefined => /^Errno::(E[A-Z0-9]+)$/.exec(type)?.[1]

/** Reads a Ruby exception with its stack and cause. */
const readRubyException: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^\s|^$/, SPAN_LINES_MAX)
  const next = endOf(lines, at + 1, /^\s+(?:\d+: )?from /, SPAN_LINES_MAX)
  const cause = next > at + 1 ? RUBY_EXCEPTION.exec(lines[next] ?? '')?.groups : undefined
  const type =
    draft.type ??
    /\(([A-Z]\w*(?:::\w+)*)\)$/.exec(lines[at + 1] ?? '')?.[1] ??
    (/syntax error|unexpected /.test(draft.message) ? 'SyntaxError' : undefined)
  if (type === undefined && end === at + 1) return undefined
  const found = {
    ...draft,
    // Since Ruby 3.4, the reason follows the source excerpt. A message of Rails may begin with an empty line.
    message: /^syntax errors? found$/.test(draft.message)
      ? (findBelow(lines, at + 1, /^\s+\| +\^~* (\S.*)/, 12)?.[1] ?? draft.message)
      : draft.message || (lines[at + 1] === '' && /^[A-Z].*/.exec(lines[at + 2] ?? '')?.[0]) || '',
    type: type && shortType(type),
    code: errnoOf(type),
    weight: WEIGHT.stack - 1,
    end,
  }
  if (!cause) return found
  const { file, line, message = '', type: causeType = '' } = cause
  const fields = { file, line: Number(line), message, type: shortType(causeType), code: errnoOf(causeType) }
  return { ...found, end: next + 1, cause: { ...found, ...fields, start: next } }
}
/** First line of a Ruby exception: `app.rb:3:in 'run': message (ArgumentError)`. */
const RUBY_EXCEPTION =
  /^\s*(?<file>(?:<internal:|[A-Z]:)?[^\s:][^:\n]{0,300}):(?<line>\d{1,7}):in [`'][^'\n]{1,200}': (?<message>.*?)(?: \((?<type>[A-Z][\w:]*)\))?$/

/** Accepts an error only if the next line is a frame of Ruby. */
const aboveRubyFrame: ContextReader = (draft, lines, at) =>
  /^\s*(?:# |from )?\S{1,300}:\d{1,7}:in [`']/.test(lines[at + 1] ?? '')
    ? { ...draft, type: shortType(draft.type ?? '') }
    : undefined

/** Reads the type and message from the lines below a heading. */
const readTypedBelow: ContextReader = (draft, lines, at) => {
  // RSpec prints a multi-line source excerpt below the label, up to the next empty line.
  const from = (lines[at] ?? '').endsWith('/Error:') ? lines.indexOf('', at) : at
  if (from < 0) return undefined
  const next = indexBelow(lines, from + 1, /^(?!T#|\s*\^|\s*# |\w+#\w+.*:$)\s*\S/, 13)
  if (next === undefined) return undefined
  const text = (lines[next] ?? '').trim()
  const { message = text, type } = TYPED.exec(text)?.groups ?? {}
  // RSpec has the type on a line of its own. So has Rake if the message begins with an empty line.
  if (type !== undefined && ['', `(${type})`].includes(message.trim())) {
    const row = next + (lines[next + 1] === '' ? 2 : 1)
    return { ...draft, type: shortType(type), message: (lines[row] ?? '').trim(), end: row + 1 }
  }
  return {
    ...draft,
    firstWins: true,
    type: type && shortType(type),
    tool: type === undefined || draft.tool === 'rspec' ? draft.tool : (draft.language ?? draft.tool),
    message,
    end: next + 1,
  }
}

/** Reads an uncaught PHP exception with its stack. */
const readPhpException: ContextReader = (draft, lines, at) => ({
  ...draft,
  type: shortType(draft.type ?? ''),
  weight: WEIGHT.stack - 1,
  end: endOf(lines, at + 1, /^(?:Stack trace:|#\d+ |\s+thrown in |Next \S+: |$)/, 200),
})

/** The reason of an exit, or an exception, which is indented below the call that it ended. */
const NESTED = /^\s+\*\* \([A-Z][\w.]*\) /

/** Reads an Elixir exception. Since version 1.16, a value or a syntax error stands below the first line. */
const readElixirException: ContextReader = (draft, lines, at) => {
  const last = endOf(lines, at + 1, NESTED, SPAN_LINES_MAX) - 1
  const reason = last > at ? /\(EXIT\) (.*)/.exec(lines[last] ?? '')?.[1] : undefined
  // An exception is the cause by itself, while a reason such as "time out" needs its call.
  if (last > at && reason === undefined) return { ...draft, wrapper: true, weight: WEIGHT.wrapper, end: last }
  const isMix = draft.type === 'Mix'
  const isHeading = draft.message.endsWith(':') && !draft.message.includes('Did you mean')
  const syntaxError = isHeading ? /^\s+error: (.*)/.exec(lines[at + 1] ?? '')?.[1] : undefined
  const value = isHeading && lines[at + 1] === '' ? (lines[at + 2] ?? '').trim() : ''
  return {
    ...draft,
    tool: isMix ? 'mix' : 'elixir',
    type: isMix ? undefined : shortType(draft.type ?? ''),
    message: syntaxError ?? `${draft.message}${reason ? `: ${reason}` : ` ${value}`}`.trim(),
    weight: WEIGHT.stack - 1,
    end: endOf(lines, at + 1, /^\s|^$/, SPAN_LINES_MAX),
  }
}

/** Terms that OTP puts around the reason why an application or a child did not start. */
const START_FAILURE =
  /^(?:\{(?:application_start_failure,\w{1,80}|bad_return,\{\{[^,]{1,80},start,\[.{0,200}?\]\},\{'EXIT'|\{?shutdown|failed_to_start_child,[^,]{1,80}),){1,12}/
/** An Erlang exit value: the reason, and the module and function of the first frame. */
const EXIT_VALUE = /^\{(.{1,200}?)(?:\},\[|,\[\{(?:(\w{1,80}),'?([^,']{1,80}))?|\}?\)?$)/
/** The exit of a failed call to a server. Its name is kept, but not its process id or the request. */
const FAILED_CALL = /^\{{1,2}(\w{1,40}),\{(gen_\w{1,10}),call,\[(\w{0,80})/
const BAD_MATCH = /^\{\{badmatch,(.{1,200}?)\},\[/

/** Adds the reason of an exit value. A bare one such as `undef` or `badarg` needs the function that failed. */
function withErlangReason(draft: Draft, term: string): Draft | undefined {
  const value = term.replace(START_FAILURE, '')
  const found = (message: string): Draft => ({ ...draft, tool: 'erlang', message })
  const [, failure, behaviour, server] = FAILED_CALL.exec(value) ?? []
  if (failure !== undefined) return found(`${failure} in ${behaviour}:call${server ? ` to '${server}'` : ''}`)
  const [, unmatched] = BAD_MATCH.exec(value) ?? []
  if (unmatched !== undefined) return found(`no match of right hand side value ${unmatched}`)
  const [, reason, module, name] = EXIT_VALUE.exec(value) ?? []
  // `init` has said above which module it cannot load.
  if (reason === undefined || module === 'init') return undefined
  if (name === undefined) return found(reason)
  if (reason === 'undef') return found(`undefined function ${module}:${name}`)
  const call = `${module}:${name}`
  return found(reason === 'function_clause' ? `no function clause matching ${call}` : `${reason} in '${call}'`)
}

/** Lines that continue a field of an Erlang report: they are indented further than its label, or begin a term. */
const MORE_OF_FIELD = /^(?: {5}|\s{0,4}[[{])/
const FIELD_LINES_MAX = 40

/** Reads an Erlang term or exception that the pretty printer has spread over several lines. */
const readErlangField: ContextReader = (draft, lines, at) => {
  const from = /^ {4}reason: \{|^\*\* \{/.test(lines[at + 1] ?? '') ? at + 2 : at + 1
  const end = endOf(lines, from, MORE_OF_FIELD, FIELD_LINES_MAX)
  const value = [draft.message, ...lines.slice(at + 1, end)]
    .map((line) => line.trim())
    .join('\n')
    .replace(/^\n(?:reason: |\*\* )?|\n(?:in function|in operator|in call from) .*/gs, '')
  const found = { ...draft, tool: 'erlang', firstWins: true, end }
  if (value.startsWith('{')) return withErlangReason(found, value.replaceAll('\n', ''))
  const [, builtIn] = /^\s+in function +([\w:]{1,160})/.exec(lines[at + 1] ?? '') ?? []
  if (value === 'bad argument' && builtIn) return { ...found, message: `badarg in '${builtIn}'` }
  const message = value
    .replaceAll('\n', ' ')
    .replace(/ \(\S{1,200}\.erl[:,].{1,20}\)$/, '')
    .replace(/^(no function clause matching [^(]{1,200})\(.*/, '$1')
  return draft.message === '' ? undefined : { ...found, message }
}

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

const php = { family: 'php', language: 'php' } as const
const ruby = { family: 'ruby', language: 'ruby' } as const
const beam = { family: 'beam', language: 'elixir' } as const
/** Length of a full row of Symfony's error box at 80 columns, the width without a terminal. */
const BOX_ROW_CHARS = 77
const PHP_LOCATION = String.raw`(?: in (?<file>(?:\/|[A-Za-z]:|phar:)\S{0,300}?|\S{1,200}\.(?:php|phtml|inc))(?: on line |:)(?<line>\d{1,7}))`

/** PHP, Ruby, Elixir, Erlang and Perl. */
export const scripts: readonly Tool[] = [
  {
    ...php,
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
      [/^\d{1,6}\) [\w\\]{1,200}::\w{1,200}/, readTypedBelow],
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
    ...php,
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
  {
    ...ruby,
    names: 'rspec',
    errors: [[/^\s*Failure\/Error:(?: |$)/, readTypedBelow]],
  },
  {
    ...ruby,
    names: 'rake',
    wrappers: [[/^(?<message>(?:rake|rails|bin\/rails|cap) aborted!)$/, onlyAbove(/^Command failed with status/)]],
    errors: [[/^(?:rake|rails|bin\/rails|cap) aborted!$/, readTypedBelow]],
  },
  {
    ...ruby,
    names: 'bundler gem',
    standalone: 'gem',
    wrappers: [
      /^(?:Gem::\S{1,80}: |.{0,300}?: )?(?:ERROR: {1,2})?(?<message>Failed to build gem native extension.*)$/,
      /^ERROR: {2}(?<message>Error installing \S{1,80}):$/,
      /^(?<message>Could not create Makefile due to|\*\*\* extconf\.rb failed|An error occurred while installing \S{1,80}(?= \()).*$/,
    ],
    errors: [
      [
        /^ERROR: {1,2}While executing (?<tool>gem) \.{3} \((?:\w{1,40}::){0,4}(?<type>\w{1,80})\)$/,
        (draft, lines, at) => ({ ...draft, message: (lines[at + 1] ?? '').trim() }),
      ],
      /^ERROR: {2}(?<message>Could not find a valid (?<tool>gem) .*)$/,
      [
        /^(?:\[!\] |ERROR: {1,2}|Bundler::\w+: )?(?<message>(?:Could not find (?:gem|compatible versions|\S+-\d\S* in|\S+ in any|'.{1,120}' in)|Could not locate Gemfile|There was an error parsing [`']|Bundler could not find compatible|Your Ruby version is|Your bundle only supports|You have already activated|You don't have write permissions|bundler: (?:failed to load command|command not found)|Because (?:every version|\S{1,80} depends(?!.*requires SDK)|Gemfile|rails)).*)$/,
        continued,
      ],
    ],
  },
  {
    ...ruby,
    names: 'ruby rails minitest',
    versions: { ruby: /^ruby <V>|\/ruby\/<V>\// },
    errors: [
      [RUBY_EXCEPTION, readRubyException],
      [
        /^(?<file>\S.{0,300}?\.rb|-e|\S{0,200}Rakefile):(?<line>\d{1,7}): (?<message>(?!warning).*?)(?: \((?<type>[A-Z][\w:]*)\))?$/,
        (draft, lines, at) =>
          (draft.type ?? /syntax error|unexpected /.exec(draft.message))
            ? readRubyException(draft, lines, at)
            : undefined,
      ],
      [/^ {1,4}\d{1,6}\) (?:Failure|Error):$/, readTypedBelow],
      [
        /^(?<type>(?:[A-Z]\w*::)*[A-Z]\w*(?:Error|Exception|NotFound|Invalid|Missing|NotUnique|NotSaved|Mismatch|Timeout)|(?:[A-Z]\w*::){1,6}[A-Z]\w*) \((?<message>.*?)(?:\):?)?$/,
        // The parenthesis may close below a suggestion or an excerpt of the source.
        (draft, lines, at) =>
          /\):?$/.test(lines[at] ?? '') || findBelow(lines, at + 1, /\):$/, 8)
            ? { ...draft, type: shortType(draft.type ?? '') }
            : undefined,
      ],
      [TYPED, aboveRubyFrame],
      // Sinatra
      [
        /^(?:[\d :-]{19} )?(?:- )?(?<type>(?:[A-Z]\w{0,80}::){0,6}[A-Z]\w{1,80}) - (?<message>.{1,1000}):$/,
        aboveRubyFrame,
      ],
    ],
    // Ruby 3.4 changed how the receiver is printed; older versions add its class.
    wording: [
      [/ for (?:nil:NilClass|nil)$/, " for 'nil'"],
      [/ for (?:main:Object|main)$/, ' for main'],
      [/^(uninitialized constant |Multiple migrations have the name )([\w:]{1,200})\.?$/, "$1'$2'"],
    ],
  },
  {
    ...beam,
    names: 'elixir mix exunit erlang',
    versions: { elixir: /\(elixir <V>\)|^Elixir <V>/ },
    errors: [
      [
        /^\s*\*\* \((?<type>[A-Z][\w.]*|exit|throw|stop)\) ?(?:(?<file>[^\s:]{1,300}\.(?:exs?|eex|heex|leex)):(?<line>\d{1,7})(?::\d{1,6})?: )?(?<message>.*)$/,
        readElixirException,
      ],
      [
        /^ {5}(?<message>Assertion with \S{1,4} failed|match \(=\) failed|Expected (?:(?:truthy|false or nil), got|exception) .*|Assertion failed, no .*|Unexpectedly received .*)$/,
        { type: 'assertion', firstWins: true },
      ],
      [/^ {2}(?<message>(?:the dependency (?:is|does) not|lock mismatch:) .*)$/, { tool: 'mix' }],
      [
        /^(?<file>[^\s:]{1,300}\.(?:erl|hrl|yrl|xrl)):(?<line>\d{1,7})(?::\d{1,6})?: (?!Warning)(?<message>.*)$/,
        { tool: 'erlang', firstWins: true },
      ],
      [/^[Cc]ould not start kernel pid \(\w{1,40}\) \((?<message>.*)\)$/, { tool: 'erlang' }],
      [/^(?:escript: | {4}|(?:\S{0,80}\d> )?\*\* )exception (?:error|exit|throw): (?<message>.*)$/, readErlangField],
      [
        /(?:init terminating in do_boot",?|Runtime terminating during boot) ?\(?(?<message>\{.*)/,
        (draft) => withErlangReason({ ...draft, type: 'init' }, draft.message),
      ],
      [/^\*\* Reason for termination =+$/, readErlangField],
      [/^Error in process <[\d.]{1,40}>(?: on node \S{1,200})? with exit value:(?<message>.*)/, readErlangField],
    ],
    // The reports of a supervisor, an application and the kernel repeat the crash report, which is not always printed.
    weak: [
      [/^ {4}errorContext: \w+$/, readErlangField],
      [/^ {4}exited: (?<message>\{.*)/, readErlangField],
      [
        /Kernel pid terminated\W{1,2}application_controller\W{1,4}(?<message>\{.*)/,
        (draft) => withErlangReason(draft, draft.message),
      ],
    ],
    aside: /^Could not start application \w{1,80}: \S{1,200}\.start\(.{1,200}?\) returned an error: (?=\S)/g,
    wording: [
      [
        /(no match of right hand side value:? |no case clause matching:? |no function clause matching (?:in )?)(?! ?\{:?error, ?:?\w{1,40}\})(.{1,300}?)\s*$/,
        "$1'$2'",
      ],
      [
        /^(exited in: GenServer\.call\()([A-Z:][\w.]{1,200}),.*(\): no process: the process is not alive).*/,
        "$1'$2'$3",
      ],
      [/^(You're trying to run ):\w{1,80}/, '$1the project'],
      [/^(key )(.{1,100}) (not found in): .*$/, "$1'$2' $3"],
      [/(undefined (?:function|variable) |^function )"?([\w.:?!]{1,80}(?:\/\d{1,3})?)"?(?= |$)/, "$1'$2'"],
    ],
  },
  {
    names: 'perl',
    versions: { perl: /This is perl \d, version \d+, subversion \d+ \(<V>\)/ },
    language: 'perl',
    isCompiler: true,
    // The directories in `@INC` differ on every machine.
    aside: / \(@INC (?:contains|entries checked):.*$| \(you may need to install the .* module\)/g,
    errors: [
      [/^Can't open perl script "(?<file>[^"\n]{1,300})": (?<why>.*)$/, "Can't open perl script: $<why>"],
      [/^# {1,8}Failed test '(?!No tests run for)(?<name>.{1,300})'$/, 'test failed: $<name>'],
      /^(?<message>(?!# |BEGIN failed|Compilation failed|Use of uninit|.* had compilation)\S.{2,800}?) at (?<file>\(eval \d+\)|-e|\S{1,300}\.(?:pl|pm|t|cgi|psgi|PL)) line (?<line>\d{1,7})\b.{0,300}$/,
    ],
    wording: [[/(?<!['"\w$@%&])([$@%&][\w:]{1,100}(?:[[{][^\]}\n]{0,100}[\]}])?)/g, "'$1'"]],
  },
]
