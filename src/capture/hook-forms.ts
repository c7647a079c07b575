import { createReadStream } from 'node:fs'
import { realpath, stat } from 'node:fs/promises'
import { text as streamText } from 'node:stream/consumers'
import {
  anyPattern,
  CLIENTS,
  defined,
  folderOf,
  isOfCursor,
  type OutputForms,
  parsed,
  textIn,
} from '../agents/clients/index.ts'
import { type Fields, fields, isObject, firstChars, oneLine } from '../common/index.ts'
import { showsError } from '../resolve/index.ts'

/*
 * Converts each agent's hook events to Claude Code's format, which most agents use, and converts answers to the format that
 * the agent reads. The forms themselves are in the agents' files.
 */

/** Agents that expect answers in a different format from Claude Code's. */
export const HOOK_CLIENTS = CLIENTS.flatMap((one) => ('hookAnswer' in one ? [one.id] : [])).sort()

/** Returns an event with the fields of Claude Code, or one for each of its commands. */
export function hookEvents(given: unknown): readonly unknown[] {
  if (!isObject(given)) return [given]
  return CLIENTS.map((one) => one.hookEvents?.(given)).find(Boolean) ?? [translated(given)]
}

function translated(given: Fields): Fields {
  const event = { ...given }
  for (const client of CLIENTS) Object.assign(event, defined(client.hookFields?.(event) ?? {}))
  const name = event['hook_event_name']
  const input = parsed(event['tool_input'])
  // A session-start event has no id, so one is made up to detect duplicates.
  const isStart = event['session_id'] && /^sessionStart$/i.test(textIn(name))
  return defined({
    ...event,
    // Without an id, the time identifies an event: all of its hooks get the same.
    tool_use_id: event['tool_use_id'] ?? (isStart ? `start ${textIn(event['source'])}` : event['timestamp']),
    hook_event_name: typeof name === 'string' ? name.charAt(0).toUpperCase() + name.slice(1) : name,
    cwd: folderOf(event['cwd'], fields(input)),
    tool_name: event['tool_name'] ?? undefined,
    // The input of a patch tool is a string, not an object.
    tool_input: isObject(input) ? input : undefined,
  })
}

/** Returns the files that an edit tool names, in an argument or in a patch. */
export const editedIn = (event: Fields): readonly string[] => CLIENTS.flatMap((one) => one.editedIn?.(event) ?? [])

/** Returns whether the arguments of a shell tool ask to run the command outside the agent's sandbox. */
export const leavesSandbox = (args: Fields): boolean => CLIENTS.some((one) => one.leavesSandbox?.(args))

/** Length of the line that the user sees. */
const NOTE_CHARS = 140
/** The words by which a text tells an agent where it comes from. */
const SENDER = /^mcp-swarm[:,]? |, from mcp-swarm| \(information[^)]*\)/g

/** Returns the start of an agent's text, as a line for its user. */
function noteOf(text: string): string {
  const [start = ''] = text.split(/(?<!:)\n/, 1)
  const note = `mcp-swarm told the agent: ${oneLine(start.replaceAll(SENDER, '').replace('\n- ', ' '))}`
  return note.length > NOTE_CHARS ? `${firstChars(note, NOTE_CHARS).replace(/ \S*$/, '')} …` : note
}

/** Returns `text` as the agent expects it. `systemMessage` is shown to the user, and not to the model. */
export function hookAnswer(client: string | undefined, event: string, text: string): object {
  const usual = { hookSpecificOutput: { hookEventName: event, additionalContext: text }, systemMessage: noteOf(text) }
  return CLIENTS.find(({ id }) => id === client)?.hookAnswer?.(text, usual) ?? usual
}

/* Text that clients add around the output of a command. The patterns here are those that several clients write. */

