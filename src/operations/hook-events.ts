import { setTimeout as sleep } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import {
  bareCommand,
  type BareCommand,
  type CommandRun,
  editedIn,
  endByOutput,
  endInSession,
  environmentOf,
  exitCodeIn,
  HOOK_CLIENTS,
  hookAnswer,
  hookEvents,
  isLooking,
  isOfCursor,
  isStillRunning,
  isTrivial,
  isUpToDate,
  leavesSandbox,
  looksFailed,
  mentionsFailure,
  placeOfError,
  ranUntilTimeout,
  savedOutput,
  textIn,
  withoutWrapping,
} from '../agents/capture/index.ts'
import { type CommandPlace, shellOf } from '../agents/runs/index.ts'
import { projectHere, withoutOwnSecrets } from '../common/files/index.ts'
import { fields, firstChars, joinLines, RecentMap, rememberingWeakly, sha256, TEST_AGENT } from '../common/index.ts'
import { type Answer, type Ask, type Fix, problemOf } from '../engine/index.ts'
import { callerVisibility, folderOf, OWNER, placeOf, readBody } from '../gateway/http/index.ts'
import { fixForHook, notesForHook } from '../render/index.ts'
import { originOf, placeIn } from './caller-project.ts'
import { project } from './fields.ts'
import { passOn } from './hook-delivery.ts'
import type { Call } from './operation.ts'
import type { Parts } from './parts.ts'
import { aboutUnknown } from './questions.ts'

export const HookQuery = z.strictObject({
  client: z.enum(HOOK_CLIENTS).optional().describe('Agent for which the answer is formatted. Default: Claude Code.'),
})

/** Input of coding agents' hooks; unknown fields of other clients are ignored. */
export const HookBody = z.looseObject({
  hook_event_name: z.string().max(100).describe('Name of the event in the client: `PostToolUse`, `AfterTool` …'),
  session_id: z.string().max(200).optional(),
  cwd: z.string().max(4096).optional().describe('Folder of the command; needed to save fixes of a project.'),
  exit_code: z.int().optional(),
  started: z.number().optional().describe('Start of the command, milliseconds since 1970.'),
  duration: z.number().optional().describe('Duration of the command in milliseconds, if `started` is unknown.'),
  project,
  draft: z.string().max(40).optional().describe('With the event `Keep`: the fix to save, as an answer named it.'),
  tool_name: z.string().max(200).optional(),
  tool_input: z.looseObject({ command: z.string().optional() }).optional(),
  tool_response: z.unknown().optional().describe('Output of the command, as text or in fields.'),
  error: z.string().optional().describe('The same, from clients that report failures separately.'),
  is_interrupt: z.boolean().optional(),
})

/*
 * Hooks of coding agents: the agent's program posts its events, and adds the answer to the agent's context. An agent sees a
 * known fix without asking, and its own fixes are captured (`src/agents/capture`).
 */

type Event = z.output<typeof HookBody>

/** Repetitions of one failure in a session after which the agent is asked to stop. */
const STUCK_AFTER = 3
/** Known fixes for one error that are shown one after the other; `run` prints as many. */
const KNOWN_MAX = 3
/** Cache sizes: agent contexts, failures and fixes per context, and events. */
const CONTEXTS_MAX = 200
const FAILURES_MAX = 100
const EVENTS_MAX = 1_000
const COMMAND_CHARS = 4_000
/** Most commands whose end is looked for. Each costs a read of the session file, and a rejected one never ends. */
const UNENDED_MAX = 4

