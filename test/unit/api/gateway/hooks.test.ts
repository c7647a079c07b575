import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { type Captured, type CommandRun, readSavedOutput } from '../../../../src/capture/index.ts'
import { TEST_AGENT } from '../../../../src/common/index.ts'
import type { ResolveInput } from '../../../../src/answer/schemas/index.ts'
import { until } from '../../../support/cli.ts'
import { longTest } from '../../../support/effort.ts'
import { gatewayBench } from '../../../support/gateway.ts'
import { realGateway } from '../../../support/real-gateway.ts'
import { scratch } from '../../../support/storage.ts'

const ERROR = "Error: Cannot find module 'left-pad'"
const ANSWER = {
  fixes: [
    {
      id: 'k_1',
      band: 'known',
      title: 'left-pad is missing',
      solution: { commands: [{ run: 'npm install left-pad' }] },
      suspicious: [],
      destructive: [],
      differs: [],
      evidence: { text: null },
    },
  ],
  problem: { tool: null, message: ERROR },
  receipt: null,
}

/** Returns functions that send an event of one session over a real socket; `sendInVain` stops waiting for its answer. */
async function impatientAgent(t: TestContext) {
  let patience = new AbortController()
  let hasLeft: Promise<unknown> = Promise.resolve()
  const ask = async (): Promise<unknown> => {
    patience.abort()
    await hasLeft
    return ANSWER
  }
  const { app } = gatewayBench({ kind: 'socket', behind: { ask: ask as never } }).app
  t.after(() => app.close())
  const socketPath = join(scratch(t), 'api.sock')
  await app.listen({ path: socketPath })
  const send = async (event: object, signal?: AbortSignal): Promise<string> => {
    const headers = { 'content-type': 'application/json' }
    const sent = request({ socketPath, path: '/v1/hooks', method: 'POST', headers, signal, agent: false })
    const usual = { hook_event_name: 'PostToolUse', session_id: 's', cwd: '/shop', tool_input: { command: 'make' } }
    sent.end(JSON.stringify({ ...usual, ...event }))
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return text(response)
  }
  const sendInVain = async (event: object): Promise<void> => {
    patience = new AbortController()
    hasLeft = new Promise((resolve) => app.server.once('connection', (socket) => socket.once('close', resolve)))
    await assert.rejects(send(event, patience.signal))
    await hasLeft
  }
  return { send, sendInVain }
}
const BEFORE_LS = { hook_event_name: 'PreToolUse', tool_input: { command: 'ls' } }

test('an answer that came too late goes with the next event of its agent, once, and names its command', async (t) => {
  const { send, sendInVain } = await impatientAgent(t)
  await sendInVain({ error: ERROR })
  for (const other of [{ session_id: 'other' }, { agent_id: 'a1' }])
    assert.equal(await send({ ...BEFORE_LS, ...other }), '{}')
  assert.match(await send(BEFORE_LS), /"PreToolUse".*About the earlier command `make`.*npm install left-pad/)
  assert.equal(await send(BEFORE_LS), '{}')
  assert.equal(await send({ error: ERROR }), '{}')
})

test('a late answer is not doubled by the same failure, and waits for an event that can carry it', async (t) => {
  const { send, sendInVain } = await impatientAgent(t)
  await sendInVain({ error: ERROR })
  for (const deaf of [{ hook_event_name: 'BeforeTool' }, { workspace_roots: ['/shop'] }])
    assert.equal(await send({ ...BEFORE_LS, ...deaf }), '{}')
  assert.equal((await send({ error: ERROR })).match(/npm install left-pad/g)?.length, 1)
})

