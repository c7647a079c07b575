import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

interface Listed {
  readonly id: string
  readonly text?: string
  readonly solution?: { readonly action: string }
  readonly guide?: { readonly steps: readonly { readonly do: string }[] }
}

const fix = (port: string, action: string): string =>
  `## Port\n\`\`\`\nError: ${port} is already in use\n\`\`\`\n${action}\n`
const guide = (step: string): string => `## Adding a service\n1. ${step}\n2. Start it.\n`

test('importing a page again updates the items of changed sections, and no others', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const imported = async (name: string, page: string, ...flags: string[]): Promise<string> => {
    writeFileSync(join(home.dir, name), page)
    const { code, stderr, stdout } = await home.cli(['import', name, ...flags])
    assert.equal(code, 0, stderr)
    return stdout + stderr
  }
  /** Returns the ids of all items by their advice. */
  const ids = async (): Promise<Record<string, string>> => {
    const { items } = await home.ask<{ items: readonly Listed[] }>('/v1/items')
    return Object.fromEntries(
      items.map((one) => [one.solution?.action ?? one.guide?.steps[0]?.do ?? one.text ?? '', one.id]),
    )
  }

  await imported('a.md', `old\n${fix('http', 'kill')}${guide('copy')}`)
  await imported('b.md', guide('other page'))
  const first = await ids()
  const second = `new\n${fix('smtp', 'inserted')}${fix('http', 'kill')}${guide('generate')}`
  assert.match(await imported('a.md', second), /^imported 1 new item and 2 newer versions/)
  const { inserted, ...updated } = await ids()
  const { copy, kill, old } = first
  assert.deepEqual(updated, { new: old, kill, generate: copy, 'other page': first['other page'] })

  await home.cli(['knowledge', 'delete', copy ?? '', '--yes'])
  await home.cli(['knowledge', 'edit', old ?? '', '--text', 'edited'])
  const said = await imported('a.md', `new\n${fix('http', 'kill')}${guide('generate')}`)
  assert.match(said, new RegExp(`newer or deleted here: 2[^]*removed or renamed.*delete ${inserted}\\n$`))

  const renamed = `${fix('ssh', 'third').replace('Port', 'Busy')}${guide('third').replace('a service', 'a job')}`
  await imported('d.md', `${fix('ssh', 'first')}${guide('first')}`)
  await imported('d.md', `${fix('ssh', 'third')}${guide('third')}`)
  assert.match(await imported('d.md', renamed), /^imported 0 new items and 2 newer versions.*\n$/)
  await imported('d.md', 'another branch')
  assert.match(await imported('d.md', renamed), /^imported 0 new items from/)
  assert.match(await imported('moved.md', renamed), /^imported 0 new items from/)

  await imported('copy.md', `${fix('ssh', 'third').replace('Port', 'Busy')}## More\ntext`)
  await imported('copy.md', `${fix('ssh', 'of the copy').replace('Port', 'Busy')}## More\ntext`)
  assert.match(await imported('d.md', renamed), /2 known already, 0 refused\n$/)

  mkdirSync(join(home.dir, 'folder'))
  for (const action of ['equal', 'changed']) {
    writeFileSync(join(home.dir, 'folder/a.md'), fix('ftp', action))
    writeFileSync(join(home.dir, 'folder/b.md'), fix('ftp', 'equal'))
    await home.cli(['import', 'folder'])
  }
  const { changed, equal } = await ids()
  assert.ok(changed && equal, 'a change on one page does not replace the equal section of another')

  await imported('e.md', 'monday')
  await imported('e.md', 'friday')
  assert.match(await imported('e.md', 'monday'), /^imported 0 new items and 1 newer version/, 'outside Git')

  await imported('c.md', 'mine', '--visibility', 'private')
  await imported('c.md', 'published', '--visibility', 'private')
  const { mine, published = '' } = await ids()
  assert.equal(mine, undefined)
  await home.cli(['knowledge', 'publish', published])
  await imported('c.md', 'secret again', '--visibility', 'private')
  assert.equal((await ids())['published'], published, 'a private text does not replace a published one')
})

test('an old checkout changes nothing, and a revert updates the item', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const folder = join(home.dir, 'clone')
  mkdirSync(folder)
  // Every commit is older than every import, as in a CI job that is behind.
  let seconds = 1_700_000_000
  const git = (...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: folder,
      env: { ...process.env, GIT_COMMITTER_DATE: `${seconds++} +0000` },
      stdio: 'ignore',
    })
  const write = (action: string): void => writeFileSync(join(folder, 'help.md'), fix('http', action))
  const actionAfterImport = async (...flags: string[]): Promise<string | undefined> => {
    await home.json(['import', 'clone/help.md', ...flags])
    const { items } = await home.ask<{ items: readonly Listed[] }>('/v1/items')
    assert.equal(items.length, 1)
    return items[0]?.solution?.action
  }
  git('init', '-b', 'main')
  for (const action of ['first', 'second']) {
    write(action)
    git('add', '.')
    git('commit', '-m', action)
    assert.equal(await actionAfterImport(), action)
  }
  git('checkout', 'main~')
  assert.equal(await actionAfterImport(), 'second')
  assert.equal(await actionAfterImport(), 'second')
  git('checkout', 'main')
  git('revert', '--no-edit', 'HEAD')
  assert.equal(await actionAfterImport(), 'first')
  write('second')
  assert.equal(await actionAfterImport(), 'second', 'typed again, not committed')
  git('checkout', '.')
  assert.equal(await actionAfterImport('--restore'), 'first')
})