/** Longest wait for a fix to be captured; a slower one is announced after the next command. Milliseconds. */
const KEPT_MS_MAX = 200
/** Longest time that a command waits until the edits before it are listed. Milliseconds. */
const EDITS_MS_MAX = 100
/** Longest wait for a failure to be recorded before the next command of the same call. Milliseconds. */
const RECORDED_MS_MAX = 30
/** Time after which a call with several commands is answered; the rest is only recorded. Milliseconds. */
const CALL_MS_MAX = 250
/** Usual time from the end of a command to its event. Milliseconds. */
const HOOK_MS = 40
/** Longest such time, on a busy machine. Milliseconds. */
const HOOK_MS_MAX = 1_000
/** Window for detecting duplicate events; short, because some models reuse a call id in every turn. Milliseconds. */
const REPEATED_MS_MAX = 2_000
/** Event of `mcp-swarm run`, which has the exit code and waits for the captured fix. */
const RUN = 'Run'
const BEFORE = /^(?:PreToolUse|BeforeTool)$/
const AFTER = /^(?:PostToolUse|AfterTool)/
/** `mcp-swarm run` and `ci` report their commands themselves. */
const WRAPPED_BY_RUN = /\bmcp-swarm\S*\s+(?:run|ci)\b/

/** Errors to warm up with, like those of built-in fixes. V8 compiles a pattern to machine code at its second use. */
const SAMPLES = ["Error: Cannot find module 'warm-up'\n    at run (/app/a.js:1:1)", 'sh: 1: warm-up: not found']

interface HookOutput {
  readonly text: string | undefined
  readonly draft?: string | undefined
  /** Resolves when a failure is recorded. */
  readonly recorded?: Promise<unknown>
}

/** Texts that an agent has seen in its context window. Each subagent has its own window. */
interface Context {
  /** Occurrences of each error since its command last succeeded. */
  readonly failures: RecentMap<
    string,
    { readonly times: number; readonly command: string | undefined; readonly problem: Answer['problem'] }
  >
  /** Briefings and fixes that the agent was shown, and errors that it was warned about. */
  readonly shown: RecentMap<string, true>
  /** Commands of Codex whose end was not reported, by call id. */
  readonly unended: RecentMap<unknown, string | undefined>
}
const newContext = (): Context => ({
  failures: new RecentMap(FAILURES_MAX),
  shown: new RecentMap(FAILURES_MAX),
  unended: new RecentMap(UNENDED_MAX),
})
const contextKey = (event: Event): string => sha256(JSON.stringify([event.session_id, event['agent_id']]))

/** One request of a hook, which may have several events. */
interface HookRequest {
  readonly request: FastifyRequest
  /** Runs a function once the answer was delivered; never if the agent has stopped waiting. */
  readonly onDelivered: (run: () => void) => void
  /** The errors and fixes that its answer has so far. */
  readonly answered: Set<string>
}

/** One event of a request. */
interface HookCall extends Omit<HookRequest, 'request'> {
  readonly event: Event
  readonly command: string | undefined
  readonly isOwner: boolean
  /** The event's folder; undefined unless the node's owner sent it. */
  readonly folder: string | undefined
  readonly place: CommandPlace | undefined
  /** The project whose standing decides whether peers learn of the event. */
  readonly origin: Promise<string | undefined>
  /** What the caller's variables allow, and the start of its session. */
  readonly limits: Pick<CommandRun, 'isKept' | 'mode' | 'sessionSince' | 'visibility'>
}

/** The event before a command. */
interface Start {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly id: unknown
  readonly cwd: string | undefined
}

/** `isSure`: an exit code or the agent says that the command failed, not only its output. */
interface Failure {
  readonly output: string
  readonly isSure: boolean
}

/** Loads the built-in fixes by asking sample questions: a cold node is too slow for a hook's time-out. */
export function warmUp(askAgain: Ask): void {
  const question = { exitCode: 1, strict: true, isLocal: true, via: 'api', agent: TEST_AGENT } as const
  for (const text of SAMPLES) askAgain('resolve', { ...question, text }).catch(() => undefined)
}

