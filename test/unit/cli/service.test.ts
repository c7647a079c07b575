import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:http'
import { delimiter, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import {
  agentState,
  installAgent,
  type InstalledService,
  plistText,
  removeAgent,
  unitText,
} from '../../../src/cli/verbs/service.ts'
import { Home, LAUNCHER } from '../../support/cli.ts'
import { longTest } from '../../support/effort.ts'
import { homeOnDisk, smallDisk } from '../../support/small-disk.ts'

const analyzer = spawnSync('systemd-analyze', ['--version']).status === 0
const service: InstalledService = {
  name: 'mcp-swarm',
  scope: 'user',
  program: LAUNCHER,
  args: ['start'],
  nodeFolder: '/usr/bin',
  env: {},
  tokenFile: '/etc/mcp-swarm/token',
}

/** Returns what systemd-analyze prints about a unit in a folder of its own. */
function analyze(
  t: TestContext,
  unit: InstalledService,
  ...args: readonly string[]
): { readonly code: number | null; readonly text: string } {
  const { dir } = new Home(t)
  const file = join(dir, 'mcp-swarm.service')
  writeFileSync(file, unitText(unit))
  const { status, stderr, stdout } = spawnSync('systemd-analyze', [...args, file], {
    encoding: 'utf8',
    env: { ...process.env, XDG_RUNTIME_DIR: dir },
  })
  return { code: status, text: stdout + stderr }
}

test('systemd accepts both units without a warning', { skip: !analyzer && 'needs systemd-analyze' }, (t) => {
  assert.deepEqual(analyze(t, service, '--user', 'verify'), { code: 0, text: '' })
  assert.deepEqual(analyze(t, { ...service, scope: 'system' }, 'verify'), { code: 0, text: '' })
})

test('the system unit has an exposure below 2', { skip: !analyzer && 'needs systemd-analyze' }, (t) => {
  const { text } = analyze(t, { ...service, scope: 'system' }, 'security', '--offline=yes')
  const [, level] = /Overall exposure level for \S+: ([\d.]+)/.exec(text) ?? []
  assert.ok(Number(level) < 2, text)
})

test('special characters of arguments reach the program unchanged', () => {
  const text = unitText({ ...service, args: ['start', '--state-dir', '/a "b/%h/$x\nUser=root'] })
  assert.match(text, /^ExecStart=(?:\S+|"[^"]+") start --state-dir "\/a \\"b\/%%h\/\$\$x\\nUser=root"$/m)
})

/** Answers like systemd's manager, and records the calls. The real one needs root: see test/long/systemd.test.ts. */
function withSystemctl(t: TestContext): {
  readonly home: Home
  readonly env: Record<string, string>
  readonly calls: () => string
} {
  const home = new Home(t)
  const bin = join(home.dir, 'bin')
  const log = join(home.dir, 'calls')
  mkdirSync(bin)
  writeFileSync(
    join(bin, 'systemctl'),
    `#!/bin/sh
echo "$*" >>'${log}'
case "$*" in
  *is-system-running) echo running ;;
  *show*) printf 'ActiveState=active\\nSubState=running\\nUnitFileState=enabled\\nMainPID=42\\n' ;;
esac
`,
    { mode: 0o755 },
  )
  return { home, env: { PATH: `${bin}${delimiter}${process.env['PATH']}` }, calls: () => readFileSync(log, 'utf8') }
}

test('install writes and starts the unit, status shows it, uninstall removes it', async (t) => {
  const { calls, env, home } = withSystemctl(t)
  const file = join(home.dir, 'config/systemd/user/mcp-swarm.service')
  const done = await home.cli(['service', 'install', '--role', 'worker'], { env })
  assert.equal(done.code, 0, done.stderr)
  assert.match(done.stdout, /undo +mcp-swarm service uninstall/)
  assert.match(
    readFileSync(file, 'utf8'),
    new RegExp(`^ExecStart="?${RegExp.escape(LAUNCHER)}"? start --state-dir ${home.dir} --role worker$`, 'm'),
  )
  assert.match(calls(), /daemon-reload\n.*\n--user enable \S+\/mcp-swarm.service\n.*\n--user restart mcp-swarm\n$/)
  const { active, pid } = await home.json<{ active: string; pid: number }>(['service', 'status'], { env })
  assert.deepEqual({ active, pid }, { active: 'active', pid: 42 })
  assert.equal((await home.cli(['service', 'uninstall'], { env })).code, 0)
  assert.equal(existsSync(file), false)
  assert.match(calls(), /--user stop mcp-swarm\n--user disable mcp-swarm\n--user daemon-reload\n$/)
  assert.equal((await home.cli(['service', 'uninstall'], { env })).code, 4)
})

longTest('messages name the node and the state directory of a service', async (t) => {
  const { env, home } = withSystemctl(t)
  const folder = join(home.dir, 'my "100%" $data')
  const place = ['--name', 'atlas', '--state-dir', folder]
  const { stdout } = await home.cli(['service', 'install', ...place], { env })
  assert.ok(stdout.includes(`mcp-swarm status --name atlas --state-dir '${folder}'\n`), stdout)
  assert.match((await home.cli(['status', ...place])).stderr, /systemctl --user start mcp-swarm-atlas/)
  assert.match((await home.cli(['service', 'uninstall'], { env })).stderr, /next: .*--name atlas$/m)
  const removed = await home.cli(['service', 'uninstall', '--name', 'atlas'], { env })
  assert.ok(removed.stdout.endsWith(`stay in ${folder}\n`), removed.stdout)
})

longTest(
  '`mcp-swarm uninstall` removes the service of a named node too, and refuses to be limited to one node',
  async (t) => {
    const { env, home } = withSystemctl(t)
    const node = join(home.dir, 'nodes/atlas')
    const unit = join(home.dir, 'config/systemd/user/mcp-swarm-atlas.service')
    const options = { env: { ...env, HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir } }
    mkdirSync(node, { recursive: true })
    await home.cli(['service', 'install', '--name', 'atlas'], options)
    assert.equal((await home.cli(['uninstall', '--yes', '--name', 'borealis'], options)).code, 2)
    assert.deepEqual([existsSync(node), existsSync(unit)], [true, true])
    assert.equal((await home.cli(['uninstall', '--yes'], options)).code, 0)
    assert.deepEqual([existsSync(node), existsSync(unit)], [false, false])
  },
)

longTest(
  '`mcp-swarm uninstall` of the nodes of `dev` leaves the settings and the service of the others',
  async (t) => {
    const { env, home } = withSystemctl(t)
    const options = { env: { ...env, HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir } }
    mkdirSync(join(home.dir, 'dev'))
    for (const file of ['swarm.json', 'dev/swarm.json']) writeFileSync(join(home.dir, file), '')
    await home.cli(['config', 'set', 'share.visibility', 'private'], options)
    await home.cli(['service', 'install'], options)
    const { stderr, stdout } = await home.cli(['uninstall', '--yes'], {
      env: { ...options.env, MCP_SWARM_STATE_DIR: join(home.dir, 'dev') },
    })
    const files = ['dev', 'config/mcp-swarm/config.yaml', 'config/systemd/user/mcp-swarm.service']
    assert.deepEqual([stderr, ...files.map((file) => existsSync(join(home.dir, file)))], ['', false, true, true])
    assert.doesNotMatch(stdout, /all files/)
  },
)

longTest(
  '`mcp-swarm uninstall --state-dir` disconnects the agents that were connected with that folder',
  async (t) => {
    const { dir } = new Home(t)
    const home = new Home(t)
    const options = { env: { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir, CODEX_HOME: home.dir } }
    const settings = join(home.dir, 'config.toml')
    await home.cli(['connect', 'codex', '--state-dir', dir], options)
    assert.ok(existsSync(settings))
    await home.cli(['uninstall', '--yes', '--state-dir', dir], options)
    assert.equal(existsSync(settings), false)
  },
)

test('`mcp-swarm uninstall` leaves files whose names only resemble ours', async (t) => {
  const home = new Home(t)
  const mine = ['dev/shop/index.js', 'program.py', 'nodes.md', 'registry.json']
  mkdirSync(join(home.dir, 'dev/shop'), { recursive: true })
  for (const name of [...mine, 'swarm.key.next']) writeFileSync(join(home.dir, name), '')
  await home.cli(['uninstall', '--yes'], { env: { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir } })
  assert.deepEqual(
    [...mine, 'swarm.key.next'].filter((name) => existsSync(join(home.dir, name))),
    mine,
  )
})

longTest('`mcp-swarm uninstall` empties a state directory that is a link', async (t) => {
  const { dir } = new Home(t)
  const home = new Home(t)
  writeFileSync(join(dir, 'swarm.key'), '')
  symlinkSync(dir, join(home.dir, 'link'))
  const env = { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir }
  const { code, stderr } = await home.cli(['uninstall', '--yes', '--state-dir', 'link'], { env })
  assert.deepEqual([code, existsSync(join(dir, 'swarm.key'))], [0, false], stderr)
})

test('install does not replace a unit of another origin', async (t) => {
  const { env, home } = withSystemctl(t)
  const folder = join(home.dir, 'config/systemd/user')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'mcp-swarm.service'), '[Service]\nExecStart=/bin/true\n')
  const { code, stderr } = await home.cli(['service', 'install'], { env })
  assert.equal(code, 6)
  assert.match(stderr, /did not write it/)
  assert.equal(readFileSync(join(folder, 'mcp-swarm.service'), 'utf8'), '[Service]\nExecStart=/bin/true\n')
})

