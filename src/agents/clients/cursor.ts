import { join } from 'node:path'
import { type Fields, fields } from '../../common/index.ts'
import type { Client } from './client.ts'
import { first, parsed, textIn } from './events.ts'
import { dotFolder, fileOf, HOOK_S_MAX, json, plainEntry, withOpenFolder } from './settings.ts'

const HOME = dotFolder('.cursor')

export const cursor: Client = {
  id: 'cursor',
  title: 'Cursor',
  programs: ['cursor', 'cursor-agent'],
  folders: (place) => [HOME.of(place)],
  entry: (scope, place, server) =>
    json(fileOf(HOME, scope, place, 'mcp.json'), ['mcpServers'], plainEntry(withOpenFolder(server))),
  hooks: (scope, place, hook) =>
    ['sessionStart', 'preToolUse', 'postToolUse', 'postToolUseFailure'].map((event) => ({
      file: fileOf(HOME, scope, place, 'hooks.json'),
      format: 'json',
      path: ['hooks', event],
      entry: {
        command: event === 'preToolUse' ? withoutDecision(hook('cursor')) : hook('cursor'),
        ...(event === 'sessionStart' ? {} : { matcher: 'Shell' }),
        timeout: HOOK_S_MAX,
      },
      start: '{\n  "version": 1\n}\n',
    })),
  // Cursor keeps user-level rules in its settings, not in a file.
  instructions: (scope, { project }) => (scope === 'user' ? undefined : join(project, 'AGENTS.md')),
  home: HOME,
  settingsFolders: /(?:\.config|\.local\/share)\/cursor|cursor\/user/,
  variables: /CURSOR_.*/,
  isSender: (event) => isOfCursor(event),
  ignoresTextAt: ['PreToolUse', 'BeforeSubmitPrompt', 'UserPromptSubmit'],
  hookFields,
  hookAnswer: (text) => ({ additional_context: text }),
}

/**
 * Cursor reads the output of a hook before a command as a permission: an empty one may block the command, and "allow" may
 * skip the user's approval. After exit code 1 it decides as it would without the hook. The command may end in a comment.
 */
const withoutDecision = (command: string): string => `{ ${command}\n} >/dev/null; exit 1`

/** Returns whether an event comes from Cursor, which runs Claude Code's hooks as well as its own. */
export const isOfCursor = (event: Fields): boolean => 'workspace_roots' in event

/** Cursor writes the output as JSON, with the exit code. */
function hookFields(event: Fields): Fields {
  const output = fields(parsed(event['tool_output']))
  return {
    session_id: event['session_id'] ?? event['conversation_id'],
    cwd: event['cwd'] || first(event['workspace_roots']),
    tool_response: 'exitCode' in output ? textIn(output) : (event['tool_response'] ?? event['tool_output']),
    is_interrupt: event['failure_type'] === 'permission_denied' || undefined,
    error: event['error'] ?? event['error_message'] ?? (output['exitCode'] ? textIn(output) : undefined),
    exit_code: event['exit_code'] ?? output['exitCode'],
  }
}
