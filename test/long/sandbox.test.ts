import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { accepts, nodePaths, statePaths } from '../../src/common/files/index.ts'
import { lockNode } from '../../src/node/lock.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'

const OWN_PIDS = ['-rpf', '--mount-proc', '--kill-child']
const skip = spawnSync('unshare', [...OWN_PIDS, 'true']).status !== 0 && 'unshare is not allowed'
/** Fails every connection as the seccomp filters of agents do; `unshare` has no such option. */
const NO_SOCKETS = `require('node:net').Socket.prototype.connect = function () {
  this.connecting = true
  process.nextTick(() => this.destroy(Object.assign(new Error('connect EPERM'), { code: 'EPERM' })))
  return this
}`
const ALONE = ['--no-beacon', '--no-mdns', '--port', '0']

test('commands in a sandbox use the node if they may, and never take it for dead', { skip }, async (t) => {
  const home = new Home(t)
  assert.equal((await home.cli(['start', '--detach', ...ALONE])).code, 0)
  const [lock = ''] = globSync(join(home.dir, 'nodes/*/lock'))
  const holder = readFileSync(lock, 'utf8')
  const inside = (args: readonly string[], env = {}): string => {
    const options = {
      env: { ...home.env, HOME: home.dir, ...env },
      encoding: 'utf8',
      timeout: 20_000,
      killSignal: 'SIGKILL',
    } as const
    const { stderr, stdout } = spawnSync('unshare', [...OWN_PIDS, LAUNCHER, ...args], options)
    return stdout + stderr
  }
  assert.match(inside(['share', '--error', 'Error: the shelf is empty', '--action', 'Fill it']), /kept k_/)
  assert.match(inside(['resolve', 'Error: the shelf is empty']), /Fill it/)
  for (const args of [['status'], ['doctor'], ['stop', '--all']])
    assert.match(inside(args), /outside this sandbox/, args[0])

  writeFileSync(join(home.dir, 'filter.cjs'), NO_SOCKETS)
  const env = { NODE_OPTIONS: `--require ${join(home.dir, 'filter.cjs')}` }
  const alone = inside(['resolve', 'Error: listen EADDRINUSE: address already in use :::3000'], {
    ...env,
    MCP_SWARM_STARTER: 'true',
  })
  assert.match(alone, /known fix.*live knowledge is missing: .*outside this sandbox/s)
  for (const args of [
    ['start', ...ALONE],
    ['start', '--detach', ...ALONE],
  ])
    assert.match(inside(args, env), /outside this sandbox.*\n.*MCP server/, args.join(' '))
  assert.equal(readFileSync(lock, 'utf8'), holder)
})

test('a suspended node of another container counts as running, and a killed one does not', async (t) => {
  const home = new Home(t)
  assert.equal((await home.cli(['start', '--detach', ...ALONE])).code, 0)
  const [lock = ''] = globSync(join(home.dir, 'nodes/*/lock'))
  const { pid } = JSON.parse(readFileSync(lock, 'utf8')) as { readonly pid: number }
  const output = async (...args: string[]): Promise<string> => {
    const { stderr, stdout } = await home.cli(args)
    return stdout + stderr
  }
  process.kill(pid, 'SIGSTOP')
  try {
    writeFileSync(lock, JSON.stringify({ pid, started: 'another process', namespace: 'pid:[1]' }))
    utimesSync(lock, 1, 1)
    for (const args of [['status'], ['doctor'], ['stop', '--all']])
      assert.match(await output(...args), /outside this sandbox/, args[0])
  } finally {
    process.kill(pid, 'SIGKILL')
  }
  utimesSync(lock, new Date(), new Date())
  await until('the socket is closed', async () => !(await accepts(join(dirname(lock), 'api.sock'))))
  assert.match(await output('stop', '--all'), /no node is running/)
  for (const verb of ['doctor', 'status', 'stop', 'nodes', 'restart'])
    assert.match(await output(verb), /is not running(?!.*suspended)/, verb)
  assert.match(await output('resolve', 'Error: x'), /mcp-swarm start/)
})

test('a container does not start a node whose lock is taken before its socket exists', { skip }, async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.cli(['stop'])
  const paths = nodePaths(statePaths({}, home.dir), 'alpha')
  const release = await lockNode(paths, 'alpha')
  t.after(release)
  const holder = readFileSync(paths.lock, 'utf8')
  const { stderr } = spawnSync('unshare', [...OWN_PIDS, LAUNCHER, 'start', '--name', 'alpha', ...ALONE], {
    env: { ...home.env, HOME: home.dir },
    encoding: 'utf8',
    timeout: 20_000,
    killSignal: 'SIGKILL',
  })
  assert.match(stderr, /another process uses the files.*SWARM_ALREADY_RUNNING/s)
  assert.equal(readFileSync(paths.lock, 'utf8'), holder)
})

test('a start without discovery names a system that refuses to list its interfaces', async (t) => {
  const home = new Home(t)
  const filter = join(home.dir, 'filter.cjs')
  writeFileSync(
    filter,
    `require('node:os').networkInterfaces = () => {
      throw Object.assign(new Error('EAFNOSUPPORT'), { syscall: 'uv_interface_addresses' })
    }`,
  )
  const { stderr } = await home.cli(['start', ...ALONE], { env: { NODE_OPTIONS: `--require ${filter}` } })
  assert.match(stderr, /refuses to list the network interfaces/)
})
