import assert from 'node:assert/strict'
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { test, type TestContext } from 'node:test'
import { clientsNamed, Connections, inspect, planConnect } from '../../../../src/agents/connect/index.ts'

const SERVER = { command: '/bin/mcp-swarm', args: ['mcp'], env: {}, hook: undefined }

function newHome(t: TestContext): string {
  const home = mkdtempSync(join(tmpdir(), 'mcp-swarm-agents-'))
  t.after(() => rmSync(home, { recursive: true }))
  return home
}

test('VS Code is connected in each of its builds and profiles, and disconnected without a record', (t) => {
  const home = newHome(t)
  const folders = [
    '.config/Code - Insiders/User',
    '.config/Code - Insiders/User/profiles/-5b3c',
    '.local/share/code-server/User',
    '.vscode-server/data/User',
  ]
  for (const folder of [...folders, '.vscode-server/data/User/profiles/builtin'])
    mkdirSync(join(home, folder), { recursive: true })
  const place = { home, project: home, env: {}, platform: 'linux' } as const
  const [client] = clientsNamed(['vscode'])
  assert.ok(client)
  const connections = new Connections(home)
  for (const change of planConnect(client, 'user', place, SERVER)) connections.apply(change)
  const expected = folders.map((folder) => join(folder, 'mcp.json'))
  assert.deepEqual(globSync('.*/**/mcp.json', { cwd: home }).sort(), expected)
  const cleaned = new Connections(join(home, 'other')).disconnecting(client, place)
  assert.deepEqual(
    cleaned.map(({ file }) => relative(home, file)).sort(),
    [...expected, '.copilot/instructions/mcp-swarm.instructions.md'].sort(),
  )
})

test('the variables of OpenCode and Cline move their settings', (t) => {
  const home = newHome(t)
  const fileWith = (agent: string, name: string): string | undefined => {
    const place = { home, project: home, env: { [name]: '/moved' }, platform: 'linux' } as const
    return clientsNamed([agent])[0]?.entry('user', place, SERVER)?.file
  }
  assert.equal(fileWith('opencode', 'OPENCODE_CONFIG_DIR'), '/moved/opencode.json')
  assert.equal(fileWith('cline', 'CLINE_DATA_DIR'), '/moved/settings/cline_mcp_settings.json')
  assert.equal(fileWith('cline', 'CLINE_MCP_SETTINGS_PATH'), '/moved')
})

test('a profile of VS Code counts as settings of the user, also one that was copied after connect', (t) => {
  const home = newHome(t)
  const profiles = join(home, '.config/Code/User/profiles')
  mkdirSync(join(profiles, 'work'), { recursive: true })
  const place = { home, project: home, env: {}, platform: 'linux' } as const
  const [client] = clientsNamed(['vscode'])
  assert.ok(client)
  const connections = new Connections(home)
  for (const change of planConnect(client, 'user', place, SERVER)) connections.apply(change)
  const { faults } = inspect(client, place, connections.filesOf(client), { sockets: [], faultOf: () => 'is gone' })
  assert.deepEqual(
    faults.map(({ isUserScope }) => isUserScope),
    [true, true],
  )
  cpSync(join(profiles, 'work'), join(profiles, 'copy'), { recursive: true })
  const copy = connections.disconnecting(client, place).find(({ file }) => file.endsWith('copy/mcp.json'))
  assert.deepEqual(JSON.parse(copy?.after ?? 'null'), {})
})