/** Returns the handler of events, which remembers what each session has seen. */
function createHandler(parts: Parts): (call: Call<never, z.output<typeof HookQuery>>) => Promise<object> {
  const { ask, askAgain, capture, clock, comparison, log, ways } = parts
  const contexts = new RecentMap<string, Context>(CONTEXTS_MAX)
  const starts = new RecentMap<string, Start>(EVENTS_MAX)
  /** Notices that each session gets after its next command. */
  const pendingNotices = new RecentMap<string | undefined, readonly string[]>(CONTEXTS_MAX)
  const preloaded = new RecentMap<string | undefined, true>(CONTEXTS_MAX)
  /** When each session was first seen, milliseconds since 1970. */
  const sessions = new RecentMap<string, number>(CONTEXTS_MAX)
  const recentEvents = new RecentMap<string, number>(EVENTS_MAX)

  const addNotice = (session: string | undefined, text: string): void =>
    void pendingNotices.set(session, [...(pendingNotices.get(session) ?? []), text])

  /** Events without a session share no context. */
  const contextOf = (event: Event): Context => {
    const context = contexts.get(contextKey(event)) ?? newContext()
    if (event.session_id) contexts.set(contextKey(event), context)
    return context
  }

  /** Cursor, VS Code and Copilot CLI also run the hooks of Claude Code, so their events may come twice. */
  const isRepeated = (event: Event): boolean => {
    const { hook_event_name: name, session_id: session, tool_use_id: id } = event
    if (id === undefined) return false
    const key = sha256(JSON.stringify([name, session, id, commandOf(event), textIn(event.tool_response).length]))
    const before = recentEvents.get(key)
    recentEvents.set(key, clock.now())
    return before !== undefined && clock.now() - before < REPEATED_MS_MAX
  }

  const lookUp = async (call: HookCall, { isSure, output }: Failure, ran?: CommandRun) => {
    const { command, event, folder, isOwner: isLocal } = call
    if (folder !== undefined) parts.boundary.failed(ran?.cwd ?? folder, joinLines(command, output))
    // With an exit code, any output counts as an error. Output of trivial commands such as `git` is just a result, and
    // needs no fix.
    const hasFailed = isSure && !isTrivial(command ?? '')
    const exitCode = hasFailed ? event.exit_code || 1 : undefined
    const question = { text: output, command, exitCode, limit: 1, strict: true, via: 'api', agent: 'hook' } as const
    const env = folder === undefined ? undefined : await environmentOf(folder, output)
    // `run` has asked about its failure already, for its user.
    const asking = event.hook_event_name === RUN || event['agent'] === TEST_AGENT ? askAgain : ask
    const asked = {
      ...question,
      env,
      folder: ran?.cwd ?? folder,
      project: (ran ?? event).project,
      isLocal,
      origin: await call.origin,
    }
    const answer = await asking('resolve', asked)
    // The receipt of the first answer has one item, so an agent needs to name none in its report.
    const all = answer.more > 0 ? await askAgain('resolve', { ...asked, limit: KNOWN_MAX }) : answer
    // Hashed, because a slice of a string keeps the whole log in memory.
    const key = sha256(`${answer.problem?.tool}\n${answer.problem?.message}\n${placeOfError(problemOf(question))}`)
    return { all, answer, key }
  }

  /** Counts a failure, and returns the part of its answer that the agent has not seen. */
  const unseenIn = async (
    { all, answer, key }: Awaited<ReturnType<typeof lookUp>>,
    { answered, command, event, onDelivered, origin, place }: HookCall,
  ): Promise<HookOutput> => {
    if (answered.has(key)) return NOTHING
    const { failures, shown } = contextOf(event)
    const times = answer.problem ? (failures.get(key)?.times ?? 0) + 1 : 1
    failures.set(key, { times, command, problem: structuredClone(answer.problem) })
    // A failure that comes again gets the next known fix.
    const isSeen = ({ id }: Fix): boolean => shown.get(id) === true || answered.has(id)
    const next = times > 1 && answer.fixes.every(isSeen) ? all : answer
    const fix = next.fixes.find((one) => !isSeen(one))
    // A note has no commands, so the first fix comes with it.
    const after = fix && !fix.solution ? all.fixes.find((one) => one.solution && !isSeen(one)) : undefined
    const also = (answer.also ?? []).filter(({ fixes }) => !fixes.every(isSeen))
    const others = also.flatMap(({ fixes }) => fixes)
    for (const one of [key, fix?.id, after?.id, ...others.map(({ id }) => id)]) if (one) answered.add(one)
    const isStuck = times >= STUCK_AFTER && !shown.get(key)
    const compared =
      times === 1 && event.hook_event_name !== RUN
        ? await aboutUnknown(parts, answer, { origin: await origin, place }, true)
        : answer
    onDelivered(() => {
      for (const one of [fix, after, ...others]) if (one) shown.set(one.id, true)
      if (isStuck) shown.set(key, true)
    })
    const text = joinLines(
      fix && fixForHook({ ...next, fixes: [fix] }),
      after && fixForHook({ ...all, fixes: [after] }),
      ...also.map(fixForHook),
      notesForHook(compared),
      isStuck && againText(times, answer),
    )
    return { text: text || undefined }
  }

  const handleFailure = async (call: HookCall, failure: Failure, ran: CommandRun | false): Promise<HookOutput> => {
    if (!ran) return unseenIn(await lookUp(call, failure), { ...call, place: undefined })
    // Only `run` names the project; agents send their folder.
    const project = call.event.project ?? (await projectHere(ran.cwd))
    const found = await lookUp(call, failure, { ...ran, project })
    const { failures, unended } = contextOf(call.event)
    // A command that began before an error is not a step of its fix.
    if (found.answer.problem && !failures.get(found.key)) unended.clear()
    const { text } = await unseenIn(found, call)
    const item = found.all.fixes.find(({ band }) => band === 'known')?.id
    const recorded = record(call, { failure: { problem: found.all.problem, output: failure.output }, item })
    const looked = capture.failed({ ...ran, project }, failure.output, found.all).catch(logError)
    if (call.event.hook_event_name === RUN) await Promise.all([looked, recorded])
    return { text, recorded: looked }
  }

  /** Closes the errors of a command that passes, and captures what fixed them. */
  const handleSuccess = async (call: HookCall, ran: CommandRun): Promise<HookOutput> => {
    const { command, event } = call
    const { failures } = contextOf(event)
    for (const [failure, last] of failures) {
      // `NAME=value COMMAND` and `FIX && COMMAND` end the failure of COMMAND too.
      if (last.command !== command && !command?.endsWith(` ${last.command}`)) continue
      failures.delete(failure)
      comparison.solved(last.problem)
    }
    const captured = capture.passed(ran).catch(logError)
    const recorded = record(call, { item: captured.then((kept) => kept?.item) })
    if (event.hook_event_name === RUN) return (await Promise.all([captured, recorded]))[0] ?? NOTHING
    const noted = captured.then((kept) => {
      if (!kept?.item) return kept && { ...kept, text: `${kept.text} ${ASK_USER}` }
      addNotice(event.session_id, kept.text)
      return undefined
    })
    return (await Promise.race([noted, sleep(KEPT_MS_MAX)])) ?? NOTHING
  }

  /** Warms up the node, and loads the lockfiles of a session's project. */
  const preload = ({ event, folder }: HookCall): void => {
    preloaded.set(event.session_id, true)
    warmUp(askAgain)
    if (folder !== undefined) void environmentOf(folder, '').catch(logError)
  }

  /** Makes up for a missed SessionStart: an agent that starts the node sends it before the node runs. */
  const startLate = async (call: HookCall): Promise<void> => {
    const session = call.event.session_id
    preload(call)
    const briefing = call.folder !== undefined && session ? await ways.briefing(call.folder) : undefined
    if (briefing) addNotice(session, briefing)
  }

  /** Returns the briefing for a new session, and again after a compaction. */
  const startSession = async (call: HookCall): Promise<HookOutput> => {
    const { event, folder, onDelivered } = call
    onDelivered(() => preload(call))
    // A resumed session keeps its context, and Codex would add the same briefing again.
    if (event['source'] !== 'resume') contexts.delete(contextKey(event))
    const briefing = folder === undefined ? undefined : await ways.briefing(folder)
    const { shown } = contextOf(event)
    if (briefing === undefined || shown.get(briefing)) return NOTHING
    onDelivered(() => shown.set(briefing, true))
    return { text: briefing }
  }

  const handleEvent = async (call: HookCall): Promise<HookOutput> => {
    const { command, event, folder, isOwner, onDelivered } = call
    const { hook_event_name: name } = event
    if (name === 'SessionStart') return startSession(call)
    if (name === 'Keep') return (isOwner && event.draft && (await capture.keep(event.draft))) || NOTHING
    // Sent by `run --verbose`.
    if (name === 'Explain') return folder === undefined ? NOTHING : { text: await parts.whyCaptureOff(folder) }
    // `run` has no session, and would wait for the preload even if its command succeeds.
    const isOfRun = name === RUN || (BEFORE.test(name) && event.session_id === undefined)
    if (!isOfRun && !preloaded.get(event.session_id)) onDelivered(() => void startLate(call).catch(logError))
    // Some agents run their hooks after every tool. Only commands fail.
    if (command === undefined ? event.tool_name !== undefined : isLooking(command)) return NOTHING
    const key = `${contextKey(event)}\n${command}`
    return BEFORE.test(name) ? beforeCommand(call, key) : afterCommand(call, starts.get(key))
  }

  const beforeCommand = async (call: HookCall, key: string): Promise<HookOutput> => {
    const watched = watchedOf(call, bareOf(call))
    starts.set(key, { at: clock.now(), id: call.event['tool_use_id'], cwd: call.event.cwd })
    if (!watched) return NOTHING
    if ('turn_id' in call.event) contextOf(call.event).unended.set(call.event['tool_use_id'], call.command)
    await Promise.race([capture.starting(watched).catch(logError), sleep(EDITS_MS_MAX)])
    return { text: ways.warning(watched) }
  }

  /** Records what Codex finished in the background: it sends no event unless the model reads the output. */
  const recordUnended = (call: HookCall): void => {
    const { unended } = contextOf(call.event)
    unended.delete(call.event['tool_use_id'])
    for (const [id, command] of unended) {
      const end = endInSession({ ...call.event, tool_use_id: id })
      if (end.exit_code !== undefined) unended.delete(id)
      const ended = { ...call, command, event: { ...call.event, ...end } }
      const ran = end.exit_code === 0 && watchedOf(ended, bareOf(ended))
      if (ran) capture.stepped({ ...ran, isUnfinished: true })
    }
  }

  const afterCommand = async (call: HookCall, start: Start | undefined): Promise<HookOutput> => {
    const { event } = call
    if (call.isOwner) recordUnended(call)
    const bare = bareOf(call, start)
    const ran = watchedOf(call, bare, startOf(event, start, clock.now()))
    const printed = textIn(event.tool_response)
    if (event.is_interrupt === true || ranUntilTimeout(event.error ?? printed, event.exit_code)) return NOTHING
    if (event.hook_event_name !== RUN && isStillRunning(event)) {
      if (ran) capture.stepped({ ...ran, isUnfinished: true })
      return NOTHING
    }
    const end = bare?.tail ? endByOutput(bare, printed) : undefined
    const output = end === 'failed' ? withoutWrapping(printed) : outputOfFailure(event)
    const isSure = end === 'failed' || Boolean(event.exit_code || event.error || exitCodeIn(printed))
    if (output) return handleFailure(call, { output, isSure }, ran)
    if (!ran) return NOTHING
    // A failure without output: there is nothing to learn, but it must not count as a success.
    if (output === '' || event.exit_code) await record(call, { failure: { problem: null, output: '' } })
    else if (end === 'unclear' || (end === 'passed' && capture.repeats(ran, printed)))
      capture.stepped({ ...ran, isUnfinished: mentionsFailure(printed) })
    else return handleSuccess(call, { ...ran, isUpToDate: isUpToDate(printed) })
    return NOTHING
  }

  /** Resolves when the next command may change the project's files. */
  const record = async (
    { limits, origin, place }: HookCall,
    end: Parameters<typeof comparison.record>[1],
  ): Promise<void> => {
    if (!place || limits.mode === 'off') return
    const { done, read } = comparison.record({ ...place, origin: await origin }, end)
    void done.catch(logError)
    await read.catch(() => {})
  }
  const logError = (error: unknown): undefined => {
    log('warn', `capture: ${String(error)}`)
  }

  /** Handles an event of a request. */
  const handle = async (given: Event, { request, ...shared }: HookRequest): Promise<HookOutput> => {
    const isOwner = request.caller === OWNER
    const folder = isOwner ? given.cwd : undefined
    const typed = commandOf(given)
    // A long output of `git log` or `curl` is content, in which an error message means nothing.
    const mayShowFailure = typed === undefined ? given.tool_name === undefined : !isTrivial(typed)
    if (isOwner && AFTER.test(given.hook_event_name))
      Object.assign(given, endInSession(given), mayShowFailure && (await savedOutput(given)))
    // Most hooks post with curl, which removes nothing.
    const event = isOwner ? withoutOwnSecrets(given, folder, request.environment).value : given
    const command = commandOf(event)
    const place = placeOf(request, command, event.cwd)
    const where = placeIn(request, folder && bareCommand({ command: command ?? '', cwd: folder }).cwd)
    const origin = originOf(parts, request, where).catch(logError)
    const mode = (['off', 'ask'] as const).find((one) => one === request.headers['mcp-swarm-capture'])
    const sessionSince = event.session_id ? (sessions.get(event.session_id) ?? clock.now()) : undefined
    if (event.session_id && sessionSince) sessions.set(event.session_id, sessionSince)
    const limits = { isKept: where.isKept, mode, sessionSince, visibility: callerVisibility(request) }
    return handleEvent({ event, command, folder, isOwner, limits, origin, place, ...shared })
  }

  return async ({ query: { client }, reply, request }) => {
    const [first, ...later] = hookEvents(request.body)
    const event = readBody(HookBody, first)
    const isOwner = request.caller === OWNER
    const folder = isOwner && event.cwd && bareCommand({ command: commandOf(event) ?? '', cwd: event.cwd }).cwd
    // `run`, which sends its folder in a header, has chosen its node already.
    const other = folder && folderOf(request) === undefined && parts.otherNodeOf(folder)
    if (other) return reply.send(await passOn(request, other))
    if (isOwner && event.cwd) for (const file of editedIn(fields(request.body))) capture.editing(event.cwd, file)
    if (isRepeated(event)) return reply.send({})
    const { hook_event_name: name, session_id: session } = event
    // Node.js 26.1 also emits `finish` after a write that failed.
    const onDelivered = (run: () => void): void =>
      void reply.raw.once('finish', () => request.socket.errored || run())
    const asked = { request, onDelivered, answered: new Set<string>() }
    const late = later.length > 0 ? sleep(CALL_MS_MAX) : undefined
    const outputs = [await handle(event, asked)]
    const handleLater = async (): Promise<void> => {
      for (const next of later) {
        // The next command may be a step of the fix for this one.
        await Promise.race([outputs.at(-1)?.recorded, sleep(RECORDED_MS_MAX)])
        outputs.push(await handle(readBody(HookBody, next), asked))
      }
    }
    await Promise.race([handleLater().catch(logError), late])
    const draft = outputs.find((one) => one.draft !== undefined)?.draft
    const notices = (isOwner && AFTER.test(name) && pendingNotices.get(session)) || []
    if (notices.length > 0)
      onDelivered(() => pendingNotices.set(session, pendingNotices.get(session)?.slice(notices.length) ?? []))
    const lines = [...notices, ...new Set(outputs.flatMap(({ text }) => text ?? []))]
    const answer = lines.length === 0 ? {} : hookAnswer(isOfCursor(event) ? 'cursor' : client, name, lines.join('\n'))
    // Uses the agent's own format, without `schema`. Codex, recognised by `turn_id`, rejects extra fields.
    return reply.send(draft === undefined || 'turn_id' in event ? answer : { ...answer, draft })
  }
}

