import type { TestVerdict } from '../../answer/schemas/index.ts'
import { ago, counted, firstChars, HOUR_MS, lazily } from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import {
  findRoot,
  type NamedCommit,
  readAncestors,
  readCommitsFrom,
  readLineage,
  readMadeCommits,
} from '../../repository/index.ts'
import type { FailedTest, TestReport } from '../../resolve/index.ts'
import { type CommandPlace, type Difference, differencesBetween, type Facts, readFacts } from '../runs/index.ts'
import { type CheckedCode, hashOfFacts, readCode, resultOf, sharedFactsOf, VERSIONS_MS_MAX } from './observe.ts'
import { FAILED_MAX, type MachineRuns } from './run.ts'
import { type Ancestry, evidenceFor, findingFor, flakesFor, type Sighting, type TestFinding } from './verdicts.ts'

/* Reads the asker's checkout for the verdicts of an output, and words them. */

/** What is known of a project's runs. */
export interface RunHistory {
  readonly machines: readonly MachineRuns[]
  /** The asker's machine, and the streak that its command continues. */
  readonly self: string
  readonly streak?: number | undefined
}

export interface TestQuestion {
  readonly report: TestReport
  readonly tests: readonly FailedTest[]
  readonly folder: string
  /** Hash of the command; empty if it is not known. */
  readonly key: string
  readonly shell?: CommandPlace | undefined
  /** The asker's session, and its start in milliseconds since 1970. */
  readonly session?: string | undefined
  readonly since?: number | undefined
  /** The output is that of a build, which ran the asker's commit on another machine. */
  readonly isOfBuild?: boolean | undefined
  /** A build asks, whose change is its commit, also on the default branch. */
  readonly isCommitOwn?: boolean | undefined
}

/** `isNews`: an agent cannot know it from its own session. */
export type JudgedTest = TestVerdict & { readonly isNews?: boolean }

/** Without a session, a person's own work is what they have committed within a working day. */
const WORKING_MS = 8 * HOUR_MS
const VERSIONS = { versionsMsMax: VERSIONS_MS_MAX, waitMs: 500 }
const DIFFERENCES_MAX = 4
const SUBJECT_CHARS = 60

const VERDICTS = {
  nothing: 'unknown',
  retried: 'flaky',
  flaky: 'flaky',
  here: 'here',
  'same-code': 'unknown',
  steady: 'unknown',
  new: 'new',
  'own-commit': 'new',
  before: 'before',
  proven: 'before',
  'proven-own': 'new',
  elsewhere: 'unknown',
} as const satisfies Record<TestFinding['is'], TestVerdict['verdict']>

/** Returns the verdicts that need no earlier run. */
export const unjudged = ({ isRetried, message, name }: FailedTest): JudgedTest =>
  isRetried
    ? { name, message, verdict: 'flaky', why: 'it passed on a retry', excused: true }
    : { name, message, verdict: 'unknown' }

export async function judge(
  question: TestQuestion,
  { machines, self, streak = -1 }: RunHistory,
): Promise<readonly JudgedTest[]> {
  const { folder, isOfBuild, key, report, shell, tests } = question
  const result = { ...resultOf(report, tests, { hasPassed: false }), key }
  const evidence = evidenceFor(result, tests.slice(0, FAILED_MAX), machines)
  const [root, at] = [findRoot(folder), Date.now()]
  const code =
    tests.length > 0 && !evidence.isEmpty && (await readCode(root, isOfBuild ? { edits: Promise.resolve('') } : {}))
  if (!code) return tests.map(unjudged)
  const hasSameCode = machines.some(({ runs }) =>
    runs.some((run) => run.head === code.head && run.edits === code.edits),
  )
  const facts = shell && hasSameCode && !isOfBuild ? await readFacts(shell, VERSIONS).facts : undefined
  const machine = isOfBuild ? '' : self
  const asked = { ...result, ...code, at, ms: 0, environment: hashOfFacts(facts ?? {}), streak, machine }
  const ancestry = lazily(() => readAncestry(root, code, question))
  const since = async (commit: string) => {
    const [[first], ids] = await Promise.all([
      readAncestors(root, commit, 1),
      readCommitsFrom(root, commit, code.head),
    ])
    return first && ids.size > 0 ? { first, ids } : undefined
  }
  const flakes = flakesFor(asked, machines)
  const isOtherSetup = (one: Sighting): boolean =>
    facts !== undefined && differencesFrom(one, facts).valued.length > 0
  const judged = tests.map(async (test, place): Promise<JudgedTest> => {
    const sightings = place < FAILED_MAX ? evidence.sightings(test) : []
    const found = await findingFor(test, { asked, ancestry, flakes, isOtherSetup, sightings, since })
    if (!('seen' in found)) return unjudged(test)
    const { of, run } = found.seen
    const excused = ['flaky', 'here', 'before', 'proven', 'elsewhere'].includes(found.is)
    const differences =
      found.is === 'here' && facts ? Object.values(differencesFrom(found.seen, facts)).flat() : undefined
    return {
      ...unjudged(test),
      verdict: VERDICTS[found.is],
      why: wordsFor(found, (one) => whoSaw(one, self, at), differences),
      ...(excused && { excused }),
      ...(run.proof && { proven: true }),
      seen: { by: of.by, at: new Date(run.at).toISOString(), commit: run.head },
      ...('commits' in found && { commits: found.commits.map(({ id }) => id) }),
      ...(found.is === 'before' && found.mended && { mended: found.mended.run.head }),
      ...(differences && { differences }),
      isNews: excused && (found.is === 'flaky' || run.session === undefined || run.session !== question.session),
    }
  })
  return Promise.all(judged)
}

