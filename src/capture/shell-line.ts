import { homedir } from 'node:os'
import { join, resolve, sep } from 'node:path'
import { riskOf } from '../privacy/safety/index.ts'
import { isPassed, type Problem, showsError } from '../resolve/index.ts'
import { NONE_FAILED, TIMED_OUT, withoutWrapping } from './hook-forms.ts'
import { type Command, READING_CMDLET } from './steps.ts'

/* Agents seldom run a command bare: they change into the folder first, limit its time, and cut its output. */

export interface BareCommand extends Command {
  /** The rest of the line, such as `| tail -20` or `|| true`. Its exit code hides that of the command. */
  readonly tail?: string
}

/** Comments above a command. */
const COMMENTS = /^(?:\s*#.*\n)+/
const LINE_BREAK = / ?\\\n */g
/** `rtk` runs a command and shortens its output for the agent. */
const PROXY = /(?<=^|&& |[;|] )rtk (?:proxy )?/g
const CHANGE_FOLDER = /^cd\s+(?=[^\s&])["']?((?:~|\$HOME)(?=[/"\s]))?([^"'&;|$~]*?)["']?\s*&&\s*(.+)$/s
/** Filters that write no file, except a log. */
const FILTER = String.raw`\|\s*(?:cat|head|tail|grep|rg|sed -n|tee(?=[^|]*(?:log|/tmp/)))\b[^|&;>]*`
/** `; echo $?` and `|| true`. */
const ENDING = String.raw`(?:;|\|\|)\s*(?:true|echo\b[^|&;>]*)`
const TAIL = new RegExp(String.raw`(?<!\|)(?:(?:${FILTER})+(?:${ENDING})?|${ENDING})$`)
const TIMED = /^(?:time|timeout(?: -[ks] ?\w+| --[\w=-]+)* [\d.]+[smh]?) +(?!-)/
const QUOTED = /'[^']*'|"(?:[^"\\]|\\.)*"/gs

/** Turns the `/c/a` of Git Bash into `C:/a` on Windows. */
const withDrive = (path: string): string =>
  sep === '/' ? path : path.replace(/^\/([a-z])\//i, (_, drive: string) => `${drive.toUpperCase()}:/`)

/** Returns a command as a person would type it, with its folder. */
export function bareCommand({ command: given, cwd }: Command): BareCommand {
  const line = given.replace(COMMENTS, '').replaceAll(LINE_BREAK, ' ').replaceAll(PROXY, '').trim()
  const [, home, path = '.', rest = line] = CHANGE_FOLDER.exec(line) ?? []
  const folder = (home ? homedir() + path : withDrive(path)).replaceAll('\\ ', ' ')
  const tail = TAIL.exec(rest)
  const isInQuotes = /['"]/.test(rest.slice(0, tail?.index).replaceAll(QUOTED, ''))
  const cut = isInQuotes ? undefined : tail
  return {
    command: rest
      .slice(0, cut?.index)
      .trimEnd()
      .replace(/ 2>&1$/, '')
      .replace(TIMED, '')
      .trimEnd(),
    // Some agents report the folder that the command has changed to.
    cwd: `${cwd}${sep}`.endsWith(sep + join(folder, sep)) ? cwd : resolve(cwd, folder),
    ...(cut ? { tail: cut[0] } : {}),
  }
}

/** Programs that only look at files, and other simple ones. */
const LOOKING =
  /^(?:\[|cat|cd|diff|du|echo|file|find|grep|head|less|ls|nl|pwd|rg|sed -n|stat|tail|test|tree|wc|which)$/
const SIMPLE =
  /^(?:awk|chmod|cp|curl|cut|date|env|export|false|gh|git|jq|kill|ln|mkdir|mv|printf|ps|rm|sed|sleep|sort|tee|touch|tr|true|uniq|xargs)$/

/** The first word of a command, after variables and keywords of the shell. `gh run` prints the logs of other programs. */
const PROGRAM = /^(?:(?:\w+=\S*|do|if|then|else) +)*(gh run\b|sed -n\b|\S+)/
const KEYWORD = /^(?:#.*|for|while|done|fi|\w+=\S*)$/

/** An assignment in PowerShell, up to a literal or to the command whose result it takes. */
const ASSIGNED = /(?<=^|[;\n] ?)\$\w+ ?= ?(?=(['"\d])?)/g

/** Returns a line without proxies, and with programs of Unix in the place of PowerShell's ways to read. */
const asUnix = (command: string): string =>
  command
    .replaceAll(PROXY, '')
    .replaceAll(ASSIGNED, (_, literal?: string) => (literal ? 'echo ' : ''))
    .replaceAll(new RegExp(READING_CMDLET, 'g'), 'cat')

const programsOf = (command: string): readonly string[] =>
  asUnix(command)
    .replaceAll(LINE_BREAK, ' ')
    .replace(COMMENTS, '')
    .replaceAll(QUOTED, '""')
    .split(/&&|\|\|?|[;\n]/)
    .flatMap((part) => PROGRAM.exec(part.trim())?.[1] ?? [])
    .filter((word) => !KEYWORD.test(word))

/** Returns whether a command only looks at files. Its failure, such as finding nothing, needs no fix. */
export const isLooking = (command: string): boolean =>
  programsOf(command).every((one) => LOOKING.test(one)) && riskOf(asUnix(command)) === 'none'

export const isTrivial = (command: string): boolean =>
  programsOf(command).every((one) => LOOKING.test(one) || SIMPLE.test(one))

const MAY_HAVE_FAILED =
  /error|\bfail|\b(?:ERR|fatal|exception|panic|cannot|can't|could not|unable|invalid|missing|denied|not found|not installed|no such|refused)\b|[✖✗×]/i

const mayHaveFailed = (output: string): boolean => MAY_HAVE_FAILED.test(output.replaceAll(NONE_FAILED, ''))

/** Like `mayHaveFailed`, but ignores the packages that an installation lists: `http-errors`, `thiserror`. */
export const mentionsFailure = (output: string): boolean =>
  mayHaveFailed(output.replaceAll(/[a-z_-]error|error[_-]/g, ''))

/** Returns whether npm, pnpm or Yarn installed nothing and ran no script. */
export const isUpToDate = (output: string): boolean =>
  /^(?:success )?(?:Already )?up[ -]to[ -]date\b/m.test(output) && !/^(?:[>$+] |\S+ \w+\$ )/m.test(output)

/** Infers the result of a command from its output, when the rest of the line hides its exit code. */
export function endByOutput({ command, tail = '' }: BareCommand, printed: string): 'failed' | 'passed' | 'unclear' {
  // Such commands print the content of files, which may contain error messages.
  if (isTrivial(command)) return 'unclear'
  const [filters = '', ending = ''] = tail.split(/;|\|\|/)
  const code = filters === '' || ending.includes('PIPESTATUS') ? echoedCode(ending, printed) : undefined
  if (code !== undefined) return code === 0 ? 'passed' : code === TIMED_OUT ? 'unclear' : 'failed'
  const output = withoutWrapping(printed)
  if (showsError(output)) return 'failed'
  if (mayHaveFailed(output)) return 'unclear'
  const lines = output.split('\n')
  const isWhole = lines.length + TRIMMED_MAX < Math.min(...filters.split('|').slice(1).map(linesKeptBy))
  return isWhole || (isPassed(lines) && !/\b(?:head|grep|rg|sed)\b/.test(filters)) ? 'passed' : 'unclear'
}

/** Returns the exit code that `echo "exit: $?"` printed. */
function echoedCode(ending: string, output: string): number | undefined {
  const label = /echo(.*?)\$(?:\?|\{PIPESTATUS\[0\]\})["']?\s*$/.exec(ending)?.[1]?.replaceAll(/["']/g, '').trim()
  if (label === undefined) return undefined
  const codes = output
    .split('\n')
    .flatMap((line) => (line.startsWith(label) ? [line.slice(label.length).trim()] : []))
  const last = codes.findLast((code) => /^\d{1,3}$/.test(code))
  return last === undefined ? undefined : Number(last)
}

/** Empty lines that an agent may have removed around the output. */
const TRIMMED_MAX = 2
const LINES_BY_DEFAULT = 10

/** Returns the number of lines up to which a filter changes nothing. */
function linesKeptBy(filter: string): number {
  if (/^\s*(?:cat|tee)\b/.test(filter)) return Infinity
  const cut = /^\s*(?:head|tail)(?:\s+-(?:n\s*)?(\d+))?\s*$/.exec(filter)
  return cut ? Number(cut[1] ?? LINES_BY_DEFAULT) : 0
}

/**
 * Returns what tells failures with one message apart: the file, the number of errors, and the line if the message has no
 * parameters, as with many failed tests.
 */
export function placeOfError({ occurrences, primary }: Problem): string {
  return `${primary?.file} ${occurrences.length} ${primary?.params.length === 0 ? primary.line : ''}`
}
