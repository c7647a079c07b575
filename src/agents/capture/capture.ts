import { resolve } from 'node:path'
import { isWithin, mainFolderOf, relativePath, withoutOwnSecrets } from '../../common/files/index.ts'
import { type Clock, firstChars, type ItemId, RecentMap, type Visibility } from '../../common/index.ts'
import {
  type Answer,
  shortenedIfHeld,
  type ItemView,
  type NewItem,
  type OutcomeInput,
  type RequestMap,
  type Shared,
} from '../../engine/index.ts'
import { failedTestOf, hasManyCauses, shortenedOutput, understand } from '../../resolve/index.ts'
import { withoutKeys } from '../../safety/index.ts'
import {
  appliedOf,
  hasFailed,
  hasWorked,
  isApplied,
  isEditOf,
  knownIn,
  narrowestIn,
  narrowestOf,
  type ShownFix,
} from './applied.ts'
import { type Cause, causeOf, isWrittenBy, mayBeEdit, PROSE, type Success, withoutUndoing } from './cause.ts'
import { type Attempt, Failures, type Failure as OpenFailure, hasLeftSandbox, withLaterSteps } from './failures.ts'
import { causeInWords, fixOf, quoted } from './fix.ts'
import { HandEdits } from './hand-edits.ts'
import type { History, PastFailure } from './history.ts'
import { installedIn, type Versions } from './installed.ts'
import { addsRunner, isVariantOf } from './other-call.ts'
import {
  type Command,
  INSTALLS,
  inAnyClone,
  isHandEdit,
  lastArgumentOf,
  OUTPUT_VARIABLES,
  type Period,
  stepsIn,
  SWITCHES,
} from './steps.ts'
import { copiedSubfoldersOf, foldersOf, subfoldersOf } from './subfolders.ts'
import { hasUserStep } from './transcripts.ts'
import { type ChangedFile, hasSwitched, realFolderOf, reflogOf, withoutLinks, type Workspace } from './workspace.ts'

/** A command of an agent, or of a person under `mcp-swarm run`. */
export interface CommandRun extends Attempt, Pick<Period, 'isUnfinished' | 'isUpToDate'> {
  /** Start of the command, milliseconds since 1970; its end if the start is unknown. */
  readonly startedAt?: number | undefined
  readonly session?: string | undefined
  /** When the node first saw that session, milliseconds since 1970. */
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
  /** Path of the agent's record of the session. */
  readonly transcript?: unknown
}

/** Result of a command that succeeded. */
export interface Captured {
  readonly text: string
  /** Id of a fix that waits for a person's confirmation; see `keep`. */
  readonly draft?: string
  readonly item?: ItemId
}

export type CaptureMode = 'off' | 'ask' | 'on'

/** The folders whose project files apply to a fix or an outcome, that of its command first. */
interface Place extends Pick<CommandRun, 'isKept'> {
  readonly folders: readonly string[]
}

interface Parts {
  /** Decides what leaves this machine: see `src/agents/projects`. */
  readonly boundary: {
    save(item: NewItem, place: Place): Promise<Shared & { readonly waits?: true }>
    report(outcome: OutcomeInput, place: Place): Promise<unknown>
  }
  readonly ask: <Kind extends 'delete' | 'get' | 'resolve'>(
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ) => Promise<RequestMap[Kind]['reply']>
  readonly workspace: Workspace
  readonly history: History
  readonly clock: Clock
  /** The setting `share.visibility`. */
  readonly visibility?: Visibility
  /** Returns the setting `capture` for a folder. */
  readonly modeOf: (folder: string) => Promise<CaptureMode>
}

interface Failure extends OpenFailure {
  readonly ran: CommandRun
  /** Time of the first failure, milliseconds since 1970. */
  readonly since: number
  /** Time at which the same error last came again, milliseconds since 1970. */
  againAt?: number
  readonly output: string
  /** The shell in which the error last occurred. */
  shell: CommandRun['shell']
  /** Snapshot of the project at the failure. Without one, no new fix is kept. */
  tree: string | undefined
  /** A step ended before the snapshot, so that may contain a part of the fix. It still shows later edits. */
  isTreeLate?: boolean
  readonly edits: HandEdits
  /** Versions at the time of the failure: its fix may change them. */
  installed: Versions
  /** Length of Git's reflog at the time of the failure. */
  readonly reflogChars: Promise<number>
  /** The known fix that gets the outcome: the first one, or the one that was applied. */
  shown: ShownFix | undefined
  /** All known fixes for the error that have no outcome yet. */
  known: readonly ShownFix[]
  /** Set if a known item for the error is not for everyone. The new fix must not reveal it. */
  readonly narrowest: ReturnType<typeof narrowestIn>
}

