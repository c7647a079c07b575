import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Fields, fields, isObject, readJson, sha256, shellWord } from '../../common/index.ts'
import { readNewestLines, readText } from '../../common/files/index.ts'
import type { Client, ClientPlace, OutputReader } from './client.ts'
import { defined, folderOf, parsed } from './events.ts'
import {
  diffed,
  edit,
  listSessionFiles,
  pastCommand,
  patched,
  readJsonLines,
  saysUserActed,
  type SessionEvent,
  textOf,
  UNSEEN,
  type UserTurn,
} from './session.ts'
import {
  commandHook,
  dotFolder,
  fileOf,
  HOOK,
  hooksAt,
  plainEntry,
  REMOTE_VARIABLES,
  SERVER_NAME,
  topFileOf,
} from './settings.ts'

const HOME = dotFolder('.codex', 'CODEX_HOME')

const leavesSandbox = (args: Fields): boolean => args['sandbox_permissions'] === 'require_escalated'

export const codex: Client = {
  id: 'codex',
  title: 'Codex',
  programs: ['codex'],
  folders: (place) => [HOME.of(place)],
  entry: (scope, place, server) => ({
    file: fileOf(HOME, scope, place, 'config.toml'),
    format: 'toml',
    path: ['mcp_servers', SERVER_NAME],
    // Codex passes on only the variables that an entry names.
    entry: { ...plainEntry(server), env_vars: REMOTE_VARIABLES },
  }),
  hooks: (scope, place, hook) =>
    hooksAt(
      fileOf(HOME, scope, place, 'hooks.json'),
      ['PreToolUse', 'PostToolUse', 'UserPromptSubmit'],
      'Bash',
      commandHook(hook()),
    ),
  afterHooks: 'Codex skips new hooks until you trust them: start `codex`, and confirm when it asks.',
  // `connect` may have had another CODEX_HOME.
  skipsHooks: (place, written) =>
    !isTrusted([...['config.toml', 'hooks.json'].map((name) => fileOf(HOME, 'user', place, name)), ...written]),
  instructions: (scope, place) => findReadInstead(topFileOf(HOME, scope, place, 'AGENTS.md')),
  readsInstead: findReadInstead,
  fallbacks: findFallbacks,
  home: HOME,
  variables: /CODEX_.*/,
  isSender: (event) => 'turn_id' in event,
  endsInTranscript: true,
  leavesSandbox,
  output: {
    lines: [
      /(?:Chunk ID|Wall time|Original token count|Total output lines): .*/,
      /Wall time [\d.]+ seconds/,
      /Script (?:completed|failed|error:)/,
      /Warning: truncated output \(.*/,
    ],
    prefixes: [/failed in sandbox(?:.{1,99}?, stdout)?: /, /, stderr: ?/, /Output: ?/],
    unfinished: [/(?:Process|Script) running with \w+ ID/],
    notStarted: [/aborted by user|execution error: |exec[ _]command (?:failed|rejected)|write_stdin failed/],
  },
  *sessions(user, reader) {
    for (const file of listSessionFiles(HOME.of(user), '{archived_,}sessions/**/*.jsonl{,.zst}'))
      yield eventsIn(readJsonLines(file), reader)
  },
  userTurn,
}

/** Returns the file that Codex reads for an AGENTS.md: the AGENTS.override.md beside it, unless that is missing or empty. */
function findReadInstead(file: string): string {
  const override = join(dirname(file), 'AGENTS.override.md')
  return readText(override).trim() === '' ? file : override
}

const FALLBACK = /^\s*project_doc_fallback_filenames\s*=\s*\[[^\]]*CLAUDE\.md/m

/** Codex chooses one file of instructions in each folder. */
function findFallbacks(file: string, place: ClientPlace, isOfUser: boolean): readonly string[] {
  const [folder, name] = [dirname(file), basename(file)]
  if (name === 'AGENTS.override.md') return [join(folder, 'AGENTS.md')]
  if (isOfUser || name !== 'AGENTS.md') return []
  return FALLBACK.test(readText(join(HOME.of(place), 'config.toml'))) ? [join(folder, 'CLAUDE.md')] : []
}

/** The hooks whose trust is checked, each with its name in Codex's hash. */
const TRUSTED_EVENTS = { PostToolUse: 'post_tool_use', UserPromptSubmit: 'user_prompt_submit' }

/**
 * Returns whether Codex trusts our hook for an event in one of these files. It records a hash of each hook, as JSON with
 * sorted keys, so its trust ends when `connect` changes the command.
 */
function isTrustedAt(texts: readonly string[], event: string, name: string): boolean {
  return texts
    .flatMap((text) => objectsIn(objectsIn(readJson(text), 'hooks')[0], event))
    .flatMap((group) => objectsIn(group, 'hooks').map((hook) => ({ hook, matcher: group['matcher'] })))
    .filter(({ hook }) => HOOK.test(String(hook['command'])))
    .some(({ hook, matcher }) => {
      // Codex fills in its defaults, waits at least a second, and leaves out the command for Windows.
      const timeout = Math.max(1, Number(hook['timeout'] ?? 600))
      const hashed = { async: false, ...hook, timeout, commandWindows: undefined }
      const sorted = Object.fromEntries(Object.entries(hashed).sort(([a], [b]) => (a < b ? -1 : 1)))
      const hash = sha256(JSON.stringify({ event_name: name, hooks: [sorted], matcher }))
      return texts.some((text) => text.includes(hash))
    })
}

function isTrusted(files: readonly string[]): boolean {
  const texts = files.map(readText)
  return Object.entries(TRUSTED_EVENTS).every(([event, name]) => isTrustedAt(texts, event, name))
}

const objectsIn = (parent: unknown, key: string): readonly Fields[] =>
  isObject(parent) ? [parent[key]].flat().filter(isObject) : []

/** Returns the exit code, folder and sandbox of a Codex command, which are in the session file but not in the event. */
export function readEndInSession({ tool_use_id: id, transcript_path: file }: Fields): {
  exit_code?: number
  cwd?: string
  unsandboxed?: boolean
} {
  if (typeof file !== 'string' || !/rollout-[^/]*\.jsonl$/.test(file) || !existsSync(file)) return {}
  const lines = readNewestLines(file, Infinity, (one) => one.includes(`id":"${String(id)}"`))
  const line = lines.findLast((one) => one.includes('"CommandExecution","id":')) ?? ''
  const unsandboxed = lines.some((one) => leavesSandbox(fields(parsed(payloadOf(one)['arguments']))))
  const { cwd, exit_code: exit } = fields(payloadOf(line)['item'])
  return defined({ exit_code: typeof exit === 'number' ? exit : undefined, cwd: pathOf(cwd), unsandboxed })
}

const payloadOf = (line: string): Fields => fields(fields(readJson(line))['payload'])

/** Codex writes folders as URLs. */
const pathOf = (place: unknown): unknown =>
  typeof place === 'string' && place.startsWith('file:///') ? fileURLToPath(place) : place

function userTurn({ payload }: Fields): UserTurn {
  const { content, item, role } = fields(payload)
  const { command, source } = fields(item)
  return {
    prompt: role === 'user' ? textOf(content) : undefined,
    typed: source === 'user_shell' ? textOf(lineOf(command)) : undefined,
  }
}

const hasUserActed = (line: Fields): boolean => saysUserActed(userTurn(line))

/** Returns the edits in Codex's record of a patch. */
const changed = (changes: unknown, at: unknown): readonly SessionEvent[] =>
  Object.entries(fields(changes)).flatMap(([file, change]) => {
    const { content, unified_diff: diff } = fields(change)
    return diff === undefined ? edit(file, '', content, at) : diffed(file, textOf(diff).split('\n'), at)
  })

/** Returns the command line of Codex's arguments, which are usually a shell and its script. */
function lineOf(command: unknown): unknown {
  if (!Array.isArray(command)) return command
  const words = command.map(textOf)
  return /^(?:-l?c|-Command|\/c|apply_patch)$/i.test(words.at(-2) ?? '')
    ? words.at(-1)
    : words.map(shellWord).join(' ')
}

/** Codex records each command when it ends, which may be long after the answer to its call. */
function eventsIn(lines: readonly Fields[], reader: OutputReader): readonly SessionEvent[] {
  const calls = new Map(
    lines.map(({ payload }) => fields(payload)).flatMap((one) => ('arguments' in one ? [[one['call_id'], one]] : [])),
  )
  const events = lines.flatMap((line) => {
    if (hasUserActed(line)) return [UNSEEN]
    const { payload, timestamp } = line
    const item = fields(fields(payload)['item'])
    const { aggregated_output: output, command, cwd, exit_code: exit } = item
    if (Array.isArray(command) && typeof exit === 'number') {
      const args = argumentsOf(calls.get(item['id']) ?? {})
      return pastCommand(pathOf(cwd), lineOf(command), textOf(output), exit !== 0, timestamp, args)
    }
    // The commands and edits of a subagent are in a file of its own.
    if (item['type'] === 'CollabAgentToolCall') return [UNSEEN]
    return item['status'] === 'completed' ? changed(item['changes'], timestamp) : []
  })
  return events.length > lines.filter(hasUserActed).length ? events : callsIn(lines, reader)
}

const SHELL_TOOL = /^(?:apply_patch|exec_command|(?:local_)?shell(?:_command)?)$/
/** A string or number among the arguments in a script of the tool `exec`: `tools.exec_command({ cmd: "make" })`. */
const SCRIPT_ARGUMENT = /\b(cmd|command|workdir|session_id)"?: ?("(?:[^"\\]|\\.)*"|\d+)/g
const STILL_RUNNING = /^(?:Process|Script) running with (?:session|cell) ID (\d+)$/m

/** Returns the arguments of a call. A script has those of the tool that it calls, unless it calls several. */
function argumentsOf({ arguments: json, input, name }: Fields): Fields {
  if (name !== 'exec') return input === undefined ? fields(readJson(textOf(json))) : { input }
  if (!/^(?:exec_command|shell_command|write_stdin)$/.test(String(textOf(input).match(/(?<=\btools\.)\w+/g))))
    return {}
  const found = [...textOf(input).matchAll(SCRIPT_ARGUMENT)]
  return Object.fromEntries(found.map(([, key = '', value = '']) => [key, readJson(value)]))
}

/** Returns the output of a call. Some tools answer in JSON; its fields are converted to the text of the others. */
function resultOf(output: unknown): string {
  if (Array.isArray(output)) return output.map(resultOf).join('\n')
  const result = fields(readJson(textOf(output)))
  const exit = result['exit_code'] ?? fields(result['metadata'])['exit_code']
  if (typeof exit === 'number') return `Exit code ${exit}\n${textOf(result)}`
  const id = result['session_id']
  return typeof id === 'number' ? `Process running with session ID ${id}\n${textOf(result)}` : textOf(output)
}

/** Older sessions of Codex have only the calls of tools and their answers. */
function callsIn(lines: readonly Fields[], reader: OutputReader): readonly SessionEvent[] {
  const calls = new Map<unknown, Fields>()
  /** Commands that outlasted their call, by the id with which later calls wait for them. */
  const running = new Map<string, { readonly call: Fields; readonly printed: string }>()
  /** Events by the id of their call, in the order in which the calls ended. */
  const events = new Map<unknown, readonly SessionEvent[]>()
  const cwd = fields(lines[0]?.['payload'])['cwd']
  for (const record of lines) {
    if (hasUserActed(record)) events.set(record, [UNSEEN])
    const [payload, timestamp] = [fields(record['payload']), record['timestamp']]
    const [id, type] = [payload['call_id'], textOf(payload['type'])]
    if (type.endsWith('_call')) calls.set(id, payload)
    if (type === 'patch_apply_end' && payload['success']) events.set(id, changed(payload['changes'], timestamp))
    const answered = type.endsWith('_output') && !events.has(id) ? calls.get(id) : undefined
    if (!answered) continue
    const { cell_id: cell, session_id: session } = argumentsOf(answered)
    const { call = answered, printed = '' } = running.get(String(cell ?? session)) ?? {}
    if (call['name'] !== 'exec' && !SHELL_TOOL.test(textOf(call['name']))) continue
    const args = argumentsOf(call)
    const line = lineOf(args['cmd'] ?? args['command'] ?? args['input'])
    const result = resultOf(payload['output'])
    const output = printed + result
    const waitsFor = STILL_RUNNING.exec(result)?.[1]
    if (waitsFor !== undefined && line !== undefined)
      running.set(waitsFor, { call, printed: `${reader.withoutWrapping(output.replace(STILL_RUNNING, ''))}\n` })
    events.delete(call['call_id'])
    // A script may print the output without the exit code; words such as "error" in it prove nothing.
    if (call['name'] === 'exec' && waitsFor === undefined && reader.exitCodeIn(result) === undefined) continue
    if (!textOf(line).includes('*** Begin Patch'))
      events.set(call['call_id'], pastCommand(folderOf(cwd, args), line, output, undefined, timestamp, args))
    else if (result.includes('Success. Updated')) events.set(id, patched(line, timestamp))
  }
  return [...events.values()].flat()
}
