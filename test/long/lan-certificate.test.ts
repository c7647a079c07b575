import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { DAY_MS } from '../../src/common/index.ts'
import { selfSigned } from '../../src/api/gateway/tls/self-signed.ts'
import { Home } from '../support/cli.ts'
import { closed } from '../support/closed.ts'
import { ask, known, type LanStatus, makeKey } from '../support/lan.ts'

test('no plain HTTP on the network', async (t) => {
  const home = new Home(t)
  await known(home)
  const key = await makeKey(home, '--scope', 'admin')
  await home.start('alpha', '--listen', '0.0.0.0:0')
  const { lan } = (await home.status<LanStatus>()).api
  const port = Number(new URL(lan?.urls[0] ?? '').port)
  for (const path of ['/livez', '/v1/status', '/']) {
    const socket = connect(port, '127.0.0.1')
    let answer = Buffer.alloc(0)
    socket.on('data', (chunk: Buffer) => (answer = Buffer.concat([answer, chunk])))
    const end = closed(socket)
    await once(socket, 'connect')
    socket.end(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer ${key}\r\nConnection: close\r\n\r\n`)
    await end
    assert.doesNotMatch(answer.toString('latin1'), /HTTP|alpha|[{}]/)
  }
  // All other TCP listeners of this node are on loopback or speak the swarm's protocol.
  assert.match((await home.cli(['status'])).stdout, /api\s+http:\/\/127\.0\.0\.1:/)
})

test("the user's own certificate and names; an unusable one stops the start", async (t) => {
  const home = new Home(t)
  await known(home)
  const key = await makeKey(home)
  const { cert, key: tlsKey } = selfSigned({ subject: 'mine', hosts: ['swarm.example'] }, Date.now())
  const certFile = join(home.dir, 'mine.crt')
  const keyFile = join(home.dir, 'mine.key')
  writeFileSync(certFile, cert)
  writeFileSync(keyFile, tlsKey, { mode: 0o600 })
  const env = {
    MCP_SWARM_API_LISTEN: '0.0.0.0:0',
    MCP_SWARM_API_HOSTS: 'swarm.example,other.example',
    MCP_SWARM_API_TLS_CERT: certFile,
    MCP_SWARM_API_TLS_KEY: keyFile,
  }
  for (const [wrong, says] of [
    [{ MCP_SWARM_API_TLS_KEY: '' }, /only one of/],
    [{ MCP_SWARM_API_TLS_KEY: certFile }, /read by others|PEM/],
    [{ MCP_SWARM_API_TLS_CERT: '/nonexistent' }, /no such file/],
    [{ MCP_SWARM_API_LISTEN: '198.51.100.99:0' }, /not an address of this machine/],
  ] as const) {
    const { code, stderr } = await home.cli(['start', '--name', 'alpha'], { env: { ...env, ...wrong } })
    assert.notEqual(code, 0)
    assert.match(stderr, says)
  }
  await home.startWith(env, 'alpha')
  const { lan } = (await home.status<LanStatus>()).api
  const port = Number(new URL(lan?.urls[0] ?? '').port)
  const headers = { host: 'Swarm.Example:443', authorization: `Bearer ${key}` }
  assert.equal((await ask({ port, path: '/v1/items', ca: cert, headers })).status, 200)
  assert.equal(
    (await ask({ port, path: '/v1/items', ca: cert, headers: { ...headers, host: 'x.swarm.example' } })).status,
    403,
  )
})

test('status and doctor warn before the certificate, or a key that is in use, expires', async (t) => {
  const home = new Home(t)
  await known(home)
  await makeKey(home)
  const key = await makeKey(home, '--ttl', '3d')
  const { cert, key: tlsKey } = selfSigned({ subject: 'mine', hosts: ['swarm.example'] }, Date.now() - 820 * DAY_MS)
  const env = {
    MCP_SWARM_API_TLS_CERT: join(home.dir, 'mine.crt'),
    MCP_SWARM_API_TLS_KEY: join(home.dir, 'mine.key'),
  }
  writeFileSync(env.MCP_SWARM_API_TLS_CERT, cert)
  writeFileSync(env.MCP_SWARM_API_TLS_KEY, tlsKey, { mode: 0o600 })
  await home.startWith(env, 'alpha', '--listen', '0.0.0.0:0')
  const unused = (await home.cli(['status'])).stdout
  assert.match(unused, /certificate of the API expires on .*mcp-swarm restart/)
  assert.doesNotMatch(unused, /api keys/)
  const { api } = await home.status<LanStatus>()
  const port = Number(new URL(api.lan?.urls[0] ?? '').port)
  assert.equal(
    (await ask({ port, path: '/v1/items', ca: cert, headers: { authorization: `Bearer ${key}` } })).status,
    200,
  )
  const { stdout } = await home.cli(['doctor'])
  assert.match(stdout, /! API keys +the key "test" is in use and expires on .*\n.*mcp-swarm keys rotate \w+/)
  assert.match(stdout, /! API certificate/)
})
