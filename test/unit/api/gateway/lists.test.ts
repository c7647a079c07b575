import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openCursor, sealCursor } from '../../../../src/api/http/request.ts'
import { gatewayBench } from '../../../support/gateway.ts'
import { asker, realGateway } from '../../../support/real-gateway.ts'

interface Page {
  readonly items: readonly { readonly id: string }[]
  readonly next: string | null
}
interface Problem {
  readonly code: string
  readonly errors?: readonly object[]
}

test('a cursor works only for its own list', () => {
  const sealed = sealCursor('/v1/items', 'k7ipq2xc.7')
  assert.equal(openCursor('/v1/items', sealed), 'k7ipq2xc.7')
  const broken = [sealed.slice(1), sealed.slice(0, -1), `${sealed}a`, sealed.toUpperCase(), 'k7ipq2xc.7', '', '.']
  for (const wrong of broken)
    assert.throws(() => openCursor('/v1/items', wrong), /SWARM|cursor belongs to another list/, wrong)
  assert.throws(() => openCursor('/v1/conflicts', sealed), /belongs to another list/)
})

test('pages are linked by cursor and header', async () => {
  const { send } = realGateway()
  for (let n = 0; n < 7; n++) await send('POST', '/v1/items', { text: `note ${n}`, title: `note ${n}` })
  const seen: string[] = []
  let url: string | undefined = '/v1/items?limit=3'
  while (url !== undefined) {
    const page: Awaited<ReturnType<typeof send>> = await send('GET', url)
    const { items, next } = page.json<Page>()
    seen.push(...items.map(({ id }) => id))
    const link = /^<([^>]+)>; rel="next"$/.exec(String(page.headers['link'] ?? ''))?.[1]
    assert.equal(link === undefined, next === null)
    if (next !== null) assert.ok(link?.includes(`cursor=${encodeURIComponent(next)}`), link)
    url = link
  }
  assert.deepEqual([seen.length, new Set(seen).size], [7, 7])
  for (const cursor of ['made-up', 'k7ipq2xc.99', 'aaaa.aaaaaaaa']) {
    const answer = await send('GET', `/v1/items?cursor=${cursor}`)
    assert.deepEqual([answer.statusCode, answer.json<Problem>().code], [400, 'SWARM_BAD_INPUT'], cursor)
    assert.equal((await send('GET', `/v1/conflicts?cursor=${cursor}`)).statusCode, 400)
  }
})

test('a cursor of another gateway is refused with the reason', async () => {
  const { send, world } = realGateway({ nodes: 2 })
  for (let n = 0; n < 4; n++) await send('POST', '/v1/items', { text: `note ${n}`, title: `note ${n}` })
  world.run(100)
  const { next } = (await send('GET', '/v1/items?limit=2')).json<Page>()
  const other = gatewayBench({ kind: 'socket', behind: { ask: asker(world, 'b') } })
  const ask = async (url: string): Promise<readonly [number, unknown]> => {
    const answer = await other.app.app.inject({ url })
    return [answer.statusCode, answer.json<Page & Problem>().code]
  }
  assert.deepEqual(await ask('/v1/items?limit=2'), [200, undefined])
  assert.deepEqual(await ask(`/v1/items?limit=2&cursor=${next}`), [410, 'SWARM_CURSOR_GONE'])
})

test('every invalid field is named with its place', async () => {
  const { send } = realGateway()
  const body = { action: '', commands: [{ run: 'x' }, { ruN: 'y' }], 'a/b~c': 1 }
  const { errors } = (await send('POST', '/v1/items', body)).json<Problem>()
  assert.deepEqual(errors, [
    { pointer: '#/action', detail: 'it is empty' },
    { pointer: '#/commands/1/run', detail: 'a value is needed (string)' },
    { pointer: '#/commands/1/ruN', detail: 'unknown field' },
    { pointer: '#/a~1b~0c', detail: 'unknown field' },
  ])
  const query = (await send('GET', '/v1/items?limit=0&knid=fix')).json<Problem>()
  assert.deepEqual(query.errors, [
    { parameter: 'limit', detail: 'at least 1 is needed' },
    { parameter: 'knid', detail: 'unknown field' },
  ])
  const many = Object.fromEntries(Array.from({ length: 100 }, (_, n) => [`x${n}`, n]))
  assert.equal((await send('POST', '/v1/items', many)).json<Problem>().errors?.length, 20)
})

