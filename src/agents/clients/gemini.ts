import { join } from 'node:path'
import { type Fields, fields, objects, readJson } from '../../common/index.ts'
import { readText } from '../../common/files/index.ts'
import type { Client, Home } from './client.ts'
import { folderOf } from './events.ts'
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
import { fileOf, HOOK_S_MAX, hooksAt, json, plainEntry, SERVER_NAME, topFileOf } from './settings.ts'

const HOME: Home = { name: '.gemini', of: ({ env, home }) => join(env['GEMINI_CLI_HOME'] || home, '.gemini') }

/** Gemini CLI ends each output with this line, and names an exit code or a signal only after a failure. */
const ENDED = /^(Signal: \w+\n)?(?:Background PIDs: .*\n)?Process Group PGID: \d+$/m

/** Returns the settings of Gemini CLI or of a fork. `timeout` is that of a hook, in the client's unit. */
export const geminiLike = (
  id: string,
  title: string,
  home: Home,
  notes: string,
  events: readonly string[],
  timeout: number,
): Client => ({
  id,
  title,
  programs: [id],
  folders: (place) => [home.of(place)],
  entry: (scope, place, server) =>
    json(fileOf(home, scope, place, 'settings.json'), ['mcpServers'], plainEntry(server)),
  hooks: (scope, place, hook) =>
    hooksAt(fileOf(home, scope, place, 'settings.json'), events, 'run_shell_command', {
      name: SERVER_NAME,
      type: 'command',
      command: hook(),
      timeout,
    }),
  instructions: (scope, place) => topFileOf(home, scope, place, notes),
  home,
})

export const gemini: Client = {
  ...geminiLike(
    'gemini',
    'Gemini CLI',
    HOME,
    'GEMINI.md',
    ['BeforeTool', 'AfterTool', 'BeforeAgent'],
    HOOK_S_MAX * 1000,
  ),
  // Antigravity keeps its files in the same folder.
  folders: (place) => ['settings.json', 'installation_id'].map((name) => join(HOME.of(place), name)),
  variables: /GEMINI_.*/,
  isSender: (event) => event['hook_event_name'] === 'BeforeTool',
  ignoresTextAt: ['BeforeTool'],
  output: {
    block: /<hook_context>(?:(?!<hook_context>)[\s\S])*?<\/hook_context>/g,
    lines: [
      /(?:Command|Directory|Exit Code|Signal|Background PIDs|Process Group PGID): .*/,
      /<\/?untrusted_context>/,
      /Error: \(none\)/,
      /Output: \(empty\)/,
    ],
    prefixes: [/Output: ?/, /Error: ?(?=\n|>|$)/],
    unfinished: [/Command was (?:automatically )?cancelled/],
    notStarted: [/\[Operation Cancelled/],
    exitCode(output, stated) {
      const ended = ENDED.exec(output)
      return stated ?? (ended ? Number(ended[1] !== undefined) : undefined)
    },
  },
  *sessions(user) {
    for (const file of listSessionFiles(HOME.of(user), 'tmp/*/chats/*.{json,jsonl}')) yield readEvents(file)
  },
  userTurn,
}

function userTurn({ content, type }: Fields): UserTurn {
  return { prompt: type === 'user' ? textOf(content) : undefined }
}

function readEvents(file: string): readonly SessionEvent[] {
  // Older versions of Gemini CLI write one document.
  const lines = file.endsWith('.json') ? objects(fields(readJson(readText(file)))['messages']) : readJsonLines(file)
  const cwd = readText(join(file, '..', '..', '.project_root')).trim()
  const done = new Map<unknown, Fields>()
  for (const line of lines) {
    if (saysUserActed(userTurn(line))) done.set(line, UNSEEN)
    for (const call of objects(line['toolCalls'])) if (call['result'] !== undefined) done.set(call['id'], call)
  }
  return [...done.values()].flatMap((call) => {
    if (call === UNSEEN) return [UNSEEN]
    const args = fields(call['args'])
    const response = fields(fields(objects(call['result'])[0]?.['functionResponse'])['response'])
    const output = textOf(response['output'] ?? response['error'])
    if (call['name'] === 'run_shell_command')
      return pastCommand(folderOf(cwd, args), args['command'], output, undefined, call['timestamp'])
    if (response['error'] !== undefined) return []
    return edit(args['file_path'], args['old_string'], args['new_string'] ?? args['content'], call['timestamp'])
  })
}
