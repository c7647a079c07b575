import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { ALONE, filesOfScript, FREQUENT, loadScript } from '../../src/cli/frequent.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { effort } from '../support/effort.ts'

function folder(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-launch-'))
  t.after(() => rmSync(dir, { recursive: true }))
  return dir
}

function script(file: string, text: string): string {
  writeFileSync(file, `#!/bin/sh\n${text}\n`)
  chmodSync(file, 0o755)
  return file
}

/** Programs that the launcher needs, without Node.js. */
function toolsOnly(dir: string): string {
  mkdirSync(dir)
  for (const name of ['readlink', 'find', 'sh']) {
    const { stdout } = spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' })
    symlinkSync(stdout.trim(), join(dir, name))
  }
  return dir
}

/** The launcher in a separate folder, with a program that prints its own path. */
function tree(t: TestContext): { root: string; launcher: string; path: string } {
  const root = folder(t)
  for (const name of ['bin', 'src/cli', 'dist']) mkdirSync(join(root, name), { recursive: true })
  const launcher = join(root, 'bin/mcp-swarm')
  copyFileSync(LAUNCHER, launcher)
  writeFileSync(join(root, 'src/cli/main.ts'), '')
  writeFileSync(join(root, 'dist/main.js'), '')
  return { root, launcher, path: toolsOnly(join(root, 'path')) }
}

const run = (
  file: string,
  args: readonly string[],
  path: string,
): { code: number | null; out: string; err: string } => {
  const { status, stderr, stdout } = spawnSync(file, args, { env: { PATH: path }, encoding: 'utf8' })
  return { code: status, out: stdout, err: stderr }
}

test('without Node.js 26: exit code 78, the reason and a next step', (t) => {
  const { launcher, path, root } = tree(t)
  const none = run(launcher, ['version'], path)
  assert.deepEqual([none.code, none.out], [78, ''])
  assert.equal(
    none.err,
    'error: mcp-swarm needs Node.js 26 or later; the system has none\n' +
      '  next: install Node.js 26 (https://nodejs.org), or add its folder to the PATH\n',
  )
  for (const version of ['v24.24.0', 'v8.0.0', 'what?', '']) {
    script(join(path, 'node'), `[ "$1" = --version ] && echo "${version}" || echo started`)
    const old = run(launcher, ['version'], path)
    assert.deepEqual([old.code, old.out], [78, ''], version)
    assert.match(
      old.err,
      new RegExp(`^error: .* the system has ${version.replace('?', '\\?') || 'none'}\n {2}next: `),
    )
  }
  script(join(path, 'node'), '[ "$1" = --version ] && echo v26.0.0 || echo "started $*"')
  assert.equal(run(launcher, ['version', '--json'], path).out, `started ${root}/bin/../dist/main.js version --json\n`)
})

test('only a node gets the settings that save memory, not the command of `run`', (t) => {
  const { launcher, path } = tree(t)
  script(join(path, 'node'), '[ "$1" = --version ] && echo v26.0.0 || echo "arenas $MALLOC_ARENA_MAX ${1%%/*}"')
  assert.equal(run(launcher, ['start'], path).out, 'arenas 2 --max-semi-space-size=8\n')
  assert.equal(run(launcher, ['run', 'make'], path).out, 'arenas  \n')
})

/** Makes a folder with a `node` that prints the name of the folder when it runs a program. */
function nodeIn(dir: string, version: string): string {
  mkdirSync(dir, { recursive: true })
  script(join(dir, 'node'), `[ "$1" = --version ] && echo ${version} || echo '${dir}'`)
  return dir
}

test('the Node.js of scripts/install is preferred while it exists', (t) => {
  const { launcher, path, root } = tree(t)
  const chosen = nodeIn(join(root, 'chosen'), 'v26.0.0')
  mkdirSync(join(root, 'node_modules/.runtime'), { recursive: true })
  symlinkSync(join(chosen, 'node'), join(root, 'node_modules/.runtime/node'))
  nodeIn(path, 'v26.1.0')
  assert.equal(run(launcher, [], path).out, `${chosen}\n`)
  rmSync(chosen, { recursive: true })
  assert.equal(run(launcher, [], path).out, `${path}\n`)
})

test('an older Node.js that a project puts first on the PATH is skipped', (t) => {
  const { launcher, path, root } = tree(t)
  const [older, newer] = [nodeIn(join(root, 'older'), 'v20.11.1'), nodeIn(join(root, 'new * one'), 'v26.0.0')]
  assert.equal(run(launcher, [], `${older}::${path}:${newer}`).out, `${newer}\n`)
})

test('a global package uses the Node.js that it was installed with, whatever the PATH is', (t) => {
  const { path, root } = tree(t)
  const bin = nodeIn(join(root, 'prefix/bin'), 'v26.0.0')
  for (const name of ['bin', 'dist'])
    cpSync(join(root, name), join(root, 'prefix/lib/node_modules/mcp-swarm', name), { recursive: true })
  symlinkSync('../lib/node_modules/mcp-swarm/bin/mcp-swarm', join(bin, 'mcp-swarm'))
  assert.equal(run(join(bin, 'mcp-swarm'), [], path).out, `${bin}\n`)
})

