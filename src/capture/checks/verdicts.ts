import type { Lineage, NamedCommit } from '../../repository/index.ts'
import type { FailedTest } from '../../resolve/index.ts'
import { type Flake, flakesIn } from './flakes.ts'
import { type CheckRun, type MachineRuns, showsPass } from './run.ts'

/* Decides what the observed runs say about a failed test. A wrong excuse hides a regression, so doubt gives `unknown`. */

export type Test = Pick<FailedTest, 'error' | 'id' | 'isRetried'>

/** The asker's own run. `key` is empty for a pasted output, and `streak` is that of no other run unless it was watched. */
export interface AskedRun extends CheckRun {
  readonly machine: string
}

/** A run that shows a test's result. `error` is undefined if it passed. */
export interface Sighting {
  readonly run: MachineRuns['runs'][number]
  readonly of: MachineRuns
  readonly error: string | undefined
}

/** What Git says about the asker's base. `own`: commits that the asker has just made. */
export interface Ancestry extends Lineage {
  readonly own: ReadonlySet<string>
}

export type TestFinding =
  | { readonly is: 'nothing' | 'retried' }
  | { readonly is: 'flaky'; readonly seen: Sighting; readonly failed: number; readonly of: number }
  | { readonly is: 'here' | 'same-code' | 'steady' | 'new'; readonly seen: Sighting }
  | {
      readonly is: 'own-commit' | 'proven' | 'proven-own'
      readonly seen: Sighting
      readonly commits: readonly NamedCommit[]
    }
  | {
      readonly is: 'before'
      readonly seen: Sighting
      /** The commits after its last pass, up to its first failure, the newest first. */
      readonly commits: readonly NamedCommit[]
      readonly mended: Sighting | undefined
    }
  | { readonly is: 'elsewhere'; readonly seen: Sighting; readonly back: number }

/** Failures in a row on the asker's code from which a flake of other code explains nothing. */
const STEADY_MIN = 3
/** The newest runs of each machine that count, except for flakes. */
const RUNS_MAX = 500

/** The runs that can say something about an output's tests. */
export interface RunEvidence {
  /** For each test: the runs that show its result, the oldest first. */
  readonly sightings: (test: Test) => readonly Sighting[]
  readonly isEmpty: boolean
}

/** Returns the commands that run the tests of an output: its own, or else the one with its runner and tests. */
function keysFor(
  { key, ran, runner }: Pick<CheckRun, 'key' | 'ran' | 'runner'>,
  machines: readonly MachineRuns[],
  failing: readonly Sighting[],
): ReadonlySet<string> {
  if (key !== '') return new Set([key])
  const isLike = (run: CheckRun): boolean => ran > 0 && run.ran === ran && run.runner === runner
  const alike = new Set(machines.flatMap(({ runs }) => runs.filter(isLike).map((run) => run.key)))
  const sharing = alike.intersection(new Set(failing.map(({ run }) => run.key)))
  return sharing.size > 0 || alike.size > 1 ? sharing : alike
}

export function evidenceFor(
  asked: Pick<CheckRun, 'key' | 'ran' | 'runner'>,
  tests: readonly Test[],
  machines: readonly MachineRuns[],
): RunEvidence {
  const failures = new Map(tests.map(({ id }) => [id, [] as Sighting[]]))
  for (const of of machines)
    for (const run of of.runs)
      for (const { error, id, isRetried } of run.failed) if (!isRetried) failures.get(id)?.push({ run, of, error })
  const failing = [...failures.values()].flat()
  const own = keysFor(asked, machines, failing)
  const keys = own.union(new Set(failing.map(({ run }) => run.key)))
  const recent = new Map(machines.map((of) => [of, of.runs.filter(({ key }) => keys.has(key)).slice(-RUNS_MAX)]))
  const runs = [...recent].flatMap(([of, own]) => own.map((run) => ({ run, of, error: undefined })))
  const sightings = ({ id }: Test): readonly Sighting[] => {
    const failed = (failures.get(id) ?? []).filter(({ of, run }) => run.at >= (recent.get(of)?.[0]?.at ?? 0))
    const running = own.union(new Set(failed.map(({ run }) => run.key)))
    const passed = runs.filter(({ run }) => running.has(run.key) && showsPass(run, id, asked.runner))
    return [...failed, ...passed].sort((a, b) => a.run.at - b.run.at)
  }
  return { sightings, isEmpty: runs.length === 0 }
}

