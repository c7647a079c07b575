import { firstChars, lastChars, oneLine, shortHash } from '../../common/index.ts'
import { redactOutput } from '../../privacy/safety/index.ts'
import { withoutEscapes } from '../text/clean.ts'
import { REPORT } from '../text/escaped.ts'
import { diagnosticsIn, failuresIn, matchesOf, outputFrom, type PrintedFailure } from './failures.ts'
import { readJunit } from './junit.ts'
import { RUNNERS } from './runners.ts'

/* Reads which tests of an output have failed, and whether the others have run. */

export interface FailedTest {
  /** Without secrets. */
  readonly name: string
  /** Hashes that are equal on all machines: of its name, and of its error, which is empty if the output lacks it. */
  readonly id: string
  readonly error: string
  /** The first line of its error without secrets, and all that was printed about it. */
  readonly message: string
  readonly text: string
  /** Its runner says that it passed on a retry. */
  readonly isRetried?: true | undefined
}

export interface TestReport {
  /** The names of the runners, or of the compiler or linter; empty if the output is of none. */
  readonly runner: string
  readonly failed: readonly FailedTest[]
  readonly notLoaded: readonly string[]
  /** Tests that passed or failed; 0 if the output does not say. */
  readonly ran: number
  /** The run came to its end, and every failure that its summary counts is named. */
  readonly isWhole: boolean
  /** The failures are those of a compiler or linter. */
  readonly isDiagnostics: boolean
}

/** The end of an output that is read. Characters. */
const OUTPUT_CHARS = 2 * 1024 * 1024
const LINE_CHARS = 600
const NAME_CHARS = 200
const ERROR_LINES = 6

