import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import Database from 'better-sqlite3'
import { type Fields, fields, readJson } from '../../common/index.ts'
import { listAncestors } from '../../common/files/index.ts'
import type { Client, ClientPlace, Home, User } from './client.ts'
import { first, folderOf, isEditTool, parsed, patchedFiles } from './events.ts'
import { edit, pastCommand, patched, type SessionEvent, textOf } from './session.ts'
import { fileOf, json, SERVER_NAME, topFileOf, withEnv } from './settings.ts'

const HOME: Home = {
  name: '.opencode',
  of: ({ env, home }) =>
    env['OPENCODE_CONFIG_DIR'] || join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'opencode'),
}

export const opencode: Client = {
  id: 'opencode',
  title: 'OpenCode',
  programs: ['opencode'],
  folders: (place) => [HOME.of(place)],
  entry: (scope, place, server) => {
    const file = topFileOf(HOME, scope, place, 'opencode.json')
    return json(existsSync(`${file}c`) ? `${file}c` : file, ['mcp'], {
      type: 'local',
      command: [server.command, ...server.args],
      ...withEnv(server, 'environment'),
      enabled: true,
    })
  },
  hooks: (scope, place, hook) => [
    { file: fileOf(HOME, scope, place, 'plugins', 'mcp-swarm.js'), text: plugin(hook()) },
  ],
  instructions: (scope, place) => topFileOf(HOME, scope, place, 'AGENTS.md'),
  fallbacks: findFallbacks,
  home: HOME,
  settingsFolders: /(?:\.config|\.local\/share)\/opencode/,
  settingsFiles: /\/opencode\.json[^/]*$/,
  variables: /OPENCODE.*/,
  editedIn(event) {
    if (!isEditTool(event)) return undefined
    const { filePath, patchText } = fields(parsed(event['tool_input']))
    return typeof filePath === 'string' ? [filePath] : patchedFiles(patchText)
  },
  output: {
    lines: [/\(no output\)/, /\.{3}output truncated\.{3}/, /Full output saved to: .*/],
    unfinished: [/<(?:bash|shell)_metadata>/],
  },
  sessions,
}

/** OpenCode reads the instructions of Claude Code where it has none of its own. */
function findFallbacks(file: string, place: ClientPlace, isOfUser: boolean): readonly string[] {
  if (dirname(file) === HOME.of(place)) return [join(place.home, '.claude', 'CLAUDE.md')]
  if (isOfUser || basename(file) !== 'AGENTS.md') return []
  const folders = listAncestors(dirname(file), '.git')
  const hasOwn = folders.map((folder) => join(folder, 'AGENTS.md')).some((one) => one !== file && existsSync(one))
  return hasOwn ? [] : folders.map((folder) => join(folder, 'CLAUDE.md'))
}

/**
 * Returns a module that appends the node's answer to the output of a command. OpenCode 1 calls its `server`, and
 * OpenCode 2 its `setup`.
 */
