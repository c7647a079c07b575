import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Answer, NewItem, Shared } from '../answer/schemas/index.ts'
import { type Clock, HOUR_MS, type ItemId, RecentMap, type Visibility } from '../common/index.ts'
import { isWithin, listNames, relativePath } from '../common/files/index.ts'
import type { OutcomeInput } from '../knowledge/requests/index.ts'
import type { Ask } from '../node/engine/index.ts'
import {
  type ChangedFile,
  findDotGit,
  findMainFolder,
  findRoot,
  hasSwitchedSince,
  isProject,
  type Move,
  readMoves,
  readTimes,
  removeOwnSecrets,
  resolveProjectLinks,
} from '../repository/index.ts'
import { readFailedPackages, type Versions } from '../repository/packages/index.ts'
import {
  compareSnapshots,
  findCopiedSubfolders,
  findSubfolders,
  type ProjectSnapshot,
  readLines,
  Snapshots,
} from '../repository/snapshots/index.ts'
import { failedTestOf, shortenedOutput, understand } from '../resolve/index.ts'
import {
  appliedOf,
  hasFailed,
  isApplied,
  isEditOf,
  isOtherFix,
  knownIn,
  narrowestIn,
  narrowestOf,
  type ShownFix,
  workedOf,
} from './applied.ts'
import { briefly, type CaptureEntry, type Captures } from './captures.ts'
import { type Cause, causeOf, changesOf, FILES_MAX, isEdit } from './cause.ts'
import {
  type Attempt,
  Failures,
  isDuring,
  type Failure as OpenFailure,
  otherErrorsIn,
  SLACK_MS,
  withRepaired,
} from './failures.ts'
import { ignoredThatMatter } from './file-kinds.ts'
import { causeInWords, fixOf, quoted } from './fix.ts'
import { followsOwnEdits } from './own-work.ts'
import { type Reason, RESULTS } from './reasons.ts'
import { isTrivial } from './shell-line.ts'
import {
  type Command,
  inAnyClone,
  isHandEdit,
  mayHoldSecret,
  OUTPUT_VARIABLES,
  type Period,
  resolveCommandLinks,
  stepsIn,
  SWITCHES,
} from './steps.ts'
import { findAffectedFolders } from './subfolders.ts'
import { hasUserStep } from './transcripts.ts'

/** A command of an agent, or of a person under `mcp-swarm run`. */
export interface CommandRun extends Attempt, Pick<Period, 'isLate' | 'isUnfinished' | 'isUpToDate'> {
  /** Start of the command, milliseconds since 1970; its end if the start is unknown. */
  readonly startedAt?: number | undefined
  /** When its end was reported. An agent may edit files while a slow lookup of the error delays capture. */
  readonly endedAt?: number | undefined
  /** When the node first saw its session, milliseconds since 1970. */
  readonly sessionSince?: number | undefined
  readonly agent: string
  readonly project?: string | undefined
  /** The default visibility that the command's own variables set. */
  readonly visibility?: Visibility
  /** Its variables keep everything on this machine, or limit capture. */
  readonly isKept?: boolean | undefined
  readonly mode?: CaptureMode | undefined
  /** Names of its variables, and `PATH=…`. Hooks of agents do not send them. */
  readonly shell?: ReadonlySet<string> | undefined
  /** Set if this success ends a failure after an upgrade. */
  readonly repair?: Promise<UpgradeRepair | undefined> | undefined
  /** Path of the agent's record of the session. */
  readonly transcript?: unknown
}

/** Returns the tags of the upgrade that a fix with this patch answers, and a function to call when the fix is saved. */
export type UpgradeRepair = (patch?: string) => {
  readonly tags: readonly string[] | undefined
  readonly saved: (item: ItemId) => void
}

/** Result of a command that succeeded. */
export interface Captured {
  readonly text: string
  /** Id of a fix that waits for a person's confirmation; see `keep`. */
  readonly draft?: string
  readonly item?: ItemId
}

