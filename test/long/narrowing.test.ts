import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'
import { cloneOf } from '../support/projects.ts'

interface Saved {
  readonly id: string
  readonly visibility: string
}

test('the variable for the default visibility applies although the node was started without it', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--with', 'memory', '--no-beacon', '--no-mdns')
  const env = { MCP_SWARM_SHARE_VISIBILITY: 'private' }
  await home.json(['share', '--text', 'by share'], { env })
  await home.json(['import'], { env, input: '{"text":"by import"}' })
  // Outside a team project, an agent's item and a captured fix are private without the variable too.
  const cwd = cloneOf('shop', home)
  await home.json(['project', 'share'], { cwd })
  const params = { name: 'share_knowledge', arguments: { text: 'by an agent' } }
  const input = `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params })}\n`
  assert.match((await home.cli(['mcp'], { cwd, env, input })).stdout, /"visibility":"private"/)
  assert.equal((await home.ask<{ items: object[] }>('/v1/items?visibility=private')).items.length, 3)
  await home.json(['memory', 'store', '--question', 'stored?', '--response', 'yes'], { env })
  await home.json(['memory', 'import'], { env, input: '{"question":"imported?","response":"too"}' })
  const { memories } = await home.ask<{ memories: Saved[] }>('/v1/memories')
  assert.deepEqual(
    memories.map(({ visibility }) => visibility),
    ['private', 'private'],
  )
  writeFileSync(join(cwd, 'Makefile'), 'ready:\n\ttouch ready\n')
  const check = ['run', '--', 'sh', '-c', 'test -e ready || { echo "Error: the ledger is not seeded"; exit 1; }']
  await home.cli(check, { cwd, env })
  await home.cli(['run', '--', 'make', 'ready'], { cwd, env })
  assert.match((await home.cli(check, { cwd, env })).stderr, /kept what fixed .*Kept on this machine\./)
  const named = await home.json<Saved>(['share', '--text', 'for all', '--visibility', 'swarm'], { env })
  assert.equal(named.visibility, 'swarm')

  const again = await home.cli(['start', '--detach', '--name', 'alpha'], { env: { MCP_SWARM_QUESTIONS: 'local' } })
  assert.equal(again.code, 0)
  assert.deepEqual(again.stderr.match(/MCP_SWARM_\w+/g), ['MCP_SWARM_QUESTIONS'])
})

test("the variable of a command does not widen the node's default visibility", async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_SHARE_VISIBILITY: 'private' }, 'alpha', '--no-beacon', '--no-mdns')
  const saved = await home.json<Saved>(['share', '--text', 'mine'], { env: { MCP_SWARM_SHARE_VISIBILITY: 'swarm' } })
  assert.equal(saved.visibility, 'private')
})

test("the visibility in a project's file is the default in its folders", async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--with', 'memory', '--no-beacon', '--no-mdns')
  const cwd = join(home.dir, 'shop', 'src')
  mkdirSync(cwd, { recursive: true })
  writeFileSync(join(home.dir, 'shop', '.mcp-swarm.yaml'), 'share:\n  visibility: private\n')
  await home.json(['share', '--text', 'a'], { cwd })
  await home.json(['share', '--text', 'b'], { cwd, env: { MCP_SWARM_SHARE_VISIBILITY: 'swarm' } })
  await home.json(['import'], { cwd, input: '{"text":"imported"}' })
  await home.json(['memory', 'store', '--question', 'stored?', '--response', 'yes'], { cwd })
  assert.equal((await home.ask<{ items: object[] }>('/v1/items?visibility=private')).items.length, 3)
  const { memories } = await home.ask<{ memories: Saved[] }>('/v1/memories')
  assert.deepEqual(
    memories.map(({ visibility }) => visibility),
    ['private'],
  )
  assert.deepEqual((await home.ask<{ items: object[] }>('/v1/items?visibility=swarm')).items, [])
})

