import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { AGENT_HOMES, Home, until } from '../support/cli.ts'
import { longTest } from '../support/effort.ts'
import { HERE, THERE } from '../support/errors.ts'

/* Settings of agents are written, tested as the agent would use them, and restored. */

const FILES: Readonly<Record<string, string>> = {
  '.codex/config.toml': 'model = "o5"   # best\n\n[mcp_servers.docs]\ncommand = "docs"\n',
  '.codex/AGENTS.md': '# My rules\nBe brief.',
  '.gemini/settings.json': '{\n    // mine\n    "theme": "dark",\n}\n',
  '.claude.json': '{"numStartups": 3, "mcpServers": {"a": {"command": "a"}}}',
  '.cursor/mcp.json': '{"mcpServers": {}}',
  '.cursor/hooks.json': '{"version": 1, "hooks": {"stop": [{"command": "date"}]}}',
  '.cline/hooks/PostToolUse': '#!/bin/sh\ncat > /dev/null\n',
  '.copilot/config.json': '{}',
  '.config/Code/User/settings.json': '{}',
  '.config/opencode/opencode.json': '{}',
}

const contents = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      // The folder in which the node notes its state directory.
      .filter((entry) => entry.isFile() && !entry.parentPath.includes('.local'))
      .map((entry) => join(entry.parentPath, entry.name))
      .map((file) => [file.slice(folder.length), readFileSync(file, 'utf8')]),
  )

test('one command connects agents, and disconnect restores their files', async (t) => {
  const home = new Home(t)
  const user = join(home.dir, 'user')
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(user, name)), { recursive: true })
    writeFileSync(join(user, name), text)
  }
  const before = contents(user)
  const env = { HOME: user, PATH: '/usr/bin:/bin', XDG_CONFIG_HOME: '' }
  const run = (...args: string[]): ReturnType<Home['cli']> => home.cli(args, { cwd: user, env })

  assert.match((await run('connect')).stdout, /^found: Claude Code \(claude\), Codex .*Cursor .*Gemini CLI/)
  const planned = await run('connect', '--all', '--dry-run')
  assert.match(planned.stdout, /^\+ \[mcp_servers\.mcp-swarm\]$/m)
  assert.doesNotMatch(planned.stdout, /^- .*(?:best|mine|Be brief)/m, 'what stands on lines of its own stays')
  assert.equal(planned.stdout.split('.copilot/hooks/mcp-swarm.json').length, 2, 'a file of two agents is shown once')
  assert.deepEqual(contents(user), before, 'nothing is written')

  const connected = await run('connect', '--all')
  assert.equal(connected.code, 0, connected.stderr)
  assert.match(connected.stdout, /Codex skips new hooks until you trust them/)
  assert.match(connected.stdout, /tested: the server answers after \d+ ms, with \d+ tools/)
  assert.match(
    readFileSync(join(user, '.codex/config.toml'), 'utf8'),
    /^model = "o5" {3}# best\n[\s\S]*MCP_SWARM_STATE_DIR/,
  )
  assert.match(readFileSync(join(user, '.gemini/settings.json'), 'utf8'), /\/\/ mine/)
  for (const file of ['.cursor/hooks.json', '.cline/hooks/PreToolUse', '.config/opencode/plugins/mcp-swarm.js'])
    assert.match(readFileSync(join(user, file), 'utf8'), /\/v1\/hooks/, file)
  assert.doesNotMatch(readFileSync(join(user, '.cline/hooks/PostToolUse'), 'utf8'), /v1/, "a user's own script stays")
  assert.match(connected.stdout, /PostToolUse is your own script, so it has no hook.*\n {2}.*hook/)
  assert.match(connected.stdout, /Known fix/i)
  assert.doesNotMatch(
    (await run('report')).stdout,
    /EADDRINUSE|in use/,
    'the sample question is no error of the user',
  )
  assert.match((await run('connect', 'codex', '--no-hooks', '--no-test')).stderr, /stay.*mcp-swarm disconnect codex/)
  assert.match((await run('doctor')).stdout, /Codex +connected, but its hooks are not trusted/)
  const once = contents(user)
  assert.doesNotMatch((await run('connect', '--all', '--no-test')).stdout, /written/)
  assert.deepEqual(contents(user), once, 'a second time changes nothing')

  assert.match((await run('disconnect', '--dry-run')).stdout, /\.copilot\/hooks\/mcp-swarm\.json/)
  assert.deepEqual(contents(user), once)

  // VS Code reads the same hooks file.
  await run('disconnect', 'copilot')
  assert.ok(existsSync(join(user, '.copilot/hooks/mcp-swarm.json')))
  assert.ok(!existsSync(join(user, '.copilot/mcp-config.json')))

  // Changes that the user makes meanwhile are kept.
  const rules = join(user, '.codex/AGENTS.md')
  writeFileSync(rules, `${readFileSync(rules, 'utf8')}Be kind.\n`)
  assert.equal((await run('disconnect')).code, 0)
  const after = contents(user)
  assert.match(after['/.codex/AGENTS.md'] ?? '', /^# My rules\nBe brief\.\s+Be kind\.\n$/)
  assert.deepEqual({ ...after, '/.codex/AGENTS.md': FILES['.codex/AGENTS.md'] }, before)
  assert.match((await run('disconnect')).stdout, /no agent is connected/)
})

