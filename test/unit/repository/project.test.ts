import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { findProject } from '../../../src/repository/index.ts'
import { readClone } from '../../../src/repository/project.ts'

/** Creates a real repository; `remotes` are added in this order. */
function repository(t: TestContext, remotes: readonly (readonly [string, string])[]): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-project-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const git = (...args: string[]): void => void execFileSync('git', ['-C', dir, ...args], { stdio: 'ignore' })
  git('init', '-q')
  for (const [name, url] of remotes) git('remote', 'add', name, url)
  return dir
}

/** Gives this process a home directory with some files. */
function useHome(t: TestContext, files: Readonly<Record<string, string>>): void {
  const [before, home] = [process.env['HOME'], mkdtempSync(join(tmpdir(), 'mcp-swarm-home-'))]
  mkdirSync(join(home, '.ssh', 'hosts'), { recursive: true })
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text)
  process.env['HOME'] = home
  t.after(() => {
    process.env['HOME'] = before
    rmSync(home, { recursive: true })
  })
}

test('a project has one name behind an SSH alias, a mirror or an abbreviation', async (t) => {
  useHome(t, {
    '.ssh/config': `Include hosts/*\nMatch exec "false"\n  HostName wrong.example.com
Host work other # comment\r\n  HostName=git.example.com\r\nHost git.example.org\n  HostName 192.0.2.1\n`,
    '.ssh/hosts/github': 'Host github.* !github.example.com\n\thostname "ssh.github.com"\n',
    '.gitconfig': `[url "https://mirror.example.net/"]\ninsteadOf = https://git.example.com/
[url "git@work:"]\ninsteadOf = ex:\n[url "git@github.work:acme/"]\ninsteadOf = https://github.com/acme/\n`,
  })
  for (const [url, ...names] of [
    ['git@work:acme/shop.git', 'git.example.com/acme/shop', 'work/acme/shop'],
    ['ssh://git@other:22/acme/shop', 'git.example.com/acme/shop', 'other/acme/shop'],
    ['git@github.private:ana/shop.git', 'github.com/ana/shop', 'github.private/ana/shop'],
    ['https://git.example.com/acme/shop', 'git.example.com/acme/shop', 'mirror.example.net/acme/shop'],
    ['https://github.com/acme/shop', 'github.com/acme/shop', 'github.work/acme/shop'],
    ['ex:acme/shop', 'git.example.com/acme/shop', 'ex/acme/shop', 'work/acme/shop'],
    ['git@git.example.org:acme/shop', 'git.example.org/acme/shop'],
    ['git@github.example.com:acme/shop', 'github.example.com/acme/shop'],
    ['https://other/acme/shop', 'other/acme/shop'],
  ] as const) {
    const { project, spellings = [] } = (await readClone(repository(t, [['origin', url]]))) ?? {}
    assert.deepEqual([project, ...spellings], names, url)
  }
})

test('clones over ssh and https are the same project, from any folder in them', async (t) => {
  const ssh = repository(t, [['origin', 'git@github.com:acme/shop.git']])
  const https = repository(t, [['origin', 'https://ana:secret@github.com/Acme/shop']])
  mkdirSync(join(ssh, 'src', 'deep'), { recursive: true })
  assert.equal(await findProject(ssh), 'github.com/acme/shop')
  assert.equal(await findProject(join(ssh, 'src', 'deep')), 'github.com/acme/shop')
  assert.equal(await findProject(https), 'github.com/acme/shop')
})

test('origin is used first, else the first remote', async (t) => {
  const fork = repository(t, [
    ['fork', 'git@github.com:ana/shop.git'],
    ['origin', 'git@github.com:acme/shop.git'],
  ])
  assert.equal(await findProject(fork), 'github.com/acme/shop')
  assert.equal(await findProject(repository(t, [['upstream', 'git@github.com:acme/x.git']])), 'github.com/acme/x')
})

test('a setting of Git names the project by a remote or a URL', async (t) => {
  useHome(t, {})
  const fork = repository(t, [
    ['origin', 'git@work:ana/shop.git'],
    ['upstream', 'git@github.com:acme/shop.git'],
  ])
  assert.equal(await findProject(fork), 'work/ana/shop')
  for (const [value, project] of [
    ['upstream', 'github.com/acme/shop'],
    ['https://github.com/ana/shop.git', 'github.com/ana/shop'],
    ['misspelt', undefined],
  ] as const) {
    execFileSync('git', ['-C', fork, 'config', 'mcp-swarm.project', value])
    assert.equal(await findProject(fork), project)
  }
})

test('without a remote, repository or folder there is no project, and no error', async (t) => {
  assert.equal(await findProject(repository(t, [])), undefined)
  assert.equal(await findProject(repository(t, [['origin', '/srv/git/shop.git']])), undefined)
  const bare = mkdtempSync(join(tmpdir(), 'mcp-swarm-project-'))
  t.after(() => rmSync(bare, { recursive: true }))
  assert.equal(await findProject(bare), undefined)
  assert.equal(await findProject(join(bare, 'missing')), undefined)
})

test("a named folder keeps its project in the environment of another repository's hook", async (t) => {
  const shop = repository(t, [['origin', 'git@github.com:acme/shop.git']])
  process.env['GIT_DIR'] = join(repository(t, [['origin', 'git@github.com:acme/bank.git']]), '.git')
  const projects = Promise.all([findProject(shop), findProject()])
  delete process.env['GIT_DIR']
  assert.deepEqual(await projects, ['github.com/acme/shop', 'github.com/acme/bank'])
})
