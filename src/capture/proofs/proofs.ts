import { z } from 'zod'
import type { DeepReadonly } from '../../answer/schemas/index.ts'
import { ago, type Clock, firstChars } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import type { CommandLog, LoggedCommand } from '../../node/storage/index.ts'
import { riskOf, withoutKeys } from '../../privacy/safety/index.ts'
import { findMainFolder, findRoot, readEditState, readHead } from '../../repository/index.ts'
import { readPackages } from '../../repository/packages/index.ts'
import { type Checks, flakesIn, hash, isCheck, Proof, shapesOf, sharedFactsOf } from '../checks/index.ts'
import { isTrivial } from '../index.ts'
import {
  type CommandPlace,
  differencesBetween,
  differenceText,
  type Facts,
  plainCommand,
  readFacts,
  readRunKey,
  type Upgrades,
} from '../runs/index.ts'

/* The node's part of `why`: what the log knows before an experiment, and the record of its result. A node never starts one. */

export const Background = z.object({
  failed: z.array(hash).describe('The tests that failed when the command last ran on this code.'),
  flaky: z.array(hash),
  passes: z
    .array(z.object({ commit: hash, where: z.string(), differences: z.array(z.string()) }))
    .describe('Clean checkouts on which it has passed, and what differs from those runs.'),
})
export type Background = DeepReadonly<z.output<typeof Background>>

export const Experiment = z.strictObject({
  head: hash,
  edits: hash.optional(),
  trials: z.array(z.object({ at: z.number(), ms: z.number(), commit: hash, passed: z.boolean() })).max(1_000),
  test: z.object({ id: hash, error: hash, name: z.string().max(400) }).optional(),
  proof: Proof.optional(),
})
export type Experiment = DeepReadonly<z.output<typeof Experiment>>

/** A word that names a deployment: `deploy`, `release:beta`, `./publish.sh`. After a flag it is that flag's value. */
const DEPLOYS =
  /(?<! -\S+)(?:^|[\s'"])(?:\S*\/)?(deploy|publish|release|migrate)(?:[:-]\w+|\.(?:sh|[cm]?[jt]s|py))?(?=$|[\s'";&|])/
const PASSES_MAX = 50

/** Returns why a command must not run many times on old code; undefined if it may. */
export function whyNotRepeat(command: string): string | undefined {
  const [risk, word] = [riskOf(command), DEPLOYS.exec(command)?.[1]]
  if (word) return `it says "${word}"`
  if (risk === 'destructive') return 'it can destroy data'
  // Many runners of tests may download packages.
  return risk === 'network' && !isCheck(command)
    ? 'it acts over the network, and is no test, build or lint'
    : undefined
}

interface ProofsParts {
  readonly log: CommandLog
  readonly checks: Pick<Checks, 'add' | 'history'>
  readonly upgrades: Pick<Upgrades, 'blame'>
  readonly clock: Clock
}

export class Proofs {
  readonly #parts: ProofsParts

  constructor(parts: ProofsParts) {
    this.#parts = parts
  }

  /** Returns the last command of a checkout that has failed and not passed since. */
  lastFailed(cwd: string): Pick<LoggedCommand, 'command' | 'folder'> | undefined {
    const root = findRoot(cwd)
    const all = this.#parts.log.inClone(findMainFolder(root)).filter(({ checkout }) => checkout === root)
    const newest = new Map(all.toReversed().map((one) => [one.key, one]))
    return all.find(
      (one) => one.key && newest.get(one.key) === one && one.result === 'failed' && !isTrivial(one.command ?? 'true'),
    )
  }

  /** Returns the last success of a command on this machine. */
  async lastPass(place: CommandPlace): Promise<LoggedCommand | undefined> {
    return this.#parts.log.lastRuns((await readRunKey(place)).command).find(({ result }) => result === 'passed')
  }

  async background(given: CommandPlace): Promise<Background> {
    const { checks, clock } = this.#parts
    const [place, root] = [plainCommand(given) ?? given, findRoot(given.cwd)]
    const { command: key, project } = await readRunKey(place)
    const [{ machines, self }, facts, own, head, edits] = await Promise.all([
      checks.history(Promise.resolve(project)),
      readFacts(place).facts,
      this.lastPass(place),
      readHead(root),
      readEditState(root, clock.now()),
    ])
    const passOf = (commit: string, at: number, by: string, differing: readonly [Facts, Facts]) => ({
      commit,
      where: `${by}, ${ago(clock.now() - at)} ago`,
      differences: differencesBetween(...differing).map(differenceText),
    })
    const runs = machines.flatMap((of) =>
      of.runs.flatMap((run) => (run.key === key && !run.proof ? { of, run } : [])),
    )
    const passes = runs
      .filter(({ run }) => run.end === 'passed' && run.edits === '')
      .sort((a, b) => b.run.at - a.run.at)
    const last = runs.findLast(({ of, run }) => of.machine === self && run.head === head && run.edits === edits)
    return {
      failed: last?.run.runner && edits !== undefined ? last.run.failed.map(({ id }) => id) : [],
      flaky: machines.flatMap((of) => flakesIn(of.runs)).map(({ id }) => id),
      passes: [
        // Only the log has all facts of a run, and the commands that are no checks.
        ...(own?.head && own.edits === ''
          ? [passOf(own.head, own.at, 'this machine', [own.environment ?? facts, facts])]
          : []),
        ...passes.slice(0, PASSES_MAX).map(({ of, run }) => {
          const here = sharedFactsOf(facts)
          const by = of.machine === self ? 'this machine' : of.by
          return passOf(run.head, run.at, by, [of.environments[run.environment] ?? here, here])
        }),
      ],
    }
  }

  /** Logs the runs of an experiment where no reader counts them, and gives its proof to verdicts and `forecast`. */
  async record(given: CommandPlace, { edits, head, proof, test, trials }: Experiment): Promise<void> {
    const { checks, clock, log, upgrades } = this.#parts
    const place = plainCommand(given) ?? given
    const [{ cwd, origin }, checkout, at] = [place, findRoot(place.cwd), clock.now()]
    const typed = {
      checkout,
      folder: relativePath(checkout, cwd),
      command: firstChars(withoutKeys(place.command), 400),
    }
    for (const { at: startedAt, commit, ms, passed } of trials)
      log.append({
        ...typed,
        startedAt,
        at: startedAt + ms,
        head: commit,
        result: passed ? 'passed' : 'failed',
        run: { isExperiment: true },
      })
    if (!proof || !test) return
    const { command: key, project } = await readRunKey(place)
    for (const { from, name, to } of proof.packages ?? []) {
      const { isIndirect, language } = readPackages(cwd).get(name) ?? {}
      upgrades.blame({ project, at, command: key, origin }, { name, from, to, language, isDirect: !isIndirect })
    }
    if (!proof.commit && !proof.failed) return
    const failed = [{ ...test, id: test.id || key }]
    const code = proof.commit ? { head: proof.commit, edits: '' } : { head, edits }
    const shapes = origin === undefined ? undefined : await shapesOf(checkout, { failed })
    const run = { ...code, at, ms: 0, streak: at, key, runner: '', ran: 0, end: 'cut', environment: '' } as const
    await checks.add(Promise.resolve({ run: { ...run, failed, proof, project, origin, shapes }, facts: {} }))
  }
}
