import { counted, firstChars, joinLines, lastChars, oneLine, tokenBound } from '../../common/index.ts'
import type { Answer, TestVerdict } from '../schemas/index.ts'

/* Lays out the verdicts of failed tests. */

const ROWS_MAX = 8
/** Rows with one excuse. */
const EXCUSED_MAX = 2
const NAME_CHARS = 60
const MESSAGE_CHARS = 80
const HOOK_TOKENS = 80
const ORDER = ['new', 'unknown', 'here', 'before', 'flaky']

/** The end of a name tells tests apart, and the start a diagnostic. */
function shortName({ name }: TestVerdict, max: number): string {
  const line = oneLine(name)
  if (line.length <= max) return line
  return line.includes(' > ') || line.includes('::')
    ? `…${lastChars(line, max - 1)}`
    : `${firstChars(line, max - 1)}…`
}

function headOf(tests: readonly TestVerdict[]): string {
  const counts = ORDER.flatMap((verdict) => {
    const { length } = tests.filter((one) => one.verdict === verdict)
    return length > 0 ? `${length} ${verdict}` : []
  })
  return `${counted(tests.length, 'failure')}${counts.length > 1 ? ` (${counts.join(', ')})` : ''}`
}

/** Returns a row for each failed test, those that the reader has to look at first. Without any verdict it only repeats the output. */
export function layOutTests(
  { notLoaded = [], tests = [] }: Pick<Answer, 'notLoaded' | 'tests'>,
  always = false,
): string {
  if (tests.length === 0 || !(always || tests.some(({ job, why }) => why ?? job))) return ''
  const rank = ({ excused, verdict }: TestVerdict): number => ORDER.indexOf(verdict) + (excused ? ORDER.length : 0)
  // The jobs of a matrix fail in the same way.
  const groups = [...Map.groupBy(tests, ({ message, name, why }) => [name, message, why].join()).values()]
  const rows = groups.flatMap((same) => {
    const jobs = [...new Set(same.flatMap(({ job }) => job ?? []))]
    const job =
      jobs.length > 0
        ? oneLine(jobs.length > 2 ? `${jobs[0]} and ${jobs.length - 1} more jobs` : jobs.join(', '))
        : undefined
    return same.slice(0, 1).map((one) => ({ ...one, job }))
  })
  const alike = Map.groupBy(
    rows.toSorted((a, b) => rank(a) - rank(b)),
    ({ verdict, why }) => why ?? verdict,
  )
  const each = Math.ceil(ROWS_MAX / alike.size)
  const shown = [...alike.values()]
    .flatMap((same) => same.slice(0, same[0]?.excused ? Math.min(each, EXCUSED_MAX) : each))
    .slice(0, ROWS_MAX + 1)
  const width = Math.max(...shown.map((one) => shortName(one, NAME_CHARS).length))
  const rowOf = (one: TestVerdict, at: number, all: readonly TestVerdict[]): string => {
    const error = firstChars(one.message, MESSAGE_CHARS)
    const why = one.why && one.why === all[at - 1]?.why ? 'the same' : one.why
    const words = one.job !== undefined && !one.excused ? [error, why === one.why && why] : [why ?? error]
    return `  ${one.verdict.padEnd(7)} ${shortName(one, NAME_CHARS).padEnd(width)}  ${oneLine(words.filter(Boolean).join('; '))}`.trimEnd()
  }
  return joinLines(
    `${headOf(rows)}:`,
    ...[...Map.groupBy(shown, ({ job }) => job)].flatMap(([job, own]) => [job && `${job}:`, ...own.map(rowOf)]),
    rows.length > shown.length && `  and ${rows.length - shown.length} more; --json lists all`,
    notLoaded.length > 0 && `Did not load: ${firstChars(oneLine(notLoaded.join(', ')), 2 * MESSAGE_CHARS)}`,
  )
}

/** Returns the excuses among the verdicts for an agent, with the number of failures that they do not cover. */
export function testsForHook({ notLoaded = [], tests = [] }: Pick<Answer, 'notLoaded' | 'tests'>): string {
  const excused = tests.filter((one) => one.excused)
  const groups = [...Map.groupBy(excused, ({ verdict, why }) => `${verdict === 'flaky' ? 'flaky, ' : ''}${why}`)]
  const written = (count: number, names: number, isBrief = false): string => {
    const told = groups.slice(0, count)
    const lines = told.map(([why, same]) => {
      const listed = same
        .slice(0, names)
        .map(
          (one) =>
            `\`${shortName(isBrief ? { ...one, name: one.name.replace(/.*(?: > |::)/, '') } : one, isBrief ? 32 : 50)}\``,
        )
      return `${listed.join(', ')}${same.length > names ? ` and ${same.length - names} more` : ''}: ${oneLine(isBrief ? why.replaceAll(/ \([^()]* ago\)| on unchanged code/g, '') : why)}.`
    })
    const rest = tests.length + notLoaded.length - told.flatMap(([, same]) => same).length
    return joinLines(
      `mcp-swarm: ${lines.join('\n')}`,
      rest > 0 && `This does not cover ${counted(rest, 'other failure')}.`,
    )
  }
  const forms = [3, 2, 1].flatMap((count) => [written(count, 3), written(count, 1), written(count, 1, true)])
  return excused.length === 0 ? '' : (forms.find((text) => tokenBound(text) <= HOOK_TOKENS) ?? forms.at(-1) ?? '')
}