test('on macOS it is a launch agent', async (t) => {
  const { dir } = new Home(t)
  const calls = join(dir, 'calls')
  const print = "printf '\\tstate = running\\n\\tpid = 42\\n'"
  writeFileSync(join(dir, 'launchctl'), `#!/bin/sh\necho "$1" >>'${calls}'\n[ "$1" = print ] && ${print}\nexit 0\n`, {
    mode: 0o755,
  })
  const before = { HOME: process.env['HOME'], PATH: process.env['PATH'] }
  t.after(() => Object.assign(process.env, before))
  Object.assign(process.env, { HOME: dir, PATH: `${dir}${delimiter}${before.PATH}` })
  const file = await installAgent({ ...service, args: ['start', '--state-dir', '/a & <b>'] }, '/log')
  assert.equal(file, join(dir, 'Library/LaunchAgents/mcp-swarm.plist'))
  const text = readFileSync(file, 'utf8')
  assert.match(text, /<string>\/a &amp; &lt;b&gt;<\/string>/)
  assert.deepEqual(agentState('mcp-swarm'), { file, active: 'active', pid: 42 })
  assert.equal(removeAgent('mcp-swarm'), file)
  assert.equal(existsSync(file), false)
  assert.equal(readFileSync(calls, 'utf8'), 'bootstrap\nprint\nbootout\n')
  assert.throws(() => removeAgent('mcp-swarm'), /no service is installed/)
})

