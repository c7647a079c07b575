/** Log level of a line: `quiet` lines are never errors, `''` is unknown. */
export type Severity = '' | 'quiet' | 'warn' | 'error'

/** Lines with their zero-based line numbers in the input. */
export interface NumberedLines {
  readonly lines: readonly string[]
  readonly origins: readonly number[]
}

/** Lines with their log levels. */
export interface LinesWithLevels extends NumberedLines {
  readonly levels: readonly Severity[]
}

/** Returns the lines at these positions, in this order. */
export const picked = ({ levels, lines, origins }: LinesWithLevels, order: readonly number[]): LinesWithLevels => ({
  lines: order.map((at) => lines[at] ?? ''),
  levels: order.map((at) => levels[at] ?? ''),
  origins: order.map((at) => origins[at] ?? 0),
})

/** Replaces each line by any number of lines, which keep its level and its place in the input. */
export function flatMapLines(
  text: LinesWithLevels,
  replace: (line: string, at: number) => readonly string[],
): LinesWithLevels {
  const parts = text.lines.map(replace)
  const order = parts.flatMap((some, at) => some.map(() => at))
  return { ...picked(text, order), lines: parts.flat() }
}

/** Appends the next line to each line that `goesOn`. A joined line has the level and the place of its first row. */
export function joinRows(text: LinesWithLevels, goesOn: (at: number) => boolean): LinesWithLevels {
  const starts = [...text.lines.keys()].filter((at) => at === 0 || !goesOn(at - 1))
  return {
    ...picked(text, starts),
    lines: starts.map((at, nth) => text.lines.slice(at, starts[nth + 1]).join('')),
  }
}

const QUIET =
  /^(?:trace|trac|trc|debug|debu|debg|dbug|dbg|info|inf|information|notice|verbose|silly|http|log|config|fine|finer|finest|success|[tdivn]|[-.*])$/i
const WARN = /^(?:warn|warning|wrn|w)$/i
/** Highest quiet level and highest warning level of pino and bunyan. */
const QUIET_MAX = 30
const WARN_MAX = 40
/** Syslog levels, where lower is more severe. */
const SYSLOG_ERROR_MAX = 3
const SYSLOG_WARN = 4

export function severityOf(word: string | undefined): Severity {
  const plain = word?.replace(/:\s*$/, '') ?? ''
  if (plain === '') return ''
  if (QUIET.test(plain)) return 'quiet'
  return WARN.test(plain) ? 'warn' : 'error'
}

/** Reads a numeric level: syslog if it has one digit, otherwise pino or bunyan. */
export function numericSeverity(level: number): Severity {
  if (level < 10) return level <= SYSLOG_ERROR_MAX ? 'error' : level === SYSLOG_WARN ? 'warn' : 'quiet'
  if (level <= QUIET_MAX) return 'quiet'
  return level <= WARN_MAX ? 'warn' : 'error'
}
