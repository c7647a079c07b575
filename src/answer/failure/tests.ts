import { judge, type JudgedTest, unjudged, wholeCommand } from '../../capture/checks/index.ts'
import { plainCommand, readRunKey } from '../../capture/runs/index.ts'
import { firstChars, isUserQuestion } from '../../common/index.ts'
import { redactOutput } from '../../privacy/safety/index.ts'
import { findRoot } from '../../repository/index.ts'
import { addOrigins } from '../../repository/origin/index.ts'
import { type FailedTest, jobsIn, readTests, understand } from '../../resolve/index.ts'
import {
  type AskedFailure,
  type FailureFinding,
  type FailureQuestion,
  type FailureSource,
  fixesIn,
  type TestedPart,
} from './finding.ts'

/* The sources for the failed tests of an output: their verdicts, and the team's fix for each. */

/** Jobs of a build's log that are read, and different errors of one output that are looked up. */
const JOBS_MAX = 20
const ERRORS_MAX = 10

export function testedParts({ folder, text = '' }: FailureQuestion): readonly TestedPart[] {
  const root = folder && findRoot(folder)
  const jobs = [...jobsIn(text)].slice(0, JOBS_MAX)
  if (jobs.length === 0) return [{ report: readTests(text, root) }]
  return jobs.map(([name, output]) => ({ report: readTests(output, root), job: { name, output } }))
}

/** Returns the answer's fields for tests without any earlier run. They stand if the verdicts come too late. */
export function fieldsOfTests(parts: readonly TestedPart[], judged?: readonly (readonly JudgedTest[])[]) {
  const tests = parts.flatMap(({ job, report }, at) =>
    (judged?.[at] ?? report.failed.map(unjudged)).map(({ isNews: _isNews, ...one }) =>
      job ? { ...one, job: job.name } : one,
    ),
  )
  const notLoaded = parts.flatMap(({ report }) => report.notLoaded)
  return { ...(tests.length > 0 && { tests }), ...(notLoaded.length > 0 && { notLoaded }) }
}

/** A job without failed tests is named with its cause. */
function causeOf({ job, report }: TestedPart): readonly FailureFinding[] {
  const message = job && report.failed.length === 0 && understand({ text: job.output, exitCode: 1 }).primary?.message
  const [line = ''] = redactOutput(message || '').text.split('\n')
  return message ? [{ kind: 'job', text: `${job.name}: ${firstChars(line, 160)}` }] : []
}

async function verdictsOf({
  problem,
  question,
  team,
  tested,
}: AskedFailure): Promise<readonly (readonly JudgedTest[])[]> {
  const { agent, folder, ran, shell } = question
  const place = question.place && plainCommand(question.place)
  const isWanted = place !== undefined || tested.some(({ report }) => report.failed.length > 0)
  if (folder === undefined || !isUserQuestion(agent) || !isWanted) return []
  const keys = readRunKey(place ?? { command: '', cwd: folder })
  const [history, { command }] = await Promise.all([
    team.history?.(
      keys.then(({ project }) => project),
      ran && place,
    ),
    keys,
  ])
  if (!history) return []
  const judged = tested.map(async ({ job, report }) => {
    const key = place && !job ? command : ''
    // A command that has never passed may be no check of this project.
    const runs = history.machines.flatMap((of) => of.runs.filter((run) => run.key === key))
    const isUsual = report.runner === '' && runs.some(({ end }) => end === 'passed')
    const isWhole = place && report.failed.length === 0 && (isUsual || runs.some(({ proof }) => proof))
    const tests = isWhole ? wholeCommand(place.command, key, await problem) : report.failed
    const all = await judge(
      {
        ...ran,
        report,
        tests,
        folder,
        key,
        shell: place ?? shell,
        isOfBuild: !!job,
        isCommitOwn: !!job || agent === 'mcp-swarm ci',
      },
      history,
    )
    return isWhole ? all.filter(({ proven, why }) => (isUsual ? why : proven)) : all
  })
  return Promise.all(judged)
}

export const verdicts: FailureSource = {
  name: 'the runs of tests',
  async find(asked) {
    const [judged, jobs] = [await verdictsOf(asked), asked.tested.flatMap(causeOf)]
    const tests = judged.flat()
    if (tests.length === 0) return jobs
    const fields = fieldsOfTests(asked.tested, judged)
    const isFlaky = !fields.notLoaded && tests.every(({ verdict }) => verdict === 'flaky')
    return [{ kind: isFlaky ? 'flaky' : 'tests', fields, tests }, ...jobs]
  },
}

/** The search for a whole output answers only its first errors. */
export const testFixes: FailureSource = {
  name: "the team's fixes for single tests",
  async find({ clones, question, ranked, team, tested }) {
    const failed = tested.flatMap(({ report }) => (report.isDiagnostics ? [] : report.failed))
    const errors = new Map(failed.filter(({ error }) => error !== '').map((one) => [one.error, one]))
    const { agent, env, folder, project, via, withValues } = question
    const { known } = team
    if (!known || errors.size < 2) return []
    const whole = await ranked
    const ask = async ({ text }: FailedTest) =>
      addOrigins(await known({ agent, env, folder, project, text, via, withValues }), question, (key) =>
        clones?.find(key),
      )
    const also = await Promise.all(errors.values().take(ERRORS_MAX).map(ask))
    const shown = new Set(fixesIn(whole, ({ band }) => (band === 'known' ? band : undefined)).map(({ item }) => item))
    return fixesIn({ ...whole, fixes: [], also }, ({ id }) => (shown.has(id) ? undefined : shown.add(id) && 'team'))
  },
}
