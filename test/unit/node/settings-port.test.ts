import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempDisposableSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { errorTable, type SwarmError } from '../../../src/common/index.ts'
import { loadConfig } from '../../../src/node/config/index.ts'
import { createSettingsPort } from '../../../src/node/settings-port.ts'

test('a value that the next start cannot use is refused with 400, in the words of the form', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mcp-swarm-'))
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  t.mock.property(process, 'env', { MCP_SWARM_CONFIG: join(folder.path, 'config.yaml') })
  const ports = { api: 0, tcp: 0, ws: 0 }
  const settings = createSettingsPort(
    { name: 'alpha', config: loadConfig([]).config },
    { keys: { hasMade: false }, hasPersonality: async (name) => name === 'mentor', ports: async () => ports },
  )
  await settings.write({ key: 'swarm.hosts', value: '127.0.0.1' })
  const refused = [
    [{ key: 'api.port', value: String(port) }, /^"Local port": another process listens/],
    [{ key: 'swarm.port', value: String(port) }, /^"Port for nodes": another process listens/],
    [{ text: `api: { port: ${port} }\nswarm: { port: ${port}, hosts: [127.0.0.1] }` }, /need different ports/],
    [{ key: 'swarm.hosts', value: '127.0.0.1, ???' }, /not an IP address/],
    [{ key: 'discovery.bootstrap', value: '???' }, /not an address to join/],
    [{ key: 'api.listen', value: '???' }, /^"Addresses for other machines"/],
    [{ key: 'personality.voice', value: 'absent' }, /no personality "absent"/],
    [{ text: 'log: { level: loud }' }, /"Log level"/],
  ] as const
  for (const [change, why] of refused)
    await assert.rejects(settings.write(change), (error: SwarmError) => {
      assert.match(error.why, why)
      assert.doesNotMatch(`${error.why} ${error.next}`, /--\w|docs\//)
      return errorTable[error.code].http === 400
    })
  await settings.write({ key: 'personality.voice', value: 'mentor' })
  ports.api = port
  await settings.write({ key: 'api.port', value: String(port) })
})
