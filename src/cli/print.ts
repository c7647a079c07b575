import { stripVTControlCharacters, styleText } from 'node:util'
import type { Terminal } from '../answer/render/index.ts'
import type { Shared } from '../answer/schemas/index.ts'
import {
  ago,
  asSwarmError,
  codeOf,
  counted,
  joinLines,
  joinParagraphs,
  type Part,
  plain,
  RecentMap,
  SwarmError,
} from '../common/index.ts'
import { caller, type Output } from '../common/files/index.ts'

type Style = Parameters<typeof styleText>[0]

/** Colours the text when that stream is a terminal and NO_COLOR is not set, or with FORCE_COLOR. */
export function paint(style: Style, text: string, stream: Output = caller().stdout): string {
  const { env } = caller()
  const mayPaint = stream.isTTY || env['FORCE_COLOR'] !== undefined
  const hasColours = mayPaint && process.getBuiltinModule('node:tty').WriteStream.prototype.hasColors(16, env)
  return hasColours ? styleText(style, text, { validateStream: false }) : text
}

export const dim = (text: string): string => paint('dim', text)

/** Describes an output stream to the functions of `render`. */
export const terminal = (stream: Output = caller().stdout): Terminal => ({
  now: Date.now(),
  paint: (style, text) => paint(style, text, stream),
})

/** Variables that build servers set. Most set the first. */
const BUILD_VARIABLES = ['CI', 'GITHUB_ACTIONS', 'TF_BUILD', 'TEAMCITY_VERSION']
/** Start of a command that a runner finds anywhere in a line: `##[` (GitHub, Azure), `##vso[` (Azure), `##teamcity[`. */
const HASH_COMMAND = /##(?=\w*\[)/g
/** First colon of a command of GitHub's runner, `::name::value`, which may be indented. */
const COLON_COMMAND = /^[^\S\r\n]*:(?=:.*::)/gm

/** Returns whether a runner may read the output. A container in a build may lack the variables, so `ci` counts too. */
const isInBuild = (): boolean => process.argv[2] === 'ci' || BUILD_VARIABLES.some((name) => caller().env[name])

/**
 * Puts a space into anything that the runner of a build would execute, since a fix may have any text. An invisible
 * character would not do: .NET ignores those when it compares.
 */
export const inert = (text: string): string =>
  isInBuild() ? text.replaceAll(HASH_COMMAND, '## ').replaceAll(COLON_COMMAND, '$& ') : text

export const out = (text: string): void => void caller().stdout.write(`${inert(text)}\n`)
export const say = (text: string): void => void caller().stderr.write(`${inert(text)}\n`)
/** The latest warnings of this process, which a command compares with those of the node that it starts. */
export const warned = new RecentMap<string, true>(20)
export function warn(text: string): void {
  warned.set(text, true)
  say(`${paint('yellow', '!', caller().stderr)} ${text}`)
}
export const outJson = (value: unknown): void => out(jsonText(value, caller().stdout.isTTY ? 2 : undefined))

/** Returns JSON in which a runner finds no command. An escape keeps the value, unlike the space of `inert`. */
export const jsonText = (value: unknown, indent?: number): string =>
  JSON.stringify(value, null, indent).replaceAll(HASH_COMMAND, String.raw`#\u0023`)

/** `plain`: text from other machines must not control this terminal. */
export { ago, counted, joinLines, joinParagraphs, type Part, plain }

/** Pads columns to their widest cell, except the last one. */
export function table(rows: readonly (readonly string[])[]): string {
  const width = (text: string): number => stripVTControlCharacters(text).length
  const widths = (rows[0] ?? []).map((_, column) =>
    rows.reduce((max, row) => Math.max(max, width(row[column] ?? '')), 0),
  )
  return rows
    .map((row) =>
      row
        .map((cell, column) =>
          column === row.length - 1 ? cell : cell + ' '.repeat((widths[column] ?? 0) - width(cell)),
        )
        .join('  '),
    )
    .join('\n')
}

/** A table with a line of column names. */
export const columns = (names: readonly string[], rows: readonly (readonly string[])[]): string =>
  table([names.map(dim), ...rows])

/** A name and its value; left out without a value. */
export type PrintedDetail = readonly [name: string, text: Part]

/** An indented table of names and values. */
export const details = (rows: readonly PrintedDetail[]): string =>
  table(rows.flatMap(([name, text]) => (text ? [[`  ${name}`, text]] : [])))

/** Prints an answer: its text and then `hints` to stderr, or all of it with `--json`. Returns the exit code. */
export function show<Answer>(
  { json }: { readonly json?: boolean },
  answer: Answer,
  text: (answer: Answer) => string,
  hints: readonly Part[] = [],
): number {
  if (json) outJson(answer)
  else {
    const shown = text(answer)
    if (shown !== '') out(shown)
    for (const hint of hints) if (hint) say(hint)
  }
  return 0
}