const hasPassed = ({ error }: Sighting): boolean => error === undefined
const isClean = ({ run }: Sighting): boolean => run.edits === ''

/** Returns the flakes of some tests on each machine, counting the asker's own run. */
export function flakesFor(asked: AskedRun, machines: readonly MachineRuns[]) {
  const ids = new Set(asked.failed.map(({ id }) => id))
  return machines.flatMap((of) =>
    flakesIn(of.machine === asked.machine ? [...of.runs, asked] : of.runs, (id) => ids.has(id)).map((flake) => ({
      ...flake,
      of,
    })),
  )
}

export interface Case {
  readonly asked: AskedRun
  readonly sightings: readonly Sighting[]
  readonly flakes: readonly (Flake & { readonly of: MachineRuns })[]
  /** Returns true for a run with other versions or values of variables, which counts like one on another machine. */
  readonly isOtherSetup?: (one: Sighting) => boolean
  /** Called only if a commit has to be named. */
  readonly ancestry: () => Promise<Ancestry>
  /** Returns a commit of the asker's checkout with the ids of those from it on; undefined if the checkout lacks it. */
  readonly since?: (
    commit: string,
  ) => Promise<{ readonly first: NamedCommit; readonly ids: ReadonlySet<string> } | undefined>
}

export async function findingFor(test: Test, given: Case): Promise<TestFinding> {
  if (test.isRetried) return { is: 'retried' }
  const { asked, sightings } = given
  const isSameCode = ({ edits, head }: CheckRun): boolean =>
    edits !== undefined && edits === asked.edits && head === asked.head
  const { own = [], others = [] } = Object.groupBy(
    sightings.filter(({ run }) => isSameCode(run)),
    (one) => (one.of.machine === asked.machine && !given.isOtherSetup?.(one) ? 'own' : 'others'),
  )
  // A run that gave up early has fewer tests.
  const isProof = (one: Sighting): boolean =>
    hasPassed(one) && (one.run.end === 'passed' || one.run.ran === asked.ran)
  const [ownPass, otherPass] = [own.findLast(isProof), others.findLast(isProof)]

  const flakes = given.flakes.filter(({ error, id }) => id === test.id && error === test.error)
  const isSteady =
    !ownPass && own.length + 1 >= STEADY_MIN && !flakes.some(({ failures }) => failures.some(isSameCode))
  const [last] = flakes
    .flatMap(({ failures, of }) => failures.map((run) => ({ run, of, error: test.error })))
    .sort((a, b) => b.run.at - a.run.at)
  if (last && isSteady) return { is: 'steady', seen: last }
  if (last) {
    const [failed, passed] = [flakes.flatMap((one) => one.failures), flakes.flatMap((one) => one.passes)]
    return { is: 'flaky', seen: last, failed: failed.length, of: failed.length + passed.length }
  }
  if (otherPass && !ownPass) return { is: 'here', seen: otherPass }
  if (ownPass && (own.at(-1) === ownPass || (asked.edits === '' && asked.head === asked.base)))
    return { is: 'same-code', seen: ownPass }
  if (sightings.length === 0) return { is: 'nothing' }
  return (await proven(test, given)) ?? (await atBase(test, given)) ?? elsewhere(test, given)
}

