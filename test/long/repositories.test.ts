import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { readPageAddresses } from '../../src/cli/imported-pages.ts'
import { Home } from '../support/cli.ts'
import { Snapshots } from '../../src/repository/snapshots/store.ts'
import { compareSnapshots } from '../../src/repository/snapshots/snapshot.ts'

const ERROR = 'Error: the ledger of the shop is sealed'
const BUILD = ['sh', '-c', `test -f open || { echo "${ERROR}"; exit 1; }`]

/** Makes a repository with one commit. */
function repository(home: Home, ...init: readonly string[]) {
  const cwd = join(home.dir, 'shop')
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  const git = (...args: readonly string[]): void =>
    void execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
      cwd,
      stdio: 'ignore',
    })
  mkdirSync(cwd)
  git('init', ...init)
  git('commit', '--allow-empty', '-m', 'begin')
  return { cwd, git, write }
}

test('run captures nothing with MCP_SWARM_CAPTURE=off', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const { cwd, write } = repository(home)
  const repair = async (mode: string): Promise<string> => {
    const options = { cwd, env: { MCP_SWARM_CAPTURE: mode } }
    rmSync(join(cwd, 'open'), { force: true })
    await home.cli(['run', '--', ...BUILD], options)
    write('open', 'yes\n')
    return (await home.cli(['run', '--', ...BUILD], options)).stderr
  }
  assert.equal(await repair('off'), '')
  assert.match(await repair(''), /kept what fixed/)
})

test('an edit is found beside thousands of files with a filter', async (t) => {
  const home = new Home(t)
  const { cwd, write } = repository(home)
  write('.gitattributes', '*.png filter=lfs\n')
  // Together the names are too long for a command line.
  const folder = `${'images'.repeat(40)}/`.repeat(3)
  for (let n = 0; n < 10_000; n++) write(`${folder}${n}.png`, '')
  const snapshots = new Snapshots(join(home.dir, 'snapshots'))
  const before = (await snapshots.take(cwd)) ?? assert.fail()
  for (const name of ['a.txt', 'new.png']) write(name, 'two\n')
  const { changed: changes } = await compareSnapshots(before, (await snapshots.take(cwd)) ?? assert.fail())
  assert.deepEqual(
    changes.map(({ file }) => file),
    ['a.txt'],
  )
})

const hasReftable = spawnSync('git', ['init', '-h'], { encoding: 'utf8' }).stdout.includes('ref-format')

test(
  'with reftable a checkout is no fix, and a commit is one',
  { skip: !hasReftable && 'needs Git 2.45' },
  async (t) => {
    const home = new Home(t)
    await home.start('alpha', '--no-beacon', '--no-mdns')
    const { cwd, git, write } = repository(home, '--ref-format=reftable')
    const build = async (): Promise<string> => (await home.cli(['run', '--', ...BUILD], { cwd })).stderr
    const commit = (branch: string): void => {
      git('checkout', '-b', branch)
      write('open', 'yes\n')
      git('add', '.')
      git('commit', '-m', 'open')
    }
    commit('other')
    git('checkout', '-')
    await build()
    git('checkout', 'other')
    assert.equal(await build(), '')
    git('checkout', '-')
    await build()
    commit('repair')
    assert.match(await build(), /kept what fixed/)
  },
)

test('ci reads the project and the branch from the variables of build servers', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const { cwd, git, write } = repository(home)
  const url = 'https://git.example/team/shop'
  git('remote', 'add', 'origin', url)
  await home.cli(['share', '--project', '--error', ERROR, '--action', 'Add `unsealed`'], { cwd })
  git('remote', 'remove', 'origin')
  const build = async (variables: Readonly<Record<string, string>>): Promise<string> => {
    const env = { GITHUB_REPOSITORY: '', CI_PROJECT_URL: '', ...variables }
    return (await home.cli(['ci', '--', ...BUILD], { cwd, env })).stderr
  }
  assert.match(await build({ CI_PROJECT_URL: `${url}-other` }), /nothing known/)
  assert.match(await build({ GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'team/shop' }), /known fix/)
  assert.match(await build({ BUILDKITE_REPO: 'git@git.example:team/shop.git', BUILDKITE_BRANCH: 'a' }), /known fix/)
  write('open', 'unsealed')
  git('add', 'open')
  assert.doesNotMatch(await build({ BUILDKITE_BRANCH: 'b' }), /reported/)
  assert.match(await build({ BUILDKITE_BRANCH: 'a' }), /reported/)
})

test('forecast says that Git tracks no lockfile, and how to name a revision that is missing', async (t) => {
  const home = new Home(t)
  const { cwd, git, write } = repository(home)
  git('commit', '--allow-empty', '-m', 'start')
  write('web/package-lock.json', '{}')
  const said = async (...args: string[]) => (await home.cli(['forecast', ...args], { cwd })).stderr
  assert.match(await said(), /Git tracks no supported lockfile/)
  git('add', '.')
  git('commit', '-m', 'lock')
  assert.equal(await said(), '')
  for (const range of ['trunk', 'trunk...HEAD']) assert.match(await said(range), /next: .*origin\/main\.\.\.HEAD/)
})

test('forecast works from a subfolder in a hook, and says that a clone is shallow', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const { cwd, git, write } = repository(home)
  const lock = (version: string): void =>
    write(
      'web/package-lock.json',
      JSON.stringify({ lockfileVersion: 3, packages: { 'node_modules/react': { version } } }),
    )
  lock('17.0.0')
  git('add', '.')
  git('commit', '-m', 'lock')
  lock('19.0.0')
  const inHook = { cwd: join(cwd, 'web'), env: { GIT_DIR: join(cwd, '.git') } }
  assert.match((await home.cli(['forecast'], inHook)).stdout, /^1 package changed/)
  git('clone', '--bare', '.', 'site.git')
  write('site/web/package-lock.json', readFileSync(join(cwd, 'web/package-lock.json'), 'utf8'))
  const deployed = { cwd: join(cwd, 'site'), env: { GIT_DIR: '../site.git', GIT_WORK_TREE: '.' } }
  assert.match((await home.cli(['forecast'], deployed)).stdout, /^1 package changed/)
  git('clone', '--depth=1', `file://${cwd}`, '../shallow')
  assert.match((await home.cli(['forecast', 'HEAD~1'], { cwd: join(home.dir, 'shallow') })).stderr, /--unshallow/)
})

test('imported pages keep their names in a working tree whose repository is in GIT_DIR', async (t) => {
  const home = new Home(t)
  const { cwd, git } = repository(home)
  git('remote', 'add', 'origin', 'https://git.example/team/shop')
  Object.assign(process.env, { GIT_DIR: join(cwd, '.git'), GIT_WORK_TREE: home.dir })
  const addressOf = await readPageAddresses(home.dir).finally(() => {
    for (const name of ['GIT_DIR', 'GIT_WORK_TREE']) delete process.env[name]
  })
  assert.equal(addressOf?.(join(home.dir, 'a.md')), 'git.example/team/shop a.md')
})
