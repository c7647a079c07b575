import { setTimeout as sleep } from 'node:timers/promises'
import { type Captured, isLooking, isTrivial } from '../../capture/index.ts'
import type { Recording } from '../../capture/recorder/index.ts'
import { RecentMap } from '../../common/index.ts'
import { readEnvironment } from '../../repository/packages/index.ts'
import { readEndInSession, senderOf, textIn } from '../clients/index.ts'
import {
  bareOf,
  BEFORE,
  endOf,
  failureSoFar,
  type HookCall,
  placeOfCall,
  PROMPT,
  sessionOf,
  type Start,
  startOf,
  watchedOf,
} from './call.ts'
import { answerCall, listenerOf, warmUp } from './failure.ts'
import type { HookParts } from './parts.ts'
import { createPromptHandler } from './prompt.ts'
import { briefingText, wayText } from './texts.ts'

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
/** Appended to the question whether to save a fix, because an agent cannot reply to a hook. */
const ASK_USER = 'Ask the user; if they agree, call share_knowledge with the error and this fix.'

export const errorLogger =
  ({ log }: HookParts) =>
  (error: unknown): undefined => {
    log('warn', `capture: ${String(error)}`)
  }

/** Returns the handler of single events. It reports a command to the recorder before its first `await`, and resolves when the answer may be sent. */
export function createEventHandler(parts: HookParts): (call: HookCall) => Promise<void> {
  const { askAgain, clock, comparison, recorder, ways } = parts
  const logError = errorLogger(parts)
  const prompts = createPromptHandler(parts)
  const starts = new RecentMap<string, Start>(STARTS_MAX)
  const preloaded = new RecentMap<string, true>(SESSIONS_MAX)

  const handleEvent = async (call: HookCall): Promise<void> => {
    const { command, event } = call
    const { hook_event_name: name } = event
    if (name === 'SessionStart') return startSession(call)
    if (name === 'SubagentStart') return startSubagent(call)
    if (!preloaded.get(call.sessionKey)) startLate(call).catch(logError)
    call.session.named(`${event.prompt ?? command ?? ''} ${textIn(event.tool_input?.['file_path'])}`)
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
    const hasLostContext = ['clear', 'compact'].includes(String(call.event['source']))
    if (hasLostContext) call.session.forget()
    await brief(call, hasLostContext)
  }

  /** A subagent has a context of its own, also where its events have no id of their own. */
  const startSubagent = async (call: HookCall): Promise<void> => {
    preloaded.set(call.sessionKey, true)
    const all = call.folder === undefined ? [] : await ways.briefing(call.folder)
    call.say(briefingText(all, { ...listenerOf(parts, call), hasSeen: () => false }))
  }

  /** Makes up for a missed start: an agent that starts the node sends it before the node runs, and some send none for subagents. */
  const startLate = async (call: HookCall): Promise<void> => {
    await preload(call)
    if (call.event.session_id) await brief(call)
  }

  /** The log knows what a session was told before the node was restarted. */
  const brief = async (call: HookCall, isRepeatable = false): Promise<void> => {
    const [all, session] = [
      call.folder === undefined ? [] : await ways.briefing(call.folder),
      sessionOf(call.event, call.sessionKey),
    ]
    const isNew = ({ item }: (typeof all)[number]): boolean =>
      isRepeatable || !parts.texts.wasSent(item, session ?? '')
    call.say(briefingText(all.filter(isNew), listenerOf(parts, call)))
  }

  /** Warms up the node after the answer, and loads the lockfiles and the history of a session's project. */
  const preload = async ({ folder, isDelivered, sessionKey }: HookCall): Promise<void> => {
    preloaded.set(sessionKey, true)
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
    await Promise.race([recorder.starting(watched), sleep(EDITS_MS_MAX)])
    const way = event.session_id ? await ways.before(watched) : undefined
    if (way) call.say({ ...wayText(way, listenerOf(parts, call)), about: watched.command })
  }

  const afterCommand = async (call: HookCall, start: Start | undefined): Promise<void> => {
    const { event, session } = call
    if (call.isOwner) recordUnended(call)
    const bare = bareOf(call, start)
    const about = bare?.command ?? call.command
    const ran = watchedOf(call, bare, startOf(event, start, clock.now()))
    const [end, output, folder] = [endOf(event, bare), textIn(event.tool_response), ran ? ran.cwd : call.folder]
    if (end === 'interrupted') return
    if (end === 'unfinished') {
      if (ran) recorder.ended({ ran: { ...ran, isUnfinished: true }, result: 'unclear', output })
      if (about && event['background_id'])
        session.background.set(event['background_id'], { command: about, cwd: folder })
      return answerSoFar(call, about, folder)
    }
    const place = placeOfCall(call)
    if (typeof end === 'string') {
      const recording = ran && recorder.ended({ ran, result: end, output, isFiltered: Boolean(bare?.tail), place })
      if (end === 'passed') await Promise.race([afterSuccess(call, about, recording), sleep(KEPT_MS_MAX)])
      return
    }
    const onFlaky = (): void => (ran ? recorder.flaked(ran) : undefined)
    // A failure without output has nothing to look up, but it must not count as a success.
    const failure = end.output === '' ? undefined : answerCall(parts, call, { failure: end, about, folder, onFlaky })
    const failed = { result: 'failed', output: end.output, isFiltered: Boolean(bare?.tail), failure, place } as const
    if (ran) void recorder.ended({ ran, ...failed }).captured.then((kept) => sayKept(call, kept))
    await failure
  }

  /** Closes the errors of a command that has passed, and says what was captured. An agent has found a way itself. */
  const afterSuccess = async (call: HookCall, command: string | undefined, recording: Recording | false) => {
    if (!command || (recording && (await recording.result) !== 'passed')) return
    for (const { problem } of call.session.passed(command, call.turn)) comparison.solved(problem)
    const [kept] = recording ? await Promise.all([recording.captured, recording.ways]) : []
    sayKept(call, kept)
  }

  const sayKept = (call: HookCall, kept: Captured | undefined): void =>
    call.say({
      text: kept?.draft ? `${kept.text} ${ASK_USER}` : kept?.text,
      advice: [{ kind: 'capture', id: 'capture' }],
    })

  /** Answers the output of a background command, which the agent has just read. */
  const afterReading = (call: HookCall): Promise<void> => {
    const { command, cwd = call.folder } = call.session.background.get(call.event['background_id']) ?? {}
    return answerSoFar({ ...call, command }, command, cwd)
  }

  /** Shows the known fix for a command without an end. */
  const answerSoFar = async (
    call: HookCall,
    about: string | undefined,
    folder: string | undefined,
  ): Promise<void> => {
    const failure = failureSoFar(call.event)
    if (failure) await answerCall(parts, call, { failure, about, folder, isRunning: true })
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
      if (ran) recorder.ended({ ran: { ...ran, isUnfinished: true }, result: 'unclear', output: '' })
    }
  }

  return handleEvent
}
