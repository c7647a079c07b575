import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import {
  type Client,
  CLIENTS,
  type ClientScope,
  Connections,
  inspect,
  planConnect,
} from '../../../../src/agents/connect/index.ts'
import { HOOK_MEDIA_TYPE, shellWord } from '../../../../src/common/index.ts'

const PROGRAM = '/opt/swarm/bin/mcp-swarm'
const SOCKET = "/home/o'brien/api.sock"
const AGENTS = CLIENTS.filter(({ programs }) => programs.length > 0)

/** Connects an agent in a new home. `faults`: the reasons that an inspection finds, if these things work. */
function connected(t: TestContext, client: Client, scope: ClientScope) {
  const home = mkdtempSync(join(tmpdir(), 'mcp-swarm-agents-'))
  t.after(() => rmSync(home, { recursive: true }))
  const place = { home, project: join(home, 'shop'), env: {}, platform: 'linux' } as const
  const hook = (): string =>
    `curl --unix-socket ${shellWord(SOCKET)} -H 'content-type: ${HOOK_MEDIA_TYPE}' http://localhost/v1/hooks`
  const server = { command: PROGRAM, args: ['mcp'], env: {}, hook }
  const connections = new Connections(home)
  for (const change of planConnect(client, scope, place, server)) connections.apply(change)
  const faults = ({ program = PROGRAM, socket = SOCKET } = {}): string =>
    inspect(client, place, connections.filesOf(client), {
      sockets: [socket],
      faultOf: (one) => (one === program ? undefined : 'does not exist'),
    })
      .faults.map(({ why }) => why)
      .join('\n')
  return { faults, place, settings: client.entry(scope, place, server)?.file }
}

test('a moved program and another node are found in the settings of every agent', (t) => {
  for (const client of AGENTS)
    for (const scope of ['user', 'project'] as const) {
      const { faults, settings } = connected(t, client, scope)
      const which = `${client.id}, ${scope}`
      assert.equal(faults(), '', which)
      if (client.hooks) assert.match(faults({ socket: '/run/other.sock' }), /call a node that does not run/, which)
      if (settings) assert.equal(faults({ program: '/new' }), `${settings} starts ${PROGRAM}, which does not exist`)
    }
})

test('hooks without the one for the prompt are named', (t) => {
  const claude = AGENTS.find(({ id }) => id === 'claude') as Client
  for (const scope of ['user', 'project'] as const) {
    const { faults, place } = connected(t, claude, scope)
    const file = join(scope === 'user' ? place.home : place.project, '.claude/settings.json')
    writeFileSync(file, readFileSync(file, 'utf8').replace('UserPromptSubmit', 'Stop'))
    assert.equal(faults(), `${file} has no hook for UserPromptSubmit`)
  }
})

test('settings that an agent has emptied or damaged are named, and a deleted project is no fault', (t) => {
  for (const client of AGENTS) {
    const { faults, settings = '' } = connected(t, client, 'user')
    writeFileSync(settings, '')
    assert.match(faults(), /has no entry of mcp-swarm/, client.id)
    writeFileSync(settings, '{ "a" 1')
    assert.match(faults(), /cannot be read: line 1/, client.id)

    const project = connected(t, client, 'project')
    rmSync(project.place.project, { recursive: true })
    assert.equal(project.faults(), '', client.id)
  }
})