test('--prune deletes the items of removed sections and pages, unless they were edited or have worked', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  mkdirSync(join(home.dir, 'docs'))
  const write = (name: string, ...ports: string[]): void =>
    writeFileSync(join(home.dir, name), ports.map((port) => fix(port, port).replace('Port', port)).join(''))
  const ids = async (): Promise<Record<string, string>> => {
    const { items } = await home.ask<{ items: readonly Listed[] }>('/v1/items')
    return Object.fromEntries(items.map((one) => [one.solution?.action, one.id]))
  }
  const pruned = async (): Promise<string> => {
    const { code, stderr } = await home.cli(['import', 'docs', '--prune'])
    assert.equal(code, 0, stderr)
    return Object.keys(await ids())
      .toSorted()
      .join()
  }
  write('docs/a.md', 'dns', 'ftp', 'http', 'imap', 'ldap', 'ssh')
  write('docs/b.md', 'smtp')
  write('other.md', 'ldap', 'ntp')
  await home.cli(['import', 'other.md'])
  await pruned()
  const { ftp = '', http = '' } = await ids()
  await home.cli(['knowledge', 'edit', ftp, '--cause', 'edited'])
  await home.cli(['outcome', http, 'worked'])

  write('docs/a.md', 'dns')
  write('docs/c.md', 'imap')
  rmSync(join(home.dir, 'docs/b.md'))
  assert.equal(await pruned(), 'dns,ftp,http,imap,ldap,ntp')
  write('docs/a.md', 'dns', 'ssh')
  write('docs/b.md', 'smtp')
  assert.equal(await pruned(), 'dns,ftp,http,imap,ldap,ntp,smtp,ssh')
})

test('--prune keeps the pages that a sparse checkout or an empty submodule lacks', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const cwd = join(home.dir, 'repo')
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd, stdio: 'pipe' })
  const write = (folder: string, ...ports: string[]): void => {
    mkdirSync(join(cwd, folder), { recursive: true })
    writeFileSync(join(cwd, folder, 'ports.md'), ports.map((port) => fix(port, port).replace('Port', port)).join(''))
  }
  const pruned = async (): Promise<string> => {
    const { code, stderr } = await home.cli(['import', 'repo/docs', '--prune'])
    assert.equal(code, 0, stderr)
    return stderr.match(/deleted "\w+"|lacks [^,]+/g)?.join() ?? ''
  }
  write('docs/a', 'dns', 'ftp')
  write('docs/ü', 'smtp')
  write('docs/.hidden', 'imap')
  write('other', 'ntp')
  git('init')
  git('add', '.')
  git('commit', '-m', 'pages')
  await pruned()

  git('sparse-checkout', 'set', '--sparse-index', 'docs/a')
  write('docs/a', 'dns')
  assert.equal(await pruned(), 'lacks ü/ports.md,deleted "ftp"')

  git('sparse-checkout', 'add', 'docs/ü')
  git('rm', '-r', 'docs/ü')
  git('update-index', '--add', '--cacheinfo', `160000,${'1'.repeat(40)},docs/ü`)
  mkdirSync(join(cwd, 'docs/ü'))
  assert.equal(await pruned(), 'lacks ü')
  git('update-index', '--force-remove', 'docs/ü')
  assert.equal(await pruned(), 'deleted "smtp"')
})

test('--prune keeps what another node wrote or was published, and an import undoes an interrupted run', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.start('beta')
  const ports = Array.from({ length: 40 }, (_, at) => `p${at}`)
  const imported = (page: string, names: readonly string[], ...flags: string[]): string[] => {
    writeFileSync(join(home.dir, page), names.map((port) => fix(port, port).replace('Port', port)).join(''))
    return ['import', join(home.dir, page), '--name', page === 'b.md' ? 'beta' : 'alpha', ...flags]
  }
  const listed = async (): Promise<readonly Listed[]> =>
    (await home.json<{ items: Listed[] }>(['knowledge', 'list', '--limit', '100', '--name', 'alpha'])).items
  await home.cli(imported('p.md', ['dns', 'ftp'], '--visibility', 'private'))
  const ftp = (await listed()).find((one) => one.solution?.action === 'ftp')
  await home.cli(['knowledge', 'publish', ftp?.id ?? '', '--name', 'alpha'])
  const { stderr } = await home.cli(imported('p.md', ['dns'], '--visibility', 'private', '--prune'))
  assert.match(stderr, /stays because it was published/)

  await home.cli(imported('b.md', ['ssh']))
  await until('alpha has it', async () => (await listed()).length === 3)
  await home.cli(imported('a.md', ['ntp', 'ssh', ...ports]))
  const pruning = home.spawn(imported('a.md', ['ntp'], '--prune'))
  await until('it deletes', () => pruning.output().includes('deleted'))
  pruning.kill('SIGINT')
  assert.match(pruning.output(), /stays because it was created by beta/)
  await until('it has ended', () => (pruning.exitCode ?? pruning.signalCode) !== null)
  await home.cli(imported('a.md', ['ntp', 'ssh', ...ports]))
  assert.equal((await listed()).length, 44)
})
