import assert from 'node:assert'
import { dirname, join } from 'node:path'
import type { Background } from '../capture/proofs/index.ts'
import { badInput, counted, firstChars } from '../common/index.ts'
import { type CheckoutCopy, isPackageFile } from '../repository/copy/index.ts'
import {
  type Ancestor,
  parseDiff,
  readAncestors,
  readEditsPatch,
  readMadeCommits,
  readPatches,
  readProjectFile,
  readUserEmail,
} from '../repository/index.ts'
import type { FailedTest } from '../resolve/index.ts'
import type { ProvenCause, WhyAnswer } from './answer.ts'
import type { RunResult } from './failure.ts'
import { narrowPackages } from './packages.ts'
import { bisect, minimise } from './search.ts'
import { addsTest, readTraces, suspectOfPatch, type Traces, weigh } from './suspicion.ts'
import { Stopped, Trials, type TrialSetup, type TrialState } from './trials.ts'

/* Finds the cause of a failure: in the uncommitted edits, then in the commits, and then in the packages of either. */

export interface WhyQuestion extends TrialSetup {
  readonly head: string
  /** A part of the name of the test to explain. */
  readonly test?: string | undefined
  readonly background: Background
}

/** Runs of the user's state after which a failure counts as gone, and after which one counts as steady. */
const TRIES = { gone: 5, steady: 8 } as const
const COMMITS_MAX = 4_097

const clean = (commit: string): TrialState => ({ commit, files: [] })
const short = (commit: string): string => commit.slice(0, 7)

export async function explain(question: WhyQuestion, copy: CheckoutCopy): Promise<WhyAnswer> {
  const [started, trials] = [Date.now(), new Trials(question, copy)]
  const search = new Search(question, trials, { commit: question.head, files: copy.edits })
  const cause = await search
    .find()
    .catch((error: unknown) => search.afterStop(error))
    // The runs that tell a flaky test have the same limits.
    .catch((error: unknown) => search.afterStop(error))
  const { error = '', id = '', message = '', name = '' } = trials.target?.test ?? {}
  const { failure } = trials.installed
  const notes = [
    ...copy.leftOut.map((path) => `${path} is too large, and was not copied`),
    ...(failure ? [`${failure}, so your packages were used for that commit`] : []),
  ]
  const test = trials.target && { name, message, id, error }
  return { ...cause, command: question.command, test, runs: trials.all.length, ms: Date.now() - started, notes }
}

class Search {
  readonly #question: WhyQuestion
  readonly #trials: Trials
  /** The user's state. */
  readonly #top: TrialState
  #traces: Traces = new Map()
  /** What is known so far, in words. */
  #known = 'nothing is known yet'

  constructor(question: WhyQuestion, trials: Trials, top: TrialState) {
    this.#question = question
    this.#trials = trials
    this.#top = top
  }

  #know(text: string): void {
    if (text !== this.#known) this.#question.onStep((this.#known = text))
  }

