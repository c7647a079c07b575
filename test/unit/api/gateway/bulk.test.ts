import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { asShared, authored, type Fields, shortId } from '../../../../src/common/index.ts'
import { type Line, linesOf } from '../../../../src/api/http/ndjson.ts'
import { NO_FAULTS } from '../../../../src/swarm/simulation/index.ts'
import { gatewayBench } from '../../../support/gateway.ts'
import { type RealBench, realGateway } from '../../../support/real-gateway.ts'
import { longTest } from '../../../support/effort.ts'

const IDLE_MS = 20_000
const NDJSON = { 'content-type': 'application/x-ndjson' }

interface Taken {
  readonly lines: number
  readonly added: number
  readonly updated: number
  readonly known: number
  readonly kept: number
  readonly failed: number
  readonly errors: readonly { readonly line: number; readonly code: string; readonly detail: string }[]
}

const reported = async (chunks: readonly (string | Buffer)[]): Promise<readonly string[]> => {
  const found: string[] = []
  const body = Readable.from(chunks.map((chunk) => Buffer.from(chunk)))
  for await (const { line, ...rest } of linesOf(body, IDLE_MS))
    found.push(`${line} ${rest.wrong ? rest.wrong.code : JSON.stringify(rest.value)}`)
  return found
}

test('lines can arrive in parts of any size, and are numbered as in an editor', async () => {
  const text = '\ufeff{"a":1}\r\n\n[2]\n{"b":"ä漢"}\nnot json\n"last"'
  const wanted = ['1 {"a":1}', '3 [2]', '4 {"b":"ä漢"}', '5 SWARM_BAD_JSON', '6 "last"']
  assert.deepEqual(await reported([text]), wanted)
  const bytes = [...Buffer.from(text)].map((byte) => Buffer.from([byte]))
  assert.deepEqual(await reported(bytes), wanted)
  assert.deepEqual(await reported(['1\n2\n']), ['1 1', '2 2'])
  assert.deepEqual(await reported(['']), [])
  assert.deepEqual(await reported([Buffer.from([0x22, 0xff, 0x22, 0x0a, 0x31])]), ['1 SWARM_BAD_JSON', '2 1'])
  for await (const { wrong } of linesOf(Readable.from([Buffer.from('"café"', 'latin1')]), IDLE_MS))
    assert.match(wrong?.message ?? '', /not UTF-8: save the file/)
})

longTest('a line that is too long is dropped, and the next one is read', async () => {
  const piece = 'x'.repeat(100_000)
  const before = process.memoryUsage().heapUsed + process.memoryUsage().external
  const body = Readable.from(
    (function* () {
      for (let n = 0; n < 2_000; n++) yield Buffer.from(piece)
      yield Buffer.from('\n1\n')
    })(),
  )
  const found: Line[] = []
  for await (const line of linesOf(body, IDLE_MS)) found.push(line)
  assert.deepEqual(
    found.map(({ line, wrong }) => [line, wrong?.code]),
    [
      [1, 'SWARM_TOO_LARGE'],
      [2, undefined],
    ],
  )
  const more = process.memoryUsage().heapUsed + process.memoryUsage().external - before
  assert.ok(more < 100 * 1024 * 1024, `${more} bytes more`)
})

test('the body is read only as needed, and silence ends the import', async () => {
  let read = 0
  const body = new Readable({
    highWaterMark: 1_000,
    read() {
      read += 1
      this.push('1\n'.repeat(500))
    },
  })
  const lines = linesOf(body, IDLE_MS)
  for (let n = 0; n < 100; n++) await lines.next()
  assert.ok(read < 10, String(read))
  await lines.return(undefined)
  const silent = new Readable({ read: () => {} })
  silent.push('1\n')
  const slow = linesOf(silent, 20)
  assert.equal((await slow.next()).value?.line, 1)
  await assert.rejects(slow.next(), { code: 'SWARM_SLOW_SENDER' })
})

const post = (bench: Pick<RealBench, 'app' | 'local'>, payload: string, query = '') =>
  bench.app.app.inject({
    method: 'POST',
    url: `/v1/knowledge${query}`,
    headers: { host: 'localhost', 'x-api-key': bench.local, ...NDJSON },
    payload,
  })