test('a late answer is dropped when its command has passed, and the fix is shown at the next failure', async (t) => {
  const { send, sendInVain } = await impatientAgent(t)
  await sendInVain({ error: ERROR })
  assert.equal(await send({ tool_input: { command: 'npm ci && make' }, exit_code: 0 }), '{}')
  assert.match(await send({ error: ERROR }), /"additionalContext":"KNOWN FIX/)
})

test('a background command gets its fix once, when the agent reads its output', async (t) => {
  const asked: unknown[] = []
  const ask = async (_kind: string, { command, exitCode }: ResolveInput) => (asked.push([command, exitCode]), ANSWER)
  const { app } = gatewayBench({ kind: 'socket', behind: { ask: ask as never } }).app
  t.after(() => app.close())
  const send = async (tool: string, input: object, response: object): Promise<string> => {
    const event = { hook_event_name: 'PostToolUse', session_id: 's', cwd: '/shop', tool_name: tool }
    const payload = { ...event, tool_input: input, tool_response: response }
    return (await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body
  }
  const file = '/tmp/claude-0/shop/s/tasks/b1.output'
  assert.equal(await send('Bash', { command: 'make' }, { stdout: '', backgroundTaskId: 'b1' }), '{}')
  assert.equal(await send('Read', { file_path: file }, { file: { content: 'compiling' } }), '{}')
  assert.equal(await send('Read', { file_path: '/shop/notes.txt' }, { file: { content: ERROR } }), '{}')
  assert.match(await send('Read', { file_path: file }, { file: { content: ERROR } }), /KNOWN FIX/)
  const ended = { stdout: `${ERROR}\n\n[exited with code 1]` }
  for (const command of [`tail ${file}`, `sleep 5; cat ${file}`])
    assert.equal(await send('Bash', { command }, ended), '{}')
  assert.deepEqual(asked, [
    ['make', undefined],
    ['make', 1],
    ['make', 1],
  ])
})

/** Returns what the hook says after a failure whose known fix has these fields. */
async function saidFor(t: TestContext, fields: object): Promise<string> {
  const fixes = ANSWER.fixes.map((fix) => ({ ...fix, ...fields }))
  const {
    app: { app },
    local,
  } = gatewayBench({ behind: { ask: async () => ({ ...ANSWER, fixes }) } })
  t.after(() => app.close())
  const { body } = await app.inject({
    method: 'POST',
    url: '/v1/hooks',
    headers: { authorization: `Bearer ${local}` },
    payload: { hook_event_name: 'PostToolUse', tool_response: ERROR },
  })
  return body
}

test('a fix that deletes something is announced, without its commands', async (t) => {
  const said = await saidFor(t, { destructive: ['rm -rf node_modules'] })
  assert.match(said, /call resolve_error/)
  assert.doesNotMatch(said, /left-pad|rm -rf/)
})

test('a known fix that has never worked comes with that warning', async (t) => {
  assert.match(await saidFor(t, { doubt: 'failed' }), /reported to fail/)
})

test('a note is not called a fix', async (t) => {
  assert.match(await saidFor(t, { solution: undefined }), /KNOWN NOTE/)
})

test('a note is shown with the fix after it, once', async (t) => {
  const note = { ...ANSWER.fixes[0], id: 'k_2', title: 'seen on staging', solution: undefined }
  const all = [note, ...ANSWER.fixes]
  const ask = async (_kind: string, { limit }: { limit: number }) => {
    const fixes = all.slice(0, limit)
    return { ...ANSWER, fixes, more: all.length - fixes.length, receipt: 'r_1' }
  }
  const { app } = gatewayBench({ kind: 'socket', behind: { ask: ask as never, askAgain: ask as never } }).app
  t.after(() => app.close())
  const payload = { hook_event_name: 'PostToolUse', session_id: 's', tool_response: ERROR }
  const fail = async (): Promise<string> => (await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body
  const first = await fail()
  assert.match(first, /KNOWN NOTE.*seen on staging.*KNOWN FIX.*npm install left-pad/)
  assert.match(first, /report_outcome with r_1 and k_1/, 'the result of the fix must not count for the note')
  assert.equal(await fail(), '{}')
})

test('the commands of a fix are shown whole or not at all', async (t) => {
  for (const run of ['cd web\nnpm install', `npm install ${'left-pad '.repeat(30)}--save-dev`]) {
    const said = await saidFor(t, { solution: { commands: [{ run: 'npm ci' }, { run }] } })
    assert.match(said, /Call resolve_error/)
    assert.doesNotMatch(said, /npm/)
  }
  assert.match(await saidFor(t, { solution: { commands: [{ run: "sed -i 's/  / /' a" }] } }), /'s\/ {2}\/ \/'/)
})

test('the first event of a session warms the node up with uncounted questions, also without SessionStart', async (t) => {
  const asked: unknown[] = []
  const askAgain = async (_: string, { agent, isLocal }: ResolveInput) => (asked.push([agent, isLocal]), ANSWER)
  const { app } = gatewayBench({ kind: 'socket', behind: { askAgain: askAgain as never } }).app
  t.after(() => app.close())
  const counts: number[] = []
  for (const [name, session] of [
    ['SessionStart', 'early'],
    ['PreToolUse', 'early'],
    ['PreToolUse', 'late'],
    ['PreToolUse', 'late'],
  ]) {
    await app.inject({ method: 'POST', url: '/v1/hooks', payload: { hook_event_name: name, session_id: session } })
    counts.push(asked.length)
  }
  assert.deepEqual(counts, [2, 2, 4, 4])
  assert.deepEqual(asked[0], [TEST_AGENT, true])
})

test("the start of a session reads the project's lockfiles, before a failure waits for them", async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'mcp-swarm-hooks-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  const lockfile = '{"packages":{"node_modules/preloaded":{"version":"1.0.0"}}}'
  writeFileSync(join(cwd, 'package-lock.json'), lockfile)
  const { mock } = t.mock.method(JSON, 'parse')
  const { app } = gatewayBench({ kind: 'socket' }).app
  t.after(() => app.close())
  await app.inject({ method: 'POST', url: '/v1/hooks', payload: { hook_event_name: 'SessionStart', cwd } })
  const isRead = async (): Promise<boolean> => mock.calls.some((call) => call.arguments[0] === lockfile)
  await until('the lockfile is read', isRead, 10_000)
})

test('a fix that was saved too late for the hook is named once, after the next command of that session', async (t) => {
  const saved = Promise.withResolvers<Captured>()
  const capture = {
    passed: async ({ command }: CommandRun) => (command === 'make' ? saved.promise : undefined),
  }
  const { app } = gatewayBench({ kind: 'socket', behind: { capture } }).app
  t.after(() => app.close())
  const after = async (session: string, command: string): Promise<string> => {
    const payload = { hook_event_name: 'PostToolUse', session_id: session, cwd: '/shop', tool_input: { command } }
    return (await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body
  }
  assert.equal(await after('a', 'make'), '{}')
  saved.resolve({ item: 'k_1' as never, text: 'kept what fixed make' })
  assert.equal(await after('b', 'ls'), '{}')
  assert.match(await after('a', 'ls'), /kept what fixed make/)
  assert.equal(await after('a', 'ls'), '{}')
})

test('an agent is told how to save a fix that needs the consent of its user', async (t) => {
  const capture = { passed: async () => ({ text: 'Save it?', draft: 'd1' }) }
  const { app } = gatewayBench({ kind: 'socket', behind: { capture } }).app
  t.after(() => app.close())
  const payload = { hook_event_name: 'PostToolUse', turn_id: '1', cwd: '/shop', tool_input: { command: 'make' } }
  const { body } = await app.inject({ method: 'POST', url: '/v1/hooks', payload })
  assert.match(body, /Save it\? Ask the user.*share_knowledge/)
  assert.doesNotMatch(body, /draft/)
})

/** Returns what capture learns from the end of `make` in /shop. The forms of the events are recorded from the agents. */
async function captured(t: TestContext, event: object): Promise<string> {
  const calls: string[] = []
  const note = (end: string) => async (ran: CommandRun, output?: string) =>
    void calls.push([end, ran.cwd, output].join(' ').trim())
  const capture = {
    failed: note('failed'),
    passed: note('passed'),
    stepped: note('stepped'),
    editing: (_cwd: string, file: string) => void calls.push(file),
  }
  const ask = async () => ({ ...ANSWER, fixes: [] })
  const { app } = gatewayBench({ kind: 'socket', behind: { capture, ask } }).app
  t.after(() => app.close())
  const payload = { hook_event_name: 'PostToolUse', cwd: '/shop', tool_input: { command: 'make' }, ...event }
  assert.equal((await app.inject({ method: 'POST', url: '/v1/hooks', payload })).statusCode, 200)
  // A failure is recorded in the turn after its answer.
  await setImmediate()
  return calls.join()
}
const gemini = (lines: string): object => ({
  tool_response: { llmContent: `<untrusted_context>\n${lines}\nProcess Group PGID: 7\n</untrusted_context>` },
})

test('a command that runs in the background or was stopped has not succeeded', async (t) => {
  for (const response of [
    { stdout: '', stderr: '', backgroundTaskId: 'b1' },
    { llmContent: 'Command moved to background (PID: 15839). Output hidden.' },
    { llmContent: 'Command was cancelled by user before it could complete.' },
    { llmContent: 'Background shell started.\nid: bg_1\n(status: running|completed|failed|cancelled)' },
    { text_result_for_llm: '<command started in background with shellId: 14>' },
    'Command moved to the background (shell ID: sh_1).',
    'make: *** wait: No child processes.  Stop.\n\n<shell_metadata>\nshell tool terminated command\n</shell_metadata>',
    '(no output)\n\nCommand exceeded timeout of 500 ms.',
    '(no output)\n\n<shell_metadata>\nshell tool terminated command after exceeding timeout 500 ms.\n</shell_metadata>',
  ])
    assert.equal(await captured(t, { tool_response: response }), 'stepped /shop', JSON.stringify(response))
})

test('the exit code decides how a command ended, and its words only where there is none', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-hooks-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'rollout-1.jsonl')
  const ended = (id: number, exit: number, cwd = 'file:///shop'): string =>
    `${JSON.stringify({ payload: { item: { type: 'CommandExecution', id: `call_${id}`, cwd, exit_code: exit } } })}\n`
  writeFileSync(file, ended(0, 0) + ended(1, 1) + ended(3, 0, 'file:///shop/my%20web'))
  const codex = (id: number, output: string): object => ({
    transcript_path: file,
    tool_use_id: `call_${id}`,
    tool_response: output,
  })
  for (const [event, end] of [
    [gemini('Output: ok: shows an error'), 'passed /shop'],
    [gemini('Output: 3 rows differ\nExit Code: 1'), 'failed /shop 3 rows differ'],
    [gemini('Output: starting\nSignal: 9'), 'failed /shop starting'],
    [gemini('Output: (empty)\nExit Code: 1'), ''],
    [codex(0, 'ok: shows an error'), 'passed /shop'],
    [codex(3, 'ok'), 'passed /shop/my web'],
    [codex(1, '3 rows differ'), 'failed /shop 3 rows differ'],
    [codex(2, "KeyError: 'a'"), "failed /shop KeyError: 'a'"],
    [codex(2, 'every example: 3 passed, 0 failed'), 'passed /shop'],
    [{ exit_code: 1, tool_response: '3 rows differ' }, 'failed /shop 3 rows differ'],
    [{ exit_code: 1, tool_response: '(no output)' }, ''],
    [{ error: 'Command: make\nOutput: 3 rows differ\nError: (none)\nExit Code: 1' }, 'failed /shop 3 rows differ'],
  ] as const)
    assert.equal(await captured(t, event), end, JSON.stringify(event))
})

const cursor = (result: object | undefined, more: object = {}): object => ({
  hook_event_name: 'postToolUse',
  cwd: '',
  workspace_roots: ['/shop'],
  tool_name: 'Shell',
  tool_input: { command: 'make', cwd: '' },
  tool_output: result && JSON.stringify(result),
  ...more,
})

test('events of Cursor have an empty folder, and their output is JSON in a text', async (t) => {
  const failure = (type: string): object =>
    cursor(undefined, { hook_event_name: 'postToolUseFailure', failure_type: type, error_message: 'no luck' })
  const piped = { tool_input: { command: 'make 2>&1 | tail' } }
  for (const [event, end] of [
    [cursor({ output: 'done', exitCode: 0 }), 'passed /shop'],
    [
      cursor({ output: 'done', exitCode: 0 }, { tool_input: { command: 'make', cwd: '/shop/web' } }),
      'passed /shop/web',
    ],
    [cursor({ output: `cc a.c\n${ERROR}\n`, exitCode: 0 }, piped), `failed /shop cc a.c\n${ERROR}`],
    [cursor(undefined), 'stepped /shop'],
    [failure('error'), 'failed /shop no luck'],
    [failure('permission_denied'), ''],
  ] as const)
    assert.equal(await captured(t, event), end, JSON.stringify(event))
})

test('a command of VS Code has succeeded only if it ran to its end', async (t) => {
  const simplified = 'Note: The tool simplified the command to ` make`'
  for (const [response, end] of [
    ['done', 'passed /shop'],
    ['3 rows differ\n\nCommand exited with code 1', 'failed /shop 3 rows differ'],
    ['Command produced no output\nCommand exited with code 1', ''],
    [`${simplified}, and this is the output of running that command instead:\n${ERROR}`, `failed /shop ${ERROR}`],
    ['Command is running in terminal with ID=7', 'stepped /shop'],
    [`${simplified}, and that command is now running in terminal with ID=7`, 'stepped /shop'],
    ['Note: This terminal execution was moved to the background using the ID 7\ncc a.c', 'stepped /shop'],
    ['Note: Command timed out after 500ms. The command may still be running in terminal ID 7.', 'stepped /shop'],
    ['Note: The command in terminal ID 7 was prompting for a password, and has been cancelled.', 'stepped /shop'],
    [`Note: The command was moved to background terminal ID 7.\nIt may not have failed.\n${ERROR}`, 'stepped /shop'],
    ['Note: A.java uses unchecked operations.', 'passed /shop'],
    ['Large tool result (16KB) written to file.', 'stepped /shop'],
    ['The user chose to skip the tool call, they want to proceed without running it', ''],
    [
      'Note: The user manually edited the command to `ls`, and this is the output of running that command instead:',
      '',
    ],
  ])
    assert.equal(await captured(t, { tool_name: 'run_in_terminal', tool_response: response }), end, response)
  for (const tool of ['memory', 'send_to_terminal']) assert.equal(await captured(t, { tool_name: tool }), '')
})

test('an event that comes through the hooks of two agents counts once, in the form of its sender', async (t) => {
  const ask = t.mock.fn(async () => ANSWER)
  const {
    app: { app },
    clock,
  } = gatewayBench({ kind: 'socket', behind: { ask } })
  t.after(() => app.close())
  const send = async (id: string, query = ''): Promise<string> => {
    const payload = cursor({ output: ERROR, exitCode: 1 }, { session_id: 's', tool_use_id: id })
    return (await app.inject({ method: 'POST', url: `/v1/hooks${query}`, payload })).body
  }
  assert.match(await send('a'), /^\{"additional_context":"KNOWN FIX/)
  assert.deepEqual([await send('a', '?client=cursor'), await send('b'), await send('b')], ['{}', '{}', '{}'])
  clock.pass(5_000)
  assert.equal(ask.mock.callCount(), 2)
  await send('b')
  assert.equal(ask.mock.callCount(), 3, 'a later call may have the same id')
})

test('a fix is shown again to a subagent and after a compaction', async (t) => {
  const { app } = gatewayBench({ kind: 'socket', behind: { ask: async () => ANSWER } }).app
  t.after(() => app.close())
  const send = async (event: object): Promise<string> => {
    const payload = {
      hook_event_name: 'PostToolUse',
      session_id: 's',
      cwd: '/shop',
      tool_input: { command: 'make' },
      ...event,
    }
    return (await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body
  }
  assert.match(await send({ error: ERROR }), /KNOWN FIX/)
  assert.equal(await send({ error: ERROR }), '{}')
  assert.match(await send({ error: ERROR, agent_id: 'a1' }), /KNOWN FIX/)
  await send({ exit_code: 0 })
  assert.equal(await send({ error: ERROR }), '{}')
  await send({ hook_event_name: 'SessionStart', source: 'compact' })
  assert.match(await send({ error: ERROR }), /KNOWN FIX/)
})

test('a command runs in the folder that its arguments name', async (t) => {
  for (const folder of [
    { dir_path: 'web' },
    { workdir: 'web' },
    { directory: '/shop/web' },
    { cwd: '', working_directory: '/shop/web' },
  ])
    assert.equal(await captured(t, { tool_input: { command: 'make', ...folder } }), 'passed /shop/web')
  const changed = { cwd: '/shop/web', tool_input: { command: 'cd ./web/ && make' } }
  assert.equal(await captured(t, changed), 'passed /shop/web')
})

test('a session whose start comes twice gets one briefing, and another after a compaction', async (t) => {
  const ways = { briefing: async () => [{ text: 'Learned', item: 'k_1' as never }] }
  const { app } = gatewayBench({ kind: 'socket', behind: { ways } }).app
  t.after(() => app.close())
  const said: boolean[] = []
  for (const event of [
    { hook_event_name: 'sessionStart', conversation_id: 's', workspace_roots: ['/shop'] },
    { hook_event_name: 'SessionStart', conversation_id: 's', workspace_roots: ['/shop'] },
    { hook_event_name: 'SessionStart', session_id: 's', cwd: '/shop', source: 'compact' },
    { hook_event_name: 'SessionStart', session_id: 'other', cwd: '/shop' },
  ])
    said.push((await app.inject({ method: 'POST', url: '/v1/hooks', payload: event })).body.includes('Learned'))
  assert.deepEqual(said, [true, false, true, true])
})

test('a way is said once, and after a briefing only for its own error', async (t) => {
  const way = { item: 'k_aaaaaaaaaaaaaaaa' as never, text: 'the way' }
  const ways = {
    briefing: async (cwd: string) => (cwd === '/known' ? [{ ...way, text: 'Learned' }] : []),
    before: async () => way,
    after: async (_ran: unknown, output: string) => ({ ...way, isSameError: output.includes('same') }),
  }
  const { app } = gatewayBench({ kind: 'socket', behind: { ways } }).app
  t.after(() => app.close())
  const saidIn = async (cwd: string): Promise<readonly boolean[]> => {
    const said: boolean[] = []
    for (const [name, error] of [
      ['SessionStart'],
      ['PreToolUse'],
      ...['other', 'same', 'same'].map((word) => ['PostToolUseFailure', `Error: the ${word} error`]),
    ]) {
      const payload = { hook_event_name: name, session_id: cwd, cwd, tool_input: { command: 'pytest' }, error }
      said.push((await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body.includes('the way'))
    }
    return said
  }
  assert.deepEqual(await saidIn('/known'), [false, false, false, true, false])
  assert.deepEqual(await saidIn('/new'), [false, true, false, false, false])
})

test('a session that began before the node gets its briefing once, after a command', async (t) => {
  const ways = { briefing: async () => [{ text: 'Learned', item: 'k_1' as never }] }
  const { app } = gatewayBench({ kind: 'socket', behind: { ways } }).app
  t.after(() => app.close())
  const briefed = async (session: string, names: readonly string[]): Promise<readonly boolean[]> => {
    const said: boolean[] = []
    for (const name of names) {
      const payload = { hook_event_name: name, session_id: session, cwd: '/shop', tool_input: { command: 'make' } }
      said.push((await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body.includes('Learned'))
    }
    return said
  }
  assert.deepEqual(await briefed('late', ['PreToolUse', 'PostToolUse', 'PostToolUse']), [false, true, false])
  assert.deepEqual(await briefed('early', ['SessionStart', 'PreToolUse', 'PostToolUse']), [true, false, false])
})

test('a failure that comes again gets the next known fix', async () => {
  const { send } = realGateway()
  const error = 'Error: the ledger of the shop is sealed'
  for (const run of ['make unseal', 'make ledger'])
    await send('POST', '/v1/items', { error, action: `Run ${run}`, commands: [{ run }] })
  const said: string[] = []
  for (let time = 0; time < 3; time++) {
    const event = { hook_event_name: 'PostToolUse', session_id: 's', tool_response: error }
    said.push(/`make \w+`/.exec((await send('POST', '/v1/hooks', event)).body)?.[0] ?? 'none')
  }
  assert.deepEqual(said.toSorted(), ['`make ledger`', '`make unseal`', 'none'])
})

test('an event that Copilot CLI sends to two hooks counts once', async (t) => {
  const ask = t.mock.fn(async () => ANSWER)
  const { app } = gatewayBench({ kind: 'socket', behind: { ask } }).app
  t.after(() => app.close())
  for (const second of [1, 1, 2, 2, 3]) {
    const timestamp = `2026-12-30T12:00:0${second}.000Z`
    const payload = { hook_event_name: 'PostToolUse', session_id: 's', timestamp, tool_response: ERROR }
    await app.inject({ method: 'POST', url: '/v1/hooks', payload })
  }
  assert.equal(ask.mock.callCount(), 3)
})

longTest('a long output is read from the file in which the agent saved it, and from no other', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-hooks-'))
  t.after(() => rmSync(folder, { recursive: true }))
  mkdirSync(join(folder, 'chat-session-resources/s'), { recursive: true })
  const saved = (name: string): string => {
    writeFileSync(join(folder, name), ERROR)
    return join(folder, name)
  }
  const copilot = (file: string): object => ({
    tool_response: `Output too large to read at once (22.6 KB). Saved to: ${file}\nstep 1\n<shellId: 0 completed with exit code 1>`,
  })
  const vscode = `Large tool result (9KB) written to file. Read it at: ${saved('chat-session-resources/s/content.txt')}`
  const claude = {
    tool_input: { command: 'make || true' },
    tool_response: { stdout: 'step 1', persistedOutputPath: saved('b1.txt') },
  }
  const own = copilot(saved('1-copilot-tool-output-a.txt'))
  for (const event of [own, { tool_response: vscode }, claude])
    assert.equal(await captured(t, event), `failed /shop ${ERROR}`)
  assert.equal(await captured(t, { tool_input: { command: 'git log' }, tool_response: vscode }), 'stepped /shop')

  const link = join(folder, '2-copilot-tool-output-a.txt')
  symlinkSync(saved('notes.txt'), link)
  symlinkSync(folder, join(folder, 'chat-session-resources/up'))
  saved('content.txt')
  const outside = ['..', 'up'].map((way) => `${folder}/chat-session-resources/${way}/content.txt`)
  for (const file of [join(folder, 'notes.txt'), link, ...outside, join(folder, '3-copilot-tool-output-a.txt')])
    assert.match(await captured(t, copilot(file)), /^failed \/shop Output too large/)

  const ask = async (_kind: string, { text: asked }: ResolveInput) => ({
    ...ANSWER,
    fixes: asked?.includes(ERROR) ? ANSWER.fixes : [],
  })
  const bench = gatewayBench({ behind: { ask: ask as never } })
  t.after(() => bench.app.app.close())
  const headers = { authorization: `Bearer ${bench.local}` }
  const payload = { hook_event_name: 'PostToolUse', ...own }
  const { body } = await bench.app.app.inject({ method: 'POST', url: '/v1/hooks', headers, payload })
  assert.equal(body, '{}', 'a caller with a key cannot make the node read files')
})

test('a slow command of Copilot CLI gets its fix when the agent reads the failure', async (t) => {
  const { app } = gatewayBench({ kind: 'socket', behind: { ask: async () => ANSWER } }).app
  t.after(() => app.close())
  const shown: boolean[] = []
  for (const end of ['<shellId: 0 completed with exit code 1>', '<shellId: 0 completed with exit code 0>', '']) {
    const payload = { hook_event_name: 'PostToolUse', tool_name: 'read_bash', tool_result: `${ERROR}\n${end}` }
    shown.push((await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body.includes('KNOWN FIX'))
  }
  assert.deepEqual(shown, [true, false, true])
})

test('the exit code of Copilot CLI overrides one in the output', async (t) => {
  const ended = (printed: number, real: number): object => ({
    tool_response: `${ERROR}\nExit code ${printed}\n<shellId: 0 completed with exit code ${real}>`,
  })
  assert.equal(await captured(t, ended(1, 0)), 'passed /shop')
  assert.equal(await captured(t, ended(0, 1)), `failed /shop ${ERROR}`)
})

test('only as much of a saved output is read as can be answered before the hook gives up', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-hooks-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const persistedOutputPath = join(folder, 'b1.txt')
  const output = 'compiling\n'.repeat(30_000) + ERROR
  writeFileSync(persistedOutputPath, output)
  const { tool_response: read } = await readSavedOutput({ tool_response: { persistedOutputPath } })
  assert.ok((read as { stdout: string }).stdout === output.slice(-64 * 1024))
})

test('a resumed session gets the briefing only if that has changed', async (t) => {
  let briefing = ''
  const ways = { briefing: async () => [{ text: briefing, item: briefing as never }] }
  const { app } = gatewayBench({ kind: 'socket', behind: { ways } }).app
  t.after(() => app.close())
  const said: boolean[] = []
  for (const [source, text] of [
    ['startup', 'Learned'],
    ['resume', 'Learned'],
    ['resume', 'Learned more'],
    ['compact', 'Learned more'],
  ] as const) {
    briefing = text
    // Without ids of their own, two starts in a row would count as one event.
    const payload = {
      hook_event_name: 'SessionStart',
      session_id: 's',
      cwd: '/shop',
      source,
      tool_use_id: said.length,
    }
    said.push((await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body.includes(text))
  }
  assert.deepEqual(said, [true, false, true, true])
})

test('the wait for permission is no part of a command', async (t) => {
  const passed = t.mock.fn(async (_ran: CommandRun) => undefined)
  const capture = { passed }
  const {
    app: { app },
    clock,
  } = gatewayBench({ kind: 'socket', behind: { capture } })
  t.after(() => app.close())
  const send = (event: object) =>
    app.inject({
      method: 'POST',
      url: '/v1/hooks',
      payload: { cwd: '/shop', tool_input: { command: 'make' }, ...event },
    })
  await send({ hook_event_name: 'PreToolUse' })
  clock.pass(60_000)
  await send({ hook_event_name: 'PostToolUse', tool_response: { stdout: '' }, duration_ms: 2_000 })
  assert.equal(passed.mock.calls[0]?.arguments[0].startedAt, clock.now() - 3_000)
})

test("a question has the folder that its command changes to, and only if it is the owner's", async (t) => {
  const folders: unknown[] = []
  const ask = async (_kind: string, { folder }: ResolveInput): Promise<unknown> => {
    folders.push(folder)
    return ANSWER
  }
  const [cwd, command] = [join(tmpdir(), 'shop'), 'cd docs && node build.js']
  for (const kind of ['socket', 'loopback'] as const) {
    const { app, keys } = gatewayBench({ kind, behind: { ask: ask as never } })
    t.after(() => app.app.close())
    const { key } = keys.make({ name: 'other', scopes: ['admin'], ttlMs: 60_000 })
    const headers = { 'mcp-swarm-folder': cwd, ...(kind === 'loopback' && { authorization: `Bearer ${key}` }) }
    const event = { hook_event_name: 'PostToolUseFailure', session_id: 's', cwd, tool_input: { command } }
    await app.app.inject({ method: 'POST', url: '/v1/hooks', headers, payload: { ...event, error: ERROR } })
    await app.app.inject({ method: 'POST', url: '/v1/explain', headers, payload: { command, error: ERROR } })
  }
  assert.deepEqual(folders, [join(cwd, 'docs'), join(cwd, 'docs'), undefined, undefined])
})

test('capture learns the files of an edit tool', async (t) => {
  const patch = '*** Begin Patch\n*** Update File: a.c\n@@\n-1\n+2\n*** Add File: b.c\n+3\n*** End Patch'
  for (const [tool, input, files] of [
    ['Edit', { path: 'a.c' }, 'a.c'],
    ['write', { filePath: 'a.c' }, 'a.c'],
    ['Edit', patch, 'a.c,b.c'],
    ['apply_patch', { patchText: patch }, 'a.c,b.c'],
    ['Read', { path: 'a.c' }, ''],
  ] as const)
    assert.equal(await captured(t, { hook_event_name: 'PostToolUse', tool_name: tool, tool_input: input }), files)
})

test('a command that Codex finished in the background is a step, unless it was rejected or began before the error', async (t) => {
  const steps: string[] = []
  const stepped = ({ command, cwd }: CommandRun): void => void steps.push(`${command} in ${cwd}`)
  const { app } = gatewayBench({
    kind: 'socket',
    behind: { capture: { stepped }, ask: async () => ANSWER },
  }).app
  t.after(() => app.close())
  const file = join(scratch(t), 'rollout-1.jsonl')
  const item = { type: 'CommandExecution', id: 'make slow', cwd: 'file:///shop/web', exit_code: 0 }
  const send = (name: string, command: string, error?: string): Promise<unknown> => {
    const event = { hook_event_name: name, session_id: 's', turn_id: '1', cwd: '/shop', transcript_path: file }
    const payload = { ...event, tool_use_id: command, tool_input: { command }, error }
    return app.inject({ method: 'POST', url: '/v1/hooks', payload })
  }
  await send('PreToolUse', 'make docs')
  await send('PostToolUse', 'make check', ERROR)
  for (const command of ['make slow', 'make rejected']) await send('PreToolUse', command)
  await send('PostToolUse', 'make all', ERROR)
  const lines = ['make docs', 'make slow'].map((id) => `${JSON.stringify({ payload: { item: { ...item, id } } })}\n`)
  writeFileSync(file, lines.join(''))
  for (const command of ['make', 'make test']) await send('PostToolUse', command)
  assert.deepEqual(steps, ['make slow in /shop/web'])
})

test('commands of one Cline call that fail in the same way get the fix once, and no warning', async (t) => {
  const { app, local } = gatewayBench({ behind: { ask: () => Promise.resolve(ANSWER as never) } })
  t.after(() => app.app.close())
  const runs = ['a', 'b', 'c'].map((name) => ({ query: `node ${name}.js`, result: ERROR, success: false }))
  const postToolUse = { toolName: 'run_commands', parameters: { commands: '[]' }, result: JSON.stringify(runs) }
  const { body } = await app.app.inject({
    method: 'POST',
    url: '/v1/hooks?client=cline',
    headers: { authorization: `Bearer ${local}` },
    payload: { taskId: 's', postToolUse },
  })
  assert.equal(body.match(/npm install left-pad/g)?.length, 1, body)
  assert.doesNotMatch(body, /same failure/)
})

test('a built-in fix is sent only if the team has confirmed it', async (t) => {
  assert.equal(await saidFor(t, { starter: true }), '{}')
  assert.match(await saidFor(t, { starter: true, evidence: { text: 'worked', worked: 1 } }), /npm install left-pad/)
})

test('a short patch comes with its fix', async (t) => {
  const patch = '--- a/a.js\n+++ b/a.js\n@@ -1 +1 @@\n-sum()\n+legacy.sum()\n'
  const said = await saidFor(t, { solution: { action: 'Change a.js:1.', patch }, from: { node: 'ana', at: 0 } })
  assert.match(said, /a\.js:\\n-sum\(\)\\n\+legacy\.sum\(\)/)
})
