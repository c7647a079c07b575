import { byVersion } from '../packages/index.ts'

/*
 * Finds which difference between environments explains why a command fails on some machines and passes on others.
 *
 * Each difference splits the runs into two sides. Its likelihood assumes that nearly all runs of one side fail and nearly
 * all of the other pass; the alternative is that outcomes do not depend on the environment. A difference is returned only
 * if it is clearly the more probable of the two, given how many other differences there are. A machine whose outcome
 * changed together with one of its facts is stronger evidence than two machines, which differ in much else.
 */

/** Kinds of facts about an environment. A fact's name starts with its kind and a space. */
const KINDS = ['system', 'runtime', 'package', 'file', 'variable'] as const
export type FactKind = (typeof KINDS)[number]

/** Facts by name, such as `runtime node`: `24.3.0`, or `variable CI`: `set`. */
export type Facts = Readonly<Record<string, string>>

export interface Observed {
  /** Runs of one machine have the same number. */
  readonly machine: number
  readonly hasPassed: boolean
  readonly facts: Facts
  readonly commit?: string | undefined
}

/** One side of a difference. */
export interface Side {
  /** Values on this side, the most frequent first. Null stands for an environment without this fact. */
  readonly values: readonly (string | null)[]
  /** Runs with this side's outcome; `of` counts all runs on the side. */
  readonly count: number
  readonly of: number
}

export interface Difference {
  readonly kind: FactKind
  readonly name: string
  readonly fails: Side
  readonly passes: Side
  /** Other facts that differ between the same runs, so that either may be the cause. */
  readonly also: readonly string[]
}

/**
 * Prior weight of each kind of difference as the cause. All differences of a kind share its
 * weight, so that hundreds of packages do not outweigh one runtime.
 */
const PRIORS: Readonly<Record<FactKind, number>> = { system: 3, runtime: 8, package: 6, file: 3, variable: 4 }
/** Weights of a major and a minor version change relative to a patch, which breaks less often. */
const [MAJOR, MINOR] = [9, 3]
/**
 * Prior odds that the outcomes do not depend on the environment at all. With 3.5, a cause is named in
 * fewer than 5 of 100 teams whose outcomes are random.
 */
const UNRELATED = 3.5
/** Likelihood ratio for each machine whose outcome changed together with the fact. */
const CHANGED_TOGETHER = 8
/**
 * Factor for the prior of a variable if the commits explain the outcomes too. Any two shells differ in some variable,
 * and a commit breaks a command far more often.
 */
const BESIDE_COMMIT = 1 / 8
/** Beta prior of the failing side: as if 20 of 21 earlier runs had failed. The passing side has the reverse. */
const [OFTEN, SELDOM] = [20, 1]
const SHOWN_MAX = 3
/** A difference is shown only if its odds are at least this fraction of the best one's. */
const RELATIVE_ODDS_MIN = 0.1
const ALSO_MAX = 5
const CANDIDATES_MAX = 5

/** Returns the differences that explain the outcomes better than chance, the most probable first. */
export function explainOutcomes(runs: readonly Observed[]): readonly Difference[] {
  const failed = runs.filter(({ hasPassed }) => !hasPassed).length
  if (failed === 0 || failed === runs.length) return []
  const chance = UNRELATED * Math.exp(logBeta(1 + failed, 1 + runs.length - failed))
  const isByCommit = commitsExplain(runs)
  const all = splitsOf(runs).map((one) =>
    isByCommit && kindOf(one.fact) === 'variable' ? { ...one, prior: one.prior * BESIDE_COMMIT } : one,
  )
  const groups = [...Map.groupBy(all, ({ sides }) => sides).values()]
    .map((splits) => ({
      splits: splits.toSorted((a, b) => b.prior - a.prior),
      odds: (splits.reduce((sum, { prior }) => sum + prior, 0) * likelihoodOf(runs, splits[0]?.sides ?? '')) / chance,
    }))
    .toSorted((a, b) => b.odds - a.odds)
  const best = groups[0]?.odds ?? 0
  return groups
    .filter(({ odds }) => odds > 1 && odds >= RELATIVE_ODDS_MIN * best)
    .slice(0, SHOWN_MAX)
    .flatMap(({ splits }) => differenceOf(runs, splits))
    .map((one) => (isByCommit ? { ...one, also: [...one.also, 'the commit'] } : one))
}

