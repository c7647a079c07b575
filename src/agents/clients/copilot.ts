import { join } from 'node:path'
import { fields } from '../../common/index.ts'
import type { Client, ClientPlace, ClientScope, FileTarget, HookCommand, SavedOutput } from './client.ts'
import { isEditTool, parsed, patchedFiles, textIn } from './events.ts'
import { commandHook, dotFolder, fileOf, json, plainEntry, stdioEntry, topFileOf } from './settings.ts'

const HOME = dotFolder('.copilot', 'COPILOT_HOME')

/** Copilot CLI's last line. It overrides an exit code that the command printed, as in a log of CI. */
const COMPLETED = /^<shellId: \d+ completed with exit code (-?\d+)>$/m

export const copilot: Client = {
  id: 'copilot',
  title: 'Copilot CLI',
  programs: ['copilot'],
  folders: (place) => [HOME.of(place)],
  entry: (scope, place, server) =>
    scope === 'user'
      ? json(fileOf(HOME, scope, place, 'mcp-config.json'), ['mcpServers'], {
          type: 'local',
          ...plainEntry(server),
          tools: ['*'],
        })
      : // The same entry as Claude Code's, which reads the same file.
        json(join(place.project, '.mcp.json'), ['mcpServers'], stdioEntry(server)),
  hooks: copilotHooks,
  instructions: copilotInstructions,
  home: HOME,
  settingsFolders: /(?:\.config|\.local\/share)\/github-copilot|\.github\/copilot/,
  settingsFiles: /\/\.github\/hooks\//,
  hookFields(event) {
    const response = event['tool_response'] ?? event['tool_result']
    return {
      tool_response: response,
      // Copilot CLI waits 30 s for a command. `read_bash` brings the rest.
      reads_background: /^read_(?:bash|powershell)$/.test(textIn(event['tool_name'])) || undefined,
      background_id: /^<(?:command [a-z ]+ )?shellId: (\w+)/m.exec(textIn(response))?.[1],
    }
  },
  // VS Code reads the same file of hooks, and Claude Code's form.
  hookAnswer: (text, usual) => ({ ...usual, additionalContext: text }),
  editedIn(event) {
    if (!isEditTool(event)) return undefined
    const { path } = fields(parsed(event['tool_input']))
    return typeof path === 'string' ? [path] : patchedFiles(event['tool_input'])
  },
  savedOutput: savedIn(/^Output too large to read at once \([^\n/]*: (\/.*)/, /-copilot-tool-output-[\w-]+\.txt$/),
  output: {
    lines: [/<shellId: \d+ completed with exit code \d+>/],
    unfinished: [/<command (?:started in|with shellId)/],
    exitCode(output, stated) {
      const last = COMPLETED.exec(output)?.[1]
      return last === undefined ? stated : Number(last)
    },
  },
}

/** Returns the instructions that both Copilot CLI and VS Code read. */
export function copilotInstructions(scope: ClientScope, place: ClientPlace): string {
  return topFileOf(
    HOME,
    scope,
    place,
    scope === 'user' ? join('instructions', 'mcp-swarm.instructions.md') : 'AGENTS.md',
  )
}

/** Copilot CLI and VS Code read the same hook folders. */
export function copilotHooks(scope: ClientScope, place: ClientPlace, hook: HookCommand): readonly FileTarget[] {
  const folder = scope === 'user' ? HOME.of(place) : join(place.project, '.github')
  const entry = commandHook(hook('copilot'))
  const hooks = {
    SessionStart: [entry],
    SubagentStart: [entry],
    PreToolUse: [{ ...entry, matcher: 'Bash|bash|powershell' }],
    // Copilot CLI runs the edits and commands of one turn at the same time.
    PostToolUse: [{ ...entry, matcher: 'Bash|bash|powershell|read_bash|read_powershell|Edit|Write' }],
  }
  return [
    { file: join(folder, 'hooks', 'mcp-swarm.json'), text: `${JSON.stringify({ version: 1, hooks }, null, 2)}\n` },
  ]
}

/** Returns a reader of the notice that names the file with a long output. */
export function savedIn(notice: RegExp, allowed: RegExp): (response: unknown) => SavedOutput | undefined {
  return (response) => {
    const shown = textIn(response)
    const file = notice.exec(shown)?.[1]
    // The last line says how the command ended.
    return file ? { file, allowed, response: (content) => content + (/\n<.*>$/.exec(shown)?.[0] ?? '') } : undefined
  }
}
