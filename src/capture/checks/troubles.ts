import { z } from 'zod'
import { count } from '../../answer/schemas/index.ts'
import { iso } from '../../common/index.ts'
import { flakesIn } from './flakes.ts'
import { type CheckRun, type MachineRuns, Proof, showsPass } from './run.ts'

/* Sums up the runs of a project: the state of its default branch, its flaky and failing tests, and proven culprits. */

const Sighted = z.object({ passed: z.boolean(), commit: z.string(), at: z.string(), by: z.string() })
const history = z.array(Sighted).describe('Its last runs, the oldest first.')

export const Trouble = z.object({
  name: z.string(),
  state: z.enum(['flaky', 'failing']),
  failed: count.describe('Runs that show the state, and in which it failed.'),
  runs: count,
  first_commit: z.string().describe('The commit of its first such failure.'),
  last_at: z.string(),
  lost_ms: count.describe('Duration of all runs in which it has failed so since then.'),
  history,
})
export type Trouble = z.output<typeof Trouble>

/** A command on clean checkouts of the default branch. */
export const BranchCheck = z.object({
  name: z.string().describe('The command if this machine has run it, or else its runner.'),
  passes: z.boolean().describe('At its newest commit, apart from flaky tests.'),
  since: z.string().describe('The oldest commit from which on that is so.'),
  history,
})

export const Culprit = Proof.pick({ packages: true }).extend({
  name: z.string(),
  commit: z.string(),
  at: z.string(),
  by: z.string(),
})

type SeenRun = CheckRun & { readonly by: string }

const HISTORY_MAX = 30
const CHECKS_MAX = 5

const runsOf = (machines: readonly MachineRuns[]): readonly SeenRun[] =>
  machines.flatMap(({ by, runs }) => runs.map((run) => ({ ...run, by }))).sort(byTime)
const byTime = (a: CheckRun, b: CheckRun): number => a.at - b.at
const isOnMain = ({ base, edits, head }: CheckRun): boolean => edits === '' && head === base
const sighted = ({ at, by, head }: SeenRun, passed: boolean) => ({ passed, commit: head, at: iso(at), by })

/** Returns the age of a run's commit. A colleague may run an old commit late, so its first run counts. */
function agesIn(all: readonly CheckRun[]): (run: CheckRun) => number {
  const firstRuns = new Map(all.toReversed().map(({ at, head }) => [head, at]))
  return ({ head }) => firstRuns.get(head) ?? 0
}

/** Returns the checks that run most on the default branch. One that has never passed may be mistyped. */
export function checksIn(machines: readonly MachineRuns[], nameOf: (key: string) => string | undefined) {
  const all = runsOf(machines)
  const [ageOf, flaky] = [agesIn(all), new Set(machines.flatMap(({ runs }) => flakesIn(runs)).map(({ id }) => id))]
  const isSound = ({ end, failed }: CheckRun): boolean =>
    end === 'passed' || (end === 'whole' && failed.length > 0 && failed.every(({ id }) => flaky.has(id)))
  return [...Map.groupBy(all.filter(isOnMain), ({ key }) => key)]
    .filter(([, runs]) => runs.some(({ end, ran }) => end === 'passed' || ran > 0))
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, CHECKS_MAX)
    .map(([key, own]): z.output<typeof BranchCheck> => {
      const runs = own.toSorted((a, b) => ageOf(a) - ageOf(b))
      // A pass on any machine shows that a commit is sound.
      const commits = [...Map.groupBy(runs, ({ head }) => head)].map(([id, some]) => ({
        id,
        passes: some.some(isSound),
      }))
      const passes = commits.at(-1)?.passes ?? true
      const since = commits[commits.findLastIndex((one) => one.passes !== passes) + 1]?.id ?? ''
      const name = nameOf(key) ?? (runs.at(-1)?.runner || 'a check')
      return {
        name,
        passes,
        since,
        history: runs.slice(-HISTORY_MAX).map((run) => sighted(run, run.end === 'passed')),
      }
    })
}

/** Returns what `why` has proven about commits, the newest first. */
export const culpritsIn = (machines: readonly MachineRuns[]): readonly z.output<typeof Culprit>[] =>
  runsOf(machines)
    .toReversed()
    .flatMap(({ at, by, failed: [test], proof: { commit, packages } = {} }) =>
      commit && test ? { name: test.name, commit, packages: packages && [...packages], at: iso(at), by } : [],
    )

/** Returns the troubles that have cost the most time first. */
export function troublesIn(machines: readonly MachineRuns[]): readonly Trouble[] {
  const all = runsOf(machines)
  const failures = Map.groupBy(
    all.flatMap((run) => run.failed.map((test) => ({ ...test, run }))),
    ({ id }) => id,
  )
  const flakes = Map.groupBy(
    machines.flatMap(({ runs }) => flakesIn(runs)),
    ({ id }) => id,
  )
  const [byKey, ageOf] = [Map.groupBy(all, ({ key }) => key), agesIn(all)]
  const troubles = [...failures].flatMap(([id, own]): Trouble | [] => {
    const flaky = flakes.get(id) ?? []
    const passes = [...Map.groupBy(own, ({ run }) => run.key)].flatMap(([key, [one]]) =>
      (byKey.get(key) ?? []).filter((run) => showsPass(run, id, one?.run.runner ?? '')),
    )
    const passedAt = Math.max(0, ...passes.filter(isOnMain).map(ageOf))
    const broken = own.flatMap(({ run }) => (ageOf(run) > passedAt && isOnMain(run) ? run : []))
    const failed = (flaky.length > 0 ? flaky.flatMap((one) => one.failures) : broken).sort(byTime)
    const [first, last] = [failed[0], own.at(-1)]
    if (!first || !last) return []
    const errors = new Set(own.flatMap(({ error, run }) => (failed.some(({ at }) => at === run.at) ? error : [])))
    const lost = own.filter(({ error, run }) => run.at >= first.at && errors.has(error))
    return {
      name: (own.findLast(({ name }) => !name.includes('<value>')) ?? last).name,
      state: flaky.length > 0 ? 'flaky' : 'failing',
      failed: failed.length,
      runs: failed.length + flaky.flatMap((one) => one.passes).length,
      first_commit: first.head,
      last_at: new Date(last.run.at).toISOString(),
      history: [...passes.map((run) => ({ run, passed: true })), ...own.map(({ run }) => ({ run, passed: false }))]
        .filter(({ run }) => !run.proof)
        .sort((a, b) => byTime(a.run, b.run))
        .slice(-HISTORY_MAX)
        .map(({ passed, run }) => sighted(run, passed)),
      lost_ms: Math.round(lost.reduce((sum, { run }) => sum + run.ms, 0)),
    }
  })
  return troubles.sort((a, b) => b.lost_ms - a.lost_ms)
}
