import { join } from 'node:path'
import { relativePath } from '../common/files/index.ts'
import { type CheckoutCopy, Installed } from '../repository/copy/index.ts'
import type { FailedTest } from '../resolve/index.ts'
import { outcomeOf, readResult, type RunResult } from './failure.ts'
import type { TrialOutcome } from './search.ts'

/* Runs the command on states of the copy, within the user's limits, and remembers what came of each. */

export interface Execution {
  readonly words: readonly string[]
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  readonly msMax: number
}

/** Runs a program and ends all that it has started. The code is undefined if its time ran out. */
export type Launch = (what: Execution) => Promise<{ readonly code: number | undefined; readonly output: string }>

/** A commit with some of the uncommitted edits, and its own packages. */
export interface TrialState {
  readonly commit: string
  readonly files: readonly string[]
  /** Packages that come from another installation. */
  readonly held?: { readonly tree: string; readonly names: readonly string[] }
  /** Its packages are installed anew, although the user has those of its lockfile. */
  readonly isFresh?: true
}

export interface Trial {
  readonly state: TrialState
  readonly outcome: TrialOutcome
  /** Its start, milliseconds since 1970, and its duration. */
  readonly at: number
  readonly ms: number
  /** Undefined if the command could not be run to its end. */
  readonly result: RunResult | undefined
}

export interface TrialSetup {
  /** The command as one line, and as it is started. */
  readonly command: string
  readonly words: readonly string[]
  readonly root: string
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  readonly limits: { readonly runs: number; readonly ms: number }
  readonly launch: Launch
  /** Gets each step of the work in words, and each run. */
  readonly onStep: (text: string) => void
  readonly onTrial: (trial: Trial) => void
}

/** Ends a search without a result. */
export class Stopped extends Error {
  readonly reason: 'runs' | 'time' | 'unsteady'

  constructor(reason: Stopped['reason']) {
    super(reason)
    this.reason = reason
  }
}

/** A run on other code may hang. It may take this many times as long as the first, and at least a minute. */
const HANGS = { factor: 5, msMin: 60_000 } as const
const keyOf = (state: TrialState): string => JSON.stringify({ ...state, files: state.files.toSorted() })

export class Trials {
  readonly all: Trial[] = []
  /** The failure that is explained, and the run that first showed it. */
  target: { readonly test: FailedTest; readonly first: RunResult } | undefined
  readonly #setup: TrialSetup
  readonly #copy: CheckoutCopy
  readonly #cwd: string
  readonly #until: number
  #installed: Installed | undefined

  constructor(setup: TrialSetup, copy: CheckoutCopy) {
    this.#setup = setup
    this.#copy = copy
    this.#cwd = join(copy.root, relativePath(setup.root, setup.cwd))
    this.#until = Date.now() + setup.limits.ms
  }

  /** The first state that is shown must be the user's. */
  get installed(): Installed {
    return (this.#installed ??= new Installed(this.#copy, this.#cwd, async (words, cwd) => {
      this.#setup.onStep(`installing packages with ${words[0]}`)
      return (await this.#launch(words, cwd, Infinity)).code === 0
    }))
  }

  /** Returns the hash of the packages that the copy has then. */
  async show({ commit, files, held, isFresh }: TrialState): Promise<string> {
    const folders = await this.#copy.show(commit, files)
    const tree = await this.installed.match(folders, isFresh)
    if (held) this.installed.holdBack(held.tree, held.names)
    return tree
  }

  async #launch(words: readonly string[], cwd: string, msMax: number): ReturnType<Launch> {
    const env = { ...this.#copy.localizeVariables(this.#setup.env), PWD: cwd }
    const ended = await this.#setup.launch({ words, cwd, env, msMax: Math.min(msMax, this.#until - Date.now()) })
    if (ended.code === undefined && Date.now() >= this.#until - 1) throw new Stopped('time')
    return ended
  }

  /** Runs the command once. `choose` names the failure to explain, at the first run that has one. */
  async run(state: TrialState, choose?: (result: RunResult) => FailedTest): Promise<TrialOutcome> {
    const { command, limits, onTrial, root, words } = this.#setup
    if (this.all.length >= limits.runs) throw new Stopped('runs')
    const isShown = await this.show(state).catch((error: unknown) => {
      // A partial clone lacks the files of older commits.
      if (error instanceof Stopped || !this.target) throw error
    })
    const at = Date.now()
    const msMax = Math.max(HANGS.msMin, HANGS.factor * (this.all[0]?.ms ?? Infinity))
    const own = words.map((word) => this.#copy.localize(word))
    const { code, output = '' } = isShown === undefined ? {} : await this.#launch(own, this.#cwd, msMax)
    const ms = Date.now() - at
    const result =
      code === undefined ? undefined : readResult(command, root, code, output.replaceAll(this.#copy.root, root))
    if (result && code !== 0 && choose) this.target ??= { test: choose(result), first: result }
    const trial = { state, outcome: this.#outcomeOf(result), at, ms, result }
    this.all.push(trial)
    onTrial(trial)
    return trial.outcome
  }

  #outcomeOf(result: RunResult | undefined): TrialOutcome {
    const { first, test } = this.target ?? {}
    return result?.code === 0 ? 'pass' : result && test && first ? outcomeOf(result, test, first) : 'other'
  }

  /** Explains another failure of the first run, which also fails in this state. Returns it; undefined without one. */
  turnToFailureOf(state: TrialState): FailedTest | undefined {
    const { first } = this.target ?? {}
    const { failed = [] } = this.all.find((one) => keyOf(one.state) === keyOf(state))?.result ?? {}
    const test = first?.failed.find(({ error, id }) => failed.some((one) => one.id === id && one.error === error))
    if (!first || !test) return undefined
    this.target = { test, first }
    for (const [at, trial] of this.all.entries()) this.all[at] = { ...trial, outcome: this.#outcomeOf(trial.result) }
    return test
  }

  outcomesOf(state: TrialState): readonly TrialOutcome[] {
    return this.all.flatMap((one) => (keyOf(one.state) === keyOf(state) ? one.outcome : []))
  }

  /** Returns the outcome of a state, which is run only if it has none yet. */
  async judge(state: TrialState): Promise<TrialOutcome> {
    return this.outcomesOf(state).find((one) => one !== 'other') ?? this.outcomesOf(state)[0] ?? this.run(state)
  }

  /** Runs each state twice more. Throws unless the first fails every time, and the second never does. */
  async confirm(bad: TrialState, good: TrialState): Promise<void> {
    for (const round of [1, 2, 3])
      for (const state of [bad, good]) {
        if (this.outcomesOf(state).length < round) await this.run(state)
        if (this.outcomesOf(state).some((one) => (one === 'same') !== (state === bad))) throw new Stopped('unsteady')
      }
  }
}