async function readAncestry(
  root: string,
  { edits, head, base = head }: CheckedCode,
  { isCommitOwn, since = Date.now() - WORKING_MS }: TestQuestion,
): Promise<Ancestry> {
  const [lineage, made] = await Promise.all([readLineage(root, base), readMadeCommits(root, since)])
  return { ...lineage, own: isCommitOwn && !edits ? new Set([head]) : made }
}

/** Returns what differs from a machine on which a test passes: values first, and then variables that only one has. */
function differencesFrom({ of, run }: Sighting, facts: Facts): Record<'valued' | 'named', readonly string[]> {
  const there = of.environments[run.environment]
  const all = there ? differencesBetween(there, sharedFactsOf(facts)) : []
  const { both = [], one = [] } = Object.groupBy(all, ({ from, to }) => (from && to ? 'both' : 'one'))
  // A runtime that is missing on one side may only have been slow to say its version.
  const variables = one.filter(({ kind }) => kind === 'variable')
  const isNamed = ({ from, to }: Difference): boolean => (from ?? to) === 'set'
  const textOf = ({ from = 'unset', name, to = 'unset' }: Difference): string => `${name} ${to} (there ${from})`
  return {
    valued: [...both, ...variables.filter((each) => !isNamed(each))].map(textOf),
    named: variables.filter(isNamed).map(textOf),
  }
}

const short = (commit: string): string => commit.slice(0, 7)

const whoSaw = ({ of, run }: Sighting, self: string, now: number): string =>
  run.at === now ? '' : ` (${of.machine === self ? 'this machine' : of.by}, ${ago(now - run.at)} ago)`

function named(commits: readonly NamedCommit[]): string {
  const [newest, oldest] = [commits[0], commits.at(-1)]
  if (!newest || !oldest) return ''
  if (commits.length > 1) return `one of ${commits.length} commits, ${short(oldest.id)} to ${short(newest.id)}`
  // Anyone may have written a subject.
  const { suspicious, value } = inbound(newest.subject)
  return suspicious.length > 0 ? short(newest.id) : `${short(newest.id)} "${firstChars(value, SUBJECT_CHARS)}"`
}

function wordsFor(
  found: Extract<TestFinding, { readonly seen: Sighting }>,
  who: (seen: Sighting) => string,
  differences: readonly string[] = [],
): string {
  const [by, commit] = [who(found.seen), short(found.seen.run.head)]
  switch (found.is) {
    case 'flaky':
      return `failed ${found.failed} of ${found.of} times on unchanged code${by}`
    case 'here': {
      const more = differences.length > DIFFERENCES_MAX ? `, and ${differences.length - DIFFERENCES_MAX} more` : ''
      const listed =
        differences.length > 0 ? `; here: ${differences.slice(0, DIFFERENCES_MAX).join(', ')}${more}` : ''
      return `the same code passes at ${commit}${by}${listed}`
    }
    case 'same-code':
      return `passed on this very code${by}`
    case 'steady':
      return `fails every time on your code; at ${commit} only sometimes${by}`
    case 'new':
      return `passed at ${commit}, before your edits`
    case 'own-commit':
      return `passed at ${commit}, before your own work: ${named(found.commits)}`
    case 'proven':
    case 'proven-own': {
      const packages = found.seen.run.proof?.packages
        ?.map(({ from, name, to }) => `${name} ${from} → ${to}`)
        .join(', ')
      return `broke with ${packages ? `${packages} in ` : ''}${named(found.commits)}; proven by experiment${by}`
    }
    case 'before': {
      const since = found.commits.length > 0 ? `; since ${named(found.commits)}` : ''
      const mended = found.mended ? `; passes again at ${short(found.mended.run.head)}${who(found.mended)}` : ''
      return `${by ? `fails before your change too${by}` : 'fails without your change'}${since}${mended}`
    }
    case 'elsewhere': {
      const where = [
        found.back > 0 && `${counted(found.back, 'commit')} back`,
        found.seen.run.work?.length && 'under other edits',
      ]
      return `${['also failed without your change', ...where].filter(Boolean).join(', ')}${by}; no pass since`
    }
  }
}