longTest(
  'agents are connected in the folders that their variables name, and cleaned after a second connect',
  async (t) => {
    const home = new Home(t)
    const user = join(home.dir, 'user')
    mkdirSync(join(user, '.vscode-server/data/User'), { recursive: true })
    const moved = Object.fromEntries(AGENT_HOMES.map((name) => [name, join(user, name)]))
    const env = { HOME: user, MCP_SWARM_STATE_DIR: join(home.dir, "o'"), ...moved }
    const connect = ['connect', 'claude', 'cline', 'codex', 'copilot', 'gemini', 'qwen', 'vscode', '--no-test']
    await home.cli([...connect, '--no-hooks'], { cwd: user, env })
    const settings = join(user, 'QWEN_HOME/settings.json')
    writeFileSync(settings, readFileSync(settings, 'utf8').replace('{', '{"theme": "dark",'))
    await home.cli(connect, { cwd: user, env })
    assert.deepEqual(readdirSync(user).sort(), ['.vscode-server', ...AGENT_HOMES])
    for (const file of [
      '.vscode-server/data/User/mcp.json',
      'CLAUDE_CONFIG_DIR/.claude.json',
      'COPILOT_HOME/mcp-config.json',
      'GEMINI_CLI_HOME/.gemini/settings.json',
    ])
      assert.ok(existsSync(join(user, file)), file)
    assert.equal(execFileSync(join(user, 'CLINE_DIR/hooks/PostToolUse'), { input: '{}', encoding: 'utf8' }), '')

    await home.cli(['disconnect'], { cwd: user, env })
    assert.deepEqual(Object.keys(contents(user)), ['/QWEN_HOME/settings.json'])
    assert.match(readFileSync(settings, 'utf8'), /dark/)
    assert.doesNotMatch(readFileSync(settings, 'utf8'), /mcp-swarm/)
  },
)

longTest('a broken settings file is named, and the other agents are connected', async (t) => {
  const home = new Home(t)
  const user = join(home.dir, 'user')
  mkdirSync(join(user, '.gemini'), { recursive: true })
  writeFileSync(join(user, '.gemini/settings.json'), '{ "a": 1 "b": 2 }')
  cpSync(join(user, '.gemini'), join(user, 'kept'), { recursive: true })
  const env = { HOME: user, PATH: '/usr/bin:/bin' }
  const { code, stderr, stdout } = await home.cli(['connect', 'gemini', 'codex', '--no-test'], { cwd: user, env })
  assert.notEqual(code, 0)
  assert.match(stderr, /\.gemini\/settings\.json cannot be read: line 1/)
  assert.match(stdout, /Codex +written/)
  assert.equal(existsSync(join(user, '.gemini/GEMINI.md')), false)
  assert.deepEqual(contents(join(user, '.gemini')), contents(join(user, 'kept')))
  assert.equal((await home.cli(['connect', 'gemini', '--no-test'], { cwd: user, env })).stdout, '')
  mkdirSync(join(user, '.cursor'))
  symlinkSync('mcp-of-another-disk.json', join(user, '.cursor/mcp.json'))
  const linked = await home.cli(['connect', 'cursor', '--no-test'], { cwd: user, env })
  assert.match(linked.stderr, /mcp\.json is a link to a file that does not exist/)
  assert.equal(readlinkSync(join(user, '.cursor/mcp.json')), 'mcp-of-another-disk.json')
  assert.match(
    (await home.cli(['connect', 'emacs'], { env })).stderr,
    /there is no agent "emacs"[\s\S]*claude, codex/,
  )
})

/** Data that Codex and Claude Code pass to a hook after a command. */
const event = (error: string, more: object = {}): string =>
  JSON.stringify({
    hook_event_name: 'PostToolUse',
    session_id: 's1',
    tool_name: 'Bash',
    tool_input: { command: 'npm test' },
    tool_response: error,
    ...more,
  })

