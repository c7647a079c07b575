import { createReadStream, existsSync } from 'node:fs'
import { realpath, stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { text as streamText } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { newestLines } from '../../common/files/index.ts'
import { type Fields, fields, isObject, objects, readJson } from '../../common/index.ts'
import { showsError } from '../../resolve/index.ts'

/*
 * Converts each agent's hook events to Claude Code's format, which most agents use, and converts answers to the format that
 * the agent reads.
 */

/** Agents that expect answers in a different format from Claude Code's. */
export const HOOK_CLIENTS = ['cline', 'copilot', 'cursor'] as const
export type HookClient = (typeof HOOK_CLIENTS)[number]

const first = (value: unknown): unknown => (Array.isArray(value) ? (value as readonly unknown[])[0] : undefined)
const parsed = (value: unknown): unknown => (typeof value === 'string' ? (readJson(value) ?? value) : value)

/** VS Code tools whose `command` argument is not a shell command. VS Code runs hooks after every tool. */
const NO_SHELL: ReadonlySet<unknown> = new Set(['memory', 'send_to_terminal'])
/** VS Code's tool results for a command that was not run as the agent wrote it. */
const NOT_RUN = /^(?:The user (?:chose to skip|cancelled) the tool call|Note: The user manually edited the command)/

/** Returns whether an event comes from Cursor, which runs Claude Code's hooks as well as its own. */
export const isOfCursor = (event: Fields): boolean => 'workspace_roots' in event

/** Returns an event with the fields of Claude Code, or one for each of its commands. */
export function hookEvents(given: unknown): readonly unknown[] {
  if (!isObject(given)) return [given]
  return 'preToolUse' in given || 'postToolUse' in given ? fromCline(given) : [fromOther(given)]
}

function fromOther(given: Fields): Fields {
  const name = given['hook_event_name'] ?? given['hookEventName']
  const input = parsed(given['tool_input'])
  const session = given['session_id'] ?? given['sessionId'] ?? given['conversation_id']
  // A session-start event has no id, so one is made up to detect duplicates.
  const start = session && /^sessionStart$/i.test(textIn(name)) ? `start ${textIn(given['source'])}` : undefined
  return defined({
    ...given,
    ...resultOf(given),
    // Copilot CLI sends no id, but gives all hooks of one event the same time.
    tool_use_id: given['tool_use_id'] ?? start ?? given['timestamp'],
    hook_event_name: typeof name === 'string' ? name.charAt(0).toUpperCase() + name.slice(1) : name,
    session_id: session,
    cwd: folderOf(given['cwd'] || first(given['workspace_roots']), fields(input)),
    // The input of a patch tool is a string, not an object.
    tool_input: isObject(input) && !NO_SHELL.has(given['tool_name']) ? input : undefined,
  })
}

/** Returns the fields that say how a command ended. Cursor writes the output as JSON, with the exit code. */
function resultOf(given: Fields): Fields {
  const output = fields(parsed(given['tool_output']))
  const response = given['tool_response'] ?? given['tool_result'] ?? given['tool_output']
  const isRefused = given['failure_type'] === 'permission_denied' || NOT_RUN.test(textIn(response))
  return {
    // Copilot CLI waits 30 s for a command. `read_bash` brings its end, which counts as a failure of an unknown command.
    tool_name: given['tool_name'] === 'read_bash' && exitCodeIn(textIn(response)) ? undefined : given['tool_name'],
    tool_response: 'exitCode' in output ? textIn(output) : response,
    is_interrupt: isRefused || given['is_interrupt'],
    error: given['error'] ?? given['error_message'] ?? (output['exitCode'] ? textIn(output) : undefined),
    exit_code: given['exit_code'] ?? output['exitCode'],
  }
}

/** Returns the folder of a command: that of the session, unless the arguments of the agent's tool name another. */
export function folderOf(cwd: unknown, args: Fields): unknown {
  const folder = args['workdir'] ?? args['dir_path'] ?? args['directory'] ?? args['cwd']
  return typeof cwd === 'string' && typeof folder === 'string' ? resolve(cwd, folder) : cwd
}

/** Returns the files that an edit tool of Copilot CLI or OpenCode names, in an argument or in a patch. */
export function editedIn({ tool_input: given, tool_name: tool }: Fields): readonly string[] {
  if (!/^(?:edit|write|(?:apply_)?patch)$/i.test(textIn(tool))) return []
  const { filePath, path = filePath, patchText = given } = fields(parsed(given))
  if (typeof path === 'string') return [path]
  return textIn(patchText).match(/(?<=^\*{3} (?:\w+ File|Move to): ).+/gm) ?? []
}

/** Returns whether the arguments of a shell tool ask Claude Code or Codex to run the command outside its sandbox. */
export const leavesSandbox = (args: Fields): boolean =>
  args['dangerouslyDisableSandbox'] === true || args['sandbox_permissions'] === 'require_escalated'

/** Most commands that are read from one call of Cline. */
const COMMANDS_MAX = 64

/** Cline runs several commands in one call. Each becomes an event. */
function fromCline(given: Fields): readonly Fields[] {
  const { executionTimeMs, parameters, result, toolName } = fields(given['postToolUse'] ?? given['preToolUse'])
  const commands = parsed(fields(parameters)['commands'])
  const ended = objects(parsed(result))
  const runs = ended.length > 0 || !Array.isArray(commands) ? ended : commands.map((query): Fields => ({ query }))
  return (runs.length > 0 ? runs.slice(-COMMANDS_MAX) : [{}]).map((run) =>
    defined({
      hook_event_name: 'postToolUse' in given ? 'PostToolUse' : 'PreToolUse',
      session_id: given['taskId'],
      cwd: first(given['workspaceRoots']),
      tool_name: toolName,
      tool_input: { command: commands !== undefined && typeof run['query'] === 'string' ? run['query'] : undefined },
      duration: executionTimeMs,
      error: run['success'] === false ? textIn(run) : undefined,
      exit_code: ended.length > 0 ? Number(run['success'] === false) : undefined,
    }),
  )
}

const defined = (event: Fields): Fields =>
  Object.fromEntries(Object.entries(event).filter(([, value]) => value !== undefined))

/** Levels of JSON that are searched for output. */
const LEVELS_MAX = 32

/** Returns the output of a command, whatever fields it is in. */
export function textIn(value: unknown, levelsLeft = LEVELS_MAX): string {
  if (typeof value === 'string') return value
  if (levelsLeft === 0) return ''
  if (Array.isArray(value)) return value.map((one) => textIn(one, levelsLeft - 1)).join('\n')
  const parts = ['stdout', 'stderr', 'output', 'llmContent', 'text', 'text_result_for_llm', 'result', 'error']
  return parts
    .map((part) => textIn(fields(value)[part] ?? '', levelsLeft - 1))
    .filter(Boolean)
    .join('\n')
}

/** Returns `text` as the agent expects it. */
export function hookAnswer(client: HookClient | undefined, event: string, text: string): object {
  const answer = { hookSpecificOutput: { hookEventName: event, additionalContext: text } }
  if (client === 'cline') return { cancel: false, contextModification: text }
  if (client === 'cursor') return { additional_context: text }
  // VS Code reads the same file of hooks as Copilot CLI, and Claude Code's form.
  return client === 'copilot' ? { ...answer, additionalContext: text } : answer
}

/* Text that clients add around the output of a command. */

const EXIT_CODE =
  /^(?:Exit Code: |Error: Exit code |Exit code |Process exited with code |\[?Command exited with code )(-?\d+)\]?$/im
/** Copilot CLI's last line. It overrides an exit code that the command printed, as in a log of CI. */
const COMPLETED = /^<shellId: \d+ completed with exit code (-?\d+)>$/m
const WRAPPING =
  /^(?:Command|Directory|Exit Code|Signal|Background PIDs|Process Group PGID|Chunk ID|Wall time|Original token count|Total output lines|Full output saved to): .*$\n?|^(?:(?:Error: )?Exit code \d+|\[?(?:Process|Command) exited with code \d+\]?|<shellId: \d+ completed with exit code \d+>|<\/?untrusted_context>|\[stderr\]|Error: \(none\)|Output: \(empty\)|\(no output\)|Command produced no output|Shell cwd was reset to .*|Script (?:completed|failed|error:)|Wall time [\d.]+ seconds|Warning: truncated output \(.*|\.{3}output truncated\.{3})$\n?|^failed in sandbox(?:.{1,99}?, stdout)?: |^, stderr: ?|^Output: ?|^Error: ?(?=\n|>|$)/gim
/** Gemini CLI ends each output with this line, and names an exit code or a signal only after a failure. */
const ENDED = /^(Signal: \w+\n)?(?:Background PIDs: .*\n)?Process Group PGID: \d+$/m
/** Tool results for a command that runs in the background, was cancelled, or whose output is cut off. */
const UNFINISHED = new RegExp(
  `^(?:${[
    '(?:Note: )?[Cc]ommand (?:running in background|moved to (?:the )?background|did not complete|timed out|exceeded timeout)',
    'Command was (?:automatically )?cancelled',
    'Background shell started|(?:Process|Script) running with \\w+ ID|<command (?:started in|with shellId)|<(?:bash|shell)_metadata>',
    '(?:Command|Note: .*) is (?:now )?running in terminal|Note: This terminal execution was moved|Large tool result',
  ].join('|')})`,
  'm',
)
/** Words of failures, for clients that do not report an exit code. */
const LOOKS_FAILED =
  /(?:error|exception)\b|\b(?:failed|failure|fatal|panic|cannot|can't|denied|not found|no such|undefined|refused)\b/i
const ERROR_CODE = /\bE[A-Z]{4,}\b/
export const NONE_FAILED = /\b0 (?:errors?|fail\w*)|\b(?:errors?|fail\w*):? 0\b/gi

export const withoutWrapping = (output: string): string =>
  output
    .replace(/<hook_context>(?:(?!<hook_context>)[\s\S])*?<\/hook_context>/g, '')
    .replace(/^Note: The tool simplified the command to `[\s\S]*? running that command instead:/, '')
    .replaceAll(WRAPPING, '')
    .trim()

/** Exit code of `timeout` when the time was up. Agents use it to stop a server that started successfully. */
export const TIMED_OUT = 124

/** Returns the exit code that a client wrote around the output. */
export function exitCodeIn(output: string): number | undefined {
  const exit = (COMPLETED.exec(output) ?? EXIT_CODE.exec(output))?.[1]
  if (exit !== undefined) return Number(exit)
  const ended = ENDED.exec(output)
  return ended ? Number(ended[1] !== undefined) : undefined
}

/** Returns the exit code, folder and sandbox of a Codex command, which are in the session file but not in the event. */
export function endInSession({ tool_use_id: id, transcript_path: file }: Fields): {
  exit_code?: number
  cwd?: string
  unsandboxed?: boolean
} {
  if (typeof file !== 'string' || !/rollout-[^/]*\.jsonl$/.test(file) || !existsSync(file)) return {}
  const lines = newestLines(file, Infinity, (one) => one.includes(`id":"${String(id)}"`))
  const line = lines.findLast((one) => one.includes('"CommandExecution","id":')) ?? ''
  const unsandboxed = lines.some((one) => leavesSandbox(fields(parsed(payloadOf(one)['arguments']))))
  const { cwd, exit_code: exit } = fields(payloadOf(line)['item'])
  return defined({ exit_code: typeof exit === 'number' ? exit : undefined, cwd: pathOf(cwd), unsandboxed })
}

const payloadOf = (line: string): Fields => fields(fields(readJson(line))['payload'])

/** Notices of Copilot CLI and VS Code that name the file with a long output. */
const SAVED_IN = /^(?:Output too large to read at once|Large tool result) \([^\n/]*: (\/.*)/
/** Real paths of their files. A command could print such a notice too, so no other file is read. */
const SAVED_FILE = /(?:-copilot-tool-output-[\w-]+|\/chat-session-resources\/.+\/content)\.txt$/
/** Size of the end of such a file that is read; more takes longer than a hook waits. Bytes. */
const SAVED_BYTES_MAX = 64 * 1024

/** Returns the output of a command if the agent saved it in a file, and put at most its beginning into the event. */
export async function savedOutput({ tool_response: response }: Fields): Promise<{ tool_response?: unknown }> {
  const shown = textIn(response)
  const ofClaude = fields(response)['persistedOutputPath']
  const named = ofClaude ?? SAVED_IN.exec(shown)?.[1]
  if (typeof named !== 'string') return {}
  try {
    const file = await realpath(named)
    const found = await stat(file)
    if (!found.isFile() || !(ofClaude || SAVED_FILE.test(file))) return {}
    const start = Math.max(0, found.size - SAVED_BYTES_MAX)
    const output = await streamText(createReadStream(file, { start, end: found.size }))
    // Copilot CLI says in its last line how the command ended.
    const end = /\n<.*>$/.exec(shown)?.[0] ?? ''
    return { tool_response: ofClaude ? { ...fields(response), stdout: output } : output + end }
  } catch {
    // The file is gone, or in the agent's container.
    return {}
  }
}

/** Codex writes folders as URLs. */
export const pathOf = (place: unknown): unknown =>
  typeof place === 'string' && place.startsWith('file:///') ? fileURLToPath(place) : place

/** Returns whether `timeout` ended a command that had printed no error. */
export const ranUntilTimeout = (output: string, exit = exitCodeIn(output)): boolean =>
  exit === TIMED_OUT && !showsError(withoutWrapping(output))

/** Returns whether a command has printed no error, and has not finished. */
export function isUnfinished(response: unknown): boolean {
  const text = textIn(response)
  return 'backgroundTaskId' in fields(response) || (UNFINISHED.test(text) && !(showsError(text) && looksFailed(text)))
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
