import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { zstdCompressSync } from 'node:zlib'
import Database from 'better-sqlite3'
import { transcripts } from '../../../src/capture/index.ts'
import { CLIENTS, type EntryTarget } from '../../../src/agents/clients/index.ts'
import { withHook, withoutHook } from '../../../src/agents/connect/entry.ts'
import { scratch } from '../../support/storage.ts'

/** Returns the commands with their result, and the edited files, of all sessions in a home. */
const eventsIn = (home: string): readonly string[] =>
  [...transcripts(home)]
    .flatMap(({ events }) => events)
    .map((one) =>
      'command' in one ? `${one.command} ${one.hasFailed} ${one.output}` : 'file' in one ? one.file : '',
    )

const hooksOf = (id: string, command: string): readonly EntryTarget[] =>
  CLIENTS.find((one) => one.id === id)
    ?.hooks?.('user', { home: '/home/a', env: {}, project: '/shop', platform: 'linux' }, () => command)
    .filter((one) => 'entry' in one) ?? []

test('archived and compressed sessions of Codex are read', (t) => {
  const home = scratch(t)
  const line = (program: string): string =>
    JSON.stringify({ payload: { item: { command: [program], exit_code: 0, aggregated_output: 'ok' } } })
  for (const [name, content] of [
    ['archived_sessions/a.jsonl', line('make')],
    ['sessions/2027/b.jsonl.zst', zstdCompressSync(line('ninja'))],
    ['sessions/2027/c.jsonl.zst', 'damaged'],
  ] as const) {
    mkdirSync(dirname(join(home, '.codex', name)), { recursive: true })
    writeFileSync(join(home, '.codex', name), content)
  }
  assert.deepEqual(eventsIn(home).toSorted(), ['make false ok', 'ninja false ok'])
})

test('sessions of OpenCode 2 are read', (t) => {
  const home = scratch(t)
  mkdirSync(join(home, '.local/share/opencode'), { recursive: true })
  const database = new Database(join(home, '.local/share/opencode/opencode.db'))
  database.exec(`CREATE TABLE session_v2 (id, directory); INSERT INTO session_v2 VALUES ('s', '/shop');
    CREATE TABLE session_message (session_id, type, seq, time_created, data)`)
  const call = (name: string, input: object, exit?: number, ...texts: string[]): object => ({
    type: 'tool',
    name,
    state: { status: 'completed', input, metadata: { exit }, content: texts.map((text) => ({ type: 'text', text })) },
  })
  const content = [
    call('shell', { command: 'make' }, 2, 'error: no type', 'Exited with code 2'),
    call('read', { path: 'b.c' }),
    call('edit', { path: 'a.c', oldString: 'a', newString: 'b' }),
    call('shell', { command: 'make' }, 0, 'done'),
  ]
  database.prepare("INSERT INTO session_message VALUES ('s', 'assistant', 1, 1, ?)").run(JSON.stringify({ content }))
  database.close()
  assert.deepEqual(eventsIn(home), ['make true error: no type', 'a.c', 'make false done'])
})

test("the hook before a command of Cursor neither blocks nor allows it, whatever the node's answer is", () => {
  for (const hook of ['echo {}', 'true', 'sh -c "exit 2"']) {
    const { entry } = hooksOf('cursor', hook).find(({ path }) => path.includes('preToolUse')) ?? assert.fail()
    const { status, stdout } = spawnSync('sh', ['-c', (entry as { command: string }).command], { encoding: 'utf8' })
    assert.deepEqual([status, stdout], [1, ''])
  }
})

test('both hooks of Claude Code after a tool are written once, and removed', () => {
  const hooks = hooksOf('claude', 'mcp-swarm hook')
  const written = hooks.reduce(withHook, '{}')
  const { hooks: lists } = JSON.parse(written) as { hooks: Record<string, { matcher: string }[]> }
  assert.deepEqual(
    lists['PostToolUse']?.map(({ matcher }) => matcher),
    ['Bash|PowerShell', 'Read'],
  )
  assert.equal(hooks.reduce(withHook, written), written)
  assert.doesNotMatch(hooks.reduce(withoutHook, written), /mcp-swarm/)
})
