import { once } from 'node:events'
import { type IncomingMessage, request as httpRequest } from 'node:http'
import { text as streamText } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { senderOf, textIn } from '../../agents/clients/index.ts'
import {
  AFTER,
  answerWith,
  commandOf,
  createEventHandler,
  errorLogger,
  HookBody,
  type HookCall,
  type HookEvent,
  type HookQuery,
  type HookRequest,
  HookSession,
  type HookText,
  sessionOf,
} from '../../agents/hooks/index.ts'
import {
  bareCommand,
  editedIn,
  hookEvents,
  isTrivial,
  readEndInSession,
  readSavedOutput,
} from '../../capture/index.ts'
import {
  fields,
  HOOK_MEDIA_TYPE,
  hookBody,
  joinLines,
  readJson,
  RecentMap,
  rememberingWeakly,
  sha256,
} from '../../common/index.ts'
import { removeOwnSecrets } from '../../repository/index.ts'
import { hasLeft, OWNER, placeOf, readBody } from '../http/index.ts'
import { limitsOf, originOf, placeIn } from './caller-project.ts'
import type { Call } from './operation.ts'
import type { Parts } from './parts.ts'

/* Takes the request of a hook to its node and session, and answers with the texts that the session is owed. */

/** Cache sizes. */
const SESSIONS_MAX = 200
const EVENTS_MAX = 1_000
/** Time after which a call with several commands is answered; the rest follows with the next event. Milliseconds. */
const CALL_MS_MAX = 250
/** Window for detecting duplicate events; short, because some models reuse a call id in every turn. Milliseconds. */
const REPEATED_MS_MAX = 2_000
/** Longest wait for another node; the agent gives up on a hook long before. Milliseconds. */
const ANSWER_MS_MAX = 3_000

/** Returns the handler of requests, which remembers the sessions. */
function createHandler(parts: Parts): (call: Call<never, z.output<typeof HookQuery>>) => Promise<object> {
  const { clock, recorder } = parts
  const handleEvent = createEventHandler(parts)
  const logError = errorLogger(parts)
  const sessions = new RecentMap<string, HookSession>(SESSIONS_MAX)
  /** When each session id was first seen, milliseconds since 1970. */
  const firstSeen = new RecentMap<string, number>(SESSIONS_MAX)
  const recentEvents = new RecentMap<string, number>(EVENTS_MAX)
  let turns = 0
  /** Events are read one at a time, so that none overtakes another on its way to the recorder. */
  let reading: Promise<unknown> = Promise.resolve()

  /** Cursor, VS Code and Copilot CLI also run the hooks of Claude Code, so their events may come twice. */
  const isRepeated = (event: HookEvent): boolean => {
    const { hook_event_name: name, session_id: session, tool_use_id: id } = event
    if (id === undefined) return false
    const key = sha256(JSON.stringify([name, session, id, commandOf(event), textIn(event.tool_response).length]))
    const before = recentEvents.get(key)
    recentEvents.set(key, clock.now())
    return before !== undefined && clock.now() - before < REPEATED_MS_MAX
  }

  const open = (event: HookEvent, { caller }: FastifyRequest, reply: FastifyReply): HookRequest => {
    // A caller with a key must not get the texts of another caller's session.
    const sessionKey = sha256(JSON.stringify([caller.keyId, event.session_id, event['agent_id']]))
    const session = sessions.get(sessionKey) ?? new HookSession()
    // Events without a session share nothing.
    if (event.session_id) sessions.set(sessionKey, session)
    const turn = ++turns
    const say = (text: HookText): void => session.owe(text, turn)
    return { session, sessionKey, turn, say, isDelivered: deliveryOf(reply), answered: new Set() }
  }

  const handleInOrder = async (
    given: HookEvent,
    request: FastifyRequest,
    shared: HookRequest,
    isLate: Promise<boolean>,
  ): Promise<void> => {
    const started = reading.then(async () => ({
      handled: handleEvent(await readCall(given, request, shared, await isLate)),
    }))
    reading = started.catch(() => {})
    await (
      await started
    ).handled
  }

  const readCall = async (
    given: HookEvent,
    request: FastifyRequest,
    shared: HookRequest,
    isLate: boolean,
  ): Promise<HookCall> => {
    const isOwner = request.caller === OWNER
    const folder = isOwner ? given.cwd : undefined
    const typed = commandOf(given)
    // A long output of `git log` or `curl` is content, in which an error message means nothing.
    const mayShowFailure = typed === undefined ? given.tool_name === undefined : !isTrivial(typed)
    if (isOwner && AFTER.test(given.hook_event_name))
      Object.assign(given, readEndInSession(given), mayShowFailure && (await readSavedOutput(given)))
    // Most hooks post with curl, which removes nothing.
    const event = isOwner ? removeOwnSecrets(given, folder, request.environment).value : given
    const command = commandOf(event)
    const place = placeOf(request, command, event.cwd)
    const where = placeIn(request, folder && bareCommand({ command: command ?? '', cwd: folder }).cwd)
    const origin = originOf(parts, request, where).catch(logError)
    const sessionSince = event.session_id ? (firstSeen.get(event.session_id) ?? clock.now()) : undefined
    if (event.session_id && sessionSince) firstSeen.set(event.session_id, sessionSince)
    const limits = { ...limitsOf(request), isLate, sessionSince }
    return { event, command, folder, isOwner, actor: request.caller.actor, limits, origin, place, ...shared }
  }

  return async ({ query: { client }, reply, request }) => {
    const [first, ...later] = hookEvents(request.body)
    const event = readBody(HookBody, first)
    const isOwner = request.caller === OWNER
    const folder = isOwner && event.cwd && bareCommand({ command: commandOf(event) ?? '', cwd: event.cwd }).cwd
    const other = folder && parts.otherNodeOf(folder)
    if (other) return reply.send(await passOn(request, other))
    if (isOwner && event.cwd) for (const file of editedIn(fields(request.body))) recorder.editing(event.cwd, file)
    if (isRepeated(event)) return reply.send({})
    const shared = open(event, request, reply)
    const late = later.length > 0 ? sleep(CALL_MS_MAX) : undefined
    const isLate = hasLeft(request)
    await handleInOrder(event, request, shared, isLate)
    const handleLater = async (): Promise<void> => {
      for (const next of later) await handleInOrder(readBody(HookBody, next), request, shared, isLate)
    }
    await Promise.race([handleLater().catch(logError), late])
    const session = isOwner && limitsOf(request).mode !== 'off' && sessionOf(event, shared.sessionKey)
    return reply.send(answerTo(event, client, shared, (advice) => session && parts.texts.sent(session, advice)))
  }
}

