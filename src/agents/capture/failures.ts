import { mainFolderOf, repositoryOf } from '../../common/files/index.ts'
import { join, sep } from 'node:path'
import { isVariantOf } from './other-call.ts'
import { bareCommand } from './shell-line.ts'
import {
  type Command,
  inAnyClone,
  isEditing,
  isOnlyEditing,
  isSafeToRepeat,
  lastArgumentOf,
  type Period,
  type Step,
  stepsIn,
  TEMPORARY,
  VARIABLE,
} from './steps.ts'

export interface Attempt extends Command {
  /** True if the agent asked to run it outside its sandbox. */
  readonly isUnsandboxed?: boolean
}

/** A command that failed and has not succeeded since. */
export interface Failure {
  readonly ran: Attempt & Pick<Period, 'session'>
  /** The error came again outside the agent's sandbox. */
  isBeyondSandbox?: boolean
  /** Commands below this folder may be a part of the fix. */
  readonly root: string
  /** The message of the error. */
  readonly problem: string
  /** The test that failed with it: all tests may have one message. */
  readonly test?: string | undefined
  readonly steps: Step[]
  /** Other errors of the same command before this one, each followed by steps; the oldest first. */
  readonly earlier: readonly this[]
}

const FAILURES_MAX = 200
/** Steps after which a failure is forgotten. A mistyped command never passes, and a fix has only a few steps. */
const STEPS_MAX = 200
/** Earlier errors of a command that are kept: more would take more steps than a fix may have. */
const EARLIER_MAX = 2
const THEN = /(?: &&|;)$/
const UNINSTALLS = / (?:uninstall|remove) /

/** Parts of a message that differ in every run: an address in memory, a time of day, and the id of a request. */
const OF_ONE_RUN = /\b0x[\da-f]{10,16}\b|\d\d:\d\d:\d\d(?:[.,]\d{1,9})?|(?<=request[ _-]?id\W{1,4})[\w-]{8,64}/gi
const lastingPart = (message: string): string => message.replaceAll(OF_ONE_RUN, '')

type ErrorOf = Pick<Failure, 'problem' | 'test'>
/** An output that `tail` has cut may not show its test. */
const isSameError = (a: ErrorOf, b: ErrorOf): boolean =>
  lastingPart(a.problem) === lastingPart(b.problem) &&
  (a.test === undefined || b.test === undefined || a.test === b.test)

/** Tracks the failing commands, each with the commands that ran since. */
export class Failures<One extends Failure> {
  readonly #open = new Map<string, One>()

  of(ran: Command): One | undefined {
    return this.#open.get(keyOf(ran))
  }