/** Prints the personality's message, except with `--json`, where it is a field. */
export function sayMessage(
  { json }: { readonly json?: boolean },
  { message }: { readonly message?: string | undefined },
): void {
  if (message && !json) say(plain(message))
}

/** Returns the time elapsed since a timestamp of a reply: `2 min`. */
export const since = (time: string): string => ago(Date.now() - Date.parse(time))

/** Returns the age of a timestamp for a table: `2 min ago`, or `-` without one. */
export const ageText = (time: string | null): string => (time === null ? '-' : `${since(time)} ago`)

/** Names the secrets that the node removed. */
export const redactedText = ({ redacted }: Pick<Shared, 'redacted'>): readonly string[] =>
  redacted.map(({ count, kind }) => `  redacted: ${count} × ${kind}`)

/** Names the nodes that did not answer. */
export const missingText = (missing: readonly string[]): readonly string[] =>
  missing.length > 0 ? [`no answer from ${plain(missing.join(', '))}`] : []

/** Returns the error for a command line that cannot be run: why, and what to type instead. */
export const wrongUsage = (why: string, next?: string): SwarmError => new SwarmError('SWARM_USAGE', why, next)

/** Explains the failures of system calls that any command makes. */
export function explained(thrown: unknown): unknown {
  const call = (thrown as NodeJS.ErrnoException | null)?.syscall
  if (call === 'uv_cwd') return wrongUsage('the current folder was deleted', 'Change to another folder: cd')
  if (call === 'uv_os_homedir') return wrongUsage('this user has no home folder', 'Set HOME to a writable folder.')
  if (call === 'uv_interface_addresses')
    return new SwarmError(
      'SWARM_RUNTIME',
      'the system refuses to list the network interfaces',
      'Start the node outside the sandbox. A systemd unit with RestrictAddressFamilies needs AF_NETLINK.',
      { cause: thrown },
    )
  // Node.js raises the soft limit to the hard one at its start, so `ulimit -n` does not help.
  if (codeOf(thrown) === 'EMFILE')
    return new SwarmError(
      'SWARM_RUNTIME',
      'too many files are open',
      'Raise the hard limit (`ulimit -Hn` shows it): nofile in /etc/security/limits.conf, LimitNOFILE of a service, or --ulimit of a container.',
      { cause: thrown },
    )
  return thrown
}

/** Returns the error for two flags that exclude each other. */
export const cannotCombine = (first: string, second: string, next = 'Use one of them.'): SwarmError =>
  wrongUsage(`${first} and ${second} cannot be combined`, next)

/** Appends the next step to the text of an error that does not end the command. */
export const withNext = (text: string, next: string | undefined): string =>
  joinLines(text, next !== undefined && `  next: ${next}`)

/** Hint for unexpected errors. */
const LOOK_CLOSER = 'Run it again with --verbose for the stack, or see `mcp-swarm logs`.'

/** The error of a command that has done a part of its work. `--json` prints both in one object. */
export class PartialFailure extends SwarmError {
  readonly result: object
  constructor(thrown: unknown, result: object) {
    const { code, next, why } = asSwarmError(thrown)
    super(code, why, next, { cause: thrown })
    this.result = result
  }
}

/** Returns the output of a failed command with `--json`. */
export function errorJson(thrown: unknown): object {
  const { code, exit, message, next } = asSwarmError(thrown)
  const result = thrown instanceof PartialFailure ? thrown.result : {}
  return { schema: 1, ...result, error: { code, exit, detail: plain(message), next: next && plain(next) } }
}

/** Prints what failed and why, what to do, and the code. Returns the exit code. */
export function printError(thrown: unknown, verbose = false): number {
  const error = asSwarmError(thrown)
  // "The command line is not valid" adds nothing to "unknown command 'edti'".
  const text = error.code === 'SWARM_USAGE' ? error.why : error.message
  say(`${paint('red', 'error', caller().stderr)}: ${plain(text)}`)
  const next = error.next ?? (verbose ? undefined : LOOK_CLOSER)
  if (next) say(`  next: ${plain(next)}`)
  say(paint('dim', `  code: ${error.code}`, caller().stderr))
  if (verbose) say(error.cause instanceof Error ? (error.cause.stack ?? '') : (error.stack ?? ''))
  return error.exit
}

/** Prints the error that ends a command with these arguments. Returns the exit code. */
export function printFailure(thrown: unknown, args: readonly string[]): number {
  const error = explained(thrown)
  if (args.includes('--json')) outJson(errorJson(error))
  return printError(error, args.includes('--verbose'))
}

/** Advice for an argument that is empty or missing. */
export const UNSET_VARIABLE = 'If it comes from a variable of the shell, check that this is set.'
