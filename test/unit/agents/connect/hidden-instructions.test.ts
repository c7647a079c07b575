import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import {
  type ClientScope,
  clientsNamed,
  Connections,
  inspect,
  isConnected,
  planConnect,
} from '../../../../src/agents/connect/index.ts'

const RULES = 'Never push to main.\n'
const SERVER = { command: 'mcp-swarm', args: ['mcp'], env: {}, hook: undefined }
const OPENCODE = { '.config/opencode/opencode.json': '{}' }
const CODEX = { '.codex/config.toml': 'project_doc_fallback_filenames = [\n  "CLAUDE.md",\n]\n' }

/** Creates a home folder with these files; its project is `shop`. */
function homeWith(t: TestContext, files: Readonly<Record<string, string>>, agent: string) {
  const home = mkdtempSync(join(tmpdir(), 'mcp-swarm-agents-'))
  t.after(() => rmSync(home, { recursive: true }))
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(home, name)), { recursive: true })
    writeFileSync(join(home, name), text)
  }
  for (const [name, text] of Object.entries(files)) write(name, text)
  const place = { home, project: join(home, 'shop'), env: {}, platform: 'linux' } as const
  const connections = new Connections(home)
  const [client] = clientsNamed([agent])
  assert.ok(client)
  return {
    write,
    has: (name: string) => existsSync(join(home, name)),
    isConnected: () => isConnected(client, place),
    read: (name: string) => (existsSync(join(home, name)) ? readFileSync(join(home, name), 'utf8') : undefined),
    connect(scope: ClientScope) {
      const changes = planConnect(client, scope, place, SERVER)
      for (const change of changes) connections.apply(change)
      return changes.flatMap(({ next }) => next?.replaceAll(`${home}/`, '') ?? [])
    },
    disconnect() {
      for (const change of connections.disconnecting(client, place)) connections.release(change)
      connections.save()
    },
    faults: () =>
      inspect(client, place, connections.filesOf(client), { sockets: [], faultOf: () => undefined }).faults.map(
        ({ why }) => why.replaceAll(`${home}/`, ''),
      ),
  }
}

/** Connected agent, scope, settings that show the installed agents, the user's file, and the file that would hide it. */
const CASES = [
  ['claude', 'project', { '.claude.json': '{}' }, 'shop/AGENTS.md', 'shop/CLAUDE.md'],
  ['opencode', 'user', OPENCODE, '.claude/CLAUDE.md', '.config/opencode/AGENTS.md'],
  ['opencode', 'project', OPENCODE, 'shop/CLAUDE.md', 'shop/AGENTS.md'],
  ['cursor', 'project', OPENCODE, 'shop/CLAUDE.md', 'shop/AGENTS.md'],
  ['codex', 'project', CODEX, 'shop/CLAUDE.md', 'shop/AGENTS.md'],
] as const

for (const [agent, scope, installed, own, hiding] of CASES) {
  test(`connecting ${agent} does not create ${hiding}, which would hide ${own}`, (t) => {
    const home = homeWith(t, { ...installed, [own]: RULES }, agent)
    home.connect(scope)
    home.connect(scope)
    assert.equal(home.read(hiding), undefined)
    assert.match(
      home.read(own) ?? '',
      /^Never push to main\.\n\n<!-- mcp-swarm: begin[^<]*<!-- mcp-swarm: end -->\n$/,
    )
    assert.deepEqual(home.faults(), [])
    home.disconnect()
    assert.equal(home.read(own), RULES)
  })

  test(`${own}, written after connecting ${agent}, is reported as hidden`, (t) => {
    const home = homeWith(t, installed, agent)
    home.connect(scope)
    assert.deepEqual(home.faults(), [])
    home.write(own, RULES)
    assert.match(home.faults().join('\n'), new RegExp(`^[\\w ]+ reads ${hiding} instead of ${own}$`))
    home.write(hiding, `${home.read(hiding)}@${own}\n`)
    assert.deepEqual(home.faults(), [], 'a file that the user has edited is their choice')
  })
}

