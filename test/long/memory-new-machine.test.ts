import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { Api } from '../support/http-api.ts'
import { cloneOf } from '../support/projects.ts'

test('memories keep their project and visibility on a new machine', async (t) => {
  const [old, fresh] = [new Home(t), new Home(t)]
  const start = (home: Home) => home.start('a', '--no-mdns', '--no-beacon', '--with', 'memory')
  const [app, lib] = [cloneOf('app', old), cloneOf('lib', old)]
  const store = (cwd: string, id: string, response: string, ...flags: string[]) =>
    old.json(['memory', 'store', '--id', id, '--question', id, '--response', response, ...flags], { cwd })
  const seen = async (home: Home, cwd: string, ...flags: string[]) => {
    const args = ['memory', 'search', 'logs', 'plan', ...flags]
    const { memories } = await home.json<{ memories: { response: string; visibility: string }[] }>(args, { cwd })
    return memories.map(({ response, visibility }) => `${visibility}: ${response}`).toSorted()
  }
  const take = (home: Home, input: string) => home.cli(['memory', 'import'], { cwd: lib, input })
  await Promise.all([start(old), start(fresh)])
  await store(old.dir, 'logs', 'in the journal')
  await store(app, 'logs', 'in ./logs', '--project')
  await store(lib, 'logs', 'in ./out', '--project')
  await store(app, 'plan', 'rewrite it', '--private')
  await old.cli(['stop'])
  await start(old)
  const { stdout: lines } = await old.cli(['memory', 'export'], { cwd: old.dir })
  const api = new Api({ socketPath: (await old.status('a')).api.socket })
  t.after(() => api.close())
  const withoutAll = JSON.stringify(await api.call({ method: 'GET', path: '/v1/memory/export' }))
  assert.deepEqual([withoutAll.includes('in the journal'), withoutAll.includes('in ./logs')], [true, false])
  assert.equal((await take(fresh, lines)).code, 0)
  assert.deepEqual(await seen(fresh, old.dir), ['private: rewrite it', 'swarm: in the journal'])
  assert.deepEqual(await seen(fresh, app, '--project'), ['private: rewrite it', 'project: in ./logs'])
  assert.deepEqual(await seen(fresh, lib, '--project'), ['project: in ./out'])
  assert.match((await take(fresh, lines)).stdout, /imported 0 memories from 4 lines/)

  await t.test('a line of 0.1.0 gets the project of the folder', async () => {
    await take(fresh, '{"question":"plan","response":"release it","visibility":"project"}')
    assert.deepEqual(await seen(fresh, lib, '--project'), ['project: in ./out', 'project: release it'])
  })

  await t.test('a project without a recorded name is found in the same swarm, and refused in another', async () => {
    await old.cli(['stop'])
    rmSync(join(old.dir, 'nodes', 'a', 'local.db'))
    await start(old)
    const { stdout: unnamed } = await old.cli(['memory', 'export'], { cwd: lib })
    const { code, stderr } = await take(fresh, unnamed)
    assert.equal(code, 2)
    assert.match(stderr, /^ {2}line 2: its project is known only in another swarm[^\n]*\n$/)
    await old.cli(['stop'])
    rmSync(join(old.dir, 'nodes', 'a', 'memory.db'))
    await start(old)
    assert.equal((await take(old, unnamed)).code, 0)
    assert.deepEqual(await seen(old, app, '--project'), ['private: rewrite it', 'project: in ./logs'])
  })
})

test("an export says that it has another node's memories if this one runs without the module", async (t) => {
  const home = new Home(t)
  await home.start('ana', '--no-beacon', '--no-mdns', '--with', 'memory')
  await home.start('ben', '--no-beacon', '--no-mdns')
  const exported = (name: string) => home.cli(['memory', 'export', '--name', name])
  await until('the memory is known', async () => (await exported('ben')).code === 0)
  assert.match((await exported('ben')).stderr, /without private and project memories/)
  assert.equal((await exported('ana')).stderr, '')
})