  async find(): Promise<ProvenCause> {
    const [{ background, command, cwd, head }, trials] = [this.#question, this.#trials]
    this.#question.onStep(`running ${command}`)
    while (!trials.target && trials.all.length < TRIES.gone) await trials.run(this.#top, (run) => this.#choose(run))
    const { first, test } = trials.target ?? {}
    const isSeen = background.failed.length === 0 || first?.failed.some(({ id }) => background.failed.includes(id))
    if (!test || !isSeen) {
      const tried = `the failure does not recur in a copy of the checkout, where the command ${test ? 'fails in another way' : `passed ${TRIES.gone} times`}`
      const next =
        'Run it again in the checkout. If it still fails, look at what it reads outside of it, and at its path.'
      return { cause: 'unknown', tried, next }
    }
    if (trials.all.length > 1) throw new Stopped('unsteady')
    this.#know(test.id === '' ? `it fails with: ${test.message}` : `${test.name} fails: ${test.message}`)
    this.#traces = await readTraces(command, cwd, test)
    const atHead = await trials.judge(clean(head))
    if (atHead === 'same') return this.#inCommits(head)
    // An edit that mends one failure may uncover an older one.
    const older = atHead === 'other' ? await readAncestors(this.#question.root, head, 5) : []
    for (const { id } of older.filter((_, at) => [1, 2, 4].includes(at))) {
      const outcome = await trials.judge(clean(id))
      if (outcome === 'same') return this.#inCommits(id)
      if (outcome === 'pass') break
    }
    return this.#inEdits()
  }

  #choose({ failed }: RunResult): FailedTest {
    const { background, test: wanted } = this.#question
    const named = failed.filter(({ name }) => name.includes(wanted ?? ''))
    const isSeen = ({ id }: FailedTest): boolean => background.failed.length === 0 || background.failed.includes(id)
    const chosen = named.find((one) => isSeen(one) && !background.flaky.includes(one.id)) ?? named[0]
    if (chosen) return chosen
    const names = failed.slice(0, 5).map(({ name }) => firstChars(name, 100))
    throw badInput(`no failed test has "${wanted}" in its name`, `These fail: ${names.join('; ')}`)
  }

  async afterStop(error: unknown): Promise<ProvenCause> {
    if (!(error instanceof Stopped)) throw error
    const count = (wanted: string): number =>
      this.#trials.outcomesOf(this.#top).filter((one) => one === wanted).length
    const isEnough = (): boolean =>
      count('same') + count('other') + count('pass') >= TRIES[count('pass') > 0 ? 'gone' : 'steady']
    while (error.reason === 'unsteady' && !isEnough()) await this.#trials.run(this.#top)
    if (count('pass') > 0 && count('same') > 0)
      return { cause: 'flaky', failed: count('same'), passed: count('pass') }
    if (error.reason !== 'unsteady')
      return {
        cause: 'unknown',
        tried: `the limit of ${error.reason} is reached; ${this.#known}`,
        next: `Raise --max-${error.reason}, or name a command that runs only this test.`,
      }
    const tried = `it failed ${count('same')} times on your code and never passed, but other code gave changing results; ${this.#known}`
    return { cause: 'unknown', tried, next: 'Make the test steady, or name a command that runs only this test.' }
  }

  async #inEdits(): Promise<ProvenCause> {
    const [{ head, root }, trials] = [this.#question, this.#trials]
    this.#know(`it comes with your ${counted(this.#top.files.length, 'uncommitted file')}`)
    // A manifest cannot be installed without its lockfile.
    const units = [
      ...Map.groupBy(this.#top.files, (file) => (isPackageFile(file) ? `${dirname(file)}/` : file)).values(),
    ]
    const patches = new Map(parseDiff(await readEditsPatch(root)).map(({ file, patch }) => [file, patch]))
    const textOf = (file: string): string => patches.get(file) ?? readProjectFile(join(root, file))
    const weights = weigh(
      units.map((files) => ({ files, text: files.map(textOf).join('\n') })),
      this.#traces,
    )
    const fails = async (some: readonly (readonly string[])[]): Promise<boolean> =>
      (await trials.judge({ commit: head, files: some.flat() })) === 'same'
    const files = (await minimise(units, (unit) => weights[units.indexOf(unit)] ?? 0, fails)).flat().toSorted()
    const sides = { bad: { commit: head, files }, good: clean(head) }
    const inPackages = await narrowPackages(trials, this.#traces, sides)
    if (inPackages) return inPackages.cause === 'packages' ? { ...inPackages, files, own: true } : inPackages
    await trials.confirm(sides.bad, sides.good)
    return { cause: 'edits', files, passes_without: (await trials.judge(sides.good)) === 'pass' }
  }

  /** `tip` fails. */
  async #inCommits(tip: string): Promise<ProvenCause> {
    const [{ background, command, cwd, root, test: wanted }, trials] = [this.#question, this.#trials]
    const line = await readAncestors(root, tip, COMMITS_MAX)
    const stateAt = (at: number): TrialState => clean(line[at]?.id ?? '')
    const [known] = background.passes
      .map((pass) => ({ ...pass, at: line.findIndex(({ id }) => id === pass.commit) }))
      .filter(({ at }) => at >= 0)
      .sort((a, b) => a.at - b.at)
    const steps = Array.from({ length: Math.log2(line.length) + 2 }, (_, power) =>
      Math.min(2 ** power, line.length - 1),
    )
    let [bad, good] = [0, -1]
    for (const at of [...(known ? [known.at] : []), ...steps]) {
      const outcome = good < 0 && (await trials.judge(stateAt(at)))
      if (outcome === 'same' && at === known?.at) {
        // A flaky test has also passed before.
        while (trials.outcomesOf(stateAt(at)).length < TRIES.gone)
          if ((await trials.run(stateAt(at))) === 'pass') throw new Stopped('unsteady')
        return { cause: 'environment', commit: known.commit, passed: known.where, differences: known.differences }
      }
      if (outcome === 'pass') good = at
      if (outcome === 'same') bad = Math.max(bad, at)
      if (outcome === 'same')
        this.#know(`it fails at ${short(stateAt(bad).commit)} too, ${counted(bad, 'commit')} back`)
    }
    if (good < 0) return this.#withoutPass(line, bad)

    const patches = await readPatches(root, stateAt(good).commit, stateAt(bad).commit)
    const weights = weigh(
      line.slice(bad, good).map(({ id }) => suspectOfPatch(patches.get(id) ?? '')),
      this.#traces,
    )
    const found = await bisect(
      { bad, good },
      (at) => weights[at - bad] ?? 0,
      (at, left) => {
        this.#know(`it began with one of ${left} commits`)
        return trials.judge(stateAt(at))
      },
    )
    const isAdded = addsTest(patches.get(stateAt(found.bad).commit) ?? '', trials.target?.test.name ?? '')
    // A new test may only show what was broken already.
    const older = isAdded && wanted === undefined ? trials.turnToFailureOf(stateAt(found.good)) : undefined
    if (!older) return this.#blame(line.slice(found.bad, found.good), stateAt(found.good))
    this.#know(`${short(stateAt(found.bad).commit)} has added that test, and ${older.name} failed before it`)
    this.#traces = await readTraces(command, cwd, older)
    return this.#inCommits(stateAt(found.good).commit)
  }

  #withoutPass(line: readonly Ancestor[], oldest: number): ProvenCause {
    const isAll = oldest === line.length - 1
    const since = `it fails back to ${short(line[oldest]?.id ?? '')}, ${counted(oldest, 'commit')} ago`
    return {
      cause: 'unknown',
      tried: `${since}, and ${isAll ? 'this clone has no older one' : 'the older ones that were tried fail in other ways'}`,
      next: 'Look outside the commits: at services, variables, ignored files, the date and the versions of runtimes.',
    }
  }

  /** `commits`: those after `good`, the newest first. Only that one is known to fail. */
  async #blame(commits: readonly Ancestor[], good: TrialState): Promise<ProvenCause> {
    const [{ root }, trials] = [this.#question, this.#trials]
    const { at, author, email, id, parents, subject } = commits[0] ?? assert.fail('no commit is blamed')
    const [, merged] = parents
    if (commits.length === 1 && merged && (await trials.judge(clean(merged))) === 'same') {
      const inBranch = await this.#inCommits(merged)
      if (inBranch.cause !== 'unknown') return inBranch
    }
    this.#know(`it fails at ${short(id)} and passes at ${short(good.commit)}`)
    const own = (await readMadeCommits(root)).has(id) || email === (await readUserEmail(root))
    const range = commits.length > 1 ? commits.map((one) => one.id) : undefined
    const commit = { commit: id, subject, author, at: new Date(at).toISOString(), own, last_good: good.commit, range }
    const inPackages = await narrowPackages(trials, this.#traces, { bad: clean(id), good })
    if (inPackages) return inPackages.cause === 'packages' ? { ...inPackages, ...commit } : inPackages
    await trials.confirm(clean(id), good)
    return { cause: 'commit', ...commit }
  }
}