const DELETED_BEFORE = 'Not saved: someone has deleted this fix before. To save it anyway, use `mcp-swarm share`.'
const WHERE: Readonly<Record<Visibility | 'waits', string>> = {
  waits: 'Kept on this machine; `mcp-swarm project share` shares the fixes of this project.',
  private: 'Kept on this machine.',
  project: 'Shared with the team, for this project only.',
  swarm: 'Shared with the team.',
}
const OUTPUT_CHARS = 64 * 1024
/**
 * Private patches kept per project; those that helped least often and least recently are deleted first. Shared fixes
 * have no limit, because colleagues may use one without reporting it.
 */
const PATCHES_MAX = 50
/** Steps after a failure before which edits are listed. A fix has fewer, and a mistyped command never passes. */
const LISTED_STEPS_MAX = 6
/** Errors about how the command was written. Another form of the command fixes them, without a change of the project. */
const WRONG_FORM =
  /command not found|not recognized|unknown (?:option|command|flag|argument)|unrecognized|(?<!^: )invalid option|unexpected argument|no such (?:option|command)|missing script|no rule to make target(?!.*needed by)|externally-managed-environment|^usage: /im
/** The name of a program that a shell did not find. */
const MISSING_PROGRAM =
  /(?<=command not found: )\S+|(?<!\S)\S+(?=: command not found(?!:))|(?<=')[^\s']+(?=' is not recognized)/

/** Records failures, changes and successes of commands, and keeps as a fix what made a failing command succeed. */
export class Capture {
  readonly #parts: Parts
  readonly #failures = new Failures<Failure>()
  readonly #drafts = new RecentMap<string, () => Promise<Captured | undefined>>(20)

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Records the edits since the last command, before this one can write the same files. */
  async starting(given: Command): Promise<void> {
    using _snapshots = this.#holdSnapshots()
    const { clock, workspace } = this.#parts
    const [now, line] = [clock.now(), withoutLinks(given)]
    const failures = this.#watching(line).filter((one) => one.edits.starting(now) && mayHideEdit(one, line))
    if (!failures[0]) return
    const written = workspace.written(failures[0].root)
    await Promise.all(failures.map((one) => one.edits.list(written, one)))
  }

  /** Records a file that an agent's edit tool wrote. Its time proves nothing, because a command may run meanwhile. */
  editing(cwd: string, file: string): void {
    const path = realFolderOf(resolve(cwd, file))
    for (const { edits, root } of this.#failures.all().flatMap((one) => [one, ...one.earlier]))
      if (isWithin(root, path)) edits.editing(relativePath(root, path))
  }

  /** Every method that reads a snapshot or may close a failure needs this hold; its end releases the snapshots. */
  #holdSnapshots(): Disposable {
    const { clock, workspace } = this.#parts
    return workspace.hold(clock.now(), () => this.#failures.all().flatMap((one) => [one, ...one.earlier]))
  }

  #ended(line: Command): void {
    const now = this.#parts.clock.now()
    for (const { edits } of this.#watching(line)) edits.ended(now)
  }

  /** Returns the open errors of a command's project; none if the command itself counts as an edit by hand. */
  #watching({ command, cwd }: Command): readonly Failure[] {
    const root = this.#parts.workspace.rootOf(realFolderOf(cwd))
    const failures = this.#failures.all().flatMap((one) => (one.root === root ? [one, ...one.earlier] : []))
    return failures.length > 0 && isHandEdit(command) ? [] : failures
  }

  async failed(given: CommandRun, printed: string, answer: Answer): Promise<void> {
    const output = shortenedIfHeld(printed)
    using _snapshots = this.#holdSnapshots()
    const since = this.#parts.clock.now()
    this.#ended(given)
    const line = withoutLinks(given)
    const { problem } = answer
    const root = this.#parts.workspace.rootOf(line.cwd)
    if (root === undefined || problem === null) return
    if (line.mode === 'off' || (await this.#parts.modeOf(line.cwd)) === 'off') return
    const unedited = this.#failures.splitInlineEdit(line, problem.message)
    const ran = this.#failures.splitInlineFix(unedited, this.#periodOf(line), problem.message)
    const before = this.#failures.of(ran)
    const known = knownIn(answer)
    const [shown] = known
    if (before) before.shown = appliedOf(before.known, before.steps) ?? before.shown
    const test = hasManyCauses(problem) ? failedTestOf(understand({ text: output })) : undefined
    if (before && this.#failures.again(ran, problem.message, test)) {
      before.againAt = this.#parts.clock.now()
      before.shell = ran.shell
      const isNew = (one: ShownFix): boolean => !before.known.some(({ item }) => item === one.item)
      before.known = [...before.known, ...known.filter((one) => isNew(one) && !isApplied({ ...before, shown: one }))]
      // The known fix was applied, and the command fails in the same way. A later success is not due to that fix.
      if (hasFailed(before)) await this.#report(before, 'failed')
      else if (!isApplied({ ...before, shown })) before.shown ??= shown
      return
    }
    // An agent does not wait for the snapshot, so its next command may end first.
    this.#failures.add({
      ran,
      since,
      shell: ran.shell,
      edits: new HandEdits([root, ran.cwd], since),
      root,
      // Copied, because a slice of a string keeps the whole log in memory. A string alone would not be copied.
      ...structuredClone({
        output: shortenedOutput(output, problem.message, OUTPUT_CHARS, test),
        problem: problem.message,
        test,
      }),
      tree: undefined,
      installed: {},
      reflogChars: reflogOf(root).then(({ length }) => length),
      shown,
      known,
      narrowest: narrowestIn(answer.fixes),
    })
    const failure = this.#failures.of(ran)
    if (!failure) return
    const subfolders = await copiedSubfoldersOf(root)
    if ((await this.#modeOf(failure, subfolders)) === 'off') return this.#failures.close(ran)
    const hidden = await this.#hiddenOf(subfolders)
    const [tree, installed] = await Promise.all([
      this.#parts.workspace.snapshot(root, since, hidden, failure.edits.unseenAt),
      installedIn(ran.cwd),
      failure.reflogChars,
    ])
    Object.assign(failure, { tree, installed, isTreeLate: failure.steps.length > 0 })
  }

  /** Returns the folders in which capture is off. */
  async #hiddenOf(subfolders: readonly string[]): Promise<readonly string[]> {
    const modes = await Promise.all(subfolders.map((folder) => this.#parts.modeOf(folder)))
    return subfolders.filter((_, at) => modes[at] === 'off')
  }

  /** Returns the strictest setting that applies to a failure and its fix. */
  async #modeOf({ output, ran, root }: Failure, subfolders: readonly string[], cause?: Cause): Promise<CaptureMode> {
    const folders = foldersOf({ ...ran, output }, { root, subfolders }, cause)
    const modes = [ran.mode, ...(await Promise.all(folders.map((folder) => this.#parts.modeOf(folder))))]
    return modes.includes('off') ? 'off' : modes.includes('ask') ? 'ask' : 'on'
  }

  /** Returns whether the output contains this command's previous error. */
  repeats(ran: CommandRun, output: string): boolean {
    const failure = this.#failures.of(withoutLinks(ran))
    return failure !== undefined && output.includes(failure.problem)
  }

  /** Records a command that may be part of the fix for other, failing commands. */
  stepped(ran: CommandRun): void {
    using _snapshots = this.#holdSnapshots()
    this.#ended(ran)
    this.#failures.stepped(withoutLinks(ran), this.#periodOf(ran))
  }

  /** Records a success. Returns the captured fix, if any. */
  async passed(given: CommandRun): Promise<Captured | undefined> {
    using _snapshots = this.#holdSnapshots()
    const line = withoutLinks(given)
    const project = this.#projectOf(line.cwd)
    if (project !== undefined) this.#parts.history.passed(project, withoutKeys(line.command))
    const { edit, ...unedited } = this.#failures.splitInlineEdit(line)
    const success = { ...this.#periodOf(line), edit, shell: line.shell }
    const ran = this.#failures.splitInlineFix(unedited, success)
    const failure = this.#failures.of(ran) ?? (await this.#fixedByCall(ran, success))
    if (!failure) {
      for (const one of this.#failures.all())
        if (one.ran.cwd === ran.cwd && isOtherForm(one, ran.command)) this.#keepForm(one, ran.command)
      this.stepped(ran)
      return undefined
    }
    this.#failures.close(failure.ran)
    this.#ended(line)
    if (hasLeftSandbox(failure, ran)) return undefined
    if (hasUserStep(ran.transcript, (failure.earlier[0] ?? failure).since)) return undefined
    if (failure.known.length === 0) failure.known = await this.#doubtedFor(failure)
    const cause = await this.#causeOf(failure, success)
    if (!cause && failure.earlier.length === 0) return undefined
    const subfolders = await subfoldersOf(failure.root)
    const mode = await this.#modeOf(failure, subfolders, cause)
    if (mode === 'off') return undefined
    if (cause && mode === 'ask') {
      const draft = `d${success.to.toString(36)}`
      this.#drafts.set(draft, () => this.#keep(failure, cause, subfolders))
      return { text: `Save what fixed \`${failure.ran.command}\` (${causeInWords(cause)})?`, draft }
    }
    const all = cause ? [await this.#keep(failure, cause, subfolders)] : []
    for (const one of withLaterSteps(failure)) {
      const before = await this.#causeOf(one, success)
      // It is unclear which of several errors an edit was for.
      if (before?.files.length === 0 && (await this.#modeOf(one, subfolders, before)) === 'on')
        all.push(await this.#keep(one, before, subfolders))
    }
    const kept = all.filter((one) => one !== undefined)
    return kept[0] && { ...kept[0], text: kept.map(({ text }) => text).join('\n') }
  }

  /** Returns the fixes that are unconfirmed because they failed. Hooks ask only for known ones, but a user may apply these. */
  async #doubtedFor({ output: text, ran: { agent, project } }: Failure): Promise<readonly ShownFix[]> {
    const fixes = await this.#parts
      .ask('resolve', { text, exitCode: 1, isLocal: true, agent, project })
      .then(knownIn)
      .catch(() => [])
    return fixes.filter(({ isDoubted }) => isDoubted)
  }

  /** Returns the failure that `ran` fixed by invoking the same command differently, if no file was edited since. */
  async #fixedByCall(ran: CommandRun, success: Period): Promise<Failure | undefined> {
    const fixed = this.#failures.fixedByVariant(ran, success)
    // A known fix that was shown may be the same call with other arguments.
    if (!fixed || (fixed.shown && !appliedOf(fixed.known, fixed.steps))) return undefined
    const cause = await this.#causeOf({ ...fixed, shown: undefined, known: [] }, success)
    return cause?.files.length === 0 ? fixed : undefined
  }

  /** Returns what made a command succeed, if that is clear and new. An applied known fix gets its outcome instead. */
  async #causeOf(failure: Failure, success: Success): Promise<Cause | undefined> {
    failure.shown = appliedOf(failure.known, failure.steps) ?? failure.shown
    const { againAt = -1, reflogChars, root, shown, steps } = failure
    // People run Git without `mcp-swarm run`.
    const isSeen = [failure.ran, ...steps].some(({ command }) => SWITCHES.test(command))
    if (!isSeen && hasSwitched((await reflogOf(root)).slice(await reflogChars))) return undefined
    const { changes, isEdited } = await this.#changesSince(failure, success)
    const allChanges = !failure.isTreeLate && changes
    const effective = allChanges ? withoutUndoing(steps, allChanges) : steps
    const cause = allChanges ? causeOf(allChanges, effective, success, failure.output) : undefined
    // If the error came again after the edit, something else made the command succeed.
    const isUntried = changes?.some(({ at, file }) => at > againAt && cause?.files.includes(file))
    const edit = cause && isUntried && failure.known.find((one) => isEditOf(one, cause))
    if (edit) {
      failure.shown = edit
      await this.#report(failure, 'worked', cause)
      return undefined
    }
    if (hasWorked({ shown, steps: effective }, isEdited)) await this.#report(failure, 'worked')
    // A fix that has failed before does not explain a success that something else may explain.
    else if (shown?.isDoubted) return cause
    return cause && (!shown || isOtherFix(cause, shown) || isPatchInstead(cause, shown)) ? cause : undefined
  }

  /** Returns the changed files unless some are unknown, and whether anything may have been edited by hand. */
  async #changesSince({ edits, problem, root, shell, since, steps, tree: before }: Failure, success: Success) {
    if (hasOtherShell(shell, success.shell)) return { isEdited: true }
    const isEdit = (at: number): boolean => at > since && !isWrittenBy([...steps, success], at)
    const { workspace } = this.#parts
    // The user may have turned capture off for a subfolder since the failure.
    const hidden = before === undefined ? [] : await this.#hiddenOf(await copiedSubfoldersOf(root))
    // One after the other: a file that a snapshot adds between two listings would look like one with a filter.
    const tree = before && (await workspace.snapshot(root, success.to, hidden))
    const unseenAt = before === undefined ? [] : await workspace.unseenWrittenAt(root, hidden, since, problem)
    if (edits.isReset || [...edits.unseenAt, ...unseenAt].some(isEdit)) return { isEdited: true }
    if (!before || !tree) return { isEdited: false }
    const wanted = { since, edits: edits.firstAt, mayBeEdit: (one: ChangedFile) => mayBeEdit(one, steps, success) }
    const changes = await workspace.changes(root, before, tree, wanted)
    // Only the event before a command tells who deleted a file.
    const isByHand = ({ at, firstAt = at, isCleaned }: ChangedFile): boolean =>
      isEdit(at) || isEdit(firstAt) || (at === 0 && !isCleaned && !edits.isWatched)
    // A diff that is too large may contain an edit.
    return { changes, isEdited: !changes || changes.some((one) => isByHand(one) && !PROSE.test(one.file)) }
  }

  /** Keeps a fix that a person confirmed. */
  async keep(draft: string): Promise<Captured | undefined> {
    const save = this.#drafts.get(draft)
    this.#drafts.delete(draft)
    return save && ((await save()) ?? { text: DELETED_BEFORE })
  }

  /** Returns how long verified repairs took; see `History`. */
  repairs(...asked: Parameters<History['repairs']>): ReturnType<History['repairs']> {
    return this.#parts.history.repairs(...asked)
  }

  #projectOf(cwd: string): string | undefined {
    const root = this.#parts.workspace.rootOf(realFolderOf(cwd))
    return root && mainFolderOf(root)
  }

  /** Saves a fix, unless someone has deleted the same one before. */
  async #keep(failure: Failure, cause: Cause, subfolders: readonly string[]): Promise<Captured | undefined> {
    const { installed, narrowest, output, ran, root } = failure
    const fix = fixOf(cause, { command: inAnyClone(ran, root), output, cwd: ran.cwd, root })
    const { boundary } = this.#parts
    const place = { folders: foldersOf({ ...ran, output }, { root, subfolders }, cause), isKept: ran.isKept }
    const item: NewItem = {
      visibility: narrowestOf([narrowest, ran.visibility, this.#parts.visibility]),
      ...withoutOwnSecrets(fix, ran.cwd).value,
      installed,
      project: ran.project,
      source: 'capture',
      agent: ran.agent,
    }
    const { duplicate, id, kept, visibility, waits } = await boundary.save(item, place)
    if (kept) return undefined
    await boundary.report({ of: id, result: 'worked', verified: true, agent: ran.agent }, place)
    const isPatch = fix.patch !== undefined
    const took = this.#tookFor(failure)
    this.#remember(failure, { fixed: causeInWords(cause), item: id, isCaptured: true, isPatch, took })
    if (isPatch) await this.#forgetLeast(root, id)
    const undo = duplicate ? '' : ` Undo: mcp-swarm knowledge delete ${id} --erase`
    return {
      item: id,
      text: `mcp-swarm kept what fixed ${quoted(ran.command)}: ${causeInWords(cause)}. ${WHERE[waits ? 'waits' : visibility]}${undo}`,
    }
  }

  /** Reports the outcome of the known fix. `edit`: the change that applied a fix without commands. */
  async #report(failure: Failure, result: 'failed' | 'worked', edit?: Cause): Promise<void> {
    const { shown } = failure
    failure.shown = undefined
    if (shown === undefined) return
    failure.known = failure.known.filter(({ item }) => item !== shown.item)
    // The user may have reported since that it failed, and the success may be due to a later step.
    const item = result === 'worked' && (await this.#parts.ask('get', shown.item).catch(() => undefined))
    if (item && !item.trust.confirmed && !shown.isDoubted) return
    const { agent, cwd, isKept } = failure.ran
    const outcome = { of: shown.receipt, item: shown.item, result, verified: true, agent }
    await this.#parts.boundary.report(outcome, { folders: [cwd], isKept })
    if (result === 'worked')
      this.#remember(failure, {
        fixed: edit ? causeInWords(edit) : shown.commands.map(quoted).join(', '),
        isPatch: edit?.lines.length === 0,
        item: shown.item,
        took: this.#tookFor(failure),
      })
  }

  readonly #tookFor = ({ since }: Failure): number => this.#parts.clock.now() - since

  #keepForm(failure: Failure, instead: string): void {
    this.#failures.close(failure.ran)
    this.#remember(failure, { instead: withoutKeys(instead) })
  }

  #periodOf({ isUnfinished, isUpToDate, session, startedAt }: CommandRun): Period {
    const now = this.#parts.clock.now()
    return { from: startedAt ?? now, to: now, session, isUnfinished, isUpToDate }
  }

  #remember(
    { problem, ran, root, steps }: Failure,
    what: Pick<PastFailure, 'fixed' | 'instead' | 'isCaptured' | 'isPatch' | 'item' | 'took'>,
  ): void {
    // A command that needs a runner will need it again.
    const instead = steps.find(({ command }) => addsRunner(inAnyClone(ran, root), command))?.command
    this.#parts.history.add({
      root: mainFolderOf(root),
      command: ran.command,
      problem: short(problem),
      at: this.#parts.clock.now(),
      ...(instead === undefined ? {} : { instead }),
      ...what,
    })
  }

  /** Deletes the unused patches beyond `PATCHES_MAX`. The one that was just captured always stays. */
  async #forgetLeast(root: string, newest: ItemId): Promise<void> {
    const { ask, history } = this.#parts
    const others = history.patches(mainFolderOf(root)).filter((id) => id !== newest)
    for (const id of others.slice(PATCHES_MAX - 1)) {
      // A person may have deleted it.
      const item = await ask('get', id).catch(() => undefined)
      if (item && isUnused(item)) await ask('delete', { id, source: 'api' })
      history.drop(id)
    }
  }
}

/** Returns whether a variable or PATH was changed, as by `export` or `nvm use`. That may be the fix, and is no step. */
const hasOtherShell = (before: CommandRun['shell'], after: CommandRun['shell']): boolean =>
  before !== undefined &&
  after !== undefined &&
  [...before.symmetricDifference(after)].some((name) => name.startsWith('PATH=') || !OUTPUT_VARIABLES.test(name))

/** Returns whether the files that a command writes would count as its own: it is the failed command or a step. */
const mayHideEdit = (failure: Failure, line: Command): boolean =>
  line.command.endsWith(failure.ran.command) ||
  isVariantOf(failure.ran.command, line.command) ||
  (failure.steps.filter((one) => !one.isFailedAttempt).length < LISTED_STEPS_MAX &&
    stepsIn(failure, line, { from: 0, to: 0 }).length > 0)

/** Returns whether a patch is private and unedited, and has no report other than the one of its capture. */
const isUnused = ({ newer, provenance, scope, trust }: ItemView): boolean =>
  !newer && scope?.visibility === 'private' && provenance.source === 'capture' && trust.evidence.worked <= 1

const short = (text: string): string => firstChars(text.replaceAll(/\s+/g, ' '), 80)

/** Returns false if a cause may be the known fix in another form: an edit, or `pnpm add zod` for `npm install zod`. */
export function isOtherFix(
  { files, steps }: Cause,
  { action = '', commands }: Pick<ShownFix, 'action' | 'commands'>,
): boolean {
  const objects = new Set(commands.length > 0 ? commands.map(lastArgumentOf) : action.split(/[\s`'",;()]|\.(?!\S)/))
  return files.length === 0 && !steps.some((step) => objects.has(lastArgumentOf(step)))
}

/** Returns whether source code was edited instead of running the commands of a known fix, which asks for no edit. */
const isPatchInstead = ({ files, lines, steps }: Cause, { commands, hasEdit }: ShownFix): boolean =>
  files.length > 0 && lines.length + steps.length === 0 && commands.length > 0 && !hasEdit

/** Returns whether `command` corrects a usage error: it shares at least half of the shorter command's words. */
function isOtherForm({ output, ran }: Failure, command: string): boolean {
  if (!WRONG_FORM.test(output) || /--help|\s-h\b/.test(command)) return false
  const words = (text: string): ReadonlySet<string> => new Set(text.toLowerCase().split(/[\s=]+/))
  const [one, other] = [words(ran.command), words(command)]
  // A program that a script lacks is not a usage error, and an installation does not replace a command.
  const missing = MISSING_PROGRAM.exec(output)?.[0].toLowerCase()
  if ((missing !== undefined && !one.has(missing)) || (INSTALLS.test(command) && !INSTALLS.test(ran.command)))
    return false
  const common = [...one].filter((word) => other.has(word)).length
  return common >= 1 && common * 2 >= Math.min(one.size, other.size)
}
