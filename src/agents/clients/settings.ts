import { join } from 'node:path'
import type { ClientPlace, ClientScope, EntryTarget, Home, ServerEntry } from './client.ts'

/* Parts of settings that several clients have in common. */

/** Matches our hook command, wherever the program is installed. */
export const HOOK = /\/\/localhost\/v1\/hooks\b|mcp-swarm\S* hook\b|main\.js\S* hook (?:--client \w+ )?--state-dir /

/** The key of the entry, and its name in every client. */
export const SERVER_NAME = 'mcp-swarm'
/** Time after which a client ends a hook. Above the hook's own limits: 0.3 s, or 13 s for a node that is starting. Seconds. */
export const HOOK_S_MAX = 15

/** Variables with the address of a node on another machine, its API key, its certificate and the proxy before it. */
export const REMOTE_VARIABLES: readonly string[] = [
  'SWARM_URL',
  'SWARM_API_KEY',
  'NODE_EXTRA_CA_CERTS',
  ...['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'].flatMap((name) => [name, name.toLowerCase()]),
]

export const withEnv = (server: ServerEntry, key = 'env'): object =>
  Object.keys(server.env).length > 0 ? { [key]: server.env } : {}
export const plainEntry = (server: ServerEntry): Readonly<Record<string, unknown>> => ({
  command: server.command,
  args: server.args,
  ...withEnv(server),
})
export const stdioEntry = (server: ServerEntry): object => ({ type: 'stdio', ...plainEntry(server) })
/** Tells the server an editor's folder, since MCP 2026-07-28 has no roots. The editor fills in the variable. */
export const withOpenFolder = (server: ServerEntry): ServerEntry => ({
  ...server,
  env: { ...server.env, WORKSPACE_FOLDER_PATHS: '${workspaceFolder}' },
})
export const commandHook = (command: string): object => ({ type: 'command', command, timeout: HOOK_S_MAX })

export const json = (file: string, path: readonly string[], entry: EntryTarget['entry']): EntryTarget => ({
  file,
  format: 'json',
  path: [...path, SERVER_NAME],
  entry,
})

/** Returns hooks for `events` and for the start of a session. Those of tools are only for the tool `matcher`. */
export const hooksAt = (
  file: string,
  events: readonly string[],
  matcher: string,
  hook: object,
): readonly EntryTarget[] =>
  [...events, 'SessionStart'].map((event) => ({
    file,
    format: 'json',
    path: ['hooks', event],
    entry: { ...(event.includes('Tool') ? { matcher } : {}), hooks: [hook] },
  }))

/** Returns the folder `name` in the home directory, unless `variable` names another. */
export const dotFolder = (name: string, variable?: string): Home => ({
  name,
  of: ({ env, home }) => (variable && env[variable]) || join(home, name),
})

/** Returns a path in the client's folder, such as `~/.claude` for the user or `.claude` in the project. */
export const fileOf = (home: Home, scope: ClientScope, place: ClientPlace, ...path: readonly string[]): string =>
  join(scope === 'user' ? home.of(place) : join(place.project, home.name), ...path)

/** Returns a path in the client's folder for the user scope, and in the project root for the project scope. */
export const topFileOf = (home: Home, scope: ClientScope, place: ClientPlace, name: string): string =>
  join(scope === 'user' ? home.of(place) : place.project, name)
