import { setImmediate } from 'node:timers/promises'
import type { Answer } from '../../answer/schemas/index.ts'
import { type Clock, firstChars, shortHash } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import type { CommandLog, CommandResult } from '../../node/storage/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'
import {
  beginMoment,
  endMoment,
  findMainFolder,
  findProject,
  findRoot,
  readEditState,
  readHead,
  readMoves,
} from '../../repository/index.ts'
import { type Problem, readTests } from '../../resolve/index.ts'
import {
  bareCommand,
  errorsIn,
  type Capture,
  type Captured,
  type Captures,
  type CommandRun,
  isTrivial,
  isUpToDate,
  mentionsFailure,
  type WayAdvice,
  type Ways,
} from '../index.ts'
import {
  Checks,
  type EndedCheck,
  isCheckRun,
  type Observation,
  observe,
  readCode,
  shapesOf,
} from '../checks/index.ts'
import type { Comparison } from '../comparison/index.ts'
import { type CommandPlace, plainCommand, readFacts, readRunKey } from '../runs/index.ts'
import { withoutFlaky } from './flaky.ts'
import { type Obstacle, obstaclesIn } from './obstacles.ts'
import type { SentTexts } from './sent-texts.ts'

/** Length of a command in the log. */
const COMMAND_CHARS = 400
/** Commands that change nothing for the next run of a test. */
const IDLE = /^(?:true|date|sleep \S+|git (?:status|diff|log|show)\b[^;&|>]*)$/

interface RecorderParts {
  readonly log: CommandLog
  readonly capture: Pick<
    Capture,
    'editing' | 'failed' | 'flaked' | 'missed' | 'passed' | 'repaired' | 'repeats' | 'starting' | 'stepped'
  >
  readonly ways: Pick<Ways, 'failed' | 'passed' | 'stepped'>
  readonly comparison: Pick<Comparison, 'record'>
  readonly checks: Pick<Checks, 'add' | 'hasProof' | 'stepped'>
  readonly texts: Pick<SentTexts, 'ran'>
  readonly captures: Pick<Captures, 'fixedErrors'>
  readonly clock: Clock
  /** Returns false if the user has turned off recording for a folder that the command involves. */
  readonly isRecorded: (ran: CommandRun & { readonly output: string }) => Promise<boolean>
  readonly warn: (error: unknown) => void
}

/** The end of a command, as an entrance has read it. */
export interface EndedCommand {
  readonly ran: CommandRun
  readonly result: CommandResult
  readonly output: string
  /** The rest of its line hides its exit code, so it has not passed if its last error is there again. */
  readonly isFiltered?: boolean
  /** The end of its output, if only its tests are to be read in that. */
  readonly summary?: string | undefined
  /** Its environment, if the entrance knows it. */
  readonly place?: Promise<CommandPlace | undefined>
  /** For a failure with an output: its errors, and what is known about them. */
  readonly failure?: Promise<{ readonly problem: Problem; readonly answer: Answer }> | undefined
}

export interface Recording {
  /** Resolves when the readers of the log have the command. */
  readonly result: Promise<CommandResult>
  /** What its success has taught. */
  readonly captured: Promise<Captured | undefined>
  readonly ways: Promise<readonly WayAdvice[]>
  /** Resolves when the next command may change the project's files. */
  readonly done: Promise<unknown>
}

/** The number of a record that stays in the log, and the state of its edits. */
interface Described {
  readonly seq: number
  readonly edits?: Promise<string | undefined>
}

interface CheckReading extends Pick<EndedCheck, 'problem' | 'report'> {
  readonly place: CommandPlace | undefined
  readonly record: Promise<Described | undefined>
}

/** The work that goes on after a command has had its turn. */
type Readers = Partial<Pick<Recording, 'captured' | 'done' | 'ways'>> & { readonly result: CommandResult }

export const hashOfSession = (session: string | undefined): string | undefined => session && shortHash(session, 12)

/** Appends commands to the log, and passes them to its readers in the order in which they ran. */
export class Recorder {
  readonly #parts: RecorderParts
  /** For each checkout with work: the end of its last turn, and of all its reading. */
  readonly #turns = new Map<string, Promise<unknown>>()
  readonly #open = new Set<{ readonly root: string; readonly done: Promise<unknown> }>()

  constructor(parts: RecorderParts) {
    this.#parts = parts
  }

