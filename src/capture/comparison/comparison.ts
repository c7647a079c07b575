import type { Answer } from '../../answer/schemas/index.ts'
import { VALUED_VARIABLES } from '../../common/index.ts'
import { formOf, type Reports } from '../../node/reports/index.ts'
import { findRoot } from '../../repository/index.ts'
import { readPackages } from '../../repository/packages/index.ts'
import type { UpgradeRepair } from '../index.ts'
import {
  type Baseline,
  type ChangedSince,
  type Changes,
  changesBetween,
  type CommandPlace,
  comparableFacts,
  describeBranchChanges,
  describeChanges,
  type Difference,
  differencesBetween,
  type Facts,
  factsOfMember,
  type Failed,
  findSuspects,
  type Forecast,
  forecastOf,
  isSameEnvironment,
  mostImportant,
  packagesHash,
  packagesIn,
  plainCommand,
  readClues,
  readFacts,
  readRepair,
  readRunKey,
  readUpgraded,
  readWorkSince,
  type Run,
  type RunKey,
  type Runs,
  tagsOf,
  type Upgrades,
  versionsIn,
} from '../runs/index.ts'
import { type Compared, differenceOf, type MachineRun, separating } from './compared.ts'

/*
 * Compares the environments in which a command fails and passes. Each machine remembers its own runs; other nodes ask for
 * them when they need them.
 */

/** Longest wait for other nodes, and for a runtime to say its version. Milliseconds. */
const PEERS_MS_MAX = 400
const RUNTIMES_MS_MAX = 500
/** Hooks reuse the versions of runtimes that were read for an earlier command. Milliseconds. */
const VERSIONS_MS_MAX = 600_000
/** Names of facts that only other machines have. Agents read them, so they must not be sentences. */
const FOREIGN_FACT = /^(?:system|runtime|package|file|variable) [@\w./:+<>-]{1,200}$/

interface ComparisonParts {
  readonly runs: Pick<Runs, 'describe' | 'of'>
  readonly upgrades: Pick<Upgrades, 'add' | 'blame' | 'defer'>
  readonly reports: Pick<Reports, 'about'>
  readonly clock: { now(): number }
  /** Called if a command passes that failed before. */
  readonly solved: (error: string) => void
}

/** The end of a command. */
interface CommandEnd {
  /** The number of its record in the log; undefined if it is not recorded. */
  readonly record: Promise<number | undefined>
  /** Undefined if it passed. */
  readonly failure?: { readonly problem: Answer['problem']; readonly output: string }
  readonly isHook?: boolean
  /** The known fix of a failure. */
  readonly item?: string | undefined
}

export class Comparison {
  readonly #parts: ComparisonParts
  /** Runs are recorded in the order in which they ended. */
  #recorded: Promise<unknown> = Promise.resolve()

  constructor(parts: ComparisonParts) {
    this.#parts = parts
  }

