import { join } from 'node:path'
import { type Fields, fields, objects } from '../../common/index.ts'
import type { Client, ClientPlace } from './client.ts'
import { defined, first, parsed, textIn } from './events.ts'
import { dotFolder, fileOf, json, stdioEntry } from './settings.ts'

const HOME = dotFolder('.cline', 'CLINE_DIR')

export const cline: Client = {
  id: 'cline',
  title: 'Cline',
  programs: ['cline'],
  folders: (place) => [HOME.of(place)],
  entry: (scope, place, server) =>
    scope === 'user' ? json(clineSettings(place), ['mcpServers'], { transport: stdioEntry(server) }) : undefined,
  hooks: (scope, place, hook) =>
    ['PreToolUse', 'PostToolUse'].map((event) => ({
      file: fileOf(HOME, scope, place, 'hooks', event),
      text: `#!/bin/sh\n${hook('cline')}\n`,
    })),
  instructions: (scope, place) =>
    scope === 'user' ? fileOf(HOME, scope, place, 'rules', 'mcp-swarm.md') : join(place.project, 'AGENTS.md'),
  home: HOME,
  settingsFiles: /\/cline_mcp_settings\.json[^/]*$|\/(?:\.clinerules|cline)\/hooks\//,
  moved: ({ env }) => [
    [env['CLINE_DATA_DIR'], '/.cline/data'],
    [env['CLINE_MCP_SETTINGS_PATH'], '/cline_mcp_settings.json'],
  ],
  hookEvents: (given) => ('preToolUse' in given || 'postToolUse' in given ? eventsOf(given) : undefined),
  hookAnswer: (text) => ({ cancel: false, contextModification: text }),
  output: { lines: [/\[stderr\]/] },
}

const clineSettings = (place: ClientPlace): string =>
  place.env['CLINE_MCP_SETTINGS_PATH'] ||
  join(place.env['CLINE_DATA_DIR'] || join(HOME.of(place), 'data'), 'settings', 'cline_mcp_settings.json')

/** Most commands that are read from one call of Cline. */
const COMMANDS_MAX = 64

/** Cline runs several commands in one call. Each becomes an event. */
function eventsOf(given: Fields): readonly Fields[] {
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