  /** Resolves when the edits before a command are listed. With its `place`, versions and history are read while it runs. */
  async starting(ran: CommandRun, place?: CommandPlace): Promise<void> {
    endMoment(findRoot(ran.cwd))
    const now = { ...ran, startedAt: this.#parts.clock.now() }
    const { listed } = await this.#inTurn(ran.cwd, () => ({ listed: this.#parts.capture.starting(now) }))
    await listed.catch(this.#parts.warn)
    const plain = place && plainCommand(place)
    // Both keep their results for the end of the command, which reports their errors.
    if (plain) void Promise.allSettled([readFacts(plain).facts, readMoves(findRoot(ran.cwd))])
  }

  /** Records a file that an agent's edit tool wrote. */
  editing(cwd: string, file: string): void {
    endMoment(findRoot(cwd))
    this.#inTurn(cwd, () => this.#parts.capture.editing(cwd, file)).catch(this.#parts.warn)
  }

  /** Closes the failure of a command whose tests were found to be flaky after its answer. */
  flaked(ran: CommandRun): void {
    this.#inTurn(ran.cwd, () => this.#parts.capture.flaked(ran)).catch(this.#parts.warn)
  }

  ended(given: EndedCommand): Recording {
    const { capture, clock, log, warn } = this.#parts
    const ended = { ...given, ran: { ...given.ran, endedAt: clock.now() } }
    const { cwd, endedAt: at, mode, session, startedAt } = ended.ran
    const first = { at, startedAt, result: ended.result, session: hashOfSession(session) }
    const seq = mode === 'off' ? undefined : log.append(first)
    const readers = this.#inTurn(cwd, () => this.#pass(ended, seq)).catch((error: unknown): Readers => {
      // The caller reports why the failure has no answer.
      if (!ended.failure) warn(error)
      capture.missed(ended.ran)
      return { result: 'unclear' }
    })
    const done = readers.then((all) => Promise.all([all.captured, all.ways, all.done]))
    const work = { root: findRoot(cwd), done }
    beginMoment(work.root, done)
    this.#open.add(work)
    void done.then(() => this.#open.delete(work))
    return {
      result: readers.then(({ result }) => result),
      captured: readers.then(({ captured }) => captured),
      ways: readers.then(({ ways = [] }) => ways),
      done,
    }
  }

  /** Resolves when the commands so far of the checkout around a folder are recorded. */
  async settled(cwd: string): Promise<void> {
    const root = findRoot(cwd)
    await Promise.all(this.#open.values().flatMap((one) => (one.root === root ? [one.done] : [])))
  }

  /** Returns the errors without a fix that have stopped many sessions since a time, in all clones or in one. */
  obstacles(since: number, folder?: string): readonly Obstacle[] {
    const clone = folder && findMainFolder(findRoot(folder))
    const commands = this.#parts.log.ofSessions(since).filter((one) => one.clone === (clone ?? one.clone))
    return obstaclesIn(commands, this.#parts.captures.fixedErrors())
  }

  /** Returns the command that has this hash. */
  commandOf(key: string): string | undefined {
    const [{ command, folder = '' } = {}] = this.#parts.log.lastRuns(key)
    return command && `${folder && `cd ${folder} && `}${bareCommand({ command, cwd: '/' }).command}`
  }

  /** Runs `work` after the earlier work of a checkout. */
  #inTurn<Value>(cwd: string, work: () => Promise<Value> | Value): Promise<Value> {
    const root = findRoot(cwd)
    const turn = (this.#turns.get(root) ?? Promise.resolve()).then(work)
    const over: Promise<unknown> = turn
      .catch(() => {})
      .then(() => this.#turns.get(root) === over && this.#turns.delete(root))
    this.#turns.set(root, over)
    return turn
  }

  /** Passes a command to the readers. Each takes note of it before its first `await`. */
  async #pass(ended: EndedCommand, seq: number | undefined): Promise<Readers> {
    const { capture, comparison, warn, ways } = this.#parts
    const { isFiltered, output } = ended
    const [failure, place, project] = await Promise.all([ended.failure, ended.place, findProject(ended.ran.cwd)])
    // The answer goes first: reading a long output takes a while.
    if (failure) await setImmediate()
    const ran = { ...ended.ran, project }
    const isBack = ended.result === 'passed' && isFiltered && capture.repeats(ran, output)
    const result = isBack ? 'unclear' : ended.result
    this.#parts.texts.ran(ran, result)
    const failed = (error: unknown): undefined => void warn(error)
    const record = this.#describe(seq, { ...ended, ran, result }, failure?.problem).catch(failed)
    const report = readTests(isTrivial(ran.command) ? '' : (ended.summary ?? output), findRoot(ran.cwd))
    const checked = this.#check(
      { ...ended, ran, result },
      { place, record, report, problem: failure?.problem },
    ).catch(warn)
    const compare = (end: Omit<Parameters<Comparison['record']>[1], 'record'>) => {
      const compared =
        place &&
        comparison.record(place, { ...end, record: record.then((one) => one?.seq), isHook: ran.agent === 'hook' })
      compared?.done.catch(warn)
      return {
        repair: compared?.repair,
        read: Promise.allSettled([compared?.read, compared?.repair, record, checked]),
      }
    }
    if (result === 'unclear') {
      const step = { ...ran, isUnfinished: ran.isUnfinished ?? mentionsFailure(output) }
      ways.stepped(step)
      capture.stepped(step)
      return { result }
    }
    if (result === 'failed') {
      const steady = failure && withoutFlaky({ ...failure, output }, report)
      if (failure && !steady) {
        capture.flaked(ran)
        return { result, done: checked }
      }
      const item = steady?.answer.fixes.find(({ band }) => band === 'known')?.id
      const read = steady
        ? [
            ways.failed(ran, steady.output, steady.problem),
            capture.failed(ran, steady.output, steady.answer, steady.problem),
          ]
        : []
      const captured = report.isWhole ? capture.repaired(ran).catch(failed) : Promise.resolve(undefined)
      const compared = compare({ failure: { problem: steady?.answer.problem ?? null, output }, item })
      return { result, captured, done: Promise.all([compared.read, ...read.map((one) => one.catch(warn))]) }
    }
    const { read, repair } = compare({})
    const passed = { ...ran, isUpToDate: isUpToDate(output), repair }
    const found = ways.passed(passed).then(undefined, (error: unknown) => failed(error) ?? [])
    const captured = capture.passed(passed).catch(failed)
    return { result, captured, ways: found, done: read }
  }

  /** Adds the run of a check. Any other command may be a step between two runs. */
  async #check({ isFiltered, ran, result }: EndedCommand, { place: given, problem, record, report }: CheckReading) {
    const { checks } = this.#parts
    const [root, place] = [findRoot(ran.cwd), given && plainCommand(given)]
    if (IDLE.test(ran.command)) return
    const streak = checks.stepped(root, place?.command ?? ran.command)
    if (!place || ran.isUnfinished) return
    const isClear = report.failed.every(({ isRetried }) => isRetried)
    // A filter hides the exit code, so only a summary shows that tests have passed.
    const hasPassed = isFiltered
      ? isClear && (report.runner ? report.isWhole : result === 'passed') && result !== 'failed'
      : result === 'passed'
    const { endedAt: at = 0, session, startedAt = at } = ran
    const read = async (): Promise<Observation | undefined> => {
      // Any command's success ends the proof of its failure.
      if (!isCheckRun(place.command, report) && !checks.hasProof(await readRunKey(place))) return undefined
      const edits = (await record)?.edits
      const code = edits && readCode(root, { edits, withWork: !hasPassed })
      const when = { at, ms: Math.max(0, at - startedAt), streak }
      const seen = code && (await observe({ place, report, problem, code, hasPassed, isFiltered, when }))
      if (!seen) return undefined
      const { origin } = place
      const shapes = origin === undefined ? undefined : await shapesOf(root, seen.run)
      return {
        facts: seen.facts,
        run: { ...seen.run, project: seen.project, origin, shapes, session: hashOfSession(session) },
      }
    }
    await checks.add(read())
  }

  /** Adds to a record what the checkout says, or deletes it. */
  async #describe(
    seq: number | undefined,
    { output, ran, result }: EndedCommand,
    problem: Problem | undefined,
  ): Promise<Described | undefined> {
    const { isRecorded, log, warn } = this.#parts
    if (seq === undefined) return undefined
    const checkout = findRoot(ran.cwd)
    const [isWanted, head] = await Promise.all([
      isRecorded({ ...ran, output: problem ? output : '' }),
      readHead(checkout),
    ])
    if (!isWanted) return void log.remove(seq)
    log.amend(seq, {
      result,
      project: ran.project,
      clone: findMainFolder(checkout),
      checkout,
      folder: relativePath(checkout, ran.cwd),
      command: firstChars(withoutKeys(ran.command), COMMAND_CHARS),
      head,
      errors: problem && errorsIn(problem),
    })
    if (head === undefined || isTrivial(ran.command) || ran.isLate) return { seq }
    const edits = readEditState(checkout, ran.endedAt ?? 0)
    edits.then((state) => log.amend(seq, { edits: state }), warn)
    return { seq, edits }
  }
}
