import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** Command with which a client starts this program. */
export interface Server {
  readonly command: string
  readonly args: readonly string[]
  /** Variables that the commands need and clients do not pass on. */
  readonly env: Readonly<Record<string, string>>
  /** Undefined if no hooks are wanted. */
  readonly hook: HookCommand | undefined
}

/**
 * Returns the command line that hands an event from standard input to the node. `form`: the form of the answer, see
 * `POST /v1/hooks`; left out for agents that read Claude Code's.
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
  /** Returns the hooks for commands and for the start of a session. */
  hooks?(scope: Scope, place: Place, hook: HookCommand): readonly HookTarget[]
  /** Returns the instructions file that the client reads at the start of a session. */
  instructions(scope: Scope, place: Place): string | undefined
}

/** The key of the entry, and its name in every client. */
export const SERVER_NAME = 'mcp-swarm'

const withEnv = (server: Server, key = 'env'): object =>
  Object.keys(server.env).length > 0 ? { [key]: server.env } : {}
const plainEntry = (server: Server): Readonly<Record<string, unknown>> => ({
  command: server.command,
  args: server.args,
  ...withEnv(server),
})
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

/** Gemini CLI and its fork Qwen Code. */
const geminiLike = (id: string, title: string, folder: string, notes: string, events: readonly string[]): Client => ({
  id,
  title,
  programs: [id],
  folders: ({ home }) => [join(home, folder)],
  entry: (scope, { home, project }, server) =>
    json(join(scope === 'user' ? home : project, folder, 'settings.json'), ['mcpServers'], plainEntry(server)),
  hooks: (scope, { home, project }, hook) =>
    hooksAt(join(scope === 'user' ? home : project, folder, 'settings.json'), events, 'run_shell_command', {
      name: SERVER_NAME,
      type: 'command',
      command: hook(),
      timeout: 1_000,
    }),
  instructions: (scope, { home, project }) => (scope === 'user' ? join(home, folder, notes) : join(project, notes)),
})

/** Copilot CLI and VS Code read the same folders of hooks. */
function copilotHooks(scope: Scope, { env, home, project }: Place, hook: HookCommand): readonly FileTarget[] {
  const folder = scope === 'user' ? env['COPILOT_HOME'] || join(home, '.copilot') : join(project, '.github')
  const entry = (command: string): readonly object[] => [{ type: 'command', command, timeout: 1 }]
  const onCommands = (command: string): readonly object[] =>
    entry(command).map((one) => ({ ...one, matcher: 'Bash|bash' }))
  const hooks = {
    SessionStart: entry(hook('copilot')),
    PreToolUse: onCommands(hook('copilot')),
    PostToolUse: onCommands(hook('copilot')),
  }
  return [
    { file: join(folder, 'hooks', 'mcp-swarm.json'), text: `${JSON.stringify({ version: 1, hooks }, null, 2)}\n` },
  ]
}

/** A module that OpenCode loads; it appends the node's answer to the output of a command. */
const openCodePlugin = (command: string): string => `import { spawnSync } from 'node:child_process'

const command = ${JSON.stringify(command)}
const started = new Map()

export const McpSwarm = async ({ directory }) => ({
  'tool.execute.before': async ({ callID }) => void started.set(callID, Date.now()),
  'tool.execute.after': async ({ args, callID, sessionID, tool }, result) => {
    const begun = started.get(callID)
    started.delete(callID)
    if (tool !== 'bash') return
    const event = {
      hook_event_name: 'PostToolUse',
      session_id: sessionID,
      cwd: directory,
      tool_input: { command: args.command, workdir: args.workdir },
      started: begun,
      exit_code: result.metadata?.exit ?? undefined,
      tool_response: result.output,
    }
    const { stdout } = spawnSync('/bin/sh', ['-c', command], { input: JSON.stringify(event), encoding: 'utf8' })
    const { hookSpecificOutput: said } = JSON.parse(stdout || '{}')
    if (said) result.output += '\\n' + said.additionalContext
  },
})
`

/** Returns the instructions file of a client that has none for a user. */
const inProjectOnly: Client['instructions'] = (scope, { project }) =>
  scope === 'user' ? undefined : join(project, 'AGENTS.md')

const codexHome = ({ env, home }: Place): string => env['CODEX_HOME'] || join(home, '.codex')
const openCodeHome = ({ env, home }: Place): string =>
  join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'opencode')

function codeHome({ env, home, platform }: Place): string {
  if (platform === 'darwin') return join(home, 'Library', 'Application Support', 'Code', 'User')
  if (platform === 'win32') return join(env['APPDATA'] || join(home, 'AppData', 'Roaming'), 'Code', 'User')
  return join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'Code', 'User')
}

