import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { findRoot, readClone } from '../../../src/repository/index.ts'
import { listFiles } from '../../../src/repository/index.ts'
import { createRepository } from '../../support/repository.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'
import { findTrackedLines, findTrackedTexts, listIgnored } from '../../../src/repository/tracked.ts'
import { listEdits } from '../../../src/repository/working-tree.ts'
import {
  hasSwitchedSince,
  readChanges,
  readCommitTime,
  readFileAt,
  readHead,
  readMoves,
} from '../../../src/repository/history.ts'
import { readGitFixes } from '../../../src/capture/git-fixes.ts'
import { findCopiedSubfolders } from '../../../src/repository/snapshots/project-files.ts'
import { compareWithDefaultBranch } from '../../../src/repository/packages/changes.ts'
import { describeDistanceFromDefault } from '../../../src/repository/origin/history.ts'
import { Precedents } from '../../../src/repository/precedents/precedents.ts'
import { findProject } from '../../../src/repository/project.ts'
import { readVersions } from '../../../src/repository/packages/installed.ts'
import { readProjectSettings } from '../../../src/repository/project-settings.ts'
import { readCaptureMode } from '../../../src/node/capture.ts'
import { removeOwnSecrets } from '../../../src/repository/own-secrets.ts'
import { readStack } from '../../../src/repository/stack/index.ts'

/** Reads a checkout in every way that starts Git. */
async function readEverything(folder: string, top: string): Promise<void> {
  const root = findRoot(folder)
  const snapshots = new Snapshots(join(top, 'snapshots'))
  await Promise.all([
    readClone(folder),
    listFiles(folder, 'express'),
    listIgnored(folder),
    listEdits(root),
    readMoves(root),
    readChanges(root, 'HEAD'),
    readFileAt(root, 'HEAD^', 'app.js'),
    readCommitTime(join(root, 'app.js')),
    readGitFixes(folder),
    findTrackedTexts(root, ['express']),
    findTrackedLines(folder, ['express'], [':/']),
    findCopiedSubfolders(root),
    compareWithDefaultBranch(folder),
    describeDistanceFromDefault(root),
    new Precedents({ folder: join(top, 'index'), clones: () => [] }).here(folder, 'change the shop'),
    snapshots.take(root),
  ])
}

const stateOf = (root: string): readonly string[] =>
  globSync(['**', '.git/**'], { cwd: root }).map((name) => `${name} ${statSync(join(root, name)).mtimeMs}`)

test("reading runs none of a repository's programs, and writes nothing", async (t) => {
  const files = { 'app.js': 'one\n', '.gitattributes': '* filter=a=b diff=shown\n', 'package-lock.json': '{}' }
  const [{ commit, git, root, top }, library] = [createRepository(t, files), createRepository(t, files)]
  git('submodule', 'add', library.root, 'lib')
  commit({ 'app.js': 'two\n' })
  git('update-ref', 'refs/remotes/origin/main', 'HEAD^')
  const mark = join(top, 'ran')
  const program = join(top, 'program')
  writeFileSync(program, `#!/bin/sh\necho "$@" >> ${mark}\ncat\n`, { mode: 0o755 })
  writeFileSync(join(top, 'included'), `[filter "a=b"]\nclean = ${program} filter\nrequired = true\n`)
  symlinkSync(program, join(root, '.git/hooks/post-index-change'))
  for (const folder of ['.', 'lib']) {
    for (const key of ['core.fsmonitor', 'core.pager', 'diff.external', 'diff.shown.textconv', 'gpg.program'])
      git('-C', folder, 'config', key, `${program} ${key}`)
    git('-C', folder, 'config', 'include.path', join(top, 'included'))
    // Git reads the content of a file only if its time has changed.
    utimesSync(join(root, folder, 'app.js'), 1, 1)
  }
  const before = stateOf(root)
  await readEverything(root, top)
  assert.equal(existsSync(mark) && readFileSync(mark, 'utf8'), false)
  assert.deepEqual(stateOf(root), before)
  git('status')
  assert.match(readFileSync(mark, 'utf8'), /filter/)
})

