import { existsSync, globSync } from 'node:fs'
import { join } from 'node:path'
import type { Client, ClientPlace } from './client.ts'
import { copilotHooks, copilotInstructions, savedIn } from './copilot.ts'
import { textIn } from './events.ts'
import { json, stdioEntry, withOpenFolder } from './settings.ts'

/** VS Code tools whose `command` argument is not a shell command. VS Code runs hooks after every tool. */
const NO_SHELL: ReadonlySet<unknown> = new Set(['memory', 'send_to_terminal'])
/** VS Code's tool results for a command that was not run as the agent wrote it. */
const NOT_RUN = /^(?:The user (?:chose to skip|cancelled) the tool call|Note: The user manually edited the command)/

/**
 * Returns VS Code's user folders that exist, or else the default one. The desktop application, VS Code Server (on a remote
 * machine or in WSL), their Insiders builds and code-server each have their own.
 */
function findCodeHomes({ env, home, platform }: ClientPlace): readonly [string, ...string[]] {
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
const findCodeFiles = (cwd: string): readonly string[] =>
  ['.', ...globSync('profiles/*/', { cwd, exclude: ['profiles/builtin'] })].map((one) => join(cwd, one, 'mcp.json'))

export const vscode: Client = {
  id: 'vscode',
  title: 'VS Code',
  programs: ['code', 'code-insiders'],
  folders: findCodeHomes,
  entry: (scope, place, server) =>
    json(
      scope === 'user' ? join(findCodeHomes(place)[0], 'mcp.json') : join(place.project, '.vscode', 'mcp.json'),
      ['servers'],
      // A user's entry with that variable would fail in a window without a folder.
      stdioEntry(scope === 'user' ? server : withOpenFolder(server)),
    ),
  otherFiles: (place) => findCodeHomes(place).flatMap(findCodeFiles).slice(1),
  hooks: copilotHooks,
  instructions: copilotInstructions,
  projectFolder: '.vscode',
  settingsFolders: /(?:code|code - insiders|code-server)\/user/,
  variables: /VSCODE_.*/,
  hookFields: (event) => ({
    hook_event_name: event['hook_event_name'] ?? event['hookEventName'],
    session_id: event['session_id'] ?? event['sessionId'],
    tool_input: NO_SHELL.has(event['tool_name']) ? null : undefined,
    reads_background: event['tool_name'] === 'get_terminal_output' || undefined,
    is_interrupt: NOT_RUN.test(textIn(event['tool_response'])) || undefined,
  }),
  savedOutput: savedIn(/^Large tool result \([^\n/]*: (\/.*)/, /\/chat-session-resources\/.+\/content\.txt$/),
  output: {
    block: /^Note: The tool simplified the command to `[\s\S]*? running that command instead:/,
    lines: [/Command produced no output/],
    unfinished: [
      /(?:Command|Note: .*) is (?:now )?running in terminal/,
      // VS Code states no exit code 0, but names the terminal in a note whenever a command has not ended by itself.
      /Note: (?!The tool simplified).*\bterminal (?:ID|execution)/,
      /Large tool result/,
    ],
  },
}
