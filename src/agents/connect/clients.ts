import { existsSync, globSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { agentHomes, readText } from '../../common/files/index.ts'
import { type Fields, isObject, readJson, sha256 } from '../../common/index.ts'

/** Command with which a client starts this program. */
export interface Server {
  readonly command: string
  readonly args: readonly string[]
  /** Variables that the commands need and clients do not pass on. */
  readonly env: Readonly<Record<string, string>>
  /** Undefined if no hooks are wanted. */
  readonly hook: HookCommand | undefined
}

/** Matches our hook command, wherever the program is installed. */
export const HOOK = /\/\/localhost\/v1\/hooks\b|mcp-swarm\S* hook\b/

/**
 * Returns the shell command that posts an event from standard input to the node. `form` selects the format of the answer (see
 * `POST /v1/hooks`); the default is Claude Code's.
 */
export type HookCommand = (form?: 'cline' | 'copilot' | 'cursor') => string

export type Scope = 'user' | 'project'

/** Folders and environment of the user. */
export interface Place {
  readonly home: string
  readonly project: string
  readonly env: Readonly<NodeJS.ProcessEnv>
  readonly platform: NodeJS.Platform
}

export const placeHere = (): Place => ({
  home: process.env['HOME'] || homedir(),
  project: process.cwd(),
  env: process.env,
  platform: process.platform,
})

/** An entry in a settings file of a client. */
export interface EntryTarget {
  readonly file: string
  readonly format: 'json' | 'toml'
  readonly path: readonly string[]
  readonly entry: object
}

/** A file that only mcp-swarm writes. */
export interface FileTarget {
  readonly file: string
  readonly text: string
}
/** One hook in a list of hooks; `start` is the text of a new file. */
export type HookTarget = FileTarget | (EntryTarget & { readonly start?: string })

export interface Client {
  readonly id: string
  readonly title: string
  /** Programs that show that the client is installed. */
  readonly programs: readonly string[]
  folders(place: Place): readonly string[]
  /** Returns the entry for the MCP server, or undefined if the client has no file for this scope. */
  entry(scope: Scope, place: Place, server: Server): EntryTarget | undefined
  /** Returns more files of the user that need the same entry. */
  otherFiles?(place: Place): readonly string[]
  /** Returns the hooks for commands and for the start of a session. */
  hooks?(scope: Scope, place: Place, hook: HookCommand): readonly HookTarget[]
  /** Message about a step that the user must take before the client runs new hooks. */
  readonly afterHooks?: string
  /** Returns true while the user has not taken that step for any hook. `written`: the files that `connect` wrote. */
  skipsHooks?(place: Place, written: readonly string[]): boolean
  /** Returns the instructions file that the client reads at the start of a session. */
  instructions(scope: Scope, place: Place): string | undefined
}

/** Returns where a client keeps the entry of the MCP server; undefined if it has no file for this scope. */
export const entryTarget = (client: Client, scope: Scope, place: Place): EntryTarget | undefined =>
  client.entry(scope, place, { command: '', args: [], env: {}, hook: undefined })

/** Returns where a client keeps its hooks. */
export const hookTargets = (client: Client, scope: Scope, place: Place): readonly HookTarget[] =>
  client.hooks?.(scope, place, () => '') ?? []

/** The key of the entry, and its name in every client. */
const SERVER_NAME = 'mcp-swarm'
/** Time after which a client ends a hook. Above the hook's own limits: 0.3 s, or 13 s for a node that is starting. Seconds. */
const HOOK_S_MAX = 15

const withEnv = (server: Server, key = 'env'): object =>
  Object.keys(server.env).length > 0 ? { [key]: server.env } : {}
const plainEntry = (server: Server): Readonly<Record<string, unknown>> => ({
  command: server.command,
  args: server.args,
  ...withEnv(server),
})
const stdioEntry = (server: Server): object => ({ type: 'stdio', ...plainEntry(server) })
const commandHook = (command: string): object => ({ type: 'command', command, timeout: HOOK_S_MAX })

const json = (file: string, path: readonly string[], entry: EntryTarget['entry']): EntryTarget => ({
  file,
  format: 'json',
  path: [...path, SERVER_NAME],
  entry,
})

/** Returns hooks for `events` of the tool `matcher`, and for the start of a session. */
const hooksAt = (file: string, events: readonly string[], matcher: string, hook: object): readonly EntryTarget[] =>
  [...events, 'SessionStart'].map((event) => ({
    file,
    format: 'json',
    path: ['hooks', event],
    entry: { ...(event === 'SessionStart' ? {} : { matcher }), hooks: [hook] },
  }))

type Agent = keyof ReturnType<typeof agentHomes>
const homeOf = (agent: Agent, { env, home }: Place): string => agentHomes(home, env)[agent]

/** Returns a path in the agent's folder, such as `~/.claude` for the user or `.claude` in the project. */
const fileOf = (agent: Agent, scope: Scope, place: Place, ...path: readonly string[]): string =>
  join(scope === 'user' ? homeOf(agent, place) : join(place.project, `.${agent}`), ...path)

/** Returns a path in the agent's folder for the user scope, and in the project root for the project scope. */
const topFileOf = (agent: Agent, scope: Scope, place: Place, name: string): string =>
  join(scope === 'user' ? homeOf(agent, place) : place.project, name)

/** Describes Gemini CLI or its fork Qwen Code. */
const geminiLike = (id: Agent, title: string, notes: string, events: readonly string[]): Client => ({
  id,
  title,
  programs: [id],
  folders: (place) => [homeOf(id, place)],
  entry: (scope, place, server) =>
    json(fileOf(id, scope, place, 'settings.json'), ['mcpServers'], plainEntry(server)),
  hooks: (scope, place, hook) =>
    hooksAt(fileOf(id, scope, place, 'settings.json'), events, 'run_shell_command', {
      name: SERVER_NAME,
      type: 'command',
      command: hook(),
      timeout: HOOK_S_MAX * 1000,
    }),
  instructions: (scope, place) => topFileOf(id, scope, place, notes),
})

/** Copilot CLI and VS Code read the same hook folders. */
function copilotHooks(scope: Scope, place: Place, hook: HookCommand): readonly FileTarget[] {
  const folder = scope === 'user' ? homeOf('copilot', place) : join(place.project, '.github')
  const entry = commandHook(hook('copilot'))
  const hooks = {
    SessionStart: [entry],
    PreToolUse: [{ ...entry, matcher: 'Bash|bash' }],
    // Copilot CLI runs the edits and commands of one turn at the same time.
    PostToolUse: [{ ...entry, matcher: 'Bash|bash|read_bash|Edit|Write' }],
  }
  return [
    { file: join(folder, 'hooks', 'mcp-swarm.json'), text: `${JSON.stringify({ version: 1, hooks }, null, 2)}\n` },
  ]
}

/**
 * Returns a module that appends the node's answer to the output of a command. OpenCode 1 calls its `server`, and
 * OpenCode 2 its `setup`.
 */
const openCodePlugin = (command: string): string => `import { exec } from 'node:child_process'

const command = ${JSON.stringify(command)}
// OpenCode 1 loads a copy of this file from each of its folders, and only one may report a call.
const { reported, started } = (globalThis.mcpSwarm ??= { reported: new WeakSet(), started: new Map() })

async function post(event) {
  const answer = await new Promise((resolve) => {
    const { stdin } = exec(command, (_error, stdout) => resolve(stdout))
    stdin.on('error', () => {}).end(JSON.stringify(event))
  })
  return JSON.parse(answer || '{}').hookSpecificOutput?.additionalContext
}

async function announce({ id, sessionID, tool }, cwd, input) {
  if (!['bash', 'shell'].includes(tool)) return
  const event = { hook_event_name: 'PreToolUse', session_id: sessionID, tool_use_id: id, cwd }
  await post({ ...event, tool_input: input }).catch(() => {})
  started.set(id, Date.now())
}

async function answerTo({ id, sessionID, tool }, cwd, input, output, exit) {
  const begun = started.get(id)
  started.delete(id)
  // Sent without the session, whose notices wait for a command.
  if (['edit', 'write', 'patch', 'apply_patch'].includes(tool))
    await post({ hook_event_name: 'PostToolUse', cwd, tool_name: tool, tool_input: input }).catch(() => {})
  if (!['bash', 'shell'].includes(tool) || output === undefined) return undefined
  return post({
    hook_event_name: 'PostToolUse',
    session_id: sessionID,
    cwd,
    tool_input: { command: input.command, workdir: input.workdir },
    started: begun,
    exit_code: exit ?? undefined,
    tool_response: output,
  })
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

/** Returns AGENTS.md, for clients without a user-level instructions file. */
const inProjectOnly: Client['instructions'] = (scope, { project }) =>
  scope === 'user' ? undefined : join(project, 'AGENTS.md')

/** Returns the file that Codex reads for an AGENTS.md: the AGENTS.override.md beside it, unless that is missing or empty. */
export function readByCodex(file: string): string {
  const override = join(dirname(file), 'AGENTS.override.md')
  return readText(override).trim() === '' ? file : override
}

/**
 * Returns whether Codex trusts our hook after commands in one of these files. It records a hash of each hook, as JSON with
 * sorted keys, so its trust ends when `connect` changes the command.
 */
function isTrustedByCodex(files: readonly string[]): boolean {
  const texts = files.map(readText)
  return texts
    .flatMap((text) => objectsIn(objectsIn(readJson(text), 'hooks')[0], 'PostToolUse'))
    .flatMap((group) => objectsIn(group, 'hooks').map((hook) => ({ hook, matcher: group['matcher'] })))
    .filter(({ hook }) => HOOK.test(String(hook['command'])))
    .some(({ hook, matcher }) => {
      // Codex fills in its defaults, waits at least a second, and leaves out the command for Windows.
      const timeout = Math.max(1, Number(hook['timeout'] ?? 600))
      const hashed = { async: false, ...hook, timeout, commandWindows: undefined }
      const sorted = Object.fromEntries(Object.entries(hashed).sort(([a], [b]) => (a < b ? -1 : 1)))
      const hash = sha256(JSON.stringify({ event_name: 'post_tool_use', hooks: [sorted], matcher }))
      return texts.some((text) => text.includes(hash))
    })
}

const objectsIn = (parent: unknown, key: string): readonly Fields[] =>
  isObject(parent) ? [parent[key]].flat().filter(isObject) : []

const claudeSettings = ({ env, home }: Place): string => join(env['CLAUDE_CONFIG_DIR'] || home, '.claude.json')

const clineSettings = (place: Place): string =>
  place.env['CLINE_MCP_SETTINGS_PATH'] ||
  join(place.env['CLINE_DATA_DIR'] || join(homeOf('cline', place), 'data'), 'settings', 'cline_mcp_settings.json')

/**
 * Returns VS Code's user folders that exist, or else the default one. The desktop application, VS Code Server (on a remote
 * machine or in WSL), their Insiders builds and code-server each have their own.
 */
function codeHomes({ env, home, platform }: Place): readonly [string, ...string[]] {
  const settings =
    platform === 'darwin'
      ? join(home, 'Library', 'Application Support')
      : platform === 'win32'
        ? env['APPDATA'] || join(home, 'AppData', 'Roaming')
        : env['XDG_CONFIG_HOME'] || join(home, '.config')
  const desktop = join(settings, 'Code', 'User')
  const [first = desktop, ...others] = [
    desktop,
    join(home, '.vscode-server', 'data', 'User'),
    join(settings, 'Code - Insiders', 'User'),
    join(home, '.vscode-server-insiders', 'data', 'User'),
    join(env['XDG_DATA_HOME'] || join(home, '.local', 'share'), 'code-server', 'User'),
  ].filter((folder) => existsSync(folder))
  return [first, ...others]
}

/** Returns the `mcp.json` of a user folder of VS Code and those of its profiles, which do not inherit its servers. */
const codeFiles = (cwd: string): readonly string[] =>
  ['.', ...globSync('profiles/*/', { cwd, exclude: ['profiles/builtin'] })].map((one) => join(cwd, one, 'mcp.json'))

export const CLIENTS: readonly Client[] = [
  {
    id: 'claude',
    title: 'Claude Code',
    programs: ['claude'],
    folders: (place) => [homeOf('claude', place), claudeSettings(place)],
    entry: (scope, place, server) =>
      json(
        scope === 'user' ? claudeSettings(place) : join(place.project, '.mcp.json'),
        ['mcpServers'],
        stdioEntry(server),
      ),
    hooks: (scope, place, hook) =>
      hooksAt(
        fileOf('claude', scope, place, 'settings.json'),
        ['PreToolUse', 'PostToolUse', 'PostToolUseFailure'],
        'Bash',
        commandHook(hook()),
      ),
    instructions: (scope, place) => topFileOf('claude', scope, place, 'CLAUDE.md'),
  },
  {
    id: 'codex',
    title: 'Codex',
    programs: ['codex'],
    folders: (place) => [homeOf('codex', place)],
    entry: (scope, place, server) => ({
      file: fileOf('codex', scope, place, 'config.toml'),
      format: 'toml',
      path: ['mcp_servers', SERVER_NAME],
      entry: plainEntry(server),
    }),
    hooks: (scope, place, hook) =>
      hooksAt(
        fileOf('codex', scope, place, 'hooks.json'),
        ['PreToolUse', 'PostToolUse'],
        'Bash',
        commandHook(hook()),
      ),
    afterHooks: 'Codex skips new hooks until you trust them: start `codex`, and confirm when it asks.',
    // `connect` may have had another CODEX_HOME.
    skipsHooks: (place, written) =>
      !isTrustedByCodex([
        ...['config.toml', 'hooks.json'].map((name) => fileOf('codex', 'user', place, name)),
        ...written,
      ]),
    instructions: (scope, place) => readByCodex(topFileOf('codex', scope, place, 'AGENTS.md')),
  },
  {
    id: 'cursor',
    title: 'Cursor',
    programs: ['cursor', 'cursor-agent'],
    folders: (place) => [homeOf('cursor', place)],
    entry: (scope, place, server) =>
      json(fileOf('cursor', scope, place, 'mcp.json'), ['mcpServers'], plainEntry(server)),
    hooks: (scope, place, hook) =>
      ['sessionStart', 'postToolUse', 'postToolUseFailure'].map((event) => ({
        file: fileOf('cursor', scope, place, 'hooks.json'),
        format: 'json',
        path: ['hooks', event],
        entry: {
          command: hook('cursor'),
          ...(event === 'sessionStart' ? {} : { matcher: 'Shell' }),
          timeout: HOOK_S_MAX,
        },
        start: '{\n  "version": 1\n}\n',
      })),
    // Cursor keeps user-level rules in its settings, not in a file.
    instructions: inProjectOnly,
  },
  {
    id: 'vscode',
    title: 'VS Code',
    programs: ['code', 'code-insiders'],
    folders: codeHomes,
    entry: (scope, place, server) =>
      json(
        scope === 'user' ? join(codeHomes(place)[0], 'mcp.json') : join(place.project, '.vscode', 'mcp.json'),
        ['servers'],
        stdioEntry(server),
      ),
    otherFiles: (place) => codeHomes(place).flatMap(codeFiles).slice(1),
    hooks: copilotHooks,
    instructions: inProjectOnly,
  },
  {
    id: 'copilot',
    title: 'Copilot CLI',
    programs: ['copilot'],
    folders: (place) => [homeOf('copilot', place)],
    entry: (scope, place, server) =>
      scope === 'user'
        ? json(fileOf('copilot', scope, place, 'mcp-config.json'), ['mcpServers'], {
            type: 'local',
            ...plainEntry(server),
            tools: ['*'],
          })
        : // The same entry as Claude Code's, which reads the same file.
          json(join(place.project, '.mcp.json'), ['mcpServers'], stdioEntry(server)),
    hooks: copilotHooks,
    instructions: (scope, place) =>
      topFileOf('copilot', scope, place, scope === 'user' ? 'copilot-instructions.md' : 'AGENTS.md'),
  },
  {
    id: 'opencode',
    title: 'OpenCode',
    programs: ['opencode'],
    folders: (place) => [homeOf('opencode', place)],
    entry: (scope, place, server) => {
      const file = topFileOf('opencode', scope, place, 'opencode.json')
      return json(existsSync(`${file}c`) ? `${file}c` : file, ['mcp'], {
        type: 'local',
        command: [server.command, ...server.args],
        ...withEnv(server, 'environment'),
        enabled: true,
      })
    },
    hooks: (scope, place, hook) => [
      { file: fileOf('opencode', scope, place, 'plugins', 'mcp-swarm.js'), text: openCodePlugin(hook()) },
    ],
    instructions: (scope, place) => topFileOf('opencode', scope, place, 'AGENTS.md'),
  },
  geminiLike('gemini', 'Gemini CLI', 'GEMINI.md', ['BeforeTool', 'AfterTool']),
  geminiLike('qwen', 'Qwen Code', 'QWEN.md', ['PreToolUse', 'PostToolUse', 'PostToolUseFailure']),
  {
    id: 'cline',
    title: 'Cline',
    programs: ['cline'],
    folders: (place) => [homeOf('cline', place)],
    entry: (scope, place, server) =>
      scope === 'user' ? json(clineSettings(place), ['mcpServers'], { transport: stdioEntry(server) }) : undefined,
    hooks: (scope, place, hook) =>
      ['PreToolUse', 'PostToolUse'].map((event) => ({
        file: fileOf('cline', scope, place, 'hooks', event),
        text: `#!/bin/sh\n${hook('cline')}\n`,
      })),
    instructions: inProjectOnly,
  },
  {
    id: 'agents-md',
    title: 'AGENTS.md',
    programs: [],
    folders: ({ project }) => [join(project, 'AGENTS.md')],
    entry: () => undefined,
    instructions: (_scope, { project }) => join(project, 'AGENTS.md'),
  },
]

/** True when a program of the client is on the PATH, or one of its folders exists. */
export function isInstalled(client: Client, place: Place): boolean {
  const folders = (place.env['PATH'] ?? '').split(delimiter).filter(Boolean)
  const ends = place.platform === 'win32' ? ['.exe', '.cmd'] : ['']
  return (
    client.folders(place).some((folder) => existsSync(folder)) ||
    client.programs.some((program) =>
      folders.some((folder) => ends.some((end) => existsSync(join(folder, program + end)))),
    )
  )
}
