import assert from 'node:assert/strict'
import { once } from 'node:events'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { atTerminal } from '../support/edits.ts'
import { longTest } from '../support/effort.ts'
import { ACTION } from '../support/errors.ts'

test('run passes output, exit code and signals through, and shows the known fix after a failure', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const failing = [process.execPath, '-e', "process.stdout.write('out'); require('left-pad')"]
  const bare = spawnSync(failing[0] ?? '', failing.slice(1), { encoding: 'utf8', cwd: home.dir })
  assert.equal((await home.cli(['share', '--action', ACTION], { input: bare.stderr })).code, 0)

  const { code, stderr, stdout } = await home.cli(['run', '--', ...failing])
  assert.equal(code, bare.status)
  assert.equal(stdout, bare.stdout)
  const [theirs, ours] = [stderr.slice(0, bare.stderr.length), stderr.slice(bare.stderr.length)]
  assert.equal(theirs, bare.stderr)
  assert.match(ours, /npm install left-pad/)

  const fine = await home.cli(['run', '--', 'sh', '-c', 'cat >/dev/stdout; echo done >/dev/stderr'], {
    input: 'piped through',
  })
  assert.deepEqual(fine, { code: 0, stdout: 'piped through', stderr: 'done\n' })
  assert.equal((await home.cli(['run', '--', 'sh', '-c', 'exit 42'])).code, 42)
  assert.equal((await home.cli(['run', '--', 'sh', '-c', 'kill -9 $$'])).code, 137)
  const crashed = await home.cli(['run', '--', 'sh', '-c', 'kill -SEGV $$'])
  assert.equal(crashed.code, 139)
  assert.match(crashed.stderr, /^Segmentation fault\n[\s\S]*exited 139/)
  assert.match((await home.cli(['run', '--', 'ls | wc'])).stderr, /command not found\n {2}next: .*sh -c/)
  const missing = await home.cli(['run', '--', 'no-such-program-here'])
  assert.equal(missing.code, 127)
  assert.match(missing.stderr, /^mcp-swarm: no-such-program-here: command not found\n[^]*exited 127/)
  const forbidden = await home.cli(['run', '--', home.dir])
  assert.deepEqual(
    [forbidden.code, forbidden.stderr.split('\n')[0]],
    [126, `mcp-swarm: ${home.dir}: permission denied`],
  )
  assert.equal(
    (await home.cli(['run', '--', 'echo', '--json', '--name'])).stdout,
    '--json --name\n',
    "flags behind -- are the command's",
  )
})

longTest('run ends with its command, and a process in the background goes on writing', async (t) => {
  const home = new Home(t)
  const running = join(home.dir, 'running')
  writeFileSync(running, '')
  const server = 'while [ -e running ]; do sleep 0.05; done; echo late >&2'
  const child = home.spawn(['run', '--', 'sh', '-c', `(${server}) & echo started`])
  await until('run has ended', () => child.exitCode === 0)
  rmSync(running)
  await until('the later line has arrived', () => child.output() === 'started\nlate\n')
})

longTest('a reader that stops early changes no exit code, and does not make run or ci wait', async (t) => {
  const home = new Home(t)
  /** Returns the exit code of a command whose output goes to a pipe without a reader. */
  const exitOf = async (name: 'stderr' | 'stdout', ...args: string[]): Promise<unknown> => {
    const child = home.spawn(args)
    child[name]?.destroy()
    await until('the command has ended', () => child.exitCode !== null)
    return child.exitCode
  }
  const failing = ['sh', '-c', "trap '' PIPE; echo Error: broken; exit 3"]
  assert.equal(await exitOf('stdout', 'run', '--', ...failing), 3)
  assert.equal(await exitOf('stdout', 'ci', '--', ...failing), 3)
  assert.equal(await exitOf('stdout', 'run', '--', 'yes'), 141)
  assert.equal(await exitOf('stderr', 'run', '--', 'sh', '-c', 'exec yes >&2'), 141)
  assert.equal(await exitOf('stdout', 'status', '--json'), 3)
})

test(
  "at a terminal, run does not pass the command through the user's shell",
  { skip: process.platform !== 'linux' },
  async (t) => {
    const command = `SHELL=/bin/false '${LAUNCHER}' run -- sh -c 'printf "[%s]" "$SHELL" "$0"' 'a\\b!'`
    assert.equal(await atTerminal(new Home(t), command, { SHELL: '/bin/sh' }), '[/bin/false][a\\b!]')
  },
)

