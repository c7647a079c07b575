import { setTimeout as sleep } from 'node:timers/promises'
import { findChanged } from '../../answer/index.ts'
import { changedForAgent } from '../../answer/render/index.ts'
import {
  type CommandRun,
  isLooking,
  isTrivial,
  isUpToDate,
  mentionsFailure,
  type WayAdvice,
} from '../../capture/index.ts'
import { tagsOf } from '../../capture/runs/index.ts'
import { RecentMap } from '../../common/index.ts'
import { findProject } from '../../repository/index.ts'
import { readEnvironment } from '../../repository/packages/index.ts'
import { readEndInSession, senderOf, textIn } from '../clients/index.ts'
import {
  bareOf,
  BEFORE,
  endOf,
  failureSoFar,
  type HookCall,
  type HookFailure,
  PROMPT,
  RUN,
  type Start,
  startOf,
  watchedOf,
} from './call.ts'
import { countedText, type Found, lookUp, unseenFixes, warmUp, withoutBuiltIn } from './fixes.ts'
import type { HookParts } from './parts.ts'
import { createPromptHandler } from './prompt.ts'

/*
 * Hooks of coding agents: the agent's program posts its events, and adds the answer to the agent's context. An agent sees a
 * known fix without asking, and its own fixes are captured (`src/capture`).
 */

/** Cache sizes. */
const SESSIONS_MAX = 200
const STARTS_MAX = 1_000
/** Longest wait for a fix to be captured; a slower one is announced with the next event. Milliseconds. */
const KEPT_MS_MAX = 200
/** Longest time that a command waits until the edits before it are listed. Milliseconds. */
const EDITS_MS_MAX = 100
/** Longest wait for what has changed; a later text goes with the next event. Milliseconds. */
const CHANGED_MS_MAX = 120
/** Appended to the question whether to save a fix, because an agent cannot reply to a hook. */
const ASK_USER = 'Ask the user; if they agree, call share_knowledge with the error and this fix.'

const briefed = (item: string): string => `briefed ${item}`

/** Work that goes on after the answer. The next command of the same request waits a moment for it. */
export type Handled = { readonly recorded: Promise<unknown> } | void

export const errorLogger =
  ({ log }: HookParts) =>
  (error: unknown): undefined => {
    log('warn', `capture: ${String(error)}`)
  }

