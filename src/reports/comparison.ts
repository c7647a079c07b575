import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { isEditedSince } from '../agents/capture/index.ts'
import { packagesAround } from '../agents/packages/index.ts'
import {
  blamedFor,
  candidatesOf,
  type Changes,
  changesBetween,
  type CommandPlace,
  differenceText,
  explainOutcomes,
  factsOf,
  type Forecast,
  forecastOf,
  isSameEnvironment,
  mostImportant,
  namedIn,
  packagesHash,
  packagesIn,
  plainCommand,
  readFacts,
  type Run,
  runKeyOf,
  type Runs,
  type Upgrades,
  versionsIn,
  withCommonPackages,
  withRun,
} from '../agents/runs/index.ts'
import { count, type DeepReadonly, list } from '../engine/answers/index.ts'
import { type Answer, isKnownFix } from '../engine/index.ts'
import { formOf } from './error-counts.ts'
import type { Reports } from './reports.ts'

/*
 * Compares the environments in which a command fails and passes. Each machine remembers its own runs; other nodes ask for
 * them when they need them.
 */

/** Longest time that a comparison may delay the answer to an unknown error. Milliseconds. */
const ANSWER_MS_MAX = 400
/**
 * The same limit for a hook, whose agent waits 300 ms in total. Hooks reuse the tool versions read for an earlier
 * command.
 */
export const HOOK_MS_MAX = 100
const VERSIONS_MS_MAX = 600_000
/** Names of facts that only other machines have. Agents read them, so they must not be sentences. */
const FOREIGN_FACT = /^(?:system|runtime|package|file|variable) [@\w./:+<>-]{1,200}$/

interface ComparisonParts {
  readonly runs: Pick<Runs, 'add' | 'of'>
  readonly upgrades: Pick<Upgrades, 'add'>
  readonly reports: Pick<Reports, 'about'>
  readonly clock: { now(): number }
  /** Called if a command passes that failed before. */
  readonly solved: (error: string) => void
  /** Returns false if the user has turned off recording for a folder that the command involves. */
  readonly isRecorded: (ran: CommandPlace & { readonly output: string }) => Promise<boolean>
}

/** The end of a command. */
interface CommandEnd {
  /** Undefined if it passed. */
  readonly failure?: { readonly problem: Answer['problem']; readonly output: string }
  /** The known or saved fix. */
  readonly item?: Promise<string | undefined> | string | undefined
}

/** Machines on one side of a difference. */
const Side = z.object({ values: z.array(z.string().nullable()), count, of: count })

export const comparedShape = {
  fails: count.describe('Machines on which it failed last, in the same way.'),
  passes: count,
  recorded: z.boolean().describe('False for commands such as ls and git, whose runs are not recorded.'),
  differences: list({ kind: z.string(), name: z.string(), text: z.string(), fails: Side, passes: Side }).describe(
    'Most probable cause first; empty if chance explains the outcomes as well.',
  ),
  candidates: z
    .array(z.string())
    .optional()
    .describe('If `differences` is empty: those that fit every run, but may do so by chance.'),
  missing: z.array(z.string()).describe('Nodes that did not answer.'),
}

/**
 * The number of machines on which the command failed in the same way and on which it passed, and what differs between
 * them. `recorded` is false for commands such as ls or git, whose runs are not recorded. `missing`: nodes that did not
 * answer.
 */
export type Compared = DeepReadonly<z.output<z.ZodObject<typeof comparedShape>>>

export class Comparison {
  readonly #parts: ComparisonParts
  /** Runs are recorded in the order in which they ended. */
  #recorded: Promise<void> = Promise.resolve()

  constructor(parts: ComparisonParts) {
    this.#parts = parts
  }

