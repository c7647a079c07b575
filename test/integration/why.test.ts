import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '../../src/common/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { createRepository } from '../support/repository.ts'

const LOOPBACK = { MCP_SWARM_DISCOVERY_MDNS: 'false', MCP_SWARM_DISCOVERY_BEACON: 'false' }
/** Shell scripts start ten times faster than Node.js. This one fails like a build, with the text of the file `state`. */
const CHECK = '. ./state; [ -z "$error" ] || { echo "Error: $error" >&2; exit 1; }\n'
const state = (error: string) => ({ state: `error='${error}'\n` })

function project(t: TestContext, files: Record<string, string> = {}, home = new Home(t)) {
  const made = createRepository(t, {
    'check.sh': CHECK,
    '.gitignore': 'node_modules\nbuild\n',
    ...state(''),
    ...files,
  })
  const env = { TMPDIR: join(made.top, 'tmp'), npm_config_offline: 'true', npm_config_cache: join(made.top, 'npm') }
  mkdirSync(env.TMPDIR)
  const cli = (...args: string[]) => home.cli(args, { cwd: made.root, env })
  const why = async (...args: string[]) =>
    JSON.parse((await cli('why', '--json', ...(args.length > 0 ? args : ['sh', 'check.sh']))).stdout)
  const commit = (some: Record<string, string>, ...options: string[]) => {
    made.commit(some, ...options)
    return made.git('rev-parse', 'HEAD').trim()
  }
  const copies = () => readdirSync(env.TMPDIR, { recursive: true }).filter((path) => /why\/./.test(String(path)))
  return { ...made, cli, commit, copies, env, home, why }
}

/** Git touches the file of an object when the command writes the same object in the copy. */
const bytesOf = (root: string) =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).map((name) => {
    const [path, found] = [join(root, name), lstatSync(join(root, name))]
    const content = found.isFile() ? readFileSync(path) : found.isSymbolicLink() ? readlinkSync(path) : ''
    return `${name} ${found.mode} ${name.startsWith('.git/objects') || found.mtimeMs} ${hash('sha1', content)}`
  })

test('the commit is found inside a merged branch, and other failures give a range', async (t) => {
  const { commit, git, why } = project(t)
  git('checkout', '-b', 'feature')
  commit({ a: '' })
  const culprit = commit(state('the cart is empty'))
  commit({ b: '' })
  git('checkout', 'main')
  commit({ c: '' })
  git('merge', 'feature', '-m', 'Merge')
  assert.partialDeepStrictEqual(await why(), { cause: 'commit', commit: culprit, own: true })

  commit(state(''))
  const range = [commit(state('the file does not load')), commit(state('the total is wrong'))].reverse()
  assert.partialDeepStrictEqual(await why(), { cause: 'commit', range })
  assert.partialDeepStrictEqual(await why('--max-runs', '2', 'sh', 'check.sh'), { cause: 'unknown', runs: 2 })
})

test('a commit that only adds a test for an older fault is not blamed', async (t) => {
  const testOf = (name: string) =>
    `require('node:test')('${name}', () => { if (require('./a').on) throw new Error('it has gone wrong') })\n`
  const { commit, why } = project(t, { 'a.js': 'exports.on = false', 'shop.test.js': testOf('adds up') })
  const culprit = commit({ 'a.js': 'exports.on = true' })
  commit({ 'shop.test.js': testOf('rounds cents') + testOf('adds up') })
  const found = await why('node', '--test-reporter=spec', 'shop.test.js')
  assert.partialDeepStrictEqual(found, { cause: 'commit', commit: culprit })
  assert.match(found.test.name, /adds up/)
})

test('two edits that need each other are named together, and the first test that is asked for', async (t) => {
  const testOf = (name: string, check: string) =>
    `require('node:test')('${name}', () => { if (${check}) throw new Error('it has gone wrong') })\n`
  const { why, write } = project(t, {
    'a.js': 'exports.on = false',
    'b.js': 'exports.on = false',
    'shop.test.js': testOf('always', 'true') + testOf('adds up', "require('./a').on && require('./b').on"),
  })
  write({ 'a.js': 'exports.on = true', 'b.js': 'exports.on = true', 'notes/c.md': 'new' })
  const found = await why('--test', 'adds', 'node', '--test-reporter=spec', 'shop.test.js')
  assert.partialDeepStrictEqual(found, { cause: 'edits', passes_without: true })
  assert.deepEqual(found.files, ['a.js', 'b.js'])
})

test('a flaky command blames nothing, and one that passes in the copy is told as such', async (t) => {
  const { commit, top, why } = project(t)
  assert.match((await why()).tried, /does not recur/)
  commit({ state: `echo >> ${top}/count; [ $(($(wc -l < ${top}/count) % 2)) = 0 ] || error='it took too long'\n` })
  assert.equal((await why()).cause, 'flaky')
})

test('a deployment is refused, and so is a missing command without a terminal', async (t) => {
  const { cli } = project(t)
  for (const [words, why] of [
    ['-- npm run deploy', /says "deploy"/],
    ['-- git push', /network/],
    ['', /no command is named/],
  ] as const) {
    const { code, stderr } = await cli('why', ...words.split(' ').filter(Boolean))
    assert.equal(code, 2)
    assert.match(stderr, why)
  }
})