const plugin = (command: string): string => `import { exec } from 'node:child_process'

const command = ${JSON.stringify(command)}
const shell = process.platform === 'win32' ? 'powershell.exe' : '/bin/sh'
// OpenCode 1 loads a copy of this file from each of its folders, and only one may report a call.
const { reported, started } = (globalThis.mcpSwarm ??= { reported: new WeakSet(), started: new Map() })

async function post(event) {
  const answer = await new Promise((resolve) => {
    const { stdin } = exec(command, { shell }, (_error, stdout) => resolve(stdout))
    stdin.on('error', () => {}).end(JSON.stringify(event))
  })
  return JSON.parse(answer || '{}').hookSpecificOutput?.additionalContext
}

async function announce({ id, sessionID, tool }, cwd, input) {
  if (!['bash', 'shell'].includes(tool)) return
  const event = { hook_event_name: 'PreToolUse', session_id: sessionID, tool_use_id: id, cwd }
  const text = await post({ ...event, tool_input: input }).catch(() => {})
  started.set(id, { at: Date.now(), text })
}

async function answerTo({ id, sessionID, tool }, cwd, input, output, exit) {
  const begun = started.get(id)
  started.delete(id)
  // Sent without the session, whose notices wait for a command.
  if (['edit', 'write', 'patch', 'apply_patch'].includes(tool))
    await post({ hook_event_name: 'PostToolUse', cwd, tool_name: tool, tool_input: input }).catch(() => {})
  if (!['bash', 'shell'].includes(tool) || output === undefined) return undefined
  const text = await post({
    hook_event_name: 'PostToolUse',
    session_id: sessionID,
    cwd,
    tool_input: { command: input.command, workdir: input.workdir },
    started: begun?.at,
    exit_code: exit ?? undefined,
    tool_response: output,
  })
  return [begun?.text, text].filter(Boolean).join('\\n')
}

const plugin = {
  id: '${SERVER_NAME}',
  server: async ({ directory }) => ({
    'tool.execute.before': (call, given) => announce({ ...call, id: call.callID }, directory, given?.args),
    'tool.execute.after': async (call, result) => {
      if (reported.has(call)) return
      reported.add(call)
      const text = await answerTo({ ...call, id: call.callID }, directory, call.args, result?.output, result?.metadata?.exit)
      if (text) result.output += '\\n' + text
    },
  }),
  async setup({ location, tool }) {
    await tool?.hook?.('execute.before', (call) => announce(call, location.directory, call.input))
    await tool?.hook?.('execute.after', async (call) => {
      if (!call.result) return void started.delete(call.id)
      const { content, metadata, output } = call.result
      const text = await answerTo(call, location.directory, call.input, output?.output, metadata?.signal ? 1 : metadata?.exit)
      if (text) call.result = { ...call.result, content: [...content, { type: 'text', text }] }
    })
  },
}
export { plugin as default }
// For OpenCode 1.3.0 and older, which call each export.
export const McpSwarm = plugin.server
`

/** Queries for the calls of tools. OpenCode 1 has a row for each, and OpenCode 2 a list in each message. */
const CALLS = [
  `SELECT part.data, session_id, part.time_created AS at, directory
   FROM part JOIN session ON session.id = session_id ORDER BY part.time_created`,
  `SELECT part.value AS data, session_id, message.time_created AS at, directory
   FROM session_message AS message JOIN session_v2 ON session_v2.id = session_id, json_each(message.data, '$.content') AS part
   WHERE message.type = 'assistant' ORDER BY seq, part.key`,
]

function* sessions({ env, home }: User): Generator<readonly SessionEvent[]> {
  const file = join(env['XDG_DATA_HOME'] || join(home, '.local', 'share'), 'opencode', 'opencode.db')
  // A session that is in the tables of both versions is read once.
  const byId = new Map(CALLS.flatMap((query) => [...Map.groupBy(rowsOf(file, query), (row) => row['session_id'])]))
  for (const session of byId.values()) yield session.flatMap(eventsOf)
}

/** Returns no rows if the database or a table is missing. */
function rowsOf(file: string, query: string): readonly Fields[] {
  try {
    using open = new DisposableStack()
    const database = open.adopt(new Database(file, { readonly: true }), (one) => one.close())
    return database.prepare<[], Fields>(query).all()
  } catch {
    return []
  }
}

function eventsOf({ at, data, directory }: Fields): readonly SessionEvent[] {
  const part = fields(readJson(textOf(data)))
  const state = fields(part['state'])
  const input = fields(state['input'])
  if (part['type'] !== 'tool' || state['status'] !== 'completed') return []
  if (input['patchText'] !== undefined) return patched(input['patchText'], at)
  // Tools that only read have a path too.
  const written = input['newString'] ?? input['content']
  if (!/^(?:bash|shell)$/.test(textOf(part['tool'] ?? part['name'])))
    return written === undefined ? [] : edit(input['filePath'] ?? input['path'], input['oldString'], written, at)
  const hasFailed = fields(state['metadata'])['exit'] !== 0
  // The further parts of `content` are notices, of OpenCode and of our plugin.
  const printed = textOf(state['output'] ?? first(state['content']))
  return pastCommand(folderOf(directory, input), input['command'], printed, hasFailed, at)
}
