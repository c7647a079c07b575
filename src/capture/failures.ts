import { DAY_MS, RecentMap } from '../common/index.ts'
import { isWithin } from '../common/files/index.ts'
import { findMainFolder, findRoot } from '../repository/index.ts'
import { failedTestOf, type Problem } from '../resolve/index.ts'
import type { Reason } from './reasons.ts'
import { bareCommand } from './shell-line.ts'
import {
  type Command,
  isEditing,
  isHandEdit,
  lastArgumentOf,
  type Period,
  type Step,
  stepsIn,
  TEMPORARY,
} from './steps.ts'

/* Follows each failure until the same command passes, for hooks, `run` and `learn`. */

export interface Attempt extends Command, Pick<Period, 'session'> {
  /** True if the agent asked to run it outside its sandbox. */
  readonly isUnsandboxed?: boolean
}

interface ReadError {
  /** The message of the error. */
  readonly problem: string
  /** The test that failed with it: all tests may have one message. */
  readonly test?: string | undefined
  readonly output: string
}

/** Returns the errors of an output besides its main one, each with its own lines. */
export const otherErrorsIn = ({ further }: Problem): readonly ReadError[] =>
  further.map((one) => ({ problem: one.primary?.message ?? '', test: failedTestOf(one), output: one.detail.excerpt }))

/** What the caller knows of a failed command. */
interface Observed extends ReadError {
  /** Commands below this folder may be a part of the fix. */
  readonly root: string
  /** True if it came after the session's own edits of source code. */
  isOwn?: boolean
  /** The other errors of the output. */
  others?: readonly ReadError[]
}

/** An error of a command that has not passed since. Times are milliseconds since 1970. */
export interface Failure extends Observed {
  readonly ran: Attempt
  readonly since: number
  /** When the same error last came again. */
  againAt?: number
  /** It has failed outside the agent's sandbox. */
  isBeyondSandbox: boolean
  readonly steps: Step[]
  /** The times in which commands of the project ran, other than those that edit. */
  readonly commands: Period[]
  /** The command lines that edited files. */
  readonly editing: string[]
  /** Files that are known to be edited, whatever their time says. */
  readonly edited: Set<string>
  /** The times from another failure to its end, whose changes belong to that one. */
  readonly claimed: Period[]
  /** Why nothing may be saved for it, whatever changed. */
  doubt?: Extract<Reason, 'late' | 'others'> | undefined
  /** Errors that went away earlier, while another of the same output stayed. They wait for the command to pass. */
  repaired: readonly this[]
  /** For one of those: the failure that showed that it was gone. Later changes are not its fix. */
  next?: this
}

const FAILURES_MAX = 200
/** Commands and time after which a failure is forgotten: a mistyped command never passes. */
const COMMANDS_MAX = 200
const OPEN_MS_MAX = 4 * DAY_MS
/** Errors of one command that are followed: the first, and the last ones. */
const ERRORS_MAX = 3
/** Tolerance for the time stamps of files, milliseconds. Small, because agents edit right before and after a command. */
export const SLACK_MS = { before: 10, after: 1 } as const
const THEN = /\s*(?:&&|[;\n]) *$/
const UNINSTALLS = / (?:uninstall|remove) /
/** Parts of a message that differ in every run: an address in memory, a time of day, and the id of a request. */
const OF_ONE_RUN = /\b0x[\da-f]{10,16}\b|\d\d:\d\d:\d\d(?:[.,]\d{1,9})?|(?<=request[ _-]?id\W{1,4})[\w-]{8,64}/gi

/** An output that `tail` has cut may not show its test. */
const isSameError = (a: ReadError, b: ReadError): boolean =>
  a.problem.replaceAll(OF_ONE_RUN, '') === b.problem.replaceAll(OF_ONE_RUN, '') &&
  (a.test === undefined || b.test === undefined || a.test === b.test)

/** Returns whether a file with this time was written while one of these commands ran. */
export const isDuring = (commands: readonly Period[], at: number): boolean =>
  commands.some(({ from, to }) => at >= from - SLACK_MS.before && at <= to + SLACK_MS.after)

/** Returns a failure after those that were repaired before it. */
export const withRepaired = <One extends Failure>(one: One): readonly One[] => [...one.repaired, one]

const keyOf = ({ command, cwd }: Command): string => `${cwd}\n${command}`

