import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { test, type TestContext } from 'node:test'
import { makeDirectory, nodePaths, readHolder, statePaths } from '../../src/common/files/index.ts'
import { Home } from '../support/cli.ts'

const NODE = ['--name', 'atlas']
const CALL = '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"resolve_error"}}\n'
const FAILS = ['--', 'sh', '-c', 'echo Error: boom; exit 3']
/** Far below the time-outs of calls, 30 s and 120 s. */
const QUICK = { timeout: 25_000 }

/** Returns a home in which a function answers in place of a node. */
async function homeWith(t: TestContext, answer: RequestListener, pid = process.pid): Promise<Home> {
  const home = new Home(t)
  const paths = nodePaths(statePaths({}, home.dir), 'atlas')
  makeDirectory(paths.dir)
  writeFileSync(paths.lock, JSON.stringify({ pid }))
  const server = createServer(answer).listen(paths.socket)
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return home
}

test(
  'agents and commands are told at once how to resume a suspended node',
  { ...QUICK, skip: process.platform !== 'linux' },
  async (t) => {
    const home = new Home(t)
    await home.cli(['start', '--detach', '--no-beacon', '--no-mdns', ...NODE])
    const { pid } = readHolder(nodePaths(statePaths({}, home.dir), 'atlas').lock) ?? assert.fail('no node')
    process.kill(pid, 'SIGSTOP')
    const ended = await Promise.all([
      home.cli(['mcp', ...NODE], { input: CALL }),
      home.cli(['resolve', ...NODE, 'Error: boom']),
      home.cli(['run', ...NODE, '--', 'true']),
      home.cli(['run', ...NODE, ...FAILS]),
      home.cli(['ci', ...NODE, ...FAILS]),
      home.cli(['doctor', ...NODE]),
    ])
    assert.deepEqual(
      ended.map(({ code }) => code),
      [0, 7, 0, 3, 3, 10],
    )
    for (const { stderr, stdout } of ended)
      assert.equal((stdout + stderr).split(`kill -CONT ${pid}`).length, 2, stdout + stderr)
    assert.equal((await home.cli(['stop', ...NODE])).stdout, 'stopped atlas\n')
  },
)

test('a tool call ends when the node hangs, also in the middle of its answer', QUICK, async (t) => {
  const home = await homeWith(t, ({ url }, reply) => {
    if (url === '/mcp') reply.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders()
  })
  assert.match(
    (await home.cli(['mcp', ...NODE], { input: CALL })).stdout,
    /"id":1,"error".*is busy or hangs\. Try again/,
  )
})

test('a slow tool call goes on while the node answers other requests', QUICK, async (t) => {
  const answer = '{"jsonrpc":"2.0","id":1,"result":{}}'
  let probes = 0
  const slow = Promise.withResolvers<void>()
  const home = await homeWith(t, ({ url }, reply) => {
    if (url === '/mcp') return void slow.promise.then(() => reply.end(answer))
    if (++probes === 3) slow.resolve()
    reply.end('{"ok":true}')
  })
  assert.equal((await home.cli(['mcp', ...NODE], { input: CALL })).stdout, `${answer}\n`)
})

test('a call goes on while a limiter such as cpulimit stops and continues the node', QUICK, async (t) => {
  const limited = spawn('sh', ['-c', 'while :; do kill -STOP $$; done'])
  const limiter = setInterval(() => limited.kill('SIGCONT'), 50)
  t.after(() => {
    clearInterval(limiter)
    limited.kill('SIGKILL')
  })
  const answer = '{"jsonrpc":"2.0","id":1,"result":{}}'
  const probed = Promise.withResolvers<void>()
  const listener: RequestListener = ({ url }, reply) => {
    if (url === '/livez') probed.resolve()
    void probed.promise.then(() => reply.end(answer))
  }
  const home = await homeWith(t, listener, limited.pid)
  assert.equal((await home.cli(['mcp', ...NODE], { input: CALL })).stdout, `${answer}\n`)
})

test('`run` reports a failure to a node that is slow with its first answer', QUICK, async (t) => {
  const paths: unknown[] = []
  const home = await homeWith(t, ({ url }, reply) => {
    paths.push(url)
    setTimeout(() => reply.end('{}'), url === '/v1/runs' ? 6_000 : 0)
  })
  assert.equal((await home.cli(['run', ...NODE, ...FAILS])).code, 3)
  assert.deepEqual(paths, ['/v1/runs/start', '/v1/runs', '/v1/captures?limit=1'])
})
