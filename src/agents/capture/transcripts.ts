import { globSync, statSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { agentHomes, isWithin, newestLines, readText, relativePath, repositoryOf } from '../../common/files/index.ts'
import { type Fields, fields, HOUR_MS, isObject, objects, readJson, shellWord } from '../../common/index.ts'
import { failedTestOf, understand } from '../../resolve/index.ts'
import { type Cause, causeOf } from './cause.ts'
import { type Attempt, type Failure, Failures, hasLeftSandbox, withLaterSteps } from './failures.ts'
import {
  exitCodeIn,
  folderOf,
  isUnfinished,
  leavesSandbox,
  looksFailed,
  pathOf,
  withoutWrapping,
} from './hook-forms.ts'
import { type BareCommand, bareCommand, endByOutput, isLooking, isUpToDate, mentionsFailure } from './shell-line.ts'
import { isEditing } from './steps.ts'
import type { FileChange } from './workspace.ts'

/* Reads the session transcripts of coding agents on this machine as lists of commands and edits. */

export interface PastCommand extends Attempt {
  readonly output: string
  readonly hasFailed: boolean
  /** Milliseconds since 1970. */
  readonly at: number
}
/** Files may have changed in a way that the session does not show. */
const UNSEEN = { isUnseen: true } as const
export type Event = PastCommand | FileChange | typeof UNSEEN

type Reader = (lines: readonly Fields[], folder: string) => readonly Event[]

const textOf = (value: unknown): string => {
  if (typeof value === 'string') return value
  if (Array.isArray(value)) return value.map(textOf).join('\n')
  const { output, text } = fields(value)
  return typeof text === 'string' ? text : typeof output === 'string' ? output : ''
}
const timeOf = (value: unknown): number => (typeof value === 'number' ? value : Date.parse(textOf(value)) || 0)

/** Tool results for a command that the agent never started or the user stopped; they are not errors of the command. */
const NOT_STARTED =
  /^(?:<tool_use_error>|The user doesn't want to|Permission (?:to use|for this)|\[Request interrupted|\[Operation Cancelled|Hook PreToolUse:|PreToolUse:\w+ hook|aborted by user|execution error: |exec[ _]command (?:failed|rejected)|write_stdin failed)/

function pastCommand(
  cwd: unknown,
  command: unknown,
  printed: string,
  hasFailed: boolean,
  at: unknown,
  args: Fields = {},
): readonly Event[] {
  const output = withoutWrapping(printed)
  if (typeof command !== 'string' || NOT_STARTED.test(output)) return []
  const ran = { cwd: textOf(cwd), command: command.trim(), output, hasFailed, at: timeOf(at) }
  return [leavesSandbox(args) ? { ...ran, isUnsandboxed: true } : ran]
}

/** Returns an edit event from the arguments of an agent's tool: a text and its replacement. */
function edit(file: unknown, before: unknown, after: unknown, at: unknown): readonly Event[] {
  const [old, fresh] = [textOf(before), textOf(after)].map((text) => text.split('\n')) as [string[], string[]]
  const removed = old.filter((line) => !fresh.includes(line))
  const added = fresh.filter((line) => !old.includes(line))
  const patch = [
    `--- ${textOf(file)}`,
    ...removed.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
    '',
  ].join('\n')
  return typeof file === 'string' ? [{ file, added, removed, patch, at: timeOf(at) }] : []
}

/** Returns the added and removed lines of a diff as an edit event. */
function diffed(file: unknown, lines: readonly string[], at: unknown): readonly Event[] {
  const those = (sign: string): readonly string[] =>
    lines.flatMap((one) => (one.startsWith(sign) ? [one.slice(1)] : []))
  return edit(file, those('-'), those('+'), at)
}

/** Returns the edits of the tool `apply_patch`. */
const patched = (patch: unknown, at: unknown): readonly Event[] =>
  textOf(patch)
    .split(/^\*\*\* (?:Add|Delete|Update) File: /m)
    .slice(1)
    .map((part) => part.split('\n'))
    .flatMap(([file, ...lines]) => diffed(file, lines, at))

/** Returns whether a call may edit files without showing how: a subagent that is not only reading, or an MCP tool. */
const mayEdit = ({ input, name }: Fields): boolean =>
  /^(?:Task|Agent)$/.test(textOf(name))
    ? !/^(?:Explore|Plan)$/.test(textOf(fields(input)['subagent_type']))
    : /^NotebookEdit$|^mcp__.*__(?:edit|write|replace|move)/.test(textOf(name))

/** Words with which users say that they changed something themselves: "I started it", "should work now". */
const USER_ACTED =
  /(?:^|[.,;:!] |\b(?:and|but|ok|so) )(?:I|we)(?:['’]ve| have)?(?: just| now)? (?:add|chang|configur|(?:re)?connect|delet|edit|enabl|fix|free|grant|(?:re)?install|kill|logg|remov|renew|(?:re)?start|stopp|switch|turn|updat|upgrad)e?d\b|\bshould (?:work|pass|be \w+) now\b|(?<!\b(?:if|that|whether) [\w ]{1,40})\bis (?:back )?(?:up|running) (?:now|again)\b(?!\?)/im

/** Returns the text of a line in which the user speaks, in the formats of Claude Code, Codex and Gemini CLI. */
function promptIn({ content, isCompactSummary, isMeta, message, payload, type }: Fields): string {
  const { content: parts, role } = fields(payload)
  if (role === 'user') return textOf(parts)
  return type === 'user' && !isMeta && !isCompactSummary ? textOf(content ?? fields(message)['content']) : ''
}

/** Text that begins with a tag comes from the agent's program. */
const saysUserActed = (line: Fields): boolean => USER_ACTED.test(promptIn(line).replace(/^\s*<[\w-]+>.*/s, ''))

/** Returns whether a line shows that the user may have changed something: a command typed after `!`, or their words. */
function isUserStep(line: Fields): boolean {
  const { command, source } = fields(fields(line['payload'])['item'])
  const typed =
    source === 'user_shell'
      ? textOf(lineOf(command))
      : /^<bash-input>(.*)<\/bash-input>$/s.exec(textOf(fields(line['message'])['content']))?.[1]
  return typed === undefined ? saysUserActed(line) : !isLooking(typed)
}

/** Returns whether there was such a step since a time. Claude Code and Codex call no hook for it. */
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

const claude: Reader = (lines) => {
  let branch: unknown
  const calls = new Map<unknown, { readonly call: Fields; readonly line: Fields }>()
  const eventsOf = (part: Fields, line: Fields): readonly Event[] => {
    if (part['type'] === 'tool_use') calls.set(part['id'], { call: part, line })
    const known = part['type'] === 'tool_result' ? calls.get(part['tool_use_id']) : undefined
    if (!known) return []
    if (mayEdit(known.call)) return [UNSEEN]
    const [input, hasFailed, at] = [fields(known.call['input']), part['is_error'] === true, line['timestamp']]
    if (known.call['name'] === 'Bash') {
      const { cwd, gitBranch } = known.line
      const switched = branch !== undefined && gitBranch !== branch ? [UNSEEN] : []
      branch = gitBranch
      return [...switched, ...pastCommand(cwd, input['command'], textOf(part['content']), hasFailed, at, input)]
    }
    if (hasFailed || !/^(?:Edit|MultiEdit|Write)$/.test(textOf(known.call['name']))) return []
    const edits = input['edits'] === undefined ? [input] : objects(input['edits'])
    return edits.flatMap((one) =>
      edit(input['file_path'], one['old_string'], one['new_string'] ?? one['content'], at),
    )
  }
  return lines.flatMap((line) =>
    isUserStep(line) ? [UNSEEN] : objects(fields(line['message'])['content']).flatMap((part) => eventsOf(part, line)),
  )
}

/** Returns the edits in Codex's record of a patch. */
const changed = (changes: unknown, at: unknown): readonly Event[] =>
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
const codex: Reader = (lines, folder) => {
  const calls = new Map(
    lines.map(({ payload }) => fields(payload)).flatMap((one) => ('arguments' in one ? [[one['call_id'], one]] : [])),
  )
  const events = lines.flatMap((line) => {
    if (saysUserActed(line)) return [UNSEEN]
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
  return events.length > lines.filter(saysUserActed).length ? events : codexCalls(lines, folder)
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
const codexCalls: Reader = (lines) => {
  const calls = new Map<unknown, Fields>()
  /** Commands that outlasted their call, by the id with which later calls wait for them. */
  const running = new Map<string, { readonly call: Fields; readonly printed: string }>()
  /** Events by the id of their call, in the order in which the calls ended. */
  const events = new Map<unknown, readonly Event[]>()
  const cwd = fields(lines[0]?.['payload'])['cwd']
  for (const record of lines) {
    if (saysUserActed(record)) events.set(record, [UNSEEN])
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
      running.set(waitsFor, { call, printed: `${withoutWrapping(output.replace(STILL_RUNNING, ''))}\n` })
    events.delete(call['call_id'])
    // A script may print the output without the exit code; words such as "error" in it prove nothing.
    if (call['name'] === 'exec' && waitsFor === undefined && exitCodeIn(result) === undefined) continue
    if (!textOf(line).includes('*** Begin Patch'))
      events.set(
        call['call_id'],
        pastCommand(folderOf(cwd, args), line, output, looksFailed(output), timestamp, args),
      )
    else if (result.includes('Success. Updated')) events.set(id, patched(line, timestamp))
  }
  return [...events.values()].flat()
}

const gemini: Reader = (lines, folder) => {
  const cwd = readText(join(folder, '..', '.project_root')).trim()
  const done = new Map<unknown, Fields>()
  for (const line of lines) {
    if (saysUserActed(line)) done.set(line, UNSEEN)
    for (const call of objects(line['toolCalls'])) if (call['result'] !== undefined) done.set(call['id'], call)
  }
  return [...done.values()].flatMap((call) => {
    if (call === UNSEEN) return [UNSEEN]
    const args = fields(call['args'])
    const response = fields(fields(objects(call['result'])[0]?.['functionResponse'])['response'])
    const output = textOf(response['output'] ?? response['error'])
    if (call['name'] === 'run_shell_command')
      return pastCommand(folderOf(cwd, args), args['command'], output, looksFailed(output), call['timestamp'])
    if (response['error'] !== undefined) return []
    return edit(args['file_path'], args['old_string'], args['new_string'] ?? args['content'], call['timestamp'])
  })
}

export interface Transcript {
  readonly agent: string
  readonly events: readonly Event[]
}

/** Reads all sessions of a user. Unreadable files are skipped. */
export function* transcripts(home: string, env: NodeJS.ProcessEnv = {}): Generator<Transcript> {
  const homes = agentHomes(home, env)
  for (const [agent, cwd, pattern, reader] of [
    ['Claude Code', homes.claude, 'projects/**/*.jsonl', claude],
    ['Codex', homes.codex, 'sessions/**/*.jsonl', codex],
    ['Gemini CLI', homes.gemini, 'tmp/*/chats/*.{json,jsonl}', gemini],
  ] as const)
    for (const name of globSync(pattern, { cwd })) {
      const file = join(cwd, name)
      const text = readText(file)
      // Older versions of Gemini CLI write one document.
      const lines = file.endsWith('.json')
        ? objects(fields(readJson(text))['messages'])
        : text.split('\n').map(readJson).filter(isObject)
      yield { agent, events: reader(lines, join(file, '..')) }
    }
  yield* openCode(join(env['XDG_DATA_HOME'] || join(home, '.local', 'share'), 'opencode', 'opencode.db'))
}

function* openCode(file: string): Generator<Transcript> {
  let rows: readonly Fields[] = []
  try {
    using database = new DatabaseSync(file, { readOnly: true })
    const query =
      'SELECT part.data, part.session_id, part.time_created AS at, session.directory FROM part JOIN session ON session.id = part.session_id ORDER BY part.time_created'
    rows = database.prepare(query).all()
  } catch {
    return
  }
  for (const session of Map.groupBy(rows, (row) => row['session_id']).values())
    yield { agent: 'OpenCode', events: session.flatMap(openCodeEvents) }
}

function openCodeEvents({ at, data, directory }: Fields): readonly Event[] {
  const part = fields(readJson(textOf(data)))
  const state = fields(part['state'])
  const input = fields(state['input'])
  if (part['type'] !== 'tool' || state['status'] !== 'completed') return []
  if (part['tool'] === 'apply_patch') return patched(input['patchText'], at)
  // Tools that only read have a `filePath` too.
  const written = input['newString'] ?? input['content']
  if (part['tool'] !== 'bash')
    return written === undefined ? [] : edit(input['filePath'], input['oldString'], written, at)
  const hasFailed = fields(state['metadata'])['exit'] !== 0
  return pastCommand(folderOf(directory, input), input['command'], textOf(state['output']), hasFailed, at)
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
const NOTES = /(?:^|[/\\])\.(?:claude|codex|gemini)[/\\](?:plans|projects)[/\\]/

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
