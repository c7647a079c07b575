import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

const FAILING = ['--', 'sh', '-c', 'echo boom; exit 3']

test('ci uses the HTTP proxy with NODE_USE_ENV_PROXY, and only then', async (t) => {
  const home = new Home(t)
  const asked: string[] = []
  const server = createServer(({ url = '' }, reply) => {
    asked.push(url)
    reply.writeHead(502).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  // The server is both the node and the proxy: a proxy gets the whole URL.
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  for (const use of ['0', '1'])
    await home.cli(['ci', '--node', url, ...FAILING], {
      env: { http_proxy: url, no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: use },
    })
  assert.deepEqual(
    asked.filter((one) => one.endsWith('/resolve')),
    ['/v1/resolve', `${url}/v1/resolve`],
  )
})

/** Listens and never accepts. Once its queue is full, Linux drops further attempts as a firewall does. */
const DEAF = `const server = require('node:net').createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
  require('node:fs').writeSync(1, String(server.address().port))
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000)
  process.exit()
})`

test('ci gives up within seconds when its packets are dropped', { skip: process.platform !== 'linux' }, async (t) => {
  const home = new Home(t)
  const deaf = spawn(process.execPath, ['-e', DEAF])
  t.after(() => deaf.kill('SIGKILL'))
  const port = Number(await once(deaf.stdout, 'data'))
  for (let queued = 0; queued < 2; queued++) {
    const socket = connect(port, '127.0.0.1').on('error', () => {})
    t.after(() => socket.destroy())
    await once(socket, 'connect')
  }
  const { code, stderr } = await home.cli(['ci', '--node', `http://127.0.0.1:${port}`, ...FAILING])
  assert.equal(code, 3)
  assert.match(stderr, /no answer in time\n {2}next: .*NODE_USE_ENV_PROXY=1/)
})