/** Finds a culprit that `why` has proven, unless the test has passed at a later commit that the asker has. */
async function proven(test: Test, { ancestry, asked, sightings, since }: Case): Promise<TestFinding | undefined> {
  const seen = sightings.findLast(({ error, run }) => error === test.error && run.proof?.commit)
  const found = seen && (await since?.(seen.run.head))
  if (!found || sightings.some((one) => hasPassed(one) && isClean(one) && found.ids.has(one.run.head)))
    return undefined
  const isOwn = !found.ids.has(asked.base ?? asked.head) || (await ancestry()).own.has(seen.run.head)
  return { is: isOwn ? 'proven-own' : 'proven', seen, commits: [found.first] }
}

/** Judges by the clean checkouts of the asker's base. The asker's own machine decides; else all others must agree. */
async function atBase(test: Test, { ancestry, asked, sightings }: Case): Promise<TestFinding | undefined> {
  const clean = sightings.filter(isClean)
  const newest = new Map(clean.filter(({ run }) => run.head === asked.base).map((one) => [one.of.machine, one]))
  const isOnBase = asked.edits === '' && asked.head === asked.base
  const now = { run: asked, of: { machine: asked.machine, by: '', runs: [], environments: {} }, error: test.error }
  // A pasted output may come from any checkout.
  const own = newest.get(asked.machine) ?? (isOnBase && newest.size === 0 && asked.key !== '' ? now : undefined)
  const deciding = own ? [own] : [...newest.values()]
  const seen = deciding.at(-1)
  if (!seen) return undefined
  if (deciding.every(hasPassed)) return isOnBase ? { is: 'nothing' } : { is: 'new', seen }
  if (test.error === '' || deciding.some(({ error }) => error !== test.error)) return { is: 'nothing' }

  const { ahead, back, own: made } = await ancestry()
  const byCommit = new Map(clean.map((one) => [one.run.head, one]))
  const end = back.findIndex(({ id }, at) => at > 0 && byCommit.has(id) && byCommit.get(id)?.error !== test.error)
  const start = back.slice(0, end).findLastIndex(({ id }) => byCommit.has(id))
  const passed = byCommit.get(back[end]?.id ?? '')
  const commits = passed && hasPassed(passed) ? back.slice(Math.max(0, start), end) : []
  const mine = commits.filter(({ id }) => made.has(id))
  if (passed && mine.length > 0) return { is: 'own-commit', seen: passed, commits: mine }
  // The asker's own run is no news by itself.
  if (seen === now && commits.length === 0) return undefined
  const isLater = ({ run }: Sighting): boolean =>
    ahead.some(({ id }) => id === run.head) ||
    (run.head === run.base && run.at > seen.run.at && !back.some(({ id }) => id === run.head))
  const later = clean.filter(isLater)
  const mended = later[later.findLastIndex((one) => !hasPassed(one)) + 1]
  return { is: 'before', seen, commits, mended }
}

/** Finds a failure at an older commit, or under edits of other files, after which the test has not passed. */
async function elsewhere(test: Test, { ancestry, asked, sightings }: Case): Promise<TestFinding> {
  const mine = asked.work && new Set(asked.work)
  const since = sightings.slice(sightings.findLastIndex(hasPassed) + 1)
  // Work that the asker has carried to a newer base still has most of its files.
  const isOtherWork = ({ base, work }: CheckRun): boolean => {
    const shared = work && mine?.intersection(new Set(work)).size
    return (
      shared === 0 || (work !== undefined && shared !== undefined && base !== asked.base && 2 * shared < work.length)
    )
  }
  const failures = since.filter(({ error, run }) => error === test.error && error !== '' && isOtherWork(run))
  const { back = [] } = failures.length > 0 ? await ancestry() : {}
  const behind = ({ run }: Sighting): number => back.findIndex(({ id }) => id === run.base)
  const seen = failures.findLast((one) => behind(one) >= 0)
  return seen ? { is: 'elsewhere', seen, back: behind(seen) } : { is: 'nothing' }
}
