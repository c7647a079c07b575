import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { globSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Workspace } from '../../../src/capture/index.ts'
import { longTest } from '../../support/effort.ts'

/** Makes a repository whose index has `a.txt` and `.vscode/settings.json`. */
function project(t: TestContext, ...init: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'workspace-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const [root, snapshots] = [join(folder, 'shop'), join(folder, 'snapshots')]
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  const git = (...args: readonly string[]): void => void execFileSync('git', args, { cwd: root, stdio: 'ignore' })
  write('a.txt', 'one\n')
  write('.vscode/settings.json', '{}\n')
  git('init', ...init)
  git('add', '--all', '--force')
  const workspace = new Workspace(snapshots)
  /** Returns the changes that `edit` makes, one line for each file. */
  const changedBy = async (edit: () => void): Promise<readonly string[] | undefined> => {
    const [before = ''] = await Promise.all([workspace.snapshot(root), workspace.snapshot(root)])
    edit()
    const after = (await workspace.snapshot(root)) ?? ''
    const changes = await workspace.diff(root, [before, after], await workspace.changed(root, before, after))
    return changes.map(({ added, file, removed }) => `${file} -${removed.join()} +${added.join()}`)
  }
  return { changedBy, folder, git, root, snapshots, workspace, write }
}

test('files of editors and agents, logs, and what the user ignores are no changes', async (t) => {
  const { changedBy, folder, git, write } = project(t)
  writeFileSync(join(folder, 'ignore'), '*.bak\n')
  git('config', 'core.excludesFile', join(folder, 'ignore'))
  write('.git/info/exclude', 'notes.md\n')
  git('init', 'vendor/without-a-commit')
  const written = [
    'a.txt',
    '.claude/settings.local.json',
    '.vscode/settings.json',
    'web/dev.log',
    'notes.md',
    'a.bak',
  ]
  assert.deepEqual(await changedBy(() => written.forEach((name) => write(name, 'two\n'))), ['a.txt -one +two'])
})

test('large files are not copied, and edits beside them are found', async (t) => {
  const { changedBy, git, snapshots, write } = project(t)
  const data = (): string => randomBytes(4 * 1024 * 1024).toString('base64')
  write('model.bin', 'small at first')
  git('add', '--all')
  write('data/[dev] 1.sqlite', data())
  const changes = await changedBy(() => {
    write('model.bin', data())
    write('a.txt', 'two\n')
    write('data/d 1.sqlite', 'new\n')
  })
  assert.deepEqual(changes, ['a.txt -one +two', 'data/d 1.sqlite - +new'])
  const sizes = globSync('*/objects/*/*', { cwd: snapshots }).map((name) => statSync(join(snapshots, name)).size)
  assert.ok(Math.max(...sizes) < 10_000)
})

test('files that the repository has are not copied', async (t) => {
  const { git, root, snapshots, workspace, write } = project(t)
  for (let n = 0; n < 20; n++) write(`${n}.txt`, `${n}\n`)
  git('add', '--all')
  await workspace.snapshot(root)
  assert.ok(globSync('*/objects/??/*', { cwd: snapshots }).length < 5)
})

longTest('changes are found in repositories whose index cannot be used', async (t) => {
  const [split, sha256, crlf] = [project(t), project(t, '--object-format=sha256'), project(t)]
  split.git('update-index', '--split-index')
  for (const { changedBy, write } of [split, sha256])
    assert.deepEqual(await changedBy(() => write('a.txt', 'two\n')), ['a.txt -one +two'])
  crlf.git('config', 'core.autocrlf', 'true')
  crlf.write('a.txt', 'one\r\n')
  crlf.git('add', '--all')
  assert.deepEqual(await crlf.changedBy(() => crlf.write('a.txt', 'one\r\ntwo\r\n')), ['a.txt - +two\r'])
})

test('files with a filter, such as git-crypt, stay out of snapshots, and their edits count as unseen', async (t) => {
  const { changedBy, git, root, workspace, write } = project(t)
  write('.gitattributes', 'deploy/*.yml filter=git-crypt\nopen.yml -filter\n')
  write('.git/info/attributes', 'local.yml filter=crypt\n')
  write('deploy/old.yml', 'one\n')
  git('add', '--all')
  write('deploy/old.yml', 'not committed\n')
  const secret = ['deploy/old.yml', 'deploy/new.yml', 'new/local.yml']
  const changes = await changedBy(() =>
    [...secret, 'a.txt', 'new/b.txt', 'deploy/open.yml'].forEach((name) => write(name, 'two\n')),
  )
  assert.deepEqual(changes, ['a.txt -one +two', 'deploy/open.yml - +two', 'new/b.txt - +two'])
  assert.equal((await workspace.unseen(root)).length, secret.length)
})

test('the files of Mercurial and Jujutsu are no changes', async (t) => {
  const { changedBy, write } = project(t)
  const written = ['a.txt', '.hg/last-message.txt', '.jj/working_copy/checkout']
  assert.deepEqual(await changedBy(() => written.forEach((name) => write(name, 'two\n'))), ['a.txt -one +two'])
})

test('local rules keep files out even if Git refuses the repository', async (t) => {
  const { changedBy, git, write } = project(t)
  write('.git/info/exclude', 'mine.cfg\n')
  write('.git/info/attributes', 'secret.cfg filter=crypt\n')
  // Has the same effect as another owner, which only root could set.
  git('config', 'core.repositoryFormatVersion', '99')
  const written = ['a.txt', 'mine.cfg', 'secret.cfg']
  assert.deepEqual(await changedBy(() => written.forEach((name) => write(name, 'two\n'))), ['a.txt -one +two'])
})
