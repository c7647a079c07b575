import { z } from 'zod'
import { count } from '../../answer/schemas/index.ts'
import { flakesIn } from './flakes.ts'
import { type CheckRun, type MachineRuns, showsPass } from './run.ts'

/* Lists the flaky tests of a project, and those that fail on its default branch. */

export const Trouble = z.object({
  name: z.string(),
  state: z.enum(['flaky', 'failing']),
  failed: count.describe('Runs that show the state, and in which it failed.'),
  runs: count,
  first_commit: z.string().describe('The commit of its first such failure.'),
  last_at: z.string(),
  lost_ms: count.describe('Duration of all runs in which it has failed so since then.'),
})
export type Trouble = z.output<typeof Trouble>

const byTime = (a: CheckRun, b: CheckRun): number => a.at - b.at

/** Returns the troubles that have cost the most time first. */
export function troublesIn(machines: readonly MachineRuns[]): readonly Trouble[] {
  const all = machines.flatMap(({ runs }) => runs).sort(byTime)
  const failures = Map.groupBy(
    all.flatMap((run) => run.failed.map((test) => ({ ...test, run }))),
    ({ id }) => id,
  )
  const flakes = Map.groupBy(
    machines.flatMap(({ runs }) => flakesIn(runs)),
    ({ id }) => id,
  )
  const onMain = Map.groupBy(
    all.filter(({ base, edits, head }) => edits === '' && head === base),
    ({ key }) => key,
  )
  // A colleague may run an old commit late, so commits are in the order of their first runs.
  const firstRuns = new Map(all.toReversed().map(({ at, head }) => [head, at]))
  const ageOf = ({ head }: CheckRun): number => firstRuns.get(head) ?? 0
  const troubles = [...failures].flatMap(([id, own]): Trouble | [] => {
    const flaky = flakes.get(id) ?? []
    const passes = [...Map.groupBy(own, ({ run }) => run.key)].flatMap(([key, [one]]) =>
      (onMain.get(key) ?? []).filter((run) => showsPass(run, id, one?.run.runner ?? '')),
    )
    const passedAt = Math.max(0, ...passes.map(ageOf))
    const broken = own.flatMap(({ run }) =>
      ageOf(run) > passedAt && run.edits === '' && run.head === run.base ? run : [],
    )
    const failed = (flaky.length > 0 ? flaky.flatMap((one) => one.failures) : broken).sort(byTime)
    const [first, last] = [failed[0], own.at(-1)]
    if (!first || !last) return []
    const errors = new Set(own.flatMap(({ error, run }) => (failed.includes(run) ? error : [])))
    const lost = own.filter(({ error, run }) => run.at >= first.at && errors.has(error))
    return {
      name: (own.findLast(({ name }) => !name.includes('<value>')) ?? last).name,
      state: flaky.length > 0 ? 'flaky' : 'failing',
      failed: failed.length,
      runs: failed.length + flaky.flatMap((one) => one.passes).length,
      first_commit: first.head,
      last_at: new Date(last.run.at).toISOString(),
      lost_ms: Math.round(lost.reduce((sum, { run }) => sum + run.ms, 0)),
    }
  })
  return troubles.sort((a, b) => b.lost_ms - a.lost_ms)
}
