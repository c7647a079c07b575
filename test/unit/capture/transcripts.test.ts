import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import Database from 'better-sqlite3'
import { causeInWords, fixOf, pastFixes, pastWays, transcripts } from '../../../src/capture/index.ts'

const time = (minute: number): string => `2026-12-22T05:${String(minute).padStart(2, '0')}:00.000Z`

/** A call and its result as Claude Code writes them. */
const claude = (id: number, name: string, input: object, content: string, isError = false): readonly object[] => [
  { cwd: '/shop', timestamp: time(id), message: { content: [{ type: 'tool_use', id, name, input }] } },
  {
    timestamp: time(id),
    message: { content: [{ type: 'tool_result', tool_use_id: id, content, is_error: isError }] },
  },
]
const codex = (id: number, cmd: string, exit: number, output: string): readonly object[] => [
  {
    timestamp: time(id),
    payload: { type: 'function_call', name: 'exec_command', call_id: id, arguments: JSON.stringify({ cmd }) },
  },
  {
    timestamp: time(id),
    payload: {
      type: 'function_call_output',
      call_id: id,
      output: `Wall time: 1 seconds\nProcess exited with code ${exit}\nOutput:\n${output}`,
    },
  },
]
const gemini = (id: number, command: string, output: string, more = {}): object => ({
  toolCalls: [
    {
      id,
      name: 'run_shell_command',
      args: { command, ...more },
      timestamp: time(id),
      result: [{ functionResponse: { response: { output } } }],
    },
  ],
})

/** Returns a home directory, and a function that writes a session into it. */
function sessions(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), 'sessions-'))
  t.after(() => rmSync(home, { recursive: true, force: true }))
  const write = (file: string, lines: readonly object[]): void => {
    mkdirSync(dirname(join(home, file)), { recursive: true })
    writeFileSync(join(home, file), lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  }
  return { home, write }
}

test('fixed failures are found in past sessions of agents', (t) => {
  const { home, write } = sessions(t)
  write('.claude/projects/-shop/a.jsonl', [
    ...claude(1, 'Bash', { command: 'make' }, "Exit code 2\nerror: unknown type name 'uint8_t'", true),
    ...claude(2, 'Edit', { file_path: 'a.c', old_string: 'int a;', new_string: '#include <stdint.h>\nint a;' }, 'ok'),
    ...claude(3, 'Bash', { command: 'make' }, 'done'),
    // This command never succeeds.
    ...claude(4, 'Bash', { command: 'make install' }, 'Exit code 1\nError: denied', true),
  ])
  write('.codex/sessions/2026/12/22/b.jsonl', [
    { payload: { cwd: '/shop' } },
    ...codex(1, 'npm test', 1, "Error: Cannot find module './schema'"),
    ...codex(2, 'npm run generate', 0, 'no error'),
    ...codex(3, 'npm test', 0, 'passed'),
  ])
  write('.gemini/tmp/shop/chats/c.jsonl', [
    gemini(1, 'pytest', 'Output: E  ModuleNotFoundError\nExit Code: 1'),
    gemini(2, 'ls', 'Output: a.py'),
    gemini(3, 'pytest', 'Output: 1 passed'),
  ])
  const found = [...transcripts(home)].map(({ agent, events }) => [
    agent,
    ...pastFixes(events).map(({ cause, failure }) => [failure.cwd, failure.output, causeInWords(cause)]),
  ])
  assert.deepEqual(found, [
    ['Claude Code', ['/shop', "error: unknown type name 'uint8_t'", '`#include <stdint.h>`']],
    ['Codex', ['/shop', "Error: Cannot find module './schema'", '`npm run generate`']],
    ['Gemini CLI'],
  ])
})

test('edits are named once, by their path in the project; plans of the agent are left out', (t) => {
  const { home, write } = sessions(t)
  const edit = (id: number, file: string) =>
    claude(id, 'Edit', { file_path: file, old_string: 'a()', new_string: `b${id}()` }, 'ok')
  write('.claude/projects/-shop/a.jsonl', [
    ...claude(1, 'Bash', { command: 'make' }, "Exit code 2\nerror: 'a' is not declared", true),
    ...edit(2, '/shop/src/a.c'),
    ...edit(3, '/shop/src/a.c'),
    ...edit(4, `${home}/.claude/plans/plan.txt`),
    ...claude(5, 'Bash', { command: 'make' }, 'done'),
  ])
  const [fix] = [...transcripts(home)].flatMap(({ events }) => pastFixes(events))
  assert.equal(fix && causeInWords(fix.cause), 'a change of src/a.c')
  assert.match(fix?.cause.patch ?? '', /^--- src\/a\.c\n/)
})

