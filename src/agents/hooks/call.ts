import { z } from 'zod'
import { project } from '../../answer/schemas/index.ts'
import {
  bareCommand,
  type BareCommand,
  type CommandRun,
  endByOutput,
  exitCodeIn,
  HOOK_CLIENTS,
  hookAnswer,
  isStillRunning,
  leavesSandbox,
  looksFailed,
  ranUntilTimeout,
  withoutWrapping,
} from '../../capture/index.ts'
import type { CommandPlace } from '../../capture/runs/index.ts'
import { firstChars } from '../../common/index.ts'
import { showsError } from '../../resolve/index.ts'
import { isOfCursor, senderOf, textIn } from '../clients/index.ts'
import type { HookSession, HookText } from './session.ts'

/* Reads an event of a hook: its command, when that started, and how it ended. */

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
  tool_name: z.string().max(200).optional(),
  tool_input: z.looseObject({ command: z.string().optional() }).optional(),
  tool_response: z.unknown().optional().describe('Output of the command, as text or in fields.'),
  error: z.string().optional().describe('The same, from clients that report failures separately.'),
  is_interrupt: z.boolean().optional(),
  prompt: z.string().optional().describe("The user's prompt; neither stored nor sent."),
})

export type HookEvent = z.output<typeof HookBody>

export const BEFORE = /^(?:PreToolUse|BeforeTool)$/
export const PROMPT = /^(?:UserPromptSubmit|BeforeAgent|BeforeSubmitPrompt)$/
export const AFTER = /^(?:PostToolUse|AfterTool)/

const COMMAND_CHARS = 4_000
/** Usual time from the end of a command to its event. Milliseconds. */
const HOOK_MS = 40
/** Longest such time, on a busy machine. Milliseconds. */
const HOOK_DELAY_MS_MAX = 1_000
/** `mcp-swarm run` and `ci` report their commands themselves. */
const WRAPPED_BY_RUN = /\bmcp-swarm\S*\s+(?:run|ci)\b/

/** One request of a hook, which may have several events. */
export interface HookRequest {
  readonly session: HookSession
  /** Differs for each context window. */
  readonly sessionKey: string
  /** Number of the request; later ones have higher numbers. */
  readonly turn: number
  /** Gives the agent a text: in the answer to this request, or else with its next event. */
  readonly say: (text: HookText) => void
  /** Resolves when the request is over; to false if the agent had stopped waiting. */
  readonly isDelivered: Promise<boolean>
  /** The errors that its answer has so far. */
  readonly answered: Set<string>
}

/** One event of a request. */
export interface HookCall extends HookRequest {
  readonly event: HookEvent
  readonly command: string | undefined
  readonly isOwner: boolean
  /** The caller, as the audit log names it. */
  readonly actor: string
  /** The event's folder; undefined unless the node's owner sent it. */
  readonly folder: string | undefined
  readonly place: CommandPlace | undefined
  /** The project whose standing decides whether peers learn of the event. */
  readonly origin: Promise<string | undefined>
  /** What the caller's variables allow, the start of its session, and whether it has stopped waiting. */
  readonly limits: Pick<CommandRun, 'isKept' | 'isLate' | 'mode' | 'sessionSince' | 'visibility'>
}

/** The event before a command. */
export interface Start {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly id: unknown
  readonly cwd: string | undefined
}

/** `isSure`: an exit code or the agent says that the command failed, not only its output. */
export interface HookFailure {
  readonly output: string
  readonly isSure: boolean
}

/** `unfinished`: it runs on, or was ended from outside. `unclear`: the rest of its line hides its exit code. */
export type End = 'interrupted' | 'passed' | 'unclear' | 'unfinished' | HookFailure

export const commandOf = ({ tool_input: input }: HookEvent): string | undefined =>
  firstChars(input?.command?.trim() ?? '', COMMAND_CHARS) || undefined

