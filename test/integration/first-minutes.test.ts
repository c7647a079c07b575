import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { Shop } from '../first-minutes/shop.ts'

const root = join(import.meta.dirname, '../..')
const PATH = join(root, 'bin') + delimiter + process.env['PATH']

test('a new user connects, captures a fix, gets it back, and asks why', async () => {
  const script = join(root, 'test/first-minutes/installed.ts')
  const { stdout } = await promisify(execFile)(process.execPath, [script], { env: { ...process.env, PATH } })
  assert.match(stdout, /work$/m)
})

/** Returns a session of Claude Code with these commands. One with an output has failed. */
const sessionOf = (cwd: string, commands: readonly (readonly [command: string, failure?: string])[]) =>
  commands
    .flatMap(([command, failure], id) => [
      { type: 'tool_use', id, name: 'Bash', input: { command } },
      { type: 'tool_result', tool_use_id: id, is_error: Boolean(failure), content: failure ?? 'done' },
    ])
    .map((part) => JSON.stringify({ cwd, timestamp: new Date().toISOString(), message: { content: [part] } }))
    .join('\n')

test('connect reads past sessions, and their ways reach subagents of that project only', () => {
  using shop = new Shop({ PATH, NO_COLOR: '1' })
  const sessions = join(shop.home, '.claude/projects/shop')
  mkdirSync(sessions, { recursive: true })
  const session = sessionOf(shop.folder, [
    ['python build.py', 'Exit code 127\nbash: python: command not found'],
    ['python3 build.py'],
    ['python3 -m pytest -q', 'Exit code 1\n/usr/bin/python3: No module named pytest'],
    ['pytest -q'],
    [
      'go test ./...',
      'Exit code 1\n--- FAIL: TestSendsInTime (0.10s)\n    mail_test.go:9: too late\nFAIL\nFAIL\tshop\t0.1s',
    ],
    ['go test ./...'],
    ['make deploy', 'Exit code 2\nError: the vault of the staging cluster is sealed'],
  ])
  for (const name of ['a', 'b', 'c']) writeFileSync(join(sessions, `${name}.jsonl`), session)
  shop.run('mcp-swarm start --detach && mcp-swarm project share')

  const { output } = shop.run(`printf 'y\\n' | script -qec 'mcp-swarm connect claude' /dev/null`)
  assert.match(output, /Read 3 sessions:/)
  assert.match(output, /works +`(?:python3|pytest)` instead of/)
  assert.match(output, /recurs +.*vault of the staging cluster is sealed/)
  assert.match(output, /flaky +.*TestSendsInTime/)
  const { items } = JSON.parse(shop.run('mcp-swarm knowledge list --tag way --json').output)
  assert.deepEqual(
    items.map((item: { scope: { visibility: string } }) => item.scope.visibility),
    ['private', 'private'],
  )

  const briefingIn = (cwd: string) => {
    let answer = ''
    // A node looks up the ways of a folder every two seconds at most.
    for (let id = 1; answer === '' && id < 200; id++)
      answer = shop.hook('mcp-swarm hook', { hook_event_name: 'SubagentStart', cwd, agent_id: `${cwd} ${id}` })
    return JSON.parse(answer).hookSpecificOutput.additionalContext
  }
  assert.match(briefingIn(shop.folder), /`pytest` worked here/)
  shop.run('git init -q ../blog')
  assert.equal(
    briefingIn(join(shop.home, 'blog')),
    'mcp-swarm, from earlier sessions:\n- `python3` worked here where `python` failed.',
  )
})
