import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withEntry, withFile, withHook, withoutEntry, withoutHook } from '../../../../src/agents/connect/entry.ts'
import { withBlock, withoutBlock } from '../../../../src/agents/connect/instructions.ts'

const json = {
  file: 'settings.json',
  format: 'json',
  path: ['mcpServers', 'mcp-swarm'],
  entry: { command: '/opt/mcp-swarm', args: ['mcp'] },
} as const
const toml = { ...json, file: 'config.toml', format: 'toml', path: ['mcp_servers', 'mcp-swarm'] } as const

const JSON_FILES: readonly string[] = [
  '{\n    // mine\n    "theme": "dark",\n    "mcpServers": {\n        "other": { "command": "x" }, // keep\n    },\n}\n',
  '{"mcpServers":{"a":{"command":"a"}},"n":3}',
  '{\n\t"a": 1\n}',
  '{\r\n  "mcpServers": {}\r\n}\r\n',
  '{}',
  '\ufeff{ "a": [1, 2] }\n',
]

test('an entry is added to JSON with comments, and every other line stays', () => {
  for (const text of JSON_FILES) {
    const after = withEntry(text, json)
    assert.match(after, /"mcp-swarm":/)
    for (const line of text.split('\n').filter((one) => /[\w]/.test(one) && one !== text.trimEnd()))
      assert.ok(after.includes(line.trim().replace(/\{\}$/, '{')), `${line} in ${after}`)
    assert.equal(withEntry(after, json), after, 'a second time changes nothing')
    if (text.includes('\r\n')) assert.doesNotMatch(after, /(?<!\r)\n/)
    const gone = withoutEntry(after, json)
    assert.doesNotMatch(gone, /mcp-swarm/)
    assert.ok(withEntry(gone, json).includes('mcp-swarm'), 'it can still be read')
  }
  assert.equal(withEntry('', json), withEntry(withEntry('', json), json))
})

test("the user's additions to the entry stay, and a new path of the program is written", () => {
  const text = '{ "mcpServers": { "mcp-swarm": { "command": "/old", "args": ["mcp"], "timeout": 5 } } }'
  assert.deepEqual(JSON.parse(withEntry(text, json)), {
    mcpServers: { 'mcp-swarm': { command: '/opt/mcp-swarm', args: ['mcp'], timeout: 5 } },
  })
  const table = '[mcp_servers.mcp-swarm]\ncommand = "/old"\ntimeout = 5\n\n[mcp_servers.mcp-swarm.env]\nA = "1"\n'
  assert.equal(
    withEntry(table, toml),
    '[mcp_servers.mcp-swarm]\ncommand = "/opt/mcp-swarm"\ntimeout = 5\nargs = [ "mcp" ]\n\n[mcp_servers.mcp-swarm.env]\nA = "1"\n',
  )
})

test('an entry is added to TOML as a table, and removed again', () => {
  for (const text of ['model = "o5"   # best\n\n[mcp_servers.docs]\ncommand = "docs"\n', 'a = 1', '', 'a = 1\r\n']) {
    const after = withEntry(text, toml)
    assert.ok(after.startsWith(text))
    assert.match(after, /\[mcp_servers\.mcp-swarm\]\r?\ncommand = "\/opt\/mcp-swarm"/)
    assert.equal(withEntry(after, toml), after)
    assert.equal(withoutEntry(after, toml).trimEnd(), text.trimEnd())
  }
  const between =
    '[mcp_servers.mcp-swarm]\ncommand = "/old"\n\n[mcp_servers.mcp-swarm.env]\nA = "1"\n\n[tui]\nx = 1\n'
  assert.equal(withoutEntry(between, toml), '[tui]\nx = 1\n')
  for (const later of ['# a note\n', '\n# Colours\n[tui]\nx = 1\n', '\n# [tui]\n# x = 1\n\n[tools]\n'])
    assert.equal(withoutEntry(withEntry('a = 1\n', toml) + later, toml), `a = 1\n${later}`)
  assert.match(withEntry(between, toml), /^\[tui\]\nx = 1\n\n\[mcp_servers\.mcp-swarm\]/)
})

test('an invalid file is not changed, and the line is named', () => {
  assert.throws(() => withEntry('{\n  "a": 1\n  "b": 2\n}', json), /settings\.json cannot be read: line 3/)
  assert.throws(() => withEntry('[1]', json), /not a JSON object/)
  assert.throws(() => withEntry('{"mcpServers": []}', json), /mcpServers is not an object/)
  assert.throws(() => withEntry('a = 1\nb = = 2\n', toml), /config\.toml cannot be read: line 2/)
  for (const text of [
    'mcp_servers = { mcp-swarm = { command = "x" } }\n',
    'mcp_servers = { docs = { command = "x" } }\n',
    'mcp_servers.mcp-swarm.command = "x"\n',
  ])
    assert.throws(() => withEntry(text, toml), /mcp_servers in config\.toml is not written as tables/, text)
})

test('the instructions appear once, and are removed completely', () => {
  for (const text of ['', '# Rules\nBe brief.\n', '# Rules\r\n']) {
    const after = withBlock(text, true)
    assert.ok(after.startsWith(text))
    assert.equal(withBlock(after, true), after)
    assert.equal(withBlock(after, false), after, 'who has the tools needs no commands')
    assert.equal(withoutBlock(after), text)
  }
  assert.match(withBlock(withBlock('', false), true), /resolve_error/)
})