test('a page that is marked as private, or that Git ignores, is not shared', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const notes = join(home.dir, 'notes')
  mkdirSync(notes)
  const titles = async (visibility: string): Promise<readonly string[]> =>
    (await home.ask<{ items: { title: string }[] }>(`/v1/items?visibility=${visibility}`)).items.map(
      ({ title }) => title,
    )
  writeFileSync(join(notes, 'pay.md'), '---\r\nprivate: true\r\n---\r\n# Pay\r\n\r\nWho earns what.\r\n')
  assert.match(
    (await home.cli(['import', notes])).stderr,
    /left out: .*pay\.md is marked as private[^]*no text to import/,
  )
  writeFileSync(
    join(notes, 'npm.md'),
    '---\nprivate: false\n---\n# Packages\n\nprivate: true keeps npm from publishing.\n',
  )
  await home.json(['import', notes])
  await home.json(['import', join(notes, 'pay.md'), '--visibility', 'private'])
  assert.deepEqual([await titles('swarm'), await titles('private')], [['Packages'], ['Pay']])

  execFileSync('git', ['init', '-q', home.dir])
  mkdirSync(join(notes, 'mine'))
  writeFileSync(join(home.dir, '.gitignore'), '*.local.md\nmine/\n')
  writeFileSync(join(notes, 'CLAUDE.local.md'), '# Sandbox\n\nMy test accounts.\n')
  writeFileSync(join(notes, 'mine/plan.md'), '# Plan\n\nWhat I do next.\n')
  assert.match((await home.cli(['import', notes])).stderr, /Git ignores .*CLAUDE\.local\.md;[^]*Git ignores .*mine;/)
  assert.deepEqual(await titles('swarm'), ['Packages'])
  await home.json(['import', join(notes, 'mine')])
  assert.deepEqual(await titles('swarm'), ['Plan', 'Packages'])
})

test('a page that Git ignores is still imported if it was before, and its item is never pruned', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const [clone, moved] = [join(home.dir, 'clone'), join(home.dir, 'moved')]
  execFileSync('git', ['init', '-q', clone])
  execFileSync('git', ['-C', clone, 'remote', 'add', 'origin', 'https://example.com/team/docs.git'])
  const write = (name: string): void => writeFileSync(join(clone, `${name}.md`), `# ${name}\n\nAbout ${name}.\n`)
  const prune = async (folder: string): Promise<readonly string[]> => {
    await home.json(['import', folder, '--prune'])
    const { items } = await home.ask<{ items: { title: string }[] }>('/v1/items')
    return items.map(({ title }) => title).toSorted()
  }
  for (const name of ['generated', 'kept', 'removed']) write(name)
  await prune(clone)
  writeFileSync(join(clone, '.gitignore'), 'generated.md\nmine.md\n')
  write('mine')
  writeFileSync(join(clone, 'generated.md'), '# newer\n\nAnother text.\n')
  rmSync(join(clone, 'removed.md'))
  assert.deepEqual(await prune(clone), ['kept', 'newer'])
  renameSync(clone, moved)
  assert.deepEqual(await prune(moved), ['kept', 'newer'])
})

test('import names the shared items of a page that has become private, until they are deleted', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  const page = join(home.dir, 'pay.md')
  const stillShared = async (...flags: string[]): Promise<string | undefined> =>
    /others still see "Pay" .*knowledge delete (k_\w+)/.exec((await home.cli(['import', page, ...flags])).stderr)?.[1]
  writeFileSync(page, '# Pay\n\nWho earns what.\n')
  assert.equal(await stillShared(), undefined)
  const id = await stillShared('--visibility', 'private')
  assert.ok(id)
  writeFileSync(page, '---\nprivate: true\n---\n# Pay\n\nWho earns what.\n')
  assert.equal(await stillShared(), id)
  await home.json(['knowledge', 'delete', id, '--yes'])
  assert.equal(await stillShared(), undefined)
  assert.equal(await stillShared('--visibility', 'private', '--restore'), undefined)
  const { items } = await home.ask<{ items: { scope?: { visibility: string } }[] }>('/v1/items')
  assert.deepEqual(
    items.map(({ scope }) => scope?.visibility),
    ['private'],
  )
})