/** The open failures, the oldest first. `More`: what the caller keeps with each. */
export class Failures<More = unknown> {
  #open: readonly (Failure & More)[] = []
  readonly #passed = new RecentMap<string, number>(FAILURES_MAX)
  readonly #onDropped: (failure: Failure & More, why: Reason) => void

  constructor(onDropped: (failure: Failure & More, why: Reason) => void = () => {}) {
    this.#onDropped = onDropped
  }

  /** Returns all open failures, or the errors of one command. */
  all(ran?: Command): readonly (Failure & More)[] {
    return ran ? this.#open.filter((one) => one.ran.cwd === ran.cwd && one.ran.command === ran.command) : this.#open
  }

  /** Returns when a command last passed; 0 if that is not known. */
  passedAt(ran: Command): number {
    return this.#passed.get(keyOf(ran)) ?? 0
  }

  /** Returns whether an output contains the last error of its command. */
  repeats(ran: Command, output: string): boolean {
    return this.all(ran)
      .slice(-1)
      .some(({ problem }) => output.includes(problem))
  }

  /** Gives up on some failures. */
  drop(isMeant: (failure: Failure & More) => boolean, why: Reason): void {
    const dropped = this.#open.filter(isMeant)
    this.#open = this.#open.filter((one) => !dropped.includes(one))
    for (const one of dropped.flatMap(withRepaired)) this.#onDropped(one, why)
  }

  /** Gives up on the failures that are too old at a time. */
  expire(now: number): void {
    const isOld = ({ commands, editing, since, steps }: Failure): boolean =>
      Math.max(commands.length + editing.length, steps.length) > COMMANDS_MAX || now - since > OPEN_MS_MAX
    this.drop(isOld, 'forgotten')
  }

  /** Records a failed command. If its error has come before, returns that failure, and the steps since as `tried`. */
  failed(line: Attempt, period: Period, observed: Observed & More) {
    const ran = this.#withoutFirstPart(line, period, observed)
    this.#saw(ran, period)
    const errors = this.all(ran)
    const repaired = this.#takeRepaired(errors.at(-1), observed)
    const again = repaired ? undefined : errors.find((one) => isSameError(one, observed))
    const isBeyondSandbox = ran.isUnsandboxed === true
    if (again) {
      const tried = again.steps.map((step) => ({ ...step }))
      Object.assign(again, {
        againAt: period.to,
        others: observed.others,
        isBeyondSandbox: isBeyondSandbox || again.isBeyondSandbox,
      })
      for (const step of again.steps) step.isSpent = true
      // The errors in between came from attempts that were taken back.
      this.drop((one) => errors.indexOf(one) > errors.indexOf(again), 'unchanged')
      return { failure: again, tried }
    }
    const lists = { steps: [], commands: [], editing: [], edited: new Set<string>(), claimed: [], repaired: [] }
    const doubt = period.isLate ? 'late' : undefined
    const failure: Failure & More = { ...observed, ...lists, ran, since: period.to, isBeyondSandbox, doubt }
    if (repaired) {
      Object.assign(failure, { isOwn: repaired.isOwn, repaired: withRepaired(repaired) })
      Object.assign(repaired, { next: failure, repaired: [] })
    }
    const forgotten = [...errors.slice(1, 2 - ERRORS_MAX), ...this.#open.slice(0, 1 - FAILURES_MAX)]
    this.#open = [...this.#open, failure]
    this.drop((one) => forgotten.includes(one), 'forgotten')
    return { failure }
  }

  /**
   * If one error of a command's last output is gone and another is still there, closes the last failure, and returns
   * it as that of the error that is gone. An error that is back was not repaired.
   */
  #takeRepaired(last: (Failure & More) | undefined, now: Observed): (Failure & More) | undefined {
    if (!last) return undefined
    const isThere = (one: ReadError): boolean => isSameError(one, now) || now.output.includes(one.problem)
    for (const one of last.repaired.filter(isThere)) this.#onDropped(one, 'unchanged')
    last.repaired = last.repaired.filter((one) => !isThere(one))
    const before = [last, ...(last.others ?? [])]
    const gone = before.find((one) => !isThere(one))
    if (!gone || !before.some(isThere)) return undefined
    this.#open = this.#open.filter((one) => one !== last)
    return Object.assign(last, { problem: gone.problem, test: gone.test, output: gone.output })
  }