async function filled(fixes: number): Promise<RealBench> {
  const bench = realGateway()
  for (let n = 0; n < fixes; n++)
    await bench.send('POST', '/v1/items', {
      error: `Error: ENOENT: no such file or directory, open 'config-${n}.json'`,
      action: `make config-${n}.json`,
      commands: [{ run: `touch config-${n}.json` }],
      verify: { run: 'ls', expect: 'config' },
      tags: ['config'],
    })
  await bench.send('POST', '/v1/items', {
    title: 'Add dark mode',
    guide: { steps: [{ do: 'move the colours', verify: 'npm test' }] },
  })
  await bench.send('POST', '/v1/items', { text: 'mine alone', visibility: 'private' })
  return bench
}

longTest('another node imports every exported line, and repeating it changes nothing', async () => {
  // An export reads pages of 100 items.
  const [from, to] = [await filled(110), realGateway()]
  const out = await from.send('GET', '/v1/knowledge')
  assert.match(String(out.headers['content-type']), /^application\/x-ndjson/)
  const lines = out.body.trimEnd().split('\n')
  assert.equal(lines.length, 111)
  const ids = lines.map((line) => (JSON.parse(line) as { id: string }).id)
  assert.equal(new Set(ids).size, 111)
  assert.deepEqual((await post(to, out.body)).json<Taken & { schema: 1 }>(), {
    schema: 1,
    lines: 111,
    added: 111,
    updated: 0,
    known: 0,
    kept: 0,
    failed: 0,
    errors: [],
  })
  const again = (await post(to, out.body)).json<Taken>()
  assert.deepEqual([again.added, again.known, again.failed], [0, 111, 0])
  // Ids depend on the content alone, so these are the same items.
  const back = (await to.send('GET', '/v1/knowledge')).body.trimEnd().split('\n')
  assert.deepEqual(new Set(back.map((line) => (JSON.parse(line) as { id: string }).id)), new Set(ids))
  const item = JSON.parse(back[0] ?? '') as { provenance: { source: string } }
  assert.equal(item.provenance.source, 'import')
  assert.deepEqual(to.auditEvents.at(-1)?.action, 'knowledge-imported')
  const some = await from.send('GET', '/v1/knowledge?kind=guide')
  assert.equal(some.body.trimEnd().split('\n').length, 1)
})

longTest('while the index is built again, an export waits or fails, and lists and answers say so', async () => {
  const bench = realGateway({ faults: { ...NO_FAULTS, indexMsMax: 1_500 } })
  const notes = Array.from({ length: 1_000 }, (_, n) => `{"text":"note ${n}"}`)
  assert.equal((await post(bench, notes.join('\n'))).json<Taken>().added, 1_000)
  // A simulated node loses its index with each start.
  bench.world.stop('a').restart('a').run(1)
  const lags = async (): Promise<readonly (number | undefined)[]> =>
    (
      await Promise.all([
        bench.send('GET', '/v1/items'),
        bench.send('POST', '/v1/resolve', { error: 'Error: no such note' }),
        bench.send('POST', '/v1/guide', { goal: 'write a note' }),
      ])
    ).map((reply) => reply.json<{ unindexed?: number }>().unindexed)
  for (const lag of await lags()) assert.ok(lag !== undefined && lag > 100, `${lag} unindexed`)

  const early = await bench.send('GET', '/v1/knowledge')
  assert.deepEqual([early.statusCode, early.json<{ code: string }>().code], [503, 'SWARM_INDEXING'])
  assert.equal((await bench.send('GET', '/v1/knowledge')).body.trimEnd().split('\n').length, 1_000)
  assert.deepEqual(await lags(), [undefined, undefined, undefined])
})

test('private items are exported only to admins, and stay private', async () => {
  const bench = await filled(2)
  const count = async (query: string, key = bench.local): Promise<number> => {
    const { body, statusCode } = await bench.send('GET', `/v1/knowledge${query}`, undefined, { 'x-api-key': key })
    return statusCode === 200 ? body.trimEnd().split('\n').length : statusCode
  }
  assert.equal(await count(''), 3)
  assert.equal(await count('?private=1'), 4)
  assert.equal(await count('', bench.key('read')), 3)
  assert.equal(await count('?private=1', bench.key('contribute')), 403)
  assert.equal(await count('?status=gone', bench.key('contribute')), 403)
  const other = realGateway()
  const secret = (await bench.send('GET', '/v1/knowledge?private=1&visibility=private')).body
  assert.equal((await post(other, secret)).json<Taken>().added, 1)
  const [item] = (await other.send('GET', '/v1/items')).json<{ items: { scope: { visibility: string } }[] }>().items
  assert.equal(item?.scope.visibility, 'private')
  assert.equal(
    (await bench.send('POST', '/v1/knowledge', undefined, { 'x-api-key': bench.key('contribute') })).statusCode,
    403,
  )
})