export type CaptureMode = 'off' | 'ask' | 'on'

/** Cause and remedy of a failure, in the words of whoever ended it. */
export interface Lesson {
  readonly cause: string
  readonly remedy?: string | undefined
}

/** The folders whose project files apply to a fix or an outcome, that of its command first. */
interface FixFolders extends Pick<CommandRun, 'isKept'> {
  readonly folders: readonly string[]
}

/** The fix that has a lesson, and the words of it that other nodes do not get. */
interface Taught {
  readonly item: ItemId
  readonly withheld?: readonly string[] | undefined
}

/** Decides what leaves this machine: see `src/privacy/projects`. */
export interface CaptureBoundary {
  save(item: NewItem, place: FixFolders): Promise<Shared & Pick<Taught, 'withheld'> & { readonly waits?: true }>
  amend(
    id: ItemId,
    change: { readonly solution: { readonly cause: string } } | { readonly tags: string[] },
    place: FixFolders,
  ): Promise<Pick<Taught, 'withheld'> | undefined>
  report(outcome: OutcomeInput, place: FixFolders): Promise<unknown>
}

interface Parts {
  readonly boundary: CaptureBoundary
  readonly ask: Ask
  readonly snapshots: Snapshots
  readonly captures: Captures
  readonly clock: Clock
  /** The setting `share.visibility`. */
  readonly visibility?: Visibility
  /** Returns the setting `capture` for a folder. */
  readonly modeOf: (folder: string) => Promise<CaptureMode>
  /** Called with the words of a lesson, which may name the upgrade that its fix answers. */
  readonly explained?: (item: ItemId, words: string, place: FixFolders) => Promise<void>
}

/** What the node keeps with an open failure. */
interface Recorded {
  readonly id: string
  /** The last run with this error. */
  last: CommandRun
  /** The known fixes for the error that have no outcome yet. */
  known: readonly ShownFix[]
  /** Set if a known item for the error is not for everyone. The new fix must not reveal it. */
  readonly narrowest: ReturnType<typeof narrowestIn>
  /** Settles when the following are read, as they were at the failure. */
  ready?: Promise<unknown>
  /** The snapshot of the project. Without one, no new fix is saved. */
  snapshot?: ProjectSnapshot | undefined
  installed?: Versions
  repair?: UpgradeRepair | undefined
  /** Paths that people delete so that a command makes them again, and whether one was deleted between commands. */
  rebuilt: readonly string[]
  isReset?: boolean
  /** The last change of the commit that is checked out. */
  move?: Move | undefined
}
type FollowedFailure = OpenFailure & Recorded

interface WantedLesson {
  /** Returns the item that has the lesson; undefined if that is gone. */
  readonly save: (lesson: Lesson) => Promise<Taught | undefined>
  /** It changes a fix that exists. */
  readonly isRepeatable: boolean
  /** When it was offered to a person, milliseconds since 1970. Agents are asked by a notice. */
  readonly offeredAt: number | undefined
}

const WHERE: Readonly<Record<Visibility | 'waits', string>> = {
  waits: 'Kept on this machine; `mcp-swarm project share` shares the fixes of this project.',
  private: 'Kept on this machine.',
  project: 'Shared with the team, for this project only.',
  swarm: 'Shared with the team.',
}
const WITHHELD = 'A step is withheld, because it is not safe to repeat.'
const OUTPUT_CHARS = 64 * 1024
/** Steps after a failure before which edits are listed. A fix has fewer, and a mistyped command never passes. */
const LISTED_STEPS_MAX = 6
/** `run` has no session: a person's own work is what they have edited within a working day, and not committed. */
const WORKING_MS = 8 * HOUR_MS
/** Drafts, and captures that wait for their lesson. */
const WAITING_MAX = 20
/** With these reasons something may have helped, but only whoever did it can say what. */
const UNTOLD: ReadonlySet<Reason> = new Set(['chance', 'large', 'unsafe', 'unseen'])

