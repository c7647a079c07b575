import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'

const skip = whyNoNetwork() ?? (spawnSync('unshare', ['-mpf', 'true']).status !== 0 && 'unshare is not allowed')

/** Reads questions and answers none. */
const SILENT_DNS = `require('node:dgram').createSocket('udp4').on('message', () => console.log('asked')).bind(53, '127.0.0.1')`

test('a stop does not wait for a silent name server', { skip }, async (t) => {
  const host = openNetwork(t, { hosts: 1 }).on(0)
  const dns = spawn('env', [
    ...host,
    process.execPath,
    '-e',
    `${SILENT_DNS}.on('listening', () => console.log('up'))`,
  ])
  t.after(() => dns.kill())
  await once(dns.stdout, 'data')
  // A lookup then takes longer than this test waits.
  const settings = join(new Home(t).dir, 'resolv.conf')
  writeFileSync(settings, 'nameserver 127.0.0.1\noptions timeout:30 attempts:5\n')
  const mounted = ['unshare', '-m', 'sh', '-c', 'mount --bind "$0" /etc/resolv.conf && exec "$@"', settings]
  const home = new Home(t, [...host, ...mounted])
  const asked = once(dns.stdout, 'data')
  const node = home.spawn(['start', '--join', 'node2:7801'])
  await asked
  await until('it runs', () => node.output().includes('started in'))
  node.kill('SIGTERM')
  await until('it has ended', () => node.exitCode !== null, 20_000)
  assert.equal(node.exitCode, 0)
})

test('the main process of a container ends on SIGTERM while it starts', { skip }, async (t) => {
  const home = new Home(t, ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'])
  const container = home.spawn(['start', '--name', 'a', '--no-beacon', '--no-mdns'])
  await until('it is starting', () => existsSync(join(home.dir, 'nodes/a/lock')))
  const main = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8')
  process.kill(Number(main), 'SIGTERM')
  await until('it has ended', () => container.exitCode !== null, 20_000)
  assert.equal(container.exitCode, 0)
})

test("a stop does not wait for the memory's server when it hangs", async (t) => {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  const url = `postgres://swarm@127.0.0.1:${(server.address() as AddressInfo).port}/swarm`
  const flags = ['--with', 'memory', '--no-beacon', '--no-mdns']
  const node = new Home(t).spawn(['start', ...flags], { MCP_SWARM_MEMORY_URL: url })
  await until('it runs', () => node.output().includes('started in'))
  const began = performance.now()
  node.kill('SIGTERM')
  await once(node, 'exit')
  assert.equal(node.exitCode, 0)
  assert.ok(performance.now() - began < 3_000)
})

test('a node stops gracefully on SIGTERM as soon as its socket exists', async (t) => {
  const home = new Home(t)
  const socket = join(home.dir, 'nodes/a/api.sock')
  const node = home.spawn(['start', '--name', 'a', '--no-beacon', '--no-mdns'])
  // Polls without a pause, because the start completes a few milliseconds later.
  for (const end = Date.now() + 60_000; !existsSync(socket);) assert.ok(Date.now() < end, 'it opens its socket')
  node.kill('SIGTERM')
  assert.deepEqual(await once(node, 'exit'), [0, null])
  assert.equal(existsSync(socket), false)
})

/** Makes the opening of the API's socket hang, as on a lost network mount. */
const HANGING_LISTEN = `const { Server } = require('node:net'), { listen } = Server.prototype
Server.prototype.listen = function (...args) {
  if (!String(args[0]?.path ?? args[0]).endsWith('api.sock')) return listen.apply(this, args)
  console.log('hangs')
}`

for (const signals of [['SIGTERM'], ['SIGINT', 'SIGTERM']] as const)
  test(`a start that hangs while it opens the API ends after ${signals.join(' and ')}`, async (t) => {
    const home = new Home(t)
    const preload = join(home.dir, 'hang.cjs')
    writeFileSync(preload, HANGING_LISTEN)
    const node = home.spawn(['start', '--no-beacon', '--no-mdns'], { NODE_OPTIONS: `--require ${preload}` })
    await until('it hangs', () => node.output().includes('hangs'))
    for (const signal of signals) node.kill(signal)
    // The timeout after a single signal is 5 s.
    await until('it has ended', () => node.signalCode !== null, signals.length > 1 ? 4_000 : 15_000)
  })

/** Time for which a busy machine may not run a process. */
const STALL_MS = 450

test('the only voter waits for a slow standby before it stops', async (t) => {
  const [server, laptop] = [new Home(t), new Home(t)]
  const quiet = ['--no-beacon', '--no-mdns']
  const voter = await server.start('server', ...quiet)
  const { token } = await server.json<{ token: string }>(['token', 'new'])
  const standby = await laptop.startWith({ MCP_SWARM_TOKEN: token }, 'laptop', ...quiet)
  const view = (): Promise<{ generation: number; seat: string; state: string }> => laptop.ask('/v1/leader')
  await until('it can take over', async () => (await view()).seat === 'standby')
  const { generation } = await view()

  process.kill(standby.node.pid, 'SIGSTOP')
  process.kill(voter.node.pid, 'SIGTERM')
  await sleep(STALL_MS)
  process.kill(standby.node.pid, 'SIGCONT')

  await until('it leads', async () => (await view()).state === 'leader')
  assert.equal((await view()).generation, generation, 'it did not have to continue alone')
})
