import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Answer } from '../../../../src/answer/schemas/index.ts'
import { idOf } from '../../../../src/api/access/index.ts'
import { realGateway } from '../../../support/real-gateway.ts'

const ERROR = 'Error: listen EADDRINUSE: address already in use :::3000'
const ASKED = { kind: 'resolve', input: { error: ERROR } }

interface Reported {
  readonly id: string
  readonly state: string
  readonly copies: number
  readonly owner: string
  readonly epoch: number
  readonly ended: string | null
  readonly answer?: { readonly fixes: readonly { readonly title: string; readonly id: string }[] }
  readonly problem?: { readonly code: string; readonly status: number }
  readonly code?: string
}

/** A caller who sees everything. */
const OWNER = { key: 'owner', all: true }

/** A swarm that knows one fix. */
async function bench(nodes = 3) {
  const made = realGateway({ nodes })
  await made.send('POST', '/v1/items', { error: ERROR, action: 'stop the other server' })
  made.world.run(50)
  return made
}

test('a durable request is accepted on two disks, and answered like a direct one', async () => {
  const { send, world } = await bench()
  const accepted = await send('POST', '/v1/requests', ASKED)
  assert.equal(accepted.statusCode, 202)
  const { copies, id, owner, state } = accepted.json<Reported>()
  assert.deepEqual([copies, owner, state], [2, 'a', 'working'])
  assert.equal(accepted.headers['location'], `/v1/requests/${id}`)
  assert.equal(accepted.headers['retry-after'], '1')
  const done = await send('GET', `/v1/requests/${id}`, undefined, { prefer: 'wait=10' })
  const { answer, ended, epoch } = done.json<Reported>()
  assert.equal(answer?.fixes[0]?.title, 'listen EADDRINUSE: address already in use :::3000')
  assert.deepEqual([done.statusCode, epoch, typeof ended], [200, 1, 'string'])
  // Every other node reports the same.
  const elsewhere = ['b', 'c'].map((name) =>
    world.wait(name, 'get-request', { id, asker: OWNER, waitMs: 0, past: null }),
  )
  for (const view of elsewhere) assert.deepEqual([view.state, view.owner], ['done', 'a'])
})

test('a single node reports one copy', async () => {
  const { send } = await bench(1)
  const { answer, copies, state } = (
    await send('POST', '/v1/requests', ASKED, { prefer: 'respond-async, wait=10' })
  ).json<Reported>()
  assert.deepEqual([copies, state, answer?.fixes.length], [1, 'done', 1])
})

test('a waiting caller gets the result at once', async () => {
  const { send } = await bench()
  const answer = await send('POST', '/v1/requests', ASKED, { prefer: 'wait=10' })
  assert.deepEqual([answer.statusCode, answer.json<Reported>().state], [200, 'done'])
})

test('the same Idempotency-Key is the same request', async () => {
  const { local, send, world } = await bench()
  const key = { 'idempotency-key': 'build-17' }
  const { id } = (await send('POST', '/v1/requests', ASKED, key)).json<Reported>()
  world.run(20)
  assert.equal((await send('POST', '/v1/requests', ASKED, key)).json<Reported>().id, id)
  const other = await send('POST', '/v1/requests', { ...ASKED, kind: 'explain' }, key)
  assert.deepEqual([other.statusCode, other.json<Reported>().code], [422, 'SWARM_KEY_REUSED'])
  // The same when another node is asked.
  const input = { text: ERROR }
  const wish = { kind: 'resolve', input, tokens: null, withinMs: 1_000, name: 'build-18' } as const
  const asker = { key: idOf(local) ?? '', all: true }
  const first = world.wait('a', 'post-request', { ...wish, asker })
  assert.equal(world.wait('c', 'post-request', { ...wish, asker }).id, first.id)
  const bad = await send('POST', '/v1/requests', ASKED, { 'idempotency-key': 'a key' })
  assert.equal(bad.statusCode, 400)
})

test('a key sees its own requests, an admin all', async () => {
  const { key, send } = await bench()
  const [one, two] = [key('read'), key('read')].map((text) => ({ 'x-api-key': text }))
  const { id } = (await send('POST', '/v1/requests', ASKED, one)).json<Reported>()
  const listed = async (headers?: object): Promise<number> =>
    (await send('GET', '/v1/requests', undefined, headers)).json<{ requests: unknown[] }>().requests.length
  assert.deepEqual([await listed(one), await listed(two), await listed()], [1, 0, 1])
  for (const method of ['GET', 'DELETE'] as const) {
    assert.equal((await send(method, `/v1/requests/${id}`, undefined, two)).statusCode, 404)
    assert.equal((await send(method, `/v1/requests/${id}`, undefined, one)).statusCode, 200)
  }
})

