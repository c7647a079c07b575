import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { projectHere } from '../../../src/repository/index.ts'

/** Creates a real repository; `remotes` are added in this order. */
function repository(t: TestContext, remotes: readonly (readonly [string, string])[]): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-project-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const git = (...args: string[]): void => void execFileSync('git', ['-C', dir, ...args], { stdio: 'ignore' })
  git('init', '-q')
  for (const [name, url] of remotes) git('remote', 'add', name, url)
  return dir
}

test('clones over ssh and https are the same project, from any folder in them', async (t) => {
  const ssh = repository(t, [['origin', 'git@github.com:acme/shop.git']])
  const https = repository(t, [['origin', 'https://ana:secret@github.com/Acme/shop']])
  mkdirSync(join(ssh, 'src', 'deep'), { recursive: true })
  assert.equal(await projectHere(ssh), 'github.com/acme/shop')
  assert.equal(await projectHere(join(ssh, 'src', 'deep')), 'github.com/acme/shop')
  assert.equal(await projectHere(https), 'github.com/acme/shop')
})

test('origin is used first, else the first remote', async (t) => {
  const fork = repository(t, [
    ['fork', 'git@github.com:ana/shop.git'],
    ['origin', 'git@github.com:acme/shop.git'],
  ])
  assert.equal(await projectHere(fork), 'github.com/acme/shop')
  assert.equal(await projectHere(repository(t, [['upstream', 'git@github.com:acme/x.git']])), 'github.com/acme/x')
})

test('a setting of Git names the project by a remote or a URL', async (t) => {
  const fork = repository(t, [
    ['origin', 'git@work:ana/shop.git'],
    ['upstream', 'git@github.com:acme/shop.git'],
  ])
  assert.equal(await projectHere(fork), 'work/ana/shop')
  for (const [value, project] of [
    ['upstream', 'github.com/acme/shop'],
    ['https://github.com/ana/shop.git', 'github.com/ana/shop'],
    ['misspelt', undefined],
  ] as const) {
    execFileSync('git', ['-C', fork, 'config', 'mcp-swarm.project', value])
    assert.equal(await projectHere(fork), project)
  }
})

test('without a remote, repository or folder there is no project, and no error', async (t) => {
  assert.equal(await projectHere(repository(t, [])), undefined)
  assert.equal(await projectHere(repository(t, [['origin', '/srv/git/shop.git']])), undefined)
  const bare = mkdtempSync(join(tmpdir(), 'mcp-swarm-project-'))
  t.after(() => rmSync(bare, { recursive: true }))
  assert.equal(await projectHere(bare), undefined)
  assert.equal(await projectHere(join(bare, 'missing')), undefined)
})

test("a named folder keeps its project in the environment of another repository's hook", async (t) => {
  const shop = repository(t, [['origin', 'git@github.com:acme/shop.git']])
  process.env['GIT_DIR'] = join(repository(t, [['origin', 'git@github.com:acme/bank.git']]), '.git')
  const projects = Promise.all([projectHere(shop), projectHere()])
  delete process.env['GIT_DIR']
  assert.deepEqual(await projects, ['github.com/acme/shop', 'github.com/acme/bank'])
})