export const handlerOf = rememberingWeakly(createHandler)

/** Appended to the question whether to save a fix, because an agent cannot reply to a hook. */
const ASK_USER = 'Ask the user; if they agree, call share_knowledge with the error and this fix.'
const NOTHING: HookOutput = { text: undefined }
const commandOf = ({ tool_input: input }: Event): string | undefined =>
  firstChars(input?.command?.trim() ?? '', COMMAND_CHARS) || undefined

/** Returns a command without the shell's syntax around it; undefined for `run`, which passes an argument list. */
function bareOf({ command, event }: HookCall, start?: Start): BareCommand | undefined {
  if (event.hook_event_name === RUN || command === undefined) return undefined
  // Claude Code reports the folder in which a command ended. Codex, recognised by `turn_id`, knows it only afterwards.
  const startedIn = start?.id !== undefined && start.id === event['tool_use_id'] && !('turn_id' in event) && start.cwd
  return bareCommand({ command, cwd: startedIn || (event.cwd ?? '.') })
}

/** Returns a command as capture needs it; false unless it is the owner's and its fix may be captured. */
function watchedOf(
  { command, event, folder, limits, place }: HookCall,
  bare?: BareCommand,
  startedAt?: number,
): CommandRun | false {
  if (folder === undefined || command === undefined || WRAPPED_BY_RUN.test(command)) return false
  return {
    command: bare?.command ?? command,
    cwd: bare?.cwd ?? folder,
    startedAt,
    ...limits,
    shell: place && shellOf(place),
    agent: event.hook_event_name === RUN ? 'mcp-swarm run' : 'hook',
    // Subagents have the session id of their parent.
    session: event['agent_id'] ? `${event.session_id}\n${contextKey(event)}` : event.session_id,
    transcript: event['transcript_path'],
    isUnsandboxed: leavesSandbox(event.tool_input ?? {}) || event['unsandboxed'] === true,
  }
}