  /**
   * Adds its environment to the record of a command, and notes how package changes affected it. `read` resolves once the project's files have
   * been read, so the next command may change them. `repair`: for a success that ends a failure after an upgrade.
   */
  record(
    ran: CommandPlace,
    { failure, isHook, item, record }: CommandEnd,
  ): {
    readonly read: Promise<unknown>
    readonly done: Promise<unknown>
    readonly repair?: Promise<UpgradeRepair | undefined>
  } {
    const { clock, runs, solved } = this.#parts
    const place = plainCommand(ran)
    if (!place) return { read: Promise.resolve(), done: Promise.resolve() }
    const at = clock.now()
    const { facts: reading, files } = readFacts(place, { versionsMsMax: isHook ? VERSIONS_MS_MAX : undefined })
    const keyed = readRunKey(place)
    const all = Promise.all([keyed, reading, record])
    const earlier = Promise.all([keyed, this.#recorded]).then(([key]) => runs.of(key.command))
    const done = Promise.all([all, earlier]).then(async ([[key, facts, seq], before]) => {
      if (seq === undefined) return undefined
      const [last] = before
      if (!failure && last?.error) solved(last.error)
      const clues = failure && (await readClues({ ...place, ...failure, problem: failure.problem ?? NO_PROBLEM }))
      const error = failure ? errorOf(failure.problem) : null
      const run = { at, error, facts, commit: key.commit, origin: place.origin, clues }
      const upgraded = await findUpgraded(place.cwd, before, run)
      runs.describe(seq, key.command, { ...run, item: item ?? (failure && last?.item), upgraded })
      return failure ? undefined : this.#recordSuccess(place, key, before, run)
    })
    this.#recorded = this.#recorded.then(() => done).catch(() => {})
    // Other fixes do not wait for the environment.
    const repair = earlier.then(([last]) => (last?.upgraded && !failure ? done : undefined)).catch(() => undefined)
    return { read: files, done, repair }
  }

  /** Records the packages that have changed since the last success, and the culprit of a failure in between. */
  async #recordSuccess(
    { cwd, origin }: CommandPlace,
    { command, project }: RunKey,
    before: readonly Run[],
    run: Run,
  ): Promise<UpgradeRepair | undefined> {
    const { upgrades } = this.#parts
    const [[last], changes, where] = [before, changesSince(before, run), { project, at: run.at, command, origin }]
    const installed = Object.keys(changes).length > 0 ? readPackages(cwd) : undefined
    const kept = mostImportant(changes, (name) => installed?.get(name)?.isIndirect ?? false)
    for (const [language, some] of Map.groupBy(kept, ([name]) => installed?.get(name)?.language))
      upgrades.add({ ...where, hasPassed: true, language, packages: Object.fromEntries(some) })
    if (!last?.upgraded) return undefined
    const { candidates } = last.upgraded
    const culpritOf = await readRepair(cwd, last.upgraded, last, run)
    const decided = culpritOf()
    if (decided) upgrades.blame({ ...where, item: last.item }, decided)
    return (patch) => {
      const culprit = culpritOf(patch)
      return {
        tags: culprit && tagsOf(culprit.name, [culprit.from, culprit.to]),
        saved: (item) =>
          culprit ? upgrades.blame({ ...where, item }, culprit) : upgrades.defer({ ...where, item }, candidates),
      }
    }
  }

  /** Records that the command with this error passes again. */
  solved(problem: Answer['problem']): void {
    if (problem) this.#parts.solved(formOf(problem))
  }

  /** Returns how these package changes affected projects on all machines. `language`: that of the packages. */
  async forecast(
    changes: Changes,
    origin: string | undefined,
    language?: string,
  ): Promise<{ readonly packages: readonly Forecast[]; readonly missing: readonly string[] }> {
    const all = await this.#parts.reports.about(origin, 'upgrades', { packages: Object.keys(changes) })
    const upgrades = all
      .flatMap(({ reply }) => reply?.upgrades ?? [])
      .filter((one) => !language || !one.language || one.language === language)
    return { packages: forecastOf(changes, upgrades), missing: missingOf(all) }
  }

  /** Returns what has changed since a failed command last passed, here or else on another machine. */
  async changed(failed: Failed, place: CommandPlace, isHook = false): Promise<ChangedSince> {
    const plain = plainCommand(place)
    if (!plain) return {}
    const limits = { versionsMsMax: isHook ? VERSIONS_MS_MAX : undefined, waitMs: RUNTIMES_MS_MAX }
    const [{ command: key, commit }, facts] = await Promise.all([readRunKey(plain), readFacts(plain, limits).facts])
    const own = this.#parts.runs.of(key).find(hasPassed)
    const peers = own ? [] : (await this.#runsOf(plain, key, facts, PEERS_MS_MAX)).others
    const passed = own ?? nearest(peers.flat().filter(hasPassed), facts)
    const here = { ...failed, command: plain.command, cwd: plain.cwd }
    if (!passed) return describeBranchChanges(here)
    const clues = await readClues(here)
    // Runtimes that were too slow to say their versions are not gone.
    const earlier = Object.keys(facts).some(isRuntime)
      ? []
      : Object.entries(passed.facts).filter(([name]) => isRuntime(name))
    const baseline = await readBaseline(plain.cwd, passed, {
      clues,
      commit,
      facts: { ...facts, ...Object.fromEntries(earlier) },
    })
    return baseline ? describeChanges(baseline, here, clues) : {}
  }

  /** Compares the runs of a command on all machines. */
  async compare(asked: CommandPlace): Promise<Compared> {
    const plain = plainCommand(asked)
    const place = plain ?? asked
    const [{ command: key }, here] = await Promise.all([readRunKey(place), readFacts(place).facts])
    const own = this.#parts.runs.of(key)
    const { missing, others } = await this.#runsOf(place, key, here)
    // In one environment the project's files made the difference, so only the newer run counts.
    const all = [own, ...others].flatMap((runs) =>
      runs.filter((run, at) => at === 0 || !isSameEnvironment(run.facts, runs[0]?.facts ?? {})),
    )
    const error =
      own.find((run) => run.error !== null && all.includes(run))?.error ??
      mostFrequent(all.flatMap((run) => run.error ?? []))
    // A machine that fails in another way has another problem.
    const member = all.find((run) => run.error === error)?.clues?.member
    const [fails = [], passes = []] = [error, null].map((result) =>
      all.flatMap((run) => (run.error === result ? { ...run, facts: factsOfMember(run.facts, member) } : [])),
    )
    const [failed] = fails
    const passed = failed && nearest(passes, failed.facts)
    const baseline = failed?.clues && passed && (await readBaseline(place.cwd, passed, failed))
    const linked = baseline && failed.clues ? findSuspects(place.cwd, baseline, failed.clues) : []
    const ofMachines = linked.filter(({ kind }) => kind !== 'commit')
    const isSameCommit = failed?.commit !== undefined && failed.commit === passed?.commit
    const values = (isSameCommit ? differencesBetween(passed.facts, failed.facts) : []).filter(({ name }) =>
      VALUED_VARIABLES.includes(name),
    )
    const found: readonly Difference[] =
      [ofMachines, separating(fails, passes)].find((some) => some.length > 0) ?? values
    return {
      fails: fails.length,
      passes: passes.length,
      recorded: plain !== undefined,
      differences: found.map((one) => differenceOf(one, fails, passes)),
      missing,
    }
  }

  /** Asks the other nodes for their runs of a command. `here`: this machine's environment. */
  async #runsOf({ origin }: CommandPlace, key: string, here: Facts, msMax?: number) {
    const all = await this.#parts.reports.about(origin, 'runs', { key, packages: packagesHash(here) }, msMax)
    const isSafe = ([name]: readonly [string, string]): boolean =>
      FOREIGN_FACT.test(name) || Object.hasOwn(here, name)
    const others = all.slice(1).map(({ reply }): readonly MachineRun[] =>
      (reply?.runs ?? []).map(({ facts, hasSamePackages, ...run }) => ({
        ...run,
        facts: {
          ...Object.fromEntries(Object.entries(facts).filter(isSafe)),
          ...(hasSamePackages && packagesIn(here)),
        },
      })),
    )
    return { others, missing: missingOf(all) }
  }
}

const hasPassed = ({ error }: MachineRun): boolean => error === null

const isRuntime = (fact: string): boolean => fact.startsWith('runtime ')

const NO_PROBLEM = { type: null, message: '' }

/** Returns the packages that have changed since the success among the runs before one. */
function changesSince(before: readonly Run[], { clues, facts }: Run): Changes {
  const [from, to] = comparableFacts(before.find(hasPassed)?.facts ?? facts, facts, clues?.member)
  return changesBetween(versionsIn(from), versionsIn(to))
}

/** Returns the upgrades that are kept with a failure. An error that was there before an upgrade is not due to it. */
async function findUpgraded(cwd: string, before: readonly Run[], run: Run): Promise<Run['upgraded']> {
  const [[last], passed] = [before, before.find(hasPassed)]
  if (!run.clues || !last || !passed) return undefined
  const goesOn = last.upgraded?.isOutside === false && packagesHash(last.facts) === packagesHash(run.facts)
  if (goesOn || last.error === run.error) return last.upgraded
  const changes = changesSince(before, run)
  return Object.keys(changes).length > 0 ? readUpgraded(cwd, changes, passed, run, run.clues) : undefined
}

/** Returns undefined if neither the environment nor the commit has changed, which needs no call of Git. */
async function readBaseline(
  cwd: string,
  passed: MachineRun,
  { clues, commit, facts }: Pick<Run, 'clues' | 'commit' | 'facts'>,
): Promise<Baseline | undefined> {
  const differences = differencesBetween(...comparableFacts(passed.facts, facts, clues?.member))
  if (differences.length === 0 && passed.commit === commit) return undefined
  const since = passed.at === undefined ? "it passed on a colleague's machine" : 'it last passed'
  return { since, differences, work: await readWorkSince(findRoot(cwd), passed, commit) }
}

/** Returns the run whose environment differs least. */
const nearest = (runs: readonly MachineRun[], facts: Facts): MachineRun | undefined =>
  runs
    .map((run) => ({ run, count: differencesBetween(run.facts, facts).length }))
    .toSorted((a, b) => a.count - b.count)[0]?.run

const missingOf = (all: readonly { readonly name: string; readonly reply: unknown }[]): readonly string[] =>
  all.flatMap(({ name, reply }) => (reply ? [] : [name]))

const errorOf = (problem: Answer['problem']): string => (problem ? formOf(problem) : '')

const mostFrequent = (all: readonly string[]): string | undefined =>
  [...Map.groupBy(all, (one) => one)].toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0]