test('a command that was refused has not failed, and one that still runs has not succeeded', (t) => {
  const { home, write } = sessions(t)
  const ends = [
    ['Permission to use Bash with command make has been denied.', 'done'],
    ['<tool_use_error>InputValidationError: Bash failed</tool_use_error>', 'done'],
    ['Exit code 2\nError: no schema', 'Command running in background with ID: b1f2'],
    [
      'Exit code 2\nError: no schema',
      'Command did not complete within its 1s timeout and was moved to the background',
    ],
    ['Exit code 2\nError: no schema', 'Wall time: 10 seconds\nProcess running with session ID 47\nOutput:\n'],
  ] as const
  for (const [at, [first, last]] of ends.entries())
    write(`.claude/projects/-shop/${at}.jsonl`, [
      ...claude(1, 'Bash', { command: 'make' }, first, true),
      ...claude(2, 'Bash', { command: 'make schema' }, 'ok'),
      ...claude(3, 'Bash', { command: 'make' }, last),
    ])
  assert.deepEqual(
    [...transcripts(home)].map(({ events }) => pastFixes(events).length),
    [0, 0, 0, 0, 0],
  )
})

test('the output of the tool `shell` of Codex is read from its JSON', (t) => {
  const { home, write } = sessions(t)
  const shell = (id: number, line: string, exit: number, output: string): readonly object[] => [
    {
      payload: {
        type: 'function_call',
        name: 'shell',
        call_id: id,
        arguments: JSON.stringify({ command: ['bash', '-lc', line] }),
      },
    },
    {
      payload: {
        type: 'function_call_output',
        call_id: id,
        output: JSON.stringify({ output, metadata: { exit_code: exit } }),
      },
    },
  ]
  write('.codex/sessions/a.jsonl', [
    ...shell(1, 'pytest', 1, "KeyError: 'cache'\n"),
    ...shell(2, 'make cache', 0, ''),
    ...shell(3, 'pytest', 0, '3 passed, 0 failed'),
  ])
  const fixes = [...transcripts(home)].flatMap(({ events }) => pastFixes(events))
  assert.deepEqual(
    fixes.map(({ cause, failure }) => [failure.output, ...cause.steps]),
    [["KeyError: 'cache'", 'make cache']],
  )
})

test('a file that was not there yet is no error to be fixed', () => {
  const ran = (command: string, hasFailed = false) => ({ cwd: '/shop', command, output: 'error', hasFailed, at: 0 })
  const fixesOf = (command: string): number => pastFixes([ran(command, true), ran('make'), ran(command)]).length
  assert.deepEqual([fixesOf('ls dist'), fixesOf('node dist/a.js')], [0, 1])
})

test('a past failure whose output lacks its error has no fix', () => {
  const ran = (command: string, output = '', hasFailed = false) => ({
    cwd: '/shop',
    command,
    output,
    hasFailed,
    at: 0,
  })
  const fixesOf = (output: string): number =>
    pastFixes([ran('cargo build', output, true), ran('cargo add serde'), ran('cargo build')]).length
  const end = 'error: could not compile `shop` (bin "shop") due to 1 previous error'
  assert.deepEqual([fixesOf(end), fixesOf(`error[E0432]: unresolved import \`serde\`\n${end}`)], [0, 1])
})

test('a past command counts as the same behind `cd` and before a pipe', () => {
  const ran = (command: string, output: string) => ({ cwd: '/home', command, output, hasFailed: false, at: 0 })
  const [fix] = pastFixes([
    ran('cd /shop && npm test 2>&1 | tail -20', "Error: Cannot find module './schema'\n    at run (/shop/a.js:1:1)"),
    ran('cd /shop && npm run generate | tail -5', 'done'),
    ran('cd /shop && npm test | tail -1', 'Node.js v24.1.0'),
    ran('cd /shop/db && make seed', ''),
    ran('cd /shop && npm test', ''),
  ])
  assert.deepEqual(
    [fix?.failure.command, fix?.cause.steps],
    ['npm test', ['npm run generate', '(cd db && make seed)']],
  )
})