  all(): readonly One[] {
    return [...this.#open.values()]
  }

  /** Records that a command failed with the same error as last time. Returns false for a new error. */
  again(ran: Attempt, problem: string, test?: string): boolean {
    const failure = this.of(ran)
    if (!failure || !isSameError(failure, { problem, test })) return false
    if (ran.isUnsandboxed) failure.isBeyondSandbox = true
    for (const step of failure.steps) step.isFailedAttempt = true
    return true
  }

  /** Records a new error of a command. */
  add(failure: Omit<One, 'earlier' | 'steps'>): void {
    const before = this.of(failure.ran)
    const all = before?.steps.length ? [...before.earlier, { ...before, earlier: [] }] : []
    // An error that comes back was not fixed by the steps since.
    const isBack = all.some((one) => isSameError(one, failure))
    const earlier = isBack ? [] : all.slice(-EARLIER_MAX)
    this.close(failure.ran)
    this.#open.set(keyOf(failure.ran), { ...failure, steps: [], earlier } as unknown as One)
    for (const oldest of this.all().slice(0, -FAILURES_MAX)) this.close(oldest.ran)
  }

  close(ran: Command): void {
    this.#open.delete(keyOf(ran))
  }

  /** Records a command that may be part of the fix for other, failing commands. */
  stepped(ran: Command, period: Period): void {
    const removed = UNINSTALLS.test(ran.command) && lastArgumentOf(ran.command)
    for (const one of this.#open.values()) {
      if (keyOf(one.ran) === keyOf(ran)) continue
      if (one.steps.length >= STEPS_MAX) this.close(one.ran)
      if (!isInProject(ran.cwd, one.root)) {
        // A step in another project, such as building a library, may be the fix, but colleagues cannot repeat it.
        const isExperiment = TEMPORARY.test(ran.cwd) && !TEMPORARY.test(one.root)
        // A subagent with a worktree has a task of its own; elsewhere it may work on this failure.
        const [stepBy, failedIn] = [period, one.ran].map(({ session }) =>
          isWorktree(repositoryOf(ran.cwd)) ? session : session?.split('\n')[0],
        )
        if (!isExperiment && stepBy !== undefined && stepBy === failedIn)
          one.steps.push(...stepsIn(one, ran, period).map((step) => ({ ...step, isRepeatable: false })))
        continue
      }
      const isOtherSession = [one.ran.session, period.session].every(Boolean) && one.ran.session !== period.session
      // The edit of another agent would look like a part of the fix.
      if (isOtherSession && isEditing(ran.command))
        one.steps.push({ ...period, command: ran.command, isRepeatable: false })
      const isFailedAttempt = one.steps.some(
        (step) => step.isFailedAttempt && lastArgumentOf(step.command) === removed,
      )
      one.steps.push(...stepsIn(one, ran, period).map((step) => ({ ...step, isFailedAttempt })))
    }
  }

  /**
   * Finds a failure without steps that the given command invokes differently. Returns it with that command as its
   * only step.
   */
  fixedByVariant({ command, cwd }: Command, period: Period): One | undefined {
    const failure = this.all().findLast(
      ({ ran, steps }) => ran.cwd === cwd && steps.length === 0 && isVariantOf(ran.command, command),
    )
    if (!failure) return undefined
    const call = inAnyClone({ command, cwd }, failure.root)
    return { ...failure, earlier: [], steps: [{ command: call, isRepeatable: isSafeToRepeat(call), ...period }] }
  }

  /**
   * Reads `EDIT && COMMAND` for a command that failed before, such as `sed -i … && npm test`. Any other line is returned
   * as it is. `problem` is the line's error if it failed: a new one may come from EDIT.
   */
  splitInlineEdit<Line extends Command>(line: Line, problem?: string): Line & { readonly edit?: string } {
    for (const { problem: last, ran } of this.#open.values()) {
      if (ran.cwd !== line.cwd || !line.command.endsWith(ran.command) || (problem ?? last) !== last) continue
      const edit = line.command.slice(0, -ran.command.length)
      if (/(?:&&|[;\n]) *$/.test(edit) && isOnlyEditing(edit)) return { ...line, command: ran.command, edit }
    }
    return line
  }

  /**
   * Reads `FIX && COMMAND`, `FIX; COMMAND` and `NAME=value COMMAND` for a command that failed before: records the fix as a step, and returns the
   * command. Any other line is returned as it is. `problem` is the line's error if it failed, which may come from FIX.
   */
  splitInlineFix<Line extends Command>(line: Line, period: Period, problem?: string): Line {
    if (this.of(line)) return line
    for (const failure of this.all()) {
      const { command, cwd } = failure.ran
      if (cwd !== line.cwd || !line.command.endsWith(` ${command}`)) continue
      const before = line.command.slice(0, -command.length).trim().replace(/^env /, '')
      // Variables apply to this line only, so they count as a step only if it succeeded.
      if (before.replaceAll(VARIABLE, '').trim() === '' && problem === undefined) {
        failure.steps.push(...stepsIn(failure, { cwd, command: `export ${before}` }, period))
        return { ...line, command }
      }
      if (!THEN.test(before)) continue
      const fix = bareCommand({ cwd, command: before.replace(THEN, '') })
      if (stepsIn(failure, fix, period).length === 0 || (problem ?? failure.problem) !== failure.problem) {
        // The cause of a later success would be unclear.
        this.close(failure.ran)
        return line
      }
      this.stepped(fix, period)
      return { ...line, command }
    }
    return line
  }
}

/** Returns whether a folder belongs to a project. A worktree does not, although agents create theirs inside it. */
function isInProject(folder: string, root: string): boolean {
  const inside = join(root, sep)
  if (!`${folder}${sep}`.startsWith(inside)) return false
  const own = repositoryOf(folder)
  return !own.startsWith(inside) || !isWorktree(own)
}

const isWorktree = (root: string): boolean => mainFolderOf(root) !== root

/** Returns whether a command failed only inside the agent's sandbox and passed outside, so that nothing else may have helped. */
export const hasLeftSandbox = ({ isBeyondSandbox, ran }: Failure, passed: Attempt): boolean =>
  passed.isUnsandboxed === true && !ran.isUnsandboxed && !isBeyondSandbox

const keyOf = ({ command, cwd }: Command): string => `${cwd}\n${command}`

/** Returns the earlier errors, each with all steps until the success: only together are these known to work. */
export const withLaterSteps = <One extends Failure>({ earlier, steps }: One): readonly One[] =>
  earlier.map((one, at) => ({ ...one, steps: [...earlier.slice(at).flatMap((later) => later.steps), ...steps] }))
