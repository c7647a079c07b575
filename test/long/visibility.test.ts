import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import type { Answer, Shared } from '../../src/answer/schemas/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { HERE, THERE } from '../support/errors.ts'

function clone(home: Home, name: string, remote: string): string {
  const dir = join(home.dir, name)
  mkdirSync(dir)
  execFileSync('git', ['-C', dir, 'init', '-q'])
  execFileSync('git', ['-C', dir, 'remote', 'add', 'origin', remote])
  return dir
}

test('a private item stays here until it is published; a project is recognised in its clones', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.start('beta')
  const share = async (args: readonly string[], cwd = home.dir): Promise<Shared> =>
    home.json<Shared>(['share', '--name', 'alpha', ...args], { input: HERE, cwd })
  const asked = async (node: string, cwd = home.dir): Promise<readonly (string | undefined)[]> => {
    const { fixes } = await home.json<Answer>(['resolve', '--name', node, '--limit', '10'], { input: THERE, cwd })
    return fixes.map(({ solution }) => solution?.action ?? '').sort()
  }
  const items = async (node: string): Promise<number> => (await home.status(node)).knowledge.items

  const shop = clone(home, 'shop', 'git@github.com:acme/shop.git')
  const again = clone(home, 'again', 'https://ana:secret@github.com/Acme/Shop')
  const blog = clone(home, 'blog', 'git@github.com:acme/blog.git')
  const quiet = await share(['--action', 'quiet words', '--private'])
  assert.deepEqual([quiet.duplicate, quiet.visibility], [false, 'private'])
  assert.equal((await share(['--action', 'words of the shop', '--project'], shop)).visibility, 'project')
  assert.equal((await share(['--action', 'open words'])).visibility, 'swarm')

  await until('beta has what it may have', async () => (await items('beta')) === 2)
  assert.equal(await items('alpha'), 3)
  assert.deepEqual(await asked('beta'), ['open words'])
  assert.deepEqual(await asked('beta', blog), ['open words'])
  assert.deepEqual(await asked('beta', again), ['open words', 'words of the shop'])
  assert.deepEqual(await asked('alpha'), ['open words', 'quiet words'])

  const list = await home.cli(['knowledge', '--name', 'alpha'])
  assert.match(list.stdout, /\(private\) /)
  const published = await home.cli(['knowledge', 'publish', quiet.id, '--name', 'alpha'])
  assert.match(published.stdout, /^published k_\w+ to the whole swarm$/m)
  await until('beta has it', async () => (await asked('beta')).includes('quiet words'))
  assert.equal(await items('alpha'), 3)

  // No file of the other node ever contained the remote's address or its credentials.
  const files = readdirSync(join(home.dir, 'nodes', 'beta')).filter((name) => name.startsWith('knowledge.db'))
  const bytes = Buffer.concat(files.map((name) => readFileSync(join(home.dir, 'nodes', 'beta', name))))
  assert.ok(bytes.includes('words of the shop') && !bytes.includes('acme') && !bytes.includes('secret@'))
})

test('a project without an address is an error, and so are contradicting flags', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const nowhere = await home.cli(['share', '--project', '--action', 'x', '--error', 'y'])
  assert.equal(nowhere.code, 2)
  assert.match(nowhere.stderr, /no project is given/)
  const both = await home.cli(['share', '--project', '--private', '--action', 'x', '--error', 'y'])
  assert.equal(both.code, 2)
  assert.match(both.stderr, /cannot be combined/)
  const missing = await home.cli(['knowledge', 'publish', 'k_aaaaaaaaaaaaaaaa'])
  assert.match(missing.stderr, /SWARM_NOT_FOUND/)
})