test('Ctrl-Z suspends run, and fg resumes it', { skip: process.platform !== 'linux' }, async (t) => {
  const terminal = spawn('script', ['-qec', 'bash --norc', '/dev/null'], { env: new Home(t).env })
  t.after(() => terminal.kill('SIGKILL'))
  let text = ''
  terminal.stdout.on('data', (chunk: Buffer) => (text += String(chunk)))
  const type = (keys: string, answer: RegExp): Promise<unknown> => {
    terminal.stdin.write(keys)
    return until(String(answer), () => answer.test(text))
  }
  // Neither a signal that the command survives nor an exported `set -e` may end it.
  const script = 'trap "echo \\<ready\\>" HUP; kill -HUP $0; until read word; do :; done; echo "<$word>"; exit 7'
  await type(`(exec env SHELLOPTS=errexit '${LAUNCHER}' run -- sh -c '${script}' $BASHPID)\n`, /<ready>/)
  await type('\x1a', /Stopped/)
  await type('fg; echo "<$?>"\n', /Stopped[^]*fg;[^]*BASHPID \)\r\n/)
  await type('typed\n', /<typed>[^]*<7>/)
})

test('at a terminal, SIGHUP reaches the command', { skip: process.platform !== 'linux' }, async (t) => {
  const script = 'trap "echo cleaned; exit" HUP; kill -HUP $0; sleep 9 & wait'
  const command = `exec '${LAUNCHER}' run -- sh -c '${script}' $$`
  assert.match(await atTerminal(new Home(t), command, { SHELL: '/bin/sh' }), /cleaned/)
})

longTest('run looks up no fix when it is told to stop', async (t) => {
  const stopped = await new Home(t).cli(['run', '--', 'sh', '-c', 'echo Error: half done; kill $PPID; exec sleep 60'])
  assert.deepEqual(stopped, { code: 143, stdout: 'Error: half done\n', stderr: '' })
})

test('run saves what made a failed command succeed', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const cwd = join(home.dir, 'shop')
  mkdirSync(cwd)
  writeFileSync(join(cwd, 'test.js'), "require('./prices')")
  writeFileSync(join(cwd, 'generate.js'), "require('node:fs').writeFileSync('prices.js', '')")
  const run = (script: string): ReturnType<Home['cli']> => home.cli(['run', '--', 'node', script], { cwd })
  assert.equal((await run('test.js')).code, 1)
  const step = ['node', 'generate.js', '--as=a:b', 'one; word']
  assert.equal((await home.cli(['run', '--', ...step], { cwd })).stderr, '')
  assert.match(
    (await run('test.js')).stderr,
    /kept what fixed `node test\.js`: `node generate\.js --as=a:b 'one; word'`\. Kept on this machine\. Undo: mcp-swarm knowledge/,
  )
  writeFileSync(join(cwd, 'other.js'), "require('./prices')")
  rmSync(join(cwd, 'prices.js'))
  assert.match((await run('other.js')).stderr, /known fix[\s\S]*\$ node generate\.js/)

  // The step alone is not the fix if a folder was deleted before it.
  mkdirSync(join(cwd, 'vendor'))
  writeFileSync(join(cwd, 'tax.js'), "require('./vendor/tax')")
  writeFileSync(join(cwd, 'fetch.js'), "require('node:fs').cpSync('generate.js', 'vendor/tax.js')")
  await run('tax.js')
  rmSync(join(cwd, 'vendor'), { recursive: true })
  await run('fetch.js')
  assert.deepEqual(await run('tax.js'), { code: 0, stdout: '', stderr: '' })

  // A project's own scripts say little, and seldom "error".
  for (const [at, message] of ['schema check failed', 'Please generate the translations first'].entries()) {
    const complain = `if (!require('node:fs').existsSync('made${at}')) console.error('${message}'), process.exit(1)`
    writeFileSync(join(cwd, `build${at}.js`), complain)
    writeFileSync(join(cwd, `make${at}.js`), `require('node:fs').writeFileSync('made${at}', '')`)
    await run(`build${at}.js`)
    await run(`make${at}.js`)
    assert.match((await run(`build${at}.js`)).stderr, /kept what fixed/, message)
    rmSync(join(cwd, `made${at}`))
    assert.match((await run(`build${at}.js`)).stderr, /✓ known fix/, message)
  }
})