test('the list is sorted by newest first, with pages', async () => {
  const { send, world } = await bench()
  const ids: string[] = []
  for (let number = 0; number < 5; number++) {
    ids.unshift((await send('POST', '/v1/requests', ASKED)).json<Reported>().id)
    world.run(10)
  }
  const seen: string[] = []
  let next: string | null = ''
  while (next !== null) {
    const url: string = `/v1/requests?limit=2${next === '' ? '' : `&cursor=${next}`}`
    const page = (await send('GET', url)).json<{ requests: Reported[]; next: string | null }>()
    seen.push(...page.requests.map(({ id }) => id))
    next = page.next
  }
  assert.deepEqual(seen, ids)
  assert.equal((await send('GET', '/v1/requests?cursor=bm90aGluZw')).statusCode, 400)
})

test('a cancelled request stays cancelled, and a finished one is not changed', async () => {
  const { send, world } = await bench()
  // Without this it would be answered at once: the index is asked when the request is on disk.
  const { id } = (await send('POST', '/v1/requests', ASKED)).json<Reported>()
  const cancelled = (await send('DELETE', `/v1/requests/${id}`)).json<Reported>()
  assert.equal(cancelled.state, 'cancelled')
  world.run(50)
  const later = (await send('GET', `/v1/requests/${id}`)).json<Reported>()
  assert.deepEqual([later.state, later.answer], ['cancelled', undefined])
  const done = (await send('POST', '/v1/requests', ASKED, { prefer: 'wait=10' })).json<Reported>()
  assert.equal((await send('DELETE', `/v1/requests/${done.id}`)).json<Reported>().state, 'done')
})

test('the stream shows each state until the end', async () => {
  const { send } = await bench()
  const { id } = (await send('POST', '/v1/requests', ASKED)).json<Reported>()
  const { headers, payload } = await send('GET', `/v1/requests/${id}/stream`)
  assert.equal(headers['content-type'], 'text/event-stream')
  assert.deepEqual(
    [...payload.matchAll(/^event: (\w+)$/gm)].map(([, state]) => state),
    ['working', 'done'],
  )
})

test('the stream has the request id and the rate limit, like every answer', async () => {
  const { send } = await bench()
  const { id } = (await send('POST', '/v1/requests', ASKED)).json<Reported>()
  const { headers } = await send('GET', `/v1/requests/${id}/stream`, undefined, { 'x-request-id': 'my-request' })
  assert.equal(headers['x-request-id'], 'my-request')
  assert.match(String(headers['ratelimit']), /^"read"/)
})

test('invalid input is refused with the reason', async () => {
  const { send } = await bench(1)
  const cases: readonly (readonly [object, number, string])[] = [
    [{ ...ASKED, kind: 'dance' }, 400, 'SWARM_BAD_INPUT'],
    [{ kind: 'resolve' }, 400, 'SWARM_BAD_INPUT'],
    [{ kind: 'resolve', input: { goal: 'x' } }, 400, 'SWARM_BAD_INPUT'],
    [{ ...ASKED, deadline_s: 0 }, 400, 'SWARM_BAD_INPUT'],
    [{ kind: 'resolve', input: { error: ' '.repeat(9) } }, 400, 'SWARM_EMPTY_INPUT'],
    [{ kind: 'resolve', input: { error: 'x '.repeat(200_000) } }, 413, 'SWARM_TOO_LARGE'],
  ]
  for (const [body, status, code] of cases) {
    const answer = await send('POST', '/v1/requests', body)
    assert.deepEqual(
      [answer.statusCode, answer.json<Reported>().code],
      [status, code],
      JSON.stringify(body).slice(0, 80),
    )
  }
  const misspelt = await send('POST', '/v1/requests', { kind: 'resolve', input: { error: 'x', comand: 'y' } })
  assert.deepEqual(misspelt.json<{ errors: unknown }>().errors, [
    { pointer: '#/input/comand', detail: 'unknown field' },
  ])
  for (const id of ['x', 'q_aaaaaaaaaaaaaaaaaaa1'])
    assert.equal((await send('GET', `/v1/requests/${id}`)).statusCode, 400)
  assert.equal((await send('GET', '/v1/requests/q_aaaaaaaaaaaaaaaaaaaa')).statusCode, 404)
})