/**
 * Returns the differences that fit every outcome, the most probable first. They may do so by chance: one failure and one
 * success never suffice for `explainOutcomes`.
 */
export function candidatesOf(runs: readonly Observed[]): readonly Difference[] {
  const outcomes = runs.map(({ hasPassed }) => Number(hasPassed === runs[0]?.hasPassed)).join('')
  return splitsOf(runs)
    .filter(({ sides }) => sides === outcomes)
    .toSorted((a, b) => b.prior - a.prior)
    .slice(0, CANDIDATES_MAX)
    .flatMap((split) => differenceOf(runs, [split]))
}

/** Returns whether no commit both failed and passed. Runs with an unknown commit are left out. */
function commitsExplain(runs: readonly Observed[]): boolean {
  const commits = (hasPassed: boolean) =>
    new Set(runs.flatMap((run) => (run.hasPassed === hasPassed && run.commit) || []))
  const [failing, passing] = [commits(false), commits(true)]
  return failing.size > 0 && passing.size > 0 && failing.isDisjointFrom(passing)
}

/** A fact that divides the runs. */
interface Split {
  readonly fact: string
  readonly prior: number
  /** `1` for each run on the side of the first run, else `0`. */
  readonly sides: string
}

function splitsOf(runs: readonly Observed[]): readonly Split[] {
  const names = new Set(runs.flatMap(({ facts }) => Object.keys(facts)))
  const varying = [...names].filter((name) => runs.some(({ facts }) => facts[name] !== runs[0]?.facts[name]))
  const byKind = Map.groupBy(varying, kindOf)
  const total = [...byKind.keys()].reduce((sum, kind) => sum + PRIORS[kind], 0)
  return [...byKind].flatMap(([kind, facts]) => {
    const splits = facts.flatMap((fact) => {
      const values = runs.map((run) => run.facts[fact])
      const divisions = divisionsOf(values)
      return divisions.map((sides) => ({ fact, sides, weight: weightOf(values) / divisions.length }))
    })
    // Facts that changed together count once: an old lockfile differs in many packages, but is one possible cause.
    const groups = [...Map.groupBy(splits, ({ sides }) => sides).values()]
    const heaviest = groups.map((group) => Math.max(...group.map(({ weight }) => weight)))
    const sum = heaviest.reduce((all, weight) => all + weight, 0)
    return groups.flatMap((group, at) => {
      const part = group.reduce((all, { weight }) => all + weight, 0)
      const share = (PRIORS[kind] / total) * ((heaviest[at] ?? 0) / sum)
      return group.map(({ fact, sides, weight }) => ({ fact, sides, prior: (share * weight) / part }))
    })
  })
}

/** Versions that differ in their first number break more often than those that differ in the last one. */
function weightOf(values: readonly (string | undefined)[]): number {
  const parts = values.map((value) => value?.split('.') ?? [])
  const at = [0, 1].find((part) => parts.some((one) => one[part] !== parts[0]?.[part])) ?? 2
  return [MAJOR, MINOR, 1][at] ?? 1
}

/** Returns the ways in which a fact's values divide the runs: one value against the others, or older against newer. */
function divisionsOf(values: readonly (string | undefined)[]): readonly string[] {
  const distinct = [...new Set(values)]
  const ordered = distinct.filter((value) => value !== undefined).toSorted(byVersion)
  const groups: (readonly (string | undefined)[])[] = [
    ...distinct.map((value) => [value]),
    ...(ordered.every((value) => /^\d/.test(value)) ? ordered.map((_, at) => ordered.slice(0, at + 1)) : []),
  ]
  const all = groups.map((group) => values.map((value) => Number(group.includes(value))).join(''))
  return [...new Set(all.map((sides) => (sides.startsWith('1') ? sides : inverted(sides))))].filter((sides) =>
    sides.includes('0'),
  )
}

const inverted = (sides: string): string => sides.replaceAll(/./g, (side) => (side === '1' ? '0' : '1'))
const kindOf = (fact: string): FactKind => {
  const kind = fact.split(' ', 1)[0]
  return KINDS.find((one) => one === kind) ?? 'variable'
}

