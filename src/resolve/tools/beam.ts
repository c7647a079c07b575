import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { type ContextReader, endOf, shortType, type Tool } from '../parse/tool.ts'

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

/** Elixir and Erlang. */
export const beam: readonly Tool[] = [
  {
    names: 'elixir mix exunit erlang',
    family: 'beam',
    language: 'elixir',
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
]