test('a launch agent is given the token file', () => {
  assert.match(plistText(service, '/log'), /<string>--token-file<\/string>\s*<string>\/etc\/mcp-swarm\/token</)
})

longTest(
  'the node of a launch agent exits with 0 after a final error, so that launchd does not restart it',
  async (t) => {
    const [, variable = 'NONE'] = /<key>(\w+)<\/key><string>1</.exec(plistText(service, '/log')) ?? []
    const { code, stderr } = await new Home(t).cli(['start'], { env: { [variable]: '1', MCP_SWARM_ROLE: 'none' } })
    assert.match(stderr, /SWARM_BAD_CONFIG/)
    assert.equal(code, 0)
  },
)

/** Returns a Mac with a mock of launchd, whose node is this process. `onStart`: the shell command that starts it. */
function withLaunchctl(t: TestContext, onStart = `echo ${process.pid} >pid; echo '{"pid":${process.pid}}' >"$lock"`) {
  const home = new Home(t)
  const folder = join(home.dir, 'R&D/nodes/atlas')
  // After `bootout`, this service stays loaded for one more `print`.
  const launchctl = `#!/bin/sh
cd '${home.dir}'
lock='${folder}/lock'
case $1 in
bootstrap) [ ! -e stopping ] && mkdir loaded && { ${onStart}; } ;;
kickstart) echo "$*" >kicked; ${onStart} ;;
bootout) mv loaded stopping ;;
print) { [ -e loaded ] || rmdir stopping; } && echo "pid = $(cat pid)" ;;
esac`
  writeFileSync(join(home.dir, 'launchctl'), launchctl, { mode: 0o755 })
  writeFileSync(join(home.dir, 'mac.cjs'), "Object.defineProperty(process, 'platform', { value: 'darwin' })")
  mkdirSync(folder, { recursive: true })
  const server = createServer((_, reply) => reply.end('{"api":{},"node":{}}')).listen(join(folder, 'api.sock'))
  t.after(() => server.close())
  const env = {
    HOME: home.dir,
    PATH: `${home.dir}${delimiter}${process.env['PATH']}`,
    NODE_OPTIONS: `--require=${home.dir}/mac.cjs`,
  }
  const cli = (...args: string[]) => home.cli([...args, '--state-dir', 'R&D', '--name', 'atlas'], { env })
  return { cli, dir: home.dir, lock: join(folder, 'lock') }
}

