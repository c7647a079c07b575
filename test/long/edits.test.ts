import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import type { RequestMap } from '../../src/node/engine/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'
import { atTerminal, edit, get, inSync, office } from '../support/edits.ts'

test('an admitted machine edits, deletes and imports for all nodes', async (t) => {
  const [first, second] = [new Home(t), new Home(t)]
  await first.start('alpha', '--no-mdns')
  const { token } = await first.json<{ token: string }>(['token'])
  writeFileSync(join(second.dir, 'token'), `${token}\n`)
  await second.start('beta', '--no-mdns', '--token-file', join(second.dir, 'token'))
  const { id } = await first.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
  const fix = async (home: Home): Promise<Answer['fixes'][number] | undefined> =>
    (await home.json<Answer>(['resolve'], { input: THERE })).fixes[0]
  await until('beta has a known fix', async () => (await fix(second))?.band === 'known')

  const notes = Array.from({ length: 150 }, (_, at) =>
    JSON.stringify({ kind: 'note', title: `note ${at}`, text: 'x' }),
  )
  assert.equal((await second.cli(['import'], { input: notes.join('\n') })).code, 0)
  for (const [home, other, action] of [
    [second, first, 'of beta'],
    [first, second, 'of alpha'],
  ] as const) {
    assert.match((await home.cli(['knowledge', 'edit', id, '--action', action])).stdout, /^updated/)
    await until('the later text is everywhere', async () => (await fix(other))?.solution?.action === action)
    assert.deepEqual([(await fix(other))?.band, (await fix(other))?.copies], ['known', 0])
  }
  assert.equal((await first.cli(['knowledge', 'review'])).stdout, 'nothing waits for review\n')
  assert.match((await second.cli(['knowledge', 'delete', id, '--yes'])).stderr, /delete it too/)
  await until('it is gone on alpha', async () => (await fix(first)) === undefined)
})

test('a deleted item stays deleted on a node that was offline, and can be restored on all', async (t) => {
  const { home, id } = await office(t)
  const before = await get(home, 'alpha', id)
  await home.cli(['stop', '--name', 'beta'])
  assert.equal((await home.cli(['knowledge', 'delete', id, '--name', 'alpha'])).code, 2, 'without a terminal: --yes')
  await home.cli(['knowledge', 'delete', id, '--name', 'alpha', '--yes', '--expected', before.version])
  await home.start('beta', '--no-mdns')
  await inSync(home)
  assert.equal((await home.cli(['knowledge', 'get', id, '--name', 'beta'])).code, 4)
  const restored = await home.cli(['knowledge', 'restore', id, before.version.slice(0, 8), '--name', 'beta'])
  assert.equal(restored.code, 0, restored.stderr)
  await inSync(home)
  const { versions } = await home.json<RequestMap['versions']['reply']>([
    'knowledge',
    'history',
    id,
    '--name',
    'alpha',
  ])
  assert.deepEqual(
    versions.map(({ change }) => change),
    ['restored', 'deleted', 'created'],
  )
  assert.equal((await get(home, 'alpha', id)).title, before.title)
  assert.match((await home.cli(['audit', '--name', 'alpha'])).stdout, /item-deleted/)
})