/** Returns the likelihood of the outcomes if this split is the cause, averaged over which side fails. */
function likelihoodOf(runs: readonly Observed[], sides: string): number {
  const [first, second] = ['1', '0'].map((side) => {
    const those = runs.filter((_, at) => sides[at] === side)
    const failed = those.filter(({ hasPassed }) => !hasPassed).length
    return { failed, passed: those.length - failed }
  }) as [Counts, Counts]
  const either =
    sequenceProbability(first, OFTEN, SELDOM) * sequenceProbability(second, SELDOM, OFTEN) +
    sequenceProbability(first, SELDOM, OFTEN) * sequenceProbability(second, OFTEN, SELDOM)
  return (either / 2) * CHANGED_TOGETHER ** changedTogether(runs, sides)
}

/** Returns the number of machines that changed sides, and their outcome with it. */
function changedTogether(runs: readonly Observed[], sides: string): number {
  const sided = runs.map((run, at) => ({ ...run, side: sides[at] }))
  return [...Map.groupBy(sided, ({ machine }) => machine).values()].filter((own) =>
    own.some(({ hasPassed, side }) => hasPassed !== own[0]?.hasPassed && side !== own[0]?.side),
  ).length
}

interface Counts {
  readonly failed: number
  readonly passed: number
}

/** Returns the probability of a sequence of outcomes under the prior Beta(`fails`, `passes`). */
const sequenceProbability = ({ failed, passed }: Counts, fails: number, passes: number): number =>
  Math.exp(logBeta(fails + failed, passes + passed) - logBeta(fails, passes))

const logBeta = (a: number, b: number): number => logFactorial(a - 1) + logFactorial(b - 1) - logFactorial(a + b - 1)
function logFactorial(n: number): number {
  let sum = 0
  for (let factor = 2; factor <= n; factor++) sum += Math.log(factor)
  return sum
}

/** Describes a group of facts that split the runs in the same way, led by the most probable one. */
function differenceOf(runs: readonly Observed[], splits: readonly Split[]): readonly Difference[] {
  const [main, ...others] = splits
  if (!main) return []
  const { fact, sides } = main
  const those = (side: string): readonly Observed[] => runs.filter((_, at) => sides[at] === side)
  const [first, second] = [those('1'), those('0')]
  const share = (side: readonly Observed[]): number => side.filter(({ hasPassed }) => !hasPassed).length / side.length
  const [failing, passing] = share(first) > share(second) ? [first, second] : [second, first]
  const sideOf = (side: readonly Observed[], hasPassed: boolean): Side => ({
    values: [...Map.groupBy(side, ({ facts }) => facts[fact] ?? null)]
      .toSorted(([, a], [, b]) => b.length - a.length)
      .map(([value]) => value),
    count: side.filter((run) => run.hasPassed === hasPassed).length,
    of: side.length,
  })
  const also = [...new Set(others.map((one) => one.fact))]
    .filter((one) => one !== fact)
    .slice(0, ALSO_MAX)
    .map(nameOf)
  const [fails, passes] = [sideOf(failing, false), sideOf(passing, true)]
  return [{ kind: kindOf(fact), name: nameOf(fact), fails, passes, also }]
}

const nameOf = (fact: string): string => fact.slice(fact.indexOf(' ') + 1)

/** Describes a difference in one sentence. `here`: the facts of this machine. */
export function differenceText({ also, fails, kind, name, passes }: Difference, here: Facts): string {
  const isClear = fails.count === fails.of && passes.count === passes.of
  const machines = ({ count, of }: Side): string =>
    `${isClear ? count : `${count} of ${of}`} ${of === 1 ? 'machine' : 'machines'}`
  const [failing, passing] = [valuesText(kind, name, fails), valuesText(kind, name, passes)]
  const others = also.length > 0 ? ` (also different: ${also.join(', ')})` : ''
  const own = here[`${kind} ${name}`]
  const isShown = kind === 'system' || kind === 'runtime' || kind === 'package'
  return `fails on ${machines(fails)} ${failing}, passes on ${machines(passes)} ${passing === failing ? 'with another' : passing}${others}${isShown && own !== undefined ? `; this machine has ${own}` : ''}`
}

const VALUES_MAX = 3
function valuesText(kind: FactKind, name: string, { values }: Side): string {
  const present = values.filter((value) => value !== null)
  if (present.length === 0) return `without ${name}`
  if (kind === 'variable') return `with ${name}`
  // The hash of a file says nothing to a reader.
  if (kind === 'file') return `with ${present.length === 1 ? 'one version' : 'several versions'} of ${name}`
  const more = present.length > VALUES_MAX ? ' …' : ''
  return `with ${kind === 'system' ? '' : `${name} `}${present.slice(0, VALUES_MAX).join(', ')}${more}`
}