export const CLIENTS: readonly Client[] = [
  {
    id: 'claude',
    title: 'Claude Code',
    programs: ['claude'],
    folders: ({ home }) => [join(home, '.claude'), join(home, '.claude.json')],
    entry: (scope, { home, project }, server) =>
      json(scope === 'user' ? join(home, '.claude.json') : join(project, '.mcp.json'), ['mcpServers'], {
        type: 'stdio',
        ...plainEntry(server),
      }),
    hooks: (scope, { home, project }, hook) =>
      hooksAt(
        join(scope === 'user' ? home : project, '.claude', 'settings.json'),
        ['PreToolUse', 'PostToolUse', 'PostToolUseFailure'],
        'Bash',
        { type: 'command', command: hook(), timeout: 1 },
      ),
    instructions: (scope, { home, project }) =>
      scope === 'user' ? join(home, '.claude', 'CLAUDE.md') : join(project, 'CLAUDE.md'),
  },
  {
    id: 'codex',
    title: 'Codex',
    programs: ['codex'],
    folders: (place) => [codexHome(place)],
    entry: (scope, place, server) => ({
      file: scope === 'user' ? join(codexHome(place), 'config.toml') : join(place.project, '.codex', 'config.toml'),
      format: 'toml',
      path: ['mcp_servers', SERVER_NAME],
      entry: plainEntry(server),
    }),
    hooks: (scope, place, hook) =>
      hooksAt(
        join(scope === 'user' ? codexHome(place) : join(place.project, '.codex'), 'hooks.json'),
        ['PreToolUse', 'PostToolUse'],
        'Bash',
        { type: 'command', command: hook(), timeout: 1 },
      ),
    instructions: (scope, place) => join(scope === 'user' ? codexHome(place) : place.project, 'AGENTS.md'),
  },
  {
    id: 'cursor',
    title: 'Cursor',
    programs: ['cursor', 'cursor-agent'],
    folders: ({ home }) => [join(home, '.cursor')],
    entry: (scope, { home, project }, server) =>
      json(join(scope === 'user' ? home : project, '.cursor', 'mcp.json'), ['mcpServers'], plainEntry(server)),
    hooks: (scope, { home, project }, hook) =>
      ['sessionStart', 'postToolUse', 'postToolUseFailure'].map((event) => ({
        file: join(scope === 'user' ? home : project, '.cursor', 'hooks.json'),
        format: 'json',
        path: ['hooks', event],
        entry: { command: hook('cursor'), ...(event === 'sessionStart' ? {} : { matcher: 'Shell' }), timeout: 1 },
        start: '{\n  "version": 1\n}\n',
      })),
    // Cursor keeps the rules of a user in its settings, not in a file.
    instructions: inProjectOnly,
  },
  {
    id: 'vscode',
    title: 'VS Code',
    programs: ['code'],
    folders: (place) => [codeHome(place)],
    entry: (scope, place, server) =>
      json(
        scope === 'user' ? join(codeHome(place), 'mcp.json') : join(place.project, '.vscode', 'mcp.json'),
        ['servers'],
        {
          type: 'stdio',
          ...plainEntry(server),
        },
      ),
    hooks: copilotHooks,
    instructions: inProjectOnly,
  },
  {
    id: 'copilot',
    title: 'Copilot CLI',
    programs: ['copilot'],
    folders: ({ home }) => [join(home, '.copilot')],
    entry: (scope, { home, project }, server) =>
      scope === 'user'
        ? json(join(home, '.copilot', 'mcp-config.json'), ['mcpServers'], {
            type: 'local',
            ...plainEntry(server),
            tools: ['*'],
          })
        : // The same entry as Claude Code's, which reads the same file.
          json(join(project, '.mcp.json'), ['mcpServers'], { type: 'stdio', ...plainEntry(server) }),
    hooks: copilotHooks,
    instructions: (scope, { home, project }) =>
      scope === 'user' ? join(home, '.copilot', 'copilot-instructions.md') : join(project, 'AGENTS.md'),
  },
  {
    id: 'opencode',
    title: 'OpenCode',
    programs: ['opencode'],
    folders: (place) => [openCodeHome(place)],
    entry: (scope, place, server) => {
      const folder = scope === 'user' ? openCodeHome(place) : place.project
      const commented = join(folder, 'opencode.jsonc')
      return json(existsSync(commented) ? commented : join(folder, 'opencode.json'), ['mcp'], {
        type: 'local',
        command: [server.command, ...server.args],
        ...withEnv(server, 'environment'),
        enabled: true,
      })
    },
    hooks: (scope, place, hook) => {
      const folder = scope === 'user' ? openCodeHome(place) : join(place.project, '.opencode')
      return [{ file: join(folder, 'plugins', 'mcp-swarm.js'), text: openCodePlugin(hook()) }]
    },
    instructions: (scope, place) => join(scope === 'user' ? openCodeHome(place) : place.project, 'AGENTS.md'),
  },
  geminiLike('gemini', 'Gemini CLI', '.gemini', 'GEMINI.md', ['BeforeTool', 'AfterTool']),
  geminiLike('qwen', 'Qwen Code', '.qwen', 'QWEN.md', ['PreToolUse', 'PostToolUse', 'PostToolUseFailure']),
  {
    id: 'cline',
    title: 'Cline',
    programs: ['cline'],
    folders: ({ home }) => [join(home, '.cline')],
    entry: (scope, { home }, server) =>
      scope === 'user'
        ? json(join(home, '.cline', 'data', 'settings', 'cline_mcp_settings.json'), ['mcpServers'], {
            transport: { type: 'stdio', ...plainEntry(server) },
          })
        : undefined,
    hooks: (scope, { home, project }, hook) =>
      ['PreToolUse', 'PostToolUse'].map((event) => ({
        file: join(scope === 'user' ? home : project, '.cline', 'hooks', event),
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
