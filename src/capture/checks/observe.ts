import { firstChars, shortHash } from '../../common/index.ts'
import { searchRepository } from '../../privacy/projects/index.ts'
import { redactDeep, withoutKeys } from '../../privacy/safety/index.ts'
import { shapeOfItem } from '../../privacy/shape/index.ts'
import { readBase, readChangedFiles, readEditState, readHead } from '../../repository/index.ts'
import { type FailedTest, type Problem, isRecognised, type TestReport } from '../../resolve/index.ts'
import { type CommandPlace, type Facts, readFacts, readRunKey } from '../runs/index.ts'
import { type CheckRun, FAILED_MAX, SharedFacts, WORK_MAX } from './run.ts'

/* Makes the record of a run from its output and its checkout. */

/** The code on which a command has run. */
export type CheckedCode = Pick<CheckRun, 'base' | 'edits' | 'head' | 'work'>

/** Age up to which the versions of runtimes are used again. Milliseconds. */
export const VERSIONS_MS_MAX = 600_000

/** A command whose result says whether a project is sound, although it runs no tests. */
const CHECK =
  /\b(?:\w*test\w*|jest|mocha|\w*spec|\w*lint|check|typecheck|tsc|vet|clippy|mypy|build|compile|verify|make)\b/

/** A line that runs on other code than it leaves behind. */
const SWITCHES = /\bgit (?:stash|checkout|switch|restore|reset)\b/

export const isCheck = (command: string): boolean => CHECK.test(command)

export const isCheckRun = (command: string, { runner }: TestReport): boolean =>
  (runner !== '' || CHECK.test(command)) && !SWITCHES.test(command)

/** Returns undefined without a commit. `edits`: their hash, if the caller reads it anyway. */
export async function readCode(
  root: string,
  { edits = readEditState(root, Date.now()), withWork = true } = {},
): Promise<CheckedCode | undefined> {
  const head = await readHead(root)
  if (head === undefined) return undefined
  const [state, base] = await Promise.all([edits, readBase(root, head)])
  const isBase = state === '' && base === head
  const files = isBase ? [] : withWork && base !== undefined ? await readChangedFiles(root, base, head) : undefined
  const code = files?.some((file) => !file.endsWith('.md')) ? files.filter((file) => !file.endsWith('.md')) : files
  const work = code && code.length <= WORK_MAX ? code.map((file) => shortHash(file, 4)) : undefined
  return { head, edits: state, base, work }
}

/** Returns a failed check without tests as one test. `key`: the hash of its command. */
export function wholeCommand(command: string, key: string, problem: Problem | undefined): readonly FailedTest[] {
  if (!problem?.primary || !isRecognised(problem)) return []
  const { message } = problem.primary
  const error = shortHash(`${problem.primary.template}\n${message.replaceAll(/\S*[/\\\d]\S*/g, '')}`, 8)
  return [{ name: firstChars(withoutKeys(command), 200), id: key, error, message, text: '' }]
}

/** Returns what an output says about a run. `hasPassed`: its exit code was 0, and nothing hid that. */
export function resultOf(
  { isDiagnostics, isWhole, ran, runner }: TestReport,
  tests: readonly FailedTest[],
  { hasPassed, isFiltered }: { readonly hasPassed: boolean; readonly isFiltered?: boolean | undefined },
): Pick<CheckRun, 'end' | 'failed' | 'ran' | 'runner'> {
  const failed = tests
    .filter(({ isRetried }) => isRetried ?? !hasPassed)
    .slice(0, FAILED_MAX)
    .map(({ error, id, isRetried, name }) => ({ id, error, name, isRetried }))
  // Without a summary, a filter may have removed failures.
  const hasAll = (isFiltered ? isWhole && ran > 0 : isWhole || isDiagnostics) && tests.length <= FAILED_MAX
  return { runner, ran, failed, end: hasPassed ? 'passed' : hasAll ? 'whole' : 'cut' }
}

export const hashOfFacts = (facts: Facts): string =>
  shortHash(Object.entries(facts).map(String).toSorted().join(), 12)

export const sharedFactsOf = (facts: Facts): Facts =>
  Object.fromEntries(
    Object.entries(facts).filter(([name, value]) => SharedFacts.safeParse({ [name]: value }).success),
  )

/** Returns the names of failed tests as they may leave the machine. */
export async function shapesOf(root: string, { failed }: Pick<CheckRun, 'failed'>): Promise<readonly string[]> {
  const given = { names: failed.map(({ name }) => name), error: undefined }
  const { fields } = await searchRepository(root, (repository) => shapeOfItem(given, repository))
  return redactDeep(fields.names).value.map((name) => firstChars(name, 400))
}

export const withNames = <Run extends CheckRun>(run: Run, names: readonly string[]): Run => ({
  ...run,
  failed: run.failed.map((one, at) => ({ ...one, name: names[at] ?? '' })),
})

/** A check that has ended. */
export interface EndedCheck {
  readonly place: CommandPlace
  readonly report: TestReport
  readonly problem?: Problem | undefined
  readonly code: Promise<CheckedCode | undefined>
  readonly hasPassed: boolean
  readonly isFiltered?: boolean | undefined
  readonly when: Pick<CheckRun, 'at' | 'ms' | 'streak'>
}

/** Returns the record of a run; undefined outside a repository. `place` has the command as a person would type it. */
export async function observe(observed: EndedCheck) {
  const { hasPassed, place, problem, report, when } = observed
  const [{ command: key, project }, code, facts] = await Promise.all([
    readRunKey(place),
    observed.code,
    readFacts(place, { versionsMsMax: VERSIONS_MS_MAX }).facts,
  ])
  const tests = report.runner === '' && !hasPassed ? wholeCommand(place.command, key, problem) : report.failed
  const result = resultOf(report, tests, observed)
  if (!code || (result.end === 'cut' && tests.length === 0)) return undefined
  const run: CheckRun = { ...when, ...code, ...result, key, environment: hashOfFacts(facts) }
  return { project, run, facts: sharedFactsOf(facts) }
}