/** Returns the handler of single events. It resolves when the answer may be sent. */
export function createEventHandler(parts: HookParts): (call: HookCall) => Promise<Handled> {
  const { askAgain, capture, clock, comparison, ways } = parts
  const logError = errorLogger(parts)
  const prompts = createPromptHandler(parts)
  const starts = new RecentMap<string, Start>(STARTS_MAX)
  const preloaded = new RecentMap<string | undefined, true>(SESSIONS_MAX)

  const handleEvent = async (call: HookCall): Promise<Handled> => {
    const { command, event, folder, isOwner, say } = call
    const { hook_event_name: name } = event
    if (name === 'SessionStart') return startSession(call)
    if (name === 'Keep')
      return say((isOwner && event.draft && (await capture.keep(event.draft))) || { text: undefined })
    // Sent by `run --verbose`.
    if (name === 'Explain') return say({ text: folder && (await parts.whyCaptureOff(folder)) })
    // `run` has no session, and would wait for the preload even if its command succeeds.
    const isOfRun = name === RUN || (BEFORE.test(name) && event.session_id === undefined)
    if (!isOfRun && !preloaded.get(event.session_id)) startLate(call).catch(logError)
    if (PROMPT.test(name)) return prompts.handle(call)
    if (event['reads_background'] === true && isTrivial(command ?? '')) return afterReading(call)
    // Some agents run their hooks after every tool. Only commands fail.
    if (command === undefined ? event.tool_name !== undefined : isLooking(command)) return undefined
    const key = `${call.sessionKey}\n${command}`
    return BEFORE.test(name) ? beforeCommand(call, key) : afterCommand(call, starts.get(key))
  }

  /** Briefs a new session, and again after a compaction. */
  const startSession = async (call: HookCall): Promise<void> => {
    void preload(call)
    // A resumed session keeps its context, and Codex would add the same briefing again.
    if (call.event['source'] !== 'resume') call.session.forget()
    await brief(call)
  }

  /** Makes up for a missed SessionStart: an agent that starts the node sends it before the node runs. */
  const startLate = async (call: HookCall): Promise<void> => {
    await preload(call)
    if (call.event.session_id) await brief(call)
  }

  const brief = async ({ folder, say, session }: HookCall): Promise<void> => {
    const briefing = folder === undefined ? undefined : await ways.briefing(folder)
    if (briefing && !session.hasSeen(briefing.text))
      say({ text: briefing.text, shows: [briefing.text, ...briefing.items.map(briefed)] })
  }

  /** Warms up the node after the answer, and loads the lockfiles and the history of a session's project. */
  const preload = async ({ event, folder, isDelivered }: HookCall): Promise<void> => {
    preloaded.set(event.session_id, true)
    await isDelivered
    warmUp(askAgain)
    if (folder === undefined) return
    void readEnvironment(folder, '').catch(logError)
    prompts.prepare(folder)
  }

  const beforeCommand = async (call: HookCall, key: string): Promise<void> => {
    const { command, event, session } = call
    const watched = watchedOf(call, bareOf(call))
    starts.set(key, { at: clock.now(), id: event['tool_use_id'], cwd: event.cwd })
    if (!watched) return
    if (senderOf(event)?.endsInTranscript) session.unended.set(event['tool_use_id'], command)
    await Promise.race([capture.starting(watched).catch(logError), sleep(EDITS_MS_MAX)])
    if (event.session_id) sayWay(call, await ways.before(watched), watched)
  }

  /** A session hears of a way once. After a briefing, only its own error is worth a reminder. */
  const sayWay = ({ say, session }: HookCall, way: WayAdvice | undefined, ran: CommandRun): void => {
    if (!way || session.hasSeen(way.item) || (session.hasSeen(briefed(way.item)) && !way.isSameError)) return
    say({ text: way.text, shows: [way.item], about: ran.command })
  }

  const stepped = (ran: CommandRun): void => {
    ways.stepped(ran)
    capture.stepped(ran)
  }

  const afterCommand = async (call: HookCall, start: Start | undefined): Promise<Handled> => {
    const { event, session, turn } = call
    if (call.isOwner) recordUnended(call)
    const bare = bareOf(call, start)
    const command = bare?.command ?? call.command
    const ran = watchedOf(call, bare, startOf(event, start, clock.now()))
    const end = endOf(event, bare)
    const printed = textIn(event.tool_response)
    if (end === 'interrupted') return undefined
    if (end === 'unfinished') {
      if (ran) stepped({ ...ran, isUnfinished: true })
      if (command && event['background_id'])
        session.background.set(event['background_id'], { command, cwd: ran ? ran.cwd : undefined })
      return answerSoFar(call, command)
    }
    if (typeof end === 'object') return afterFailure(call, end, ran, command)
    if (end === 'unclear' || (ran && bare?.tail && capture.repeats(ran, printed))) {
      if (ran) stepped({ ...ran, isUnfinished: mentionsFailure(printed) })
      return undefined
    }
    if (command) for (const { problem } of session.passed(command, turn)) comparison.solved(problem)
    return ran ? afterSuccess(call, { ...ran, isUpToDate: isUpToDate(printed) }) : undefined
  }

  /** `about`: the command without the shell's syntax around it. */
  const afterFailure = async (
    call: HookCall,
    failure: HookFailure,
    ran: CommandRun | false,
    about: string | undefined,
  ): Promise<Handled> => {
    const { event, say, session } = call
    // A failure without output: there is nothing to learn, but it must not count as a success.
    if (failure.output === '') return ran ? record(call, { failure: { problem: null, output: '' } }) : undefined
    if (!ran) return say(await countedText(parts, await lookUp(parts, call, failure), call, about))
    const endedAt = clock.now()
    // Only `run` names the project; agents send their folder.
    const project = event.project ?? (await findProject(ran.cwd))
    const found = await lookUp(parts, call, failure, { ...ran, project })
    // A command that began before an error is not a step of its fix.
    if (found.answer.problem && !session.failures.get(found.key)) session.unended.clear()
    const isNew = event.hook_event_name !== RUN && !session.failures.get(found.key)
    if (isNew)
      await Promise.race([
        sayChanged(call, found, { ...ran, project }, failure).catch(logError),
        sleep(CHANGED_MS_MAX),
      ])
    const way = await ways
      .failed({ ...ran, endedAt, project }, failure.output, found.problem, found.ways)
      .catch(logError)
    sayWay(call, way, ran)
    say(await countedText(parts, way ? withoutBuiltIn(found) : found, call, about))
    const item = found.all.fixes.find(({ band }) => band === 'known')?.id
    const recorded = record(call, { failure: { problem: found.all.problem, output: failure.output }, item })
    const looked = capture
      .failed({ ...ran, endedAt, project }, failure.output, found.all, found.problem)
      .catch(logError)
    if (event.hook_event_name === RUN) await Promise.all([looked, recorded])
    return { recorded: looked }
  }

  const sayChanged = async (
    call: HookCall,
    { answer }: Found,
    ran: CommandRun,
    { output }: HookFailure,
  ): Promise<void> => {
    const place = call.place && { ...call.place, origin: await call.origin }
    const failure = { command: ran.command, folder: ran.cwd, project: ran.project, text: output, place, isHook: true }
    const text = changedForAgent(await findChanged(parts, answer, failure))
    if (text && !call.session.hasSeen(text)) call.say({ text, shows: [text], about: ran.command })
  }

  /** Captures what fixed a command that passes. */
  const afterSuccess = async (call: HookCall, ran: CommandRun): Promise<void> => {
    const isOfRun = call.event.hook_event_name === RUN
    const learned = ways.passed(ran).then((all) => {
      // An agent has just found it itself.
      for (const { text } of isOfRun ? all : []) call.say({ text })
    }, logError)
    if (ran.mode !== 'off') void parts.precedents.passed(ran).catch(logError)
    const upgrade = call.place && comparison.upgradeBefore(call.place).catch(logError)
    const tags = upgrade?.then((one) => one && tagsOf(one.name, [one.from, one.to]))
    const captured = capture.passed({ ...ran, tags }).catch(logError)
    const recorded = record(call, { item: captured.then((kept) => kept?.item) })
    const said = captured.then((kept) => {
      if (kept) call.say(isOfRun || !kept.draft ? kept : { text: `${kept.text} ${ASK_USER}` })
    })
    await (isOfRun
      ? Promise.all([said, learned, recorded])
      : Promise.race([Promise.all([said, learned]), sleep(KEPT_MS_MAX)]))
  }

  /** Answers the output of a background command, which the agent has just read. */
  const afterReading = (call: HookCall): Promise<void> => {
    const { command, cwd = call.folder } = call.session.background.get(call.event['background_id']) ?? {}
    return answerSoFar({ ...call, command, folder: cwd }, command)
  }

  /** Shows the known fix for a command without an end. The same output may come again, so nothing is counted or captured. */
  const answerSoFar = async (call: HookCall, about: string | undefined): Promise<void> => {
    const failure = failureSoFar(call.event)
    if (!failure) return
    const project = call.folder === undefined ? undefined : await findProject(call.folder)
    const found = await lookUp(parts, { ...call, event: { project, ...call.event } }, failure)
    call.say({ ...unseenFixes(found, call.session), about })
  }

  /** Records what Codex finished in the background: it sends no event unless the model reads the output. */
  const recordUnended = (call: HookCall): void => {
    const { unended } = call.session
    unended.delete(call.event['tool_use_id'])
    for (const [id, command] of unended) {
      const end = readEndInSession({ ...call.event, tool_use_id: id })
      if (end.exit_code !== undefined) unended.delete(id)
      const ended = { ...call, command, event: { ...call.event, ...end } }
      const ran = end.exit_code === 0 && watchedOf(ended, bareOf(ended))
      if (ran) stepped({ ...ran, isUnfinished: true })
    }
  }

  /** Resolves when the next command may change the project's files. */
  const record = async (
    { event, limits, origin, place }: HookCall,
    end: Parameters<typeof comparison.record>[1],
  ): Promise<void> => {
    if (!place || limits.mode === 'off') return
    const { done, read } = comparison.record(
      { ...place, origin: await origin },
      { ...end, isHook: event.hook_event_name !== RUN },
    )
    void done.catch(logError)
    await read.catch(() => {})
  }

  return handleEvent
}