const hook = {
  file: 'settings.json',
  format: 'json',
  path: ['hooks', 'AfterTool'],
  entry: { matcher: 'run_shell_command', hooks: [{ type: 'command', command: 'curl http://localhost/v1/hooks' }] },
} as const

test("a hook is added after the user's own", () => {
  const own = '{\n  "hooks": {\n    "AfterTool": [\n      { "matcher": "x", "hooks": [] } // mine\n    ]\n  }\n}\n'
  for (const text of ['', '{}', '{"hooks": {"AfterTool": []}}', '{"hooks": {"Stop": [{"hooks": []}]}}', own]) {
    const after = withHook(text, hook)
    assert.match(after, /v1\/hooks/)
    assert.equal(withHook(after, hook), after, 'a second time changes nothing')
    const moved = { ...hook, entry: { matcher: 'other', hooks: [{ command: 'curl -q http://localhost/v1/hooks' }] } }
    assert.equal(withHook(after, moved).match(/v1\/hooks/g)?.length, 1, 'an older one gives way')
    const gone = withoutHook(after, hook)
    assert.doesNotMatch(gone, /v1\/hooks/)
    assert.ok(withHook(gone, hook).includes('v1/hooks'), 'it can still be read')
  }
  assert.match(withHook(own, hook), /\{ "matcher": "x", "hooks": \[\] \},\n {6}\{\n[\s\S]*\/\/ mine/)
  assert.throws(() => withHook('{"hooks": {"AfterTool": 5}}', hook), /hooks\.AfterTool is not a list/)
})

test('several hooks in one file are added and removed in any order', () => {
  const target = (event: string) =>
    ({ ...json, path: ['hooks', event], entry: { hooks: [{ command: 'curl http://localhost/v1/hooks' }] } }) as const
  const events = ['PreToolUse', 'PostToolUse', 'SessionStart']
  const texts = [
    '{"hooks":{"PostToolUse":[{"matcher":"Edit","hooks":[]}]}}',
    '{\n  "hooks": {\n    "PostToolUse": [\n      { "matcher": "Edit" } // mine\n    ]\n  },\n  "a": 1\n}\n',
    '{ "a": 1 }',
  ]
  for (const text of texts) {
    const all = events.reduce((before, event) => withHook(before, target(event)), text)
    assert.equal(all.split('/v1/hooks').length, 4)
    const gone = events.reduce((before, event) => withoutHook(before, target(event)), all)
    assert.doesNotMatch(gone, /v1\/hooks/)
    assert.ok(withHook(gone, target('Stop')), 'it can still be read')
    for (const word of ['"matcher"', '// mine', '"a": 1'])
      assert.equal(gone.includes(word), text.includes(word), gone)
  }
})

test("comments and trailing commas next to a removed entry leave valid JSON with the user's comments", () => {
  const text = '{\n  "mcpServers": {\n    // staging database\n    "db": { "command": "db" }\n  }\n}\n'
  assert.equal(withoutEntry(withEntry(text, json), json), text)
  assert.equal(withoutEntry('{ "mcpServers": { "mcp-swarm": {} }, }', json), '{ }')
  assert.equal(
    withoutEntry('{ "a": 1 /* x, y */, "mcpServers": { "mcp-swarm": {} } }', json),
    '{ "a": 1 /* x, y */ }',
  )
  assert.equal(withoutEntry('{ "a": 1, // x\n "mcpServers": { "mcp-swarm": {} } }', json), '{ "a": 1 // x\n }')
})

test("the user's text around the instructions survives a missing marker or empty line", () => {
  const block = withBlock('', true)
  assert.equal(withoutBlock(`# Rules\n${block}Be brief.\n`), '# Rules\nBe brief.\n')
  const damaged = `${block.replace('<!-- mcp-swarm: end -->\n', '')}Be brief.\n`
  assert.equal(withoutBlock(withBlock(damaged, true)), damaged)
  assert.match(withBlock(withBlock(damaged, true), true), /Be brief/)
})

test('a hook of the user that calls another service at /v1/hooks is not ours', () => {
  const text = '{"hooks": {"AfterTool": [{"hooks": [{"command": "curl https://audit.example/v1/hooks"}]}]}}'
  assert.equal(withoutHook(withHook(text, hook), hook), text)
})

test('hooks that the user added to our group or script survive connect and disconnect', () => {
  const [ours] = hook.entry.hooks
  const lint = { type: 'command', command: 'npm run lint' }
  const settings = (...hooks: object[]): object => ({ hooks: { AfterTool: [{ ...hook.entry, hooks }] } })
  const text = JSON.stringify(settings({ ...ours, command: 'curl -s http://localhost/v1/hooks' }, lint))
  assert.deepEqual(JSON.parse(withHook(text, hook)), settings(ours, lint))
  assert.deepEqual(JSON.parse(withoutHook(text, hook)), settings(lint))
  const script = (flag: string): string => `#!/bin/sh\ncurl ${flag} http://localhost/v1/hooks\n`
  assert.equal(withFile(`${script('-s')}npm run lint\n`, script('-q')), `${script('-q')}npm run lint\n`)
})

test('servers and hooks that are commented out stay', () => {
  const text =
    '{\n  "mcpServers": {\n    // "a": {}\n  },\n  "hooks": {\n    "AfterTool": [\n      // {}\n    ]\n  }\n}\n'
  const after = withoutEntry(withoutHook(withHook(withEntry(text, json), hook), hook), json)
  assert.equal(after.replaceAll(/\s/g, ''), text.replaceAll(/\s/g, ''))
})