test('secrets are not stored, and private items not used', async () => {
  const { send, world } = await bench()
  const secret = 'ghp_0123456789abcdefghijABCDEFGHIJ012345'
  const hidden = await send('POST', '/v1/items', {
    error: 'Error: the frobnicator is stuck',
    action: 'hit it',
    visibility: 'private',
  })
  assert.equal(hidden.statusCode, 201)
  world.run(50)
  const known = { error: 'Error: the frobnicator is stuck' }
  assert.equal((await send('POST', '/v1/resolve', known)).json<NonNullable<Reported['answer']>>().fixes.length, 1)
  const { answer, id } = (
    await send('POST', '/v1/requests', { kind: 'resolve', input: known }, { prefer: 'wait=10' })
  ).json<Reported>()
  assert.deepEqual(answer?.fixes, [])
  world.crash('a')
  world.restart('a').run(60)
  const input = { text: `${ERROR} token ${secret}` }
  const wish = { kind: 'resolve', input, tokens: null, withinMs: 60_000, name: null } as const
  world.ask('a', { kind: 'post-request', input: { ...wish, asker: OWNER } }, () => {})
  world.run(1)
  const disks = world.names.map((name) => {
    const { found, store } = world.node(name).disk.openTasks((run) => run())
    const rows: unknown[] = [...found]
    for (const { meta } of found) store.texts((JSON.parse(meta) as Reported).id, (texts) => rows.push(texts))
    return JSON.stringify(rows)
  })
  assert.ok(
    disks.some((text) => text.includes('EADDRINUSE')),
    'the question is on a disk',
  )
  for (const text of disks) assert.ok(!text.includes(secret))
  assert.ok(disks.some((text) => text.includes(id)))
})

test('a finished request does not show an item that was purged or deleted since', async () => {
  const { send, world } = realGateway({ nodes: 2 })
  const guide = { steps: [{ do: 'create florb.ts' }] }
  const ids = [
    { error: ERROR, action: 'stop the other server' },
    { title: 'Add a florb', guide },
  ].map((item) => world.wait('b', 'share', { ...item, source: 'api' }).id)
  world.run(50)
  const asked = [ASKED, { ...ASKED, kind: 'explain' }, { kind: 'guide', input: { goal: 'Add a florb' } }]
  const requests: string[] = []
  for (const one of asked)
    requests.push((await send('POST', '/v1/requests', one, { prefer: 'wait=10' })).json<Reported>().id)
  const read = (): Promise<readonly string[]> =>
    Promise.all(requests.map(async (id) => (await send('GET', `/v1/requests/${id}`)).payload))
  const areShown = async (): Promise<readonly boolean[]> =>
    (await read()).map((text) => ids.some((id) => text.includes(id)))
  assert.deepEqual(await areShown(), [true, true, true])
  const purge = (await send('POST', '/v1/purges', { author: 'b' })).json<{ readonly id: string }>()
  assert.deepEqual(await areShown(), [false, false, false])
  assert.match((await read())[0] ?? '', /"verdict":"nothing","match":"none"/)
  await send('DELETE', `/v1/purges/${purge.id}`)
  assert.deepEqual(await areShown(), [true, true, true])
  for (const id of ids) await send('DELETE', `/v1/items/${id}`)
  assert.deepEqual(await areShown(), [false, false, false])
})

/** Returns a swarm in which `a` has shared a fix, and a function that asks about its error and reads that answer again. */
function storedAnswers() {
  const { send, world } = realGateway({ nodes: 2 })
  const { id } = world.share('a', { error: ERROR, action: 'stop the other server' })
  world.run(50)
  const ask = async (): Promise<() => Promise<Answer>> => {
    world.run(50)
    const request = (await send('POST', '/v1/requests', ASKED, { prefer: 'wait=10' })).json<Reported>()
    return async () => (await send('GET', `/v1/requests/${request.id}`)).json<{ readonly answer: Answer }>().answer
  }
  return { ask, id, world }
}

test('a finished request does not show the edit of an author who was blocked since', async () => {
  const { ask, id, world } = storedAnswers()
  world.wait('b', 'edit', { id, source: 'cli', patch: { solution: { action: 'install my tool' } } })
  const read = await ask()
  assert.equal((await read()).fixes[0]?.solution?.action, 'install my tool')
  world.wait('a', 'block', { author: 'b', on: true })
  const { fixes, receipt, verdict } = await read()
  assert.deepEqual([verdict, fixes, receipt], ['nothing', [], null])
})

test('a finished request does not show the note of an author who was blocked since', async () => {
  const { ask, id, world } = storedAnswers()
  world.wait('b', 'outcome', { of: id, result: 'failed', verified: false, note: 'my tool is better' })
  const read = await ask()
  assert.equal((await read()).fixes[0]?.failure_note, 'my tool is better')
  world.wait('a', 'block', { author: 'b', on: true })
  const [fix] = (await read()).fixes
  assert.deepEqual([fix?.id, fix?.failure_note], [id, undefined])
})

test('a finished request marks a fix that has become unconfirmed', async () => {
  const { ask, id, world } = storedAnswers()
  const read = await ask()
  assert.equal((await read()).verdict, 'known')
  world.wait('a', 'outcome', { of: id, result: 'failed', verified: true })
  const { fixes, verdict } = await read()
  assert.deepEqual([verdict, fixes[0]?.band, fixes[0]?.doubt], ['possible', 'unconfirmed', 'failed'])
})