test('errors that follow each other, and a fix in one line with the command, are found', () => {
  const ran = (command: string, output = '') => ({ cwd: '/shop', command, output, hasFailed: output !== '', at: 0 })
  const fixes = pastFixes([
    ran('npm start', 'Error: no client'),
    ran('make client'),
    ran('npm start', 'Error: no schema'),
    ran('make schema && npm start'),
  ])
  assert.deepEqual(
    fixes.map(({ cause, failure }) => [failure.output, ...cause.steps]),
    [
      ['Error: no client', 'make client', 'make schema'],
      ['Error: no schema', 'make schema'],
    ],
  )
})

test('a command that is too long for an item is neither a step nor a check', () => {
  const ran = (command: string, output = '') => ({ cwd: '/shop', command, output, hasFailed: output !== '', at: 0 })
  const long = `node build.js${' part'.repeat(100)}`
  assert.deepEqual(pastFixes([ran('make', 'Error: no schema'), ran(long), ran('make')]), [])
  const fixes = pastFixes([ran(long, 'Error: no schema'), ran('make schema'), ran(long)])
  assert.deepEqual(
    fixes.map(({ cause, failure }) => 'verify' in fixOf(cause, failure)),
    [false],
  )
})

const fixesIn = (home: string, env = {}): readonly (readonly string[])[] =>
  [...transcripts(home, env)]
    .flatMap(({ events }) => pastFixes(events))
    .map(({ cause, failure }) => [failure.cwd, failure.output, causeInWords(cause)])

test('commands of Codex that end after their call, and its changes of files, are read in CODEX_HOME', (t) => {
  const { home, write } = sessions(t)
  const item = (fields: object): object => ({ payload: { type: 'item_completed', item: fields } })
  const make = (exit: number, output: string): object =>
    item({
      type: 'CommandExecution',
      command: ['/bin/bash', '-lc', 'make'],
      cwd: 'file:///the%20shop',
      aggregated_output: output,
      exit_code: exit,
    })
  const changes = {
    '/the shop/a.c': { type: 'update', unified_diff: '@@ -1 +1,2 @@\n+#include <stdint.h>\n int a;\n' },
  }
  write('elsewhere/sessions/a.jsonl', [
    make(2, 'error: no type'),
    item({ type: 'FileChange', changes, status: 'completed' }),
    make(0, ''),
  ])
  assert.deepEqual(fixesIn(home, { CODEX_HOME: join(home, 'elsewhere') }), [
    ['/the shop', 'error: no type', '`#include <stdint.h>`'],
  ])
})

test('commands of Gemini CLI have their folder, and an edit that failed is no fix', (t) => {
  const { home, write } = sessions(t)
  const ended = 'Process Group PGID: 7'
  const refused = { functionResponse: { response: { error: 'Failed to edit, 0 occurrences found' } } }
  write('.gemini/tmp/shop/chats/c.jsonl', [
    gemini(1, 'make', `Output: Error: no schema\nExit Code: 2\n${ended}`),
    { toolCalls: [{ id: 2, name: 'replace', args: { file_path: 'a.c', new_string: 'a' }, result: [refused] }] },
    gemini(3, 'make schema', `Output: (empty)\n${ended}`, { dir_path: 'db' }),
    gemini(4, 'make', `Output: shows an error: ok\n${ended}`),
  ])
  writeFileSync(join(home, '.gemini/tmp/shop/.project_root'), '/shop')
  assert.deepEqual(fixesIn(home), [['/shop', 'Error: no schema', '`(cd db && make schema)`']])
})

test('a session of Gemini CLI that is one document is read', (t) => {
  const { home, write } = sessions(t)
  const messages = [
    gemini(1, 'make', 'Output: Error: no schema\nExit Code: 2'),
    gemini(2, 'make schema', 'Output: ok'),
  ]
  write('.gemini/tmp/shop/chats/c.json', [{ messages: [...messages, gemini(3, 'make', 'Output: ok')] }])
  writeFileSync(join(home, '.gemini/tmp/shop/.project_root'), '/shop')
  assert.deepEqual(fixesIn(home), [['/shop', 'Error: no schema', '`make schema`']])
})