const BUILT_IN = { MCP_SWARM_STARTER: 'true' }

test('ci works without a node, and annotates the failure with a built-in fix', async (t) => {
  const home = new Home(t)
  const env = { ...BUILT_IN, GITHUB_ACTIONS: 'true' }
  writeFileSync(join(home.dir, 'package.json'), '{"dependencies": {"express": "^5"}}')
  const failed = await home.cli(['ci', '--', process.execPath, '-e', "require('express')"], { cwd: home.dir, env })
  assert.equal(failed.code, 1)
  assert.match(failed.stdout, /^::error title=Known fix%3A .*::.*npm install/m)
  const report = join(home.dir, 'quality.json')
  writeFileSync(join(home.dir, 'app.js'), "\nrequire('express')\n")
  await home.cli(['ci', '--code-quality', report, '--', process.execPath, 'app.js'], { cwd: home.dir, env: BUILT_IN })
  const [issue] = JSON.parse(readFileSync(report, 'utf8')) as [{ description: string; location: object }]
  assert.match(issue.description, /^Known fix: [\s\S]*npm install/)
  assert.deepEqual(issue.location, { path: 'app.js', lines: { begin: 2 } })
  assert.deepEqual(await home.cli(['ci', '--code-quality', report, '--', 'echo', 'fine'], { env }), {
    code: 0,
    stdout: 'fine\n',
    stderr: '',
  })
  assert.equal(readFileSync(report, 'utf8'), '[]\n', 'the fixed failure is no longer reported')
  const lost = await home.cli(['ci', '--code-quality', 'none/q.json', '--', process.execPath, 'app.js'], {
    env: BUILT_IN,
    cwd: home.dir,
  })
  assert.match(lost.stderr, /npm install[^]*cannot be written: none\/q\.json: the folder none does not exist/)
  await assert.rejects(home.status(), /no node runs/)
})

test('ci keeps its key from the build, and sends it to the node', async (t) => {
  const home = new Home(t)
  const keys: unknown[] = []
  const server = createServer(({ headers }, reply) => {
    keys.push(headers.authorization)
    reply.writeHead(503).end()
  }).listen(0, '127.0.0.1')
  t.after(() => server.close())
  await once(server, 'listening')
  const address = `http://127.0.0.1:${(server.address() as { port: number }).port}`
  const { stdout } = await home.cli(['ci', '--node', address, '--', 'sh', '-c', 'env; exit 3'], {
    env: { SWARM_API_KEY: 'mcps_withheld', STAGE: 'test' },
  })
  assert.match(stdout, /^STAGE=test$/m)
  assert.doesNotMatch(stdout, /mcps_withheld|_MCP_SWARM_ENV_/)
  assert.deepEqual([...new Set(keys)], ['Bearer mcps_withheld'])
})

longTest('ci names the variable of a missing key, and not the password of the address', async (t) => {
  const home = new Home(t)
  const { url } = (await home.start('alpha')).api
  const address = url.replace('//', '//ci:hunter2@')
  const { code, stderr } = await home.cli(['ci', '--node', address, '--', 'sh', '-c', 'echo boom >&2; exit 3'])
  assert.equal(code, 3)
  assert.match(stderr, /does not accept requests without a key\n {2}next: .*SWARM_API_KEY/)
  assert.doesNotMatch(stderr, /hunter2/)
})

