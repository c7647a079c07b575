import { WEIGHT } from '../occurrence.ts'
import type { ToolRules } from '../parse/tool.ts'
import { INDENTED, ONE_LINE } from './shared.ts'

/** Elixir and Erlang. */
export const beam: readonly ToolRules[] = [
  {
    names: 'elixir mix exunit erlang',
    family: 'beam',
    language: 'elixir',
    versions: { elixir: /\(elixir <V>\)|^Elixir <V>/ },
    errors: [
      {
        pattern: /^\s*\*\* \(Mix\) (?<message>.*)$/,
        tool: 'mix',
        rank: WEIGHT.stack - 1,
        unless: { below: 1, pattern: /^\s+\*\* \(/ },
        example: "** (Mix) Can't continue due to errors on dependencies",
      },
      // An exit that has an exception below it
      {
        pattern: /^\s*\*\* \((?:Mix|exit|EXIT)\) ?(?<message>.*)$/,
        rank: WEIGHT.wrapper,
        isWrapper: true,
        block: ONE_LINE,
        only: [{ below: 3, pattern: /^\s+\*\* \((?!EXIT)[A-Z]/ }],
        example:
          '    ** (EXIT) an exception was raised:\n        ** (ArgumentError) could not fetch environment variable "PORT" because it is not set',
      },
      {
        pattern:
          /^\s*\*\* \((?<type>[A-Z][\w.]*|exit|throw|stop)\) ?(?:(?<file>[^\s:]{1,300}\.(?:exs?|eex|heex|leex)):(?<line>\d{1,7})(?::\d{1,6})?: )?(?<message>.*)$/,
        rank: WEIGHT.stack - 1,
        block: INDENTED,
        read: [{ below: 1, pattern: /^\s+error: (?<message>.*)|^\s+\*\* \(EXIT\) (?<reason>.*)/ }],
        unfinished: true,
        example: '** (RuntimeError) cart is empty',
      },
      {
        pattern:
          /^ {5}(?<message>Assertion with \S{1,4} failed|match \(=\) failed|Expected (?:(?:truthy|false or nil), got|exception) .*|Assertion failed, no .*|Unexpectedly received .*)$/,
        type: 'assertion',
        firstWins: true,
        example: '     Assertion with == failed',
      },
      {
        pattern: /^ {2}(?<message>(?:the dependency (?:is|does) not|lock mismatch:) .*)$/,
        tool: 'mix',
        example: '  the dependency is not available',
      },
      {
        pattern:
          /^(?<file>[^\s:]{1,300}\.(?:erl|hrl|yrl|xrl)):(?<line>\d{1,7})(?::\d{1,6})?: (?!Warning)(?<message>.*)$/,
        tool: 'erlang',
        firstWins: true,
        example: "a.erl:3:8: variable 'X' is unbound",
      },
      {
        pattern: /^[Cc]ould not start kernel pid \(\w{1,40}\) \((?<message>.*)\)$/,
        tool: 'erlang',
        example:
          'could not start kernel pid (application_controller) (error in config file "./b.config" (none): no ending <dot> found)',
      },
      {
        pattern: /^(?:escript: | {4}|(?:\S{0,80}\d> )?\*\* )exception (?:error|exit|throw): (?<message>.*)$/,
        tool: 'erlang',
        firstWins: true,
        example: 'escript: exception error: no match of right hand side value {error,enoent}',
      },
      {
        pattern: /(?:init terminating in do_boot",?|Runtime terminating during boot) ?\(?(?<message>\{.*)/,
        tool: 'erlang',
        type: 'init',
        example:
          'Runtime terminating during boot ({undef,[{foo,bar,[1],[]},{erl_eval,do_apply,7,[{file,"erl_eval.erl"},{line,1044}]},{init,start_it,1,[]},{init,start_em,1,[]},{init,do_boot,3,[]}]})',
      },
      {
        pattern: /^\*\* Reason for termination =+$/,
        tool: 'erlang',
        firstWins: true,
        only: [{ below: 1, pattern: /^\*\* (?<message>.+)/ }],
        example: '** Reason for termination ==\n** {badarg,[{cart,add,1}]}',
      },
      {
        pattern: /^Error in process <[\d.]{1,40}>(?: on node \S{1,200})? with exit value:(?<message>.*)/,
        tool: 'erlang',
        firstWins: true,
        join: /^\{.*/,
        example: 'Error in process <0.83.0> with exit value:\n{{badkey,a},',
      },
    ],
    // The reports of a supervisor, an application and the kernel repeat the crash report, which is not always printed.
    weak: [
      {
        pattern: /^ {4}exited: (?<message>\{.*)/,
        tool: 'erlang',
        firstWins: true,
        example: '    exited: {bad_return,{shop_app,start}}',
      },
      {
        pattern: /Kernel pid terminated\W{1,2}application_controller\W{1,4}(?<message>\{.*)/,
        tool: 'erlang',
        example: 'Kernel pid terminated (application_controller) ({application_start_failure,shop})',
      },
    ],
    aside:
      /^Could not start application \w{1,80}: \S{1,200}\.start\(.{1,200}?\) returned an error: (?=\S)|(?<=Did you mean one of): \* .*/g,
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
]
