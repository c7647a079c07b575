import { type CheckRun, seriesOf, showsPass } from './run.ts'

/* Finds the tests that have failed, passed and failed again with nothing changed, or that their runner or `why` has found flaky. */

export interface Flake<Run extends CheckRun = CheckRun> {
  readonly id: string
  readonly error: string
  readonly name: string
  /** The runs that prove it, in which it failed with this error or passed. */
  readonly failures: readonly Run[]
  readonly passes: readonly Run[]
}

/** Takes the runs of one machine, the oldest first. A test has one flake for each series of runs that proves it. */
export function flakesIn<Run extends CheckRun>(
  runs: readonly Run[],
  isWanted: (id: string) => boolean = () => true,
): readonly Flake<Run>[] {
  const hasWanted = ({ failed }: Run): boolean => failed.some(({ id }) => isWanted(id))
  const streaks = new Set(runs.filter(hasWanted).map(({ streak }) => streak))
  const series = Map.groupBy(
    runs.filter(({ streak }) => streaks.has(streak)),
    seriesOf,
  )
  return [...series.values()].flatMap((some) => {
    const all = some.flatMap((run) => run.failed.flatMap((test) => (isWanted(test.id) ? { ...test, run } : [])))
    return [...Map.groupBy(all, ({ error, id }) => `${id} ${error}`).values()].flatMap((same) => {
      const [first, last] = [same[0], same.at(-1)]
      if (!first || !last) return []
      const { error, id, name, run: failed } = first
      // A run that gave up early has fewer tests.
      const passes = some.filter(
        (run) => showsPass(run, id, failed.runner) && (run.end === 'passed' || run.ran === failed.ran),
      )
      const { failed: failures = 0, passed = 0 } = failed.proof ?? {}
      const times = (length: number): readonly Run[] => Array.from({ length }, () => failed)
      if (passed > 0) return { id, error, name, failures: times(failures), passes: times(passed) }
      const retried = same.flatMap(({ isRetried, run }) => (isRetried ? run : []))
      const isProven = error !== '' && passes.some(({ at }) => at > failed.at && at < last.run.at)
      return isProven || retried.length > 0
        ? { id, error, name, failures: same.map(({ run }) => run), passes: [...passes, ...retried] }
        : []
    })
  })
}