test('of several upgrades the culprit is named with its peer', async (t) => {
  const { commit, env, root, top, why, write } = project(t, {
    'app.js': `require('dom'); if (require('view').major > 1) throw new TypeError('render is not a function')`,
  })
  const install = (major: number): void => {
    const dependencies = Object.fromEntries(
      ['dates', 'dom', 'hash', 'view'].map((name) => {
        const [folder, file] = [join(top, `${name}-${major}`), join(top, `${name}-${major}.tgz`)]
        const peer = name === 'dom' && { peerDependencies: { view: `^${major}.0.0` } }
        mkdirSync(join(folder, 'package'), { recursive: true })
        writeFileSync(
          join(folder, 'package/package.json'),
          JSON.stringify({ name, version: `${major}.0.0`, ...peer }),
        )
        writeFileSync(join(folder, 'package/index.js'), `exports.major = ${major}`)
        execFileSync('tar', ['czf', file, '-C', folder, 'package'])
        return [name, `file://${file}`]
      }),
    )
    write({ 'package.json': JSON.stringify({ dependencies }) })
    execFileSync('npm', ['install', '--force', '--no-package-lock'], {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: 'pipe',
    })
  }
  install(1)
  commit({})
  install(2)
  const culprit = commit({})
  const before = bytesOf(root)
  const found = await why('node', 'app.js')
  assert.partialDeepStrictEqual(found, { cause: 'packages', commit: culprit, other_upgrades: 2 })
  assert.deepEqual(found.packages.map(({ name }: { name: string }) => name).sort(), ['dom', 'view'])
  assert.deepEqual(bytesOf(root), before)
})

test('no byte of the checkout changes, wherever `why` is killed, and no copy stays', async (t) => {
  const { commit, copies, env, git, home, root, why, write } = project(t)
  // The command writes through every way that leads back to the checkout.
  const writes =
    'echo x | tee -a state.log "$1/log" "$OUT" build/link/log "$(cat build/path)/log" node_modules/a/index.js'
  commit({ 'check.sh': `${writes}; git stash -q; git stash pop -q; git tag -f tried; ${CHECK}` })
  const culprit = commit(state('the cart is empty'))
  commit({ a: '' })
  write({ 'node_modules/a/index.js': '', 'build/path': root, a: 'staged', draft: '' })
  symlinkSync(join(root, 'node_modules'), join(root, 'build/link'))
  git('add', 'a')
  const before = bytesOf(root)
  const words = ['sh', join(root, 'check.sh'), root]
  Object.assign(env, { OUT: join(root, 'out'), GIT_INDEX_FILE: join(root, '.git/index') })

  const random = seededRandom(1)
  for (const signal of ['SIGKILL', 'SIGKILL', 'SIGKILL', 'SIGKILL', 'SIGKILL', 'SIGINT'] as const) {
    const child = spawn(LAUNCHER, ['why', ...words], { cwd: root, env: { ...home.env, ...env } })
    const ended = once(child, 'close')
    await once(child.stderr, 'data')
    await sleep(signal === 'SIGINT' ? 50 : random.below(500))
    child.kill(signal)
    await ended
    assert.deepEqual(bytesOf(root), before)
  }
  assert.deepEqual(copies(), [])
  assert.partialDeepStrictEqual(await why(...words), { cause: 'commit', commit: culprit })
  assert.deepEqual([bytesOf(root), copies()], [before, []])
})

test("the log tells an environment from a commit, and a proof is a colleague's verdict", async (t) => {
  const [ana, ben] = [new Home(t), new Home(t)]
  await ana.startWith(LOOPBACK, 'ana')
  const { token } = await ana.json<{ token: string }>(['token', 'new'])
  const port = /\/tcp\/(\d+)/.exec((await ana.ask<{ listening: string[] }>('/v1/status')).listening.join())?.[1]
  await ben.startWith({ ...LOOPBACK, MCP_SWARM_TOKEN: token }, 'ben', '--join', `127.0.0.1:${port}`)
  const { cli, commit, env, git, root, top, why } = project(
    t,
    { 'start.sh': `[ -z "$TZ" ] || exit 3; ${CHECK}` },
    ana,
  )
  git('remote', 'add', 'origin', 'https://git.example.com/acme/shop.git')
  await cli('project', 'share')
  const words = ['sh', 'start.sh']
  const run = async (home: Home, cwd: string) => (await home.cli(['run', ...words], { cwd, env })).stderr

  await run(ana, root)
  Object.assign(env, { TZ: 'Asia/Tokyo' })
  assert.partialDeepStrictEqual(await why(...words), { cause: 'environment', differences: ['TZ is Asia/Tokyo'] })
  Object.assign(env, { TZ: '' })

  const culprit = commit(state('the cart is empty'))
  commit({ a: '' })
  assert.match(await run(ana, root), /mcp-swarm why -- sh start\.sh/)
  const cwd = join(top, 'clone')
  git('clone', root, cwd)
  execFileSync('git', ['remote', 'set-url', 'origin', 'https://git.example.com/acme/shop.git'], { cwd })
  assert.doesNotMatch(await run(ben, cwd), /mcp-swarm why/, 'it has never passed for him')

  assert.equal((await why(...words)).commit, culprit)
  const proven = new RegExp(`before +sh start\\.sh +broke with ${culprit.slice(0, 7)} .*proven by experiment \\(ana`)
  await until('ben has the proof', async () => proven.test(await run(ben, cwd)))

  commit(state(''))
  await run(ana, root)
  commit(state('the cart is empty'))
  assert.doesNotMatch(await run(ana, root), /proven/, 'it has passed since, so the same error has a new cause')
})
