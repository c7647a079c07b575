/* Reads the syntax of PowerShell and cmd that the grammar of Bash misunderstands. */

/** A value that runs nothing and ends at the same quote in Bash. PowerShell also takes typographic quotes for quotes. */
const LITERAL = String.raw`'[ -&(-~]*'|"(?:[ !#%-_a-~]|\$env:)*(?<!\\)"|\d+|\$env:\w+`

/**
 * Assignments to environment variables, which Bash reads as computed programs. Only those at the start of a line are
 * certain: after `env=rm`, Bash would run one.
 */
export const ASSIGNMENTS = new RegExp(
  String.raw`^(?:\$env:(?:\w+ ?|Path ?\+)= ?(?:${LITERAL}) *(?:[;\n]\s*|$))+`,
  'i',
)

/** Only the capitals tell a cmdlet from a program such as `remove-bg`. */
export const REMOVING_CMDLET = /^(?:Remove|Drop)-[A-Z]/

const QUOTED = /'[^']*'|"[^"]*"/g
/** A block, a condition, a loop, the call operator, or a program in a folder of Windows. */
const SYNTAX =
  /(?:^|[\s;|])(?:(?:try|foreach|%|\w+-Object|-ScriptBlock|Invoke-Command) ?\{|(?:if|foreach|while) ?\(|if (?:not )?exist |for (?:\/[dflr] |%))|(?:^|; ?)&|^[\w.-]+\\/i
/** A here-document, or the end of a condition of Bash, outside a comment. */
const BASH = /^[^#\n]*?(?:<<-? ?[\w"]|\) ?; ?(?:then|do) (?!\{))/m
const STATEMENT = /(?:'[^']*'|"[^"]*"|[^{}();\n])+/g
const BEFORE_PROGRAM = /^\s*(?:[&|]\s*|do |else |if (?:not )?exist (?:"[^"]*"|\S+) |\$[\w:]+ ?= ?)*/i
/** Calls of .NET that delete, or that run a text as code. */
const CALLS = /(?:\.|::)(?:Delete|Kill)\(|\[scriptblock\]::Create/i

/** Returns the commands in the blocks and conditions of a line for Windows; none for any other line. */
export function windowsCommands(line: string): readonly string[] {
  const unquoted = line.replaceAll(QUOTED, '""')
  if (!SYNTAX.test(unquoted) || BASH.test(unquoted)) return []
  if (CALLS.test(unquoted)) return ['Invoke-Expression']
  const statements = line.replaceAll('\\', '/').match(STATEMENT) ?? []
  return statements.map((one) => one.replace(BEFORE_PROGRAM, '')).filter((one) => /^["']?[\w./]/.test(one))
}

const START_OPTION = /^-(?:ArgumentList|Args|FilePath|NoNewWindow|PassThru|Wait)$/i
const START_OPTION_WITH_VALUE = /^-(?:Credential|RedirectStandard\w+|Verb|WindowStyle|WorkingDirectory)$/i

/** Returns the program that `Start-Process` runs, followed by its arguments. */
export const startedBy = (args: readonly string[]): readonly string[] =>
  args.filter(
    (word, at) =>
      !START_OPTION.test(word) && ![word, args[at - 1] ?? ''].some((one) => START_OPTION_WITH_VALUE.test(one)),
  )