test('an agent sees the known fix after a failed command', async (t) => {
  const home = new Home(t)
  const user = join(home.dir, 'user')
  mkdirSync(join(user, '.codex'), { recursive: true })
  const env = { HOME: user }
  await home.start('alpha')
  const { code, stderr } = await home.cli(['connect', 'codex', '--no-test', '--name', 'alpha'], { cwd: user, env })
  assert.equal(code, 0, stderr)
  const { hooks } = JSON.parse(readFileSync(join(user, '.codex/hooks.json'), 'utf8')) as {
    hooks: { PostToolUse: [{ hooks: [{ command: string }] }] }
  }
  const [{ command }] = hooks.PostToolUse[0].hooks
  writeFileSync(join(user, '.curlrc'), '--include\n')
  const run = (payload: string): string =>
    execFileSync('sh', ['-c', command], { input: payload, encoding: 'utf8', env: { ...home.env, ...env } })
  const said = (payload: string): string =>
    (JSON.parse(run(payload) || '{}') as { hookSpecificOutput?: { additionalContext: string } }).hookSpecificOutput
      ?.additionalContext ?? ''
  let sessions = 0
  const fail = (): string => said(event(THERE, { session_id: `s${sessions}` }))
  /** Tries new sessions until one gets a text: on a busy machine a hook may finish too late to print it. */
  const inNewSession = async (run: () => string): Promise<string> => {
    let text = ''
    await until('the hook says something', () => {
      sessions++
      return (text = run()) !== ''
    })
    return text
  }

  assert.deepEqual([fail(), fail(), fail()], ['', '', ''])
  const share = [
    'share',
    '--action',
    'tell everybody about it',
    '--run',
    'npm install left-pad',
    '--title',
    'left-pad is missing',
  ]
  assert.equal((await home.cli(share, { input: HERE })).code, 0)
  const known = await inNewSession(fail)
  assert.match(
    known,
    /KNOWN FIX for this failure, .*"left-pad is missing"[\s\S]*`npm install left-pad`[\s\S]*report_outcome with r_/,
  )
  assert.doesNotMatch(known, /everybody/, 'free text of others does not stand where it reads as an order')
  assert.doesNotMatch(known, /Call resolve_error/)
  assert.equal(fail(), '', 'it stands in the context of the session')
  assert.equal(said(event('all 12 tests passed')), '')
  assert.equal(said(event('', { error: THERE, is_interrupt: true })), '')
  await until('the verb says it too', async () =>
    (await home.cli(['hook'], { input: event(THERE, { session_id: `s${++sessions}` }) })).stdout.includes('left-pad'),
  )
  const [{ id = '' } = {}] = (await home.json<{ items: { id?: string }[] }>(['knowledge'])).items
  await home.cli(['knowledge', 'edit', id, '--from', '-'], { input: '{"solution":{"patch":"+import pad"}}' })
  assert.match(await inNewSession(fail), /\+import pad.*`npm install left-pad`/s, 'its commands are only a part')

  const [clone, ledger] = [join(user, 'shop'), 'Error: the ledger of the shop is out of balance']
  execFileSync('sh', ['-c', 'git init -q shop && git -C shop remote add origin https://example.org/acme/shop'], {
    cwd: user,
  })
  writeFileSync(join(clone, 'Makefile'), 'ledger:\n')
  await home.cli(['share', '--project', '--error', ledger, '--action', 'a', '--run', 'make ledger'], { cwd: clone })
  const failIn = (cwd: string): string => said(event(ledger, { cwd, session_id: `s${sessions}` }))
  assert.match(await inNewSession(() => failIn(clone)), /`make ledger`/, 'a fix of the project')
  sessions++
  assert.doesNotMatch(failIn(user), /make ledger/)

  const misspelt = await home.cli(['hook', '--client', 'cursr'], { input: event(THERE) })
  assert.deepEqual([misspelt.code, misspelt.stdout], [0, ''], 'another exit code would block the agent')
  assert.match(misspelt.stderr, /wrong --client: it must be one of cline, copilot, cursor/)

  await home.cli(['stop'])
  assert.deepEqual(
    [run(event(THERE)), (await home.cli(['hook'], { input: 'x' })).code],
    ['', 0],
    'silent without a node',
  )
})

longTest("the node that an agent starts has the user's settings and name", async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir, MCP_SWARM_NAME: 'atlas' }
  await home.cli(['config', 'set', 'share.visibility', 'private'], { env })
  // The test of `connect` starts the server as Codex does, with hardly any of the user's variables.
  await home.cli(['connect', 'codex'], { env })
  const body = { error: 'Error: the frobnicator is stuck', action: 'Oil it' }
  const { visibility } = await home.ask<{ visibility: string }>('/v1/items', { body, name: 'atlas' })
  assert.equal(visibility, 'private')
})