test('the refusal of an unknown field names the known ones', async () => {
  const { send } = realGateway()
  const nextOf = async (body: object) => (await send('POST', '/v1/resolve', body)).json<{ next: string }>().next
  assert.match(await nextOf({ eror: 'x' }), /^Use these fields: error, report, command, /)
  assert.equal(await nextOf({ error: 'x', env: { system: 'linux' } }), 'See docs/api.md for the fields.')
})

test('an ETag changes with the version and the trust; the version alone is enough for writing', async () => {
  const { send } = realGateway()
  const { id } = (
    await send('POST', '/v1/items', { error: 'Error: EMFILE: too many open files', action: 'close some' })
  ).json<{ id: string }>()
  const of = `/v1/items/${id}`
  const first = await send('GET', of)
  const etag = String(first.headers['etag'])
  const { version } = first.json<{ version: string }>()
  assert.ok(etag.startsWith(`"${version}.`), etag)
  for (const given of [etag, `W/${etag}`, `"x", ${etag}`, '*']) {
    const same = await send('GET', of, undefined, { 'if-none-match': given })
    assert.deepEqual([same.statusCode, same.body, same.headers['etag']], [304, '', etag], given)
  }
  for (const given of ['"x"', `"${version}"`])
    assert.equal((await send('GET', of, undefined, { 'if-none-match': given })).statusCode, 200)
  await send('POST', '/v1/outcomes', { item: id, result: 'failed' })
  const judged = await send('GET', of, undefined, { 'if-none-match': etag })
  assert.equal(judged.statusCode, 200)
  assert.notEqual(judged.headers['etag'], etag)
  // The text is unchanged, so a client that read it before may still edit it.
  assert.equal((await send('PATCH', of, { title: 'one' }, { 'if-match': etag })).statusCode, 200)
  assert.equal((await send('PATCH', of, { title: 'two' }, { 'if-match': etag })).statusCode, 409)
  const now = (await send('GET', of)).json<{ version: string }>().version
  const either = `"0000000000000000", "${now}"`
  assert.equal((await send('PATCH', of, { title: 'two' }, { 'if-match': either })).statusCode, 200)
})

test('a search finds forms and starts of words, ids, and names with signs', async () => {
  const { send, world } = realGateway()
  const titles = ['Run a migration', 'Deploy with kubectl', 'Kube notes', 'Cached dependencies', 'Status 4040']
  const languages = ['Build C++17 code', 'Build with C#', 'Build plan c, see Array#map']
  const ids = new Map<string, string>()
  for (const title of [...titles, ...languages])
    ids.set((await send('POST', '/v1/items', { title, text: 'Ask Ann.' })).json<{ id: string }>().id, title)
  world.run(100)
  const found = async (q: string, filter = ''): Promise<readonly unknown[]> => {
    const page = await send('GET', `/v1/items?q=${encodeURIComponent(q)}${filter}`)
    return page.json<Page>().items.map(({ id }) => ids.get(id))
  }
  const [id = ''] = ids.keys()
  for (const [q, expected] of Object.entries({
    migrations: ['Run a migration'],
    'running migr': ['Run a migration'],
    deploying: ['Deploy with kubectl'],
    'caching dependency': ['Cached dependencies'],
    kube: ['Kube notes', 'Deploy with kubectl'],
    ku: [],
    404: [],
    'c++': ['Build C++17 code'],
    'build C#': ['Build with C#'],
    'F#': [],
    [id]: ['Run a migration'],
    [`"${id}".`]: ['Run a migration'],
  }))
    assert.deepEqual(await found(q), expected, q)
  assert.deepEqual([await found(id, '&kind=note'), await found(id, '&kind=guide')], [['Run a migration'], []])

  await send('DELETE', `/v1/items/${id}`)
  world.run(100)
  assert.deepEqual(await found(id), [])
  for (const q of [id, 'migrations', 'migr']) assert.deepEqual(await found(q, '&status=gone'), ['Run a migration'], q)
})
