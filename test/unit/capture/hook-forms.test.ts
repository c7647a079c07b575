import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hookAnswer, hookEvents, looksFailed, textIn, withoutWrapping } from '../../../src/capture/index.ts'

type Event = Readonly<Record<string, unknown>>
const FAILURE = 'Error: Cannot find module "a"'

/**
 * A failed `npm test` as each agent reports it. The forms of Copilot CLI 1.0.102 and Cline 3.0.76 are recorded, the
 * others documented.
 */
const FAILED: Readonly<Record<string, object>> = {
  copilot: {
    hook_event_name: 'PostToolUse',
    session_id: 's',
    cwd: '/shop',
    tool_name: 'Bash',
    tool_input: { command: 'npm test' },
    tool_result: {
      result_type: 'success',
      text_result_for_llm: `${FAILURE}\n<shellId: 0 completed with exit code 1>`,
    },
  },
  cline: {
    taskId: 's',
    workspaceRoots: ['/shop'],
    hookName: 'tool_result',
    tool_result: { name: 'run_commands', output: [] },
    postToolUse: {
      toolName: 'run_commands',
      parameters: { commands: '["ls","grep x a.js","npm test"]' },
      result: JSON.stringify([
        { query: 'ls', result: 'a.js', success: true },
        { query: 'grep x a.js', result: '[Command exited with code 1]', success: false },
        { query: 'npm test', result: `[Command exited with code 1]\n${FAILURE}`, success: false },
      ]),
      success: true,
      executionTimeMs: 7,
    },
  },
  cursor: {
    hook_event_name: 'postToolUse',
    conversation_id: 's',
    workspace_roots: ['/shop'],
    tool_name: 'Shell',
    tool_input: { command: 'npm test' },
    tool_output: JSON.stringify({ exitCode: 1, stdout: '', stderr: FAILURE }),
  },
  vscode: {
    hookEventName: 'PostToolUse',
    sessionId: 's',
    cwd: '/shop',
    tool_name: 'run_in_terminal',
    tool_input: { command: 'npm test' },
    tool_response: FAILURE,
  },
}

for (const [client, payload] of Object.entries(FAILED))
  test(`a failed command of ${client} is read like one of Claude Code`, () => {
    const event = hookEvents(payload).at(-1) as Event
    assert.equal(event['hook_event_name'], 'PostToolUse')
    assert.equal(event['session_id'], 's')
    assert.equal(event['cwd'], '/shop')
    assert.equal((event['tool_input'] as Event)['command'], 'npm test')
    const output = textIn(event['error'] ?? event['tool_response'])
    assert.ok(looksFailed(output))
    assert.equal(withoutWrapping(output), FAILURE)
  })

test('each command in a call of Cline is an event with its own result', () => {
  const events = hookEvents(FAILED['cline']) as readonly Event[]
  assert.deepEqual(
    events.map((event) => [(event['tool_input'] as Event)['command'], event['exit_code']]),
    [
      ['ls', 0],
      ['grep x a.js', 1],
      ['npm test', 1],
    ],
  )
})

test('an event of Claude Code stays as it is, and each agent gets its form of answer', () => {
  const event = { hook_event_name: 'PostToolUse', tool_input: { command: 'ls' }, error: 'x', more: 1 }
  assert.deepEqual(hookEvents(event), [event])
  assert.deepEqual(hookEvents('text'), ['text'])
  assert.deepEqual(hookAnswer('cline', 'PostToolUse', 'hi'), { cancel: false, contextModification: 'hi' })
  assert.deepEqual(hookAnswer('cursor', 'PostToolUse', 'hi'), { additional_context: 'hi' })
  const [own, copilot] = [hookAnswer(undefined, 'PostToolUse', 'hi'), hookAnswer('copilot', 'PostToolUse', 'hi')]
  assert.deepEqual(copilot, { ...own, additionalContext: 'hi' })
})