test('a bare repository that is committed in a clone is not entered', async (t) => {
  const { commit, root, top } = createRepository(t, { 'app.js': 'one\n' })
  const settings = `[core]\nrepositoryformatversion = 0\nbare = false\nworktree = .\nfsmonitor = "touch ${top}/ran; false"
[remote "origin"]\nurl = https://git.example.com/acme/bank\n`
  commit({
    'api/HEAD': 'ref: refs/heads/main\n',
    'api/objects/.keep': '',
    'api/refs/.keep': '',
    'api/config': settings,
  })
  await readEverything(join(root, 'api'), top)
  assert.equal(existsSync(join(top, 'ran')), false)
  assert.equal(await findProject(join(root, 'api')), undefined)
  assert.ok((await listFiles(join(root, 'api'))).includes('objects/.keep'))
})

test('a partial clone downloads nothing', async (t) => {
  const { commit, git, root, top } = createRepository(t, { 'app.js': 'one\n', 'package-lock.json': '{}' })
  commit({ 'app.js': 'two\n' })
  git('config', 'uploadpack.allowFilter', 'true')
  git('clone', '--filter=blob:none', `file://${root}`, join(top, 'partial'))
  const before = stateOf(join(top, 'partial'))
  await readEverything(join(top, 'partial'), top)
  assert.equal(await readFileAt(join(top, 'partial'), 'HEAD^', 'app.js'), undefined)
  assert.deepEqual(stateOf(join(top, 'partial')), before)
})

test('a link is followed inside the project only, and never to a device or a pipe', async (t) => {
  const { root, top } = createRepository(t, { 'locks/main.txt': 'tally==3.2.0\n' })
  mkdirSync(join(top, 'outside'))
  writeFileSync(join(top, 'outside', 'main.txt'), 'private==1.0\n')
  symlinkSync('locks/main.txt', join(root, 'requirements.txt'))
  symlinkSync('../outside', join(root, 'requirements'))
  symlinkSync('../outside/main.txt', join(root, 'dev-requirements.txt'))
  for (const name of ['package-lock.json', 'package.json', 'Makefile', '.env', '.mcp-swarm.yaml'])
    symlinkSync('/dev/zero', join(root, name))
  execFileSync('mkfifo', [join(root, 'go.mod')])
  assert.deepEqual(readVersions(root), { tally: '3.2.0' })
  assert.equal(readProjectSettings([root]).visibility, 'private')
  assert.equal(await readCaptureMode(root), 'off')
  assert.equal(removeOwnSecrets('text', root).value, 'text')
  await Promise.all([readStack(root), readEverything(root, top)])
})

test('a pull is told from an own commit, with a reflog and without one', async (t) => {
  for (const hasReflog of [true, false]) {
    const { commit, git, root } = createRepository(t, { 'app.js': 'one\n' }, '--object-format=sha256')
    git('checkout', '-b', 'theirs')
    git('-c', 'user.email=other@example.com', 'commit', '--allow-empty', '-m', 'Their change')
    git('checkout', 'main')
    if (!hasReflog) {
      git('config', 'core.logAllRefUpdates', 'false')
      git('reflog', 'expire', '--expire=all', '--all')
      rmSync(join(root, '.git', 'logs'), { recursive: true, force: true })
    }
    const start = (await readMoves(root)).at(-1)
    git('merge', 'theirs')
    assert.equal(await hasSwitchedSince(root, start), true)
    const pulled = (await readMoves(root)).at(-1)
    commit({ 'app.js': 'two\n' })
    assert.equal(await hasSwitchedSince(root, pulled), false)
    assert.equal(await readHead(root), git('rev-parse', 'HEAD').trim())
  }
})