/** Records failures, changes and successes of commands, and saves as a fix what made a failing command succeed. */
export class Capture {
  readonly #parts: Parts
  readonly #failures = new Failures<Recorded>(({ id }, why) => this.#parts.captures.update(id, why))
  readonly #drafts = new RecentMap<string, () => Promise<Captured | undefined>>(WAITING_MAX)
  readonly #lessons = new RecentMap<string, WantedLesson>(WAITING_MAX)

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Lists the edits so far before a step or the failed command, which may write the same files. */
  async starting(given: CommandRun): Promise<void> {
    using _snapshots = this.#holdSnapshots()
    const [now, line] = [given.startedAt ?? this.#parts.clock.now(), resolveCommandLinks(given)]
    const isWriter = (one: FollowedFailure): boolean =>
      line.command.endsWith(one.ran.command) ||
      (one.steps.filter(({ isSpent }) => !isSpent).length < LISTED_STEPS_MAX &&
        stepsIn(one, line, { from: now, to: now }).length > 0)
    const root = findProjectRoot(line.cwd)
    const failures = this.#failures.all().filter((one) => one.root === root)
    // `run` says later when its command started.
    if (line.isLate) return failures.forEach((one) => (one.doubt ??= line.session === undefined ? undefined : 'late'))
    for (const one of failures) one.isReset ||= !one.rebuilt.every(existsSync)
    if (root === undefined || !failures.some(isWriter) || isHandEdit(line.command)) return
    for (const { at, file } of await this.#parts.snapshots.listWritten(root))
      for (const { commands, edited, since } of failures)
        if (at > since && at < now && !isDuring(commands, at)) edited.add(file)
  }

  /** Records a file that an agent's edit tool wrote. Its time proves nothing, because a command may run meanwhile. */
  editing(cwd: string, file: string): void {
    const path = resolveProjectLinks(resolve(cwd, file))
    for (const { edited, root } of this.#failures.all())
      if (isWithin(root, path)) edited.add(relativePath(root, path))
  }

  /** Opens a failure at once, and resolves when the project is read. `read`: the problem in the output. */
  async failed(
    given: CommandRun,
    output: string,
    answer: Answer,
    read = understand({ text: output }),
  ): Promise<void> {
    using _snapshots = this.#holdSnapshots()
    const [line, period] = [resolveCommandLinks(given), this.#ended(given)]
    const root = findProjectRoot(line.cwd)
    if (root === undefined || line.mode === 'off') return
    const [id, problem] = [`c${randomBytes(3).toString('hex')}`, answer.problem?.message ?? '']
    const entry = { id, root: findMainFolder(root), command: line.command, problem, at: period.to }
    if (answer.problem === null) {
      const { mode } = await this.#placeOf({ last: line, output, root }, await findCopiedSubfolders(root))
      return mode === 'off' ? undefined : this.#parts.captures.add({ ...entry, result: 'no-error' })
    }
    const [test, others] = [failedTestOf(read), otherErrorsIn(read)]
    // Copied, because a slice of a string keeps the whole log in memory. A string alone would not be copied.
    const error = structuredClone({ output: shortenedOutput(output, read, OUTPUT_CHARS), problem, test, others })
    const [known, narrowest] = [knownIn(answer), narrowestIn(answer.fixes)]
    const observed = { ...error, root, id, last: line, known, narrowest, rebuilt: findRebuilt([root, line.cwd]) }
    const { failure, tried } = this.#failures.failed(line, period, observed)
    if (!tried) return void (await (failure.ready = this.#read(failure, entry)))

    const applied = appliedOf(failure.known, tried)
    const isNew = (fix: ShownFix): boolean => failure.known.every(({ item }) => item !== fix.item)
    failure.known = [...failure.known, ...known.filter((fix) => isNew(fix) && !isApplied(fix, tried))]
    failure.last = { ...line, command: failure.ran.command }
    this.#parts.captures.update(failure.id, 'open')
    if (applied && !failure.doubt && hasFailed(applied, tried)) await this.#report(failure, applied, 'failed')
  }

  /** Reads the state of the project at a new failure. */
  async #read(failure: FollowedFailure, entry: Omit<CaptureEntry, 'result'>): Promise<void> {
    const { last, root, since } = failure
    if ((await this.#parts.modeOf(last.cwd)) === 'off') return this.#failures.drop((one) => one === failure, 'off')
    const before = failure.repaired.at(-1)
    await before?.ready
    if (before) this.#reassign(before)
    const [subfolders, moves] = await Promise.all([
      findCopiedSubfolders(root).catch(() => undefined),
      readMoves(root),
    ])
    if (!subfolders || (await this.#placeOf(failure, subfolders)).mode === 'off') {
      // Its error may quote a folder of which nothing is recorded.
      this.#parts.captures.add({ ...entry, command: '', problem: '', result: 'open' })
      return this.#failures.drop((one) => one === failure, subfolders ? 'off' : 'slow')
    }
    this.#parts.captures.add({ ...entry, result: 'open' })
    const until = since + SLACK_MS.after
    const from = Math.max(last.sessionSince ?? since - WORKING_MS, this.#failures.passedAt(last))
    const work = { from, moves, to: last.startedAt ?? until, hasCommits: last.sessionSince !== undefined }
    const hidden = await this.#hiddenOf(subfolders)
    const [snapshot, installed] = await Promise.all([
      this.#parts.snapshots.take(root, { hidden, until }),
      readFailedPackages(last.cwd, failure.output),
    ])
    // Without a repository, all files count as uncommitted.
    const edits = findDotGit(root) && snapshot ? [...snapshot.files.keys()] : []
    // The edit that repaired another error of the same output has not caused this one.
    const isOwn = before ? before.isOwn : await followsOwnEdits(root, last.cwd, { ...work, edits })
    Object.assign(failure, { snapshot, installed, isOwn, move: moves.at(-1) })
  }

  /** Gives the entry of a failure to the error that was repaired, if that is not the one for which it was opened. */
  #reassign(repaired: FollowedFailure): void {
    if (this.#parts.captures.reword(repaired.id, repaired.problem)) repaired.known = []
  }

  /** Closes the errors of a command that has failed only in flaky tests. */
  flaked(ran: CommandRun): void {
    using _snapshots = this.#holdSnapshots()
    const failures = this.#failures.all(resolveCommandLinks(ran))
    this.#failures.drop((one) => failures.includes(one), 'intermittent')
  }

  /** Saves the fixes of tests that a whole run no longer has, although another test still fails. */
  async repaired(given: CommandRun): Promise<Captured | undefined> {
    using _snapshots = this.#holdSnapshots()
    const line = resolveCommandLinks(given)
    const last = this.#failures.all(line).at(-1)
    const [one] = last?.repaired.filter(({ next }) => next === last) ?? []
    if (!last || !one) return undefined
    await last.ready
    const found = await this.#causeOf(one, line).catch((): Reason => 'slow')
    last.repaired = last.repaired.filter((other) => other !== one)
    return found && this.#settle(one, found, false)
  }

  /** Gives up on saving a fix for the failures around a folder, because one of its commands could not be read. */
  missed({ cwd }: Command): void {
    for (const one of this.#failures.all()) if (isWithin(one.root, resolveProjectLinks(cwd))) one.doubt = 'late'
  }

  /** Forgets the failures of folders that were deleted, and old ones, with their snapshots. */
  sweep(): void {
    using _snapshots = this.#holdSnapshots()
    this.#failures.expire(this.#parts.clock.now())
    this.#failures.drop(({ root }) => !existsSync(root), 'forgotten')
  }

  /** Returns whether the output contains this command's previous error. */
  repeats(ran: CommandRun, output: string): boolean {
    return this.#failures.repeats(resolveCommandLinks(ran), output)
  }

  /** Records a command whose result is not known. It may be a part of the fix for other commands. */
  stepped(ran: CommandRun): void {
    using _snapshots = this.#holdSnapshots()
    const line = resolveCommandLinks(ran)
    for (const { id } of this.#failures.all(line)) this.#parts.captures.update(id, 'maybe-passed')
    this.#failures.stepped(line, this.#ended(ran))
  }

  /** Closes the errors of a command that has passed in another form. */
  endedByWay(ran: CommandRun, item: ItemId): void {
    using _snapshots = this.#holdSnapshots()
    const failures = this.#failures.all(resolveCommandLinks(ran))
    for (const { id } of failures) this.#parts.captures.update(id, 'way', item)
    this.#failures.drop((one) => failures.includes(one), 'way')
  }

  /** Records a success. Returns what to say about the fix, if anything. */
  async passed(given: CommandRun): Promise<Captured | undefined> {
    using _snapshots = this.#holdSnapshots()
    const line = resolveCommandLinks(given)
    const ended = this.#failures.passed(line, this.#ended(line))
    for (const one of ended) [one.repair] = await Promise.all([given.repair, one.ready])
    const all: Captured[] = []
    for (const [at, failure] of ended.entries()) {
      const next = failure.next ? undefined : ended[at + 1]
      // This error went away before anything was done.
      const isGone = next && next.snapshot?.id === failure.snapshot?.id && next.steps.length === failure.steps.length
      const found = isGone ? 'unchanged' : await this.#causeOf(failure, line).catch((): Reason => 'slow')
      // Another session does not know the failure.
      const isWitness = !failure.doubt || failure.last.session === line.session
      const mayAsk =
        isWitness &&
        !failure.isOwn &&
        !isTrivial(failure.ran.command) &&
        !ended.some(({ id }) => this.#lessons.has(id))
      const captured = found && (await this.#settle(failure, found, mayAsk))
      if (captured) all.push(captured)
    }
    // The first error is the one that a colleague meets.
    return all[0]
  }

  /** Returns what ended a failure, or why that is no fix; undefined if it was a known fix, which gets its outcome. */
  async #causeOf(failure: FollowedFailure, success: CommandRun): Promise<Cause | Reason | undefined> {
    const { againAt = -Infinity, known, last, move, problem, root, since, snapshot: before } = failure
    if (failure.doubt) return failure.doubt
    if (hasUserStep(success.transcript, since)) return 'others'
    // People run Git without `mcp-swarm run`.
    const isSeen = [last, ...failure.steps].some(({ command }) => SWITCHES.test(command))
    if (!isSeen && (await hasSwitchedSince(root, move))) return 'switched'
    // The user may have turned capture off for a subfolder since the failure.
    const hidden = await this.#hiddenOf(await findCopiedSubfolders(root))
    const after =
      before && (failure.next ? failure.next.snapshot : await this.#parts.snapshots.take(root, { hidden }))
    const { changed, unseen } = after ? await findChanges(before, after, hidden, problem) : NO_CHANGES
    const { edits, isOwnWork, steps } = changesOf(failure, changed)
    const isUnseen = hasUnseenChange(failure, success, unseen)

    const worked = workedOf(known, steps, isUnseen || edits.length > 0)
    if (worked && (await this.#report(failure, worked, 'worked'))) return undefined
    if (!before || !after) return 'slow'
    const changes = edits.length <= FILES_MAX && (await readLines(after, edits).catch(() => false as const))
    const cause = changes ? causeOf(changes, steps, failure.output) : 'large'
    // If the error came again after the edit, something else made the command succeed.
    const isUntried = typeof cause === 'object' && !isUnseen && edits.some(({ at }) => at > againAt)
    const edit = isUntried && known.find((fix) => isEditOf(fix, cause))
    if (edit && (await this.#report(failure, edit, 'worked'))) return undefined
    // The hooks of a commit check the work that it records.
    if (isOwnWork || (isTrivial(last.command) && edits.length > 0)) return 'own-work'
    if (this.#hasGoneByItself(failure)) return 'intermittent'
    if (isUnseen && cause !== 'switched' && cause !== 'hides') return 'unseen'
    const isKnown = typeof cause === 'object' && known.some((fix) => !isOtherFix(cause, fix))
    return isKnown ? 'known' : cause
  }

  /** Returns whether this error has ended here more than once although nothing had changed. */
  #hasGoneByItself({ problem, root }: FollowedFailure): boolean {
    const [all, message] = [this.#parts.captures.of(findMainFolder(root)), briefly(problem)]
    return all.filter((one) => one.result === 'unchanged' && one.problem === message).length > 1
  }

  /** Saves a fix, or asks whether to save it. If only its author knows the fix, asks for the lesson. */
  async #settle(failure: FollowedFailure, found: Cause | Reason, mayAsk: boolean): Promise<Captured | undefined> {
    const { id, last, ran, root } = failure
    const cause = typeof found === 'string' ? undefined : found
    const stop = (reason: Reason): undefined => void this.#parts.captures.update(id, reason)
    if (typeof found === 'string') stop(found)
    // A lesson about a login might repeat its password.
    const own = failure.steps.filter(({ session = last.session }) => session === last.session)
    const isAskable = mayAsk && failure.known.length === 0 && !own.some(({ command }) => mayHoldSecret(command))
    if (typeof found === 'string' && !(isAskable && (UNTOLD.has(found) || failure.doubt))) return undefined
    const subfolders = await findSubfolders(root).catch(() => undefined)
    if (!subfolders) return stop('slow')
    const touched = cause ?? { steps: failure.steps.map(({ command }) => command) }
    const { mode, place } = await this.#placeOf(failure, subfolders, touched)
    if (mode === 'off') return stop('off')
    if (cause && mode === 'on') return this.#keep(failure, cause, place, mayAsk)
    if (cause) {
      this.#parts.captures.update(id, 'asked')
      this.#drafts.set(id, () => this.#keep(failure, cause, place, false))
      return { text: `Save what fixed ${quoted(ran.command)} (${causeInWords(cause)})?`, draft: id }
    }
    if (mode === 'ask') return undefined
    this.#wantLesson(failure, place, false, async ({ cause: why, remedy }) => {
      const action = `${remedy ?? why}${found === 'unsafe' ? ` ${WITHHELD}` : ''}`
      const fix = { kind: 'fix', error: failure.output, action, ...(remedy && { cause: why }) } as const
      const saved = await this.#save(failure, { ...fix, source: 'agent' }, place)
      return saved && { item: saved.id, withheld: saved.withheld }
    })
    return last.session ? { text: `mcp-swarm cannot tell what fixed ${named(ran)}. ${askFor(id)}` } : undefined
  }

  async #keep(
    failure: FollowedFailure,
    cause: Cause,
    place: FixFolders,
    mayAsk: boolean,
  ): Promise<Captured | undefined> {
    const { last, output, ran, root, steps } = failure
    const fix = fixOf(cause, { command: inAnyClone(ran, root), output, cwd: ran.cwd, root })
    const saved = await this.#save(failure, { ...fix, source: 'capture' }, place)
    if (!saved) return undefined
    const { duplicate, id: item, visibility, waits } = saved
    const where = WHERE[waits ? 'waits' : visibility]
    if (mayAsk && !duplicate && (cause.files.length > 0 || steps.length > 1)) {
      this.#wantLesson(failure, place, true, async ({ cause: why, remedy }) => {
        const solution = { cause: remedy ? `${why} Remedy: ${remedy}` : why }
        const change = removeOwnSecrets({ solution }, ran.cwd).value
        const amended = await this.#parts.boundary.amend(item, change, place)
        return amended && { item, withheld: amended.withheld }
      })
      if (last.session) return { item, text: `mcp-swarm kept what fixed ${named(ran)}. ${askFor(failure.id)}` }
    }
    // An agent needs no word about a fix that stays on the machine.
    if (last.session && (duplicate || waits || visibility === 'private')) return { item, text: '' }
    const undo = duplicate ? '' : ` Undo: mcp-swarm knowledge delete ${item} --erase`
    return {
      item,
      text: `mcp-swarm kept what fixed ${last.session ? named(ran) : quoted(ran.command)}: ${causeInWords(cause)}. ${where}${undo}`,
    }
  }

  #wantLesson(
    { id, last }: FollowedFailure,
    place: FixFolders,
    isRepeatable: boolean,
    write: WantedLesson['save'],
  ): void {
    const save = async (lesson: Lesson): Promise<Taught | undefined> => {
      const taught = await write(lesson)
      if (taught) await this.#parts.explained?.(taught.item, `${lesson.cause}\n${lesson.remedy ?? ''}`, place)
      return taught
    }
    this.#lessons.set(id, { save, isRepeatable, offeredAt: last.session ? undefined : this.#parts.clock.now() })
  }

  /** Saves a fix with its verified outcome, unless someone has deleted the same one before. */
  async #save(failure: FollowedFailure, fix: NewItem, place: FixFolders) {
    const { id, installed, last, narrowest, repair } = failure
    const upgrade = repair?.(fix.patch)
    const { boundary, captures } = this.#parts
    const visibility = narrowestOf([narrowest, last.visibility, this.#parts.visibility])
    const item = {
      visibility,
      ...removeOwnSecrets(fix, last.cwd).value,
      installed,
      tags: upgrade?.tags && [...upgrade.tags],
      project: last.project,
      agent: last.agent,
    }
    const saved = await boundary.save(item, place).catch((error: unknown) => {
      captures.update(id, 'refused')
      throw error
    })
    if (saved.kept) return void captures.update(id, 'deleted')
    upgrade?.saved(saved.id)
    await boundary.report({ of: saved.id, result: 'worked', verified: true, agent: last.agent }, place)
    this.#remember(failure, saved.id, true)
    return saved
  }

  /** Reports the outcome of a known fix. Returns false if the user has reported since that it failed. */
  async #report(failure: FollowedFailure, fix: ShownFix, result: 'failed' | 'worked'): Promise<boolean> {
    failure.known = failure.known.filter(({ item }) => item !== fix.item)
    const item = result === 'worked' && (await this.#parts.ask('get', fix.item).catch(() => undefined))
    if (item && !item.trust.confirmed) return false
    const { agent, cwd, isKept } = failure.last
    const outcome = { of: fix.receipt, item: fix.item, result, verified: true, agent }
    await this.#parts.boundary.report(outcome, { folders: [cwd], isKept })
    if (result === 'worked') this.#remember(failure, fix.item, false)
    return true
  }

  #remember({ id, since }: FollowedFailure, item: ItemId, isCaptured: boolean): void {
    const { captures, clock } = this.#parts
    captures.update(id, isCaptured ? 'saved' : 'worked', item, clock.now() - since)
  }

  /** Saves a fix that a person confirmed. */
  async keep(draft: string): Promise<Captured | undefined> {
    const save = this.#drafts.get(draft)
    this.#drafts.delete(draft)
    return save && ((await save()) ?? { text: `Not saved. ${RESULTS.deleted}` })
  }

  /** Saves the lesson of a capture, and returns its item; undefined if none is wanted, or the item is gone. */
  async teach(id: string, lesson: Lesson): Promise<Taught | undefined> {
    const wanted = this.#lessons.get(id)
    const taught = await wanted?.save(lesson)
    // A cause with withheld words may be said again; a second lesson of another kind would be a second fix.
    if (!wanted?.isRepeatable || !taught?.withheld?.length) this.#lessons.delete(id)
    return taught
  }

  /** Returns the last failures of the project around a folder, newest first. */
  recent(cwd: string): readonly (CaptureEntry & Pick<WantedLesson, 'offeredAt'>)[] {
    const root = findProjectRoot(resolveProjectLinks(cwd))
    const all = root === undefined ? [] : this.#parts.captures.of(findMainFolder(root))
    return all.map((one) => ({ ...one, offeredAt: this.#lessons.get(one.id)?.offeredAt }))
  }

  /** Returns the folders whose settings apply to a failure and its fix, and the strictest of their capture modes. */
  async #placeOf(
    { last, output, root }: Pick<FollowedFailure, 'last' | 'output' | 'root'>,
    subfolders: readonly string[],
    cause?: Partial<Cause>,
  ): Promise<{ readonly mode: CaptureMode; readonly place: FixFolders }> {
    const folders = findAffectedFolders({ ...last, output }, { root, subfolders }, cause)
    const modes = [last.mode, ...(await Promise.all(folders.map((folder) => this.#parts.modeOf(folder))))]
    const mode = (['off', 'ask'] as const).find((one) => modes.includes(one)) ?? 'on'
    return { mode, place: { folders, isKept: last.isKept } }
  }

  /** Returns the folders in which capture is off. */
  async #hiddenOf(subfolders: readonly string[]): Promise<readonly string[]> {
    const modes = await Promise.all(subfolders.map((folder) => this.#parts.modeOf(folder)))
    return subfolders.filter((_, at) => modes[at] === 'off')
  }

  /** Every method that reads a snapshot or may end a failure needs this hold; its end releases the snapshots. */
  #holdSnapshots(): Disposable {
    return this.#parts.snapshots.hold(() =>
      this.#failures
        .all()
        .flatMap(withRepaired)
        .map(({ snapshot }) => snapshot),
    )
  }

  /** Returns the period of a command that has just ended. What is missing by now, it has deleted itself. */
  #ended({ endedAt, isLate, isUnfinished, isUpToDate, session, startedAt }: CommandRun): Period {
    for (const one of this.#failures.all()) one.rebuilt = one.rebuilt.filter(existsSync)
    const now = endedAt ?? this.#parts.clock.now()
    return { from: startedAt ?? now, to: now, session, isLate, isUnfinished, isUpToDate }
  }
}

/** Returns the repository around `cwd`, else `cwd`; undefined for a home directory or above. */
const findProjectRoot = (cwd: string): string | undefined => [findRoot(cwd)].find(isProject)

/** Returns whether something has changed that no patch shows. */
const hasUnseenChange = (failure: FollowedFailure, { shell }: CommandRun, unseen: readonly ChangedFile[]): boolean =>
  failure.isReset === true ||
  hasOtherShell(failure.last.shell, shell) ||
  failure.edited.values().some((file) => file.split('/').includes('node_modules')) ||
  unseen.some((one) => one.at > failure.since && isEdit(failure, one))

const NO_CHANGES = { changed: [], unseen: [] } as const

/** Returns the files that differ between two snapshots, and those whose edit may be the fix although no patch shows it. */
async function findChanges(
  before: ProjectSnapshot,
  after: ProjectSnapshot,
  hidden: readonly string[],
  problem: string,
) {
  const { changed, withheld } = await compareSnapshots(before, after, hidden)
  return { changed, unseen: [...withheld, ...(await readTimes(after.root, ignoredThatMatter(after, problem)))] }
}

const REBUILT = /^(?:node_modules|vendor|build|dist|target|\.venv|\.env)$|^[^.].*(?:[.-]lock$|-lock\.|\.db$|\.sqlite)/
const findRebuilt = (folders: readonly string[]): readonly string[] =>
  folders.flatMap((cwd) => listNames(cwd).flatMap((name) => (REBUILT.test(name) ? join(cwd, name) : [])))

const named = ({ command }: Command): string => quoted(briefly(command, 40))
const askFor = (id: string): string =>
  `For colleagues, call add_lesson: capture ${id}, cause and remedy in a sentence each.`

/** Returns whether a variable or PATH was changed, as by `export` or `nvm use`. That may be the fix, and is no step. */
const hasOtherShell = (before: CommandRun['shell'], after: CommandRun['shell']): boolean =>
  before !== undefined &&
  after !== undefined &&
  [...before.symmetricDifference(after)].some((name) => name.startsWith('PATH=') || !OUTPUT_VARIABLES.test(name))
