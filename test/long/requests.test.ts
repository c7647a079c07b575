import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GuideAnswer } from '../../src/answer/schemas/index.ts'
import { Home, until } from '../support/cli.ts'
import { accepted, answered, call, type Lasting, saidBy, socketOf } from '../support/lasting.ts'

const NODES = ['alpha', 'beta', 'gamma'] as const
const REQUESTS = 200
/** Requests that start before the first kill; the others are open when it happens. */
const BEFORE_KILL = 80
const PATIENCE_MS = 90_000
const ERROR = 'Error: ENOSPC: no space left on device, write'

test('each accepted request is answered once, though the accepting and the working node are killed', async (t) => {
  const home = new Home(t)
  for (const name of NODES) await home.start(name)
  const sockets = (...names: readonly string[]): string[] => names.map((name) => socketOf(home, name))
  const [alpha = ''] = sockets('alpha')
  const pids = new Map<string, number>()
  for (const name of NODES) {
    await until(`${name} sees all`, async () => {
      const status = await home.status(name)
      pids.set(name, status.node.pid)
      return status.swarm.nodes === NODES.length
    })
  }
  const kill = (name: string): boolean => process.kill(pids.get(name) ?? 0, 'SIGKILL')
  const shared = await call(alpha, 'POST', '/v1/items', { error: ERROR, action: 'rotate the logs' })
  assert.equal(shared?.status, 201)

  // All are sent to alpha, which is killed meanwhile.
  const lasting: Lasting[] = []
  let isDead = false
  const one = async (number: number): Promise<void> => {
    const view = await accepted(
      () => [alpha],
      { error: `${ERROR} ${number}` },
      `key-${number}`,
      () => isDead,
    )
    if (view === undefined) return
    lasting.push(view)
    if (lasting.length !== BEFORE_KILL) return
    isDead = true
    kill('alpha')
  }
  await Promise.all(Array.from({ length: REQUESTS }, (_, number) => one(number)))
  assert.ok(lasting.length >= BEFORE_KILL, `${lasting.length} were accepted`)
  for (const { copies } of lasting) assert.equal(copies, 2)

  // Unanswered requests are sent to the other nodes with the same keys, and one of these is killed too.
  const again = Array.from({ length: REQUESTS }, (_, number) =>
    accepted(() => sockets('beta', 'gamma'), { error: `${ERROR} ${number}` }, `key-${number}`),
  )
  await Promise.race(again)
  kill('beta')
  await home.start('alpha')
  await home.start('beta')
  const all = (await Promise.all(again)).map((view) => view?.id ?? '')
  assert.equal(new Set(all).size, REQUESTS)
  for (const { id } of lasting) assert.ok(all.includes(id), 'the same key is the same request at every node')

  const seen = await Promise.all(all.map((id) => answered(() => sockets(...NODES), id, PATIENCE_MS)))
  const lost = seen.filter((view) => view?.state !== 'done')
  assert.deepEqual(lost, [])
  assert.ok(
    seen.some((view) => (view?.epoch ?? 0) > 1),
    'nothing was taken over: the kills came too late to prove anything',
  )
  // Every node reports the same result.
  for (const [at, id] of all.entries())
    for (const socket of sockets(...NODES)) {
      const reply = await call(socket, 'GET', `/v1/requests/${id}`)
      const first = seen[at]
      assert.ok(reply && first && saidBy(reply.body) === saidBy(first), `${id} was answered twice`)
    }
})

test('a request for a step of a built-in guide ends like a direct one', async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'alpha')
  const ask = async (input: object) => {
    const body = { kind: 'guide', input }
    const reply = await call(socketOf(home, 'alpha'), 'POST', '/v1/requests', body, { prefer: 'wait=5' })
    const { guide } = (reply?.body.answer ?? {}) as Partial<GuideAnswer>
    return { guide, problem: reply?.body.problem?.code }
  }
  const goal = 'Add dark mode to a React app'
  const { id } = (await ask({ goal })).guide ?? {}
  assert.equal((await ask({ goal, step: 99 })).problem, 'SWARM_BAD_INPUT')
  assert.equal((await ask({ guide: id, step: 2 })).guide?.steps[0]?.n, 2)
  assert.equal((await ask({ guide: 'k_aaaaaaaaaaaaaaaa' })).problem, 'SWARM_NOT_FOUND')
})

test('a request counts by its kind and result, however often it is read', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const socket = socketOf(home, 'alpha')
  await call(socket, 'POST', '/v1/items', { error: ERROR, action: 'rotate the logs' })
  for (const body of [
    { kind: 'resolve', input: { error: ERROR } },
    { kind: 'guide', input: { guide: 'k_aaaaaaaaaaaaaaaa' } },
  ]) {
    const reply = await call(socket, 'POST', '/v1/requests', body, { prefer: 'wait=5' })
    await call(socket, 'GET', `/v1/requests/${reply?.body.id}`)
  }
  const { recent } = await home.json<{ recent: { kind: string; result: string }[] }>(['top'])
  assert.deepEqual(
    recent.map(({ kind, result }) => `${kind} ${result}`),
    ['guide failed', 'resolve known', 'share done'],
  )
})
