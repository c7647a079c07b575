import { statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { isWithin, newestLines, relativePath, repositoryOf } from '../../common/files/index.ts'
import { type Fields, fields, HOUR_MS, readJson } from '../../common/index.ts'
import { failedTestOf, understand } from '../../resolve/index.ts'
import { AGENT_FOLDERS, CLIENTS, saysUserActed, type SessionEvent, timeOf, UNSEEN } from '../clients/index.ts'
import { type Cause, causeOf } from './cause.ts'
import { type Attempt, type Failure, Failures, hasLeftSandbox, withLaterSteps } from './failures.ts'
import { exitCodeIn, isUnfinished, leavesSandbox, looksFailed, NOT_STARTED, withoutWrapping } from './hook-forms.ts'
import { type BareCommand, bareCommand, endByOutput, isLooking, isUpToDate, mentionsFailure } from './shell-line.ts'
import { isEditing } from './steps.ts'
import type { FileChange } from './workspace.ts'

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
    return newestLines(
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
  readonly failure: PastCommand
  readonly cause: Cause
}

interface PastFailure extends Failure {
  readonly ran: PastCommand
  /** Number of edits in the session before the failure. */
  readonly editsBefore: number
}

function endOf({ hasFailed, output }: PastCommand, bare: BareCommand): ReturnType<typeof endByOutput> {
  if (isUnfinished(output)) return 'unclear'
  return hasFailed ? 'failed' : bare.tail ? endByOutput(bare, output) : 'passed'
}

/** Files in which agents keep their plans and notes. */
const NOTES = new RegExp(
  String.raw`(?:^|[/\\])(?:${AGENT_FOLDERS.map(RegExp.escape).join('|')})[/\\](?:plans|projects)[/\\]`,
)

/** Returns the edits with paths relative to the project of a failure, as they are in other clones. */
const inProject = (edits: readonly FileChange[], { root }: Failure): readonly FileChange[] =>
  edits
    .filter(({ file }) => !NOTES.test(file))
    .map((one) => {
      const file = isAbsolute(one.file) && isWithin(root, one.file) ? relativePath(root, one.file) : one.file
      return { ...one, file, patch: one.patch.replace(one.file, () => file) }
    })

const ENV_FILE = /(?:^|[/\\])\.env[^/\\]*$/
const OPEN_MS_MAX = 8 * HOUR_MS

/** Finds fixes in the events of one session, by the rules of `capture.ts`. */
export function pastFixes(events: readonly Event[]): readonly PastFix[] {
  const failures = new Failures<PastFailure>()
  const edits: FileChange[] = []
  return events.flatMap((given): readonly PastFix[] => {
    // Settings in `.env` are secret, and after a long pause a person may have worked.
    const isUnclear = (one: PastFailure): boolean =>
      'isUnseen' in given || ('command' in given ? given.at - one.ran.at > OPEN_MS_MAX : ENV_FILE.test(given.file))
    for (const one of failures.all().filter(isUnclear)) failures.close(one.ran)
    if ('isUnseen' in given) return []
    if (!('command' in given)) {
      // A session records edits and commands separately, so time stamps do not matter.
      edits.push({ ...given, at: -Infinity })
      return []
    }
    if (isLooking(given.command)) return []
    const bare = bareCommand(given)
    // All commands of a transcript are of one agent, also those in other projects.
    const session = 'past'
    const line = { ...given, command: bare.command, cwd: bare.cwd, session }
    const end = endOf(given, bare)
    const isInDoubt = end === 'unclear' && (isUnfinished(given.output) || mentionsFailure(given.output))
    const period = {
      from: given.at,
      to: given.at,
      session,
      isUnfinished: isInDoubt,
      isUpToDate: isUpToDate(given.output),
    }
    if (end === 'failed') {
      const read = understand({ text: given.output, exitCode: 1 })
      if (read.detail.lacksError) return []
      const [problem, test] = [read.primary?.message ?? '', failedTestOf(read)]
      const ran = failures.splitInlineFix(line, period, problem)
      if (!failures.again(ran, problem, test))
        failures.add({ ran, root: repositoryOf(ran.cwd), problem, test, editsBefore: edits.length })
      return []
    }
    const ran = failures.splitInlineFix(line, period)
    const called = failures.fixedByVariant(ran, period)
    const failure = failures.of(ran) ?? (called?.editsBefore === edits.length ? called : undefined)
    if (!failure || end === 'unclear' || (bare.tail && given.output.includes(failure.problem))) {
      failures.stepped(ran, period)
      // A session does not record what such a command changed, so the cause of a later success is unclear.
      if (isEditing(ran.command)) for (const one of failures.all()) failures.close(one.ran)
      return []
    }
    failures.close(failure.ran)
    if (hasLeftSandbox(failure, ran)) return []
    return [failure, ...withLaterSteps(failure)].flatMap((one) => {
      const cause = causeOf(inProject(edits.slice(one.editsBefore), one), one.steps, period, one.ran.output)
      // It is unclear which of several errors an edit was for.
      return cause && (one === failure || cause.files.length === 0) ? [{ failure: one.ran, cause }] : []
    })
  })
}
