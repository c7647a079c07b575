import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type Fields, fields, objects } from '../../common/index.ts'
import { listAncestors } from '../../common/files/index.ts'
import type { Client, ClientPlace, ClientScope, EntryTarget, HookCommand } from './client.ts'
import { textIn } from './events.ts'
import {
  edit,
  listSessionFiles,
  pastCommand,
  readJsonLines,
  saysUserActed,
  type SessionEvent,
  textOf,
  UNSEEN,
  type UserTurn,
} from './session.ts'
import { commandHook, dotFolder, fileOf, hooksAt, json, SERVER_NAME, stdioEntry, topFileOf } from './settings.ts'

const HOME = dotFolder('.claude', 'CLAUDE_CONFIG_DIR')
const INSTRUCTIONS = ['CLAUDE.md', join('.claude', 'CLAUDE.md'), 'CLAUDE.local.md']
const EVENTS = ['PreToolUse', 'PostToolUse', 'PostToolUseFailure', 'UserPromptSubmit', 'SubagentStart']
const READING_TOOLS = ['resolve_error', 'guide_feature', 'recall']

export const claude: Client = {
  id: 'claude',
  title: 'Claude Code',
  programs: ['claude'],
  folders: (place) => [HOME.of(place), claudeSettings(place)],
  entry: (scope, place, server) =>
    json(
      scope === 'user' ? claudeSettings(place) : join(place.project, '.mcp.json'),
      ['mcpServers'],
      stdioEntry(server),
    ),
  hooks,
  permissions: (scope, place) =>
    READING_TOOLS.map((tool) => ({
      file: fileOf(HOME, scope, place, 'settings.json'),
      format: 'json',
      path: ['permissions', 'allow'],
      entry: `mcp__${SERVER_NAME}__${tool}`,
    })),
  instructions: (scope, place) => topFileOf(HOME, scope, place, 'CLAUDE.md'),
  fallbacks: findFallbacks,
  home: HOME,
  settingsFiles: /\/(?:\.claude|\.mcp)\.json[^/]*$/,
  moved: ({ home }) => [[join(home, '.claude.json'), '/.claude.json']],
  variables: /CLAUDE.*/,
  hookFields,
  leavesSandbox: (args) => args['dangerouslyDisableSandbox'] === true,
  savedOutput(response) {
    const file = fields(response)['persistedOutputPath']
    return typeof file === 'string' ? { file, response: (stdout) => ({ ...fields(response), stdout }) } : undefined
  },
  output: {
    lines: [/(?:Error: )?Exit code \d+/, /Shell cwd was reset to .*/],
    notStarted: [
      /<tool_use_error>|The user doesn't want to|Permission (?:to use|for this)|\[Request interrupted/,
      /Hook PreToolUse:|PreToolUse:\w+ hook/,
    ],
  },
  *sessions(user) {
    for (const file of listSessionFiles(HOME.of(user), 'projects/**/*.jsonl')) yield eventsIn(readJsonLines(file))
  },
  userTurn,
}

function hooks(scope: ClientScope, place: ClientPlace, hook: HookCommand): readonly EntryTarget[] {
  const file = fileOf(HOME, scope, place, 'settings.json')
  const own = commandHook(hook())
  const afterReading = { matcher: 'Read', hooks: [{ ...own, if: 'Read(//**/tasks/*.output)' }] }
  return [
    ...hooksAt(file, EVENTS, 'Bash|PowerShell', own),
    { file, format: 'json', path: ['hooks', 'PostToolUse'], entry: afterReading, position: 1 },
  ]
}

/** The file with the output of a background command. A command also goes to the background at its time-out. */
const TASK_OUTPUT = /\/tasks\/(\w+)\.output\b/

/** The agent reads a background command's output with the tool `Read`, or with a command such as `tail`. */
function hookFields({ hook_event_name: name, tool_input: input, tool_response: response }: Fields): Fields {
  const { command, file_path: file } = fields(input)
  const { backgroundTaskId: started, file: read } = fields(response)
  const id = name === 'PostToolUse' && !started ? TASK_OUTPUT.exec(textIn(file ?? command))?.[1] : undefined
  if (id === undefined) return { background_id: started }
  return { background_id: id, reads_background: true, tool_response: fields(read)['content'] }
}

const claudeSettings = ({ env, home }: ClientPlace): string => join(env['CLAUDE_CONFIG_DIR'] || home, '.claude.json')

/** Claude Code reads AGENTS.md only if none of the folders up to the root has instructions of its own. */
function findFallbacks(file: string, place: ClientPlace, isOfUser: boolean): readonly string[] {
  if (isOfUser || basename(file) !== 'CLAUDE.md') return []
  const folders = listAncestors(dirname(file))
  const isOwn = (one: string): boolean => one !== file && dirname(one) !== HOME.of(place) && existsSync(one)
  const hasOwn = folders.some((folder) => INSTRUCTIONS.some((path) => isOwn(join(folder, path))))
  return hasOwn ? [] : folders.map((folder) => join(folder, 'AGENTS.md'))
}

function userTurn({ isCompactSummary, isMeta, message, type }: Fields): UserTurn {
  const text = textOf(fields(message)['content'])
  return {
    prompt: type === 'user' && !isMeta && !isCompactSummary ? text : undefined,
    typed: /^<bash-input>(.*)<\/bash-input>$/s.exec(text)?.[1],
  }
}

/** Returns whether a call may edit files without showing how: a subagent that is not only reading, or an MCP tool. */
const mayEdit = ({ input, name }: Fields): boolean =>
  /^(?:Task|Agent|Workflow)$/.test(textOf(name))
    ? !/^(?:Explore|Plan)$/.test(textOf(fields(input)['subagent_type']))
    : /^NotebookEdit$|^mcp__.*__(?:edit|write|replace|move)/.test(textOf(name))

function eventsIn(lines: readonly Fields[]): readonly SessionEvent[] {
  let branch: unknown
  const calls = new Map<unknown, { readonly call: Fields; readonly line: Fields }>()
  const eventsOf = (part: Fields, line: Fields): readonly SessionEvent[] => {
    if (part['type'] === 'tool_use') calls.set(part['id'], { call: part, line })
    const known = part['type'] === 'tool_result' ? calls.get(part['tool_use_id']) : undefined
    if (!known) return []
    if (mayEdit(known.call)) return [UNSEEN]
    const [input, hasFailed, at] = [fields(known.call['input']), part['is_error'] === true, line['timestamp']]
    if (/^(?:Bash|PowerShell)$/.test(textOf(known.call['name']))) {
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
  return lines.flatMap((line) => {
    const turn = userTurn(line)
    if (turn.typed !== undefined) return [{ typed: turn.typed }]
    if (saysUserActed(turn)) return [UNSEEN]
    return objects(fields(line['message'])['content']).flatMap((part) => eventsOf(part, line))
  })
}