export const handlerOf = rememberingWeakly(createHandler)

/** Returns the answer in the agent's own format, without `schema`. */
function answerTo(
  event: HookEvent,
  client: string | undefined,
  { isDelivered, session, turn }: HookRequest,
  onSent: Parameters<HookSession['take']>[2],
): object {
  if (senderOf(event)?.ignoresTextAt?.includes(event.hook_event_name)) return {}
  const texts = session.take(turn, isDelivered, onSent)
  if (texts.length === 0) return {}
  return answerWith(event, client, joinLines(...texts))
}

/** Resolves when a request is over; to true if its answer reached the caller. */
function deliveryOf({ raw, request: { socket } }: FastifyReply): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  if (socket.destroyed) resolve(false)
  // Node.js 26.1 also emits `finish` after a write that failed.
  raw.once('finish', () => resolve(!socket.errored)).once('close', () => resolve(false))
  return promise
}

/**
 * Passes an event to the node that its folder's project file names: `connect` writes one socket for all folders. Returns
 * that node's answer, or an empty one if it does not run.
 */
async function passOn(
  { body, environment = {}, headers, url }: FastifyRequest,
  socketPath: string,
): Promise<unknown> {
  const own = Object.entries(headers).filter(([name]) => name.startsWith('mcp-swarm-'))
  const call = httpRequest({
    socketPath,
    method: 'POST',
    path: url,
    headers: { ...Object.fromEntries(own), 'content-type': HOOK_MEDIA_TYPE },
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  })
  call.on('error', () => {}).end(hookBody(environment, JSON.stringify(body)))
  try {
    const [response] = (await once(call, 'response')) as [IncomingMessage]
    const answer = await streamText(response)
    return (response.statusCode === 200 && readJson(answer)) || {}
  } catch {
    return {}
  }
}
