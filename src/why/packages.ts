import type { PackageGroup } from '../repository/copy/index.ts'
import { levelOf } from '../capture/runs/index.ts'
import type { ProvenCause } from './answer.ts'
import { minimise } from './search.ts'
import { type Traces, weigh } from './suspicion.ts'
import type { Trials, TrialState } from './trials.ts'

/* Finds the upgrades that cause a failure: it passes if only they are held back. */

/** Suspects that are held back alone, if holding back all fails in another way. */
const ALONE_MAX = 5

/**
 * Returns the cause if that lies in the packages of two states, of which one fails and the other does not. Both sides of
 * such a cause are confirmed.
 */
export async function narrowPackages(
  trials: Trials,
  traces: Traces,
  { bad, good }: Readonly<Record<'bad' | 'good', TrialState>>,
): Promise<Extract<ProvenCause, { readonly cause: 'packages' | 'environment' }> | undefined> {
  const tree = await trials.show(good)
  if (tree === (await trials.show(bad))) return undefined
  // Only `show` knows the folders of an installation that has just been made.
  await trials.show(bad)
  const groups = await trials.installed.compareWith(tree)
  const suspects = groups.map(({ changes, names }) => ({
    files: names,
    text: names.join(' '),
    prior: changes.some(({ from, to }) => levelOf([from, to]) === 0) ? 1 : 0.2,
  }))
  const weights = weigh(suspects, traces)
  const weightOf = (group: PackageGroup): number => weights[groups.indexOf(group)] ?? 0
  const without = (some: readonly PackageGroup[]): TrialState => ({
    ...bad,
    held: { tree, names: some.flatMap(({ names }) => names).toSorted() },
  })
  const passes = async (some: readonly PackageGroup[]): Promise<boolean> =>
    (await trials.judge(without(some))) === 'pass'

  const direct = groups.filter(({ isDirect }) => isDirect).toSorted((a, b) => weightOf(b) - weightOf(a))
  for (const all of [direct, groups.filter(({ isDirect }) => !isDirect)].filter(({ length }) => length > 0)) {
    const outcome = await trials.judge(without(all))
    let found = outcome === 'pass' ? await minimise(all, weightOf, passes) : undefined
    // The code may have been changed for another of the upgrades.
    for (const one of outcome === 'other' ? all.slice(0, ALONE_MAX) : [])
      found ??= (await passes([one])) ? [one] : undefined
    if (!found) continue
    await trials.confirm(bad, without(found))
    const others = all.filter((one) => !found.includes(one)).flatMap(({ changes }) => changes)
    return { cause: 'packages', packages: found.flatMap(({ changes }) => changes), other_upgrades: others.length }
  }
  const fresh = { ...bad, isFresh: true } as const
  if ((await trials.show(fresh)) !== 'fresh' || (await trials.judge(fresh)) !== 'pass') return undefined
  await trials.confirm(bad, fresh)
  return { cause: 'environment', differences: ['the installed packages: it passes after a clean install'] }
}