  /**
   * Records how a command ended, and how package changes affected it. `read` resolves once the project's files have
   * been read, so the next command may change them.
   */
  record(
    ran: CommandPlace,
    { failure, item }: CommandEnd = {},
  ): { readonly read: Promise<unknown>; readonly done: Promise<void> } {
    const { clock, isRecorded, runs, solved, upgrades } = this.#parts
    const place = plainCommand(ran)
    if (!place) return { read: Promise.resolve(), done: Promise.resolve() }
    const at = clock.now()
    const { facts: reading, files } = readFacts(place)
    const all = Promise.all([runKeyOf(place), reading, isRecorded({ ...place, output: failure?.output ?? '' }), item])
    const done = this.#recorded.then(async () => {
      const [{ command, commit, project }, facts, isWanted, fix] = await all
      if (!isWanted) return
      const failed = runs.of(command).find(({ error }) => error !== null)
      if (!failure && failed?.error) solved(failed.error)
      const before = runs.of(command).find(({ error }) => error === null)
      const changes = before ? changesBetween(versionsIn(before.facts), versionsIn(facts)) : {}
      if (before && Object.keys(changes).length > 0) {
        const installed = await packagesAround(place.cwd)
        const isIndirect = (name: string): boolean => installed.get(name)?.isIndirect ?? false
        // After an edit, the failure may be the user's own mistake, and its stack names packages all the same.
        const isEdited = failure && (await isEditedSince(place.cwd, before.at))
        const blamed =
          failure &&
          (isEdited
            ? namedIn(failure.problem?.message ?? '', changes)
            : blamedFor(failure.output, changes, isIndirect))
        const isUnfixed = !failure && failed && fix === undefined && isSameEnvironment(failed.facts, facts)
        const clears = (isUnfixed && !(await isEditedSince(place.cwd, failed.at))) || undefined
        const kept = mostImportant(blamed ?? changes, isIndirect)
        for (const [language, packages] of Map.groupBy(kept, ([name]) => installed.get(name)?.language))
          upgrades.add({
            project,
            at,
            hasPassed: !failure,
            language,
            packages: Object.fromEntries(packages),
            item: fix,
            command,
            clears,
            origin: place.origin,
          })
      }
      runs.add(command, { at, error: failure ? errorOf(failure.problem) : null, facts, commit, origin: place.origin })
    })
    this.#recorded = done.catch(() => {})
    return { read: files, done }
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

  /** Compares the runs of a command on all machines. `problem`: how it fails here at the moment. */
  async compare(
    asked: CommandPlace,
    problem?: Answer['problem'],
    { msMax, versionsMsMax }: { readonly msMax?: number; readonly versionsMsMax?: number } = {},
  ): Promise<Compared> {
    const { clock, reports, runs } = this.#parts
    const plain = plainCommand(asked)
    const place = plain ?? asked
    const [{ command: key, commit }, here, installed] = await Promise.all([
      runKeyOf(place),
      factsOf(place, versionsMsMax),
      packagesAround(place.cwd),
    ])
    const packages = packagesHash(here)
    const all = await reports.about(place.origin, 'runs', { key, packages }, msMax)
    const own: readonly Run[] =
      problem === undefined
        ? runs.of(key)
        : withRun(runs.of(key), { at: clock.now(), error: errorOf(problem), facts: here, commit })
    const local = [here, ...own.map(({ facts }) => facts)]
    const isSafe = ([name]: readonly [string, string]): boolean =>
      FOREIGN_FACT.test(name) || local.some((facts) => Object.hasOwn(facts, name))
    const others = all.slice(1).map(({ reply }) =>
      (reply?.runs ?? []).map(({ facts, hasSamePackages, ...run }) => ({
        ...run,
        facts: {
          ...Object.fromEntries(Object.entries(facts).filter(isSafe)),
          ...(hasSamePackages && packagesIn(here)),
        },
      })),
    )
    const machines = [own, ...others]
    const error =
      own.find((run) => run.error !== null)?.error ?? mostFrequent(others.flat().flatMap((run) => run.error ?? []))
    // A machine that fails in another way has another problem.
    const seen = machines.map((runs) => runs.filter((run) => run.error === null || run.error === error))
    const observed = seen.flatMap((runs, machine) =>
      runs.map((run) => ({ ...run, machine, hasPassed: run.error === null })),
    )
    const indirect = [...installed].flatMap(([name, { isIndirect }]) => (isIndirect ? name : []))
    const compared = withCommonPackages(observed, indirect)
    const differences = explainOutcomes(compared).map((one) => ({
      ...one,
      text: differenceText(one, here),
    }))
    return {
      fails: seen.filter((runs) => runs.some((run) => run.error !== null)).length,
      passes: seen.filter((runs) => runs.some((run) => run.error === null)).length,
      recorded: plain !== undefined,
      differences,
      candidates: differences.length > 0 ? [] : candidatesOf(compared).map((one) => differenceText(one, here)),
      missing: missingOf(all),
    }
  }

  /**
   * If an answer has no shared fix, adds what differs between machines where the command fails and passes. A built-in
   * fix does not count, because it knows nothing about these machines.
   */
  async withDifferences(answer: Answer, place: CommandPlace | undefined, isHook = false): Promise<Answer> {
    const isFixed = answer.fixes.some((fix) => isKnownFix(fix) && !fix.starter)
    if (!place || isFixed || answer.problem === null) return answer
    const limits = isHook ? { msMax: HOOK_MS_MAX, versionsMsMax: VERSIONS_MS_MAX } : { msMax: ANSWER_MS_MAX }
    const late = sleep(limits.msMax, undefined, { ref: false })
    const compared = await Promise.race([this.compare(place, answer.problem, limits).catch(() => undefined), late])
    const texts = (compared?.differences ?? []).map(({ text }) => text)
    return texts.length > 0 ? { ...answer, differences: texts } : answer
  }
}

const missingOf = (all: readonly { readonly name: string; readonly reply: unknown }[]): readonly string[] =>
  all.flatMap(({ name, reply }) => (reply ? [] : [name]))

const errorOf = (problem: Answer['problem']): string => (problem ? formOf(problem) : '')

const mostFrequent = (all: readonly string[]): string | undefined =>
  [...Map.groupBy(all, (one) => one)].toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0]