/** Returns when a command started. Claude Code asks for permission after its first event, and the user may edit meanwhile. */
function startOf(event: Event, start: Start | undefined, now: number): number | undefined {
  const { duration, duration_ms: ranMs, started } = event
  if (start && typeof ranMs === 'number') return Math.max(start.at, now - ranMs - HOOK_MS_MAX)
  return started ?? start?.at ?? (duration && now - duration - HOOK_MS)
}

/** Returns undefined if the command succeeded. */
function outputOfFailure(event: Event): string | undefined {
  const { error, exit_code: exit, tool_response: response } = event
  if (exit === 0) return undefined
  if (error !== undefined && error.trim() !== '')
    return event.hook_event_name === RUN ? error : withoutWrapping(error)
  // Claude Code reports failures with a separate event.
  if (typeof response === 'object' && response !== null && 'stdout' in response) return undefined
  const text = textIn(response)
  return exit !== undefined || looksFailed(text) ? withoutWrapping(text) : undefined
}

function againText(times: number, { fixes }: Answer): string {
  const next =
    fixes.length > 0
      ? 'Apply the known fix; if you have already, ask the user.'
      : 'Call resolve_error for possible matches, or ask the user.'
  return `This is the same failure for the ${times}${times === 3 ? 'rd' : 'th'} time in this session: do not repeat what was tried. ${next}`
}