test('an item is changed by flags, a file and an editor, but not from an outdated version', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const { id } = await home.json<{ id: string }>(['share', '--action', ACTION, '--cause', 'x'], { input: HERE })
  const first = await get(home, 'alpha', id)
  const file = join(home.dir, 'item.json')
  writeFileSync(file, JSON.stringify(first))
  assert.equal((await edit(home, 'alpha', id, '--tag', 'node', '--cause', '')).changed, true)
  const second = await get(home, 'alpha', id)
  assert.deepEqual([second.solution?.cause, second.newer ? [] : second.tags], [undefined, ['node']])

  const late = await home.cli(['knowledge', 'edit', id, '--from', file])
  assert.equal(late.code, 6)
  assert.match(late.stderr, new RegExp(`current version is ${second.version}`))
  writeFileSync(file, '{"title":"third"}')
  assert.match((await home.cli(['knowledge', 'edit', id, '--from', file])).stdout, /^updated/)
  const diff = await home.cli(['knowledge', 'diff', id])
  assert.match(diff.stdout, /title\n- .*left-pad.*\n\+ third/)

  const script = join(home.dir, 'editor.sh')
  writeFileSync(script, 'sed -i s/third/fourth/ "$1"\n')
  const inEditor = (editor: string): Promise<string> =>
    atTerminal(home, `${LAUNCHER} knowledge edit ${id}`, { VISUAL: '', EDITOR: editor, TMPDIR: home.dir })
  assert.match(await inEditor(`sh ${script}`), /updated k_/)
  assert.equal((await get(home, 'alpha', id)).title, 'fourth')
  assert.match(
    await atTerminal(home, `${LAUNCHER} knowledge get ${id}`, { NO_COLOR: '1' }),
    /^fourth\s[^]*from: alpha/,
  )
  assert.match(await inEditor('true'), /nothing was changed/)
  writeFileSync(script, 'echo "{" > "$1"\n')
  assert.match(await inEditor(`sh ${script}`), /your text is saved in \/.*\.json[\s\S]*SWARM_BAD_JSON/)
  writeFileSync(script, `sed -i s/fourth/mine/ "$1"; ${LAUNCHER} knowledge edit ${id} --title theirs\n`)
  const [, retry = ''] =
    /replace the newer version with it: mcp-swarm (.*)/.exec(await inEditor(`sh ${script}`)) ?? []
  assert.equal((await get(home, 'alpha', id)).title, 'theirs')
  await home.cli(retry.split(' '))
  assert.equal((await get(home, 'alpha', id)).title, 'mine')
  const silent = await home.cli(['knowledge', 'edit', id])
  assert.equal(silent.code, 2)
  assert.match(silent.stderr, /no terminal to open an editor/)
})

test('a confirmation deletes only the version that it showed', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const { id } = await home.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
  const deleting = (answer: () => Promise<string>): Promise<string> =>
    atTerminal(home, `${LAUNCHER} knowledge delete ${id}`, {}, answer)
  assert.match(await deleting(async () => 'n'), /nothing was deleted/)
  assert.match(
    await deleting(() => edit(home, 'alpha', id, '--title', 'corrected').then(() => 'y')),
    /changed meanwhile/,
  )
  assert.match(await deleting(async () => 'y'), /delete "corrected"[^]*deleted k_/)
})

