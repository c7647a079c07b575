import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'
import { compareSnapshots, readLines } from '../../../src/repository/snapshots/snapshot.ts'

const AUTHOR = ['-c', 'user.name=dev', '-c', 'user.email=dev@example.com', '-c', 'protocol.file.allow=always']

/** Makes a repository whose index has `a.txt` and `.vscode/settings.json`. */
function project(t: TestContext, ...init: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'workspace-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const [root, snapshots] = [join(folder, 'shop'), join(folder, 'snapshots')]
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  const git = (...args: readonly string[]): void =>
    void execFileSync('git', [...AUTHOR, ...args], { cwd: root, stdio: 'ignore' })
  write('a.txt', 'one\n')
  write('.vscode/settings.json', '{}\n')
  git('init', ...init)
  git('add', '--all', '--force')
  const store = new Snapshots(snapshots)
  const take = async () => (await store.take(root)) ?? assert.fail('no snapshot')
  const withheld: string[] = []
  /** Returns the changes that `edit` makes, one line for each file. */
  const changedBy = async (edit: () => void): Promise<readonly string[] | undefined> => {
    const [before] = await Promise.all([take(), take()])
    edit()
    const after = await take()
    const compared = await compareSnapshots(before, after)
    withheld.push(...compared.withheld.map(({ file }) => file))
    const changes = await readLines(after, compared.changed)
    return changes.map(({ added, file, removed }) => `${file} -${removed.join()} +${added.join()}`)
  }
  const copies = (): readonly string[] =>
    globSync('*/*', { cwd: snapshots, exclude: ['*/git'] }).map((name) => readFileSync(join(snapshots, name), 'utf8'))
  return { changedBy, copies, folder, git, root, store, take, withheld, write }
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
  const { changedBy, copies, git, write } = project(t)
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
  assert.deepEqual(copies().toSorted(), ['new\n', 'two\n'])
})

test('files that the repository has are not copied', async (t) => {
  const { copies, git, take, write } = project(t)
  for (let n = 0; n < 20; n++) write(`${n}.txt`, `${n}\n`)
  git('add', '--all')
  await take()
  assert.deepEqual(copies(), [])
})

test('changes are found with a split index, SHA-256 and converted line endings', async (t) => {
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
  const { changedBy, copies, git, withheld, write } = project(t)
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
  assert.deepEqual(withheld, secret.toSorted())
  assert.ok(!copies().includes('not committed\n'))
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

test('edits of files that Git was told not to look at are found', async (t) => {
  const { changedBy, git, write } = project(t)
  for (const name of ['b.txt', 'c.txt']) write(name, 'one\n')
  git('add', '--all')
  git('commit', '-m', 'start')
  git('update-index', '--skip-worktree', 'a.txt', 'c.txt')
  git('update-index', '--assume-unchanged', 'b.txt')
  write('c.txt', 'mine\n')
  const changes = await changedBy(() => ['a.txt', 'b.txt'].forEach((name) => write(name, 'two\n')))
  assert.deepEqual(changes, ['a.txt -one +two', 'b.txt -one +two'])
})

test('edits and commits inside a submodule are found', async (t) => {
  const [{ changedBy, git, write }, library] = [project(t), project(t)]
  library.git('commit', '-m', 'start')
  git('submodule', 'add', library.root, 'lib')
  git('commit', '-m', 'start')
  assert.deepEqual(await changedBy(() => write('lib/a.txt', 'two\n')), ['lib/a.txt -one +two'])
  const commit = (): void => {
    write('lib/a.txt', 'three\n')
    git('-C', 'lib', 'commit', '-am', 'change')
  }
  assert.deepEqual(await changedBy(commit), ['lib/a.txt -two +three'])
})

test('a commit changes nothing, and an edit that was committed or taken back is found', async (t) => {
  const { changedBy, git, write } = project(t, '--object-format=sha256')
  write('b.txt', 'one\n')
  assert.deepEqual(await changedBy(() => [git('add', '--all'), git('commit', '-m', 'start')]), [])
  write('b.txt', 'attempt\n')
  const changes = await changedBy(() => {
    write('a.txt', 'two\n')
    git('commit', '-m', 'change', 'a.txt')
    write('b.txt', 'one\n')
  })
  assert.deepEqual(changes, ['a.txt -one +two', 'b.txt -attempt +one'])
})

test('Git applies the patch of a new, a changed and a deleted file', async (t) => {
  const { git, root, take, write } = project(t)
  write('gone.txt', 'old\n')
  git('add', '--all')
  const before = await take()
  write('a.txt', 'one\nno end of line')
  write('new.txt', 'new\n')
  rmSync(join(root, 'gone.txt'))
  const after = await take()
  const changes = await readLines(after, (await compareSnapshots(before, after)).changed)
  execFileSync('git', ['apply', '--reverse'], { cwd: root, input: changes.map(({ patch }) => patch).join('') })
  assert.deepEqual((await compareSnapshots(before, await take())).changed, [])
})

test('untracked keys and credentials are not copied, but their edits are noticed', async (t) => {
  const { changedBy, copies, withheld, write } = project(t)
  const key = generateKeyPairSync('ed25519').privateKey.export({ format: 'pem', type: 'pkcs8' })
  const secrets = {
    '.env.local': 'MODE=on\n',
    '.npmrc': `//registry.example.com/:_authToken=${randomBytes(16).toString('hex')}\n`,
    'config/credentials.json': '{}\n',
    deploy: key,
    'store.p12': 'bytes',
  }
  const changes = await changedBy(() => {
    for (const [name, text] of Object.entries(secrets)) write(name, text)
    write('web/.npmrc', 'legacy-peer-deps=true\n')
  })
  assert.deepEqual(changes, ['web/.npmrc - +legacy-peer-deps=true'])
  assert.deepEqual(withheld, Object.keys(secrets))
  assert.deepEqual(copies(), ['legacy-peer-deps=true\n'])
})

test('a folder without a repository has snapshots too', async (t) => {
  const { changedBy, root, write } = project(t)
  rmSync(join(root, '.git'), { recursive: true })
  write('.gitignore', 'out\n')
  assert.deepEqual(await changedBy(() => ['a.txt', 'out/b.txt'].forEach((name) => write(name, 'two\n'))), [
    'a.txt -one +two',
  ])
})
