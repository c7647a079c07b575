import { statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { AGENT_FOLDERS, CLIENTS, saysUserActed, type SessionEvent, timeOf, UNSEEN } from '../agents/clients/index.ts'
import { type Fields, fields, HOUR_MS, readJson, rememberingWeakly } from '../common/index.ts'
import { isWithin, readNewestLines, relativePath } from '../common/files/index.ts'
import type { LoggedCommand } from '../node/storage/index.ts'
import { type FileChange, findRoot } from '../repository/index.ts'
import { failedTestOf, readTests, understand } from '../resolve/index.ts'
import { errorsIn } from './captures.ts'
import { type Cause, causeOf, changesOf } from './cause.ts'
import { type Attempt, Failures, otherErrorsIn } from './failures.ts'
import { isSource } from './file-kinds.ts'
import { exitCodeIn, isUnfinished, leavesSandbox, looksFailed, NOT_STARTED, withoutWrapping } from './hook-forms.ts'
import {
  type BareCommand,
  bareCommand,
  endByOutput,
  isLooking,
  isTrivial,
  isUpToDate,
  mentionsFailure,
} from './shell-line.ts'
import { type Command, isEditing } from './steps.ts'
import { Attempts, errorIn } from './ways/attempts.ts'
import type { Way } from './ways/difference.ts'

/* Finds fixes in the past sessions of the coding agents on this machine. */

export interface PastCommand extends Attempt {
  readonly output: string
  readonly hasFailed: boolean
  /** Milliseconds since 1970. */
  readonly at: number
}
export type Event = PastCommand | FileChange | typeof UNSEEN

/** Returns whether a line shows that the user may have changed something: a command typed after `!`, or their words. */
const isUserStep = (line: Fields): boolean =>
  CLIENTS.flatMap((one) => one.userTurn?.(line) ?? []).some((turn) =>
    turn.typed === undefined ? saysUserActed(turn) : !isLooking(turn.typed),
  )

/** Returns whether there was such a step since a time. Agents call no hook for it. */
export function hasUserStep(transcript: unknown, since: number): boolean {
  try {
    // Opening a named pipe would block the node.
    if (typeof transcript !== 'string' || !transcript.endsWith('.jsonl') || !statSync(transcript).isFile())
      return false
    return readNewestLines(
      transcript,
      Infinity,
      (line) => /<bash-input>|"user_shell"/.test(line) || (/"user"/.test(line) && !line.includes('"tool_result"')),
    )
      .map((line) => fields(readJson(line)))
      .some((line) => timeOf(line['timestamp']) > since && isUserStep(line))
  } catch {
    // The file is missing or cannot be read.
    return false
  }
}

export interface Transcript {
  readonly agent: string
  readonly events: readonly Event[]
}

/** Reads all sessions of a user. Unreadable files are skipped. */
export function* transcripts(home: string, env: NodeJS.ProcessEnv = {}): Generator<Transcript> {
  for (const client of CLIENTS)
    for (const events of client.sessions?.({ env, home }, { exitCodeIn, withoutWrapping }) ?? [])
      yield { agent: client.title, events: events.flatMap(judged) }
}

/** Returns an event with the bare output of its command; nothing if it says nothing about a fix. */
function judged(event: SessionEvent): readonly Event[] {
  if ('typed' in event) return isLooking(event.typed) ? [] : [UNSEEN]
  if (!('command' in event)) return [event]
  const { args, at, command, cwd, printed, hasFailed = looksFailed(printed) } = event
  const ran = { cwd, command, output: withoutWrapping(printed), hasFailed, at }
  if (NOT_STARTED.test(ran.output)) return []
  return [leavesSandbox(args) ? { ...ran, isUnsandboxed: true } : ran]
}

/** A past failure, and what made the same command succeed. */
export interface PastFix {
  readonly failure: Command & { readonly output: string }
  readonly cause: Cause
}

/** Reads the output of a failed command, once for all who ask. */
const problemOf = rememberingWeakly(({ output }: PastCommand) => understand({ text: output, exitCode: 1 }))

const ends = new WeakMap<PastCommand, ReturnType<typeof endByOutput>>()

const endOf = (event: PastCommand, bare: BareCommand): ReturnType<typeof endByOutput> =>
  ends.getOrInsertComputed(event, ({ hasFailed, output }) => {
    if (isUnfinished(output)) return 'unclear'
    return hasFailed ? 'failed' : bare.tail ? endByOutput(bare, output) : 'passed'
  })

/** Files in which agents keep their plans and notes. */
const NOTES = new RegExp(
  String.raw`(?:^|[/\\])(?:${AGENT_FOLDERS.map(RegExp.escape).join('|')})[/\\](?:plans|projects)[/\\]`,
)

/** Returns the edits with paths relative to the project of a failure, as they are in other clones. */
const inProject = (edits: readonly FileChange[], root: string): readonly FileChange[] =>
  edits
    .filter(({ file }) => !NOTES.test(file))
    .map((one) => {
      const file = isAbsolute(one.file) && isWithin(root, one.file) ? relativePath(root, one.file) : one.file
      return { ...one, file, patch: one.patch.replace(one.file, () => file) }
    })

const ENV_FILE = /(?:^|[/\\])\.env[^/\\]*$/
/** After a longer pause, a person may have worked. */
const PAUSE_MS_MAX = 8 * HOUR_MS
/** A command that changes the version of a package. */
const UPGRADES = / up(?:grade|date)\b| -U\b|\w(?:@|==)(?:[\^v]?\d|latest)/
/** Time between two events. A session has no times for its edits, so the order of events stands in for all times. */
const TICK_MS = 100

/** A past failure, and another form of its command that worked. */
export interface PastWay extends Pick<PastFix, 'failure'> {
  readonly way: Way
}

/** Finds ways in the events of one session. */
export async function pastWays(events: readonly Event[]): Promise<readonly PastWay[]> {
  const attempts = new Attempts<PastWay['failure']>()
  const found: PastWay[] = []
  let editedAt = -1
  const isEditedSince = async (at: number): Promise<boolean> => editedAt > at
  for (const [at, event] of events.entries()) {
    if (!('command' in event)) editedAt = at
    if (!('command' in event) || isLooking(event.command)) continue
    const bare = bareCommand(event)
    const end = endOf(event, bare)
    if (end !== 'failed') {
      const ways = end === 'passed' ? await attempts.passed(bare, isEditedSince) : []
      found.push(...ways.map(({ failure, way }) => ({ failure, way })))
      attempts.ran(bare.command)
      continue
    }
    const error = errorIn(event.output, problemOf(event))
    if (error)
      await attempts.failed({ ...error, ran: bare, at, failure: { ...bare, output: event.output } }, isEditedSince)
  }
  return found
}

/** Returns what one session shows. With a `name` for it, its commands are listed too. */
export const readSession = async (events: readonly Event[], name?: string) => ({
  findings: [...pastFixes(events), ...(await pastWays(events))],
  runs: name === undefined ? [] : pastRuns(events, name),
})

/** Finds fixes in the events of one session. Its record of edits takes the place of snapshots. */
export function pastFixes(events: readonly Event[]): readonly PastFix[] {
  const failures = new Failures()
  const edits: FileChange[] = []
  const editsSince = (since: number, root: string) =>
    inProject(
      edits.filter(({ at }) => at > since),
      root,
    )
  let [upgradedAt, lastAt] = [-Infinity, Infinity]
  return events.flatMap((given, index): readonly PastFix[] => {
    const now = (index + 1) * TICK_MS
    const isPaused = 'command' in given && given.at - lastAt > PAUSE_MS_MAX
    // A session does not record what an editing command changed, and settings in `.env` are secret.
    const isUnseen = 'isUnseen' in given || ('file' in given ? ENV_FILE.test(given.file) : isEditing(given.command))
    if (isUnseen || isPaused) failures.drop(() => true, 'unseen')
    if ('file' in given) edits.push({ ...given, at: now })
    if (!('command' in given) || isLooking(given.command)) return []
    lastAt = given.at
    if (UPGRADES.test(given.command)) upgradedAt = now
    const bare = bareCommand(given)
    const end = endOf(given, bare)
    // All commands of a transcript are of one agent, also those in other projects.
    const line = { ...given, command: bare.command, cwd: bare.cwd, session: 'past' }
    const period = { from: now, to: now, session: line.session, isUpToDate: isUpToDate(given.output) }
    if (end === 'failed') {
      const read = problemOf(given)
      if (read.detail.lacksError) return []
      const [root, since] = [findRoot(line.cwd), failures.passedAt(line)]
      const isOwn = upgradedAt < since && editsSince(since, root).some(({ file }) => isSource(file))
      const error = { problem: read.primary?.message ?? '', test: failedTestOf(read), output: given.output }
      failures.failed(line, period, { ...error, root, isOwn, others: otherErrorsIn(read) })
      return []
    }
    if (end === 'unclear' || (bare.tail && failures.repeats(line, given.output))) {
      failures.stepped(line, { ...period, isUnfinished: isUnfinished(given.output) || mentionsFailure(given.output) })
      return []
    }
    return failures.passed(line, period).flatMap((failure) => {
      const own = editsSince(failure.since, failure.root).filter(({ at }) => at < (failure.next?.since ?? Infinity))
      const { edits: made, isOwnWork, steps } = changesOf(failure, own)
      const cause = failure.doubt ?? (isOwnWork ? 'own-work' : causeOf(made, steps, failure.output))
      return typeof cause === 'string' ? [] : [{ failure: { ...failure.ran, output: failure.output }, cause }]
    })
  })
}

/** A past command. `recovered`: the tests that failed when it last ran, although nothing has happened since. */
export interface PastRun extends Pick<LoggedCommand, 'at' | 'errors' | 'session'> {
  readonly cwd: string
  readonly recovered: readonly string[]
}

/** Lists the commands of one session, without their output. */
function pastRuns(events: readonly Event[], session: string): readonly PastRun[] {
  let failed: (BareCommand & { readonly output: string }) | undefined
  return events.flatMap((event) => {
    if ('command' in event && isLooking(event.command)) return []
    const before = failed
    failed = undefined
    if (!('command' in event)) return []
    const bare = bareCommand(event)
    const end = endOf(event, bare)
    if (end === 'failed') failed = { ...bare, output: event.output }
    const isRetry = end === 'passed' && before?.command === bare.command && before.cwd === bare.cwd
    const recovered = isRetry ? readTests(before.output).failed.map(({ name }) => name) : []
    // A slice of a string would keep the whole session in memory.
    const errors = end === 'failed' && !isTrivial(bare.command) ? errorsIn(problemOf(event)) : undefined
    return structuredClone({ at: event.at, session, cwd: bare.cwd, errors, recovered })
  })
}