const outcome = ({ added, failed, kept, known, updated }: Taken) => ({ added, updated, known, kept, failed })
const NONE = { added: 0, updated: 0, known: 0, kept: 0, failed: 0 }
const REMOTE = 'https://example.org/shop.git'

test('an old export does not undo corrections or deletions, unless it is restored', async () => {
  const bench = realGateway()
  const share = async (body: object) => (await bench.send('POST', '/v1/items', body)).json<{ id: string }>().id
  const guide = await share({ slug: 'release', title: 'Release', guide: { steps: [{ do: 'tag it, v1' }] } })
  const fix = await share({ error: 'Error: ENOSPC: no space left on device', action: 'remove old logs' })
  const gone = await share({ text: 'the build machine sleeps at night' })
  const old = (await bench.send('GET', '/v1/knowledge')).body
  bench.world.run(10)
  await bench.send('PATCH', `/v1/items/${guide}`, { guide: { steps: [{ id: 'step-1', do: 'tag it, v2' }] } })
  await bench.send('PATCH', `/v1/items/${fix}`, { solution: { action: 'docker system prune' } })
  await bench.send('DELETE', `/v1/items/${gone}`)
  const now = (await bench.send('GET', '/v1/knowledge')).body
  const texts = async (of = bench) => (await of.send('GET', '/v1/knowledge')).body

  assert.deepEqual(outcome((await post(bench, old)).json()), { ...NONE, known: 3, kept: 3 })
  assert.equal((await bench.send('GET', '/v1/knowledge')).body, now, 'nothing was written')
  assert.deepEqual(outcome((await post(bench, now)).json()), { ...NONE, known: 2 })
  // Lines without a time, as written by hand.
  const byHand =
    '{"slug":"release","title":"Release","guide":{"steps":[{"do":"tag it, v1"}]}}\n{"text":"the build machine sleeps at night"}'
  assert.deepEqual(outcome((await post(bench, byHand)).json()), { ...NONE, known: 2, kept: 2 })

  // In another swarm the newer text replaces the older one in any order, and an edited item stays one item.
  const other = realGateway()
  assert.deepEqual(outcome((await post(other, old)).json()), { ...NONE, added: 3 })
  assert.deepEqual(outcome((await post(other, now)).json()), { ...NONE, added: 2, updated: 2 })
  assert.deepEqual(outcome((await post(other, old)).json()), { ...NONE, known: 3, kept: 2 })
  const there = await texts(other)
  for (const text of ['tag it, v2', 'docker system prune']) assert.ok(there.includes(text), text)

  assert.deepEqual(outcome((await post(bench, old, '?restore=1')).json()), { ...NONE, added: 3, updated: 2 })
  const back = await texts()
  for (const text of ['tag it, v1', 'remove old logs', 'the build machine sleeps'])
    assert.ok(back.includes(text), text)
  assert.equal(back.trimEnd().split('\n').length, 3)
})

test('items keep their project in an export', async () => {
  const [from, to] = [realGateway(), realGateway()]
  const error = 'ShopError: the basket 4711 has no owner'
  await from.send('POST', '/v1/items', { error, action: 'repair it', visibility: 'project', project: REMOTE })
  const lines = (await from.send('GET', '/v1/knowledge')).body
  assert.deepEqual(outcome((await post(from, lines)).json()), { ...NONE, known: 1 })
  assert.deepEqual(outcome((await post(to, lines)).json()), { ...NONE, added: 1 })
  const fixes = async (body: object) => (await to.send('POST', '/v1/resolve', body)).json<{ fixes: object[] }>().fixes
  assert.equal((await fixes({ error, project: REMOTE })).length, 1)
  assert.equal((await fixes({ error })).length, 0)
})

