import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER } from '../support/cli.ts'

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
  for (const args of [
    ['resolve', 'Error: x'],
    ['start', ...ALONE],
    ['start', '--detach', ...ALONE],
  ])
    assert.match(inside(args, env), /outside this sandbox.*\n.*MCP server/, args.join(' '))
  assert.equal(readFileSync(lock, 'utf8'), holder)
})