for (const [agent, scope, installed, own, hiding] of [
  ['claude', 'project', { '.claude/CLAUDE.md': RULES }, 'AGENTS.md', 'shop/CLAUDE.md'],
  ['agents-md', 'user', { ...OPENCODE, '.git/HEAD': '' }, 'CLAUDE.md', 'shop/AGENTS.md'],
] as const)
  test(`connecting ${agent} in a project neither changes nor hides the ${own} of a folder above`, (t) => {
    const home = homeWith(t, { ...installed, [own]: RULES }, agent)
    assert.match(home.connect(scope).join(), new RegExp(`^${hiding} was not created: .* instead of ${own}`))
    assert.deepEqual([home.read(own), home.read(hiding), home.faults()], [RULES, undefined, []])
    home.write(hiding, RULES)
    assert.deepEqual(home.connect(scope), [])
    assert.match(home.read(hiding) ?? '', /mcp-swarm: begin/)
    home.write(hiding, home.read(hiding)?.replace(RULES, '') ?? '')
    assert.match(home.faults().join(), new RegExp(`reads ${hiding} instead of ${own}$`))
  })

test("an agent gets its own file if no installed agent reads the user's", (t) => {
  const cases = [
    ['codex', { '.codex/config.toml': '', 'shop/CLAUDE.md': RULES }, 'shop/AGENTS.md'],
    ['claude', { 'shop/AGENTS.md': RULES, 'shop/CLAUDE.local.md': RULES, '.claude.json': '{}' }, 'shop/CLAUDE.md'],
    ['claude', { 'shop/AGENTS.md': RULES, 'CLAUDE.md': RULES, '.claude.json': '{}' }, 'shop/CLAUDE.md'],
    ['opencode', { ...OPENCODE, 'shop/.git/HEAD': '', 'CLAUDE.md': RULES }, 'shop/AGENTS.md'],
  ] as const
  for (const [agent, files, created] of cases) {
    const home = homeWith(t, files, agent)
    home.connect('project')
    assert.match(home.read(created) ?? '', /resolve_error/)
  }
})

test('an agent counts as connected until `disconnect`, which removes only the folders that `connect` created', (t) => {
  for (const [agent, scope, created] of [
    ['opencode', 'user', '.config'],
    ['codex', 'project', 'shop/.codex'],
    ['agents-md', 'project', 'shop/AGENTS.md'],
  ] as const) {
    const home = homeWith(t, { 'shop/a.txt': '' }, agent)
    home.connect(scope)
    assert.deepEqual([home.isConnected(), home.has(created)], [true, true], agent)
    home.disconnect()
    assert.deepEqual([home.isConnected(), home.has(created), home.has('shop')], [false, false, true], agent)
  }
})

test('Codex gets the instructions in AGENTS.override.md, unless that file is empty', (t) => {
  for (const [scope, folder] of [
    ['user', '.codex'],
    ['project', 'shop'],
  ] as const) {
    const override = `${folder}/AGENTS.override.md`
    const home = homeWith(t, { ...CODEX, [override]: '', [`${folder}/AGENTS.md`]: RULES }, 'codex')
    home.connect(scope)
    assert.equal(home.read(override), '')
    assert.deepEqual(home.faults(), [])
    home.write(override, RULES)
    assert.match(home.faults().join(), /^Codex reads \S+override.md instead of/)
    home.connect(scope)
    assert.match(home.read(override) ?? '', /resolve_error/)
    assert.deepEqual(home.faults(), [])
    home.write(override, home.read(override)?.replace(RULES, '') ?? '')
    assert.match(home.faults().join(), /^Codex reads \S+override.md instead of \S+AGENTS.md$/)
    home.disconnect()
    assert.doesNotMatch(home.read(override) ?? '', /mcp-swarm/)
  }
})