test('invalid lines are named by number, and the others are imported', async () => {
  const bench = realGateway()
  const body = ['{"text":"one"}', '', 'nonsense', '{"txet":"two"}', '[]', '{"text":"three"}', '{"text":"one"}'].join(
    '\n',
  )
  const taken = (await post(bench, body)).json<Taken>()
  assert.deepEqual([taken.lines, taken.added, taken.known, taken.failed], [6, 2, 1, 3])
  assert.deepEqual(
    taken.errors.map(({ code, line }) => [line, code]),
    [
      [3, 'SWARM_BAD_JSON'],
      [4, 'SWARM_BAD_INPUT'],
      [5, 'SWARM_BAD_INPUT'],
    ],
  )
  assert.match(taken.errors[1]?.detail ?? '', /`txet`/)
  const none = await post(bench, 'x\ny\n')
  assert.equal(none.statusCode, 400)
  assert.deepEqual(
    none.json<{ errors: { line: number }[] }>().errors.map(({ line }) => line),
    [1, 2],
  )
  assert.match(
    (await post(bench, '\n\n')).body,
    /no items in it.*import PAGE\.md.*SWARM_EMPTY_INPUT|SWARM_EMPTY_INPUT.*import PAGE\.md/,
  )
  assert.match((await post(bench, '')).body, /SWARM_EMPTY_INPUT/)
  const all = await post(bench, '{"text":"four"}', '?visibility=private')
  assert.equal(all.json<Taken>().added, 1)
  for (const type of ['application/json', 'text/plain'])
    assert.equal((await bench.send('POST', '/v1/knowledge', {}, { 'content-type': type })).statusCode, 415)
})

test('an interrupted import says where it stopped', async () => {
  const { SwarmError } = await import('../../../../src/common/index.ts')
  // The wait for other nodes, and thirty lines.
  let left = 31
  const bench = gatewayBench({
    fails: () => (left-- > 0 ? undefined : new SwarmError('SWARM_DISK_FULL', 'the disk is full', 'Run: df')),
  })
  const answer = await post(bench, '{"text":"x"}\n'.repeat(1_000))
  assert.equal(answer.statusCode, 507)
  const { next, detail } = answer.json<{ next: string; detail: string }>()
  assert.match(detail, /\(line 31\)/)
  assert.match(next, /^Earlier lines were saved.*\. Run: df$/)
  assert.ok(bench.asked.length < 300, String(bench.asked.length))
})

test('a sender that closes the connection is not an internal error', async () => {
  const body = new Readable({ read() {} })
  const next = linesOf(body).next()
  body.destroy(Object.assign(new Error('aborted'), { code: 'ECONNRESET' }))
  await assert.rejects(next, { code: 'SWARM_SLOW_SENDER' })
})

test('`learn` does not bring back a deleted fix, but a user who shares it does', async () => {
  const { send } = realGateway()
  const fix = { error: 'error TS9999: The option zork must be set.', action: 'set zork', source: 'import' }
  const { id } = (await send('POST', '/v1/items', fix)).json<{ readonly id: string }>()
  await send('DELETE', `/v1/items/${id}`)
  assert.equal((await send('POST', '/v1/items', fix)).json<{ readonly kept?: boolean }>().kept, true)
  assert.equal((await send('GET', `/v1/items/${id}`)).statusCode, 404)
  assert.equal((await send('POST', '/v1/items', { ...fix, source: 'cli' })).statusCode, 201)
})

test('a fix whose text was emptied by an edit can be exported and imported', async () => {
  const from = realGateway()
  const { id } = (await from.send('POST', '/v1/items', { action: 'Restart it', text: 'old' })).json<{ id: string }>()
  await from.send('PATCH', `/v1/items/${id}`, { text: '' }, { 'if-match': '*' })
  const { body } = await from.send('GET', '/v1/knowledge')
  assert.equal((await post(realGateway(), body)).json<Taken>().added, 1)
})

const FIX = { error: 'Error: the basket has no owner', action: 'Restart it', visibility: 'private' }

/** Shares and edits an item, and returns its exported line. */
async function editedLine(bench: RealBench, item: object, patch: object): Promise<string> {
  const { id } = (await bench.send('POST', '/v1/items', item)).json<{ id: string }>()
  assert.equal((await bench.send('PATCH', `/v1/items/${id}`, patch)).statusCode, 200)
  return (await bench.send('GET', '/v1/knowledge?private=1')).body
}