const OUTPUTS: readonly OutputForms[] = [
  {
    lines: [/(?:\[|\[?Process |\[?Command )exited with code \d+\]?/],
    unfinished: [
      /(?:Note: )?[Cc]ommand (?:running in background|moved to (?:the )?background)/,
      /(?:Note: )?[Cc]ommand (?:did not complete|timed out|exceeded timeout)/,
    ],
  },
  ...CLIENTS.flatMap(({ output }) => output ?? []),
]
const ofAll = (kind: 'lines' | 'notStarted' | 'prefixes' | 'unfinished'): string =>
  anyPattern(OUTPUTS.flatMap((one) => one[kind]))

const EXIT_CODE =
  /^(?:Exit Code: |Error: Exit code |Exit code |Process exited with code |\[?Command exited with code |\[exited with code )(-?\d+)\]?$/im
const WRAPPING = new RegExp(`^${ofAll('lines')}$\\n?|^${ofAll('prefixes')}`, 'gim')
const UNFINISHED = new RegExp(`^${ofAll('unfinished')}`, 'm')
/** Tool results for a command that the agent never started or the user stopped; they are not errors of the command. */
export const NOT_STARTED = new RegExp(`^${ofAll('notStarted')}`)
/** Words of failures, for clients that do not report an exit code. */
const LOOKS_FAILED =
  /(?:error|exception)\b|\b(?:failed|failure|fatal|panic|cannot|can't|denied|not found|no such|undefined|refused)\b/i
const ERROR_CODE = /\bE[A-Z]{4,}\b/
export const NONE_FAILED = /\b0 (?:errors?|fail\w*)|\b(?:errors?|fail\w*):? 0\b/gi

export const withoutWrapping = (output: string): string =>
  OUTPUTS.reduce((text, { block }) => (block ? text.replace(block, '') : text), output)
    .replaceAll(WRAPPING, '')
    .trim()

/** Exit code of `timeout` when the time was up. Agents use it to stop a server that started successfully. */
export const TIMED_OUT = 124

/** Returns the exit code that a client wrote around the output. */
export function exitCodeIn(output: string): number | undefined {
  const line = EXIT_CODE.exec(output)
  return OUTPUTS.reduce((exit, one) => one.exitCode?.(output, exit) ?? exit, line ? Number(line[1]) : undefined)
}

/** Size of the end of a saved output that is read; more takes longer than a hook waits. Bytes. */
const SAVED_BYTES_MAX = 64 * 1024

/** Returns the output of a command if the agent saved it in a file, and put at most its beginning into the event. */
export async function readSavedOutput({ tool_response: response }: Fields): Promise<{ tool_response?: unknown }> {
  const saved = CLIENTS.map((one) => one.savedOutput?.(response)).find(Boolean)
  if (!saved) return {}
  try {
    const file = await realpath(saved.file)
    const found = await stat(file)
    if (!found.isFile() || saved.allowed?.test(file) === false) return {}
    const start = Math.max(0, found.size - SAVED_BYTES_MAX)
    return { tool_response: saved.response(await streamText(createReadStream(file, { start, end: found.size }))) }
  } catch {
    // The file is gone, or in the agent's container.
    return {}
  }
}

/** Returns whether `timeout` ended a command that had printed no error. */
export const ranUntilTimeout = (output: string, exit = exitCodeIn(output)): boolean =>
  exit === TIMED_OUT && !showsError(withoutWrapping(output))

/** Returns whether a command runs on, or was ended from outside. Without an exit code, no output makes that a failure. */
export function isUnfinished(response: unknown): boolean {
  const text = textIn(response)
  return 'backgroundTaskId' in fields(response) || (UNFINISHED.test(text) && !(exitCodeIn(text) && showsError(text)))
}

/** Like `isUnfinished`, for an event. Cursor sends no output for a background command. */
export function isStillRunning(event: Fields): boolean {
  const response = event['error'] ?? event['tool_response']
  return response === undefined ? isOfCursor(event) : isUnfinished(response)
}

/** Returns true for output of a failed command: by its exit code if it has one, else by its text. */
export function looksFailed(output: string): boolean {
  const exit = exitCodeIn(output)
  if (exit !== undefined) return exit !== 0
  return LOOKS_FAILED.test(output.replaceAll(NONE_FAILED, '')) || ERROR_CODE.test(output)
}