/** A line of `gh run view --log`: its job and step. */
const JOB = /^([^\t\n]{1,200})\t[^\t\n]{0,200}\t(?=\ufeff?\d{4}-\d\d-\d\dT)/
/** What GitHub, BuildKit, Turborepo, pnpm and Compose put before each line. */
const PREFIX =
  /^(?:\d{4}-\d\d-\d\dT[\d:.]+Z (?:##\[\w+\])?)?(?:#\d+ [\d.]+ |[@\w./-]+[: ](?:test|lint|build|check|typecheck)[\w:-]*: ?|[\w.-]+-\d +\| )?/
/** Lines of a failure that change with the code around it: frames, source lines, and the fields of TAP. */
const AROUND =
  /^(?:at |❯ |>? ?\d+ ?\||\||\^|---$|thread '|\S+:\d+:(?: in \S+| \w+)?$|(?:duration_ms|location|type|failureType|stack):|error: \|-|\S+ \(\S+:\d+:\d+\)$)/
/** Parts of an error that differ between runs and machines: folders, positions, ids, times and large numbers. */
const OF_ONE_RUN =
  /(?<![\w.@~-])(?:[\w.@~:-]*[/\\])+|(?<=\.\w{1,5})(?::\d+){1,2}|\b(?=[a-f-]*\d)[\da-f-]{7,}\b|0x\w+|[\d:.]{8,}|\b[\d.]+ ?m?s\b|\d{5,}/g
/** Folders in a name depend on where its command has run. */
const FOLDERS = /(?<!\S)\S*[/\\](?=[^\s/\\]+\.\w{1,5}(?::| >))/g

const FAILED = /(\d+) (?:failed|failing|fail|errors?|timed out)\b|\b(?:fail|cancelled|Failures:|Errors:) +(\d+)/g
const PASSED = /(\d+) (?:passed|passing|pass|flaky)\b|\bpass +(\d+)/g
const sumOf = (summary: string, counts: RegExp): number =>
  summary.matchAll(counts).reduce((sum, [, before, after]) => sum + Number(before ?? after), 0)

/** Returns the jobs in the log of a build, each with its lines; none for any other text. */
export function jobsIn(log: string): ReadonlyMap<string, string> {
  const lines = firstChars(log, 1_000)
    .split('\n')
    .some((line) => JOB.test(line))
    ? lastChars(log, 8 * OUTPUT_CHARS).split('\n')
    : []
  const jobs = Map.groupBy(lines, (line) => line.slice(0, line.indexOf('\t') + 1).trim())
  jobs.delete('')
  return new Map(jobs.entries().map(([job, own]) => [job, own.join('\n')]))
}

/** Returns the lines of a failure's error, without what its test and its runner have printed before and after it. */
function errorIn(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim())
  // pytest marks them.
  const marked = lines.flatMap((line) => /^E {2,}(.*)/.exec(line)?.[1] ?? [])
  const own = lines.slice(
    Math.max(
      0,
      lines.findIndex((line) => /^(?:error|\w*Error|panic)\b/.test(line)),
    ),
  )
  const end = own.findIndex(
    (line, at) => at > 0 && (/^(?:at|❯) /.test(line) || line + own[at + 1] + own[at + 2] === ''),
  )
  return (marked.length > 0 ? marked : own.slice(0, end < 0 ? undefined : end)).filter(
    (line) => line !== '' && !AROUND.test(line),
  )
}

function testOf({ isRetried, key, parts, text }: PrintedFailure, folder: string | undefined): FailedTest {
  const said = errorIn(text)
  const stable = said.slice(0, ERROR_LINES).map((line) => firstChars(line, 2 * NAME_CHARS).replaceAll(OF_ONE_RUN, ''))
  const shown = (one: string): string => firstChars(oneLine(redactOutput(firstChars(one, 1_000)).text), NAME_CHARS)
  return {
    name: shown(folder ? parts.join(' > ').replace(`${folder}/`, '') : parts.join(' > ')),
    id: shortHash(key.replaceAll(FOLDERS, ''), 12),
    error: said.length > 0 ? shortHash(stable.join('\n'), 8) : '',
    message: shown(said[0] ?? ''),
    text,
    isRetried: isRetried || undefined,
  }
}

/** Reads the output of a command, or a JUnit report. Names lose `folder`. */
export function readTests(given: string, folder?: string): TestReport {
  const reportOf = (runner: string, all: readonly PrintedFailure[], rest: Partial<TestReport>): TestReport => ({
    runner,
    failed: all.map((one) => testOf(one, folder)),
    notLoaded: [],
    ran: 0,
    isWhole: false,
    isDiagnostics: false,
    ...rest,
  })
  if (REPORT.test(given)) {
    const { all, ran } = readJunit(given)
    return reportOf('junit', all, { ran, isWhole: ran > 0 })
  }
  const lines = withoutEscapes(lastChars(given, OUTPUT_CHARS)).split(/[\n\r]/)
  const output = outputFrom(lines.map((line) => line.replace(JOB, '').slice(0, LINE_CHARS).replace(PREFIX, '')))
  const found = RUNNERS.map((runner) => ({
    runner,
    all: failuresIn(output, runner),
    files: matchesOf(output, runner.notLoaded).map(([, file = '']) => file),
    summary: matchesOf(output, runner.summary).join('\n'),
  })).filter(({ all, files, summary }) => all.length + files.length + summary.length > 0)
  const read = found.filter((one) => !found.some(({ runner }) => runner.hides?.includes(one.runner.name)))
  const [all, notLoaded] = [read.flatMap((one) => one.all), [...new Set(read.flatMap(({ files }) => files))]]
  const diagnostics = all.length === 0 && diagnosticsIn(output)
  if (diagnostics && diagnostics.all.length > 0)
    return reportOf(diagnostics.runner, diagnostics.all, { notLoaded, isDiagnostics: true })
  const summaries = read.map(({ summary }) => summary).join('\n')
  const failed = sumOf(summaries, FAILED)
  const hasEnded = read.every(({ runner, summary }) => summary && matchesOf(output, runner.stopped).length === 0)
  return reportOf(read.map(({ runner }) => runner.name).join(), all, {
    notLoaded,
    ran: failed + sumOf(summaries, PASSED),
    isWhole: read.length > 0 && hasEnded && notLoaded.length === 0 && all.length >= failed,
  })
}