longTest('on macOS a second install replaces the running service, once it has stopped', async (t) => {
  const { cli } = withLaunchctl(t)
  assert.equal((await cli('service', 'install')).code, 0)
  const { code, stderr } = await cli('service', 'install')
  assert.equal(code, 0, stderr)
})

longTest('on macOS install reports the error that ended the node', async (t) => {
  const { cli } = withLaunchctl(
    t,
    String.raw`printf 'error: cut off\n  code: SWARM_BAD_TOKEN\n' >'R&D/mcp-swarm-atlas.log'`,
  )
  assert.match((await cli('service', 'install')).stderr, /cut off.*SWARM_BAD_TOKEN/s)
})

test('on macOS launchd starts and restarts the node of a service', async (t) => {
  const { cli, dir, lock } = withLaunchctl(t)
  await cli('service', 'install')
  writeFileSync(lock, '')
  assert.match((await cli('status')).stderr, /`launchctl kickstart gui\/\d+\/mcp-swarm-atlas`/)
  const earlier = spawn('cat')
  t.after(() => earlier.kill())
  writeFileSync(lock, JSON.stringify({ pid: earlier.pid }))
  writeFileSync(join(dir, 'pid'), String(earlier.pid))
  assert.match((await cli('restart')).stdout, /runs as a service/)
  assert.match(readFileSync(join(dir, 'kicked'), 'utf8'), /^kickstart -k gui\/\d+\/mcp-swarm-atlas$/m)
})

test('on macOS a service whose program has moved is reported, and launchd does not throttle it', async (t) => {
  const { cli, dir } = withLaunchctl(t)
  await cli('service', 'install')
  const file = join(dir, 'Library/LaunchAgents/mcp-swarm-atlas.plist')
  const text = readFileSync(file, 'utf8')
  assert.match(text, /<key>ProcessType<\/key><string>Interactive</)
  writeFileSync(file, text.replace(/(?<=<array>\s*<string>)[^<]*/, '/R&amp;D/bin/mcp-swarm'))
  const { stderr } = await cli('restart')
  assert.match(stderr, /starts \/R&D\/bin\/mcp-swarm, which does not exist[^]*flags in: \S+atlas\.plist/)
})

const fill = (disk: string): void => assert.throws(() => writeFileSync(join(disk, 'fill'), Buffer.alloc(2 ** 20)))