test('commands and patches of OpenCode are read from its database in XDG_DATA_HOME', (t) => {
  const { home } = sessions(t)
  mkdirSync(join(home, 'opencode'))
  const database = new Database(join(home, 'opencode', 'opencode.db'))
  t.after(() => database.close())
  database.exec(`CREATE TABLE session (id, directory); INSERT INTO session VALUES ('s', '/shop');
    CREATE TABLE part (session_id, time_created, data)`)
  const input = { command: 'make', workdir: 'lib' }
  const patchText = '*** Begin Patch\n*** Update File: a.c\n@@\n+#include <stdint.h>\n*** End Patch'
  for (const [at, [tool, state]] of (
    [
      ['bash', { input, output: 'error: no type', metadata: { exit: 2 } }],
      ['apply_patch', { input: { patchText } }],
      ['bash', { input, output: '', metadata: { exit: 0 } }],
      ['bash', { input, output: 'error: no bool', metadata: { exit: 2 } }],
      ['read', { input: { filePath: '.env' } }],
      ['edit', { input: { filePath: 'a.c', oldString: 'int a;', newString: '#include <stdbool.h>\nint a;' } }],
      ['bash', { input, output: '', metadata: { exit: 0 } }],
    ] as const
  ).entries())
    database
      .prepare("INSERT INTO part VALUES ('s', ?, ?)")
      .run(at, JSON.stringify({ type: 'tool', tool, state: { status: 'completed', ...state } }))
  assert.deepEqual(fixesIn(home, { XDG_DATA_HOME: home }), [
    ['/shop/lib', 'error: no type', '`#include <stdint.h>`'],
    ['/shop/lib', 'error: no bool', '`#include <stdbool.h>`'],
  ])
})

test('a step is not taken for the fix beside an edit by a command, or if it ran in another project', () => {
  const ran = (command: string, output = '') => ({ cwd: '/shop', command, output, hasFailed: output !== '', at: 0 })
  const fixesAfter = (...lines: string[]): number =>
    pastFixes([ran('make', 'Error: no schema'), ...lines.map((line) => ran(line)), ran('make')]).length
  assert.deepEqual(
    [
      fixesAfter('npm ci', 'sed -n 1,9p a.c'),
      fixesAfter('npm ci', 'sed -i s/a/b/ a.c'),
      fixesAfter('cd /blog && npm ci'),
    ],
    [1, 0, 0],
  )
})

test('sessions are found in a home whose name looks like a glob pattern', (t) => {
  const home = mkdtempSync(join(tmpdir(), 'ann [work] '))
  t.after(() => rmSync(home, { recursive: true }))
  mkdirSync(join(home, '.claude/projects/shop'), { recursive: true })
  writeFileSync(join(home, '.claude/projects/shop/1.jsonl'), '')
  assert.equal([...transcripts(home)].length, 1)
})

/** A call of Codex and its answer. A text is the input of a tool that takes no JSON. */
const called = (id: number, name: string, input: object | string, output: unknown): readonly object[] => [
  {
    payload: {
      type: 'function_call',
      name,
      call_id: id,
      ...(typeof input === 'string' ? { input } : { arguments: JSON.stringify(input) }),
    },
  },
  { payload: { type: 'function_call_output', call_id: id, output } },
]

function eventsOfCodex(t: TestContext, lines: readonly object[]): readonly unknown[] {
  const { home, write } = sessions(t)
  write('.codex/sessions/a.jsonl', lines)
  return [...transcripts(home)]
    .flatMap(({ events }) => events)
    .map((one) => ('command' in one ? [one.command, one.hasFailed, one.output] : 'file' in one && one.file))
}

test('a long command of Codex ends in the call that waits for it', (t) => {
  const events = eventsOfCodex(t, [
    ...called(1, 'exec_command', { cmd: 'make' }, 'Process running with session ID 47\nOutput:\nerror: no type'),
    ...called(2, 'exec_command', { cmd: 'make gen' }, 'Process exited with code 0\nOutput:\n'),
    ...called(3, 'write_stdin', { session_id: 47 }, 'Process exited with code 2\nOutput:\nstopped'),
  ])
  assert.deepEqual(events, [
    ['make gen', false, ''],
    ['make', true, 'error: no type\n\nstopped'],
  ])
})

test('patches of Codex count if they were applied, also through the shell; refused commands do not', (t) => {
  const patch = (file: string): string => `*** Begin Patch\n*** Update File: ${file}\n@@\n+int a;\n*** End Patch`
  const events = eventsOfCodex(t, [
    ...called(1, 'apply_patch', patch('a.c'), 'apply_patch verification failed: Failed to find expected lines'),
    ...called(2, 'shell', { command: ['apply_patch', patch('b.c')] }, 'Success. Updated the following files:'),
    ...called(3, 'shell_command', { command: 'make' }, 'Wall time: 0.9 seconds\naborted by user'),
    ...called(4, 'shell', { command: ['npm', 'ci'] }, 'Exit code: 0\nTotal output lines: 900\nOutput:\nok'),
  ])
  assert.deepEqual(events, ['b.c', ['npm ci', false, 'ok']])
})