test('REST: expected versions, scopes for editing and deleting, and reasons for every refusal', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const { id } = await home.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
  const { api } = await home.status()
  const made = await home.cli(['keys', 'new', '--label', 'agent', '--scope', 'contribute'])
  const keys = {
    owner: readFileSync(join(home.dir, 'nodes/alpha/api.key'), 'utf8').trim(),
    agent: made.stdout.trim(),
  }
  const ask = async (
    who: keyof typeof keys,
    method: string,
    path: string,
    { body, version }: { readonly body?: unknown; readonly version?: string } = {},
  ): Promise<{ status: number; etag: string | null; body: Record<string, unknown> }> => {
    const response = await fetch(`${api.url}/v1${path}`, {
      method,
      headers: {
        authorization: `Bearer ${keys[who]}`,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(version === undefined ? {} : { 'if-match': `"${version}"` }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
    return {
      status: response.status,
      etag: response.headers.get('etag'),
      body: (await response.json()) as Record<string, unknown>,
    }
  }
  const path = `/items/${id}`
  const first = await ask('agent', 'GET', path)
  const version = String(first.body['version'])
  assert.ok(first.etag?.startsWith(`"${version}.`), first.etag ?? 'no tag')
  const edited = await ask('agent', 'PATCH', `${path}?agent=claude`, { body: { tags: ['npm'] }, version })
  assert.deepEqual([edited.status, edited.body['changed'], edited.body['follows']], [200, true, [version]])
  const stale = await ask('agent', 'PATCH', path, { body: { tags: [] }, version })
  assert.equal(stale.status, 409)
  assert.match(String(stale.body['detail']), new RegExp(`current version is ${String(edited.body['version'])}`))
  assert.equal((await ask('agent', 'PATCH', `${path}?expected=${version}`, { body: { tags: [] } })).status, 409)

  let deep: unknown = 'x'
  for (let level = 0; level < 20; level++) deep = { deep }
  const refused: readonly [method: string, path: string, body: unknown, status: number, detail: RegExp][] = [
    ['PATCH', path, { title: 'x'.repeat(213) }, 400, /^title: 213 characters, at most 200/],
    ['PATCH', path, { titel: 'x' }, 400, /no field `titel`/],
    ['PATCH', path, { later: deep }, 400, /deeper than 16/],
    ['PATCH', path, [], 400, /object/],
    ['PATCH', `${path}?expected=7`, {}, 400, /expected: is not a version/],
    ['POST', '/items', { action: 'x', applies: deep }, 400, /deeper than 16/],
    ['POST', `${path}/restore`, { version: 'x' }, 400, /version: is not a version/],
    ['POST', `${path}/restore`, { version: '0123456789abcdef' }, 404, /no version 0123456789abcdef/],
    ['POST', `${path}/merge`, {}, 400, /take/],
    ['POST', `${path}/merge`, { take: version }, 409, /no other version/],
    ['POST', `${path}/dismiss`, { version }, 409, /is not a conflicting one/],
  ]
  for (const [method, at, body, status, detail] of refused) {
    const answer = await ask('agent', method, at, { body })
    assert.equal(answer.status, status, `${method} ${at} ${JSON.stringify(body).slice(0, 60)}`)
    assert.match(String(answer.body['detail']), detail)
  }
  assert.equal((await ask('agent', 'GET', `${path}/versions/nothing`)).status, 400)
  const old = await ask('agent', 'GET', `${path}/versions/${version}`)
  assert.deepEqual([old.body['change'], old.body['state']], ['created', 'past'])
  assert.deepEqual((await ask('agent', 'GET', '/conflicts')).body, { schema: 1, conflicts: [], next: null })

  assert.equal((await ask('agent', 'DELETE', path)).status, 403)
  assert.equal((await ask('owner', 'DELETE', path, { version })).status, 409)
  assert.equal((await ask('owner', 'DELETE', path)).body['deleted'], true)
  const gone = await ask('agent', 'GET', path)
  assert.deepEqual([gone.status, gone.body['detail']], [404, 'the item was deleted'])
  const versions = (await ask('agent', 'GET', `${path}/versions`)).body[
    'versions'
  ] as RequestMap['versions']['reply']['versions']
  assert.deepEqual(
    versions.map(({ agent, change }) => [change, agent]),
    [
      ['deleted', null],
      ['edited', 'claude'],
      ['created', null],
    ],
  )
  assert.equal((await ask('agent', 'POST', `${path}/restore`, { body: { version } })).status, 200)
  assert.equal((await ask('agent', 'GET', path)).status, 200)
})

test('edit opens no editor if --expected names another version', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns', '--no-beacon')
  const { id } = await home.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
  const old = await edit(home, 'alpha', id, '--title', 'first')
  const current = await edit(home, 'alpha', id, '--title', 'second')
  const env = { VISUAL: '', EDITOR: 'sed -i s/second/third/', TMPDIR: home.dir }
  const inEditor = (version: string) =>
    atTerminal(home, `${LAUNCHER} knowledge edit ${id} --expected ${version}`, env)
  assert.match(await inEditor(old.version), /SWARM_CONFLICT/)
  assert.match(await inEditor(current.version), /updated k_/)
})
