import assert from 'node:assert/strict'
import { once } from 'node:events'
import { rmdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { PassThrough } from 'node:stream'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import {
  call,
  findDefaultName,
  findRunningNode,
  fromProblem,
  hostName,
  httpCall,
  keepAlive,
  listKnownNodes,
  pickNode,
  textOf,
} from '../../../src/cli/client.ts'
import { makeDirectory, nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { scratch } from '../../support/swarm.ts'
import { longTest } from '../../support/effort.ts'

test('a command waits for a node that is starting, and names one that is not running', async (t) => {
  const paths = nodePaths(statePaths({}, scratch()), 'atlas')
  makeDirectory(paths.dir)
  const node = { name: 'atlas', paths, holder: undefined }
  await assert.rejects(call(node, 'GET /v1/leader'), {
    code: 'SWARM_NO_NODE',
    next: /mcp-swarm start --name atlas --state-dir \//,
  })

  // Another process that runs, as the lock of a starting node names it.
  writeFileSync(paths.lock, JSON.stringify({ pid: process.ppid }))
  const calling = call(node, 'GET /v1/leader')
  const server = createServer((_request, response) => response.end('{"term":7}')).listen(paths.socket)
  t.after(() => server.close())
  await once(server, 'listening')
  assert.deepEqual(await calling, { term: 7 })
})

test('without a running node, commands mean the only node of this machine, whatever its name', async () => {
  const stateDir = scratch()
  const create = (name: string): void => {
    const paths = nodePaths(statePaths({}, stateDir), name)
    makeDirectory(paths.dir)
    writeFileSync(paths.identity, '')
  }
  assert.equal(pickNode({ stateDir }).name, hostName())
  create('atlas')
  assert.equal(pickNode({ stateDir }).name, 'atlas')
  await assert.rejects(findRunningNode({ stateDir }), { code: 'SWARM_NO_NODE', next: /mcp-swarm start --name atlas/ })
  create('borealis')
  assert.equal(pickNode({ stateDir }).name, hostName())
})

test('in a sandbox that hides the node, commands do not advise to start one', async () => {
  const stateDir = scratch()
  const paths = nodePaths(statePaths({}, stateDir), 'atlas')
  makeDirectory(paths.dir)
  writeFileSync(paths.lock, JSON.stringify({ pid: process.pid, namespace: 'pid:[1]' }))
  await assert.rejects(findRunningNode({ stateDir, name: 'atlas' }), { code: 'SWARM_NO_NODE', next: /MCP server/ })
})

test('the refusal of a running node does not say that no node runs', () => {
  const { message } = fromProblem({ code: 'SWARM_NO_NODE', detail: 'it has no memory' })
  assert.equal(message, 'No node can answer: it has no memory')
})

test('MCP_SWARM_NAME selects its node also while only another one runs', (t) => {
  const stateDir = scratch()
  const paths = nodePaths(statePaths({}, stateDir), 'borealis')
  makeDirectory(paths.dir)
  writeFileSync(paths.lock, JSON.stringify({ pid: process.ppid }))
  assert.equal(pickNode({ stateDir }).name, 'borealis')
  process.env['MCP_SWARM_NAME'] = 'atlas'
  t.after(() => delete process.env['MCP_SWARM_NAME'])
  assert.equal(pickNode({ stateDir }).name, 'atlas')
})

test('reaches the node from a folder that was deleted', async (t) => {
  const paths = nodePaths(statePaths({}, scratch()), 'atlas')
  makeDirectory(paths.dir)
  const server = createServer((_request, response) => response.end('{"term":7}')).listen(paths.socket)
  t.after(() => server.close())
  await once(server, 'listening')
  const [before, deleted] = [process.cwd(), scratch()]
  process.chdir(deleted)
  t.after(() => process.chdir(before))
  rmdirSync(deleted)
  assert.deepEqual(await call({ name: 'atlas', paths, holder: undefined }, 'GET /v1/leader'), { term: 7 })
})

test('explains a connection that closes in the middle of a reply', async (t) => {
  const paths = nodePaths(statePaths({}, scratch()), 'atlas')
  makeDirectory(paths.dir)
  const server = createServer((request, response) => response.write('{"te', () => request.socket.destroy()))
  t.after(() => server.close())
  await once(server.listen(paths.socket), 'listening')
  await assert.rejects(call({ name: 'atlas', paths, holder: undefined }, 'GET /v1/leader'), {
    code: 'SWARM_NO_NODE',
    message: /closed the connection/,
  })
})

test('commands do not mean a node that another machine runs in a shared home directory', async () => {
  const stateDir = scratch()
  const paths = nodePaths(statePaths({}, stateDir), 'atlas')
  makeDirectory(paths.dir)
  writeFileSync(paths.identity, '')
  writeFileSync(paths.lock, JSON.stringify({ pid: process.pid, host: 'far-away', boot: 'another' }))
  assert.equal(pickNode({ stateDir }).name, hostName())
  await assert.rejects(findRunningNode({ stateDir, name: 'atlas' }), { message: /runs on the machine far-away/ })
})

test('a lock that a removed container left does not count as a hidden node', async () => {
  const stateDir = scratch()
  const paths = nodePaths(statePaths({}, stateDir), 'atlas')
  makeDirectory(paths.dir)
  writeFileSync(paths.lock, JSON.stringify({ pid: process.pid, namespace: 'pid:[1]' }))
  utimesSync(paths.lock, 1, 1)
  await assert.rejects(findRunningNode({ stateDir, name: 'atlas' }), { next: /mcp-swarm start/ })
})

test('the default node of an earlier host name yields to a container, and to a node with the name of the host', () => {
  const ownId = (): string => 'a1b2'
  const state = statePaths({}, scratch())
  const [former, named] = [nodePaths(state, 'former-host'), nodePaths(state, hostName())]
  for (const { dir } of [former, named]) makeDirectory(dir)
  writeFileSync(former.machine, ownId())
  assert.equal(findDefaultName(state, ownId), 'former-host')
  writeFileSync(former.lock, JSON.stringify({ pid: 1, namespace: 'pid:[1]' }))
  assert.equal(findDefaultName(state, ownId), hostName())
  rmSync(former.lock)
  writeFileSync(named.identity, '')
  assert.equal(findDefaultName(state, ownId), hostName())
})

/** Returns a server in the place of a node, and a request to it. */
async function served(t: TestContext, answer: RequestListener) {
  const paths = nodePaths(statePaths({}, scratch()), 'atlas')
  makeDirectory(paths.dir)
  const server = createServer(answer).listen(paths.socket)
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const asked = { socketPath: paths.socket, method: 'POST', path: '/', body: '{}', silenceMsMax: 30_000 }
  return { asked, node: { name: 'atlas', paths, holder: undefined }, server }
}

test('a request on a connection that the node has closed is sent again, unless the node has read it', async (t) => {
  let count = 0
  const { asked, server } = await served(t, (request, reply) =>
    ++count === 3 ? request.socket.destroy() : reply.end('ok'),
  )
  const agent = keepAlive()
  const ask = (): Promise<string> => httpCall({ ...asked, agent }).then(textOf)
  await ask()
  await setImmediate()
  server.closeAllConnections()
  assert.equal(await ask(), 'ok')
  await setImmediate()
  await assert.rejects(ask(), { code: 'ECONNRESET' })
})

test('an answer that arrived while the command was suspended is not a time-out', async (t) => {
  const { asked } = await served(t, async (_request, reply) => {
    reply.end('ok')
    await setImmediate()
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 550)
  })
  assert.equal(await httpCall({ ...asked, silenceMsMax: 500 }).then(textOf), 'ok')
})

longTest('a slow reader causes no time-out, but a node that stops sending afterwards does', async (t) => {
  const { asked } = await served(t, (_request, reply) => reply.write('first'))
  const answer = await httpCall({ ...asked, silenceMsMax: 500 })
  await once(answer.socket, 'timeout')
  await setImmediate()
  assert.equal(answer.destroyed, false)
  await assert.rejects(textOf(answer), { code: 'ETIMEDOUT' })
})

test('an import connects when its input begins, or ends empty', async (t) => {
  const { node, server } = await served(t, async (request, reply) => reply.end(`[${await textOf(request)}]`))
  for (const text of ['1', '']) {
    const lines = new PassThrough()
    const calling = call(node, 'POST /v1/knowledge', { lines })
    await call(node, 'GET /livez')
    server.closeAllConnections()
    lines.end(text)
    assert.equal(JSON.stringify(await calling), `[${text}]`)
  }
})

test('the hidden files of macOS are not nodes', () => {
  const state = statePaths({}, scratch())
  makeDirectory(state.nodes)
  for (const name of ['.DS_Store', '._atlas']) writeFileSync(nodePaths(state, name).dir, '')
  assert.deepEqual(listKnownNodes(state), [])
})
