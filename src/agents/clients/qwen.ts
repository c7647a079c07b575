import type { Client } from './client.ts'
import { geminiLike } from './gemini.ts'
import { dotFolder, HOOK_S_MAX } from './settings.ts'

const HOME = dotFolder('.qwen', 'QWEN_HOME')

/** Qwen Code is a fork of Gemini CLI, and wraps the output of a command in the same way. */
export const qwen: Client = {
  ...geminiLike(
    'qwen',
    'Qwen Code',
    HOME,
    'QWEN.md',
    ['PreToolUse', 'PostToolUse', 'PostToolUseFailure', 'UserPromptSubmit', 'SubagentStart'],
    HOOK_S_MAX,
  ),
  output: { unfinished: [/Background shell started/] },
}