longTest(
  'ci explains an address without https://, and falls back on the built-in fixes behind a failing proxy',
  async (t) => {
    const home = new Home(t)
    const proxy = createServer((_request, reply) => reply.writeHead(502).end('<html>Bad Gateway</html>')).listen(
      0,
      '127.0.0.1',
    )
    t.after(() => proxy.close())
    await once(proxy, 'listening')
    const { port } = proxy.address() as { port: number }
    const said = async (url: string) =>
      (await home.cli(['ci', '--node', url, '--', 'sh', '-c', 'echo boom; exit 3'])).stderr
    assert.match(await said(`localhost:${port}`), /is not a valid address/)
    assert.match(await said(`http://127.0.0.1:${port}`), /answered with status 502, but not like a node/)
    const args = ['ci', '--node', `http://127.0.0.1:${port}`, '--', process.execPath, '-e', "require('express')"]
    const { stderr } = await home.cli(args, { env: BUILT_IN })
    assert.match(stderr, /status 502[^]*your team's live knowledge is missing[^]*a module is not installed/)
    // A build of a fork lacks the variable with the address.
    const unset = await home.cli(args.with(2, ''), { env: BUILT_IN })
    assert.match(unset.stderr, /not a valid address[^]*a module is not installed/)
  },
)

longTest('run works without a node', async (t) => {
  const home = new Home(t)
  const { code, stderr } = await home.cli(['run', '--', 'sh', '-c', 'echo boom >&2; exit 3'])
  assert.equal(code, 3)
  assert.match(stderr, /^boom\n[\s\S]*live knowledge is missing/)
})

longTest('ci reads an error behind an unfinished line, and reports it where GitHub and GitLab find it', async (t) => {
  const home = new Home(t)
  const cwd = join(home.dir, 'web')
  mkdirSync(cwd)
  writeFileSync(join(cwd, 'app.js'), "require('express')")
  writeFileSync(join(cwd, 'package.json'), '{"dependencies": {"express": "^5"}}')
  const env = { ...BUILT_IN, GITHUB_ACTIONS: 'true' }
  execFileSync('git', ['init', '--quiet', home.dir])
  const line = ['sh', '-c', 'printf building; node app.js']
  const { stdout } = await home.cli(['ci', '--code-quality', 'q.json', '--', ...line], { cwd, env })
  assert.match(stdout, /^building\n::error file=web\/app\.js,line=1,title=/)
  assert.match(readFileSync(join(cwd, 'q.json'), 'utf8'), /"path": "web\/app\.js"/)

  const mixed = ['sh', '-c', 'printf 3912; sleep 0.5; echo "Error: the index is stale" >&2; exit 1']
  assert.match((await home.cli(['ci', '--', ...mixed])).stderr, /nothing known about: the index is stale/)
  const { stderr } = await home.cli(['ci', '--node', 'localhost:7700', '--', 'true'])
  assert.match(stderr, /"localhost:7700" is not a valid address/)
})

longTest('ci reports that a known fix worked only on the branch that failed', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const cwd = join(home.dir, 'shop')
  mkdirSync(cwd)
  const git = (...args: string[]): unknown =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd, stdio: 'ignore' })
  git('init')
  const commit = (name: string, text: string): void => {
    writeFileSync(join(cwd, name), text)
    git('add', '.')
    git('commit', '-m', 'change')
  }
  commit('state', 'sealed')
  const error = 'Error: the ledger of the shop is sealed'
  await home.cli(['share', '--error', error, '--action', 'Set it to `open`'])
  const build = async (ref: string): Promise<string> => {
    // GitHub gives each job an empty folder.
    const env = { RUNNER_TEMP: mkdtempSync(join(home.dir, 'job-')), GITHUB_REF: ref }
    return (
      await home.cli(
        ['ci', '--cache-dir', '../cache', '--', 'sh', '-c', `grep -q open state || { echo "${error}"; exit 1; }`],
        { cwd, env },
      )
    ).stderr
  }
  assert.match(await build('a'), /known fix/)
  commit('state', 'open')
  assert.doesNotMatch(await build('b'), /reported/)
  assert.match(await build('a'), /reported that k_\w+ worked/)

  await home.cli(['share', '--error', error, '--action', 'Ask the accountant to unseal it'])
  commit('state', 'sealed')
  assert.match(await build('a'), /accountant/)
  commit('state', 'open')
  assert.doesNotMatch(await build('a'), /reported/, 'either fix may have been applied')
})

test('a command that keeps running gets the known fix of each error at once, and only once', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const errors = ['Error: the ledger of the shop is sealed', 'TypeError: cart.total is not a function']
  for (const error of errors) assert.equal((await home.cli(['share', '--action', ACTION], { input: error })).code, 0)
  const script = `echo "${errors[0]}"; read a; echo "${errors[0]}"; echo "${errors[1]}" >&2; read a; exit 3`
  const child = spawn(LAUNCHER, ['run', '--', 'sh', '-c', script], { env: home.env, cwd: home.dir })
  t.after(() => child.kill())
  let said = ''
  child.stderr.on('data', (chunk: Buffer) => (said += String(chunk)))
  const fixes = (): number => said.split('✓ known fix').length - 1
  for (const count of [1, 2]) {
    await until(`fix ${count} is shown`, () => fixes() >= count)
    child.stdin.write('\n')
  }
  assert.deepEqual(await once(child, 'close'), [3, null])
  assert.equal(fixes(), 2, said)
  assert.match(said, /exited 3; its known fix was shown while it ran/)
})
