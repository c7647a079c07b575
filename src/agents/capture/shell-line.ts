import { resolve, sep } from 'node:path'
import { isPassed, showsError } from '../../resolve/index.ts'
import { riskOf } from '../../safety/index.ts'

/* Agents seldom run a command bare: they change into the folder first, and cut its output. */

export interface BareCommand {
  readonly command: string
  readonly cwd: string
  /** Programs that the output went through, such as `| tail -20`. Their exit code hides that of the command. */
  readonly filters?: string
}

const CHANGE_FOLDER = /^cd\s+["']?([^"'&;|$~]+?)["']?\s*&&\s*(.+)$/s
/** Filters that write no file, except a log. */
const FILTERS = /(?<!\|)(?:\|\s*(?:cat|head|tail|grep|tee(?=[^|]*(?:log|\/tmp\/)))\b[^|&;>]*)+$/
const QUOTED = /'[^']*'|"[^"]*"/g

/** Returns a command as a person would type it, with its folder. */
export function bareCommand({ command: line, cwd }: Pick<BareCommand, 'command' | 'cwd'>): BareCommand {
  const [, folder = '.', rest = line.trim()] = CHANGE_FOLDER.exec(line.trim()) ?? []
  const filters = FILTERS.exec(rest)
  const isInQuotes = /['"]/.test(rest.slice(0, filters?.index).replaceAll(QUOTED, ''))
  const cut = isInQuotes ? undefined : filters
  return {
    command: rest
      .slice(0, cut?.index)
      .trimEnd()
      .replace(/ 2>&1$/, '')
      .trimEnd(),
    // Some agents report the folder that the command has changed to.
    cwd: cwd.endsWith(`${sep}${folder}`) ? cwd : resolve(cwd, folder),
    ...(cut ? { filters: cut[0] } : {}),
  }
}

/** Programs that only look at files, and other simple ones. */
const LOOKING = /^(?:\[|cat|cd|diff|du|echo|file|find|grep|head|less|ls|pwd|rg|stat|tail|test|tree|wc|which)$/
const SIMPLE =
  /^(?:awk|chmod|cp|curl|date|env|export|false|git|jq|kill|ln|mkdir|mv|printf|ps|rm|sed|sleep|sort|tee|touch|true|uniq|xargs)$/

const programsOf = (command: string): readonly string[] =>
  command.split(/&&|\|\|?|;/).map((part) => /^(?:\w+=\S* )*(\S+)/.exec(part.trim())?.[1] ?? 'true')

/** Returns whether a command only looks at files. That it finds none is an answer, and needs no fix. */
export const isLooking = (command: string): boolean =>
  programsOf(command).every((one) => LOOKING.test(one)) && riskOf(command) === 'none'

export const isTrivial = (command: string): boolean =>
  programsOf(command).every((one) => LOOKING.test(one) || SIMPLE.test(one))

const NONE_FAILED = /\b0 (?:errors?|fail\w*)|\b(?:errors?|fail\w*):? 0\b/gi
const MAY_HAVE_FAILED =
  /error|\bfail|\b(?:ERR|fatal|exception|panic|cannot|denied|not found|no such|refused)\b|[✖✗×]/i

/** Returns how a command ended whose exit code a pipe hides, by its output. */
export function endOfPiped({ command, filters = '' }: BareCommand, output: string): 'failed' | 'passed' | 'unclear' {
  // What they print is the content of a file, errors included.
  if (isTrivial(command)) return 'unclear'
  if (showsError(output)) return 'failed'
  if (MAY_HAVE_FAILED.test(output.replaceAll(NONE_FAILED, ''))) return 'unclear'
  const lines = output.split('\n')
  const isWhole = lines.length + TRIMMED_MAX < Math.min(...filters.split('|').slice(1).map(linesKeptBy))
  return isWhole || (isPassed(lines) && !/\b(?:head|grep)\b/.test(filters)) ? 'passed' : 'unclear'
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