longTest('an install on a full disk leaves nothing that stops the next one', async (t) => {
  const disk = smallDisk(t, '64k')
  if (!disk) return
  const { env, home } = withSystemctl(t)
  const install = () => home.cli(['service', 'install'], { env: { ...env, XDG_CONFIG_HOME: disk } })
  fill(disk)
  assert.match((await install()).stderr, /the disk is full/)
  writeFileSync(join(disk, 'fill'), '')
  assert.equal((await install()).code, 0)
})

longTest('`mcp-swarm uninstall` works on a full disk', async (t) => {
  const disk = smallDisk(t, '64k')
  if (!disk) return
  const home = new Home(t)
  const env = { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir, MCP_SWARM_STATE_DIR: disk }
  assert.equal((await home.cli(['connect', 'codex', '--no-test'], { env })).code, 0)
  fill(disk)
  const { code, stderr } = await home.cli(['uninstall', '--yes'], { env })
  assert.equal(code, 0, stderr)
})

longTest('`disconnect` and `uninstall` explain a read-only disk', async (t) => {
  const there = homeOnDisk(t, '1m')
  if (!there) return
  const { home } = there
  const env = { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir }
  await home.cli(['connect', 'codex', '--no-test'], { env })
  mkdirSync(join(home.dir, 'other/registry'), { recursive: true })
  if (!there.remount('ro')) return t.skip('the disk cannot be mounted again')
  for (const args of [['disconnect'], ['uninstall', '--yes', '--state-dir', 'other']])
    assert.match((await home.cli(args, { env })).stderr, /cannot be \w+: the file system is read-only/)
  there.remount('rw')
})

longTest('`mcp-swarm uninstall` names a service that it could not remove', async (t) => {
  const { env, home } = withSystemctl(t)
  const options = { env: { ...env, HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir } }
  await home.cli(['service', 'install'], options)
  writeFileSync(join(home.dir, 'bin/systemctl'), '#!/bin/sh\nexit 1\n')
  const { stderr, stdout } = await home.cli(['uninstall', '--yes'], options)
  assert.doesNotMatch(stdout, /its service/)
  assert.match(stderr, /a service is left/)
})

longTest('install is refused while the node that the settings name runs outside the service', async (t) => {
  const { env, home } = withSystemctl(t)
  await home.cli(['config', 'set', 'name', 'laptop'])
  mkdirSync(join(home.dir, 'nodes/laptop'), { recursive: true })
  writeFileSync(join(home.dir, 'nodes/laptop/lock'), JSON.stringify({ pid: process.pid }))
  const { stderr } = await home.cli(['service', 'install'], { env })
  assert.match(stderr, /"laptop" runs outside the service/)
})

longTest('an install whose node does not start keeps the earlier flags', async (t) => {
  const { env, home } = withSystemctl(t)
  const file = join(home.dir, 'config/systemd/user/mcp-swarm.service')
  await home.cli(['service', 'install', '--with', 'memory'], { env })
  appendFileSync(join(home.dir, 'bin/systemctl'), `[ "$2" != restart ] || grep -q memory '${file}'\n`)
  const { code, stderr } = await home.cli(['service', 'install', '--listen', '0.0.0.0'], { env })
  assert.match(stderr, /keeps its earlier flags, and runs again\nerror: .*did not start/)
  assert.equal(code, 3)
  assert.match(readFileSync(file, 'utf8'), /--with memory$/m)
})

longTest('a second install keeps the permissions of the unit', async (t) => {
  const { env, home } = withSystemctl(t)
  const install = () => home.cli(['service', 'install'], { env: { ...env, XDG_CONFIG_HOME: home.dir } })
  const file = join(home.dir, 'systemd/user/mcp-swarm.service')
  await install()
  chmodSync(file, 0o600)
  assert.equal((await install()).code, 0)
  assert.equal(statSync(file).mode & 0o777, 0o600)
})