test('where items are shared by project, each command knows the project of its folder', async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_SHARE_VISIBILITY: 'project', MCP_SWARM_STARTER: 'true' }, 'alpha')
  const cwd = clone(home, 'shop', 'git@github.com:acme/shop.git')
  const printed = async (args: readonly string[], input = ''): Promise<string> => {
    const { stderr, stdout } = await home.cli(args, { cwd, input })
    return stdout + stderr
  }
  const ledger = 'Error: the ledger is out of balance'
  const { id } = await home.json<Shared>(['share', '--error', ledger, '--action', 'words of the shop'], { cwd })
  assert.match(await printed(['ci', '--', 'sh', '-c', `echo ${ledger}; exit 1`]), /words of the shop/)
  assert.match(await printed(['knowledge', 'split', id, '--error-file', '-', '--action', 'b'], ledger), /^saved k_/)
  assert.match(await printed(['import'], '{"error": "Error: a", "action": "b"}'), /import them with --project/)

  const { fixes } = await home.json<Answer>(['resolve'], {
    input: 'Error: listen EADDRINUSE: address already in use :::3000',
  })
  await printed(['knowledge', 'edit', fixes[0]?.id ?? '', '--from', '-'], '{"title": "our port"}')
  assert.match(await printed(['knowledge']), /\(private\) our port/)

  for (const [setting, message] of [
    ['', 'begin'],
    ['"zork": true\n', 'fix\n\nerror TS9999: The option zork must be set.'],
  ] as const) {
    writeFileSync(join(cwd, 'tsconfig.json'), `{\n${setting}}\n`)
    execFileSync('git', ['add', '-A'], { cwd })
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', 'commit', '-qm', message], { cwd })
  }
  await home.json(['project', 'share'], { cwd })
  await home.cli(['learn', '--yes'], { cwd, env: { HOME: home.dir } })
  assert.match(await printed(['knowledge']), /\(project\) The option zork/)
})

test("an agent's project is the folder in which its bridge was started", async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const shop = clone(home, 'shop', 'git@github.com:acme/shop.git')
  await home.json(['share', '--action', 'words of the shop', '--project'], { input: HERE, cwd: shop })
  const ask = async (cwd: string, { root, more }: { root?: string; more?: object } = {}): Promise<string> => {
    const client = new Client({ name: 'test', version: '1' }, root ? { capabilities: { roots: {} } } : {})
    if (root) client.setRequestHandler('roots/list', () => ({ roots: [{ uri: pathToFileURL(root).href }] }))
    const env = { ...home.env, ...more } as Record<string, string>
    t.after(() => client.close())
    await client.connect(new StdioClientTransport({ command: LAUNCHER, args: ['mcp'], cwd, env }))
    const { content } = await client.callTool({ name: 'resolve_error', arguments: { error: THERE } })
    await client.close()
    return JSON.stringify(content)
  }
  assert.match(await ask(shop), /words of the shop/)
  for (const [at, path] of ['%E5%BA%97', 'gr%C3%B6%C3%9Fe', 'shop(old)'].entries()) {
    const cwd = clone(home, `other-${at}`, `https://dev.azure.com/acme/${path}/_git/web`)
    await home.json(['share', '--action', `words of clone ${at}`, '--project'], { input: HERE, cwd })
    assert.match(await ask(cwd), new RegExp(`words of clone ${at}`), path)
  }
  assert.match(await ask(home.dir), /Nothing known/)
  // Editors start their servers elsewhere.
  assert.match(await ask('/', { root: shop }), /words of the shop/)
  assert.match(await ask(home.dir, { more: { HOME: home.dir, WORKSPACE_FOLDER_PATHS: shop } }), /words of the shop/)
  assert.match(await ask('/', { root: join(shop, 'gone') }), /Nothing known/)
  assert.match(await ask(shop, { root: home.dir }), /words of the shop/)
})

test("`forecast` names a project's fix only in its clones", async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const shop = clone(home, 'shop', 'git@github.com:acme/shop.git')
  const blog = clone(home, 'blog', 'git@github.com:acme/blog.git')
  const fix = { error: 'Error: zod broke the shop', action: 'pin it', applies: { packages: { zod: '>=4' } } }
  await home.json(['share', '--project'], { cwd: shop, input: JSON.stringify(fix) })
  const files = ['3.0.0', '4.0.0'].map((version) => {
    const file = join(home.dir, version, 'package-lock.json')
    mkdirSync(join(home.dir, version))
    writeFileSync(file, JSON.stringify({ lockfileVersion: 3, packages: { 'node_modules/zod': { version } } }))
    return file
  })
  const printed = async (cwd: string): Promise<string> => (await home.cli(['forecast', ...files], { cwd })).stdout
  await until('it is named in the shop', async () => (await printed(shop)).includes('zod broke the shop'))
  assert.match(await printed(blog), /none of them is known to break anything/)
})
