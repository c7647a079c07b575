import { flakesIn } from './flakes.ts'
import { type CheckRun, SHARED_MAX } from './run.ts'

/** Runs that are shared for one flake, and for all. */
const OF_FLAKE_MAX = 12
const OF_FLAKES_MAX = SHARED_MAX.runs / 2
const PROOFS_MAX = 20

/** Returns the runs that colleagues need, the oldest first: proofs, those that show a flake, and the newest on each commit. */
export function runsToShare<Run extends CheckRun>(runs: readonly Run[]): readonly Run[] {
  const ofFlakes = flakesIn(runs).flatMap(({ failures, passes }) => [
    ...failures.slice(0, OF_FLAKE_MAX / 2 - 1),
    ...failures.slice(-1),
    ...passes.filter(({ at }) => at >= (failures[0]?.at ?? 0)).slice(0, OF_FLAKE_MAX / 2),
  ])
  const newest = new Map(runs.map((run) => [[run.key, run.head, run.edits === '', run.end === 'cut'].join(), run]))
  const wanted = new Set([
    ...runs.filter(({ proof }) => proof).slice(-PROOFS_MAX),
    ...[...new Set(ofFlakes)].slice(-OF_FLAKES_MAX),
    ...[...newest.values()].sort((a, b) => b.at - a.at),
  ])
  let failures = 0
  return [...wanted]
    .slice(0, SHARED_MAX.runs)
    .filter(({ failed }) => (failures += failed.length) <= SHARED_MAX.failures)
    .sort((a, b) => a.at - b.at)
}