/** Returns a command without the shell's syntax around it. */
export function bareOf({ command, event }: HookCall, start?: Start): BareCommand | undefined {
  if (command === undefined) return undefined
  // Claude Code reports the folder in which a command ended. A transcript has the right one.
  const isOfStart = start?.id !== undefined && start.id === event['tool_use_id']
  const startedIn = isOfStart && !senderOf(event)?.endsInTranscript && start.cwd
  return bareCommand({ command, cwd: startedIn || (event.cwd ?? '.') })
}

/** Returns a command as capture needs it; false unless it is the owner's and its fix may be captured. */
export function watchedOf(
  { command, event, folder, limits, sessionKey }: HookCall,
  bare?: BareCommand,
  startedAt?: number,
): CommandRun | false {
  if (folder === undefined || command === undefined || WRAPPED_BY_RUN.test(command)) return false
  return {
    command: bare?.command ?? command,
    cwd: bare?.cwd ?? folder,
    startedAt,
    ...limits,
    agent: 'hook',
    session: sessionOf(event, sessionKey),
    transcript: event['transcript_path'],
    isUnsandboxed: leavesSandbox(event.tool_input ?? {}) || event['unsandboxed'] === true,
  }
}

/** Subagents have the session id of their parent. */
export const sessionOf = (event: HookEvent, sessionKey: string): string | undefined =>
  event['agent_id'] ? `${event.session_id}\n${sessionKey}` : event.session_id

/** Returns the environment of a call's command, with the project whose standing decides whether peers learn of it. */
export const placeOfCall = async ({ origin, place }: HookCall): Promise<CommandPlace | undefined> =>
  place && { ...place, origin: await origin }

/** Returns when a command started. Claude Code asks for permission after its first event, and the user may edit meanwhile. */
export function startOf(event: HookEvent, start: Start | undefined, now: number): number | undefined {
  const { duration, duration_ms: ranMs, started } = event
  if (start && typeof ranMs === 'number') return Math.max(start.at, now - ranMs - HOOK_DELAY_MS_MAX)
  return started ?? start?.at ?? (duration && now - duration - HOOK_MS)
}

export function endOf(event: HookEvent, bare: BareCommand | undefined): End {
  const printed = textIn(event.tool_response)
  if (event.is_interrupt === true || ranUntilTimeout(event.error ?? printed, event.exit_code)) return 'interrupted'
  if (isStillRunning(event)) return 'unfinished'
  const end = bare?.tail ? endByOutput(bare, printed) : 'passed'
  if (end === 'failed') return { output: withoutWrapping(printed), isSure: true }
  const output = outputOfFailure(event) ?? (event.exit_code ? '' : undefined)
  if (output === undefined) return end
  return { output, isSure: Boolean(event.exit_code || event.error || exitCodeIn(printed)) }
}

/** Returns the failure in the output so far of a command that may still run. */
export function failureSoFar({ error, tool_response: response }: HookEvent): HookFailure | undefined {
  const printed = error ?? textIn(response)
  const [output, exit] = [withoutWrapping(printed), exitCodeIn(printed)]
  const hasFailed = exit === undefined ? showsError(output) : exit !== 0
  return hasFailed && output !== '' ? { output, isSure: exit !== undefined } : undefined
}

/** Returns undefined if the command succeeded. */
function outputOfFailure(event: HookEvent): string | undefined {
  const { error, exit_code: exit, tool_response: response } = event
  if (exit === 0) return undefined
  if (error !== undefined && error.trim() !== '') return withoutWrapping(error)
  // Claude Code reports failures with a separate event.
  if (typeof response === 'object' && response !== null && 'stdout' in response) return undefined
  const text = textIn(response)
  return exit !== undefined || looksFailed(text) ? withoutWrapping(text) : undefined
}

/** Returns a text in the agent's format. Cursor expects its own even from a hook of Claude Code. */
export const answerWith = (event: HookEvent, client: string | undefined, text: string): object =>
  hookAnswer(isOfCursor(event) ? 'cursor' : client, event.hook_event_name, text)