test('scripts/install refuses an older Node.js before it changes anything', (t) => {
  const { path, root } = tree(t)
  cpSync(join(LAUNCHER, '../../scripts/install'), join(root, 'scripts/install'))
  script(join(path, 'node'), '[ "$1" = --version ] && echo v24.24.0')
  const { code, err } = run(join(root, 'scripts/install'), [], `${path}:${process.env['PATH']}`)
  assert.equal(code, 78)
  assert.match(err, /^error: mcp-swarm needs Node\.js 26 or later; the system has v24\.24\.0\n {2}next: /)
  assert.equal(existsSync(join(root, 'node_modules')), false)
})

test('a bundle older than the sources is not used', (t) => {
  const { launcher, path, root } = tree(t)
  script(join(path, 'node'), '[ "$1" = --version ] && echo v26.0.0 || echo "$1"')
  const uses = (): string => run(launcher, [], path).out.trim().replace(`${root}/bin/../`, '')
  const at = (file: string, seconds: number): void => utimesSync(join(root, file), seconds, seconds)
  at('src/cli/main.ts', 1_000_000)
  at('dist/main.js', 2_000_000)
  assert.equal(uses(), 'dist/main.js')
  at('src/cli/main.ts', 3_000_000)
  assert.equal(uses(), 'src/cli/main.ts')
  rmSync(join(root, 'dist'), { recursive: true })
  assert.equal(uses(), 'src/cli/main.ts')
  // As installed: no sources, and a bundle only if npm has run the build.
  rmSync(join(root, 'src'), { recursive: true })
  assert.match(spawnSync(launcher, { encoding: 'utf8' }).stderr, /was not built.*--ignore-scripts=false/s)
  mkdirSync(join(root, 'dist'))
  writeFileSync(join(root, 'dist/main.js'), '')
  assert.equal(uses(), 'dist/main.js')
})

test('the frequent commands come with bytecode that V8 accepts, and run without it', (t) => {
  const dist = join(dirname(LAUNCHER), '../dist')
  for (const name of [...FREQUENT, ALONE]) {
    assert.equal(loadScript(dist, name).cachedDataRejected, false)
    const imports = readFileSync(join(dist, filesOfScript(name).source), 'utf8').match(/(?<=\bimport\(")[^"]+/g) ?? []
    const unreached = /^\.\/(?:verbs\/.*|help|config)\.ts$|\/guide-draft\.ts$/
    assert.deepEqual(
      imports.filter((path) => !unreached.test(path)),
      [],
      name,
    )
  }
  const copy = folder(t)
  cpSync(dist, copy, { recursive: true, filter: (file) => file === dist || /\.js$|package\.json$/.test(file) })
  for (const cache of [undefined, 'from another version']) {
    if (cache) writeFileSync(join(copy, filesOfScript('run').cache), cache)
    assert.match(run(process.execPath, [join(copy, 'main.js'), 'run', '--help'], '').out, /^Usage: mcp-swarm run/)
  }
})

test('works through symbolic links, with a relative path, and from another folder', (t) => {
  const dir = folder(t)
  symlinkSync(LAUNCHER, join(dir, 'first'))
  symlinkSync('first', join(dir, 'second'))
  const version = (file: string, cwd: string): string =>
    spawnSync(file, ['version'], { cwd, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } }).stdout
  const direct = version(LAUNCHER, '/')
  assert.match(direct, /^mcp-swarm \d+\.\d+\.\d+ \(Node\.js \d+\./)
  assert.equal(version(join(dir, 'second'), dir), direct)
  assert.equal(version('./second', dir), direct)
  const found = spawnSync('sh', ['-c', 'second version'], {
    cwd: '/',
    encoding: 'utf8',
    env: { ...process.env, PATH: `${dir}:${process.env['PATH']}` },
  })
  assert.equal(found.stdout, direct)
})

test('exit codes and signals are those of the program', async (t) => {
  const home = new Home(t)
  assert.equal((await home.cli(['run', '--', 'sh', '-c', 'exit 42'])).code, 42)
  for (const signal of effort<NodeJS.Signals[]>(['SIGTERM'], ['SIGTERM', 'SIGINT', 'SIGHUP'])) {
    const child = home.spawn(['start', '--name', 'alpha'])
    // The socket answers a moment before the start is complete, when a signal still ends the process at once.
    await until(`it has started, before ${signal}`, () => child.output().includes('alpha started in'))
    const closed = once(child, 'close') as Promise<[number | null, string | null]>
    child.kill(signal)
    assert.deepEqual(await closed, [0, null], signal)
    assert.equal((await home.cli(['status'])).code, 3)
  }
  // Killed while it starts: it ends, and the next one starts.
  const early = spawn(LAUNCHER, ['start', '--name', 'alpha'], { cwd: home.dir, env: home.env, stdio: 'ignore' })
  const closed = once(early, 'close')
  await once(early, 'spawn')
  early.kill('SIGTERM')
  await closed
  await home.start('alpha')
})