  /** Records a success, and returns the failures that it has ended. */
  passed(line: Attempt, period: Period): readonly (Failure & More)[] {
    const ran = this.#withoutFirstPart(line, period)
    this.#passed.set(keyOf(ran), period.to)
    if (this.all(ran).length === 0) {
      this.stepped(ran, period)
      return []
    }
    this.#saw(ran, period)
    const errors = this.all(ran)
    this.drop((one) => errors.includes(one) && ran.isUnsandboxed === true && !one.isBeyondSandbox, 'sandbox')
    // With two agents in one folder, it is not clear whose commands and edits helped.
    const isShared = ({ steps }: Failure): boolean =>
      new Set([...steps, period].flatMap(({ session }) => session ?? [])).size > 1
    const ended = this.all(ran)
    for (const one of ended.flatMap(withRepaired)) if (isShared(one)) one.doubt ??= 'others'
    this.#open = this.#open.filter((one) => !ended.includes(one))
    for (const other of this.#open)
      for (const { againAt, root, since } of ended.slice(0, 1)) {
        // Two commands with one error have one fix.
        if (other.root !== root || ended.some((one) => isSameError(one, other))) continue
        const from = againAt ?? since
        other.claimed.push({ from, to: period.to })
        for (const step of other.steps) if (step.to > from) step.isSpent = true
      }
    return ended.flatMap(withRepaired)
  }

  /** Records a command that may be a part of the fix for other commands. */
  stepped(ran: Command, period: Period): void {
    this.#saw(ran, period)
    const removed = UNINSTALLS.test(ran.command) && lastArgumentOf(ran.command)
    for (const one of this.#open) {
      if (keyOf(one.ran) === keyOf(ran)) continue
      const steps = stepsIn(one, ran, period)
      if (isInProject(ran.cwd, one.root)) {
        const isSpent = one.steps.some((step) => step.isSpent && lastArgumentOf(step.command) === removed)
        one.steps.push(...steps.map((step) => ({ ...step, isSpent })))
        // The edit of another agent would look like a part of the fix.
        if (one.ran.session && period.session && one.ran.session !== period.session && isEditing(ran.command))
          one.steps.push({ ...period, command: ran.command, isRepeatable: false })
      } else if (isHelping(one, ran, period))
        one.steps.push(...steps.map((step) => ({ ...step, isRepeatable: false })))
    }
  }

  /** Records when a command may have written files, whatever its result was. */
  #saw({ command, cwd }: Command, period: Period): void {
    const all = this.#open.filter(({ root }) => isWithin(root, cwd))
    if (period.isLate) for (const one of all) one.doubt = 'late'
    if (all.length > 0 && !isHandEdit(command)) for (const one of all) one.commands.push(period)
    else for (const one of all) one.editing.push(command)
    this.expire(period.to)
  }

  /**
   * Reads `FIX && COMMAND` for a command that has failed: records FIX as a command of its own, and returns COMMAND. Any
   * other line is returned as it is. `error` is that of the line, and a new one may come from FIX.
   */
  #withoutFirstPart(line: Attempt, period: Period, error?: Observed): Attempt {
    const firstOf = ({ ran }: Failure): string => line.command.slice(0, -ran.command.length)
    const failure = this.#open.findLast(
      (one) => one.ran.cwd === line.cwd && line.command.endsWith(one.ran.command) && THEN.test(firstOf(one)),
    )
    if (!failure || this.all(line).length > 0) return line
    const first = bareCommand({ cwd: line.cwd, command: firstOf(failure).replace(THEN, '') })
    const isUnfinished = error && !isSameError(failure, error)
    this.stepped(first, isUnfinished ? { ...period, isUnfinished } : period)
    return isUnfinished ? line : { ...line, command: failure.ran.command }
  }
}

const isWorktree = (root: string): boolean => findMainFolder(root) !== root

/** Returns whether a folder belongs to a project. A worktree does not, although agents create theirs inside it. */
function isInProject(folder: string, root: string): boolean {
  const own = findRoot(folder)
  return isWithin(root, folder) && (own === root || !isWithin(root, own) || !isWorktree(own))
}

/** Returns whether a command in another project, such as the build of a library, may be a part of the fix. */
function isHelping({ ran, root }: Failure, { cwd }: Command, period: Period): boolean {
  if (TEMPORARY.test(cwd) && !TEMPORARY.test(root)) return false
  // A subagent with a worktree has a task of its own; elsewhere it may work on this failure.
  const [one, other] = [period, ran].map(({ session }) =>
    isWorktree(findRoot(cwd)) ? session : session?.split('\n')[0],
  )
  return one !== undefined && one === other
}
