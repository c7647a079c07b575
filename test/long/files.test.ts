import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { httpCall } from '../../src/cli/client.ts'
import { nodePaths, statePaths } from '../../src/common/files/index.ts'
import { Home } from '../support/cli.ts'

const backUp = async (home: Home, file: string): Promise<number | undefined> => {
  const reply = await httpCall({
    socketPath: nodePaths(statePaths({}, home.dir), 'alpha').socket,
    method: 'POST',
    path: '/v1/backups',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ file, force: true }),
    silenceMsMax: 30_000,
  })
  return reply.resume().statusCode
}

test('export and backup write through a link, and never replace a pipe or a device', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.cli(['share', '--title', 'Tabs', '--text', 'We use tabs.'])
  const [pipe, link, file] = [join(home.dir, 'pipe'), join(home.dir, 'link'), join(home.dir, 'file')]
  execFileSync('mkfifo', [pipe])
  symlinkSync(file, link)
  for (const verb of ['export', 'backup']) {
    const refused = await home.cli([verb, '--force', pipe])
    assert.match(refused.stderr, /pipe is not a regular file/)
    assert.ok(lstatSync(pipe).isFIFO())
    writeFileSync(file, '')
    assert.equal((await home.cli([verb, '--force', link])).code, 0)
    assert.ok(lstatSync(link).isSymbolicLink())
    assert.notEqual(readFileSync(file).length, 0)
  }
  const lost = await home.cli(['export', join(home.dir, 'none/a')])
  assert.match(lost.stderr, /The file cannot be written: .*none does not exist/)
  assert.equal(lost.code, 1)
  const broken = join(home.dir, 'broken')
  symlinkSync(join(home.dir, 'none'), broken)
  for (const [path, status] of [
    [pipe, 400],
    [broken, 400],
    [link, 201],
  ] as const) {
    assert.equal(await backUp(home, path), status)
    assert.ok(!lstatSync(path).isFile())
  }
})

test('import --project offers the items only in this project, and needs one', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const shop = join(home.dir, 'shop')
  execFileSync('git', ['init', '-q', shop])
  execFileSync('git', ['-C', shop, 'remote', 'add', 'origin', 'git@example.com:acme/shop.git'])
  const line = (title: string, visibility?: string): string =>
    `${JSON.stringify({ kind: 'note', title, text: title, visibility })}\n`
  const outside = await home.cli(['import', '--project'], { input: line('outside') })
  assert.match(outside.stderr, /does not belong to a project/)
  await home.json(['import', '--project'], { input: line('flag') + line('mine', 'private'), cwd: shop })
  await home.json(['import', '--visibility', 'project'], { input: line('value'), cwd: shop })
  const { items } = await home.ask<{ items: { title: string; scope?: { visibility: string } }[] }>('/v1/items')
  assert.deepEqual(Object.fromEntries(items.map(({ scope, title }) => [title, scope?.visibility])), {
    flag: 'project',
    mine: 'private',
    value: 'project',
  })

  const page = join(shop, 'ledger.md')
  writeFileSync(page, '# Ledger\nIt is sealed each night.')
  await home.json(['import', page])
  const narrowed = async () => (await home.cli(['import', '--project', page], { cwd: shop })).stderr
  assert.match(await narrowed(), /import without these flags stays.*knowledge delete k_/)
  assert.doesNotMatch(await narrowed(), /stays/)
})

test('import says how many private items it shares, and that project items of another swarm are not offered', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const line = (title: string, scope: object): string =>
    `${JSON.stringify({ id: 'k_2fjhybvt2uevkeso', kind: 'note', v: 1, title, text: title, scope, provenance: { node: 'old', source: 'cli', at: 1 }, writtenBy: 'old', version: 'd85cd0e3d55c45f6' })}\n`
  const mine = { input: line('mine', { visibility: 'private' }) }
  const shared = async () => (await home.cli(['import', '--visibility', 'swarm'], mine)).stdout
  assert.match(await shared(), /although private in the file: 1 item/)
  assert.doesNotMatch(await shared(), /private/)
  const input = line('ours', { visibility: 'project', project: `p_${'0'.repeat(32)}` })
  assert.match((await home.cli(['import'], { input })).stdout, /1 project item: not offered here if/)
})

test('backup and export refuse the name of a missing folder', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  for (const verb of ['backup', 'export'])
    assert.match((await home.cli([verb, 'out/'], { cwd: home.dir })).stderr, /there is no folder out\//)
})

test('a command that waits for a slow pipe names a key that ends the wait', async (t) => {
  const { stderr } = await promisify(execFile)(
    'sh',
    ['-c', 'sleep 6 | "$0" resolve; true', join(import.meta.dirname, '../../bin/mcp-swarm')],
    {
      env: { PATH: process.env['PATH'], HOME: new Home(t).dir },
    },
  )
  assert.match(stderr, /waiting for the piped input; Ctrl-C cancels/)
})