for (const [item, patch] of [
  [FIX, { solution: null }],
  [FIX, { error: { tool: 'shop', code: 'E42', type: null, message: 'has no owner' } }],
  [{ text: 'old' }, { error: { code: 'E42' } }],
  [FIX, { solution: { comands: ['make'] } }],
  [FIX, { solution: { visibility: 'swarm', title: 'inner' } }],
  [FIX, { solution: { verify: { run: 'make reset', risk: 'destructive' } } }],
  [{ text: 'old' }, { text: '    indented\n' }],
  [{ title: 'Release', guide: { steps: [{ do: 'tag it' }] } }, { guide: { steps: [{ do: 'tag it', note: 'x' }] } }],
] as const)
  test(`an import does not change an item after the edit ${JSON.stringify(patch)}`, async () => {
    const [from, to] = [realGateway(), realGateway()]
    const line = await editedLine(from, item, patch)
    assert.deepEqual(outcome((await post(from, line)).json()), { ...NONE, known: 1 })
    await post(to, line)
    const [before, after] = [JSON.parse(line), (await to.send('GET', '/v1/knowledge?private=1')).json()].map(
      (one: Fields) => [one['id'], one['scope'], authored(one)],
    )
    assert.deepEqual(after, before)
  })

test('an exported line that was changed by hand is redacted and checked', async () => {
  const line = JSON.parse(await editedLine(realGateway(), FIX, { solution: { visibility: 'swarm' } })) as Fields
  assert.equal(asShared(line)['visibility'], 'private')
  const to = realGateway()
  assert.match((await post(to, JSON.stringify({ ...line, visiblity: 'private' }))).body, /unknown field `visiblity`/)
  await post(to, JSON.stringify({ ...line, text: 'password=a1b2c3' }))
  const edit = await to.send('PATCH', `/v1/items/${String(line['id'])}`, {})
  assert.deepEqual(edit.json<Fields>()['redacted'], [], 'no secret was stored')
})

test('an item whose title was cut inside a placeholder can be edited and imported', async () => {
  const line = await editedLine(
    realGateway(),
    { text: `${'word '.repeat(37)}password=a1b2c3 fails` },
    { tags: ['x'] },
  )
  assert.equal((await post(realGateway(), line)).json<Taken>().added, 1)
})

test('a stray field `run` does not hide a destructive command', async () => {
  const line = await editedLine(realGateway(), FIX, { solution: { run: 'ls', commands: [{ run: 'rm -rf /' }] } })
  assert.deepEqual((JSON.parse(line) as Fields)['destructive'], ['rm -rf /'])
})

test('an export is filtered by the id of a node as it is printed', async () => {
  const bench = realGateway()
  const line = await editedLine(bench, { text: 'old' }, { text: 'new' })
  const node = encodeURIComponent(shortId((JSON.parse(line) as { writtenBy: string }).writtenBy))
  assert.equal((await bench.send('GET', `/v1/knowledge?node=${node}`)).body, line)
})

test('other work gets its turn between slow lines that have arrived together', async (t) => {
  let user = 0
  t.mock.method(process, 'threadCpuUsage', () => ({ user, system: 0 }))
  const order: (number | string)[] = []
  for await (const { line } of linesOf(Readable.from([Buffer.from('{}\n'.repeat(5))]))) {
    if (line === 1) setImmediate(() => order.push('other'))
    order.push(line)
    user += 60_000
  }
  assert.deepEqual(order, [1, 2, 3, 'other', 4, 5])
})

test('an exported line that was marked private inside its solution is not published', async () => {
  const line = await editedLine(
    realGateway(),
    { ...FIX, visibility: 'swarm' },
    { solution: { visibility: 'private' } },
  )
  const to = realGateway()
  assert.equal((await post(to, line)).json<Taken>().added, 1)
  assert.equal((await to.send('GET', '/v1/knowledge')).body, '')
})

test('a word that was removed from an exported sample does not stay in the message', async () => {
  const line = await editedLine(realGateway(), FIX, { title: 'No owner' })
  const to = realGateway()
  await post(to, line.replace('basket', 'cart'))
  assert.match((await to.send('GET', '/v1/knowledge?private=1')).body, /"message":"the cart/)
})