test('commands and patches in the scripts of Codex are read', (t) => {
  const ended = [{ text: 'Script completed\nWall time 0.2 seconds\nOutput:\n' }]
  const events = eventsOfCodex(t, [
    ...called(1, 'exec', 'text(await tools.exec_command({ cmd: "make \\"all\\"" }))', [
      ...ended,
      { text: JSON.stringify({ exit_code: 2, output: 'no type' }) },
    ]),
    { payload: { type: 'patch_apply_end', call_id: 'x', success: true, changes: { 'a.c': { content: 'int a;' } } } },
    ...called(3, 'exec', 'text((await tools.exec_command({ cmd: "git show" })).output)', [{ text: '+throw error' }]),
    // The output of several commands cannot be told apart.
    ...called(2, 'exec', 'await tools.exec_command({ cmd: "a" }); await tools.exec_command({ cmd: "b" })', ended),
  ])
  assert.deepEqual(events, [['make "all"', true, 'no type'], 'a.c'])
})

test('nothing is found in a session if files may have changed unseen', (t) => {
  const foundWith = (between: readonly object[], last: object = {}): number => {
    const { home, write } = sessions(t)
    const bash = (id: number, command: string, error?: string, more = {}): readonly object[] =>
      claude(id, 'Bash', { command }, error ?? '', error !== undefined).map((line) => ({
        ...line,
        gitBranch: 'a',
        ...more,
      }))
    write('.claude/projects/-shop/a.jsonl', [
      ...bash(1, 'make', 'Exit code 2\nError: the schema is missing'),
      ...bash(2, 'make schema'),
      ...between,
      ...bash(4, 'make', undefined, last),
    ])
    return [...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length
  }
  assert.equal(foundWith(claude(3, 'Task', { subagent_type: 'Explore' }, 'ok')), 1)
  assert.equal(foundWith(claude(3, 'Workflow', {}, 'ok')), 0)
  const unseen = [
    foundWith(claude(3, 'Task', {}, 'ok')),
    foundWith(claude(3, 'mcp__filesystem__edit_file', {}, 'ok')),
    foundWith(claude(3, 'Edit', { file_path: '/shop/.env', old_string: 'A=1', new_string: 'A=2' }, 'ok')),
    foundWith([], { gitBranch: 'b' }),
    foundWith([], { timestamp: '2026-12-23T11:00:00.000Z' }),
  ]
  assert.deepEqual(unseen, [0, 0, 0, 0, 0])
})

test('a past command that passed only outside the sandbox has no fix', (t) => {
  const { home, write } = sessions(t)
  const ran = (id: string, cmd: string, exit: number, more = {}): readonly object[] => [
    { payload: { type: 'function_call', call_id: id, arguments: JSON.stringify({ cmd, ...more }) } },
    {
      payload: {
        item: { id, command: ['sh', '-c', cmd], cwd: '/shop', exit_code: exit, aggregated_output: 'error: EPERM' },
      },
    },
  ]
  const counts = [false, true].map((isOutside) => {
    write('.claude/projects/-shop/a.jsonl', [
      ...claude(1, 'Bash', { command: 'make' }, 'Exit code 2\nerror: EPERM', true),
      ...claude(2, 'Bash', { command: 'npm rebuild' }, 'ok'),
      ...claude(3, 'Bash', { command: 'make', dangerouslyDisableSandbox: isOutside }, 'ok'),
    ])
    write('.codex/sessions/a.jsonl', [
      ...ran('a', 'make', 2),
      ...ran('b', 'npm rebuild', 0),
      ...ran('c', 'make', 0, { sandbox_permissions: isOutside ? 'require_escalated' : 'use_default' }),
    ])
    return [...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length
  })
  assert.deepEqual(counts, [2, 0])
})

test('a past failure of Codex has no fix if a subagent worked before the success', (t) => {
  const { home, write } = sessions(t)
  const ran = (cmd: string, exit: number): object => ({
    payload: { item: { command: ['sh', '-c', cmd], cwd: '/shop', exit_code: exit, aggregated_output: 'error: EIO' } },
  })
  const subagent = { payload: { item: { type: 'CollabAgentToolCall', tool: 'spawn_agent', status: 'completed' } } }
  const counts = [[], [subagent]].map((between) => {
    write('.codex/sessions/a.jsonl', [ran('make', 2), ran('npm rebuild', 0), ...between, ran('make', 0)])
    return [...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length
  })
  assert.deepEqual(counts, [1, 0])
})

test('a past failure of Claude Code has no fix if the user ran a command before the success', (t) => {
  const { home, write } = sessions(t)
  const counts = ['ls', 'gcloud auth login'].map((line) => {
    write('.claude/projects/-shop/a.jsonl', [
      ...claude(1, 'Bash', { command: 'make' }, 'Exit code 2\nerror: EIO', true),
      ...claude(2, 'Bash', { command: 'npm rebuild' }, 'ok'),
      { message: { content: `<bash-input>${line}</bash-input>` } },
      ...claude(3, 'Bash', { command: 'make' }, 'ok'),
    ])
    return [...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length
  })
  assert.deepEqual(counts, [1, 0])
})

test('a past failure has no fix if the user says that they changed something', (t) => {
  const { home, write } = sessions(t)
  const others = ['That is how we fixed it last time', 'Check whether it is running now', '<note>\nI added it</note>']
  const counts = [...others, 'postgres was down, I started it', 'It should work now'].map((text) => {
    write('.claude/projects/-shop/a.jsonl', [
      ...claude(1, 'Bash', { command: 'make' }, 'Exit code 2\nerror: EIO', true),
      ...claude(2, 'Bash', { command: 'npm rebuild' }, 'ok'),
      { type: 'user', message: { content: text } },
      ...claude(3, 'Bash', { command: 'make' }, 'ok'),
    ])
    write('.codex/sessions/a.jsonl', [
      { payload: { cwd: '/shop' } },
      ...codex(1, 'make', 2, 'error: EIO'),
      ...codex(2, 'npm rebuild', 0, 'ok'),
      { payload: { type: 'message', role: 'user', content: [{ type: 'input_text', text }] } },
      ...codex(3, 'make', 0, 'ok'),
    ])
    write('.gemini/tmp/shop/chats/a.jsonl', [
      gemini(1, 'make', 'Output: error: EIO\nExit Code: 2'),
      gemini(2, 'npm rebuild', 'Output: ok'),
      { type: 'user', content: [{ text }] },
      gemini(3, 'make', 'Output: ok'),
    ])
    return [...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length
  })
  assert.deepEqual(counts, [3, 3, 3, 0, 0])
})

test('an installation that changed nothing is no fix', (t) => {
  const { home, write } = sessions(t)
  const cases = [
    ['Error: connect ECONNREFUSED 127.0.0.1:5432', 'up to date, audited 300 packages in 1s', 0],
    ['Error: the client was not generated', '> shop@1.0.0 postinstall\n> prisma generate\n\nup to date in 1s', 1],
    ['Error: the lockfile is not in sync', 'up to date in 1s', 1],
    ['Error: the client is too old', 'changed 1 package in 1s', 1],
  ] as const
  for (const [error, output, count] of cases) {
    write('.claude/projects/-shop/a.jsonl', [
      ...claude(1, 'Bash', { command: 'make' }, `Exit code 2\n${error}`, true),
      ...claude(2, 'Bash', { command: 'npm install' }, output),
      ...claude(3, 'Bash', { command: 'make' }, 'ok'),
    ])
    assert.equal([...transcripts(home)].flatMap(({ events }) => pastFixes(events)).length, count, error)
  }
})

test('another form that worked is found in a past session, unless an edit came between', async (t) => {
  const { home, write } = sessions(t)
  const failure = claude(
    1,
    'Bash',
    { command: 'pytest -q' },
    "Exit code 1\nImportError: No module named 'django'",
    true,
  )
  const edit = claude(2, 'Edit', { file_path: '/shop/a.py', old_string: 'a', new_string: 'b' }, 'done')
  const success = claude(3, 'Bash', { command: 'uv run pytest' }, '3 passed')
  write('.claude/projects/shop/one.jsonl', [...failure, ...success])
  write('.claude/projects/shop/two.jsonl', [...failure, ...edit, ...success])
  const found = await Promise.all([...transcripts(home)].map(({ events }) => pastWays(events)))
  assert.equal(found.length, 2)
  assert.deepEqual(
    found.flat().map(({ way }) => way),
    [{ fails: 'pytest', works: 'uv run pytest', isOfMachine: false }],
  )
})
