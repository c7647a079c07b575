import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER } from '../support/cli.ts'
import { Api } from '../support/http-api.ts'

const MIB = 1024 * 1024
const OWN_NODE = new RegExp(RegExp.escape(`Node.js ${process.versions.node}`))

function run(cwd: string, command: string, ...args: readonly string[]): string {
  const { status, stderr, stdout } = spawnSync(command, args, { cwd, encoding: 'utf8' })
  assert.equal(status, 0, `${command} ${args.join(' ')}: ${stderr}`)
  return `${stdout}${stderr}`
}

const bytesOf = (folder: string): number =>
  globSync('**/*', { cwd: folder, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, { name, parentPath }) => sum + statSync(join(parentPath, name)).size, 0)

test('npm installs the package without warnings, and small', (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-install-'))
  t.after(() => rmSync(dir, { recursive: true }))
  run('.', 'npm', 'pack', '--ignore-scripts', '--pack-destination', dir)
  const [tarball = ''] = globSync(join(dir, '*.tgz'))
  const there = join(dir, 'project')
  mkdirSync(there)
  writeFileSync(join(there, 'package.json'), '{}')
  const output = run(there, 'npm', 'install', '--loglevel=warn', '--offline', tarball)
  assert.doesNotMatch(output, /warn|deprecated/i)
  assert.ok(bytesOf(join(there, 'node_modules/mcp-swarm')) < 60 * MIB)
  assert.deepEqual(globSync('node_modules/*', { cwd: there }), ['node_modules/mcp-swarm'])
  assert.match(run(there, 'node_modules/.bin/mcp-swarm', 'version'), OWN_NODE)
})

for (const npm of ['npm@11', 'npm@12'])
  test(`a fresh copy of the sources installs with ${npm}, and its package installs for all projects`, (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-install-'))
    t.after(() => rmSync(dir, { recursive: true }))
    const clone = join(dir, 'clone')
    for (const file of run('.', 'git', 'ls-files').trim().split('\n')) cpSync(file, join(clone, file))
    const script = `./scripts/install && npm install -g --prefix '${dir}' "./$(npm pack --silent)"`
    run(clone, 'npx', '--yes', '--package', npm, '--call', script)
    assert.match(run(clone, 'env', 'PATH=/nowhere', 'bin/mcp-swarm', 'version'), OWN_NODE)
    rmSync(clone, { recursive: true })
    assert.match(run(dir, 'bin/mcp-swarm', 'version'), OWN_NODE)
  })

test('a running node works on while its program is replaced', async (t) => {
  const home = new Home(t)
  const program = join(home.dir, 'program-files')
  for (const folder of ['bin', 'dist'])
    cpSync(join(LAUNCHER, '../..', folder), join(program, folder), { recursive: true })
  const bin = join(program, 'bin/mcp-swarm')
  // The launcher finds Node.js on the PATH.
  const env = { ...home.env, PATH: `${join(process.execPath, '..')}:${process.env['PATH']}` }
  const cli = (...args: readonly string[]): string => {
    const { status, stderr, stdout } = spawnSync(bin, args, { encoding: 'utf8', env })
    assert.equal(status, 0, stderr)
    return stdout
  }
  cli('start', '--detach', '--name', 'alpha')
  renameSync(join(program, 'dist'), join(program, 'next'))
  const api = new Api({ socketPath: join(home.dir, 'nodes/alpha/api.sock') })
  t.after(() => api.close())
  for (const path of ['/openapi.json', '/docs/swagger-ui.css', '/'])
    assert.equal((await api.call({ method: 'GET', path })).status, 200, path)
  const body = { jsonrpc: '2.0', id: 1, method: 'tools/list' }
  const headers = { accept: 'application/json, text/event-stream' }
  assert.equal((await api.call({ method: 'POST', path: '/mcp', body, headers })).status, 200)
  renameSync(join(program, 'next'), join(program, 'dist'))
  cli('backup', join(home.dir, 'x.backup'))
  cli('restart')
  cli('stop')
})
